use lightcone_diagram::{
    Flow, Focus, Frame, Geometry, Ink, Layout, Scene, Shape, Space, Target, Theme, View, cluster, lane_order,
    shapes, state_names, svg_between, text,
};
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use crate::common::{SPACE, count, is, layer, raft, run, scene, troubled};

const PHONE: Space = Space { across_px: 390.0, along_px: 420.0, ..SPACE };

/// The scenario of the lesson *Minority leader*, partitioned into `groups`. B leads A and C, while E still leads D.
/// Each leader gets a write at 1.22 s.
fn minority_with(groups: &str) -> Scenario {
    let text = format!(
        r#"{{"version": 1, "protocol": "raft", "nodes": 5, "seed": 10, "until": "2.5s",
        "workload": {{"clients": 2, "ops": []}}, "script": [
        {{"id": 1, "at": "1s", "do": "partition", "groups": {groups}, "until": "2s"}},
        {{"id": 2, "at": "1.22s", "do": "op", "client": "c2", "op": "put x 2", "node": "B"}},
        {{"id": 3, "at": "1.22s", "do": "op", "client": "c1", "op": "put x 1", "node": "E"}}]}}"#
    );
    serde_json::from_str(&text).unwrap()
}

fn minority() -> Box<dyn Session> {
    run(minority_with(r#"[["A", "B", "C", "c2"], ["D", "E", "c1"]]"#))
}

fn usual(protocol: &str) -> Box<dyn Session> {
    run((lightcone_protocols::find(protocol).unwrap().scenario)(None))
}

fn showing(names: &[&str]) -> View {
    View { state: Some(names.iter().map(|&name| name.to_owned()).collect()), ..View::default() }
}

fn about(on: &[&str], from: u64, to: u64) -> View {
    let on = on.iter().map(|&subject| subject.to_owned()).collect();
    View { focus: Some(Focus { on, from: Some(Ns::ms(from)), to: Some(Ns::ms(to)) }), ..View::default() }
}

fn framed(session: &dyn Session, view: &View, space: Space, ms: u64) -> Scene {
    Layout::framed(session, view, space, Ink::NONE).scene(session, &Frame::at(Key::end_of(Ns::ms(ms))))
}

fn tail(scene: &Scene) -> &[Shape] {
    &scene.tail().unwrap().0.shapes
}

/// The screen reader text of each state picture.
fn titles<'a>(shapes: impl IntoIterator<Item = &'a Shape>) -> Vec<&'a str> {
    shapes
        .into_iter()
        .filter(|shape| is(shape, "state-cell"))
        .filter_map(|shape| shape.title.as_deref())
        .collect()
}

fn title<'a>(scene: &'a Scene, start: &str) -> &'a str {
    let all = titles(tail(scene));
    all.iter().find(|title| title.starts_with(start)).unwrap_or_else(|| panic!("no {start} in {all:?}"))
}

/// Each text with its left and right edge and its baseline.
fn written(shapes: &[Shape]) -> Vec<(&str, f64, f64, f64)> {
    fn edges(shape: &Shape) -> Option<(&str, f64, f64, f64)> {
        let Geometry::Text { x, y, anchor, size, content, .. } = &shape.geometry else { return None };
        let is_plain = is(shape, "state-aside") || is(shape, "state-heading");
        let wide = if is_plain { text::width(content, *size) } else { text::bold_width(content, *size) };
        let left = if anchor.name() == "middle" { x - wide / 2.0 } else { *x };
        Some((content.as_str(), left, left + wide, *y))
    }
    shapes.iter().filter_map(edges).collect()
}

fn order(session: &dyn Session, view: &View) -> String {
    lane_order(session, view).iter().map(NodeId::to_string).collect::<Vec<_>>().join(" ")
}

/// The tooltips of the quorum counts beside events.
fn counts(scene: &Scene) -> Vec<&str> {
    let mut counts = titles(
        layer(scene, "labels").chain(layer(scene, "said")).filter(|shape| shape.class == "state-cell"),
    );
    counts.sort_unstable();
    counts
}

