//! Reads and writes `object.key` and `object[key]`.

use ecow::{EcoString, eco_format};

use super::builtins::{length, substring};
use super::classes::{lacks_private, private_name};
use super::heap::Heap;
use super::stop::{Result, refuse, type_error};
use super::tables::index_in;
use super::value::{Kind, Value};

/// The names that a plain object inherits in JavaScript.
const INHERITED_NAMES: [&str; 8] = [
    "constructor",
    "toString",
    "valueOf",
    "hasOwnProperty",
    "isPrototypeOf",
    "toLocaleString",
    "propertyIsEnumerable",
    "__proto__",
];

fn index(key: &Value) -> Option<usize> {
    key.as_index().or_else(|| index_in(key.as_text()?))
}

impl Heap {
    /// The string that an object uses for a key.
    pub(super) fn key(&mut self, key: &Value) -> Result<Value> {
        match key {
            Value::Text(_) => Ok(key.clone()),
            _ if key.is_primitive() => self.text_of(key).map(Value::Text),
            _ => refuse(format!("{} cannot be a key. Use a number or a string", self.show(key, 40))),
        }
    }

    /// Names a value's type, for errors: `a Set`.
    pub(super) fn type_name(&self, value: &Value) -> String {
        match (value, self.kind(value)) {
            (Value::Text(_), _) => "a string".to_owned(),
            (_, Some(Kind::Array)) => "an array".to_owned(),
            (_, Some(Kind::Map)) => "a Map".to_owned(),
            (_, Some(Kind::Set)) => "a Set".to_owned(),
            (_, Some(Kind::Class)) => "a class".to_owned(),
            (_, Some(Kind::Object | Kind::Error)) => "an object".to_owned(),
            _ => self.show(value, 30),
        }
    }

    fn no_field<T>(&self, object: &Value, key: &Value) -> Result<T> {
        let advice = match (self.kind(object), key.as_text()) {
            (Some(Kind::Map | Kind::Set), Some("length")) => ". Use `size`",
            (Some(Kind::Array), Some("size")) => ". Use `length`",
            (Some(Kind::Map | Kind::Set), Some("has" | "add" | "get" | "set" | "delete")) => {
                ". Call a method at once, as in `(key) => items.has(key)`"
            }
            (Some(Kind::Map), _) => ". Use `get`, `set` and `has`",
            (Some(Kind::Set), _) => ". Use `add` and `has`",
            (Some(Kind::Promise(_)), Some("then")) => ". Call it, or test with `instanceof Promise`",
            (Some(Kind::Promise(_)), _) => ". Is an `await` missing?",
            (_, Some("prototype")) => ". Write a `class`",
            _ => "",
        };
        refuse(format!("{} has no field `{}`{advice}", self.type_name(object), self.show_bare(key, 40)))
    }

    /// The index of an object's own key.
    fn own_index(&mut self, table: usize, key: &Value) -> Result<Option<usize>> {
        let Value::Text(name) = key else { return self.key(key).and_then(|key| self.find(table, &key)) };
        match self.find(table, key)? {
            None if INHERITED_NAMES.contains(&name.as_str()) => {
                refuse(format!("objects have no `{name}` here"))
            }
            None => private_name(key).map_or(Ok(None), lacks_private),
            index => Ok(index),
        }
    }

    pub(super) fn get(&mut self, object: &Value, key: &Value) -> Result<Value> {
        let kind = self.kind(object);
        if let (&Value::Live(table), Some(Kind::Object | Kind::Error | Kind::Class)) = (object, kind) {
            return self.own_index(table, key)?.map_or(Ok(Value::Undefined), |index| self.item(table, index));
        }

        let is_number = key.as_number().is_some() || index(key).is_some();
        match (object, kind, key.as_text()) {
            (&Value::Live(array), Some(Kind::Array), Some("length")) => Ok(Value::count(self.places(array))),
            (&Value::Live(array), Some(Kind::Array), _) if is_number => index(key)
                .map_or(Ok(Value::Undefined), |index| self.item(array, index).map(Value::or_undefined)),
            (&Value::Live(table), Some(Kind::Map | Kind::Set), Some("size")) => {
                Ok(Value::count(self.size(table)))
            }
            (Value::Text(text), _, name) if is_number || name == Some("length") => {
                self.burn(object.weight())?;
                match index(key) {
                    Some(index) if index < length(text) => substring(self, text, index..index + 1),
                    _ if is_number => Ok(Value::Undefined),
                    _ => Ok(Value::count(length(text))),
                }
            }
            _ if object.is_nullish() => type_error(format!(
                "Cannot read properties of {} (reading '{}')",
                self.show(object, 10),
                self.show_bare(key, 40)
            )),
            _ => self.no_field(object, key),
        }
    }

