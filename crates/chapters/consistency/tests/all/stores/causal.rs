use lightcone_check::{Data, Model, Question, judge};
use lightcone_consistency::causal::Causal;
use lightcone_sim::scenario::{Latency, LinkSpec, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

use super::{C1, ask, history};

const SEEDS: u64 = 500;

fn busy(seed: u64) -> Scenario {
    let mut scenario = Scenario { seed, until: Ns::s(3), ..quiet::<Causal>() };
    scenario.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(200) };
    for client in (0..3).map(NodeId::client) {
        for server in [A, B, C] {
            for (from, to) in [(client, server), (server, client)] {
                let latency = Some(Latency::Constant(Ns::ms(2)));
                scenario.network.links.push(LinkSpec { latency, ..LinkSpec::usual(from, to) });
            }
        }
    }
    scenario.workload.every = Ns::ms(20);
    scenario.workload.count = Some(12);
    let op = |(op, weight): (&str, u32)| WeightedOp { op: op.to_owned(), weight };
    let ops = [("put x {c}.{n}", 1), ("put y {c}.{n}", 1), ("get x", 2), ("get y", 2)];
    scenario.workload.ops = ops.map(op).to_vec();
    scenario
}

fn parted(seed: u64) -> Scenario {
    let (mut scenario, mut dice) = (busy(seed), Dice::new(seed));
    for _ in 0..2 {
        let alone = NodeId::server(dice.roll(3) as u16);
        let groups = vec![vec![alone], [A, B, C].into_iter().filter(|&node| node != alone).collect()];
        let from = Ns::ms(dice.roll(250));
        let until = Some(from + Ns::ms(20 + dice.roll(200)));
        scenario.push(from, Action::Partition { groups, until, one_way: dice.roll(3) == 0 });
    }
    scenario
}

/// Clients pick a random replica for each call. Calls come in close pairs, so the second may have to wait for
/// replication. Replicas catch up between pairs.
fn restless(seed: u64) -> Scenario {
    let (mut scenario, mut dice) = (busy(seed), Dice::new(seed));
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(390) };
    scenario.until = Ns::s(5);
    for number in 0..36 {
        let (client, turn) = (number % 3, number / 3);
        let at = Ns::ms(10 + turn / 2 * 700 + turn % 2 * 100 + client * 33);
        let key = ["x", "y"][dice.roll(2) as usize];
        let op = if dice.roll(2) == 0 { format!("put {key} {number}") } else { format!("get {key}") };
        ask(&mut scenario, at, NodeId::client(client as u16), &op, NodeId::server(dice.roll(3) as u16));
    }
    scenario
}

fn hold(models: &[Model], scenario: impl Fn(u64) -> Scenario) -> Vec<u64> {
    let mut held = vec![0; models.len()];
    for seed in 1..=SEEDS {
        let question = Question { models: models.to_vec(), ..Question::all(Data::RegisterMap) };
        let report = judge(&history(&play::<Causal>(scenario(seed))), &question).expect("registers by key");
        for ((_, verdict), held) in report.verdicts.iter().zip(&mut held) {
            *held += u64::from(verdict.holds().expect("so few operations are judged"));
        }
    }
    held
}

#[test]
#[ignore = "slow"]
fn slow_what_waits_for_its_causes_is_causally_consistent_in_every_run() {
    let (convergence, memory) = (Model::CausalConvergence, Model::CausalMemory);
    let latest = hold(&[convergence, memory], parted);
    let arrival = hold(&[convergence, memory], |seed| with(parted(seed), "conflict", "arrival"));
    println!("of {SEEDS} runs  causal convergence  causal memory");
    println!("latest   {:>14} {:>17}", latest[0], latest[1]);
    println!("arrival  {:>14} {:>17}", arrival[0], arrival[1]);
    assert_eq!(latest[0], SEEDS);
    assert_eq!(arrival[1], SEEDS);
    assert!(arrival[0] < SEEDS, "replicas differ for ever, and clients see it");
}

#[test]
#[ignore = "slow"]
fn slow_what_does_not_wait_is_not() {
    let held = hold(&[Model::Causal], |seed| with(parted(seed), "dependencies", false));
    println!("without dependencies {} of {SEEDS} runs are causally consistent", held[0]);
    assert!(held[0] < SEEDS - 10);
}

