use crate::common::log;
use lightcone_diagram::search::{Index, Motif, Query};
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Session};

/// The number of matches, and the number of events in them.
fn counts(session: &dyn Session, text: &str) -> (usize, usize) {
    let query = Query::read(text, session).unwrap_or_else(|bad| panic!("{text}: {bad:?}"));
    let found = Index::new(session, Key::end_of(Ns::NEVER)).matches(session, &query);
    (found.starts.len(), found.events.len())
}

fn requests(count: u32) -> Box<dyn Session> {
    let one = ["web: asks", "db: hears", "db: works", "db: answers", "web: done"];
    let messages: Vec<_> = (0..count).flat_map(|n| [(5 * n, 5 * n + 1), (5 * n + 3, 5 * n + 4)]).collect();
    log(&one.repeat(count as usize), &messages)
}

#[test]
fn a_pattern_counts_once_for_each_occurrence() {
    let log = requests(150);
    assert_eq!(counts(&*log, "pattern:a>b,b>a"), (150, 600));
    assert_eq!(counts(&*log, "pattern:a>b,b,b>a"), (150, 750));
    assert_eq!(counts(&*log, "pattern:a,a>b"), (150, 450));
    assert_eq!(counts(&*log, "pattern:a"), (150, 150));
    assert_eq!(counts(&*log, "asks -> hears"), (150, 300));
    assert_eq!(counts(&*log, "pattern:a>b,b,b,b>a"), (0, 0));
    assert_eq!(counts(&*log, "pattern:a>b,b>c"), (0, 0), "lanes are distinct hosts");
    assert_eq!(counts(&*log, "pattern:a>b answers"), (150, 300), "other terms choose among occurrences");
}

#[test]
fn broadcast_and_gather_are_found_in_one_event_or_in_several() {
    let lines = ["x: asks", "y: answers", "z: answers", "x: hears", "x: hears"];
    let log = log(&lines, &[(0, 1), (0, 2), (1, 3), (2, 4)]);
    assert_eq!(counts(&*log, "pattern:a>b,a>c"), (1, 3));
    assert_eq!(counts(&*log, "pattern:b>a,c>a"), (1, 4));
    assert_eq!(counts(&*log, "pattern:a>b,a>c,b>a,c>a"), (1, 5));
    assert_eq!(counts(&*log, "pattern:a>b,a>c,a>d"), (0, 0));
}

#[test]
fn another_message_on_a_lane_breaks_a_pattern() {
    let lines = ["x: asks", "y: hears", "y: tells", "z: hears", "y: answers", "x: hears"];
    let log = log(&lines, &[(0, 1), (2, 3), (4, 5)]);
    assert_eq!(counts(&*log, "pattern:a>b,b>a"), (0, 0));
    assert_eq!(counts(&*log, "pattern:a>b,b>c,b>a"), (1, 6));
}

#[test]
fn the_text_form_reads_back_and_bad_patterns_are_refused() {
    assert_eq!("a>b,b,b>d".parse::<Motif>().expect("a pattern").to_string(), "a>b,b,b>d");
    let log = requests(1);
    let long = ["a>b"; 13].join(",");
    for bad in ["", "a>a", "a>e", "a>b,", "é", "a>b,c>d", &long, "a>b pattern:a", "a>b x -> y"] {
        assert!(Query::read(&format!("pattern:{bad}"), &*log).is_err(), "{bad}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_hundred_thousand_events_are_searched() {
    assert_eq!(counts(&*requests(20_000), "pattern:a>b,b,b>a"), (20_000, 100_000));
}
