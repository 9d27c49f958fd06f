//! Runs statements, and binds variables.

use super::machine::Machine;
use super::stop::{Cause, Interruption, Result, stop, type_error};
use super::syntax::{
    Declaration, Each, ExprId, ExprKind, Function, Label, Loop, Pattern, Place, ScopeId, Statement,
    StatementKind, Switch, Try,
};
use super::value::{Kind, Value};

/// The way in which a statement ends.
enum Flow {
    Next,
    Break(Label),
    Continue(Label),
    Return(Value),
}

impl Flow {
    /// Takes the flow with which a loop's body ended, and returns the flow with which the whole loop ends; `None` if
    /// the loop goes on.
    fn of_loop(self, label: Label) -> Option<Flow> {
        match self {
            Flow::Next => None,
            Flow::Continue(target) if target == label => None,
            Flow::Break(target) if target == label => Some(Flow::Next),
            other => Some(other),
        }
    }
}

impl<'a> Machine<'a> {
    pub(super) fn enter_function(
        &mut self,
        function: &'a Function,
        this: &Value,
        callee: &Value,
        arguments: &[Value],
    ) -> Result<()> {
        self.reach_line(function.line);
        if let Value::Live(closure) = *callee {
            for (index, capture) in function.captures.iter().enumerate() {
                self.stack[self.frame + capture.inner] = self.heap.item(closure, index)?;
            }
        }
        self.enter(function.scope)?;
        if let Some(variable) = function.this {
            self.write_to(variable, this.clone(), true)?;
        }
        if let Some(name) = function.own_name {
            self.write_to(name, callee.clone(), true)?;
        }
        for (index, parameter) in function.parameters.iter().enumerate() {
            self.bind(parameter, arguments.get(index).cloned().unwrap_or_default(), true)?;
        }
        let Some(rest) = &function.rest else { return Ok(()) };
        let others =
            self.heap.array(arguments.get(function.parameters.len()..).unwrap_or_default().to_vec())?;
        self.bind(rest, others, true)
    }

    /// Creates a scope's variables, and its declared functions.
    fn enter(&mut self, scope: ScopeId) -> Result<()> {
        if self.is_resuming() {
            return Ok(());
        }
        let scope = &self.program.scopes[scope];
        self.heap.burn(scope.bindings.len() / 2 + scope.hoisted.len())?;
        for binding in scope.bindings.iter().map(|&index| &self.program.bindings[index]) {
            let value = if binding.declaration == Declaration::Var { Value::Undefined } else { Value::Hole };
            match binding.place {
                Place::Global(slot) => self.globals[slot] = value,
                Place::Local(slot) => self.stack[self.frame + slot] = value,
                Place::Cell(slot) => self.new_cell(slot, binding.is_assigned, value)?,
                Place::Host(_) | Place::Unresolved => {}
            }
        }
        for &(variable, function) in &scope.hoisted {
            let function = self.closure(function)?;
            self.write_to(variable, function, true)?;
        }
        Ok(())
    }

    fn new_cell(&mut self, slot: usize, is_assigned: bool, value: Value) -> Result<()> {
        self.stack[self.frame + slot] = Value::Live(self.heap.make(Kind::Cell { is_assigned }, [value])?);
        Ok(())
    }

    /// Gives the next round of a `for` its own variables, so that closures keep those of their round.
    fn renew(&mut self, scope: ScopeId) -> Result<()> {
        if self.is_resuming() {
            return Ok(());
        }
        let bindings = &self.program.scopes[scope].bindings;
        self.heap.burn(bindings.len() / 2)?;
        for binding in bindings.iter().map(|&index| &self.program.bindings[index]) {
            if let Place::Cell(slot) = binding.place
                && let Some(cell) = self.cell(slot)
            {
                let value = self.heap.item(cell, 0)?;
                self.new_cell(slot, binding.is_assigned, value)?;
            }
        }
        Ok(())
    }

