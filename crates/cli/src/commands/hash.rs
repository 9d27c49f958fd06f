//! `lightcone hash`

use crate::Streams;
use crate::failure::{Code, Failure};
use crate::simulation::Simulation;

pub(super) fn run(simulation: &Simulation<'_>, streams: &mut Streams<'_>) -> Result<Code, Failure> {
    // Print no hash for an unfinished run: it could be mistaken for the hash of the whole run.
    if simulation.is_finished() {
        let digits: String =
            simulation.session.hash(simulation.end()).iter().map(|byte| format!("{byte:02x}")).collect();
        writeln!(streams.out, "{digits}")?;
    }
    Ok(simulation.conclude(streams.err)?)
}
