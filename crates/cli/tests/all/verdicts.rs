//! The exit codes of `run`, `story` and `explore`.

use crate::common::{TempFile, lightcone, lightcone_reading};

/// It answers a write before the other servers have it.
const STORE: &str = r#"const values = {};
    onCall("put", (call, key, value) => { values[key] = value; send(peers, "Copy", { key, value }); reply(call); });
    onCall("get", (call, key) => reply(call, values[key] ?? null));
    on("Copy", ({ key, value }) => { values[key] = value; });"#;

fn store(name: &str, settings: &str) -> TempFile {
    TempFile::new(
        name,
        &format!("protocol({{ calls: [\"put x {{c}}00{{n}}\", \"get x\"], {settings} }});\n{STORE}"),
    )
}

#[test]
fn a_stale_read_fails_a_run_only_if_the_protocol_promises_better() {
    let moves = TempFile::new("stale.moves", "own\nput x 1 at A, reaching B\nget x at C\n");
    for command in ["run", "story"] {
        let run =
            |settings| lightcone(&[command, store("stale.js", settings).path(), "--moves", moves.path()]);
        // The second program does not promise to tolerate the lost message.
        for settings in [r#"promises: "linearizable""#, r#"promises: "linearizable", faults: []"#] {
            let said = run(settings);
            assert!(
                said.code == 1 && said.err.contains("linearizable: c1 read nothing"),
                "{settings}: {said:?}"
            );
        }
        assert_eq!(run("").code, 0);
    }
}

#[test]
fn a_demo_of_damage_that_was_never_promised_away_succeeds() {
    let code = |demo| lightcone_reading(demo, &["story", "-"]).code;
    assert_eq!(code(include_str!("../../../../web/demos/zab/2-fails-stale-read.moves")), 0);
    assert_eq!(code(include_str!("../../../../web/demos/percolator/rule-read-past-locks.moves")), 1);
}

#[test]
fn the_explorer_checks_a_promise_of_linearizability_unasked() {
    let broken = store("explored.js", r#"promises: "linearizable""#);
    for more in [&[][..], &["--por"]] {
        let said = lightcone(&[&["explore", broken.path()], more].concat());
        assert!(said.code == 1 && said.out.contains("violated: linearizable"), "{said:?}");
    }

    let alone = lightcone(&["explore", broken.path(), "--set", "servers=1"]);
    assert!(alone.code == 0 && alone.out.contains("never violated: no exception, linearizable"), "{alone:?}");
    assert_eq!(lightcone(&["explore", broken.path(), "--property", "no exception"]).code, 0);
}

#[test]
fn the_explorer_checks_that_proposals_agree() {
    let source = r#"protocol({ calls: ["propose {c}"], promises: "linearizable", clients: 2 });
        let decided = null;
        onCall("propose", (call, value) => { decided ??= value; reply(call, decided); });"#;
    let file = TempFile::new("proposals.js", source);
    let code = |servers| lightcone(&["explore", file.path(), "--set", servers]).code;
    assert_eq!([code("servers=1"), code("servers=2")], [0, 1]);
}

#[test]
fn the_explorer_names_the_promises_that_it_cannot_check() {
    let file = store("unchecked.js", r#"promises: ["sequential", "service"]"#);
    let said = lightcone(&["explore", file.path()]);
    assert!(said.code == 3 && said.out.contains("not checked: sequential, service"), "{said:?}");

    let judged =
        TempFile::new("judged.js", &(store("plain.js", "").content() + r#"judge("fresh", () => "stale");"#));
    let said = lightcone(&["explore", judged.path(), "--json"]);
    assert!(said.code == 3 && said.out.contains(r#""unchecked":["fresh"]"#), "{said:?}");
    assert_eq!(lightcone(&["explore", store("plain.js", "").path()]).code, 0);
}
