//! A banner goes when it no longer holds.

use lightcone_sim::Action;
use lightcone_web_state::doc::{BannerAction, DocumentAction, Intervention};

use crate::reader::{B, Reader};

#[test]
fn the_warning_of_replaced_moves_stays_while_it_holds() {
    let warned = || {
        let mut reader = Reader::of_moves("raft; A times out; put x 1 at A; B times out");
        reader.press(DocumentAction::Branch);
        reader.press(DocumentAction::Go(reader.doc.beats()[0]));
        reader.act(Action::Crash { node: B });
        reader.press(DocumentAction::StepBack);
        assert!(reader.doc.banners.trouble.is_some());
        reader
    };
    for action in [DocumentAction::Undo, DocumentAction::Reset, DocumentAction::Switch(1)] {
        let mut reader = warned();
        reader.press(action.clone());
        assert_eq!(reader.doc.banners.trouble, None, "{action:?}");
    }
    assert_eq!(warned().doc.revisited().banners.trouble, None);
}

#[test]
fn an_error_in_a_timed_run_goes_with_an_edit_an_undo_and_a_redo() {
    let mut reader = Reader::at("raft?t=900ms");
    let crash = DocumentAction::Do(Intervention::Now(Action::Crash { node: B }));
    for action in [crash, DocumentAction::Undo, DocumentAction::Redo] {
        reader.press(DocumentAction::Banner(BannerAction::Complain("Nothing has changed.".to_owned())));
        reader.press(action.clone());
        assert_eq!(reader.doc.banners.trouble, None, "{action:?}");
    }
}

#[test]
fn a_banner_about_the_playhead_goes_when_that_moves() {
    let mut refused = Reader::of_moves("raft; A times out; B crashes");
    refused.press(DocumentAction::ToEnd);
    refused.act(Action::Crash { node: B });

    for mut reader in [refused, Reader::at("raft?until=2s&t=999999s")] {
        assert!(reader.doc.banners.trouble.is_some());
        reader.press(DocumentAction::ToStart);
        assert_eq!(reader.doc.banners.trouble, None);
    }
}
