use lightcone_sim::order::Key;
use lightcone_sim::{NodeId, Ns, Scenario};
use lightcone_story::clients::{answers, cut, op};
use lightcone_story::*;
use lightcone_systems::kafka::Kafka;
use lightcone_systems::tally::Tally;

use crate::calls::*;
use crate::late::{each_late, late};

const D: NodeId = NodeId::server(3);
const C1: NodeId = NodeId::client(0);

fn tally(scenario: Scenario) -> String {
    let story = play::<Kafka>(with_script(scenario, [op(3_500, C1, "count", B)]));
    answers(&story).pop().unwrap()
}

/// Scenario 1 of KIP-101.
#[test]
fn a_restart_and_a_failover_lose_a_message_only_without_leader_epochs() {
    let script =
        [call(30, 1, "send m1"), call(230, 1, "send m2"), crash(275, B), crash(280, A), recover(290, B)];
    let scenario = scripted::<Kafka>(script);
    assert_eq!(tally(scenario.clone()), "2 acked, 2 survive, 0 lost");
    assert_eq!(tally(with(scenario, "variant", "truncate-to-watermark")), "2 acked, 1 survive, 1 lost");
}

/// The schedule of Jepsen's test of 2013, which lost 520 of 987 acknowledged writes.
#[test]
fn an_unclean_election_loses_all_that_the_leader_acknowledged_alone() {
    let sends = [100, 130, 900, 930, 960].map(|ms| call(ms, 1, &format!("send m{ms}")));
    let faults = [cut(200, [&[A], &[B, C]], 2_000), cut(1_000, [&[A], &[D]], 2_000)];
    let scenario = scripted::<Kafka>(sends.into_iter().chain(faults));
    assert_eq!(tally(scenario.clone()), "5 acked, 5 survive, 0 lost");
    let unclean = with(scenario, "unclean", true);
    assert_eq!(tally(unclean.clone()), "5 acked, 2 survive, 3 lost");
    assert!(tally(with(unclean, "min_insync", 2)).ends_with(" 0 lost"));
}

#[test]
fn a_set_of_one_depends_on_one_disk() {
    let script =
        [cut(200, [&[A], &[B, C]], 1_100), call(900, 1, "send m1"), wipe(1_000, A), recover(1_700, A)];
    assert_eq!(tally(scripted::<Kafka>(script.clone())), "1 acked, 0 survive, 1 lost");
    assert_eq!(tally(with(scripted::<Kafka>(script), "min_insync", 2)), "0 acked, 0 survive, 0 lost");
}

#[test]
fn a_broker_that_returns_at_once_with_an_empty_disk_leaves_the_in_sync_set() {
    let leader = vec![wipe(200, A), recover(210, A)];
    let successor = vec![wipe(200, B), recover(210, B), crash(215, A)];
    for faults in [leader, successor] {
        let scenario = with_script(scripted::<Kafka>([call(30, 1, "send m1")]), faults);
        assert_eq!(tally(scenario.clone()), "1 acked, 1 survive, 0 lost");
        assert!(play::<Kafka>(scenario).broken().is_empty());
    }
}

/// Without a new epoch, followers would mistake the leader's new records for the ones that it lost.
#[test]
fn the_last_replica_begins_another_epoch_after_it_loses_its_disk() {
    let alone = [cut(200, [&[A], &[B, C]], 2_000), wipe(1_000, A), recover(1_010, A)];
    // The controller drops B and C from the ISR, and publishes that before it learns that A has lost its disk.
    let unaware = [cut(150, [&[A, D], &[B, C]], 2_000), wipe(350, A), recover(580, A)];
    for script in [alone, unaware] {
        let story = play::<Kafka>(scripted::<Kafka>(script));
        assert_eq!(last(&story, D, "leader"), "A");
        assert_ne!(last(&story, D, "epoch"), "1");
    }
}

/// Kafka's "strict min ISR" rule.
#[test]
fn the_high_watermark_waits_while_too_few_replicas_are_in_sync() {
    let script = [cut(200, [&[A], &[B, C]], 2_000), call(250, 1, "send m1")];
    let story = play::<Kafka>(with(scripted::<Kafka>(script), "min_insync", 2));
    assert_eq!(story.field(A, Ns::ms(1_900), "high watermark").concat(), "0");
    assert_eq!(last(&story, A, "high watermark"), "1");
}

