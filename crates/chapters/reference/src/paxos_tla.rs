//! Paxos as a specification (Lamport, *The Part-Time Parliament*, 1998; *Paxos Made Simple*, 2001; specification
//! `Paxos`). Any ballot may begin at any moment. In the explorer, its leader receives the acceptors' messages
//! instantly. The course's implementation is `lightcone_consensus::paxos`.
//!
//! The first servers are the acceptors, followed by one proposer per ballot, ballot 0 first.

use itertools::Itertools;
use lightcone_building_blocks::model::{Context, Model, Query, Searched};
use lightcone_building_blocks::words::TextOr;
use lightcone_building_blocks::{hunted, params};
use lightcone_explore::Network;
use lightcone_sim::exploration::explored::{Broken, Explored, Names, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::sorted::sort;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Protocol, Scenario};

use crate::{Rules, SOON, enable, insert, quiet, set};

#[derive(Debug)]
pub struct PaxosTla {
    params: Params,
    acceptors: u16,
}

params! {
    pub struct Params {
        pub ballots: u16 = 2 => "how many ballots there are",
        pub values: u8 = 2 => "how many values there are to choose from",
        pub quorum: u16 = 0 => "how many acceptors are a quorum; 0: a majority",
    }
}

/// (ballot, value)
pub type Vote = (u16, u8);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Acceptor {
        /// The highest ballot seen (`maxBal`).
        max_bal: Option<u16>,
        /// The last vote (`maxVBal`, `maxVal`).
        vote: Option<Vote>,
    },
    Proposer {
        has_begun: bool,
        /// The acceptors that have promised, with their last votes.
        promises: Vec<(NodeId, Option<Vote>)>,
        proposed: Option<u8>,
        accepted: Vec<NodeId>,
    },
    /// A client, which takes no part.
    Idle,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// `1a`.
    Prepare(u16),
    /// `1b`: the acceptor's last vote.
    Promise(Option<Vote>),
    /// `2a`.
    Accept(Vote),
    /// `2b`.
    Accepted(Vote),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    /// `Phase1a`.
    Begin,
    /// `Phase2a`, with this value.
    Propose(u8),
}

const AGREEMENT: &str = "agreement";

const LEGEND: Legend = Legend {
    columns: &[
        ("maxBal", "The acceptor votes in no ballot below this one."),
        ("vote", "The acceptor last voted for this value, in this ballot."),
    ],
    progress: &[
        ("promises", "So many acceptors have promised the proposer's ballot."),
        ("votes", "The proposer knows that so many acceptors have voted for its value."),
    ],
    others: &[
        ("last vote", "The acceptor's latest vote, with its ballot."),
        ("proposed", "The proposer has proposed this value."),
        ("accepted", "So many acceptors have told the proposer of their votes."),
    ],
    refusals: &[],
};