#[test]
fn the_minority_leaders_write_stays_dashed_and_its_client_waits() {
    let session = minority();
    let view = about(&["call c1", "call c2"], 1_200, 1_290);
    let layout = Layout::framed(&*session, &view, SPACE, Ink::ALL);
    let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(1_290))));
    assert!(title(&scene, "B, log").ends_with("x=2 (changed)"));
    assert_eq!(title(&scene, "E, log"), "E, log: no-op, x=1 (not committed) (changed)");
    assert_eq!(title(&scene, "c2"), "c2: write x=2: ok");
    assert_eq!(title(&scene, "c1"), "c1: write x=1 waits");
    // A and C have not heard of the commit yet.
    assert_eq!(count(&scene, "state-box tentative"), 4);
    assert_eq!(count(&scene, "state-ring"), 3, "a leader has no election timer");
    let mut middles: Vec<i64> = written(tail(&scene))
        .iter()
        .filter(|(text, ..)| text.starts_with("x="))
        .map(|(_, left, right, _)| ((left + right) / 2.0).round() as i64)
        .collect();
    middles.dedup();
    assert!(middles.len() == 2 && middles[0] > middles[1], "x=2 has index 3, and x=1 index 2: {middles:?}");
    let reasons = ["B, copies: 3 of 5, needs 3, a majority", "E, copies: 2 of 5, needs 3, too few"];
    assert_eq!(counts(&scene), reasons);

    // After C's answer, B is one copy short of a quorum. That count is shown only if B is still short at the playhead.
    let one_answer = framed(&*session, &about(&["from C to B"], 1_240, 1_290), SPACE, 1_290);
    assert_eq!(counts(&one_answer), [""; 0]);
    let sooner = framed(&*session, &about(&["from C to B"], 1_240, 1_265), SPACE, 1_265);
    assert_eq!(counts(&sooner), ["B, copies: 2 of 5, needs 3, too few"]);

    // Before the writes, no picture reveals them.
    let before = framed(&*session, &View { hide_future: true, ..view }, SPACE, 1_210);
    assert_eq!(counts(&before), [""; 0]);
    assert!(titles(tail(&before)).iter().all(|title| !title.contains('x')));
}

#[test]
fn an_idle_leader_that_is_cut_off_names_the_entry_that_it_counts() {
    let session = minority();
    let scene = framed(&*session, &showing(&["copies"]), SPACE, 1_200);
    assert_eq!(title(&scene, "E, copies"), "E, copies: 5 of 5, needs 3, of entry 1");
}

#[test]
fn an_election_shows_its_votes_where_it_is_won() {
    let session = minority();
    let scene = framed(&*session, &about(&["all"], 1_000, 1_200), SPACE, 1_200);
    assert!(counts(&scene).contains(&"B, votes: 3 of 5, needs 3, a majority"));
}

#[test]
fn a_view_has_pictures_only_if_it_names_them_or_has_a_focus() {
    let session = minority();
    let size = |view: &View| Layout::new(&*session, view, SPACE).tail();
    let focus = about(&["call c1"], 1_200, 1_290);
    assert_eq!(size(&View::default()), 0.0);
    assert_eq!(size(&showing(&["no such thing"])), 0.0);
    assert_eq!(size(&View { state: Some(Vec::new()), ..focus.clone() }), 0.0);
    assert!((100.0..SPACE.along_px * 0.3).contains(&size(&focus)));
    let names = state_names(&*session);
    assert_eq!(names.usual().collect::<Vec<_>>(), ["log", "election timer"]);
    assert!(names.pictures.contains(&"votes") && names.fields.contains(&"votedFor"));
    let scene = scene(&*session, &showing(&["currentTerm"]), Ns::ms(1_290));
    assert!(
        title(&scene, "B").starts_with("B, currentTerm: 2")
            && title(&scene, "E").starts_with("E, currentTerm: 1")
    );
    let file = svg_between(&scene, Theme::Light, (100.0, 400.0));
    let width = scene.gutter + 300.0 + scene.tail().unwrap().1;
    assert!(file.contains(&format!("width=\"{width}\"")) && file.contains("translate(300 0)"));
}

