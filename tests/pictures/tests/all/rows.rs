//! Stories in rows.

use lightcone_diagram::{Flow, Geometry, Scene, Shape};
use lightcone_formats::picture::{PictureLayout, Screen, Size};
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Scenario, Session};
use lightcone_test_data::input_text;

use crate::moves::{end, play, shapes, words};

pub fn screen(size: Size) -> Screen {
    let mut screen = Screen::of(&Default::default(), false).expect("the default view");
    (screen.shows_story, screen.picture.size, screen.picture.view.flow) = (true, size, Flow::TopToBottom);
    screen
}

pub fn lay(session: &dyn Session, size: Size) -> PictureLayout {
    let screen = screen(size);
    let story = screen.story(session).expect("a story");
    screen.lay_rows(session, &story, (Key::START, end(session)), None, None)
}

fn picture(text: &str, size: Size) -> Scene {
    let session = play(text);
    lay(&*session, size).shapes(&*session, end(&*session)).0
}

/// The x and the y of the text with these words.
fn position(scene: &Scene, wanted: &str) -> (f64, f64) {
    let position = |shape: &Shape| match &shape.geometry {
        Geometry::Text { content, x, y, .. } if content == wanted => Some((*x, *y)),
        _ => None,
    };
    shapes(scene, "").find_map(position).unwrap_or_else(|| panic!("no “{wanted}” in: {}", words(scene)))
}

#[test]
fn a_move_and_its_outcome_stand_in_the_margin_in_the_order_of_the_run() {
    let scene = picture("raft; A times out; write x=1 at A", Size::Slide);
    let rows = ["A times out", "A wins term 1", "write x=1 at A", "x=1 is committed:"]
        .map(|it| position(&scene, it));

    assert!(rows.is_sorted_by(|one, next| one.0 == next.0 && one.1 < next.1), "{rows:?}");
    assert!(rows[0].0 < position(&scene, "c1").0);
    assert_eq!(words(&scene).matches("append x=1").count(), 1, "the round shares its label");
}

#[test]
fn a_client_stands_on_its_side_of_a_partition() {
    let text = "raft with 5 servers; A times out; partition A B | C D E; write x=1 at A; C times out; write x=2 at C by c2";
    let scene = picture(text, Size::Natural);
    let lanes = ["c1", "A", "B", "C", "D", "E", "c2"].map(|name| position(&scene, name).0);
    assert!(lanes.is_sorted(), "{lanes:?}");
}

#[test]
fn a_long_run_makes_a_long_picture_and_a_slide_folds_its_first_moves() {
    let text = input_text("moves/figure-8.moves");
    let [whole, slide] = [Size::Natural, Size::Slide].map(|size| words(&picture(&text, size)));

    assert!(whole.contains("A wins term 1") && !whole.contains("Earlier:"), "{whole}");
    assert!(slide.contains("Earlier:") && slide.contains("deletes x=1"), "{slide}");
}

#[test]
fn a_step_moves_no_text_and_no_arrow() {
    let session = play(&input_text("moves/figure-8.moves"));
    let layout = lay(&*session, Size::Natural);
    let marks = |now: Key| {
        let scene = layout.shapes(&*session, now).0;
        let marks = ["label", "episode-title", "move-title", "arrow"]
            .into_iter()
            .flat_map(|class| shapes(&scene, class));
        marks.map(|shape| shape.geometry.clone()).collect::<Vec<_>>()
    };

    let last = marks(end(&*session));
    let earlier: Vec<_> = session.trace().moves().iter().map(|it| marks(it.just_before())).collect();
    assert!(earlier.iter().flatten().all(|mark| last.contains(mark)));
    assert!(earlier.is_sorted_by_key(Vec::len) && earlier[1].len() < last.len());
}

#[test]
fn roles_and_states_stand_below_their_lanes() {
    let scene = picture("raft; C crashes; A times out; write x=1 at A", Size::Slide);
    for (name, below) in [("A", "leader, term 1"), ("B", "follower, term 1"), ("C", "down")] {
        assert_eq!(position(&scene, name).0, position(&scene, below).0, "{below}");
    }
    assert!(words(&scene).contains("log 1 x=1"), "{}", words(&scene));
}

