//! The numbered steps of an embedded run: its starting moment, and then each event, or in a story each main beat. A demo
//! has a step for each of its stops. The steps are recomputed when the reader edits the run.
//!
//! Other people's slides refer to these steps by number, so the numbering must not change, even where *Next* stops
//! elsewhere.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::order::Key;

use super::{Sequence, execute};
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::gesture;
use crate::state::lecture::PlayerCommand;
use crate::state::run::Run;

/// The maximum number of steps. The rest of the run can be reached by playing.
const MAX_STEPS: usize = 10_000;

pub struct EmbedSteps {
    first: Key,
    /// The last step is no earlier than this moment.
    last: Key,
    by_episodes: bool,
    cache: RefCell<Option<Rc<Moments>>>,
}

struct Moments {
    run: Run,
    /// The playhead's position at each step. Never empty.
    keys: Vec<Key>,
    /// Whether the network holds all messages, and a message or timer is pending. Letting it happen counts as one more
    /// step.
    is_held: bool,
}

impl EmbedSteps {
    pub fn starting_at(first: Key) -> EmbedSteps {
        EmbedSteps { first, last: first, by_episodes: false, cache: RefCell::default() }
    }

    /// For a run that opens at `last`. Its last step returns to that picture, in which a lost message has its cross.
    pub fn between(first: Key, last: Key) -> EmbedSteps {
        EmbedSteps { last, ..EmbedSteps::starting_at(first) }
    }

    pub fn of_story(first: Key) -> EmbedSteps {
        EmbedSteps { by_episodes: true, ..EmbedSteps::starting_at(first) }
    }

    fn moments(&self, doc: &OpenDocument) -> Rc<Moments> {
        let mut cache = self.cache.borrow_mut();
        cache.take_if(|moments| moments.run != doc.run);
        cache.get_or_insert_with(|| Rc::new(Moments::of(doc, self))).clone()
    }
}

impl Moments {
    fn of(doc: &OpenDocument, &EmbedSteps { first, last, by_episodes, .. }: &EmbedSteps) -> Moments {
        let session = doc.run.session();
        let end = doc.embedded_until().max(first.at);
        let next = |&now: &Key| session.trace().step(now).filter(|next| next.at <= end);
        let keys: Vec<Key> = if doc.demo_stops().last().is_some_and(|last| last.at.at >= doc.scenario.until) {
            doc.demo_stops().iter().map(|stop| stop.at).collect()
        } else if by_episodes {
            let mut beats = doc.run.story().main_beats();
            // If the network holds all messages, add the last event as a step even if it is no outcome, because the
            // reader's manual deliveries continue from there.
            let last = session.trace().last_event(Key::end_of(end)).and_then(|id| session.trace().event(id));
            let held = last
                .map(|last| last.key)
                .filter(|&last| gesture::holds_all(&*session, last) && beats.last() < Some(&last));
            beats.extend(held);
            beats.retain(|&beat| beat >= first);
            std::iter::once(first).chain(beats).filter(|beat| beat.at <= end).take(MAX_STEPS).collect()
        } else {
            let mut keys: Vec<Key> = std::iter::successors(Some(first), next).take(MAX_STEPS).collect();
            if let [_, .., end] = &mut keys[..] {
                *end = last.max(*end);
            }
            keys
        };

        let last = keys.last().copied().unwrap_or(first);
        let is_held = gesture::holds_all(&*session, last) && !gesture::pending(&*session, last).is_empty();
        Moments { run: doc.run.clone(), keys, is_held }
    }
}

impl Sequence for EmbedSteps {
    fn count(&self, doc: &OpenDocument) -> usize {
        let moments = self.moments(doc);
        moments.keys.len() + usize::from(moments.is_held)
    }

    fn index(&self, doc: &OpenDocument) -> usize {
        self.moments(doc).keys.partition_point(|&key| key <= doc.now).saturating_sub(1)
    }

    fn show(&self, actions: &Actions, index: usize) {
        let moments = self.moments(&actions.doc.get());
        let last = moments.keys.len() - 1;
        actions.go(moments.keys[index.min(last)]);
        if index > last {
            execute(actions, PlayerCommand::Step);
        }
    }

    fn keeps_edits(&self) -> bool {
        true
    }
}
