//! The picture that a look and a run lead to.

use std::rc::Rc;

use lightcone_diagram::{Focus, Stamps};
use lightcone_sim::illustration::Kind;
use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use lightcone_web_state::look::{Look, LookAction, ViewKind};
use lightcone_web_state::picture::Picture;
use lightcone_web_state::run::protocol;
use lightcone_web_state::store::Reducer;
use lightcone_web_state::work::Work;

#[test]
fn each_choice_gives_one_picture_which_its_link_keeps() {
    let scenario = (protocol("raft").expect("Raft is registered").scenario)(None);
    let mut work =
        Work::open(1, scenario, Some(Key::end_of(Ns::s(1))), false, || 0.0).expect("the run opens");
    let mut look = Rc::new(Look::default());

    for (action, picture) in [
        (LookAction::Story, Picture::Story),
        (LookAction::States(true), Picture::States),
        (LookAction::See(ViewKind::Logs), Picture::Other(ViewKind::Logs)),
        (LookAction::See(ViewKind::SpaceTime), Picture::States),
        (LookAction::Stamps(Stamps::Vector), Picture::Story),
        (LookAction::AllMessages, Picture::AllMessages),
        (LookAction::Story, Picture::Story),
        (LookAction::See(ViewKind::Illustration(Kind::Tiers)), Picture::AllMessages),
        (LookAction::Focus(Some(Focus { on: Vec::new(), from: None, to: Some(Ns::s(1)) })), Picture::Scene),
    ] {
        look = look.reduce(action);
        for look in [&*look, &Look::from_map(&look.to_map())] {
            work.wants_story = look.wants_story();
            assert_eq!(Picture::of(&work, look), picture);
        }
    }
}
