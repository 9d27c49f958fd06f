//! The cached facts about a protocol's node states, messages and steps, indexed by interned number. Here an *outcome*
//! is one possible result of a step, and a *milestone* is a fact that is remembered for ever once a state makes it
//! true.
//!
//! The typed values live in the `Model`. The search's inner loop uses these tables instead.

use lightcone_sim::exploration::explored::Milestone;
use lightcone_sim::ids::EntryId;
use lightcone_sim::{NodeId, Nodes};

use crate::assumptions::{Network, Watched};
use crate::intern::{Interner, Lists, Memo, Numbering};

/// An input to a node. Messages, timers and operations are given by number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Input {
    Boot,
    Crash,
    Amnesia,
    Tick,
    /// A message from the network. It stays in flight until the node accepts it.
    Message(u32),
    /// A message delivered immediately, within the step that sends it.
    AtOnce(u32),
    Timer(u32),
    Op(u32),
}

impl Input {
    #[inline(always)]
    fn word(self) -> u32 {
        match self {
            Input::Boot => 0,
            Input::Crash => 1,
            Input::Amnesia => 2,
            Input::Tick => 3,
            Input::AtOnce(number) => 4 + number,
            Input::Message(number) => 1 << 30 | number,
            Input::Timer(number) => 2 << 30 | number,
            Input::Op(number) => 3 << 30 | number,
        }
    }
}

/// One possible outcome of a step. `Tables::sends` and `Tables::picks` hold its messages and choices.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transition {
    /// The node's state after the step.
    pub local: u32,
    pub replies: u16,
    /// If the node crashed during the step, the number of effects before the crash.
    pub crash_after: Option<u16>,
    /// Whether a delta can represent the step: it has no crash, and only adds distinct messages to the network.
    pub is_plain: bool,
    /// Whether the step neither sends nor replies.
    pub is_silent: bool,
    /// Whether this is the step's last outcome. A step's outcomes are numbered consecutively.
    pub is_last: bool,
}

impl Transition {
    pub fn new(local: u32, replies: u16, crash_after: Option<u16>) -> Transition {
        Transition { local, replies, crash_after, is_plain: false, is_silent: false, is_last: false }
    }
}

/// A special outcome number: the node does not accept the message yet, so it stays in flight.
pub(crate) const WAITS: u32 = u32::MAX;
/// A special outcome number: the node is down, so the message is lost.
pub(crate) const LOST: u32 = u32::MAX - 1;

pub(crate) const MAX_OPS: usize = 64;

/// Cached properties of a node state. `Tables::timers_set` and `Tables::reached` hold its timers and milestones.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LocalInfo {
    pub is_up: bool,
    pub is_within: bool,
    pub has_milestones: bool,
    /// Whether the node shows the value that `Watched::Shown` looks for.
    pub shows: bool,
    pub ticks: u8,
    /// A bit mask of the [`lightcone_sim::exploration::explored::Explored::SOMETIMES`] properties that this state satisfies.
    pub sometimes: u32,
}

#[derive(Debug)]
pub(crate) struct Tables {
    pub nodes: Nodes,
    pub network: Network,
    /// The number of operations of each client.
    pub calls: Vec<usize>,
    /// The first script entry id that is reserved for client calls.
    pub first_entry: u32,
    pub watched: Watched,
    /// A bit mask of the nodes that receive messages immediately, within the sending step.
    pub at_once: u32,
    /// Numbers the (node index, node state) pairs.
    pub locals: Numbering,
    about: Vec<LocalInfo>,
    /// The enabled timers of each node state.
    timers_set: Lists,
    /// The milestones of each node state.
    reached: Lists,
    pub envelopes: Numbering,
    /// The node indices of each message's sender and receiver.
    ends: Vec<(u16, u16)>,
    pub timers: Numbering,
    /// Numbers the results of operations, if linearizability is checked.
    pub rets: Numbering,
    milestones: Interner<Milestone>,
    /// For each milestone, a node state that reaches it, and its index among that state's milestones.
    milestone_source: Vec<(u32, u32)>,
    /// Maps (node state, input) to the step's first outcome.
    steps: Memo,
    outcomes: Vec<Transition>,
    /// The messages sent in each outcome, in order.
    sends: Lists,
    /// The nondeterministic choices made in each outcome.
    picks: Lists,
    /// The results returned in each outcome, if linearizability is checked.
    returned: Lists,
    /// Maps a message to its list of falsified variants in `all_lies`.
    lies: Memo,
    all_lies: Lists,
    lies_kept: u32,
}

