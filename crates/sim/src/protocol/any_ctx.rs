//! The non-generic part of [`Ctx`](crate::Ctx), compiled once for all protocols.

use std::any::Any;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::any::{Column, Text, Value, cast, column};
use super::headline::Declared;
use super::{Effect, EffectOf};
use crate::chance::Chance;
use crate::clock::Reading;
use crate::exploration::single_step::Answers;
use crate::ids::OpId;
use crate::protocol::numbers::Served;
use crate::rules::Mark;
use crate::scenario::Latency;
use crate::{NodeId, Nodes, Ns, Protocol};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Setting {
    pub me: NodeId,
    pub nodes: Nodes,
    pub chance: Chance,
    pub clock: Reading,
    /// The activation's number at this node.
    pub activation: u32,
    /// The number of effects after which the node crashes. Later effects are discarded.
    pub crash_after: Option<u32>,
    /// Whether writes take time, so that the step must stop at the next one.
    pub is_disk_slow: bool,
    pub detail: Detail,
}

impl Setting {
    /// A setting for a step outside any run, with both clocks at `clock`.
    pub fn alone(me: NodeId, nodes: Nodes, clock: Ns) -> Setting {
        let wall = i64::try_from(clock.0).unwrap_or(i64::MAX);
        Setting {
            me,
            nodes,
            chance: Chance::new(0),
            clock: Reading { wall, monotonic: clock, uncertainty: Ns::ZERO },
            activation: 0,
            crash_after: None,
            is_disk_slow: false,
            detail: Detail::Effects,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Detail {
    /// Computes only the node's state and disk. That is enough for a replay, because the effects are already in the
    /// trace.
    State,
    Effects,
    /// Records the effects, and also the notes in which the handler explains its decisions.
    Notes,
}

/// An effect whose message or timer is an index into the activation's columns.
pub(crate) type AnyEffect = Effect<usize, usize, Arc<dyn Text>>;

/// The inputs and effects of an activation. Reused between activations to save allocations.
pub(crate) struct AnyCtx {
    pub setting: Setting,
    /// The explorer's predetermined picks; `None`: picks are random.
    answers: Option<Answers>,
    picks: u32,
    /// The number of effects requested, including those after a crash.
    pub effect_count: u32,
    pub effects: Vec<AnyEffect>,
    pub messages: Box<dyn Column>,
    pub message_count: usize,
    /// The timers that were set or cancelled.
    pub timers: Box<dyn Column>,
    timer_count: usize,
    /// The disk as it was when the node crashed inside this activation.
    pub disk_at_crash: Option<Box<dyn Value>>,
    /// A copy of the disk after each write so far. `Some` only in the context of a layer's inner protocol.
    pub disks: Option<Vec<Box<dyn Value>>>,
    /// The requests that the handler has finished; `None` if they are not being collected.
    pub served: Option<Vec<Served>>,
    /// The lines of pseudocode that the handler has run. Empty unless notes are wanted.
    pub marks: Vec<Mark>,
    /// The bookkeeping notes, which are shown after the step's other notes.
    pub bookkeeping: Vec<String>,
    /// `None` if headlines are not being collected.
    pub headlines: Option<Vec<Declared>>,
    /// Whether the handler has read its wall clock. Set only while notes are recorded. Atomic, because `read_clock`
    /// takes `&self`.
    pub has_read_clock: AtomicBool,
    /// Whether the handler has called `Ctx::mark_revised`.
    pub is_revised: bool,
    #[cfg(feature = "planted")]
    pub skips: Vec<crate::skipped::Skip>,
}

/// The lengths of a step's lists of effects, marks and headlines just before the handler reports a fact. `end_fact`
/// uses them to find the items that the fact added.
#[derive(Clone, Copy)]
pub(crate) struct FactStart {
    effects: usize,
    marks: usize,
    headlines: usize,
}

impl AnyCtx {
    pub fn new(setting: Setting, messages: Box<dyn Column>, timers: Box<dyn Column>) -> AnyCtx {
        AnyCtx {
            setting,
            answers: None,
            picks: 0,
            effect_count: 0,
            effects: Vec::new(),
            messages,
            message_count: 0,
            timers,
            timer_count: 0,
            disk_at_crash: None,
            disks: None,
            served: None,
            marks: Vec::new(),
            bookkeeping: Vec::new(),
            headlines: None,
            has_read_clock: AtomicBool::new(false),
            is_revised: false,
            #[cfg(feature = "planted")]
            skips: Vec::new(),
        }
    }

    pub fn of<P: Protocol>(setting: Setting) -> AnyCtx {
        AnyCtx::new(setting, column::<P::Msg>(), column::<P::Timer>())
    }

    pub fn answer_with(&mut self, answers: Answers) {
        self.answers = Some(answers.again());
    }

    pub fn take_answers(&mut self) -> Answers {
        self.answers.take().unwrap_or_default()
    }

    #[inline]
    pub fn clear(&mut self) {
        #[cfg(feature = "planted")]
        crate::skipped::take_from(self);
        (self.picks, self.effect_count) = (0, 0);
        self.is_revised = false;
        self.effects.clear();
        self.headlines.iter_mut().for_each(Vec::clear);
        self.served.iter_mut().for_each(Vec::clear);
        if std::mem::take(&mut self.message_count) > 0 {
            self.messages.clear();
        }
        if std::mem::take(&mut self.timer_count) > 0 {
            self.timers.clear();
        }
    }

    /// Prepares the context of a layer's inner protocol. The inner context continues this one's random picks, and
    /// records its effects for the layer to carry out.
    pub fn enter(&mut self, inner: &mut AnyCtx) {
        inner.setting.crash_after = None;
        inner.headlines = self.headlines.as_ref().map(|_| Vec::new());
        inner.served = self.served.as_ref().map(|_| Vec::new());
        inner.setting.detail = self.setting.detail.max(Detail::Effects);
        (inner.answers, inner.picks, inner.disks) = (self.answers.take(), self.picks, Some(Vec::new()));
    }

    /// Takes the picks (their count, and the explorer's answers) back from the inner context, to which
    /// [`AnyCtx::enter`] passed them. Also collects its pseudocode marks and served requests.
    pub fn leave(&mut self, inner: &mut AnyCtx) {
        (self.answers, self.picks) = (inner.answers.take(), inner.picks);
        self.bookkeeping.append(&mut inner.bookkeeping);
        self.is_revised |= inner.is_revised;
        *self.has_read_clock.get_mut() |= *inner.has_read_clock.get_mut();

        for headline in inner.headlines.take().into_iter().flatten() {
            self.declare(Declared { effects: self.effect_count + headline.effects, ..headline });
        }
        for mark in inner.marks.drain(..) {
            self.keep(Mark { effects: self.effect_count + mark.effects, ..mark });
        }
        if let (Some(all), Some(inner)) = (&mut self.served, &mut inner.served) {
            all.append(inner);
        }
    }

    pub fn typed<P: Protocol>(&self, effect: &AnyEffect) -> EffectOf<P> {
        let timer = |index: usize| cast::<P::Timer>(self.timers.at(index)).clone();
        match *effect {
            Effect::Persist => Effect::Persist,
            Effect::Send { to, msg } => {
                Effect::Send { to, msg: cast::<P::Msg>(self.messages.at(msg)).clone() }
            }
            Effect::SetTimer { timer: index, after } => Effect::SetTimer { timer: timer(index), after },
            Effect::Cancel(index) => Effect::Cancel(timer(index)),
            Effect::Reply { op, ref ret } => Effect::Reply { op, ret: cast::<P::Ret>(&**ret).clone() },
            Effect::Note(ref note) => Effect::Note(note.clone()),
        }
    }

    pub fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.setting.nodes.servers).map(NodeId::server)
    }

    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let me = self.setting.me;
        self.servers().filter(move |&node| node != me)
    }

