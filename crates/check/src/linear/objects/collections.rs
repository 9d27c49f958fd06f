//! Queues, stacks, sets.

use std::collections::{BTreeSet, VecDeque};

use ecow::EcoString;
use serde_json::Value;

use super::super::sequential::{Answer, Hint, Sequential, StateAfter};
use super::{shown, unknown, whole};
use crate::value::{elements, identity};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Move {
    In(Value),
    /// Removes a value. Holds the result (null if the collection was empty), or `None` if it is unknown.
    Out(Option<Value>),
    Len(i128),
}

fn initial_list(initial: Option<&Value>) -> Result<&[Value], String> {
    match initial {
        None | Some(Value::Null) => Ok(&[]),
        Some(Value::Array(values)) => Ok(values),
        Some(other) => Err(format!("it begins as a list, not as {}", shown(other))),
    }
}

fn len(value: &Value) -> Result<Option<Move>, String> {
    let len = whole(value).ok_or_else(|| format!("`len` returns a number, not {}", shown(value)))?;
    Ok(Some(Move::Len(len)))
}

/// A FIFO queue with `enqueue`, `dequeue` and `len`. Dequeuing from an empty queue returns null.
pub struct Queue {
    /// Whether the queue is initially non-empty.
    pub is_filled: bool,
}

impl Sequential for Queue {
    type State = VecDeque<Value>;
    type Call = Move;

    fn begin(&self, initial: Option<&Value>) -> Result<VecDeque<Value>, String> {
        Ok(initial_list(initial)?.iter().cloned().collect())
    }

    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Move>, String> {
        Ok(match (f, answer) {
            ("len", Answer::Told(result)) => return len(result),
            ("enqueue" | "dequeue", Answer::Failed) | ("len", _) => None,
            ("enqueue", _) => Some(Move::In(argument.clone())),
            ("dequeue", Answer::Told(result)) => Some(Move::Out(Some(result.clone()))),
            ("dequeue", _) => Some(Move::Out(None)),
            _ => return Err(unknown(f, "`enqueue`, `dequeue` and `len`")),
        })
    }

    fn apply(&self, state: &VecDeque<Value>, call: &Move) -> Option<VecDeque<Value>> {
        if !can_return(call, state.front(), state.len()) {
            return None;
        }
        let mut state = state.clone();
        match call {
            Move::In(value) => state.push_back(value.clone()),
            Move::Out(_) => drop(state.pop_front()),
            Move::Len(_) => {}
        }
        Some(state)
    }

    fn hint(&self, call: &Move) -> Hint<VecDeque<Value>> {
        let alone = |value: &Value| VecDeque::from([value.clone()]);
        let leaves = match call {
            Move::Len(_) => StateAfter::Same,
            _ if self.is_filled => StateAfter::Any,
            // A dequeued null is indistinguishable from an empty queue.
            Move::In(Value::Null) => StateAfter::Any,
            Move::In(value) => StateAfter::In(alone(value)),
            Move::Out(result) => StateAfter::Out(result.as_ref().map(alone)),
        };
        Hint { needs: None, leaves }
    }

    fn size(&self, state: &VecDeque<Value>) -> usize {
        size_of::<Self::State>() + state.len() * size_of::<Value>()
    }
}

/// A stack with `push`, `pop` and `len`. Popping an empty stack returns null. The initial value lists the top last.
pub struct Stack;

impl Sequential for Stack {
    type State = Vec<Value>;
    type Call = Move;

    fn begin(&self, initial: Option<&Value>) -> Result<Vec<Value>, String> {
        Ok(initial_list(initial)?.to_vec())
    }

    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Move>, String> {
        Ok(match (f, answer) {
            ("len", Answer::Told(result)) => return len(result),
            ("push" | "pop", Answer::Failed) | ("len", _) => None,
            ("push", _) => Some(Move::In(argument.clone())),
            ("pop", Answer::Told(result)) => Some(Move::Out(Some(result.clone()))),
            ("pop", _) => Some(Move::Out(None)),
            _ => return Err(unknown(f, "`push`, `pop` and `len`")),
        })
    }

    fn apply(&self, state: &Vec<Value>, call: &Move) -> Option<Vec<Value>> {
        if !can_return(call, state.last(), state.len()) {
            return None;
        }
        let mut state = state.clone();
        match call {
            Move::In(value) => state.push(value.clone()),
            Move::Out(_) => drop(state.pop()),
            Move::Len(_) => {}
        }
        Some(state)
    }

    fn hint(&self, call: &Move) -> Hint<Vec<Value>> {
        hint(call)
    }

    fn size(&self, state: &Vec<Value>) -> usize {
        size_of::<Self::State>() + state.len() * size_of::<Value>()
    }
}

/// Returns whether a call's result matches a collection with `len` elements, of which `next` is removed first.
fn can_return(call: &Move, next: Option<&Value>, len: usize) -> bool {
    match call {
        Move::Out(Some(result)) => next.unwrap_or(&Value::Null) == result,
        Move::Len(result) => *result == len as i128,
        Move::In(_) | Move::Out(None) => true,
    }
}

fn hint<S>(call: &Move) -> Hint<S> {
    let leaves = if matches!(call, Move::Len(_)) { StateAfter::Same } else { StateAfter::Any };
    Hint { needs: None, leaves }
}

/// A grow-only set: `add` inserts an element, and `read` returns all elements in any order.
pub struct Set;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum SetCall {
    Add(EcoString),
    Read(BTreeSet<EcoString>),
}

impl Sequential for Set {
    type State = BTreeSet<EcoString>;
    type Call = SetCall;

    fn begin(&self, initial: Option<&Value>) -> Result<BTreeSet<EcoString>, String> {
        Ok(initial_list(initial)?.iter().map(identity).collect())
    }

    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<SetCall>, String> {
        Ok(match (f, answer) {
            ("add" | "broadcast", Answer::Told(_) | Answer::Unknown) => {
                Some(SetCall::Add(identity(argument)))
            }
            ("read", Answer::Told(result)) => {
                let result = elements(result)
                    .ok_or_else(|| format!("`read` returns a list, not {}", shown(result)))?;
                Some(SetCall::Read(result.iter().map(identity).collect()))
            }
            ("add" | "broadcast" | "read", _) => None,
            _ => return Err(unknown(f, "`add` and `read`")),
        })
    }

    fn apply(&self, state: &BTreeSet<EcoString>, call: &SetCall) -> Option<BTreeSet<EcoString>> {
        match call {
            SetCall::Read(result) => (result == state).then(|| state.clone()),
            SetCall::Add(element) => {
                let mut state = state.clone();
                state.insert(element.clone());
                Some(state)
            }
        }
    }

    fn hint(&self, call: &SetCall) -> Hint<BTreeSet<EcoString>> {
        match call {
            SetCall::Read(result) => Hint { needs: Some(result.clone()), leaves: StateAfter::Same },
            SetCall::Add(_) => Hint { needs: None, leaves: StateAfter::More },
        }
    }

    fn leads(&self, from: &BTreeSet<EcoString>, to: &BTreeSet<EcoString>) -> bool {
        from.is_subset(to)
    }

    fn size(&self, state: &BTreeSet<EcoString>) -> usize {
        size_of::<Self::State>() + state.len() * 2 * size_of::<EcoString>()
    }
}
