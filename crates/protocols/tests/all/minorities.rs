//! Tests that a client reaches the majority whichever minority is cut off, and that a hunt catches a client that fails
//! to.

use lightcone_building_blocks::client::{Call, Calls, Rotation};
use lightcone_building_blocks::hunted::STORE;
use lightcone_building_blocks::replicated::{Op, Ret};
use lightcone_consensus::raft::{self, Raft};
use lightcone_hunt::count_faults;
use lightcone_protocols::find;
use lightcone_sim::protocol::promise::{Guarantee, Hazards, Promises};
use lightcone_sim::protocol::{Effect, Parts, Pictures, Status};
use lightcone_sim::scenario::{WeightedOp, Workload};
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, ProtocolEntry, Scenario};
use lightcone_story::hunted::{failure, hunt_of};
use lightcone_story::{open_with, with};
use lightcone_test_data::sample;

/// One client calls every 400 ms. From 1 s on, two servers are cut off from the others, but not from the client.
fn without(minority: [u16; 2], protocol: &str, servers: u16, op: &str) -> Scenario {
    let (every, ops) = (Ns::ms(400), vec![WeightedOp { op: op.to_owned(), weight: 1 }]);
    let workload = Workload { clients: 1, every, start: every, ops, ..Workload::default() };
    let mut scenario = Scenario { seed: 1, until: Ns::s(12), workload, ..Scenario::new(protocol, servers) };
    let (few, many) = (0..servers).map(NodeId::server).partition(|node| minority.contains(&node.number()));
    scenario.push(Ns::s(1), Action::Partition { groups: vec![many, few], until: None, one_way: false });
    scenario
}

#[test]
fn sweep_the_majority_serves_a_client_whichever_two_of_five_servers_are_cut_off() {
    for (protocol, servers, op) in [
        ("raft", 5, "put x {n}"),
        ("multi_paxos", 5, "put x {n}"),
        ("shards", 5, "txn w x {n}"),
        ("spanner", 5, "txn w x {n}"),
        ("cockroach", 5, "txn w x {n}"),
        ("global_group", 10, "txn w x {n}"),
        ("kafka", 6, "send {n}"),
    ] {
        for minority in sample((0..5).flat_map(|one| (0..one).map(move |other| [other, one]))) {
            let scenario = without(minority, protocol, servers, op);
            let scenario = if op.starts_with("txn") { with(scenario, "replicas", 5) } else { scenario };
            let answers = open_with(find(protocol).unwrap(), scenario).unwrap().answers();
            let served = answers.iter().flatten().filter(|ret| *ret == "ok" || ret.starts_with("w x"));
            assert!(served.count() >= 8, "{protocol} without {minority:?}: {answers:?}");
        }
    }
}

#[test]
fn a_server_gets_no_third_retry_before_each_has_had_one() {
    let chosen = |wanted: [u16; 8]| {
        let mut rotation = Rotation::default();
        wanted.map(|next| rotation.choose(NodeId::server(next), (0..5).map(NodeId::server)).number())
    };
    assert_eq!(chosen([3; 8]), [3, 3, 4, 0, 1, 2, 3, 3]);
    assert_eq!(chosen([3, 4, 0, 1, 2, 3, 4, 0]), [3, 4, 0, 1, 2, 3, 4, 0]);
}

/// Raft with clients that forget which servers they have tried.
#[derive(Debug)]
struct Forgetful(Raft);

fn as_raft<R>(ctx: &mut Ctx<'_, Forgetful>, step: impl FnOnce(&mut Ctx<'_, Raft>) -> R) -> R {
    let (result, effects) = ctx.inner(ctx.stable().clone(), step);
    for (effect, written) in effects {
        match effect {
            Effect::Persist => ctx.persist(|disk| written.into_iter().for_each(|written| *disk = written)),
            Effect::Send { to, msg } => ctx.send(to, msg),
            Effect::SetTimer { timer, after } => ctx.set_timer_after(timer, after),
            Effect::Cancel(timer) => ctx.cancel(timer),
            Effect::Reply { op, ret } => ctx.reply(op, ret),
            Effect::Note(_) => {}
        }
    }
    result
}

impl Protocol for Forgetful {
    type Params = raft::Params;
    type State = raft::State;
    type Stable = raft::Stable;
    type Msg = raft::Msg;
    type Timer = raft::Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "forgetful";
    const TITLE: &'static str = "Raft with forgetful clients";
    const SUMMARY: &'static str = "After a time-out, a client always asks the next server.";
    const PARTS: Parts<Self> = Parts::NONE.with_pictures();

    fn new(params: raft::Params, nodes: Nodes) -> Result<Forgetful, String> {
        Raft::new(params, nodes).map(Forgetful)
    }

    fn boot(&self, ctx: &mut Ctx<'_, Forgetful>) -> raft::State {
        as_raft(ctx, |ctx| self.0.boot(ctx))
    }

    fn on(&self, state: &mut raft::State, event: Event<'_, Forgetful>, ctx: &mut Ctx<'_, Forgetful>) {
        if let raft::State::Client(client) = state {
            let mut fresh = Calls::new(client.calls.server());
            while let Some(call) = client.calls.finish() {
                fresh.submit_and_start(Call { at: None, ..call });
                client.calls.start_next();
            }
            client.calls = fresh;
        }
        let event = match event {
            Event::Message { from, msg } => Event::Message { from, msg },
            Event::Timer(timer) => Event::Timer(timer),
            Event::Op { id, op, at } => Event::Op { id, op, at },
        };
        as_raft(ctx, |ctx| self.0.on(state, event, ctx));
    }

    fn promises(&self) -> Promises {
        Promises::default().service_during_faults(Hazards::ASYNCHRONOUS).workload(STORE)
    }
}

impl Pictures for Forgetful {
    fn status(&self, state: &raft::State, disk: &raft::Stable) -> Status {
        self.0.status(state, disk)
    }
}

const FORGETFUL: ProtocolEntry = ProtocolEntry::of::<Forgetful>();

#[test]
fn a_hunt_finds_a_trapped_client_and_shrinks_the_run_to_one_partition() {
    let hunt = hunt_of(&FORGETFUL, Scenario::new("forgetful", 5), &[]);
    let found = hunt.shrink(hunt.search(2_000, 1, &mut |_| true).finding.unwrap());
    assert!(found.failure.text.contains("although it can reach a working quorum"), "{found:?}");
    assert_eq!(count_faults(&found.scenario), 1, "{found:?}");
    let replayed = open_with(&FORGETFUL, found.scenario).unwrap();
    assert_eq!(failure(&replayed), Some((Guarantee::ServiceDuringFaults, true)));
}

#[test]
fn service_is_due_only_from_a_whole_quorum_that_the_client_reaches() {
    let verdict = |more: Option<Action>| {
        let mut scenario = without([2, 3], "forgetful", 5, "put x {n}");
        if let Some(action) = more {
            scenario.push(Ns::s(1), action);
        }
        failure(&open_with(&FORGETFUL, scenario).unwrap())
    };
    let [a, b] = [0, 1].map(NodeId::server);
    assert_eq!(verdict(None), Some((Guarantee::ServiceDuringFaults, true)));
    assert_eq!(verdict(Some(Action::Crash { node: a })), None);
    assert_eq!(verdict(Some(Action::Cut { from: a, to: b, until: None })), None);
    assert_eq!(verdict(Some(Action::Cut { from: a, to: NodeId::client(0), until: None })), None);
}
