//! Runs one step of one node outside a run, for the explorer.
//!
//! There are two differences from a run. Random picks come from [`Answers`], so that the explorer can enumerate them.
//! Timer durations are not drawn: any timer that is set may fire next. If clocks tick ([`Local::ticks`]), a timer may
//! fire at any time after its minimum duration on the node's clock.
//!
//! A [`Local`] omits event, message and timer numbers, which do not affect future behaviour.

use std::fmt;
use std::hash::{Hash, Hasher};

use crate::ids::OpId;
use crate::protocol::any::cast;
use crate::protocol::any_ctx::{AnyCtx, Setting};
use crate::protocol::{Effect, EffectOf};
use crate::{Ctx, Event, NodeId, Nodes, Ns, Protocol};

/// Predetermined results for a protocol's random picks. Further picks return 0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Answers {
    given: Vec<u64>,
    /// The exclusive upper bound of each pick so far.
    bounds: Vec<u64>,
}

impl Answers {
    pub(crate) fn next(&mut self, bound: u64) -> u64 {
        let index = self.bounds.len();
        self.bounds.push(bound.max(1));
        if index == self.given.len() {
            self.given.push(0);
        }
        self.given[index]
    }

    pub fn given(&self) -> &[u64] {
        &self.given
    }

    /// Returns these answers, rewound to the first pick.
    pub fn again(&self) -> Answers {
        Answers { given: self.given.clone(), bounds: Vec::new() }
    }

    /// The next combination of answers in lexicographic order; `None` after the last.
    pub fn following(&self) -> Option<Answers> {
        let asked = self.bounds.len();
        let index = (0..asked).rev().find(|&index| self.given[index] + 1 < self.bounds[index])?;
        let mut given = self.given[..=index].to_vec();
        given[index] += 1;
        Some(Answers { given, bounds: Vec::new() })
    }
}

/// The parts of a node that determine its future behaviour.
pub struct Local<P: Protocol> {
    /// Volatile state; `None` while the node is down.
    pub state: Option<P::State>,
    pub stable: P::Stable,
    /// The timers that are set. Their order is irrelevant.
    pub timers: Vec<P::Timer>,
    /// The earliest firing time of each timer, or zero once it may fire. Empty unless clocks tick or the network is
    /// synchronous.
    due: Vec<Ns>,
    /// The value of both the wall clock and the monotonic clock.
    pub clock: Ns,
    /// The length of one tick; `None`: clocks stand still, and timers may fire at any time.
    pub ticks: Option<Ns>,
    /// Whether the network is synchronous. Ticks then leave the clock unchanged, and any timer may fire after one tick.
    pub is_synchronous: bool,
    /// Whether the node has yet to boot for the first time.
    is_new: bool,
}

impl<P: Protocol> Local<P> {
    pub fn new(protocol: &P, me: NodeId) -> Local<P> {
        Local { is_new: true, ..Local::with(None, protocol.disk(me)) }
    }

    /// Builds a `Local` from a node's state and disk in a run, with no timers and the clock at zero.
    pub(crate) fn observed(state: Option<&P::State>, stable: &P::Stable) -> Local<P> {
        Local::with(state.cloned(), stable.clone())
    }

    fn with(state: Option<P::State>, stable: P::Stable) -> Local<P> {
        let (timers, due) = (Vec::new(), Vec::new());
        Local {
            state,
            stable,
            timers,
            due,
            clock: Ns::ZERO,
            ticks: None,
            is_synchronous: false,
            is_new: false,
        }
    }

    /// Advances time by one tick, and marks the timers that become due.
    pub fn tick(&mut self) {
        if !self.is_synchronous {
            self.clock = self.clock + self.ticks.unwrap_or_default();
        }
        let now = if self.is_synchronous { Ns::NEVER } else { self.clock };
        mark_due(&mut self.due, now);
    }

    /// Whether an active timer may fire, meaning that its minimum duration, in whole ticks, has elapsed on the node's
    /// clock.
    pub fn may_fire(&self, timer: &P::Timer) -> bool {
        self.due_of(timer) == Ns::ZERO
    }

    fn due_of(&self, timer: &P::Timer) -> Ns {
        due_at(&self.due, index_of(&self.timers, timer))
    }

    fn set(&mut self, timer: &P::Timer, after: Ns) {
        self.unset(timer);
        self.timers.push(timer.clone());
        push_due(&mut self.due, after, self.clock, self.ticks, self.is_synchronous);
    }

    fn unset(&mut self, timer: &P::Timer) {
        if let Some(index) = index_of(&self.timers, timer) {
            self.timers.remove(index);
            remove_due(&mut self.due, index);
        }
    }

    pub fn crash(&mut self) {
        self.state = None;
        self.timers.clear();
        self.due.clear();
    }
}

fn index_of<T: PartialEq>(timers: &[T], timer: &T) -> Option<usize> {
    let mut index = 0;
    while index < timers.len() {
        if timers[index] == *timer {
            return Some(index);
        }
        index += 1;
    }
    None
}

// The helpers below are not generic, so they are compiled once.

/// Zeroes expired deadlines, so that states do not differ by how long a timer has been due.
fn mark_due(due: &mut [Ns], now: Ns) {
    due.iter_mut().filter(|due| **due <= now).for_each(|due| *due = Ns::ZERO);
}

