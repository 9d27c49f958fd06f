//! Task errors: one sentence with the cause and the fix.

use std::fmt;
use std::io;
use std::path::PathBuf;

/// Why a task could not be done.
#[derive(Debug)]
pub enum Failure {
    /// The command line is wrong: clap's message.
    Usage(String),
    /// Something that must be installed is not, and cannot be installed from here.
    Missing {
        /// What is missing.
        thing: String,
        /// What would bring it.
        remedy: String,
    },
    /// A command could not be started.
    NotStarted {
        /// The command as one would type it.
        command: String,
        /// The operating system's error.
        source: io::Error,
    },
    /// A command ran and reported failure; what was wrong stands in its own output above.
    Command {
        /// The command as one would type it.
        command: String,
        /// How it ended.
        status: String,
    },
    /// A file or folder could not be read or written.
    File {
        /// What was being done, as in "read".
        doing: &'static str,
        /// The file or folder.
        path: PathBuf,
        /// The operating system's error.
        source: io::Error,
    },
    /// The page could not be put together.
    Page(String),
    /// A part of the built page has a path that does not change with its content.
    Unhashed(String),
    /// The page could not be served.
    Serving(lightcone_site::Failure),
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

impl From<lightcone_site::Failure> for Failure {
    fn from(failure: lightcone_site::Failure) -> Failure {
        Failure::Serving(failure)
    }
}
