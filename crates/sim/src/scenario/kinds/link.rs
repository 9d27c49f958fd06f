//! Link cuts, partitions and healing.

use super::{Cut, Heal, Kind, Partition, Target, Words, ending};
use crate::NodeId;
use crate::scenario::Entry;
use crate::scenario::plan::Plan;

declare! {
    /// One direction of one link is cut.
    Cut("cut") {
        /// The sender's end.
        from: NodeId,
        /// The receiver's end.
        to: NodeId,
        /// Until when; absent: until healed.
        until: Option<Ns> => Limit::NotBeforeEntry,
    },
    /// Cuts end: on one direction of a link, on all into or out of a node, or everywhere.
    Heal("heal") {
        /// The sender's end; absent: every sender.
        from: Option<NodeId>,
        /// The receiver's end; absent: every receiver.
        to: Option<NodeId>,
    },
    /// Links between nodes of different groups are cut. A node in no group keeps all its links.
    Partition("partition") {
        /// The groups.
        groups: Vec<Vec<NodeId>>,
        /// Until when; absent: until healed.
        until: Option<Ns> => Limit::NotBeforeEntry,
        /// Cut only what the first group sends to the others.
        one_way: bool = false,
    },
}

impl Kind for Cut<'_> {
    fn target(&self) -> Target {
        Target::Links(Some(*self.from), Some(*self.to))
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.cut(entry, *self.from, *self.to, *self.until);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let (from, to) = (words.node(*self.from), words.node(*self.to));
        format!("{to} no longer hears {from}{}", ending(*self.until, words))
    }
}

impl Kind for Heal<'_> {
    fn target(&self) -> Target {
        Target::Links(*self.from, *self.to)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.heal((entry.at, entry.rank), entry.id, *self.from, *self.to);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        match (self.from, self.to) {
            (None, None) => "All links heal".to_owned(),
            (Some(from), Some(to)) => format!("{} hears {} again", words.node(*to), words.node(*from)),
            (Some(from), None) => format!("All hear {} again", words.node(*from)),
            (None, Some(to)) => format!("{} hears all again", words.node(*to)),
        }
    }
}

impl Kind for Partition<'_> {
    fn target(&self) -> Target {
        Target::Groups(self.groups.clone(), *self.one_way)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        plan.part(entry, self.groups, *self.one_way, *self.until);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let group = |nodes: &Vec<NodeId>| -> String {
            nodes.iter().map(|&node| words.node(node)).collect::<Vec<_>>().join(" ")
        };
        let groups = self.groups.iter().map(group).collect::<Vec<_>>().join(" | ");
        let way = if *self.one_way { ", one way" } else { "" };
        format!("Partition {groups}{way}{}", ending(*self.until, words))
    }
}
