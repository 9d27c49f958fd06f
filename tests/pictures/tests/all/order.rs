//! Verdicts on pairs of events, their chains and their bands, against a search that knows no vector clocks.

use std::collections::{BTreeMap, VecDeque};

use lightcone_diagram::{
    Frame, Geometry, Layout, Scene, Selected, Space, Stamps, Target, Telling, View, shapes,
};
use lightcone_pictures::{moments, sketch};
use lightcone_sim::Session;
use lightcone_sim::ask::Question;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::{self, LoggedEvent, Recording};
use lightcone_sim::story::Story;
use lightcone_sim::trace::Trace;
use lightcone_tests::run::run;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

/// Random runs with faults, random sketches, and a log in which events receive several messages.
fn runs() -> impl Iterator<Item = (String, Box<dyn Session>, Key)> {
    let mut random = SplitMix64::seed_from_u64(82);
    let events = [(); 60].map(|()| LoggedEvent { lane: random.random_range(0..6), at: None, words: "works" });
    let pairs = (0..60u32).step_by(3).flat_map(|to| (to.saturating_sub(4)..to).map(move |from| (from, to)));
    let messages: Vec<_> =
        pairs.filter(|&(from, to)| events[from as usize].lane != events[to as usize].lane).collect();
    let log = Recording::new((0..6).map(|host| format!("host{host}")).collect(), &events, &messages)
        .expect("a valid log");

    let sketches = (0..20)
        .map(move |index| (format!("sketch {index}"), lightcone_sketch::scenario(&sketch(&mut random))));
    let drawn =
        sketches.chain([("log".to_owned(), recorded::scenario(log, "log"))]).map(|(name, scenario)| {
            let session = run(&scenario);
            let end = Key::end_of(session.trace().reached());
            (name, session, end)
        });
    moments(7).chain(drawn)
}

/// Each event's neighbours in one direction of time, with the number of messages that the step takes.
struct Graph(BTreeMap<EventId, Vec<(EventId, usize)>>);

impl Graph {
    fn of(trace: &Trace, is_forward: bool) -> Graph {
        let local = trace.order().iter().map(|&id| (EventId { index: id.index - 1, ..id }, id, 0));
        let handled = trace.messages().filter(|(_, message)| message.fate.event > 0);
        let sent = handled.map(|(id, it)| {
            (trace.sender(id).expect("a sender"), EventId { node: it.to, index: it.fate.event }, 1)
        });

        let mut graph = Graph(BTreeMap::new());
        for (one, next, cost) in local.chain(sent) {
            let (from, to) = if is_forward { (one, next) } else { (next, one) };
            graph.0.entry(from).or_default().push((to, cost));
        }
        graph
    }

    /// The fewest messages to each event that can be reached.
    fn reach(&self, from: EventId) -> BTreeMap<EventId, usize> {
        let mut reached = BTreeMap::new();
        let mut open = VecDeque::from([(from, 0)]);
        while let Some((id, count)) = open.pop_front() {
            if reached.contains_key(&id) {
                continue;
            }
            reached.insert(id, count);
            for &(next, cost) in self.0.get(&id).into_iter().flatten() {
                if cost == 0 { open.push_front((next, count)) } else { open.push_back((next, count + 1)) }
            }
        }
        reached
    }
}

#[test]
fn each_verdict_agrees_with_reachability_and_has_a_shortest_chain() {
    let mut random = SplitMix64::seed_from_u64(1);
    let [mut concurrent, mut chains] = [0, 0];
    for (name, session, _) in runs() {
        let trace = session.trace();
        let story = Story::of(trace);
        let graphs = [true, false].map(|is_forward| Graph::of(trace, is_forward));
        let faults = trace.order().iter().filter(|&&id| !trace.event(id).unwrap().kind.is_activation());
        let some = (0..10).filter_map(|_| trace.order().choose(&mut random));
        let events: Vec<EventId> = faults.take(3).chain(some).copied().collect();

        for &a in &events {
            let [future, past] = graphs.each_ref().map(|graph| graph.reach(a));
            for &b in &events {
                let answer =
                    Question::Order(a, b).answer(&*session, &story, Key::end_of(trace.reached())).unwrap();
                let letter = |id| &answer.names.iter().find(|(named, _)| *named == id).unwrap().1;
                let (first, then) = if past.contains_key(&b) { (b, a) } else { (a, b) };
                let fewest = future.get(&b).or(past.get(&b));
                let verdict = match fewest {
                    _ if a == b => "Select a second event".to_owned(),
                    Some(_) => format!("{} happened before {}:", letter(first), letter(then)),
                    None => format!("{} and {} are concurrent:", letter(a), letter(b)),
                };
                assert!(answer.sentence.starts_with(&verdict), "{name}: {answer:?}");
                assert_eq!(answer.messages.len(), fewest.copied().unwrap_or(0), "{name}: {answer:?}");

                let leads = |one: EventId, next: EventId| one.node == next.node && one.index <= next.index;
                let end = answer.messages.iter().fold(first, |here, &id| {
                    let message = trace.message(id).unwrap();
                    assert!(
                        leads(here, trace.sender(id).unwrap()) && message.fate.event > 0,
                        "{name}: {answer:?}"
                    );
                    EventId { node: message.to, index: message.fate.event }
                });
                assert_eq!(leads(end, then), fewest.is_some(), "{name}: {answer:?}");
                concurrent += usize::from(fewest.is_none());
                chains += usize::from(answer.messages.len() > 1);
            }
        }
    }
    assert!(concurrent > 500 && chains > 500, "{concurrent} concurrent pairs, {chains} chains");
}

