//! Files whose writer was interrupted.

use serde_json::{Value, json};

use super::{read, trace};

/// Returns record number `n` in each record-based format.
fn records(n: u32) -> [Value; 7] {
    let id = n.to_string();
    [
        json!({"resourceSpans": [{"scopeSpans": [{"spans": [{"spanId": id, "name": "é\"", "startTimeUnixNano": n}]}]}]}),
        json!({"context": {"span_id": id}, "start_time": "2024-01-01T00:00:00Z", "parent_id": null}),
        json!([{"traceId": "7", "id": id, "timestamp": n, "duration": 1.5, "localEndpoint": {}, "shared": false}]),
        json!({"data": [{"spans": [{"spanID": id, "operationName": "get", "startTime": n}]}]}),
        json!({"spans": [{"spanID": id, "operationName": "get", "startTime": n}]}),
        json!({"archetypeName": "S", "self": "1", "clock": [[["S", "1"], n]]}),
        json!({"type": "event", "id": id, "node": "A", "true_ns": n, "local_ns": -1, "lamport": n, "label": ""}),
    ]
}

#[test]
fn whole_records_open_wherever_the_last_is_cut() {
    for ((first, second), third) in records(1).into_iter().zip(records(2)).zip(records(3)) {
        let second = second.to_string();
        for end in (2..second.len()).filter(|&end| second.is_char_boundary(end)) {
            let text = format!("{first}\n{}\n", &second[..end]);
            let trace = trace(&text);
            assert_eq!(
                trace.notes(),
                ["the record on line 2 is cut off: its incomplete part was left out"],
                "{text}"
            );
            assert!(end > 20 || trace.events().len() == 1, "{text}");
        }
        // In concatenated files, the truncated record may be in the middle.
        let joined = trace(&format!("{first}\n{}\n{third}\n", &second[..20]));
        assert_eq!((joined.events().len(), joined.notes().len()), (2, 1), "{first}");
    }
}

#[test]
fn lists_and_logs_that_are_cut_open_too() {
    for text in [
        "[{\"ph\": \"i\", \"ts\": 1},\n{\"ph\": \"i\", \"na",
        "{\"traceEvents\": [{\"ph\": \"i\", \"ts\": 1},\n{\"ph\": ",
        "[{\"type\": \"Send\", \"details\": {\"id\": \"A\", \"clock\": {\"A\": 1}}},\n{\"type\": \"Se",
        "A {\"A\": 1} asks\nA {\"A\": ",
    ] {
        let trace = trace(text);
        assert_eq!(trace.events().len(), 1, "{text}");
        assert!(trace.notes()[0].starts_with("the record on line 2 is cut off"), "{text}");
    }
    let refused = read("{\"resourceSpans\": [{\"scope").expect_err("no span");
    assert_eq!(refused, "line 1: the file is cut off before its first complete event");
}
