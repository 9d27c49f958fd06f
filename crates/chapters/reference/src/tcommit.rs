//! The abstract specification that every transaction commit protocol must meet (Gray and Lamport, *Consensus on
//! Transaction Commit*, 2006, §2; specification `TCommit`).
//!
//! In the specification, resource managers read each other's states instantly, so no two decide differently. In a run
//! they exchange states by messages, which take time, so the same rules can break consistency. Commit protocols exist
//! to close this gap.

use itertools::Itertools;
use lightcone_building_blocks::model::{Context, Model, Query, Searched};
use lightcone_explore::Network;
use lightcone_sim::exploration::explored::{Explored, Milestone, Names, permuted};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::TimerId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use crate::{
    CONSISTENCY, Consistent, HasManagers, LATER, NoParams, RmState, Rules, SOON, decided, enable, quiet, set,
};

#[derive(Debug)]
pub struct TCommit;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Manager {
    /// This server's number, or `u16::MAX` on a client.
    me: u16,
    /// The last known state of each resource manager. This manager's own entry is always current.
    pub rm_state: Vec<RmState>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    Prepare,
    /// `Decide`, to commit: every resource manager is prepared or committed.
    Commit,
    /// `Decide`, to abort: none has committed.
    Abort,
}

impl Manager {
    fn mine(&self) -> Option<RmState> {
        self.rm_state.get(usize::from(self.me)).copied()
    }

    fn can_commit(&self) -> bool {
        self.rm_state.iter().all(|other| matches!(other, RmState::Prepared | RmState::Committed))
    }

    fn not_committed(&self) -> bool {
        self.rm_state.iter().all(|&other| other != RmState::Committed)
    }

    fn enabled(&self) -> Rules<TCommit> {
        let mine = self.mine();
        let rules = [
            (Rule::Prepare, SOON, mine == Some(RmState::Working)),
            (Rule::Commit, SOON, mine == Some(RmState::Prepared) && self.can_commit()),
            (
                Rule::Abort,
                LATER,
                matches!(mine, Some(RmState::Working | RmState::Prepared)) && self.not_committed(),
            ),
        ];
        rules.into_iter().filter(|(.., may)| *may).map(|(rule, pace, _)| (rule, pace)).collect_vec()
    }
}

impl TCommit {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        quiet::<TCommit>(nodes.unwrap_or(3))
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        vec![("News that comes too late", too_late())]
    }

    fn learn(&self, state: &mut Manager, from: NodeId, news: RmState, ctx: &mut Ctx<'_, TCommit>) {
        let me = ctx.me();
        state.rm_state[usize::from(from.number())] = news;

        ctx.note(|| format!("{me} records {from} as {}.", news.word()));
        if news == RmState::Prepared {
            ctx.headline(Rank::Step, ("prepared", from), || format!("{me} learns {from} has prepared"));
        }
    }

    fn follow(&self, rule: Rule, state: &mut Manager, ctx: &mut Ctx<'_, TCommit>) {
        let me = ctx.me();
        let (next, why) = match rule {
            Rule::Prepare => (RmState::Prepared, "can do its part, and tells all that it is prepared"),
            Rule::Commit => (RmState::Committed, "knows that all are prepared, so it commits"),
            Rule::Abort => (RmState::Aborted, "knows of no commit, so it may abort, and does"),
        };
        ctx.note(|| format!("{me} {why}."));
        match rule {
            Rule::Prepare => {}
            Rule::Commit => {
                ctx.headline(Rank::Step, rule, || format!("{me} commits: it knows all have prepared"))
            }
            Rule::Abort => ctx.headline(Rank::Turn, rule, || format!("{me} aborts: it knows of no commit")),
        }

        if let Some(mine) = state.rm_state.get_mut(usize::from(state.me)) {
            *mine = next;
        }
        for peer in ctx.peers() {
            ctx.send(peer, next);
        }
    }
}

/// All are prepared and A commits, but C aborts before A's message arrives.
fn too_late() -> Scenario {
    let mut scenario = quiet::<TCommit>(3);
    scenario.network.latency = Latency::Constant(Ns::ms(20));
    // A commits at 128 ms. Fire C's second timer, its abort timeout, just after that.
    let timer = TimerId { node: NodeId::server(2), seq: 2 };
    scenario.push(Ns::ms(130), Action::Fire { timer });
    scenario
}

