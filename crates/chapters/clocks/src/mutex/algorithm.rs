//! The parts in which the two algorithms differ. They share clients, channels, restarts and invariants.

use std::fmt::Debug;

use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::{MsgView, View};
use lightcone_sim::{Ctx, NodeId};

use super::messages::Body;
use super::process::Process;
use super::{Mutex, Variant, describe};

pub(super) trait Algorithm: Debug + Sync {
    fn needs_fifo(&self, mutex: &Mutex) -> bool;

    fn handle(
        &self,
        mutex: &Mutex,
        process: &mut Process,
        from: NodeId,
        body: Body,
        ctx: &mut Ctx<'_, Mutex>,
    );

    fn leave(&self, mutex: &Mutex, process: &mut Process, ctx: &mut Ctx<'_, Mutex>);

    fn view(&self, mutex: &Mutex, process: &Process) -> View;

    fn pictures(&self, process: &Process) -> Vec<Picture>;

    fn describe(&self, mutex: &Mutex, body: &Body) -> MsgView;

    fn pseudocode(&self) -> &'static str;
}

#[derive(Debug)]
pub(super) struct Lamport;

impl Algorithm for Lamport {
    fn needs_fifo(&self, mutex: &Mutex) -> bool {
        mutex.params.variant != Variant::NoFifo
    }

    fn handle(
        &self,
        mutex: &Mutex,
        process: &mut Process,
        from: NodeId,
        body: Body,
        ctx: &mut Ctx<'_, Mutex>,
    ) {
        process.handle(mutex, from, body, ctx);
    }

    fn leave(&self, mutex: &Mutex, process: &mut Process, ctx: &mut Ctx<'_, Mutex>) {
        process.leave(mutex, ctx);
    }

    fn view(&self, mutex: &Mutex, process: &Process) -> View {
        describe::process_view(mutex, process)
    }

    fn pictures(&self, process: &Process) -> Vec<Picture> {
        describe::pictures(process)
    }

    fn describe(&self, mutex: &Mutex, body: &Body) -> MsgView {
        describe::message(mutex, body)
    }

    fn pseudocode(&self) -> &'static str {
        include_str!("rules.txt")
    }
}
