//! Tests how spans are merged, assigned to processes and re-exported.

use lightcone_formats::export::{Format, export};
use lightcone_formats::import::ExternalTrace;
use serde_json::{Value, json};

use super::{arrows, details, extent, lines, opened, run, trace};

fn otlp(resource: &[(&str, Value)], span: Value) -> String {
    let attribute = |(key, value): &(&str, Value)| match value {
        Value::String(_) => json!({"key": key, "value": {"stringValue": value}}),
        _ => json!({"key": key, "value": {"intValue": value}}),
    };
    let attributes: Value = resource.iter().chain(&[("service.name", json!("api"))]).map(attribute).collect();
    format!(
        "{}\n",
        json!({"resourceSpans": [{"resource": {"attributes": attributes}, "scopeSpans": [{"spans": [span]}]}]})
    )
}

fn call(id: u32) -> Value {
    json!({"traceId": "7", "spanId": id.to_string(), "parentSpanId": (id - 1).to_string(), "startTimeUnixNano": id})
}

fn zipkin(id: &str, name: &str, service: &str, at: u32, more: Value) -> Value {
    let mut span = json!({"traceId": "7", "id": id, "name": name, "timestamp": at, "localEndpoint": {"serviceName": service}});
    more.as_object().into_iter().flatten().for_each(|(key, value)| span[key] = value.clone());
    span
}

#[test]
fn processes_of_one_service_have_lanes_of_their_own() {
    for (key, values, names) in [
        ("service.namespace", [json!("shop"), json!("bank")], ["api shop", "api bank"]),
        ("process.pid", [json!(41), json!("42")], ["api pid 41", "api pid 42"]),
        ("container.id", [json!("c1"), json!("c2")], ["api c1", "api c2"]),
    ] {
        let line = |(value, id)| otlp(&[("host.name", json!("one")), (key, value)], call(id));
        let trace = trace(&values.into_iter().zip(1..).map(line).collect::<String>());
        assert_eq!((trace.lanes(), trace.messages().len()), (&names.map(String::from)[..], 1));
    }
    let many =
        trace(&(1..=1_001).map(|id| otlp(&[("process.pid", json!(id))], call(id))).collect::<String>());
    assert_eq!(many.lanes(), ["api"]);
    assert!(many.notes()[0].starts_with("1001 processes are too many"));
}

#[test]
fn endpoints_of_zipkin_differ_by_address_and_port_but_not_by_a_port_of_one_connection() {
    for (one, other, hosts) in [
        (json!({"ipv4": "10.0.0.1"}), json!({"ipv4": "10.0.0.2"}), 2),
        (json!({"ipv6": "::1"}), json!({"ipv6": "::2"}), 2),
        (json!({"ipv4": "10.0.0.1", "port": 8001}), json!({"ipv4": "10.0.0.1", "port": 8002}), 2),
        (json!({"ipv4": "10.0.0.1", "port": 51_234}), json!({"ipv4": "10.0.0.1", "port": 80}), 1),
        (json!({}), json!({"ipv4": "10.0.0.1"}), 1),
    ] {
        let mut spans = json!([
            zipkin("1", "ask", "", 1, json!({"kind": "CLIENT", "localEndpoint": one})),
            zipkin("2", "answer", "", 2, json!({"kind": "SERVER", "parentId": "1", "localEndpoint": other})),
        ]);
        (0..2).for_each(|span| spans[span]["localEndpoint"]["serviceName"] = json!("raft"));
        assert_eq!(extent(&trace(&spans.to_string())), (2, hosts, hosts - 1), "{spans}");
    }
}

#[test]
fn a_fragment_joins_its_span_and_a_repeated_span_counts_once() {
    let whole = zipkin("1", "get", "front", 10, json!({"duration": 5}));
    let late = json!({"traceId": "7", "id": "1", "tags": {"error": "late"}, "annotations": [{"timestamp": 12, "value": "retry"}]});
    for spans in [json!([whole, late]), json!([late, whole])] {
        let trace = trace(&spans.to_string());
        assert_eq!(
            (lines(&trace), trace.is_timed(), trace.notes().len()),
            (vec!["front: get".into()], true, 0)
        );
        let (lasted, failed, attributes) = details(&trace, "get");
        assert!(
            lasted == Some(5_000) && failed && attributes.starts_with("error=late\nevent=retry"),
            "{attributes}"
        );
    }
    for text in [json!([whole, whole]).to_string(), otlp(&[], call(1)).repeat(2)] {
        let trace = trace(&text);
        assert_eq!(trace.events().len(), 1);
        assert!(
            trace.notes()[0].starts_with("a span that was sent again counts once"),
            "{:?}",
            trace.notes()
        );
    }
}

/// A client calls two servers under one id, and the first of them has a child.
fn retry() -> ExternalTrace {
    let server = json!({"kind": "SERVER", "shared": true, "duration": 20});
    let spans = json!([
        zipkin("1", "call", "c", 10, json!({"kind": "CLIENT", "duration": 90})),
        zipkin("1", "first", "s1", 20, server.clone()),
        zipkin("1", "second", "s2", 50, server),
        zipkin("5", "child", "s1", 25, json!({"parentId": "1", "duration": 5})),
        zipkin("6", "remote", "db", 26, json!({"parentId": "1", "duration": 5})),
    ]);
    trace(&spans.to_string())
}

