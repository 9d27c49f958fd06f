//! Trace events as Chrome, Node, PyTorch and Bazel write them.

use lightcone_formats::import::ExternalTrace;
use serde_json::{Value, json};

use super::{arrows, details, lines, trace};

fn event(phase: &str, name: &str, process: u32, at: u32, more: Value) -> Value {
    let mut event = json!({"ph": phase, "name": name, "cat": "c", "pid": process, "tid": 1, "ts": at});
    more.as_object().into_iter().flatten().for_each(|(key, value)| event[key] = value.clone());
    event
}

fn open(events: &[Value]) -> ExternalTrace {
    trace(&json!({"traceEvents": events}).to_string())
}

#[test]
fn an_asynchronous_operation_is_one_event_with_a_length() {
    let trace = open(&[
        event("e", "call", 1, 9, json!({"id": "0x1", "tid": 2, "args": {"status": 200}})),
        event("b", "call", 1, 1, json!({"id": 1, "args": {"batches": 3}})),
        event("b", "other", 1, 2, json!({"id": 2})),
        event("b", "dial", 1, 3, json!({"id": 1})),
        event("e", "dial", 1, 5, json!({"id": 1})),
        event("e", "older", 1, 6, json!({"id": 3})),
    ]);
    assert_eq!(lines(&trace), ["1/1: call", "1/1: other", "1/1: dial", "1/1: older ends"]);
    assert_eq!(trace.lanes(), ["1/1"], "a thread that only ends an operation has no lane");
    assert_eq!(details(&trace, "call"), (Some(8_000), false, "batches=3\nstatus=200".into()));
    assert_eq!(["dial", "other"].map(|name| details(&trace, name).0), [Some(2_000), None]);
}

#[test]
fn slices_nest_by_their_times_in_any_order_of_the_file() {
    let trace = open(&[
        event("X", "inner", 1, 0, json!({"dur": 2})),
        event("X", "outer", 1, 0, json!({"dur": 9})),
        event("E", "", 1, 7, json!({})),
        event("B", "later", 1, 4, json!({})),
    ]);
    assert_eq!(lines(&trace), ["1/1: outer", "1/1: inner", "1/1: later"]);
    assert_eq!(details(&trace, "later").0, Some(3_000));
}

#[test]
fn a_flow_with_several_ends_leads_from_its_start_to_each() {
    let slice = |name, process, at, side: &str| {
        event("X", name, process, at, json!({"dur": 1, "bind_id": 7, side: true}))
    };
    let trace =
        open(&[slice("send", 1, 0, "flow_out"), slice("b", 2, 3, "flow_in"), slice("c", 3, 5, "flow_in")]);
    assert_eq!(arrows(&trace), ["send > b", "send > c"]);
}

#[test]
fn a_flow_to_a_process_whose_clock_is_behind_is_a_message() {
    let flow = |sent: u32, received: u32| {
        open(&[
            event("X", "send", 1, 10, json!({"dur": 9})),
            event("s", "m", 1, sent, json!({"id": 1})),
            event("X", "receive", 2, 2, json!({"dur": 20})),
            event("f", "m", 2, received, json!({"id": 1, "bp": "e"})),
        ])
    };
    assert_eq!(arrows(&flow(11, 2)), ["send > receive"]);
    assert_eq!(
        flow(11, 15).notes(),
        ["a flow was left out: the receiving slice had begun before the flow did"]
    );
}

#[test]
fn lanes_keep_the_name_of_a_process_with_several_threads() {
    let name = |what, process, thread: u32, name: &str| {
        event("M", what, process, 0, json!({"tid": thread, "args": {"name": name}}))
    };
    let trace = open(&[
        name("process_name", 1, 1, "a"),
        name("process_name", 2, 1, "b"),
        name("thread_name", 1, 1, "main"),
        name("thread_name", 1, 2, "disk"),
        name("thread_name", 2, 1, "net"),
        event("i", "x", 1, 0, json!({})),
        event("i", "x", 1, 0, json!({"tid": 2})),
        event("i", "x", 2, 0, json!({})),
    ]);
    assert_eq!(trace.lanes(), ["a main", "a disk", "b"]);
}
