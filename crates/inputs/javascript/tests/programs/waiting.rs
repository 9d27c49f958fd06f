//! Handlers that wait: for timers, for requests and for each other.

use lightcone_building_blocks::model::{Exploring, Searched, Setup};
use lightcone_explore::{Budgets, Network, Progress, Watched};
use lightcone_javascript::Own;
use lightcone_sim::{Ns, Scenario};
use lightcone_story::clients::cut;
use lightcone_story::{A, B, C, with_script};
use lightcone_test_data::needs_node;
use serde_json::json;

use crate::like_node::{node, under_lightcone};
use crate::stories::{action, answers, calling, play};
use crate::{ABD_AWAIT, complaint, scenario};

/// Crashes A for 10 ms.
pub(crate) fn restart(scenario: &mut Scenario, ms: u64, amnesia: bool) {
    scenario
        .push(Ns::ms(ms), action(json!({ "do": if amnesia { "amnesia" } else { "crash" }, "node": "A" })));
    scenario.push(Ns::ms(ms + 10), action(json!({ "do": "recover", "node": "A" })));
}

const SLOW: &str = r#"let sum = 0;
    onCall("add", async (call, step) => {
      for (const round of [1, 2]) {
        await sleep(50);
        sum += step * round;
      }
      reply(call, sum);
    });"#;

#[test]
fn every_moment_shows_the_calls_that_wait() {
    let story = play(calling(SLOW, &["add 5"]));
    assert_eq!(answers(&story), ["15"]);
    assert_eq!(story.field(A, Ns::ms(300), "await"), [""; 0]);
    for (ms, sum, round) in [(170, "5", 2), (120, "0", 1), (200, "5", 2)] {
        assert_eq!(story.field(A, Ns::ms(ms), "sum"), [sum]);
        let waiting = &story.field(A, Ns::ms(ms), "await")[0];
        assert!(waiting.starts_with(&format!("line 4, round = {round}, call = ")), "{waiting}");
    }
}

#[test]
fn an_event_lights_the_lines_from_its_await_on() {
    let story = play(calling(SLOW, &["add 5"]));
    let last = *story.session().trace().order().iter().rfind(|event| event.node == A).unwrap();
    let marks = format!("{:?}", story.session().simulation().marks(last));
    let lines: Vec<u32> = (0..99).filter(|line| marks.contains(&format!("\"{line}\""))).collect();
    assert_eq!(lines, [4, 5, 7]);
}

#[test]
fn a_crash_drops_what_waits() {
    let mut scenario = calling(SLOW, &["add 5"]);
    restart(&mut scenario, 170, false);
    let story = play(scenario);
    assert_eq!(story.field(A, Ns::ms(190), "await"), [""; 0]);
    assert_eq!(story.field(A, Ns::s(2), "sum"), ["0"]);
    assert_eq!(story.labels_of("Reply"), []);
}

#[test]
fn a_reply_from_before_a_restart_never_matches() {
    let source = r#"let got = null;
        onRequest("Echo", async (m) => { await sleep(100); return m; });
        if (me === "A") rpc("B", "Echo", Date.now()).then((answer) => got = answer);"#;
    for amnesia in [false, true] {
        let mut scenario = calling(source, &[]);
        restart(&mut scenario, 20, amnesia);
        restart(&mut scenario, 50, amnesia);
        assert_eq!(play(scenario).field(A, Ns::s(1), "got"), ["60"]);
    }
}

const ASKING: &str = r#"onRequest("Who", () => me);
    onCall("all", async (call) => reply(call, (await quorum(servers, "Who", { term: 7 }, 3)).sort()));
    onCall("one", (call) => rpc("C", "Who", {}, 50).catch((error) => reply(call, `${error}`)));"#;

#[test]
fn a_quorum_counts_each_server_once_and_asks_the_silent_ones_again() {
    let mut scenario = with_script(calling(ASKING, &["all"]), [cut(0, [&[A, B], &[C]], 250)]);
    let story = play(scenario.clone());
    let labels = |kind| story.labels_of(kind).into_iter().map(|(_, label)| label).collect::<Vec<_>>();
    assert_eq!(labels("Who"), ["Who 7"; 4]);
    assert_eq!(labels("WhoReply"), ["WhoReply A", "WhoReply B", "WhoReply C"]);

    scenario.network.duplicate_ppm = 1_000_000;
    assert_eq!(answers(&play(scenario)), ["[A B C]"]);
}

#[test]
fn a_timeout_can_be_caught_and_is_no_violation_otherwise() {
    let story = play(with_script(calling(ASKING, &["one", "all"]), [cut(0, [&[A, B], &[C]], 2_500)]));
    assert_eq!(answers(&story)[0], "TimeoutError: no answer to Who from C");
    assert!(story.noted(A, "The handler gives up: no answer to Who from C."));
    assert_eq!(story.findings(), [""; 0]);
}

#[test]
fn any_other_rejection_is_an_exception_at_the_line_that_threw() {
    let text =
        complaint("async function f(job) { await sleep(5);\njob.a.b; }\n(async () => { await f({}); })();");
    assert!(text.contains("line 2") && text.contains("job = {}"), "{text}");
    assert!(complaint("rpc(me, 'Get');").contains("no `onRequest(\"Get\""));
}

