//! Objects with a small state: mutex, consensus and counter.

use serde_json::Value;

use super::super::sequential::{Answer, Hint, Sequential, StateAfter};
use super::{shown, unknown, whole};
use crate::value::Numerals;

/// A lock: `acquire` waits until it is free, and any client may `release` it.
pub struct Mutex;

impl Sequential for Mutex {
    /// Whether the mutex is held.
    type State = bool;
    /// `true` for `acquire`, `false` for `release`.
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
            "acquire" | "release" => Ok((answer != Answer::Failed).then_some(f == "acquire")),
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

/// A consensus object: every `propose` returns the first value that was proposed.
pub struct Consensus;

impl Sequential for Consensus {
    type State = Option<Value>;
    /// The proposed value, and the result if it is known.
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

/// A counter: `add` takes an integer, and `read` returns the sum. Numbers may be given as strings.
pub struct Counter;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Sum {
    Add(i128),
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
            // Fewer than 2^64 additions of 64-bit numbers cannot overflow the sum.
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

/// A `Counter` whose reads must have the same JSON type (number or string) as the added values.
pub(crate) struct ExactCounter(pub Numerals);

impl Sequential for ExactCounter {
    type State = i128;
    type Call = Sum;

    fn begin(&self, initial: Option<&Value>) -> Result<i128, String> {
        Counter.begin(initial)
    }

    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Sum>, String> {
        match (f, answer) {
            // No sum equals `i128::MIN`, so a result of the wrong type never matches.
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