    pub(super) fn bind(&mut self, pattern: &'a Pattern, value: Value, declares: bool) -> Result<()> {
        if let Pattern::Target(target) = *pattern {
            return self.heap.burn(1).and_then(|()| self.write_to(target, value, declares));
        }
        let result = self.descend().and_then(|()| match pattern {
            Pattern::Default(inner, default) if value.is(&Value::Undefined) => {
                self.eval(*default).and_then(|value| self.bind(inner, value, declares))
            }
            Pattern::Default(inner, _) => self.bind(inner, value, declares),
            Pattern::Array { items, rest } => self.bind_items(items, rest.as_deref(), &value, declares),
            Pattern::Object { fields, rest } => self.bind_fields(fields, rest.as_deref(), &value, declares),
            Pattern::Target(_) => Ok(()),
        });
        // Pass line 0: the enclosing statement or function adds the line to an error.
        self.ascend(Ok(()), 0).and(result)
    }

    fn bind_items(
        &mut self,
        items: &'a [Option<Pattern>],
        rest: Option<&'a Pattern>,
        value: &Value,
        declares: bool,
    ) -> Result<()> {
        let iterator = self.heap.iterator(value)?;
        for item in items {
            let value = self.heap.next(iterator)?.unwrap_or_default();
            self.heap.burn(1)?;
            if let Some(pattern) = item {
                self.bind(pattern, value, declares)?;
            }
        }
        let Some(rest) = rest else { return Ok(()) };
        let others = self.heap.spread(&Value::Live(iterator)).and_then(|others| self.heap.array(others))?;
        self.bind(rest, others, declares)
    }

    fn bind_fields(
        &mut self,
        fields: &'a [(ExprId, Pattern)],
        rest: Option<&'a Pattern>,
        value: &Value,
        declares: bool,
    ) -> Result<()> {
        if value.is_nullish() {
            return type_error(format!("Cannot destructure {}", self.heap.show(value, 10)));
        }
        let mut taken = Vec::new();
        for (key, pattern) in fields {
            let key = self.eval(*key)?;
            self.get(value, &key).and_then(|field| self.bind(pattern, field, declares))?;
            taken.extend(rest.map(|_| key));
        }
        let Some(rest) = rest else { return Ok(()) };
        let others = self.heap.make(Kind::Object, Vec::new())?;
        self.heap.copy_fields(others, value)?;
        taken.iter().try_for_each(|key| self.heap.delete(&Value::Live(others), key))?;
        self.bind(rest, Value::Live(others), declares)
    }

    pub(super) fn run_body(&mut self, body: &'a [Statement]) -> Result<Value> {
        Ok(if let Flow::Return(value) = self.run_all(body)? { value } else { Value::Undefined })
    }

    fn run_all(&mut self, statements: &'a [Statement]) -> Result<Flow> {
        for statement in statements {
            match self.run(statement)? {
                Flow::Next => {}
                other => return Ok(other),
            }
        }
        Ok(Flow::Next)
    }

    fn run(&mut self, statement: &'a Statement) -> Result<Flow> {
        if self.is_resuming() {
            if !self.resumes_in(statement) {
                return Ok(Flow::Next);
            }
        } else if !matches!(statement.kind, StatementKind::Empty) {
            self.reach_line(statement.line);
        }

        let result = match self.descend() {
            Ok(()) => self.run_kind(statement),
            Err(stop) => Err(stop),
        };
        self.ascend(result, statement.line)
    }

    fn resumes_in(&self, statement: &Statement) -> bool {
        self.is_resuming() && statement.expressions.contains(&self.resumes_at)
    }

    fn run_kind(&mut self, statement: &'a Statement) -> Result<Flow> {
        match &statement.kind {
            StatementKind::Empty => Ok(Flow::Next),
            StatementKind::Expr(expr) => self.eval(*expr).map(|_| Flow::Next),
            StatementKind::Declare(all) => self.declare(all),
            StatementKind::Block(scope, statements) => {
                self.enter(*scope).and_then(|()| self.run_all(statements))
            }
            StatementKind::If(test, then, otherwise) => {
                let holds = if self.has_run(*test) {
                    self.resumes_in(then)
                } else {
                    self.test(*test, statement.line)?
                };
                match (holds, otherwise) {
                    (true, _) => self.run(then),
                    (false, Some(otherwise)) => self.run(otherwise),
                    (false, None) => Ok(Flow::Next),
                }
            }
            StatementKind::Loop(it) => self.run_loop(it),
            StatementKind::Each(it) => self.run_each(it),
            StatementKind::Switch(it) => self.run_switch(it),
            StatementKind::Try(it) => self.run_try(it),
            StatementKind::Return(None) => Ok(Flow::Return(Value::Undefined)),
            StatementKind::Return(Some(value)) => self.eval(*value).map(Flow::Return),
            StatementKind::Throw(value) => self.eval(*value).and_then(|value| stop(Cause::Thrown(value))),
            StatementKind::Break(label) => Ok(Flow::Break(*label)),
            StatementKind::Continue(label) => Ok(Flow::Continue(*label)),
        }
    }

