use crate::common::{TempFile, lightcone, lightcone_reading, printed};

const LOG: &str = "a note\nmary {\"mary\": 1}\nasks\nbob {\"bob\": 1, \"mary\": 1}\nhears\nmary {\"mary\": 2, \"bob\": 1}\nis told\n";

#[test]
fn a_log_is_run_drawn_and_exported_like_a_scenario() {
    let file = TempFile::new("talk.log", LOG);
    let lines = printed(&["run", file.path()]);
    assert_eq!(lines.lines().count(), 3, "{lines}");
    assert!(lines.starts_with("1  mary  asks\n2  bob   hears "), "its hosts, and no times: {lines}");
    assert!(lines.contains("is told") && lines.contains("heard from bob"), "{lines}");
    let picture = printed(&["draw", file.path(), "-o", "-"]);
    assert!(picture.contains("mary") && picture.contains("is told"), "{picture}");
    // The export preserves host names and causality.
    let log = printed(&["export", file.path(), "--format", "shiviz"]);
    assert!(log.contains("\nmary {\"mary\": 1}\nasks\n") && !log.contains(" at "), "{log}");
    assert_eq!(lightcone_reading(&log, &["run", "-"]).out, lines);
    let link = printed(&["link", file.path()]);
    assert_eq!(printed(&["hash", link.trim()]), printed(&["hash", file.path()]));
}

#[test]
fn a_file_from_windows_is_read_like_any_other() {
    let file = TempFile::new("windows.log", &format!("\u{feff}{}", LOG.replace('\n', "\r\n")));
    assert_eq!(printed(&["run", file.path()]), lightcone_reading(LOG, &["run", "-"]).out);
}

#[test]
fn two_hosts_never_become_one() {
    let log =
        "(?<host>[^{]*) (?<clock>{.*})\\n(?<event>.*)\n\na b {\"a b\": 1}\nfirst\na_b {\"a_b\": 1}\nsecond\n";
    let again = lightcone_reading(log, &["export", "-", "--format", "shiviz"]).out;
    assert!(again.contains("\na_b(A) {\"a_b(A)\": 1}\nfirst\na_b(B) {\"a_b(B)\": 1}\nsecond\n"), "{again}");
}

#[test]
fn a_run_that_was_written_opens_as_a_log() {
    for format in ["shiviz", "otlp", "chrome", "jsonl"] {
        let text = printed(&["export", "2pc", "--until", "1s", "--format", format]);
        let said = lightcone_reading(&text, &["run", "-"]);
        assert_eq!((said.code, said.err.as_str()), (0, ""), "{format}");
        assert!(said.out.lines().count() > 10, "{format}: {}", said.out);
    }
}

#[test]
fn what_is_read_in_a_log_is_told_and_of_each_other_line_why_not() {
    let file = TempFile::new("told.log", LOG);
    let told = printed(&["import", file.path()]);
    assert!(told.contains("3 events of 2 hosts and 2 messages, in their order, without times"), "{told}");
    assert!(told.contains("1 line holds no event:\n  line 1  there is no vector clock: a note"), "{told}");
    let quoted = lightcone_reading("A {\"A\": 1}\nit's '90'\n", &["import", "-"]).out;
    assert!(
        quoted.contains("1 event of 1 host and 0 messages") && quoted.contains("A: it's '90'\n"),
        "{quoted}"
    );
    let wrong = lightcone(&["run", file.path(), "--parser", "(?<host>x) (?<clock>y) (?<event>z)"]);
    assert_eq!(wrong.code, 2);
    assert!(wrong.err.contains("told.log: line 1: no event was found with"), "{}", wrong.err);
    let twice = lightcone_reading("A {\"A\": 1}\none\nA {\"A\": 1}\ntwo\n", &["run", "-"]);
    assert!(twice.err.contains("stdin: lines 1 and 3: two events of `A`"), "{}", twice.err);
}

#[test]
fn several_files_are_one_run_and_one_file_may_have_several() {
    let step = |own: u8, clock: &str| {
        format!(
            "{{\"archetypeName\": \"S\", \"self\": \"{own}\", \"clock\": [{clock}], \"csElements\": []}}\n"
        )
    };
    let one = TempFile::new("one.jsonl", &step(1, "[[\"S\", \"1\"], 1]"));
    let two = TempFile::new("two.jsonl", &step(2, "[[\"S\", \"1\"], 1], [[\"S\", \"2\"], 1]"));
    let lines = printed(&["run", two.path(), one.path()]);
    assert_eq!(lines.lines().count(), 2, "{lines}");
    let both = "=== first ===\nA {\"A\": 1}\none\n=== second ===\nA {\"A\": 1}\none\nA {\"A\": 2}\ntwo\n";
    let said = lightcone_reading(both, &["run", "-"]);
    assert_eq!((said.code, said.out.lines().count()), (0, 1));
    assert!(
        said.err.contains("the first of 2 executions; --execution chooses among first, second"),
        "{}",
        said.err
    );
    let said = lightcone_reading(both, &["run", "-", "--execution", "second"]);
    assert_eq!((said.code, said.out.lines().count(), said.err.as_str()), (0, 2, ""));
}

#[test]
fn a_history_of_clients_opens_with_calls_and_returns() {
    let history = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 1, :type :invoke, :f :read, :value nil}\n\
        {:process 0, :type :ok, :f :write, :value 1}\n{:process 1, :type :ok, :f :read, :value 1}\n";
    let said = lightcone_reading(history, &["run", "-"]);
    assert_eq!((said.code, said.err.as_str(), said.out.lines().count()), (0, "", 4), "{}", said.out);
    assert!(said.out.contains("write 1: ok") && said.out.contains("read: 1"), "{}", said.out);
    let said = lightcone_reading(history, &["import", "-"]);
    let expected = "lightcone: stdin: this is a client history: `check` checks it, and `run`, `draw` and `export` open it\n";
    assert_eq!((said.code, said.err.as_str()), (2, expected));
}
