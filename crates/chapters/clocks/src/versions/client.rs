//! The client: reads values and overwrites them.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::messages::{Msg, Op, Read, Ret, Timer, Written};
use super::object::listed;
use super::{Params, Versions};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    /// The result of the last read of each key.
    pub read: Map<EcoString, Read>,
    /// The latest request number. The upper 32 bits hold the boot count, so numbers stay unique across crashes.
    number: u64,
}

impl Client {
    pub(super) fn boot(ctx: &mut Ctx<'_, Versions>) -> Client {
        ctx.persist(|disk| disk.boots += 1);
        let servers = ctx.server_count().max(1) as u16;
        let home = NodeId::server(ctx.me().number() % servers);
        Client { calls: Calls::new(home), read: Map::new(), number: u64::from(ctx.stable().boots) << 32 }
    }

    pub(super) fn on_op(
        &mut self,
        params: &Params,
        (id, op, at): (OpId, Op, Option<NodeId>),
        ctx: &mut Ctx<'_, Versions>,
    ) {
        self.calls.submit(Call { id, op, at: at.filter(|node| !node.is_client()) });
        if self.calls.current().is_some() {
            ctx.note(|| format!("{} queues the call behind its current one.", id.client));
        }
        self.next(params, ctx);
    }

    fn next(&mut self, params: &Params, ctx: &mut Ctx<'_, Versions>) {
        let me = ctx.me();
        let Some(call) = self.calls.start_next().cloned() else { return };
        match call.op {
            Op::Get(key) | Op::Update(key, _) => {
                ctx.note(|| {
                    format!("{me} asks {} for the values of {key} and their context.", self.calls.server())
                });
                self.number += 1;
                ctx.send(self.calls.server(), Msg::Get { number: self.number, key });
            }
            Op::Put(key, value) => {
                let read = self.read.get(&key).cloned().unwrap_or_default();
                ctx.note(|| {
                    format!(
                        "{me} has read {}, and sends the context of that read with its write.",
                        listed(&read.values)
                    )
                });
                self.put(call.id, key, value, read, ctx);
            }
            Op::Blind(key, value) => {
                ctx.note(|| format!("{me} writes blindly: its empty context replaces nothing."));
                self.put(call.id, key, value, Read::default(), ctx);
            }
        }
        ctx.set_timer_after(Timer::Patience, params.patience);
    }

    fn put(&mut self, id: OpId, key: EcoString, value: EcoString, read: Read, ctx: &mut Ctx<'_, Versions>) {
        self.number += 1;
        let saw = read.values.iter().map(|written| written.id).collect();
        let written = Written { id, value, saw };
        let put = Msg::Put { number: self.number, key, written, context: read.context };
        ctx.send(self.calls.server(), put);
    }

    pub(super) fn on_values(
        &mut self,
        params: &Params,
        (number, key, read): (u64, &EcoString, &Read),
        ctx: &mut Ctx<'_, Versions>,
    ) {
        let me = ctx.me();
        let Some(call) = self.calls.current().cloned().filter(|_| number == self.number) else {
            return ctx.note(|| format!("{me} ignores the answer: it is not waiting for it."));
        };

        self.read.insert(key.clone(), read.clone());
        match call.op {
            Op::Get(_) => {
                ctx.note(|| {
                    format!(
                        "{me} reads {}, and keeps the context {} for its next write.",
                        listed(&read.values),
                        read.context
                    )
                });
                let values = read.values.iter().map(|written| written.value.clone()).collect_vec();
                self.done(params, Ret::Values(values), ctx);
            }
            Op::Update(key, value) => {
                ctx.note(|| match read.values.len() {
                    0 | 1 => format!("{me} has read {}, and overwrites it.", listed(&read.values)),
                    count => format!("{me} has read {count} siblings, and replaces them with one value."),
                });
                self.put(call.id, key, value, read.clone(), ctx);
            }
            Op::Put(..) | Op::Blind(..) => {}
        }
    }

    pub(super) fn on_done(&mut self, params: &Params, number: u64, ctx: &mut Ctx<'_, Versions>) {
        let me = ctx.me();
        if number != self.number || self.calls.current().is_none() {
            return ctx.note(|| format!("{me} ignores the answer: it is not waiting for it."));
        }

        ctx.note(|| format!("{me}'s write is acknowledged."));
        self.done(params, Ret::Ok, ctx);
    }

    /// Gives up on timeout, because a retry could store the value twice.
    pub(super) fn on_patience(&mut self, params: &Params, ctx: &mut Ctx<'_, Versions>) {
        let me = ctx.me();
        ctx.note(|| format!("{me} gives up without an answer: a retry could store its write twice."));
        self.number += 1; // Makes the client ignore late replies.
        self.done(params, Ret::NoAnswer, ctx);
    }

    fn done(&mut self, params: &Params, ret: Ret, ctx: &mut Ctx<'_, Versions>) {
        let Some(call) = self.calls.finish() else { return };
        ctx.cancel(Timer::Patience);
        ctx.reply(call.id, ret);
        self.next(params, ctx);
    }
}
