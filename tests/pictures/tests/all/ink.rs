//! Which marks a picture draws, and in which words it names a call.

use std::rc::Rc;

use lightcone_diagram::{Class, Geometry, Scene, Target, shapes};
use lightcone_formats::picture::Screen;
use lightcone_labs::{Lab, Scenes, StepBeat, catalog, read};
use lightcone_lectures::deck::{Pace, moments};
use lightcone_protocols::all;
use lightcone_sim::Session;
use lightcone_test_data::sample;

use crate::moves::{board, end, play, words};

/// A lab of the first format. c1 writes, c2 is idle, and c3's write is no subject.
fn text(head: &str, look: &str, body: &str) -> String {
    format!(
        "+++\nformat = 1\ntitle = 'T'\nchapter = 'Consensus'\nclaim = 'C'\n[scenario]\nprotocol = 'raft'\n\
         nodes = 3\nuntil = '1s'\nworkload = {{ clients = 3, ops = [] }}\n\
         script = [{{ at = '600ms', do = 'op', client = 'c1', op = 'put x 1', node = 'C' }}, \
         {{ at = '615ms', do = 'op', client = 'c3', op = 'put y 2', node = 'C' }}]\n{head}\n+++\n\n\
         ## A step\n\n```look\nat = '700ms'\nfrom = '590ms'\nto = '700ms'\nstate = []\nfocus = ['call put x 1']\n{look}\n```\n\n{body}\n"
    )
}

fn lab(head: &str, look: &str, body: &str) -> Lab {
    read("my.md", &text(head, look, body), all()).unwrap_or_else(|bad| panic!("{bad}"))
}

/// The picture of the first step, without the arrows and bars that are out of sight.
fn picture(lab: &Lab) -> Scene {
    let step = &lab.steps[0];
    let (mut scene, (from, to)) =
        Scenes::new(lab, all()).at(0, step.beats()[0]).expect("a scene").shapes(step, step.desk());
    for layer in &mut scene.layers {
        Rc::make_mut(&mut layer.shapes).retain(|shape| match shape.geometry {
            Geometry::Line { x1: x, .. } | Geometry::Rect { x, .. } | Geometry::Text { x, .. } => {
                (from..to).contains(&x)
            }
            _ => false,
        });
    }
    scene
}

fn has(scene: &Scene, class: Class) -> bool {
    shapes(scene).any(|shape| shape.has(class))
}

fn has_axis(scene: &Scene) -> bool {
    words(scene).contains(" ms")
}

#[test]
fn a_step_draws_its_subjects_and_only_the_ink_that_it_asks_for() {
    let bare = picture(&lab("", "", "A write."));
    assert!(!has(&bare, Class::Dim) && !has(&bare, Class::Op) && !has_axis(&bare));
    assert_eq!(words(&bare).matches("write x=1").count(), 1, "{}", words(&bare));
    assert!(!words(&bare).contains("c2 client"));

    let with = |kind: &str| picture(&lab("", &format!("ink = ['{kind}']"), "A write."));
    assert!(has(&with("background"), Class::Dim) && !has_axis(&with("background")));
    assert!(has_axis(&with("axis")) && !has(&with("axis"), Class::Dim));
    assert!(has(&with("bars"), Class::Op));
    assert_eq!(words(&with("bars")).matches("write x=1").count(), 1);
    assert!(words(&with("lanes")).contains("c2 client"));
}

#[test]
fn an_unknown_ink_is_refused_with_the_known_ones() {
    let bad = read("my.md", &text("", "ink = ['axes']", "A write."), all()).unwrap_err().to_string();
    assert!(bad.contains("no ink `axes`") && bad.contains("axis, ticks"), "{bad}");
}

#[test]
fn a_saved_step_keeps_the_ink_that_its_text_speaks_of() {
    assert!(has_axis(&picture(&lab("", "", "The client calls at 600 ms."))));
    assert!(has(&picture(&lab("", "", "The bar ends with the answer.")), Class::Op));
}