    fn is_before_crash(&self) -> bool {
        self.setting.crash_after.is_none_or(|after| self.effect_count < after)
    }

    /// Counts an effect, and returns whether to record it: false after the crash point, or if only the state is wanted.
    fn count_effect(&mut self) -> bool {
        let is_kept = self.setting.detail > Detail::State && self.is_before_crash();
        self.effect_count += 1;
        is_kept
    }

    pub fn begin_write(&mut self, disk: &dyn Value) {
        if !self.is_before_crash() && self.disk_at_crash.is_none() {
            // This write comes after the crash point. The handler still sees it, so save the disk as it was before.
            self.disk_at_crash = Some(disk.copy());
        }
        if self.count_effect() {
            self.effects.push(Effect::Persist);
        }
    }

    pub fn end_write(&mut self, disk: &dyn Value) {
        if let Some(disks) = &mut self.disks {
            disks.push(disk.copy());
        }
    }

    /// Records a send. Returns the column to push the message onto; `None` if the effect is discarded.
    pub fn send(&mut self, to: NodeId) -> Option<&mut dyn Any> {
        if !self.count_effect() {
            return None;
        }
        self.effects.push(Effect::Send { to, msg: self.message_count });
        self.message_count += 1;
        Some(&mut *self.messages)
    }