    pub(super) fn set(&mut self, object: &Value, key: &Value, value: Value) -> Result<()> {
        let kind = self.kind(object);
        if let (&Value::Live(table), Some(Kind::Object | Kind::Error | Kind::Class)) = (object, kind) {
            return match key {
                Value::Undefined => refuse("the key is undefined"),
                _ => self.key(key).and_then(|key| self.insert(table, key, value)),
            };
        }

        match (object, kind, index(key), value.as_index()) {
            (&Value::Live(array), Some(Kind::Array), Some(index), _) => {
                self.resize(array, self.places(array).max(index + 1))?;
                self.body_mut(array).map(|body| body.items.set(index, value))
            }
            (&Value::Live(array), Some(Kind::Array), _, Some(len)) if key.as_text() == Some("length") => {
                self.resize(array, len)
            }
            (_, Some(Kind::Array), ..) if key.as_text() == Some("length") => {
                refuse(format!("{} is no length", self.show(&value, 30)))
            }
            _ if object.is_nullish() => type_error(format!(
                "Cannot set properties of {} (setting '{}')",
                self.show(object, 10),
                self.show_bare(key, 40)
            )),
            (Value::Text(_), ..) => refuse("a string cannot be changed"),
            _ => self.no_field(object, key),
        }
    }

    pub(super) fn resize(&mut self, array: usize, len: usize) -> Result<()> {
        let missing = len.saturating_sub(self.places(array));
        self.burn(missing)?;
        let items = &mut self.body_mut(array)?.items;
        items.truncate(len);
        (0..missing).for_each(|_| items.push(Value::Hole));
        Ok(())
    }

    /// JavaScript's `key in object`.
    pub(super) fn has(&mut self, object: &Value, key: &Value) -> Result<bool> {
        match (object, self.kind(object)) {
            (&Value::Live(table), Some(Kind::Object)) => Ok(self.own_index(table, key)?.is_some()),
            (&Value::Live(array), Some(Kind::Array)) if key.as_number().is_some() => Ok(index(key)
                .and_then(|index| self.body(array).items.get(index))
                .is_some_and(|item| !item.is_hole())),
            _ => refuse(
                "`in` looks for the key of an object. An array has `includes`, and a Set or a Map has `has`",
            ),
        }
    }

    pub(super) fn delete(&mut self, object: &Value, key: &Value) -> Result<()> {
        let (&Value::Live(table), Some(Kind::Object)) = (object, self.kind(object)) else {
            return refuse(
                "`delete` removes the key of an object. An array has `splice`, and a Set or a Map has `.delete(…)`",
            );
        };
        let key = self.key(key)?;
        self.find(table, &key)?.map_or(Ok(()), |index| self.remove(table, index))
    }

    /// The keys and values that `Object.entries` lists.
    pub(super) fn own_entries(&mut self, object: &Value) -> Result<Vec<(Value, Value)>> {
        match (object, self.kind(object)) {
            (_, Some(Kind::Object)) => self.entries(object),
            (&Value::Live(array), Some(Kind::Array)) => {
                let items = self.items(array, 0..self.places(array))?.into_iter().enumerate();
                let name = |index: usize| -> EcoString { eco_format!("{index}") };
                Ok(items
                    .filter(|(_, item)| !item.is_hole())
                    .map(|(index, item)| (Value::Text(name(index)), item))
                    .collect())
            }
            (_, Some(Kind::Map | Kind::Set)) => refuse(format!(
                "{} has no fields. Go through it with `for…of` or `[...]`",
                self.type_name(object)
            )),
            (_, Some(Kind::Error)) => {
                refuse("the fields of an error cannot be listed. Read its `name` and `message`")
            }
            _ if object.is_nullish() => type_error("Cannot convert undefined or null to object"),
            _ => refuse(format!("{} has no fields", self.type_name(object))),
        }
    }

    /// Copies the fields of `source`, as `{...source}` does.
    pub(super) fn copy_fields(&mut self, target: usize, source: &Value) -> Result<()> {
        if source.is_primitive() && source.as_text().is_none_or(str::is_empty) {
            return Ok(());
        }
        self.own_entries(source)?.into_iter().try_for_each(|(key, value)| self.insert(target, key, value))
    }
}
