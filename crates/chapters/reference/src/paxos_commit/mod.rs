//! Paxos Commit as a specification (Gray and Lamport, *Consensus on Transaction Commit*, 2006, §4; specification
//! `PaxosCommit`): an instance of Paxos for each resource manager decides whether that one is prepared.
//!
//! The first servers are the resource managers, then come the acceptors, and the last is the leader. In the explorer,
//! the leader receives the acceptors' messages instantly.

use itertools::Itertools;
use lightcone_building_blocks::{hunted, params};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Status, View, Weight, Words};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Protocol, Scenario};

use crate::{Consistent, HasManagers, LATER, RmState, Rules, SOON, enable, insert, quiet, set};

mod explored;
mod headlines;

#[derive(Debug)]
pub struct PaxosCommit {
    params: Params,
    acceptors: u16,
}

params! {
    pub struct Params {
        pub rms: u16 = 2 => "how many resource managers there are",
        pub ballots: u16 = 2 => "how many ballots each instance has",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Value {
    Prepared,
    Aborted,
}

impl Value {
    const fn word(self) -> &'static str {
        match self {
            Value::Prepared => "prepared",
            Value::Aborted => "aborted",
        }
    }
}

/// (ballot, value)
pub type Vote = (u16, Value);

/// An acceptor's state in one instance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Part {
    /// The highest ballot seen.
    pub mbal: u16,
    pub vote: Option<Vote>,
}

/// The leader's state for one instance.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Instance {
    /// A bitmask of the ballots begun.
    begun: u32,
    /// A bitmask of the ballots for which `phase2a` was sent.
    sent: u32,
    /// The promises received: (ballot, acceptor, its last vote).
    promises: Vec<(u16, NodeId, Option<Vote>)>,
    /// The votes received: (ballot, value, acceptor).
    votes: Vec<(u16, Value, NodeId)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Rm(RmState),
    Acceptor(Vec<Part>),
    Leader {
        instances: Vec<Instance>,
        commit: bool,
        abort: bool,
    },
    /// A client, which takes no part.
    Idle,
}

/// `ins` identifies a Paxos instance by its resource manager's number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Phase1a { ins: u16, bal: u16 },
    Phase1b { ins: u16, mbal: u16, vote: Option<Vote> },
    Phase2a { ins: u16, bal: u16, val: Value },
    Phase2b { ins: u16, bal: u16, val: Value },
    Commit,
    Abort,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    Prepare,
    ChooseToAbort,
    Phase1a { ins: u16, bal: u16 },
    Phase2a { ins: u16, bal: u16, val: Value },
    DecideCommit,
    DecideAbort,
}

