//! `lightcone availability`

use std::io::Write;
use std::ops::Range;

use lightcone_check::availability::Availability;
use lightcone_check::availability::service::{answered, apdex, calls, harvest};
use lightcone_sim::Ns;

use crate::Streams;
use crate::failure::{Code, Failure, unless_closed};
use crate::simulation::Simulation;

pub(super) fn run(
    simulation: &Simulation<'_>,
    window: Range<Ns>,
    within: Ns,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    if window.is_empty() {
        return Failure::bad(format!(
            "there is nothing to count: the window starts at {} and ends at {}",
            window.start, window.end
        ));
    }
    let session = simulation.session.as_ref();
    let found = Availability::new(session, window.clone(), within);
    let calls = calls(session, &found.told, window);
    unless_closed(write(
        &found,
        [answered(&calls, within), harvest(&calls, within), apdex(&calls, within)],
        streams.out,
    ))?;
    Ok(simulation.conclude(streams.err)?)
}

fn write(
    found: &Availability,
    [served, whole, apdex]: [Option<f64>; 3],
    out: &mut dyn Write,
) -> std::io::Result<()> {
    writeln!(
        out,
        "{:<8}{:<10}{:>7}{:>10}{:>9}{:>10}",
        "server", "call", "asked", "answered", "refused", "too late"
    )?;
    for ((server, kind), tally) in found.tallies() {
        writeln!(
            out,
            "{:<8}{kind:<10}{:>7}{:>10}{:>9}{:>10}",
            server.to_string(),
            tally.asked,
            tally.answered,
            tally.refused,
            tally.too_late
        )?;
    }
    let level =
        found.level(None).map_or("unknown: no client called a server".to_owned(), |level| level.to_string());
    writeln!(out, "availability: {level}")?;
    let mut share = |name: &str, share: Option<f64>| match share {
        Some(share) => writeln!(out, "{name}: {share:.3}"),
        None => Ok(()),
    };
    share("yield", served)?;
    share("harvest", whole)?;
    share("apdex", apdex)
}
