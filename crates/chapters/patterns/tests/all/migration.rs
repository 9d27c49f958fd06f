use itertools::Itertools;
use lightcone_patterns::migration::Migration;
use lightcone_sim::ids::MsgId;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::{A, B, C, play};
use serde_json::{Value, json};

use crate::common::{MessageFault, calling, last, outcomes, repeating, restarting, told};

/// Tries all six interleavings of two clients' dual writes, and counts those that leave the stores different.
fn orders_that_differ(params: &Value) -> usize {
    let differs = |order: &Vec<u16>| {
        let mut scenario = calling::<Migration>(params.clone(), &[(10, 1, "put x 1"), (10, 2, "put x 2")]);
        let mut sent = [0, 0];
        for client in [0, 1] {
            scenario.push(Ns::ms(11), Action::Hold { message: MsgId::new(NodeId::client(client), 1) });
        }
        for (ms, &client) in (20..).step_by(20).zip(order) {
            sent[usize::from(client)] += 1;
            let number = sent[usize::from(client)];
            scenario
                .push(Ns::ms(ms), Action::Deliver { message: MsgId::new(NodeId::client(client), number) });
            if number == 1 {
                scenario
                    .push(Ns::ms(ms + 11), Action::Hold { message: MsgId::new(NodeId::client(client), 2) });
            }
        }
        let story = play::<Migration>(scenario);
        assert_eq!(told(&story), ["ok", "ok"]);
        last(&story, A, "rows") != last(&story, B, "rows")
    };
    [0, 0, 1, 1].into_iter().permutations(4).sorted().dedup().filter(differs).count()
}

/// The expected counts come from enumerating the four writes in Kingsbury's outline, "Migrations".
#[test]
fn dual_writes_differ_in_two_orders_of_six_or_in_four() {
    let orders = |strategy: &str, opposite: bool, reconcile: u64| {
        orders_that_differ(
            &json!({ "strategy": strategy, "opposite": opposite, "reconcile": reconcile, "rows": 0 }),
        )
    };
    assert_eq!([orders("dual-write", false, 0), orders("dual-write", true, 0)], [2, 4]);
    assert_eq!(orders("compare-and-set", false, 0), 0);
    assert_eq!(orders("dual-write", false, Ns::ms(500).0), 0);
}

#[test]
fn only_a_saga_finishes_the_write_of_a_wrapper_that_crashes() {
    for (strategy, rows) in [("saga", "x=1"), ("dual-write", "none"), ("compare-and-set", "none")] {
        let params = json!({ "strategy": strategy, "wrapper": true, "rows": 0 });
        let story =
            play::<Migration>(restarting(calling::<Migration>(params, &[(100, 1, "put x 1")]), C, 125));
        assert_eq!([last(&story, A, "rows"), last(&story, B, "rows")], ["x=1", rows], "{strategy}");
    }
}

#[test]
fn a_hard_cut_is_down_for_longer_with_more_rows_and_a_saga_is_not_down() {
    let answers = |strategy: &str, rows: u32| {
        let calls = [(100, 1, "migrate"), (130, 2, "put k1 5"), (500, 2, "get k2"), (1_500, 2, "get k2")];
        told(&play::<Migration>(calling::<Migration>(json!({ "strategy": strategy, "rows": rows }), &calls)))
    };
    assert_eq!(answers("hard-cut", 4), ["ok", "refused", "0", "0"]);
    assert_eq!(answers("hard-cut", 40), ["ok", "refused", "refused", "0"]);
    assert_eq!(answers("saga", 40), ["ok", "ok", "0", "0"]);
}

#[test]
fn a_row_that_only_the_new_store_has_is_a_difference() {
    let params = json!({ "strategy": "dual-write", "opposite": true, "rows": 0 });
    let mut scenario = calling::<Migration>(params, &[(100, 2, "put x 1")]);
    scenario.push(Ns::ms(50), Action::Crash { node: A });
    assert_eq!(
        play::<Migration>(scenario).findings(),
        ["x is missing in the old store and 1 in the new one."]
    );
}

#[test]
fn a_late_duplicate_does_not_repeat_a_write_after_a_hard_cut() {
    let calls = [(100, 1, "put k1 5"), (200, 2, "migrate"), (600, 2, "put k1 6")];
    let scenario = calling::<Migration>(json!({ "strategy": "hard-cut", "rows": 1 }), &calls);
    let story = play::<Migration>(repeating(scenario, NodeId::client(0), 100, 900));
    assert_eq!(last(&story, B, "rows"), "k1=6");
}

