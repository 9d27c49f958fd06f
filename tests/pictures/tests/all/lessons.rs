//! The pictures of the ready-made lessons.

use lightcone_diagram::Ink;
use lightcone_diagram::{Flow, Frame, Layout, Space, View, flaws, focus};
use lightcone_labs::lessons;
use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

const PROJECTOR: Space = Space { along_px: 1_900.0, across_px: 880.0, px_per_s: 1.0 };

#[test]
fn every_stop_fits_a_projector() {
    let mut wrong = Vec::new();
    for lesson in lessons() {
        let scenario = lesson.scenario(all()).unwrap();
        let mut run = (find(&scenario.protocol).unwrap().start)(scenario.clone()).unwrap();
        run.run_until(scenario.until, 1_000_000);
        let story = Story::of(run.trace());

        for stop in &lesson.stops {
            let mut say = |what: String| wrong.push(format!("{} at {}: {what}", lesson.name, stop.at));
            match focus::find(&*run, &stop.focus()) {
                Ok(marks) if marks.groups() <= focus::MOST_GROUPS => {}
                Ok(marks) => say(format!("{} groups of messages", marks.groups())),
                Err(missing) => say(missing.to_string()),
            }

            let view = View {
                focus: Some(stop.focus()),
                state: stop.state.clone(),
                text_px: 27.0,
                hide_future: true,
                ..View::default()
            };
            let layout = if lesson.is_board {
                let space =
                    Space { along_px: PROJECTOR.across_px, across_px: PROJECTOR.along_px, ..PROJECTOR };
                Layout::board(
                    &*run,
                    &story,
                    &View { flow: Flow::TopToBottom, ..view },
                    space,
                    true,
                    Ink::NONE,
                )
            } else {
                Ok(Layout::framed(&*run, &view, PROJECTOR, Ink::NONE))
            };
            match layout.map(|layout| flaws(&layout, &*run, &Frame::at(Key::end_of(stop.at)))) {
                Ok(flaws) => flaws.iter().for_each(|flaw| say(flaw.to_string())),
                Err(why) => say(why.to_string()),
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
