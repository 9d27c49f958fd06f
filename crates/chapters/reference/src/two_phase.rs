//! Two-phase commit as a specification (Gray and Lamport, *Consensus on Transaction Commit*, 2006, §3; specification
//! `TwoPhase`): resource managers prepare unasked, and the transaction manager may abort at any moment.
//!
//! A is the transaction manager, all others are resource managers.

use itertools::Itertools;
use lightcone_building_blocks::hunted;
use lightcone_building_blocks::model::{Context, Model, Query, Searched};
use lightcone_explore::Network;
use lightcone_sim::exploration::explored::{Explored, Milestone, Names, permuted_bits};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Protocol, Scenario};

use crate::{
    CONSISTENCY, Consistent, HasManagers, LATER, NoParams, RmState, Rules, SOON, bits, decided, enable,
    names, quiet, set,
};

#[derive(Debug)]
pub struct TwoPhase;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Tm {
        /// The decision (`tmState`), or `Working` while undecided.
        state: RmState,
        /// A bitmask of the prepared resource managers (`tmPrepared`). Bit 0 is B.
        prepared: u32,
    },
    /// A resource manager (`rmState`).
    Rm(RmState),
    /// A client, which takes no part.
    Idle,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Prepared,
    Commit,
    Abort,
}

/// The specification's actions of the same names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    TmCommit,
    TmAbort,
    RmPrepare,
    RmChooseToAbort,
}

const TM: NodeId = NodeId::server(0);

const LEGEND: Legend = Legend {
    columns: &[("state", "What the node has decided, or what it may do until then.")],
    others: &[
        ("tmPrepared", "The transaction manager knows that these resource managers are prepared."),
        ("rmState", "The resource manager's state, as the specification names it."),
    ],
    ..Legend::EMPTY
};

impl TwoPhase {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        quiet::<TwoPhase>(nodes.unwrap_or(4))
    }

    fn enabled(&self, state: &State, servers: usize) -> Rules<TwoPhase> {
        match state {
            State::Tm { state: RmState::Working, prepared }
                if prepared.count_ones() as usize + 1 == servers =>
            {
                vec![(Rule::TmCommit, SOON), (Rule::TmAbort, LATER)]
            }
            State::Tm { state: RmState::Working, .. } => vec![(Rule::TmAbort, LATER)],
            State::Rm(RmState::Working) => vec![(Rule::RmPrepare, SOON), (Rule::RmChooseToAbort, LATER)],
            _ => Vec::new(),
        }
    }

    fn follow(&self, rule: Rule, state: &mut State, ctx: &mut Ctx<'_, TwoPhase>) {
        let me = ctx.me();
        match rule {
            Rule::TmCommit => {
                ctx.note(|| format!("All resource managers are prepared, so {me} commits."));
                ctx.headline(Rank::Step, rule, || format!("{me} decides to commit: all have prepared"));
                self.decide(RmState::Committed, state, ctx);
            }
            Rule::TmAbort => {
                ctx.note(|| format!("{me} has told nobody to commit, so it may abort, and does."));
                ctx.headline(Rank::Turn, rule, || format!("{me} decides to abort: it has not committed"));
                self.decide(RmState::Aborted, state, ctx);
            }
            Rule::RmPrepare => {
                ctx.note(|| format!("{me} is prepared. From here on, only the transaction manager decides."));
                *state = State::Rm(RmState::Prepared);
                ctx.send(TM, Msg::Prepared);
            }
            Rule::RmChooseToAbort => {
                ctx.note(|| format!("{me} is not prepared yet, so it may abort by itself, and does."));
                *state = State::Rm(RmState::Aborted);
                ctx.headline(Rank::Turn, rule, || format!("{me} aborts by itself: it has not prepared"));
            }
        }
    }

    fn decide(&self, decision: RmState, state: &mut State, ctx: &mut Ctx<'_, TwoPhase>) {
        if let State::Tm { state, .. } = state {
            *state = decision;
        }
        let msg = if decision == RmState::Committed { Msg::Commit } else { Msg::Abort };
        for peer in ctx.peers() {
            ctx.send(peer, msg);
        }
    }
}