/// A saga makes the stores agree in the end. It does not isolate a write from readers.
#[test]
fn a_read_after_the_switch_can_miss_what_a_read_before_it_saw() {
    let calls =
        [(100, 1, "migrate"), (105, 1, "put x 1"), (108, 2, "get x"), (200, 2, "get x"), (900, 2, "get x")];
    let mut scenario = calling::<Migration>(json!({ "rows": 0 }), &calls);
    scenario.push(Ns::ms(140), Action::Drop { message: MsgId::new(C, 5) });
    let story = play::<Migration>(scenario);
    assert_eq!(told(&story), ["ok", "ok", "1", "nil", "1"]);
    assert!(story.broken().is_empty());
}

/// One write races with the copy, and one follows the switch. A write without an answer may or may not take effect.
#[test]
fn after_any_one_fault_the_new_store_has_each_acknowledged_write_and_no_refused_one() {
    let calls = [(100, 1, "put k1 5"), (105, 2, "migrate"), (400, 1, "put k2 6"), (1_600, 2, "migrate")];
    for strategy in ["saga", "compare-and-set", "hard-cut"] {
        let calm = calling::<Migration>(json!({ "strategy": strategy, "rows": 2, "batch": 1 }), &calls);
        let found = outcomes::<Migration>(&calm, |story| {
            let (answers, rows) = (told(story), last(story, B, "rows"));
            let is_true = |(call, row): (usize, &str)| {
                answers[call] == "no answer" || (answers[call] == "ok") == rows.contains(row)
            };
            format!(
                "{} rows, {}",
                rows.split(' ').count(),
                [(0, "k1=5"), (1, "k2=6")].into_iter().all(is_true)
            )
        });
        assert_eq!(found, ["2 rows, true"], "{strategy}");
    }
}

/// A scenario in which A applies a write just before the hard cut, and its acknowledgement is delayed until
/// `answer_ms`.
fn written_before_a_hard_cut(answer_ms: u64) -> Scenario {
    let calls = [(100, 1, "put k1 5"), (105, 2, "migrate")];
    let scenario = calling::<Migration>(json!({ "strategy": "hard-cut", "rows": 1 }), &calls);
    MessageFault::Late.to_first::<Migration>(scenario, "Written", answer_ms)
}

#[test]
fn a_stopped_store_does_not_refuse_the_duplicate_of_a_write_that_it_has() {
    let story = play::<Migration>(MessageFault::Repeated.to_first::<Migration>(
        written_before_a_hard_cut(160),
        "Write",
        130,
    ));
    assert_eq!([&told(&story)[0], &last(&story, B, "rows")], ["ok", "k1=5"]);
}

#[test]
fn the_old_stores_answer_counts_after_the_switch() {
    assert_eq!(told(&play::<Migration>(written_before_a_hard_cut(220))), ["ok", "ok"]);
}

#[test]
fn a_writer_that_waits_for_ever_still_retries_after_a_mismatch() {
    let params = json!({ "strategy": "compare-and-set", "patience": 0, "rows": 0 });
    let mut scenario = calling::<Migration>(params, &[(100, 1, "put x 1"), (110, 2, "put x 2")]);
    let message = MsgId::new(NodeId::client(0), 2);
    scenario.push(Ns::ms(125), Action::Hold { message });
    scenario.push(Ns::ms(160), Action::Deliver { message });
    let story = play::<Migration>(scenario);
    assert_eq!((story.labels_of("Mismatch").len(), last(&story, B, "rows").as_str()), (1, "x=2"));
}

#[test]
fn an_old_copy_does_not_undo_a_later_write() {
    for strategy in ["saga", "compare-and-set", "hard-cut", "dual-write"] {
        let calls = [(100, 1, "migrate"), (400, 1, "put k1 5")];
        let scenario = calling::<Migration>(json!({ "strategy": strategy, "rows": 1 }), &calls);
        let story = play::<Migration>(MessageFault::Repeated.to_first::<Migration>(scenario, "Copy", 900));
        assert_eq!(last(&story, B, "rows"), "k1=5", "{strategy}");
    }
}

#[test]
fn the_story_tells_how_the_wrapper_resumes_a_write() {
    let scenario = calling::<Migration>(json!({}), &[(100, 1, "put x 1")]);
    let story = play::<Migration>(restarting(scenario, C, 125));
    assert_eq!(
        story.headings(),
        [
            "C queues x=1 on its disk",
            "A writes x=1",
            "write x=1 has to wait: C is down",
            "C resumes x=1: from its queue on disk",
            "A skips x=1: it has done this write",
            "B writes x=1"
        ]
    );
}
