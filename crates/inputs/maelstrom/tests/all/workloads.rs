//! Tests each workload with a correct and a faulty node.

use std::collections::BTreeSet;

use lightcone_check::OpStatus;
use lightcone_maelstrom::record::{Ending, Entry, Workload};
use lightcone_test_data::needs_node;

use crate::common::{Run, node, run, shell};

fn invocations(run: &Run) -> impl Iterator<Item = &Entry> {
    run.record.history.iter().filter(|entry| entry.outcome.is_none())
}

#[test]
#[ignore = "slow"]
fn slow_a_right_node_passes_each_workload() {
    for workload in Workload::ALL.map(Workload::name) {
        let flags = format!("-w {workload} --node-count 2 --op-limit 120 --strict");
        let run = run(node(&format!("right {workload}")), &flags);
        assert_eq!((run.record.ending, run.sentences()), (Ending::Finished, String::new()), "{workload}");
        assert_eq!(invocations(&run).filter(|entry| !entry.is_final).count(), 120, "{workload}");
        assert_eq!(invocations(&run).count(), run.completions().count(), "{workload}");
        assert!(run.record.history.is_sorted_by_key(|entry| entry.time), "{workload}");
        let report = run.report();
        assert_eq!(report.exit_code, 0, "{}", report.text);
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_wrong_node_fails_each_kind_of_workload() {
    for (mistake, flags) in [
        ("wrong-echo", "-w echo"),
        ("same-ids", "-w unique-ids"),
        ("no-retry", "-w broadcast --nemesis loss --nemesis-share 1"),
        ("local-counter", "-w g-counter"),
        ("lww-kv", "-w lin-kv"),
        ("local-lists", "-w txn-list-append"),
        ("one-offset", "-w kafka"),
    ] {
        let flags = format!("--node-count 2 --op-limit 200 {flags}");
        let run = run(node(&format!("wrong {mistake}")), &flags);
        let report = run.report();
        assert_eq!((report.exit_code, run.sentences()), (1, String::new()), "{mistake}: {}", report.text);
    }
}

#[test]
fn a_broadcast_over_a_tree_takes_two_messages_an_edge() {
    needs_node!();
    let run = run(
        node("right broadcast"),
        "-w broadcast --node-count 4 --topology tree2 --op-limit 40 --latency 2",
    );
    let broadcasts = invocations(&run).filter(|entry| entry.f == "broadcast").count() as u64;
    let journal = &run.record.journal;
    assert!(broadcasts > 10);
    assert_eq!((journal.servers.sent, journal.servers.received), (6 * broadcasts, 6 * broadcasts));
    // Each node also gets `init`, `topology` and a final read.
    assert_eq!(journal.clients.sent, 2 * (40 + 3 * 4));
    assert_eq!(run.log("n3"), "n3 is up\n");
    assert_eq!(run.record.logs.len(), 4);
}

#[test]
fn the_seed_fixes_the_operations() {
    needs_node!();
    let operations = |seed: u32| {
        let run =
            run(node("right txn-list-append"), &format!("-w txn-list-append --op-limit 30 --seed {seed}"));
        invocations(&run).map(|entry| entry.value.to_string()).collect::<Vec<_>>()
    };
    let first = operations(7);
    assert_eq!(first, operations(7));
    assert_ne!(first, operations(8));
}

#[test]
fn errors_end_operations_as_in_maelstrom() {
    use OpStatus::{Fail, Unknown};
    for (workload, code, read, write) in
        [("broadcast", 11, Fail, Fail), ("broadcast", 13, Fail, Unknown), ("g-set", 11, Unknown, Unknown)]
    {
        let run = run(node(&format!("wrong error {code}")), &format!("-w {workload} --op-limit 20"));
        let mut process = 0;
        for entry in run.completions() {
            assert_eq!(
                entry.outcome,
                Some(if entry.f == "read" { read } else { write }),
                "{workload} {code}"
            );
            assert_eq!(entry.process, Some(process));
            process += u64::from(entry.outcome == Some(Unknown));
        }
    }
}

#[test]
fn a_key_of_lin_kv_retires_after_twenty_processes() {
    needs_node!();
    let run = run(node("wrong error 13"), "-w lin-kv --op-limit 100");
    let on_first_key = run.completions().filter(|entry| entry.value[0] == 0);
    assert_eq!(on_first_key.map(|entry| entry.process).collect::<BTreeSet<_>>().len(), 20);
    assert!(invocations(&run).all(|entry| (entry.f == "read") == (entry.process.unwrap() % 2 == 0)));
}

/// A shell node that starts instantly. It answers each request with `fields`, in which `$id` is the request's `msg_id`.
fn answering(fields: &str) -> Vec<String> {
    shell(&format!(
        r#"while read -r line; do
            src=${{line#*'"src":"'}} kind=${{line#*'"type":"'}} id=${{line#*'"msg_id":'}}; id=${{id%%,*}}
            printf '{{"src":"n0","dest":"%s","body":{{"type":"%s_ok","in_reply_to":%s,%s}}}}\n' "${{src%%\"*}}" "${{kind%%\"*}}" $id {fields:?}
        done"#
    ))
}

#[test]
fn any_worker_may_begin_the_last_final_read() {
    let last = |seed: u32| {
        let run =
            run(answering(r#""value":[]"#), &format!("-w g-set --concurrency 3 --op-limit 0 --seed {seed}"));
        invocations(&run).last().unwrap().process.unwrap()
    };
    assert_eq!((1..=12).map(last).collect::<BTreeSet<_>>(), [0, 1, 2].into());
}

#[test]
fn the_workers_of_lin_kv_do_not_take_turns() {
    needs_node!();
    let run = run(node("right lin-kv"), "-w lin-kv --concurrency 20 --op-limit 20");
    assert!(!invocations(&run).map(|entry| entry.process).is_sorted());
}

#[test]
fn ids_that_differ_in_their_last_digit_are_unique() {
    for (start, suffix) in
        [("34028236692093846346337460743176821145", 'N'), ("0.12345678901234567890123", 'M')]
    {
        let unique = run(answering(&format!(r#""id":{start}$id"#)), "-w unique-ids");
        assert_eq!(unique.report().exit_code, 0);
        let history = std::fs::read_to_string(unique.folder.0.join("history.edn")).unwrap();
        assert!(history.contains(&format!(":value {start}3{suffix}}}")), "{history}");
        let text = run(answering(&format!(r#""id":{start}"#)), "-w unique-ids").report().text;
        assert!(text.contains(&format!("got the id {start} twice")), "{text}");
    }
}
