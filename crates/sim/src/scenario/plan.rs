//! The script, compiled: for each thing that can be touched, what the person did to it.
//!
//! The whole script is known before the run begins, so what befalls a message is decided when it is sent, from the
//! entries that name it, the cuts of its link and the spans in which everything waits.

use crate::clock::{Change, Clock};
use crate::engine::is_silent;
use crate::ids::{EntryId, EventId, MsgId, NodeId, Nodes, TimerId};
use crate::rewrite::ByzantineSpan;
use crate::scenario::{Entry, How, Latency, Scenario};
use crate::sorted::{Map, Set};
use crate::time::Ns;
use crate::trace::{CutSpan, EventKind, Instant, NEVER};
use crate::workload::Pace;

/// What a person did, by target.
#[derive(Clone, Debug)]
pub(crate) struct Plan {
    pub nodes: Nodes,
    /// By message, in order of (time, rank, id).
    pub messages: Map<MsgId, Vec<Touch>>,
    /// By timer, in the same order.
    pub timers: Map<TimerId, Vec<Touch>>,
    /// After how many effects a node crashes inside an activation, and the entry that says so.
    pub crashes_inside: Map<EventId, (u32, EntryId)>,
    /// Cuts by (sender, receiver), in order of time.
    pub cuts: Map<(NodeId, NodeId), Vec<CutSpan>>,
    /// Spans in which everything waits, `[from, to)`.
    pub held: Vec<(Instant, Instant)>,
    /// The clock of each node.
    pub clocks: Vec<Clock>,
    /// What happens to nodes.
    pub environment: Map<(Instant, NodeId, EntryId), EventKind>,
    /// Remarks, by the event they are pinned to.
    pub notes: Map<EventId, Vec<EntryId>>,
    /// Entries that act whatever happens in the run.
    pub acted: Vec<EntryId>,
    /// Entries of which it is known without the run whether they act: those that hold all, and remarks but for their event.
    pub silent: Set<EntryId>,
    /// How long a step of a node takes from such an event of the environment on.
    pub steps: Map<(Instant, NodeId, EntryId), Ns>,
    /// From when on the writes of a node take how long, in order of time.
    pub disks: Map<NodeId, Vec<(Instant, Option<Latency>)>>,
    /// What people forge: which number, and what it then is.
    pub rewrites: Map<EntryId, (String, i64)>,
    /// When nodes are byzantine, in order of time.
    pub byzantine: Map<NodeId, Vec<ByzantineSpan>>,
    /// How many kinds of random faults the scenario has.
    pub random_faults: usize,
    /// Operations that people ask for.
    pub ops: Map<EntryId, ScriptedOp>,
    /// The pace of the clients whose load changes.
    pub paces: Map<NodeId, Pace>,
}

/// A person's touch on a message or timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Touch {
    pub at: Instant,
    pub entry: EntryId,
    pub what: TouchKind,
}

/// The ways to touch a message or timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TouchKind {
    /// It is lost; a timer: it does not fire by itself.
    Drop,
    /// It arrives (fires) now.
    Deliver,
    /// It stands still.
    Hold,
    /// It goes on.
    Release,
    /// It is copied.
    Duplicate,
    /// A forged form takes its place.
    Rewrite,
}

/// An operation that a person asks of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScriptedOp {
    pub at: Instant,
    pub client: NodeId,
    pub node: Option<NodeId>,
    pub text: String,
}

impl Plan {
    /// Compiles the script of a scenario whose numbers are known to be sane.
    pub fn new(scenario: &Scenario) -> Plan {
        let nodes = scenario.node_set();
        let clocks =
            nodes.iter().map(|node| Clock::new(scenario.clocks.get(&node).copied().unwrap_or_default()));
        let mut plan = Plan {
            nodes,
            messages: Map::new(),
            timers: Map::new(),
            crashes_inside: Map::new(),
            cuts: Map::new(),
            held: Vec::new(),
            clocks: clocks.collect(),
            environment: Map::new(),
            notes: Map::new(),
            acted: Vec::new(),
            silent: scenario
                .script
                .iter()
                .filter(|entry| is_silent(&entry.action))
                .map(|entry| entry.id)
                .collect(),
            steps: Map::new(),
            disks: Map::new(),
            rewrites: Map::new(),
            byzantine: Map::new(),
            random_faults: scenario.faults.len(),
            ops: Map::new(),
            paces: Map::new(),
        };
        let by_chance = crate::faults::entries(scenario);
        let mut script: Vec<&Entry> = scenario.script.iter().chain(&by_chance).collect();
        script.sort_by_key(|entry| (entry.at, entry.rank, entry.id));
        for entry in script {
            entry.action.look(|kind| kind.plan(&mut plan, entry));
        }
        plan.add_cut_events();
        plan.add_byzantine_events();
        plan
    }

