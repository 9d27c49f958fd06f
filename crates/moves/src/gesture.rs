//! Turns a *gesture*, something that a person does at the playhead, into a new move or into a change of an existing
//! one. `model.rs` defines a move's *reach* and *exceptions*, and *late* messages.

use lightcone_sim::ids::{EntryId, MsgId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::moves::PlayedMove;
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::FateKind;

use crate::model::{Deed, Fate, Messages, Move, Start};
use crate::play::{OpenMove, Player, Stuck, late_messages, timer_deed};
use crate::setup::bare;
use crate::text::Language;

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Gesture {
    /// Calls this operation. The node is the server to call or, if it is a client, the caller.
    Call(String, NodeId),
    /// The move that does the same as this script entry.
    Act(Action),
    /// The node crashes, and its messages that are under way are lost.
    CrashAndLose(NodeId),
    Fate(MsgId, Fate),
    /// All late messages arrive, or are lost.
    Late(Fate),
    /// Takes a server out of the last move's reach, or puts it back.
    Reach(NodeId),
    /// Time passes after the last move, up to the next outcome.
    Wait,
    /// Undoes the move or the exception from which this script entry was compiled.
    Remove(EntryId),
}

#[derive(Debug)]
#[non_exhaustive]
pub struct Edit {
    pub scenario: Scenario,
    /// For an added move: the moment at which its first messages are in flight, where the playhead should wait.
    pub opening: Option<Key>,
    /// A message about a later move that the edit has replaced or made impossible. The scenario ends before that move.
    pub obstacle: Option<String>,
}

/// A scenario that was compiled from moves, together with those moves, for editing.
#[derive(Clone)]
pub struct Demo<'a> {
    entry: &'a ProtocolEntry,
    scenario: Scenario,
    played: Vec<PlayedMove>,
    moves: Vec<Move>,
}

/// The messages that are in flight at `now` and are neither held back nor going to be lost.
pub fn under_way(session: &dyn Session, now: Key) -> Vec<MsgId> {
    let trace = session.trace();
    let coming = trace.messages().filter(|&(id, it)| {
        matches!(it.fate.kind, FateKind::InFlight | FateKind::Delivered)
            && it.fate.at.0 != Ns::NEVER
            && Key::fate(it.fate.at, it.to, id) > now
            && it.event <= trace.node_count_until(id.node, now)
    });
    coming.map(|(id, _)| id).collect()
}