#[test]
fn timers_fire_in_order_with_their_jobs_between_them() {
    let source = r#"const say = (word) => console.log(`[${word} ${Date.now()}]`);
        const first = setTimeout(async () => { say("a"); say(await "b"); }, 10);
        setTimeout(say, 10, "c");
        setTimeout(() => { setTimeout(say, 5, "d"); clearTimeout(first); }, 20);
        clearTimeout(setTimeout(say, 5, "never"));
        setTimeout(() => { const tick = setInterval(() => Date.now() > 100 ? clearInterval(tick) : say("e"), 30); }, 15);
        setTimeout(say, 0, "soon");"#;
    let (lines, error) = under_lightcone(source, 1);
    assert_eq!((lines.concat().as_str(), error), ("[soon 1][a 10][b 10][c 10][d 25][e 45][e 75]", None));
}

#[test]
fn a_long_chain_of_promises_can_wait() {
    let source =
        "let last = sleep(5).then(() => 0); for (let i = 0; i < 500; i++) last = last.then((n) => n + 1);
        last.then((n) => console.log([n]));";
    assert_eq!(under_lightcone(source, 1), (vec!["[500]".to_owned()], None));
}

#[test]
fn a_program_keeps_its_own_names() {
    let source = r#"const quorum = 2, sleep = "mine", send = 3, running = 4, Promise = 5;
        onRequest("Get", () => [quorum, sleep, send, running, Promise]);
        onCall("get", async (call) => reply(call, await rpc("B", "Get")));"#;
    assert_eq!(answers(&play(calling(source, &["get"]))), ["[2 mine 3 4 5]"]);
    assert!(complaint("sleep(1); startTimer();").contains("not declared"));
}

/// Searches two servers, with a client for each list of calls.
fn explore(source: &str, calls: &[&[&str]], property: &str) -> (Progress, Box<dyn Exploring>) {
    let mut base = Scenario { nodes: 2, ..scenario(source) };
    base.workload.clients = calls.len() as u16;
    let model = (Own::MODEL.of_runs.unwrap().make)(&base).unwrap();
    let setup = Setup {
        nodes: base.node_set(),
        network: Network::Multiset,
        budgets: Budgets { timers: Some(1), ..Budgets::default() },
        calls: calls.iter().map(|calls| calls.iter().map(|&call| call.to_owned()).collect()).collect(),
        watched: Watched::Only(property.to_owned()),
        properties: lightcone_javascript::capabilities(&base).0,
        idle_waits: false,
        ticks: None,
        is_synchronous: false,
        limits: Default::default(),
        strategy: Default::default(),
        base,
    };
    let mut search = setup.query(model, None, None).unwrap().search;
    (search.run(500_000).unwrap(), search)
}

#[test]
fn the_explorer_proves_abd_and_finds_a_missing_await() {
    let calls: [&[&str]; 2] = [&["put x 1"], &["get x"]];
    assert_eq!(explore(ABD_AWAIT, &calls, "linearizable").0, Progress::All);

    let hasty = ABD_AWAIT.replace("await quorum(servers, \"Store\"", "quorum(servers, \"Store\"");
    let (_, search) = explore(&hasty, &calls, "linearizable");
    let replay = search.scenario(&search.report().found.unwrap()).unwrap();
    assert_eq!(answers(&play(replay)), ["ok", "nil"]);
}

#[test]
fn the_explorer_tries_four_random_values_and_forgets_dead_variables() {
    let states = |end: &str| {
        let source =
            format!("onCall('go', async () => {{ const r = Math.random(); await sleep(r * 100); {end} }});");
        assert!(lightcone_javascript::assumptions(&source).contains("Math.random"));
        let (progress, search) = explore(&source, &[&["go"]], "no exception");
        (progress == Progress::All).then(|| search.report().distinct)
    };
    assert_eq!(states("if (r * 8 % 2 !== 1) throw r;"), Some(states("").unwrap() + 3));
    assert_eq!(states("if (r > 0.8) throw r;"), None);
}

#[test]
fn requests_and_timeouts_work_in_the_export_for_maelstrom() {
    needs_node!();
    // Only two of the three nodes run.
    let network = r#"
        const source = require("fs").readFileSync(0, "utf8"), nodes = {};
        const post = (m) => nodes[m.dest]?.stdin.write(JSON.stringify(m) + "\n");
        const call = (dest, body) => post({ src: "c1", dest, body: { msg_id: 1, ...body } });
        for (const id of ["n1", "n2"]) {
            nodes[id] = require("child_process").spawn(process.execPath, ["-e", source], { timeout: 30000 });
            nodes[id].on("exit", () => process.exit());
            require("readline").createInterface({ input: nodes[id].stdout }).on("line", (line) => {
                const m = JSON.parse(line);
                if (m.body.type === "init_ok" && (nodes.ready = (nodes.ready ?? 0) + 1) === 2) call("n1", { type: "echo" });
                if (m.body.type === "echo_ok") call("n1", { type: "write", key: "x", value: 42 });
                if (m.body.type === "write_ok") call("n2", { type: "read", key: "x" });
                if (m.body.type === "read_ok") process.stdout.write(`${m.body.value}`, () => process.exit());
                post(m);
            });
            call(id, { type: "init", node_id: id, node_ids: ["n1", "n2", "n3"] });
        }"#;
    let source = format!(
        "{ABD_AWAIT} onCall('echo', async (call) => {{ rpc('C', 'Query', {{}}, 1); await sleep(20); reply(call); }});"
    );
    assert_eq!(node(network, &lightcone_javascript::for_maelstrom(&source)), "42");
}