    fn declare(&mut self, all: &'a [(Pattern, ExprId)]) -> Result<Flow> {
        for (pattern, value) in all {
            if !self.has_run(*value) {
                self.eval(*value).and_then(|value| self.bind(pattern, value, true))?;
            }
        }
        Ok(Flow::Next)
    }

    fn test(&mut self, test: ExprId, line: u32) -> Result<bool> {
        self.comparison = None;
        let holds = self.eval(test).and_then(|value| self.is_true(test, &value))?;
        if self.is_inspected && line > 0 {
            self.report_condition(test, line, holds);
        }
        Ok(holds)
    }

    /// Reports an `if`'s condition to the host. A single comparison is shown with its operands' values. A condition
    /// with `&&`, `||` or `??` is shown by the last comparison that it evaluated, and any other as it is written.
    fn report_condition(&mut self, test: ExprId, line: u32, holds: bool) {
        let expressions = &self.program.expressions;
        let is_part = |id: ExprId| {
            matches!(expressions[test].kind, ExprKind::Logical(..))
                && expressions[test].span.contains(&expressions[id].span.start)
        };
        let values = match self.comparison.take() {
            Some((id, values, _)) if id == test => values,
            Some((id, values, result)) if is_part(id) => format!("{values} is {result}; the whole"),
            _ => self.program.snippet(test),
        };
        self.host.condition(line, values, holds);
    }

    fn run_loop(&mut self, it: &'a Loop) -> Result<Flow> {
        self.enter(it.scope)?;
        if let Some(start) = &it.start {
            self.run(start)?;
            self.renew(it.scope)?;
        }
        let mut is_tested = it.tests_first;
        loop {
            if let Some(test) = it.test.filter(|&test| is_tested && !self.has_run(test))
                && !self.eval(test).and_then(|value| self.is_true(test, &value))?
            {
                return Ok(Flow::Next);
            }
            if let Some(end) = self.run(&it.body)?.of_loop(it.label) {
                return Ok(end);
            }
            self.renew(it.scope)?;
            it.update.map(|update| self.eval(update)).transpose()?;
            is_tested = true;
        }
    }

    fn run_each(&mut self, it: &'a Each) -> Result<Flow> {
        self.enter(it.scope)?;
        let collection = self.eval(it.collection)?;
        let values = match it.takes_keys {
            _ if self.is_resuming() => self.take_held(),
            true => self.keys_for_loop(&collection)?,
            false => collection.clone(),
        };
        let iterator = self.heap.iterator(&values)?;
        // `for…in` skips the keys that its object loses meanwhile.
        let object = if it.takes_keys { collection } else { Value::Undefined };

        while self.is_resuming() || self.begin_round(it, iterator, &object)? {
            let flow =
                self.run(&it.body).inspect_err(|stop| self.hold(stop, &[&object, &Value::Live(iterator)]))?;
            if let Some(end) = flow.of_loop(it.label) {
                return Ok(end);
            }
        }
        Ok(Flow::Next)
    }

    /// Binds a loop's next value. Returns false if there is none.
    fn begin_round(&mut self, it: &'a Each, iterator: usize, object: &Value) -> Result<bool> {
        while let Some(value) = self.heap.next(iterator)? {
            if object.is_nullish() || self.has_own(object, &value)? {
                self.enter(it.scope)?;
                return self.bind(&it.pattern, value, it.declares).map(|()| true);
            }
        }
        Ok(false)
    }

