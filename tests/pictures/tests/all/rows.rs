//! Stories in which time runs down.

use std::fs;
use std::path::Path;

use lightcone_diagram::audit::{self, illusions};
use lightcone_diagram::{Flow, Geometry, Scene, Shape, Target};
use lightcone_formats::picture::{PictureLayout, Screen, Size};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_test_data::{input_text, sample};

use crate::moves::{end, play, shapes, words};

fn screen(size: Size) -> Screen {
    let mut screen = Screen::of(&Default::default(), false).expect("the default view");
    (screen.shows_story, screen.picture.size, screen.picture.view.flow) = (true, size, Flow::TopToBottom);
    screen
}

fn lay(session: &dyn Session, size: Size) -> PictureLayout {
    let screen = screen(size);
    let story = screen.story(session).filter(|_| screen.has_rows(session)).expect("a story in rows");
    screen.lay_rows(session, &story, Key::START, end(session), None)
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

/// The path and the text of each demo.
fn demos() -> Vec<(String, String)> {
    let files =
        |folder: &Path| fs::read_dir(folder).into_iter().flatten().map(|file| file.expect("a file").path());
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../web/demos");
    let paths = files(&folder).flat_map(|protocol| Vec::from_iter(files(&protocol)));
    let mut demos: Vec<_> = paths
        .filter(|path| path.extension().is_some_and(|it| it == "moves"))
        .map(|path| {
            (
                path.strip_prefix(&folder).expect("a demo").display().to_string(),
                fs::read_to_string(path).expect("its text"),
            )
        })
        .collect();
    demos.sort();
    demos
}

/// The messages that have an arrow, but whose words no label has.
fn unnamed(session: &dyn Session, scene: &Scene) -> Vec<String> {
    let squeezed = |text: &str| text.replace(' ', "");
    let written = squeezed(&words(scene));
    let labels = shapes(scene, "arrow").filter_map(|shape| match shape.target? {
        Target::Message(id) => Some(session.message(id)?.label),
        _ => None,
    });
    labels
        .filter(|label| !written.contains(&squeezed(label)))
        .map(|label| format!("“{label}” has no label"))
        .collect()
}

/// All that is wrong with a run's pictures at three sizes.
fn faults(name: &str, session: &dyn Session) -> Vec<String> {
    let mut faults = Vec::new();
    for size in [Size::Natural, Size::Slide, Size::Column] {
        let layout = lay(session, size);
        // Such a run has too many lanes for a column, and is not drawn in rows there.
        if size == Size::Column && layout.text_px() < 12.0 {
            continue;
        }

        let scene = layout.shapes(session, end(session)).0;
        let mut found = unnamed(session, &scene);
        found.extend(layout.unplaced(session, end(session)).iter().map(|it| format!("“{it}” has no room")));
        found.extend(audit::view(&scene, &[], 12.0).findings.iter().map(ToString::to_string));
        found.extend(illusions(&scene).iter().map(ToString::to_string));
        found.extend(layout.warning(session, end(session)));
        faults.extend(found.into_iter().map(|fault| format!("{name}, {size:?}: {fault}")));
    }
    faults
}

#[test]
fn sweep_each_demo_names_its_arrows_and_overprints_nothing() {
    let all = sample(demos()).flat_map(|(name, text)| faults(&name, &*play(&text)));
    let faults: Vec<String> = all.collect();
    assert!(faults.is_empty(), "{}", faults.join("\n"));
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
