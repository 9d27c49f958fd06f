use std::collections::BTreeSet;

use lightcone_check::{History, Model, OpStatus};
use lightcone_consistency::dynamo::Dynamo;
use lightcone_consistency::dynamo::coordinator::ring;
use lightcone_sim::ids::MsgId;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_story::*;

use super::{C1, C2, D, E, ask, cut_off, history};

fn quorums(scenario: Scenario, (n, r, w): (u16, u16, u16), sloppy: bool) -> Scenario {
    let scenario = with(with(with(scenario, "n", n), "r", r), "w", w);
    with(scenario, "sloppy", sloppy)
}

fn one_writes_another_reads(seed: u64) -> Scenario {
    let mut scenario = Scenario { seed, until: Ns::s(4), ..quiet::<Dynamo>() };
    scenario.network.latency = Latency::Exponential { min: Ns::ms(1), mean: Ns::ms(15) };
    scenario.network.duplicate_ppm = 200_000;
    let mut dice = Dice::new(seed);
    for number in 1..=40 {
        for (client, op) in [(C1, format!("put x {number}")), (C2, "get x".to_owned())] {
            let at = Ns::ms(number * 90 + dice.roll(90));
            ask(&mut scenario, at, client, &op, NodeId::server(dice.roll(5) as u16));
        }
    }
    scenario
}

/// Returns the number of successful reads, and how many of them missed a write that had completed before they began.
fn stale(history: &History) -> (usize, usize) {
    let number =
        |value: &serde_json::Value| value.as_str().map_or(0, |text| text.parse::<u64>().expect("a number"));
    let is_ok =
        |f: &'static str| history.operations.iter().filter(move |op| op.f == f && op.outcome == OpStatus::Ok);
    let behind = is_ok("read").filter(|read| {
        let before = is_ok("write").filter(|write| write.is_before(read));
        before.map(|write| number(&write.asked)).max().unwrap_or(0) > number(&read.told)
    });
    (is_ok("read").count(), behind.count())
}

fn stale_in(quorum: (u16, u16, u16), seeds: u64) -> (usize, usize) {
    (1..=seeds).fold((0, 0), |(reads, behind), seed| {
        let story = play::<Dynamo>(quorums(one_writes_another_reads(seed), quorum, false));
        let (more, worse) = stale(&history(&story));
        (reads + more, behind + worse)
    })
}

#[test]
#[ignore = "slow"]
fn slow_a_read_quorum_that_meets_every_write_quorum_finds_the_last_write() {
    for quorum in [(3, 2, 2), (3, 1, 3), (3, 3, 1), (5, 3, 3), (5, 4, 2)] {
        let (reads, behind) = stale_in(quorum, 20);
        assert!(reads > 700, "{quorum:?}: {reads} reads");
        assert_eq!(behind, 0, "{quorum:?}");
    }
    for quorum in [(3, 1, 1), (3, 1, 2), (5, 1, 2)] {
        assert!(stale_in(quorum, 60).1 > 0, "{quorum:?}: they need not meet, and sometimes do not");
    }
}

#[test]
fn with_a_sloppy_quorum_r_plus_w_beyond_n_reads_what_is_old() {
    let scenario = example::<Dynamo>("R + W > N, and a stale read all the same");
    let story = play::<Dynamo>(scenario.clone());
    assert_eq!(story.broken(), ["no stale read"]);
    let told = |story: &Played| story.answers().into_iter().flatten().collect::<Vec<_>>();
    assert_eq!(told(&story), ["ok", "ok", "old", "new"], "and after the handoff it is found");
    // With a strict quorum, the write is not acknowledged.
    let story = play::<Dynamo>(with(scenario, "sloppy", false));
    assert_eq!(story.broken(), [""; 0]);
    assert_eq!(told(&story), ["ok", "no answer", "old", "old"]);
}

#[test]
fn who_stands_in_keeps_the_write_apart_and_hands_it_over() {
    let story = play::<Dynamo>(example::<Dynamo>("One is down, and another stands in for it"));
    assert_eq!(story.broken(), [""; 0]);
    let kept = story.field(D, Ns::ms(400), "hint");
    assert!(kept.len() == 1 && kept[0].ends_with("for A"), "{kept:?}");
    assert_eq!(story.role(D, Ns::ms(400)), Some("stand-in"));
    let end = Ns::ms(1_200);
    assert_eq!(story.field(D, end, "hint"), [""; 0]);
    assert_eq!(story.field(A, end, "store"), story.field(B, end, "store"));
    assert_eq!(story.answers(), [Some("ok".to_owned()), Some("1".to_owned())]);
}

