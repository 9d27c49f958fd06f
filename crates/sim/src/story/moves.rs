//! The beats and captions of a run of [moves](crate::scenario::moves). A move is one action of the user, such as "A
//! times out", together with the messages that follow from it.

use super::{Episode, Kind, Story};
use crate::ids::MsgId;
use crate::order::Key;
use crate::session::Session;
use crate::time::Ns;
use crate::words;

impl Episode<'_> {
    /// Whether the step that declares the lead outcome also informs other servers, as a 2PC coordinator does when it
    /// decides. Routine messages, messages that never arrive, and a reply to the step's own sender do not count.
    fn informs_other_servers(self, session: &dyn Session) -> bool {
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
    /// The beats of a run of moves: each episode of a move, the start of each further move that overlaps it, and its
    /// end. The beat of the last episode is merged with the move's end, unless that episode informs other servers.
    pub(super) fn beats_of_moves(&self, session: &dyn Session) -> Vec<Key> {
        let mut beats = Vec::new();
        for overlapping in session.trace().moves().chunk_by(|one, next| next.at <= one.end) {
            let first = &overlapping[0];
            let outcomes: Vec<Ns> =
                self.between(first.at, first.end).map(|it| it.moment(session).at).collect();

            beats.extend(outcomes.iter().filter(|&at| Some(at) < outcomes.last()));
            beats.extend(
                self.between(first.at, first.end)
                    .filter(|it| it.informs_other_servers(session))
                    .map(|it| it.lead().at.at),
            );
            beats.extend(overlapping.iter().map(|it| it.at).filter(|&at| at > first.at));
            beats.push(first.end);
        }

        beats.sort();
        beats.dedup();
        beats.into_iter().map(Key::end_of).collect()
    }

    /// The caption for the beat of a move at `now`. It describes the outcome behind the beat, because the last event
    /// before `now` may be only a heartbeat.
    pub fn caption_of_move(&self, session: &dyn Session, now: Key) -> Option<String> {
        let episode = self.outcome_of_move(session, now)?;
        let moment = episode.moment(session);
        if moment == episode.lead().at {
            return self.caption_at(session, moment);
        }
        Some(words::outcome_caption(session, &episode.heading(session), moment, None))
    }

    /// The episode that the beat at `now` presents: the current move's latest episode, if it happens at `now`, or if
    /// the move has ended and the episode informed no other servers.
    pub fn outcome_of_move(&self, session: &dyn Session, now: Key) -> Option<Episode<'_>> {
        let last =
            session.trace().moves().iter().rfind(|it| it.at <= now.at && now == Key::end_of(now.at))?;
        let episodes = self.between(last.at, now.at);
        let episode = episodes.max_by_key(|it| (it.moment(session).at, it.bare_answer().is_none()))?;

        let is_conclusion = last.end <= now.at && !episode.informs_other_servers(session);
        (is_conclusion || episode.moment(session).at == now.at).then_some(episode)
    }

    fn between(&self, from: Ns, to: Ns) -> impl Iterator<Item = Episode<'_>> {
        self.episodes(Key::end_of(to)).into_iter().filter(move |it| it.first().at >= from)
    }
}