    /// Records the setting of a timer. Returns the column to push the timer onto; `None` if the effect is discarded.
    pub fn set_timer(&mut self, min: Ns, max: Ns) -> Option<&mut dyn Any> {
        let spread = max.since(min).0;
        let is_drawn = spread > 0 && self.answers.is_none();
        if !self.count_effect() {
            self.picks += u32::from(is_drawn);
            return None;
        }
        let after = Ns(min.0.max(1)) + Ns(if is_drawn { self.pick(spread.saturating_add(1)) } else { 0 });
        self.effects.push(Effect::SetTimer { timer: self.timer_count, after });
        self.timer_count += 1;
        Some(&mut *self.timers)
    }

    /// Records a cancellation. Returns the column to push the timer onto; `None` if the effect is discarded.
    pub fn cancel(&mut self) -> Option<&mut dyn Any> {
        if !self.count_effect() {
            return None;
        }
        self.effects.push(Effect::Cancel(self.timer_count));
        self.timer_count += 1;
        Some(&mut *self.timers)
    }

    pub fn reply(&mut self, op: OpId, ret: Arc<dyn Text>) {
        if self.count_effect() {
            self.effects.push(Effect::Reply { op, ret });
        }
    }

    #[inline]
    pub fn wants_notes(&self) -> bool {
        self.setting.detail == Detail::Notes
    }

    pub fn begin_fact(&self) -> FactStart {
        FactStart {
            effects: self.effects.len(),
            marks: self.marks.len(),
            headlines: self.headlines.as_ref().map_or(0, Vec::len),
        }
    }

    /// Copies the first sentence that a fact reported into the marks and headlines that it reported, as their
    /// explanation.
    pub fn end_fact(&mut self, start: FactStart) {
        let Some(Effect::Note(sentence)) = self.effects.get(start.effects) else { return };
        for mark in &mut self.marks[start.marks..] {
            mark.decision = Some(sentence.clone());
        }

        let headlines = self.headlines.iter_mut().flatten().skip(start.headlines);
        for phrase in headlines.filter_map(|it| it.phrase.as_mut()) {
            phrase.decision.get_or_insert_with(|| sentence.clone());
        }
    }

    #[cold]
    pub fn note(&mut self, note: String) {
        self.effects.push(Effect::Note(note));
    }

    #[cold]
    pub fn note_bookkeeping(&mut self, note: String) {
        self.bookkeeping.push(note.clone());
        self.note(note);
    }

    #[cold]
    pub fn mark(&mut self, label: &str, condition: Option<(String, bool)>, effects: u32) {
        self.keep(Mark { label: label.to_owned(), condition, effects, is_at_stop: false, decision: None });
    }

    /// Records that a line of pseudocode ran, unless a crash or a slow write stops the step before that line.
    fn keep(&mut self, mark: Mark) {
        let stop = self.setting.crash_after.unwrap_or(u32::MAX);
        if mark.effects <= stop {
            self.marks.push(Mark { is_at_stop: mark.effects == stop, ..mark });
        }
    }

    /// Records a headline. If the node crashes in this step, the headline is kept only if at least one effect precedes
    /// it, and all effects that precede it took place.
    pub fn declare(&mut self, headline: Declared) {
        if let Some(all) = &mut self.headlines
            && self.setting.crash_after.is_none_or(|stop| (1..=stop).contains(&headline.effects))
        {
            all.push(headline);
        }
    }

    #[inline]
    pub fn read_clock(&self) -> Reading {
        if self.wants_notes() {
            self.has_read_clock.store(true, Ordering::Relaxed);
        }
        self.setting.clock
    }

    pub fn pick(&mut self, bound: u64) -> u64 {
        if let Some(answers) = &mut self.answers {
            return answers.next(bound);
        }
        self.picks += 1;
        let Setting { me, chance, activation, .. } = self.setting;
        chance.pick(me, activation, self.picks, bound)
    }

    pub fn sample(&mut self, distribution: &Latency) -> Ns {
        if self.answers.is_some() {
            return distribution.usual().max(Ns(1));
        }
        self.picks += 1;
        let Setting { me, chance, activation, .. } = self.setting;
        distribution.sample(chance.of_pick(me, activation, self.picks))
    }

    pub fn happens(&mut self, ppm: u32) -> bool {
        match &mut self.answers {
            Some(_) if ppm == 0 || ppm >= 1_000_000 => ppm > 0,
            Some(answers) => answers.next(2) == 1,
            None => self.pick(1_000_000) < u64::from(ppm),
        }
    }
}
