//! The picture shows the wrong answer that the reader gave.

use lightcone_diagram::{Theme, svg_on};
use lightcone_labs::predicate::Predicate;
use lightcone_labs::{AnswerKind, Room, Scene, Scenes, Step, StepBeat, find, read};
use lightcone_protocols::all;

use crate::parsed::labs;

fn picture(scene: &Scene, step: &Step) -> String {
    let (shapes, window) = scene.shapes(step, Room::DESK);
    svg_on(&shapes, Theme::Light, window, None)
}

#[test]
fn only_the_right_cut_is_drawn_as_consistent() {
    let lab = read("vector", find("clocks/vector").unwrap(), all()).unwrap();
    let scenes = Scenes::new(&lab, all());
    let step = &lab.steps[2];
    for wrong in &step.prediction.as_ref().unwrap().choices[..2] {
        assert!(!picture(&scenes.mistake(2, &wrong.text).unwrap(), step).contains("Consistent"));
    }

    let answer = scenes.at(2, StepBeat::Answer).unwrap();
    assert_eq!(answer.illustration.as_deref(), Some("cut c1:2 A:2 B:1 C:3"));
    assert!(picture(&answer, step).contains("Consistent"));
}

#[test]
fn a_wrong_event_is_labelled() {
    let lab = read("vector", find("clocks/vector").unwrap(), all()).unwrap();
    let scenes = Scenes::new(&lab, all());
    let drawn = |answer| picture(&scenes.mistake(0, answer).unwrap(), &lab.steps[0]);

    assert!(drawn("C:2").contains("no path leads"));
    assert!(drawn("C:1").contains("your answer"));
    assert!(scenes.mistake(0, "A:2").is_none() && scenes.mistake(0, "C:99").is_none());
}

#[test]
fn every_wrong_run_cut_event_and_message_has_a_picture_of_its_own() {
    let mut undrawn = Vec::new();
    for (id, lab) in labs() {
        let scenes = Scenes::new(lab, all());
        for (index, step) in lab.steps.iter().enumerate() {
            let Some(question) = &step.prediction else { continue };
            let choices = &question.choices;
            let can_be_drawn = matches!(question.kind(), AnswerKind::Event | AnswerKind::Message)
                || choices.windows(2).all(|pair| pair[0].given != pair[1].given) && choices.len() > 1
                || choices
                    .iter()
                    .all(|it| matches!(it.when, Predicate::ConsistentCut(_) | Predicate::HappensBefore(_)));
            if !can_be_drawn {
                continue;
            }

            let right = picture(&scenes.at(index, StepBeat::Answer).unwrap(), step);
            let mistakes = choices.iter().filter_map(|choice| scenes.mistake(index, &choice.text));
            if mistakes.filter(|scene| picture(scene, step) != right).count() + 1 != choices.len() {
                undrawn.push(format!("{id}/{}", index + 1));
            }
        }
    }
    assert!(undrawn.is_empty(), "{undrawn:?}");
}