impl PaxosTla {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        quiet::<PaxosTla>(nodes.unwrap_or(5))
    }

    fn quorum(&self) -> usize {
        match self.params.quorum {
            0 => usize::from(self.acceptors) / 2 + 1,
            quorum => usize::from(quorum),
        }
    }

    fn ballot(&self, node: NodeId) -> u16 {
        node.number() - self.acceptors
    }

    /// Whether `value` is safe to propose: in some quorum of promises, either no acceptor has voted or the latest vote
    /// is for `value`.
    fn may_propose(&self, value: u8, promises: &[(NodeId, Option<Vote>)]) -> bool {
        let free = promises.iter().filter(|(_, vote)| vote.is_none()).count();
        if free >= self.quorum() {
            return true;
        }
        // Look for a vote for `value` such that a quorum of acceptors has no later vote.
        promises.iter().filter_map(|(_, vote)| *vote).any(|latest| {
            let others =
                promises.iter().filter(|(_, vote)| vote.is_none_or(|(ballot, _)| ballot <= latest.0));
            latest.1 == value && others.count() >= self.quorum()
        })
    }

    fn enabled(&self, state: &State) -> Rules<PaxosTla> {
        match state {
            State::Proposer { has_begun: false, .. } => vec![(Rule::Begin, SOON)],
            State::Proposer { promises, proposed: None, .. } => (0..self.params.values)
                .filter(|&value| self.may_propose(value, promises))
                .map(|value| (Rule::Propose(value), SOON))
                .collect_vec(),
            _ => Vec::new(),
        }
    }

    fn on_message(&self, state: &mut State, from: NodeId, msg: Msg, ctx: &mut Ctx<'_, PaxosTla>) {
        let me = ctx.me();
        match (state, msg) {
            (State::Acceptor { max_bal, vote }, Msg::Prepare(ballot))
                if max_bal.is_none_or(|max_bal| ballot > max_bal) =>
            {
                ctx.note(|| {
                    format!("{ballot} is the highest ballot that {me} has heard of: it promises to vote in none below it.")
                });
                *max_bal = Some(ballot);
                ctx.send(from, Msg::Promise(*vote));
            }
            (State::Acceptor { max_bal, vote }, Msg::Accept((ballot, value)))
                if max_bal.is_none_or(|max_bal| ballot >= max_bal) =>
            {
                ctx.note(|| format!("{me} has promised no ballot above {ballot}: it votes for v{value}."));
                *max_bal = Some(ballot);
                *vote = Some((ballot, value));
                ctx.send(from, Msg::Accepted((ballot, value)));
            }
            (State::Acceptor { max_bal, .. }, Msg::Prepare(ballot) | Msg::Accept((ballot, _))) => {
                let heard = max_bal.unwrap_or_default();
                ctx.note(|| format!("{me} ignores ballot {ballot}: it has heard of ballot {heard} already."));
                if ballot < heard {
                    ctx.headline(Rank::Turn, ("late", ballot), || {
                        format!("{me} ignores ballot {ballot}: it has seen ballot {heard}")
                    });
                }
            }
            (State::Proposer { promises, .. }, Msg::Promise(vote)) => {
                insert(promises, (from, vote));
                self.tell_of_promises(promises, ctx);
            }
            (State::Proposer { accepted, .. }, Msg::Accepted(vote)) => {
                insert(accepted, from);
                self.tell_of_votes(accepted, vote, ctx);
            }
            _ => {}
        }
    }

    fn tell_of_promises(&self, promises: &[(NodeId, Option<Vote>)], ctx: &mut Ctx<'_, PaxosTla>) {
        let me = ctx.me();
        let have = promises.len();
        let ballot = self.ballot(me);
        let all = self.acceptors;
        ctx.note(|| {
            format!("{me} has promises from {have} of {all} acceptors. The quorum is {}.", self.quorum())
        });

        let topic = ("promises", ballot);
        if have < self.quorum() {
            let count =
                || Count::new(self.acceptors(), promises.iter().map(|&(from, _)| from), self.quorum());
            ctx.count(topic, count, || {
                format!("{me} lacks a quorum: it counts {have} of {all} for ballot {ballot}")
            });
        } else if have == self.quorum() {
            ctx.headline(Rank::Step, topic, || {
                format!("{me} has a quorum: it counts {have} of {all} for ballot {ballot}")
            });
        }
    }

    fn tell_of_votes(&self, voters: &[NodeId], (ballot, value): Vote, ctx: &mut Ctx<'_, PaxosTla>) {
        let me = ctx.me();
        let have = voters.len();
        let all = self.acceptors;
        ctx.note(|| {
            format!(
                "{me} has votes from {have} of {all} acceptors in ballot {ballot}. The quorum is {}.",
                self.quorum()
            )
        });

        let topic = ("votes", ballot);
        if have < self.quorum() {
            let count = || Count::new(self.acceptors(), voters.iter().copied(), self.quorum());
            ctx.count(topic, count, || {
                format!("{me} has not learned v{value}: it counts {have} of {all} votes")
            });
        } else if have == self.quorum() {
            ctx.headline(Rank::Step, topic, || {
                format!("{me} learns v{value}: it counts {have} of {all} in ballot {ballot}")
            });
        }
    }

    fn acceptors(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.acceptors).map(NodeId::server)
    }
}

