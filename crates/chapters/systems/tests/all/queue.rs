use lightcone_sim::ids::MsgId;
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;
use lightcone_systems::queue::{Op, Queue};
use serde_json::json;

use crate::calls::*;
use crate::late::{each_late, late};

const D: NodeId = NodeId::server(3);

fn number(story: &Played, node: NodeId, name: &str) -> f64 {
    last(story, node, name).parse().unwrap()
}

/// Each delivery and each ack is lost with p = 0.1.
#[test]
fn losses_and_duplicates_follow_their_closed_forms() {
    const SENT: f64 = 600.0;
    let run = |ack: &str, dedupe: &str| {
        let mut scenario = Scenario { nodes: 3, until: Ns::s(7), ..quiet::<Queue>() };
        scenario.network.latency = Latency::Constant(Ns::us(100));
        let lossy = |from, to| {
            serde_json::from_value(json!({ "from": from, "to": to, "loss_ppm": 100_000 })).unwrap()
        };
        scenario.network.links = vec![lossy("A", "B"), lossy("B", "A")];
        let workload = &mut scenario.workload;
        (workload.clients, workload.every, workload.count) = (1, Ns::ms(10), Some(SENT as u32));
        workload.ops = vec![WeightedOp { op: "send x {n}".to_owned(), weight: 1 }];
        let scenario = with(with(scenario, "work", 0), "redeliver", Ns::ms(2).0);
        play::<Queue>(with(with(scenario, "ack", ack), "dedupe", dedupe))
    };
    let at_most_once = run("never", "none");
    assert_near(1.0 - number(&at_most_once, C, "applied") / SENT, 0.1, 0.035);
    assert_near(number(&at_most_once, C, "duplicates"), 0.0, 0.0);

    let at_least_once = run("after", "none");
    assert_near(number(&at_least_once, C, "applied"), SENT, 0.0);
    assert_near(count(&at_least_once, "deliver") / SENT, 1.235, 0.06);
    assert_near(1.0 + number(&at_least_once, C, "duplicates") / SENT, 1.111, 0.04);

    let once = run("after", "with-effect");
    assert_eq!([number(&once, C, "applied"), number(&once, C, "duplicates")], [SENT, 0.0]);
}

/// Returns the fraction of runs that keep one key's messages in order. Messages are sent `apart` ms apart, with as many
/// consumers as messages.
fn in_order(messages: u16, apart: u64, routing: &str) -> f64 {
    let is_in_order = |seed: &u64| {
        let script = (0..u64::from(messages)).map(|n| call(1 + n * apart, 1, &format!("send x {n}")));
        let mut scenario = Scenario { nodes: messages + 2, seed: *seed, ..scripted::<Queue>(script) };
        scenario.network.latency = Latency::Constant(Ns::us(1));
        let scenario = with(with(scenario, "routing", routing), "work_varies", true);
        play::<Queue>(with(scenario, "redeliver", Ns::s(3).0)).broken().is_empty()
    };
    (0..300).filter(is_in_order).count() as f64 / 300.0
}

#[test]
fn concurrent_consumers_reorder_as_often_as_chance_says() {
    assert_near(in_order(2, 0, "any"), 1.0 / 2.0, 0.08);
    assert_near(in_order(3, 0, "any"), 1.0 / 6.0, 0.06);
    // Two messages that begin d apart swap with the probability exp(−d / mean) / 2. The mean is 40 ms.
    assert_near(1.0 - in_order(2, 40, "any"), 0.184, 0.06);
    assert_near(in_order(3, 0, "by-key"), 1.0, 0.0);
}

#[test]
fn a_late_write_from_before_a_crash_undoes_the_order_of_a_partition_without_ids() {
    let late = MsgId::new(B, 1);
    let script = [
        call(100, 1, "send x 1"),
        call(130, 1, "send x 2"),
        (Ns::ms(165), Action::Hold { message: late }),
        crash(170, B),
        recover(200, B),
        (Ns::s(1), Action::Deliver { message: late }),
    ];
    for (dedupe, effects) in [("none", "x=1 x=2 x=1"), ("with-effect", "x=1 x=2")] {
        let story = play::<Queue>(with(scripted::<Queue>(script.clone()), "dedupe", dedupe));
        assert_eq!(last(&story, D, "effects"), effects);
    }
}

#[test]
fn work_that_outlasts_the_redelivery_is_done_by_two_consumers() {
    let scenario = with(scripted::<Queue>([call(100, 1, "send x 1 400ms")]), "routing", "any");
    for (dedupe, effects) in [("in-memory", "x=1 x=1"), ("with-effect", "x=1")] {
        assert_eq!(last(&play::<Queue>(with(scenario.clone(), "dedupe", dedupe)), D, "effects"), effects);
    }
}

#[test]
fn no_restart_of_a_server_changes_the_effects() {
    for (node, ms) in [A, B, D].into_iter().flat_map(|node| (105..290).step_by(10).map(move |ms| (node, ms)))
    {
        let script =
            [call(100, 1, "send x 1"), call(130, 1, "send x 2"), crash(ms, node), recover(ms + 30, node)];
        assert_eq!(
            last(&play::<Queue>(scripted::<Queue>(script)), D, "effects"),
            "x=1 x=2",
            "{node} at {ms}"
        );
    }
}

