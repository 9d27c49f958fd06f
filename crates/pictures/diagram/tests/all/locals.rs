use crate::common::{SPACE, layer, log, raft, run};
use lightcone_diagram::{Frame, Geometry, Layout, Target, View};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Ns, Session};

const A: NodeId = NodeId::server(0);

/// The ids of the events that have a mark, and the counts shown on folded marks.
fn marks(session: &dyn Session, view: &View) -> (Vec<String>, Vec<String>) {
    let layout = Layout::new(session, view, SPACE);
    let scene = layout.scene(session, &Frame::at(Key::end_of(Ns::s(10))));
    let mut events: Vec<String> = layer(&scene, "marks")
        .filter_map(|shape| match shape.target {
            Some(Target::Event(id)) => Some(id.to_string()),
            _ => None,
        })
        .collect();
    events.dedup();
    let counts = layer(&scene, "marks").filter_map(|shape| match &shape.geometry {
        Geometry::Text { content, .. } => Some(content.clone()),
        _ => None,
    });
    (events, counts.collect())
}

#[test]
fn events_between_two_messages_are_one_mark_with_their_count() {
    let lines = [
        "a: asks",
        "a: one",
        "a: two",
        "a: three",
        "a: four",
        "b: hears",
        "b: alone",
        "b: answers",
        "a: hears",
    ];
    let session = log(&lines, &[(0, 5), (7, 8)]);
    let (all, none) = marks(&*session, &View::default());
    assert_eq!((all.len(), none.len()), (9, 0), "only if it is asked for");
    let folded = View { fold_local: true, ..View::default() };
    let (events, counts) = marks(&*session, &folded);
    assert_eq!(
        events,
        ["A:1", "A:2", "A:6", "B:1", "B:2", "B:3"],
        "one event alone takes no less room as a count"
    );
    assert_eq!(counts, ["4"]);
    let first = EventId { node: A, index: 2 };
    assert!(Layout::new(&*session, &folded, SPACE).is_bunch(first));
    let scene = crate::common::scene(&*session, &folded, Ns::s(10));
    let words =
        scene.layers.iter().flat_map(|layer| layer.shapes.iter()).filter_map(|shape| match &shape.geometry {
            Geometry::Text { content, .. } if shape.class == "log-word" => Some(content.as_str()),
            _ => None,
        });
    let words: Vec<&str> = words.collect();
    assert!(words.contains(&"one") && !words.contains(&"two"), "{words:?}");
    let opened = View { unfolded: Set::from([first]), ..folded };
    assert_eq!(marks(&*session, &opened).0.len(), 9);
}

#[test]
fn a_simulated_run_has_nothing_of_that_kind() {
    let session = run(raft(7));
    let folded = View { fold_local: true, ..View::default() };
    assert_eq!(marks(&*session, &folded), marks(&*session, &View::default()));
}
