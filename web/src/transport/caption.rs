//! The always-visible caption that describes the latest event.

use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use yew::prelude::*;

use crate::store::work::Work;
use crate::words;

/// What has just happened.
#[derive(Clone, Debug, PartialEq)]
pub struct Caption {
    /// In a sentence.
    pub text: AttrValue,
    /// Whether an invariant broke.
    pub is_wrong: bool,
}

impl Caption {
    /// What happened last at a moment of a run.
    pub fn at(session: &dyn Session, now: Key) -> Caption {
        let broken = broken(session, now);
        Caption {
            is_wrong: broken.is_some(),
            text: broken.unwrap_or_else(|| words::happened(session, session.scenario(), now)).into(),
        }
    }
}

/// What has just happened. While the run plays, that is the last event that matters: all others pass too quickly to read.
/// On the short way to an answer there may be no such event, so each is told.
#[hook]
pub fn use_caption(work: &Work, notable: &[Key]) -> Caption {
    let at = if work.playing && work.stop.is_none() {
        let passed = notable.partition_point(|&stop| stop <= work.now);
        notable[..passed].last().copied().unwrap_or(Key::end_of(Ns::ZERO))
    } else {
        work.now
    };
    let caption = use_memo((work.run.clone(), at), |(run, at)| Caption::at(&*run.session(), *at));
    match work.story_at(at) {
        Some(sentence) => Caption { text: sentence.to_owned().into(), ..*caption },
        None => (*caption).clone(),
    }
}

/// What broke at this very event, in a sentence.
fn broken(session: &dyn Session, now: Key) -> Option<String> {
    let last = session.trace().last_event(now)?;
    let violation = session.trace().violations().iter().find(|violation| violation.event == last)?;
    Some(format!("Violated, {}: {}", violation.monitor, violation.text))
}
