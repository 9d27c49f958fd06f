//! Symmetry reduction: merges states that differ only by a permutation of interchangeable nodes.
//!
//! A protocol declares groups of [`interchangeable`](lightcone_sim::exploration::explored::Explored::interchangeable) servers. Two
//! states are equivalent if a permutation within these groups maps one to the other. All equivalent states get the same
//! canonical form, in two steps:
//!
//! 1. Sort each group's nodes by their *marks*. A node's mark sums, over all node states, messages and the history, a
//!    hash of the equivalence class of the pair (item, node). Permuting the nodes permutes their marks along with them.
//! 2. Try all orders of the nodes with equal marks, and take the lexicographically least state. Ties cost time, but do
//!    not affect the result.
//!
//! Every permutation is a sequence of swaps of adjacent group members. The effect of each swap on a node state, message
//! or history is cached.

use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::Names;

use super::{StateSpace, TooBig};
use crate::assumptions::Network;
use crate::intern::scattered;

/// Marks a cache entry that is not computed yet.
const NOT_COMPUTED: u32 = u32::MAX;

#[derive(Clone, Copy, Debug)]
enum IdKind {
    Local,
    Envelope,
    History,
}

const ITEM_KIND_COUNT: usize = 3;

/// The interchangeable nodes, and the caches for permuting them.
#[derive(Debug, Default)]
pub(crate) struct Symmetry {
    /// The node indices of all groups, concatenated.
    members: Vec<u16>,
    /// The range of each group within `members`.
    groups: Vec<(usize, usize)>,
    /// The possible swaps. A value `i` swaps `members[i]` and `members[i + 1]`.
    swaps: Vec<usize>,
    /// An item's number after a swap, indexed by `[kind][swap][number]`.
    renamed: [Vec<Vec<u32>>; ITEM_KIND_COUNT],
    /// The equivalence class of each (item, member) pair, indexed by `[kind][number * members.len() + member]`.
    classes: [Vec<u32>; ITEM_KIND_COUNT],
    class_count: u32,
    /// Scratch space for each member's mark in the current state.
    marks: Vec<u64>,
}

impl Symmetry {
    /// Returns the number of permutations.
    fn order(&self) -> u64 {
        self.groups.iter().map(|(from, to)| factorial((to - from) as u64)).product()
    }

    pub(super) fn bytes(&self) -> u64 {
        let renamed = self.renamed.iter().flatten().map(Vec::capacity).sum::<usize>();
        let classes = self.classes.iter().map(Vec::capacity).sum::<usize>();
        4 * (renamed + classes) as u64
    }
}

fn factorial(count: u64) -> u64 {
    (1..=count).product()
}

impl StateSpace {
    /// Enables symmetry reduction, or explains why it does not apply.
    pub fn use_symmetry(&mut self) -> Result<(), TooBig> {
        let refused = |why: &str| Err(TooBig(format!("no symmetry: {why}")));
        let nodes = self.tables.nodes;
        if self.rules.is_narrowed || self.start.is_some() {
            return refused("a narrowed search, or one that starts mid-run, may treat nodes differently");
        }
        if self.rules.budgets.inside > 0 {
            return refused("a crash inside a step reveals the order in which a node addresses the others");
        }
        if self.rules.budgets.lies > 0 {
            return refused("a lie may change a number that identifies a node");
        }
        if self.rules.budgets.cuts > 0 && nodes.clients > 0 {
            return refused("clients stay with the last server when the network is cut");
        }
        let groups = match self.model.interchangeable() {
            Ok(groups) => groups,
            Err(why) => return refused(why),
        };
        let mut symmetry = Symmetry::default();
        for group in groups.iter().filter(|group| group.len() > 1) {
            let from = symmetry.members.len();
            symmetry.members.extend(group.iter().map(|node| node.number()));
            symmetry.groups.push((from, symmetry.members.len()));
            symmetry.swaps.extend(from..symmetry.members.len() - 1);
        }
        symmetry.renamed = [(); ITEM_KIND_COUNT].map(|()| vec![Vec::new(); symmetry.swaps.len()]);
        self.symmetry = Some(symmetry);
        Ok(())
    }

