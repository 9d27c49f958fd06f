//! Each kind of fault is planted in a clean scene, and the audit reports it.

use std::rc::Rc;

use lightcone_diagram::audit::{self, Kind};
use lightcone_diagram::text::width;
use lightcone_diagram::{Anchor, Flow, Frame, Geometry, Layout, Scene, Shape, Space, View, cluster, shapes};
use lightcone_sim::order::Key;
use lightcone_sim::{Action, Ns, Session};

use crate::common::{SPACE, raft, run};

const SKETCH: &str =
    "nodes Shop, Bank\nShop@1 -> Bank@3: pay now\nBank@6 -> Shop@8: done\nShop@10: ship\ncrash Bank@13";

fn end() -> Frame {
    Frame::at(Key::end_of(Ns::s(10)))
}

fn clean() -> (Box<dyn Session>, Layout, Scene) {
    let session = run(lightcone_sketch::scenario(SKETCH));
    let layout = Layout::new(
        &*session,
        &View::default(),
        Space { px_per_s: Layout::natural_zoom(&*session), ..SPACE },
    );
    let scene = layout.scene(&*session, &end());
    (session, layout, scene)
}

fn reads(shape: &Shape, text: &str) -> bool {
    matches!(&shape.geometry, Geometry::Text { content, .. } if content == text)
}

/// The findings after `spoil` has changed the shape of `text`.
fn planted(text: &str, spoil: impl Fn(&mut Shape)) -> Vec<Kind> {
    let (session, layout, mut scene) = clean();
    assert!(shapes(&scene).any(|shape| reads(shape, text)));
    for layer in scene.layers.iter_mut().chain(&mut scene.heads) {
        Rc::make_mut(&mut layer.shapes).iter_mut().filter(|shape| reads(shape, text)).for_each(&spoil);
    }
    audit::diagram(&scene, &layout, &*session, &end()).findings.iter().map(|finding| finding.kind).collect()
}

fn rewritten(text: &str, new: &str, px: f64) -> Vec<Kind> {
    planted(text, |shape| {
        let Geometry::Text { content, size, .. } = &mut shape.geometry else { unreachable!() };
        *content = new.to_owned();
        *size = px;
    })
}

/// Centres a text on a point.
fn moved(text: &str, (x, y): (f64, f64)) -> Vec<Kind> {
    let geometry = Geometry::Text {
        x,
        y: y + 4.0,
        anchor: Anchor::Middle,
        rotate: 0.0,
        size: 12.0,
        content: text.to_owned(),
    };
    planted(text, |shape| shape.geometry = geometry.clone())
}

fn dot(event: &str) -> (f64, f64) {
    clean().1.event_at(event.parse().unwrap()).unwrap()
}

#[test]
fn a_required_text_that_is_gone_cut_short_or_small_is_reported() {
    for text in ["pay now", "ship", "crash", "Bank"] {
        assert_eq!(rewritten(text, text, 12.0), []);
        assert_eq!(rewritten(text, "", 12.0), [Kind::Missing], "{text}");
        assert_eq!(rewritten(text, &format!("{}…", &text[..2]), 12.0), [Kind::Shortened], "{text}");
        assert_eq!(rewritten(text, text, 11.0), [Kind::TooSmall], "{text}");
    }
}

#[test]
fn a_text_on_top_of_something_is_reported() {
    let (x, y) = dot("A:3");
    assert_eq!(moved("ship", (x, y)), [Kind::OverMark]);
    assert_eq!(moved("ship", (x, 2.0)), [Kind::Cut]);
    assert!(moved("done", (x, y - 14.0)).contains(&Kind::OverText));

    let [sent, received] = ["A:1", "B:1"].map(dot);
    let on_payment = (sent.0 * 0.8 + received.0 * 0.2, sent.1 * 0.8 + received.1 * 0.2);
    assert_eq!(moved("pay now", on_payment), []);
    assert_eq!(moved("done", on_payment), [Kind::AcrossArrow, Kind::Misplaced]);
}

#[test]
fn a_text_at_another_mark_is_reported() {
    let (x, y) = dot("A:1");
    for text in ["done", "ship", "crash"] {
        assert_eq!(moved(text, (x, y - 16.0)), [Kind::Misplaced], "{text}");
    }
}

#[test]
fn bold_text_is_measured_as_bold() {
    let sentence = "two leaders in the same term";
    let (_, _, mut scene) = clean();
    let mut shape = shapes(&scene).find(|shape| reads(shape, "ship")).unwrap().clone();
    shape.geometry = Geometry::Text {
        x: 0.0,
        y: 20.0,
        anchor: Anchor::Start,
        rotate: 0.0,
        size: 12.0,
        content: sentence.to_owned(),
    };
    scene.width = width(sentence, 12.0);
    scene.layers.truncate(1);

    for (class, findings) in [("note-text", 0), ("violation-text", 1)] {
        scene.layers[0].shapes = Rc::new(vec![Shape { class: class.to_owned(), ..shape.clone() }]);
        assert_eq!(audit::view(&scene, &[], 12.0).findings.len(), findings, "{class}");
    }
}

#[test]
fn a_phone_shows_a_long_note_whole_or_says_that_it_cannot() {
    for (repeats, findings) in [(4, vec![]), (32, vec![Kind::LeftOut])] {
        let mut scenario = raft(1);
        let text = ["nobody else knows of this yet"; 40][..repeats].join(", ");
        scenario.push(Ns::ZERO, Action::Note { event: "C:2".parse().unwrap(), text });
        let session = run(scenario);
        let view = View { flow: Flow::TopToBottom, ..View::default() };
        let layout = Layout::new(&*session, &view, Space { across_px: 390.0, along_px: 500.0, ..SPACE });

        let frame = end();
        let scene = layout.scene(&*session, &frame);
        let report = audit::diagram(&scene, &layout, &*session, &frame);
        assert_eq!(report.findings.iter().map(|finding| finding.kind).collect::<Vec<_>>(), findings);
        assert_eq!(layout.unplaced(&*session, &frame).len(), findings.len());
        assert_eq!(shapes(&scene).filter(|shape| reads(shape, "left out")).count(), findings.len());
    }
}

#[test]
fn a_name_that_sticks_out_of_its_node_is_reported() {
    let (session, _, scene) = clean();
    let layers = cluster(&*session, &View::default(), &end(), (800.0, 600.0)).layers;
    let mut scene = Scene { layers, width: 800.0, height: 600.0, ..scene };
    let kinds = |scene: &Scene| -> Vec<Kind> {
        audit::view(scene, &["Shop".to_owned()], 12.0).findings.iter().map(|finding| finding.kind).collect()
    };
    assert_eq!(kinds(&scene), []);

    let all = scene.layers.iter_mut().flat_map(|layer| Rc::make_mut(&mut layer.shapes));
    for shape in all.filter(|shape| reads(shape, "Shop")) {
        let Geometry::Text { x, .. } = &mut shape.geometry else { unreachable!() };
        *x += 50.0;
    }
    assert_eq!(kinds(&scene), [Kind::OverMark]);
}
