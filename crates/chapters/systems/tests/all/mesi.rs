use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_story::script::{Script, answers};
use lightcone_story::*;
use lightcone_systems::mesi::Mesi;

fn in_turn(cores: u16, ops: &[&str], rounds: u64) -> Scenario {
    let mut scenario = Scenario { until: Ns::ms(100), ..quiet::<Mesi>() };
    scenario.workload.clients = cores;
    for core in (0..rounds).flat_map(|_| 0..cores) {
        for op in ops {
            let op = op.replace("{c}", &core.to_string());
            scenario.push(scenario.until, Action::Op { client: NodeId::client(core), op, node: None });
            scenario.until = scenario.until + Ns::ms(100);
        }
    }
    scenario
}

/// The counts follow from the state machine of Papamarcos and Patel (1984). Write-backs do not count as separate
/// requests.
#[test]
fn requests_are_those_of_the_bus() {
    let cases = [
        (in_turn(1, &["load x", "store x 1"], 1), [1, 2]),
        (in_turn(2, &["store x{c} 1"], 100), [200, 200]),
        (with(in_turn(2, &["store x{c} 1"], 100), "padding", true), [2, 2]),
        (in_turn(2, &["load x", "store x 1"], 100), [399, 400]),
        (in_turn(4, &["load x"], 100), [4, 4]),
    ];
    for (scenario, expected) in cases {
        let requests = [true, false].map(|exclusive| {
            let story = play::<Mesi>(with(scenario.clone(), "exclusive", exclusive));
            assert!(story.broken().is_empty(), "{:?}", story.findings());
            story.labels_of("request").len()
        });
        assert_eq!(requests, expected);
    }
}

#[test]
fn n_cores_in_lockstep_need_n_times_n_plus_1_over_2_attempts() {
    for (cores, expected) in [(2, 3), (4, 10), (8, 36), (16, 136)] {
        let mut scenario = Scenario { until: Ns::s(60), ..with(quiet::<Mesi>(), "work", Ns::s(2).0) };
        scenario.workload.clients = cores;
        for client in (0..cores).map(NodeId::client) {
            scenario.push(Ns::ms(100), Action::Op { client, op: "inc x".to_owned(), node: None });
        }
        let story = play::<Mesi>(scenario);
        let attempts =
            |core| story.field(NodeId::client(core), Ns::s(60), "attempts")[0].parse::<u32>().unwrap();
        assert_eq!((0..cores).map(attempts).sum::<u32>(), expected);
        assert!(story.answers().contains(&Some(cores.to_string())), "no increment is lost");
    }
}

/// Agrees qualitatively with Gunther's Universal Scalability Law: the cost of coherence makes throughput fall as cores
/// are added.
#[test]
fn more_cores_finish_less_on_one_line_and_more_on_lines_of_their_own() {
    let finished = |op: &str, cores| {
        let mut scenario = with(Mesi::scenario(None), "padding", true);
        (scenario.workload.clients, scenario.workload.every) = (cores, Ns::ms(1));
        scenario.workload.ops[0].op = op.to_owned();
        play::<Mesi>(scenario).answers().into_iter().flatten().count()
    };
    let shared = [1, 2, 4, 8].map(|cores| finished("inc x", cores));
    assert!(shared.is_sorted_by(|fewer, more| fewer > more), "{shared:?}");
    assert!(finished("inc x{c}", 8) > 7 * shared[0]);
}

const CORES: [NodeId; 3] = [NodeId::client(0), NodeId::client(1), NodeId::client(2)];

fn running(ops: &[(u64, usize, &str)]) -> Script {
    let mut script = Script::new(ProtocolEntry::of::<Mesi>(), 1);
    ops.iter().for_each(|&(ms, core, op)| script.op(ms, CORES[core], op, A));
    script
}

/// Two cores that share a line request ownership at the same time, while a third writes another variable in that line.
/// Each core misses again right after a grant.
#[test]
fn whichever_message_is_overtaken_no_write_is_lost() {
    let mut ops = vec![(10, 0, "load x"), (15, 1, "load x"), (100, 0, "inc x"), (100, 1, "inc x")];
    ops.extend([(110, 2, "load x1"), (110, 2, "store x1 5"), (110, 2, "inc x")]);
    ops.extend([(1_500, 2, "load x"), (1_500, 2, "load x1")]);
    let calm = running(&ops).play(1_000);
    for (message, record) in calm.session().trace().messages() {
        let mut script = running(&ops);
        let sent = record.sent.0.0 / 1_000_000;
        script.act(sent + 1, Action::Hold { message });
        script.release(sent + 200, message);
        let story = script.play(2_000);
        assert_eq!(answers(&story)[7..], ["3", "5"], "{message}");
        assert!(story.broken().is_empty(), "{message}: {:?}", story.findings());
    }
}

#[test]
fn a_reader_makes_an_owner_share_and_only_a_modified_line_is_written_back() {
    for (first, released, line) in
        [("load x", "clean", "x=0, shared"), ("store x 1", "x=1 written back", "x=1, shared")]
    {
        let story = running(&[(10, 0, first), (100, 1, "load x"), (200, 2, "load x")]).play(300);
        assert_eq!(story.labels_of("released"), [(CORES[0], released.to_owned())]);
        assert_eq!(CORES.map(|core| story.field(core, Ns::ms(300), "line").concat()), [line; 3]);
    }
}

#[test]
fn a_compare_and_swap_sees_another_value_but_not_one_that_has_come_back() {
    for (last, failed, result) in [("store x 7", "1", "8"), ("store x 0", "0", "1")] {
        let ops = [(10, 0, "inc x"), (50, 1, "store x 5"), (50, 1, last)];
        let story = running(&ops).set("work", Ns::ms(200).0).play(1_000);
        assert_eq!([&story.field(CORES[0], Ns::s(1), "failed")[0], &answers(&story)[0]], [failed, result]);
    }
}

#[test]
fn an_owner_that_has_crashed_blocks_its_line_and_no_other() {
    let mut script = running(&[(10, 0, "store x 1"), (100, 1, "load x"), (100, 2, "load y")]);
    script.act(50, Action::Crash { node: CORES[0] });
    assert_eq!(answers(&script.play(1_000)), ["1", "–", "0"]);
}

#[test]
fn the_story_shows_a_line_move_between_caches() {
    let story = play::<Mesi>(in_turn(2, &["store x 1", "load x"], 1));
    assert_eq!(
        story.headings(),
        [
            "c1 holds line x: modified, after a miss",
            "c1's load hits: x=1, without a message",
            "c1 loses line x: it writes x=1 back",
            "c2 holds line x: modified, after a miss",
            "c2's load hits: x=1, without a message"
        ]
    );
}
