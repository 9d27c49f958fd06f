//! What the evaluator accepts means what it means in Node.js.

use std::io::Write;
use std::process::{Command, Stdio};

use lightcone_sim::scenario::{Latency, Scenario};
use lightcone_sim::time::Ns;
use lightcone_story::{A, Dice, open_with, seeds};
use serde_json::json;

use crate::stories::action;
use crate::{entry, scenario};

/// Each symbol, how many of its first forms contain no symbol, and its forms. `§N` is a number, `§S` a string, `§B` a
/// boolean, `§A` a fresh array of numbers, `§V` any value, and `§X` a statement. In programs that share, `§O` is an
/// object, `§P` a place that holds one, `§L` an array of them, and `§Y` a statement.
const GRAMMAR: [(char, usize, &[&str]); 10] = [
    (
        'N',
        12,
        &[
            "0",
            "1",
            "2",
            "3",
            "7",
            "(-2)",
            "2.5",
            "0x1f",
            "n",
            "list.length",
            "set.size",
            "s.length",
            "(§N + §N)",
            "§N * §N",
            "(§N - §N - §N)",
            "(§N / 4)",
            "(§N % 3)",
            "(§N | §N)",
            "(§N ^ §N & §N)",
            "(§N << §N)",
            "(§N >> 1)",
            "(§N >>> §N)",
            "(~§N)",
            "(- §N)",
            "(§B ? §N : §N)",
            "(§N || §N)",
            "(§N && §N)",
            "(2 ** 3)",
            "Math.max(§N, ...§A)",
            "Math.min(§N, §N)",
            "Math.round(§N)",
            "Math.floor(§N)",
            "Math.abs(§N)",
            "Math.sign(§N)",
            "(§A[§N] ?? §N)",
            "(§A.at(§N) ?? 5)",
            "(object[§S] ?? §N)",
            "(map.get(§N) ?? §N)",
            "§A.indexOf(§N)",
            "§S.indexOf(§S)",
            "§A.reduce((sum, n) => sum + §N, §N)",
            "§A.findIndex((n) => §B)",
            "(list.pop() ?? 0)",
            "(list.shift() ?? 0)",
            "list.push(§N)",
            "(n++)",
            "(--n)",
            "(n += §N)",
            "(n = §N)",
            "(§N, §N)",
            "((n = 1, m = §N) => §N + m)(§N)",
            "(({ a: m = §N, ...rest }) => m + Object.keys(rest).length)({ ...object })",
            "(([n = 4, , m = 1]) => n * m)(§A)",
            "Number(String(§N))",
            "parseInt(`${Math.trunc(§N)}px`)",
            "(object.missing?.deep.deeper ?? §N)",
            "(§A.findLast((n) => §B) ?? 9)",
        ],
    ),
    (
        'S',
        8,
        &[
            "\"a\"",
            "'b'",
            "\"10\"",
            "\"2\"",
            "\"\"",
            "\"x y,z\"",
            "\"é\\n\\u0041\"",
            "s",
            "(§S + §S)",
            "(§S + §N)",
            "(§N + §S)",
            "`${§V}:${§N}`",
            "String(§V)",
            "(typeof §V)",
            "§A.join(§S)",
            "§S.slice(§N)",
            "§S.slice(§N, §N)",
            "§S.substring(§N, §N)",
            "§S.toUpperCase()",
            "§S.trim()",
            "§S.padStart(5, §S)",
            "§S.split(§S).join(\"|\")",
            "§S.replace(§S, §S)",
            "§S.replaceAll(\"a\", §S)",
            "(§S[§N] ?? \"-\")",
            "(§N).toFixed(1)",
            "JSON.stringify(§V ?? null)",
            "Object.keys(object).join()",
            "[...§S].reverse().join(\"\")",
            "(§S || §S)",
        ],
    ),
    (
        'B',
        3,
        &[
            "true",
            "false",
            "(n > 1)",
            "(§N < §N)",
            "(§N >= §N)",
            "(§S < §S)",
            "(§V === §V)",
            "(§N !== §N)",
            "(§V == null)",
            "(§N == §N)",
            "!§V",
            "(§B && §B || §B)",
            "set.has(§N)",
            "set.delete(§N)",
            "map.has(§N)",
            "(§S in object)",
            "§A.includes(§N)",
            "§A.some((n) => §B)",
            "§A.every((n) => §B)",
            "§S.startsWith(§S)",
            "Array.isArray(§V)",
            "Number.isInteger(§N)",
            "(delete object[§S])",
        ],
    ),
    (
        'A',
        6,
        &[
            "[]",
            "[3, 1, 10, 2]",
            "[...list]",
            "[...set]",
            "[...map.keys()]",
            "Object.values(object)",
            "[§N, §N]",
            "[...§A, §N]",
            "§A.map((n, i) => §N + i)",
            "§A.filter((n) => §B)",
            "§A.slice(§N, §N)",
            "§A.concat(§A, §N)",
            "§A.sort()",
            "§A.sort((a, b) => b - a)",
            "§A.reverse()",
            "list.splice(§N, §N, §N)",
            "§A.flatMap((n) => [n, §N])",
            "[§A, [§A]].flat(2)",
            "Array.from({ length: 3 }, (_, n) => §N)",
            "new Array(2).fill(§N)",
            "[...new Set(§A)]",
            "JSON.parse(JSON.stringify(§A))",
            "structuredClone(§A)",
        ],
    ),
    ('V', 2, &["null", "undefined", "(§N)", "§S", "§B", "§A", "({ b: §V, 2: §V, [§S]: §V })", "[§V, §V]"]),
    (
        'X',
        2,
        &[
            "n++\n",
            "list.push(n);",
            "n = §N;",
            "s = §S.slice(0, 9)\n",
            "list = §A.slice(0, 9);",
            "object[§S] = §N;",
            "object[§N] ??= §N;",
            "set.add(§N);",
            "map.set(§N, §N);",
            "map.delete(§N);",
            "say(§V);",
            "say(§V);",
            "say(§S);",
            "say(§N);",
            "if (§B) { §X } else { §X }",
            "if (§B) say(§N)\nelse say(§S)\n",
            "for (const item of §A) { n = item; if (§B) continue; §X if (§B) break; }",
            "for (const key in object) say(key);",
            "for (const n of set) { if (n % 2) set.delete(n + 1); else if (n > 0 && n < 5) set.add(n + 3); say(n); }",
            "for (const [key, value] of map) { say(key + value); map.delete(§N); }",
            "{ const later = []; for (let i = 0; i < 3; i++) later.push(() => i + §N); say(later.map((f) => f())); }",
            "{ const later = []; for (var v = 0; v < 2; v++) later.push(() => v); say(later.map((f) => f())); }",
            "{ let turn = 0; do { §X } while (++turn < 2); }",
            "{ let n = 5; §X say(n); }",
            "switch (§N) { case 0: say(0); case 1: { §X } break; default: say(\"other\"); case 2: say(2); }",
            "try { §X if (§B) throw new Error(§S); } catch (error) { say(error.message); } finally { §X }",
            "try { object.missing.deep; } catch (error) { say(error.name); }",
            "say((() => { try { return §N; } finally { §X } })());",
            "[n, object.a] = [§N, n];",
            "{ say(twice(§N)); function twice(n) { return n * 2; } }",
            "{ const same = list; same.push(§N); say(list); }",
            "list.length = Math.min(list.length, 2);",
            "list.forEach((n, i) => { if (i === 0) list.pop(); say(n); });",
        ],
    ),
    ('P', 6, &["a", "b", "disk.top", "server.spare.top", "part.next", "log[n % 36]", "§O.next", "§O.other"]),
    ('L', 3, &["list", "log", "disk.log", "(§O.all ??= [])"]),
    (
        'O',
        5,
        &[
            "a",
            "b",
            "disk.top",
            "part",
            "make()",
            "(§P ?? make())",
            "(§P ?? b)",
            "(§L.at(-1) ?? a)",
            "(§L[0] ?? a)",
            "(list.shift() ?? b)",
            "(map.get(§O) ?? a)",
            "([...map.keys()].at(-1) ?? b)",
            "([...disk.set][0] ?? a)",
            "({ ...§O })",
            "({ n: ++n, next: §O })",
            "structuredClone(§O)",
            "(hooks.at(-1)?.() ?? a)",
            "(hooks.shift()?.() ?? b)",
            "server.spare",
        ],
    ),
    (
        'Y',
        1,
        &[
            "n++;",
            "§P = §O;",
            "§P = §O;",
            "§P = make();",
            "§O.n += 100;",
            "§O.n = ++n;",
            "delete §O.next;",
            "§L.push(§O);",
            "§L.unshift(§O);",
            "§L.reverse();",
            "§L.splice(1, 1, §O);",
            "list = §L.slice(-2);",
            "log.fill(§O, 30, 34);",
            "disk.log = [...log];",
            "map.set(§O, §O);",
            "map.delete(§O);",
            "map.forEach((value, key) => key.n++);",
            "disk.set.add(§O);",
            "say(disk.set.delete(§O));",
            "say(§O === §O);",
            "say(§O.n);",
            "say(§L.indexOf(§O));",
            "say(map.has(§O));",
            "{ let kept = §O; hooks.push(() => (kept = kept.next ?? make()), () => kept); }",
            "{ const kept = §O; hooks.push(() => (kept.n++, kept), () => kept); }",
            "hooks.push(hooks[0] ?? (() => a)); say(hooks.lastIndexOf(hooks[0]));",
            "send(me, \"Ignored\", §O); §Y",
            "if (++n % 3 === 0) { §Y §Y }",
        ],
    ),
];