#[test]
fn a_follower_that_is_cut_off_while_it_rejoins_is_dropped_again() {
    let script = [
        cut(200, [&[A], &[B]], 1_050),
        cut_one_way(1_050, D, A, 1_700),
        cut(1_150, [&[A], &[B]], 4_000),
        call(2_500, 1, "send m1"),
    ];
    let story = play::<Kafka>(scripted::<Kafka>(script));
    assert_eq!(story.field(D, Ns::ms(1_600), "in sync").concat(), "A B C");
    assert_eq!(answers(&story), ["ok"]);
}

#[test]
fn a_deposed_leader_acknowledges_only_with_acks_1() {
    let script = [cut(200, [&[A], &[B, C, D]], 2_000), call(900, 1, "send m1")];
    let scenario = scripted::<Kafka>(script);
    assert_eq!(tally(scenario.clone()), "0 acked, 0 survive, 0 lost");
    assert_eq!(tally(with(scenario.clone(), "acks", "leader")), "1 acked, 0 survive, 1 lost");
    let story = play::<Kafka>(scenario);
    assert!(story.noted(A, "cuts its log"));
    assert_eq!(last(&story, D, "in sync"), "A B C");
}

/// The counts of Jepsen's Kafka test of 2013.
#[test]
fn a_tally_counts_as_jepsen_does() {
    let kinds = [((true, true), 467), ((true, false), 520), ((false, true), 1), ((false, false), 12)];
    let tally = Tally::of(kinds.into_iter().flat_map(|(write, count)| std::iter::repeat_n(write, count)));
    assert_eq!(tally, Tally { total: 1_000, acknowledged: 987, survivors: 468, lost: 520 });
    assert_eq!(tally.unacknowledged_found(), 1);
}

fn log(story: &Played, broker: NodeId) -> String {
    let end = Key::end_of(story.session().trace().reached());
    let view = story.session().node(broker, end).unwrap().view.unwrap();
    view.log.iter().map(|item| item.text.as_str()).collect::<Vec<_>>().join(" ")
}

/// KIP-903. B catches up and then loses its disk, while a message that shows it as in sync is still in flight.
#[test]
fn no_old_message_gets_a_broker_with_an_empty_disk_elected() {
    let rejoining = scripted::<Kafka>([call(30, 1, "send m1"), cut(200, [&[A], &[B]], 1_050)]);
    let emptied = [cut_one_way(1_135, A, B, 4_000), wipe(1_140, B), recover(1_145, B), crash(1_320, A)];
    let scenario = with_script(rejoining, emptied);
    let scenarios = [
        // The leader's proposal gets through at its third try.
        with_script(scenario.clone(), [cut_one_way(1_105, A, D, 1_250)]),
        late::<Kafka>(scenario.clone(), 1_050, (B, "poll", A), 1_300),
        late::<Kafka>(scenario, 200, (D, "metadata", B), 1_150),
    ];
    assert_eq!(scenarios.map(tally), ["1 acked, 1 survive, 0 lost"; 3]);
}

#[test]
fn a_broker_that_loses_its_disk_again_ignores_the_answer_to_its_first_registration() {
    let script = [
        call(30, 1, "send m1"),
        wipe(200, B),
        recover(210, B),
        wipe(1_200, B),
        recover(1_210, B),
        crash(1_211, A),
    ];
    let scenario = late::<Kafka>(scripted::<Kafka>(script), 210, (D, "metadata", B), 1_215);
    assert_eq!(tally(scenario), "1 acked, 1 survive, 0 lost");
}

#[test]
fn a_record_that_waits_for_a_follower_is_acknowledged_when_that_returns_empty() {
    let script = [wipe(100, B), recover(110, B), call(130, 1, "send m1")];
    let story = play::<Kafka>(scripted::<Kafka>(script));
    assert_eq!(answers(&story), ["ok"]);
    assert_eq!([log(&story, B), last(&story, D, "in sync")], ["m1", "A B C"]);
}

/// KIP-320.
#[test]
fn a_count_does_not_believe_a_deposed_leader() {
    let script = [
        cut(200, [&[A], &[B, C, D]], 4_000),
        op(1_000, C1, "send m1", B),
        op(1_200, C1, "count", A),
        call(2_000, 1, "count"),
    ];
    let story = play::<Kafka>(scripted::<Kafka>(script));
    assert_eq!(answers(&story), ["ok", "no answer", "1 acked, 1 survive, 0 lost"]);
}

