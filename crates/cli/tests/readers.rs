//! Fuzzes the parsers of logs, scenarios, links and labs with corrupted and inflated inputs. No parser may panic, and
//! work and memory must grow linearly with the input.
//!
//! Work is measured as total bytes allocated, and memory as peak bytes. This is a separate test binary because it
//! replaces the allocator.

use std::panic::catch_unwind;

use lightcone_formats::import::{self, Kind, Parser};
use lightcone_formats::link;
use lightcone_sim::pauses;
use lightcone_test_data::sample;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

const TRACES: [&str; 14] = [
    "A {\"A\": 1}\nasks\nB {\"A\": 1, \"B\": 1}\nhears\n=== two ===\nA {\"A\": 1}\nasks\n",
    r#"[{"type": "Send", "details": {"log": "x", "id": "A", "clock": {"A": 1}}}, {"type": "AssertionFailure", "details": {"log": "y"}}]"#,
    "{\"archetypeName\": \"S\", \"self\": \"1\", \"clock\": [[[\"S\", \"1\"], 1]], \"csElements\": []}\n",
    r#"{"resourceSpans": [{"resource": {"attributes": [{"key": "process.pid", "value": {"intValue": "1"}}]}, "scopeSpans": [{"spans": [
{"traceId": "7", "spanId": "1", "name": "a", "startTimeUnixNano": "5", "endTimeUnixNano": "9", "links": [{"spanId": "2"}]},
{"traceId": "7", "spanId": "2", "parentSpanId": "1", "startTimeUnixNano": "6", "attributes": [{"key": "k", "value": 1}]}]}]}]}
"#,
    r#"{"context": {"span_id": "0x1"}, "start_time": "2024-02-29T23:59:59.5+01:00", "attributes": {"a": {"b": 1}}}"#,
    "{\n  resource: { attributes: { 'service.name': 'a' } },\n  traceId: 'ab',\n  id: '1',\n  timestamp: 17,\n  duration: 9.5,\n  links: [ { context: { spanId: '2' } } ]\n}\n",
    r#"{"data": [{"spans": [{"spanID": "1", "operationName": "a", "startTime": 1, "duration": 5, "processID": "p"},
{"spanID": "2", "startTime": 2, "references": [{"spanID": "1"}]}], "processes": {"p": {"serviceName": "s", "tags": [{"key": "ip", "value": 1}]}}}]}"#,
    r#"[{"traceId": "7", "id": "1", "timestamp": 1, "duration": 9, "localEndpoint": {"serviceName": "a", "port": 1}},
{"traceId": "7", "id": "1", "timestamp": 2, "shared": true, "localEndpoint": {"ipv4": "1"}},
{"traceId": "7", "id": "1", "tags": {"error": "1"}},
{"traceId": "7", "id": "2", "parentId": "1", "timestamp": 3}]"#,
    r#"[{"ph": "X", "pid": 1, "ts": 1, "dur": 5, "args": {"a": {"b": 1}}},
{"ph": "s", "id": 1, "pid": 1, "ts": 2},
{"ph": "i", "pid": 2, "ts": 3},
{"ph": "f", "id": 1, "pid": 2, "ts": 3},
{"ph": "B", "pid": 2, "ts": 4}]"#,
    r#"{"type": "event", "id": "A:1", "node": "A", "true_ns": 1, "lamport": 1, "label": "", "sends": ["A#1"]}
{"type": "fate", "message": "A#1", "to": "B", "fate": "delivered"}
{"type": "event", "id": "B:1", "node": "B", "true_ns": 2, "label": "", "message": "A#1", "cause": "A:1"}
"#,
    "State 1: <Init line 1>\n/\\ x = (a :> 0 @@ b :> <<1>>)\n/\\ m = {[src |-> a, dst |-> b]}\n\nState 2: <Next line 2>\n/\\ x = (a :> 1 @@ b :> \"c\")\n\nBack to state 1: <Next>\n",
    "State 1: <Init>\n/\\ x = 0\n\nState 2: <Next>\n/\\ Host = a\n/\\ Clock = (a :> 1)\n\n",
    r##"{"vars": [], "loop": 0, "states": [{"v": {"#map": [["a", {"#set": [1, 2]}], ["b", {"#bigint": "1"}]]}},
{"v": {"#map": [["a", {"#tup": []}], ["b", {"tag": "T", "value": 1}]]}}]}"##,
    "[{\"x\": {\"a\": 1}, \"y\": {\"a\": 1}},\n{\"x\": {\"a\": 2}, \"y\": {\"a\": 1}}]",
];
const SCENARIO: &str = r#"{"version": 1, "protocol": "raft", "nodes": 3, "seed": 2, "until": 300000000, "script": [
{"id": 1, "at": 100000000, "do": "crash", "node": "A"},
{"id": 2, "at": 200000000, "do": "recover", "node": "A"}]}"#;
const LINK: &str = "#raft?nodes=3&seed=2&until=300ms";
const LAB: &str = "+++\nformat = 1\ntitle = \"A\"\nchapter = \"Consensus\"\nplace = 90\nclaim = \"B.\"\n\n[scenario]\nprotocol = \"raft\"\nuntil = \"1ms\"\n+++\n\n\
                   A *short* run.\n\n## Look\n\n- It runs.\n\n```shows\nthat = { safe = true }\n```\n";

