//! Refuses a condition that lacks its `await`, as in `if (isReady())` with an async `isReady`.
//!
//! A promise alone is no sign of that mistake: `if (pending)` and `if (pending.get(key))` ask whether there is one. So a
//! condition is refused only if its value comes straight from a function that always returns a promise.

use super::machine::Machine;
use super::stop::{Result, refuse};
use super::syntax::{ExprId, ExprKind, Statement, StatementKind};
use super::value::{Kind, Value};

impl Machine<'_> {
    /// Whether `value`, the result of the expression `test`, counts as true.
    pub(super) fn is_true(&mut self, test: ExprId, value: &Value) -> Result<bool> {
        if self.is_promise_value(value) && self.ends_in_async_call(test)? {
            return refuse("a promise as a condition is always true. Is an `await` missing?");
        }
        Ok(value.is_truthy())
    }

    /// Whether `result`, which `callback` has given to a method such as `filter`, counts as true.
    pub(super) fn is_match(&self, method: &str, callback: &Value, result: &Value) -> Result<bool> {
        if self.is_promise_value(result) && self.always_returns_promise(callback) {
            return refuse(format!(
                "`{method}` does not wait, and takes every promise for true. Write `await` in a `for…of` loop"
            ));
        }
        Ok(result.is_truthy())
    }

    pub(super) fn note_async_call(&mut self, callee: ExprId, function: &Value, result: &Value) {
        if self.is_promise_value(result) {
            // Allow the idiom `!async function () {…}()`: its `!` is there to call the function at once, not to test
            // the result.
            let is_literal = matches!(self.program.expressions[callee].kind, ExprKind::Function(_));
            self.async_callee = (!is_literal && self.always_returns_promise(function)).then_some(callee);
        }
    }

    fn is_promise_value(&self, value: &Value) -> bool {
        matches!(self.heap.kind(value), Some(Kind::Promise(_)))
    }

    /// Whether every call of `function` returns a promise. Ask only right after a call of it has returned one.
    fn always_returns_promise(&self, function: &Value) -> bool {
        let Some(index) = self.function_index(function) else { return false };
        let function = &self.program.functions[index];

        let is_wrapper = matches!(
            function.body[..],
            [Statement { kind: StatementKind::Return(Some(result)), .. }] if self.is_async_call(result)
        );
        function.is_async || is_wrapper || self.program.library.values().any(|&other| other == index)
    }

    fn is_async_call(&self, id: ExprId) -> bool {
        matches!(self.program.expressions[id].kind, ExprKind::Call { callee, .. } if self.async_callee == Some(callee))
    }

    fn ends_in_async_call(&mut self, test: ExprId) -> Result<bool> {
        let mut results = vec![test];
        while let Some(id) = results.pop() {
            match self.program.expressions[id].kind {
                ExprKind::Logical(_, first, second) | ExprKind::Conditional([_, first, second]) => {
                    self.heap.burn(1)?;
                    results.extend([first, second]);
                }
                _ if self.is_async_call(id) => return Ok(true),
                _ => {}
            }
        }
        Ok(false)
    }
}
