//! A handler's window on the world.

use std::fmt;

use super::Protocol;
use super::any::{push, shared};
use super::any_ctx::AnyCtx;
use crate::ids::{NodeId, OpId};
use crate::numbers::Served;
use crate::scenario::Latency;
use crate::time::{LocalNs, Ns};

/// Everything that a handler may do and see beside its state.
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
    /// This node.
    pub fn me(&self) -> NodeId {
        self.any.setting.me
    }

    /// How many servers there are.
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
        self.any.setting.clock.wall
    }

    /// The local monotonic clock, on which timers run: how long the machine has run, with its drift. It never steps, and
    /// says nothing to another node.
    pub fn monotonic(&self) -> Ns {
        self.any.setting.clock.monotonic
    }

    /// The earliest and the latest that true time can be, if the bound on the local clock's error is honest: the wall
    /// clock less and plus its uncertainty (TrueTime's `TT.now()`).
    pub fn interval(&self) -> (LocalNs, LocalNs) {
        self.any.setting.clock.interval()
    }

    /// What the disk holds, with all that this activation has persisted.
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

    /// Sends a message. It may be lost, late, twice, or overtaken.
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

    /// A number below `bound`: the only chance that a protocol has.
    pub fn pick(&mut self, bound: u64) -> u64 {
        self.any.pick(bound)
    }

    /// Whether something happens that has a chance of so many in a million.
    pub fn happens(&mut self, ppm: u32) -> bool {
        self.any.happens(ppm)
    }

    /// A span of time from a distribution, at least a nanosecond. The explorer tries only the usual one.
    pub fn sample(&mut self, distribution: &Latency) -> Ns {
        self.any.sample(distribution)
    }

    /// Tells those who measure or trace that this node has finished a request. It has no effect on the run.
    pub fn served(&mut self, served: Served) {
        if let Some(all) = &mut self.any.served {
            all.push(served);
        }
    }

    /// Completes a client's operation (clients only).
    pub fn reply(&mut self, op: OpId, ret: P::Ret) {
        self.any.reply(op, shared(ret));
    }

    /// Says why, in a teacher's words. The closure runs only when someone looks, so it costs a run nothing.
    #[inline(always)]
    pub fn note(&mut self, why: impl FnOnce() -> String) {
        if self.any.wants_notes() {
            self.any.note(why());
        }
    }
}
