//! Tests legibility at every moment: labels and numbers are readable, and a hidden future stays hidden.

use crate::common::{SPACE, count, is, layer, raft, run, scene, texts, troubled};
use lightcone_diagram::text::width;
use lightcone_diagram::{
    Anchor, Flow, Frame, Geometry, Layout, Scene, Shape, Space, Target, TimeScale, View,
};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{How, Latency};
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};
use lightcone_test_data::sample;

fn example(protocol: &str, title: &str) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(protocol).expect("a protocol of this name");
    let found = (entry.info.examples)().into_iter().find(|(name, _)| name.contains(title));
    run(found.expect("an example of this title").1)
}

/// A text's (left, right, baseline, content). `None` for rotated text and other shapes.
pub fn level(shape: &Shape) -> Option<(f64, f64, f64, &str)> {
    let Geometry::Text { x, y, anchor, rotate, size, content } = &shape.geometry else { return None };
    let wide = width(content, *size);
    let left = match anchor {
        Anchor::Start => *x,
        Anchor::Middle => x - wide / 2.0,
        Anchor::End => x - wide,
    };
    (*rotate == 0.0).then_some((left, left + wide, *y, content.as_str()))
}

fn at_end_of(session: &dyn Session, view: View, now: Ns) -> (Layout, Scene) {
    let layout = Layout::new(session, &view, SPACE);
    let scene = layout.scene(session, &Frame::at(Key::end_of(now)));
    (layout, scene)
}

#[test]
fn what_is_broken_is_said_at_full_strength_in_the_moment_it_breaks() {
    let session = example("raft", "A vote not persisted");
    let violation = &session.trace().violations()[0];
    let now = session.trace().event(violation.event).expect("it happened").key;
    let scene = Layout::new(&*session, &View::default(), SPACE).scene(&*session, &Frame::at(now));
    let place = |name: &str| scene.layers.iter().position(|layer| layer.name == name).expect("a layer");
    assert!(place("said") > place("veil"));
    assert!(layer(&scene, "said").any(|shape| is(shape, "violation-text")));
    assert!(layer(&scene, "said").any(|shape| is(shape, "violation")));
    assert_eq!(layer(&scene, "faults").filter(|shape| is(shape, "violation")).count(), 0);
}

#[test]
fn what_is_broken_is_said_close_to_where_it_broke_so_that_no_edge_of_the_window_cuts_it() {
    // The allowed distance to either side: a narrow text column at 12 px, plus a margin.
    const REACH: f64 = 18.0 * 12.0;
    for title in ["Figure 8", "A vote not persisted"] {
        let session = example("raft", title);
        let natural = Layout::natural_zoom(&*session);
        for zoom in [0.5, 0.75, 1.0, 1.3] {
            let space = Space { px_per_s: natural * zoom, ..SPACE };
            let layout = Layout::new(&*session, &View::default(), space);
            let scene = layout.scene(&*session, &Frame::at(Key::end_of(session.scenario().until)));
            let mut lines = 0;
            for layer in &scene.layers {
                for shape in layer.shapes.iter().filter(|shape| is(shape, "violation-text")) {
                    let Some((left, right, _, content)) = level(shape) else { continue };
                    let Some(Target::Event(event)) = shape.target else {
                        panic!("{content} is about an event")
                    };
                    let (x, _) = layout.event_at(event).expect("it is shown");
                    let reach = (x - left).max(right - x);
                    assert!(reach <= REACH, "{title}, {zoom}: {content} reaches {reach} px from its event");
                    lines += 1;
                }
            }
            assert!(lines > 0, "{title}, {zoom}");
        }
    }
}

#[test]
fn long_sweep_the_line_of_the_present_cuts_through_no_word() {
    for seed in 1..=3 {
        let session = run(troubled(seed));
        for ms in sample((0..1_500).step_by(7)) {
            let (layout, scene) = at_end_of(&*session, View::default(), Ns::ms(ms));
            let now = layout.x_of(Key::end_of(Ns::ms(ms)).instant());
            for shape in layer(&scene, "labels") {
                let Some((left, right, _, content)) = level(shape) else { continue };
                assert!(now <= left || now >= right, "seed {seed} at {ms} ms: {content}");
            }
        }
    }
}

