use crate::common::{SPACE, is, layer, raft, run};
use crate::readers::level;
use lightcone_diagram::{Flow, Frame, Geometry, Layout, Space, View};
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Scenario};

#[test]
fn on_a_phone_no_head_touches_another() {
    let session = run(raft(1));
    let space = Space { across_px: 390.0, along_px: 844.0, px_per_s: 2_400.0 };
    let view = View { flow: Flow::TopToBottom, ..View::default() };
    for now in [Ns::ms(100), Ns::ms(190), Ns::ms(1_400)] {
        let layout = Layout::new(&*session, &view, space);
        let scene = layout.scene(&*session, &Frame::at(Key::end_of(now)));
        let words: Vec<_> =
            scene.heads.iter().flat_map(|layer| layer.shapes.iter()).filter_map(level).collect();
        for (index, one) in words.iter().enumerate() {
            for other in words[index + 1..].iter().filter(|other| other.2 == one.2) {
                assert!(one.1 + 3.0 <= other.0 || other.1 + 3.0 <= one.0, "{one:?} and {other:?}");
            }
        }
        let pill = layer(&scene, "now").find_map(|shape| match shape.geometry {
            Geometry::Rect { x, .. } => Some(x),
            _ => None,
        });
        assert!(pill.expect("a pill") >= 4.0, "it does not touch the edge");
    }
}

#[test]
fn on_a_phone_roles_are_whole_and_within_the_picture() {
    let view = View { flow: Flow::TopToBottom, ..View::default() };
    for entry in lightcone_protocols::all() {
        let session = run(Scenario { until: Ns::ms(600), ..(entry.scenario)(None) });
        let space = Space { across_px: 390.0, along_px: 844.0, px_per_s: 2_400.0 };
        let layout = Layout::new(&*session, &view, space);
        for now in [100, 250, 600].map(|ms| Key::end_of(Ns::ms(ms))) {
            let scene = layout.scene(&*session, &Frame::at(now));
            let heads = scene.heads.iter().flat_map(|layer| layer.shapes.iter());
            let roles: Vec<_> = heads.filter(|shape| is(shape, "head-role")).filter_map(level).collect();
            for (index, one) in roles.iter().enumerate() {
                assert!(!one.3.ends_with(['.', '…']) && !one.3.contains('’'), "{}: {one:?}", entry.name);
                assert!(one.0 >= -0.01 && one.1 <= layout.across() + 0.01, "{}: {one:?}", entry.name);
                for other in roles[index + 1..].iter().filter(|other| other.2 == one.2) {
                    assert!(one.1 + 3.0 <= other.0, "{}: {one:?} and {other:?}", entry.name);
                }
            }
        }
    }
}

#[test]
fn on_a_phone_a_role_reaches_no_further_than_the_next_lane() {
    let session = run(raft(1));
    let view = View { flow: Flow::TopToBottom, ..View::default() };
    let layout = Layout::new(&*session, &view, Space { across_px: 320.0, along_px: 844.0, ..SPACE });
    let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(1_400))));
    let heads = scene.heads.iter().flat_map(|layer| layer.shapes.iter());
    let roles: Vec<_> = heads.filter(|shape| is(shape, "head-role")).filter_map(level).collect();

    let lane = |name: &str| layout.lane_y(name.parse().expect("a node")).expect("it is shown");
    assert!(roles.iter().all(|role| role.1 - role.0 < 2.0 * (lane("B") - lane("A"))), "{roles:?}");
    assert_eq!(roles.iter().filter(|role| role.3.ends_with('1')).count(), 5, "each server's term");
}

#[test]
fn on_a_phone_every_lane_has_a_name_even_a_long_one() {
    let mut scenario = raft(1);
    for (node, name) in
        ["A", "B", "C", "D", "E"].into_iter().zip(["x SF", "Madrid", "x Madrid", "WW WW", "y M"])
    {
        scenario.names.insert(node.parse().expect("a node"), name.to_owned());
    }
    let session = run(scenario);
    let view = View { flow: Flow::TopToBottom, ..View::default() };
    let layout =
        Layout::new(&*session, &view, Space { across_px: 300.0, along_px: 844.0, px_per_s: 2_400.0 });
    let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(100))));
    let heads = scene.heads.iter().flat_map(|layer| layer.shapes.iter());
    let names: Vec<_> = heads.filter(|shape| is(shape, "head-name")).filter_map(level).collect();
    let whole: Vec<&str> = names.iter().map(|name| name.3).collect();
    assert_eq!(whole, ["x SF", "Madrid", "x Madrid", "WW WW", "y M", "c1"]);
    for (index, one) in names.iter().enumerate() {
        for other in names[index + 1..].iter().filter(|other| (other.2 - one.2).abs() < 12.0) {
            assert!(one.1 + 3.0 <= other.0, "{one:?} and {other:?}");
        }
    }
}

#[test]
fn lanes_that_run_down_use_the_width_that_there_is() {
    let session = run(raft(1));
    let view = View { flow: Flow::TopToBottom, ..View::default() };
    let gap = |across_px| {
        let layout = Layout::new(&*session, &view, Space { across_px, ..SPACE });
        let lane = |name: &str| layout.lane_y(name.parse().expect("a node")).expect("it is shown");
        (lane("B") - lane("A"), layout.across())
    };
    assert!(gap(1_200.0).0 > 140.0 && gap(1_200.0).1 <= 1_200.0);
    assert!(gap(4_000.0).0 < 220.0, "but not so far apart that an arrow takes a walk");
}
