use crate::common::{self, layer, raft, run};
use lightcone_diagram::differences::{Difference, Differences, Texts};
use lightcone_diagram::overlay::RunPair;
use lightcone_diagram::{Frame, Layout, Space, View};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::Detail;
use lightcone_sim::{Action, NodeId, Ns, Session};

const NAMES: [&str; 2] = ["good", "bad"];

fn log(lines: &[&str]) -> Box<dyn Session> {
    common::log(lines, &[])
}

fn two(runs: &[Box<dyn Session>; 2]) -> RunPair<'_> {
    RunPair { first: &*runs[0], second: &*runs[1], names: NAMES }
}

fn sentences(runs: &[Box<dyn Session>; 2], found: &Differences) -> Vec<String> {
    found.list().iter().map(|difference| found.sentence(two(runs), difference)).collect()
}

#[test]
fn one_event_more_does_not_make_all_later_ones_differ() {
    let good = log(&["web: starts", "db: ready", "web: asks", "db: answers", "web: done"]);
    // The hosts first appear in a different order.
    let bad = log(&[
        "db: ready",
        "web: starts",
        "web: asks",
        "db: answers",
        "web: times out",
        "web: asks",
        "web: done",
    ]);
    let runs = [good, bad];
    let found = Differences::of(two(&runs), Texts::Whole);
    assert_eq!(found.counts(), [0, 2]);
    assert_eq!(sentences(&runs, &found), ["web: only bad has “times out” and one more event"]);
    let (web, web_there) = (NodeId::server(0), NodeId::server(1));
    assert_eq!(found.partner(0, web), Some(web_there));
    assert_eq!(found.twin(0, EventId { node: web, index: 3 }), Some(EventId { node: web_there, index: 5 }));
    assert_eq!(found.twin(1, EventId { node: web_there, index: 3 }), None);
    assert_eq!(found.twin(1, EventId { node: web_there, index: 5 }), Some(EventId { node: web, index: 3 }));
}

#[test]
fn differences_come_in_the_order_of_the_first_run_and_say_what_each_has_there() {
    let good = log(&["a: lease renewed", "b: reads 7", "a: stops", "b: stops"]);
    let bad = log(&["a: lease lost", "b: reads 7", "a: stops", "c: takes over", "b: reads 3", "b: stops"]);
    let runs = [good, bad];
    let found = Differences::of(two(&runs), Texts::Whole);
    assert_eq!(
        sentences(&runs, &found),
        [
            "a: “lease renewed” in good, “lease lost” in bad",
            "only bad has c, with “takes over”",
            "b: only bad has “reads 3”"
        ]
    );
}

#[test]
fn a_log_is_the_same_as_itself_and_times_do_not_count() {
    let lines = ["a: one", "b: two", "a: one", "a: three"];
    let runs = [log(&lines), log(&lines)];
    assert_eq!(Differences::of(two(&runs), Texts::Whole).list(), []);
}

#[test]
fn numbers_are_left_out_only_where_little_else_is_the_same() {
    let runs = [
        log(&["a: took 12ms", "a: req 8f3a done", "a: took 9ms", "a: stops"]),
        log(&["a: took 15ms", "a: req 91c0 done", "a: took 11ms", "a: fails"]),
    ];
    let (found, texts) = Differences::of_logs(two(&runs));
    assert_eq!(texts, Texts::WithoutNumbers);
    assert_eq!(sentences(&runs, &found), ["a: “stops” in good, “fails” in bad"]);
    let runs = [log(&["a: term 1", "a: votes", "a: leads"]), log(&["a: term 2", "a: votes", "a: leads"])];
    let (found, texts) = Differences::of_logs(two(&runs));
    assert_eq!((texts, found.counts()), (Texts::Whole, [1, 1]));
}

