//! The last pictures of demos.

use lightcone_diagram::{Flow, Focus, Frame, Geometry, Layout, Scene, Shape, Space, Telling, View, focus};
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::{Ns, Session};
use lightcone_test_data::input_text;

pub fn play(text: &str) -> Box<dyn Session> {
    lightcone_tests::run::run(&lightcone_moves::read(text, lightcone_protocols::all()).expect("valid moves"))
}

pub fn end(session: &dyn Session) -> Key {
    Key::end_of(session.scenario().until)
}

/// The board as a presentation shows it.
pub fn board(session: &dyn Session, state: &[&str], has_states: bool) -> (Layout, Scene) {
    let view = View {
        text_px: 18.0,
        flow: Flow::TopToBottom,
        state: Some(state.iter().map(ToString::to_string).collect()),
        ..View::default()
    };
    let space = Space { along_px: 570.0, across_px: 1_264.0, px_per_s: Layout::natural_zoom(session) };
    let mut telling = Telling::at(end(session));
    telling.states = has_states;

    let layout = Layout::story(None, session, &Story::of(session.trace()), &telling, &view, space);
    let scene = layout.scene(session, &Frame::at(telling.now));
    (layout, scene)
}

pub fn shapes<'a>(scene: &'a Scene, class: &'a str) -> impl Iterator<Item = &'a Shape> {
    let all = scene.layers.iter().chain(&scene.heads).flat_map(|layer| layer.shapes.iter());
    all.filter(move |shape| shape.class.starts_with(class))
}

pub fn words(scene: &Scene) -> String {
    let texts = shapes(scene, "").filter_map(|shape| match &shape.geometry {
        Geometry::Text { content, .. } => Some(content.as_str()),
        _ => None,
    });
    texts.collect::<Vec<_>>().join(" ")
}

#[test]
fn figure_8_ends_with_the_entry_on_a_majority_and_its_deletion() {
    let session = play(&input_text("moves/figure-8.moves"));
    for has_states in [false, true] {
        let text = words(&board(&*session, &["term", "voted", "log"], has_states).1);
        for part in ["E cannot commit y=2", "x=1 is on a majority", "but A may not commit it", "delete x=1"] {
            assert!(text.contains(part), "“{part}” is missing in: {text}");
        }
    }
}

#[test]
fn a_voter_has_its_candidates_colour_and_each_ballot_its_own() {
    let last_hues = |text| {
        let scene = board(&*play(text), &[], false).1;
        ["A-", "B-", "C-", "D-"]
            .map(|node| shapes(&scene, "lane ").filter(|it| it.key.starts_with(node)).last()?.epoch)
    };

    let [a, b, c, d] =
        last_hues("raft with 4 servers; A times out, reaching B; D times out at once, reaching C");
    assert!(a == b && c == d && a != d, "{a:?} {b:?} {c:?} {d:?}");

    // By their numbers, 1.A and 2.B would have the two blues, 1 and 5.
    let [a, b, ..] =
        last_hues("paxos; propose tea at A, its accepts lost; propose coffee at B, reaching nobody");
    assert_eq!([a, b], [Some(1), Some(2)]);
}

#[test]
fn a_subject_may_quote_a_call_in_its_syntax_but_not_another_call() {
    let with_moves = play("raft\nA times out\nput colour red at A\nget colour at A");
    let mut script = with_moves.scenario().clone();
    script.forget_moves();

    for run in [lightcone_tests::run::run(&script), with_moves] {
        let finds = |words: &str| {
            let on = vec![format!("headline \"{words}\"")];
            focus::find(&*run, &Focus { on, from: Some(Ns::ZERO), to: Some(script.until) }).is_ok()
        };

        assert!(finds("read colour is committed"));
        assert!(finds("get colour is committed"), "with {} moves", run.trace().moves().len());
        assert!(!finds("get size is committed") && !finds("put colour is committed"));
    }
}