#[test]
fn a_message_under_way_is_named_over_the_veil() {
    let session = run(raft(1));
    let (layout, scene) = at_end_of(&*session, View::default(), Ns::ms(175));
    let now = layout.x_of(Key::end_of(Ns::ms(175)).instant());
    let beyond = |shape: &&Shape| level(shape).is_some_and(|(left, ..)| left > now);
    let under_way: Vec<_> = layer(&scene, "under-way").filter_map(|shape| shape.target).collect();
    let faint = layer(&scene, "labels").filter(beyond).filter_map(|shape| shape.target);
    assert_eq!(faint.filter(|target| under_way.contains(target)).count(), 0);
    assert!(layer(&scene, "said").any(|shape| shape.target.is_some_and(|it| under_way.contains(&it))));
}

#[test]
fn the_same_words_do_not_stand_on_top_of_each_other() {
    for session in [example("raft", "A vote not persisted"), example("paxos", "Duelling"), run(raft(1))] {
        let (_, scene) = at_end_of(&*session, View::default(), Ns::s(10));
        let labels: Vec<_> =
            layer(&scene, "labels").filter(|shape| is(shape, "label")).filter_map(level).collect();
        for (index, one) in labels.iter().enumerate() {
            for other in labels[index + 1..].iter().filter(|other| other.3 == one.3) {
                let is_beside = one.0 < other.1 && other.0 < one.1;
                assert!(!is_beside || (one.2 - other.2).abs() > 17.0, "{one:?} and {other:?}");
            }
        }
    }
}

#[test]
fn numbers_on_the_axis_go_in_even_steps_and_are_all_as_precise() {
    let seconds = |text: &str| {
        let (number, unit) = text.split_once(' ').expect("a unit");
        number.parse::<f64>().expect("a number") / if unit == "ms" { 1e3 } else { 1.0 }
    };
    for scale in [TimeScale::True, TimeScale::Warped] {
        for seed in 1..=4 {
            let session = run(troubled(seed));
            let view = View { scale, ..View::default() };
            let (_, scene) = at_end_of(&*session, view, Ns::ms(1_500));
            let breaks: Vec<f64> = layer(&scene, "breaks").filter_map(level).map(|words| words.0).collect();
            let numbers: Vec<(f64, f64)> = layer(&scene, "axis")
                .filter_map(level)
                .map(|(left, _, _, text)| (left, seconds(text)))
                .collect();
            assert!(numbers.len() > 5, "{numbers:?}");
            for unit in [" ms", " s"] {
                let texts =
                    layer(&scene, "axis").filter_map(level).filter_map(|(.., text)| text.strip_suffix(unit));
                let lengths: Vec<Option<usize>> =
                    texts.map(|text| text.split('.').nth(1).map(str::len)).collect();
                assert!(lengths.windows(2).all(|pair| pair[0] == pair[1]), "{lengths:?}");
            }
            for three in numbers.windows(3) {
                let is_broken = breaks.iter().any(|&x| x > three[0].0 && x < three[2].0);
                let steps = (three[1].1 - three[0].1, three[2].1 - three[1].1);
                assert!(is_broken || (steps.0 - steps.1).abs() < 1e-9, "{scale:?}, seed {seed}: {three:?}");
            }
        }
    }
}

#[test]
fn long_sweep_numbers_on_the_axis_do_not_run_into_each_other() {
    for entry in sample(lightcone_protocols::all()) {
        for (title, scenario) in (entry.info.examples)() {
            let session = run(scenario);
            for flow in [Flow::LeftToRight, Flow::TopToBottom] {
                let view = View { flow, ..View::default() };
                let (_, scene) = at_end_of(&*session, view, Ns::s(60));
                let words = layer(&scene, "axis").chain(layer(&scene, "breaks")).filter_map(level);
                let words: Vec<_> = words.collect();
                for (index, one) in words.iter().enumerate() {
                    for other in &words[index + 1..] {
                        let is_apart = match flow {
                            Flow::LeftToRight => one.1 + 3.0 < other.0 || other.1 + 3.0 < one.0,
                            Flow::TopToBottom => (one.2 - other.2).abs() > 12.0,
                        };
                        assert!(is_apart, "{title}, {flow:?}: {one:?} and {other:?}");
                    }
                }
            }
        }
    }
}

