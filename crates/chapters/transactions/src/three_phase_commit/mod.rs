//! Three-phase commit, which does not block when a server crashes (Skeen, *Nonblocking Commit Protocols*, SIGMOD 1981).
//! It follows Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in Database Systems* (1987), §7.5.
//! Section numbers are that book's.
//!
//! In two-phase commit, a participant that has voted yes cannot know whether another one has already committed. Here no
//! server commits until every live server knows that the vote was unanimous:
//!
//! | coordinator | participant | its state then |
//! |---|---|---|
//! | `vote-request` → | ← `yes` | uncertain |
//! | `pre-commit` → | ← `ack` | committable |
//! | `commit` → | | committed |
//!
//! So if any live server is uncertain, no server has committed (§7.5.1). When the coordinator falls silent, the others
//! elect the lowest live server (§7.5.4). It collects their states, and follows the termination rules (§7.5.3).
//!
//! This is safe only if crashes are the only faults and messages arrive in time. In a partition, each side assumes that
//! the other has crashed, and the two may decide differently.
//!
//! Any server can coordinate a transaction. A restarted server takes no part in deciding the transactions that it voted
//! on before the crash: it asks the others for the outcome. Recovery from a total failure is left out: once every server
//! has restarted without a decision, the transaction stays undecided for ever.

mod describe;
mod explored;
mod facts;
mod messages;
mod termination;

use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Awaited, Info, Measures, MsgView, Parts, Pictures, Status, View, Words};
use lightcone_sim::scenario::Latency;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use facts::{ClientIgnoresAnswer, CoordinatorFact, Ground, ParticipantFact};
pub(crate) use messages::CommitResult;
pub use messages::{Disk, Msg, OpenTxn, Phase, Run, State, Timer, Txn, Waits};

const PATIENCE: Ns = Ns::s(1);

#[derive(Clone, Debug)]
pub struct ThreePhaseCommit {
    params: Params,
}

params! {
    pub struct Params {
        /// Must be longer than a round trip.
        pub answer_within: Ns = Ns::ms(100) => "time until a silent server counts as down, in ns",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), decide-alone, no-pre-commit",
        pub phases: bool = false => "whether headings name the three phases, and lanes look as in two-phase commit",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// Nobody is elected when the coordinator falls silent: uncertain participants abort, and committable ones commit.
        DecideAlone => "elect a new coordinator before deciding",
        /// The coordinator leaves out the second phase, as in two-phase commit.
        NoPreCommit => "pre-commit before committing",
    }
}

type Transactions = Map<Txn, OpenTxn>;

