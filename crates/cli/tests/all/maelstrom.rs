//! `lightcone maelstrom` as a process: exit codes, the store, Ctrl+C. The crate `maelstrom` has the other tests.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs, process};

use lightcone_test_data::needs_node;

use crate::common::lightcone;

const RIGHT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../inputs/maelstrom/tests/nodes/right.mjs");

fn test(name: &str, flags: &str) -> (Command, PathBuf) {
    let folder = env::temp_dir().join(format!("lightcone-maelstrom-{name}-{}", process::id()));
    fs::create_dir_all(&folder).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_lightcone"));
    command.args(
        "maelstrom test -w echo --node-count 1 --rate 100 --time-limit 300 --timeout 120 --init-timeout 120"
            .split(' '),
    );
    command.args(flags.split(' ')).current_dir(&folder).stdout(Stdio::piped()).stderr(Stdio::piped());
    (command, folder)
}

#[test]
fn bad_arguments_have_maelstroms_exit_code() {
    for words in
        [&["maelstrom"][..], &["maelstrom", "test"], &["maelstrom", "test", "--bin", "x", "--rate", "fast"]]
    {
        let printed = lightcone(words);
        assert_eq!((printed.code, printed.err.lines().count()), (254, 1), "{}", printed.err);
    }
    assert!(lightcone(&["maelstrom", "--help"]).out.contains("serve"));
}

#[test]
fn the_reference_names_every_flag() {
    let (help, docs) = (
        lightcone(&["maelstrom", "test", "--help"]).out,
        include_str!("../../../../docs/reference/maelstrom.md"),
    );
    let flags: Vec<&str> =
        help.split_whitespace().filter(|word| word.starts_with("--") && *word != "--help").collect();
    assert!(flags.len() > 30);
    for flag in flags {
        assert!(docs.contains(&format!("`{flag}")), "{flag}");
    }
}

#[test]
fn each_run_is_saved_and_the_last_is_the_latest() {
    needs_node!();
    let (mut command, folder) = test("store", "--op-limit 3 --test-count 2 --bin node");
    let ended = command.args([RIGHT, "echo"]).output().unwrap();
    assert_eq!(ended.status.code(), Some(0), "{ended:?}");
    let mut runs: Vec<_> =
        fs::read_dir(folder.join("store/echo")).unwrap().map(|entry| entry.unwrap().path()).collect();
    runs.sort();
    assert_eq!(runs.len(), 3, "two runs and `latest`");
    assert_eq!(folder.join("store/latest").canonicalize().unwrap(), runs[1].canonicalize().unwrap());
    for file in ["results.edn", "history.edn", "node-logs/n0.log"] {
        assert!(folder.join("store/latest").join(file).is_file(), "{file}");
    }
    assert_eq!(fs::read_to_string(folder.join("store/index.html")).unwrap().matches("<li>").count(), 2);
    fs::remove_dir_all(folder).unwrap();
}

#[test]
fn analyze_judges_a_saved_run_by_its_own_flags() {
    needs_node!();
    let flags = "-w txn-list-append --consistency-models read-uncommitted --nemesis partition --op-limit 9 --seed 1 --bin node";
    let (mut command, folder) = test("analyze", flags);
    let store = folder.join("store");
    let analyze = |words: &[&str]| {
        lightcone(&[&["maelstrom", "analyze", "--store", store.to_str().unwrap()], words].concat())
    };
    assert!(analyze(&[]).err.contains("has no runs"));
    let first = command.args([RIGHT, "txn-list-append", "--store"]).arg(&store).output().unwrap();
    let log = || fs::read_to_string(store.join("latest/jepsen.log")).unwrap();
    let (before, again) = (log(), analyze(&[]));
    assert!(again.out.contains("No message was cut"), "{}", again.out);
    assert_eq!((again.code, again.out, &log()), (0, String::from_utf8(first.stdout).unwrap(), &before));
    assert!(before.lines().last().unwrap().starts_with("Everything looks good!"));
    assert_eq!(analyze(&["-t", store.join("latest").to_str().unwrap()]).code, 0);
    let substituted = analyze(&["--consistency-models", "strong-session-PL-1"]);
    assert!(substituted.out.contains("the weaker read-uncommitted"), "{}", substituted.out);
    assert!(log().contains(":weaker :read-uncommitted"), "{}", log());
    assert_eq!(analyze(&["-t", "-2"]).code, 254);
    fs::write(store.join("latest/record.json.gz"), "damaged").unwrap();
    assert_eq!(analyze(&[]).code, 254);
    fs::remove_dir_all(folder).unwrap();
}

#[test]
fn ctrl_c_saves_the_run_and_leaves_no_process() {
    needs_node!();
    let (mut command, folder) = test("interrupt", "--log-stderr --log-net-recv --bin sh -- -c");
    // The daemon leaves the node's process group, and its parent exits.
    let daemon = r#"const child = require("child_process").spawn("sleep", ["600"], { detached: true, stdio: "ignore" });
                    console.error(`process ${child.pid}`); child.unref()"#;
    let script = r#"node -e "$1"; echo process $$ >&2; exec node "$0" echo"#;
    let mut child = command.args([script, RIGHT, daemon]).spawn().unwrap();
    let mut lines = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
    let before = lines.by_ref().take_while(|line| !line.contains("echo_ok"));
    let processes: Vec<String> =
        before.filter_map(|line| Some(line.strip_prefix("n0: process ")?.to_owned())).collect();
    assert!(
        Command::new("sh").args(["-c", &format!("kill -INT {}", child.id())]).status().unwrap().success()
    );
    lines.for_each(drop);
    let ended = child.wait_with_output().unwrap();
    assert_eq!((ended.status.code(), processes.len()), (Some(2), 2), "{ended:?}");
    assert!(processes.iter().all(|process| !Path::new("/proc").join(process).exists()));
    assert!(fs::read_to_string(folder.join("store/latest/history.edn")).unwrap().contains("Please echo"));
    fs::remove_dir_all(folder).unwrap();
}
