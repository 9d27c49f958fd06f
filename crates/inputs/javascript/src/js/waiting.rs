//! Suspends a call at an `await`, and resumes it. In between, the call is an ordinary object of the server's memory.
//!
//! An `await` leaves its function as an error does. On the way out, each statement and expression *holds* the values that
//! it has computed so far. To resume, the machine walks back in, skips what has run, and takes those values back.
//! Expressions are numbered in the order of the text, parts before the whole. So on the way to an `await`, the
//! expressions that have run are those with a lower number.

use super::graph::Graph;
use super::heap::Heap;
use super::machine::Machine;
use super::stop::{Cause, Interruption, Result, stop};
use super::syntax::{ExprId, ExprKind, Place, Program};
use super::value::{Kind, Value};

impl Machine<'_> {
    pub(super) fn is_resuming(&self) -> bool {
        self.resumes_at > 0
    }

    pub(super) fn has_run(&self, id: ExprId) -> bool {
        id < self.resumes_at
    }

    /// Holds values if `stop` is an `await`. `take_held` returns them in the same order.
    #[cold]
    pub(super) fn hold(&mut self, stop: &Interruption, values: &[&Value]) {
        if matches!(stop.cause, Cause::Waits { .. }) {
            self.held.extend(values.iter().rev().map(|&value| value.clone()));
        }
    }

    #[cold]
    pub(super) fn take_held(&mut self) -> Value {
        self.held.pop().unwrap_or_default()
    }

    #[cold]
    pub(super) fn hold_list(&mut self, stop: &Interruption, values: &[Value]) {
        self.hold(stop, &values.iter().collect::<Vec<_>>());
        self.hold(stop, &[&Value::count(values.len())]);
    }

    pub(super) fn take_held_list(&mut self) -> Vec<Value> {
        (0..self.take_held().as_index().unwrap_or_default()).map(|_| self.take_held()).collect()
    }

    pub(super) fn eval_await(&mut self, at: ExprId, operand: ExprId) -> Result<Value> {
        if at == self.resumes_at
            && let Some(result) = self.awaited.take()
        {
            self.resumes_at = 0;
            self.reach_line(self.program.expressions[at].line);
            return result;
        }
        let promise = self.eval(operand).and_then(|value| self.promise_of(&value))?;
        stop(Cause::Waits { at, promise })
    }

    /// Handles the `result` of running an async function's body. At an `await`, saves the call's frame until the
    /// awaited promise settles. Otherwise settles `own`, the promise that the call returns.
    pub(super) fn leave_async(&mut self, own: usize, result: Result<Value>) -> Result<()> {
        let Err(&Cause::Waits { at, promise }) = result.as_ref().map_err(|stop| &stop.cause) else {
            return self.resolve(own, result);
        };

        let mut items = self.stack.split_off(self.frame);
        for (slot, life) in &self.program.functions[self.function].lives {
            if !life.contains(&at) {
                items[*slot] = Value::Hole;
            }
        }
        items.append(&mut self.held);
        items.push(Value::Live(own));

        let call = self.heap.make(Kind::Waiting(at), items)?;
        self.subscribe(promise, call)
    }

    /// Resumes the suspended `call` at the `await` whose expression id is `at`. No other call may be running.
    pub(super) fn resume(&mut self, call: usize, at: ExprId, awaited: Result<Value>) -> Result<()> {
        let mut items = self.heap.all_items(call)?;
        let (ExprKind::Await { scope, .. }, Some(Value::Live(own))) =
            (&self.program.expressions[at].kind, items.pop())
        else {
            return Ok(());
        };
        self.function = self.program.scopes[*scope].function;
        let function = &self.program.functions[self.function];

        self.held = items.split_off(function.slots);
        self.stack = items;
        self.resumes_at = at;
        self.awaited = Some(awaited);
        let result = self.run_body(&function.body);
        self.leave_async(own, result)
    }
}

impl Program {
    /// Finds the range of expressions in which each variable of an async function is live. A waiting call keeps only
    /// its live variables, because the explorer would tell states apart by dead ones. `uses` holds (expression,
    /// function, binding).
    pub(super) fn find_lives(&mut self, uses: &[(ExprId, usize, usize)]) {
        let mut ends = vec![0; self.bindings.len()];
        for &(id, _, binding) in uses.iter().filter(|(_, function, _)| self.functions[*function].is_async) {
            let ExprKind::Variable(variable) = &self.expressions[id].kind else { continue };
            let end = if variable.is_in_pattern { self.scopes[variable.scope].expressions.end } else { id };
            ends[binding] = ends[binding].max(end);

            // If the use is in a loop and the variable is declared outside it, the next iteration needs it again, so it
            // stays live to the loop's end.
            for scope in self.visible(variable.scope).map(|scope| &self.scopes[scope]) {
                if scope.is_loop {
                    ends[binding] = ends[binding].max(scope.expressions.end);
                }
                if scope.names.contains_key(&variable.name) {
                    break;
                }
            }
        }

        for scope in &self.scopes {
            let function = &mut self.functions[scope.function];
            for &index in scope.bindings.iter().filter(|_| function.is_async) {
                let binding = &mut self.bindings[index];
                let (Place::Local(slot) | Place::Cell(slot)) = binding.place else { continue };
                // Treat every captured variable as assigned: even a constant may get its value in a later step than the
                // one in which a closure captures it.
                binding.is_assigned |= binding.place == Place::Cell(slot);
                let end = if binding.is_assigned { scope.expressions.end } else { ends[index] };
                function.lives.push((slot, scope.expressions.start..end));
            }
        }
    }

    /// Describes the calls that wait in a server's memory: their lines, and the variables that they still need.
    pub fn waiting_calls<'a>(
        &'a self,
        heap: &'a Heap,
        graph: &'a Graph,
    ) -> impl Iterator<Item = String> + 'a {
        let promises = graph
            .objects
            .iter()
            .filter_map(|object| heap.body_of(object))
            .filter(|body| body.kind == Kind::Promise(None));
        promises.flat_map(|promise| promise.items.iter()).filter_map(|reaction| {
            let call = heap.body_of(reaction)?;
            let Kind::Waiting(at) = call.kind else { return None };
            let ExprKind::Await { scope, .. } = self.expressions[at].kind else { return None };

            let scopes = self
                .visible(scope)
                .map(|outer| &self.scopes[outer])
                .take_while(|outer| outer.function == self.scopes[scope].function);
            let variables = scopes.flat_map(|scope| &scope.bindings).filter_map(|&index| {
                let binding = &self.bindings[index];
                let value = match binding.place {
                    Place::Local(slot) => call.items.get(slot)?,
                    Place::Cell(slot) => heap.body_of(call.items.get(slot)?)?.items.get(0)?,
                    _ => return None,
                };
                (!value.is_hole() && !heap.is_function(value))
                    .then(|| format!(", {} = {}", binding.name, heap.show(value, 40)))
            });
            Some(format!("line {}{}", self.expressions[at].line, variables.take(6).collect::<String>()))
        })
    }
}