impl Protocol for PaxosTla {
    type Params = Params;
    type State = State;
    type Stable = ();
    type Msg = Msg;
    type Timer = Rule;
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "paxos_tla";
    const TITLE: &'static str = "Paxos (Paxos.tla)";
    const SUMMARY: &'static str =
        "The specification of Paxos: ballots may begin at any moment, yet no two choose different values";
    const INFO: Info = Info {
        chapter: super::CHAPTER,
        scenario: Some(Self::scenario),
        epoch: "ballot",
        legend: LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<PaxosTla, String> {
        let Some(acceptors) = nodes.servers.checked_sub(params.ballots).filter(|&acceptors| acceptors > 0)
        else {
            return Err("there must be a server for each ballot and at least one acceptor".to_owned());
        };
        if params.ballots == 0 || params.values == 0 || params.quorum > acceptors {
            return Err(
                "ballots and values are at least 1, and a quorum is no more than the acceptors".to_owned()
            );
        }
        Ok(PaxosTla { params, acceptors })
    }

    fn boot(&self, ctx: &mut Ctx<'_, PaxosTla>) -> State {
        let state = match ctx.me() {
            me if me.is_client() => State::Idle,
            me if me.number() < self.acceptors => State::Acceptor { max_bal: None, vote: None },
            _ => State::Proposer {
                has_begun: false,
                promises: Vec::new(),
                proposed: None,
                accepted: Vec::new(),
            },
        };
        enable(ctx, &Vec::new(), self.enabled(&state));
        state
    }

    fn on(&self, state: &mut State, event: Event<'_, PaxosTla>, ctx: &mut Ctx<'_, PaxosTla>) {
        let me = ctx.me();
        let was = set(self.enabled(state), &event);
        match (event, &mut *state) {
            (Event::Message { from, msg }, _) => self.on_message(state, from, *msg, ctx),
            (Event::Timer(Rule::Begin), State::Proposer { has_begun, .. }) => {
                *has_begun = true;
                let ballot = self.ballot(ctx.me());
                ctx.note(|| {
                    format!("{me} begins ballot {ballot}, and asks the acceptors for their last votes.")
                });
                ctx.headline(Rank::Step, ("begin", ballot), || format!("{me} begins ballot {ballot}"));
                for acceptor in self.acceptors() {
                    ctx.send(acceptor, Msg::Prepare(ballot));
                }
            }
            (Event::Timer(Rule::Propose(value)), State::Proposer { proposed, promises, .. }) => {
                *proposed = Some(value);
                ctx.note(|| {
                    if 2 * self.quorum() > usize::from(self.acceptors) {
                        format!("The promises of a quorum show that v{value} is safe, so {me} proposes it.")
                    } else {
                        format!(
                            "{me} proposes v{value}, but its quorum is too small to show that this is safe."
                        )
                    }
                });

                let vote = (self.ballot(me), value);
                ctx.headline(Rank::Step, vote, || {
                    let is_reported =
                        promises.iter().any(|(_, last)| last.is_some_and(|last| last.1 == value));
                    let why = if is_reported { "a promise reports it" } else { "a quorum reports no vote" };
                    format!("{me} proposes v{value}: {why}")
                });
                for acceptor in self.acceptors() {
                    ctx.send(acceptor, Msg::Accept(vote));
                }
            }
            (Event::Timer(_), _) => {}
            (Event::Op { id, .. }, _) => return ctx.reply(id, "nobody asks"),
        }
        enable(ctx, &was, self.enabled(state));
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<PaxosTla>>> {
        vec![Box::new(Agreement::default())]
    }

    fn promises(&self) -> Promises {
        // The specification has no disks and no restarts.
        Promises::invariants(hunted::NO_RESTART)
    }
}

impl Words for PaxosTla {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence, epoch) = match msg {
            Msg::Prepare(ballot) => (
                "1a",
                format!("1a {ballot}"),
                format!("Ballot {ballot} begins. What have you voted for?"),
                *ballot,
            ),
            Msg::Promise(vote) => return promised(*vote),
            Msg::Accept((ballot, value)) => (
                "2a",
                format!("2a {ballot}: v{value}"),
                format!("Vote for v{value} in ballot {ballot}."),
                *ballot,
            ),
            Msg::Accepted((ballot, value)) => (
                "2b",
                format!("2b {ballot}: v{value}"),
                format!("I have voted for v{value} in ballot {ballot}."),
                *ballot,
            ),
        };
        MsgView { kind, label, sentence, epoch: Some(u64::from(epoch)), routine: false }
    }

    fn describe_timer(&self, rule: &Rule) -> String {
        match rule {
            Rule::Begin => "begins its ballot".to_owned(),
            Rule::Propose(value) => format!("proposes v{value}"),
        }
    }
}

impl Pictures for PaxosTla {
    fn status(&self, state: &State, (): &()) -> Status {
        match state {
            State::Proposer { accepted, .. } if accepted.len() >= self.quorum() => {
                Status { role: "chosen", weight: Weight::Thick, epoch: None }
            }
            State::Proposer { has_begun, promises, .. } => {
                let lacks_promises = *has_begun && promises.len() < self.quorum();
                let weight = if lacks_promises { Weight::Dashed } else { Weight::Thin };
                Status { role: "proposer", weight, epoch: None }
            }
            State::Acceptor { max_bal, .. } => {
                Status { role: "acceptor", weight: Weight::Thin, epoch: max_bal.map(u64::from) }
            }
            State::Idle => Status { role: "client", weight: Weight::Thin, epoch: None },
        }
    }

