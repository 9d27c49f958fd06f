//! The always-visible caption that describes the latest event.

use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use yew::prelude::*;

use crate::state::doc::OpenDocument;
use crate::state::lecture::Caption;
use crate::state::start::Invitation;

/// Returns the caption at the playhead. During playback, uses the last beat, because the others pass too
/// quickly to read. The short playback to an answer may have no beat, so it captions every event.
#[hook]
pub fn use_caption(doc: &OpenDocument, beats: &[Key], invitation: Option<Invitation>) -> Caption {
    let at = if doc.playback.playing && doc.playback.stop.is_none() {
        let passed = beats.partition_point(|&beat| beat <= doc.now);
        beats[..passed].last().copied().unwrap_or(Key::end_of(Ns::ZERO))
    } else {
        doc.now
    };
    let lesson = doc.scene_caption(at).map(str::to_owned);
    let caption = use_memo((doc.run.clone(), at, doc.is_story(), lesson), |_| doc.caption_at(at));
    (*caption).clone().with_notice(doc, invitation)
}
