//! Follows the messages of the open moves, and applies each move's reach and exceptions to them.

use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::trace::{Cause, EventRecord, Instant, MessageRecord};
use lightcone_sim::validate::MAX_UNTIL;
use lightcone_sim::{Action, Ns, Session};

use super::deeds::is_time_out;
use super::{Made, Player, too_long};
use crate::model::{Fate, Messages, Move, Treatment};
use crate::text::{exact, quoted};

/// The most rounds of messages that belong to one move. Some exchanges never end, such as a token's trip around a ring.
pub(super) const MAX_ROUNDS: u32 = 20;

#[derive(Clone, Copy)]
pub(super) struct Flight {
    /// The index of the move that has caused the message.
    pub owner: usize,
    pub round: u32,
}

impl Made {
    /// The messages among which a filter selects.
    pub fn among(&self, which: &Messages) -> &[MsgId] {
        if which.is_meanwhile { &self.meanwhile } else { &self.messages }
    }

    pub fn selected(&self, session: &dyn Session, which: &Messages) -> impl Iterator<Item = MsgId> {
        let among = self.among(which);
        among.iter().copied().filter(move |&id| which.includes(session, id, among))
    }

    /// The effect of the reach and exceptions of `one` on a message of this move.
    pub fn treatment(&self, one: &Move, session: &dyn Session, id: MsgId, is_meanwhile: bool) -> Treatment {
        let applies = |which: &Messages| {
            which.is_meanwhile == is_meanwhile && which.includes(session, id, self.among(which))
        };
        match one.exceptions.iter().rfind(|(which, _)| applies(which)) {
            Some((_, treatment)) => treatment.clone(),
            None if !is_meanwhile && one.leaves_out(session, id, self.actor) => Treatment::Fate(Fate::Lost),
            None => Treatment::Fate(Fate::Arrives),
        }
    }
}