    fn view(&self, state: &State, (): &()) -> View {
        let describe_vote = |vote: &Option<Vote>| {
            vote.map_or("none".to_owned(), |(ballot, value)| format!("v{value} in {ballot}"))
        };
        match state {
            State::Acceptor { max_bal, vote } => {
                View::default().field("maxBal", max_bal.text_or("-1")).field("last vote", describe_vote(vote))
            }
            State::Proposer { promises, proposed, accepted, .. } => View::default()
                .field("promises", promises.len())
                .field("proposed", proposed.map(|value| format!("v{value}")).unwrap_or_default())
                .field("accepted", accepted.len()),
            State::Idle => View::default(),
        }
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        let count = |name, have| Picture::count(name, have, self.quorum(), usize::from(self.acceptors));
        match state {
            Some(State::Acceptor { max_bal, vote }) => {
                let promised =
                    max_bal.map(|ballot| Picture::value("maxBal", Item::new(ballot)).of_epoch(ballot.into()));
                let vote = vote.map(|(ballot, value)| {
                    Picture::value("vote", Item::new(format!("v{value}")).version(ballot))
                        .of_epoch(ballot.into())
                });
                promised.into_iter().chain(vote).collect_vec()
            }
            Some(State::Proposer { proposed: Some(_), accepted, .. }) => vec![count("votes", accepted.len())],
            Some(State::Proposer { has_begun: true, promises, .. }) => {
                vec![count("promises", promises.len())]
            }
            _ => Vec::new(),
        }
    }
}

fn promised(vote: Option<Vote>) -> MsgView {
    let (label, sentence) = match vote {
        None => (
            "1b no vote yet".to_owned(),
            "I shall vote in no lower ballot, and have not voted yet.".to_owned(),
        ),
        Some((ballot, value)) => (
            format!("1b v{value} in {ballot}"),
            format!("I shall vote in no lower ballot. My last vote was for v{value}, in ballot {ballot}."),
        ),
    };
    MsgView { kind: "1b", label, sentence, epoch: None, routine: false }
}

#[derive(Clone, Debug, Default)]
struct Agreement {
    chosen: Vec<(u16, u8, EventId)>,
}

impl Monitor<PaxosTla> for Agreement {
    fn name(&self) -> &'static str {
        AGREEMENT
    }

    fn observe(&mut self, seen: Seen<'_, PaxosTla>, report: &mut Report<'_>) {
        let Some(value) = seen.state.and_then(|state| chosen(seen.protocol, state)) else { return };
        let ballot = seen.protocol.ballot(seen.event.node);
        if self.chosen.iter().any(|&(other, ..)| other == ballot) {
            return;
        }
        if let Some((other, first, at)) = self.chosen.iter().find(|(_, other, _)| *other != value) {
            report.violated(two_chosen((*other, *first), (ballot, value)), [*at]);
        }
        self.chosen.push((ballot, value, seen.event));
    }
}

fn chosen(protocol: &PaxosTla, state: &State) -> Option<u8> {
    match state {
        State::Proposer { proposed, accepted, .. } if accepted.len() >= protocol.quorum() => *proposed,
        _ => None,
    }
}

fn two_chosen(one: Vote, two: Vote) -> String {
    format!("v{} is chosen in ballot {}, and v{} in ballot {}.", one.1, one.0, two.1, two.0)
}

impl Explored for PaxosTla {
    const PROPERTIES: &'static [&'static str] = &[AGREEMENT];
    const LOOKS_AT_ALL: bool = true;
    // A chosen value stays chosen.
    const STAYS_BROKEN: bool = true;

    fn always(&self, world: &World<'_, PaxosTla>) -> Result<(), Broken> {
        let mut first: Option<Vote> = None;
        for (node, local) in &world.nodes {
            let Some(value) = local.state.as_ref().and_then(|state| chosen(self, state)) else { continue };
            let this = (self.ballot(*node), value);
            match first {
                Some(first) if first.1 != value => {
                    return Err(Broken { property: AGREEMENT, text: two_chosen(first, this) });
                }
                _ => first = Some(this),
            }
        }
        Ok(())
    }

    fn sees_at_once(&self, node: NodeId) -> bool {
        !node.is_client() && node.number() >= self.acceptors
    }

    fn interchangeable(&self, _: Nodes) -> Result<Vec<Vec<NodeId>>, &'static str> {
        Ok(vec![self.acceptors().collect_vec()])
    }

    fn renamed(&self, local: &Local<PaxosTla>, names: &Names<'_>) -> Local<PaxosTla> {
        let mut renamed = local.clone();
        if let Some(State::Proposer { promises, accepted, .. }) = &mut renamed.state {
            for (who, _) in promises.iter_mut() {
                *who = names(*who);
            }
            sort(promises);
            for who in accepted.iter_mut() {
                *who = names(*who);
            }
            sort(accepted);
        }
        renamed
    }
}

impl Searched for PaxosTla {
    const MODEL: Model = Model {
        network: Network::Set,
        settings: &[
            ("acceptors", "acceptors", 3),
            ("values", "values to choose from", 2),
            ("ballots", "ballots", 2),
            ("quorum", "acceptors that are a quorum; 0: a majority", 0),
        ],
        ..Model::new::<PaxosTla>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let (acceptors, ballots): (u16, u16) = (context.number("acceptors")?, context.number("ballots")?);
    let params = Params { ballots, values: context.number("values")?, quorum: context.number("quorum")? };
    context.search::<PaxosTla>(params, acceptors.saturating_add(ballots))
}
