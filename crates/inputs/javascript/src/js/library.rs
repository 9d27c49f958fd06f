//! The built-in functions that are written in JavaScript, in the folder `programs/library`.
//!
//! A program gets only the files that it uses. The files share a scope that the program cannot see, and their variables
//! follow the program's own. Their code has line 0, so the page never highlights it, and its errors name the line that
//! called it.

use super::machine::Machine;
use super::stop::{Result, refuse};
use super::syntax::{ExprKind, Place, Program};
use super::value::Value;

const PROMISES_SOURCE: &str = include_str!("../../programs/library/promises.js");
const TIMERS_SOURCE: &str = include_str!("../../programs/library/timers.js");
pub(crate) const REQUESTS: &str = include_str!("../../programs/library/requests.js");

const PROMISE_NAMES: [&str; 5] = ["all", "allSettled", "any", "race", "finally"];
const TIMER_NAMES: [&str; 5] = ["setTimeout", "setInterval", "clearTimeout", "clearInterval", "sleep"];
const REQUEST_NAMES: [&str; 3] = ["onRequest", "rpc", "quorum"];

/// The built-in functions that only the library can call.
const LIBRARY_ONLY_BUILTINS: [&str; 2] = ["mistake", "firstStartNumber"];

/// The library's functions that a program can name.
pub(super) fn names<'a>() -> impl Iterator<Item = &'a str> {
    TIMER_NAMES.into_iter().chain(REQUEST_NAMES)
}

impl Program {
    /// The text of the files that a parsed program needs.
    pub(super) fn needed_library(&self) -> String {
        let uses = |names: &[&str]| {
            self.expressions.iter().any(|expr| {
                matches!(&expr.kind, ExprKind::Variable(variable)
                    if names.contains(&variable.name.as_str()) && self.binding(variable.scope, &variable.name).is_none())
            })
        };
        let has_requests = uses(&REQUEST_NAMES);
        let has_timers = has_requests || uses(&TIMER_NAMES);
        let has_promises =
            has_timers || uses(&["Promise"]) || self.functions.iter().any(|function| function.is_async);
        let combines = has_promises && self.words().any(|word| PROMISE_NAMES.contains(&word.as_str()));

        let files = [(combines, PROMISES_SOURCE), (has_timers, TIMERS_SOURCE), (has_requests, REQUESTS)];
        files.into_iter().filter_map(|(is_needed, text)| is_needed.then_some(text)).collect()
    }

    /// Resolves a name that has no declaration to a function of the library. A program's own lines see only the public
    /// functions. The library's code, whose `line` is 0, sees all.
    pub(super) fn library_value(&self, name: &str, line: u32) -> Option<Value> {
        if line > 0 && !names().any(|known| known == name) {
            return None;
        }
        self.library_function(name)
            .or_else(|| LIBRARY_ONLY_BUILTINS.into_iter().find(|&known| known == name).map(Value::Builtin))
    }

    /// The index of the library's `openRequests` among the top-level variables.
    pub fn open_requests_slot(&self) -> Option<usize> {
        self.library_function("quorum")?;
        let scope = self.scopes.iter().rfind(|scope| scope.parent.is_none())?;
        match self.bindings[*scope.names.get("openRequests")?].place {
            Place::Global(slot) => Some(slot),
            _ => None,
        }
    }

    pub fn library_function(&self, name: &str) -> Option<Value> {
        self.library.get(name).copied().map(Value::Function)
    }
}

impl Machine<'_> {
    pub fn call_library(&mut self, name: &str, arguments: &[Value]) -> Result<Value> {
        match self.program.library_function(name) {
            Some(function) => self.call(&function, arguments),
            None => refuse("the name of this method cannot be computed. Write it out"),
        }
    }
}
