//! The context that the simulator passes to a handler.

use std::fmt;

use super::any::{push, shared};
use super::any_ctx::AnyCtx;
use crate::ids::OpId;
use crate::protocol::numbers::Served;
use crate::scenario::Latency;
use crate::{LocalNs, NodeId, Ns, Protocol};

/// A handler's access to its clocks, disk, timers, random numbers and the network.
pub struct Ctx<'a, P: Protocol> {
    pub(crate) any: &'a mut AnyCtx,
    pub(crate) stable: &'a mut P::Stable,
}

impl<P: Protocol> fmt::Debug for Ctx<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Ctx").field("setting", &self.any.setting).field("stable", &self.stable).finish()
    }
}

impl<P: Protocol> Ctx<'_, P> {
    pub fn me(&self) -> NodeId {
        self.any.setting.me
    }

    /// Whether this is the boot with which the run begins, rather than a restart. A real node cannot tell after it has
    /// lost its disk, so use this only to set up a [given state](crate::protocol::given).
    pub fn is_first_step(&self) -> bool {
        self.any.setting.activation == 1
    }

    pub fn server_count(&self) -> usize {
        usize::from(self.any.setting.nodes.servers)
    }

    /// All servers, this one included if it is one.
    pub fn servers(&self) -> impl Iterator<Item = NodeId> + use<P> {
        self.any.servers()
    }

    /// All servers but this one.
    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<P> {
        self.any.peers()
    }

    /// The local wall clock, with its offset, steps, slews and drift.
    pub fn now(&self) -> LocalNs {
        self.any.read_clock().wall
    }

    /// The local monotonic clock, on which timers run. Drifts but never steps, and is not comparable between nodes.
    pub fn monotonic(&self) -> Ns {
        self.any.setting.clock.monotonic
    }

    /// Returns `(now - uncertainty, now + uncertainty)`, like TrueTime's `TT.now()`. The interval contains true time if
    /// the clock's error bound is correct.
    pub fn interval(&self) -> (LocalNs, LocalNs) {
        self.any.read_clock().interval()
    }

    /// The contents of the disk, including this activation's writes.
    pub fn stable(&self) -> &P::Stable {
        self.stable
    }

    /// Writes to disk, durably, before any later effect.
    #[inline(always)]
    pub fn persist(&mut self, write: impl FnOnce(&mut P::Stable)) {
        self.any.begin_write(&*self.stable);
        write(self.stable);
        self.any.end_write(&*self.stable);
    }

    /// Sends a message, which the network may lose, delay, duplicate or reorder.
    pub fn send(&mut self, to: NodeId, msg: P::Msg) {
        if let Some(messages) = self.any.send(to) {
            push(messages, msg);
        }
    }

    /// Sets a timer to fire after a span of local time drawn evenly from `[min, max]`, at least a nanosecond.
    /// A timer of the same value that is already set is replaced.
    pub fn set_timer(&mut self, timer: P::Timer, min: Ns, max: Ns) {
        if let Some(timers) = self.any.set_timer(min, max) {
            push(timers, timer);
        }
    }

    /// Like [`Ctx::set_timer`], with a fixed delay in local time.
    pub fn set_timer_after(&mut self, timer: P::Timer, delay: Ns) {
        self.set_timer(timer, delay, delay);
    }

    /// Cancels the timer of this value, if it is set.
    pub fn cancel(&mut self, timer: P::Timer) {
        if let Some(timers) = self.any.cancel() {
            push(timers, timer);
        }
    }

    /// Returns a random number below `bound`. A protocol must take all its randomness from `Ctx`.
    pub fn pick(&mut self, bound: u64) -> u64 {
        self.any.pick(bound)
    }

    /// Returns true with a probability of `ppm` in a million.
    pub fn happens(&mut self, ppm: u32) -> bool {
        self.any.happens(ppm)
    }

    /// Draws a duration of at least a nanosecond. In the explorer, returns the distribution's typical value.
    pub fn sample(&mut self, distribution: &Latency) -> Ns {
        self.any.sample(distribution)
    }

    /// Reports a finished request for measurements and tracing. Has no effect on the run.
    pub fn served(&mut self, served: Served) {
        if let Some(all) = &mut self.any.served {
            all.push(served);
        }
    }

    /// Reports that an earlier release of Lightcone computed a wrong state or answer in this step. A run's hash covers
    /// neither states nor answers, so without this call a run saved by that release would seem unchanged. Has no effect
    /// on the run or its hash.
    pub fn mark_revised(&mut self) {
        self.any.is_revised = true;
    }

    /// Completes a client's operation (clients only).
    pub fn reply(&mut self, op: OpId, ret: P::Ret) {
        self.any.reply(op, shared(ret));
    }

    /// Whether this step is being replayed to explain it to a reader. Only then are rules, checks and notes recorded.
    /// The step's effects must not depend on this.
    pub fn is_inspected(&self) -> bool {
        self.any.wants_notes()
    }
}
