//! Simulator runs, used to start a search mid-run and to replay a counterexample.

use lightcone_sim::exploration::current::Traffic;
use lightcone_sim::exploration::explored::{Explored, Milestone};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Start as StartRun;
use lightcone_sim::{NodeId, Ns, Run, Scenario, Session};

/// Type-erased functions that start and inspect the runs of one protocol.
#[derive(Clone, Copy)]
pub struct Runs {
    start: StartRun,
    pub(crate) milestones: fn(&dyn Session, NodeId) -> Vec<Milestone>,
    pub(crate) traffic: fn(&dyn Session) -> Result<Traffic, String>,
}

impl Runs {
    /// `start` must start runs of protocol `P`. It is a parameter to save compile time: every crate that instantiates
    /// [`lightcone_sim::protocol::start_session`] compiles the engine for `P` again, so callers should pass an existing
    /// instantiation.
    pub const fn of<P: Explored>(start: StartRun) -> Runs {
        Runs { start, milestones: milestones::<P>, traffic: |run| typed::<P>(run).traffic() }
    }

    pub(crate) fn play(&self, scenario: Scenario, until: Ns) -> Result<Box<dyn Session>, String> {
        let mut run = self.start(scenario)?;
        run.run_until(until, u64::MAX);
        Ok(run)
    }

    pub(crate) fn start(&self, scenario: Scenario) -> Result<Box<dyn Session>, String> {
        (self.start)(scenario).map_err(|error| error.0)
    }
}

pub(crate) fn end(run: &dyn Session) -> Key {
    Key::end_of(run.trace().reached())
}

pub(crate) fn typed<P: Explored>(run: &dyn Session) -> &Run<P> {
    run.as_any().downcast_ref().expect("a model plays runs of its own protocol")
}

fn milestones<P: Explored>(run: &dyn Session, node: NodeId) -> Vec<Milestone> {
    let run = typed::<P>(run);
    match &run.local(node) {
        Some(local) => run.protocol().milestones(node, local),
        None => Vec::new(),
    }
}