/// The failure-free path (§7.5.1).
impl ThreePhaseCommit {
    /// Two transactions. During the second one the coordinator crashes.
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::ms(1_500), ..Scenario::new(Self::NAME, nodes.unwrap_or(4)) };
        scenario.network.latency = Latency::Uniform { min: Ns::ms(10), max: Ns::ms(30) };
        scenario.workload.clients = 1;
        let run =
            || Action::Op { client: NodeId::client(0), op: "run".to_owned(), node: Some(NodeId::server(0)) };
        scenario.push(Ns::ms(100), run());
        scenario.push(Ns::ms(500), run());
        scenario.push(Ns::ms(570), Action::Crash { node: NodeId::server(0) });
        scenario
    }

    fn wait(&self, open: &mut OpenTxn, txn: Txn, waits: Waits, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        // A participant waits twice as long, because the coordinator may itself be waiting for a timeout.
        let times = if matches!(waits, Waits::Coordinator(_)) { 2 } else { 1 };
        open.waits = waits;
        let span = Ns(self.params.answer_within.0 * times);
        ctx.set_timer_after(Timer::Silence(txn), span);
    }

    fn enter(txn: Txn, phase: Phase, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        ctx.persist(|disk| {
            disk.phases.insert(txn, phase);
        });
    }

    fn begin(
        &self,
        all: &mut Transactions,
        client: (NodeId, OpId),
        no: &Set<NodeId>,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        if ctx.stable().calls.contains(&client.1) {
            return ctx.report(CoordinatorFact::IgnoresCall);
        }

        let me = ctx.me();
        let txn = Txn { by: me, number: ctx.stable().begun + 1 };
        let phase = if no.contains(&me) { Phase::Aborted } else { Phase::Uncertain };
        ctx.report(CoordinatorFact::Begins);
        ctx.persist(|disk| {
            disk.begun = txn.number;
            disk.calls.insert(client.1);
            disk.phases.insert(txn, phase);
        });
        if phase == Phase::Aborted {
            ctx.report(CoordinatorFact::Vetoes { txn });
            return ctx.send(client.0, Msg::Outcome(client.1, CommitResult::Decided(false)));
        }

        ctx.report(CoordinatorFact::AsksForVotes { txn });
        let mut open = OpenTxn { waits: Waits::Others, down: Set::new(), client: Some(client) };
        for peer in ctx.peers() {
            ctx.send(peer, Msg::VoteRequest(txn, no.clone()));
        }
        self.wait(&mut open, txn, Waits::Votes(Set::from([me])), ctx);
        all.insert(txn, open);
        self.count_votes(all, txn, ctx);
    }

    fn on_vote_request(
        &self,
        all: &mut Transactions,
        from: NodeId,
        txn: Txn,
        no: &Set<NodeId>,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        if ctx.stable().phases.contains_key(&txn) {
            return ctx.report(ParticipantFact::IgnoresRequest { txn });
        }

        let says_yes = !no.contains(&ctx.me());
        ctx.report(ParticipantFact::Votes { says_yes });
        Self::enter(txn, if says_yes { Phase::Uncertain } else { Phase::Aborted }, ctx);
        ctx.send(from, Msg::Vote(txn, says_yes));

        if !says_yes {
            ctx.report(ParticipantFact::AbortsAtOnce { txn, shows_phases: self.params.phases });
        } else {
            ctx.report(ParticipantFact::IsUncertain { txn, shows_phases: self.params.phases });
            let mut open = OpenTxn { waits: Waits::Others, down: Set::new(), client: None };
            self.wait(&mut open, txn, Waits::Coordinator(from), ctx);
            all.insert(txn, open);
        }
    }

    fn count_votes(&self, all: &mut Transactions, txn: Txn, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        let Some(OpenTxn { waits: Waits::Votes(yes), .. }) = all.get(&txn) else { return };
        if yes.len() != ctx.server_count() {
            return ctx.report(CoordinatorFact::LacksVotes { txn, yes });
        }
        if self.params.variant == Variant::NoPreCommit {
            return self.decide(all, txn, true, Ground::PreCommitSkipped, ctx);
        }

        ctx.report(CoordinatorFact::HasAllVotes { txn });
        self.pre_commit(all, txn, ctx.peers().collect(), ctx);
    }

    fn on_vote(
        &self,
        all: &mut Transactions,
        from: NodeId,
        txn: Txn,
        is_yes: bool,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let Some(OpenTxn { waits: Waits::Votes(yes), .. }) = all.get_mut(&txn) else {
            return ctx.report(CoordinatorFact::IgnoresVote { txn });
        };

        if is_yes {
            yes.insert(from);
            return self.count_votes(all, txn, ctx);
        }

        self.decide(all, txn, false, Ground::Veto(from), ctx);
    }

    fn pre_commit(
        &self,
        all: &mut Transactions,
        txn: Txn,
        unaware: Set<NodeId>,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let Some(open) = all.get_mut(&txn) else { return };
        ctx.report(CoordinatorFact::PreCommits {
            txn,
            unaware: &unaware,
            down: &open.down,
            shows_phases: self.params.phases,
        });
        Self::enter(txn, Phase::Committable, ctx);
        if unaware.is_empty() {
            return self.decide(all, txn, true, Ground::NoneUncertain, ctx);
        }

        for &peer in &unaware {
            ctx.send(peer, Msg::PreCommit(txn));
        }
        self.wait(open, txn, Waits::Acks(unaware), ctx);
    }

    fn on_pre_commit(
        &self,
        all: &mut Transactions,
        from: NodeId,
        txn: Txn,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let Some(open) = all.get_mut(&txn).filter(|open| open.waits == Waits::Coordinator(from)) else {
            return ctx.report(ParticipantFact::IgnoresPreCommit { txn, from });
        };

        ctx.report(ParticipantFact::IsCommittable { txn, from });
        Self::enter(txn, Phase::Committable, ctx);

        ctx.send(from, Msg::Ack(txn));
        self.wait(open, txn, Waits::Coordinator(from), ctx);
    }

    fn on_ack(&self, all: &mut Transactions, from: NodeId, txn: Txn, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        let Some(OpenTxn { waits: Waits::Acks(unaware), down, .. }) = all.get_mut(&txn) else {
            return ctx.report(CoordinatorFact::IgnoresAck { txn });
        };

        unaware.remove(&from);
        if !unaware.is_empty() {
            return ctx.report(CoordinatorFact::LacksAcks { txn, unaware, down });
        }

        self.decide(all, txn, true, Ground::AllAcks, ctx);
    }

    fn decide(
        &self,
        all: &mut Transactions,
        txn: Txn,
        commits: bool,
        ground: Ground<'_>,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let has_client = all.get(&txn).is_some_and(|open| open.client.is_some());
        ctx.report(CoordinatorFact::Decides {
            txn,
            commits,
            ground,
            has_client,
            shows_phases: self.params.phases,
        });
        self.end(all, txn, commits, ctx);

        for peer in ctx.peers() {
            ctx.send(peer, Msg::Decide(txn, commits));
        }
    }

    fn on_decision(
        &self,
        all: &mut Transactions,
        from: NodeId,
        txn: Txn,
        commits: bool,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        if let Some(phase) = ctx.stable().phases.get(&txn).copied().filter(|phase| phase.is_final()) {
            return ctx.report(ParticipantFact::IgnoresDecision { txn, phase });
        }

        ctx.report(ParticipantFact::Obeys { txn, from, commits });
        self.end(all, txn, commits, ctx);
    }

    /// Writes the decision, unless there is one.
    fn end(&self, all: &mut Transactions, txn: Txn, commits: bool, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        if ctx.stable().phases.get(&txn).is_some_and(|phase| phase.is_final()) {
            return;
        }

        Self::enter(txn, if commits { Phase::Committed } else { Phase::Aborted }, ctx);

        ctx.cancel(Timer::Silence(txn));
        if let Some((client, op)) = all.remove(&txn).and_then(|open| open.client) {
            ctx.send(client, Msg::Outcome(op, CommitResult::Decided(commits)));
        }
    }

    fn on_server(
        &self,
        all: &mut Transactions,
        event: Event<'_, ThreePhaseCommit>,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let (from, msg) = match event {
            Event::Message { from, msg } => (from, msg),
            Event::Timer(Timer::Silence(txn)) => return self.on_silence(all, txn, ctx),
            Event::Timer(Timer::Patience) | Event::Op { .. } => return,
        };
        match msg {
            Msg::Run(op, no) => self.begin(all, (from, *op), no, ctx),
            Msg::VoteRequest(txn, no) => self.on_vote_request(all, from, *txn, no, ctx),
            Msg::Vote(txn, is_yes) => self.on_vote(all, from, *txn, *is_yes, ctx),
            Msg::PreCommit(txn) => self.on_pre_commit(all, from, *txn, ctx),
            Msg::Ack(txn) => self.on_ack(all, from, *txn, ctx),
            Msg::Decide(txn, commits) => self.on_decision(all, from, *txn, *commits, ctx),
            Msg::Elected(txn) => self.on_elected(all, from, *txn, ctx),
            Msg::StateRequest(txn) => self.on_state_request(all, from, *txn, ctx),
            Msg::State(txn, phase) => self.on_state(all, from, *txn, *phase, ctx),
            Msg::HowDidItEnd(txn) => Self::send_decision(from, *txn, ctx),
            Msg::Outcome(..) => {}
        }
    }
}

