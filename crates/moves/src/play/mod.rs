//! Compiles moves to script entries, by running them.
//!
//! The player goes through the run's events in order. Each event belongs to the move whose action or message has caused
//! it. Where that move loses or holds a message, the player adds an entry, and computes the run again. An entry acts
//! only after the event that it was made for, so the events so far stay as they are.

mod deeds;

use lightcone_sim::ids::{EventId, MsgId, NodeId, OpSource, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::moves::{MAX_MOVES, MOVES, PlayedMove};
use lightcone_sim::scenario::{Action, Entry, Scenario};
use lightcone_sim::session::{Progress, Session};
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{Cause, EventRecord, Instant};
use lightcone_sim::validate::MAX_UNTIL;

use self::deeds::is_time_out;
pub(crate) use self::deeds::{late_messages, timer_deed};
use crate::model::{Deed, Fate, Move, Start};
use crate::setup::LATENCY;
use crate::text::Language;

/// The most rounds of messages that belong to one move. Some exchanges never end, such as a token's trip around a ring.
const MAX_ROUNDS: u32 = 20;
/// The total event budget of the runs that compile one text.
const MAX_EVENTS: u64 = 1_000_000;

pub(crate) struct Player<'a> {
    entry: &'a ProtocolEntry,
    /// The scenario compiled so far. Unlike the result of `Player::scenario`, it has no record of the moves.
    scenario: Scenario,
    session: Box<dyn Session>,
    played: Vec<PlayedMove>,
    /// The *open* moves: the last move with `Start::Afterwards`, and the later moves that overlap it.
    pub open: Vec<OpenMove>,
    /// The messages of the open moves.
    pub flights: Map<MsgId, Flight>,
    now: Ns,
    /// The number of events that the player has gone through.
    entered: usize,
    events_left: u64,
}

pub(crate) struct OpenMove {
    /// The move's index in the list of all moves, not just the open ones.
    pub place: usize,
    own: Move,
    start: Instant,
    /// Up to this time, events that no message caused belong to this move. Later than `start` only for a wait.
    until: Ns,
    round: u32,
    pub actor: Option<NodeId>,
    pub messages: Vec<MsgId>,
}

#[derive(Clone, Copy)]
pub(crate) struct Flight {
    /// An index into the open moves. `None` for the messages with which the nodes start.
    pub owner: Option<usize>,
    pub round: u32,
}

/// The error for a move that cannot be made at its point in the run.
pub(crate) struct Stuck {
    /// The index of the move, or `None` if the run does not even start.
    pub place: Option<usize>,
    pub why: String,
}

impl<'a> Player<'a> {
    /// Plays `moves`, of which the first `unchanged` are already compiled into `scenario`. Keeps the script entries
    /// that belong to no move.
    pub fn play(
        entry: &'a ProtocolEntry,
        scenario: Scenario,
        moves: &[Move],
        unchanged: usize,
    ) -> Result<Player<'a>, Stuck> {
        let at = |place| move |why| Stuck { place, why };
        let mut player = Player::resume(entry, scenario, moves, unchanged).map_err(at(None))?;