#[test]
fn a_long_operation_says_what_it_is_wherever_one_looks() {
    let session = example("raft", "A leader cut off");
    let view = View { fold_routine: false, ..View::default() };
    let layout = Layout::new(&*session, &view, SPACE);
    let op = session.trace().ops().max_by_key(|op| {
        let at = |index| session.trace().event(lightcone_sim::ids::EventId { node: op.id.client, index });
        let ends = at(op.invoked).zip(op.returned.and_then(at));
        ends.map_or(Ns::ZERO, |(from, to)| to.key.at.since(from.key.at))
    });
    let op = op.expect("there are operations");
    let place = |index| layout.event_at(lightcone_sim::ids::EventId { node: op.id.client, index });
    let (from, to) =
        (place(op.invoked).expect("it is shown").0, op.returned.and_then(place).expect("it returned").0);
    assert!(to - from > 1_500.0, "a long one: {from} to {to}");
    let mut begin = from;
    while begin + 700.0 < to {
        let window = Some((begin, begin + 700.0));
        let scene = layout.scene(&*session, &Frame { window, ..Frame::at(Key::end_of(Ns::s(10))) });
        let bars = lightcone_diagram::shapes(&scene).filter(|shape| shape.target == Some(Target::Op(op.id)));
        assert_eq!(bars.filter(|shape| is(shape, "op")).count(), 1, "the bar itself, from {begin}");
        let mut words = lightcone_diagram::shapes(&scene)
            .filter(|shape| shape.class.starts_with("op-text"))
            .filter_map(level);
        assert!(
            words.any(|(left, right, ..)| left >= begin && right <= begin + 700.0),
            "no words from {begin}"
        );
        begin += 256.0;
    }
}

#[test]
fn a_leader_that_has_been_superseded_is_called_stale() {
    let session = example("raft", "A leader cut off");
    let said = |now| {
        let (_, scene) = at_end_of(&*session, View::default(), now);
        let heads = scene.heads.iter().flat_map(|layer| layer.shapes.iter());
        heads
            .filter(|shape| matches!(&shape.geometry, Geometry::Text { content, .. } if content == "stale"))
            .count()
    };
    assert_eq!(said(Ns::ms(1_900)), 0, "one leader, and no other");
    assert_eq!(said(Ns::ms(2_800)), 1, "the one that was cut off still leads");
    assert_eq!(said(Ns::ms(4_900)), 0, "it has heard of the other");
    let (_, scene) = at_end_of(&*session, View::default(), Ns::ms(2_800));
    assert!(count(&scene, "lane-stale") > 0);
    let (_, hidden) = at_end_of(&*session, View { hide_future: true, ..View::default() }, Ns::ms(1_900));
    assert_eq!(count(&hidden, "lane-stale"), 0);
}

#[test]
fn a_stale_leader_is_called_so_in_whole_words_where_lanes_are_close() {
    let session = example("raft", "A leader cut off");
    let is_stale_leader = |words: &str| ["leader 1, stale", "stale leader", "old leader"].contains(&words);
    for across_px in [220.0, 260.0, 300.0] {
        let view = View { lane_gap_px: 30.0, ..View::default() };
        let layout = Layout::new(&*session, &view, Space { across_px, ..SPACE });
        let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(2_800))));
        let heads = scene.heads.iter().flat_map(|layer| layer.shapes.iter());
        let words = heads.filter_map(|shape| match &shape.geometry {
            Geometry::Text { content, .. } => Some(content.as_str()),
            _ => None,
        });
        assert!(words.clone().any(is_stale_leader), "{:?}", words.collect::<Vec<_>>());
    }
}

#[test]
fn a_node_that_lies_is_told_from_the_others_as_long_as_it_does() {
    let entry = lightcone_protocols::find("oral").expect("a protocol of this name");
    let (node, mut scenario) = (NodeId::server(0), (entry.scenario)(None));
    scenario.script.clear();
    let byzantine = |how| Action::Byzantine { node, how, to: None, field: None, value: None, until: None };
    scenario.push(Ns::ms(50), byzantine(How::Equivocate));
    scenario.push(Ns::ms(150), byzantine(How::Honest));
    let session = run(scenario);
    for (now, marked) in [(Ns::ms(40), 0), (Ns::ms(100), 1), (Ns::ms(160), 0)] {
        let (_, scene) = at_end_of(&*session, View { hide_future: true, ..View::default() }, now);
        let heads = scene.heads.iter().flat_map(|layer| layer.shapes.iter());
        let words = heads.filter(
            |shape| matches!(&shape.geometry, Geometry::Text { content, .. } if content == "byzantine"),
        );
        assert_eq!(words.count(), marked, "its head at {now}");
        assert_eq!(count(&scene, "lane-lies") > 0, now > Ns::ms(50), "its lane at {now}");
    }
}

