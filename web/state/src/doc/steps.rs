//! Stepping and playback, which extend the run when the playhead reaches its end.

use std::rc::Rc;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::monitor::Violation;
use lightcone_sim::order::Key;
use lightcone_sim::session::{Pending, PendingItem};
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Ns, Scenario};

use crate::doc::beats::Press;
use crate::doc::{Intervention, OpenDocument};
use crate::run::Run;
use crate::{gesture, words};

/// The amount by which a run is extended at a time.
const RUN_EXTENSION: Ns = Ns::s(5);
/// The maximum time that a step looks ahead for the next event.
const MAX_LOOKAHEAD: Ns = Ns::s(60);

const ONLY_ROUTINE: &str = "Only routine messages follow. Change the run, or open All messages.";
const RUN_END_NOTICE: &str = "The run ends here. Press Play to extend it.";

/// How the playhead moves.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Playback {
    pub playing: bool,
    /// The moment at which playback stops, such as the answer to a question.
    pub stop: Option<Key>,
    /// Counts playhead jumps, so that even a jump to the current position scrolls it into view.
    pub gone: u32,
    /// Whether the last action dragged the playhead.
    pub is_dragged: bool,
    /// Whether the last action was *One message*, or went to the next event, as an embed's step does.
    pub is_stepped: bool,
    /// Whether the view asks for the story, in which steps skip routine messages.
    pub wants_story: bool,
    /// The presses of *Next* since the last edit, for *Back* to undo.
    pub(super) presses: Vec<Press>,
    /// Whether the caption has said "Your move" since the last move, so that *Next* may let time pass.
    pub(super) has_offered_turn: bool,
}

impl OpenDocument {
    /// Extends the run to at least `until`. Returns `false` if it is a recording or a run of moves, or would become invalid.
    pub(super) fn reach(&mut self, until: Ns) -> bool {
        if until > self.scenario.until {
            if !self.editing().can_extend() {
                return false;
            }
            let longer = Scenario { until, ..(*self.scenario).clone() };
            if lightcone_sim::validate::check(&longer).is_err() {
                return false;
            }
            self.scenario = Rc::new(longer);
        }
        if until > self.run.wanted() {
            self.run = self.run.until(until);
        }
        true
    }

    pub(super) fn step(&mut self) {
        self.playback.playing = false;
        if let Some(next) = self.step_in(&self.run, self.now) {
            if next.at > self.scenario.until {
                self.reach(next.at);
            }
            return self.arrive(next);
        }
        if let Some(intervention) = self.waiting() {
            return self.act(intervention);
        }
        if !self.run.is_done() {
            return self.step_past_end();
        }
        (self.editing().step_beyond)(self);
    }

    pub(super) fn step_in_longer_run(&mut self) {
        let far = self.now.at + MAX_LOOKAHEAD;
        while self.run.is_done() && self.run.wanted() < far {
            // The run has later events, but the story skips them as routine. Heartbeats never end, so give up before
            // `MAX_LOOKAHEAD`.
            if self.last_moment().is_some_and(|last| last > self.now.at + RUN_EXTENSION) {
                return self.notify(ONLY_ROUTINE);
            }
            if !self.reach(self.run.wanted() + RUN_EXTENSION) {
                break;
            }
            if let Some(next) = self.step_in(&self.run, self.now) {
                return self.arrive(next);
            }
        }
        self.notify("Nothing more happens by itself.");
    }

    /// Applies `find` to a slightly longer copy of the run, without extending the run itself.
    pub(super) fn beyond(&self, find: impl FnOnce(&Run) -> Option<Key>) -> Option<Key> {
        if !self.editing().can_extend() || !self.run.is_done() {
            return None;
        }
        let until = self.scenario.until.max(self.now.at) + RUN_EXTENSION;
        let longer = Run::start(&Scenario { until, ..(*self.scenario).clone() }, self.run.clock()).ok()?;
        find(&longer)
    }

