use lightcone_avoiding::calm::Calm;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

const ONE_ANSWER: &str = "one answer";
const MINIMUM: &str = "minimum balance";

fn ask(ms: u64, client: u16, op: &str, node: NodeId) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: Some(node) })
}

fn concluded(story: &Played, name: &str) -> Vec<String> {
    let scenario = story.session().scenario();
    let servers = (0..scenario.nodes).map(NodeId::server);
    servers.flat_map(|node| story.field(node, scenario.until, name)).collect()
}

/// Three servers under random faults. Two clients submit random links, then seal.
fn linked(seed: u64, program: &str, coordinate: bool) -> Scenario {
    let usual = Scenario { nodes: 3, ..quiet::<Calm>() };
    let usual = with(with(usual, "program", program), "coordinate", coordinate);
    let mut scenario = trouble(seed, usual, Ns::s(10));
    let mut dice = Dice::new(seed);
    let names = ["root", "a", "b", "c", "d"];
    for call in 0..12 {
        let mut name = || names[dice.roll(5) as usize];
        let link = format!("link {} {}", name(), name());
        let node = NodeId::server(dice.roll(3) as u16);
        let (at, action) = ask(60 + u64::from(call) * 200 + dice.roll(200), call % 2, &link, node);
        scenario.push(at, action);
    }
    for client in 0..2 {
        let (at, action) = ask(3_500, client, "seal", A);
        scenario.push(at, action);
    }
    scenario
}

#[test]
fn a_missing_link_makes_garbage_of_what_is_in_use() {
    let story = play::<Calm>(Calm::scenario(None));
    assert_eq!(concluded(&story, "reachable"), ["a, b", "a, b"]);
    assert!(story.broken().is_empty(), "{:?}", story.findings());
    let story = play::<Calm>(with(Calm::scenario(None), "program", "garbage"));
    assert_eq!(concluded(&story, "freed"), ["nothing", "a, b"]);
    assert_eq!(story.broken(), [ONE_ANSWER]);
}

#[test]
#[ignore = "slow"]
fn slow_monotone_programs_have_one_answer_in_any_order_and_others_need_seals() {
    for (program, coordinate, name) in
        [("reachable", false, "reachable"), ("deadlock", false, "deadlocked"), ("garbage", true, "freed")]
    {
        for seed in 0..seeds(60) {
            let story = play::<Calm>(linked(seed, program, coordinate));
            assert!(story.broken().is_empty(), "{program} {seed}: {:?}", story.findings());
            let all = concluded(&story, name);
            assert!(all.len() == 3 && all.iter().all(|one| *one == all[0]), "{program} {seed}: {all:?}");
        }
    }
    let wrong = (0..60).filter(|&seed| play::<Calm>(linked(seed, "garbage", false)).broken() == [ONE_ANSWER]);
    assert!(wrong.count() > 0);
}

#[test]
fn two_withdrawals_at_once_need_one_server_that_decides() {
    let script = [ask(100, 0, "add 100", A), ask(300, 0, "take 80", A), ask(300, 1, "take 80", B)];
    let scenario = with(with_script(quiet::<Calm>(), script), "program", "balance");
    let story = play::<Calm>(scenario.clone());
    assert_eq!(
        (story.broken(), concluded(&story, "balance")),
        (vec![MINIMUM], vec!["-60".into(), "-60".into()])
    );
    let story = play::<Calm>(with(scenario, "coordinate", true));
    assert!(story.broken().is_empty(), "{:?}", story.findings());
    assert_eq!(concluded(&story, "balance"), ["20", "20"]);
    let refused =
        story.answers().into_iter().flatten().filter(|answer| answer.starts_with("refused")).count();
    assert_eq!(refused, 1);
}

#[test]
fn who_has_promised_to_have_no_more_facts_is_held_to_it() {
    let script = [ask(100, 0, "seal", A), ask(200, 0, "link a b", A)];
    let story = play::<Calm>(with_script(quiet::<Calm>(), script));
    let why = "refused: it has promised that it has no more facts";
    assert_eq!(story.answers(), [Some("ok".to_owned()), Some(why.to_owned())]);
}

#[test]
fn a_client_that_has_crashed_gives_no_number_twice() {
    let client = NodeId::client(0);
    let script = [
        ask(100, 0, "link root a", A),
        (Ns::ms(105), Action::Crash { node: client }),
        (Ns::ms(200), Action::Recover { node: client }),
        ask(300, 0, "link a b", A),
    ];
    let story = play::<Calm>(with_script(quiet::<Calm>(), script));
    assert_eq!(concluded(&story, "reachable"), ["a, b", "a, b"]);
}

#[test]
fn a_late_answer_to_an_earlier_read_takes_no_conclusion_back() {
    let message = lightcone_sim::ids::MsgId::new(A, 1);
    let script = [
        ask(100, 0, "read", A),
        (Ns::ms(115), Action::Hold { message }),
        ask(1_000, 0, "link root a", A),
        ask(1_200, 0, "read", A),
        (Ns::ms(1_205), Action::Deliver { message }),
    ];
    let scenario = Scenario { until: Ns::s(2), ..with(quiet::<Calm>(), "program", "reachable") };
    let answers = lightcone_story::clients::answers(&play::<Calm>(with_script(scenario, script)));
    assert_eq!(answers, ["nothing", "ok", "a"]);
}

#[test]
fn the_story_shows_objects_freed_too_early() {
    let story = play::<Calm>(with(Calm::scenario(None), "program", "garbage"));
    let headings = story.headings();
    assert!(headings.iter().any(|heading| heading.contains("B learns a→b and frees “a, b”")), "{headings:?}");
}