#[test]
fn a_countdown_runs_down_on_its_nodes_own_clock() {
    let mut scenario = raft(1);
    // Twice as fast as true time.
    scenario.push(Ns::ZERO, Action::clock(NodeId::server(0), None, Some(1_000_000)));
    let session = run(scenario);
    let left = |node: &str, ms: u64| -> f64 {
        let scene = scene(&*session, &showing(&["election timer"]), Ns::ms(ms));
        title(&scene, node).split(' ').nth(3).unwrap().parse().unwrap()
    };
    assert!((left("A", 1) - left("A", 21) - 40.0).abs() <= 1.0);
    assert!((left("B", 1) - left("B", 21) - 20.0).abs() <= 1.0);
}

#[test]
fn a_commit_wait_lies_beside_its_lane_and_no_farther_than_is_known() {
    let session = usual("truetime");
    let view = showing(&["commit wait"]);
    let bars = |view: &View, now: Ns| -> Vec<(f64, f64)> {
        let scene = scene(&*session, view, now);
        let ends = |shape: &Shape| match shape.geometry {
            Geometry::Rect { x, width, .. } => Some((x, x + width)),
            _ => None,
        };
        layer(&scene, "spans").filter_map(ends).collect()
    };
    let (from, to) = bars(&view, Ns::ZERO)[0];
    let middle = Layout::new(&*session, &view, SPACE).time_at((from + to) / 2.0);
    let known = bars(&View { hide_future: true, ..view }, middle);
    assert!(
        known.len() == 1 && known[0].0 == from && (known[0].1 - (from + to) / 2.0).abs() < 1.0,
        "{known:?}"
    );
    assert!(bars(&View::default(), Ns::ZERO).is_empty());
}

#[test]
fn no_picture_leaves_its_tail_or_covers_another_at_any_moment() {
    let protocols = ["paxos", "2pc", "percolator", "crdt", "truetime", "swim"];
    for session in protocols.map(usual).into_iter().chain([run(troubled(3))]) {
        let names: Vec<&str> = state_names(&*session).all().take(4).collect();
        for (flow, space) in [(Flow::LeftToRight, SPACE), (Flow::TopToBottom, PHONE)] {
            let layout = Layout::new(&*session, &View { flow, ..showing(&names) }, space);
            let (right, bottom) = match flow {
                Flow::LeftToRight => (layout.gutter() + layout.tail(), layout.across()),
                Flow::TopToBottom => (space.across_px, layout.gutter() + layout.tail()),
            };
            for step in 0..=12 {
                let now = Key::end_of(Ns(session.trace().reached().0 / 144 * step * step));
                let layer = layout.state(&*session, now, (0.0, f64::INFINITY)).unwrap();
                let all = written(&layer.shapes);
                for (index, one) in all.iter().enumerate() {
                    let what = format!("{} {flow:?} at {}: {one:?}", session.scenario().protocol, now.at);
                    assert!(one.2 <= right && one.3 <= bottom, "{what}");
                    if let Some(start) = one.0.strip_suffix('…') {
                        let last = start.rsplit(' ').next().unwrap();
                        let whole = titles(layer.shapes.iter()).join(" ");
                        let ends_word = |(at, _): (usize, &str)| {
                            !whole[at + last.len()..].starts_with(char::is_alphanumeric)
                        };
                        assert!(whole.match_indices(last).any(ends_word), "cut within a word: {what}");
                    }
                    let covers = |other: &&(&str, f64, f64, f64)| {
                        one.1 < other.2 - 0.2 && other.1 < one.2 - 0.2 && (one.3 - other.3).abs() < 12.0
                    };
                    assert_eq!(all[..index].iter().find(covers), None, "{what}");
                }
            }
        }
    }
}