fn expand(symbol: char, depth: u32, dice: &mut Dice) -> String {
    let &(_, leaves, forms) = GRAMMAR.iter().find(|rule| rule.0 == symbol).unwrap();
    let mut pieces =
        forms[dice.roll(if depth == 0 { leaves } else { forms.len() } as u64) as usize].split('§');
    let first = pieces.next().unwrap().to_owned();
    pieces.fold(first, |text, piece| {
        text + &expand(piece.chars().next().unwrap(), depth - 1, dice) + &piece[1..]
    })
}

/// A program whose timer changes and prints its variables.
fn random_program(dice: &mut Dice) -> String {
    let statements: Vec<String> = (0..4).map(|_| expand('X', 3, dice)).collect();
    format!(
        "let n = 1, s = \"abc\", list = [1, 2]; const object = {{ b: 1, 3: 2 }}, set = new Set([2]), map = new Map([[1, 2]]);
        const say = (value) => console.log(JSON.stringify([value]).slice(0, 300));
        every(\"step\", 100, () => {{\n{}\nsay([n, s, list, object, [...set], [...map]]); }});",
        statements.join("\n")
    )
}

/// Only the timer `print` reads all objects, so that the other handlers leave parts of the memory untouched.
const SHARING: &str = r#"
    let n = 0;
    const make = () => ({ n: ++n }), say = (value) => console.log(JSON.stringify([value]));
    let a = make(), b = make(), list = [];
    const disk = durable({ top: make(), part: make(), log: Array.from({ length: 36 }, make), set: new Set() });
    const server = { spare: durable(make()) }, { log, part } = disk, map = new Map(), hooks = [];
    on("Ignored", () => {});
    every("print", 215, () => {
      const numbers = new Map([[[a, b, list, disk, server, log, part, map], 0]]);
      const number = (v) => typeof v === "number" ? -v : numbers.get(v) ?? numbers.set(v, numbers.size).size - 1;
      let sum = 0;
      for (const v of numbers.keys()) {
        const parts = v instanceof Map ? [...v].flat() : v instanceof Set ? v : Object.values(v);
        for (const part of parts) sum = (sum * 31 + number(part)) | 0;
      }
      say([numbers.size, sum]);
    });"#;

fn sharing_program(dice: &mut Dice) -> String {
    let [top, first, second, third] = [(); 4].map(|()| [(); 3].map(|()| expand('Y', 3, dice)).join("\n"));
    let [one, other] = [(); 2].map(|()| expand('O', 2, dice));
    format!(
        r#"{SHARING} {top}
        every("first", 100, () => {{ {first} }});
        every("second", 130, () => {{ send(me, "Pair", [{one}, {other}]); {second} }});
        on("Pair", (m) => {{ say(m[0] === m[1]); b = m[0]; {third} }});"#
    )
}

/// Reads a JSON list of programs, runs each as `under_lightcone` does, and prints what each has logged.
const UNDER_NODE: &str = r#"
    const [programs, lives] = JSON.parse(require("fs").readFileSync(0, "utf8"));
    function live(source, lines, disks) {
        const timers = [], handlers = {}, messages = [];
        let asked = 0;
        const api = {
            me: "A",
            console: { log: (line) => lines.push(line) },
            every: (name, period, handler) => timers.push([period, handler]),
            on: (kind, handler) => (handlers[kind] = handler),
            send: (to, kind, m) => messages.push([kind, structuredClone(m)]),
            durable: (first) => (disks[asked++] ??= first),
        };
        new Function(...Object.keys(api), `"use strict"; ${source}`)(...Object.values(api));
        for (let ms = 1; ms < 450; ms++) {
            for (const [kind, m] of messages.splice(0)) handlers[kind](m);
            for (const [period, handler] of timers) if (ms % period === 0) handler();
        }
        return structuredClone(disks);
    }
    const logs = programs.map((source) => {
        const lines = [];
        try {
            for (let life = 0, disks = []; life < lives; life++) disks = live(source, lines, disks);
        } catch (error) {
            lines.push(`${error}`);
        }
        return lines;
    });
    console.log(JSON.stringify(logs));"#;

fn node(script: &str, input: &str) -> String {
    let mut node = Command::new("node");
    let mut node = node.args(["-e", script]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    node.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    String::from_utf8(node.wait_with_output().unwrap().stdout).unwrap()
}

fn under_node(programs: &[String], lives: u64) -> Vec<Vec<String>> {
    serde_json::from_str(&node(UNDER_NODE, &json!([programs, lives]).to_string())).unwrap()
}

/// Returns the lines that server A logs, and the error that stopped it. A runs for 450 ms after each start.
fn under_lightcone(source: &str, lives: u64) -> (Vec<String>, Option<String>) {
    let mut scenario = Scenario { nodes: 1, until: Ns::ms(500 * lives - 50), ..scenario(source) };
    scenario.network.latency = Latency::Constant(Ns::ms(1));
    for life in 1..lives {
        scenario.push(Ns::ms(500 * life - 50), action(json!({ "do": "crash", "node": "A" })));
        scenario.push(Ns::ms(500 * life), action(json!({ "do": "recover", "node": "A" })));
    }

    let story = open_with(&entry(), scenario).unwrap_or_else(|why| panic!("{why}\n{source}"));
    let session = story.session();
    let events = session.trace().order().iter().filter(|event| event.node == A);
    let notes = events.flat_map(|&event| session.explain(event).unwrap().notes);
    (
        notes.filter(|note| note.starts_with('[')).collect(),
        story.findings().first().map(|&text| text.to_owned()),
    )
}

#[test]
fn random_programs_print_what_node_prints() {
    let mut dice = Dice::new(7);
    let programs: Vec<String> = (0..seeds(1_500)).map(|_| random_program(&mut dice)).collect();
    let mut refused = Vec::new();
    for (source, expected) in programs.iter().zip(under_node(&programs, 1)) {
        let (lines, error) = under_lightcone(source, 1);
        let compared = if error.is_some() { lines.len().min(expected.len()) } else { expected.len() };
        assert_eq!(lines, expected[..compared], "{source}");
        refused.extend(error);
    }
    assert!(refused.len() * 10 < programs.len(), "{} are refused: {:#?}", refused.len(), &refused[..20]);
}

#[test]
fn random_programs_that_share_print_what_node_prints_across_restarts() {
    let mut dice = Dice::new(11);
    let programs: Vec<String> = (0..seeds(80)).map(|_| sharing_program(&mut dice)).collect();
    for (source, expected) in programs.iter().zip(under_node(&programs, 3)) {
        assert_eq!(under_lightcone(source, 3), (expected, None), "{source}");
    }
}

#[test]
fn a_message_keeps_its_shape_in_the_export_for_maelstrom() {
    let source = r#"#!/usr/bin/env node
        const entry = {};
        entry.all = new Set([entry]);
        send(new Set(servers), "Here", [entry, entry]);
        on("Here", ([a, b]) => send(me, a === b && a.all.has(b) && a !== entry ? "Same" : "Other"));
        on("Same", () => {});"#;
    assert_eq!(crate::complaint(source), "");

    let export = lightcone_own::for_maelstrom(source);
    let init = json!({ "src": "c1", "body": { "type": "init", "node_id": "n1", "node_ids": ["n1"] } });
    let sent = node(&export, &format!("{init}\n"));
    let answered = node(&export, &format!("{init}\n{}\n", sent.lines().next().unwrap()));
    assert!(answered.contains("\"Same\""), "{answered}");
}
