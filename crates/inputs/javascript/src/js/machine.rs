//! Evaluates expressions.

use std::borrow::Cow;

use super::heap::Heap;
use super::list::List;
use super::operators::{Binary, Logical, Unary};
use super::promises::Jobs;
use super::stop::{Cause, Interruption, Problem, Result, refuse};
use super::syntax::{ExprId, ExprKind, Pattern, Place, Program, Update, Variable};
use super::value::{Kind, Value};

/// The deepest nesting of statements, expressions and calls. It keeps an unoptimised build within a stack of 1 MB.
const MAX_NESTING_DEPTH: u32 = 400;
/// The initial capacity of `Machine::stack`.
const FIRST_STACK: usize = 32;
/// The most variables that an error shows.
const SHOWN_VARIABLES: usize = 6;

/// The world outside the program.
pub(crate) trait Host {
    /// Calls a function of the API, or reads one of its values.
    fn call(&mut self, heap: &mut Heap, name: &'static str, arguments: &[Value]) -> Result<Value>;

    /// Whether this step is being replayed to explain it to the reader. Only then does the host need `line` and
    /// `condition`.
    fn is_inspected(&self) -> bool {
        false
    }

    fn line(&mut self, _line: u32) {}

    /// Reports the part of an `if` that decided it, with its values.
    fn condition(&mut self, _line: u32, _values: String, _holds: bool) {}

    /// Called after each expression if `is_inspected`, so that the host can see which line changes a variable.
    fn evaluated(&mut self, _heap: &Heap, _globals: &[Value], _line: u32, _may_write: bool) {}

    /// Explains why a top-level variable has no value, if the host has hidden it from the running function.
    fn missing(&self, _name: &str) -> Option<String> {
        None
    }
}

pub(crate) struct Machine<'a> {
    pub(super) program: &'a Program,
    pub(super) host: &'a mut dyn Host,
    pub heap: Heap,
    pub globals: Vec<Value>,
    /// The local variables of all calls under way.
    pub(super) stack: Vec<Value>,
    /// The start of the current call's part of `stack`.
    pub(super) frame: usize,
    pub(super) function: usize,
    pub(super) depth: u32,
    /// The line of the latest statement, for errors that arise in a job or in the library.
    pub(super) line: u32,
    pub(super) has_classes: bool,
    /// The instance whose constructor has yet to call `super`.
    pub(super) uninitialised: Option<usize>,
    pub(super) jobs: Jobs,
    /// While a suspended call is being resumed: the `await` at which it continues. Otherwise 0. `awaited` is that
    /// `await`'s result.
    pub(super) resumes_at: ExprId,
    pub(super) awaited: Option<Result<Value>>,
    /// The intermediate values that the expressions and statements around an `await` save when it suspends the call,
    /// outermost last. See `waiting.rs`.
    pub(super) held: Vec<Value>,
    /// The callee expression of the latest call that returned a promise, if that function always returns one. Used to
    /// detect a missing `await` in a condition.
    pub(super) async_callee: Option<ExprId>,
    pub(super) is_inspected: bool,
    /// While inspected: the last comparison's expression, its text with values, and its result.
    pub(super) comparison: Option<(ExprId, String, bool)>,
}

/// The target of an assignment such as `+=`: a variable, or an object and a key. It can be read and then written.
enum Reference<'a> {
    Variable(&'a Variable),
    Member(Value, Value),
}

