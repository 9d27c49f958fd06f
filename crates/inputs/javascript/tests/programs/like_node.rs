//! What the evaluator accepts means what it means in Node.js.

use std::io::Write;
use std::process::{Command, Stdio};

use lightcone_sim::scenario::Latency;
use lightcone_sim::{Ns, Scenario};
use lightcone_story::{A, Dice, open_with, seeds};
use lightcone_test_data::{needs_node, sample};
use serde_json::json;

use crate::stories::action;
use crate::{entry, scenario};

/// Each symbol, how many of its first forms contain no symbol, and its forms. `§N` is a number, `§S` a string, `§B` a
/// boolean, `§A` a fresh array of numbers, `§V` any value, and `§X` a statement. In programs that share, `§O` is an
/// object, `§P` a place that holds one, `§L` an array of them, and `§Y` a statement. In programs that wait, `§W` is a
/// number, `§Q` a promise, `§I` an instance, and `§Z` a statement.
const GRAMMAR: [(char, usize, &[&str]); 14] = [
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
            "Math.round(1.5 ** (§N % 9) * 1e6)",
            "Math.ceil(Math.log2(Math.abs(§N) + 1))",
            "`${§N}${'aB_b-A c'.slice(§N)}`.localeCompare(`${§N}${'Ab.B-a1C'.slice(§N)}`)",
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
    (
        'W',
        6,
        &[
            "(++n)",
            "mine",
            "(await ++n)",
            "(await later(n))",
            "(await later(mine))",
            "box.size",
            "(await §Q)",
            "(await §Q)",
            "(§W + §W)",
            "(§W % 2 ? §W : §W)",
            "(§W % 2 && §W)",
            "(§W, §W)",
            "(-§W)",
            "(n += §W)",
            "(mine = §W)",
            "(box.size += §W)",
            "(object[§W % 3] ??= §W)",
            "(object[§W % 3] = §W)",
            "Math.max(§W, ...list, §W)",
            "say([§W, ...set, §W]).length",
            "say(`${§W}:${§I}:${§W}`).length",
            "say({ a: §W, ...object, [§W]: §W }).a",
            "[§W, §W][§W & 1]",
            "list.push(§W)",
            "(object.missing?.f(§W) ?? §W)",
            "§I.add(§W)",
            "§I.size",
            "§I.add.call(§I, §W)",
            "§I.add.bind(box, §W)()",
            "§I.add.apply(§I, [§W])",
            "[§W].map(box.add, §I)[0]",
            "§I.constructor.made",
            "(Crate.made += §W)",
            "({ k: §W, f(x) { return (() => this.k + x)(); } }).f(§W)",
        ],
    ),
    (
        'Q',
        4,
        &[
            "later(++n)",
            "Promise.resolve(++n)",
            "box.slowly(1)",
            "shared",
            "later(§W)",
            "§I.slowly(§W)",
            "Promise.reject(new Late(§W))",
            "§Q.then((x) => say(x + 1))",
            "§Q.then(async () => §W, () => -1)",
            "§Q.then(() => later(5)).then()",
            "§Q.catch(tell)",
            "§Q.finally(() => say(\"finally\"))",
            "§Q.finally(async () => §Q)",
            "(async () => §Q)()",
            "(async function (mine) { §Z return mine; })(§W)",
            "new Promise((resolve, reject) => { resolve(shared); reject(1); throw 2; })",
            "new Promise((_, reject) => gates.push(() => reject(n)))",
            "Promise.resolve({ then(go) { go(say(n)); } })",
            "Promise.all([quiet(§Q), §W, §Q]).then((all) => say(all)[0])",
            "Promise.race([quiet(§Q), §Q])",
            "Promise.any([quiet(§Q), §Q])",
            "Promise.allSettled([quiet(§Q), §Q]).then((all) => say(all.map((one) => one.value ?? one.status)).length)",
        ],
    ),
    (
        'I',
        2,
        &[
            "box",
            "new Crate()",
            "new Box(§W)",
            "new Crate(§W, §W)",
            "new Plain(§W)",
            "Plain.of(§W)",
            "Object.freeze(new Box(§W))",
            "Object.assign(§I, { size: §W, extra: 1 })",
        ],
    ),
    (
        'Z',
        3,
        &[
            "say(await later(mine));",
            "say(await n++);",
            "set.delete([...set][0]);",
            "say(§W);",
            "say(§W);",
            "§Q.then(say, tell);",
            "box = §I;",
            "{ const it = §I; say([it, structuredClone(it).size, it instanceof Crate, \"add\" in it, \"\" + it]); }",
            "{ const { size, ...rest } = §I, b = §W; §Z say([size, rest, b]); }",
            "{ const get = () => late; gates.push(() => get); const late = §W; §Z say(get()); }",
            "[mine, object.a] = [§W, mine];",
            "{ const usual = §W, to = object, { c = usual } = { d: §W }; [to.a] = [§W]; say(c); }",
            "if (§W % 2) { §Z } else { §Z }",
            "if (§W % 5 === 0) return §W;",
            "if (§W % 3 === 0) throw new Late(§W);",
            "for (let i = §W & 1; i < (§W, 2); i += (§W, 1)) { gates.push(() => say(i)); §Z }",
            "{ const kept = §W; let i = 0; while (i++ < 2) { say(kept); §Z } }",
            "{ let i = 0; do { §Z } while ((§W, ++i < 2)); }",
            "for (const item of [§W, §W]) { §Z say(item); }",
            "for (const item of set) { say(item); §Z if (item % 2) set.delete(item); }",
            "for (const key in object) { §Z say(key); delete object.b; }",
            "for (const item of [1, 2, 3]) try { if (item === 1) continue; §Z break; } finally { §Z say(item); }",
            "switch (§W % 3) { case 0: §Z case 1: §Z break; default: §Z }",
            "try { §Z §Z } catch (error) { §Z tell(error); } finally { §Z }",
            "try { object.missing.deep; } finally { §Z }",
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

/// A promise of `later` is fulfilled in a later step, so whatever waits for it is frozen in between.
const WAITING: &str = r#"
    let n = 0;
    const list = [1], object = { a: 1, b: 2 }, set = new Set([1, 2, 3, 4]), gates = [];
    const say = (value) => (console.log(JSON.stringify([value]).slice(0, 300)), value);
    const tell = (error) => say(error instanceof Late ? [`${error}`, error.code()] : [error instanceof Error ? error.name : error]).length;
    const later = (value) => new Promise((resolve) => gates.push(() => resolve(value)));
    const quiet = (promise) => (promise.catch(() => {}), promise), shared = later(7);
    class Late extends Error {
      name = "Late";
      constructor(number) { super(`by ${number}`); this.number = number; }
      code() { return this.number + 1; }
    }
    class Box {
      static made = 0;
      static of(size) { return new this(size); }
      #size = ++Box.made;
      adds = 0
      constructor(size = 1) { this.#grow(size); }
      #grow(by) { return this.#size += by; }
      get size() { return this.#size; }
      set size(size) { this.#size = size % 100; }
      add(by) { this.#grow(by); return ++this.adds; }
      async slowly(by) { return this.add(await later(by)) + this.#size; }
      toString() { return `${this.constructor.name} ${this.size}`; }
    }
    class Crate extends Box {
      #size = this.size * 2;
      #twice = (x) => x * 2 + this.#size;
      static of(size) { return super.of(size + 1); }
      constructor(size, lid = 3) { super(size); this.lid = lid; }
      add(by) { return super.add(this.#twice(by)) + super.size; }
      async slowly(by) { return super.slowly(await by); }
    }
    class Plain extends Crate {}
    let box = new Box();
    every("open", 20, () => {
      gates.splice(0, 2).forEach((open) => open());
      (async () => { for (let job = 0; job < 6 && gates.length > 0; job++) say(await "job"); })();
    });"#;

fn waiting_program(dice: &mut Dice) -> String {
    let calls = [(); 3].map(|()| {
        let body = [(); 2].map(|()| expand('Z', 3, dice)).join("\n");
        format!("(async (mine) => {{\n{body}\n}})(2).then(say, tell);")
    });
    format!("{WAITING}\n{}", calls.join("\n"))
}

/// Reads a JSON list of programs, runs each as `under_lightcone` does, and prints what each has logged.
const UNDER_NODE: &str = r#"
    const [programs, lives] = JSON.parse(require("fs").readFileSync(0, "utf8"));
    const jobs = () => new Promise(setImmediate);
    async function live(source, lines, disks) {
        const timers = [], handlers = {}, messages = [];
        let asked = 0;
        const api = {
            me: "A",
            console: { log: (line) => lines.push(String(line)) },
            every: (name, period, handler) => timers.push([period, handler]),
            on: (kind, handler) => (handlers[kind] = handler),
            send: (to, kind, m) => messages.push([kind, structuredClone(m)]),
            durable: (first) => (disks[asked++] ??= first),
        };
        new Function(...Object.keys(api), `"use strict"; ${source}`)(...Object.values(api));
        await jobs();
        for (let ms = 1; ms < 450; ms++) {
            for (const [kind, m] of messages.splice(0)) await jobs(handlers[kind](m));
            for (const [period, handler] of timers) if (ms % period === 0) await jobs(handler());
        }
        return structuredClone(disks);
    }
    (async () => {
        const logs = [];
        process.on("unhandledRejection", (error) => logs.at(-1).push(`${error}`));
        for (const source of programs) {
            logs.push([]);
            try {
                for (let life = 0, disks = []; life < lives; life++) disks = await live(source, logs.at(-1), disks);
            } catch (error) {
                logs.at(-1).push(`${error}`);
            }
        }
        console.log(JSON.stringify(logs));
    })();"#;

pub(crate) fn node(script: &str, input: &str) -> String {
    let mut node = Command::new("node");
    let mut node = node.args(["-e", script]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    node.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    String::from_utf8(node.wait_with_output().unwrap().stdout).unwrap()
}

fn under_node(programs: &[String], lives: u64) -> Vec<Vec<String>> {
    serde_json::from_str(&node(UNDER_NODE, &json!([programs, lives]).to_string())).unwrap()
}

/// Returns the lines that server A logs, and the error that stopped it. A runs for 450 ms after each start.
pub(crate) fn under_lightcone(source: &str, lives: u64) -> (Vec<String>, Option<String>) {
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
fn sweep_random_programs_print_what_node_prints() {
    needs_node!();
    let mut dice = Dice::new(7);
    let programs: Vec<String> = sample(0..seeds(1_500)).map(|_| random_program(&mut dice)).collect();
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
#[ignore = "slow"]
fn slow_random_programs_that_share_print_what_node_prints_across_restarts() {
    let mut dice = Dice::new(11);
    let programs: Vec<String> = (0..seeds(80)).map(|_| sharing_program(&mut dice)).collect();
    for (source, expected) in programs.iter().zip(under_node(&programs, 3)) {
        assert_eq!(under_lightcone(source, 3), (expected, None), "{source}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_random_programs_with_classes_and_promises_print_what_node_prints() {
    let mut dice = Dice::new(13);
    let programs: Vec<String> = (0..seeds(200)).map(|_| waiting_program(&mut dice)).collect();
    for (source, expected) in programs.iter().zip(under_node(&programs, 1)) {
        assert_eq!(under_lightcone(source, 1), (expected, None), "{source}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_mutated_classes_are_refused_or_print_what_node_prints() {
    let whole = format!(
        "{WAITING} (async () => {{ box = Plain.of(2); box.size = await box.slowly(3); say([box, `${{box}}`]); throw new Late(1); }})().catch(tell);"
    );
    let pieces: Vec<&str> = whole
        .split_inclusive(|letter: char| !letter.is_alphanumeric())
        .filter(|&piece| piece != " ")
        .collect();
    let strays =
        ["", "", "\n", "async ", "await ", "static ", "get ", "set ", "this.", "super.", "#", "new "];

    let mut dice = Dice::new(17);
    let mut below = |bound: usize| dice.roll(bound as u64) as usize;
    let mutants = (0..seeds(1_000)).map(|_| {
        let mut mutant = pieces.clone();
        let index = below(pieces.len());
        let piece = [strays[below(strays.len())], pieces[below(pieces.len())]][below(2)];
        mutant.splice(index..index + below(2), [piece]);
        mutant.concat()
    });
    let started =
        mutants.filter(|source| *source != pieces.concat() && (entry().start)(scenario(source)).is_ok());
    let (programs, logs): (Vec<_>, Vec<_>) = started
        .filter_map(|source| match under_lightcone(&source, 1) {
            (lines, None) => Some((source, lines)),
            _ => None,
        })
        .unzip();

    assert!(programs.len() > 50, "only {} are accepted", programs.len());
    for ((source, lines), mut expected) in programs.iter().zip(logs).zip(under_node(&programs, 1)) {
        expected.retain(|line| line.starts_with('[') || line.contains("Error"));
        assert_eq!(lines, expected, "{source}");
    }
}

#[test]
fn a_message_keeps_its_shape_in_the_export_for_maelstrom() {
    needs_node!();
    let source = r#"#!/usr/bin/env node
        const entry = {};
        entry.all = new Set([entry]);
        send(new Set(servers), "Here", [entry, entry]);
        on("Here", ([a, b]) => send(me, a === b && a.all.has(b) && a !== entry ? "Same" : "Other"));
        on("Same", () => {});"#;
    assert_eq!(crate::complaint(source), "");

    let export = lightcone_javascript::for_maelstrom(source);
    let init = json!({ "src": "c1", "body": { "type": "init", "node_id": "n1", "node_ids": ["n1"] } });
    let sent = node(&export, &format!("{init}\n"));
    let answered = node(&export, &format!("{init}\n{}\n", sent.lines().next().unwrap()));
    assert!(answered.contains("\"Same\""), "{answered}");
}

#[test]
fn a_number_has_the_digits_of_node_in_every_radix() {
    needs_node!();
    let source = r#"const numbers = [0, -0, 255, -0.5, 0.1, 1 / 3, 1 - 2 ** -53, 2 ** 53 + 2, 1e21, 1e-9, -Infinity];
        for (let n = 1; n < 20; n++) numbers.push(n * 0.6180339887498949 % 1);
        let radix = 1;
        every("next", 100, () => {
          for (let count = 0; count < 9 && radix < 36; count++) {
            radix++;
            const texts = numbers.map((number) => number.toString(radix));
            for (let first = 0; first < 30; first += 10) console.log(JSON.stringify(texts.slice(first, first + 10)));
            console.log(JSON.stringify([texts[5].substr(2, 9), texts[5].substr(-3), texts[5].substr(1, -1)]));
          }
        });"#;
    let (lines, error) = under_lightcone(source, 1);
    assert_eq!(error, None);
    assert_eq!(lines.len(), 4 * 35);
    assert_eq!(lines, under_node(&[source.to_owned()], 1)[0]);
}