    /// A person touches a message.
    pub fn touch(&mut self, entry: &Entry, message: MsgId, what: TouchKind) {
        let touch = Touch { at: (entry.at, entry.rank), entry: entry.id, what };
        self.messages.or_default(message).push(touch);
    }

    /// A person touches a timer.
    pub fn touch_timer(&mut self, entry: &Entry, timer: TimerId, what: TouchKind) {
        let touch = Touch { at: (entry.at, entry.rank), entry: entry.id, what };
        self.timers.or_default(timer).push(touch);
    }

    /// A node's clock changes.
    pub fn set_clock(&mut self, entry: &Entry, node: NodeId, change: Change) {
        if let Some(index) = self.nodes.index(node) {
            self.clocks[index].set((entry.at, entry.rank), change, entry.id);
        }
    }

    /// Something happens to a node.
    pub fn happen(&mut self, entry: &Entry, node: NodeId, kind: EventKind) {
        if let Some(index) = self.nodes.index(node) {
            let wakes = {
                use EventKind::{Amnesia, Crash, Recover, Resume};
                matches!(kind, Crash | Amnesia | Recover | Resume)
            };
            if wakes && self.clocks[index].stands() {
                self.set_clock(entry, node, Change { stands: Some(false), ..Change::default() });
            }
            self.environment.insert(((entry.at, entry.rank), node, entry.id), kind);
        }
    }

    /// From here on everything waits for the person, or no longer.
    pub fn hold_all(&mut self, at: Instant, on: bool, entry: EntryId) {
        match self.held.last_mut() {
            Some(open) if open.1 == NEVER => {
                if on {
                    return;
                }
                open.1 = at;
            }
            _ if on => self.held.push((at, NEVER)),
            _ => return,
        }
        self.acted.push(entry);
    }

    /// One direction of a link is cut.
    pub fn cut(&mut self, entry: &Entry, sender: NodeId, receiver: NodeId, until: Option<Ns>) {
        let from = (entry.at, entry.rank);
        let exists = |node| self.nodes.index(node).is_some();
        if !exists(sender) || !exists(receiver) || sender == receiver {
            return;
        }
        let to = until.map_or(NEVER, |until| (until, 0));
        if from < to {
            self.cuts.or_default((sender, receiver)).push(CutSpan {
                sender,
                receiver,
                from,
                to,
                entry: entry.id,
                healed_by: None,
            });
        }
    }

    /// The links between groups of nodes are cut.
    pub fn part(&mut self, entry: &Entry, groups: &[Vec<NodeId>], one_way: bool, until: Option<Ns>) {
        // All at once: one after another, in no order, each would move all that stand behind it.
        let exists = |node| self.nodes.index(node).is_some();
        let is_new = |&(from, to): &(NodeId, NodeId)| {
            exists(from) && exists(to) && !self.cuts.contains_key(&(from, to))
        };
        let new = links_between(groups, one_way).filter(is_new).map(|link| (link, Vec::new()));
        let new: Vec<_> = new.collect();
        self.cuts.extend(new);
        for (from, to) in links_between(groups, one_way) {
            self.cut(entry, from, to, until);
        }
    }

    /// Cuts end.
    pub fn heal(&mut self, at: Instant, entry: EntryId, from: Option<NodeId>, to: Option<NodeId>) {
        for (&(sender, receiver), spans) in self.cuts.iter_mut() {
            if from.is_none_or(|node| node == sender) && to.is_none_or(|node| node == receiver) {
                for span in spans.iter_mut().filter(|span| span.from < at && at < span.to) {
                    (span.to, span.healed_by) = (at, Some(entry));
                }
            }
        }
    }

    /// A node lies, or no longer.
    pub fn lie(&mut self, node: NodeId, lying: ByzantineSpan) {
        if self.nodes.index(node).is_none() {
            return;
        }
        if lying.how != How::Honest {
            return if lying.from < lying.until {
                self.byzantine.or_default(node).push(lying)
            };
        }
        let at = lying.from;
        for open in self.byzantine.get_mut(&node).into_iter().flatten() {
            if open.from < at && at < open.until {
                (open.until, open.ended_by) = (at, Some(lying.entry));
            }
        }
    }

