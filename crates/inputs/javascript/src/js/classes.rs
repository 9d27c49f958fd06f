//! Classes and their instances.
//!
//! Classes can be declared only at the top level, so their methods capture no variables, and are stored in the program
//! rather than in the heap. An instance is an object that carries its class's index. At run time, the class itself is
//! an object too, which holds the static fields.

use super::machine::Machine;
use super::operators::Binary;
use super::stop::{Result, refuse, type_error};
use super::syntax::{Class, ClassId, ExprId, Field, Member, Program};
use super::value::{Kind, Value};

/// The key of a private member is its name, this character and its class's index.
pub(super) const PRIVATE: char = '\0';

pub(super) fn private_name(key: &Value) -> Option<&str> {
    Some(key.as_text().filter(|key| key.starts_with('#'))?.split_once(PRIVATE)?.0)
}

pub(super) fn lacks_private<T>(name: &str) -> Result<T> {
    type_error(format!("this object has no `{name}`. A copy of an instance has only the public fields"))
}

impl Program {
    pub(super) fn class(&self, class: ClassId) -> &Class {
        &self.classes[usize::from(class)]
    }

    /// A class and its ancestors.
    pub(super) fn lineage(&self, class: Option<ClassId>) -> impl Iterator<Item = ClassId> {
        std::iter::successors(class, |&class| self.class(class).parent)
    }
}

/// The result of looking up a key in an instance or a class.
enum Found {
    Value(Value),
    Member(Member),
    Nothing,
}

