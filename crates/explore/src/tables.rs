//! What has been worked out about a protocol, by number: its nodes' states, its messages, and how its steps come out.
//!
//! A [`Model`](crate::model::Model) keeps the things themselves. The search does not need them: it looks up here whatever it
//! asks of every state of the whole system.

use lightcone_sim::explored::Milestone;
use lightcone_sim::ids::{EntryId, NodeId, Nodes};

use crate::assumptions::{Network, Watched};
use crate::intern::{Interner, Lists, Memo, Numbering};

/// What sets a node going, by number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Input {
    Boot,
    /// It crashes, its disk stays: nothing that it does.
    Crash,
    /// It crashes, its disk is lost.
    Amnesia,
    /// Its clocks go on by a unit.
    Tick,
    /// A message arrives from the network, where it waits as long as the node does not take it.
    Message(u32),
    /// A message is seen at once, within the step that sends it.
    AtOnce(u32),
    Timer(u32),
    /// The client's operation of this number.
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

/// One possible outcome of a step. The lists of the same number hold what was sent and picked.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transition {
    /// The node as it then is.
    pub local: u32,
    /// How many of a client's operations it completed.
    pub replies: u16,
    /// After how many effects it crashed inside the step.
    pub crash_after: Option<u16>,
    /// Whether no crash is in it, and its messages, no two alike, simply set out.
    pub is_plain: bool,
    /// Whether its step has no outcome after it.
    pub is_last: bool,
}

impl Transition {
    /// An outcome to be kept.
    pub fn new(local: u32, replies: u16, crash_after: Option<u16>) -> Transition {
        Transition { local, replies, crash_after, is_plain: false, is_last: false }
    }
}

/// In the place of an outcome: the node does not take the message yet, and it waits.
pub(crate) const WAITS: u32 = u32::MAX;
/// In the place of an outcome: the node is down, and the message is lost.
pub(crate) const LOST: u32 = u32::MAX - 1;

/// No client calls more often.
pub(crate) const MOST_OPS: usize = 64;

/// What is known of a node's state beside itself. Its timers and milestones stand in lists of the same number.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LocalInfo {
    pub is_up: bool,
    pub is_within: bool,
    pub has_milestones: bool,
    /// Whether it shows what was asked for.
    pub shows: bool,
    /// How often its clocks went on.
    pub ticks: u8,
    /// Those of [`lightcone_sim::explored::Explored::SOMETIMES`] that it makes true, one bit each.
    pub sometimes: u32,
}

/// Everything that steps are made of, each by its number.
#[derive(Debug)]
pub(crate) struct Tables {
    pub nodes: Nodes,
    pub network: Network,
    /// How many operations each client calls.
    pub calls: Vec<usize>,
    /// The number of the first script entry that is a client's call.
    pub first_entry: u32,
    pub watched: Watched,
    /// The nodes that see at once what is sent to them, one bit each by place.
    pub at_once: u32,
    /// Nodes' states, each together with its node's place.
    pub locals: Numbering,
    about: Vec<LocalInfo>,
    /// By a node's state: the timers that may fire.
    timers_set: Lists,
    /// By a node's state: what it makes true for ever.
    reached: Lists,
    pub envelopes: Numbering,
    /// From and to, by place among the nodes.
    ends: Vec<(u16, u16)>,
    pub timers: Numbering,
    /// What clients were told, where that is watched.
    pub rets: Numbering,
    milestones: Interner<Milestone>,
    /// By milestone: a node state that reaches it, and its index among that state's milestones.
    milestone_source: Vec<(u32, u32)>,
    /// From a node's state and what sets it going to the first outcome of that step.
    steps: Memo,
    outcomes: Vec<Transition>,
    /// By outcome: what was sent, in order.
    sends: Lists,
    /// By outcome: what was picked.
    picks: Lists,
    /// By outcome: the results returned to clients, if they are watched.
    returned: Lists,
    /// By message: which list has what it can be turned into by a lie.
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

