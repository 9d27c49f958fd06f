//! A transaction that runs alone sees its own writes, and commits however long it takes.

use lightcone_protocols::find;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::A;
use lightcone_story::script::Script;

fn script(protocol: &str) -> Script {
    Script::new(*find(protocol).unwrap(), 3)
}

fn answer(mut script: Script, transaction: &str) -> String {
    script.op(1_000, NodeId::client(0), transaction, A);
    script.play(5_000).answers().remove(0).unwrap_or_default()
}

#[test]
fn a_repeated_read_of_a_range_sees_the_last_own_write() {
    let answer_with = |guarantee| {
        answer(script("hat").set("guarantee", guarantee), "txn r t*, w t1 4, w t1 5, w u 6, r t*")
    };
    for guarantee in ["item-cut-isolation", "predicate-cut-isolation", "read-uncommitted", "read-committed"] {
        let answer = answer_with(guarantee);
        let (_, read) = answer.rsplit_once("r t*").unwrap();
        assert!(read.contains('5') && !read.contains(['4', '6']), "{guarantee}: {answer}");
    }
}

#[test]
fn an_uncommitted_write_is_read_back_although_the_next_server_lacks_it() {
    let mut script = script("hat").set("guarantee", "read-uncommitted");
    script.cut(900, A, NodeId::server(1), 5_000);
    script.act(1_025, Action::Crash { node: A });
    assert_eq!(answer(script, "txn w x 5, r x"), "w x 5, r x 5");
}

#[test]
fn a_single_writer_commits_work_that_outlasts_its_heartbeat() {
    assert_eq!(answer(script("single_writer").set("work", Ns::ms(300).0), "txn w x 1"), "w x 1");
    assert_eq!(answer(script("single_writer"), "txn w x 1, wait 1s, r x"), "w x 1, r x 1");
}
