//! `lightcone link`

use lightcone_formats::checksum::Seal;
use lightcone_formats::link;
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, ProtocolEntry};

use crate::Streams;
use crate::failure::{Code, Failure};
use crate::settings;
use crate::simulation::Simulation;

pub(super) fn run(
    registry: &[ProtocolEntry],
    mut simulation: Simulation<'_>,
    at: Option<Ns>,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    if !simulation.is_finished() {
        return Ok(simulation.conclude(streams.err)?);
    }
    let fragment = fragment(registry, &mut simulation, at);
    if fragment.len() > link::MAX_LINK {
        let length = fragment.len();
        writeln!(
            streams.err,
            "lightcone: this link has {length} characters, and some programs cut long links off. `lightcone scenario` writes a file instead"
        )?;
    }
    writeln!(streams.out, "#{fragment}")?;
    Ok(simulation.conclude(streams.err)?)
}

/// Returns the URL fragment, without `#`, that opens the run at `at`, or else at the document's playhead.
pub(super) fn fragment(
    registry: &[ProtocolEntry],
    simulation: &mut Simulation<'_>,
    at: Option<Ns>,
) -> String {
    let end = simulation.end();
    let document = &mut simulation.document;
    // Drop parameters that have their default value, so that the link is more likely to use the readable format.
    settings::abbreviate(&mut document.scenario, simulation.entry);
    document.playhead = at.map(Key::end_of).or(document.playhead);
    document.sealed = Some(Seal::of(simulation.session.as_ref(), document.playhead.unwrap_or(end)));
    link::to_fragment(document, registry)
}
