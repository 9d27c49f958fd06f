//! Compiles moves to script entries, by running them.
//!
//! The player computes the run step by step. Each event belongs to the move whose action or message has caused it.
//! Where that move loses or holds a message, the player adds an entry. An entry acts only after the event that it was
//! made for, so the events so far stay as they are.
//!
//! | file | job |
//! |---|---|
//! | `start.rs` | goes to the moment at which a move starts |
//! | `deeds.rs` | finds the entries that begin a move |
//! | `flights.rs` | follows a move's messages, and applies its reach and exceptions |
//! | `amend.rs` | turns a line about messages into a clause of the move that sends them |
//! | `news.rs` | finds out how long "time passes" takes |
//! | `remarks.rs` | gives a demo's notes and questions their moves and moments |

mod amend;
mod deeds;
mod flights;
mod news;
mod remarks;
mod start;

use lightcone_sim::ids::{EntryId, EventId, MsgId, OpSource};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::scenario::moves::{MAX_MOVES, PlayedMove};
use lightcone_sim::sorted::Map;
use lightcone_sim::trace::Instant;
use lightcone_sim::validate::{MAX_ENTRIES, MAX_UNTIL};
use lightcone_sim::{Action, Growing, NodeId, Ns, ProtocolEntry, Scenario, Session};

pub(crate) use self::deeds::{late_messages, timer_deed, timer_words, timers};
use self::flights::{Flight, MAX_ROUNDS};
pub(crate) use self::remarks::is_opening;
use crate::model::{Deed, Messages, Move, Start};
use crate::text::Language;

/// The most events in a run of moves, and again in all the trial runs that look for the end of "time passes".
const MAX_EVENTS: u64 = 1_000_000;

pub(crate) struct Player<'a> {
    entry: &'a ProtocolEntry,
    /// The run so far. Unlike the result of `Player::scenario`, its scenario has no record of the moves.
    run: Growing,
    /// The moves so far. The first is `Deed::Boot`.
    pub made: Vec<Made>,
    /// The number of moves that were taken from the scenario's record. Their steps and messages are not listed.
    kept: usize,
    /// The index of the first *open* move: the last move with `Start::Afterwards`. The later moves overlap it.
    pub open: usize,
    /// The messages that the open moves have caused.
    flights: Map<MsgId, Flight>,
    /// All messages that have been in flight since the first open move began.
    pub recent: Vec<MsgId>,
    /// The messages that an exception makes late for a given time.
    delayed: Vec<MsgId>,
    /// All events up to this moment have happened.
    pub now: Key,
    /// The number of events that the player has gone through.
    entered: usize,
    next_entry: u32,
    /// The lines about messages that no move has sent yet.
    pub expected: Vec<Move>,
    /// A line that was taken for a clause of the move before it: its number and its messages. It is ambiguous if the
    /// move after it sends such messages too.
    doubt: Option<(usize, Messages)>,
    /// The number of moves before that line.
    undoubted: usize,
    /// The number of events that trial runs may still compute.
    lookahead: u64,
}

/// A move that has begun.
#[derive(Clone)]
pub(crate) struct Made {
    /// The move, with all that the run had to tell filled in, such as its timer's name.
    pub own: Move,
    pub record: PlayedMove,
    start: Instant,
    /// Up to this time, events that no message caused belong to this move. Later than `start` only for a wait or a
    /// resume.
    until: Ns,
    round: u32,
    pub actor: Option<NodeId>,
    pub steps: Vec<EventId>,
    pub messages: Vec<MsgId>,
    /// The messages that timers have caused while this was the latest move.
    pub meanwhile: Vec<MsgId>,
    /// For a partition, the links that an earlier one keeps cut, in words.
    pub still_cut: Option<String>,
}

/// The error for a move that cannot be made at its point in the run.
#[derive(Debug)]
pub(crate) struct Stuck {
    /// See `Move::number`. 0 if the run does not even start.
    pub number: usize,
    pub why: String,
    /// Whether the run has reached a limit of its size, so that every later move would fail too.
    pub is_at_limit: bool,
}

impl Stuck {
    pub fn at(number: usize) -> impl Fn(String) -> Stuck {
        move |why| Stuck { number, why, is_at_limit: false }
    }
}