impl<'a> Machine<'a> {
    pub fn new(program: &'a Program, host: &'a mut dyn Host, heap: Heap, globals: Vec<Value>) -> Machine<'a> {
        let is_inspected = host.is_inspected();
        Machine {
            program,
            host,
            heap,
            globals,
            stack: Vec::with_capacity(FIRST_STACK),
            frame: 0,
            function: 0,
            depth: 0,
            line: 0,
            has_classes: !program.classes.is_empty(),
            uninitialised: None,
            jobs: Jobs::default(),
            resumes_at: 0,
            awaited: None,
            held: Vec::new(),
            async_callee: None,
            is_inspected,
            comparison: None,
        }
    }

    pub fn run_top_level(&mut self) -> Result<()> {
        self.globals = vec![Value::Hole; self.program.global_count];
        self.call(&Value::Function(0), &[])?;
        self.run_jobs()
    }

    /// Describes an error that the program did not catch.
    pub fn problem(&mut self, stop: &Interruption) -> Problem {
        let mut text = self.heap.explain(stop);
        if !stop.values.is_empty() {
            text += &format!(" (here {})", stop.values.join(", "));
        }
        Problem { line: stop.line, text }
    }

    /// Like `problem`, for an error that ends a step. An error without a line, such as one from a promise job or from
    /// the library, gets the program's line that ran last.
    pub fn failure(&mut self, stop: &Interruption) -> Problem {
        Problem { line: if stop.line > 0 { stop.line } else { self.line }, ..self.problem(stop) }
    }

    pub(super) fn reach_line(&mut self, line: u32) {
        if line > 0 {
            self.line = line;
            if self.is_inspected {
                self.host.line(line);
            }
        }
    }

    /// Adds `line`, and the values of the variables in that line, to an error, unless an inner expression has done so.
    #[cold]
    pub(super) fn locate(&mut self, mut stop: Box<Interruption>, line: u32) -> Box<Interruption> {
        if stop.line > 0 || line == 0 || matches!(stop.cause, Cause::Waits { .. }) {
            return stop;
        }
        stop.line = line;
        self.heap.burnt += self.program.expressions.len() / 16;
        let mut names = Vec::new();
        for expr in self.program.expressions.iter().filter(|expr| expr.line == line) {
            let ExprKind::Variable(variable) = &expr.kind else { continue };
            let is_here = self.program.scopes[variable.scope].function == self.function
                && !names.contains(&&variable.name);
            let value = self
                .peek(variable.place)
                .filter(|value| is_here && !value.is_hole() && !self.heap.is_function(value));
            if let Some(value) = value.filter(|_| names.len() < SHOWN_VARIABLES) {
                stop.values.push(format!(
                    "{} = {}",
                    super::shorten(&variable.name, 30),
                    self.heap.show(value, 60)
                ));
                names.push(&variable.name);
            }
        }
        stop
    }

    /// A variable's value, perhaps frozen.
    fn peek(&self, place: Place) -> Option<&Value> {
        match place {
            Place::Global(slot) => self.globals.get(slot),
            Place::Local(slot) => self.stack.get(self.frame + slot),
            Place::Cell(slot) => self.heap.body_of(self.stack.get(self.frame + slot)?)?.items.get(0),
            Place::Host(_) | Place::Unresolved => None,
        }
    }

    #[inline]
    pub(super) fn descend(&mut self) -> Result<()> {
        self.depth += 1;
        if self.depth > MAX_NESTING_DEPTH {
            return refuse(
                "calls or operators are nested too deeply here. Does a function call itself without end?",
            );
        }
        self.heap.burn(1)
    }

    pub(super) fn ascend<T>(&mut self, result: Result<T>, line: u32) -> Result<T> {
        self.depth -= 1;
        result.map_err(|stop| self.locate(stop, line))
    }

    #[inline]
    pub(super) fn eval(&mut self, id: ExprId) -> Result<Value> {
        if let Some(value) = self.at_hand(id).cloned()
            && self.heap.try_burn(1)
        {
            return Ok(value);
        }
        self.eval_in_full(id)
    }

    /// A fast path: returns the value of a constant, or of a variable that needs no thawing. Half of all expressions
    /// are of these kinds.
    #[inline]
    fn at_hand(&self, id: ExprId) -> Option<&Value> {
        let value = match &self.program.expressions[id].kind {
            _ if self.is_resuming() || self.is_inspected || self.depth >= MAX_NESTING_DEPTH => return None,
            ExprKind::Constant(value) => return Some(value),
            ExprKind::Variable(Variable { place: Place::Local(slot), .. }) => &self.stack[self.frame + slot],
            ExprKind::Variable(Variable { place: Place::Global(slot), .. }) => &self.globals[*slot],
            _ => return None,
        };
        (!matches!(value, Value::Frozen(_) | Value::Shared(_) | Value::Hole)).then_some(value)
    }

    fn eval_in_full(&mut self, id: ExprId) -> Result<Value> {
        if id < self.resumes_at {
            return Ok(self.take_held());
        }
        let expr = &self.program.expressions[id];
        let result = match self.descend() {
            Ok(()) => self.eval_kind(id, &expr.kind),
            Err(stop) => Err(stop),
        };
        if self.is_inspected && expr.line > 0 {
            let may_write = matches!(
                expr.kind,
                ExprKind::Assign(..) | ExprKind::Update(..) | ExprKind::Delete(_) | ExprKind::Call { .. }
            );
            self.host.evaluated(&self.heap, &self.globals, expr.line, may_write);
        }
        self.ascend(result, expr.line)
    }

    /// Evaluates an expression that follows another, whose value is `earlier`. If an `await` suspends the call,
    /// `earlier` is held until it resumes.
    fn eval_after(&mut self, earlier: &Value, id: ExprId) -> Result<Value> {
        let result = self.eval(id);
        if let Err(stop) = &result {
            self.hold(stop, &[earlier]);
        }
        result
    }

    /// Each arm only calls a function, so that this frame stays small in an unoptimised build.
    fn eval_kind(&mut self, id: ExprId, kind: &'a ExprKind) -> Result<Value> {
        match *kind {
            ExprKind::Constant(ref value) => Ok(value.clone()),
            ExprKind::Variable(ref variable) => self.load(variable),
            ExprKind::Template(ref parts) => self.template(parts),
            ExprKind::Array(ref items) => self.elements(items).and_then(|items| self.heap.array(items)),
            ExprKind::Object(ref fields) => match &self.program.expressions[id].keys {
                Some(keys) => self.literal(keys, fields),
                None => self.object(fields),
            },
            ExprKind::Function(function) => self.closure(function),
            ExprKind::Member { object, key, is_optional } => self.member(object, key, is_optional),
            ExprKind::Call { callee, ref arguments, is_optional } => {
                self.eval_call(callee, arguments, is_optional)
            }
            ExprKind::Chain(inner) | ExprKind::Spread(inner) => self.eval(inner).map(Value::or_undefined),
            ExprKind::New { class, ref arguments } => self.eval_new(class, arguments),
            ExprKind::Unary(operator, operand) => self.eval(operand).and_then(|value| {
                if operator == Unary::Not {
                    self.is_true(operand, &value)?;
                }
                self.heap.unary(operator, &value)
            }),
            ExprKind::Delete(target) => self.eval_delete(target),
            ExprKind::Binary(operator, left, right) => self.eval_binary(id, operator, left, right),
            ExprKind::Logical(operator, test, right) => self.eval(test).and_then(|left| {
                // `||` and `??` pass a promise on, perhaps to an `await`.
                if operator == Logical::And {
                    self.is_true(test, &left)?;
                }
                if operator.keeps(&left) { Ok(left) } else { self.eval_after(&left, right) }
            }),
            ExprKind::Conditional([test, then, otherwise]) => self.eval(test).and_then(|value| {
                let branch = if self.is_true(test, &value)? { then } else { otherwise };
                self.eval_after(&value, branch)
            }),
            ExprKind::Sequence(first, second) => {
                self.eval(first).and_then(|_| self.eval_after(&Value::Undefined, second))
            }
            ExprKind::Assign(ref pattern, value) => self.assign(pattern, value),
            ExprKind::Update(update, target) => self.update(update, target),
            ExprKind::Await { operand, .. } => self.eval_await(id, operand),
            ExprKind::Class(class) => self.define_class(class),
            ExprKind::Super { class, this, ref arguments } => self.call_super(class, this, arguments),
            ExprKind::Inherited { class, is_static, this, ref key } => {
                self.inherited(class, is_static, this, key)
            }
        }
    }

    fn load(&mut self, variable: &Variable) -> Result<Value> {
        let value = match variable.place {
            Place::Global(slot) => match self.globals[slot].clone() {
                frozen @ (Value::Frozen(_) | Value::Shared(_)) => {
                    self.heap.thaw(frozen).inspect(|live| self.globals[slot] = live.clone())?
                }
                value => value,
            },
            Place::Local(slot) => self.stack[self.frame + slot].clone(),
            Place::Cell(slot) => self.cell(slot).map_or(Ok(Value::Hole), |cell| self.heap.item(cell, 0))?,
            Place::Host(name) => self.host.call(&mut self.heap, name, &[])?,
            Place::Unresolved => Value::Hole,
        };
        if value.is_hole() { self.too_early(variable) } else { Ok(value) }
    }

    fn too_early<T>(&self, variable: &Variable) -> Result<T> {
        let name = &variable.name;
        if name == "this" {
            return refuse("call `super(…)` before using `this`");
        }
        let of_host = self.host.missing(name).filter(|_| matches!(variable.place, Place::Global(_)));
        refuse(of_host.unwrap_or_else(|| format!("`{name}` is used before its declaration has run")))
    }

    pub(super) fn cell(&self, slot: usize) -> Option<usize> {
        if let Value::Live(cell) = self.stack[self.frame + slot] { Some(cell) } else { None }
    }

    fn store(&mut self, variable: &Variable, value: Value, declares: bool) -> Result<()> {
        if !declares && self.peek(variable.place).is_none_or(Value::is_hole) {
            return self.too_early(variable);
        }
        match variable.place {
            Place::Global(slot) if self.drops_disk(slot, &value) => {
                return refuse(format!(
                    "`{}` would no longer be the disk. Change its fields instead",
                    variable.name
                ));
            }
            Place::Global(slot) => self.globals[slot] = value,
            Place::Local(slot) => self.stack[self.frame + slot] = value,
            Place::Cell(slot) => {
                if let Some(cell) = self.cell(slot) {
                    self.heap.body_mut(cell)?.items.set(0, value);
                }
            }
            Place::Host(_) | Place::Unresolved => {}
        }
        Ok(())
    }

    /// Whether assigning `value` to the top-level variable in `slot` would replace its result of `durable` with an
    /// object that is not on the disk, as `disk = { ...disk }` does.
    fn drops_disk(&self, slot: usize, value: &Value) -> bool {
        self.heap.is_disk(&self.globals[slot])
            && !self.heap.is_disk(value)
            && self.program.disk_slots.contains(&slot)
    }

    fn reference(&mut self, target: ExprId) -> Result<Reference<'a>> {
        match self.program.expressions[target].kind {
            ExprKind::Variable(ref variable) => Ok(Reference::Variable(variable)),
            ExprKind::Member { object, key, .. } => {
                let object = self.eval(object)?;
                let key = self.eval_after(&object, key)?;
                Ok(Reference::Member(object, key))
            }
            _ => refuse("a built-in value cannot be changed"),
        }
    }

    fn hold_reference(&mut self, stop: &Interruption, reference: &Reference<'_>) {
        if let Reference::Member(object, key) = reference {
            self.hold(stop, &[object, key]);
        }
    }

    fn write(&mut self, reference: &Reference<'_>, value: Value, declares: bool) -> Result<()> {
        match reference {
            Reference::Variable(variable) => self.store(variable, value, declares),
            Reference::Member(object, key) => self.set(object, key, value),
        }
    }

    pub(super) fn write_to(&mut self, target: ExprId, value: Value, declares: bool) -> Result<()> {
        self.reference(target).and_then(|reference| self.write(&reference, value, declares))
    }

    fn assign(&mut self, pattern: &'a Pattern, value: ExprId) -> Result<Value> {
        // Evaluate the target before the value, as JavaScript does. The order matters in `a[i] = i++`.
        if let Pattern::Target(target) = *pattern {
            let reference = self.reference(target)?;
            let value = self.eval(value).inspect_err(|stop| self.hold_reference(stop, &reference))?;
            return self.write(&reference, value.clone(), false).map(|()| value);
        }
        let value = self.eval(value)?;
        self.bind(pattern, value.clone(), false).map(|()| value)
    }

    fn update(&mut self, update: Update, target: ExprId) -> Result<Value> {
        let reference = self.reference(target)?;
        let old = match &reference {
            _ if self.is_resuming() => Ok(self.take_held()),
            Reference::Variable(variable) => self.load(variable),
            Reference::Member(object, key) => self.get(object, key),
        }?;
        let new = match update {
            Update::Binary(operator, right) => {
                self.eval_after(&old, right).and_then(|right| self.binary(operator, &old, &right))
            }
            Update::Logical(operator, _) if operator.keeps(&old) => return Ok(old),
            Update::Logical(_, right) => self.eval_after(&old, right),
            Update::Count { by, .. } => self.heap.number(&old).map(|old| Value::Number(old + by)),
        };
        let new = new.inspect_err(|stop| self.hold_reference(stop, &reference))?;
        self.write(&reference, new.clone(), false)?;
        if let Update::Count { is_prefix: false, .. } = update {
            self.heap.number(&old).map(Value::Number)
        } else {
            Ok(new)
        }
    }

    fn eval_delete(&mut self, target: ExprId) -> Result<Value> {
        if let Reference::Member(object, key) = self.reference(target)? {
            self.heap.delete(&object, &key)?;
        }
        Ok(Value::Bool(true))
    }

    fn eval_binary(&mut self, id: ExprId, operator: Binary, left: ExprId, right: ExprId) -> Result<Value> {
        let left = self.eval(left)?;
        let right = self.eval_after(&left, right)?;
        let result = self.binary(operator, &left, &right)?;
        if self.is_inspected && operator.compares() && self.program.expressions[id].line > 0 {
            self.note_comparison(id, operator, [&left, &right], result.is_truthy());
        }
        Ok(result)
    }

    fn binary(&mut self, operator: Binary, left: &Value, right: &Value) -> Result<Value> {
        if self.has_classes {
            self.binary_with_classes(operator, left, right)
        } else {
            self.heap.binary(operator, left, right)
        }
    }

    fn note_comparison(&mut self, id: ExprId, operator: Binary, operands: [&Value; 2], holds: bool) {
        let [left, right] = operands.map(|value| self.heap.show(value, 24));
        self.comparison = Some((id, format!("{left} {} {right}", operator.sign()), holds));
    }

    fn template(&mut self, mut parts: &[ExprId]) -> Result<Value> {
        let mut text = ecow::EcoString::new();
        if self.is_resuming() {
            text.push_str(self.take_held().as_text().unwrap_or_default());
            parts = &parts[parts.partition_point(|&part| self.has_run(part))..];
        }

        for &part in parts {
            let value = self.eval(part).inspect_err(|stop| self.hold(stop, &[&Value::Text(text.clone())]))?;
            let part = self.printable(value).and_then(|value| self.heap.text_of(&value))?;
            self.heap.burn(part.len() / 8)?;
            text.push_str(&part);
        }
        Ok(Value::Text(text))
    }

    pub(super) fn elements(&mut self, mut elements: &[ExprId]) -> Result<Vec<Value>> {
        let mut values = Vec::with_capacity(elements.len());
        if self.is_resuming() {
            values = self.take_held_list();
            elements = &elements[elements.partition_point(|&element| self.has_run(element))..];
        }

        for &element in elements {
            let value = self.eval(element).inspect_err(|stop| self.hold_list(stop, &values))?;
            match self.program.expressions[element].kind {
                ExprKind::Spread(_) => values.extend(self.heap.spread(&value)?),
                _ => values.push(value),
            }
        }
        Ok(values)
    }

    fn object(&mut self, fields: &[(Option<ExprId>, ExprId)]) -> Result<Value> {
        let object = match self.is_resuming().then(|| self.take_held()) {
            Some(Value::Live(object)) => object,
            _ => self.heap.make_object(fields.len())?,
        };
        for &(key, value) in fields {
            if !self.has_run(value) {
                self.add_field(object, key, value)
                    .inspect_err(|stop| self.hold(stop, &[&Value::Live(object)]))?;
            }
        }
        Ok(Value::Live(object))
    }

    /// A fast path of `object`, for a literal whose keys were collected in advance. Burns the same fuel.
    fn literal(&mut self, keys: &List, fields: &[(Option<ExprId>, ExprId)]) -> Result<Value> {
        self.heap.burn(2)?;
        let mut items = List::with_capacity(fields.len());
        for &(key, value) in fields {
            key.map(|key| self.eval(key)).transpose()?;
            let value = self.eval(value)?;
            self.heap.burn(items.len() / 8 + 1)?;
            items.push(value);
        }
        Ok(self.heap.add_literal(keys.clone(), items))
    }

    fn add_field(&mut self, object: usize, key: Option<ExprId>, value: ExprId) -> Result<()> {
        let Some(key) = key else {
            return self.eval(value).and_then(|source| self.heap.copy_fields(object, &source));
        };
        let key = self.eval(key)?;
        let value = self.eval_after(&key, value)?;
        self.heap.set(&Value::Live(object), &key, value)
    }

    pub(super) fn closure(&mut self, function: usize) -> Result<Value> {
        let captures = &self.program.functions[function].captures;
        if captures.is_empty() && self.program.functions[function].is_made_once {
            return Ok(Value::Function(function));
        }
        let cells = captures.iter().map(|capture| self.stack[self.frame + capture.outer].clone());
        self.heap.make(Kind::Closure(function), cells).map(Value::Live)
    }

    /// Evaluates the key in `object.key` or `object[key]`. Most keys are constant names, which are borrowed rather than
    /// cloned.
    pub(super) fn eval_key(&mut self, object: &Value, key: ExprId) -> Result<Cow<'a, Value>> {
        match &self.program.expressions[key].kind {
            ExprKind::Constant(name) => self.heap.burn(1).map(|()| Cow::Borrowed(name)),
            _ => self.eval_after(object, key).map(Cow::Owned),
        }
    }

    fn member(&mut self, object: ExprId, key: ExprId, is_optional: bool) -> Result<Value> {
        let object = self.eval(object)?;
        if object.is_hole() || (is_optional && object.is_nullish()) {
            return Ok(Value::Hole);
        }
        let key = self.eval_key(&object, key)?;
        self.get(&object, &key)
    }
}
