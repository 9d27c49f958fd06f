//! The captions of all protocols, in runs with random faults.

use std::collections::BTreeMap;

use lightcone_sim::story::Story;
use lightcone_sim::words;

use crate::why::faulty_runs;

/// Two lines of a presentation at 1280 × 720.
const MAX_CHARS: usize = 160;

#[test]
fn a_caption_fits_two_lines_and_names_the_source_of_a_section() {
    let mut faults = BTreeMap::new();
    for session in faulty_runs() {
        let trace = session.trace();
        let story = Story::of(trace);
        let steps = trace
            .order()
            .iter()
            .step_by(trace.order().len() / 60 + 1)
            .map(|&id| trace.event(id).unwrap().key);
        let captions = steps.chain(story.main_beats().into_iter().take(30)).map(|at| {
            story
                .caption_at(&*session, at)
                .unwrap_or_else(|| words::caption(&*session, at, &words::Names(&*session)))
        });
        for caption in captions.chain([story.conclusion(&*session)]) {
            if caption.chars().count() > MAX_CHARS || caption.contains("(§") {
                faults.insert(session.scenario().protocol.clone(), caption);
            }
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}
