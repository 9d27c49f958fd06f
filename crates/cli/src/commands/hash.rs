//! `lightcone hash`

use crate::Streams;
use crate::failure::{Code, Failure};
use crate::simulation::Simulation;

pub(super) fn run(simulation: &Simulation<'_>, streams: &mut Streams<'_>) -> Result<Code, Failure> {
    // The hash of an unfinished run could be mistaken for that of the whole run.
    if simulation.is_finished() {
        let digits: String =
            simulation.session.hash(simulation.end()).iter().map(|byte| format!("{byte:02x}")).collect();
        writeln!(streams.out, "{digits}")?;
    }
    Ok(simulation.conclude(streams.err)?)
}
