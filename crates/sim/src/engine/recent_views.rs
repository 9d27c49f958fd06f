//! Caches the descriptions of messages. A layout asks for the same ones again in each attempt, and a deck in each slide.

use std::sync::{Mutex, PoisonError};

use crate::ids::MsgId;
use crate::protocol::MsgView;

const SLOTS: usize = 1_024;
/// The number of a node's consecutive messages that share no slot with those of the next node.
const SLOTS_PER_NODE: usize = 197;

/// A message, and the run's number of events. A label can name a call, so it may change as the run grows.
type Subject = (MsgId, usize);

/// Each message has one slot, where it replaces any other.
#[derive(Default)]
pub(super) struct RecentViews(Mutex<Vec<Option<(Subject, MsgView)>>>);

impl RecentViews {
    pub fn get_or_describe(
        &self,
        subject: Subject,
        describe: impl FnOnce() -> Option<MsgView>,
    ) -> Option<MsgView> {
        let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        slots.resize(SLOTS, None);

        let (MsgId { node, seq, .. }, _) = subject;
        let slot = &mut slots[(usize::from(node.raw()) * SLOTS_PER_NODE + seq as usize) % SLOTS];
        if slot.as_ref().is_none_or(|(known, _)| *known != subject) {
            *slot = Some((subject, describe()?));
        }
        slot.as_ref().map(|(_, view)| view.clone())
    }
}