fn space(session: &dyn Session) -> Space {
    Space { across_px: 560.0, along_px: 1260.0, px_per_s: Layout::natural_zoom(session) }
}

fn covers(scene: &Scene, class: &str, (x, y): (f64, f64)) -> bool {
    let Some(Geometry::Path(path)) = shapes(scene).find(|it| it.class == class).map(|it| &it.geometry) else {
        return false;
    };
    let numbers: Vec<f64> = path.split(['M', 'L', 'Z', 'z', ' ']).filter_map(|it| it.parse().ok()).collect();
    let corners: Vec<&[f64]> = numbers.chunks(2).collect();

    // A point is inside if a ray from it crosses the outline an odd number of times.
    let sides = corners.iter().zip(corners.iter().cycle().skip(1));
    let crossed = sides
        .filter(|(a, b)| (a[1] > y) != (b[1] > y) && x < a[0] + (y - a[1]) / (b[1] - a[1]) * (b[0] - a[0]));
    crossed.count() % 2 == 1
}

#[test]
fn the_regions_cover_exactly_the_past_and_the_future() {
    let mut random = SplitMix64::seed_from_u64(2);
    let mut checked = 0;
    for (name, session, now) in runs() {
        let session = &*session;
        let trace = session.trace();
        let graphs = [true, false].map(|is_forward| Graph::of(trace, is_forward));
        let view = View::default();
        let story = (!recorded::is_recorded(session.scenario())).then(|| {
            Layout::story(None, session, &Story::of(trace), &Telling::at(now), &view, space(session))
        });

        for layout in story.into_iter().chain([Layout::new(session, &view, space(session))]) {
            // No outline can part two events that share a place, such as a recovery and its boot.
            let is_apart = |id: EventId| {
                let place = |index| layout.event_at(EventId { index, ..id }).map(|(x, _)| x);
                let mut others = [id.index - 1, id.index + 1].into_iter().filter_map(place);
                place(id.index).is_some_and(|own| others.all(|x| (x - own).abs() > 0.5))
            };
            let drawn = trace.order().iter().copied().filter(|&id| layout.draws(trace, Selected::Event(id)));
            let is_shown = |id| !layout.is_story() || trace.event(id).is_some_and(|it| it.key <= now);
            let dots: Vec<EventId> = drawn.filter(|&id| is_shown(id) && is_apart(id)).collect();

            for &a in (0..4).filter_map(|_| dots.choose(&mut random)) {
                let frame = Frame {
                    selected: Some(Selected::Event(a)),
                    window: Some((0.0, 900.0)),
                    ..Frame::at(now)
                };
                let scene = layout.scene(session, &frame);
                let cones = graphs.each_ref().map(|graph| graph.reach(a));
                for &b in dots.iter().filter(|&&b| b != a) {
                    let found = ["cone future", "cone past"]
                        .map(|class| covers(&scene, class, layout.event_at(b).unwrap()));
                    assert_eq!(found, cones.each_ref().map(|cone| cone.contains_key(&b)), "{name}: {a}, {b}");
                    checked += 1;
                }

                if layout.view().hide_future {
                    let has_future = |node| {
                        cones[0].keys().any(|&id| id.node == node && trace.event(id).unwrap().key <= now)
                    };
                    let edge = layout.x_of(now.instant()) - 0.1;
                    for node in trace.nodes().iter().filter(|&node| !has_future(node)) {
                        let is_shaded =
                            layout.lane_y(node).is_some_and(|y| covers(&scene, "cone future", (edge, y)));
                        assert!(
                            !is_shaded,
                            "{name}: the future of {a} reaches {node} only after the playhead"
                        );
                    }
                }
            }
        }
    }
    assert!(checked > 5_000, "{checked}");
}

#[test]
fn a_storys_vectors_have_an_entry_for_each_lane() {
    let view = View { stamps: Stamps::Vector, ..View::default() };
    let mut checked = 0;
    for (name, session, now) in moments(23) {
        let trace = session.trace();
        let layout =
            Layout::story(None, &*session, &Story::of(trace), &Telling::at(now), &view, space(&*session));
        let mut stamps: BTreeMap<EventId, Vec<String>> = BTreeMap::new();
        for shape in
            shapes(&layout.scene(&*session, &Frame::at(now))).filter(|it| it.class.starts_with("stamp"))
        {
            if let (Some(Target::Event(id)), Geometry::Text { content, .. }) = (shape.target, &shape.geometry)
            {
                stamps.entry(id).or_default().push(content.clone());
            }
        }

        for (id, lines) in stamps {
            let entries =
                trace.nodes().iter().zip(trace.vector(id)).filter(|&(node, _)| layout.lane_y(node).is_some());
            let entries: Vec<String> = entries.map(|(_, count)| count.to_string()).collect();
            assert_eq!(lines.join(" "), format!("[{}]", entries.join(" ")), "{name}: {id}");
            checked += 1;
        }
    }
    assert!(checked > 30, "{checked}");
}

#[test]
fn a_sketchs_own_letters_keep_their_meaning() {
    let session = run(&lightcone_sketch::scenario("nodes P, Q\nP@1: b\nP@2: a\nQ@3"));
    let question: Question = "order A:1 B:1".parse().unwrap();
    let answer = question.answer(&*session, &Story::of(session.trace()), Key::START).unwrap();
    assert!(answer.sentence.starts_with("b and c are concurrent"), "{answer:?}");
}
