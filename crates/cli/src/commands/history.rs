//! `lightcone history`

use lightcone_check::{History, read, runs, write};

use crate::args::Budget;
use crate::failure::{Code, Failure, unless_closed};
use crate::simulation::Simulation;
use crate::source::Source;
use crate::{Streams, clients};

pub(super) fn run(source: Source<'_>, budget: Budget, streams: &mut Streams<'_>) -> Result<Code, Failure> {
    if clients::is_history(&source.content) {
        let history = read::history(source.content.as_bytes(), None);
        print(&history.map_err(|bad| Failure::BadInput(bad.to_string()))?, streams)?;
        return Ok(Code::Fine);
    }
    let simulation = Simulation::new(source, budget)?;
    print(&runs::history_of(simulation.session.as_ref(), simulation.end()).history, streams)?;
    Ok(simulation.conclude(streams.err)?)
}

fn print(history: &History, streams: &mut Streams<'_>) -> Result<(), Failure> {
    let written = write::json_lines(history, streams.out).and_then(|()| streams.out.flush());
    Ok(unless_closed(written)?)
}
