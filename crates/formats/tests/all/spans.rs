//! Tests of recordings with durations, such as client calls and faults.

use lightcone_diagram::{Frame, Geometry, Layout, Shape, Space, View};
use lightcone_formats::import::{self, Kind};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::{ENTRY, LoggedEvent, Recording, scenario};
use lightcone_sim::{NodeId, Ns};

#[test]
fn what_lasted_is_an_operation_of_its_lane_and_travels_as_text() {
    let told = |lane, at, words| LoggedEvent { lane, at: Some(at), words };
    let events = [
        told(0, 5, "write 1"),
        told(1, 6, "cut"),
        told(0, 9, "write 1: ok"),
        told(1, 12, "cut is over"),
        told(0, 13, "read"),
    ];
    let lanes = vec!["client 0".to_owned(), "nemesis".to_owned()];
    let recording =
        Recording::of_spans(lanes, &events, &[(0, Some(2)), (1, Some(3)), (4, None)]).expect("a recording");
    let text = recording.to_text();
    assert_eq!(
        text,
        "time\n=client 0\n=nemesis\n0+0 write 1\n1+1 cut\n0+3|2 write 1: ok\n1+3|2 cut is over\n0+1| read\n"
    );
    assert_eq!(Recording::from_text(&text).as_ref(), Ok(&recording));
    let scenario = scenario(recording, "");
    let until = scenario.until;
    let mut run = (ENTRY.start)(scenario).expect("a run");
    run.run_until(until, u64::MAX);
    let told: Vec<_> = run.trace().ops().filter_map(|op| run.op(op.id)).collect();
    let expected = [("write 1", Some("ok")), ("read", None), ("cut", Some("cut is over"))];
    assert_eq!(told, expected.map(|(asked, told)| (asked.to_owned(), told.map(str::to_owned))));
    // Invalid spans, as in a damaged link, are rejected.
    for damaged in ["0+0|1 a", "0+0 a\n1+1|1 b", "0+0 a\n0+1|x b"] {
        assert!(Recording::from_text(&format!("time\n=A\n=B\n{damaged}\n")).is_err(), "{damaged}");
    }
    let twice = Recording::from_text("time\n=A\n0+0 a\n0+1|1 b\n0+1|2 c\n").expect("one of them counts");
    assert!((ENTRY.start)(lightcone_sim::recorded::scenario(twice, "")).is_ok());
}

#[test]
fn a_clock_that_was_behind_travels_as_text_and_shows_its_own_time() {
    let told = |lane, ms: u64, words| LoggedEvent { lane, at: Some(ms * 1_000_000), words };
    let events = [told(0, 1_000, "ask"), told(1, 400, "hear")];
    let lanes = vec!["a".to_owned(), "b".to_owned()];
    let recording = Recording::new(lanes, &events, &[(0, 1)]).expect("a recording");
    let text = recording.to_text();
    assert_eq!(text, "time\n=a\n=b\\|0+600000000\n0+0 ask\n1+1<1 hear\n");
    assert_eq!(Recording::from_text(&text).as_ref(), Ok(&recording));
    assert!(Recording::from_text("time\n=a\\|0-5\n0+0 ask\n").is_err());
    let scenario = scenario(recording, "");
    let until = scenario.until;
    let mut run = (ENTRY.start)(scenario).expect("a run");
    run.run_until(until, u64::MAX);
    let heard = run.trace().event(EventId { node: NodeId::server(1), index: 1 }).expect("it was heard");
    assert_eq!((heard.at(), heard.local), (Ns(1), 1 - 600_000_000));
}

#[test]
fn a_span_has_its_length_in_the_run_its_text_and_the_diagram() {
    let jaeger = r#"{"data": [{"spans": [
        {"traceID": "1", "spanID": "1", "operationName": "GET /", "startTime": 1000, "duration": 300, "processID": "web"},
        {"traceID": "1", "spanID": "2", "operationName": "render", "startTime": 1200, "duration": 50, "processID": "web",
         "references": [{"refType": "CHILD_OF", "traceID": "1", "spanID": "1"}]},
        {"traceID": "1", "spanID": "3", "operationName": "query", "startTime": 1100, "duration": 80, "processID": "db",
         "references": [{"refType": "CHILD_OF", "traceID": "1", "spanID": "1"}]}],
        "processes": {"web": {"serviceName": "web"}, "db": {"serviceName": "db"}}}]}"#;
    let kind = Kind::of(jaeger).expect("a trace");
    let trace = import::open(kind, jaeger, None).expect("a trace").remove(0).trace;
    let scenario = import::scenario(&trace, "").expect("a scenario");
    let text = scenario.params["log"].as_str().expect("a short log is in the scenario");
    assert!(text.contains("~300000 GET /"), "{text}");
    assert_eq!(Recording::from_text(text).map(|again| again.to_text()).as_deref(), Ok(text));

    let until = scenario.until;
    assert!(until >= Ns::us(300), "it ends after its longest span");
    let mut run = (ENTRY.start)(scenario).expect("a run");
    run.run_until(until, u64::MAX);
    let web = NodeId::server(0);
    assert_eq!(run.spans().lasted(EventId { node: web, index: 2 }), Some(Ns::us(50)));
    let told = run.explain(EventId { node: web, index: 1 }).expect("an event");
    assert_eq!(told.notes, ["It took 300 µs."]);

    let layout =
        Layout::new(&*run, &View::default(), Space { along_px: 1200.0, across_px: 400.0, px_per_s: 1e6 });
    let scene = layout.scene(&*run, &Frame::at(Key::end_of(until)));
    let strips: Vec<_> = scene
        .layers
        .iter()
        .filter(|layer| ["lengths", "length-words"].contains(&layer.name))
        .flat_map(|layer| layer.shapes.iter())
        .collect();
    let titles: Vec<_> = strips.iter().filter_map(|shape| shape.title.as_deref()).collect();
    assert_eq!(titles, ["GET /: 300 µs", "render: 50 µs", "query: 80 µs"]);
    let place = |shape: &Shape| match shape.geometry {
        Geometry::Rect { x, y, width, .. } => (x, y, width),
        _ => panic!("a rectangle"),
    };
    let [whole, part, _] = [0, 1, 2].map(|at| place(strips[at]));
    assert!(
        part.0 > whole.0 && part.0 + part.2 < whole.0 + whole.2 && part.1 > whole.1,
        "{whole:?} has {part:?} in it"
    );
}