    /// Keeps what is known of the node's state that was numbered last.
    pub fn describe_local(&mut self, about: LocalInfo, mut timers: Vec<u32>, milestones: Vec<Milestone>) {
        let number = self.about.len() as u32;
        let mut milestones: Vec<(Milestone, u32)> = milestones.into_iter().zip(0..).collect();
        milestones.retain(|(milestone, _)| self.watched.has(milestone.property));
        milestones.sort_unstable();
        let mut reached = Vec::new();
        for (milestone, place) in milestones {
            let (milestone, is_new) = self.milestones.number(milestone);
            if is_new {
                self.milestone_source.push((number, place));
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

    /// Whether the node at a place sees at once what is sent to it.
    pub fn sees_at_once(&self, place: usize) -> bool {
        self.at_once >> place & 1 == 1
    }

    pub fn about(&self, local: u32) -> LocalInfo {
        self.about[local as usize]
    }

    /// The timers that may fire in a node's state.
    pub fn timers_set(&self, local: u32) -> &[u32] {
        self.timers_set.get(local)
    }

    /// What a node's state makes true for ever.
    pub fn reached(&self, local: u32) -> &[u32] {
        self.reached.get(local)
    }

    /// Keeps the ends of the message that was numbered last: places among the nodes, and behind them for a receiver that does
    /// not exist.
    pub fn describe_envelope(&mut self, from: NodeId, to: NodeId) {
        let from = self.nodes.index(from).unwrap_or_default();
        let to = self.nodes.index(to).unwrap_or(self.nodes.len());
        self.ends.push((from as u16, to as u16));
    }

    /// The sender's and the receiver's place among the nodes; a receiver that does not exist stands at the end.
    pub fn ends(&self, message: u32) -> (u16, u16) {
        self.ends[message as usize]
    }

    /// A number for the link, one way, on which a message travels.
    pub fn link(&self, message: u32) -> u32 {
        let (from, to) = self.ends[message as usize];
        u32::from(from) << 16 | u32::from(to)
    }

    /// A node state that reaches a milestone, and the milestone's index among that state's milestones.
    pub fn milestone_source(&self, milestone: u32) -> (u32, u32) {
        self.milestone_source[milestone as usize]
    }

    /// The number of a milestone that some node's state has told of.
    pub fn milestone_number(&mut self, milestone: Milestone) -> u32 {
        self.milestones.number(milestone).0
    }

    pub fn milestone(&self, number: u32) -> &Milestone {
        self.milestones.get(number)
    }

    /// The first outcome of a node's step, [`WAITS`] or [`LOST`]; `None`: it has not been worked out.
    #[inline(always)]
    pub fn find(&self, local: u32, input: Input) -> Option<u32> {
        self.steps.get(u64::from(local) << 32 | u64::from(input.word()))
    }

    /// Keeps what `find` will tell from now on.
    pub fn keep_step(&mut self, local: u32, input: Input, first: u32) {
        self.steps.put(u64::from(local) << 32 | u64::from(input.word()), first);
    }

    /// How many outcomes are kept: the number of the next.
    pub fn outcomes(&self) -> u32 {
        self.outcomes.len() as u32
    }

    /// Keeps an outcome, the last of its step so far.
    pub fn keep_outcome(&mut self, outcome: Transition, sends: Vec<u32>, picks: &[u64], returned: Vec<u32>) {
        let sets_out = |(place, message): (usize, &u32)| {
            let to = usize::from(self.ends(*message).1);
            to < self.nodes.len() && !self.sees_at_once(to) && !sends[..place].contains(message)
        };
        let is_plain = outcome.crash_after.is_none() && sends.iter().enumerate().all(sets_out);
        self.outcomes.push(Transition { is_plain, ..outcome });
        self.sends.push(sends);
        self.picks.push(picks.iter().map(|&pick| pick as u32));
        self.returned.push(returned);
    }

    /// A step has no more outcomes than those that were kept.
    pub fn end_step(&mut self) {
        if let Some(last) = self.outcomes.last_mut() {
            last.is_last = true;
        }
    }

    pub fn outcome(&self, outcome: u32) -> Transition {
        self.outcomes[outcome as usize]
    }

    /// What was sent, in order.
    pub fn sends(&self, outcome: u32) -> &[u32] {
        self.sends.get(outcome)
    }

    /// What was picked.
    pub fn picks(&self, outcome: u32) -> &[u32] {
        self.picks.get(outcome)
    }

    /// What clients were told, by number, where that is watched.
    pub fn returned(&self, outcome: u32) -> &[u32] {
        self.returned.get(outcome)
    }

    /// What a message can be turned into by a lie; `None`: it has not been worked out.
    pub fn lies(&self, message: u32) -> Option<&[u32]> {
        self.lies.get(u64::from(message)).map(|list| self.all_lies.get(list))
    }

    /// Keeps what a message can be turned into.
    pub fn keep_lies(&mut self, message: u32, mut lies: Vec<u32>) {
        lies.sort_unstable();
        lies.dedup();
        lies.retain(|&lie| lie != message);
        self.lies.put(u64::from(message), self.lies_kept);
        self.lies_kept += 1;
        self.all_lies.push(lies);
    }

    /// Where a client's operation stands among those of all clients.
    pub fn op_place(&self, client: u16, number: u32) -> usize {
        self.calls[..usize::from(client)].iter().sum::<usize>() + number as usize
    }

    /// The script entry that asks a client for its operation of this number: the story's entry has the same, so that messages
    /// which hold it are the same.
    pub fn entry_of(&self, client: NodeId, number: u32) -> EntryId {
        EntryId(self.first_entry + u32::from(client.number()) * MOST_OPS as u32 + number)
    }

    /// The number of the first script entry that is no client's call: there are at most sixteen clients.
    pub fn first_after_calls(&self) -> EntryId {
        EntryId(self.first_entry + 16 * MOST_OPS as u32)
    }

    /// About how many bytes all of it takes.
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
