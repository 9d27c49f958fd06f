//! The sections of a story's slider: one for each episode so far.

use lightcone_sim::order::Key;
use web_sys::Element;
use yew::prelude::*;

use crate::base::store::Store;
use crate::state::doc::OpenDocument;

/// The width of the slider's thumb in `transport.css`. Its centre stays half of that away from either end.
const THUMB_PX: f64 = 18.0;
const GAP_PX: f64 = 2.0;
/// The slider has at most about this many gaps between sections. If a run has more episodes, neighbouring ones share a
/// section.
const MAX_GAPS: usize = 40;

fn fraction_of_run(doc: &OpenDocument, moment: Key) -> f64 {
    moment.at.as_secs_f64() / doc.scenario.until.as_secs_f64().max(1e-9)
}

/// A CSS image with a gap at the end of each episode.
pub(super) fn gaps(doc: &OpenDocument) -> String {
    if !doc.is_story() {
        return "none".to_owned();
    }

    let mut ends: Vec<f64> =
        doc.run.story().episodes(doc.now).iter().map(|episode| fraction_of_run(doc, episode.end())).collect();
    if ends.len() > MAX_GAPS {
        ends.dedup_by_key(|end| (*end * MAX_GAPS as f64) as usize);
    }

    let mut image = "linear-gradient(to right, #0000 0".to_owned();
    for end in ends {
        let edge = |px: f64| format!("calc({:.2}% + {:.1}px)", end * 100.0, (0.5 - end) * THUMB_PX + px);
        image += &format!(", #0000 {}, var(--ground) 0 {}, #0000 0", edge(0.0), edge(GAP_PX));
    }
    image + ", #0000)"
}

/// Returns a handler that makes the heading of the section under the pointer the slider's tooltip.
pub(super) fn naming(doc: Store<OpenDocument>) -> Callback<PointerEvent> {
    Callback::from(move |event: PointerEvent| {
        let Some(slider) = event.target_dyn_into::<Element>().filter(|_| event.buttons() == 0) else {
            return;
        };
        let along = f64::from(event.offset_x()) - THUMB_PX / 2.0 - GAP_PX;
        let heading = heading_at(&doc.get(), along / (f64::from(slider.client_width()) - THUMB_PX));
        let _ = slider.set_attribute("title", &heading.unwrap_or_default());
    })
}

fn heading_at(doc: &OpenDocument, pointer: f64) -> Option<String> {
    let story = doc.is_story().then(|| doc.run.story())?;
    let episode =
        story.episodes(doc.now).into_iter().find(|episode| fraction_of_run(doc, episode.end()) >= pointer)?;
    Some(episode.heading(&*doc.run.session()).to_string())
}