#[test]
fn two_messages_of_one_step_that_arrive_together_are_two_lines() {
    let entry = lightcone_protocols::find("paxos").expect("a protocol of this name");
    let mut scenario = (entry.scenario)(None);
    scenario.network.latency = Latency::Constant(Ns::ms(20));
    scenario.until = Ns::ms(400);
    let session = run(scenario);
    for scale in [TimeScale::True, TimeScale::Warped] {
        let (_, scene) = at_end_of(&*session, View { scale, ..View::default() }, Ns::ms(400));
        let mut lines: Vec<(String, [i64; 4])> = layer(&scene, "arrows")
            .filter(|shape| is(shape, "arrow"))
            .filter_map(|shape| match shape.geometry {
                Geometry::Line { x1, y1, x2, y2 } => {
                    Some((shape.key.clone(), [x1, y1, x2, y2].map(|px| px as i64)))
                }
                _ => None,
            })
            .collect();
        assert!(lines.len() > 10);
        lines.sort_by_key(|line| line.1);
        let same = lines.windows(2).find(|pair| pair[0].1 == pair[1].1);
        assert_eq!(same, None, "{scale:?}");
    }
}

/// The right end of a line or rectangle, or a circle's centre. Other shapes are ignored.
fn reach(shape: &Shape) -> f64 {
    match &shape.geometry {
        Geometry::Line { x1, x2, .. } => x1.max(*x2),
        Geometry::Rect { x, width, .. } => x + width,
        Geometry::Circle { cx, .. } => *cx,
        _ => f64::NEG_INFINITY,
    }
}

#[test]
fn sweep_nothing_of_a_hidden_future_can_be_measured() {
    let session = run(Scenario { until: Ns::ms(1_500), ..troubled(2) });
    let view = View { hide_future: true, ..View::default() };
    for ms in sample((0..1_500).step_by(13)) {
        let (layout, scene) = at_end_of(&*session, view.clone(), Ns::ms(ms));
        let now = layout.x_of(Key::end_of(Ns::ms(ms)).instant());
        assert_eq!(layer(&scene, "timers").count(), 0);
        for shape in lightcone_diagram::shapes(&scene).filter(|shape| is(shape, "label")) {
            assert!(level(shape).is_none_or(|(_, right, ..)| right <= now + 1.0), "{ms} ms: {shape:?}");
        }
        for part in scene.layers.iter().filter(|part| !["now", "said", "labels"].contains(&part.name)) {
            // A dotted rest only continues the arrow that is in sight.
            for shape in part.shapes.iter().filter(|shape| !is(shape, "ghost")) {
                // Allow for the minimum length of a bar that has just begun.
                assert!(reach(shape) <= now + 13.0, "{} at {ms} ms: {shape:?}", part.name);
            }
        }
    }
}

#[test]
fn a_label_that_finds_no_room_is_told_by_its_arrow() {
    let session = run(raft(1));
    let scene = scene(&*session, &View::default(), Ns::ms(1_500));
    assert!(!texts(&scene).is_empty());
    for shape in layer(&scene, "arrows").filter(|shape| is(shape, "arrow")) {
        let Some(Target::Message(id)) = shape.target else { continue };
        let told = session.message(id.original()).expect("it was sent");
        assert!(shape.title.as_ref().is_some_and(|title| title.contains(&told.label)), "{shape:?}");
    }
}

#[test]
fn long_sweep_a_new_role_is_never_told_by_a_number_alone() {
    for entry in sample(lightcone_protocols::all()) {
        for (title, scenario) in (entry.info.examples)() {
            let session = run(scenario);
            for flow in [Flow::LeftToRight, Flow::TopToBottom] {
                let (_, scene) = at_end_of(&*session, View { flow, ..View::default() }, Ns::s(60));
                for shape in layer(&scene, "labels").filter(|shape| is(shape, "role-word")) {
                    let (Some(Target::Event(id)), Geometry::Text { content, .. }) =
                        (shape.target, &shape.geometry)
                    else {
                        panic!("a word by an event: {shape:?}");
                    };
                    let statuses = &session.trace().lane(id.node).expect("a lane").statuses;
                    let position =
                        statuses.iter().position(|(index, _)| *index == id.index).expect("it changes");
                    let role = |position: usize| statuses[position].1.map(|status| status.role);
                    let after = role(position).expect("it has a role");
                    let is_told = content.get(..3) == after.get(..3);
                    assert!(
                        is_told || role(position - 1) == Some(after),
                        "{title}, {flow:?}: {id} {content}"
                    );
                }
            }
        }
    }
}