impl<'a> Demo<'a> {
    pub fn of(scenario: &Scenario, entry: &'a ProtocolEntry) -> Result<Demo<'a>, String> {
        let moves = Language { entry, scenario }.recorded()?;
        let played = scenario.played_moves().map_err(|bad| bad.0)?.unwrap_or_default();
        Ok(Demo { entry, scenario: scenario.clone(), played, moves })
    }

    /// Plays the moves again with the scenario's settings, and removes the script entries that belong to no move.
    pub fn replay(self) -> Result<Edit, String> {
        Demo { scenario: bare(self.scenario), ..self }.play(0, 0)
    }

    /// Plays the moves again from time `at`, where a script entry that belongs to no move has changed.
    pub fn replay_from(self, at: Ns) -> Result<Edit, String> {
        let unchanged = self.played.iter().take_while(|it| it.end < at).count();
        self.play(unchanged, 0)
    }

    /// For each fault, latest first: its title, and the run without it. A reach or an exception counts as a fault.
    pub fn without_each_fault(&self) -> impl Iterator<Item = (String, Scenario)> {
        self.moves.iter().enumerate().rev().filter_map(|(place, one)| {
            let mut demo = self.clone();
            let plain = Move { start: one.start, ..Move::of(one.deed.clone()) };
            match one.deed {
                Deed::Fault(Action::HoldAll { .. }) => return None,
                Deed::Fault(_) => demo.remove(place),
                _ if plain != *one => demo.moves[place] = plain,
                _ => return None,
            }

            let edit = demo.play(place, 0).ok()?;
            let shortened = if edit.obstacle.is_some() { " (ends sooner without it)" } else { "" };
            Some((format!("{}{shortened}", self.played[place].title), edit.scenario))
        })
    }

    /// Applies a gesture made at `now`. Returns `None` if no move expresses it, or if it is a wait in which nothing new
    /// would happen.
    pub fn apply(self, gesture: Gesture, now: Key) -> Result<Option<Edit>, String> {
        let deed = match gesture {
            Gesture::Call(op, node) if node.is_client() => {
                Deed::Call { op, server: None, client: Some(node) }
            }
            Gesture::Call(op, node) => Deed::Call { op, server: Some(node), client: None },
            Gesture::Act(Action::Op { client, op, node }) => {
                Deed::Call { op, server: node, client: Some(client) }
            }
            Gesture::Act(Action::Fire { timer }) => timer_deed(self.player_at(now.at)?.session(), timer, now),
            Gesture::Act(Action::Drop { message }) => return self.set_fate(message, Fate::Lost, now),
            Gesture::Act(Action::Hold { message }) => return self.set_fate(message, Fate::Late, now),
            Gesture::Act(Action::Deliver { message } | Action::Release { message }) => {
                return self.set_fate(message, Fate::Arrives, now);
            }
            Gesture::Act(action) if self.language().fault(&action).is_some() => Deed::Fault(action),
            Gesture::Act(_) => return Ok(None),
            Gesture::Late(fate) => Deed::Late(Messages::default(), fate),
            Gesture::CrashAndLose(node) => return self.crash_and_lose(node, now).map(Some),
            Gesture::Fate(message, fate) => return self.set_fate(message, fate, now),
            Gesture::Reach(server) => return self.toggle_reach(server, now),
            Gesture::Wait => return self.wait(),
            Gesture::Remove(entry) => return self.take_back(entry),
        };
        let overtaken = self.overtaken(&deed, now)?;
        self.add_after((overtaken, Fate::Late), deed, now).map(Some)
    }

    /// The servers that a click can take out of the current move's reach. Empty unless `now` is within a move, and no
    /// later than its `Edit::opening`.
    pub fn reachable(&self, now: Key) -> Vec<NodeId> {
        let player = self.is_within_move(now).then(|| self.player_at(now.at).ok()).flatten();
        player.map(|player| reachable(&player, &self.played, now)).unwrap_or_default()
    }

    fn language(&self) -> Language<'_> {
        Language { entry: self.entry, scenario: &self.scenario }
    }

    fn begun(&self, at: Ns) -> usize {
        self.played.partition_point(|it| it.at <= at)
    }

    fn is_within_move(&self, now: Key) -> bool {
        self.played[..self.begun(now.at)].last().is_some_and(|last| now < Key::end_of(last.end))
    }

