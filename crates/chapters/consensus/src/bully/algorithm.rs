//! The parts in which the two forms of the election differ. They share clients, timers and the state vector.

use std::fmt::Debug;

use lightcone_building_blocks::hunted;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::promise::Hazards;
use lightcone_sim::protocol::{MsgView, View};
use lightcone_sim::{Ctx, Event, NodeId};

use super::election::Waits;
use super::facts::CallerFact;
use super::{Bully, Msg, Server, Standing, StateVector, Timer, describe};

pub(super) trait Algorithm: Debug + Sync {
    fn boot(&self, bully: &Bully, server: &mut Server, ctx: &mut Ctx<'_, Bully>);

    fn on(&self, bully: &Bully, server: &mut Server, event: Event<'_, Bully>, ctx: &mut Ctx<'_, Bully>);

    fn view(&self, vector: &StateVector) -> View;

    fn describe(&self, msg: &Msg) -> MsgView;

    fn describe_timer(&self, timer: Timer) -> &'static str;

    fn pseudocode(&self) -> &'static str;

    fn monitors(&self) -> Vec<Box<dyn Monitor<Bully>>>;

    /// Whether a live node must agree with the others, given the nodes that are `up`.
    fn must_agree(&self, vector: &StateVector, up: &[NodeId]) -> bool;

    /// Whether a coordinator has finished its election, in a group of several servers.
    fn has_followers(&self, vector: &StateVector) -> bool;

    /// The faults under which the invariants hold.
    fn tolerates(&self) -> Hazards;
}

#[derive(Debug)]
pub(super) struct GarciaMolina;

impl Algorithm for GarciaMolina {
    /// Clears `halted_by` and schedules an election (procedure Recovery).
    fn boot(&self, bully: &Bully, server: &mut Server, ctx: &mut Ctx<'_, Bully>) {
        ctx.report(CallerFact::Boots);
        ctx.persist(|vector| {
            vector.standing = Standing::Down;
            vector.halted_by = None;
        });
        bully.wait(server, Waits::Recovery, ctx);
    }

    fn on(&self, bully: &Bully, server: &mut Server, event: Event<'_, Bully>, ctx: &mut Ctx<'_, Bully>) {
        bully.on_server(server, event, ctx);
    }

    fn view(&self, vector: &StateVector) -> View {
        describe::server(vector)
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: Timer) -> &'static str {
        describe::timer(timer)
    }

    fn pseudocode(&self) -> &'static str {
        include_str!("rules.txt")
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Bully>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn must_agree(&self, _: &StateVector, _: &[NodeId]) -> bool {
        true
    }

    fn has_followers(&self, vector: &StateVector) -> bool {
        !vector.up.is_empty()
    }

    fn tolerates(&self) -> Hazards {
        hunted::FAIL_STOP
    }
}
