//! A story that shows the nodes' states at each outcome.

use lightcone_diagram::{AUTO_STATE, Flow, Frame, Layout, Space, Telling, View, audit};
use lightcone_sim::Ns;
use lightcone_sim::story::Story;

use crate::common::{SPACE, count, layer, run};

#[test]
fn every_protocol_with_state_at_the_lanes_ends_has_legible_states() {
    let phone = Space { across_px: 390.0, along_px: 640.0, ..SPACE };
    let desk = Space { across_px: 1256.0, along_px: 510.0, ..SPACE };
    let mut faults = Vec::new();
    for entry in lightcone_protocols::all() {
        let mut scenario = (entry.scenario)(None);
        scenario.until = scenario.until.min(Ns::s(1));
        let session = &*run(scenario);
        let story = Story::of(session.trace());
        let Some(&now) = story.main_beats().last().filter(|_| !story.is_empty()) else { continue };

        for (flow, space) in
            [(Flow::LeftToRight, SPACE), (Flow::TopToBottom, desk), (Flow::TopToBottom, phone)]
        {
            let view = View { flow, state: Some(vec![AUTO_STATE.to_owned()]), ..View::default() };
            let mut telling = Telling::at(now);
            let messages = Layout::story(None, session, &story, &telling, &view, space);
            telling.states = true;
            let states = Layout::story(Some(&messages), session, &story, &telling, &view, space);
            let scene = states.scene(session, &Frame::at(now));

            assert_eq!((states.tail(), count(&scene, "arrow")), (0.0, 0), "{}", entry.name);
            assert!(messages.tail() == 0.0 || layer(&scene, "states").next().is_some(), "{}", entry.name);

            let findings = audit::diagram(&scene, &states, session, &Frame::at(now)).findings;
            let own = findings.iter().filter(|finding| finding.class.starts_with("state-"));
            faults.extend(own.map(|finding| format!("{}, {flow:?}: {finding}", entry.name)));
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}
