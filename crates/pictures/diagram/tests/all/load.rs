use lightcone_diagram::focus::find;
use lightcone_diagram::{
    Flow, Focus, Frame, Geometry, Ink, Layout, Scene, Space, View, cluster, flaws, shapes,
};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::{Action, Ns, Scenario, Session};
use serde_json::json;

use crate::common::{SPACE, count, is, run, scene, texts};

/// One worker that takes 40 ms. Calls come every 10 ms, so the third arrives at 31 ms, waits 60 ms, and is done at 131 ms.
fn queue(calls: u32) -> Scenario {
    let scenario = json!({
        "version": 1, "protocol": "services", "nodes": 1, "seed": 1, "until": 2_000_000_000_u64,
        "network": { "latency": { "constant": 1_000_000 } },
        "workload": { "clients": 1, "mode": "open", "start": "10ms", "every": "10ms", "count": calls, "ops": [{ "op": "get 1" }] },
        "params": { "clients": {}, "tiers": [{ "name": "db", "workers": 1, "work": 40_000_000 }] },
    });
    serde_json::from_value(scenario).unwrap()
}

fn focus(subject: &str, to: Option<Ns>) -> Focus {
    Focus { on: vec![subject.to_owned()], from: None, to }
}

fn framed(session: &dyn Session, view: &View, space: Space, now: Ns) -> Scene {
    let (layout, frame) = (Layout::framed(session, view, space, Ink::NONE), Frame::at(Key::end_of(now)));
    assert_eq!(flaws(&layout, session, &frame), []);
    layout.scene(session, &frame)
}

#[test]
fn a_call_in_a_queue_has_only_its_own_messages() {
    let session = run(queue(5));
    let marks = find(&*session, &focus("call c1/w3", None)).unwrap();
    let calls: Vec<String> =
        marks.messages.iter().map(|&id| session.simulation().call_of(id).unwrap().to_string()).collect();
    assert_eq!(calls, ["c1/w3", "c1/w3"]);
    let missing = find(&*session, &focus("call c1/w9", None)).unwrap_err();
    assert!(missing.reason.contains("`call c1/w1`"), "{missing}");
}

#[test]
fn a_server_may_work_on_a_call_that_its_client_has_given_up() {
    let mut scenario = queue(5);
    scenario.params.insert("clients".to_owned(), json!({ "timeout": 20_000_000 }));
    let late = Focus { from: Some(Ns::ms(100)), ..focus("call c1/w3", None) };
    let scene = framed(&*run(scenario), &View { focus: Some(late), ..View::default() }, SPACE, Ns::s(1));
    assert_eq!(count(&scene, "stay-works"), 1);
}

#[test]
fn a_call_in_focus_shows_its_waiting_and_working() {
    let session = run(queue(5));
    let phone = Space { across_px: 390.0, along_px: 600.0, ..SPACE };
    for (flow, space) in [(Flow::LeftToRight, SPACE), (Flow::TopToBottom, phone)] {
        let view = View { focus: Some(focus("call c1/w3", None)), flow, ..View::default() };
        let scene = framed(&*session, &view, space, Ns::s(1));
        assert_eq!((count(&scene, "stay-waits"), count(&scene, "stay-works")), (1, 1));
        let words = texts(&scene);
        assert!(words.contains(&"waits 60 ms") && words.contains(&"works 40 ms"), "{words:?}");
    }
}

#[test]
fn a_hidden_future_does_not_tell_how_long_a_call_waits() {
    let view =
        View { focus: Some(focus("call c1/w3", Some(Ns::ms(70)))), hide_future: true, ..View::default() };
    let scene = framed(&*run(queue(5)), &view, SPACE, Ns::ms(70));
    assert_eq!((count(&scene, "stay-waits"), count(&scene, "stay-works")), (1, 0));
    let mut all = texts(&scene).into_iter().chain(shapes(&scene).filter_map(|shape| shape.title.as_deref()));
    assert_eq!(all.find(|words| words.contains("waits 60") || words.contains("works")), None);
}

#[test]
fn a_call_that_is_tried_again_and_again_still_says_how_long_it_waits() {
    let mut scenario = queue(5);
    scenario.params.insert("clients".to_owned(), json!({ "timeout": 10_000_000, "attempts": 6 }));
    let view = View { focus: Some(focus("call c1/w3", Some(Ns::ms(90)))), ..View::default() };
    let (session, low) = (run(scenario), Space { across_px: 180.0, ..SPACE });
    let scene = Layout::framed(&*session, &view, low, Ink::NONE)
        .scene(&*session, &Frame::at(Key::end_of(Ns::ms(90))));
    assert_eq!(count(&scene, "stay-waits"), 6);
    assert!(texts(&scene).iter().any(|words| words.starts_with("waits ")), "{:?}", texts(&scene));
}

#[test]
fn no_call_with_words_lies_under_another() {
    let session = run(queue(30));
    for focus in [None, Some(focus("call c1/w20", None))] {
        let scene = scene(&*session, &View { focus: focus.clone(), ..View::default() }, Ns::s(2));
        let bars = shapes(&scene).filter(|shape| is(shape, "op")).filter_map(|shape| match shape.geometry {
            Geometry::Rect { x, y, width, height, .. } => {
                Some((shape.key.as_str(), [x, y, x + width, y + height]))
            }
            _ => None,
        });
        let bars: Vec<_> = bars.collect();
        let worded: Vec<_> = bars.iter().filter(|(_, bar)| bar[3] - bar[1] > 10.0).collect();
        assert!(bars.len() == 30 && worded.len() < 30);
        assert!(focus.is_none() || worded.iter().any(|(key, _)| *key == "c1/w20"));
        for ((key, one), (other_key, other)) in
            worded.iter().flat_map(|one| bars.iter().map(move |other| (one, other)))
        {
            let overlaps = one[0] < other[2] && other[0] < one[2] && one[1] < other[3] && other[1] < one[3];
            assert!(key == other_key || !overlaps, "{key} and {other_key}");
        }
    }
}

#[test]
fn a_queue_fills_and_drains_in_the_cluster() {
    let session = run(queue(5));
    let queued = |ms| {
        let drawn = cluster(&*session, &View::default(), &Frame::at(Key::end_of(Ns::ms(ms))), (800.0, 500.0));
        drawn.layers.iter().flat_map(|layer| layer.shapes.iter()).filter(|shape| is(shape, "queued")).count()
    };
    assert_eq!([15, 25, 45, 100, 300].map(queued), [0, 1, 3, 2, 0]);
}

#[test]
fn a_change_of_the_load_is_a_band_and_a_subject() {
    let mut scenario = queue(20);
    scenario.workload.mode = WorkloadMode::Poisson(10);
    let burst = Action::Load { percent: 300, client: None, over: None, until: Some(Ns::ms(600)) };
    scenario.push(Ns::ms(200), burst);
    let session = run(scenario);
    assert_eq!(find(&*session, &focus("load", None)).unwrap().span, (Ns::ms(200), Ns::ms(600)));
    assert!(find(&*session, &Focus { from: Some(Ns::ms(300)), ..focus("load", None) }).is_ok());
    assert!(find(&*session, &Focus { from: Some(Ns::ms(700)), ..focus("load", None) }).is_err());
    assert!(texts(&scene(&*session, &View::default(), Ns::s(2))).contains(&"load 300 %"));
}
