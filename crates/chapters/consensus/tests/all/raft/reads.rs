//! Reads through the log, by ReadIndex and by lease (dissertation, §6.4): their cost, and their behaviour at a deposed
//! leader.

use lightcone_building_blocks::replicated::Index;
use lightcone_check::{Budget, Data, Model, Question, judge, runs};
use lightcone_consensus::raft::{Params, Variant};
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::stage::*;

const C2: NodeId = NodeId::client(1);

/// Whether the client history is linearizable, or `None` if the check exceeds its budget.
fn is_linearizable(stage: &Stage) -> Option<bool> {
    let told = runs::history_of(&stage.run, Key::end_of(stage.run.scenario().until));
    let budget = Budget { steps: 200_000, ..Budget::default() };
    let question = Question { models: vec![Model::Linearizable], budget, ..Question::all(Data::Kv) };
    judge(&told.history, &question).expect("its words are those of histories").verdicts[0].1.holds()
}

/// x is 1, and at 1 s the first client reads it at the leader.
fn one_read() -> Scenario {
    let mut scenario = quiet(5);
    scenario.workload.clients = 2;
    scenario.push(Ns::ms(500), op("put x 1", C));
    scenario.push(Ns::s(1), op("get x", C));
    scenario
}

/// The leader and the first client are partitioned off. The second client writes through a new leader, and then the
/// first client reads.
fn deposed() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(4), ..one_read() };
    let groups = vec![vec![C, C1], vec![A, B, D, E, C2]];
    scenario.push(Ns::ms(1_500), Action::Partition { groups, until: Some(Ns::ms(2_500)), one_way: false });
    scenario.push(Ns::ms(1_950), Action::Op { client: C2, op: "put x 2".to_owned(), node: None });
    scenario.push(Ns::ms(2_200), op("get x", C));
    scenario
}

fn last_read(stage: &Stage) -> Option<String> {
    stage.answers().into_iter().rfind(|(op, _)| op == "get x").and_then(|(_, ret)| ret)
}

#[test]
fn a_read_costs_entries_or_a_round_of_messages_or_nothing() {
    // Returns the log length, the number of confirmation heartbeats, and whether the read took at most 50 ms.
    let cost = |change: fn(&mut Params)| {
        let stage = play(with(one_read(), change));
        assert_eq!(last_read(&stage).as_deref(), Some("1"));
        let asked = stage.messages("Heartbeat", |_| true).len();
        let (_, disk) = stage.server(A, Ns::s(2));
        (disk.log.last_index(), asked, stage.answered_after(Ns::ms(1_050)) == 0)
    };
    assert_eq!(cost(|_| ()), (Index(3), 0, false));
    assert_eq!(cost(|params| params.read_index = true), (Index(2), 4, false));
    assert_eq!(cost(|params| params.lease = Ns::ms(140)), (Index(2), 0, true));
}

#[test]
fn a_deposed_leader_answers_reads_only_if_it_does_not_ask() {
    let ways: [fn(&mut Params); 3] =
        [|_| (), |params| params.read_index = true, |params| params.lease = Ns::ms(140)];
    for change in ways {
        let stage = play(with(deposed(), change));
        stage.assert_safe();
        assert_eq!(last_read(&stage).as_deref(), Some("2"), "after the partition, and from another leader");
    }
    let stage = play(with(deposed(), |params| {
        params.read_index = true;
        params.variant = Variant::ReadUnconfirmed;
    }));
    assert_eq!(last_read(&stage).as_deref(), Some("1"));
    assert_eq!(stage.run.trace().violations()[0].monitor, "no stale read");
    assert_eq!(is_linearizable(&stage), Some(false), "and clients can tell");
}

#[test]
fn a_slow_clock_makes_a_lease_last_too_long() {
    let mut scenario = with(deposed(), |params| params.lease = Ns::ms(140));
    scenario.push(Ns::ms(1_500), Action::clock(C, None, Some(-900_000)));
    let stage = play(scenario.clone());
    assert_eq!(last_read(&stage).as_deref(), Some("1"));
    assert_eq!(is_linearizable(&stage), Some(false));
    // The slow clock is harmless with ReadIndex, which asks a majority.
    play(with(scenario, |params| params.read_index = true)).assert_safe();
}