impl PaxosCommit {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let nodes = nodes.unwrap_or(6);
        let mut scenario = quiet::<PaxosCommit>(nodes);
        if nodes < 6 {
            // Drop a resource manager to leave more servers for acceptors.
            scenario.params.insert("rms".to_owned(), 1.into());
        }
        scenario
    }

    fn majority(&self) -> usize {
        usize::from(self.acceptors) / 2 + 1
    }

    fn leader(&self) -> NodeId {
        NodeId::server(self.params.rms + self.acceptors)
    }

    fn acceptors(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.params.rms..self.params.rms + self.acceptors).map(NodeId::server)
    }

    fn rms(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.params.rms).map(NodeId::server)
    }

    /// Whether some majority of promises allows proposing `val` in ballot `bal`.
    fn may_send(&self, val: Value, bal: u16, instance: &Instance) -> bool {
        let promises = instance.promises.iter().filter(|(mbal, ..)| *mbal == bal).collect_vec();
        let with = |latest: Option<u16>| {
            promises.iter().filter(|(_, _, vote)| vote.map(|(bal, _)| bal) <= latest).count()
                >= self.majority()
        };
        match val {
            Value::Aborted if with(None) => true,
            _ => promises
                .iter()
                .filter_map(|(_, _, vote)| *vote)
                .any(|(latest, voted)| voted == val && with(Some(latest))),
        }
    }

    fn chosen(&self, instance: &Instance) -> Option<Value> {
        [Value::Prepared, Value::Aborted].into_iter().find(|&val| self.has_chosen(val, instance))
    }

    fn has_chosen(&self, val: Value, instance: &Instance) -> bool {
        (0..self.params.ballots).any(|ballot| {
            instance.votes.iter().filter(|(bal, voted, _)| (*bal, *voted) == (ballot, val)).count()
                >= self.majority()
        })
    }

    fn enabled(&self, state: &State) -> Rules<PaxosCommit> {
        let (instances, commit, abort) = match state {
            State::Rm(RmState::Working) => return vec![(Rule::Prepare, SOON), (Rule::ChooseToAbort, LATER)],
            State::Rm(_) | State::Acceptor(_) | State::Idle => return Vec::new(),
            State::Leader { instances, commit, abort } => (instances, commit, abort),
        };
        let mut rules = Vec::new();
        for (ins, instance) in (0..).zip(instances) {
            for bal in 1..self.params.ballots {
                if instance.begun >> bal & 1 == 0 {
                    rules.push((Rule::Phase1a { ins, bal }, LATER));
                }
                for val in [Value::Prepared, Value::Aborted] {
                    if instance.sent >> bal & 1 == 0 && self.may_send(val, bal, instance) {
                        rules.push((Rule::Phase2a { ins, bal, val }, SOON));
                    }
                }
            }
        }
        if !commit && instances.iter().all(|instance| self.has_chosen(Value::Prepared, instance)) {
            rules.push((Rule::DecideCommit, SOON));
        }
        if !abort && instances.iter().any(|instance| self.has_chosen(Value::Aborted, instance)) {
            rules.push((Rule::DecideAbort, SOON));
        }
        rules
    }

    fn on_message(&self, state: &mut State, from: NodeId, msg: Msg, ctx: &mut Ctx<'_, PaxosCommit>) {
        let me = ctx.me();
        let leader = self.leader();
        match (state, msg) {
            (State::Rm(state), Msg::Commit) => {
                *state = RmState::Committed;
                headlines::obeys("commits", leader, ctx);
            }
            (State::Rm(state), Msg::Abort) => {
                *state = RmState::Aborted;
                headlines::obeys("aborts", leader, ctx);
            }
            (State::Acceptor(parts), Msg::Phase1a { ins, bal }) => {
                let Some(part) = parts.get_mut(usize::from(ins)).filter(|part| part.mbal < bal) else {
                    return ctx
                        .note(|| format!("{me} ignores ballot {bal}: it has seen one at least as high."));
                };

                ctx.note(|| {
                    format!(
                        "{me} promises ballot {bal} of {}'s instance, and reports any vote.",
                        NodeId::server(ins)
                    )
                });
                part.mbal = bal;
                ctx.send(leader, Msg::Phase1b { ins, mbal: bal, vote: part.vote });
            }
            (State::Acceptor(parts), Msg::Phase2a { ins, bal, val }) => {
                let Some(part) = parts.get_mut(usize::from(ins)).filter(|part| part.mbal <= bal) else {
                    return ctx.note(|| {
                        format!("{me} does not vote in ballot {bal}: it has promised a higher one.")
                    });
                };

                ctx.note(|| {
                    format!(
                        "{me} votes “{}” for {} in ballot {bal}, and tells the leader.",
                        val.word(),
                        NodeId::server(ins)
                    )
                });
                *part = Part { mbal: bal, vote: Some((bal, val)) };
                ctx.send(leader, Msg::Phase2b { ins, bal, val });
            }
            (State::Leader { instances, .. }, Msg::Phase1b { ins, mbal, vote }) => {
                if let Some(instance) = instances.get_mut(usize::from(ins)) {
                    insert(&mut instance.promises, (mbal, from, vote));
                    self.tell_of_promise(instance, ins, mbal, ctx);
                }
            }
            (State::Leader { instances, .. }, Msg::Phase2b { ins, bal, val }) => {
                if let Some(instance) = instances.get_mut(usize::from(ins)) {
                    insert(&mut instance.votes, (bal, val, from));
                    self.tell_of_vote(instance, ins, (bal, val), ctx);
                }
            }
            _ => {}
        }
    }

    fn follow(&self, rule: Rule, state: &mut State, ctx: &mut Ctx<'_, PaxosCommit>) {
        self.tell_of_rule(rule, state, ctx);
        match (rule, state) {
            (Rule::Prepare | Rule::ChooseToAbort, State::Rm(state)) => {
                let (next, val) = match rule {
                    Rule::Prepare => (RmState::Prepared, Value::Prepared),
                    _ => (RmState::Aborted, Value::Aborted),
                };
                *state = next;
                let ins = ctx.me().number();
                for acceptor in self.acceptors() {
                    ctx.send(acceptor, Msg::Phase2a { ins, bal: 0, val });
                }
            }
            (Rule::Phase1a { ins, bal }, State::Leader { instances, .. }) => {
                instances[usize::from(ins)].begun |= 1 << bal;
                for acceptor in self.acceptors() {
                    ctx.send(acceptor, Msg::Phase1a { ins, bal });
                }
            }
            (Rule::Phase2a { ins, bal, val }, State::Leader { instances, .. }) => {
                instances[usize::from(ins)].sent |= 1 << bal;
                for acceptor in self.acceptors() {
                    ctx.send(acceptor, Msg::Phase2a { ins, bal, val });
                }
            }
            (Rule::DecideCommit, State::Leader { commit, .. }) => {
                *commit = true;
                for rm in self.rms() {
                    ctx.send(rm, Msg::Commit);
                }
            }
            (Rule::DecideAbort, State::Leader { abort, .. }) => {
                *abort = true;
                for rm in self.rms() {
                    ctx.send(rm, Msg::Abort);
                }
            }
            _ => {}
        }
    }
}

