//! The script, compiled into lookup tables by target.
//!
//! The whole script is known in advance. So a message's fate is decided when it is sent, from the entries that name it,
//! its link's cuts and the hold-all periods.

use crate::clock::{Change, Clock};
use crate::engine::is_silent;
use crate::ids::{EntryId, EventId, MsgId, TimerId};
use crate::network::rewrite::ByzantineSpan;
use crate::scenario::workload::Pace;
use crate::scenario::{Entry, How, Latency};
use crate::sorted::{self, Map, Set};
use crate::trace::{CutSpan, EventKind, Instant, NEVER};
use crate::{NodeId, Nodes, Ns, Scenario};

/// The script's entries and the random faults, indexed by target.
#[derive(Clone, Debug)]
pub(crate) struct Plan {
    pub nodes: Nodes,
    /// The interventions on each message, in order of (time, rank, ID).
    pub messages: Map<MsgId, Vec<Touch>>,
    /// The interventions on each timer, in order of (time, rank, ID).
    pub timers: Map<TimerId, Vec<Touch>>,
    /// Crashes inside activations, as (effects before the crash, script entry).
    pub crashes_inside: Map<EventId, (u32, EntryId)>,
    /// Cuts by (sender, receiver), in order of time.
    pub cuts: Map<(NodeId, NodeId), Vec<CutSpan>>,
    /// The hold-all periods, as `[from, to)`.
    pub held: Vec<(Instant, Instant)>,
    pub clocks: Vec<Clock>,
    /// Scheduled environment events: crashes, pauses, cuts and so on.
    pub environment: Map<(Instant, NodeId, EntryId), EventKind>,
    pub notes: Map<EventId, Vec<EntryId>>,
    /// The entries that always count as having taken effect, whatever happens in the run.
    pub acted: Vec<EntryId>,
    /// The entries that the event loop need not track as having acted: see `is_silent`.
    pub silent: Set<EntryId>,
    /// The step duration that each `Slow` or `Quick` environment event sets.
    pub steps: Map<(Instant, NodeId, EntryId), Ns>,
    /// Each node's changes of disk write latency, in order of time; `None`: writes are instant.
    pub disks: Map<NodeId, Vec<(Instant, Option<Latency>)>>,
    /// The field and new value of each `Rewrite` entry.
    pub rewrites: Map<EntryId, (String, i64)>,
    /// Each node's Byzantine periods, in order of time.
    pub byzantine: Map<NodeId, Vec<ByzantineSpan>>,
    /// The length of `Scenario::faults`.
    pub random_faults: usize,
    pub ops: Map<EntryId, ScriptedOp>,
    /// The call rate over time of each client that a `Load` entry affects.
    pub paces: Map<NodeId, Pace>,
}