#[test]
fn most_messages_say_what_they_are_where_there_is_room() {
    for protocol in ["2pc", "paxos"] {
        let entry = lightcone_protocols::find(protocol).expect("a protocol of this name");
        let session = run(Scenario { until: Ns::s(2), ..(entry.scenario)(None) });
        let space = Space { px_per_s: Layout::natural_zoom(&*session), along_px: 1_600.0, ..SPACE };
        let view = View { stretch: Layout::stretch(&*session, &View::default(), space), ..View::default() };
        let scene = Layout::new(&*session, &view, space).scene(&*session, &Frame::at(Key::end_of(Ns::s(2))));
        let said = |shape: &&Shape| is(shape, "label");
        let labels: Vec<_> = layer(&scene, "labels").filter(said).collect();
        let is_whole = |shape: &&&Shape| match (&shape.geometry, shape.target) {
            (Geometry::Text { content, .. }, Some(Target::Message(id))) => {
                session.message(id).is_some_and(|told| told.label == *content)
            }
            _ => false,
        };
        let whole = labels.iter().filter(is_whole).count();
        // A broadcast has one label.
        let broadcast = |(id, _)| (session.trace().sender(id), session.message(id).map(|told| told.label));
        let sent = session.trace().messages().map(broadcast).collect::<std::collections::BTreeSet<_>>().len();
        assert!(labels.len() * 10 >= sent * 8, "{protocol}: {} of {sent}", labels.len());
        assert!(whole * 10 >= sent * 6, "{protocol}: {whole} of {sent} in whole");
    }
}

#[test]
fn a_partition_says_its_name_wherever_one_looks() {
    let session = example("raft", "A leader cut off");
    let (layout, scene) = at_end_of(&*session, View::default(), Ns::s(10));
    let (from, to) = (layout.x_of((Ns::s(2), 0)), layout.x_of((Ns::s(4), 0)));
    let names = layer(&scene, "labels").filter(|shape| is(shape, "band-name")).filter_map(level);
    let mut names: Vec<_> = names.map(|(left, right, ..)| (left, right)).collect();
    names.sort_by(|one, other| one.0.total_cmp(&other.0));
    assert!(names[0].0 < from + 100.0 && names[names.len() - 1].1 > to - 700.0, "{from} to {to}: {names:?}");
    for pair in names.windows(2) {
        assert!(pair[1].0 - pair[0].1 > 40.0 && pair[1].1 - pair[0].0 < 1_000.0, "{pair:?}");
    }
}

#[test]
fn an_edit_moves_nothing_of_what_was_before_it() {
    let (node, at) = (|name: &str| name.parse().expect("a node"), Ns::ms(1_000));
    let groups = vec![vec![node("A"), node("B")], vec![node("C"), node("D"), node("E")]];
    let edits = [
        Action::Crash { node: node("C") },
        Action::Pause { node: node("A"), vm: false },
        Action::Partition { groups, until: Some(Ns::ms(1_300)), one_way: false },
    ];
    for (seed, edit) in (1..=4).flat_map(|seed| edits.iter().map(move |edit| (seed, edit.clone()))) {
        let before = run(raft(seed));
        let mut scenario = raft(seed);
        scenario.push(at, edit.clone());
        let after = run(scenario);
        let drawn = |session: &dyn Session| {
            let space = Space { px_per_s: Layout::natural_zoom(session), ..SPACE };
            let layout = Layout::new(session, &View::default(), space);
            let scene = layout.scene(session, &Frame::at(Key::end_of(Ns::ms(1_500))));
            (layout, scene)
        };
        let ((layout, scene), (new, changed)) = (drawn(&*before), drawn(&*after));
        assert_eq!(layout.gutter(), new.gutter());
        // Stop short of the edit, which may affect messages already in flight.
        let known = layout.x_of((Ns::ms(950), 0));
        for &id in before.trace().order() {
            if before.trace().event(id).is_some_and(|event| event.key.at < Ns::ms(950)) {
                assert_eq!(layout.event_at(id), new.event_at(id), "seed {seed}, {edit:?}: {id}");
            }
        }
        let words = |scene: &Scene| -> Vec<String> {
            let words = layer(scene, "labels").filter_map(level).filter(|words| words.1 < known - 60.0);
            words.map(|words| format!("{words:?}")).collect()
        };
        assert_eq!(words(&scene), words(&changed), "seed {seed}, {edit:?}");
    }
}
