//! Tests of the player: it moves a sandbox through the events of a run, or through beats.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_lectures::Beat;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Action;
use lightcone_sim::time::Ns;
use lightcone_web::base::store::Store;
use lightcone_web::player::{self, Beats, Events, Player};
use lightcone_web::state::actions::Actions;
use lightcone_web::state::lecture::Order;
use lightcone_web::state::look::Look;
use lightcone_web::state::run::protocol;
use lightcone_web::state::work::{Intervention, Work};
use wasm_bindgen_test::wasm_bindgen_test;
use yew::Callback;

fn raft() -> Actions {
    let scenario = (protocol("raft").expect("raft is registered").scenario)(None);
    let work = Work::open(1, scenario, Some(Key::end_of(Ns::ms(2_380))), false).expect("it runs");
    Actions::new((work, Look::default()), player::offer())
}

fn player_of_events() -> Player<Events> {
    let actions = raft();
    Player { stops: Rc::new(Events::starting_at(actions.work.get().now)), actions }
}

#[wasm_bindgen_test(unsupported = test)]
fn each_stop_of_a_run_is_one_step_in_the_sandbox() {
    let player = player_of_events();
    let sandbox = raft();
    assert!(player.count() > 100);

    for index in 0..player.count() {
        assert_eq!((player.index(), player.actions.work.get().now), (index, sandbox.work.get().now));
        player.advance(true);
        sandbox.order(Order::Step);
    }
    assert!(player.is_at_end());

    player.actions.go(Key::START);
    assert_eq!(player.index(), 0, "before the first stop");
    player.go(usize::MAX);
    assert!(player.is_at_end());
}

#[wasm_bindgen_test(unsupported = test)]
fn the_stops_follow_an_edit_and_the_last_releases_a_held_message() {
    let player = player_of_events();
    let unedited = player.count();
    player.actions.act(Intervention::Now(Action::HoldAll { on: true }));
    assert!(player.count() < unedited);

    let entries = || player.actions.work.get().scenario.script.len();
    let held = entries();
    player.go(usize::MAX);
    assert_eq!(entries(), held + 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_press_past_either_end_opens_no_scene() {
    let opened = Rc::new(RefCell::new(Vec::new()));
    let scene = Callback::from({
        let opened = opened.clone();
        move |beat: Beat| {
            opened.borrow_mut().push(beat.label);
            None
        }
    });
    let beats = ["one", "two", "three"].map(|heading| Beat::words(heading, "")).into();
    let player = Player { actions: raft(), stops: Rc::new(Beats { beats, position: Store::new(0), scene }) };

    player.advance(false);
    player.go(usize::MAX);
    player.go(usize::MAX);
    player.advance(true);
    player.advance(false);
    assert_eq!(*opened.borrow(), ["three", "two"]);
}