#[test]
fn of_many_lanes_only_those_in_sight_are_read() {
    let mut scenario = raft(1);
    (scenario.nodes, scenario.until) = (100, Ns::ms(20));
    let session = run(scenario);
    let layout = Layout::new(&*session, &showing(&["election timer"]), SPACE);
    let y = layout.lane_y(NodeId::server(80)).unwrap();
    let layer = layout.state(&*session, Key::end_of(Ns::ms(10)), (y, y + 100.0)).unwrap();
    let seen = titles(layer.shapes.iter());
    assert!(
        seen.len() < 10 && seen.iter().any(|title| title.starts_with(&format!("{},", NodeId::server(80))))
    );
}

#[test]
fn the_cluster_has_the_same_pictures() {
    let session = minority();
    let (view, now) = (showing(&["log", "election timer"]), Ns::ms(1_290));
    let drawn = cluster(&*session, &view, &Frame::at(Key::end_of(now)), (1_000.0, 600.0));
    let mut beside = titles(drawn.layers.iter().flat_map(|layer| layer.shapes.iter()));
    let scene = scene(&*session, &view, now);
    let mut at_ends = titles(tail(&scene));
    beside.sort();
    at_ends.sort();
    assert_eq!(beside, at_ends);
}

/// The (near, far) edges of each partition's band across the lanes.
fn walls(scene: &Scene) -> Vec<(f64, f64)> {
    let across = |shape: &Shape| match shape.geometry {
        Geometry::Line { y1, y2, .. } if shape.key.ends_with("begin") => Some((y1, y2)),
        _ => None,
    };
    shapes(scene).filter(|shape| is(shape, "edge partition")).filter_map(across).collect()
}

#[test]
fn the_sides_of_a_partition_are_islands_with_one_wall_between_them() {
    let session = minority();
    let view = View::default();
    assert_eq!(order(&*session, &view), "c2 A B C D E c1");
    let layout = Layout::new(&*session, &view, SPACE);
    let y = |name: &str| layout.lane_y(name.parse().unwrap()).unwrap();
    let whole = scene(&*session, &view, Ns::ms(2_500));
    assert!(matches!(walls(&whole)[..], [(near, far)] if y("C") < near && far < y("D")));
    assert_eq!(count(&whole, "island"), 0, "the wall tells the sides");
    let split = View { order: vec![NodeId::server(0)], ..about(&["all"], 1_200, 1_290) };
    let tints = |scene: &Scene| -> Vec<_> {
        shapes(scene).filter(|shape| is(shape, "island")).filter_map(|shape| shape.epoch).take(2).collect()
    };
    assert_eq!(tints(&framed(&*session, &split, SPACE, 1_290)), [2, 1], "the terms of B and E");
    assert_eq!(count(&whole, "gate"), 0);
    let quiz = scene(&*session, &View { hide_future: true, ..view }, Ns::ms(900));
    assert_eq!(count(&quiz, "island") + count(&quiz, "band"), 0);
    assert_eq!(order(&*session, &about(&["all"], 0, 900)), "A B C D E c1 c2");
}

