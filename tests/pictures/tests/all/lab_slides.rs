//! The words on a lab's slides.

use std::rc::Rc;

use lightcone_diagram::Theme;
use lightcone_formats::slides::{Deck, Slide};
use lightcone_labs::{catalog, read, sentences};
use lightcone_lectures::deck::SlideMaker;
use lightcone_protocols::all;
use pollster::FutureExt;

const HEAD: &str = "+++\nformat = 2\ntitle = 'Votes'\nchapter = 'Consensus'\nclaim = 'One leads.'\n\
    [scenario]\nprotocol = 'raft'\nuntil = '300ms'\n+++\n\n## First\n\n```look\nat = '210ms'\n```\n\n";

fn deck(body: &str) -> Deck {
    let lab = Rc::new(read("votes", &format!("{HEAD}{body}"), all()).expect("a lab"));
    let slides = SlideMaker::new(all(), Theme::Light, None).lab("votes", &lab).block_on().expect("slides");
    Deck::new("Votes", Theme::Light, slides)
}

fn with_task(keys: &str, after: &str) -> Deck {
    deck(&format!(
        "C leads.\n\n```challenge\ngoal = 'Stop C.'\n{keys}\n\
         when = {{ condition = {{ node = 'C', is = 'down' }} }}\n\
         solution = [{{ at = '220ms', do = 'crash', node = 'C' }}]\n```\n\n{after}"
    ))
}

/// The title and text of each slide after the opening.
fn words(deck: &Deck) -> Vec<String> {
    deck.slides[1..].iter().map(|slide| format!("{} | {}", slide.title, slide.text.join(" "))).collect()
}

#[test]
fn a_task_is_a_question_and_its_answer_and_the_script_is_a_note() {
    let deck = with_task("question = 'What stops C?'\nbecause = 'A crash. <page>Look.</page>'", "");
    assert_eq!(words(&deck), ["What stops C? | C leads.", "What stops C? | Answer: A crash."]);
    assert!(deck.slides[2].notes.iter().any(|note| note.ends_with("C crashes.")));
}

#[test]
fn a_task_without_an_answer_takes_the_text_after_it_or_is_left_out() {
    let explained = words(&with_task("", "Nobody leads."));
    assert_eq!(explained[0], "First | C leads. How would you do this? Stop C.");
    assert!(explained[1].starts_with("First | Nobody leads. The result: C "), "{explained:?}");

    let bare = with_task("", "");
    assert_eq!(words(&bare), ["First | C leads."]);
    assert!(bare.warning().is_some_and(|text| text.contains("the task in step 1 of “Votes”")));
}

#[test]
fn a_caption_tells_of_its_picture() {
    let background = "Elections have a long history. ".repeat(12);
    for rest in ["[Later](at:290ms) it sends more.", "Run `lightcone hunt raft`. It finds nothing."] {
        let deck = deck(&format!("{background}\n\nAll vote. [C leads](at:202ms). {rest}"));
        assert_eq!(words(&deck), ["First | All vote. C leads."]);
    }
    assert_eq!(sentences("It says: “No. Go.” Li et al. agree."), ["It says: “No. Go.” ", "Li et al. agree."]);
}

#[test]
fn a_list_of_differences_goes_to_the_notes_and_the_author_hears_of_it() {
    let deck = deck("## Second\n\n<!-- fold: differences -->\n- No disks.");
    assert_eq!(words(&deck), ["First | "]);
    assert!(deck.slides[0].notes.contains(&"No disks.".to_owned()));
    assert!(deck.warning().is_some_and(|text| text.contains("Left out: step 2 of “Votes”")));
}

#[test]
fn each_task_of_the_course_has_a_question_and_an_answer() {
    for (id, text) in catalog() {
        for task in read(&id, text, all()).expect("a lab").steps.iter().flat_map(|step| &step.task) {
            assert!(task.question.is_some() && task.because.is_some(), "{id}: {}", task.goal);
        }
    }
}

#[test]
fn a_sentence_on_the_table_stands_below_the_table() {
    let text = "[C leads](at:202ms). Each cell of the table is a run.";
    let table = "```table\ncaption = 'Runs'\n[[column]]\nname = 'down'\n\
        when = { condition = { node = 'C', is = 'down' } }\n[[row]]\nname = 'C'\nare = ['no']\n```";
    let both = deck(&format!("{text}\n\n{table}"));
    assert_eq!(words(&both), ["First | C leads.", "Runs | Each cell of the table is a run."]);
    assert_eq!(words(&deck(text)), ["First | C leads. Each cell of the table is a run."]);
}

/// The slides with this title in a lab of the course.
fn titled(id: &str, title: &str) -> Vec<Slide> {
    let lab = Rc::new(read(id, lightcone_labs::find(id).expect("a text"), all()).expect("a lab"));
    let slides = SlideMaker::new(all(), Theme::Light, None).lab(id, &lab).block_on().expect("slides");
    slides.into_iter().filter(|slide| slide.title == title).collect()
}

#[test]
fn a_task_on_empty_lanes_has_a_figure_only_in_its_answer() {
    let slides = titled("spec/paxos-tla", "How can the acceptors choose two values?");
    assert_eq!(Vec::from_iter(slides.iter().map(|slide| slide.figure.is_some())), [false, true]);
}

#[test]
fn a_long_call_is_printed_once() {
    let svg = titled("txn/snapshot", "Two doctors")[0].drawing(Theme::Light).svg();
    assert_eq!(svg.matches(">x goes off call").count(), 1);
}
