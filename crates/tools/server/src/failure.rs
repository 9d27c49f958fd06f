//! Server errors.

use std::{fmt, io};

#[derive(Debug)]
pub enum Failure {
    Address { port: u16, source: io::Error },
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