    /// Replaces a state with its canonical form, and returns the size of its equivalence class.
    pub fn canonical(&mut self, state: &mut Vec<u32>) -> u64 {
        let Some(mut symmetry) = self.symmetry.take() else { return 1 };
        let mut other = self.spare.pop().unwrap_or_default();
        self.mark(&mut symmetry, state);
        let mut ties = Vec::new();
        for group in 0..symmetry.groups.len() {
            let (from, to) = symmetry.groups[group];
            // Bubble-sort by mark, since only adjacent swaps are cached.
            for end in (from + 1..to).rev() {
                for member in from..end {
                    if symmetry.marks[member] > symmetry.marks[member + 1] {
                        symmetry.marks.swap(member, member + 1);
                        let swap = swap_at(&symmetry, member);
                        self.swap(&mut symmetry, swap, state, &mut other);
                        std::mem::swap(state, &mut other);
                    }
                }
            }
            let tied = |member: &usize| symmetry.marks[*member] == symmetry.marks[*member + 1];
            ties.extend((from..to - 1).filter(tied));
        }
        let alike = self.least(&mut symmetry, &ties, state, &mut other);
        self.spare.push(other);
        self.symmetry = Some(symmetry);
        alike
    }

    /// Replaces a state with the lexicographically least one among all permutations of the nodes with equal marks.
    /// Returns the size of its equivalence class.
    fn least(
        &mut self,
        symmetry: &mut Symmetry,
        ties: &[usize],
        state: &mut Vec<u32>,
        other: &mut Vec<u32>,
    ) -> u64 {
        let mut orbit = vec![state.clone()];
        let mut index = 0;
        while index < orbit.len() {
            for &member in ties {
                let swap = swap_at(symmetry, member);
                self.swap(symmetry, swap, &orbit[index], other);
                if !orbit.contains(other) {
                    orbit.push(other.clone());
                }
            }
            index += 1;
        }
        let found = orbit.len() as u64;
        if let Some(least) = orbit.into_iter().min() {
            *state = least;
        }
        // Orbit-stabilizer theorem: the nodes with equal marks have `orders` permutations, of which `orders / found`
        // leave the state unchanged.
        let (mut orders, mut run) = (1_u64, 1_u64);
        for (index, &member) in ties.iter().enumerate() {
            let goes_on = index > 0 && ties[index - 1] + 1 == member;
            run = if goes_on { run + 1 } else { 2 };
            orders *= run;
        }
        symmetry.order() / (orders / found)
    }

    fn mark(&mut self, symmetry: &mut Symmetry, state: &[u32]) {
        symmetry.marks.clear();
        symmetry.marks.resize(symmetry.members.len(), 0);
        let (nodes, fixed) = (self.len(), self.fixed());
        for &local in &state[..nodes] {
            self.add_classes(symmetry, IdKind::Local, local);
        }
        self.add_classes(symmetry, IdKind::History, state[self.at_history()]);
        for &envelope in &state[fixed..] {
            self.add_classes(symmetry, IdKind::Envelope, envelope);
        }
    }

    fn add_classes(&mut self, symmetry: &mut Symmetry, thing: IdKind, number: u32) {
        let count = symmetry.members.len();
        let at = number as usize * count;
        if symmetry.classes[thing as usize].get(at).is_none_or(|&class| class == NOT_COMPUTED) {
            for member in 0..count {
                self.classify(symmetry, thing, number, member);
            }
        }
        for (mark, &class) in symmetry.marks.iter_mut().zip(&symmetry.classes[thing as usize][at..at + count])
        {
            *mark = mark.wrapping_add(scattered(u64::from(class) + 1));
        }
    }

    /// Assigns one class to an (item, member) pair and to all its permutations.
    fn classify(&mut self, symmetry: &mut Symmetry, thing: IdKind, number: u32, member: usize) {
        let count = symmetry.members.len();
        let is_new = |symmetry: &mut Symmetry, number: u32, member: usize| {
            let classes = &mut symmetry.classes[thing as usize];
            let at = number as usize * count + member;
            if classes.len() <= at {
                classes.resize((number as usize + 1) * count, NOT_COMPUTED);
            }
            let is_new = classes[at] == NOT_COMPUTED;
            classes[at] = if is_new { symmetry.class_count } else { classes[at] };
            is_new
        };
        let mut open = Vec::new();
        if is_new(symmetry, number, member) {
            open.push((number, member));
        }
        while let Some((number, member)) = open.pop() {
            for swap in 0..symmetry.swaps.len() {
                let first = symmetry.swaps[swap];
                let moved = match member {
                    member if member == first => first + 1,
                    member if member == first + 1 => first,
                    member => member,
                };
                let renamed = self.renamed(symmetry, thing, swap, number);
                if is_new(symmetry, renamed, moved) {
                    open.push((renamed, moved));
                }
            }
        }
        symmetry.class_count += 1;
    }