        for (place, one) in moves.iter().enumerate().skip(player.played.len()) {
            player.begin(one.clone(), &moves[..place]).map_err(at(Some(place)))?;
            if moves.get(place + 1).is_none_or(|next| next.start == Start::Afterwards) {
                player.finish().map_err(at(Some(place)))?;
                player
                    .open
                    .iter()
                    .try_for_each(|open| player.check_exceptions(open).map_err(at(Some(open.place))))?;
            }
        }
        Ok(player)
    }

    /// Creates a player that continues after the first `unchanged` moves, and removes the script entries of all later
    /// moves. An unchanged move that overlaps a later one is undone too.
    fn resume(
        entry: &'a ProtocolEntry,
        mut scenario: Scenario,
        moves: &[Move],
        unchanged: usize,
    ) -> Result<Player<'a>, String> {
        let mut played = scenario.played_moves().map_err(|bad| bad.0)?.unwrap_or_default();
        let is_apart = |&place: &usize| {
            moves.get(place).is_none_or(|it| it.start == Start::Afterwards)
                && played.get(place).is_none_or(|it| it.at > played[place - 1].end)
        };
        let kept = (1..=unchanged.min(played.len())).rfind(is_apart).unwrap_or(0);
        for undone in played.drain(kept..) {
            scenario.script.retain(|entry| !undone.entries.contains(&entry.id));
        }
        scenario.forget_moves();

        let mut player = Player {
            entry,
            session: (entry.start)(scenario.clone()).map_err(|bad| bad.0)?,
            scenario,
            now: played.last().map_or(Ns::ZERO, |last| last.end),
            played,
            open: Vec::new(),
            flights: Map::new(),
            entered: 0,
            events_left: MAX_EVENTS,
        };
        if kept == 0 {
            player.advance(Ns::ZERO)?;
            player.finish()?;
        } else {
            player.compute(player.now)?;
            player.entered = player.session.trace().order().len();
        }
        Ok(player)
    }

    /// The compiled scenario, which ends with the last move.
    pub fn scenario(&self) -> Scenario {
        let mut scenario = Scenario { until: self.now, ..self.scenario.clone() };
        scenario.params.insert(MOVES.to_owned(), serde_json::to_value(&self.played).unwrap_or_default());
        scenario
    }

    pub fn session(&self) -> &dyn Session {
        &*self.session
    }

    fn language(&self) -> Language<'_> {
        Language { entry: self.entry, scenario: &self.scenario }
    }

    fn begin(&mut self, mut one: Move, earlier: &[Move]) -> Result<(), String> {
        if earlier.len() == MAX_MOVES {
            return Err(format!("a run has at most {MAX_MOVES} moves"));
        }
        if let Deed::Wait(time) = &mut one.deed {
            if one.start != Start::Afterwards {
                return Err("time passes only after a move has ended".to_owned());
            }
            if time.is_none() {
                *time = Some(self.time_to_news(earlier)?.unwrap_or(Ns::s(1)));
            }
        }

        self.played.push(PlayedMove::default());
        let round = self.go_to_start(one.start)?;
        let start = (self.now, self.free_rank());
        let is_chosen = matches!(one.deed, Deed::Late(..)) && self.holds_all();
        for action in self.actions(&mut one)? {
            self.add(start, action);
        }
        self.restart()?;

        let place = earlier.len();
        self.played[place].line = self.language().record(&one);
        self.played[place].title = if is_chosen { String::new() } else { self.language().title(&one) };
        self.played[place].at = self.now;
        self.played[place].is_wait = matches!(one.deed, Deed::Wait(_));

        if one.deed == Deed::Fault(Action::HoldAll { on: false }) {
            self.adopt_released(round)?;
        }
        let until = if let Deed::Wait(Some(time)) = one.deed { self.now + time } else { self.now };
        self.open.push(OpenMove {
            place,
            start,
            until,
            round,
            actor: one.deed.node(),
            own: one,
            messages: Vec::new(),
        });
        self.advance(until)?;
        self.record_call();
        Ok(())
    }

    /// Records how the last move's call is worded for readers, such as `write x=1` for `put x 1`. If its client picks
    /// the servers itself, makes the move's title name the client.
    fn record_call(&mut self) -> Option<()> {
        let OpenMove { place, own, .. } = self.open.last()?;
        let Deed::Call { op, server, .. } = &own.deed else { return None };
        let trace = self.session.trace();
        let source = OpSource::Entry(*self.played[*place].entries.first()?);
        let call = trace.ops().find(|call| call.id.source == source)?;
        let client = call.id.client;

        let requests = trace.sends(EventId { node: client, index: call.invoked });
        if requests.filter_map(|seq| trace.message(MsgId::new(client, seq))).any(|it| Some(it.to) != *server)
        {
            let deed = Deed::Call { op: op.clone(), server: None, client: Some(client) };
            self.played[*place].title = self.language().title(&Move { deed, ..own.clone() });
        }

        let forms = [self.session.op(call.id)?.0, self.language().spoken(op)];
        self.played[*place].call = (forms[0] != forms[1]).then_some(forms);
        Some(())
    }

    /// Advances the run to the moment at which the next move starts. Returns the number of message rounds completed by
    /// then.
    fn go_to_start(&mut self, start: Start) -> Result<u32, String> {
        let gap = self.scenario.network.latency.usual().clamp(Ns(10), LATENCY);
        match (start, self.open.last()) {
            (Start::Afterwards, _) => {
                self.open.clear();
                self.flights = Map::new();
                self.advance((self.now + gap).max(Ns(10 * gap.0)))?;
                Ok(0)
            }
            (_, None) => Err("the first move has no other to start with".to_owned()),
            (Start::Together, Some(last)) => Ok(last.round),
            (Start::AfterRound(round), _) => {
                self.settle(round)?;
                let rounds = self.flights.values().map(|it| it.round).max().unwrap_or(0);
                if rounds < round {
                    return Err(format!("the move before ends after round {rounds}"));
                }
                self.advance(self.now + Ns(gap.0 / 10))?;
                Ok(round)
            }
        }
    }

    /// The lowest rank that sorts after every event and open move at the current time. Ranks order things that happen
    /// at the same time.
    fn free_rank(&self) -> u32 {
        let trace = self.session.trace();
        let event =
            trace.last_event(Key::end_of(self.now)).and_then(|id| trace.event(id)).map(|it| it.key.instant());
        let taken = self.open.iter().map(|it| it.start).chain(event);
        taken.filter(|&(at, _)| at == self.now).map(|(_, rank)| rank.saturating_add(1)).max().unwrap_or(0)
    }

    /// Assigns all messages in flight to the move that is about to open, because it releases them by ending a hold-all
    /// period.
    fn adopt_released(&mut self, round: u32) -> Result<(), String> {
        self.compute(self.now)?;
        let flight = Flight { owner: Some(self.open.len()), round: round + 1 };
        self.flights.extend(
            crate::under_way(&*self.session, Key::end_of(self.now)).into_iter().map(|id| (id, flight)),
        );
        Ok(())
    }

    fn finish(&mut self) -> Result<(), String> {
        self.settle(MAX_ROUNDS)?;
        self.open.iter().for_each(|open| self.played[open.place].end = self.now);
        Ok(())
    }

    /// Advances the run until each message of the first `rounds` rounds has arrived or, if lost or late, would have
    /// arrived.
    fn settle(&mut self, rounds: u32) -> Result<(), String> {
        loop {
            let flights = self.flights.iter().filter(|(_, flight)| flight.round <= rounds);
            let Some(next) = flights.map(|(&id, _)| self.end_of(id)).filter(|&end| end > self.now).min()
            else {
                return Ok(());
            };
            self.advance(next)?;
        }
    }

    /// The time at which a message ends. For a lost or late message, that is when it would have arrived.
    pub fn end_of(&self, id: MsgId) -> Ns {
        let Some(message) = self.session.trace().message(id) else { return Ns::ZERO };
        if message.fate.at.0 == Ns::NEVER { message.natural.0 } else { message.fate.at.0 }
    }

    fn advance(&mut self, to: Ns) -> Result<(), String> {
        if to > MAX_UNTIL {
            return Err(format!("a run lasts at most {MAX_UNTIL}"));
        }

        self.compute(to)?;
        while let Some(&id) = self.session.trace().order().get(self.entered)
            && let Some(&event) = self.session.trace().event(id).filter(|it| it.at() <= to)
        {
            let entries = self.scenario.script.len();
            match self.unasked_retry(id, &event) {
                Some((due, timer)) => self.add(due, Action::Suppress { timer }),
                None => self.enter(id, &event),
            }
            if self.scenario.script.len() > entries {
                self.restart()?;
                self.compute(to)?;
            }
        }
        self.now = to;
        Ok(())
    }

    /// If the event is a client's time-out that no move asked for, returns its due time and timer, for the caller to
    /// suppress. Without that, in moves that play Figure 8 of the Raft paper, the client's retry would commit the
    /// deleted write again.
    fn unasked_retry(&self, id: EventId, event: &EventRecord) -> Option<(Instant, TimerId)> {
        let Cause::Timer(seq) = event.cause else { return None };
        let timer = Some(TimerId { node: id.node, seq })
            .filter(|_| id.node.is_client() && !self.played.is_empty())?;

        let is_scripted =
            |entry: &Entry| [Action::Fire { timer }, Action::Suppress { timer }].contains(&entry.action);
        let due = self.session.trace().timer(timer)?.natural;
        (is_time_out(self.session(), timer) && !self.scenario.script.iter().any(is_scripted))
            .then_some((due, timer))
    }

    fn enter(&mut self, id: EventId, event: &EventRecord) {
        self.entered += 1;
        let Some(cause) = self.cause_of(event).filter(|it| it.round < MAX_ROUNDS) else { return };
        let sends = self.session.trace().sends(id);

        // A client that sends to several servers runs the protocol itself, so the move's reach applies to its messages.
        if let (Some(owner), Cause::Op(_), 2..) = (cause.owner, event.cause, sends.len()) {
            self.open[owner].actor = Some(id.node);
        }
        for message in sends.map(|seq| MsgId::new(id.node, seq)) {
            self.flights.insert(message, Flight { round: cause.round + 1, ..cause });
            cause.owner.into_iter().for_each(|owner| self.decide(owner, message));
        }
    }

    /// The move that an event belongs to, and the round that the event ends.
    fn cause_of(&self, event: &EventRecord) -> Option<Flight> {
        let is_within = |open: &OpenMove| open.start <= event.key.instant() && event.at() <= open.until;
        let owner = self.open.iter().rposition(is_within);
        let direct = owner.map(|owner| Flight { owner: Some(owner), round: self.open[owner].round });

        match event.cause {
            Cause::Start => Some(Flight { owner: None, round: 0 }),
            _ if owner.is_some_and(|owner| self.open[owner].start.0 == event.at()) => direct,
            Cause::Message(message) => self.flights.get(&message.original()).copied().or(direct),
            _ => direct,
        }
    }

    /// Applies a move's reach and exceptions to one of its messages.
    fn decide(&mut self, owner: usize, message: MsgId) {
        let session = &*self.session;
        let Some(&record) = session.trace().message(message) else { return };
        let OpenMove { own, actor, messages, .. } = &mut self.open[owner];
        messages.push(message);

        let on_the_way = (record.sent.0 + Ns(record.natural.0.since(record.sent.0).0.div_ceil(5)), 0);
        match own.fate_of(session, message, *actor, messages) {
            Fate::Lost => self.add(on_the_way, Action::Drop { message }),
            Fate::Late => self.add(on_the_way, Action::Hold { message }),
            Fate::Arrives => {}
        }
    }

    fn check_exceptions(&self, open: &OpenMove) -> Result<(), String> {
        let OpenMove { own, messages, .. } = open;
        for (which, _) in &own.exceptions {
            if !messages.iter().any(|&id| which.includes(self.session(), id, messages)) {
                let wanted = crate::text::quoted(&self.language().messages(which, None));
                return Err(format!(
                    "{wanted} is no message of this move, which has {}",
                    self.listed(messages)
                ));
            }
        }
        Ok(())
    }

    /// Adds a script entry, and records it under the last move even if an overlapping move caused it. That is safe,
    /// because overlapping moves are always undone together.
    fn add(&mut self, (at, rank): Instant, action: Action) {
        let id = self.scenario.next_entry();
        self.scenario.script.push(Entry { id, at, rank, action });
        self.played.last_mut().into_iter().for_each(|last| last.entries.push(id));
    }

    fn restart(&mut self) -> Result<(), String> {
        self.session = (self.entry.start)(self.scenario.clone()).map_err(|bad| bad.0)?;
        Ok(())
    }

    fn compute(&mut self, until: Ns) -> Result<(), String> {
        let work = |session: &dyn Session| session.trace().order().len() as u64 + session.effort();
        let before = work(self.session());
        if self.session.run_until(until, self.events_left) == Progress::More {
            let too_long = || format!("playing the moves up to here takes more than {MAX_EVENTS} events");
            return Err(self.session.runaway().map_or_else(too_long, |runaway| runaway.to_string()));
        }
        self.events_left = self.events_left.saturating_sub(work(self.session()) - before);
        Ok(())
    }
}
