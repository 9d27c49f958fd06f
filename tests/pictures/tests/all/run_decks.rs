//! The slides of random runs with faults, and of sketches.

use lightcone_diagram::Theme;
use lightcone_formats::link::Document;
use lightcone_formats::picture::{Screen, Size};
use lightcone_formats::slides::Slide;
use lightcone_lectures::deck::{Pace, SlideMaker, event_title, moments};
use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Form;
use lightcone_sim::trace::EventKind;
use lightcone_sim::{Ns, Scenario, Session};
use lightcone_test_data::sample_step;
use pollster::FutureExt;

fn story_screen() -> Screen {
    let mut screen = Screen::of(&Default::default(), true).expect("a view");
    screen.shows_story = true;
    screen
}

fn end(run: &dyn Session) -> Key {
    Key::end_of(run.trace().reached())
}

fn slides(run: &dyn Session, moments: &[Key]) -> Vec<Slide> {
    let document = Document::from(run.scenario().clone());
    SlideMaker::new(all(), Theme::Light, None)
        .run("A run", run, &document, &story_screen(), moments)
        .block_on()
}

fn assert_no_remark(slide: &Slide) {
    let svg = slide.drawing(Theme::Light).svg().to_lowercase();
    for remark in [">no room for", "· no room for", "too full", ">left out<", "folded<"] {
        assert!(!svg.contains(remark), "{}: {remark}", slide.title);
    }
}

#[test]
fn sweep_every_fault_has_a_slide_and_no_slide_a_remark_for_the_author() {
    for (name, run, _) in lightcone_pictures::moments(10 * sample_step()) {
        let Some(story) = story_screen().story(&*run) else { continue };
        let moments = moments(&*run, &story_screen(), Pace::Highlights, end(&*run));
        for (number, &(fault, id)) in story.faults(end(&*run)).iter().enumerate() {
            let later = &moments[moments.partition_point(|&now| now < fault)..];
            assert_eq!(later.first().map(|now| now.at), Some(fault.at), "{name}: {id}");
            if number >= 2 {
                continue;
            }

            let slides = slides(&*run, &later[..later.len().min(2)]);
            let is_cut = run.trace().event(id).unwrap().kind == EventKind::Cut;
            let words = event_title(&*run, id);
            let Slide { title, notes, .. } = &slides[0];
            let is_named = title.contains(words.trim_end_matches('.')) || notes.contains(&words);
            assert!(is_named || is_cut && title.contains("A partition"), "{name}: {title}, {words}");
            slides.iter().for_each(assert_no_remark);
        }
    }
}

#[test]
fn the_count_in_a_title_is_the_count_in_the_state() {
    let mut compared = 0;
    for (protocol, seed) in ["raft", "vr", "zab", "multi_paxos"].into_iter().cycle().zip(0..8) {
        let usual = (find(protocol).unwrap().scenario)(None);
        let run = lightcone_tests::run::run(&Scenario { seed, until: Ns::ms(1500), ..usual });
        let story = story_screen().story(&*run).unwrap();
        let moments = moments(&*run, &story_screen(), Pace::Highlights, end(&*run));

        for (slide, &now) in slides(&*run, &moments).iter().zip(&moments) {
            assert_no_remark(slide);
            let Some((_, count)) = slide.title.split_once(" counts ") else { continue };
            let node = story.episodes(now).last().unwrap().event().node;
            for picture in run.simulation().pictures(node, now) {
                // A count below its quorum is already that of the next entry.
                if let Form::Count { have, need, .. } = picture.form
                    && have >= need
                {
                    assert!(
                        count.starts_with(&format!("{have} of")),
                        "{protocol}/{seed}: {}, {picture:?}",
                        slide.title
                    );
                    compared += 1;
                }
            }
        }
    }
    assert!(compared >= 8, "{compared}");
}

#[test]
fn accepted_entries_stand_beside_the_log_and_no_column_is_all_empty() {
    let usual = (find("multi_paxos").unwrap().scenario)(None);
    let run = lightcone_tests::run::run(&Scenario { until: Ns::ms(1500), ..usual });
    let moments = moments(&*run, &story_screen(), Pace::Highlights, end(&*run));

    let mut cases = [0, 0];
    for (slide, &now) in slides(&*run, &moments).iter().zip(&moments) {
        let mut pictures = run.trace().nodes().iter().flat_map(|node| run.simulation().pictures(node, now));
        let has_entries = pictures.any(|it| it.name == "accepted" && it.form != Form::Set(Vec::new()));
        assert_eq!(slide.drawing(Theme::Light).svg().contains(">accepted<"), has_entries, "{}", slide.title);
        cases[usize::from(has_entries)] += 1;
    }
    assert!(!cases.contains(&0), "{cases:?}");
}

/// The SVG of a sketch that must fill one slide without a warning.
fn on_a_slide(text: &str) -> String {
    let mut document = Document::from(lightcone_sketch::scenario(text));
    document.complete_sketch(&lightcone_sketch::ENTRY);
    let mut run = (lightcone_sketch::ENTRY.start)(document.scenario.clone()).expect("a sketch");
    run.run_until(document.scenario.until, u64::MAX);

    let mut screen = Screen::of(&document.view, false).expect("a view");
    screen.picture.size = Size::Slide;
    let layout = screen.still(&*run, end(&*run));
    assert_eq!(layout.warning(&*run, end(&*run)), None);
    assert!(layout.length() > 1000.0, "{}", layout.length());
    layout.svg(&*run, end(&*run))
}

#[test]
fn a_sketch_fills_its_slide_and_has_an_axis_only_if_it_gives_times() {
    let round = "Note over Office: A round: ask everybody\nOffice->>Hotel: reserve a room\nOffice->>Railway: reserve a seat\n\
        Hotel-->>Office: room is held\nRailway-->>Office: seat is held\n";
    assert!(!on_a_slide(&format!("sequenceDiagram\n{round}{round}")).contains("axis-number\""));
    assert!(on_a_slide("A@1 -> B@3: hello").contains("axis-number\""));
}

#[test]
fn a_label_that_begins_in_arabic_runs_from_the_right() {
    let svg = on_a_slide("A -> B: موافق!\nB -> A: ok موافق");
    assert!(svg.contains(">\u{202b}موافق!\u{202c}<") && svg.contains(">ok موافق<"));
}
