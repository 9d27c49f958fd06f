//! The command line as a library: [`main_with`] runs it over any registry of protocols, including your own. Start with
//! `args.rs`, which declares the commands, and `commands.rs`, which dispatches them.
//!
//! ```
//! use lightcone_cli::main_with;
//!
//! let mut out = Vec::new();
//! let args = ["lightcone", "list"].map(Into::into);
//! let code = main_with(lightcone_protocols::all(), args, &mut std::io::empty(), &mut out, &mut Vec::new());
//! assert_eq!(code, 0);
//! ```
//!
//! Only results go to stdout. The exit code is 0 on success, 1 if an invariant or a promised model was violated, 2 for bad input (explained in
//! one line on stderr), and 3 if the run was not finished.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod args;
mod clients;
mod commands;
mod failure;
mod files;
mod log;
mod memory;
mod page;
mod settings;
mod simulation;
mod source;

use std::ffi::OsString;
use std::io::{Read, Write};

use clap::FromArgMatches;
use lightcone_sim::ProtocolEntry;

use crate::failure::{Code, Failure};
use crate::files::Files;

struct Streams<'a> {
    input: &'a mut dyn Read,
    out: &'a mut dyn Write,
    err: &'a mut dyn Write,
    files: Files,
}

/// Runs the command line over these protocols and returns the exit code. The first argument is the program's name.
pub fn main_with(
    registry: &[ProtocolEntry],
    args: impl IntoIterator<Item = OsString>,
    stdin: &mut dyn Read,
    stdout: &mut dyn Write,
    stderr: &mut dyn Write,
) -> i32 {
    let mut streams = Streams { input: stdin, out: stdout, err: stderr, files: Files::default() };
    let matches = args::help::command().try_get_matches_from(args);
    let result = match matches.and_then(|matches| args::Cli::from_arg_matches(&matches)) {
        Ok(cli) => {
            streams.files = Files::new(cli.force);
            commands::run(registry, cli.command, &mut streams)
        }
        Err(error) if error.use_stderr() => Err(Failure::from(error)),
        Err(help) => write!(streams.out, "{help}").map(|()| Code::Fine).map_err(Failure::from),
    };
    // Keep the command's exit code even if the reader has closed stdout.
    let result = result.and_then(|code| Ok(failure::unless_closed(streams.out.flush()).map(|()| code)?));
    failure::exit_code(result, streams.err)
}
