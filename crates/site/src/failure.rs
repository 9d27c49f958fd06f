//! Server errors.

use std::{fmt, io};

/// Why a site is not served.
#[derive(Debug)]
pub enum Failure {
    /// The address to serve on could not be had.
    Address {
        /// The port that was asked for.
        port: u16,
        /// The operating system's error.
        source: io::Error,
    },
    /// The server stopped accepting connections.
    Serving(io::Error),
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Failure::Address { port, source } => {
                write!(f, "could not serve on port {port} of 127.0.0.1: {source}; try another with --port")
            }
            Failure::Serving(source) => write!(f, "the server stopped: {source}"),
        }
    }
}

impl std::error::Error for Failure {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Failure::Address { source, .. } | Failure::Serving(source) => Some(source),
        }
    }
}