impl Protocol for TwoPhase {
    type Params = NoParams;
    type State = State;
    type Stable = ();
    type Msg = Msg;
    type Timer = Rule;
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "two_phase";
    const TITLE: &'static str = "Two-phase commit (TwoPhase)";
    const SUMMARY: &'static str =
        "The specification of two-phase commit: a transaction manager makes all commit, or all abort";
    const INFO: Info =
        Info { chapter: super::CHAPTER, scenario: Some(Self::scenario), legend: LEGEND, ..Info::NONE };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(_: NoParams, nodes: Nodes) -> Result<TwoPhase, String> {
        match nodes.servers {
            2..=32 => Ok(TwoPhase),
            servers => {
                Err(format!("a transaction manager and 1 to 31 resource managers, not {servers} servers"))
            }
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, TwoPhase>) -> State {
        let state = match ctx.me() {
            TM => State::Tm { state: RmState::Working, prepared: 0 },
            me if me.is_client() => State::Idle,
            _ => State::Rm(RmState::Working),
        };
        enable(ctx, &Vec::new(), self.enabled(&state, ctx.server_count()));
        state
    }

    fn on(&self, state: &mut State, event: Event<'_, TwoPhase>, ctx: &mut Ctx<'_, TwoPhase>) {
        let me = ctx.me();
        let was = set(self.enabled(state, ctx.server_count()), &event);
        match (event, &mut *state) {
            (
                Event::Message { from, msg: Msg::Prepared },
                State::Tm { state: RmState::Working, prepared },
            ) => {
                *prepared |= 1 << (from.number() - 1);

                let have = prepared.count_ones();
                let all = ctx.server_count() - 1;
                ctx.note(|| {
                    format!("{me} adds {from} to tmPrepared, which has {have} of {all} resource managers.")
                });
                ctx.headline(Rank::Step, ("prepared", from), || {
                    format!("{from} has prepared: {me} counts {have} of {all}")
                });
            }
            (Event::Message { msg: Msg::Commit, .. }, State::Rm(state)) => {
                *state = RmState::Committed;
                ctx.note(|| format!("{me} commits, as the transaction manager has decided."));
                ctx.headline(Rank::Step, "committed", || format!("{me} commits: as {TM} decided"));
            }
            (Event::Message { msg: Msg::Abort, .. }, State::Rm(state)) => {
                *state = RmState::Aborted;
                ctx.note(|| format!("{me} aborts, as the transaction manager has decided."));
                ctx.headline(Rank::Step, "aborted", || format!("{me} aborts: as {TM} decided"));
            }
            (Event::Message { .. }, _) => {
                ctx.note(|| format!("{me} ignores the message: it has decided already."))
            }
            (Event::Timer(rule), _) => self.follow(rule, state, ctx),
            (Event::Op { id, .. }, _) => return ctx.reply(id, "nobody asks a resource manager"),
        }
        enable(ctx, &was, self.enabled(state, ctx.server_count()));
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<TwoPhase>>> {
        vec![Box::new(Consistent::default())]
    }

    fn promises(&self) -> Promises {
        // The specification has no disks and no restarts.
        Promises::invariants(hunted::NO_RESTART)
    }
}

impl Words for TwoPhase {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, sentence) = match msg {
            Msg::Prepared => ("Prepared", "I am prepared: I can commit."),
            Msg::Commit => ("Commit", "All are prepared. Commit."),
            Msg::Abort => ("Abort", "The transaction is off. Abort."),
        };
        MsgView { kind, sentence: sentence.to_owned(), label: kind.to_owned(), epoch: None, routine: false }
    }

    fn describe_timer(&self, rule: &Rule) -> String {
        match rule {
            Rule::TmCommit => "commits",
            Rule::TmAbort => "loses patience and aborts",
            Rule::RmPrepare => "prepares",
            Rule::RmChooseToAbort => "aborts by itself",
        }
        .to_owned()
    }
}

impl Pictures for TwoPhase {
    fn status(&self, state: &State, (): &()) -> Status {
        match state {
            State::Tm { state: RmState::Working, .. } => {
                Status { role: "transaction manager", weight: Weight::Thick, epoch: None }
            }
            State::Tm { state, .. } | State::Rm(state) => state.status(),
            State::Idle => Status { role: "client", weight: Weight::Thin, epoch: None },
        }
    }

    fn view(&self, state: &State, (): &()) -> View {
        match state {
            State::Tm { state, prepared } => {
                let word = if *state == RmState::Working { "init" } else { state.word() };
                let prepared = names(bits(*prepared).map(|index| index + 1));
                View::default().field("tmState", word).field("tmPrepared", prepared)
            }
            State::Rm(state) => View::default().field("rmState", state.word()),
            State::Idle => View::default(),
        }
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        let (words, specified) = match state {
            Some(State::Tm { state, prepared }) => {
                let words = match state {
                    RmState::Working => format!("counts {} prepared", prepared.count_ones()),
                    _ => state.word().to_owned(),
                };
                let managers = bits(*prepared).map(|index| Item::new(NodeId::server(index + 1)));
                (words, Picture::set("tmPrepared", managers))
            }
            Some(State::Rm(state)) => {
                let words = match state {
                    RmState::Working => "may still abort".to_owned(),
                    RmState::Prepared => format!("waits for {TM}"),
                    RmState::Committed | RmState::Aborted => state.word().to_owned(),
                };
                (words, Picture::value("rmState", Item::new(state.word())))
            }
            Some(State::Idle) | None => return Vec::new(),
        };
        vec![specified, Picture::value("state", Item::new(words))]
    }
}

impl HasManagers for TwoPhase {
    fn manager(state: &State) -> Option<RmState> {
        if let State::Rm(state) = state { Some(*state) } else { None }
    }
}

impl Explored for TwoPhase {
    const PROPERTIES: &'static [&'static str] = &[CONSISTENCY];

    fn milestones(&self, me: NodeId, local: &Local<TwoPhase>) -> Vec<Milestone> {
        decided(me, local)
    }

    fn interchangeable(&self, nodes: Nodes) -> Result<Vec<Vec<NodeId>>, &'static str> {
        Ok(vec![(1..nodes.servers).map(NodeId::server).collect_vec()])
    }

    fn renamed(&self, local: &Local<TwoPhase>, names: &Names<'_>) -> Local<TwoPhase> {
        let mut renamed = local.clone();
        if let Some(State::Tm { prepared, .. }) = &mut renamed.state {
            *prepared = permuted_bits(*prepared, 1, names);
        }
        renamed
    }
}

impl Searched for TwoPhase {
    const MODEL: Model = Model {
        network: Network::Set,
        settings: &[("rms", "resource managers", 3)],
        ..Model::new::<TwoPhase>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let rms: u16 = context.number("rms")?;
    context.search::<TwoPhase>(NoParams {}, rms.saturating_add(1))
}
