//! The client (§8): numbers its requests, finds the leader, and retries until it gets a reply.

use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::replicated::{ApplyResult, Op};
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, NodeId};

use super::messages::{Answer, Msg, Reply, Timer};
use super::state::Client;
use super::{Raft, Variant};

impl Raft {
    /// A client starts with no calls. It never learns the outcome of calls that were pending when it crashed.
    pub(super) fn boot_client(&self, ctx: &Ctx<'_, Raft>) -> Client {
        let servers = ctx.server_count().max(1);
        let first = usize::from(ctx.me().number()) % servers;
        Client { calls: Calls::new(NodeId::server(first as u16)), request: None }
    }
}

impl Client {
    pub(super) fn on_op(
        &mut self,
        raft: &Raft,
        id: OpId,
        op: Op,
        at: Option<NodeId>,
        ctx: &mut Ctx<'_, Raft>,
    ) {
        self.submit_call(raft, Call { id, op, at }, ctx);
        let waiting = self.calls.waiting();
        if waiting > 0 {
            ctx.note(|| {
                format!("Clients do one thing at a time: {waiting} wait behind the request under way.")
            });
        }
    }

    pub(super) fn on_reply(&mut self, raft: &Raft, from: NodeId, reply: &Reply, ctx: &mut Ctx<'_, Raft>) {
        let Some(request) = &self.request else { return };
        if reply.serial != request.serial {
            return ctx.note(|| format!("{from} answers request {}, which is long done.", reply.serial));
        }
        let pause = raft.params.heartbeat_interval;
        match &reply.answer {
            Answer::Outcome(ApplyResult::Done(ret)) => {
                self.request = None;
                self.answer(raft, ret.clone(), ctx);
            }
            Answer::Outcome(ApplyResult::Stale { latest }) => {
                ctx.note(|| {
                    format!(
                        "The client has forgotten its request number. It goes on after {latest}, the last one executed."
                    )
                });
                ctx.persist(|disk| disk.serial = disk.serial.max(*latest));
                self.begin(raft, ctx);
            }
            Answer::NotLeader { hint } if from == self.calls.server() => {
                let leader = self.follow_hint(raft, *hint, pause, ctx);
                ctx.note(|| match leader {
                    Some(leader) => {
                        format!("{from} says that {leader} leads: the request goes there (Raft paper, §8).")
                    }
                    None => format!("{from} knows of no leader: the client asks another in a moment."),
                });
            }
            // Ignore a redirect from a server that the client has already moved on from.
            Answer::NotLeader { .. } => {}
            Answer::NotYet => self.retry_soon(raft, pause, ctx),
        }
    }
}

impl Caller<Raft> for Client {
    type Config = Raft;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(raft: &Raft, _: &Ctx<'_, Raft>) -> Timeout<Timer> {
        Timeout::new(Timer::Retry, raft.params.client_timeout, Fallback::SeekLeader)
    }

    fn message(&self) -> Option<Msg> {
        self.request.clone().map(Msg::Request)
    }

    /// Persists the serial before it is sent, so that it is never reused.
    fn prepare(&mut self, _: &Raft, ctx: &mut Ctx<'_, Raft>) {
        ctx.persist(|disk| disk.serial = disk.serial.next());
        self.request = self.calls.numbered(ctx.me(), ctx.stable().serial);
    }

    /// "If the leader crashes, client requests will time out; clients then try again with randomly-chosen servers"
    /// (§8). This client tries the servers in turn.
    fn prepare_retry(&mut self, raft: &Raft, silent: NodeId, ctx: &mut Ctx<'_, Raft>) {
        let next = self.calls.server();
        let then = if raft.is(Variant::NoSessions) {
            "it is executed twice"
        } else if raft.is(Variant::SnapshotWithoutSessions) {
            "a server that starts from a snapshot may execute it twice"
        } else {
            "its number keeps it from being executed twice (Raft paper, §8)"
        };
        ctx.note(|| {
            format!("No result from {silent}: the same request goes to {next}. If it was executed after all, {then}.")
        });
    }
}