#[test]
#[ignore = "slow"]
fn slow_a_client_that_changes_replicas_must_take_its_context_along() {
    let with_context = hold(&[Model::CausalConvergence], restless);
    let without = hold(&[Model::Causal], |seed| with(restless(seed), "context", false));
    println!("clients that move: {} of {SEEDS} with their context, {} without", with_context[0], without[0]);
    assert_eq!(with_context[0], SEEDS);
    assert!(without[0] < SEEDS * 3 / 4);
}

#[test]
fn every_replica_answers_while_all_are_cut_off_from_one_another() {
    let mut scenario = busy(1);
    let groups = vec![vec![A], vec![B], vec![C]];
    scenario.push(Ns::ZERO, Action::Partition { groups, until: Some(Ns::s(2)), one_way: false });
    let story = play::<Causal>(scenario);
    assert_eq!(story.answers().len(), 36);
    for op in story.session().trace().ops() {
        let lane = story.session().trace().lane(op.id.client).expect("a client");
        let at = |index: u32| lane.events[index as usize - 1].at();
        assert!(at(op.returned.expect("an answer")) <= at(op.invoked) + Ns::ms(4), "there and back");
    }
    // The replicas converge after the partition heals.
    let [a, b, c] = [A, B, C].map(|node| story.field(node, Ns::s(3), "store"));
    assert!(a == b && b == c && a.len() == 2, "{a:?} {b:?} {c:?}");
    assert_eq!(story.broken(), [""; 0]);
}

#[test]
fn a_reply_waits_for_its_question_or_is_seen_before_it() {
    let told = |title| {
        let story = play::<Causal>(example::<Causal>(title));
        (story.broken(), story.answers().into_iter().flatten().collect::<Vec<_>>().join(" "))
    };
    assert_eq!(
        told("A reply before its question"),
        (vec!["causes first"], "ok lunch? ok yes nil yes".to_owned())
    );
    assert_eq!(told("The reply waits for its question"), (vec![], "ok lunch? ok nil nil yes".to_owned()));
    assert_eq!(told("Whoever changes replicas and takes nothing along"), (vec![], "ok nil 1".to_owned()));
}

#[test]
fn whoever_takes_the_context_along_waits_for_what_it_has_seen() {
    let scenario = example::<Causal>("Whoever changes replicas and takes nothing along");
    let story = play::<Causal>(with(scenario, "context", true));
    assert_eq!(story.answers().into_iter().flatten().collect::<Vec<_>>(), ["ok", "1", "1"]);
    assert!(story.noted(C, "must wait: it has seen"));
}

#[test]
fn concurrent_writes_end_the_same_everywhere_unless_the_last_to_arrive_stays() {
    let both = |conflict: &str| {
        let mut scenario = with(quiet::<Causal>(), "conflict", conflict);
        ask(&mut scenario, Ns::ms(10), NodeId::client(0), "put x a", A);
        ask(&mut scenario, Ns::ms(10), NodeId::client(1), "put x b", B);
        play::<Causal>(scenario).broken()
    };
    assert_eq!(both("latest"), [""; 0]);
    assert_eq!(both("arrival"), ["strong convergence"]);
}

#[test]
fn the_story_shows_a_reply_that_waits_for_its_question() {
    let mut scenario = quiet::<Causal>();
    scenario.push(Ns::ms(50), Action::Cut { from: A, to: C, until: Some(Ns::ms(350)) });
    ask(&mut scenario, Ns::ms(100), C1, "put question lunch", A);
    ask(&mut scenario, Ns::ms(200), C1, "put reply yes", B);
    assert_eq!(
        play::<Causal>(scenario).headings(),
        [
            "A accepts question=lunch: it depends on nothing",
            "B shows question=lunch: from A",
            "write question=lunch → ok for c1",
            "B accepts reply=yes: it depends on question",
            "A shows reply=yes: from B",
            "C hides reply=yes: it lacks a write of question",
            "write reply=yes → ok for c1",
            "C shows question=lunch and reveals reply=yes"
        ]
    );
}
