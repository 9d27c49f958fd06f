//! Runs of a protocol, for a search that begins in one or shows what it has found as one.

use lightcone_sim::current::Traffic;
use lightcone_sim::explored::{Explored, Milestone};
use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::registry::Start as StartRun;
use lightcone_sim::run::Run;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

/// How the runs of one protocol are started and read.
#[derive(Clone, Copy)]
pub struct Runs {
    start: StartRun,
    pub(crate) milestones: fn(&dyn Session, NodeId) -> Vec<Milestone>,
    pub(crate) traffic: fn(&dyn Session) -> Result<Traffic, String>,
}

impl Runs {
    /// `start` must start runs of this protocol. Each crate that names [`lightcone_sim::registry::start`] compiles the protocol's
    /// part of the engine again, so a crate that has it already may hand it in.
    pub const fn of<P: Explored>(start: StartRun) -> Runs {
        Runs { start, milestones: milestones::<P>, traffic: |run| typed::<P>(run).traffic() }
    }

    /// The run of a scenario up to a moment, or why there is none.
    pub(crate) fn play(&self, scenario: Scenario, until: Ns) -> Result<Box<dyn Session>, String> {
        let mut run = self.start(scenario)?;
        run.run_until(until, u64::MAX);
        Ok(run)
    }

    pub(crate) fn start(&self, scenario: Scenario) -> Result<Box<dyn Session>, String> {
        (self.start)(scenario).map_err(|error| error.0)
    }
}

/// The moment that a run has reached.
pub(crate) fn end(run: &dyn Session) -> Key {
    Key::end_of(run.trace().reached())
}

/// A run with its types.
pub(crate) fn typed<P: Explored>(run: &dyn Session) -> &Run<P> {
    run.as_any().downcast_ref().expect("a model plays runs of its own protocol")
}

/// What a node's state makes true for ever, at the moment that the run has reached.
fn milestones<P: Explored>(run: &dyn Session, node: NodeId) -> Vec<Milestone> {
    let run = typed::<P>(run);
    match &run.local(node) {
        Some(local) => run.protocol().milestones(node, local),
        None => Vec::new(),
    }
}
