//! `lightcone save`

use std::path::Path;

use lightcone_formats::page;
use lightcone_sim::{Ns, ProtocolEntry};

use super::link;
use crate::Streams;
use crate::failure::{Code, Failure, unless_closed};
use crate::files::earlier;
use crate::simulation::Simulation;

pub(super) fn run(
    registry: &[ProtocolEntry],
    mut simulation: Simulation<'_>,
    at: Option<Ns>,
    (page, output): (Option<&Path>, &Path),
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    if !simulation.is_finished() {
        return Ok(simulation.conclude(streams.err)?);
    }
    let script = crate::page::script(page, &streams.files)?;
    let fragment = link::fragment(registry, &mut simulation, at);
    let html = page::html(&script, simulation.entry.title, &fragment).or_else(|bad| {
        Failure::bad(page.map_or(bad.to_string(), |page| format!("{}: {bad}", page.display())))
    })?;
    if output.as_os_str() == "-" {
        unless_closed(streams.out.write_all(html.as_bytes()).and_then(|()| streams.out.flush()))?;
    } else {
        streams.files.write(output, html, earlier::export)?;
    }
    Ok(simulation.conclude(streams.err)?)
}
