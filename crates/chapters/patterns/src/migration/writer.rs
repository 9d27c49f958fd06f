//! A writer sends each write to one store and then to the other. It runs in each client, or in the wrapper.

use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, NodeId, Ns};

use super::{Guard, Migration, Msg, Phase, State, Strategy, Variant, Wait};
use crate::calls::{NO_ANSWER, Timer, after};
use crate::parts::{A, B, C};

const WRITES_MAX: usize = 64;

/// A write that has not reached all of its stores.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Write {
    pub id: OpId,
    pub key: String,
    pub value: u32,
    /// The version assigned by the first store, once it has answered.
    pub version: Option<u64>,
}

impl Migration {
    fn store_for(&self, write: &Write, ctx: &Ctx<'_, Self>) -> NodeId {
        let begins_with_new = match self.params.strategy {
            Strategy::HardCut => ctx.stable().phase == Phase::Switched,
            Strategy::DualWrite => self.params.opposite && write.id.client.number() % 2 == 1,
            Strategy::CompareAndSet | Strategy::Saga => false,
        };
        if begins_with_new == write.version.is_none() { B } else { A }
    }

    pub(super) fn begin_write(&self, state: &mut State, write: Write, ctx: &mut Ctx<'_, Self>) {
        let me = state.me;
        if state.writes.len() == WRITES_MAX {
            ctx.note(|| format!("{me} refuses the write: {WRITES_MAX} writes wait already."));
            return Self::tell(state, write.id, "refused: too many writes wait", ctx);
        }

        // Serialize this writer's writes to the same key.
        let must_wait = state.writes.iter().any(|other| other.key == write.key);
        state.writes.push(write.clone());
        self.save(state, ctx);
        let Write { id, key, value, .. } = &write;
        if self.has_queue_on_disk() {
            ctx.note(|| {
                format!("{me} puts {key}={value} into the queue on its disk, until both stores have it.")
            });
            ctx.headline(Rank::Step, ("queue", id), || format!("{me} queues {key}={value}: on its disk"));
        }

        if must_wait {
            ctx.note(|| format!("{me} holds {key}={value} back until its earlier write of {key} has ended."));
        } else {
            self.send_write(&write, ctx);
        }
    }

    fn has_queue_on_disk(&self) -> bool {
        self.params.strategy == Strategy::Saga && self.params.variant != Variant::QueueInMemory
    }

    fn save(&self, state: &State, ctx: &mut Ctx<'_, Self>) {
        if self.has_queue_on_disk() {
            ctx.persist(|disk| disk.queue.clone_from(&state.writes));
        }
    }

    pub(super) fn send_write(&self, write: &Write, ctx: &mut Ctx<'_, Self>) {
        let guard = match (write.version, self.params.strategy) {
            (None, _) => Guard::First,
            (Some(version), Strategy::CompareAndSet) => Guard::Follows(version),
            (Some(version), Strategy::Saga) => Guard::Newer(version),
            (Some(version), _) => Guard::Blind(version),
        };

        let me = ctx.me();
        let store = self.store_for(write, ctx);
        ctx.note(|| {
            let turn = if write.version.is_none() { "first" } else { "second" };
            format!("{me} sends {}={} to its {turn} store, {store}.", write.key, write.value)
        });
        ctx.send(store, Msg::Write(write.id, write.key.clone(), write.value, guard));
        if self.params.patience > Ns::ZERO {
            after(self.params.patience, Wait::Write(write.id), ctx);
        }
    }

    pub(super) fn written(
        &self,
        state: &mut State,
        id: OpId,
        by: NodeId,
        version: u64,
        ctx: &mut Ctx<'_, Self>,
    ) {
        // In a hard cut a write goes to one store, which may answer after the switch.
        let has_one_store = self.params.strategy == Strategy::HardCut;
        let is_awaited =
            |write: &&mut Write| write.id == id && (has_one_store || self.store_for(write, ctx) == by);
        let me = state.me;
        let Some(write) = state.writes.iter_mut().find(is_awaited) else {
            return ctx.note(|| format!("{me} ignores this: it is not waiting for that write at {by}."));
        };

        if write.version.is_some() || has_one_store {
            ctx.note(|| {
                format!(
                    "{by} was the last store to answer, so {me} ends the write of {}={}.",
                    write.key, write.value
                )
            });
            return self.end_write(state, id, "ok", ctx);
        }
        write.version = Some(version);
        self.send_write(write, ctx);
    }

    pub(super) fn write_is_late(&self, state: &mut State, id: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(write) = state.writes.iter().find(|write| write.id == id) else { return };
        let me = state.me;
        let store = self.store_for(write, ctx);
        let Write { key, value, .. } = write;
        match self.params.strategy {
            Strategy::CompareAndSet | Strategy::Saga => {
                ctx.note(|| {
                    format!("{me} has no confirmation of {key}={value} from {store}, and sends it again.")
                });
                self.send_write(write, ctx);
            }
            Strategy::HardCut | Strategy::DualWrite => {
                ctx.note(|| {
                    format!("{me} has waited too long for {key}={value}. It gives up, and undoes nothing.")
                });
                ctx.headline(Rank::Turn, ("timeout", id), || {
                    format!("{me} gives up on {key}={value}: and undoes nothing")
                });
                self.end_write(state, id, NO_ANSWER, ctx);
            }
        }
    }

    pub(super) fn end_write(&self, state: &mut State, id: OpId, answer: &str, ctx: &mut Ctx<'_, Self>) {
        let Some(index) = state.writes.iter().position(|write| write.id == id) else { return };
        let key = state.writes.remove(index).key;
        self.save(state, ctx);
        ctx.cancel(Timer::Own(Wait::Write(id)));
        Self::tell(state, id, answer, ctx);
        if let Some(next) = state.writes.iter().find(|write| write.key == key) {
            self.send_write(next, ctx);
        }
    }

    pub(super) fn tell(state: &mut State, id: OpId, answer: &str, ctx: &mut Ctx<'_, Self>) {
        if state.me == C {
            ctx.note(|| format!("{C} answers {}: {answer}.", id.client));
            ctx.send(id.client, Msg::Answer(id, answer.to_owned()));
        } else {
            state.calls.end(id, answer, ctx);
        }
    }
}