impl Tables {
    pub fn new(nodes: Nodes, network: Network, calls: Vec<usize>, watched: Watched) -> Tables {
        Tables {
            nodes,
            network,
            calls,
            first_entry: 1,
            watched,
            at_once: 0,
            locals: Numbering::default(),
            about: Vec::new(),
            timers_set: Lists::default(),
            reached: Lists::default(),
            envelopes: Numbering::default(),
            ends: Vec::new(),
            timers: Numbering::default(),
            rets: Numbering::default(),
            milestones: Interner::default(),
            milestone_source: Vec::new(),
            steps: Memo::default(),
            outcomes: Vec::new(),
            sends: Lists::default(),
            picks: Lists::default(),
            returned: Lists::default(),
            lies: Memo::default(),
            all_lies: Lists::default(),
            lies_kept: 0,
        }
    }

    /// Stores the properties of the most recently interned node state.
    pub fn describe_local(&mut self, about: LocalInfo, mut timers: Vec<u32>, milestones: Vec<Milestone>) {
        let number = self.about.len() as u32;
        let mut milestones: Vec<(Milestone, u32)> = milestones.into_iter().zip(0..).collect();
        milestones.retain(|(milestone, _)| self.watched.has(milestone.property));
        milestones.sort_unstable();
        let mut reached = Vec::new();
        for (milestone, index) in milestones {
            let (milestone, is_new) = self.milestones.number(milestone);
            if is_new {
                self.milestone_source.push((number, index));
            }
            reached.push(milestone);
        }
        reached.sort_unstable();
        reached.dedup();
        timers.sort_unstable();
        self.about.push(LocalInfo { has_milestones: !reached.is_empty(), ..about });
        self.timers_set.push(timers);
        self.reached.push(reached);
    }

    pub fn sees_at_once(&self, index: usize) -> bool {
        self.at_once >> index & 1 == 1
    }

    pub fn about(&self, local: u32) -> LocalInfo {
        self.about[local as usize]
    }

    pub fn timers_set(&self, local: u32) -> &[u32] {
        self.timers_set.get(local)
    }

    pub fn reached(&self, local: u32) -> &[u32] {
        self.reached.get(local)
    }

    /// Stores the sender and receiver of the most recently interned message.
    pub fn describe_envelope(&mut self, from: NodeId, to: NodeId) {
        let from = self.nodes.index(from).unwrap_or_default();
        let to = self.nodes.index(to).unwrap_or(self.nodes.len());
        self.ends.push((from as u16, to as u16));
    }

    /// Returns the node indices of the sender and receiver. A nonexistent receiver has the index `nodes.len()`.
    pub fn ends(&self, message: u32) -> (u16, u16) {
        self.ends[message as usize]
    }

    /// Returns an id for the directed link that a message travels on.
    pub fn link(&self, message: u32) -> u32 {
        let (from, to) = self.ends[message as usize];
        u32::from(from) << 16 | u32::from(to)
    }

    pub fn milestone_source(&self, milestone: u32) -> (u32, u32) {
        self.milestone_source[milestone as usize]
    }

    pub fn milestone_number(&mut self, milestone: Milestone) -> u32 {
        self.milestones.number(milestone).0
    }

    pub fn milestone(&self, number: u32) -> &Milestone {
        self.milestones.get(number)
    }

