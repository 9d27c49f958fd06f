use lightcone_diagram::{Frame, Geometry, Layout, Stamps, Target, View};
use lightcone_sim::causality::logical::LogicalClocks;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Session};

use crate::common::{SPACE, run, scene};

fn opened(name: &str) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(name).expect("registered");
    run(lightcone_sim::Scenario { until: Ns::ms(1_500), ..(entry.scenario)(None) })
}

/// The drawn timestamps, as (event id, text).
fn stamped(session: &dyn Session, view: &View) -> Vec<(String, String)> {
    let layout = Layout::new(session, view, SPACE);
    let scene = layout.scene(session, &Frame::at(Key::end_of(session.scenario().until)));
    let shapes = scene.layers.iter().flat_map(|layer| layer.shapes.iter());
    let words = shapes.filter_map(|shape| match &shape.geometry {
        Geometry::Text { content, .. } => {
            Some((shape.key.strip_prefix("stamp-")?.to_owned(), content.clone()))
        }
        _ => None,
    });
    words.collect()
}

fn activations(session: &dyn Session) -> Vec<EventId> {
    let trace = session.trace();
    let ticks = |id: &&EventId| trace.event(**id).is_some_and(|event| event.kind.is_activation());
    trace.order().iter().filter(ticks).copied().collect()
}

#[test]
fn every_event_of_a_lane_finds_room_for_its_lamport_clock() {
    for protocol in ["gossip", "generals", "paxos"] {
        let session = opened(protocol);
        let view = View { stamps: Stamps::Lamport, ..View::default() };
        let words = stamped(&*session, &view);
        let all = activations(&*session);
        // A few timestamps may lose their space to more important labels.
        assert!(words.len() * 10 >= all.len() * 9, "{protocol}: {} of {}", words.len(), all.len());
        for (event, shown) in words {
            let event: EventId = event.parse().unwrap();
            assert_eq!(shown, session.trace().event(event).unwrap().lamport.to_string());
        }
    }
}

#[test]
fn no_clock_stands_where_it_would_be_read_as_another_events() {
    for protocol in ["chat", "paxos"] {
        let session = opened(protocol);
        let view = View { stamps: Stamps::Vector, ..View::default() };
        let scene =
            Layout::new(&*session, &view, SPACE).scene(&*session, &Frame::at(Key::end_of(Ns::ms(1_500))));
        let shapes = || scene.layers.iter().flat_map(|layer| layer.shapes.iter());
        let marks: Vec<(String, f64)> = shapes()
            .filter_map(|shape| match (&shape.geometry, &shape.target) {
                (Geometry::Circle { cx, .. }, Some(Target::Event(event))) => Some((event.to_string(), *cx)),
                _ => None,
            })
            .collect();
        let mut seen = 0;
        for shape in shapes() {
            let (Geometry::Text { x, .. }, Some(event)) = (&shape.geometry, shape.key.strip_prefix("stamp-"))
            else {
                continue;
            };
            let Some((_, own)) = marks.iter().find(|(mark, _)| mark == event) else { continue };
            let leader = shapes().find(|other| other.key == format!("{}~leader", shape.key));
            let x = if let Some(Geometry::Line { x1, .. }) = leader.map(|leader| &leader.geometry) {
                x1
            } else {
                x
            };
            assert!((x - own).abs() < 12.0, "{protocol}: {event}'s clock stands {} px from it", x - own);
            seen += 1;
        }
        assert!(seen > 5, "{protocol}: {seen}");
    }
}

#[test]
fn a_vector_has_an_entry_for_each_node_and_nothing_stands_at_what_ticks_no_clock() {
    let session = opened("gossip");
    let view = View { stamps: Stamps::Vector, ..View::default() };
    let words = stamped(&*session, &view);
    assert!(!words.is_empty());
    for (event, shown) in words {
        let event: EventId = event.parse().unwrap();
        let entries: Vec<u32> =
            shown.trim_matches(['[', ']']).split(' ').map(|entry| entry.parse().unwrap()).collect();
        assert_eq!(entries, session.trace().vector(event));
    }
    assert!(stamped(&*session, &View::default()).is_empty());
}

#[test]
fn dotted_version_vectors_and_interval_tree_clocks_stand_as_their_papers_write_them() {
    let session = opened("gossip");
    for (stamps, begins) in [(Stamps::Dotted, "("), (Stamps::Tree, "(")] {
        let view = View { stamps, ..View::default() };
        let words = stamped(&*session, &view);
        assert!(!words.is_empty());
        let mut ghosts = LogicalClocks::new();
        for (event, shown) in words {
            assert!(shown.starts_with(begins), "{shown}");
            let clocks = ghosts.of(session.trace(), event.parse().unwrap()).unwrap();
            let known = if stamps == Stamps::Tree {
                clocks.tree.unwrap().to_string()
            } else {
                clocks.dotted.to_string()
            };
            assert_eq!(shown, known);
        }
    }
}

#[test]
fn the_legend_of_a_vector_has_initials_if_the_names_lack_room() {
    let legend = |names: &str| {
        let session = run(lightcone_sketch::scenario(&format!("nodes {names}\nAnn -> Bob: hello")));
        let view = View { stamps: Stamps::Vector, ..View::default() };
        let scene = scene(&*session, &view, Ns::s(1));
        lightcone_diagram::shapes(&scene).find_map(|shape| match &shape.geometry {
            Geometry::Text { content, .. } if shape.key == "entries" => Some(content.clone()),
            _ => None,
        })
    };

    assert_eq!(legend("Ann, Bob").as_deref(), Some("[Ann Bob]"));
    assert_eq!(legend("Ann, Bob, Charlotte, Dominique, Evangeline").as_deref(), Some("[A B C D E]"));
}
