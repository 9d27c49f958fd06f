//! `lightcone run`

use lightcone_formats::lines::{write_json, write_text};

use crate::Streams;
use crate::args::Format;
use crate::failure::{Code, Failure, unless_closed};
use crate::simulation::Simulation;

pub(super) fn run(
    simulation: &Simulation<'_>,
    format: Format,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let write = match format {
        Format::Text => write_text,
        Format::Json => write_json,
    };
    let written = write(simulation.session.as_ref(), simulation.until(), streams.out)
        .and_then(|()| streams.out.flush());
    unless_closed(written)?;
    Ok(simulation.judge(streams.err)?)
}