/// Replacement strings for corrupting an input.
const ODD: [&str; 14] =
    ["", "-1", "0", "18446744073709551615", "1e999", "null", "{", "[", "}", "\"", "\n", "\r", "é", "\u{a0}"];

/// Picks a random part of `text`: a line, a number or a few characters.
fn part(text: &str, random: &mut SplitMix64) -> std::ops::Range<usize> {
    let ends: Vec<usize> = text.char_indices().map(|(at, _)| at).chain([text.len()]).collect();
    let first = random.random_range(0..ends.len());
    let at = ends[first];
    let until = |from: usize, is_end: fn(char) -> bool| {
        text[from..].find(is_end).map_or(text.len(), |end| from + end)
    };
    match random.random_range(0..3) {
        0 => text[..at].rfind('\n').unwrap_or(0)..until(at, |c| c == '\n'),
        1 => {
            let digit = until(at, |c| c.is_ascii_digit());
            digit..until(digit, |c| !c.is_ascii_digit())
        }
        _ => at..ends[(first + random.random_range(1..40)).min(ends.len() - 1)],
    }
}

/// Returns the total and the peak bytes allocated.
fn cost(text: &str, read: &dyn Fn(&str) -> bool) -> [u64; 2] {
    let counted = allocation_counter::measure(|| _ = reads(text, read));
    [counted.bytes_total, counted.bytes_max]
}

fn reads(text: &str, read: &dyn Fn(&str) -> bool) -> bool {
    catch_unwind(std::panic::AssertUnwindSafe(|| read(text)))
        .unwrap_or_else(|_| panic!("a panic for {text:?}"))
}

/// Asserts that `read` never panics and scales linearly on mutations of `valid`. `read` returns whether it accepts a
/// text.
fn holds(valid: &str, read: &dyn Fn(&str) -> bool) {
    const DAMAGED: u32 = 300;
    const INFLATED: u32 = 25;
    assert!(read(valid), "{valid}");
    let mut random = SplitMix64::seed_from_u64(36);
    let mut accepted = 0;
    for _ in 0..DAMAGED {
        let mut text = valid.to_owned();
        for _ in 0..random.random_range(1..3) {
            text.replace_range(part(&text, &mut random), ODD[random.random_range(0..ODD.len())]);
        }
        accepted += u32::from(reads(&text, read));
    }
    assert!((1..DAMAGED).contains(&accepted), "{accepted} of {valid}");
    for _ in 0..INFLATED {
        let (range, is_numbered) = (part(valid, &mut random), random.random_range(0..2) == 0);
        let inflated = |copies: u32| {
            // Renumbering makes the copies distinct records rather than duplicates.
            let copy = |n: u32| {
                valid[range.clone()]
                    .replace('1', &if is_numbered { (1_000 + n).to_string() } else { "1".into() })
            };
            format!(
                "{}{}{}",
                &valid[..range.end],
                (0..copies).map(copy).collect::<String>(),
                &valid[range.end..]
            )
        };
        let (small, large) = (cost(&inflated(100), read), cost(&inflated(800), read));
        // An 8× larger input may cost 16×, because vectors double. Quadratic growth would cost 64×.
        for (small, large) in small.into_iter().zip(large) {
            assert!(large <= 16 * small + 50_000, "{small} and {large} bytes for {:?}", inflated(3));
        }
    }
}

#[test]
fn sweep_logs_and_traces() {
    let parser =
        Parser::new(import::preview::KNOWN[0].1, Some(import::preview::DELIMITER)).expect("an expression");
    for valid in sample(TRACES) {
        let kind = Kind::of(valid).expect(valid);
        holds(valid, &|text| {
            _ = (Kind::of(text), import::foreign(text));
            let opens = |read: &import::Recorded| {
                pauses::at_once(import::opened(&read.trace, "", &pauses::none)).is_ok()
            };
            import::open(kind, text, Some(&parser)).is_ok_and(|all| all.iter().all(opens))
        });
    }
}

#[test]
fn scenarios_links_and_labs() {
    let protocols = lightcone_protocols::all();
    holds(SCENARIO, &|text| link::from_json(text).is_ok());
    holds(LINK, &|text| link::from_fragment(text, protocols).is_ok());
    holds(LAB, &|text| lightcone_labs::read("lab.md", text, protocols).is_ok());
}

/// These scans do not allocate, so counting bytes cannot catch them. Instead, the inputs are large enough for quadratic
/// work to stall the suite.
#[test]
fn long_inputs_of_one_shape_are_read_in_one_pass() {
    assert_eq!(import::unread(&"{".repeat(3_000_000)), "what is in braces is no vector clock");
    let strays = lightcone_decode::owned(["\u{feff}".as_bytes(), &[b'\n', 0xff].repeat(500_000)].concat());
    assert!(strays.expect("a text").notes[0].starts_with("500000 bytes are no UTF-8"));
    let pair = "{\"ph\":\"i\",\"ts\":1},{\"ph\":\"f\",\"id\":1,\"ts\":0},";
    let read = import::open(Kind::Chrome, &format!("[{}]", pair.repeat(150_000)), None).expect("a trace");
    assert_eq!(read[0].trace.events().len(), 150_000);
}