impl Protocol for TCommit {
    type Params = NoParams;
    type State = Manager;
    type Stable = ();
    type Msg = RmState;
    type Timer = Rule;
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "tcommit";
    const TITLE: &'static str = "Transaction commit (TCommit)";
    const SUMMARY: &'static str =
        "The specification of atomic commit, whose rules are too weak once messages take time";
    const INFO: Info = Info {
        chapter: super::CHAPTER,
        scenario: Some(Self::scenario),
        examples: Self::examples,
        ..Info::NONE
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(_: NoParams, nodes: Nodes) -> Result<TCommit, String> {
        if nodes.servers == 0 { Err("there must be a resource manager".to_owned()) } else { Ok(TCommit) }
    }

    fn boot(&self, ctx: &mut Ctx<'_, TCommit>) -> Manager {
        let me = if ctx.me().is_client() { u16::MAX } else { ctx.me().number() };
        let state = Manager { me, rm_state: vec![RmState::Working; ctx.server_count()] };
        enable(ctx, &Vec::new(), state.enabled());
        state
    }

    fn on(&self, state: &mut Manager, event: Event<'_, TCommit>, ctx: &mut Ctx<'_, TCommit>) {
        let was = set(state.enabled(), &event);
        match event {
            Event::Message { from, msg } => self.learn(state, from, *msg, ctx),
            Event::Timer(rule) => self.follow(rule, state, ctx),
            Event::Op { id, .. } => return ctx.reply(id, "nobody asks a resource manager"),
        }
        enable(ctx, &was, state.enabled());
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<TCommit>>> {
        vec![Box::new(Consistent::default())]
    }

    fn promises(&self) -> Promises {
        // The rules assume an instant view of all states, which no run can provide.
        Promises::invariants(None)
    }
}

impl Words for TCommit {
    fn describe(&self, msg: &RmState) -> MsgView {
        let label = msg.word().to_owned();
        let sentence = match msg {
            RmState::Prepared | RmState::Working => format!("I am {label}."),
            RmState::Committed | RmState::Aborted => format!("I have {label}."),
        };
        MsgView { kind: msg.word(), sentence, label, epoch: None, routine: false }
    }

    fn describe_timer(&self, rule: &Rule) -> String {
        match rule {
            Rule::Prepare => "prepares",
            Rule::Commit => "commits",
            Rule::Abort => "aborts",
        }
        .to_owned()
    }
}

impl Pictures for TCommit {
    fn status(&self, state: &Manager, (): &()) -> Status {
        match state.mine() {
            Some(mine) => mine.status(),
            None => Status { role: "client", weight: Weight::Thin, epoch: None },
        }
    }

    fn view(&self, state: &Manager, (): &()) -> View {
        let all = (0..).zip(&state.rm_state);
        let words = all.map(|(node, other)| format!("{} {}", NodeId::server(node), other.word())).join(", ");
        View::default()
            .field("rmState, as known here", words)
            .field("canCommit", state.can_commit())
            .field("notCommitted", state.not_committed())
    }

    fn pictures(&self, state: Option<&Manager>, (): &()) -> Vec<Picture> {
        let Some(state) = state.filter(|state| state.mine().is_some()) else { return Vec::new() };
        let known = (0..)
            .zip(&state.rm_state)
            .map(|(node, other)| Item::new(NodeId::server(node)).version(other.word()));
        vec![Picture::set("knows", known)]
    }
}

impl HasManagers for TCommit {
    fn manager(state: &Manager) -> Option<RmState> {
        state.mine()
    }
}

impl Explored for TCommit {
    const PROPERTIES: &'static [&'static str] = &[CONSISTENCY];

    fn milestones(&self, me: NodeId, local: &Local<TCommit>) -> Vec<Milestone> {
        decided(me, local)
    }

    fn interchangeable(&self, nodes: Nodes) -> Result<Vec<Vec<NodeId>>, &'static str> {
        Ok(vec![(0..nodes.servers).map(NodeId::server).collect_vec()])
    }

    fn renamed(&self, local: &Local<TCommit>, names: &Names<'_>) -> Local<TCommit> {
        let mut renamed = local.clone();
        if let Some(Manager { me, rm_state }) = &mut renamed.state {
            *me = names(NodeId::server(*me)).number();
            *rm_state = permuted(rm_state, 0, names);
        }
        renamed
    }
}

impl Searched for TCommit {
    const MODEL: Model = Model {
        network: Network::Shared,
        settings: &[("rms", "resource managers", 3)],
        ..Model::new::<TCommit>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    context.search::<TCommit>(NoParams {}, context.number("rms")?)
}
