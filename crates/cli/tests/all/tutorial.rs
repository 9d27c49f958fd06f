//! Checks that the node in docs/reference/maelstrom.md has the bug described there, and that the documented fix works.

#![cfg(unix)]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lightcone_test_data::needs_node;

use crate::common::{lightcone, printed};

const PAGE: &str = include_str!("../../../../docs/reference/maelstrom.md");

/// Runs the first `blocks` JavaScript blocks of the tutorial as one program, under a partition that lasts for the whole
/// workload.
fn run(blocks: usize, recovery_s: &str) -> (Option<i32>, String, PathBuf) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("tutorial-{blocks}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    let program = PAGE.split("```js\n").skip(1).take(blocks).map(|rest| rest.split("```").next().unwrap());
    fs::write(folder.join("node.cjs"), program.collect::<String>()).unwrap();
    let words = "maelstrom test -w broadcast --bin node --node-count 2 --rate 100 --op-limit 30 --seed 1 --strict \
        --nemesis partition --nemesis-interval 100000 --init-timeout 60 --timeout 60 --recovery-time";
    let mut command = Command::new(env!("CARGO_BIN_EXE_lightcone"));
    let output = command
        .args(words.split(' '))
        .arg(recovery_s)
        .arg(folder.join("node.cjs"))
        .current_dir(&folder)
        .output()
        .unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap(), folder.join("store/latest"))
}

#[test]
fn the_first_node_loses_a_value_to_a_partition() {
    needs_node!();
    let (code, text, store) = run(1, "0");
    assert_eq!(code, Some(1), "{text}");
    for words in ["Failure (lost): ", "but the partition cut it.", " never sent it to "] {
        assert!(text.contains(words) && PAGE.contains(words), "{words}: {text}");
    }
    assert_eq!(lightcone(&["check", store.join("history.edn").to_str().unwrap()]).code, 1);
}

#[test]
#[ignore = "slow"]
fn slow_the_mended_node_passes() {
    let (code, text, _) = run(2, "4");
    assert_eq!(code, Some(0), "{text}");
}

#[test]
fn a_folder_of_node_logs_opens_as_one_run() {
    let store = Path::new(env!("CARGO_TARGET_TMPDIR")).join("tutorial-logs");
    fs::create_dir_all(store.join("node-logs")).unwrap();
    let message = r#"{"src":"n2","dest":"n10","body":{"type":"ping"}}"#;
    let logs =
        [("n0", String::new()), ("n2", format!("Sent {message}")), ("n10", format!("Received {message}"))];
    for (node, log) in logs {
        fs::write(store.join(format!("node-logs/{node}.log")), log).unwrap();
    }
    for folder in [store.join("node-logs"), store] {
        let found = printed(&["import", folder.to_str().unwrap()]);
        assert!(found.contains("2 events of 2 hosts and 1 message"), "{found}");
        assert!(printed(&["run", folder.to_str().unwrap()]).contains("ping from n2"));
    }
}
