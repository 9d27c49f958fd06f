use crate::common::{SPACE, is, layer, run};
use lightcone_diagram::{Frame, Geometry, Layout, Selected, TimeScale, View, clock_words};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::ClockSpec;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

fn as_it_opens(protocol: &str) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(protocol).expect("a protocol of this name");
    let scenario: Scenario = (entry.scenario)(None);
    run(scenario)
}

fn node(name: &str) -> NodeId {
    name.parse().expect("a node")
}

#[test]
fn a_clock_that_was_corrected_is_told_as_it_is_then() {
    let session = as_it_opens("cristian");
    let said = |name, at| clock_words(session.trace(), node(name), Key::end_of(at));
    assert_eq!(said("B", Ns::ms(10)), "clock +150 ms");
    // The 40 ms round trip is symmetric, so the correction leaves an offset of only microseconds.
    assert!(said("B", Ns::ms(100)).ends_with("µs, set"), "{}", said("B", Ns::ms(100)));
    assert!(!said("B", Ns::ms(100)).contains("150"), "{}", said("B", Ns::ms(100)));
    assert_eq!(said("C", Ns::ms(10)), "clock +100 ppm, −100 ms");
    assert!(
        said("C", Ns::ms(200)).starts_with("clock +100 ppm, −30 ms"),
        "half the difference of the two ways: {}",
        said("C", Ns::ms(200))
    );
    let scene = Layout::new(&*session, &View::default(), SPACE)
        .scene(&*session, &Frame::at(Key::end_of(Ns::ms(200))));
    let heads: Vec<_> = scene.heads.iter().flat_map(|layer| layer.shapes.iter()).collect();
    let words = |part: &str| {
        heads
            .iter()
            .any(|shape| matches!(&shape.geometry, Geometry::Text { content, .. } if content.contains(part)))
    };
    assert!(words(", set") && !words("+150 ms"));
}

#[test]
fn a_drifting_clock_that_is_set_to_true_time_is_not_called_wrong() {
    let (b, at) = (node("B"), Ns::s(1));
    let mut scenario = crate::common::raft(1);
    scenario.clocks.insert(b, ClockSpec { drift_ppm: 100_000, ..ClockSpec::default() });
    let clock = run(scenario.clone()).trace().lane(b).expect("a lane").clock.clone();
    let offset = Some(clock.offset_showing(at, 0));
    let (over, drift_ppm, rate_ppm, uncertainty, uncertainty_ppm) = (None, None, None, None, None);
    scenario
        .push(at, Action::Clock { node: b, offset, over, drift_ppm, rate_ppm, uncertainty, uncertainty_ppm });
    assert_eq!(clock_words(run(scenario).trace(), b, Key::end_of(at)), "clock +10 %");
}

/// A node's uncertainty interval as (start px, end px, whether it has the class `lie`).
fn interval(layout: &Layout, session: &dyn Session, frame: &Frame, node: &str) -> (f64, f64, bool) {
    let scene = layout.scene(session, frame);
    let found = layer(&scene, "intervals").find(|shape| shape.key == node).expect("an interval");
    let Geometry::Rect { x, width, .. } = found.geometry else { panic!("{found:?}") };
    (x, x + width, is(found, "lie"))
}

#[test]
fn an_honest_clock_s_interval_holds_the_moment_and_a_lie_stands_beside_it() {
    let mut session = as_it_opens("truetime");
    let at = Key::end_of(Ns::ms(200));
    let layout = Layout::new(&*session, &View::default(), SPACE);
    let now = layout.x_of((Ns::ms(200), 0));
    // A is 30 ms fast, give or take 40.
    let (from, to, lie) = interval(&layout, &*session, &Frame::at(at), "A");
    let is_at = |x: f64, ms| (x - layout.x_of((Ns::ms(ms), u32::MAX))).abs() < 0.1;
    assert!(is_at(from, 190) && is_at(to, 270), "{from} to {to}");
    assert!(from < now && now < to && !lie);
    let mut scenario = session.scenario().clone();
    scenario.clocks.get_mut(&node("A")).expect("its clock is off").uncertainty = Ns::ms(5);
    session = run(scenario);
    let layout = Layout::new(&*session, &View::default(), SPACE);
    let (from, _, lie) = interval(&layout, &*session, &Frame::at(at), "A");
    assert!(from > layout.x_of((Ns::ms(200), 0)) && lie);
}

#[test]
fn an_event_that_is_selected_shows_the_interval_at_that_event() {
    let session = as_it_opens("truetime");
    let layout = Layout::new(&*session, &View::default(), SPACE);
    let id = *session.trace().order().iter().rfind(|id| id.node == node("B")).expect("B does something");
    let when = session.trace().event(id).expect("it happened").at();
    let frame = Frame { selected: Some(Selected::Event(id)), ..Frame::at(Key::end_of(Ns::ms(20))) };
    let (from, _, _) = interval(&layout, &*session, &frame, "B");
    assert!((from - layout.x_of((when - Ns::ms(70), u32::MAX))).abs() < 0.1, "{from}");
}

#[test]
fn a_lane_s_ticks_follow_the_corrections_of_its_clock() {
    let session = as_it_opens("cristian");
    let layout = Layout::new(&*session, &View { scale: TimeScale::True, ..View::default() }, SPACE);
    let scene = layout.scene(&*session, &Frame::at(Key::end_of(session.scenario().until)));
    // B starts 150 ms fast, and is right from 100 ms on.
    let numbers = layer(&scene, "labels").filter_map(|shape| {
        let Geometry::Text { content, .. } = &shape.geometry else { return None };
        let at = layout.time_at(shape.key.strip_prefix("clock-B-")?.parse().ok()?);
        let shown: f64 = content.trim_end_matches(" ms").parse().expect(content);
        (at > Ns::ms(100)).then(|| shown / 1e3 - at.as_secs_f64())
    });
    let errors: Vec<f64> = numbers.collect();
    assert!(!errors.is_empty() && errors.iter().all(|error| error.abs() < 0.005), "{errors:?}");
}
