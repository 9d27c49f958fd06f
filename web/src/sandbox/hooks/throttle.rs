//! Lets text follow a moving playhead at a pace at which it can be read.

use std::cell::OnceCell;

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::base::hooks::latest::use_latest;
use crate::base::hooks::store::Handle;
use crate::base::store::Store;
use crate::state::doc::OpenDocument;

const DELAY_MS: u32 = 200;

/// Like `use_store`, but renders at most once in `DELAY_MS` while the run plays or its playhead is dragged. Steps, edits
/// and the end of the movement render at once.
#[hook]
pub(crate) fn use_throttled(store: &Store<OpenDocument>) -> Handle<OpenDocument> {
    let update = use_force_update();
    let key = |doc: &OpenDocument| {
        (doc.run.clone(), doc.playback.playing, doc.playback.is_dragged, doc.announcement.count)
    };
    let (rendered, source, timer) = (store.get(), store.clone(), OnceCell::new());
    use_latest(store.subscribe(move || {
        let (doc, update) = (source.get(), update.clone());
        if (doc.playback.playing || doc.playback.is_dragged) && key(&doc) == key(&rendered) {
            timer.get_or_init(|| Timeout::new(DELAY_MS, move || update.force_update()));
        } else {
            update.force_update();
        }
    }));
    Handle::of(store)
}