    /// A node that turns byzantine, or honest again, has an event of it.
    fn add_byzantine_events(&mut self) {
        let mut events = Vec::new();
        for (&node, spans) in self.byzantine.iter() {
            for span in spans {
                events.push(((span.from, node, span.entry), EventKind::Byzantine));
                if span.until != NEVER {
                    let ender = span.ended_by.unwrap_or(span.entry);
                    events.push(((span.until, node, ender), EventKind::Honest));
                }
            }
        }
        self.environment.extend(events);
    }

    /// How long a write to a node's disk takes that begins at this instant; `None`: no time.
    #[inline]
    pub fn disk(&self, node: NodeId, at: Instant) -> Option<&Latency> {
        if self.disks.is_empty() {
            return None;
        }
        let changes = self.disks.get(&node)?;
        changes[..changes.partition_point(|&(from, _)| from <= at)].last()?.1.as_ref()
    }

    /// After how many effects a node crashes inside this event, and by which entry.
    #[inline]
    pub fn crash_inside(&self, event: EventId) -> Option<(u32, EntryId)> {
        if self.crashes_inside.is_empty() { None } else { self.crashes_inside.get(&event).copied() }
    }

    /// The spans in which a node is byzantine.
    pub fn lying(&self, node: NodeId) -> impl Iterator<Item = &ByzantineSpan> {
        let spans = if self.byzantine.is_empty() { None } else { self.byzantine.get(&node) };
        spans.into_iter().flatten()
    }

    /// Whether a node has been byzantine at any time up to this one.
    pub fn has_lied(&self, node: NodeId, by: Instant) -> bool {
        !self.byzantine.is_empty() && self.lying(node).any(|lying| lying.from <= by)
    }

    /// A node whose links are cut or healed has an event of it, one for each entry and instant.
    fn add_cut_events(&mut self) {
        let mut events = Vec::new();
        for span in self.cuts.values().flatten() {
            events.push(((span.from, span.receiver, span.entry), EventKind::Cut));
            if span.to != NEVER {
                let healer = span.healed_by.unwrap_or(span.entry);
                events.push(((span.to, span.receiver, healer), EventKind::Heal));
            }
        }
        self.environment.extend(events);
    }

    /// The first span in which the link is cut at any instant of `[sent, arrival]`.
    pub fn cut_between(
        &self,
        sender: NodeId,
        receiver: NodeId,
        sent: Instant,
        arrival: Instant,
    ) -> Option<&CutSpan> {
        if self.cuts.is_empty() {
            return None;
        }
        let spans = self.cuts.get(&(sender, receiver))?;
        spans.iter().filter(|span| span.from <= arrival && sent < span.to).min_by_key(|span| span.from)
    }

    /// When a timer fires, given what the person does to it. `acted` is told the entries that do something.
    pub fn due(
        &self,
        id: TimerId,
        set: Instant,
        natural: Instant,
        mut acted: impl FnMut(EntryId),
    ) -> Instant {
        let mut due = self.waited_for(set, natural);
        if self.timers.is_empty() {
            return due;
        }
        for touch in self.timers.get(&id).map_or(&[][..], Vec::as_slice) {
            if touch.at > set && touch.at <= due {
                due = if touch.what == TouchKind::Deliver { touch.at } else { NEVER };
                acted(touch.entry);
            }
        }
        due
    }

    /// The span of holding that a moment lies in.
    pub fn held_at(&self, at: Instant) -> Option<(Instant, Instant)> {
        self.held.iter().find(|&&(from, to)| from <= at && at < to).copied()
    }

    /// When a timer fires, or a workload calls, that was set at one time for another: under hold-all both wait for the
    /// person, and when that ends, what is overdue comes at once.
    pub fn waited_for(&self, set: Instant, natural: Instant) -> Instant {
        match self.held_at(set).or_else(|| self.held_at(natural)) {
            Some((_, NEVER)) => NEVER,
            Some((_, (end, _))) => natural.max((end + Ns(1), 0)),
            None => natural,
        }
    }
}

/// The directed links that a partition cuts.
pub(crate) fn links_between(
    groups: &[Vec<NodeId>],
    one_way: bool,
) -> impl Iterator<Item = (NodeId, NodeId)> + '_ {
    groups.iter().enumerate().filter(move |&(place, _)| !one_way || place == 0).flat_map(
        move |(place, group)| {
            let others = groups
                .iter()
                .enumerate()
                .filter(move |&(other, _)| other != place)
                .flat_map(|(_, other)| other);
            others.flat_map(move |&to| group.iter().map(move |&from| (from, to)))
        },
    )
}
