//! Runs that were improvised in a lecture, and what their boards must show.

use lightcone_diagram::audit::illusions;
use lightcone_diagram::{AUTO_STATE, Fold, Frame, Layout, Scene, Space, Telling, View, shapes};
use lightcone_formats::link::from_fragment;
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_tests::run::run;

struct Opened {
    session: Box<dyn Session>,
    now: Key,
    layout: Layout,
    scene: Scene,
}

impl Opened {
    fn link(link: &str, text_px: f64) -> Opened {
        let document = from_fragment(link.trim(), lightcone_protocols::all()).expect("a link");
        let session = run(&document.scenario);
        let now = document.playhead.unwrap_or(Key::end_of(document.scenario.until));

        let view = View { state: Some(vec![AUTO_STATE.to_owned()]), text_px, ..View::default() };
        let space = Space { along_px: 1256.0, across_px: 510.0, px_per_s: 2_400.0 };
        let layout =
            Layout::story(None, &*session, &Story::of(session.trace()), &Telling::at(now), &view, space);
        Opened { scene: layout.scene(&*session, &Frame::at(now)), session, now, layout }
    }

    fn saved(name: &str, text_px: f64) -> Opened {
        Opened::link(&lightcone_test_data::input_text(&format!("boards/{name}.link")), text_px)
    }

    /// Asserts that a column has these words in its heading, and that all messages of its episode have arrows.
    fn shows(&self, words: &str) {
        let columns = self.layout.columns();
        let column =
            columns.iter().find(|it| it.fold != Fold::Strip && it.heading.to_string().contains(words));
        let column = column.unwrap_or_else(|| panic!("{words} in {columns:#?}"));

        let story = Story::of(self.session.trace());
        let episode = story.episodes(self.now).into_iter().find(|it| it.first() == column.first);
        for id in episode.into_iter().flat_map(|episode| episode.messages()) {
            assert!(
                shapes(&self.scene).any(|it| it.key == id.to_string() && it.class.starts_with("arrow")),
                "{words}: {id}"
            );
        }
    }
}

#[test]
fn both_writes_and_the_deletion_stay_also_in_large_type() {
    for text_px in [14.0, 18.0] {
        let board = Opened::saved("raft-minority", text_px);
        for words in ["C cannot commit x=1", "x=2 is committed", "deletes x=1"] {
            board.shows(words);
        }
    }
}

#[test]
fn failed_elections_are_named_and_counted() {
    for (name, words) in
        [("raft-elections", "split vote: B 1, D 1, E 1"), ("raft-fast-clock", "A times out 41 times")]
    {
        let board = Opened::saved(name, 14.0);
        board.shows(words);
    }
}

#[test]
fn a_short_run_folds_no_message_and_no_node_seems_to_forward_one() {
    for name in ["2pc-commit", "2pc-no", "lww"] {
        let Opened { session, now, layout, scene } = Opened::saved(name, 14.0);
        assert_eq!(layout.folded_messages(session.trace(), now), 0, "{name}");
        assert_eq!(illusions(&scene), [], "{name}");
    }
    assert_eq!(illusions(&Opened::saved("floodmin", 14.0).scene), []);
}

#[test]
fn paxos_ends_with_its_ballots_in_sight_and_its_later_calls_in_one_column() {
    let board = Opened::link("#paxos", 14.0);
    for words in ["C rejects 1.A", "C prepares 1.C", "coffee is chosen", "more call"] {
        board.shows(words);
    }
}