impl Machine<'_> {
    /// Runs a class's declaration.
    pub(super) fn define_class(&mut self, class: ClassId) -> Result<Value> {
        let object = self.heap.make(Kind::Class, Vec::new())?;
        self.heap.body_mut(object)?.shape.class = Some(class);

        let class = self.program.class(class);
        self.write_to(class.variable, Value::Live(object), true)?;
        self.define_fields(object, &class.static_fields).map(|()| Value::Undefined)
    }

    fn define_fields(&mut self, object: usize, fields: &[Field]) -> Result<()> {
        for Field { key, initialiser } in fields {
            let value = initialiser
                .map(|function| self.run_method(&Value::Live(object), function, &[]))
                .transpose()?;
            self.heap.burn(1)?;
            self.heap.insert(object, key.clone(), value.unwrap_or_default())?;
        }
        Ok(())
    }

    fn run_method(&mut self, this: &Value, function: usize, arguments: &[Value]) -> Result<Value> {
        self.in_builtin(|machine| machine.call_on(this, &Value::Function(function), arguments))
    }

    pub(super) fn instantiate(&mut self, class: ClassId, arguments: &[Value]) -> Result<Value> {
        let kind = if self.program.class(class).error.is_some() { Kind::Error } else { Kind::Object };
        let object = self.heap.make(kind, Vec::new())?;
        self.heap.body_mut(object)?.shape.class = Some(class);
        self.run_constructor(class, object, arguments).map(|()| Value::Live(object))
    }

    fn run_constructor(&mut self, index: ClassId, object: usize, arguments: &[Value]) -> Result<()> {
        let class = self.program.class(index);
        let Some(constructor) = class.constructor else { return self.initialise(index, object, arguments) };
        if !class.is_derived() {
            self.define_fields(object, &class.fields)?;
            return self.run_method(&Value::Live(object), constructor, arguments).map(drop);
        }

        let outer = self.uninitialised.replace(object);
        let result = self.run_method(&Value::Hole, constructor, arguments);
        match std::mem::replace(&mut self.uninitialised, outer) {
            Some(_) if result.is_ok() => {
                refuse(format!("the constructor of `{}` must call `super(…)`", class.name))
            }
            _ => result.map(drop),
        }
    }

    /// Runs the constructor of a class's parent, and then defines the class's own fields.
    fn initialise(&mut self, class: ClassId, object: usize, arguments: &[Value]) -> Result<()> {
        let class = self.program.class(class);
        let result = self.descend().and_then(|()| match (class.parent, class.error) {
            (Some(parent), _) => self.run_constructor(parent, object, arguments),
            (_, Some(name)) => self.fill_error(object, name, arguments),
            _ => Ok(()),
        });
        self.ascend(result, 0)?;
        self.define_fields(object, &class.fields)
    }

    /// Evaluates `super(…)`.
    pub(super) fn call_super(&mut self, class: ClassId, this: ExprId, arguments: &[ExprId]) -> Result<Value> {
        let arguments = self.elements(arguments)?;
        let Some(object) = self.uninitialised.take() else {
            return refuse("`super(…)` was already called");
        };
        self.initialise(class, object, &arguments).inspect_err(|_| self.uninitialised = Some(object))?;
        self.write_to(this, Value::Live(object), true).map(|()| Value::Live(object))
    }

    /// Evaluates `super.key`.
    pub(super) fn inherited(
        &mut self,
        class: ClassId,
        is_static: bool,
        this: ExprId,
        key: &Value,
    ) -> Result<Value> {
        let this = self.eval(this)?;
        match self.find_in_classes(self.program.class(class).parent, is_static, key)? {
            Found::Nothing => refuse(format!(
                "no parent class has a method `{}`. Fields belong to `this`",
                self.heap.show_bare(key, 40)
            )),
            found => self.read(&this, found),
        }
    }

    fn find_in_classes(&mut self, first: Option<ClassId>, is_static: bool, key: &Value) -> Result<Found> {
        let program = self.program;
        let name = key.as_text().unwrap_or_default();
        for class in program.lineage(first).map(|class| program.class(class)) {
            self.heap.burn(1)?;
            if is_static
                && let Value::Live(object) = self.eval(class.variable)?
                && let Some(value) = self.heap.lookup(object, key)?
            {
                return Ok(Found::Value(value));
            }
            if let Some(&member) = class.members[usize::from(is_static)].get(name) {
                return Ok(Found::Member(member));
            }

            match (name, is_static) {
                ("constructor", false) => return self.eval(class.variable).map(Found::Value),
                ("name", true) => return Ok(Found::Value(Value::Text(class.name.clone()))),
                ("prototype" | "length" | "call" | "apply" | "bind", true) => {
                    return refuse(format!("a class has no `{name}` here. Write methods inside the class"));
                }
                (_, true) if private_name(key).is_some() => break,
                _ => {}
            }
        }
        Ok(Found::Nothing)
    }

    fn find_member(&mut self, object: usize, key: &Value) -> Result<Found> {
        let key = self.heap.key(key)?;
        if let Some(value) = self.heap.lookup(object, &key)? {
            return Ok(Found::Value(value));
        }
        let body = self.heap.body(object);
        self.find_in_classes(body.shape.class, body.kind == Kind::Class, &key)
    }

    fn read(&mut self, this: &Value, found: Found) -> Result<Value> {
        match found {
            Found::Value(value) => Ok(value),
            Found::Member(Member::Method(function)) => Ok(Value::Function(function)),
            Found::Member(Member::Accessor { get: Some(getter), .. }) => self.run_method(this, getter, &[]),
            _ => Ok(Value::Undefined),
        }
    }

    /// If `value` is an instance or a class, returns its index in the heap and its class.
    pub(super) fn with_class(&self, value: &Value) -> Option<(usize, ClassId)> {
        match *value {
            Value::Live(object) if self.has_classes => Some((object, self.heap.body(object).shape.class?)),
            _ => None,
        }
    }

    /// Reads `this[key]`, for any value.
    pub(super) fn get(&mut self, this: &Value, key: &Value) -> Result<Value> {
        let Some((object, _)) = self.with_class(this) else { return self.heap.get(this, key) };
        match self.find_member(object, key)? {
            Found::Nothing => self.heap.get(this, key),
            found => self.read(this, found),
        }
    }

    /// Writes `this[key]`, for any value.
    pub(super) fn set(&mut self, this: &Value, key: &Value, value: Value) -> Result<()> {
        let private = if self.has_classes { private_name(key) } else { None };
        let Some((object, _)) = self.with_class(this) else {
            return private.map_or_else(|| self.heap.set(this, key, value), lacks_private);
        };
        if private.is_some()
            && let Some(index) = self.heap.find(object, key)?
        {
            return self.heap.unlocked_body(object).map(|body| body.items.set(index, value));
        }

        match (self.find_member(object, key)?, private) {
            (Found::Member(Member::Accessor { set: Some(setter), .. }), _) => {
                self.run_method(this, setter, &[value]).map(drop)
            }
            (Found::Member(Member::Accessor { .. }), _) | (Found::Member(_), Some(_)) => {
                let name = private.map_or_else(|| self.heap.show_bare(key, 40), str::to_owned);
                type_error(format!("`{name}` can only be read: its class has no setter for it"))
            }
            (_, Some(name)) => lacks_private(name),
            _ => self.heap.set(this, key, value),
        }
    }

    /// Whether an instance or a class has a member, apart from those that every object has.
    pub(super) fn has_member(&mut self, value: &Value, key: &Value) -> Result<bool> {
        let Some((object, _)) = self.with_class(value) else { return Ok(false) };
        Ok(!matches!(self.find_member(object, key)?, Found::Nothing))
    }

    /// If `value` is an instance for which the program defines `toString`, returns the result of calling that.
    /// Otherwise returns `value`.
    pub(super) fn printable(&mut self, value: Value) -> Result<Value> {
        if !self.has_classes || !self.has_member(&value, &Value::text("toString"))? {
            return Ok(value);
        }
        let method = self.get(&value, &Value::text("toString"))?;
        match self.in_builtin(|machine| machine.call_on(&value, &method, &[]))? {
            text @ Value::Text(_) => Ok(text),
            _ => refuse("`toString` must return a string"),
        }
    }

    /// Applies an operator to values that may be instances or classes.
    pub(super) fn binary_with_classes(
        &mut self,
        operator: Binary,
        left: &Value,
        right: &Value,
    ) -> Result<Value> {
        let class = self.with_class(left).filter(|_| !self.heap.is_function(left)).map(|(_, class)| class);
        match (operator, class, right, self.with_class(right)) {
            (Binary::InstanceOf, .., Some((_, wanted))) if self.heap.is_function(right) => {
                Ok(Value::Bool(self.program.lineage(class).any(|class| class == wanted)))
            }
            (Binary::InstanceOf, Some(class), &Value::Builtin(name @ ("TypeError" | "RangeError")), _) => {
                Ok(Value::Bool(self.program.class(class).error == Some(name)))
            }
            (Binary::In, ..) if self.has_member(right, left)? => Ok(Value::Bool(true)),
            (Binary::Add, Some(_), ..) | (Binary::Add, .., Some(_)) => {
                let left = self.printable(left.clone())?;
                let right = self.printable(right.clone())?;
                self.heap.binary(operator, &left, &right)
            }
            _ => self.heap.binary(operator, left, right),
        }
    }
}
