//! The `lightcone` command, with all built-in protocols.

#[cfg(not(windows))]
use std::env::args_os;
use std::io::{self, BufWriter};
use std::process::ExitCode;

// The shells of Windows leave patterns such as `*.json` to the program.
#[cfg(windows)]
use wild::args_os;

fn main() -> ExitCode {
    let code = lightcone_cli::main_with(
        lightcone_protocols::all(),
        args_os(),
        &mut io::stdin().lock(),
        &mut BufWriter::with_capacity(1 << 16, io::stdout().lock()),
        &mut io::stderr().lock(),
    );
    ExitCode::from(code as u8)
}
