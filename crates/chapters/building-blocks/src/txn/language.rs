//! The small language in which transactions are written: `txn r x, if x >= 10, w x -10`.
//!
//! | step | effect |
//! |---|---|
//! | `r x`, `r t*` | reads an item, or all items whose keys begin with `t` |
//! | `fetch x` | moves the transaction's cursor to an item and reads it |
//! | `lock x` | reads an item in order to write it (`SELECT … FOR UPDATE`) |
//! | `w x 5` | writes a value |
//! | `w x +5`, `w x -5` | writes relative to the value that this transaction last saw in `x` |
//! | `append z 3` | appends to a list, in one step |
//! | `if x + y >= 10` | aborts unless this holds for the values that this transaction has seen |
//! | `wait 50ms` | sleeps, by the client's clock |
//! | `commit` | commits the transaction, which must not have written yet, and starts another |
//! | `abort` | aborts |
//!
//! The transaction commits after its last step. An operation that contains `commit` is one operation in the history,
//! but two transactions in the store.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_sim::Ns;

use super::items::{Constraint, Items, Key};
use super::spoken;

/// The maximum length of a transaction's text, in bytes.
const MAX_TRANSACTION_BYTES: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Op {
    pub steps: Vec<Step>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    Read(ReadMode, Items),
    Write(Key, Amount),
    Append(Key, i64),
    /// Aborts unless the constraint holds.
    If(Constraint),
    Wait(Ns),
    /// Commits, and runs the remaining steps in a new transaction.
    Commit,
    Abort,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ReadMode {
    /// An ordinary read at the store's isolation level.
    Plainly,
    /// Moves the cursor to the item and reads it.
    ByCursor,
    /// As in `SELECT … FOR UPDATE`.
    ForUpdate,
    /// A snapshot read by a read-only transaction, in stores that offer it.
    LookingBack,
}

impl ReadMode {
    pub fn verb(self) -> &'static str {
        match self {
            ReadMode::Plainly | ReadMode::LookingBack => "r",
            ReadMode::ByCursor => "fetch",
            ReadMode::ForUpdate => "lock",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Amount {
    To(i64),
    /// Relative to the value that the transaction last saw.
    By(i64),
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        if text.len() > MAX_TRANSACTION_BYTES {
            return Err(format!("it must be shorter than that: {MAX_TRANSACTION_BYTES} letters at most"));
        }
        let steps = text
            .strip_prefix("txn ")
            .map(str::to_owned)
            .or_else(|| spoken::written(text))
            .ok_or("it must be `txn STEP, STEP, …`, as in `txn r x, w x 5`")?;
        let steps = steps.split(',').map(|step| step.trim().parse()).collect::<Result<Vec<Step>, _>>()?;
        for (index, step) in steps.iter().enumerate() {
            let unseen = step.looks_at().into_iter().find(|items| {
                !steps[..index].iter().any(|before| before.touches().is_some_and(|seen| seen.meet(items)))
            });
            if let Some(unseen) = unseen {
                return Err(format!("`{step}` needs to know `{unseen}`: read it before"));
            }
        }
        // Reject writes before an explicit `commit`: they could not be undone if the rest of the operation aborted.
        let last = steps.iter().rposition(|step| *step == Step::Commit).unwrap_or(0);
        if let Some(step) = steps[..last].iter().find(|step| step.writes()) {
            return Err(format!("`{step}` must come after `commit`: before it a transaction only reads"));
        }
        Ok(Op { steps })
    }
}

impl Op {
    pub fn writes_nothing(&self) -> bool {
        !self.steps.iter().any(|step| step.writes() || matches!(step, Step::Read(ReadMode::ForUpdate, _)))
    }
}

impl Step {
    fn writes(&self) -> bool {
        matches!(self, Step::Write(..) | Step::Append(..))
    }

    /// The items whose values this step needs from earlier steps.
    fn looks_at(&self) -> Vec<Items> {
        match self {
            Step::Write(key, Amount::By(_)) => vec![Items::One(key.clone())],
            Step::If(constraint) => constraint.items().cloned().collect_vec(),
            _ => Vec::new(),
        }
    }

    /// The items whose values the transaction knows after this step.
    fn touches(&self) -> Option<Items> {
        match self {
            Step::Read(_, items) => Some(items.clone()),
            Step::Write(key, _) => Some(Items::One(key.clone())),
            _ => None,
        }
    }
}

impl FromStr for Step {
    type Err = String;

    fn from_str(text: &str) -> Result<Step, String> {
        let number = |word: &str| word.parse::<i64>().map_err(|_| format!("`{word}` is no whole number"));
        let words: Vec<&str> = text.split_whitespace().collect();
        Ok(match words[..] {
            ["r", items] => Step::Read(ReadMode::Plainly, items.parse()?),
            ["fetch", key] => Step::Read(ReadMode::ByCursor, Items::One(key.parse()?)),
            ["lock", key] => Step::Read(ReadMode::ForUpdate, Items::One(key.parse()?)),
            ["w", key, by] if by.starts_with(['+', '-']) => {
                Step::Write(key.parse()?, Amount::By(number(by)?))
            }
            ["w", key, to] => Step::Write(key.parse()?, Amount::To(number(to)?)),
            ["append", key, element] => Step::Append(key.parse()?, number(element)?),
            ["if", ..] => Step::If(text["if".len()..].trim().parse()?),
            ["wait", span] => Step::Wait(span.parse::<Ns>()?),
            ["commit"] => Step::Commit,
            ["abort"] => Step::Abort,
            _ => {
                return Err(format!(
                    "`{text}` is no step: there are `r x`, `fetch x`, `lock x`, `w x 5`, `w x +5`, `append z 3`, \
                     `if x >= 5`, `wait 50ms`, `commit` and `abort`"
                ));
            }
        })
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.alternate() {
            return f.write_str(&spoken::words(&self.steps));
        }
        write!(f, "txn {}", self.steps.iter().join(", "))
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Read(how, items) => write!(f, "{} {items}", how.verb()),
            Step::Write(key, Amount::To(to)) => write!(f, "w {key} {to}"),
            Step::Write(key, Amount::By(by)) => write!(f, "w {key} {by:+}"),
            Step::Append(key, element) => write!(f, "append {key} {element}"),
            Step::If(constraint) => write!(f, "if {constraint}"),
            Step::Wait(span) => {
                let text = span.to_string().replace(' ', "");
                // `Display` rounds, so fall back to nanoseconds if the text does not parse back exactly.
                if text.parse() == Ok(*span) {
                    write!(f, "wait {text}")
                } else {
                    write!(f, "wait {}ns", span.0)
                }
            }
            Step::Commit => f.write_str("commit"),
            Step::Abort => f.write_str("abort"),
        }
    }
}
