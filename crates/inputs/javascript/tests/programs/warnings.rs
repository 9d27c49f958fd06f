//! Warnings about a program's text.

use std::fs;
use std::path::Path;

use lightcone_javascript::{syntax_error, warnings};

fn warned(source: &str, rules: &str) -> Vec<String> {
    assert_eq!(syntax_error(source), None, "{source}");
    warnings(source, rules)
        .iter()
        .map(|found| format!("{}:{} {}", found.line, found.column, found.text))
        .collect()
}

#[test]
fn a_misspelt_field_is_named_with_its_place_and_the_near_name() {
    let text = "the field `prevterm` is read, but never written (did you mean `prevTerm`?)";
    for (handler, column) in [
        ("(m) => m.prevterm", 10),
        ("(m) => m?.['prevterm']", 12),
        ("({ prevterm }) => 1", 4),
        ("(m) => { const { prevterm: term } = m; }", 18),
        ("(m) => '🙂' + m.prevterm", 17),
    ] {
        let source = format!("send(peers, 'Append', {{ prevTerm: 1 }}); on('Append',\r\n{handler});");
        assert_eq!(warned(&source, ""), [format!("2:{column} {text}")]);
    }
}

#[test]
fn neither_a_variable_nor_the_library_writes_a_field() {
    let source = "let need = 1; onRequest('Ask',\n(m) => m.need);";
    assert_eq!(warned(source, ""), ["2:10 the field `need` is read, but never written"]);
}

#[test]
fn a_message_needs_a_handler_of_its_own_sort() {
    assert_eq!(
        warned("on('Vote', () => {});\nsend(peers, me ? 'Vote' : 'vote');\nrpc('B', 'Vote');", ""),
        [
            "2:27 \"vote\" is sent, but the program has no `on(\"vote\", …)` (did you mean `Vote`?)",
            "3:10 \"Vote\" is sent, but the program has no `onRequest(\"Vote\", …)`",
        ]
    );
}

#[test]
fn doubt_gives_no_warning() {
    for source in [
        "const a = {}; a.one = 1; [a.two] = [2]; a.three ??= 3; note(a.one, a.two, a.three, Math.max);",
        "const a = {}; a['x' + 1] = 1; note(a.x1);",
        "const { limit = 3 } = {};",
        "note(Object.fromEntries(servers.map((name) => [name, 0])).B);",
        "class Log { first; #all = []; get last() { return this.#all.at(-1) ?? this.first; } } note(new Log().last);",
        "let term = 0; invariant('low', (nodes) => nodes.every((node) => node.up && node.term < 9));",
        "Promise.allSettled([]).then(([first]) => first.status);",
        "for (const kind of ['Yes', 'No']) on(kind, () => {}); send(peers, 'Yes');",
        "const handle = on; handle('Yes', () => {}); send(peers, 'Yes');",
        "function send() {} send(peers, 'Yes');",
    ] {
        assert_eq!(warned(source, ""), [""; 0], "{source}");
    }
}

#[test]
fn the_calls_of_an_exercise_may_bring_a_key() {
    let source = "onCall('put', (call, key) => reply(call, { [key]: 1 }.stock));";
    assert_eq!(warned(source, "").len(), 1);
    assert_eq!(warned(source, "protocol({ calls: ['put stock'] });"), [""; 0]);
}

#[test]
fn a_syntax_error_covers_its_line() {
    let error = syntax_error("let a;\n  sned(a.b);\n").unwrap();
    assert_eq!((error.line, error.column, error.length), (2, 3, 10));
    assert_eq!(error.text, "`sned` is not declared (did you mean `send`?)");
}

#[test]
fn no_shipped_program_has_a_warning() {
    for source in [crate::ABD, crate::ABD_AWAIT, crate::BROADCAST, crate::PAXOS, crate::START] {
        assert_eq!(warned(source, ""), [""; 0]);
    }

    let mut exercises = 0;
    for entry in
        fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../course/exercises/programs")).unwrap()
    {
        let folder = entry.unwrap().path();
        let Ok(rules) = fs::read_to_string(folder.join("rules.js")) else { continue };
        let start = fs::read_to_string(folder.join("start.js")).unwrap();
        let solution = fs::read_to_string(folder.join("solution.js")).unwrap();

        // The rules read the fields of the solution's replies.
        for (source, other) in [(&start, &rules), (&solution, &rules), (&rules, &solution)] {
            assert_eq!(warned(source, other), [""; 0], "{}", folder.display());
        }
        exercises += 1;
    }
    assert!(exercises >= 9, "{exercises}");
}
