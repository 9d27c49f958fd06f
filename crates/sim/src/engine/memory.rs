//! A node's state and disk, and the step that changes them. Live runs and replays share this code.

use std::any::Any;

use super::adapter::{AnyEvent, AnyProtocol};
use super::part::Part;
use crate::NodeId;
use crate::protocol::any::Value;
use crate::protocol::any_ctx::{AnyCtx, Detail, Setting};

pub(crate) struct Memory {
    /// Volatile state; `None` while the node is down.
    state: Option<Box<dyn Value>>,
    stable: Box<dyn Value>,
    /// The step that is waiting for a disk write, if any. Until it finishes, `state` and `stable` keep their values
    /// from before the step.
    unfinished: Option<Box<Unfinished>>,
}

/// A step that waits for its disk.
struct Unfinished {
    /// The contents of the disk, including the writes that the step has completed so far.
    stable: Box<dyn Value>,
    /// The number of the step's effects that have happened.
    effects: u32,
}

impl Clone for Memory {
    fn clone(&self) -> Memory {
        let unfinished = self.unfinished.as_deref();
        Memory {
            state: self.state.as_deref().map(Value::copy),
            stable: Value::copy(&*self.stable),
            unfinished: unfinished.map(|step| {
                Box::new(Unfinished { stable: Value::copy(&*step.stable), effects: step.effects })
            }),
        }
    }
}

/// A handler with its input.
#[derive(Clone, Copy)]
pub(super) struct Handler<'a> {
    pub protocol: &'a dyn AnyProtocol,
    /// `None`: the node starts.
    pub event: Option<AnyEvent<'a>>,
}

impl Memory {
    pub(super) fn before_start(protocol: &dyn AnyProtocol, node: NodeId) -> Memory {
        Memory { state: None, stable: protocol.disk(node), unfinished: None }
    }

    pub fn state(&self) -> Option<&dyn Any> {
        self.state.as_deref().map(|state| state as &dyn Any)
    }

    pub fn stable(&self) -> &dyn Any {
        &*self.stable
    }

    /// The current contents of the disk. Between two writes of one step, this is newer than [`Memory::stable`].
    pub fn written(&self) -> &dyn Any {
        self.unfinished.as_ref().map_or(self.stable(), |step| &*step.stable)
    }

    /// Discards the volatile state and any write in progress.
    pub(super) fn crash(&mut self) {
        self.state = None;
        if let Some(unfinished) = self.unfinished.take() {
            self.stable = unfinished.stable;
        }
    }

    pub(super) fn wipe(&mut self, protocol: &dyn AnyProtocol) {
        *self = Memory { state: None, stable: protocol.empty_disk(), unfinished: None };
    }

    /// Whether the next step must be split at its disk writes: true if the disk is slow, or a split step is already in
    /// progress.
    pub(super) fn steps_in_parts(&self, setting: &Setting) -> bool {
        setting.is_disk_slow || self.unfinished.is_some()
    }

    /// Runs a step up to the next write to a slow disk, and returns whether the step waits for that write. `ctx` must
    /// be cleared first, and receives the effects.
    #[inline(always)]
    pub(super) fn step(&mut self, handler: &Handler<'_>, ctx: &mut AnyCtx) -> bool {
        if self.steps_in_parts(&ctx.setting) {
            return self.step_to_write(handler, ctx);
        }
        self.handle(handler, ctx);
        false
    }

    #[inline(always)]
    fn handle(&mut self, handler: &Handler<'_>, ctx: &mut AnyCtx) {
        match (&mut self.state, &handler.event) {
            (Some(state), Some(event)) => handler.protocol.on(&mut **state, &mut *self.stable, event, ctx),
            (state, _) => *state = Some(handler.protocol.boot(&mut *self.stable, ctx)),
        }
        if let Some(disk) = ctx.disk_at_crash.take() {
            self.stable = disk;
        }
    }

    /// Runs a step up to its next write. A handler cannot be suspended, so it runs twice from the step's start: once to
    /// find the next write, and once to get the disk as it is before that write.
    #[cold]
    fn step_to_write(&mut self, handler: &Handler<'_>, ctx: &mut AnyCtx) -> bool {
        let done = self.unfinished.take().map(|unfinished| unfinished.effects);
        let setting = ctx.setting;
        let attempt = |ctx: &mut AnyCtx, crash_after| {
            let mut changed = self.clone();
            ctx.clear();
            ctx.marks.clear();
            ctx.setting = Setting { crash_after, detail: setting.detail.max(Detail::Effects), ..setting };
            changed.handle(handler, ctx);
            changed
        };
        let mut changed = attempt(ctx, None);
        let part = Part::of(&ctx.effects, done, &setting);
        if part.stops_after.is_some() {
            changed = attempt(ctx, part.stops_after);
        }
        ctx.setting = setting;
        ctx.effects.truncate(part.to);
        ctx.effects.drain(..part.from.min(ctx.effects.len()));
        match part.waits_for {
            Some(effects) => self.unfinished = Some(Box::new(Unfinished { stable: changed.stable, effects })),
            None => *self = changed,
        }
        part.waits_for.is_some()
    }
}
