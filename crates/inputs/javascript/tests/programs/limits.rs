//! A stranger's program cannot hang the simulator, or exhaust its memory or stack.

use std::fs;

use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use lightcone_sim::session::Progress;
use lightcone_story::{A, Dice, seeds};
use lightcone_test_data::{is_sample, sample};

use crate::classes::ELECTION;
use crate::{ABD, ABD_AWAIT, BROADCAST, PAXOS, START, complaint, entry, scenario};

/// The places in which a program's code can run. `#` stands for the code.
const PLACES: [&str; 8] = [
    "(async () => { try { await sleep(1); # } catch {} })().catch(() => {});",
    "class A { constructor() { # } } setTimeout(() => new A());",
    "#",
    "try { # } catch {} finally {}",
    "every(\"tick\", 10, () => { # });",
    "invariant(\"fine\", () => { #; return true; });",
    "picture(\"mine\", () => { #; return 1; });",
    "role(() => { #; return \"node\"; });",
];

fn is_stopped_everywhere(code: &str) {
    for place in PLACES {
        let text = complaint(&place.replace('#', code));
        assert!(text.contains("line 1"), "{code} in {place}: {text}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_runaways_are_stopped_wherever_they_stand() {
    for code in [
        "for (;;) {}",
        "const f = () => [1].map(f); f();",
        "let s = \"x\"; while (true) s += s;",
        "let a = [1]; while (true) a = a.concat(a);",
        "let a = [1]; for (let i = 0; i < 40; i++) a = [a, a]; JSON.stringify(a);",
        "let a = [1]; for (let i = 0; i < 40; i++) a = [a, a]; a.flat(50);",
        "let a = []; a.push(a); `${a}`.length; JSON.stringify(a);",
        "const a = []; a.length = 4e9;",
        "const a = []; a[1e9] = 1;",
        "Array.from({ length: 1e9 });",
        "\"x\".padStart(1e9);",
        "const s = new Set([0]); for (const n of s) s.add(n + 1);",
    ] {
        is_stopped_everywhere(code);
    }
}

#[test]
#[ignore = "slow"]
fn slow_endless_jobs_and_methods_are_stopped_within_a_small_stack() {
    let stops_all = || {
        for code in [
            "(async () => { for (;;) await 1; })();",
            "const f = () => Promise.resolve().then(f); f();",
            "const f = async () => { await f(); }; f();",
            "const f = () => new Promise(f); f();",
            "const o = { then(go) { go(o); } }; Promise.resolve(o);",
            "for (;;) setTimeout(() => {}, 1);",
            "for (;;) rpc(me, 'Hi');",
            "const f = async () => { await sleep(1e6); }; setInterval(() => { for (let i = 0; i < 200; i++) f(); }, 1);",
            "class A { a = new A(); } new A();",
            "class A { get a() { return this.a; } } new A().a;",
            "class A { set a(a) { this.a = a; } } new A().a = 1;",
            "class A { toString() { return `${this}`; } } String(new A());",
            "class A { constructor() { new C(); } } class B extends A {} class C extends B {} new C();",
            "let f = () => 1; for (let i = 0; i < 2000; i++) f = f.bind(null); f();",
            "const f = () => f.call(null); f();",
            "const f = () => ({ a: f() }); f();",
        ] {
            let text = complaint(&format!("protocol({{ servers: 1 }}); {code}"));
            assert!(
                text.contains("line 1") && (text.contains("operations") || text.contains("deep")),
                "{code}: {text}"
            );
        }
    };
    std::thread::Builder::new().stack_size(1 << 20).spawn(stops_all).unwrap().join().unwrap();
}

#[test]
fn the_collected_runaways_are_stopped() {
    let folder = lightcone_test_data::input("programs");
    let files = fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    let runaways: Vec<_> =
        files.filter(|path| path.file_name().unwrap().to_string_lossy().starts_with("runaway-")).collect();
    assert_eq!(runaways.len(), 8);
    for path in runaways {
        let text = complaint(&fs::read_to_string(&path).unwrap());
        // These two only look endless: they have a few objects, which are reached in many ways.
        let is_small = path.ends_with("runaway-cycle.js") || path.ends_with("runaway-shared-tree.js");
        assert!(
            if is_small { text.is_empty() } else { text.contains("line 1") },
            "{}: {text}",
            path.display()
        );
    }
}

#[test]
fn deep_nesting_is_refused() {
    for opening in [
        "(",
        "[",
        "{",
        "!",
        "x => ",
        "`${",
        "if (1) ",
        "a ? b : ",
        "f(",
        "a = ",
        "2 ** ",
        "new ",
        "new (",
        "async x => ",
        "let [",
    ] {
        let text = complaint(&opening.repeat(5_000));
        assert!(text.contains("line 1"), "{opening}: {text}");
    }
    assert!(complaint("JSON.parse(\"[\".repeat(5000));").contains("line 1"));
    for chain in [" + 1", ".a", "()", "[0]", " && 1", "?.a", ", 1"] {
        // A long chain may run or be refused, but reading, running and freeing it must not overflow the stack.
        let text = complaint(&format!("const a = 1; note(a{});", chain.repeat(10_000)));
        assert!(text.is_empty() || text.contains("line 1"), "{chain}: {text}");
    }
}

#[test]
fn a_slow_handler_counts_as_many_events() {
    let source = "every(\"tick\", 1, () => { for (let i = 0; i < 5000; i++); });";
    let mut run = (entry().start)(scenario(source)).unwrap();
    assert_eq!(run.run_until(Ns::s(3), 10_000), Progress::More);
    assert!(run.trace().order().len() < 200, "{} events", run.trace().order().len());
}

#[test]
fn sweep_mutated_programs_run_or_are_refused() {
    let is_word = |letter: char| letter.is_alphanumeric();
    let programs = [ABD, ABD_AWAIT, ELECTION, BROADCAST, PAXOS, START]
        .map(|text| text.split_inclusive(|letter| !is_word(letter)).collect::<Vec<_>>());
    let strays = [
        "`", "\"", "\\", "/*", "é", "😀", "\0", "1e999 ", "-1 ", "null ", "...", "0.5 ", "[] ", "me ",
        "await ", "async ", "this.", "super", "#", "static ", "\n",
    ];
    let (mut dice, mut started) = (Dice::new(55), 0);
    let mut below = |bound: usize| dice.roll(bound as u64) as usize;
    for _ in sample(0..seeds(3_000)) {
        let mut pieces = programs[below(programs.len())].clone();
        for _ in 0..=below(2) {
            let (index, other) = (below(pieces.len()), pieces[below(pieces.len())]);
            match below(4) {
                0 => drop(pieces.remove(index)),
                1 => pieces.insert(index, other),
                2 => pieces[index] = other,
                _ => pieces[index] = strays[below(strays.len())],
            }
        }
        let source = pieces.concat();
        assert!(!lightcone_javascript::styles(&source).is_empty());
        let Ok(mut run) = (entry().start)(scenario(&source)) else { continue };
        run.run_until(Ns::s(1), 300);
        let end = Key::end_of(run.trace().reached());
        assert!(run.node(A, end).is_some() && run.simulation().pictures(A, end).len() <= 2, "{source}");
        started += 1;
    }
    assert!(is_sample() || started > 200, "only {started} programs have started");
}
