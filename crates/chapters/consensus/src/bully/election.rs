//! The procedures of Appendix I: elections and the checks that trigger them.

use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::facts::{CalleeFact, CallerFact as Fact};
use super::{Bully, Msg, Procedure, Server, Standing, StateVector, Timer, Variant};

/// The delay between a node's startup and its first election.
const START: Ns = Ns::ms(1);

/// The purpose of a call. Each variant is one loop of a procedure in Appendix I.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Step {
    /// Election: are the nodes above me up?
    LookAbove,
    /// Election: halt the nodes below me.
    HaltOthers,
    /// Election: announce the coordinator to the halted nodes.
    Announce,
    /// Election: give the halted nodes their task.
    Reorganize,
    /// Check: are all other nodes in status `Normal`?
    Check,
    /// Timeout: is my coordinator up?
    LookForCoordinator,
}

/// The event that a server is waiting for. Each has its own timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Waits {
    /// Nothing: a timer has just fired.
    Nothing,
    /// The first election after startup.
    Recovery,
    /// The answer to a call, with the call's purpose and the callee.
    Answer(Step, NodeId),
    Check,
    /// A call from the coordinator.
    Coordinator,
    /// In the textbook's form: an OK from any higher node.
    Ok,
}

impl Bully {
    fn election(&self, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        self.proceed(server, Step::LookAbove, None, ctx);
    }

    /// Calls the next node that `step` must contact, continuing after `last`. Finishes the step if no node is left.
    fn proceed(&self, server: &mut Server, step: Step, last: Option<NodeId>, ctx: &mut Ctx<'_, Bully>) {
        let Some(to) = next(step, last, ctx) else { return self.finish(server, step, ctx) };

        ctx.report(Fact::Calls { step, callee: to });
        ctx.send(to, Msg::Call(self.procedure(step, ctx)));
        self.wait(server, Waits::Answer(step, to), ctx);
    }

    fn procedure(&self, step: Step, ctx: &Ctx<'_, Bully>) -> Procedure {
        let me = ctx.me();
        match step {
            Step::HaltOthers if self.params.variant == Variant::NoHalt => Procedure::AreYouThere,
            Step::LookAbove | Step::LookForCoordinator => Procedure::AreYouThere,
            Step::HaltOthers => Procedure::Halt(me),
            Step::Announce => Procedure::NewCoordinator(me),
            Step::Reorganize => Procedure::Ready(me, ctx.stable().task.clone()),
            Step::Check => Procedure::AreYouNormal,
        }
    }

    fn finish(&self, server: &mut Server, step: Step, ctx: &mut Ctx<'_, Bully>) {
        match step {
            Step::LookAbove => self.claim_the_lead(server, ctx),
            Step::HaltOthers => self.become_coordinator(server, ctx),
            Step::Announce => self.reorganize(server, ctx),
            Step::Reorganize => self.resume_work(server, ctx),
            Step::Check | Step::LookForCoordinator => self.rest(server, ctx),
        }
    }

    fn claim_the_lead(&self, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        let me = ctx.me();

        ctx.report(Fact::Claims { variant: self.params.variant });
        ctx.persist(|vector| {
            vector.standing = Standing::Election;
            vector.halted_by = Some(me);
            vector.up = Set::new();
        });

        self.proceed(server, Step::HaltOthers, None, ctx);
    }

    fn become_coordinator(&self, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        let me = ctx.me();

        ctx.report(Fact::Leads { variant: self.params.variant });
        ctx.persist(|vector| {
            vector.coordinator = Some(me);
            vector.standing = Standing::Reorganization;
        });

        self.proceed(server, Step::Announce, None, ctx);
    }

    fn reorganize(&self, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        let me = ctx.me();
        ctx.report(Fact::DividesWork);
        ctx.persist(|vector| {
            vector.task.clone_from(&vector.up);
            vector.task.insert(me);
        });

        self.proceed(server, Step::Reorganize, None, ctx);
    }

    fn resume_work(&self, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        ctx.report(Fact::Resumes);
        ctx.persist(|vector| vector.standing = Standing::Normal);
        self.rest(server, ctx);
    }

