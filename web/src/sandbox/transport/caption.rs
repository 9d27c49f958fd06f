//! The always-visible caption that describes the latest event.

use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use yew::prelude::*;

use crate::state::lecture::Caption;
use crate::state::work::Work;

/// Returns the caption at the playhead. During playback, uses the last notable event, because the others pass too
/// quickly to read. The short playback to an answer may have no notable event, so it captions every event.
#[hook]
pub fn use_caption(work: &Work, notable: &[Key], invitation: Option<String>) -> Caption {
    let at = if work.playing && work.stop.is_none() {
        let passed = notable.partition_point(|&stop| stop <= work.now);
        notable[..passed].last().copied().unwrap_or(Key::end_of(Ns::ZERO))
    } else {
        work.now
    };
    let lesson = work.scene_caption(at).map(str::to_owned);
    let caption = use_memo((work.run.clone(), at, work.is_story(), lesson), |_| work.caption_at(at));
    (*caption).clone().with_notice(work, invitation)
}