fn copies(story: &Played, n: usize) -> BTreeSet<Vec<String>> {
    let until = story.session().scenario().until;
    ring("x", 5).take(n).map(|node| story.field(node, until, "store")).collect()
}

#[test]
fn after_any_partition_hints_bring_all_copies_together() {
    let mut kept = 0;
    for seed in 1..=60 {
        let mut dice = Dice::new(seed);
        let mut scenario = Scenario { seed, until: Ns::s(5), ..Dynamo::scenario(None) };
        scenario = with(scenario, "read_repair", false);
        scenario.workload.count = Some(10);
        for node in [A, B, C, D, E] {
            if dice.roll(3) == 0 {
                cut_off(
                    &mut scenario,
                    &[node],
                    Ns::ms(200 + dice.roll(500)),
                    Ns::ms(1_000 + dice.roll(1_500)),
                );
            }
        }
        let story = play::<Dynamo>(scenario);
        kept += story.labels_of("hinted handoff").len();
        assert_eq!(copies(&story, 3).len(), 1, "seed {seed}: {:?}", copies(&story, 3));
        let hints = [A, B, C, D, E].map(|node| story.field(node, Ns::s(5), "hint").len());
        assert_eq!(hints, [0; 5], "seed {seed}");
    }
    assert!(kept > 60, "{kept} messages with hints");
}

#[test]
fn a_read_repairs_who_was_behind_and_so_does_an_exchange() {
    let mut scenario = quorums(quiet::<Dynamo>(), (3, 2, 2), false);
    scenario.push(Ns::ms(40), Action::Cut { from: D, to: C, until: Some(Ns::ms(200)) });
    ask(&mut scenario, Ns::ms(50), C1, "put x 1", D);
    ask(&mut scenario, Ns::ms(300), C2, "get x", E);
    let repaired = play::<Dynamo>(scenario.clone());
    assert_eq!(repaired.field(C, Ns::ms(299), "store"), [""; 0], "the write has not come to C");
    assert_eq!(copies(&repaired, 3).len(), 1);
    let scenario = with(scenario, "read_repair", false);
    assert_eq!(copies(&play::<Dynamo>(scenario.clone()), 3).len(), 2, "C stays behind");
    let scenario = with(scenario, "exchange", Ns::ms(200).0);
    assert_eq!(copies(&play::<Dynamo>(scenario.clone()), 3).len(), 1);
    // With Merkle trees, servers send keys only when their hashes differ.
    let story = play::<Dynamo>(with(Scenario { until: Ns::s(5), ..scenario }, "merkle", true));
    assert_eq!(copies(&story, 3).len(), 1);
    let (hashes, differ) = (story.labels_of("hashes").len(), story.labels_of("differ").len());
    assert!(hashes > 40 && (1..=2).contains(&differ), "{hashes} and {differ}");
}

#[test]
fn what_one_disk_alone_has_is_lost_with_it() {
    let lose = |w: u16| {
        let mut scenario = quorums(quiet::<Dynamo>(), (3, 1, w), true);
        for other in [B, C, D, E] {
            // Keep A's write from reaching any other server.
            scenario.push(Ns::ms(40), Action::Cut { from: A, to: other, until: Some(Ns::ms(300)) });
        }
        ask(&mut scenario, Ns::ms(50), C1, "put x 1", A);
        scenario.push(Ns::ms(100), Action::Amnesia { node: A });
        play::<Dynamo>(scenario)
    };
    assert_eq!(lose(1).answers(), [Some("ok".to_owned())]);
    assert_eq!(lose(1).broken(), ["nothing acknowledged is lost"]);
    assert_eq!(lose(2).broken(), [""; 0], "nobody was told that it is written");
}

