use lightcone_formats::export::{Format, export};
use lightcone_formats::import::{self, ExternalTrace, Kind};
use lightcone_formats::link::{Document, from_fragment, from_json, to_fragment, to_json};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::{is_recorded, whole};
use lightcone_sim::session::Progress;
use lightcone_sim::trace::{FateKind, Trace};
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

pub(super) fn open(trace: &ExternalTrace) -> Box<dyn Session> {
    start(&import::scenario(trace, "a log").expect("a scenario"))
}

fn start(scenario: &Scenario) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(&scenario.protocol).expect("recordings are found");
    let mut session = (entry.start)(scenario.clone()).expect("a valid scenario");
    assert_eq!(session.run_until(scenario.until, u64::MAX), Progress::Done);
    session
}

pub(super) fn ids(trace: &ExternalTrace) -> Vec<EventId> {
    let mut ids = vec![EventId { node: NodeId::server(0), index: 0 }; trace.events().len()];
    for lane in 0..trace.lanes().len() as u32 {
        for (&event, index) in trace.lane(lane).iter().zip(1..) {
            ids[event as usize] = EventId { node: NodeId::server(lane as u16), index };
        }
    }
    ids
}

pub(super) fn difference(trace: &ExternalTrace) -> Option<String> {
    let (run, ids) = (open(trace), ids(trace));
    if run.trace().order().len() != ids.len() {
        return Some(format!("{} events instead of {}", run.trace().order().len(), ids.len()));
    }
    for ((event, &id), index) in trace.events().iter().zip(&ids).zip(0..) {
        let past: Vec<u32> =
            (0..trace.lanes().len() as u32).map(|lane| trace.vector_entry(index, lane)).collect();
        if run.trace().past(id) != past {
            return Some(format!("{id} has the past {:?}, and not {past:?}", run.trace().past(id)));
        }
        if run.words(id) != Some(&event.label) {
            return Some(format!("{id} says {:?}", run.words(id)));
        }
    }
    backward(run.trace())
}

fn backward(trace: &Trace) -> Option<String> {
    let at = |id: EventId| trace.event(id).map(|event| event.key);
    let line = trace.order().iter().find(|&&id| at(id) <= at(EventId { index: id.index - 1, ..id }));
    let arrow = trace
        .messages()
        .find(|(_, message)| message.fate.at <= message.sent || message.fate.kind != FateKind::Delivered);
    line.map(|id| format!("{id} stands before what precedes it"))
        .or_else(|| arrow.map(|(id, _)| format!("{id} arrives before it is sent, or never")))
}

fn log(text: &str) -> ExternalTrace {
    super::trace(Kind::ShiViz, text).expect("a log")
}

/// A log in which B receives from both A and C at one event.
const THREE: &str = "A {\"A\": 1}\nasks\nC {\"C\": 1}\nasks, too\nB {\"B\": 1, \"A\": 1, \"C\": 1}\nhas heard \\ both\nA {\"A\": 2, \"B\": 1, \"C\": 1}\nis told\n";

#[test]
fn an_event_may_have_heard_from_several_others() {
    let run = open(&log(THREE));
    let trace = run.trace();
    // Hosts in the order in which the log has them.
    let [a, c, b] = [0, 1, 2].map(NodeId::server);
    let both = EventId { node: b, index: 1 };
    let heard: Vec<NodeId> = trace.received_at(both).map(|message| message.node).collect();
    assert_eq!(heard, [a, c]);
    assert_eq!(trace.past(both), [1, 1, 1]);
    assert_eq!(trace.vector(EventId { node: a, index: 2 }), [2, 1, 1]);
    assert!(trace.concurrent(EventId { node: a, index: 1 }, EventId { node: c, index: 1 }));
    assert_eq!(run.words(both), Some("has heard \\ both"));
    assert!(!trace.is_timed());
    assert_eq!(trace.when(trace.event(both).expect("it happened").at()), "event 3");
}

#[test]
fn what_a_log_says_of_an_arrival_stands_in_sequences() {
    let run = open(&log(THREE));
    for format in [Format::Mermaid, Format::PlantUml] {
        let text = export(run.as_ref(), format, run.scenario().until);
        for said in ["asks", "has heard", "is told"] {
            assert!(text.contains(said), "{said} in {text}");
        }
    }
}

#[test]
fn arrows_of_chrome_lead_forward_though_a_log_counts_in_coarse_times() {
    let parser = import::Parser::new(r"(?<timestamp>\d+) (?<host>\S*) (?<clock>{.*}) (?<event>.*)", None);
    let text = "1000 A {\"A\":1} one\n1000 A {\"A\":2} sends\n1000 B {\"A\":2,\"B\":1} hears\n";
    let parser = parser.expect("an expression");
    let mut read = import::open(Kind::ShiViz, text, Some(&parser)).expect("a log");
    let run = open(&read.remove(0).trace);
    let back = super::trace(Kind::Chrome, &export(run.as_ref(), Format::Chrome, run.scenario().until));
    let back = back.expect("a trace");
    let said = |event: u32| back.events()[event as usize].label.as_str();
    let messages: Vec<_> = back.messages().iter().map(|&(from, to)| (said(from), said(to))).collect();
    assert_eq!(messages, [("sends", "hears")]);
}

