//! The audit finds planted illusions, and no message seems to arrive where it does not.

use std::collections::BTreeMap;
use std::rc::Rc;

use lightcone_diagram::audit::{Illusion, illusions};
use lightcone_diagram::{Flow, Frame, Geometry, Layout, Space, View};
use lightcone_sim::Ns;
use lightcone_sim::order::Key;

use crate::common::{SPACE, is, layer, run, troubled};

/// Redraws the arrow from A to C towards B's only dot, and ends it at `reach` times the way there.
fn planted(flow: Flow, layer: &'static str, class: &str, reach: f64) -> Vec<String> {
    let session = run(lightcone_sketch::scenario("nodes A, B, C\nA@1 -> C@3: hello\nB@6: think"));
    let space = Space { px_per_s: Layout::natural_zoom(&*session), ..SPACE };
    let layout = Layout::new(&*session, &View { flow, ..View::default() }, space);
    let mut scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::s(10))));
    assert_eq!(illusions(&scene), []);

    let (x, y) = layout.event_at("B:1".parse().unwrap()).unwrap();
    let arrows = scene.layers.iter_mut().find(|layer| layer.name == "arrows").unwrap();
    arrows.name = layer;
    let shaft = Rc::make_mut(&mut arrows.shapes).iter_mut().find(|shape| is(shape, "arrow")).unwrap();
    let Geometry::Line { x1, y1, .. } = shaft.geometry else { panic!("{shaft:?}") };
    shaft.geometry = Geometry::Line { x1, y1, x2: x1 + (x - x1) * reach, y2: y1 + (y - y1) * reach };
    shaft.class = format!("arrow {class}");
    illusions(&scene).iter().map(Illusion::to_string).collect()
}

#[test]
fn planted_illusions_are_found() {
    for flow in [Flow::LeftToRight, Flow::TopToBottom] {
        for class in ["delivered", "delivered dim aside"] {
            assert_eq!(planted(flow, "arrows", class, 2.0), ["A#1 runs through the dot of B:1"]);
        }
        for (layer, class) in [("under-way", "in-flight"), ("arrows", "dropped"), ("arrows", "cut")] {
            assert_eq!(planted(flow, layer, class, 1.0), ["A#1 seems to arrive at B"]);
            assert_eq!(planted(flow, layer, class, 0.5), [""; 0]);
        }
    }
}

#[test]
fn tips_and_crosses_keep_clear_of_lanes_and_no_tip_goes_back() {
    let session = run(troubled(1));
    for (flow, hide_future) in [(Flow::LeftToRight, true), (Flow::TopToBottom, false)] {
        let layout = Layout::new(&*session, &View { flow, hide_future, ..View::default() }, SPACE);
        let mut lengths = BTreeMap::new();
        for ms in (150..600).step_by(3) {
            let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(ms))));
            let arrival =
                illusions(&scene).into_iter().find(|it| matches!(it, Illusion::FalseArrival { .. }));
            assert_eq!(arrival, None, "at {ms} ms");

            for shape in layer(&scene, "under-way") {
                assert!(!matches!(shape.geometry, Geometry::Circle { .. }), "{shape:?}");
                if let Geometry::Line { x1, y1, x2, y2 } = shape.geometry
                    && is(shape, "arrow")
                {
                    let length = (x2 - x1).abs() + (y2 - y1).abs();
                    assert!(lengths.insert(shape.target, length) <= Some(length), "{shape:?} at {ms} ms");
                }
            }
        }
        assert!(lengths.len() > 10);
    }
}
