//! Stream processing, against the expected results of *Streaming Systems* (github.com/takidau/streamingbook, `BeamModel`).

use lightcone_sim::ids::EventId;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ns, Scenario};
use lightcone_story::*;
use lightcone_systems::windows::{Op, Windows};

use crate::calls::*;
use crate::late::each_late;

/// The book's events, each with its arrival time in ms. One minute of processing time in the book is one second here.
const EVENTS: [(u64, &str); 9] = [
    (4_980, "5 0:26"),
    (5_650, "7 2:24"),
    (6_220, "3 3:39"),
    (6_650, "4 4:19"),
    (7_100, "8 3:06"),
    (7_320, "3 6:39"),
    (8_320, "9 1:25"),
    (8_650, "8 7:26"),
    (9_000, "1 7:46"),
];
const HEURISTIC: [(u64, &str); 4] = [(6_000, "2:00"), (7_500, "4:00"), (7_670, "6:00"), (9_500, "8:30")];
const PERFECT: [(u64, &str); 4] = [(8_640, "2:00"), (9_010, "4:00"), (9_170, "6:00"), (9_330, "8:00")];

fn book(watermarks: [(u64, &str); 4]) -> Scenario {
    let events = EVENTS.map(|(ms, event)| call(ms, 1, &format!("event {event}")));
    let watermarks = watermarks.map(|(ms, time)| call(ms, 1, &format!("watermark {time}")));
    let end = call(10_000, 1, "watermark 60:00");
    Scenario { until: Ns::s(14), ..scripted::<Windows>(events.into_iter().chain(watermarks).chain([end])) }
}

fn with_triggers(scenario: Scenario) -> Scenario {
    with(with(scenario, "early", Ns::s(1).0), "lateness", 6_000)
}

fn panes(scenario: Scenario) -> String {
    let mut panes: Vec<String> =
        play::<Windows>(scenario).labels_of("pane").into_iter().map(|pane| pane.1).collect();
    panes.sort_by_key(|pane| pane.split(": ").next().map(str::to_owned));
    panes.dedup(); // The worker repeats a pane that is unconfirmed at a checkpoint.
    panes.join(", ")
}

/// Example 2-6.
#[test]
fn a_heuristic_watermark_drops_the_late_nine() {
    assert_eq!(panes(book(PERFECT)), "0–2: 14, 2–4: 18, 4–6: 4, 6–8: 12");
    assert_eq!(panes(book(HEURISTIC)), "0–2: 5, 2–4: 18, 4–6: 4, 6–8: 12");
}

/// Examples 2-7 and 2-9.
#[test]
fn panes_accumulate_or_discard() {
    let scenario = with_triggers(book(HEURISTIC));
    assert_eq!(
        panes(scenario.clone()),
        "0–2: 5 early, 0–2: 5, 0–2: 14 late, 2–4: 10 early, 2–4: 18, 4–6: 4 early, 4–6: 4, 6–8: 3 early, 6–8: 12"
    );
    assert_eq!(
        panes(with(scenario, "discarding", true)),
        "0–2: 5 early, 0–2: 0, 0–2: 9 late, 2–4: 10 early, 2–4: 8, 4–6: 4 early, 4–6: 0, 6–8: 3 early, 6–8: 9"
    );
}

/// Example 2-8: of two late events, only the 6 is within a minute of the window's end.
#[test]
fn allowed_lateness_admits_the_six_and_drops_the_nine() {
    let scenario = with_script(with_triggers(book(HEURISTIC)), [call(6_680, 1, "event 6 0:53")]);
    let panes = panes(with(scenario, "lateness", 60));
    assert!(panes.starts_with("0–2: 5 early, 0–2: 5, 0–2: 11 late, 2–4: 10 early,"), "{panes}");
}

/// Example 4-3.
#[test]
fn sessions_merge() {
    assert_eq!(
        panes(with(with(with_triggers(book(HEURISTIC)), "sessions", true), "window", 60)),
        "0:26–1:26: 5 early, 0:26–1:26: 5, 0:26–5:19: 36 late, 2:24–3:24: 7 early, 2:24–5:19: 22 early, \
         2:24–5:19: 22, 6:39–7:39: 3 early, 6:39–8:46: 12 early, 6:39–8:46: 12"
    );
}

#[test]
fn with_checkpoints_no_crash_changes_the_sinks_sums() {
    let scenario = with(with_triggers(book(HEURISTIC)), "discarding", true);
    for (node, ms) in
        [A, B, C].into_iter().flat_map(|node| (4_900..9_800).step_by(170).map(move |ms| (node, ms)))
    {
        let story =
            play::<Windows>(with_script(scenario.clone(), [crash(ms, node), recover(ms + 200, node)]));
        assert_eq!(last(&story, C, "sums"), "0–2: 14, 2–4: 18, 4–6: 4, 6–8: 12", "{node} at {ms}");
    }
}

#[test]
fn the_worker_and_the_sink_catch_up_although_messages_overtake_each_other() {
    let entries = |n: u64| {
        [
            call(30 * n, 1, &format!("event 1 {}:00", 2 * n)),
            call(30 * n, 1, &format!("watermark {}:00", 2 * n + 2)),
        ]
    };
    for node in [B, C] {
        let script = (1..=20).flat_map(entries).chain([crash(10, node), recover(900, node)]);
        let mut scenario = Scenario { until: Ns::s(5), ..scripted::<Windows>(script) };
        scenario.network.latency = Latency::Uniform { min: Ns::ms(5), max: Ns::ms(15) };
        let sums = last(&play::<Windows>(scenario), C, "sums");
        assert!(sums.ends_with("40–42: 1"), "{node}: {sums}");
    }
}

