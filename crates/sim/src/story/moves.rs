//! The beats and captions of a run of [moves](crate::scenario::moves).

use super::{Episode, Kind, Story};
use crate::ids::MsgId;
use crate::order::Key;
use crate::session::Session;
use crate::time::Ns;
use crate::words;

impl Episode<'_> {
    /// Whether the outcome sends news to other servers, as a coordinator's decision does. A reply is no such news.
    fn has_sequel(self, session: &dyn Session) -> bool {
        let trace = session.trace();
        let lead = self.lead();
        let is_news = |id| {
            trace.message(id).is_some_and(|it| {
                it.fate.event > 0
                    && !it.to.is_client()
                    && trace.received_at(lead.event).all(|own| own.node != it.to)
            }) && session.message(id).is_some_and(|it| !it.routine)
        };
        matches!(lead.kind, Kind::Declared(_))
            && trace.sends(lead.event).any(|seq| is_news(MsgId::new(lead.event.node, seq)))
    }
}

impl Story {
    /// A move stops at each outcome, and goes on from the last one to its end if only routine follows.
    pub(super) fn beats_of_moves(&self, session: &dyn Session) -> Vec<Key> {
        let mut beats = Vec::new();
        for overlapping in session.trace().moves().chunk_by(|one, next| next.at <= one.end) {
            let first = &overlapping[0];
            let outcomes: Vec<Ns> =
                self.between(first.at, first.end).map(|it| it.moment(session).at).collect();

            beats.extend(outcomes.iter().filter(|&at| Some(at) < outcomes.last()));
            beats.extend(
                self.between(first.at, first.end)
                    .filter(|it| it.has_sequel(session))
                    .map(|it| it.lead().at.at),
            );
            beats.extend(overlapping.iter().map(|it| it.at).filter(|&at| at > first.at));
            beats.push(first.end);
        }

        beats.sort();
        beats.dedup();
        beats.into_iter().map(Key::end_of).collect()
    }

    /// The caption of the outcome for which a move stops at `now`. The last event there may be mere routine.
    pub fn caption_of_move(&self, session: &dyn Session, now: Key) -> Option<String> {
        let episode = self.outcome_of_move(session, now)?;
        let moment = episode.moment(session);
        if moment == episode.lead().at {
            return self.caption_at(session, moment);
        }
        Some(words::outcome_caption(session, &episode.heading(session), moment, None))
    }

    /// The outcome for which a move stops at `now`.
    pub fn outcome_of_move(&self, session: &dyn Session, now: Key) -> Option<Episode<'_>> {
        let last =
            session.trace().moves().iter().rfind(|it| it.at <= now.at && now == Key::end_of(now.at))?;
        let episodes = self.between(last.at, now.at);
        let episode = episodes.max_by_key(|it| (it.moment(session).at, it.bare_answer().is_none()))?;

        let is_conclusion = last.end <= now.at && !episode.has_sequel(session);
        (is_conclusion || episode.moment(session).at == now.at).then_some(episode)
    }

    fn between(&self, from: Ns, to: Ns) -> impl Iterator<Item = Episode<'_>> {
        self.episodes(Key::end_of(to)).into_iter().filter(move |it| it.first().at >= from)
    }
}