    fn on_return(
        &self,
        server: &mut Server,
        step: Step,
        from: NodeId,
        is_normal: bool,
        ctx: &mut Ctx<'_, Bully>,
    ) {
        match step {
            Step::LookAbove => {
                ctx.report(Fact::Defers { from });
                return self.rest(server, ctx);
            }
            Step::Check if !is_normal => {
                ctx.report(Fact::FindsIdle { from });
                return self.election(server, ctx);
            }
            Step::HaltOthers => {
                ctx.report(Fact::CountsAsUp { from });
                ctx.persist(|vector| {
                    vector.up.insert(from);
                });
            }
            Step::Announce => ctx.report(Fact::HasAnnounced { from }),
            Step::Reorganize => ctx.report(Fact::HasSentTask { from }),
            Step::Check => ctx.report(Fact::FindsAtWork { from }),
            Step::LookForCoordinator => ctx.report(Fact::KeepsFollowing { from }),
        }
        self.proceed(server, step, Some(from), ctx);
    }

    /// ONTIMEOUT(T) in the paper: presumes that the callee is down.
    fn on_no_answer(&self, server: &mut Server, step: Step, to: NodeId, ctx: &mut Ctx<'_, Bully>) {
        ctx.report(Fact::Suspects { params: &self.params, step, callee: to });

        match step {
            Step::LookAbove | Step::HaltOthers | Step::Check => self.proceed(server, step, Some(to), ctx),
            Step::Announce | Step::Reorganize | Step::LookForCoordinator => self.election(server, ctx),
        }
    }

    /// Procedure Timeout: handles a long silence from the coordinator.
    fn on_timeout(&self, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        match ctx.stable().follows().filter(|&coordinator| coordinator != server.me) {
            Some(coordinator) => {
                ctx.report(Fact::MissesCoordinator { coordinator });
                self.proceed(server, Step::LookForCoordinator, None, ctx);
            }
            None => {
                ctx.report(Fact::LacksCoordinator);
                self.election(server, ctx);
            }
        }
    }

    /// Handles a call from another node (the paper's immediate procedures).
    fn on_call(&self, server: &mut Server, from: NodeId, called: &Procedure, ctx: &mut Ctx<'_, Bully>) {
        let is_normal = ctx.stable().standing == Standing::Normal;
        match called {
            Procedure::AreYouThere => ctx.report(CalleeFact::IsUp { from }),
            Procedure::AreYouNormal => ctx.report(CalleeFact::TellsStatus { is_normal }),
            Procedure::Halt(by) => on_halt(*by, ctx),
            Procedure::NewCoordinator(by) => self.on_new_coordinator(*by, ctx),
            Procedure::Ready(by, task) => on_ready(*by, task, ctx),
        }

        let is_halted = matches!(called, Procedure::Halt(_));
        let is_calling = matches!(server.waits, Waits::Answer(..));
        if is_halted || !is_calling && ctx.stable().follows() == Some(from) {
            self.wait(server, Waits::Coordinator, ctx);
        }
        ctx.send(from, Msg::Return(called.clone(), is_normal));
    }

    fn on_new_coordinator(&self, by: NodeId, ctx: &mut Ctx<'_, Bully>) {
        if !self.may_follow(by, ctx.stable()) {
            return ctx.report(CalleeFact::DoesNotFollow { by });
        }

        ctx.report(CalleeFact::Follows { by, variant: self.params.variant });
        ctx.persist(|vector| {
            vector.coordinator = Some(by);
            vector.standing = Standing::Reorganization;
        });
    }

    /// A node accepts a coordinator only if that coordinator was the last to halt it. This rejects late messages from a
    /// superseded election.
    fn may_follow(&self, coordinator: NodeId, vector: &StateVector) -> bool {
        match self.params.variant {
            Variant::Correct => {
                vector.standing == Standing::Election && vector.halted_by == Some(coordinator)
            }
            Variant::FollowAnybody => vector.standing == Standing::Election,
            Variant::NoHalt => true,
        }
    }

    /// Goes idle: a coordinator waits for its next check, and any other node waits for the coordinator.
    pub(super) fn rest(&self, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        let vector = ctx.stable();
        let leads = vector.standing == Standing::Normal && vector.coordinator == Some(server.me);
        self.wait(server, if leads { Waits::Check } else { Waits::Coordinator }, ctx);
    }

