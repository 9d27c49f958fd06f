use lightcone_labs::{Judge, OFFERED, lessons};
use lightcone_protocols::all;
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::session::Progress;

fn run(lesson: &lightcone_labs::Lesson) -> Box<dyn Session> {
    let scenario = lesson.scenario(all()).unwrap_or_else(|error| panic!("{}: {error}", lesson.name));
    let entry = lightcone_protocols::find(&scenario.protocol).expect("a known protocol");
    let until = scenario.until;
    let mut session = (entry.start)(scenario).expect("a valid scenario");
    assert_eq!(session.run_until(until, 1_000_000), Progress::Done);
    session
}

#[test]
fn every_stop_of_every_lesson_shows_what_it_says() {
    assert_eq!(lessons().len(), 12);
    let offered = lessons().iter().map(|lesson| (lesson.name.as_str(), lesson.title.as_str()));
    assert!(offered.eq(OFFERED.iter().copied()));
    let mut wrong = Vec::new();
    for lesson in lessons() {
        let session = run(lesson);
        let judge = Judge::new(&*session, &[]);
        let mut must = |holds: bool, what: String| {
            if !holds {
                wrong.push(format!("{}: {what}", lesson.name));
            }
        };
        let holds =
            |stop: usize, at: usize| judge.holds(&lesson.stops[stop].that, Key::end_of(lesson.stops[at].at));
        for (index, stop) in lesson.stops.iter().enumerate() {
            must(holds(index, index), format!("{:?} at {}", stop.that, stop.at));
        }
        let answers: Vec<usize> =
            (0..lesson.stops.len()).filter(|&index| lesson.stops[index].answers).collect();
        must(matches!(answers[..], [1 | 2]), "one or two presses lead to the answer".to_owned());
        must(answers.iter().all(|&answer| !holds(answer, 0)), "it opens with its answer".to_owned());
        must(lesson.stops.is_sorted_by_key(|stop| stop.at), "its stops are not in order".to_owned());
        for entry in &session.scenario().script {
            must(session.trace().has_acted(entry.id), format!("the entry at {} does nothing", entry.at));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