    /// While all messages are held, returns the intervention that triggers the first deliverable message or timer.
    fn waiting(&self) -> Option<Intervention> {
        let session = self.run.session();
        if !gesture::holds_all(&*session, self.now) {
            return None;
        }
        let pending = gesture::pending(&*session, self.now);
        let can_happen = |pending: &&Pending| match pending.what {
            PendingItem::Message { id, .. } => !pending.doomed && !gesture::is_cut(&*session, id, self.now),
            PendingItem::Timer(_) => true,
        };
        pending.iter().find(can_happen).map(|first| match first.what {
            PendingItem::Message { id, .. } => Intervention::Deliver(id),
            PendingItem::Timer(id) => Intervention::Fire(id),
        })
    }

    pub(super) fn arrive(&mut self, now: Key) {
        let before = self.now;
        self.now = now;
        let description = self.sentence_at(now);
        let broke = self.broke_since(before).unwrap_or_default();
        self.say(format!("{description} {broke}").trim_end().to_owned());
    }

    /// Describes the first invariant violation between `before` and the playhead.
    fn broke_since(&self, before: Key) -> Option<String> {
        let session = self.run.session();
        let trace = session.trace();
        let key = |violation: &Violation| trace.event(violation.event).map(|event| event.key);
        let is_new =
            |violation: &&Violation| key(violation).is_some_and(|key| before < key && key <= self.now);
        trace.violations().iter().find(is_new).map(words::violation)
    }

    /// The messages that stop being in flight between `before` and the playhead: those received by the last event, and
    /// those that are lost.
    pub fn travellers(&self, before: Key) -> Vec<MsgId> {
        const SEARCHED: usize = 64;
        let session = self.run.session();
        let trace = session.trace();
        let past = &trace.order()[..trace.count_until(self.now)];

        let is_lost = |id, at: Key| {
            trace.message(id).is_some_and(|it| {
                !matches!(it.fate_at(at.instant()), FateKind::InFlight | FateKind::Delivered)
            })
        };
        let sent = past
            .iter()
            .rev()
            .take(SEARCHED)
            .flat_map(|&id| trace.sends(id).map(move |seq| MsgId::new(id.node, seq)));
        let lost = sent.filter(|&id| is_lost(id, self.now) && !is_lost(id, before));

        let last = past.last().filter(|_| trace.count_until(before) < past.len());
        last.into_iter().flat_map(|&id| trace.received_at(id)).chain(lost).take(SEARCHED).collect()
    }

    /// The messages that the playhead's event sends, if it receives one of `messages`.
    pub fn replies_to(&self, messages: &[MsgId]) -> Vec<MsgId> {
        let session = self.run.session();
        let trace = session.trace();
        let receipt = self.receipt_of(messages).into_iter();
        let sent = receipt.flat_map(|id| trace.sends(id).map(move |seq| MsgId::new(id.node, seq)));
        sent.filter(|id| !messages.contains(id)).collect()
    }

    /// The last event, if it receives one of `messages`.
    pub fn receipt_of(&self, messages: &[MsgId]) -> Option<EventId> {
        let session = self.run.session();
        self.last_event().filter(|&id| session.trace().received_at(id).any(|it| messages.contains(&it)))
    }

    pub(super) fn step_back(&mut self) {
        self.playback.playing = false;
        match self.previous_step() {
            Some(now) => self.arrive(now),
            None => self.now = Key::START,
        }
    }

    /// The moment of the last event, if the run has been computed to its end.
    pub(super) fn last_moment(&self) -> Option<Ns> {
        let session = self.run.session();
        let trace = session.trace();
        let last = trace.last_event(Key::end_of(self.scenario.until)).and_then(|id| trace.event(id));
        self.run.is_done().then(|| last.map_or(Ns::ZERO, |last| last.at()))
    }

