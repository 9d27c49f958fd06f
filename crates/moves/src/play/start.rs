//! The moment at which a move starts: goes to the one that a `Start` names, and finds the `Start` for a playhead.
//!
//! Many messages arrive at one time, in the engine's order. A move can act between two of them. The remaining
//! messages and timers are then [postponed](lightcone_sim::scenario::postpone).

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::postpone::{ScriptChange, postpone};
use lightcone_sim::session::PendingItem;
use lightcone_sim::sorted::Map;
use lightcone_sim::trace::{FateKind, Instant};
use lightcone_sim::{Ns, Session, sorted};

use super::{Made, Player, later};
use crate::model::{Deed, Fate, Messages, Move, Start, receiver};
use crate::setup::LATENCY;
use crate::text::quoted;

impl Player<'_> {
    /// Advances the run to the moment at which the next move starts. Returns the number of message rounds completed by
    /// then. Corrects the fate in `Start::After`.
    pub(super) fn go_to_start(&mut self, start: &mut Start) -> Result<u32, String> {
        let gap = self.session().scenario().network.latency.usual().clamp(Ns(10), LATENCY);
        let last = &self.made[self.made.len() - 1];
        let &Made { start: began, until, round, .. } = last;
        if *start != Start::Afterwards && self.made.len() == 1 && self.recent.is_empty() {
            return Err("the first move has no other to start with".to_owned());
        }

        match start {
            Start::Afterwards => {
                self.open = self.made.len();
                self.flights.clear();
                self.advance(Key::end_of((self.now.at + gap).max(Ns(10 * gap.0))))?;
                let message =
                    |(_, item)| if let PendingItem::Message { id, .. } = item { Some(id) } else { None };
                self.recent = self.run.due_after(self.now).into_iter().filter_map(message).collect();
                sorted::sort(&mut self.recent);
                Ok(0)
            }
            // No move can start at time 0, where the nodes boot.
            Start::Together if until > began.0 || until == Ns::ZERO => {
                self.advance(Key::end_of(until.max(Ns(1)))).map(|()| round)
            }
            Start::Together => Ok(round),
            &mut Start::AfterRound(round) => {
                self.settle(round)?;
                let rounds = self.round_at(Ns::NEVER).unwrap_or(0);
                if rounds < round {
                    return Err(format!("the move before ends after round {rounds}"));
                }
                self.advance(Key::end_of(self.now.at + Ns(gap.0 / 10))).map(|()| round)
            }
            Start::After(which, fate) => {
                let message = self.go_past(which)?;
                if std::mem::take(&mut which.is_late) && !self.is_held_by_move(message) {
                    return Err("the next such message to arrive is not a late one".to_owned());
                }
                *fate = fate_for_start(self.session(), message);
                self.end_wait();
                Ok(self.flights.get(&message).map_or(round, |flight| flight.round))
            }
            &mut Start::Into(time) => {
                self.advance(Key::end_of(later(began.0, time)?.max(Ns(1))))?;
                self.end_wait();
                Ok(self.round_at(self.now.at).unwrap_or(round))
            }
        }
    }

    /// Advances the run until the first of these messages arrives, and on until all that were sent by then have. Returns
    /// the last of them.
    fn go_past(&mut self, which: &Messages) -> Result<MsgId, String> {
        let begun = self.now;
        let mut matching = Vec::new();
        let mut counts = Map::new();
        let mut seen = 0;
        loop {
            let session = self.session();
            for &id in self.recent[seen..].iter().filter(|&&id| which.describes(session, id)) {
                let count = counts.get_or_insert((id.node, receiver(session, id)), 0);
                *count += 1;
                matching.extend(which.nth.is_none_or(|nth| nth == *count).then_some(id));
            }
            seen = self.recent.len();

            let ends = matching.iter().filter_map(|&id| Some((arrival(session, id)?, id)));
            let mut ends: Vec<(Key, MsgId)> = ends.filter(|&(end, _)| end > begun).collect();
            sorted::sort(&mut ends);
            let next = self.run.peek();
            if let (Some(&(first, _)), Some(&(last, id))) = (ends.first(), ends.last())
                && next.is_none_or(|next| first < next)
            {
                return self.advance(last).map(|()| id);
            }

            match next.filter(|next| !ends.is_empty() || self.goes_on_until(next.at)) {
                Some(next) => self.advance(next)?,
                None => return Err(self.why_not_after(which, &matching)),
            }
        }
    }

    /// Whether the open moves last until this time.
    fn goes_on_until(&self, at: Ns) -> bool {
        self.made[self.open..].iter().any(|it| it.until >= at)
            || self.recent.iter().rev().any(|&id| self.flights.contains_key(&id) && self.end_of(id) >= at)
    }

    fn why_not_after(&self, which: &Messages, matching: &[MsgId]) -> String {
        let wanted = quoted(&self.language().messages(which, None));
        match matching.last().map(|&id| arrival(self.session(), id)) {
            None => {
                format!("{wanted} is no message of the move before, which has {}", self.listed(&self.recent))
            }
            Some(None) => format!("{wanted} is late, and does not arrive during the move before"),
            Some(Some(_)) => format!("{wanted} has arrived before the move above this one"),
        }
    }

    /// Ends an open wait at the present moment, if it would last longer.
    fn end_wait(&mut self) {
        for index in self.open..self.made.len() {
            let made = &mut self.made[index];
            if matches!(made.own.deed, Deed::Wait(_)) && made.until > self.now.at {
                made.until = self.now.at;
                made.own.deed = Deed::Wait(Some(made.until.since(made.start.0)));
                self.write_record(index);
            }
        }
    }

    /// The lowest rank that sorts after all that has happened at the present time, and after the open moves.
    pub(super) fn free_rank(&self) -> u32 {
        let trace = self.session().trace();
        let event = trace.last_event(self.now).and_then(|id| trace.event(id)).map(|it| it.key.instant());
        let position = Some(self.now.instant()).filter(|&(_, rank)| rank < u32::MAX);
        let taken = self.made[self.open..].iter().map(|it| it.start).chain(event).chain(position);
        taken.filter(|&(at, _)| at == self.now.at).map(|(_, rank)| rank + 1).max().unwrap_or(0)
    }

    /// Puts off what was still due at this time, so that the latest move, which starts at `start`, happens first.
    pub(super) fn let_move_go_first(
        &mut self,
        start: Instant,
        due: Vec<(Key, PendingItem)>,
    ) -> Result<(), String> {
        for (key, item) in due {
            for change in postpone(&self.session().scenario().script, item, key.instant(), start) {
                match change {
                    ScriptChange::Add(at, action) => self.add(at, action)?,
                    ScriptChange::Replace(entry) => self.run.put(entry).map_err(|bad| bad.0)?,
                }
            }
        }
        Ok(())
    }

    /// The simplest `Start` with which a further move is the next thing to happen after `now`. Also returns the moves
    /// before it, of which a wait ends at `now`. This player must have played the moves that have begun by `now`.
    pub fn start_at(&self, now: Key) -> (Vec<Move>, Start) {
        let mut moves = self.moves();
        let last = &self.made[self.made.len() - 1];
        let passed = now.at.since(last.start.0);
        if let Some(Deed::Wait(Some(time))) = moves.last_mut().map(|it| &mut it.deed) {
            *time = passed.min(*time);
        }

        let rounds = self.round_at(now.at).filter(|&round| round > 0).map(Start::AfterRound);
        let starts = [Some(Start::Afterwards), Some(Start::Together), rounds, self.start_after_message(now)];
        let wanted = self.progress_by(now);
        let mut nearest = None;
        for start in starts.into_iter().flatten().chain([Start::Into(passed)]) {
            match self.progress_at(&moves, start.clone()) {
                Some(reached) if reached == wanted => return (moves, start),
                Some(reached)
                    if reached > wanted && nearest.as_ref().is_none_or(|(best, _)| reached < *best) =>
                {
                    nearest = Some((reached, start));
                }
                _ => {}
            }
        }
        // Some events cannot be put off, such as the boots of the nodes.
        (moves, nearest.map_or(Start::Afterwards, |(_, start)| start))
    }

    /// Names the last message that has arrived, or has failed to, by `now`.
    fn start_after_message(&self, now: Key) -> Option<Start> {
        let session = self.session();
        let has_come = |&id: &MsgId| {
            let message = session.trace().message(id).filter(|it| it.fate.kind != FateKind::Dropped)?;
            Some((Key::fate(message.fate.at, message.to, id), id)).filter(|&(key, _)| key <= now)
        };
        let (_, id) = self.recent.iter().filter_map(has_come).max()?;

        let is_sent = |&id: &MsgId| {
            session
                .trace()
                .sender(id)
                .is_some_and(|event| event.index <= session.trace().node_count_until(event.node, now))
        };
        let sent: Vec<MsgId> = self.recent.iter().copied().filter(is_sent).collect();
        let only = Messages::only(session, id, &sent);
        let shorter = Messages { to: Vec::new(), ..only.clone() };
        let is_unique = sent.iter().filter(|&&other| shorter.describes(session, other)).count() == 1;
        Some(Start::After(if is_unique { shorter } else { only }, fate_for_start(session, id)))
    }

    /// How far the run gets by `now`. That may be after the last move's end, if one of its messages has been made late.
    fn progress_by(&self, now: Key) -> (usize, usize) {
        let mut longer = (now > self.now).then(|| self.reopened().ok()).flatten();
        let longer = longer.as_mut().and_then(|it| it.advance(now).ok().map(|()| it.session()));
        progress(longer.unwrap_or(self.session()), now)
    }

    /// How far the run has got when a move with this `start` begins after `moves`.
    fn progress_at(&self, moves: &[Move], mut start: Start) -> Option<(usize, usize)> {
        let mut trial = self.with_moves(moves, moves.len() - 1).ok()?;
        if start == Start::Afterwards {
            trial.finish().ok()?;
        }
        trial.go_to_start(&mut start).ok()?;
        Some(progress(trial.session(), trial.now))
    }
}

/// The number of events up to `now`, and of messages that have met a cut link or a crashed node by then.
fn progress(session: &dyn Session, now: Key) -> (usize, usize) {
    let trace = session.trace();
    let failed = trace.messages().filter(|&(id, it)| {
        matches!(it.fate.kind, FateKind::Cut | FateKind::ToCrashed) && Key::fate(it.fate.at, it.to, id) <= now
    });
    (trace.count_until(now), failed.count())
}

/// The moment directly after a message has arrived, or would have. `None` if it is late.
fn arrival(session: &dyn Session, id: MsgId) -> Option<Key> {
    let message = session.trace().message(id).filter(|it| !it.is_held())?;
    Some(Key::after_arrival(message.fate.at, message.to, id))
}

fn fate_for_start(session: &dyn Session, id: MsgId) -> Fate {
    let kind = session.trace().message(id).map(|it| it.fate.kind);
    if matches!(kind, Some(FateKind::Delivered | FateKind::InFlight)) { Fate::Arrives } else { Fate::Lost }
}
