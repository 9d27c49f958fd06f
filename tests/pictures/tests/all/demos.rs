//! The slides and the pictures of demos.

use lightcone_diagram::Theme;
use lightcone_formats::link::from_moves;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_lectures::Lecture;
use lightcone_lectures::deck::{Pace, SlideMaker, moments};
use lightcone_protocols::all;
use lightcone_sim::order::Key;
use pollster::FutureExt;

use crate::moves::{board, play, shapes};

const TWO_LEADERS: &str = "raft, variant = vote-not-persisted\ntitle: Two leaders\nnote: No vote is on disk.\n\
    A times out, reaching B\nB restarts\nnote: B starts afresh.\nask: Can C win too?\nC times out, reaching B\nnote: B has voted twice.";

/// A lecture that has only this text.
fn lecture(text: &str) -> Lecture {
    Lecture::read(&format!("lecture 1\ntitle Test\nmoves\n  {}", text.replace('\n', "\n  ")))
        .expect("a lecture")
}

fn slides(text: &str) -> Vec<Slide> {
    SlideMaker::new(all(), Theme::Light, None).item(&lecture(text).items[0], None).block_on().expect("slides")
}

/// The deck of moves that are no demo, which has a slide for each outcome.
fn outcome_slides(text: &str) -> Vec<Slide> {
    let (document, run) = (from_moves(text, all()).unwrap(), play(text));
    let screen = Screen::of(&document.view, true).unwrap();
    let moments = moments(&*run, &screen, Pace::Highlights, Key::end_of(document.scenario.until));
    SlideMaker::new(all(), Theme::Light, None).run("", &*run, &document, &screen, &moments).block_on()
}

fn svg(slide: &Slide) -> String {
    slide.drawing(Theme::Light).svg()
}

#[test]
fn a_deck_has_the_title_and_a_slide_for_each_move_with_its_note_and_its_question() {
    let slides = slides(TWO_LEADERS);
    let said: Vec<String> = slides.iter().map(|it| format!("{} | {}", it.title, it.text.concat())).collect();
    assert_eq!(said.len(), 4, "{said:#?}");
    assert_eq!(
        said[..2],
        [
            "Two leaders | No vote is on disk.",
            "A wins term 1: it has the votes of a majority (Raft paper, §5.2) | "
        ]
    );
    assert!(
        said[2].ends_with("| B starts afresh.") && said[3].ends_with("| B has voted twice."),
        "{said:#?}"
    );

    assert!(svg(&slides[2]).contains("Can C win too?"));
    assert!(!svg(&slides[2]).contains("C times out"), "the question's slide keeps the answer");
    assert!(svg(&slides[3]).contains("A times out"), "the last slide has the cause");
}

#[test]
fn a_lecture_has_a_press_for_each_move() {
    let beats = lecture(TWO_LEADERS).items[0].beats(None, all()).expect("beats");
    assert_eq!(
        beats.iter().map(|beat| beat.sentence()).collect::<Vec<_>>(),
        [
            "Two leaders. No vote is on disk.",
            "A wins term 1: it has the votes of a majority (Raft paper, §5.2).",
            "B starts afresh. Can C win too?",
            "B has voted twice."
        ]
    );
}

#[test]
fn a_slide_draws_the_lie_that_reaches_its_receiver() {
    let slides = outcome_slides("pbft\nA equivocates\nwrite x=1 at A");
    let slide = slides.iter().find(|it| it.title.starts_with("A tells D")).expect("the lie");
    let svg = svg(slide);
    assert!(svg.matches("2: x=1").count() > 1, "the label of the arrow, and D's state");
}

#[test]
fn a_story_draws_a_snapshots_cut_once_every_account_has_recorded() {
    let cuts = |text| shapes(&board(&*play(text), &[], false).1, "cut-line").count();
    assert_eq!(cuts("bank, pause = 0; snapshot at A, its markers late"), 0);
    assert_eq!(cuts("bank, pause = 0; snapshot at A, its markers late; the late messages arrive"), 1);
}

#[test]
fn votes_share_the_slide_on_which_they_arrive() {
    let slides = outcome_slides("2pc\ntransact at A");
    assert!(slides[0].title.starts_with("B and C vote yes in phase 1. A "), "{}", slides[0].title);
}

#[test]
fn on_a_phone_a_deck_has_the_same_words_and_its_question_keeps_the_answer() {
    let maker = SlideMaker::new(all(), Theme::Light, None).for_phone();
    let upright = maker.item(&lecture(TWO_LEADERS).items[0], None).block_on().expect("slides");
    let words =
        |slides: &[Slide]| Vec::from_iter(slides.iter().map(|it| (it.title.clone(), it.text.clone())));
    assert_eq!(words(&upright), words(&slides(TWO_LEADERS)));

    assert!(upright[1..].iter().all(|slide| slide.is_upright));
    assert!(!svg(&upright[2]).contains("C times out") && svg(&upright[3]).contains("C times out"));
}

#[test]
fn on_a_phone_a_figure_with_many_lanes_is_wider_than_the_screen() {
    const CROWDED: &str = "raft with 15 servers\ntitle: Fifteen servers\nA times out";
    let maker = SlideMaker::new(all(), Theme::Light, None).for_phone();
    let on_phone = maker.item(&lecture(CROWDED).items[0], None).block_on().expect("slides");

    let figure = on_phone[1].figure.as_ref().expect("a figure");
    assert!(on_phone[1].is_upright && figure.size.0 > 390.0, "{}", figure.size.0);
}