#[test]
fn with_wrong_clocks_a_read_is_stale_exactly_if_the_history_is_not_linearizable() {
    let mut verdicts = BTreeSet::new();
    for seed in 1..=60 {
        let mut dice = Dice::new(seed);
        let mut scenario = Scenario { seed, until: Ns::s(1), ..Dynamo::scenario(None) };
        scenario.network.latency = Latency::Exponential { min: Ns::ms(1), mean: Ns::ms(15) };
        scenario.network.loss_ppm = 20_000;
        (scenario.workload.clients, scenario.workload.every) = (3, Ns::ms(60));
        scenario.clocks.or_default(A).offset = dice.around_zero(200_000_000);

        let story = play::<Dynamo>(scenario);
        let is_stale = story.broken().contains(&"no stale read");
        assert_eq!(clients::is(&story, Model::Linearizable), Some(!is_stale), "seed {seed}");
        verdicts.insert(is_stale);
    }
    assert_eq!(verdicts.len(), 2);
}

#[test]
fn a_write_that_comes_once_more_after_a_restart_does_not_come_back() {
    let mut scenario = quorums(quiet::<Dynamo>(), (3, 2, 2), false);
    (scenario.until, scenario.network.latency) = (Ns::s(2), Latency::Constant(Ns::ms(10)));
    let message = MsgId::new(C1, 1);
    ask(&mut scenario, Ns::ms(10), C1, "put x 1", A);
    scenario.push(Ns::ms(12), Action::Duplicate { message });
    scenario.push(Ns::ms(13), Action::Hold { message });
    ask(&mut scenario, Ns::ms(300), C1, "put x 2", A);
    scenario.push(Ns::ms(500), Action::Crash { node: A });
    scenario.push(Ns::ms(600), Action::Recover { node: A });
    scenario.push(Ns::ms(700), Action::Deliver { message });
    ask(&mut scenario, Ns::ms(1_000), C2, "get x", B);
    assert_eq!(play::<Dynamo>(scenario).answers().pop(), Some(Some("2".to_owned())));
}

#[test]
fn the_pictures_show_a_write_reach_its_quorum_by_hints_that_are_handed_over() {
    let mut scenario = quorums(Scenario { until: Ns::s(2), ..quiet::<Dynamo>() }, (3, 2, 2), true);
    let (at, split) = clients::cut(0, [&[A, B, C], &[D, E]], 800);
    scenario.push(at, split);
    ask(&mut scenario, Ns::ms(100), C1, "put x 1", D);
    let story = play::<Dynamo>(scenario);
    let quorum = |ms| story.drawn(D, Ns::ms(ms), "quorum");
    assert_eq!([150, 215, 235].map(quorum), [["0 of 2"], ["1 of 2"], ["2 of 2"]]);
    assert_eq!(story.drawn(D, Ns::ms(500), "hints"), ["[x=1 for A]"]);
    assert_eq!(story.drawn(A, Ns::ms(500), "store"), [""; 0]);
    assert_eq!(story.drawn(D, Ns::s(2), "hints"), [""; 0]);
    assert_eq!(story.drawn(A, Ns::s(2), "store"), ["x=1 110 ms"]);
}

#[test]
fn the_story_has_a_column_for_hinted_handoff() {
    let story = play::<Dynamo>(example::<Dynamo>("One is down, and another stands in for it"));
    assert_eq!(
        story.headings(),
        [
            "B acknowledges x=1: B and C confirm, W = 2",
            "D stands in for A: it keeps x=1 with a hint",
            "hinted handoff to A: x=1 from D",
            "A returns x=1: A and B answer, R = 2"
        ]
    );
}

#[test]
fn the_story_has_a_column_for_read_repair() {
    let mut scenario = quorums(quiet::<Dynamo>(), (3, 2, 2), false);
    cut_off(&mut scenario, &[C], Ns::ms(50), Ns::ms(300));
    ask(&mut scenario, Ns::ms(100), C1, "put x 1", A);
    ask(&mut scenario, Ns::ms(400), C2, "get x", A);
    assert_eq!(
        play::<Dynamo>(scenario).headings(),
        [
            "A acknowledges x=1: A and B confirm, W = 2",
            "A returns x=1: A and B answer, R = 2",
            "read repair at C: it stores x=1",
            "read x → 1 for c2"
        ]
    );
}

#[test]
fn every_line_of_dynamo_runs() {
    cards::assert_every_line_runs(&ProtocolEntry::of::<Dynamo>(), Dynamo::scenario(None), Vec::new());
}
