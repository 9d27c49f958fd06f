//! Command failures and exit status.

use std::fmt;
use std::io::{self, Write};

use lightcone_formats::link::BadLink;
use lightcone_sim::validate::BadScenario;

/// How a command ended that was able to do its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Code {
    /// All is well.
    Fine,
    /// A monitor was violated.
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

/// Bad input.
const BAD_INPUT: i32 = 2;

/// Why a command could not do its work.
#[derive(Debug)]
pub(crate) enum Failure {
    /// The input was bad; the sentence says what, where, and what would be right.
    BadInput(String),
    /// Memory would run out. The sentence says how far the command came, and what would fit.
    OutOfMemory(Code, String),
    /// Reading or writing failed.
    Io(io::Error),
}

impl Failure {
    /// Bad input, told in a sentence.
    pub(crate) fn bad<T>(sentence: impl Into<String>) -> Result<T, Failure> {
        Err(Failure::BadInput(sentence.into()))
    }

    /// The same, with what the sentence is about before it.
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
    /// The parser's first paragraph as one line; usage and tips behind it are what `--help` is for.
    fn from(error: clap::Error) -> Failure {
        let text = error.to_string();
        let paragraph = text.split("\n\n").next().unwrap_or_default();
        let words: Vec<&str> = paragraph.split_whitespace().collect();
        let sentence = words.join(" ");
        Failure::BadInput(sentence.strip_prefix("error: ").unwrap_or(&sentence).to_owned())
    }
}

/// The exit code, once stderr has been told what went wrong. A reader that has gone away is nothing wrong.
pub(crate) fn exit_code(result: Result<Code, Failure>, err: &mut dyn Write) -> i32 {
    let (code, sentence) = match result {
        Ok(code) => return code.number(),
        Err(Failure::Io(error)) if error.kind() == io::ErrorKind::BrokenPipe => return Code::Fine.number(),
        Err(Failure::Io(error)) => (BAD_INPUT, format!("cannot read or write: {error}")),
        Err(Failure::BadInput(sentence)) => (BAD_INPUT, sentence),
        Err(Failure::OutOfMemory(code, sentence)) => (code.number(), sentence),
    };
    // Where stderr is closed too, the exit code alone must do.
    let _ = writeln!(err, "lightcone: {}", sentence.replace(char::is_control, " "));
    code
}

/// Lets a command that has been told to stop writing conclude all the same.
pub(crate) fn unless_closed(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| if error.kind() == io::ErrorKind::BrokenPipe { Ok(()) } else { Err(error) })
}

/// So many of something: `1 line`, `2 lines`.
pub(crate) fn count(number: usize, one: &str, more: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { more })
}
