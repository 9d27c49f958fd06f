//! A demo has the same steps and sentences alone, in a lecture, embedded and in PowerPoint.

#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;

use lightcone_diagram::Theme;
use lightcone_formats::link::from_moves;
use lightcone_lectures::Item;
use lightcone_lectures::deck::SlideMaker;
use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_web::player::{self, EmbedSteps, Player};
use lightcone_web::state::actions::Actions;
use lightcone_web::state::doc::OpenDocument;
use lightcone_web::state::lecture::PlayerCommand;
use lightcone_web::state::opening;
use pollster::FutureExt;

/// The moment, the sentence and the question.
type Step = (Key, String, String);

fn opened(text: &str) -> Actions {
    let started = opening::start(1, &from_moves(text, all()).unwrap(), || 0.0, true).unwrap();
    let actions = Actions::new(started, player::config());

    // In the browser, a hook reviews the run for damage once it is computed.
    let doc = actions.doc.get();
    let entry = find(&doc.scenario.protocol).unwrap();
    lightcone_hunt::review(&*doc.run.session(), doc.scenario.until, entry, &[]);
    actions
}

fn shown(doc: &OpenDocument) -> Step {
    let at = doc.playback.stop.unwrap_or(doc.now);
    (at, doc.caption_at(at).text.to_string(), doc.demo_question(at).unwrap_or_default().to_owned())
}

fn check(text: &str) {
    let item = Item::demo(text);
    let stops = item.story(all()).unwrap().unwrap().stops;
    let in_lecture: Vec<Step> =
        stops.iter().map(|it| (it.at(), it.sentence.clone(), it.question.clone())).collect();

    let mut generated = stops.iter().filter(|stop| !text.contains(&stop.sentence));
    let hidden =
        generated.find(|stop| stop.sentence.contains(" got “") || stop.sentence.ends_with(" starts."));
    assert_eq!(hidden.map(|stop| &stop.sentence), None, "the picture may not show a mere arrival: {text}");

    let sandbox = opened(text);
    let mut alone = vec![shown(&sandbox.doc.get())];
    while !sandbox.doc.get().is_demo_over() {
        sandbox.command(PlayerCommand::Beat(true));
        alone.push(shown(&sandbox.doc.get()));
        sandbox.go(alone[alone.len() - 1].0);
        assert!(alone.len() <= stops.len(), "{text}");
    }
    assert_eq!(alone, in_lecture, "{text}");

    let embed = Player { actions: opened(text), sequence: EmbedSteps::of_story(Key::START).into() };
    let step = |index| {
        embed.go(index);
        shown(&embed.actions.doc.get())
    };
    assert_eq!((0..embed.count()).map(step).collect::<Vec<_>>(), in_lecture, "{text}");

    let slides = SlideMaker::new(all(), Theme::Light, None).item(&item, None).block_on().unwrap();
    assert_eq!(slides.len(), stops.len(), "{text}");
    let words = |text: &str| text.replace(['.', '?', '!'], "");
    for (slide, stop) in slides.iter().zip(&stops) {
        let told = [slide.title.clone()].into_iter().chain(slide.text.clone()).collect::<Vec<_>>().join(" ");
        assert!(words(&told).ends_with(&words(&stop.sentence)), "{told}\n{}", stop.sentence);
        assert_eq!(slide.prose.iter().map(|it| it.text()).collect::<String>(), stop.question);
        assert!(stop.private_note.is_empty() || slide.notes[0] == stop.private_note, "{text}");
    }
}

fn check_demos_of(is_wanted: impl Fn(&str) -> bool) {
    for entry in all().iter().filter(|entry| is_wanted(entry.name)) {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("demos").join(entry.name);
        for file in fs::read_dir(folder).unwrap() {
            check(&fs::read_to_string(file.unwrap().path()).unwrap());
        }
    }
}

#[test]
fn a_demo_has_one_voice() {
    check_demos_of(|name| ["2pc", "lease", "paxos"].contains(&name));
}

#[test]
fn damage_at_a_move_without_a_note_has_one_voice() {
    check(
        "services, example \"The same with a retry budget\"\ntitle: Overload\n5 s pass\n10 s pass\n\
         ask: Does it recover?\n15 s pass\nnote: Yes.\n",
    );
}

#[test]
fn sweep_every_demo_has_one_voice() {
    check_demos_of(|_| true);
}