fn push_due(due: &mut Vec<Ns>, after: Ns, clock: Ns, ticks: Option<Ns>, is_synchronous: bool) {
    if is_synchronous {
        due.push(Ns(1));
    } else if let Some(unit) = ticks {
        let units = after.0 / unit.0.max(1);
        due.push(if units == 0 { Ns::ZERO } else { clock + Ns(units * unit.0) });
    }
}

fn remove_due(due: &mut Vec<Ns>, index: usize) {
    if index < due.len() {
        due.remove(index);
    }
}

fn due_at(due: &[Ns], index: Option<usize>) -> Ns {
    index.and_then(|index| due.get(index).copied()).unwrap_or_default()
}

// Written by hand, because derives would require the same traits of `P`.
impl<P: Protocol> Clone for Local<P> {
    fn clone(&self) -> Local<P> {
        Local {
            state: self.state.clone(),
            stable: self.stable.clone(),
            timers: self.timers.clone(),
            due: self.due.clone(),
            clock: self.clock,
            ticks: self.ticks,
            is_synchronous: self.is_synchronous,
            is_new: self.is_new,
        }
    }
}

impl<P: Protocol> PartialEq for Local<P> {
    fn eq(&self, other: &Local<P>) -> bool {
        if self.clock != other.clock || self.timers.len() != other.timers.len() {
            return false;
        }
        for timer in &self.timers {
            let index = index_of(&other.timers, timer);
            if index.is_none() || self.due_of(timer) != due_at(&other.due, index) {
                return false;
            }
        }
        self.state == other.state && self.stable == other.stable && self.is_new == other.is_new
    }
}

impl<P: Protocol> Eq for Local<P> {}

/// Hashes a single timer. The timers' hashes are summed, so that their order does not matter.
struct Sum(u64);

impl Hasher for Sum {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            self.0 = (self.0 ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3).rotate_left(29);
        }
    }
}

impl<P: Protocol> Hash for Local<P> {
    fn hash<H: Hasher>(&self, to: &mut H) {
        self.state.hash(to);
        self.stable.hash(to);
        self.clock.hash(to);
        let mut timers = 0_u64;
        for timer in &self.timers {
            let mut sum = Sum(0xcbf2_9ce4_8422_2325);
            timer.hash(&mut sum);
            if self.ticks.is_some() || self.is_synchronous {
                self.due_of(timer).hash(&mut sum);
            }
            timers = timers.wrapping_add(sum.0);
        }
        timers.hash(to);
    }
}

impl<P: Protocol> fmt::Debug for Local<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Local { state, stable, timers, due, clock, .. } = self;
        write!(f, "{state:?}, on disk {stable:?}, timers {timers:?} due {due:?}, clock {clock:?}")
    }
}

#[derive(Debug)]
pub enum Trigger<'a, P: Protocol> {
    Boot,
    Message { from: NodeId, msg: &'a P::Msg },
    Timer(&'a P::Timer),
    Op { id: OpId, op: &'a P::Op },
}

#[derive(Debug)]
pub struct StepResult<P: Protocol> {
    pub effects: Vec<EffectOf<P>>,
    pub answers: Answers,
    /// The number of effects that the step would have had without a crash.
    pub effects_in_all: u32,
}

/// Runs one step of a node. With `crash_after`, the node crashes after that many effects. A node that is down boots,
/// whatever the trigger.
pub fn step<P: Protocol>(
    protocol: &P,
    nodes: Nodes,
    me: NodeId,
    local: &mut Local<P>,
    trigger: Trigger<'_, P>,
    answers: Answers,
    crash_after: Option<u32>,
) -> StepResult<P> {
    let activation = u32::from(std::mem::take(&mut local.is_new));
    let mut any =
        AnyCtx::of::<P>(Setting { crash_after, activation, ..Setting::alone(me, nodes, local.clock) });
    any.answer_with(answers);
    let event = match trigger {
        Trigger::Boot => None,
        Trigger::Message { from, msg } => Some(Event::Message { from, msg }),
        Trigger::Timer(timer) => {
            local.unset(timer);
            Some(Event::Timer(timer.clone()))
        }
        Trigger::Op { id, op } => Some(Event::Op { id, op: op.clone(), at: None }),
    };
    let mut ctx = Ctx { any: &mut any, stable: &mut local.stable };
    match (&mut local.state, event) {
        (Some(state), Some(event)) => protocol.on(state, event, &mut ctx),
        (state, _) => *state = Some(protocol.boot(&mut ctx)),
    }
    if let Some(disk) = &any.disk_at_crash {
        local.stable = cast::<P::Stable>(&**disk).clone();
    }
    let mut effects = Vec::with_capacity(any.effects.len());
    for effect in &any.effects {
        let effect = any.typed::<P>(effect);
        match &effect {
            Effect::SetTimer { timer, after } => local.set(timer, *after),
            Effect::Cancel(timer) => local.unset(timer),
            _ => {}
        }
        effects.push(effect);
    }
    if crash_after.is_some() {
        local.crash();
    }
    StepResult { effects, answers: any.take_answers(), effects_in_all: any.effect_count }
}
