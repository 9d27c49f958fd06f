//! Command failures and exit status.

use std::fmt;
use std::io::{self, Write};

use lightcone_formats::link::BadLink;
use lightcone_sim::validate::BadScenario;

/// The exit status of a command that was able to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Code {
    Fine,
    /// An invariant or a promised model was violated.
    Violated,
    /// The run was not computed to its end.
    Unfinished,
    /// `lightcone maelstrom` has Maelstrom's exit codes.
    Maelstrom(u8),
}

impl Code {
    fn number(self) -> i32 {
        match self {
            Code::Fine => 0,
            Code::Violated => 1,
            Code::Unfinished => 3,
            Code::Maelstrom(code) => code.into(),
        }
    }
}

const BAD_INPUT: i32 = 2;

#[derive(Debug)]
pub(crate) enum Failure {
    /// The message says what is wrong, where, and how to fix it.
    BadInput(String),
    /// Memory would run out. The message says how far the command got and what would fit.
    OutOfMemory(Code, String),
    Io(io::Error),
}

impl Failure {
    pub(crate) fn bad<T>(sentence: impl Into<String>) -> Result<T, Failure> {
        Err(Failure::BadInput(sentence.into()))
    }

    /// Prefixes the message with `what`, such as a file name. I/O errors are unchanged.
    pub(crate) fn about(self, what: impl fmt::Display) -> Failure {
        match self {
            Failure::BadInput(sentence) => Failure::BadInput(format!("{what}: {sentence}")),
            Failure::OutOfMemory(code, sentence) => Failure::OutOfMemory(code, format!("{what}: {sentence}")),
            io => io,
        }
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Failure {
        Failure::Io(error)
    }
}

impl From<BadScenario> for Failure {
    fn from(error: BadScenario) -> Failure {
        Failure::BadInput(error.to_string())
    }
}

impl From<BadLink> for Failure {
    fn from(error: BadLink) -> Failure {
        Failure::BadInput(error.to_string())
    }
}

impl From<clap::Error> for Failure {
    /// Keeps the first paragraph of clap's message as one line, and drops the usage and tips.
    fn from(error: clap::Error) -> Failure {
        let text = error.to_string();
        let paragraph = text.split("\n\n").next().unwrap_or_default();
        let words: Vec<&str> = paragraph.split_whitespace().collect();
        let sentence = words.join(" ");
        Failure::BadInput(sentence.strip_prefix("error: ").unwrap_or(&sentence).to_owned())
    }
}

/// Prints any failure to stderr and returns the exit code. A broken pipe is not an error.
pub(crate) fn exit_code(result: Result<Code, Failure>, err: &mut dyn Write) -> i32 {
    let (code, sentence) = match result {
        Ok(code) => return code.number(),
        Err(Failure::Io(error)) if error.kind() == io::ErrorKind::BrokenPipe => return Code::Fine.number(),
        Err(Failure::Io(error)) => (BAD_INPUT, format!("cannot read or write: {error}")),
        Err(Failure::BadInput(sentence)) => (BAD_INPUT, sentence),
        Err(Failure::OutOfMemory(code, sentence)) => (code.number(), sentence),
    };
    // If stderr is closed, only the exit code reports the failure.
    let _ = writeln!(err, "lightcone: {}", sentence.replace(char::is_control, " "));
    code
}

/// Ignores a broken pipe, so that the command can still return its exit code.
pub(crate) fn unless_closed(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| if error.kind() == io::ErrorKind::BrokenPipe { Ok(()) } else { Err(error) })
}

pub(crate) fn count(number: usize, one: &str, more: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { more })
}