impl Player<'_> {
    /// Advances the run until the open moves' own time is over, and each message of their first `rounds` rounds has
    /// arrived or, if lost or late, would have arrived.
    pub(super) fn settle(&mut self, rounds: u32) -> Result<(), String> {
        let until = self.made[self.open..].iter().map(|it| it.until).fold(self.now.at, Ns::max);
        self.advance(Key::end_of(until))?;
        loop {
            let flights = self.flights.iter().filter(|(_, flight)| flight.round <= rounds);
            let Some(next) = flights.map(|(&id, _)| self.end_of(id)).filter(|&end| end > self.now.at).min()
            else {
                return Ok(());
            };
            self.advance(Key::end_of(next))?;
        }
    }

    /// The time at which a message ends. For a lost or late message, that is when it would have arrived.
    pub fn end_of(&self, id: MsgId) -> Ns {
        let Some(message) = self.session().trace().message(id) else { return Ns::ZERO };
        let is_late = self.delayed.contains(&id) && message.fate.at.0 > self.now.at;
        if is_late || message.fate.at.0 == Ns::NEVER { message.natural.0 } else { message.fate.at.0 }
    }

    /// The highest round among the open moves' messages that have ended by `at`.
    pub(super) fn round_at(&self, at: Ns) -> Option<u32> {
        self.flights.iter().filter(|&(&id, _)| self.end_of(id) <= at).map(|(_, flight)| flight.round).max()
    }

    pub(super) fn advance(&mut self, to: Key) -> Result<(), String> {
        if to.at > MAX_UNTIL {
            return Err(too_long());
        }
        while self.advance_once(to)? {}
        self.now = to;
        Ok(())
    }

    /// Goes through the next event, or computes the next step. Returns `false` if there is none up to `to`.
    pub(super) fn advance_once(&mut self, to: Key) -> Result<bool, String> {
        if let Some(&id) = self.session().trace().order().get(self.entered) {
            self.enter(id)?;
        } else if self.run.peek().is_none_or(|next| next > to) {
            return Ok(false);
        } else if let Some((due, timer)) = self.unasked_retry() {
            self.add(due, Action::Suppress { timer })?;
        } else {
            self.step()?;
        }
        Ok(true)
    }

    /// If the next step is a client's time-out that no move asked for, returns its due time and timer, for the caller to
    /// suppress. Without that, in moves that play Figure 8 of the Raft paper, the client's retry would commit the
    /// deleted write again.
    fn unasked_retry(&mut self) -> Option<(Instant, TimerId)> {
        let is_booting = self.open == 0 && self.made.len() == 1;
        let timer = self.run.next_timer().filter(|timer| timer.node.is_client() && !is_booting)?;

        let session = self.session();
        let is_scripted =
            |entry: &Entry| [Action::Fire { timer }, Action::Suppress { timer }].contains(&entry.action);
        let due = session.trace().timer(timer)?.natural;
        (is_time_out(session, timer) && !session.scenario().script.iter().any(is_scripted))
            .then_some((due, timer))
    }

    fn enter(&mut self, id: EventId) -> Result<(), String> {
        self.entered += 1;
        let Some(&event) = self.session().trace().event(id) else { return Ok(()) };
        let cause = self.cause_of(&event).filter(|it| it.round < MAX_ROUNDS);
        if let Some(Flight { owner, .. }) = cause.filter(|_| event.kind.is_activation()) {
            self.take_step(owner, id, &event)?;
        }

        let sends = self.session().trace().sends(id);
        // A client that sends to several servers runs the protocol itself, so the move's reach applies to its messages.
        if let (Some(Flight { owner, .. }), Cause::Op(_), 2..) = (cause, event.cause, sends.len()) {
            self.made[owner].actor = Some(id.node);
        }
        for message in sends.map(|seq| MsgId::new(id.node, seq)) {
            self.recent.push(message);
            match cause {
                Some(cause) => {
                    self.flights.insert(message, Flight { round: cause.round + 1, ..cause });
                    self.made[cause.owner].messages.push(message);
                    self.decide(cause.owner, message, false)?;
                }
                None if self.open < self.made.len() => {
                    let latest = self.made.len() - 1;
                    self.made[latest].meanwhile.push(message);
                    self.decide(latest, message, true)?;
                }
                None => {}
            }
        }
        Ok(())
    }

    /// Counts a step of a move, and cuts it short if the move says that its node crashes in it.
    fn take_step(&mut self, owner: usize, id: EventId, event: &EventRecord) -> Result<(), String> {
        let Made { own, steps, .. } = &mut self.made[owner];
        steps.push(id);
        let nth = || steps.iter().filter(|step| step.node == id.node).count();
        match own.crashes.iter().find(|crash| crash.node == id.node && crash.nth == nth()) {
            Some(&crash) => {
                self.add(event.key.instant(), Action::CrashInside { event: id, after: crash.effects })
            }
            None => Ok(()),
        }
    }

    /// The move that an event belongs to, and the round that the event ends.
    fn cause_of(&self, event: &EventRecord) -> Option<Flight> {
        let at = event.key.instant();
        let is_within = |it: &Made| it.start == at || it.start.0 < at.0 && at.0 <= it.until;
        let owner = self.made[self.open..].iter().rposition(is_within).map(|index| self.open + index);
        let direct = owner.map(|owner| Flight { owner, round: self.made[owner].round });

        match event.cause {
            _ if owner.is_some_and(|owner| self.made[owner].start == at) => direct,
            Cause::Message(message) => {
                let flight = self.flights.get(&message.original()).copied();
                let has_waited =
                    self.session().trace().message(message).is_some_and(|it| it.waits_from().is_some());
                if has_waited { direct.or(flight) } else { flight.or(direct) }
            }
            _ => direct,
        }
    }

    /// Makes the messages that an action of the latest move sets going belong to that move.
    pub(super) fn adopt(&mut self, action: &Action) {
        let owner = self.made.len() - 1;
        let round = self.made[owner].round;
        match *action {
            Action::Deliver { message } => {
                self.flights.insert(message, Flight { owner, round });
                self.recent.extend(Some(message).filter(|id| !self.recent.contains(id)));
            }
            Action::HoldAll { on: false } => {
                let held = super::late_messages(self.session(), self.now).into_iter();
                for message in held.filter(|&id| !self.is_held_by_move(id)).collect::<Vec<_>>() {
                    self.flights.insert(message, Flight { owner, round: round + 1 });
                    self.recent.extend(Some(message).filter(|id| !self.recent.contains(id)));
                }
            }
            _ => {}
        }
    }

    pub(super) fn is_held_by_move(&self, message: MsgId) -> bool {
        self.session().scenario().script.iter().any(|entry| entry.action == Action::Hold { message })
    }

    /// Applies a move's reach and exceptions to a message that has just been sent.
    fn decide(&mut self, owner: usize, message: MsgId, is_meanwhile: bool) -> Result<(), String> {
        self.take_expected(owner, message, is_meanwhile);
        let session = self.session();
        let made = &self.made[owner];
        let Some(&record) = session.trace().message(message) else { return Ok(()) };
        let on_the_way = record.sent.0 + Ns(record.natural.0.since(record.sent.0).0.div_ceil(5));

        let action = match made.treatment(&made.own, session, message, is_meanwhile) {
            Treatment::Fate(Fate::Arrives) => return Ok(()),
            Treatment::Fate(Fate::Lost) => Action::Drop { message },
            Treatment::Fate(Fate::Late) => Action::Hold { message },
            Treatment::Duplicated => Action::Duplicate { message },
            Treatment::Delayed(by) => {
                self.add((arrival(&record, by)?, 0), Action::Deliver { message })?;
                if by < 0 {
                    return Ok(());
                }
                self.delayed.push(message);
                Action::Hold { message }
            }
            Treatment::Forged { field, value } => self.forgery(message, field, value)?,
        };
        let makes_copy = matches!(action, Action::Duplicate { .. });
        self.add((on_the_way, 0), action)?;

        if let Some(&flight) = self.flights.get(&message).filter(|_| makes_copy) {
            let all = self.run.session().trace().messages().map(|(id, _)| id);
            self.flights.extend(all.filter(|id| id.original() == message).map(|copy| (copy, flight)));
        }
        Ok(())
    }

    fn forgery(&self, message: MsgId, field: String, value: i64) -> Result<Action, String> {
        let numbers: Vec<&str> =
            self.session().simulation().facts(message).into_iter().map(|(name, _)| name).collect();
        match numbers.iter().find(|name| name.eq_ignore_ascii_case(&field)) {
            Some(&name) => Ok(Action::Rewrite { message, field: name.to_owned(), value }),
            None if numbers.is_empty() => Err("that message has no number that could be forged".to_owned()),
            None => {
                Err(format!("that message has no number {}, only {}", quoted(&field), numbers.join(", ")))
            }
        }
    }

    /// Fails if a clause of a finished move names a message or a step that the move does not have.
    pub(super) fn check_clauses(&self, made: &Made) -> Result<(), String> {
        for (which, _) in &made.own.exceptions {
            if made.selected(self.session(), which).next().is_none() {
                let wanted = quoted(&self.language().messages(which, None));
                let all = self.listed(made.among(which));
                return Err(format!("{wanted} is no message of this move, which has {all}"));
            }
        }

        for crash in &made.own.crashes {
            let steps = made.steps.iter().filter(|step| step.node == crash.node).count();
            if steps < crash.nth {
                let node = self.language().name(crash.node);
                return Err(format!("{node} takes {steps} of this move's steps, and not {}", crash.nth));
            }
        }
        Ok(())
    }
}

/// The time at which a message arrives if it is delayed by so many ns.
fn arrival(message: &MessageRecord, by: i64) -> Result<Ns, String> {
    match Ns(message.natural.0.0.saturating_add_signed(by)) {
        at if at > MAX_UNTIL => Err(too_long()),
        at if at > message.sent.0 => Ok(at),
        _ => Err(format!(
            "that message takes only {}, and cannot arrive before it is sent",
            exact(message.natural.0.since(message.sent.0))
        )),
    }
}
