//! The rules that every story in rows keeps: each arrow is named, no text is cut or overprinted, and no arrow misleads.

use std::fs;
use std::path::Path;

use lightcone_diagram::audit::{self, illusions};
use lightcone_diagram::{Flow, Scene, Target, Theme};
use lightcone_formats::link::Document;
use lightcone_formats::picture::{PictureLayout, Size};
use lightcone_lectures::deck::{Pace, SlideMaker, moments};
use lightcone_protocols::all;
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_story::Dice;
use lightcone_test_data::sample;
use pollster::FutureExt;

use crate::moves::{end, play, shapes, words};
use crate::rows::screen;

const PHONE: Size = Size::Box(390, 700);

/// The path and the text of each demo.
pub fn demos() -> Vec<(String, String)> {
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

/// Six moves for each protocol that has demos: a seeded mix of their moves and of faults.
pub fn random_moves() -> Vec<String> {
    let faults =
        ["A crashes", "B crashes", "B restarts", "A is cut off", "the partition heals", "100 ms pass"];
    let demos = demos();
    let protocols = demos.chunk_by(|one, next| one.0.split('/').next() == next.0.split('/').next());
    let mix = |(seed, demos): (u64, &[(String, String)])| {
        let is_move = |line: &&str| !["title:", "note:", "ask:"].iter().any(|start| line.starts_with(start));
        let lines = demos.iter().flat_map(|(_, text)| text.lines().skip(1)).filter(is_move);
        let lines: Vec<&str> = lines.chain(faults).collect();

        let mut dice = Dice::new(seed);
        let mut text = demos[0].1.lines().next().expect("a protocol").to_owned();
        let mut count = 0;
        for _ in 0..30 {
            let longer = format!("{text}\n{}", lines[dice.roll(lines.len() as u64) as usize]);
            if count < 6 && lightcone_moves::read(&longer, all()).is_ok() {
                (text, count) = (longer, count + 1);
            }
        }
        text
    };
    sample((0..).zip(protocols)).map(mix).collect()
}

/// The messages that have an arrow, but whose words no label has. Only a long word may be broken.
fn unnamed(session: &dyn Session, scene: &Scene) -> Vec<String> {
    let squeezed = |text: &str| text.replace(' ', "");
    let (spaced, written) = (words(scene), squeezed(&words(scene)));
    let is_broken = |word: &str| word.chars().count() <= 10 && !spaced.contains(word);
    let labels = shapes(scene, "arrow").filter_map(|shape| match shape.target? {
        Target::Message(id) => Some(session.message(id)?.label),
        _ => None,
    });
    labels
        .filter(|label| !written.contains(&squeezed(label)) || label.split(' ').any(is_broken))
        .map(|label| format!("“{label}” has no label"))
        .collect()
}

pub fn faults_of_scene(session: &dyn Session, scene: &Scene) -> Vec<String> {
    let mut found = unnamed(session, scene);
    found.extend(audit::view(scene, &[], 12.0).findings.iter().map(ToString::to_string));
    found.extend(illusions(scene).iter().map(ToString::to_string));
    found
}

fn faults_at(session: &dyn Session, layout: &PictureLayout, now: Key) -> Vec<String> {
    let mut found = faults_of_scene(session, &layout.shapes(session, now).0);
    found.extend(layout.unplaced(session, now).iter().map(|it| format!("“{it}” has no room")));
    found
}

/// All that is wrong with a run's single pictures.
fn faults_of_pictures(session: &dyn Session) -> Vec<String> {
    let down =
        [Size::Natural, Size::Slide, Size::Box(1280, 720), PHONE].map(|size| (size, Flow::TopToBottom));
    let mut faults = Vec::new();
    for (size, flow) in down.into_iter().chain([(Size::Natural, Flow::LeftToRight)]) {
        let mut screen = screen(size);
        (screen.picture.view.flow, screen.runs_across) = (flow, flow == Flow::LeftToRight);
        let Some(story) = screen.story(session) else { continue };
        let layout = screen.lay_rows(session, &story, (Key::START, end(session)), None, None);

        let mut found = faults_at(session, &layout, end(session));
        // On a phone, many lanes scroll sideways.
        found.extend(layout.warning(session, end(session)).filter(|_| size != PHONE));
        faults.extend(found.into_iter().map(|fault| format!("{size:?}, {flow:?}: {fault}")));
    }
    faults
}

/// All that is wrong with the slides of a run's deck.
fn faults_of_deck(session: &dyn Session) -> Vec<String> {
    let screen = screen(Size::Slide);
    let Some(story) = screen.story(session) else { return Vec::new() };
    let moments = moments(session, &screen, Pace::Highlights, end(session));
    let document = Document::from(session.scenario().clone());
    let slides =
        SlideMaker::new(all(), Theme::Light, None).run("", session, &document, &screen, &moments).block_on();
    let full = slides.iter().filter(|slide| !slide.holds_figure());
    let mut faults: Vec<String> = full.map(|slide| format!("“{}” is too full", slide.title)).collect();

    // Each slide also shows a part of a picture that goes on to the next one.
    for pair in moments.windows(2) {
        let layout = screen.lay_rows(session, &story, (Key::START, pair[1]), Some(pair[0]), None);
        faults.extend(pair.iter().flat_map(|&now| faults_at(session, &layout, now)));
    }
    faults
}

fn assert_faultless(runs: impl Iterator<Item = (String, String)>, faults: fn(&dyn Session) -> Vec<String>) {
    let of_run = |(name, text): (String, String)| {
        faults(&*play(&text)).into_iter().map(move |it| format!("{name}: {it}"))
    };
    let faults: Vec<String> = runs.flat_map(of_run).collect();
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn sweep_the_pictures_of_each_demo() {
    assert_faultless(sample(demos()), faults_of_pictures);
}

#[test]
fn sweep_the_deck_of_each_demo() {
    assert_faultless(sample(demos()), faults_of_deck);
}

#[test]
fn sweep_random_moves_on_each_protocol() {
    let runs = random_moves().into_iter().map(|text| (text.replace('\n', "; "), text));
    assert_faultless(runs, |session| [faults_of_pictures(session), faults_of_deck(session)].concat());
}
