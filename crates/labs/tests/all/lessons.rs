//! Each lesson shows what its lecturer's notes describe.

use lightcone_labs::{Judge, OFFERED, end, lessons};
use lightcone_protocols::all;
use lightcone_sim::order::Key;
use lightcone_sim::session::{Progress, Session};
use lightcone_sim::time::Ns;

fn run(lesson: &lightcone_labs::Lesson) -> Box<dyn Session> {
    let scenario = lesson.scenario(all()).unwrap_or_else(|error| panic!("{}: {error}", lesson.name));
    let entry = lightcone_protocols::find(&scenario.protocol).expect("a known protocol");
    let until = scenario.until;
    let mut session = (entry.start)(scenario).expect("a valid scenario");
    assert_eq!(session.run_until(until, 1_000_000), Progress::Done);
    session
}

/// The events that the next highlights lead to, as the page tells them.
fn story(session: &dyn Session, here: Key) -> Vec<String> {
    let trace = session.trace();
    let stops = trace.notable().into_iter().filter(|&stop| stop > here);
    let told = stops.filter_map(|stop| Some((stop, session.explain(trace.last_event(stop)?)?)));
    told.map(|(stop, told)| format!("{}: {}. {}", stop.at, told.title, told.notes.join(" "))).collect()
}

#[test]
fn every_lesson_pauses_where_its_story_turns_and_shows_what_its_notes_promise() {
    assert_eq!(lessons().len(), 10);
    let offered = lessons().iter().map(|lesson| (lesson.name.as_str(), lesson.title.as_str()));
    assert!(offered.eq(OFFERED.iter().copied()));
    let mut wrong = Vec::new();
    for lesson in lessons() {
        let session = run(lesson);
        let judge = Judge::new(&*session, &[]);
        let here = Key::end_of(lesson.at);
        let mut must = |holds: bool, what: String| {
            if !holds {
                wrong.push(format!("{}: {what}", lesson.name));
            }
        };
        must(judge.holds(&lesson.here, here), format!("{:?} at {}", lesson.here, lesson.at));
        let last = session.trace().last_event(here).and_then(|last| session.trace().event(last));
        let is_fresh = last.is_some_and(|last| lesson.at.since(last.at()) < Ns::ms(10));
        must(is_fresh, "the caption tells of what has just happened".to_owned());
        must(!lesson.later.is_empty(), "it promises nothing".to_owned());
        for later in &lesson.later {
            must(judge.holds(later, end(&*session)), format!("{later:?}"));
        }
        let story = story(&*session, here);
        println!("\n{} ({})\n  {}", lesson.title, lesson.at, story.join("\n  "));
        must((2..=16).contains(&story.len()), format!("{} presses tell it", story.len()));
        for entry in &session.scenario().script {
            must(session.trace().has_acted(entry.id), format!("the entry at {} does nothing", entry.at));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
