//! The picture that a view state and a run lead to.

use std::rc::Rc;

use lightcone_diagram::{Focus, Stamps};
use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::illustration::Kind;
use lightcone_web_state::doc::OpenDocument;
use lightcone_web_state::picture::Picture;
use lightcone_web_state::run::protocol;
use lightcone_web_state::store::Reducer;
use lightcone_web_state::view_state::{ViewAction, ViewKind, ViewState};

#[test]
fn each_choice_gives_one_picture_which_its_link_keeps() {
    let scenario = (protocol("raft").expect("Raft is registered").scenario)(None);
    let mut doc =
        OpenDocument::open(1, scenario, Some(Key::end_of(Ns::s(1))), false, || 0.0).expect("the run opens");
    let mut view_state = Rc::new(ViewState::default());

    for (action, picture) in [
        (ViewAction::Story, Picture::Story),
        (ViewAction::States(true), Picture::States),
        (ViewAction::See(ViewKind::Logs), Picture::Other(ViewKind::Logs)),
        (ViewAction::See(ViewKind::SpaceTime), Picture::States),
        (ViewAction::Stamps(Stamps::Vector), Picture::Story),
        (ViewAction::AllMessages, Picture::AllMessages),
        (ViewAction::Story, Picture::Story),
        (ViewAction::See(ViewKind::Illustration(Kind::Tiers)), Picture::AllMessages),
        (ViewAction::Focus(Some(Focus { on: Vec::new(), from: None, to: Some(Ns::s(1)) })), Picture::Scene),
    ] {
        view_state = view_state.reduce(action);
        for view_state in [&*view_state, &ViewState::from_map(&view_state.to_map())] {
            doc.playback.wants_story = view_state.wants_story();
            assert_eq!(Picture::of(&doc, view_state), picture);
        }
    }
}
