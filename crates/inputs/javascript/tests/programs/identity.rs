//! Objects keep their identity from one handler to the next.

use lightcone_sim::Ns;
use lightcone_story::{A, B};
use serde_json::json;

use crate::stories::{action, answers, calling, play};
use crate::{complaint, run};

/// A program that answers `go` with the value of an expression.
fn answering(top: &str, expression: &str) -> String {
    format!("{top}\nonCall(\"go\", (call) => reply(call, ({expression})));")
}

#[test]
fn two_ways_to_an_object_stay_one() {
    for (top, expression, expected) in [
        ("const a = { n: 0 }, log = [a];", "a.n++, log[0].n", "1 2"),
        ("const LEADER = {}; let state = LEADER;", "state === LEADER", "true true"),
        ("const sets = Array(2).fill(new Set());", "sets[0].add(call.id), sets[1].size", "1 2"),
        ("const a = { n: 0 }; a.self = a;", "a.self.self.n++, a.n", "1 2"),
        ("const key = {}, map = new Map([[key, 0]]);", "map.set(key, map.get(key) + 1).get(key)", "1 2"),
        ("let add, get; { let n = 0; add = () => n++; get = () => n; }", "add(), get()", "1 2"),
        ("const make = () => () => 1, f = make(), all = [make(), f];", "all.indexOf(f)", "1 1"),
        ("const all = []; for (const s of peers) all.push(() => 1);", "new Set(all).size", "2 2"),
        ("const groups = [servers, peers];", "groups.indexOf(peers) + (groups[0] === servers)", "2 2"),
        ("const log = [], disk = durable({ log });", "log.push(1), disk.log.length", "1 2"),
        ("const a = durable([]), b = durable(a);", "a.push(1), b.length", "1 2"),
        ("const disk = durable({ n: 0 }); let at = disk;", "at.n++, at = { n: 0 }, disk.n", "1 1"),
        ("const error = new Error(\"x\", { cause: [] });", "error.cause.push(1)", "1 2"),
        ("let n = 0; const a = { hasOwnProperty: () => ++n };", "a.hasOwnProperty(\"x\")", "1 2"),
    ] {
        let story = play(calling(&answering(top, expression), &["go", "go"]));
        assert_eq!(answers(&story).join(" "), expected, "{top}: {:?}", story.findings());
    }
}

#[test]
fn a_change_through_another_name_is_written_before_the_answer() {
    for top in [
        "const { log } = durable({ log: [] }), get = () => log;",
        "const server = { disk: durable({ log: [] }) }, get = () => server.disk.log;",
        "const get = ((log) => () => log)(durable({ log: [] }).log);",
    ] {
        let mut outcomes = Vec::new();
        for after in 0..5 {
            let mut scenario = calling(&answering(top, "get().push(1)"), &["go", "go"]);
            scenario
                .push(Ns::ms(100), action(json!({ "do": "crash-inside", "event": "A:2", "after": after })));
            scenario.push(Ns::ms(200), action(json!({ "do": "recover", "node": "A" })));
            outcomes.push(answers(&play(scenario)).join(" "));
        }
        outcomes.dedup();
        assert_eq!(outcomes, ["no answer 1", "no answer 2", "1 2"], "{top}");
    }
}

#[test]
fn the_inspector_shows_shared_objects_as_they_were() {
    let top = "const entry = { n: 0 }, log = [entry], names = new Map([[entry, 1]]); log.push(log);
        picture(\"n\", () => log[0].n);";
    let story = play(calling(&answering(top, "++entry.n"), &["go", "go"]));

    assert_eq!(story.field(A, Ns::ms(400), "log"), ["[{n: 2}, [Circular]]"]);
    assert_eq!(story.field(A, Ns::ms(200), "names"), ["{{n: 1}: 1}"]);
    assert_eq!(story.field(B, Ns::ms(400), "entry"), ["{n: 0}"]);
    assert_eq!(story.drawn(A, Ns::ms(200), "n"), ["1"]);
}

#[test]
fn thousands_of_shared_entries_fit_into_a_step() {
    let source = r#"protocol({ servers: 1 });
        const { log } = durable({ log: [] }), open = new Set();
        let found = 0;
        every("add", 280, () => {
          for (let i = 0; i < 500; i++) log.push({ before: log.at(-1) }), open.add(log.at(-1));
          found += open.delete(log[found]);
        });"#;
    let story = run(source).unwrap();
    assert_eq!(story.findings(), [""; 0]);
    assert_eq!(story.field(A, Ns::s(3), "found"), ["10"]);
}

#[test]
fn a_property_never_sees_a_stale_value() {
    for (top, change, test, advice) in [
        ("const stock = { left: 1 };", "stock.left--", "stock.left >= 0", "nodes[0].stock"),
        ("const a = [], b = { a }, size = () => b.a.length;", "a.push(1)", "size() < 2", "nodes[0].b"),
        ("const { log } = durable({ log: [] });", "log.push(1)", "log.length < 2", "nodes[0].log"),
        ("const name = me;", "0", "name === \"A\"", "nodes[0].name"),
        ("const seen = [];", "0", "seen.push(1) < 2", "changes `seen`"),
    ] {
        let source =
            format!("{top} every(\"tick\", 900, () => {change}); invariant(\"fine\", () => {test});");
        let text = complaint(&source);
        assert!(text.contains(advice), "{source}: {text}");
        assert!(complaint(&format!("{{ {source} }}")).contains("variable"), "{source}, in a block");
    }

    let source =
        answering("const log = []; judge(\"short\", () => log.length > 0 && \"Long.\");", "log.push(1)");
    assert!(play(calling(&source, &["go"])).findings()[0].contains("its own `log`"));
}

#[test]
fn an_invariant_compares_each_servers_state_with_constants() {
    let source = r#"const ROLES = { follower: {}, leader: {} }, LIMIT = { leaders: 1 };
        let state = ROLES.follower;
        every("rise", 900, () => { state = ROLES.leader; });
        invariant("one leader", (nodes) => {
          const leaders = nodes.filter((node) => node.state === ROLES.leader).length;
          return leaders <= LIMIT.leaders || `${leaders} lead.`;
        });"#;
    assert_eq!(complaint(source), "2 lead.");
}

#[test]
fn a_function_on_the_disk_is_refused_with_its_field() {
    let text = complaint(
        "const disk = durable({ later: [] }); every(\"tick\", 900, () => disk.later.push({ run() {} }));",
    );
    assert!(text.contains("`later[0].run`"), "{text}");
}
