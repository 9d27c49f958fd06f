//! What the author of a program sees of its run.

use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::{A, B, Played, open_with, with};
use serde_json::json;

use crate::{ABD, START, complaint, entry, run, scenario};

/// A scenario in which `c1` makes these calls at A, 200 ms apart from 100 ms on.
pub(crate) fn calling(source: &str, calls: &[&str]) -> Scenario {
    let mut scenario = scenario(source);
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    for (index, op) in (0..).zip(calls) {
        scenario.push(
            Ns::ms(100 + 200 * index),
            action(json!({ "do": "op", "client": "c1", "op": op, "node": "A" })),
        );
    }
    scenario
}

pub(crate) fn action(entry: serde_json::Value) -> Action {
    let mut entry = entry;
    (entry["id"], entry["at"]) = (json!(1), json!("0s"));
    serde_json::from_value::<lightcone_sim::scenario::Entry>(entry).unwrap().action
}

pub(crate) fn play(scenario: Scenario) -> Played {
    open_with(&entry(), scenario).unwrap()
}

pub(crate) fn answers(story: &Played) -> Vec<String> {
    story.answers().into_iter().flatten().collect()
}

#[test]
fn variables_pictures_and_answers_come_from_the_program() {
    let story = play(calling(ABD, &["get x", "put x 7", "get x"]));
    assert_eq!(answers(&story), ["nil", "ok", "7"]);
    assert_eq!(story.drawn(B, Ns::s(1), "x").len(), 1);
    assert!(story.drawn(B, Ns::s(1), "x")[0].starts_with('7'));
    assert!(story.field(A, Ns::ms(315), "jobs")[0].contains("Query"));
    assert!(story.noted(A, "The answer is late."));
    assert_eq!(story.broken(), [""; 0]);
}

#[test]
fn a_restart_keeps_the_disk_and_loses_the_variables() {
    let source = r#"const disk = durable({ kept: 0 });
        let lost = 0;
        onCall("add", (call) => reply(call, [++disk.kept, ++lost]));"#;
    let mut scenario = calling(source, &["add", "add", "add"]);
    scenario.push(Ns::ms(400), action(json!({ "do": "crash", "node": "A" })));
    scenario.push(Ns::ms(450), action(json!({ "do": "recover", "node": "A" })));
    assert_eq!(answers(&play(scenario)), ["[1 1]", "[2 2]", "[3 1]"]);
}

#[test]
fn a_copied_call_reaches_the_program_only_with_retries() {
    let counter = r#"let sum = 0; onCall("add", (call) => reply(call, ++sum));"#;
    for (settings, sum) in [("", "1"), ("protocol({ retries: true });", "2")] {
        let mut scenario = calling(&format!("{settings}{counter}"), &["add"]);
        scenario.network.duplicate_ppm = 1_000_000;
        assert_eq!(play(scenario).field(A, Ns::s(2), "sum"), [sum]);
    }
}