    fn keys_for_loop(&mut self, object: &Value) -> Result<Value> {
        let entries = if object.is_nullish() { Vec::new() } else { self.heap.own_entries(object)? };
        self.heap.array(entries.into_iter().map(|(key, _)| key).collect())
    }

    fn run_switch(&mut self, it: &'a Switch) -> Result<Flow> {
        let first = if self.has_run(it.value) { 0 } else { self.first_case(it)? };
        for (_, statements) in &it.cases[first..] {
            if let Some(end) = self.run_all(statements)?.of_loop(it.label) {
                return Ok(end);
            }
        }
        Ok(Flow::Next)
    }

    fn first_case(&mut self, it: &'a Switch) -> Result<usize> {
        let value = self.eval(it.value)?;
        self.enter(it.scope)?;
        self.heap.burn(it.cases.len() / 4)?;
        for (index, (test, _)) in it.cases.iter().enumerate() {
            if let Some(test) = test
                && self.eval(*test)?.is(&value)
            {
                return Ok(index);
            }
        }
        Ok(it.cases.iter().position(|(test, _)| test.is_none()).unwrap_or(it.cases.len()))
    }

    fn run_try(&mut self, it: &'a Try) -> Result<Flow> {
        let mut result = self.run(&it.body);
        if let Some((scope, pattern, body)) = &it.catch {
            result = match result {
                Err(stop) if stop.can_be_caught() => {
                    self.catch(&stop, *scope, pattern.as_ref()).and_then(|()| self.run(body))
                }
                Ok(_) if self.resumes_in(body) => self.run(body),
                other => other,
            };
        }
        match &it.finally {
            Some(finally) if result.as_ref().err().is_none_or(|stop| stop.can_be_caught()) => {
                self.run_finally(finally, result)
            }
            _ => result,
        }
    }

    /// Runs a `finally` block. `ending` is the result of the `try` or its `catch`. It takes effect unless the block
    /// itself throws, returns or jumps.
    fn run_finally(&mut self, block: &'a Statement, ending: Result<Flow>) -> Result<Flow> {
        let ending = if self.is_resuming() { self.take_held_ending() } else { ending };
        match self.run(block) {
            Ok(Flow::Next) => ending,
            Err(stop) if matches!(stop.cause, Cause::Waits { .. }) => {
                self.hold_ending(&stop, ending).and(Err(stop))
            }
            other => other,
        }
    }

    fn hold_ending(&mut self, stop: &Interruption, ending: Result<Flow>) -> Result<()> {
        let (word, number, value) = match ending {
            Ok(Flow::Next) => ("next", 0, Value::Undefined),
            Ok(Flow::Break(label)) => ("break", label, Value::Undefined),
            Ok(Flow::Continue(label)) => ("continue", label, Value::Undefined),
            Ok(Flow::Return(value)) => ("return", 0, value),
            Err(error) => ("throw", error.line as usize, self.caught(&error)?),
        };
        self.hold(stop, &[&Value::text(word), &Value::count(number), &value]);
        Ok(())
    }

    fn take_held_ending(&mut self) -> Result<Flow> {
        let [word, number, value] = [(); 3].map(|()| self.take_held());
        let number = number.as_index().unwrap_or_default();
        match word.as_text() {
            Some("break") => Ok(Flow::Break(number)),
            Some("continue") => Ok(Flow::Continue(number)),
            Some("return") => Ok(Flow::Return(value)),
            Some("throw") => stop(Cause::Thrown(value)).map_err(|stop| self.locate(stop, number as u32)),
            _ => Ok(Flow::Next),
        }
    }

    /// The value that `catch` gets for an error.
    pub(super) fn caught(&mut self, stop: &Interruption) -> Result<Value> {
        self.heap.burn(20)?;
        if let Cause::Thrown(value) = &stop.cause {
            return Ok(value.clone());
        }
        let message = self.heap.explain(stop);
        self.error("TypeError", &message)
    }

    fn catch(&mut self, stop: &Interruption, scope: ScopeId, pattern: Option<&'a Pattern>) -> Result<()> {
        let error = self.caught(stop)?;
        self.enter(scope)?;
        pattern.map_or(Ok(()), |pattern| self.bind(pattern, error, true))
    }
}
