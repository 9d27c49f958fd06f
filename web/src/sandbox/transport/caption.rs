//! The always-visible caption that describes the latest event.

use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use yew::prelude::*;

use crate::state::doc::OpenDocument;
use crate::state::lecture::Caption;

/// Returns the caption at the playhead. During playback, uses the last notable event, because the others pass too
/// quickly to read. The short playback to an answer may have no notable event, so it captions every event.
#[hook]
pub fn use_caption(doc: &OpenDocument, notable: &[Key], invitation: Option<String>) -> Caption {
    let at = if doc.playing && doc.stop.is_none() {
        let passed = notable.partition_point(|&stop| stop <= doc.now);
        notable[..passed].last().copied().unwrap_or(Key::end_of(Ns::ZERO))
    } else {
        doc.now
    };
    let lesson = doc.scene_caption(at).map(str::to_owned);
    let caption = use_memo((doc.run.clone(), at, doc.is_story(), lesson), |_| doc.caption_at(at));
    (*caption).clone().with_notice(doc, invitation)
}
