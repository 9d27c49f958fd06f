//! The ways in which reading or running a program can fail.

use std::fmt;

use lightcone_sim::protocol::program::at_line;

use super::value::Value;

/// An error for the program's author.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Problem {
    /// From 1; 0 if no single line is at fault.
    pub line: u32,
    pub text: String,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => f.write_str(&self.text),
            line => f.write_str(&at_line(line, &self.text)),
        }
    }
}

#[derive(Debug)]
pub(crate) enum Cause {
    /// The value of a `throw`.
    Thrown(Value),
    /// The message of a `TypeError` that JavaScript throws, too.
    TypeError(String),
    /// A limit, or something that JavaScript would do and this evaluator does not. `try` cannot catch it.
    Refused(String),
    /// No error: the `await` with the number `at` leaves its function, to wait for a promise.
    Waits { at: usize, promise: usize },
}

/// Ends the evaluation of an expression early.
#[derive(Debug)]
pub(crate) struct Interruption {
    pub cause: Cause,
    /// 0 until the innermost expression has filled it in.
    pub line: u32,
    /// The variables of that line, as `name = value`.
    pub values: Vec<String>,
}

impl Interruption {
    pub(super) fn can_be_caught(&self) -> bool {
        matches!(self.cause, Cause::Thrown(_) | Cause::TypeError(_))
    }
}

pub(crate) type Result<T> = std::result::Result<T, Box<Interruption>>;

#[cold]
pub(crate) fn stop<T>(cause: Cause) -> Result<T> {
    Err(Box::new(Interruption { cause, line: 0, values: Vec::new() }))
}

#[cold]
pub(crate) fn refuse<T>(text: impl Into<String>) -> Result<T> {
    stop(Cause::Refused(text.into()))
}

pub(crate) fn refuse_in<T>(line: u32, text: &str) -> Result<T> {
    Err(Box::new(Interruption { cause: Cause::Refused(text.to_owned()), line, values: Vec::new() }))
}

#[cold]
pub(crate) fn type_error<T>(text: impl Into<String>) -> Result<T> {
    stop(Cause::TypeError(text.into()))
}