#[test]
fn a_message_is_a_copy() {
    let source = r#"const mine = { list: [1] };
        if (me === "A") { send("B", "Here", mine); mine.list.push(2); }
        on("Here", (m) => { m.list.push(3); console.log(JSON.stringify([m, mine])); });"#;
    assert!(run(source).unwrap().noted(B, r#"[{"list":[1,3]},{"list":[1]}]"#));
}

#[test]
fn an_event_marks_the_lines_that_it_ran() {
    let story = play(calling(START, &["put x 1"]));
    let session = story.session();
    let at = |node: NodeId| *session.trace().order().iter().rfind(|event| event.node == node).unwrap();
    let lines = |node| format!("{:?}", session.simulation().marks(at(node)));
    assert!(["\"6\"", "\"7\"", "\"8\""].iter().all(|line| lines(A).contains(line)), "{}", lines(A));
    assert!(lines(B).contains("\"11\"") && !lines(B).contains("\"6\""), "{}", lines(B));
}

#[test]
fn an_exception_is_a_violation_with_its_line_and_values() {
    let source = "const jobs = {};\nonCall(\"get\", (call, key) => {\n  reply(call, jobs[key].value);\n});";
    let story = play(calling(source, &["get x"]));
    assert_eq!(story.broken(), ["no exception"]);
    let text = story.findings()[0];
    assert!(text.starts_with("A fails in line 3") && text.contains("key = \"x\""), "{text}");
    assert_eq!(story.role(A, Ns::s(1)), Some("failed"));
}

#[test]
fn a_parameter_can_be_set_from_outside() {
    let source = r#"const size = param("size", 2); onCall("size", (call) => reply(call, size));"#;
    assert_eq!(answers(&play(calling(source, &["size"]))), ["2"]);
    assert_eq!(answers(&play(with(calling(source, &["size"]), "values", json!({ "size": 5 })))), ["5"]);
}

#[test]
fn what_is_not_supported_is_refused_at_its_line_with_advice() {
    for (line, advice) in [
        ("function f() { class Node {} }", "top level"),
        ("const Node = class {};", "top level"),
        ("class Log extends Array {}", "in a field"),
        ("class A { static {} }", "after `A`"),
        ("class A { *all() {} }", "Return an array"),
        ("class A { toJSON() {} }", "call it yourself"),
        ("class A { f() { this.#x; } }", "`#x` is not declared"),
        ("class A { #x; } new A().#x;", "getter"),
        ("class A { constructor() { return {}; } }", "static method"),
        ("class A extends Error { constructor() { this.x = 1; } } new A();", "before using `this`"),
        ("class A extends Error { constructor() {} } new A();", "must call `super"),
        ("class A { f() {} } structuredClone(new A()).f();", "only the fields"),
        ("class A extends Error {} structuredClone(new A());", "plain object"),
        ("function A() {} new A();", "Write a `class`"),
        ("const o = { f: () => this };", "outside a method"),
        ("const o = { get x() {} };", "ordinary method"),
        ("await sleep(1);", "async function main"),
        ("async function f() { [1].map((x) => await x); }", "needs `async`"),
        ("async function f() { const { a = await 1 } = {}; }", "a name first"),
        ("async function f() { for await (const x of []); }", "in the body"),
        ("rpc(me, \"Get\").value;", "`await` missing"),
        ("send(me, \"Hi\", { a: sleep(1) });", "`await` missing"),
        ("JSON.stringify([sleep(1)]);", "`await` missing"),
        ("note(`${sleep(1)}`);", "`await` missing"),
        ("async function ok() {} note(ok() ? 1 : 0);", "`await` missing"),
        ("const o = { async ok() {} }; if (me && o.ok()) note(1);", "`await` missing"),
        ("const ok = async () => false; ok() && note(1);", "`await` missing"),
        ("const ask = () => rpc(me, \"Get\"); while (!ask());", "`await` missing"),
        ("[1, 2].filter(async (x) => x > 1);", "`filter` does not wait"),
        ("peers.every((peer) => rpc(peer, \"Get\"));", "`every` does not wait"),
        ("rpc(peers, \"Get\");", "use `quorum`"),
        ("const t = new Date();", "`Date.now()`"),
        ("\"é\".localeCompare(\"e\");", "ASCII"),
        ("const r = /a+/;", "`split`"),
        ("setTimeout(note(1), 5);", "needs a function"),
        ("fetch(\"x\");", "nothing but the API"),
        ("const n = new Set().length;", "size"),
        ("let u; if (u > 0) note(1);", "undefined"),
        ("const o = {}; o[{}] = 1;", "key"),
        ("[].append(1);", "`push`"),
        ("send(\"Z\", \"Hi\", {});", "Z"),
        ("const package = { private: 1 };", "`package` is a reserved word"),
        ("on(\"Hi\", ({ public }) => {});", "`public` is a reserved word"),
        ("switch (1) { default: default: }", "already has"),
        ("a: for (;;) a: for (;;);", "already has"),
        ("try {} catch (e) { let e; }", "already declared"),
        ("note(1_000, 1__0);", "between two digits"),
        ("JSON.stringify({ toJSON: () => 5 });", "Call it yourself"),
        ("let disk = durable({}); disk = { ...disk };", "Change its fields"),
        ("let a = []; for (let i = 0; i < 200; i++) a = [a];", "100 deep"),
        ("send(me, \"Hi\", [].keys());", "iterator"),
        ("try { 0 / 0; } catch {}", "not a number"),
    ] {
        let text = complaint(&format!("// A comment\r\n\n{line}"));
        assert!(text.contains("line 3") && text.contains(advice), "{line}: {text}");
    }
}

#[test]
fn an_invariant_can_say_what_is_wrong() {
    let source = r#"let age = 0; every("birthday", 10, () => { age += 1; });
        invariant("young", (nodes) => nodes[1].age < 2 || `${nodes[1].me} is ${nodes[1].age}.`);"#;
    assert_eq!(complaint(source), "B is 2.");
}

#[test]
fn a_judge_sees_a_call_whose_client_crashes_while_sending_it() {
    let source = r#"let sum = 0; onCall("add", (call) => reply(call, ++sum));
        judge("counted", (call, calls) => call.value > calls.length && "Too much.");"#;
    let mut has_counted_twice = false;
    for after in 0..5 {
        let mut scenario = calling(source, &["add", "add"]);
        scenario.push(Ns::ms(100), action(json!({ "do": "crash-inside", "event": "c1:2", "after": after })));
        scenario.push(Ns::ms(200), action(json!({ "do": "recover", "node": "c1" })));
        let story = play(scenario);
        assert_eq!(story.findings(), [""; 0], "after {after} effects");
        has_counted_twice |= answers(&story) == ["2"];
    }
    assert!(has_counted_twice);
}

#[test]
fn a_judge_sees_every_call_of_a_long_run() {
    let findings = |modulus: u32| {
        // This judge compares the last 50 calls with all others, which takes more than a handler's fuel.
        let source = format!(
            r#"let count = 0;
            onCall("ticket", (call) => reply(call, count++ % {modulus}));
            judge("unique", (call, calls) => calls.length === 300 &&
              calls.slice(-50).some((one) => calls.some((other) => one.id !== other.id && one.value === other.value)) && "Twice.");"#
        );
        let mut scenario = calling(&source, &["ticket"; 300]);
        scenario.until = Ns::s(61);
        play(scenario).findings().join(" ")
    };
    assert!(findings(256).contains("Twice."), "{}", findings(256));
    assert_eq!(findings(1_000), "");
}

#[test]
fn a_program_may_ask_whether_it_has_a_promise() {
    for line in [
        "let pending = null; if (!pending) pending = work(); if (pending) note(1);",
        "let pending; if (pending ??= work()) note(1);",
        "const open = new Map([[1, work()]]); if (open.get(1)) [1, 2].filter((key) => open.get(key));",
        "[work(), null].filter(Boolean).find((promise) => promise);",
        "const start = (isIdle) => isIdle ? work() : null; if (start(true)) note(1);",
        "const done = (me && work()) || Promise.resolve();",
        "!async function () { if (await work()) note(1); }();",
    ] {
        assert_eq!(complaint(&format!("async function work() {{}} {line}")), "", "{line}");
    }
}

#[test]
fn a_label_tells_a_yes_from_a_no() {
    let source = r#"if (me !== "C") send("C", "Voted", { ok: me === "A", term: 2, last: 7, more: 9 });
        on("Voted", () => {});"#;
    let labels = run(source).unwrap().labels_of("Voted");
    assert_eq!(labels, [(A, "Voted 2 7 true".to_owned()), (B, "Voted 2 7 false".to_owned())]);
}
