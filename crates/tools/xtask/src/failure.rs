//! Task errors: one sentence with the cause and the fix.

use std::fmt;
use std::io;
use std::path::PathBuf;

#[derive(Debug)]
pub enum Failure {
    /// The command line is wrong: clap's message.
    Usage(String),
    Missing {
        thing: String,
        remedy: String,
    },
    NotStarted {
        command: String,
        source: io::Error,
    },
    /// A command exited with an error, and has already printed the details.
    Command {
        command: String,
        status: String,
    },
    File {
        /// The verb for the error message, such as "read".
        doing: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    Page(String),
    /// A built file lacks a content hash in its path.
    Unhashed(String),
    Serving(lightcone_server::Failure),
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Failure::Usage(what) => f.write_str(what.trim_start_matches("error: ").trim_end()),
            Failure::Missing { thing, remedy } => write!(f, "{thing} is missing: {remedy}."),
            Failure::NotStarted { command, source } => {
                write!(f, "`{command}` could not be started: {source}.")
            }
            Failure::Command { command, status } => write!(f, "`{command}` failed ({status}); see above."),
            Failure::File { doing, path, source } => {
                write!(f, "could not {doing} {}: {source}.", path.display())
            }
            Failure::Page(why) => write!(f, "the page could not be put together: {why}."),
            Failure::Unhashed(name) => {
                write!(
                    f,
                    "dist/{name} needs a hash of its content in its path, or browsers will mix two builds."
                )
            }
            Failure::Serving(source) => write!(f, "{source}."),
        }
    }
}

impl std::error::Error for Failure {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Failure::NotStarted { source, .. } | Failure::File { source, .. } => Some(source),
            Failure::Serving(source) => Some(source),
            Failure::Usage(_)
            | Failure::Missing { .. }
            | Failure::Command { .. }
            | Failure::Page(_)
            | Failure::Unhashed(_) => None,
        }
    }
}

impl From<lightcone_server::Failure> for Failure {
    fn from(failure: lightcone_server::Failure) -> Failure {
        Failure::Serving(failure)
    }
}