#[test]
fn a_child_of_a_shared_id_belongs_to_the_server_that_ran_it() {
    let trace = retry();
    assert_eq!(arrows(&trace), ["call > first", "call > second", "first > remote"]);
    assert_eq!(opened(&trace).notes, [""; 0]);
}

#[test]
fn the_console_exporter_of_node_is_read_between_other_output() {
    let span = |service: &str, id: &str, more: &str| {
        format!(
            "{{\n  resource: {{\n    attributes: {{ 'service.name': '{service}', 'process.command_args': [Array] }}\n  }},\n  \
             traceId: 'ab',\n  traceState: undefined,\n  name: '{id}',\n  id: '{id}',\n  timestamp: 1700000000000200.5,\n  \
             duration: 900.5,\n  {more},\n  links: []\n}}\n"
        )
    };
    let child = "parentSpanContext: { spanId: 'a', traceState: TraceState { _map: Map(0) {} } },\n  kind: 1,\n  \
                 attributes: { sql: \"it's\\n\" +\n    'long' },\n  status: { code: 2, message: 'full' }";
    let trace = trace(&format!(
        "listening\n{}{{\n  other: 1\n}}\n{}",
        span("till", "b", child),
        span("desk", "a", "kind: 2")
    ));
    assert_eq!(
        (lines(&trace), arrows(&trace)),
        (vec!["till: b".into(), "desk: a".into()], vec!["a > b".into()])
    );
    assert_eq!(details(&trace, "b"), (Some(900_500), true, "kind=server\nstatus=full\nsql=it's long".into()));
}

fn exported(trace: &ExternalTrace, format: Format) -> String {
    let run = run(trace);
    export(run.as_ref(), format, run.scenario().until)
}

fn spans_of(trace: &ExternalTrace) -> Vec<Value> {
    let all: Value = serde_json::from_str(&exported(trace, Format::Otlp)).expect("JSON");
    let services = all["resourceSpans"].as_array().expect("services").iter();
    services
        .flat_map(|service| service["scopeSpans"][0]["spans"].as_array().expect("spans").clone())
        .collect()
}

#[test]
fn exports_keep_durations_errors_attributes_and_ids() {
    const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
    let span = |id: &str, parent: &str, [from, to]: [u32; 2]| {
        json!({"traceId": TRACE, "spanId": id, "parentSpanId": parent, "name": id, "kind": 2,
               "startTimeUnixNano": from * 1_000_000, "endTimeUnixNano": to * 1_000_000,
               "attributes": [{"key": "http.route", "value": {"stringValue": "/buy"}}]})
    };
    let mut failed = span("b", "a", [2, 6]);
    failed["status"] = json!({"code": 2, "message": "no funds"});
    // `c` outlasts `a` on the same lane, which Chrome's nested slices cannot represent.
    let text = [
        otlp(&[], span("a", "f0", [1, 10])),
        otlp(&[], span("c", "a", [5, 20])),
        otlp(&[("service.name", json!("db"))], failed),
    ];
    let original = trace(&text.concat());
    for format in [Format::Otlp, Format::Chrome, Format::Jsonl] {
        let back = trace(&exported(&original, format));
        assert_eq!((back.lanes(), arrows(&back)), (original.lanes(), vec!["a > b".into()]), "{format:?}");
        for name in ["a", "b", "c"] {
            let ((lasted, failed, attributes), kept) = (details(&original, name), details(&back, name));
            assert_eq!((lasted, failed), (kept.0, kept.1), "{format:?} {name}");
            assert!(
                attributes.lines().all(|line| kept.2.lines().any(|kept| kept == line)),
                "{format:?}: {}",
                kept.2
            );
        }
        let [a, _, b] = &spans_of(&back)[..] else { panic!("{format:?}") };
        assert_eq!(
            [&a["traceId"], &a["spanId"], &a["parentSpanId"]],
            [TRACE, "000000000000000a", "00000000000000f0"]
        );
        assert_eq!(
            [&b["traceId"], &b["parentSpanId"], &b["status"]["message"]],
            [TRACE, "000000000000000a", "no funds"]
        );
    }
    let schema = serde_json::from_str(lightcone_formats::schema::Schema::Event.text()).expect("JSON");
    for line in exported(&original, Format::Jsonl).lines() {
        assert!(jsonschema::is_valid(&schema, &serde_json::from_str(line).expect("JSON")), "{line}");
    }
    let shared: std::collections::BTreeSet<String> =
        spans_of(&retry()).iter().map(|span| span["spanId"].to_string()).collect();
    assert_eq!(shared.len(), 5);
    let [one, other] =
        ["asks", "waits"].map(|event| spans_of(&trace(&format!("A {{\"A\": 1}}\n{event}\n"))).remove(0));
    assert_ne!(one["traceId"], other["traceId"]);
}
