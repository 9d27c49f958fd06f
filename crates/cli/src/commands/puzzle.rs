//! `lightcone puzzle`

use std::path::Path;

use clap::Args;
use lightcone_exercises::puzzle::{Referee, Rung, ladder};
use lightcone_sim::ProtocolEntry;

use super::lab::assign::read_text;
use crate::Streams;
use crate::failure::{Code, Failure};
use crate::files::Files;

/// The most solutions that a search prints.
const MAX_PRINTED: usize = 8;

/// Which puzzle to take, and what to do with it.
#[derive(Debug, Args)]
pub(crate) struct PuzzleArgs {
    /// A file, or the name of a puzzle of the course. Without it, list those.
    puzzle: Option<String>,
    /// Print the text for students, which has the par in place of the solution.
    #[arg(long, group = "job", requires = "puzzle")]
    students: bool,
    /// Print the solution as a text of moves, for `lightcone story -`.
    #[arg(long, group = "job", requires = "puzzle")]
    solution: bool,
    /// Judge the moves in this file, which has no line for the protocol.
    #[arg(long, value_name = "FILE", group = "job", requires = "puzzle")]
    moves: Option<String>,
    /// Make this many random attempts, and print the shortest solutions among them.
    #[arg(long, value_name = "N", group = "job", requires = "puzzle")]
    search: Option<usize>,
    /// The seed of the search.
    #[arg(long, value_name = "N", default_value_t = 1, requires = "search")]
    seed: u64,
}

pub(super) fn run(
    args: &PuzzleArgs,
    registry: &[ProtocolEntry],
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let out = &mut *streams.out;
    let Some(name) = &args.puzzle else {
        for Rung { name, puzzle, .. } in ladder() {
            writeln!(out, "{name:24} par {:<2}  {}", puzzle.par, puzzle.goal)?;
        }
        return Ok(Code::Fine);
    };

    let text = match Rung::named(name).filter(|_| !Path::new(name).exists()) {
        Some(rung) => rung.puzzle.text(),
        None => read(name)?,
    };
    let referee = Referee::read(&text, registry).or_else(|bad| Failure::bad(format!("{name}: {bad}")))?;
    let puzzle = &referee.puzzle;

    if let Some(file) = &args.moves {
        let verdict = referee.play(&read(file)?).and_then(|run| referee.judge(&run));
        let verdict = verdict.or_else(|why| Failure::bad(format!("{file}: {why}")))?;
        let outcome = if verdict.solved_at.is_some() { "solved" } else { "not solved" };
        writeln!(out, "{outcome}: moves {}, par {}", verdict.count, puzzle.par)?;
        return Ok(if verdict.solved_at.is_some() { Code::Fine } else { Code::Violated });
    }
    if let Some(tries) = args.search {
        let found = referee.search(tries, args.seed);
        writeln!(out, "par {}; solutions found: {}", puzzle.par, found.len())?;
        for verdict in found.iter().take(MAX_PRINTED) {
            writeln!(out, "{}: {}", verdict.count, verdict.moves.trim_end().replace('\n', "; "))?;
        }
        let is_beaten = found.iter().any(|it| it.count < puzzle.par);
        return Ok(if is_beaten { Code::Violated } else { Code::Fine });
    }

    match () {
        () if args.students => write!(out, "{}", puzzle.for_students())?,
        () if args.solution && !puzzle.has_solution() => {
            return Failure::bad(format!("{name} has only its par"));
        }
        () if args.solution => {
            puzzle.worked().lines().filter(|it| !it.is_empty()).try_for_each(|it| writeln!(out, "{it}"))?
        }
        () => {
            let solution =
                if puzzle.has_solution() { "its solution reaches the goal" } else { "it has no solution" };
            writeln!(out, "{}: par {}, and {solution}", puzzle.title, puzzle.par)?;
        }
    }
    Ok(Code::Fine)
}

fn read(file: &str) -> Result<String, Failure> {
    read_text(Path::new(file), &Files::default()).map_err(Failure::BadInput)
}
