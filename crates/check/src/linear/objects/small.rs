//! Objects that hold little: a mutex, a decision, a sum.

use serde_json::Value;

use super::super::sequential::{Answer, Hint, Sequential, StateAfter};
use super::{shown, unknown, whole};
use crate::value::Numerals;

/// `acquire`, which waits until it is free, and `release`, by anybody.
pub struct Mutex;

impl Sequential for Mutex {
    /// Whether it is held.
    type State = bool;
    /// Whether it is held afterwards; before, it was not so.
    type Call = bool;

    fn begin(&self, initial: Option<&Value>) -> Result<bool, String> {
        match initial {
            None | Some(Value::Null | Value::Bool(false)) => Ok(false),
            Some(Value::Bool(true)) => Ok(true),
            Some(Value::String(word)) if word == "free" => Ok(false),
            Some(Value::String(word)) if word == "held" => Ok(true),
            Some(other) => Err(format!("a mutex begins \"free\" or \"held\", not {}", shown(other))),
        }
    }

    fn call(&self, f: &str, _: &Value, answer: Answer<'_>) -> Result<Option<bool>, String> {
        match f {
            "acquire" | "release" => Ok(Some(f == "acquire").filter(|_| answer != Answer::Failed)),
            _ => Err(unknown(f, "`acquire` and `release`")),
        }
    }

    fn apply(&self, state: &bool, call: &bool) -> Option<bool> {
        (state != call).then_some(*call)
    }

    fn hint(&self, call: &bool) -> Hint<bool> {
        Hint { needs: Some(!call), leaves: StateAfter::This(*call) }
    }
}

/// `propose` of a value, which returns the one that was chosen: the first that was proposed.
pub struct Consensus;

impl Sequential for Consensus {
    /// What is chosen.
    type State = Option<Value>;
    /// What is proposed, and what was returned if that is known.
    type Call = (Value, Option<Value>);

    fn begin(&self, initial: Option<&Value>) -> Result<Option<Value>, String> {
        Ok(initial.filter(|initial| !initial.is_null()).cloned())
    }

    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Self::Call>, String> {
        match (f, answer) {
            ("propose", Answer::Told(result)) => Ok(Some((argument.clone(), Some(result.clone())))),
            ("propose", Answer::Unknown) => Ok(Some((argument.clone(), None))),
            ("propose", Answer::Failed) => Ok(None),
            _ => Err(unknown(f, "`propose`s")),
        }
    }

    fn apply(&self, chosen: &Option<Value>, (proposed, result): &Self::Call) -> Option<Option<Value>> {
        let chosen = chosen.as_ref().unwrap_or(proposed);
        result.as_ref().is_none_or(|result| result == chosen).then(|| Some(chosen.clone()))
    }

    fn hint(&self, (proposed, result): &Self::Call) -> Hint<Option<Value>> {
        let leaves = match result {
            Some(result) => StateAfter::This(Some(result.clone())),
            None => StateAfter::Maybe(Some(proposed.clone())),
        };
        Hint { needs: None, leaves }
    }
}

/// `add` of whole numbers, `read` of their sum. A number may be written as a text.
pub struct Counter;

/// A call of a counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Sum {
    /// This is added.
    Add(i128),
    /// This was the sum.
    Read(i128),
}

impl Sequential for Counter {
    type State = i128;
    type Call = Sum;

    fn begin(&self, initial: Option<&Value>) -> Result<i128, String> {
        match initial {
            None | Some(Value::Null) => Ok(0),
            Some(value) => {
                whole(value).ok_or_else(|| format!("a counter begins as a number, not as {}", shown(value)))
            }
        }
    }

    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Sum>, String> {
        let number = |value: &Value| {
            whole(value).ok_or_else(|| format!("a whole number is wanted, not {}", shown(value)))
        };
        Ok(match (f, answer) {
            ("add", Answer::Told(_) | Answer::Unknown) => Some(Sum::Add(number(argument)?)),
            ("read", Answer::Told(result)) => Some(Sum::Read(number(result)?)),
            ("add" | "read", _) => None,
            _ => return Err(unknown(f, "`add` and `read`")),
        })
    }

    fn apply(&self, state: &i128, call: &Sum) -> Option<i128> {
        match call {
            // Fewer than 2^64 numbers of 64 bits cannot overflow it.
            Sum::Add(added) => Some(state.wrapping_add(*added)),
            Sum::Read(result) => (result == state).then_some(*state),
        }
    }

    fn hint(&self, call: &Sum) -> Hint<i128> {
        match call {
            Sum::Read(result) => Hint { needs: Some(*result), leaves: StateAfter::Same },
            Sum::Add(_) => Hint { needs: None, leaves: StateAfter::More },
        }
    }
}

/// A [`Counter`] that returns its sum as its clients wrote what they added: as a number, or as a text.
pub(crate) struct ExactCounter(pub Numerals);

impl Sequential for ExactCounter {
    type State = i128;
    type Call = Sum;

    fn begin(&self, initial: Option<&Value>) -> Result<i128, String> {
        Counter.begin(initial)
    }

    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Sum>, String> {
        match (f, answer) {
            // No sum is so small.
            ("read", Answer::Told(result)) if self.0.differ_from(result) => Ok(Some(Sum::Read(i128::MIN))),
            _ => Counter.call(f, argument, answer),
        }
    }

    fn apply(&self, state: &i128, call: &Sum) -> Option<i128> {
        Counter.apply(state, call)
    }

    fn hint(&self, call: &Sum) -> Hint<i128> {
        Counter.hint(call)
    }
}