    /// Explains why the run cannot continue, if it is a recording or a run of moves, or all messages are held.
    fn standstill(&self) -> Option<&'static str> {
        let is_held = || gesture::holds_all(&*self.run.session(), self.now);
        self.editing().standstill.or_else(|| is_held().then_some("Everything waits for you."))
    }

    /// Starts playback. At the end of the run, extends it if more events follow soon.
    pub(super) fn play(&mut self) {
        self.playback.playing = true;
        let has_steps = || {
            !self.is_story() || self.steps_ahead().next().is_some_and(|next| next.at <= self.scenario.until)
        };
        if self.last_moment().is_none_or(|end| self.now.at < end && has_steps()) {
            return;
        }
        if (self.editing().let_time_pass)(self) {
            self.playback.playing = true;
        } else if self.beyond(|run| self.step_in(run, self.now)).is_some() {
            self.reach(self.scenario.until.max(self.now.at) + RUN_EXTENSION);
        } else {
            self.playback.playing = false;
            match self.standstill() {
                None if self.is_story() && self.run.session().trace().step(self.now).is_some() => {
                    self.notify(ONLY_ROUTINE)
                }
                reason => self.say(reason.unwrap_or("Nothing more happens by itself.")),
            }
        }
    }

    /// Plays up to `stop`, or jumps there if `is_still` (the user prefers reduced motion).
    pub fn play_to(&mut self, stop: Key, is_still: bool) {
        let stop = stop.min(Key::end_of(self.scenario.until));
        self.playback.playing = !is_still && stop > self.now;
        self.playback.stop = self.playback.playing.then_some(stop);
        if !self.playback.playing {
            self.now = stop;
        }
    }

    pub(super) fn tick(&mut self, passed: Ns) {
        // At the usual speed, a sketch's unit of time takes half a second.
        let passed = if self.run.session().trace().is_sketch() { Ns(passed.0 / 5) } else { passed };
        let mut at = self.now.at + passed;
        if let Some(stop) = self.playback.stop {
            self.now = Key::end_of(at).min(stop);
            if self.now == stop {
                self.finish_at(stop);
            }
            return;
        }
        if let Some(end) = self.last_moment().filter(|&end| at >= end) {
            at = end;
            self.playback.playing = false;
            self.say(self.standstill().unwrap_or(RUN_END_NOTICE));
        }
        if !self.run.is_done() {
            let drawn_to = self.run.drawn_to();
            if at > drawn_to && !self.run.is_going_on() {
                self.playback.playing = false;
                self.say("The run is computed up to here.");
            }
            at = at.min(if self.run.hides(at) { self.run.reached() } else { drawn_to });
        }
        let before = self.now;
        self.now = Key::end_of(at.max(self.now.at)).max(self.now);
        self.pause_at_violation(before);
    }

    /// Advances the playback of a story by at most `steps` steps.
    pub(super) fn advance(&mut self, steps: usize) {
        let before = self.now;
        let end = self.playback.stop.unwrap_or(Key::end_of(self.scenario.until));
        let next = self.steps_ahead().take(steps).take_while(|&step| step <= end).last();

        match (next.or(self.playback.stop), self.playback.stop) {
            (Some(next), Some(stop)) if next == stop => self.finish_at(stop),
            (Some(next), _) => {
                self.now = next;
                self.pause_at_violation(before);
            }
            (None, _) if self.run.is_going_on() => {}
            (None, _) => {
                self.playback.playing = false;
                self.say(self.standstill().unwrap_or(RUN_END_NOTICE));
            }
        }
    }

    pub(super) fn finish_at(&mut self, stop: Key) {
        self.playback.playing = false;
        self.arrive(stop);
    }

    fn pause_at_violation(&mut self, before: Key) {
        // A demo goes on to its stop, where the note explains the violation.
        let is_told = self.demo_stops().iter().any(|stop| Some(stop.at) == self.playback.stop);
        if let Some(broke) = self.broke_since(before).filter(|_| !is_told) {
            self.playback.playing = false;
            self.say(broke);
        }
    }

    pub(super) fn restart(&mut self) {
        self.now = crate::link::first_moment(&self.run);
        self.playback.playing = !self.presenting.quiz;
    }
}