    /// Returns an item's number after a swap.
    fn renamed(&mut self, symmetry: &mut Symmetry, thing: IdKind, swap: usize, number: u32) -> u32 {
        let known = symmetry.renamed[thing as usize][swap].get(number as usize);
        if let Some(&known) = known.filter(|&&known| known != NOT_COMPUTED) {
            return known;
        }
        let first = symmetry.swaps[swap];
        let [one, two] = [first, first + 1].map(|member| NodeId::server(symmetry.members[member]));
        let names = |node: NodeId| match node {
            node if node == one => two,
            node if node == two => one,
            node => node,
        };
        let renamed = match thing {
            IdKind::Local => self.model.renamed_local(&mut self.tables, number, &names),
            IdKind::Envelope => self.model.renamed_envelope(&mut self.tables, number, &names),
            IdKind::History => {
                let history = &self.history[number as usize];
                let (milestones, orders) = (history.milestones.clone(), history.orders);
                let mut milestones: Vec<u32> = milestones
                    .into_iter()
                    .map(|milestone| self.renamed_milestone(milestone, &names))
                    .collect();
                milestones.sort_unstable();
                // Linearizations mention no server, so they are unchanged.
                self.history_number(milestones, orders)
            }
        };
        let table = &mut symmetry.renamed[thing as usize][swap];
        let most = number.max(renamed) as usize + 1;
        if table.len() < most {
            table.resize(most, NOT_COMPUTED);
        }
        table[number as usize] = renamed;
        table[renamed as usize] = number;
        renamed
    }

    /// Returns the number of a milestone after its nodes are permuted. Permutes a node state that reaches the
    /// milestone, and takes the milestone at the same index in that state's list. So permuting must preserve the order
    /// of that list.
    fn renamed_milestone(&mut self, number: u32, names: &Names<'_>) -> u32 {
        let (local, which) = self.tables.milestone_source(number);
        let renamed = self.model.renamed_local(&mut self.tables, local, names);
        let milestone = self.model.milestone(renamed, which);
        milestone.map_or(number, |milestone| self.tables.milestone_number(milestone))
    }

    fn swap(&mut self, symmetry: &mut Symmetry, swap: usize, state: &[u32], to: &mut Vec<u32>) {
        let (nodes, fixed) = (self.len(), self.fixed());
        let first = symmetry.swaps[swap];
        let (one, two) = (symmetry.members[first], symmetry.members[first + 1]);
        to.clear();
        to.extend_from_slice(&state[..fixed]);
        for (index, &local) in state[..nodes].iter().enumerate() {
            let there = match index as u16 {
                index if index == one => two,
                index if index == two => one,
                index => index,
            };
            to[usize::from(there)] = self.renamed(symmetry, IdKind::Local, swap, local);
        }
        let (at_history, at_cut) = (self.at_history(), self.at_cut());
        to[at_history] = self.renamed(symmetry, IdKind::History, swap, state[at_history]);
        to[at_cut] = self.swapped_cut(state[at_cut], one, two);
        for &envelope in &state[fixed..] {
            let envelope = self.renamed(symmetry, IdKind::Envelope, swap, envelope);
            to.push(envelope);
        }
        match self.rules.network {
            // The sort is stable, so messages on one link keep their order.
            Network::Fifo => to[fixed..].sort_by_key(|&envelope| self.tables.link(envelope)),
            _ => to[fixed..].sort_unstable(),
        }
    }

    /// Swaps two servers in a partition mask, and normalizes the mask so that it excludes the last server.
    fn swapped_cut(&self, cut: u32, one: u16, two: u16) -> u32 {
        let differ = (cut >> one ^ cut >> two) & 1;
        let cut = cut ^ (differ << one | differ << two);
        let all = (1_u32 << self.servers()) - 1;
        if cut >> (self.servers() - 1) & 1 == 1 { cut ^ all } else { cut }
    }
}

/// Returns the index of the swap between `member` and the next member.
fn swap_at(symmetry: &Symmetry, member: usize) -> usize {
    symmetry.swaps.partition_point(|&first| first < member)
}
