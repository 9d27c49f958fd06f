use lightcone_diagram::calls::{Call, Calls, Fate, Part};
use lightcone_diagram::witness::{Effect, Extent, Precedence, Ring, Surface, Witness, witness};
use lightcone_diagram::{Flow, Geometry, Shape};

/// A history of `count` operations in which the clients take turns. Each operation overlaps the previous one.
fn turns(clients: u32, count: u32) -> Calls {
    let call = |index: u32| Call {
        client: index % clients,
        began: if index == 0 { 0 } else { 2 * index - 1 },
        ended: Some(if index + 1 == count { 2 * count - 1 } else { 2 * index + 2 }),
        words: format!("write x {index}"),
        fate: Fate::Ok,
    };
    let names = (0..clients).map(|client| client.to_string()).collect();
    Calls::new(names, (0..count).map(call).collect(), 2 * count as usize, (12.0, 0.0))
}

fn classes<'a>(shapes: &'a [Shape], class: &str) -> Vec<&'a Shape> {
    shapes.iter().filter(|shape| shape.class.split(' ').any(|one| one == class)).collect()
}

fn words(shapes: &[Shape]) -> Vec<&str> {
    let text = |shape: &'_ Shape| matches!(shape.geometry, Geometry::Text { .. });
    let texts = shapes.iter().filter(|shape| text(shape));
    texts
        .map(|shape| match &shape.geometry {
            Geometry::Text { content, .. } => content.as_str(),
            _ => "",
        })
        .collect()
}

const ALL: Part = Part { zoom: 1.0, along: (0.0, f64::INFINITY), across: (0.0, 10_000.0) };

#[test]
fn every_bar_has_room_for_its_words_and_none_of_a_client_covers_another() {
    let calls = turns(3, 30);
    let shapes = calls.shapes(&ALL);
    assert_eq!(words(&shapes).len(), 30);
    assert!(words(&shapes).iter().all(|word| word.starts_with("write x ") && !word.ends_with('…')));
    let bars: Vec<Extent> = (0..30).filter_map(|call| calls.bar(call, 1.0)).collect();
    for (one, next) in bars.iter().zip(bars.iter().skip(3)) {
        assert!(one.to < next.from && one.near == next.near);
    }
}

#[test]
fn of_a_hundred_thousand_operations_only_those_in_sight_are_drawn() {
    let calls = turns(5, 100_000);
    let part = Part { along: (1_000_000.0, 1_001_000.0), ..ALL };
    let seen = calls.shapes(&part).len();
    assert!((10..200).contains(&seen), "{seen} shapes");
    // Zoomed out, all operations are merged into a few shapes.
    let whole = Part { zoom: calls.fitting(1_000.0), along: (0.0, 1_000.0), ..ALL };
    let shapes = calls.shapes(&whole);
    assert!(shapes.len() < 20, "{} shapes", shapes.len());
    let rects = classes(&shapes, "call").into_iter().map(|shape| match &shape.geometry {
        Geometry::Rects(rects) => rects.len(),
        _ => 0,
    });
    assert!(rects.sum::<usize>() < 6_000);
}

#[test]
fn what_was_never_answered_reaches_to_what_its_client_did_next() {
    let one = |began, ended, fate| Call { client: 0, began, ended, words: "read x".to_owned(), fate };
    let calls = vec![one(0, None, Fate::Open), one(1, Some(2), Fate::Ok), one(3, None, Fate::Open)];
    let calls = Calls::new(vec!["0".to_owned()], calls, 4, (12.0, 0.0));
    let bar = |place| calls.bar(place, 1.0).unwrap();
    assert!(bar(0).to < bar(1).from);
    assert_eq!(bar(2).to, calls.length(1.0));
}

/// Two concurrent operations of different clients, each of which must precede the other.
fn contradiction(flow: Flow) -> (Vec<Shape>, Extent, Extent) {
    let (one, other) = (
        Extent { from: 200.0, to: 320.0, near: 100.0, far: 120.0 },
        Extent { from: 240.0, to: 400.0, near: 160.0, far: 180.0 },
    );
    let edge =
        |from, to, label: &str| Precedence { from, to, label: label.to_owned(), title: "because".to_owned() };
    let ring = |operation| Ring { operation, tag: String::new(), title: "read".to_owned() };
    let told = Witness {
        rings: vec![ring(0), ring(1)],
        text: "The first read what the second had not written yet.".to_owned(),
        edges: vec![edge(0, 1, "rt"), edge(1, 0, "wr x")],
        points: Vec::new(),
    };
    let bar = |index: u32| [one, other].get(index as usize).copied();
    let surface = Surface { flow, text_px: 12.0, size: (800.0, 600.0), window: (0.0, 800.0) };
    (witness(&told, &bar, &surface), one, other)
}

#[test]
fn a_contradiction_is_ringed_said_in_a_sentence_and_its_edges_do_not_cover_each_other() {
    for flow in [Flow::LeftToRight, Flow::TopToBottom] {
        let (shapes, ..) = contradiction(flow);
        assert_eq!(classes(&shapes, "witness-ring").len(), 2);
        let said: Vec<&str> = words(&shapes);
        assert!(said.join(" ").contains("The first read what the second had not written yet."), "{said:?}");
        let ways: Vec<&Geometry> =
            classes(&shapes, "witness-edge").iter().map(|shape| &shape.geometry).collect();
        assert_eq!(ways.len(), 2);
        assert_ne!(ways[0], ways[1]);
        let at = |word: &str| {
            shapes.iter().find_map(|shape| match &shape.geometry {
                Geometry::Text { x, y, content, .. } if content == word => Some((*x, *y)),
                _ => None,
            })
        };
        let ((x1, y1), (x2, y2)) = (at("rt").unwrap(), at("wr x").unwrap());
        assert!((x1 - x2).abs() > 18.0 || (y1 - y2).abs() > 14.0, "{flow:?}: {x1} {y1}, {x2} {y2}");
    }
}

#[test]
fn a_point_stands_on_the_bar_whose_operation_takes_effect_there() {
    let (_, one, _) = contradiction(Flow::LeftToRight);
    let effect = |along| Effect { operation: 0, along, place: 1 };
    let surface =
        Surface { flow: Flow::LeftToRight, text_px: 12.0, size: (800.0, 600.0), window: (0.0, 800.0) };
    for (along, x) in [(Some(250.0), 250.0), (Some(10.0), one.from), (None, (one.from + one.to) / 2.0)] {
        let told = Witness { points: vec![effect(along)], ..Witness::default() };
        let shapes = witness(&told, &|_| Some(one), &surface);
        let path = match &classes(&shapes, "witness-point")[0].geometry {
            Geometry::Path(path) => path.clone(),
            other => panic!("{other:?}"),
        };
        assert!(path.starts_with(&format!("M{x} {}", one.far)), "{path}");
    }
}
