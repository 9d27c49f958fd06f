//! The coordinator: leads each saga forward, and back if a step fails.

use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{COORDINATOR, Msg, Op, Phase, Ret, Saga};

impl Saga {
    pub(super) fn on_coordinator(&self, event: Event<'_, Saga>, ctx: &mut Ctx<'_, Saga>) {
        let saga = |id: &OpId, ctx: &Ctx<'_, Saga>| ctx.stable().sagas.get(id).copied();
        match event {
            Event::Message { from, msg: Msg::Ask(id, Op::Look) } => {
                let ended = |(_, phase): &&(Option<NodeId>, Phase)| *phase == Phase::Ended(Ret::Booked);
                let booked = ctx.stable().sagas.values().filter(ended).count();
                ctx.note(|| format!("{COORDINATOR} counts only the sagas that are complete: {booked}."));
                ctx.send(from, Msg::Answer(*id, Ret::Bookings(booked as u32)));
            }
            Event::Message { from, msg: Msg::Ask(id, Op::Book(no)) } => match saga(id, ctx) {
                Some((_, Phase::Ended(ret))) => {
                    ctx.note(|| {
                        format!("This saga has ended, so {COORDINATOR} only repeats its answer: {ret}.")
                    });
                    ctx.send(from, Msg::Answer(*id, ret));
                }
                Some(_) => {
                    ctx.note(|| format!("{COORDINATOR} ignores the duplicate: this saga is under way."))
                }
                None => self.enter(*id, *no, Phase::Forward(next(COORDINATOR)), ctx),
            },
            Event::Message { from, msg: Msg::Did(id, is_done) } => {
                let Some((no, _)) = saga(id, ctx).filter(|saga| saga.1 == Phase::Forward(from)) else {
                    return ignore(from, ctx);
                };

                let is_last = from.number() + 1 == self.servers;
                let phase = match is_done {
                    true if is_last => Phase::Ended(Ret::Booked),
                    true => Phase::Forward(next(from)),
                    false => self.back(from),
                };
                self.enter(*id, no, phase, ctx);
            }
            Event::Message { from, msg: Msg::Undid(id, is_undone) } => {
                let Some((no, _)) = saga(id, ctx).filter(|saga| saga.1 == Phase::Back(from)) else {
                    return ignore(from, ctx);
                };

                if !is_undone {
                    ctx.note(|| format!("{from} cannot undo its step. The saga stays half done."));
                }
                self.enter(*id, no, self.back(from), ctx);
            }
            Event::Timer(()) => self.proceed("it has no answer", ctx),
            Event::Message { .. } | Event::Op { .. } => {}
        }
    }

    /// Returns the next phase of a rollback: undoing the step of the server before `from`, or ending the saga if `from`
    /// has the first step.
    fn back(&self, from: NodeId) -> Phase {
        match NodeId::server(from.number() - 1) {
            COORDINATOR => Phase::Ended(Ret::Undone),
            before => Phase::Back(before),
        }
    }

    fn enter(&self, id: OpId, no: Option<NodeId>, phase: Phase, ctx: &mut Ctx<'_, Saga>) {
        ctx.note(|| match phase {
            Phase::Forward(server) => {
                format!("{COORDINATOR} writes its progress to disk, and asks {server} for its step.")
            }
            Phase::Back(server) => format!(
                "One step has failed, so {COORDINATOR} works backwards: it asks {server} to compensate."
            ),
            Phase::Ended(Ret::Booked) => {
                format!("The last step is done, so {COORDINATOR} completes the saga.")
            }
            Phase::Ended(_) => {
                format!("{COORDINATOR} has no earlier step left to compensate, so it ends the saga.")
            }
        });
        ctx.persist(|disk| {
            disk.sagas.insert(id, (no, phase));
        });
        send(id, no, phase, ctx);
        if let Phase::Ended(ret) = phase {
            let why = if ret == Ret::Booked { "every step is done" } else { "a step has failed" };
            ctx.headline(Rank::Step, ("end", id), || format!("{COORDINATOR} reports “{ret}”: {why}"));
        }

        // All sagas share one retry timer. Resetting it at every step would let busy sagas postpone a stuck one's retry
        // for ever.
        if ctx
            .stable()
            .sagas
            .iter()
            .all(|(other, (_, phase))| *other == id || matches!(phase, Phase::Ended(_)))
        {
            self.wait(ctx);
        }
    }

    /// Resends the pending request of each unfinished saga, after a restart or a timeout. `why` is the detail of the
    /// headline.
    pub(super) fn proceed(&self, why: &str, ctx: &mut Ctx<'_, Saga>) {
        let sagas = ctx.stable().sagas.clone();
        for (id, (no, phase)) in sagas.iter().filter(|(_, (_, phase))| !matches!(phase, Phase::Ended(_))) {
            send(*id, *no, *phase, ctx);
            if let Phase::Forward(server) | Phase::Back(server) = phase {
                ctx.note(|| {
                    format!(
                        "{COORDINATOR}'s disk says that the saga {id} waits for {server}, so it asks \
                         {server} again."
                    )
                });
                ctx.headline(Rank::Turn, ("again", id, phase), || {
                    format!("{COORDINATOR} asks {server} again: {why}")
                });
            }
        }
        self.wait(ctx);
    }

    fn wait(&self, ctx: &mut Ctx<'_, Saga>) {
        if ctx.stable().sagas.values().all(|(_, phase)| matches!(phase, Phase::Ended(_))) {
            return ctx.cancel(());
        }
        ctx.set_timer_after((), self.params.patience);
    }
}

fn ignore(from: NodeId, ctx: &mut Ctx<'_, Saga>) {
    ctx.note(|| format!("{COORDINATOR} ignores the answer: this saga is not waiting for it from {from}."));
}

fn next(server: NodeId) -> NodeId {
    NodeId::server(server.number() + 1)
}

fn send(id: OpId, no: Option<NodeId>, phase: Phase, ctx: &mut Ctx<'_, Saga>) {
    match phase {
        Phase::Forward(server) => ctx.send(server, Msg::Do(id, no != Some(server))),
        Phase::Back(server) => ctx.send(server, Msg::Undo(id)),
        Phase::Ended(ret) => ctx.send(id.client, Msg::Answer(id, ret)),
    }
}