impl ThreePhaseCommit {
    fn on_client(
        &self,
        calls: &mut Calls<Run>,
        event: Event<'_, ThreePhaseCommit>,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let pending_id = calls.current().map(|call| call.id);
        match event {
            Event::Op { id, op, at } => calls.submit_call(&(), Call { id, op, at }, ctx),
            Event::Message { msg: Msg::Outcome(id, outcome), .. } if pending_id == Some(*id) => {
                calls.answer(&(), *outcome, ctx)
            }
            Event::Timer(_) => calls.give_up(&(), CommitResult::Unknown, ctx),
            Event::Message { .. } => ctx.report(ClientIgnoresAnswer),
        }
    }
}

impl Protocol for ThreePhaseCommit {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Run;
    type Ret = CommitResult;
    const NAME: &'static str = "3pc";
    const TITLE: &'static str = "Three-phase commit";
    const SUMMARY: &'static str = "Commits on all servers or on none without waiting for a crashed one, but \
                                   a partition can split the decision";
    const INFO: Info = Info {
        chapter: "Transactions",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        opens_with: &["tidy", "nodes=3", "p.phases=true"],
        ops: &["run", "run no=B"],
        legend: describe::LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<ThreePhaseCommit, String> {
        match () {
            () if nodes.servers < 2 => Err("it takes two servers to agree: 2 nodes".to_owned()),
            () if params.answer_within == Ns::ZERO => Err("`answer_within` must be more than 0".to_owned()),
            () => Ok(ThreePhaseCommit { params }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, ThreePhaseCommit>) -> State {
        if ctx.me().is_client() {
            return State::Client(Calls::new(NodeId::server(0)));
        }
        let mut all = Map::new();
        let undecided = ctx.stable().phases.iter().filter(|(_, phase)| !phase.is_final());
        for txn in undecided.map(|(txn, _)| *txn).collect_vec() {
            let mut open = OpenTxn { waits: Waits::Others, down: Set::new(), client: None };
            self.ask_how_it_ended(&mut open, txn, ctx);
            all.insert(txn, open);
        }
        State::Server(all)
    }

    fn on(&self, state: &mut State, event: Event<'_, ThreePhaseCommit>, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        match state {
            State::Server(all) => self.on_server(all, event, ctx),
            State::Client(calls) => self.on_client(calls, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<ThreePhaseCommit>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn promises(&self) -> Promises {
        // The protocol treats a late answer as a crash, so a round trip must stay below `answer_within`.
        Promises::invariants(hunted::FAIL_STOP)
            .latency(Ns(self.params.answer_within.0 / 20 * 9))
            .sizes(&[3, 4, 5])
            .workload(hunted::COMMITS)
    }
}

impl Words for ThreePhaseCommit {
    fn epoch_name(&self, _: u64) -> String {
        String::new()
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        let epoch = msg.txn().filter(|_| self.params.phases).map(|txn| txn.number.into());
        MsgView { epoch, ..describe::message(msg) }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Silence(txn) => format!("no answer about {txn}"),
            Timer::Patience => "the client's patience".to_owned(),
        }
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Silence(_) => Some(Awaited::Message),
            Timer::Patience => None,
        }
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(include_str!("rules.txt"))
    }
}

impl Pictures for ThreePhaseCommit {
    fn status(&self, state: &State, disk: &Disk) -> Status {
        describe::status(state, disk, self.params.phases)
    }

    fn pictures(&self, _: Option<&State>, disk: &Disk) -> Vec<Picture> {
        describe::pictures(disk)
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        describe::view(state, disk)
    }
}

impl Measures for ThreePhaseCommit {
    fn typed_answer(&self, ret: &CommitResult) -> Option<call::Answer> {
        Some(match ret {
            CommitResult::Decided(true) => call::Answer::value(ret),
            CommitResult::Decided(false) => CallStatus::Aborted.into(),
            CommitResult::Unknown => CallStatus::Unknown.into(),
        })
    }
}

impl Caller<ThreePhaseCommit> for Calls<Run> {
    type Config = ();

    fn calls(&mut self) -> &mut Calls<Run> {
        self
    }

    fn timeout(_: &(), ctx: &Ctx<'_, ThreePhaseCommit>) -> Timeout<Timer> {
        Timeout::new(Timer::Patience, PATIENCE, Fallback::Next(ctx.server_count()))
    }

    fn message(&self) -> Option<Msg> {
        self.current().cloned().map(|call| Msg::Run(call.id, call.op.0))
    }
}