/// One call in three formats: the shop calls the store, which fails.
const CALLS: [(&str, &str); 3] = [
    (
        "OpenTelemetry",
        r#"{"resourceSpans": [
            {"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "store"}}]}, "scopeSpans": [{"spans": [
                {"traceId": "1", "spanId": "2", "parentSpanId": "1", "name": "write", "kind": 2, "startTimeUnixNano": "1100000",
                 "endTimeUnixNano": "1300000", "status": {"code": 2}, "attributes": [{"key": "row", "value": {"intValue": "7"}}]}]}]},
            {"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]}, "scopeSpans": [{"spans": [
                {"traceId": "1", "spanId": "1", "name": "buy", "startTimeUnixNano": "1000000", "endTimeUnixNano": "1400000"}]}]}]}"#,
    ),
    (
        "Jaeger",
        r#"{"data": [{"spans": [
            {"traceID": "1", "spanID": "1", "operationName": "buy", "startTime": 1000, "duration": 400, "processID": "a"},
            {"traceID": "1", "spanID": "2", "operationName": "write", "startTime": 1100, "duration": 200, "processID": "b",
             "references": [{"refType": "CHILD_OF", "traceID": "1", "spanID": "1"}],
             "tags": [{"key": "error", "type": "bool", "value": true}, {"key": "row", "type": "int64", "value": 7}]}],
            "processes": {"a": {"serviceName": "shop"}, "b": {"serviceName": "store"}}}]}"#,
    ),
    (
        "Zipkin",
        r#"[{"traceId": "1", "id": "1", "name": "buy", "timestamp": 1000, "duration": 400, "localEndpoint": {"serviceName": "shop"}},
            {"traceId": "1", "id": "2", "parentId": "1", "name": "write", "timestamp": 1100, "duration": 200,
             "localEndpoint": {"serviceName": "store"}, "tags": {"error": "", "row": "7"}}]"#,
    ),
];

#[test]
fn each_notation_tells_what_a_span_is_part_of_whether_it_failed_and_its_attributes() {
    for (name, text) in CALLS {
        let kind = Kind::of(text).expect(name);
        let trace = import::open(kind, text, None).expect(name).remove(0).trace;
        let opened = lightcone_sim::pauses::at_once(import::opened(&trace, "", &lightcone_sim::pauses::none));
        let opened = opened.expect(name);
        assert_eq!(opened.notable, Some((Ns::ZERO, Ns::us(400))), "{name}");
        let log = opened.scenario.params["log"].as_str().expect("a short log is in the scenario");
        assert_eq!(Recording::from_text(log).map(|again| again.to_text()).as_deref(), Ok(log), "{name}");
        let until = opened.scenario.until;
        let mut run = (ENTRY.start)(opened.scenario).expect("a run");
        run.run_until(until, u64::MAX);
        let find = |words: &str| {
            let mut events = run.trace().order().iter().copied();
            events.find(|&event| run.words(event) == Some(words)).expect(words)
        };
        let (buy, write) = (find("buy"), find("write"));
        let span = run.spans().span(write).expect("it is a span");
        assert_eq!((span.parent, span.failed, span.lasted), (Some(buy), true, Some(Ns::us(200))), "{name}");
        assert!(span.attributes.lines().any(|line| line == "row=7"), "{name}: {}", span.attributes);
        assert_eq!(run.spans().parts(buy), [write], "{name}");
        assert!(!run.spans().span(buy).expect("it is a span").failed, "{name}");
    }
}

#[test]
fn a_slice_is_part_of_the_one_around_it_and_of_the_one_that_waits_for_its_flow() {
    let chrome = r#"[
        {"ph": "X", "pid": 1, "tid": 1, "name": "frame", "ts": 0, "dur": 100},
        {"ph": "X", "pid": 1, "tid": 1, "name": "layout", "ts": 10, "dur": 20, "args": {"nodes": 12}},
        {"ph": "X", "pid": 1, "tid": 2, "name": "decode", "ts": 40, "dur": 30},
        {"ph": "s", "pid": 1, "tid": 1, "name": "job", "cat": "job", "id": 1, "ts": 35},
        {"ph": "f", "pid": 1, "tid": 2, "name": "job", "cat": "job", "id": 1, "ts": 40, "bp": "e"}]"#;
    let trace = import::open(Kind::Chrome, chrome, None).expect("a trace").remove(0).trace;
    let scenario = import::scenario(&trace, "").expect("a scenario");
    let until = scenario.until;
    let mut run = (ENTRY.start)(scenario).expect("a run");
    run.run_until(until, u64::MAX);
    let [main, other] = [0, 1].map(NodeId::server);
    let frame = EventId { node: main, index: 1 };
    assert_eq!(
        run.spans().parts(frame),
        [EventId { node: main, index: 2 }, EventId { node: other, index: 1 }]
    );
    assert_eq!(run.spans().span(EventId { node: main, index: 2 }).expect("a slice").attributes, "nodes=12");
}
