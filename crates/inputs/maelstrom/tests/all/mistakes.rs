//! Checks that beginners' mistakes get a helpful message, and that no program can hang or outlive the runner.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use lightcone_check::OpStatus;
use lightcone_maelstrom::record::{Ending, Fate, Loss};
use lightcone_test_data::needs_node;

use crate::common::{Folder, Run, node, run, run_until, shell};

fn assert_says(run: &Run, text: &str) {
    assert!(run.sentences().contains(text), "no `{text}` in: {}", run.sentences());
}

#[test]
#[ignore = "slow"]
fn slow_a_bad_line_gets_a_sentence_and_does_not_silence_the_node() {
    for (mistake, text, silences) in [
        ("log-line", "Print logs on standard error", true),
        ("pretty-json", "one JSON object on one line", true),
        ("extra-key", "`type` beside", true),
        ("unknown-destination", "to `n9`, which does not exist", true),
        ("unknown-source", "from ``, which does not exist", true),
        ("not-swapped", "swaps the request's `src` and `dest`", false),
        ("no-in-reply-to", "without `in_reply_to`", false),
        ("wrong-in-reply-to", "matches no request", false),
        ("unknown-request", "sent lin-kv a message of a type that it does not know", false),
        ("endless-line", "more than 8 MiB", false),
    ] {
        let run = run(node(&format!("wrong {mistake}")), "--op-limit 2");
        assert_says(&run, text);
        let [problem] = &run.record.problems[..] else { panic!("{}", run.sentences()) };
        assert_eq!((problem.count, problem.silences, problem.lines.len()), (2, silences, 1), "{mistake}");
        assert!(problem.lines[0].len() < 600);
        assert_eq!(run.count(OpStatus::Ok), 2, "{mistake}");
        assert_eq!(run.report().exit_code, u8::from(mistake != "endless-line"), "{mistake}");
    }
}

#[test]
fn a_bad_or_missing_reply_leaves_the_outcome_unknown() {
    needs_node!();
    for (mistake, flags, text) in [
        ("extra-field", "", "the extra field `comment`"),
        ("wrong-type", "", "`type` must be `echo_ok`"),
        ("no-reply", "--timeout 0.05", "No `echo` request was ever answered"),
    ] {
        let run = run(node(&format!("wrong {mistake}")), flags);
        assert_says(&run, text);
        assert_eq!(run.count(OpStatus::Unknown), 3, "{mistake}");
    }
}

#[test]
fn a_crash_ends_the_run_with_its_last_lines() {
    needs_node!();
    let run = run(node("wrong crash"), "");
    assert_says(&run, "n0 crashed with exit status 1");
    assert_eq!((run.record.ending, run.count(OpStatus::Unknown)), (Ending::Aborted, 1));
    let report = run.report();
    assert_eq!(report.exit_code, 255);
    assert!(report.text.contains("the handler is broken"), "{}", report.text);
}

#[test]
fn a_failed_handshake_is_explained() {
    let reply = |body: &str| format!(r#"read line; printf '{{"src":"n0","dest":"c0","body":{body}}}"#);
    let ok = reply(r#"{"type":"init_ok","in_reply_to":1}"#);
    for (script, flags, text) in [
        ("cat >/dev/null".to_owned(), "--init-timeout 0.1", "did not answer `init` within 0.1 s"),
        (format!("cat >/dev/null; {ok}\\n'"), "--init-timeout 0.1", "Flush standard output"),
        (format!("{ok}'; cat >/dev/null"), "--init-timeout 0.1", "without a newline"),
        (reply(r#"{"type":"init","in_reply_to":1}"#) + "\\n'; cat", "", "`type` must be `init_ok`"),
        (format!("{ok}\\n'"), "", "exited with status 0"),
        ("kill -KILL $$".to_owned(), "", "was killed by SIGKILL"),
    ] {
        let run = run(shell(&script), flags);
        assert_says(&run, text);
        assert_eq!(run.record.ending, Ending::Aborted, "{script}");
    }
}

#[test]
fn no_message_overtakes_init_and_init_may_call_other_nodes() {
    needs_node!();
    let run = run(node("wrong slow-init"), "--node-count 2");
    assert_eq!((run.sentences(), run.count(OpStatus::Ok)), (String::new(), 3));
}

#[test]
fn a_program_that_cannot_start_is_explained() {
    let folder = Folder::new();
    let file = |name: &str, content: &str, mode: u32| {
        let path = folder.0.join(name);
        // Write through a shell. If this process held the file open while another test forked, executing it could fail
        // with ETXTBSY.
        let script = format!("printf '{content}' > '{}'", path.display());
        assert!(std::process::Command::new("sh").args(["-c", &script]).status().unwrap().success());
        fs::set_permissions(&path, Permissions::from_mode(mode)).unwrap();
        path
    };
    for (path, text) in [
        (folder.0.join("missing"), "does not exist. Build it"),
        (folder.0.clone(), "is a folder"),
        (file("plain", "#!/bin/sh\\n", 0o644), "chmod +x"),
        (file("windows", "#!/bin/sh\\r\\n", 0o755), "Windows line ends"),
        (file("interpreter", "#!/nowhere/ruby\\n", 0o755), "the interpreter `/nowhere/ruby`"),
        (file("bare", "import json\\n", 0o755), "needs a first line"),
    ] {
        let run = run(vec![path.display().to_string()], "--node-count 3");
        assert_says(&run, text);
        assert_eq!((run.record.ending, run.record.problems[0].count), (Ending::Aborted, 1));
    }
}

#[test]
fn a_flood_at_a_node_that_never_reads_is_bounded() {
    needs_node!();
    let run = run_until(node("wrong flood"), "--node-count 2 --op-limit 1000 --rate 1000000", Some("unread"));
    assert_says(&run, "n1 has 16 MiB of unread messages");
    assert_eq!(run.record.ending, Ending::Interrupted);
    assert!(
        run.record
            .journal
            .messages
            .iter()
            .any(|message| matches!(message.fate, Fate::Lost(_, Loss::Overflow)))
    );
}

#[test]
fn a_flood_of_logs_is_bounded() {
    let script = "exec dd if=/dev/zero bs=65536 >&2";
    let run = run_until(shell(script), "", Some("to standard error"));
    assert_says(&run, "more than 64 MiB to standard error");
    assert_eq!(fs::metadata(run.folder.0.join("node-logs/n0.log")).unwrap().len(), 64 << 20);
    assert_eq!(run.record.logs.len(), 1);
}

#[cfg(target_os = "linux")]
#[test]
fn a_node_and_its_children_end_with_the_run() {
    needs_node!();
    let run = run(node("wrong children"), "--op-limit 1");
    let processes = run.completions().next().unwrap().value["echo"].as_array().unwrap();
    assert_eq!(processes.len(), 3);
    for process in processes {
        // A killed process needs a moment to die, and stays a zombie until its new parent waits for it.
        let is_running =
            || fs::read_to_string(format!("/proc/{process}/stat")).is_ok_and(|stat| !stat.contains(") Z"));
        let is_gone = (0..6000).any(|_| {
            std::thread::sleep(std::time::Duration::from_millis(10));
            !is_running()
        });
        assert!(is_gone, "{process}");
    }
}

#[test]
fn a_relative_path_that_fails_is_explained() {
    needs_node!();
    let direct = run(["node", "tests/nodes/right.mjs", "echo"].map(str::to_owned).into(), "");
    assert_says(&direct, "/tests/nodes/right.mjs` in place of `tests/nodes/right.mjs`");
    assert_says(&run(shell("echo 'main.py: No such file' >&2"), ""), "the program starts in another folder");
}