    pub(super) fn wait(&self, server: &mut Server, waits: Waits, ctx: &mut Ctx<'_, Bully>) {
        let (before, after) = (server.waits.timer(), waits.timer());
        if let Some(timer) = before.filter(|_| before != after) {
            ctx.cancel(timer);
        }
        if let Some(timer) = after {
            let span = match timer {
                Timer::Recovery => START,
                Timer::NoAnswer => self.params.answer_within,
                Timer::Check => self.params.check_every,
                Timer::Timeout => self.params.silence,
            };
            ctx.set_timer_after(timer, span);
        }
        server.waits = waits;
    }

    pub(super) fn on_server(&self, server: &mut Server, event: Event<'_, Bully>, ctx: &mut Ctx<'_, Bully>) {
        match event {
            Event::Message { from, msg: Msg::Call(called) } => self.on_call(server, from, called, ctx),
            Event::Message { from, msg: Msg::Return(called, is_normal) } => match server.waits {
                Waits::Answer(step, to) if to == from && self.procedure(step, ctx) == *called => {
                    self.on_return(server, step, from, *is_normal, ctx);
                }
                _ => ctx.report(Fact::IgnoresAnswer),
            },
            Event::Message { from, msg: Msg::Who(id) } => tell_coordinator(from, *id, ctx),
            Event::Timer(_) => match std::mem::replace(&mut server.waits, Waits::Nothing) {
                Waits::Answer(step, to) => self.on_no_answer(server, step, to, ctx),
                Waits::Check => {
                    ctx.report(Fact::BeginsCheck);
                    self.proceed(server, Step::Check, None, ctx);
                }
                Waits::Recovery => {
                    ctx.report(Fact::CallsFirstElection);
                    self.election(server, ctx);
                }
                Waits::Coordinator | Waits::Ok | Waits::Nothing => self.on_timeout(server, ctx),
            },
            Event::Message { msg: Msg::Follows(..), .. } | Event::Op { .. } => {}
        }
    }
}

pub(super) fn tell_coordinator(client: NodeId, id: OpId, ctx: &mut Ctx<'_, Bully>) {
    let coordinator = ctx.stable().follows();
    ctx.report(CalleeFact::TellsCoordinator { coordinator });
    ctx.send(client, Msg::Follows(id, coordinator));
}

fn on_halt(by: NodeId, ctx: &mut Ctx<'_, Bully>) {
    ctx.report(CalleeFact::Halts { by });
    ctx.persist(|vector| {
        vector.standing = Standing::Election;
        vector.halted_by = Some(by);
    });
}

fn on_ready(by: NodeId, task: &Set<NodeId>, ctx: &mut Ctx<'_, Bully>) {
    let StateVector { standing, coordinator, .. } = *ctx.stable();
    if standing != Standing::Reorganization || coordinator != Some(by) {
        return ctx.report(CalleeFact::IgnoresTask { by });
    }

    ctx.report(CalleeFact::TakesTask { by });
    ctx.persist(|vector| {
        vector.task.clone_from(task);
        vector.standing = Standing::Normal;
    });
}

fn next(step: Step, last: Option<NodeId>, ctx: &Ctx<'_, Bully>) -> Option<NodeId> {
    let from = last.unwrap_or(ctx.me());
    match step {
        Step::LookAbove => ctx.servers().find(|&node| node > from),
        // Halt the highest node first: it may be about to take over, and must not halt other nodes afterwards.
        Step::HaltOthers => ctx.servers().filter(|&node| node < from).last(),
        Step::Announce | Step::Reorganize => ctx.stable().up.iter().rfind(|&&node| node < from).copied(),
        Step::Check => ctx.peers().find(|&node| last.is_none_or(|last| node > last)),
        Step::LookForCoordinator => ctx.stable().coordinator.filter(|_| last.is_none()),
    }
}

impl Waits {
    fn timer(self) -> Option<Timer> {
        match self {
            Waits::Nothing => None,
            Waits::Recovery => Some(Timer::Recovery),
            Waits::Answer(..) | Waits::Ok => Some(Timer::NoAnswer),
            Waits::Check => Some(Timer::Check),
            Waits::Coordinator => Some(Timer::Timeout),
        }
    }
}
