//! The bully election as van Steen and Tanenbaum tell it (*Distributed Systems*, "The bully algorithm").
//!
//! A node that misses the coordinator, or that recovers, holds an election:
//!
//! 1. It sends **Election** to all higher nodes.
//! 2. Each of them that is up answers **OK**, and holds an election itself, unless it is already holding one.
//! 3. A node that gets an OK gives up. A node that gets none within T wins, and sends **Coordinator**.
//!
//! **The model adds what the book leaves open.**
//!
//! - At the start of a run, all nodes follow the highest one.
//! - The coordinator sends heartbeats, so that the others can miss it.
//! - A node's election lasts until a Coordinator arrives. If none follows an OK, the node begins again.
//! - The highest node waits for T like any other, so several Election messages cause one announcement.
//!
//! The book's winner tells all processes. Here it tells only the lower ones, since the higher ones seem to be down.
//!
//! **One coordinator.** Nobody is halted, so this form promises less than Garcia-Molina's. Live nodes never follow two
//! *live* coordinators, if messages arrive in time and no node restarts. A higher node that restarts leads beside the old
//! coordinator, until its announcement arrives.

mod facts;
mod messages;

use lightcone_building_blocks::hunted;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::promise::{Hazard, Hazards};
use lightcone_sim::protocol::{MsgView, View};
use lightcone_sim::{Ctx, Event, NodeId};

use self::facts::{Cause, ServerFact as Fact};
use self::messages::Message;
use super::algorithm::Algorithm;
use super::election::{Waits, tell_coordinator};
use super::explored::ONE_COORDINATOR;
use super::{Bully, Msg, Server, Standing, StateVector, Timer, describe};

#[derive(Debug)]
pub(super) struct Textbook;

impl Algorithm for Textbook {
    fn boot(&self, bully: &Bully, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        if !ctx.is_first_step() {
            return hold_election(bully, server, Cause::Recovery, ctx);
        }

        let highest = NodeId::server(bully.servers - 1);
        ctx.report(Fact::Starts { highest });
        follow(bully, server, highest, ctx);
    }

    fn on(&self, bully: &Bully, server: &mut Server, event: Event<'_, Bully>, ctx: &mut Ctx<'_, Bully>) {
        match event {
            Event::Message { from, msg: Msg::Who(id) } => tell_coordinator(from, *id, ctx),
            Event::Message { from, msg } => match Message::of(msg) {
                Some(Message::Election) => on_election(bully, server, from, ctx),
                Some(Message::Ok) => on_ok(bully, server, from, ctx),
                Some(Message::Coordinator(winner)) => {
                    follow(bully, server, winner, ctx);
                    ctx.report(Fact::Follows { winner });
                }
                Some(Message::Heartbeat) => on_heartbeat(bully, server, from, ctx),
                None => {}
            },
            Event::Timer(timer) => on_timer(bully, server, timer, ctx),
            Event::Op { .. } => {}
        }
    }

    fn view(&self, vector: &StateVector) -> View {
        View::default()
            .durable("status", vector.standing)
            .durable("coordinator", vector.follows().text_or("nobody"))
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        Message::of(msg).map_or_else(|| describe::message(msg), Message::describe)
    }

    fn describe_timer(&self, timer: Timer) -> &'static str {
        match timer {
            Timer::Check => "heartbeat",
            _ => describe::timer(timer),
        }
    }

    fn pseudocode(&self) -> &'static str {
        include_str!("rules.txt")
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Bully>>> {
        let mut monitors = lightcone_sim::exploration::explored::monitors::<Bully>();
        monitors.retain(|monitor| monitor.name() == ONE_COORDINATOR);
        monitors
    }

    /// A node may follow a crashed coordinator until the winner's announcement arrives.
    fn must_agree(&self, vector: &StateVector, up: &[NodeId]) -> bool {
        vector.follows().is_some_and(|coordinator| up.contains(&coordinator))
    }

    /// The winner waits for no answer to its announcement.
    fn has_followers(&self, _: &StateVector) -> bool {
        true
    }

    fn tolerates(&self) -> Hazards {
        hunted::FAIL_STOP.without(&[Hazard::Restart])
    }
}

fn hold_election(bully: &Bully, server: &mut Server, cause: Cause, ctx: &mut Ctx<'_, Bully>) {
    ctx.persist(|vector| vector.standing = Standing::Election);
    ctx.report(Fact::HoldsElection { cause });

    for higher in ctx.servers().filter(|&node| node > server.me) {
        ctx.send(higher, Message::Election.into());
    }
    bully.wait(server, Waits::Ok, ctx);
}

fn on_election(bully: &Bully, server: &mut Server, from: NodeId, ctx: &mut Ctx<'_, Bully>) {
    let holds_election = ctx.stable().standing == Standing::Election;
    ctx.report(Fact::Answers { from, holds_election });
    ctx.send(from, Message::Ok.into());

    if !holds_election {
        hold_election(bully, server, Cause::Election(from), ctx);
    }
}

fn on_ok(bully: &Bully, server: &mut Server, from: NodeId, ctx: &mut Ctx<'_, Bully>) {
    if server.waits != Waits::Ok {
        return ctx.report(Fact::IgnoresOk);
    }

    bully.wait(server, Waits::Coordinator, ctx);
    ctx.report(Fact::GivesUp { from });
}

fn on_heartbeat(bully: &Bully, server: &mut Server, from: NodeId, ctx: &mut Ctx<'_, Bully>) {
    if ctx.stable().follows() != Some(from) {
        return ctx.report(Fact::IgnoresHeartbeat { from });
    }

    ctx.report(Fact::KeepsFollowing { from });
    bully.wait(server, Waits::Coordinator, ctx);
}

fn on_timer(bully: &Bully, server: &mut Server, timer: Timer, ctx: &mut Ctx<'_, Bully>) {
    let me = server.me;
    server.waits = Waits::Nothing;

    match timer {
        Timer::NoAnswer => {
            follow(bully, server, me, ctx);
            ctx.report(Fact::Wins { at: ctx.monotonic() });
            send_to_lower(Message::Coordinator(me), ctx);
        }
        Timer::Check => {
            ctx.report(Fact::SendsHeartbeat);
            send_to_lower(Message::Heartbeat, ctx);
            bully.wait(server, Waits::Check, ctx);
        }
        Timer::Timeout | Timer::Recovery => {
            let cause = ctx.stable().follows().map_or(Cause::NoWinner, Cause::Silence);
            hold_election(bully, server, cause, ctx);
        }
    }
}

/// Ends any election. The `coordinator` may be this node.
fn follow(bully: &Bully, server: &mut Server, coordinator: NodeId, ctx: &mut Ctx<'_, Bully>) {
    ctx.persist(|vector| {
        vector.coordinator = Some(coordinator);
        vector.standing = Standing::Normal;
    });
    bully.rest(server, ctx);
}

fn send_to_lower(message: Message, ctx: &mut Ctx<'_, Bully>) {
    let me = ctx.me();
    for lower in ctx.servers().filter(|&node| node < me) {
        ctx.send(lower, message.into());
    }
}
