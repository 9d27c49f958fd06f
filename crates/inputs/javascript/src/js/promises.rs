//! Promises and their jobs, after ECMA-262, section 27.2. All jobs run before the step ends.

use std::collections::{BTreeMap, VecDeque};

use super::builtins::argument;
use super::machine::Machine;
use super::stop::{Cause, Interruption, Result, type_error};
use super::value::{Kind, Outcome, Value};

enum Job {
    /// Hands the result of a settled promise to a waiting call, or to the `[fulfilled, rejected, promise]` of a `then`.
    React { reaction: usize, settled: usize },
    /// Makes `promise` settle as `leader` does. `leader` is another promise, or an object with a method `then`.
    Follow { promise: usize, leader: Value, then: Option<Value> },
}

#[derive(Default)]
pub(super) struct Jobs {
    queue: VecDeque<Job>,
    /// The rejected promises that have no reaction yet, with their index in `rejections`.
    unhandled: BTreeMap<usize, usize>,
    /// The reason of each rejection in this step, with an error that records the line where it happened.
    rejections: Vec<(Value, Interruption)>,
}

impl Machine<'_> {
    pub(super) fn new_promise(&mut self) -> Result<usize> {
        self.heap.make(Kind::Promise(None), Vec::new())
    }

    /// JavaScript's `Promise.resolve`.
    pub(super) fn promise_of(&mut self, value: &Value) -> Result<usize> {
        if let (&Value::Live(promise), Some(Kind::Promise(_))) = (value, self.heap.kind(value)) {
            return Ok(promise);
        }
        let promise = self.new_promise()?;
        self.resolve(promise, Ok(value.clone())).map(|()| promise)
    }

    /// Resolves `promise` with an `Ok` value, or rejects it with an error. An error that `try` cannot catch is returned
    /// instead.
    pub(super) fn resolve(&mut self, promise: usize, result: Result<Value>) -> Result<()> {
        let Err(stop) = result.and_then(|value| self.fulfil_or_follow(promise, value)) else { return Ok(()) };
        if !stop.can_be_caught() {
            return Err(stop);
        }

        let reason = self.caught(&stop)?;
        if self.heap.places(promise) == 0 {
            self.jobs.unhandled.insert(promise, self.jobs.rejections.len());
        }
        let line = if stop.line > 0 { stop.line } else { self.line };
        self.jobs.rejections.push((reason.clone(), Interruption { line, ..*stop }));
        self.settle(promise, Outcome::Rejected, reason)
    }

    fn fulfil_or_follow(&mut self, promise: usize, value: Value) -> Result<()> {
        let then = match self.heap.kind(&value) {
            _ if value.is(&Value::Live(promise)) => return type_error("a promise cannot wait for itself"),
            Some(Kind::Promise(_)) => None,
            Some(Kind::Object | Kind::Error | Kind::Class) => match self.get(&value, &Value::text("then"))? {
                then if self.heap.is_function(&then) => Some(then),
                _ => return self.settle(promise, Outcome::Fulfilled, value),
            },
            _ => return self.settle(promise, Outcome::Fulfilled, value),
        };
        self.jobs.queue.push_back(Job::Follow { promise, leader: value, then });
        Ok(())
    }

    fn settle(&mut self, promise: usize, outcome: Outcome, value: Value) -> Result<()> {
        for reaction in self.heap.all_items(promise)? {
            if let Value::Live(reaction) = reaction {
                self.jobs.queue.push_back(Job::React { reaction, settled: promise });
            }
        }

        let body = self.heap.body_mut(promise)?;
        body.kind = Kind::Promise(Some(outcome));
        body.items = vec![value].into();
        Ok(())
    }

    pub(super) fn subscribe(&mut self, promise: usize, reaction: usize) -> Result<()> {
        if self.heap.body(promise).kind == Kind::Promise(None) {
            self.heap.body_mut(promise)?.items.push(Value::Live(reaction));
        } else {
            self.jobs.unhandled.remove(&promise);
            self.jobs.queue.push_back(Job::React { reaction, settled: promise });
        }
        Ok(())
    }

    fn then(&mut self, promise: usize, [fulfilled, rejected]: [&Value; 2], next: usize) -> Result<()> {
        let reaction =
            self.heap.make(Kind::Array, [fulfilled.clone(), rejected.clone(), Value::Live(next)])?;
        self.subscribe(promise, reaction)
    }

    /// Calls `executor` with a promise's `resolve` and `reject`. The two share `ticket`, so that only the first call of
    /// either takes effect.
    pub(super) fn execute(&mut self, promise: usize, executor: &Value, this: &Value) -> Result<()> {
        let ticket = self.heap.array(vec![Value::Live(promise)])?;
        let mut bound = |name| self.heap.bound(&Value::Builtin(name), &[Value::Undefined, ticket.clone()]);
        let arguments = [bound("Promise.fulfil")?, bound("Promise.fail")?];

        match self.call_on(this, executor, &arguments) {
            Err(stop) if stop.can_be_caught() => self.use_ticket(&ticket, Err(stop)),
            result => result.map(drop),
        }
    }

    fn use_ticket(&mut self, ticket: &Value, result: Result<Value>) -> Result<()> {
        let Value::Live(promise) = self.heap.get(ticket, &Value::count(0))? else { return Ok(()) };
        self.heap.set(ticket, &Value::count(0), Value::Null)?;
        self.resolve(promise, result)
    }

    /// Calls a member of `Promise`, or one of the two functions that an executor gets.
    pub(super) fn promise_function(&mut self, name: &str, arguments: &[Value]) -> Result<Value> {
        let first = argument(arguments, 0);
        match name {
            "resolve" => self.promise_of(first).map(Value::Live),
            "reject" => {
                let promise = self.new_promise()?;
                self.resolve(promise, Outcome::Rejected.of(first.clone())).map(|()| Value::Live(promise))
            }
            "fulfil" | "fail" => {
                let outcome = if name == "fail" { Outcome::Rejected } else { Outcome::Fulfilled };
                self.use_ticket(first, outcome.of(argument(arguments, 1).clone())).map(|()| Value::Undefined)
            }
            _ => self.call_library(name, arguments),
        }
    }

    /// Returns `None` if promises have no such method.
    pub(super) fn promise_method(
        &mut self,
        promise: usize,
        name: &str,
        arguments: &[Value],
    ) -> Result<Option<Value>> {
        let first = argument(arguments, 0);
        let handlers = match name {
            "then" => [first, argument(arguments, 1)],
            "catch" => [&Value::Undefined, first],
            "finally" => {
                return self.call_library("thenFinally", &[Value::Live(promise), first.clone()]).map(Some);
            }
            _ => return Ok(None),
        };
        let next = self.new_promise()?;
        self.then(promise, handlers, next).map(|()| Some(Value::Live(next)))
    }

    /// Runs jobs until none is left. A rejection that nothing handles by then is an exception, as in Node.js.
    pub fn run_jobs(&mut self) -> Result<()> {
        while let Some(job) = self.jobs.queue.pop_front() {
            self.heap.burn(4)?;
            match job {
                Job::React { reaction, settled } => self.react(reaction, settled),
                Job::Follow { promise, leader: Value::Live(leader), then: None } => {
                    self.then(leader, [&Value::Undefined; 2], promise)
                }
                Job::Follow { promise, leader, then } => {
                    self.execute(promise, &then.unwrap_or_default(), &leader)
                }
            }?;
        }

        while let Some((_, index)) = self.jobs.unhandled.pop_first() {
            let reason = self.jobs.rejections[index].0.clone();
            if !self.is_timeout(&reason)? {
                // The first rejection with this reason has the line that threw it.
                let first = self.jobs.rejections.iter().position(|(other, _)| other.is(&reason));
                return Err(Box::new(self.jobs.rejections.swap_remove(first.unwrap_or(index)).1));
            }
            let message = self.heap.field(&reason, "message")?;
            let note = format!("The handler gives up: {}.", self.heap.show_bare(&message, 200));
            self.host.call(&mut self.heap, "note", &[Value::text(note)])?;
        }
        Ok(())
    }

    /// Whether a promise was rejected because a request timed out, or because all requests in a `Promise.any` did.
    fn is_timeout(&mut self, reason: &Value) -> Result<bool> {
        let errors = self.heap.field(reason, "errors")?;
        let errors = if self.heap.kind(&errors) == Some(Kind::Array) {
            self.heap.spread(&errors)?
        } else {
            vec![reason.clone()]
        };
        for error in &errors {
            if self.heap.field(error, "name")?.as_text() != Some("TimeoutError") {
                return Ok(false);
            }
        }
        Ok(!errors.is_empty())
    }

    fn react(&mut self, reaction: usize, settled: usize) -> Result<()> {
        let Kind::Promise(Some(outcome)) = self.heap.body(settled).kind else { return Ok(()) };
        let value = self.heap.item(settled, 0)?;
        if let Kind::Waiting(at) = self.heap.body(reaction).kind {
            return self.resume(reaction, at, outcome.of(value));
        }

        let handler = self.heap.item(reaction, outcome as usize)?;
        let result =
            if self.heap.is_function(&handler) { self.call(&handler, &[value]) } else { outcome.of(value) };
        let Value::Live(next) = self.heap.item(reaction, 2)? else { return Ok(()) };
        self.resolve(next, result)
    }
}

impl Outcome {
    fn of(self, value: Value) -> Result<Value> {
        match self {
            Outcome::Fulfilled => Ok(value),
            Outcome::Rejected => super::stop::stop(Cause::Thrown(value)),
        }
    }
}