#[test]
fn where_one_log_has_come_so_far_the_other_stands_at_the_same_events() {
    let runs = [
        log(&["a: one", "a: two", "a: three"]),
        log(&["a: zero", "a: one", "a: two", "a: more", "a: three"]),
    ];
    let found = Differences::of(two(&runs), Texts::Whole);
    let traces = [runs[0].trace(), runs[1].trace()];
    let key = |run: usize, index: usize| traces[run].event(traces[run].order()[index]).expect("an event").key;
    assert_eq!(found.across(traces, 0, key(0, 1)), key(1, 2), "both had “two”");
    assert_eq!(found.across(traces, 1, key(1, 3)), key(0, 1), "the first has nothing of its own there");
    assert_eq!(found.across(traces, 1, key(1, 0)), Key::START);
    assert_eq!(found.across(traces, 0, Key::end_of(Ns::NEVER)), Key::end_of(traces[1].reached()));
}

#[test]
fn of_two_simulated_runs_only_what_an_edit_can_have_changed_differs() {
    let node = NodeId::server(0);
    let mut scenario = raft(7);
    scenario.push(Ns::ms(900), Action::Crash { node });
    let runs = [run(raft(7)), run(scenario)];
    let found = Differences::of(two(&runs), Texts::Whole);
    let first: &Difference = found.list().first().expect("a difference");
    assert_eq!(first.at[0], first.at[1], "both have one time");
    assert_eq!(first.at[0].at, Ns::ms(900));
    assert_eq!(first.only[1].expect("the crash").node, node);
    let sentence = found.sentence(two(&runs), first);
    assert!(sentence.starts_with("A: ") && sentence.contains("crash"), "{sentence}");
    for id in runs[0].trace().order() {
        let at = runs[0].trace().event(*id).expect("an event").key.at;
        assert!(at >= Ns::ms(900) || found.twin(0, *id) == Some(*id), "{id} is the same in both");
    }
}

#[test]
fn what_only_one_run_has_is_lit_on_its_lanes() {
    let runs = [log(&["a: one", "b: one"]), log(&["a: one", "b: one", "b: two"])];
    let found = Differences::of(two(&runs), Texts::Whole);
    let lit = |run: usize| {
        let session = &*runs[run];
        let space = Space { across_px: 400.0, along_px: 900.0, px_per_s: 1_000.0 };
        let layout = Layout::new(session, &View::default(), space);
        let mut scene = layout.scene(session, &Frame::at(Key::end_of(Ns::s(1))));
        layout.light(session, &found.only(run).collect::<Vec<_>>(), &mut scene.layers);
        layer(&scene, "glow").map(|shape| shape.key.clone()).collect::<Vec<_>>()
    };
    assert_eq!(lit(0), [""; 0]);
    assert_eq!(lit(1), ["B:2"]);
}

#[test]
fn spans_of_one_name_differ_by_failure_and_by_status() {
    let trace = |failed, attributes| {
        let detail = Detail { lasted: Some(1_000), failed, attributes, ..Detail::default() };
        common::spans(&["pay"], &[(0, "Charge", 0)], &[detail])
    };
    let runs = [trace(false, ""), trace(true, "status=declined")];
    let (found, _) = Differences::of_logs(two(&runs));
    assert_eq!(sentences(&runs, &found), ["pay: “Charge” in good, “Charge” (failed, declined) in bad"]);
    let runs = [trace(false, "http.status_code=200"), trace(false, "http.status_code=404")];
    assert_eq!(Differences::of(two(&runs), Texts::WithoutNumbers).counts(), [1, 1]);
    let runs = [trace(false, "user=ann"), trace(false, "user=bob")];
    assert_eq!(Differences::of(two(&runs), Texts::Whole).counts(), [0, 0]);
}

#[test]
fn five_hosts_and_the_axis_fit_into_half_a_small_window() {
    let log = log(&["a: x", "b: x", "c: x", "d: x", "e: x"]);
    let view = View { text_px: 12.0, lane_gap_px: 24.0, ..View::default() };
    let layout = Layout::new(&*log, &view, Space { across_px: 205.0, along_px: 900.0, px_per_s: 2_400.0 });
    assert!(layout.across() <= 205.0, "{}", layout.across());
}