#[test]
fn a_producer_that_restarts_leaves_no_gap_in_its_numbers() {
    let producer = NodeId::client(0);
    let script = [
        crash(50, A),
        call(100, 1, "send x 1"),
        crash(150, producer),
        recover(200, A),
        recover(250, producer),
        call(255, 1, "send x 2"),
    ];
    let story = play::<Queue>(with(scripted::<Queue>(script), "resequence", true));
    assert_eq!(last(&story, D, "effects"), "x=1 x=2");
}

#[test]
fn sequence_numbers_restore_the_order_across_two_queues() {
    let ops = ["attach B", "send x 1 200ms", "send x 2", "switch B", "send x 3"];
    let scenario = with(scripted::<Queue>(ops.map(|op| call(100, 1, op))), "queues", 2);
    for (resequence, effects) in [(false, "x=1 x=3 x=2"), (true, "x=1 x=2 x=3")] {
        let story = play::<Queue>(with(scenario.clone(), "resequence", resequence));
        assert_eq!(last(&story, D, "effects"), effects);
    }
}

#[test]
fn operations_are_written_as_they_read() {
    for text in ["send x 1", "send x 1 200ms", "send x 1 1.5s", "switch B", "attach B", "detach A"] {
        assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
    }
    for text in ["", "send x", "send x 1 soon", "send x 1 9999s", "switch C"] {
        assert!(text.parse::<Op>().is_err(), "{text}");
    }
}

#[test]
fn no_late_message_changes_the_effects() {
    let scenario = scripted::<Queue>(["send x 1", "send x 2", "send x 3"].map(|op| call(100, 1, op)));
    let resequenced = with(with(scenario.clone(), "routing", "any"), "resequence", true);
    for (scenario, ms) in [(scenario.clone(), 350), (scenario, 900), (resequenced, 350)] {
        for (name, story) in each_late::<Queue>(scenario, ms) {
            assert_eq!(
                [last(&story, D, "effects"), last(&story, A, "backlog")],
                ["x=1 x=2 x=3", "–"],
                "{name}"
            );
        }
    }
}

#[test]
fn a_queue_that_loses_its_disk_loses_a_confirmed_message() {
    let script = [crash(50, B), call(100, 1, "send x 1"), wipe(200, A), recover(210, A), recover(220, B)];
    let story = play::<Queue>(scripted::<Queue>(script));
    assert_eq!(last(&story, D, "effects"), "–");
    assert_eq!(story.broken(), ["some server keeps each message"]);
}

#[test]
fn an_outage_of_the_database_loses_a_message_that_was_acknowledged_first() {
    let scenario = scripted::<Queue>([crash(50, D), call(100, 1, "send x 1"), recover(2_000, D)]);
    for (ack, effects) in [("after", "x=1"), ("before", "–")] {
        let story = play::<Queue>(with(scenario.clone(), "ack", ack));
        assert_eq!(last(&story, D, "effects"), effects);
        assert_eq!(story.broken().is_empty(), ack == "after");
    }
}

#[test]
fn a_dead_consumer_stops_only_its_partition() {
    let scenario = scripted::<Queue>([crash(50, B), call(100, 1, "send x 1"), call(100, 1, "send y 1")]);
    for (routing, effects) in [("by-key", "y=1"), ("any", "y=1 x=1")] {
        assert_eq!(last(&play::<Queue>(with(scenario.clone(), "routing", routing)), D, "effects"), effects);
    }
}

#[test]
fn a_full_queue_makes_the_producer_wait() {
    let sends = (1..=70).map(|value| call(10, 1, &format!("send x {value}")));
    let scenario = scripted::<Queue>(sends.chain([crash(5, B), recover(1_500, B)]));
    let story = play::<Queue>(Scenario { until: Ns::s(6), ..with(scenario, "work", 0) });
    assert_eq!(story.field(NodeId::client(0), Ns::ms(1_500), "unconfirmed"), ["x=65"]);
    assert_eq!((number(&story, D, "applied"), story.broken()), (70.0, vec![]));
}

#[test]
fn a_late_copy_of_a_detach_does_not_undo_an_attach() {
    let scenario = scripted::<Queue>([call(100, 1, "detach A"), call(100, 1, "attach A")]);
    let scenario = late::<Queue>(scenario, 100, (NodeId::client(0), "attach", A), 1_000);
    assert_eq!(last(&play::<Queue>(scenario), A, "consumers"), "attached");
}

#[test]
fn the_story_shows_a_second_delivery_without_a_second_effect() {
    let story = play::<Queue>(scripted::<Queue>([call(100, 1, "send x 1"), crash(165, B), recover(200, B)]));
    assert_eq!(
        story.headings(),
        [
            "A stores x=1 and gives it to B",
            "B takes x=1: 40 ms of work",
            "send x=1 → ok for c1",
            "D applies x=1 with its id, atomically",
            "A times out on B: no ack for 300 ms",
            "B takes x=1: 40 ms of work",
            "D skips x=1: it knows the id",
            "A forgets x=1: B has acked it"
        ]
    );
}
