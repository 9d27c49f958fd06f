//! From a program's failure to its first sign.

use lightcone_exercises::program::{Cause, Check, Failed, Outcome, Problem};
use lightcone_protocols::find;
use lightcone_sim::Ns;

const TASK: &str = r#"title = "A log"
lab = ""
task = []
hints = []

[[case]]
name = "A late read"
answers = ["1"]
[case.scenario]
network.latency = { constant = "10ms" }
script = [{ at = "900ms", do = "op", client = "c1", op = "count", node = "A" }]
"#;

/// Commits an entry at 100 ms, loses it at 200 ms, and answers wrongly at 910 ms.
const FORGETFUL: &str = r#"let log = [{ term: 1, value: "x" }], committed = 0;
    setTimer("commit", 100); onTimer("commit", () => { committed = 1; });
    setTimer("forget", 200); onTimer("forget", () => { log.pop(); });
    onCall("count", (call) => reply(call, log.length));"#;

fn failed(source: &str) -> Failed {
    let problem = Problem::read("log", [TASK, "protocol({});", "", ""]).unwrap();
    match Check::new(&problem, source, find("own").unwrap(), 1, 0).finish() {
        Outcome::Failed(failed) => *failed,
        Outcome::Passed(sentence) => panic!("{sentence}"),
    }
}

#[test]
fn a_failure_is_located_by_whatever_the_program_reports() {
    let answer = "A answers c1's “count” with “0”.";
    for (report, first_ms, symptom_ms, words) in [
        ("", 910, 920, answer),
        ("reportApplied(() => log.slice(0, committed));", 200, 200, "shrinks from 1 to 0"),
        (r#"invariant("kept", (nodes) => nodes[0].log.length > 0);"#, 200, 920, "“kept” is false"),
        (r#"agree("one size", () => log.length);"#, 200, 920, "“one size” breaks"),
        (r#"picture("log", () => ({ log, committed }));"#, 200, 920, "loses its committed entry 1"),
        (r#"picture("queue", () => log);"#, 910, 920, answer),
        (r#"invariant("never", () => false);"#, 910, 920, answer),
        (r#"invariant("typo", ([a]) => a.committed === 0 || a.lug.length > 0);"#, 910, 920, answer),
    ] {
        let Cause { key, symptom, sentence, .. } = failed(&format!("{FORGETFUL}{report}")).cause.unwrap();
        assert_eq!((key.at, symptom.at), (Ns::ms(first_ms), Ns::ms(symptom_ms)), "{report}");
        assert!(sentence.contains(words), "{report}: {sentence}");
    }
}

#[test]
fn a_picture_shows_an_overwritten_entry() {
    let source = FORGETFUL.replace("log.pop()", r#"log.unshift({ term: 2, value: "y" })"#);
    let cause = failed(&format!(r#"{source} picture("log", () => ({{ log, committed }}));"#)).cause.unwrap();
    assert!(cause.sentence.contains("“y” as committed entry 1"), "{}", cause.sentence);
}

#[test]
fn silence_has_no_known_cause() {
    assert_eq!(failed(r#"onCall("count", () => {});"#).cause, None);
}

#[test]
fn the_opened_run_watches_the_students_invariants() {
    let (scenario, _) = failed(&format!(r#"{FORGETFUL} invariant("mine", () => true);"#)).run.unwrap();
    assert!((find("own").unwrap().start)(scenario).unwrap().simulation().monitors().contains(&"mine"));
}