#[test]
fn without_checkpoints_a_crash_counts_twice_or_not_at_all() {
    let scenario = with_script(book(PERFECT), [crash(6_800, B), recover(6_850, B)]);
    for (variant, sums) in [
        ("no-checkpoint", "0–2: 14, 2–4: 21, 4–6: 8, 6–8: 12"),
        ("offset-only", "0–2: 9, 2–4: 11, 4–6: 4, 6–8: 12"),
    ] {
        let story = play::<Windows>(with(scenario.clone(), "variant", variant));
        assert_eq!(
            (last(&story, C, "sums").as_str(), story.broken()),
            (sums, vec!["no event counts twice or is lost unnoticed"])
        );
    }
}

#[test]
fn operations_are_written_as_they_read() {
    for text in ["event 5 0:26", "watermark 12:00"] {
        assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
    }
    for text in ["", "event 5", "event -1 0:00", "event 5 0:60", "watermark 2"] {
        assert!(text.parse::<Op>().is_err(), "{text}");
    }
}

fn appended(entries: &str) -> Scenario {
    scripted::<Windows>(entries.split(", ").map(|entry| call(100, 1, entry)))
}

#[test]
fn windows_and_lateness_exclude_their_ends() {
    for (lateness, entries, expected) in [
        (0, "event 1 1:59, event 2 2:00, watermark 2:00", "0–2: 1"),
        // An event behind the watermark is on time while its window is open.
        (0, "watermark 1:59, event 1 0:00, watermark 2:00", "0–2: 1"),
        // A watermark that goes back reopens nothing.
        (0, "event 1 0:00, watermark 2:00, watermark 1:00, event 2 1:30, watermark 2:00", "0–2: 1"),
        (60, "watermark 2:59, event 1 0:00, watermark 3:00, event 2 0:00", "0–2: 1 late"),
    ] {
        assert_eq!(panes(with(appended(entries), "lateness", lateness)), expected, "{entries}");
    }
}

#[test]
fn a_reported_session_grows_only_while_it_is_kept() {
    for (lateness, entries, sums) in [
        (0, "event 1 0:00, event 2 2:00", "0–2: 1, 2–4: 2"),
        (0, "event 1 0:00, watermark 2:00, event 2 1:00", "0–2: 1, 1–3: 2"),
        (60, "event 1 0:00, watermark 2:00, event 2 1:00", "0–3: 3"),
    ] {
        let scenario = with(appended(&format!("{entries}, watermark 9:00")), "sessions", true);
        for discarding in [false, true] {
            let scenario = with(with(scenario.clone(), "lateness", lateness), "discarding", discarding);
            assert_eq!(last(&play::<Windows>(scenario), C, "sums"), sums, "{entries}");
        }
    }
}

/// Two sessions emit early and on-time panes, and then a late event merges the sessions. Panes are in discarding mode,
/// so the sink adds them up.
fn merging() -> Scenario {
    let scenario = appended("event 1 0:00, event 2 3:00, watermark 5:00, event 4 1:30");
    let scenario = with(with(scenario, "sessions", true), "discarding", true);
    with(with(scenario, "early", Ns::ms(15).0), "lateness", 600)
}

#[test]
fn no_late_message_changes_the_sinks_sums() {
    for (name, story) in each_late::<Windows>(merging(), 1_200) {
        assert_eq!(last(&story, C, "sums"), "0–5: 7", "{name}");
    }
}

#[test]
fn no_crash_inside_a_step_changes_the_sinks_sums() {
    let steps = [A, B, C].into_iter().flat_map(|node| (1..10).map(move |index| EventId { node, index }));
    for (event, after) in steps.flat_map(|event| (0..3).map(move |after| (event, after))) {
        let faults = [(Ns::ms(50), Action::CrashInside { event, after })];
        let restarts = [500, 1_500, 2_500].map(|ms| recover(ms, event.node));
        let story = play::<Windows>(with_script(with_script(merging(), faults), restarts));
        assert_eq!(last(&story, C, "sums"), "0–5: 7", "{event:?} after {after}");
    }
}

#[test]
fn an_early_pane_that_is_due_survives_a_restart() {
    let scenario = with_script(appended("event 1 0:00"), [crash(1_100, B), recover(1_200, B)]);
    assert_eq!(panes(with(scenario, "early", Ns::s(2).0)), "0–2: 1 early");
}

#[test]
fn a_worker_that_loses_its_checkpoint_computes_the_same_panes_from_the_log() {
    let scenario = with_script(with(book(PERFECT), "discarding", true), [wipe(9_100, B), recover(9_200, B)]);
    assert_eq!(last(&play::<Windows>(scenario), C, "sums"), "0–2: 14, 2–4: 18, 4–6: 4, 6–8: 12");
}

#[test]
fn the_story_shows_a_restart_and_a_late_event() {
    let script = [
        call(100, 1, "event 5 0:26"),
        call(200, 1, "watermark 2:00"),
        crash(300, B),
        recover(400, B),
        call(500, 1, "event 9 1:25"),
    ];
    let story = play::<Windows>(scripted::<Windows>(script));
    assert_eq!(
        story.headings(),
        [
            "B adds 5 from 0:26: window 0–2 has 5",
            "add 5 from 0:26 → ok for c1",
            "B reports 5 for 0–2: the watermark is 2:00",
            "watermark 2:00 → ok for c1",
            "B restores offset 2 with no sums",
            "B drops the late 9: window 0–2 is closed",
            "add 9 from 1:25 → ok for c1",
            "B saves offset 3 with its sums"
        ]
    );
}
