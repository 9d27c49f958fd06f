//! Tests of the nemesis. The interval is so long that one fault lasts from the first request until the final phase.

use lightcone_check::OpStatus;
use lightcone_maelstrom::record::{Error, Fate, FaultKind, Loss, Message, Role};
use lightcone_test_data::needs_node;

use crate::common::{Run, node, run, run_until};

fn between_nodes(run: &Run) -> impl Iterator<Item = &Message> {
    let is_node = |party: u32| run.record.parties[party as usize].role == Role::Node;
    run.record.journal.messages.iter().filter(move |message| is_node(message.src) && is_node(message.dest))
}

#[test]
#[ignore = "slow"]
fn slow_a_cut_loses_exactly_the_messages_that_cross_it() {
    for nemesis in ["partition", "one-way"] {
        let run =
            run(node("right g-set"), &format!("-w g-set --node-count 4 --op-limit 60 --nemesis {nemesis}"));
        let [fault] = &run.record.faults[..] else { panic!("{:?}", run.record.faults) };
        let FaultKind::Partition { cut, .. } = &fault.kind else { panic!("{fault:?}") };
        assert!(between_nodes(&run).any(|message| cut.contains(&(message.src, message.dest))));
        for message in between_nodes(&run) {
            let is_lost = matches!(message.fate, Fate::Lost(_, Loss::Partition));
            assert_eq!(is_lost, cut.contains(&(message.src, message.dest)), "{message:?}");
        }
        // Clients and services are unaffected.
        assert_eq!(run.count(OpStatus::Ok), 60 + 4);
        let nemesis = run.record.history.iter().filter(|entry| entry.process.is_none()).map(|entry| entry.f);
        assert!(nemesis.eq(["start-partition", "start-partition", "stop-partition", "stop-partition"]));
        assert!(run.completions().filter(|entry| entry.is_final).all(|entry| Some(entry.time) > fault.until));
    }
}

#[test]
fn a_killed_node_loses_its_requests_and_starts_again() {
    needs_node!();
    let run = run(node("right broadcast"), "-w broadcast --op-limit 2 --nemesis kill --timeout 0.05");
    assert_eq!(run.log("n0"), "n0 is up\nn0 is up\n");
    for entry in run.record.history.iter().filter(|entry| entry.process.is_some() && !entry.is_final) {
        match entry.outcome {
            None => assert!(matches!(
                run.record.journal.get(entry.message.unwrap()).unwrap().fate,
                Fate::Lost(_, Loss::Down)
            )),
            Some(_) => assert_eq!(entry.error, Some(Error::Timeout)),
        }
    }
    let topologies =
        run.record.journal.messages.iter().filter(|message| message.body.contains("topology_ok"));
    assert_eq!(topologies.count(), 2);
}

#[test]
fn a_paused_node_handles_its_request_after_it_continues() {
    needs_node!();
    let flags = "-w g-set --op-limit 1 --nemesis pause --timeout 0.5 --recovery-time 300 --log-stderr";
    let run = run_until(node("wrong tell"), flags, Some("n0: got a request"));
    assert_eq!(run.completions().map(|entry| &entry.error).collect::<Vec<_>>(), [&Some(Error::Timeout)]);
    let handled = run.record.logs.iter().find(|line| line.text == "got a request").unwrap();
    assert!(handled.time >= run.record.faults[0].until.unwrap());
}
