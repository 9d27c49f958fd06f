//! Random runs with faults, which nobody prepared: as the sandbox shows them, and with the automatic focus.

use lightcone_diagram::{AUTO_STATE, Focus, Frame, Ink, Layout, View};
use lightcone_protocols::all;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, Ns, ProtocolEntry, Scenario, Session};
use lightcone_tests::random::Random;
use lightcone_tests::run::run;

use crate::{Picture, SIZES, in_room};

const RUNS_PER_PROTOCOL: usize = 3;
/// The length of the pages in which a scrolling diagram places its texts, in px.
const PAGE: f64 = 1024.0;

pub fn pictures(nth: usize, take: &mut dyn FnMut(Picture)) {
    for (name, session, now) in moments(nth) {
        let session = &*session;
        for (size, room) in SIZES {
            let (view, space) = in_room(session, room);

            // A reader can scroll to a text that the viewport's edge cuts, so the audit takes whole pages.
            let live = Layout::new(
                session,
                &View { state: Some(vec![AUTO_STATE.to_owned()]), ..view.clone() },
                space,
            );
            let [first, last] =
                [-0.4, 0.1].map(|pages| (live.x_of(now.instant()) / PAGE + pages).floor().max(0.0));
            let window = Some((first * PAGE, live.length().min((last + 1.0) * PAGE)));
            take(Picture::of(
                &format!("{name}/live"),
                size,
                &live,
                session,
                &Frame { window, ..Frame::at(now) },
            ));

            let focus = Some(Focus { to: Some(now.at), ..Focus::default() });
            let framed = Layout::framed(session, &View { focus, ..view }, space, Ink::NONE);
            let frame = Frame { window: framed.window(), ..Frame::at(now) };
            take(Picture::of(&format!("{name}/focus"), size, &framed, session, &frame));
        }
    }
}

/// Every `nth` run with its name, at its first violation or else a few events after a fault.
pub fn moments(nth: usize) -> impl Iterator<Item = (String, Box<dyn Session>, Key)> {
    let runs = all().iter().cycle().take(all().len() * RUNS_PER_PROTOCOL).zip(0..);
    runs.step_by(nth).map(|(entry, seed)| {
        let session = run(&scenario(entry, seed));
        let trace = session.trace();
        let fault = Key::end_of(session.scenario().script[0].at);
        let later = (0..5).fold(fault, |now, _| trace.step(now).unwrap_or(now));
        let violation = trace.violations().first().and_then(|violation| trace.event(violation.event));
        let now = violation.map_or(later, |event| event.key);
        (format!("{}/{seed}", entry.name), session, now)
    })
}

/// A protocol's usual scenario with random faults, and a note just before the first one in the script.
fn scenario(entry: &ProtocolEntry, seed: u64) -> Scenario {
    let usual = (entry.scenario)(None);
    let mut scenario = Scenario { seed, until: usual.until.min(Ns::s(3)), script: Vec::new(), ..usual };
    let calm = run(&scenario);
    let mut random = Random::new(seed);
    while scenario.script.is_empty() {
        random.add_faults(&mut scenario, &*calm, entry.info.ops);
    }

    let at = scenario.script[0].at;
    if let Some(event) = run(&scenario).trace().last_event(Key::end_of(at)) {
        scenario.push(at, Action::Note { event, text: "Nobody else knows of this yet".to_owned() });
    }
    scenario
}