#[test]
fn a_count_waits_until_the_acknowledged_records_are_committed() {
    let lagging = [crash(100, B), call(130, 1, "send m1"), call(160, 1, "count")];
    let elected = [call(130, 1, "send m1"), crash(175, A), crash(500, C), op(700, C1, "count", B)];
    for scenario in [with(scripted::<Kafka>(lagging), "acks", "leader"), scripted::<Kafka>(elected)] {
        assert_eq!(answers(&play::<Kafka>(scenario)), ["ok", "1 acked, 1 survive, 0 lost"]);
    }
}

/// Scenario 2 of KIP-101. The unclean election loses b under either rule.
#[test]
fn in_sync_replicas_that_differ_at_a_committed_offset_are_reported() {
    let script = [
        call(30, 1, "send a"),
        crash(300, B),
        call(900, 1, "send b"),
        crash(1_000, A),
        recover(1_100, B),
        op(1_800, C1, "send c", B),
        recover(2_200, A),
    ];
    let scenario = with(Scenario { nodes: 3, ..scripted::<Kafka>(script) }, "unclean", true);
    assert_eq!(play::<Kafka>(scenario.clone()).broken(), ["no acknowledged message is lost"]);
    let story = play::<Kafka>(with(scenario, "variant", "truncate-to-watermark"));
    assert_eq!(
        story.session().trace().violations().last().unwrap().text,
        "A is in sync and has committed b at offset 2, but the leader B has committed c there."
    );
}

/// KIP-279: each of two brokers leads while the other is down, so A has never heard of B's epoch.
#[test]
fn logs_converge_after_two_unclean_elections_only_with_leader_epochs() {
    let script = [
        crash(50, B),
        op(100, C1, "send m1", A),
        crash(600, A),
        recover(610, B),
        op(1_200, C1, "send m2", B),
        crash(1_300, B),
        recover(1_310, A),
        op(2_000, C1, "send m3", A),
        recover(2_100, B),
    ];
    let scenario = with(Scenario { nodes: 3, ..scripted::<Kafka>(script) }, "unclean", true);
    for (variant, follower) in [("correct", "m1 m3"), ("truncate-to-watermark", "m2 m3")] {
        let story = play::<Kafka>(with(scenario.clone(), "variant", variant));
        assert_eq!([log(&story, A), log(&story, B)], ["m1 m3", follower]);
        assert_eq!(story.broken().contains(&"in-sync replicas agree"), variant != "correct");
    }
}

#[test]
fn a_deposed_leader_cannot_shrink_the_in_sync_set() {
    let script =
        [cut(200, [&[A], &[B, C]], 4_000), cut_one_way(250, A, D, 1_000), cut_one_way(250, D, A, 4_000)];
    let story = play::<Kafka>(scripted::<Kafka>(script));
    assert_eq!(story.role(A, Ns::s(3)), Some("leader"));
    assert_eq!([last(&story, D, "leader"), last(&story, D, "in sync")], ["B", "B C"]);
}

#[test]
fn without_the_controller_a_leader_commits_until_a_follower_fails() {
    let script = [
        crash(50, D),
        call(100, 1, "send m1"),
        crash(200, C),
        call(300, 1, "send m2"),
        recover(1_500, D),
        op(2_500, C1, "count", A),
    ];
    let story = play::<Kafka>(scripted::<Kafka>(script));
    assert_eq!(answers(&story), ["ok", "no answer", "1 acked, 2 survive, 0 lost"]);
}

#[test]
fn no_late_message_parts_the_logs_in_a_failover() {
    let script = [
        call(30, 1, "send m1"),
        cut(200, [&[A], &[B, C, D]], 1_000),
        call(230, 1, "send m2"),
        op(900, C1, "send m3", B),
    ];
    let scenario = Scenario { until: Ns::ms(2_500), ..scripted::<Kafka>(script) };
    for (name, story) in each_late::<Kafka>(scenario, 900) {
        assert!(story.broken().is_empty(), "{name}");
        assert_eq!([log(&story, A), log(&story, C)], [(); 2].map(|()| log(&story, B)), "{name}");
    }
}

#[test]
fn the_story_shows_a_commit_wait_until_a_dead_follower_is_dropped() {
    let story = play::<Kafka>(scripted::<Kafka>([crash(50, C), call(130, 1, "send m1")]));
    assert_eq!(
        story.headings(),
        [
            "A appends m1: it waits for 2 followers",
            "A cannot commit m1: C is down",
            "D drops C: A and B are in sync",
            "A commits m1: A and B have it"
        ]
    );
}
