//! Calls functions and methods.

use super::builtins::argument;
use super::machine::Machine;
use super::stop::{Result, refuse, type_error};
use super::syntax::{ExprId, ExprKind};
use super::value::{Kind, Value};

/// The nesting depth that a call of a built-in function counts as. Its stack frames are larger than others.
const BUILTIN_DEPTH: u32 = 8;

/// The evaluated part of a call before its arguments, such as `log.push` in `log.push(x)`.
struct Callee {
    this: Value,
    /// `Value::Hole` if a `?.` skips the call.
    function: Value,
    /// Whether `function` is the name of a built-in method.
    is_name: bool,
}

impl Machine<'_> {
    fn callee(&mut self, id: ExprId) -> Result<Callee> {
        if self.has_run(id) {
            return Ok(Callee {
                this: self.take_held(),
                function: self.take_held(),
                is_name: self.take_held().is_truthy(),
            });
        }
        let (function, this) = match self.program.expressions[id].kind {
            ExprKind::Member { object, key, is_optional } => {
                let this = self.eval(object)?;
                if this.is_hole() || (is_optional && this.is_nullish()) {
                    return Ok(Callee { this, function: Value::Hole, is_name: false });
                }

                let key = self.eval_key(&this, key)?;
                if self.is_builtin_method(&this, &key)? {
                    return Ok(Callee { this, function: key.into_owned(), is_name: true });
                }
                (self.get(&this, &key)?, this)
            }
            ExprKind::Inherited { this, .. } => (self.eval(id)?, self.eval(this)?),
            _ => (self.eval(id)?, Value::Undefined),
        };
        Ok(Callee { this, function, is_name: false })
    }

    fn is_builtin_method(&mut self, object: &Value, key: &Value) -> Result<bool> {
        let Value::Text(name) = key else { return Ok(false) };
        Ok(match self.heap.kind(object) {
            Some(Kind::Object) => name == "hasOwnProperty" && !self.has_member(object, key)?,
            Some(Kind::Error) => !self.has_member(object, key)?,
            Some(Kind::Class) => false,
            _ => !object.is_nullish(),
        })
    }

    pub(super) fn eval_call(
        &mut self,
        callee: ExprId,
        arguments: &[ExprId],
        is_optional: bool,
    ) -> Result<Value> {
        let Callee { this, function, is_name } = self.callee(callee)?;
        if function.is_hole() || (is_optional && function.is_nullish()) {
            return Ok(Value::Hole);
        }

        let arguments = self
            .elements(arguments)
            .inspect_err(|stop| self.hold(stop, &[&this, &function, &Value::Bool(is_name)]))?;
        match &function {
            Value::Text(name) if is_name => {
                self.in_builtin(|machine| machine.method(&this, name, &arguments))
            }
            _ if self.heap.is_function(&function) => self
                .call_on(&this, &function, &arguments)
                .inspect(|result| self.note_async_call(callee, &function, result)),
            _ => self.not_a_function(callee, &this),
        }
    }

    fn not_a_function(&self, callee: ExprId, this: &Value) -> Result<Value> {
        let text = self.program.snippet(callee);
        let name = text.rsplit('.').next().unwrap_or_default();
        let is_plain = self.heap.kind(this) == Some(Kind::Object) && self.with_class(this).is_none();
        match self.program.classes.iter().find(|class| is_plain && class.members[0].contains_key(name)) {
            Some(class) => type_error(format!(
                "{text} is not a function. A message carries only the fields of a `{}`: make one of them with `new`",
                class.name
            )),
            None => type_error(format!("{text} is not a function")),
        }
    }

    pub(super) fn eval_new(&mut self, class: ExprId, arguments: &[ExprId]) -> Result<Value> {
        let class = self.eval(class)?;
        let arguments = self.elements(arguments).inspect_err(|stop| self.hold(stop, &[&class]))?;
        match self.with_class(&class) {
            Some((_, index)) if self.heap.is_function(&class) => self.instantiate(index, &arguments),
            _ => self.in_builtin(|machine| machine.construct(&class, &arguments)),
        }
    }

    pub(super) fn in_builtin(&mut self, builtin: impl FnOnce(&mut Self) -> Result<Value>) -> Result<Value> {
        self.depth += BUILTIN_DEPTH;
        let result = builtin(self);
        self.depth -= BUILTIN_DEPTH;
        result
    }

    pub fn call(&mut self, callee: &Value, arguments: &[Value]) -> Result<Value> {
        self.call_on(&Value::Undefined, callee, arguments)
    }

    /// `None` unless the value is a function that is written in JavaScript.
    pub(super) fn function_index(&self, value: &Value) -> Option<usize> {
        match (value, self.heap.kind(value)) {
            (&Value::Function(index), _) | (_, Some(Kind::Closure(index))) => Some(index),
            _ => None,
        }
    }

    /// Whether the body of the function in `globals[slot]` mentions a variable called `name`.
    pub fn slot_mentions(&mut self, slot: usize, name: &str) -> Result<bool> {
        let function = self.heap.thaw(self.globals[slot].clone())?;
        let Some(index) = self.function_index(&function) else { return Ok(false) };

        let body = self.program.functions[index].body.iter();
        let mut expressions =
            body.flat_map(|statement| &self.program.expressions[statement.expressions.clone()]);
        Ok(expressions
            .any(|expr| matches!(&expr.kind, ExprKind::Variable(variable) if variable.name == name)))
    }

    pub(super) fn call_on(&mut self, this: &Value, callee: &Value, arguments: &[Value]) -> Result<Value> {
        let Some(index) = self.function_index(callee) else {
            return self.in_builtin(|machine| machine.call_without_frame(callee, arguments));
        };
        let function = &self.program.functions[index];
        let caller = (self.frame, self.function);
        self.heap.burn(2 + function.slots / 4)?;
        (self.frame, self.function) = (self.stack.len(), index);
        self.stack.resize(self.frame + function.slots, Value::Hole);

        self.depth += 1;
        let result = self
            .enter_function(function, this, callee, arguments)
            .and_then(|()| self.run_body(&function.body));
        let mut result = self.ascend(result, function.line);
        if function.is_async {
            result =
                self.new_promise().and_then(|own| self.leave_async(own, result).map(|()| Value::Live(own)));
        }

        self.stack.truncate(self.frame);
        (self.frame, self.function) = caller;
        result
    }

    fn call_without_frame(&mut self, callee: &Value, arguments: &[Value]) -> Result<Value> {
        match (callee, self.heap.kind(callee)) {
            (&Value::Builtin(name), _) => self.builtin(name, arguments),
            (&Value::Live(bound), Some(Kind::Bound)) => {
                let items = self.heap.all_items(bound)?;
                let arguments = [items.get(2..).unwrap_or_default(), arguments].concat();
                let result =
                    self.descend().and_then(|()| self.call_on(argument(&items, 1), &items[0], &arguments));
                self.ascend(result, 0)
            }
            (_, Some(Kind::Class)) => type_error("a class needs `new` before its name"),
            _ => type_error(format!("{} is not a function", self.heap.show(callee, 40))),
        }
    }

    /// Returns `None` if functions have no such method.
    pub(super) fn function_method(
        &mut self,
        function: &Value,
        name: &str,
        arguments: &[Value],
    ) -> Result<Option<Value>> {
        let list = argument(arguments, 1);
        let passed = match name {
            "bind" => return self.heap.bound(function, arguments).map(Some),
            "call" => arguments.get(1..).unwrap_or_default().to_vec(),
            "apply" if list.is_nullish() => Vec::new(),
            "apply" if self.heap.kind(list) == Some(Kind::Array) => self.heap.spread(list)?,
            "apply" => return refuse("`apply` takes the arguments as an array"),
            _ => return Ok(None),
        };
        self.call_on(argument(arguments, 0), function, &passed).map(Some)
    }

    /// The first argument of a method such as `map`, bound to the second if there is one.
    pub(super) fn callback(&mut self, arguments: &[Value]) -> Result<Value> {
        match arguments {
            [function, _, ..] if self.heap.is_function(function) => {
                self.heap.bound(function, &arguments[1..2])
            }
            _ => Ok(argument(arguments, 0).clone()),
        }
    }
}
