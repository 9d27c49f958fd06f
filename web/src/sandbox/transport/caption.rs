//! The always-visible caption that describes the latest event.

use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use yew::prelude::*;

use crate::state::lecture::Caption;
use crate::state::words;
use crate::state::work::Work;

impl Caption {
    pub fn at(session: &dyn Session, now: Key) -> Caption {
        let broken = broken(session, now);
        Caption {
            is_wrong: broken.is_some(),
            text: broken.unwrap_or_else(|| words::happened(session, session.scenario(), now)).into(),
        }
    }
}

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
    let caption = use_memo((work.run.clone(), at, work.is_story(), lesson), |(run, at, _, lesson)| {
        let broken = broken(&*run.session(), *at);
        let is_wrong = broken.is_some();
        Caption { is_wrong, text: lesson.clone().or(broken).unwrap_or_else(|| work.sentence_at(*at)).into() }
    });

    if let Some(notice) = &work.notice {
        // An invitation ends with the thing to try.
        let advice = invitation.as_deref().and_then(|text| text.rsplit_once(". "));
        let text = advice.map_or_else(|| notice.clone(), |(_, advice)| format!("{notice} {advice}").into());
        return Caption { text, is_wrong: false };
    }
    match invitation.filter(|_| !caption.is_wrong) {
        Some(text) => Caption { text: text.into(), is_wrong: false },
        None => (*caption).clone(),
    }
}

fn broken(session: &dyn Session, now: Key) -> Option<String> {
    let last = session.trace().last_event(now)?;
    let violation = session.trace().violations().iter().find(|violation| violation.event == last)?;
    Some(words::violation(violation))
}