/// A scripted intervention on a message or timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Touch {
    pub at: Instant,
    pub entry: EntryId,
    pub what: TouchKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TouchKind {
    /// Drops a message, or suppresses a timer.
    Drop,
    /// Delivers a message, or fires a timer, at the entry's time.
    Deliver,
    Hold,
    Release,
    Duplicate,
    /// Replaces a message with a forgery.
    Rewrite,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScriptedOp {
    pub at: Instant,
    pub client: NodeId,
    pub node: Option<NodeId>,
    pub text: String,
}

impl Plan {
    /// Compiles the script of a validated scenario.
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
        let by_chance = crate::scenario::faults::entries(scenario);
        let mut script: Vec<&Entry> = scenario.script.iter().chain(&by_chance).collect();
        sorted::sort_by_key(&mut script, |entry| (entry.at, entry.rank, entry.id));
        for entry in script {
            entry.action.look(|kind| kind.plan(&mut plan, entry));
        }
        plan.add_cut_events();
        plan.add_byzantine_events();
        plan
    }

    pub fn touch(&mut self, entry: &Entry, message: MsgId, what: TouchKind) {
        let touch = Touch { at: (entry.at, entry.rank), entry: entry.id, what };
        self.messages.or_default(message).push(touch);
    }

    pub fn touch_timer(&mut self, entry: &Entry, timer: TimerId, what: TouchKind) {
        let touch = Touch { at: (entry.at, entry.rank), entry: entry.id, what };
        self.timers.or_default(timer).push(touch);
    }

    pub fn set_clock(&mut self, entry: &Entry, node: NodeId, change: Change) {
        if let Some(index) = self.nodes.index(node) {
            self.clocks[index].set((entry.at, entry.rank), change, entry.id);
        }
    }

    /// Schedules an environment event. A crash, recovery or resume also restarts a suspended machine's clock.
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

    /// Starts or ends a period in which all messages and timers are held.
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

    pub fn part(&mut self, entry: &Entry, groups: &[Vec<NodeId>], one_way: bool, until: Option<Ns>) {
        // Insert the new keys in bulk: single out-of-order inserts into the sorted vector would be quadratic.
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

    /// Ends the active cuts on matching links; `None` matches any node.
    pub fn heal(&mut self, at: Instant, entry: EntryId, from: Option<NodeId>, to: Option<NodeId>) {
        for (&(sender, receiver), spans) in self.cuts.iter_mut() {
            if from.is_none_or(|node| node == sender) && to.is_none_or(|node| node == receiver) {
                for span in spans.iter_mut().filter(|span| span.from < at && at < span.to) {
                    (span.to, span.healed_by) = (at, Some(entry));
                }
            }
        }
    }

    /// Adds a Byzantine period or, for `How::Honest`, ends the active ones.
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

    /// Adds environment events at the start and end of each Byzantine period.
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

    /// The latency of a disk write that begins at `at`; `None`: instant.
    #[inline]
    pub fn disk(&self, node: NodeId, at: Instant) -> Option<&Latency> {
        if self.disks.is_empty() {
            return None;
        }
        let changes = self.disks.get(&node)?;
        changes[..changes.partition_point(|&(from, _)| from <= at)].last()?.1.as_ref()
    }

    /// If the node crashes inside this event, the number of effects before the crash and the script entry.
    #[inline]
    pub fn crash_inside(&self, event: EventId) -> Option<(u32, EntryId)> {
        if self.crashes_inside.is_empty() { None } else { self.crashes_inside.get(&event).copied() }
    }

    pub fn lying(&self, node: NodeId) -> impl Iterator<Item = &ByzantineSpan> {
        let spans = if self.byzantine.is_empty() { None } else { self.byzantine.get(&node) };
        spans.into_iter().flatten()
    }

    pub fn has_lied(&self, node: NodeId, by: Instant) -> bool {
        !self.byzantine.is_empty() && self.lying(node).any(|lying| lying.from <= by)
    }

    /// Adds cut and heal events at the receiving node, one per entry and instant.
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

    /// The instant at which a timer fires, after applying the script. Calls `acted` for each entry that takes effect.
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

    pub fn held_at(&self, at: Instant) -> Option<(Instant, Instant)> {
        self.held.iter().find(|&&(from, to)| from <= at && at < to).copied()
    }

    /// The due time of a timer or workload call that was set at `set` for `natural`. If either instant lies in a
    /// hold-all period, the result is no earlier than 1 ns after that period.
    pub fn waited_for(&self, set: Instant, natural: Instant) -> Instant {
        match self.held_at(set).or_else(|| self.held_at(natural)) {
            Some((_, NEVER)) => NEVER,
            Some((_, (end, _))) => natural.max((end + Ns(1), 0)),
            None => natural,
        }
    }
}

pub(crate) fn links_between(
    groups: &[Vec<NodeId>],
    one_way: bool,
) -> impl Iterator<Item = (NodeId, NodeId)> + '_ {
    groups.iter().enumerate().filter(move |&(index, _)| !one_way || index == 0).flat_map(
        move |(index, group)| {
            let others = groups
                .iter()
                .enumerate()
                .filter(move |&(other, _)| other != index)
                .flat_map(|(_, other)| other);
            others.flat_map(move |&to| group.iter().map(move |&from| (from, to)))
        },
    )
}