impl Made {
    fn new(own: Move, record: PlayedMove, start: Instant, round: u32) -> Made {
        let actor = own.deed.node();
        let steps = Vec::new();
        let messages = Vec::new();
        let meanwhile = Vec::new();
        Made { own, record, start, until: start.0, round, actor, steps, messages, meanwhile, still_cut: None }
    }
}

impl<'a> Player<'a> {
    /// Plays `moves` to their end. See `Player::resume`.
    pub fn play(
        entry: &'a ProtocolEntry,
        scenario: Scenario,
        moves: &[Move],
        unchanged: usize,
    ) -> Result<Player<'a>, Stuck> {
        let mut player = Player::resume(entry, scenario, moves, unchanged)?;
        player.finish()?;
        Ok(player)
    }

    /// Plays `moves` until the last one has begun. They begin with `Deed::Boot`, and the first `unchanged` are already
    /// compiled into `scenario`. Keeps the script entries that belong to no move.
    pub fn resume(
        entry: &'a ProtocolEntry,
        mut scenario: Scenario,
        moves: &[Move],
        unchanged: usize,
    ) -> Result<Player<'a>, Stuck> {
        let mut played = records(&scenario);
        // An unchanged move that overlaps a later one is played again too. So is the boot, whose end no record may have.
        let is_apart = |&index: &usize| {
            moves.get(index).is_none_or(|it| it.start == Start::Afterwards)
                && played.get(index).is_none_or(|it| it.at > played[index - 1].end)
        };
        let kept = (2..=unchanged.min(played.len())).rfind(is_apart).unwrap_or(0);
        let undone: Vec<EntryId> = played.drain(kept..).flat_map(|it| it.entries).collect();
        scenario.script.retain(|entry| !undone.contains(&entry.id));
        scenario.forget_moves();

        let end = played.last().map(|last| Key::end_of(last.end));
        let made = moves.iter().zip(played).map(|(own, it)| Made::new(own.clone(), it, (Ns::ZERO, 0), 0));
        let mut player = Player {
            entry,
            next_entry: scenario.next_entry().0,
            run: Growing::start(entry, scenario).map_err(|bad| Stuck::at(0)(bad.0))?,
            made: made.collect(),
            kept,
            open: kept,
            flights: Map::new(),
            recent: Vec::new(),
            delayed: Vec::new(),
            now: end.unwrap_or(Key::START),
            entered: 0,
            expected: Vec::new(),
            doubt: None,
            undoubted: 0,
            lookahead: MAX_EVENTS,
        };

        while player.run.peek().is_some_and(|key| Some(key) <= end) {
            player.step().map_err(Stuck::at(0))?;
        }
        player.entered = player.session().trace().order().len();
        moves[kept..].iter().try_for_each(|one| player.push(one.clone()))?;
        Ok(player)
    }

    /// A player of the same moves, in which the last one has only begun.
    pub fn reopened(&self) -> Result<Player<'a>, Stuck> {
        self.with_moves(&self.moves(), self.made.len() - 1)
    }

    /// A player of `moves`, of which the first `unchanged` are this player's.
    fn with_moves(&self, moves: &[Move], unchanged: usize) -> Result<Player<'a>, Stuck> {
        let mut other = Player::resume(self.entry, self.scenario(), moves, unchanged)?;
        other.made[..other.kept].clone_from_slice(&self.made[..other.kept]);
        Ok(Player { expected: self.expected.clone(), lookahead: self.lookahead, ..other })
    }

    /// A copy of this player, for trying further moves.
    fn fork(&self) -> Result<Player<'a>, String> {
        Ok(Player {
            run: self.run.fork().map_err(|bad| bad.0)?,
            made: self.made.clone(),
            flights: self.flights.clone(),
            recent: self.recent.clone(),
            delayed: self.delayed.clone(),
            expected: self.expected.clone(),
            doubt: None,
            ..*self
        })
    }

    /// The compiled scenario, which ends with the last move.
    pub fn scenario(&self) -> Scenario {
        Scenario {
            until: self.now.at,
            moves: Some(self.records()),
            remarks: self.remarks(),
            ..self.session().scenario().clone()
        }
    }

    fn records(&self) -> Vec<PlayedMove> {
        self.made[usize::from(!self.has_boot_line())..].iter().map(|it| it.record.clone()).collect()
    }

    /// The record and the text have the boot only if it has clauses, or the next move starts within it.
    fn has_boot_line(&self) -> bool {
        let is_overlapped = self.made.get(1).is_some_and(|next| next.own.start != Start::Afterwards);
        is_overlapped || self.made[0].own.has_clauses()
    }

    pub fn moves(&self) -> Vec<Move> {
        self.made.iter().map(|it| it.own.clone()).collect()
    }

    pub fn session(&self) -> &dyn Session {
        self.run.session()
    }

    pub fn language(&self) -> Language<'_> {
        Language { entry: self.entry, scenario: self.session().scenario() }
    }

    /// Makes the next move.
    pub fn push(&mut self, one: Move) -> Result<(), Stuck> {
        let stuck = Stuck::at(one.number);
        if one.start == Start::Afterwards {
            self.finish()?;
        }
        let Some(mut one) = self.amend(one)? else { return Ok(()) };

        if self.made.len() > MAX_MOVES {
            return Err(stuck(format!("a run has at most {MAX_MOVES} moves")));
        }
        match &mut one.deed {
            Deed::Boot if !self.made.is_empty() => {
                return Err(stuck("the run has started already".to_owned()));
            }
            Deed::Wait(_) if one.start != Start::Afterwards => {
                return Err(stuck("time passes only after a move has ended".to_owned()));
            }
            Deed::Wait(time @ None) => *time = Some(self.time_to_news().map_err(&stuck)?.unwrap_or(Ns::s(1))),
            _ => {}
        }
        self.begin(one).map_err(stuck)
    }

    fn begin(&mut self, mut one: Move) -> Result<(), String> {
        let first_entry = self.next_entry;
        let round = if one.deed == Deed::Boot { 0 } else { self.go_to_start(&mut one.start)? };
        let start = (self.now.at, if one.deed == Deed::Boot { 0 } else { self.free_rank() });
        let is_between = match one.start {
            Start::After(..) | Start::Into(_) => true,
            Start::Together => {
                self.made.last().is_some_and(|last| last.record.rank > 0 || last.record.is_wait)
            }
            Start::Afterwards | Start::AfterRound(_) => false,
        };

        let mut record = PlayedMove::default();
        record.at = start.0.max(Ns(1));
        record.rank = if is_between || one.start == Start::Afterwards { start.1 } else { 0 };
        // The entries made since the previous move's end belong to this move, so that undoing it removes them.
        let previous = self.made.last_mut().filter(|_| one.start == Start::Afterwards);
        let on_the_way: Vec<EntryId> = previous
            .into_iter()
            .flat_map(|it| it.record.entries.extract_if(.., |id| id.0 >= first_entry))
            .collect();

        let still_cut = self.still_cut(&one.deed);
        let actions = self.actions(&mut one)?;
        let mut due = self.run.due_after(self.now);
        due.retain(|(key, _)| key.at == start.0);
        let until = match one.deed {
            Deed::Wait(Some(time)) => later(start.0, time)?,
            Deed::Fault(Action::Resume { node }) => start.0 + Ns(self.run.backlog(node) as u64),
            _ => start.0,
        };
        self.made.push(Made { until, still_cut, ..Made::new(one, record, start, round) });

        for (delay, action) in actions {
            self.adopt(&action);
            self.add(if delay == Ns::ZERO { start } else { (later(start.0, delay)?, 0) }, action)?;
        }
        let index = self.made.len() - 1;
        self.made[index].record.entries.extend(on_the_way);
        self.let_move_go_first(start, due)?;
        self.advance(Key::after(start))?;
        self.write_record(index);
        Ok(())
    }

    /// Plays the open moves to their end.
    pub fn finish(&mut self) -> Result<(), Stuck> {
        let Some(last) = self.made[self.open..].last() else { return Ok(()) };
        let stuck = Stuck::at(last.own.number);
        self.settle(MAX_ROUNDS).map_err(stuck)?;

        for index in self.open..self.made.len() {
            self.made[index].record.end = self.now.at.max(self.made[index].record.at);
            self.check_clauses(&self.made[index]).map_err(Stuck::at(self.made[index].own.number))?;
        }
        self.check_doubt()
    }

    /// Puts a move into words for the record.
    fn write_record(&mut self, index: usize) {
        let Made { own, record, start, still_cut, .. } = &self.made[index];
        let language = self.language();
        let mut record = record.clone();
        record.line = language.record(own);
        record.is_wait = matches!(own.deed, Deed::Wait(_));

        let mut shown = own.clone();
        if let Deed::Call { op, server, client } = &mut shown.deed
            && let Some((caller, own_words, is_elsewhere)) = self.call_of(&record, *server)
        {
            let forms = [own_words, language.entry.spoken_call(op)];
            record.call = (forms[0] != forms[1]).then_some(forms);
            if is_elsewhere {
                *server = None;
                *client = Some(caller);
            }
        }

        let is_chosen = matches!(own.deed, Deed::Late(..)) && self.holds_all(start.0);
        let remark = still_cut.as_ref().map(|links| format!(", and {links}")).unwrap_or_default();
        record.title = if is_chosen { String::new() } else { language.title(&shown) + &remark };
        self.made[index].record = record;
    }

    /// A move's call: its client, its text in the protocol's words, and whether the client has asked others than `server`.
    fn call_of(&self, record: &PlayedMove, server: Option<NodeId>) -> Option<(NodeId, String, bool)> {
        let trace = self.session().trace();
        let source = OpSource::Entry(*record.entries.first()?);
        let call =
            trace.lanes().find_map(|(_, lane)| lane.ops.iter().rfind(|call| call.id.source == source))?;
        let client = call.id.client;

        let requests = trace.sends(EventId { node: client, index: call.invoked });
        let is_elsewhere =
            requests.filter_map(|seq| trace.message(MsgId::new(client, seq))).any(|it| Some(it.to) != server);
        Some((client, self.session().op(call.id)?.0, is_elsewhere))
    }

    /// Adds a script entry, and records it under the last move even if an overlapping move caused it. That is safe,
    /// because overlapping moves are always undone together.
    fn add(&mut self, (at, rank): Instant, action: Action) -> Result<(), String> {
        if self.session().scenario().script.len() >= MAX_ENTRIES {
            return Err(format!("the moves up to here change more than {MAX_ENTRIES} messages and timers"));
        }

        let id = EntryId(self.next_entry);
        self.next_entry += 1;
        self.made.last_mut().into_iter().for_each(|last| last.record.entries.push(id));
        self.run.put(Entry { id, at, rank, action }).map_err(|bad| bad.0)
    }

    fn step(&mut self) -> Result<(), String> {
        self.run.step();
        match self.session().simulation().runaway() {
            Some(runaway) => Err(runaway.to_string()),
            None if self.work() > MAX_EVENTS => Err(format!(
                "the run up to here has more than {MAX_EVENTS} events. Let less time pass, or use fewer servers"
            )),
            None => Ok(()),
        }
    }

    /// Whether the run or its trials have grown past a limit.
    pub fn is_at_limit(&self) -> bool {
        self.lookahead == 0
            || self.work() > MAX_EVENTS
            || self.made.len() > MAX_MOVES
            || self.session().scenario().script.len() >= MAX_ENTRIES
    }

    fn work(&self) -> u64 {
        self.session().trace().order().len() as u64 + self.session().simulation().effort()
    }
}

/// The scenario's record of its moves, with an empty one for the boot if it has none.
pub(crate) fn records(scenario: &Scenario) -> Vec<PlayedMove> {
    let mut played = scenario.moves.clone().unwrap_or_default();
    if played.first().is_none_or(|first| !first.line.starts_with(crate::text::BOOT)) {
        let mut boot = PlayedMove::default();
        boot.line = crate::text::BOOT.to_owned();
        played.insert(0, boot);
    }
    played
}

/// The time `delay` after `at`, if a run can last that long.
fn later(at: Ns, delay: Ns) -> Result<Ns, String> {
    Some(Ns(at.0.saturating_add(delay.0))).filter(|&end| end <= MAX_UNTIL).ok_or_else(too_long)
}

pub(crate) fn too_long() -> String {
    format!("a run lasts at most {MAX_UNTIL}")
}