#[test]
fn a_recording_travels_in_links_and_files_and_cannot_be_changed() {
    let mut scenario = import::scenario(&log(THREE), "three.log").expect("a scenario");
    assert!(is_recorded(&scenario));
    let document = Document::from(scenario.clone());
    let names = || |name: &str| Some(Scenario::new(name, 1));
    assert_eq!(from_fragment(&to_fragment(&document, names()), names()), Ok(document.clone()));
    assert_eq!(from_json(&to_json(&document)), Ok(document));
    let run = start(&scenario);
    let entry = lightcone_protocols::find(&scenario.protocol).expect("recordings are found");
    let note = Action::Note { event: EventId { node: NodeId::server(0), index: 1 }, text: "look".to_owned() };
    scenario.push(Ns::ZERO, note);
    let noted = (entry.resume)(run.as_ref(), &scenario).expect("a note changes nothing").expect("a run");
    assert_eq!(noted.hash(Key::end_of(scenario.until)), run.hash(Key::end_of(scenario.until)));
    scenario.push(Ns::ZERO, Action::Crash { node: NodeId::server(0) });
    let refused = [(entry.start)(scenario.clone()).err(), (entry.resume)(run.as_ref(), &scenario).err()];
    for refused in refused {
        let refused = refused.expect("a crash would change it").to_string();
        assert_eq!(refused, "script entry 2: this was recorded, and what has happened cannot be changed");
    }
}

#[test]
fn a_long_recording_is_referred_to_and_travels_only_in_whole() {
    let text: String = (1..=20_000).map(|n| format!("A {{\"A\": {n}}}\nline {n}\n")).collect();
    let scenario = import::scenario(&log(&text), "long.log").expect("a scenario");
    let size = serde_json::to_string(&scenario).expect("JSON").len();
    assert!(size < 1_000, "the scenario takes {size} bytes");
    let run = start(&scenario);
    assert_eq!(run.trace().order().len(), 20_000);
    let event = |index: u32| EventId { node: NodeId::server(0), index };
    assert_eq!([event(7), event(1)].map(|event| run.trace().cause(event)), [Some(event(6)), None]);
    let whole = whole(&scenario).expect("it is kept");
    assert_eq!(start(&whole).hash(Key::end_of(whole.until)), run.hash(Key::end_of(whole.until)));
    let mut elsewhere = scenario;
    elsewhere.params.insert("kept".to_owned(), "00".into());
    let entry = lightcone_protocols::find(&elsewhere.protocol).expect("recordings are found");
    let missing = (entry.start)(elsewhere).err().expect("nobody has it").to_string();
    assert!(missing.ends_with("open `long.log` again"), "{missing}");
}

#[test]
fn times_are_those_of_the_log_but_for_clocks_that_are_behind() {
    // B's clock is 10 s behind A's, and each message takes one second.
    let parser = import::Parser::new(r"(?<timestamp>\d+) (?<host>\S*) (?<clock>{.*}) (?<event>.*)", None);
    let text = "100000000000 A {\"A\":1} asks\n\
        91000000000 B {\"A\":1,\"B\":1} hears\n\
        92000000000 B {\"A\":1,\"B\":2} thinks\n\
        93000000000 B {\"A\":1,\"B\":3} answers\n\
        104000000000 A {\"A\":2,\"B\":3} is told\n";
    let trace = import::open(Kind::ShiViz, text, Some(&parser.expect("an expression")))
        .expect("a log")
        .remove(0)
        .trace;
    let run = open(&trace);
    let at = |node: u16, index: u32| {
        run.trace().event(EventId { node: NodeId::server(node), index }).expect("it happened").at()
    };
    assert!(run.trace().is_timed());
    assert_eq!(backward(run.trace()), None);
    assert_eq!([at(0, 1), at(0, 2)], [Ns::ZERO, Ns::s(4)]);
    // Simultaneous events are moved a few ns apart.
    let is_about = |span: Ns, wanted: Ns| span <= wanted && wanted - span < Ns(1_000);
    assert!(is_about(at(1, 2) - at(1, 1), Ns::s(1)), "each lane keeps its own distances");
    assert!(is_about(at(1, 3) - at(1, 1), Ns::s(2)));
    assert!(at(1, 1) > at(0, 1) && at(1, 1) <= Ns(1_000));
}