#[test]
fn a_long_log_shows_its_last_entries() {
    let writes: String = (1..=5).map(|value| format!("; write x={value} at A")).collect();
    let session = play(&format!("raft; A times out{writes}"));
    let mut screen = screen(Size::Slide);
    screen.picture.view.state = Some(["term", "voted", "log"].map(str::to_owned).to_vec());

    let told = words(&screen.still(&*session, end(&*session)).shapes(&*session, end(&*session)).0);
    assert!(["voted", "log 3 x=3", "log 5 x=5"].iter().all(|it| told.contains(it)), "{told}");
}

#[test]
fn a_partition_that_leaves_a_server_out_names_its_links() {
    let whole = words(&picture("raft; A times out; partition A | B C", Size::Slide));
    assert!(whole.contains("partition A | B C") && !whole.contains("cuts"), "{whole}");

    let text = "raft with 5 servers; C times out; partition D | A C E; 200 ms pass";
    let partial = words(&picture(text, Size::Slide));
    assert!(partial.contains("cuts D from A, C, E"), "{partial}");
}

#[test]
fn a_slide_keeps_the_evidence_of_a_violation_and_folds_the_moves_between() {
    let reads = "read x at A, reaching nobody; ".repeat(4);
    let session = play(&format!(
        "raft, variant = vote-not-persisted; A times out, reaching B; {reads} B restarts; C times out, reaching B"
    ));
    let slide = lay(&*session, Size::Slide);
    let told = words(&slide.shapes(&*session, end(&*session)).0);
    assert!(["A wins term 1", "Meanwhile:", "is broken"].iter().all(|it| told.contains(it)), "{told}");
    assert!(!slide.lacks_evidence() && lay(&*session, Size::Box(1280, 200)).lacks_evidence());
}

#[test]
fn repeated_timeouts_are_counted() {
    let session = play("raft; B crashes; C crashes; A times out; 8 s pass");
    let term = session.trace().status("A".parse().unwrap(), end(&*session)).unwrap().epoch.unwrap();
    let told = words(&lay(&*session, Size::Slide).shapes(&*session, end(&*session)).0);
    assert!(
        told.contains("vote? 2") && told.contains(&format!("A times out {} more times", term - 2)),
        "{told}"
    );
}

#[test]
fn a_phase_in_which_all_tell_all_is_one_band_unless_a_message_is_lost() {
    let whole = picture("pbft; write x=1 at A", Size::Slide);
    assert!(words(&whole).contains("prepare 1: from B, C, D to all"), "{}", words(&whole));
    assert_eq!(shapes(&whole, "episode-mesh").count(), 2);

    let parted = picture("pbft; D is cut off; write x=1 at A", Size::Slide);
    assert_eq!(shapes(&parted, "episode-mesh").count(), 0, "{}", words(&parted));
}

#[test]
fn a_fast_clock_has_denser_ticks() {
    let scene =
        picture("raft; A times out; B's clock runs 2 times as fast; A crashes; time passes", Size::Natural);
    let [wrong, all] = ["clock-tick wrong", "clock-tick"].map(|class| shapes(&scene, class).count());
    assert!(wrong > (all - wrong) / 2 && all > wrong, "{wrong} of {all}");
}

#[test]
fn a_late_prepare_does_not_put_its_band_after_the_commits() {
    let usual = (lightcone_protocols::find("pbft").unwrap().scenario)(None);
    let run = lightcone_tests::run::run(&Scenario { until: Ns::ms(1000), ..usual });
    let screen = screen(Size::Slide);
    let story = screen.story(&*run).expect("a story");

    let mut compared = 0;
    for now in story.episodes(end(&*run)).iter().map(|it| it.end()) {
        let layout = screen.lay_rows(&*run, &story, (Key::START, now), Some(now), None);
        let told = words(&layout.shapes(&*run, now).0);
        for number in 1..4 {
            let [prepare, commit] =
                ["prepare", "commit"].map(|kind| told.find(&format!("{kind} {number}: from")));
            assert!(commit.is_none() || prepare < commit, "{told}");
            compared += usize::from(prepare.is_some() && commit.is_some());
        }
    }
    assert!(compared > 0);
}
