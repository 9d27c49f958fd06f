//! Runs that were improvised in a lecture, and what their boards must show.

use lightcone_diagram::Selected;
use lightcone_diagram::audit::illusions;
use lightcone_diagram::shapes;
use lightcone_formats::link::from_fragment;
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::trace::FateKind;
use lightcone_tests::run::run;

use crate::following::{DESK, Reader};
use crate::moves::words;

/// The run of a link, and its playhead.
fn open(link: &str) -> (Box<dyn Session>, Key) {
    let document = from_fragment(link.trim(), lightcone_protocols::all()).expect("a link");
    (run(&document.scenario), document.playhead.unwrap_or(Key::end_of(document.scenario.until)))
}

fn saved(name: &str) -> (Box<dyn Session>, Key) {
    open(&lightcone_test_data::input_text(&format!("boards/{name}.link")))
}

/// Asserts that an outcome has these words, and that all messages of its episode have arrows.
fn assert_shown((session, now): &(Box<dyn Session>, Key), text_px: f64, wanted: &str) {
    let Reader { layout, scene, .. } = Reader::new(None, &**session, *now, (DESK.0, DESK.1, text_px));
    let outcome = layout.outcomes(*now).find(|it| it.words.contains(wanted));
    let outcome = outcome.unwrap_or_else(|| panic!("no “{wanted}” in: {}", words(&scene)));

    let story = Story::of(session.trace());
    let episode =
        story.episodes(*now).into_iter().find(|it| it.first() == outcome.episode).expect("its episode");
    for id in episode.messages() {
        let mut arrows = shapes(&scene).filter(|it| it.class.starts_with("arrow"));
        let is_stopped = session.trace().message(id).is_some_and(|it| it.fate.kind == FateKind::Cut);
        let shares_arrow = is_stopped && layout.draws(session.trace(), Selected::Message(id));
        assert!(shares_arrow || arrows.any(|it| it.key == id.to_string()), "{wanted}: {id}");
    }
}

#[test]
fn both_writes_and_the_deletion_stay_also_in_large_type() {
    for text_px in [14.0, 18.0] {
        for words in ["C cannot commit x=1", "x=2 is committed", "deletes x=1"] {
            assert_shown(&saved("raft-minority"), text_px, words);
        }
    }
}

#[test]
fn failed_elections_are_named_and_counted() {
    assert_shown(&saved("raft-elections"), 14.0, "split vote: B 1, D 1, E 1");

    let (session, now) = saved("raft-fast-clock");
    let told = words(&Reader::new(None, &*session, now, DESK).scene);
    assert!(told.contains("A times out 3 more times"), "{told}");
}

#[test]
fn a_short_run_folds_no_message_and_no_node_seems_to_forward_one() {
    for name in ["2pc-commit", "2pc-no", "lww", "floodmin"] {
        let (session, now) = saved(name);
        let Reader { layout, scene, .. } = Reader::new(None, &*session, now, DESK);
        assert!(name == "floodmin" || layout.folded_messages(session.trace(), now) == 0, "{name}");
        assert_eq!(illusions(&scene), [], "{name}");
    }
}

#[test]
fn paxos_ends_with_its_ballots_in_the_picture() {
    for words in ["C rejects 1.A", "C prepares 1.C", "coffee is chosen"] {
        assert_shown(&open("#paxos"), 14.0, words);
    }
}