#[test]
fn where_no_order_serves_tints_tell_the_sides_and_no_wall_parts_them() {
    let mut scenario = minority_with(r#"[["A", "B"], ["C"]]"#);
    let mut part = |ms: u64, groups: [&[u16]; 2]| {
        let groups = groups.map(|group| group.iter().copied().map(NodeId::server).collect()).to_vec();
        scenario.push(Ns::ms(ms), Action::Partition { groups, until: Some(Ns::ms(ms + 50)), one_way: false });
    };
    part(100, [&[0, 2], &[1]]);
    part(300, [&[1, 2], &[0]]);
    let session = run(scenario);
    assert_eq!(order(&*session, &View::default()), "A B C D E c1 c2");
    assert!(order(&*session, &about(&["partition"], 90, 200)).starts_with("A C B"));
    let first = Layout::new(&*session, &View::default(), SPACE).lane_y(NodeId::server(0)).unwrap();
    let all = walls(&scene(&*session, &View::default(), Ns::ZERO));
    assert_eq!((all.len(), all.iter().filter(|wall| wall.1 < first).count()), (3, 1), "{all:?}");

    // An explicit lane order is kept.
    let session = minority();
    let view = View { order: vec![NodeId::server(0)], ..View::default() };
    assert_eq!(order(&*session, &view), "A B C D E c1 c2");
    assert!(matches!(walls(&scene(&*session, &view, Ns::ZERO))[..], [(_, far)] if far < first));
}

#[test]
fn a_client_in_no_group_joins_its_side_in_a_scene_and_passes_a_gate_elsewhere() {
    let session = run(minority_with(r#"[["A", "B", "C"], ["D", "E"]]"#));
    assert!(count(&scene(&*session, &View::default(), Ns::ms(2_500)), "gate") > 0);
    // The focus ends before c1 gives up on E and tries the other side of the partition.
    let view = about(&["call c1", "call c2"], 1_200, 1_290);
    assert_eq!(order(&*session, &view), "c2 A B C D E c1");
    let below_first = Layout::framed(&*session, &view, SPACE, Ink::NONE).lane_y(NodeId::server(0)).unwrap();
    assert!(matches!(walls(&framed(&*session, &view, SPACE, 1_290))[..], [(near, _)] if near > below_first));
}

#[test]
fn a_live_view_labels_the_last_message_once_at_every_step() {
    for session in ["paxos", "2pc", "raft"].map(usual) {
        let (layout, trace) = (Layout::new(&*session, &showing(&["auto"]), SPACE), session.trace());
        for &id in trace.order().iter().take(40) {
            let Some(message) = trace.received_at(id).find(|message| message.node != id.node) else {
                continue;
            };
            let frame = Frame { window: Some((0.0, 6_000.0)), ..Frame::at(trace.event(id).unwrap().key) };
            let scene = layout.scene(&*session, &frame);
            let all = scene.layers.iter().flat_map(|layer| layer.shapes.iter());
            let labels: Vec<_> = all
                .filter(|shape| is(shape, "label") && shape.target == Some(Target::Message(message)))
                .filter(|line| !line.key.contains('~'))
                .collect();
            assert!(labels.len() == 1 && is(labels[0], "last"), "{id}: {labels:?}");
        }
    }
}

#[test]
fn paxos_explains_all_of_its_state() {
    let session = usual("paxos");
    for name in state_names(&*session).all() {
        assert!(session.simulation().legend().sentence(name).is_some(), "{name}");
    }
}

#[test]
fn multi_paxos_and_three_phase_commit_explain_their_state_and_refusals() {
    for (protocol, refusal) in [("multi_paxos", "no"), ("3pc", "abort")] {
        let session = usual(protocol);
        assert!(session.simulation().legend().is_refusal(refusal), "{protocol}");
        for name in state_names(&*session).all() {
            assert!(session.simulation().legend().sentence(name).is_some(), "{protocol}: {name}");
        }
    }
}

#[test]
fn the_write_to_a_stale_leader_is_a_highlight() {
    let session = minority();
    let trace = session.trace();
    let mut stops = trace.plain_beats().into_iter().filter_map(|stop| trace.last_event(stop));
    assert!(
        stops.any(|id| id.node == NodeId::server(4)
            && trace.received_at(id).any(|message| message.node.is_client()))
    );
}

#[test]
fn in_a_duel_the_last_label_lies_along_its_arrow() {
    let session = usual("paxos");
    let trace = session.trace();
    let layout = Layout::new(
        &*session,
        &showing(&["auto"]),
        Space { px_per_s: Layout::natural_zoom(&*session), ..SPACE },
    );

    let mut along = 0;
    for &id in trace.order().iter().take(22).filter(|id| !id.node.is_client()) {
        let scene = layout.scene(&*session, &Frame::at(trace.event(id).unwrap().key));
        for label in layer(&scene, "said").filter(|shape| is(shape, "last") && !is(shape, "client")) {
            // Only a very steep arrow has its label upright beside it.
            assert!(layer(&scene, "said").all(|shape| shape.key != "last-label~leader"), "{label:?}");
            along += usize::from(matches!(label.geometry, Geometry::Text { rotate, .. } if rotate != 0.0));
        }
    }
    assert!(along > 8, "{along}");
}
