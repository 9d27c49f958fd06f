use lightcone_patterns::restore::Restore;
use lightcone_sim::ids::MsgId;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::{A, B, C, play};
use serde_json::json;

use crate::common::{MessageFault, calling, last, outcomes, repeating, restarting, told};

#[test]
fn the_replica_repeats_a_delete_and_a_restore_undoes_it_but_for_the_window() {
    let calls =
        [(500, 1, "pay 1 2"), (1_200, 1, "pay 1 3"), (1_400, 1, "delete-all"), (1_600, 1, "restore 1")];
    let story = play::<Restore>(calling::<Restore>(json!({}), &calls));
    assert_eq!(story.field(B, Ns::ms(1_500), "accounts"), ["none"]);
    assert_eq!([A, B].map(|node| last(&story, node, "accounts")), ["90 110 100"; 2]);
}

#[test]
fn a_payment_during_the_copy_tears_it_unless_there_is_a_snapshot() {
    for (variant, accounts) in [("correct", "100 100 100"), ("no-snapshot", "100 100 110")] {
        let story =
            play::<Restore>(calling::<Restore>(json!({ "variant": variant }), &[(1_010, 1, "pay 1 3")]));
        assert_eq!(story.field(C, Ns::ms(1_500), "accounts"), [accounts]);
    }
}

/// With period T, a delay D from snapshot to usable backup, and a failure rate q, a restore loses D + T/2 + Tq/(1 - q)
/// of writes on average. There is one payment every 20 ms, so lost payments measure lost time.
#[test]
fn the_mean_window_is_as_its_closed_form_says() {
    let calls: Vec<_> = (0..3_000).map(|number| (5 + number * 20, 1, "pay 1 2")).collect();
    for (failing, expected_ms, tolerance) in [(0, 50.0 + 100.0, 8.0), (20, 50.0 + 100.0 + 50.0, 20.0)] {
        let scenario = calling::<Restore>(json!({ "period": Ns::ms(200), "failing": failing }), &calls);
        let story = play::<Restore>(Scenario { until: Ns::s(60), ..scenario });
        let payments = |node, ms| story.field(node, Ns::ms(ms), "payments").concat().parse::<f64>().unwrap();
        let lost = (0..800).map(|sample| 2_000 + sample * 71).map(|ms| payments(A, ms) - payments(C, ms));
        let mean_ms = lost.sum::<f64>() / 800.0 * 20.0;
        assert!((mean_ms - expected_ms).abs() < tolerance, "{failing} %: {mean_ms} ms");
    }
}

#[test]
fn a_late_duplicate_neither_pays_nor_restores_again() {
    let c1 = NodeId::client(0);
    let paying = repeating(calling::<Restore>(json!({}), &[(100, 1, "pay 1 2")]), c1, 100, 500);
    let calls = [(1_200, 1, "restore 1"), (1_400, 2, "pay 1 2")];
    let restoring = repeating(calling::<Restore>(json!({}), &calls), c1, 1_200, 1_600);
    for scenario in [paying, restoring] {
        assert_eq!(last(&play::<Restore>(scenario), A, "accounts"), "90 110 100");
    }
}

/// The second payment arrives during the copy. The backup may be missing, or contain no payment, all, or only the
/// first.
#[test]
fn after_any_one_fault_a_backup_is_a_past_state_and_the_replica_follows_the_restore() {
    let calls = [
        (100, 1, "pay 1 2"),
        (200, 2, "backup"),
        (225, 1, "pay 1 3"),
        (400, 2, "restore 1"),
        (500, 1, "pay 2 3"),
    ];
    let found = outcomes::<Restore>(&calling::<Restore>(json!({ "period": 0 }), &calls), |story| {
        assert_eq!(last(story, A, "accounts"), last(story, B, "accounts"));
        last(story, C, "accounts")
    });
    assert_eq!(found, ["", "100 100 100", "80 100 120", "90 110 100"]);
}

#[test]
fn a_primary_that_restarts_during_a_copy_takes_no_second_snapshot_for_it() {
    let calls = [(100, 2, "backup"), (250, 1, "pay 1 3")];
    let scenario = restarting(calling::<Restore>(json!({ "period": 0 }), &calls), A, 125);
    let mut scenario = MessageFault::Repeated.to_first::<Restore>(scenario, "Read", 300);
    // Delay the read of the second account until after the restart.
    let message = MsgId::new(C, 3);
    scenario.push(Ns::ms(135), Action::Hold { message });
    scenario.push(Ns::ms(320), Action::Deliver { message });
    let story = play::<Restore>(scenario);
    assert_eq!((story.labels_of("Row").len(), last(&story, C, "backups").as_str()), (1, "0"));
}

#[test]
fn a_restore_that_a_later_one_has_overtaken_is_dropped() {
    let calls = [
        (100, 1, "backup"),
        (200, 1, "pay 1 2"),
        (300, 1, "backup"),
        (500, 1, "restore 2"),
        (600, 2, "restore 1"),
    ];
    let scenario = calling::<Restore>(json!({ "period": 0 }), &calls);
    let story = play::<Restore>(MessageFault::Late.to_first::<Restore>(scenario, "Restore", 900));
    assert_eq!(told(&story)[3..], ["no answer", "ok"]);
    assert_eq!(last(&story, A, "accounts"), "90 110 100");
}

#[test]
fn after_a_restore_the_replica_follows_a_primary_that_has_lost_its_disk() {
    let calls = [
        (100, 1, "pay 1 2"),
        (200, 1, "backup"),
        (300, 1, "pay 1 2"),
        (600, 1, "restore 1"),
        (700, 1, "pay 1 3"),
    ];
    let mut scenario = calling::<Restore>(json!({ "period": 0 }), &calls);
    scenario.push(Ns::ms(400), Action::Amnesia { node: A });
    scenario.push(Ns::ms(500), Action::Recover { node: A });
    let story = play::<Restore>(scenario);
    assert_eq!([A, B].map(|node| last(&story, node, "accounts")), ["80 110 110"; 2]);
}

#[test]
fn the_story_tells_that_the_replica_repeats_a_delete() {
    let scenario = calling::<Restore>(json!({}), &[(1_200, 1, "delete-all")]);
    let story = play::<Restore>(scenario);
    assert_eq!(
        story.headings(),
        [
            "A takes a snapshot: 100 100 100",
            "C stores a backup: 100 100 100",
            "A deletes all accounts",
            "B replicates A: no accounts",
            "delete all → ok for c1"
        ]
    );
}
