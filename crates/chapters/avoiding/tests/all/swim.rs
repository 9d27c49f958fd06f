use lightcone_avoiding::swim::Swim;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

const D: NodeId = NodeId::server(3);
const E: NodeId = NodeId::server(4);
const ACCURACY: &str = "no living member is declared dead";

fn at(ms: u64, action: Action) -> (Ns, Action) {
    (Ns::ms(ms), action)
}

fn dead(story: &Played) -> Vec<String> {
    let scenario = story.session().scenario();
    let nodes = 0..scenario.nodes;
    nodes.flat_map(|node| story.field(NodeId::server(node), scenario.until, "dead")).collect()
}

fn slow(variant: &str) -> Scenario {
    let pause = [at(2_000, Action::Pause { node: B, vm: false }), at(4_000, Action::Resume { node: B })];
    let scenario = Scenario { until: Ns::s(12), ..with_script(quiet::<Swim>(), pause) };
    with(with(scenario, "variant", variant), "suspicion", 3_000_000_000_u64)
}

#[test]
fn all_hear_of_a_crash_and_nobody_else_is_declared_dead() {
    let story = play::<Swim>(Scenario { until: Ns::s(19), ..Swim::scenario(None) });
    assert_eq!(dead(&story), ["E"; 4]);
    assert!(story.broken().is_empty(), "{:?}", story.findings());
}

#[test]
fn a_slow_member_refutes_and_is_dead_without_suspicion() {
    let story = play::<Swim>(slow("correct"));
    assert!(story.noted(B, "B learns that it is suspected, and refutes that with incarnation 1."));
    assert_eq!(dead(&story), ["nobody"; 5]);
    assert!(story.broken().is_empty(), "{:?}", story.findings());
    let story = play::<Swim>(with(slow("correct"), "suspicion", 0));
    assert_eq!(story.broken(), [ACCURACY]);
    assert!(story.noted(B, "B learns that it was declared dead, and joins again as a new member."));
}

#[test]
fn a_refutation_needs_a_higher_number() {
    let story = play::<Swim>(slow("same-incarnation"));
    assert!(story.noted(B, "B learns that it is suspected, but keeps incarnation 0: that refutes nothing."));
    assert_eq!(story.broken(), [ACCURACY]);
}

#[test]
fn the_sides_of_a_cut_find_each_other_when_it_heals() {
    let groups = vec![vec![A, B], vec![C, D, E]];
    let cut = Action::Partition { groups, until: Some(Ns::s(17)), one_way: false };
    let scenario = with_script(quiet::<Swim>(), [at(2_000, cut)]);
    let cut = play::<Swim>(Scenario { until: Ns::ms(16_900), ..scenario.clone() });
    assert_eq!(dead(&cut), ["C, D, E", "C, D, E", "A, B", "A, B", "A, B"]);
    let healed = play::<Swim>(Scenario { until: Ns::s(40), ..scenario });
    assert_eq!(dead(&healed), ["nobody"; 5]);
}

#[test]
fn after_all_trouble_everybody_knows_that_all_are_up() {
    for seed in 0..seeds(40) {
        let mut scenario = trouble(seed, Swim::scenario(None), Ns::s(30));
        scenario.network.loss_ppm /= 5;
        let story = play::<Swim>(scenario);
        assert_eq!(dead(&story), ["nobody"; 5], "{seed}");
    }
}

/// Returns the number of periods between a member's crash and the first ping sent to it.
fn periods_until_noticed(seed: u64, members: u16) -> f64 {
    let (crash, node) = (Ns::ms(1_500), NodeId::server(members - 1));
    let mut scenario = Swim::scenario(Some(members));
    scenario.script.clear();
    scenario = with(with(scenario, "round_robin", false), "answer_within", 100_000_000_u64);
    let story = play::<Swim>(Scenario {
        seed,
        until: Ns::s(12),
        ..with_script(scenario, [(crash, Action::Crash { node })])
    });
    let pings = story.session().trace().messages().filter(|(_, msg)| msg.to == node && msg.sent.0 > crash);
    let first = pings.map(|(_, msg)| msg.sent.0).min().unwrap();
    (first.since(crash).0 as f64 / 1e9).ceil()
}

/// For n members, the expected number of periods is 1 / (1 − (1 − 1/(n − 1))^(n − 1)), which tends to e / (e − 1) =
/// 1.58 (§3.2).
#[test]
#[ignore = "slow"]
fn slow_a_crash_is_noticed_within_the_periods_that_the_paper_expects() {
    let (runs, members) = (seeds(200), 12_u16);
    let mean = (0..runs).map(|seed| periods_until_noticed(seed, members)).sum::<f64>() / runs as f64;
    let others = f64::from(members - 1);
    let expected = 1.0 / (1.0 - (1.0 - 1.0 / others).powf(others));
    println!("{mean:.3} periods in {runs} runs; expected: {expected:.3}");
    // Allow three standard errors. The standard deviation of a single run is 0.95.
    assert!((mean - expected).abs() < 3.0 * 0.95 / (runs as f64).sqrt(), "{mean} is not {expected}");
}

#[test]
fn the_work_of_a_member_does_not_grow_with_their_number() {
    let each = |members: u16| {
        let mut scenario = Swim::scenario(Some(members));
        scenario.script.clear();
        let story = play::<Swim>(Scenario { until: Ns::s(11), ..scenario });
        story.session().trace().messages().count() as f64 / f64::from(members) / 10.5
    };
    // A ping and an answer in each period.
    for members in [5, 50] {
        let sent = each(members);
        assert!((1.9..2.1).contains(&sent), "{members} members: {sent} messages each");
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_lossy_network_rarely_kills_a_healthy_member() {
    for (members, runs) in [(5, 20), (50, 1)] {
        let kills = |&seed: &u64| {
            let mut scenario = Scenario { seed, until: Ns::s(60), ..Swim::scenario(Some(members)) };
            scenario.script.clear();
            scenario.network.loss_ppm = 50_000;
            !play::<Swim>(scenario).broken().is_empty()
        };
        assert_eq!((0..runs).find(kills), None, "{members} members");
    }
}

#[test]
fn the_story_goes_from_silence_to_suspicion_to_death() {
    let story = play::<Swim>(Swim::scenario(None));
    let headings = story.headings();
    for words in [
        "C has no ack from E",
        "C suspects E: no ack in a whole period",
        "A, C and D declare E dead: no refutation in 9 s",
    ] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
