//! `lightcone export`

use std::fs;
use std::path::Path;

use lightcone_formats::export::{Format, export};

use crate::Streams;
use crate::failure::{Code, Failure, unless_closed};
use crate::simulation::Simulation;

pub(super) fn run(
    simulation: &Simulation<'_>,
    format: Format,
    output: Option<&Path>,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let text = export(simulation.session.as_ref(), format, simulation.until());
    match output.filter(|output| output.as_os_str() != "-") {
        Some(output) => {
            if let Err(error) = fs::write(output, text) {
                return Failure::bad(format!("cannot write {}: {error}", output.display()));
            }
        }
        None => {
            let written = streams.out.write_all(text.as_bytes()).and_then(|()| streams.out.flush());
            unless_closed(written)?;
        }
    }
    Ok(simulation.conclude(streams.err)?)
}