    /// Plays the moves that have begun by a time.
    fn player_at(&self, at: Ns) -> Result<Player<'a>, String> {
        self.player_of(self.begun(at))
    }

    fn player_of(&self, count: usize) -> Result<Player<'a>, String> {
        Player::play(self.entry, self.scenario.clone(), &self.moves[..count], count.saturating_sub(1))
            .map_err(|it| it.why)
    }

    /// Plays the moves after the first `unchanged`, and stops before one that does not apply. Fails if that one is
    /// among the first `required`.
    fn play(mut self, unchanged: usize, required: usize) -> Result<Edit, String> {
        let mut obstacle = None;
        loop {
            match Player::play(
                self.entry,
                self.scenario.clone(),
                &self.moves,
                unchanged.min(self.moves.len()),
            ) {
                Ok(player) => return Ok(Edit { scenario: player.scenario(), opening: None, obstacle }),
                Err(Stuck { place: Some(place), why }) if place >= required => {
                    let line = self.language().line(&self.moves[place]);
                    obstacle = Some(format!("move {}, “{line}”, does not apply: {why}", place + 1));
                    self.moves.truncate(place);
                }
                Err(stuck) => return Err(stuck.why),
            }
        }
    }

    /// Adds a move at `now`. It replaces any moves that begin later.
    fn add(mut self, deed: Deed, now: Key) -> Result<Edit, String> {
        let place = self.begun(now.at);
        let start = if self.is_within_move(now) { self.start_within(&deed, now)? } else { Start::Afterwards };

        let later = self.moves.split_off(place);
        let replaced = later.iter().find(|it| !matches!(it.deed, Deed::Wait(_)));
        let obstacle =
            replaced.map(|it| format!("your move replaces those from “{}” on", self.language().line(it)));
        self.moves.push(Move { start, ..Move::of(deed) });

        let entry = self.entry;
        let edit = self.play(place.saturating_sub(1), place + 1)?;
        let demo = Demo::of(&edit.scenario, entry)?;
        Ok(Edit { opening: Some(opening(&demo.player_of(place + 1)?, &demo.played)), obstacle, ..edit })
    }

    /// Chooses the `Start` of a move that is made before the previous move has ended. If the previous move is a wait,
    /// shortens it to end at `now`.
    fn start_within(&mut self, deed: &Deed, now: Key) -> Result<Start, String> {
        let player = self.player_at(now.at)?;
        let place = self.begun(now.at) - 1;
        let passed = now.at.since(self.played[place].at);
        let is_cut_short = matches!(self.moves[place].deed, Deed::Wait(Some(time)) if passed <= time);
        if is_cut_short {
            self.moves[place].deed = Deed::Wait(Some(passed));
        }
        if !under_way(player.session(), now).iter().any(|id| player.flights.contains_key(id)) {
            return Ok(Start::Afterwards);
        }

        let is_rival =
            matches!(deed, Deed::Call { .. } | Deed::Timer { .. }) && now <= opening(&player, &self.played);
        let ended = player.flights.iter().filter(|&(&id, _)| player.end_of(id) <= now.at);
        Ok(match ended.map(|(_, flight)| flight.round).max() {
            Some(round) if !is_rival && !is_cut_short && passed > Ns::ZERO => Start::AfterRound(round),
            _ => Start::Together,
        })
    }

    /// Sets a message's fate, normally as an exception of the move that sent it. If that move is over and the message
    /// is still late, adds a new move that delivers or loses it.
    fn set_fate(mut self, message: MsgId, fate: Fate, now: Key) -> Result<Option<Edit>, String> {
        let present = self.player_at(now.at)?;
        let late = late_messages(present.session(), now);
        let is_own = self.is_within_move(now)
            && present.flights.contains_key(&message)
            && present.session().trace().message(message).is_some_and(|it| it.by_hand);
        if late.contains(&message) && fate != Fate::Late && !is_own {
            return self
                .add(Deed::Late(Messages::only(present.session(), message, &late), fate), now)
                .map(Some);
        }

        let Some(place) = self.except(message, fate)? else { return Ok(None) };
        self.play(place, place + 1).map(Some)
    }

    /// Gives a message its fate in the move that sends it, and returns that move's index.
    fn except(&mut self, message: MsgId, fate: Fate) -> Result<Option<usize>, String> {
        let whole = self.player_at(Ns::NEVER)?;
        let Some(record) = whole.session().trace().message(message) else { return Ok(None) };
        let end = self.played.iter().find(|it| it.end >= record.sent.0).map_or(Ns::NEVER, |it| it.end);
        let player = self.player_at(end)?;
        let Some(open) = player.open.iter().find(|it| it.messages.contains(&message)) else {
            return Ok(None);
        };

        let only = Messages::only(player.session(), message, &open.messages);
        let is_alike = |other: &Messages| {
            !other.to.is_empty() && Messages { to: only.to.clone(), ..other.clone() } == only
        };
        let one = &mut self.moves[open.place];
        one.exceptions.retain_mut(|(other, _)| {
            !is_alike(other) || {
                other.to.retain(|&to| to != record.to);
                !other.to.is_empty()
            }
        });

        if one.fate_of(player.session(), message, open.actor, &open.messages) != fate {
            match one.exceptions.last_mut().filter(|(other, own)| is_alike(other) && *own == fate) {
                Some((other, _)) => {
                    other.to.insert(other.to.partition_point(|&to| to < record.to), record.to)
                }
                None => one.exceptions.push((only, fate)),
            }
        }
        Ok(Some(open.place))
    }

    /// Sets the fate of each of `messages` by an exception in the move that sent it, and then adds `deed` as a new
    /// move.
    fn add_after(
        mut self,
        (messages, fate): (Vec<MsgId>, Fate),
        deed: Deed,
        now: Key,
    ) -> Result<Edit, String> {
        let entry = self.entry;
        let mut obstacle = None;
        for message in messages {
            if let Some(place) = self.except(message, fate)? {
                let edit = self.play(place, place + 1)?;
                obstacle = edit.obstacle.or(obstacle);
                self = Demo::of(&edit.scenario, entry)?;
            }
        }

        let edit = self.add(deed, now)?;
        Ok(Edit { obstacle: edit.obstacle.or(obstacle), ..edit })
    }

    fn crash_and_lose(self, node: NodeId, now: Key) -> Result<Edit, String> {
        let mut messages = under_way(self.player_at(now.at)?.session(), now);
        messages.retain(|id| id.node == node);
        self.add_after((messages, Fate::Lost), Deed::Fault(Action::Crash { node }), now)
    }

    /// The messages in flight that become late when a call or a timer interrupts a move. The new move thus overtakes
    /// them, as a rival proposer does.
    fn overtaken(&self, deed: &Deed, now: Key) -> Result<Vec<MsgId>, String> {
        if !matches!(deed, Deed::Call { .. } | Deed::Timer { .. })
            || !self.is_within_move(now)
            || self.clone().start_within(deed, now)? == Start::Together
        {
            return Ok(Vec::new());
        }

        let player = self.player_at(now.at)?;
        let session = player.session();
        let mut messages = under_way(session, now);
        messages.retain(|&id| {
            session.message(id).is_some_and(|it| !it.routine)
                && session.trace().message(id).is_some_and(|it| !it.to.is_client())
        });
        Ok(messages)
    }

    fn toggle_reach(mut self, server: NodeId, now: Key) -> Result<Option<Edit>, String> {
        let player = self.player_at(now.at)?;
        let all = reachable(&player, &self.played, now);
        let Some(&OpenMove { place, .. }) = player.open.last().filter(|_| all.contains(&server)) else {
            return Ok(None);
        };

        let reach = &mut self.moves[place].reach;
        let hears = |&node: &NodeId| reach.as_ref().is_none_or(|it| it.contains(&node)) != (node == server);
        *reach = Some(all.iter().copied().filter(hears).collect()).filter(|servers| *servers != all);
        self.play(place, place + 1).map(Some)
    }

    fn wait(mut self) -> Result<Option<Edit>, String> {
        let Some(time) = self.player_at(Ns::NEVER)?.time_to_news(&self.moves)? else { return Ok(None) };
        let place = self.moves.len();
        self.moves.push(Move::of(Deed::Wait(Some(time))));
        self.play(place, place + 1).map(Some)
    }

    fn take_back(mut self, id: EntryId) -> Result<Option<Edit>, String> {
        let place = self.played.iter().position(|it| it.entries.contains(&id));
        let Some((place, entry)) = place.zip(self.scenario.script.iter().find(|it| it.id == id)) else {
            return Ok(None);
        };

        match entry.action {
            Action::Drop { message } | Action::Hold { message } if entry.at != self.played[place].at => {
                self.set_fate(message, Fate::Arrives, Key::START)
            }
            Action::Suppress { .. } => Err("a client retries only if you let it time out".to_owned()),
            _ => {
                self.remove(place);
                self.play(place, 0).map(Some)
            }
        }
    }

    /// Removes a move. The next move inherits its `Start` if the next move started `Together`, or if the removed one
    /// started `Afterwards`.
    fn remove(&mut self, place: usize) {
        let removed = self.moves.remove(place);
        if let Some(next) = self.moves.get_mut(place)
            && (next.start == Start::Together || removed.start == Start::Afterwards)
        {
            next.start = removed.start;
        }
    }
}

/// The first moment by which the latest move, and those that overlap it, have all sent their first messages. For a
/// client's call at a server, the server's messages count, not the request.
fn opening(player: &Player<'_>, played: &[PlayedMove]) -> Key {
    let of_move = |open: &OpenMove| match open.messages.first() {
        Some(&request) if request.node.is_client() && open.actor.is_some_and(|it| !it.is_client()) => {
            player.end_of(request)
        }
        _ => played[open.place].at,
    };
    Key::end_of(player.open.iter().map(of_move).max().unwrap_or_default())
}

fn reachable(player: &Player<'_>, played: &[PlayedMove], now: Key) -> Vec<NodeId> {
    let trace = player.session().trace();
    let Some(actor) = player.open.last().and_then(|it| it.actor).filter(|_| now <= opening(player, played))
    else {
        return Vec::new();
    };
    trace
        .nodes()
        .iter()
        .filter(|&node| !node.is_client() && node != actor && trace.status(node, now).is_some())
        .collect()
}
