use lightcone_consensus::ben_or::BenOr;
use lightcone_sim::ids::MsgId;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

use crate::open;

const END: Ns = Ns::s(1);

/// Returns a scenario with one process per digit of `inputs`, and a message latency of 10 ms.
fn processes(inputs: &str) -> Scenario {
    let scenario = Scenario { nodes: inputs.len() as u16, until: END, ..quiet::<BenOr>() };
    with(scenario, "inputs", inputs)
}

fn decisions(story: &Played, processes: u16) -> Vec<String> {
    (0..processes).map(|index| story.field(NodeId::server(index), END, "decision").join(" ")).collect()
}

fn crash(at: u64, node: NodeId) -> (Ns, Action) {
    (Ns::ms(at), Action::Crash { node })
}

#[test]
fn where_all_begin_alike_all_decide_that_in_the_first_round() {
    for inputs in ["0", "1", "11", "000", "111", "00000", "1111111"] {
        let story = play::<BenOr>(processes(inputs));
        let count = inputs.len() as u16;
        assert_eq!(decisions(&story, count), vec![inputs[..1].to_owned(); inputs.len()], "{inputs}");
        assert_eq!(story.broken(), [""; 0]);
        let proposals = story.labels_of("proposal");
        let wanted = format!("proposal 1: {}!", &inputs[..1]);
        assert!(
            proposals
                .iter()
                .filter(|(_, label)| label.starts_with("proposal 1:"))
                .all(|(_, label)| *label == wanted),
            "{inputs}: {proposals:?}"
        );
    }
}

#[test]
fn where_they_begin_differently_they_decide_the_same_in_the_end() {
    for seed in 0..100 {
        let scenario = Scenario { seed, until: Ns::s(5), ..processes("01") };
        let story = play::<BenOr>(scenario);
        let decided = decisions(&story, 2);
        assert!(decided == ["0", "0"] || decided == ["1", "1"], "{seed}: {decided:?}");
        assert_eq!(story.broken(), [""; 0]);
    }
}

#[test]
fn chance_decides_what_an_even_split_comes_to() {
    let decided = |seed| decisions(&play::<BenOr>(Scenario { seed, ..processes("0011") }), 1).remove(0);
    let all: Vec<String> = (0..60).map(decided).collect();
    assert!(all.contains(&"0".to_owned()) && all.contains(&"1".to_owned()), "{all:?}");
    assert_eq!(decided(7), all[7], "the same seed flips the same coins");
}

#[test]
fn fewer_than_half_may_crash_and_the_others_decide() {
    let script = [crash(5, NodeId::server(3)), crash(5, NodeId::server(4))];
    let story = play::<BenOr>(with_script(processes("11111"), script));
    assert_eq!(decisions(&story, 3), ["1", "1", "1"]);
    // With a third crash, the remaining processes wait forever.
    let script = (2..5).map(|index| crash(5, NodeId::server(index)));
    let mut scenario = processes("11111");
    // Also drop the first reports of the three crashing processes.
    for index in 2..5 {
        let others = (0..2).map(NodeId::server).collect();
        let groups = vec![vec![NodeId::server(index)], others];
        scenario.push(Ns::ZERO, Action::Partition { groups, until: None, one_way: false });
    }
    let story = play::<BenOr>(with_script(scenario, script));
    assert_eq!(decisions(&story, 2), ["not yet", "not yet"]);
    assert_eq!(story.broken(), [""; 0]);
}

#[test]
fn whoever_crashes_stays_out() {
    let script = [crash(5, C), (Ns::ms(100), Action::Recover { node: C })];
    let story = play::<BenOr>(with_script(processes("000"), script));
    assert_eq!([A, B, C].map(|node| story.role(node, END)), [Some("decided"), Some("decided"), Some("out")]);
}

#[test]
fn who_gives_up_after_some_rounds_decides_no_more() {
    // Only one round is allowed, which is not enough for two processes with different inputs to decide.
    let story = play::<BenOr>(with(processes("01"), "rounds", 1));
    assert_eq!(decisions(&story, 2), ["not yet", "not yet"]);
    assert_eq!([A, B].map(|node| story.role(node, END)), [Some("out"), Some("out")]);
}