    /// Returns a step's first outcome, `WAITS` or `LOST`. Returns `None` on a cache miss.
    #[inline(always)]
    pub fn find(&self, local: u32, input: Input) -> Option<u32> {
        self.steps.get(u64::from(local) << 32 | u64::from(input.word()))
    }

    pub fn keep_step(&mut self, local: u32, input: Input, first: u32) {
        self.steps.put(u64::from(local) << 32 | u64::from(input.word()), first);
    }

    /// Returns the count of stored outcomes, which is also the next outcome's number.
    pub fn outcomes(&self) -> u32 {
        self.outcomes.len() as u32
    }

    pub fn keep_outcome(&mut self, outcome: Transition, sends: Vec<u32>, picks: &[u64], returned: Vec<u32>) {
        let sets_out = |(index, message): (usize, &u32)| {
            let to = usize::from(self.ends(*message).1);
            to < self.nodes.len() && !self.sees_at_once(to) && !sends[..index].contains(message)
        };
        let is_plain = outcome.crash_after.is_none() && sends.iter().enumerate().all(sets_out);
        let is_silent = sends.is_empty() && outcome.replies == 0;
        self.outcomes.push(Transition { is_plain, is_silent, ..outcome });
        self.sends.push(sends);
        self.picks.push(picks.iter().map(|&pick| pick as u32));
        self.returned.push(returned);
    }

    pub fn end_step(&mut self) {
        if let Some(last) = self.outcomes.last_mut() {
            last.is_last = true;
        }
    }

    pub fn outcome(&self, outcome: u32) -> Transition {
        self.outcomes[outcome as usize]
    }

    pub fn sends(&self, outcome: u32) -> &[u32] {
        self.sends.get(outcome)
    }

    pub fn picks(&self, outcome: u32) -> &[u32] {
        self.picks.get(outcome)
    }

    pub fn returned(&self, outcome: u32) -> &[u32] {
        self.returned.get(outcome)
    }

    /// Returns the falsified variants of a message, or `None` on a cache miss.
    pub fn lies(&self, message: u32) -> Option<&[u32]> {
        self.lies.get(u64::from(message)).map(|list| self.all_lies.get(list))
    }

    pub fn keep_lies(&mut self, message: u32, mut lies: Vec<u32>) {
        lies.sort_unstable();
        lies.dedup();
        lies.retain(|&lie| lie != message);
        self.lies.put(u64::from(message), self.lies_kept);
        self.lies_kept += 1;
        self.all_lies.push(lies);
    }

    /// Returns the index of a client's operation in the list of all clients' operations.
    pub fn op_index(&self, client: u16, number: u32) -> usize {
        self.calls[..usize::from(client)].iter().sum::<usize>() + number as usize
    }

    /// Returns the script entry id for a client's operation. The replay uses the same id, so that messages containing
    /// it match.
    pub fn entry_of(&self, client: NodeId, number: u32) -> EntryId {
        EntryId(self.first_entry + u32::from(client.number()) * MAX_OPS as u32 + number)
    }

    /// Returns the first entry id after those reserved for the calls of up to 16 clients.
    pub fn first_after_calls(&self) -> EntryId {
        EntryId(self.first_entry + 16 * MAX_OPS as u32)
    }

    pub fn bytes(&self) -> u64 {
        let numberings = [&self.locals, &self.envelopes, &self.timers, &self.rets];
        let lists =
            [&self.timers_set, &self.reached, &self.sends, &self.picks, &self.returned, &self.all_lies];
        numberings.map(Numbering::bytes).iter().sum::<u64>()
            + lists.map(Lists::bytes).iter().sum::<u64>()
            + self.milestones.bytes()
            + self.lies.bytes()
            + self.steps.bytes()
            + (self.about.capacity() * size_of::<LocalInfo>()
                + self.outcomes.capacity() * size_of::<Transition>()) as u64
    }
}