#[test]
fn an_open_task_has_all_that_the_reader_may_pick() {
    let task = "```challenge\ngoal = 'Stop C.'\nwhen = { condition = { node = 'C', is = 'down' } }\n\
        solution = [{ at = '710ms', do = 'crash', node = 'C' }]\n```";
    let lab = lab("", "", task);
    let has_background =
        |beat| Scenes::new(&lab, all()).at(0, beat).unwrap().ink_in_page().names().contains(&"background");
    assert!(has_background(StepBeat::Goal) && !has_background(StepBeat::Solution));
}

#[test]
fn a_lab_names_a_call_and_its_subjects_still_find_it() {
    let said = words(&picture(&lab("[scenario.calls]\n'put x 1' = \"Ann's order\"", "", "A write.")));
    assert!(said.contains("Ann's order") && !said.contains("write x=1"), "{said}");
}

/// The calls of a run in the protocol's syntax, where that differs from their words.
fn written_calls(run: &dyn Session) -> Vec<String> {
    let written = run.trace().ops().filter_map(|call| {
        let written = run.op(call.id)?.0;
        (!run.call_words(call.id)?.0.contains(&written)).then_some(written)
    });
    written.filter(|call| call.contains(' ')).collect()
}

#[test]
fn long_sweep_no_picture_of_a_lab_has_input_syntax() {
    let mut found = Vec::new();
    for (id, text) in sample(catalog()) {
        let lab = read(&id, text, all()).unwrap();
        let scenes = Scenes::new(&lab, all());
        for (index, step) in lab.steps.iter().enumerate() {
            for beat in step.beats().into_iter().filter(|&beat| beat != StepBeat::Table) {
                let scene = scenes.at(index, beat).unwrap();
                let said = format!(" {} ", words(&scene.shapes(step, step.desk()).0));
                let forms =
                    written_calls(&*scene.run).into_iter().chain(["txn r", "txn w"].map(String::from));
                let shown = forms.filter(|form| said.contains(&format!(" {form} ")));
                found.extend(shown.map(|form| format!("{id}/{}: {form}", index + 1)));
            }
        }
    }
    found.dedup();
    assert_eq!(found, [""; 0]);
}

#[test]
fn a_lost_message_has_the_label_nearest_to_its_cross() {
    let run = play("paxos; propose tea at A, its accepts to C lost; A crashes; propose coffee at C");
    let scene = board(&*run, &[], false).1;
    let cross = shapes(&scene).find(|shape| shape.has(Class::Cross)).expect("a cross");
    let Some(Target::Message(lost) | Target::Head(lost)) = cross.target else { panic!("{cross:?}") };
    let (x, y) = shapes(&scene)
        .find_map(|shape| match shape.geometry {
            Geometry::Line { x2, y2, .. } if shape.target == Some(Target::Message(lost)) => Some((x2, y2)),
            _ => None,
        })
        .expect("an arrow");

    let labels = shapes(&scene).filter(|shape| shape.has(Class::Label)).filter_map(|shape| {
        let Geometry::Text { x: own_x, y: own_y, .. } = shape.geometry else { return None };
        Some(((own_x - x).hypot(own_y - y), shape.target))
    });
    let nearest = labels.min_by(|one, other| one.0.total_cmp(&other.0)).expect("a label");
    assert_eq!(nearest.1, Some(Target::Message(lost)));
}

#[test]
fn a_deck_of_moves_ends_at_rest() {
    let mut screen = Screen::of(&Default::default(), true).unwrap();
    screen.shows_story = true;
    for text in
        ["2pc; run at A, its commits lost; A crashes; B times out; A recovers", "raft; A times out; put x 1"]
    {
        let run = play(text);
        let last = *moments(&*run, &screen, Pace::Highlights, end(&*run)).last().unwrap();
        let flying = run.trace().messages().filter(|(_, it)| it.is_under_way(last.instant()));
        assert_eq!(flying.count(), 0, "{text}");
    }
}

#[test]
fn a_full_board_keeps_the_causes_of_a_violation() {
    let run = play(
        "paxos; propose tea at A, reaching B, its accept to B late; propose coffee at C, reaching B, its accept to B late; \
         B loses its disk; B recovers; A's accept to B arrives; C's accept to B arrives",
    );
    let said = words(&board(&*run, &[], false).1);
    for cause in ["propose tea", "propose coffee", "loses its disk", "“agreement”"] {
        assert!(said.contains(cause), "“{cause}” is missing in: {said}");
    }
}