#[test]
fn without_chance_two_that_swap_their_values_never_decide() {
    // Each process adopts the other's value: 01 becomes 10, and 10 becomes 01.
    let scenario = with(with(processes("01"), "coin", "other"), "rounds", 20);
    let story = play::<BenOr>(scenario);
    assert_eq!(decisions(&story, 2), ["not yet", "not yet"]);
    let said: Vec<String> = story
        .labels_of("report")
        .into_iter()
        .filter(|(node, _)| *node == A)
        .map(|(_, label)| label)
        .collect();
    assert_eq!(said[..4], ["report 1: 0", "report 2: 1", "report 3: 0", "report 4: 1"]);
    assert_eq!(said.len(), 20);
}

#[test]
fn inputs_that_make_no_sense_are_refused_in_a_sentence() {
    let refused = |inputs: &str| match open(with(BenOr::scenario(None), "inputs", inputs)) {
        Ok(_) => panic!("{inputs} is taken"),
        Err(why) => why,
    };
    assert!(refused("021").contains("0 or 1, such as 001, and not 2"));
    assert!(refused("0011").contains("there are 4 inputs for 3 processes"));
}

/// Plays an adversary that sees all values and orders the messages, but loses none. If possible, each process first
/// receives a value that differs from its own, so that it cannot propose. Returns the round in which all decide, if
/// any, and the scenario so far.
fn adversary(seed: u64, coin: &str, rounds: u64) -> (Option<u64>, Scenario) {
    let mut scenario = Scenario { seed, ..with(processes("001"), "coin", coin) };
    scenario.push(Ns::ZERO, Action::HoldAll { on: true });
    for round in 1..=rounds + 1 {
        let begin = Ns::ms(40 * round - 20);
        scenario.until = begin;
        let story = play::<BenOr>(scenario.clone());
        assert_eq!(story.broken(), [""; 0]);
        if [A, B, C].iter().all(|&node| story.role(node, begin) == Some("decided")) {
            return (Some(round - 1), scenario);
        }
        let values = [A, B, C].map(|node| story.field(node, begin, "x").remove(0));
        let heard = [0, 1, 2].map(|index: usize| {
            let others = [(index + 2) % 3, (index + 1) % 3];
            others.into_iter().find(|&other| values[other] != values[index]).unwrap_or(others[0])
        });
        // The id of the message from `from` to `to` in phase `half` of this round.
        let message = |half: u64, from: usize, to: usize| {
            let index = to - usize::from(to > from);
            MsgId::new(NodeId::server(from as u16), (4 * (round - 1) + 2 * half) as u32 + index as u32 + 1)
        };
        for (half, at) in [(0, begin + Ns::ms(2)), (1, begin + Ns::ms(20))] {
            for (to, &first) in heard.iter().enumerate() {
                let pace = Ns::ms(2 * to as u64);
                scenario.push(at + pace, Action::Deliver { message: message(half, first, to) });
                let last = 3 - to - first;
                scenario.push(at + pace + Ns::ms(8), Action::Deliver { message: message(half, last, to) });
            }
        }
    }
    (None, scenario)
}

#[test]
fn an_adversary_who_sees_everything_loses_to_the_coin_as_soon_as_all_coins_agree() {
    let (never, _) = adversary(1, "other", 30);
    assert_eq!(never, None, "without a coin it always wins");
    let runs = 400;
    let rounds: Vec<u64> = (0..runs).map(|seed| adversary(seed, "flip", 60).0.expect("it loses")).collect();
    // The adversary loses once all three coins agree, which has probability 1/4 per round. Round 1 uses the inputs
    // instead of coins, so a run is undecided after round r with probability (3/4)^(r - 1).
    let lab = concat!(env!("CARGO_MANIFEST_DIR"), "/../../course/labs/labs/agree/ben-or.md");
    let lab = std::fs::read_to_string(lab).expect("the lab is there");
    for round in 2..=10 {
        let undecided = rounds.iter().filter(|&&decided| decided > round).count() as f64;
        let share = 0.75_f64.powi(round as i32 - 1);
        let (expected, deviation) = (share * runs as f64, (share * (1.0 - share) * runs as f64).sqrt());
        let line = format!("- after round {round}: {undecided} (expected {expected:.0})");
        println!("{line}");
        assert!((undecided - expected).abs() < 4.0 * deviation, "{line}");
        assert!(round > 5 || lab.contains(&line), "the lab does not say `{line}`");
    }
}

#[test]
fn the_story_tells_a_decision_without_the_crashed_process() {
    let story = play::<BenOr>(with_script(processes("001"), [crash(5, C)]));
    assert_eq!(
        story.headings(),
        ["A and B propose 0: a majority in round 1", "A and B decide 0: each counts 2 of 3 proposals"]
    );
}