impl Protocol for PaxosCommit {
    type Params = Params;
    type State = State;
    type Stable = ();
    type Msg = Msg;
    type Timer = Rule;
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "paxos_commit";
    const TITLE: &'static str = "Paxos Commit (PaxosCommit)";
    const SUMMARY: &'static str = "Acceptors agree on whether each resource manager is prepared, so a leader that restarts can finish the commit";
    const INFO: Info = Info { chapter: super::CHAPTER, scenario: Some(Self::scenario), ..Params::INFO };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<PaxosCommit, String> {
        let acceptors = nodes.servers.checked_sub(params.rms.saturating_add(1)).filter(|&count| count > 0);
        match (acceptors, params.rms, params.ballots) {
            (Some(acceptors), 1.., 1..=32) => Ok(PaxosCommit { params, acceptors }),
            (Some(_), ..) => Err("there are 1 to 32 ballots and at least one resource manager".to_owned()),
            (None, ..) => Err("there must be the resource managers, an acceptor and a leader".to_owned()),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, PaxosCommit>) -> State {
        let rms = usize::from(self.params.rms);
        let state = match ctx.me() {
            me if me.is_client() => State::Idle,
            me if me == self.leader() => {
                State::Leader { instances: vec![Instance::default(); rms], commit: false, abort: false }
            }
            me if me.number() < self.params.rms => State::Rm(RmState::Working),
            _ => State::Acceptor(vec![Part::default(); rms]),
        };
        enable(ctx, &Vec::new(), self.enabled(&state));
        state
    }

    fn on(&self, state: &mut State, event: Event<'_, PaxosCommit>, ctx: &mut Ctx<'_, PaxosCommit>) {
        let was = set(self.enabled(state), &event);
        match event {
            Event::Message { from, msg } => self.on_message(state, from, *msg, ctx),
            Event::Timer(rule) => self.follow(rule, state, ctx),
            Event::Op { id, .. } => return ctx.reply(id, "nobody asks"),
        }
        enable(ctx, &was, self.enabled(state));
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<PaxosCommit>>> {
        vec![Box::new(Consistent::default())]
    }

    fn promises(&self) -> Promises {
        // The specification has no disks and no restarts.
        Promises::invariants(hunted::NO_RESTART)
    }
}

impl Words for PaxosCommit {
    fn describe(&self, msg: &Msg) -> MsgView {
        let rm = |ins: u16| NodeId::server(ins);
        let (kind, label, sentence, epoch) = match *msg {
            Msg::Phase1a { ins, bal } => (
                "1a",
                format!("1a {}: {bal}", rm(ins)),
                format!("Ballot {bal} of {}'s instance begins. What have you voted for?", rm(ins)),
                Some(bal),
            ),
            Msg::Phase1b { ins, mbal, vote } => {
                let voted = vote.map_or("I have not voted".to_owned(), |(bal, val)| {
                    format!("my last vote was “{}”, in ballot {bal}", val.word())
                });
                let sentence =
                    format!("In {}'s instance I vote in no ballot below {mbal}; {voted}.", rm(ins));
                ("1b", format!("1b {}: {mbal}", rm(ins)), sentence, Some(mbal))
            }
            Msg::Phase2a { ins, bal, val } => (
                "2a",
                format!("2a {} {}", rm(ins), val.word()),
                format!("Vote in ballot {bal} that {} is {}.", rm(ins), val.word()),
                Some(bal),
            ),
            Msg::Phase2b { ins, bal, val } => (
                "2b",
                format!("2b {} {}", rm(ins), val.word()),
                format!("I have voted in ballot {bal} that {} is {}.", rm(ins), val.word()),
                Some(bal),
            ),
            Msg::Commit => ("Commit", "Commit".to_owned(), "All are prepared. Commit.".to_owned(), None),
            Msg::Abort => ("Abort", "Abort".to_owned(), "One has aborted. Abort.".to_owned(), None),
        };
        MsgView { kind, label, sentence, epoch: epoch.map(u64::from), routine: false }
    }

    fn describe_timer(&self, rule: &Rule) -> String {
        match rule {
            Rule::Prepare => "prepares".to_owned(),
            Rule::ChooseToAbort => "aborts by itself".to_owned(),
            Rule::Phase1a { ins, bal } => format!("begins ballot {bal} for {}", NodeId::server(*ins)),
            Rule::Phase2a { ins, bal, val } => {
                format!("proposes “{}” for {} in ballot {bal}", val.word(), NodeId::server(*ins))
            }
            Rule::DecideCommit => "commits".to_owned(),
            Rule::DecideAbort => "aborts".to_owned(),
        }
    }
}

impl Pictures for PaxosCommit {
    fn status(&self, state: &State, (): &()) -> Status {
        match state {
            State::Rm(state) => state.status(),
            State::Acceptor(_) => Status { role: "acceptor", weight: Weight::Thin, epoch: None },
            State::Leader { commit, abort, .. } => {
                let role = match (commit, abort) {
                    (true, _) => "commits",
                    (_, true) => "aborts",
                    _ => "leader",
                };
                Status { role, weight: Weight::Thick, epoch: None }
            }
            State::Idle => Status { role: "client", weight: Weight::Thin, epoch: None },
        }
    }

    fn view(&self, state: &State, (): &()) -> View {
        match state {
            State::Rm(state) => View::default().field("rmState", state.word()),
            State::Acceptor(parts) => (0..).zip(parts).fold(View::default(), |view, (ins, part)| {
                let vote = part.vote.map_or("no vote".to_owned(), |(bal, val)| {
                    format!("voted “{}” in ballot {bal}", val.word())
                });
                view.field("instance", format!("{}: mbal {}, {vote}", NodeId::server(ins), part.mbal))
            }),
            State::Leader { instances, commit, abort } => (0..)
                .zip(instances)
                .fold(View::default(), |view, (ins, instance)| {
                    let words = self.chosen(instance).map_or("nothing", Value::word);
                    view.field("chosen", format!("{}: {words}", NodeId::server(ins)))
                })
                .field("commit", commit)
                .field("abort", abort),
            State::Idle => View::default(),
        }
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        let item = |ins, val: Value| Item::new(format!("{} {}", NodeId::server(ins), val.word()));
        match state {
            Some(State::Acceptor(parts)) => {
                vec![Picture::set(
                    "votes",
                    (0..).zip(parts).filter_map(|(ins, part)| Some(item(ins, part.vote?.1))),
                )]
            }
            Some(State::Leader { instances, .. }) => {
                let chosen = (0..)
                    .zip(instances)
                    .filter_map(|(ins, instance)| Some(item(ins, self.chosen(instance)?)));
                vec![Picture::set("chosen", chosen)]
            }
            _ => Vec::new(),
        }
    }
}

impl HasManagers for PaxosCommit {
    fn manager(state: &State) -> Option<RmState> {
        if let State::Rm(state) = state { Some(*state) } else { None }
    }
}
