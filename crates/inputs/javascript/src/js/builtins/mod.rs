//! JavaScript's built-in functions and methods. Each burns fuel in proportion to its work.

mod array;
mod json;
mod math;
mod radix;
mod string;

pub(super) use self::string::{length, substring};
use super::machine::Machine;
use super::stop::{Result, refuse, type_error};
use super::tables::index_in;
use super::value::{Kind, Value, View};
use crate::api;

/// The built-in names that have members.
pub(super) const NAMESPACES: [&str; 9] =
    ["Promise", "Date", "Math", "JSON", "Object", "Array", "Number", "String", "console"];

const FUNCTIONS: &str = "Boolean Map Set Error TypeError RangeError parseInt structuredClone \
    console.log console.error console.warn console.info JSON.stringify JSON.parse \
    Object.keys Object.values Object.entries Object.fromEntries Object.assign Object.hasOwn \
    Array.from Array.isArray Array.of Number.isInteger Number.isFinite Number.parseInt String.fromCharCode \
    Math.abs Math.ceil Math.floor Math.imul Math.max Math.min Math.pow Math.round Math.sign Math.sqrt Math.trunc \
    Math.log Math.log2 Math.log10 Math.random Date.now Object.freeze \
    Promise.resolve Promise.reject Promise.all Promise.allSettled Promise.any Promise.race";

/// All built-in functions and namespaces, with those of the API.
pub(super) fn builtins() -> impl Iterator<Item = &'static str> {
    let api = api::NAMES.into_iter().filter(|name| !api::VALUES.contains(name));
    api.chain(NAMESPACES).chain(FUNCTIONS.split_ascii_whitespace())
}

pub(super) fn builtin(name: &str) -> Option<Value> {
    Some(match name {
        "undefined" => Value::Undefined,
        "Infinity" | "Number.POSITIVE_INFINITY" => Value::Number(f64::INFINITY),
        "Number.NEGATIVE_INFINITY" => Value::Number(f64::NEG_INFINITY),
        "Number.MAX_SAFE_INTEGER" => Value::Number(9_007_199_254_740_991.0),
        "Number.MIN_SAFE_INTEGER" => Value::Number(-9_007_199_254_740_991.0),
        _ => Value::Builtin(builtins().find(|&known| known == name)?),
    })
}

/// Says what to write instead of a name or keyword that is not supported.
pub(super) fn instead_of(name: &str) -> Option<String> {
    let advice = match name {
        "yield" => "Return an array, or write an `async` function",
        "import" | "export" | "require" | "module" => "A program is one text, and the API needs no import",
        "new Date" | "performance" => "`Date.now()` reads the node's clock",
        "crypto" => "Use `Math.random()` or `pick(n)`",
        "setImmediate" => "Use `setTimeout(…, 0)`",
        "queueMicrotask" => "Use `Promise.resolve().then(…)`",
        "WeakMap" | "WeakSet" => "Use a Map or a Set",
        "Object.create" => "Use `{}`, a Map or a `class`",
        "AggregateError" | "SyntaxError" | "ReferenceError" => "Look at the error's `name`",
        "Symbol" => "Use a string",
        "RegExp" => "Use `split`, `includes` or `startsWith`",
        "NaN" | "isNaN" | "Number.isNaN" => {
            "A result that is not a number is an error here. Use null for a missing value"
        }
        "parseFloat" => "Use `Number(text)`",
        "arguments" => "Write `...rest` among the parameters",
        "localStorage" => "`durable({…})` is the node's disk",
        "eval" | "Function" | "fetch" | "window" | "document" | "globalThis" | "process" => {
            "A program reaches nothing but the API"
        }
        _ => return None,
    };
    Some(format!("`{name}` is not supported. {advice}"))
}

pub(super) fn argument(arguments: &[Value], index: usize) -> &Value {
    arguments.get(index).unwrap_or(&Value::Undefined)
}

impl Machine<'_> {
    pub(super) fn builtin(&mut self, name: &'static str, arguments: &[Value]) -> Result<Value> {
        self.heap.burn(arguments.len())?;
        let first = argument(arguments, 0);
        match name {
            "Math.random" => self.host.call(&mut self.heap, name, &[]),
            _ if name.starts_with("Math.") => math::call(&mut self.heap, name, arguments),
            _ if name.starts_with("Object.") => self.object_function(name, arguments),
            _ if name.starts_with("console.") => self.host.call(&mut self.heap, "note", arguments),
            _ if name.starts_with("Promise.") => self.promise_function(&name["Promise.".len()..], arguments),
            "mistake" => refuse(self.heap.show_bare(first, 300)),
            "JSON.stringify" => json::stringify(&mut self.heap, arguments),
            "JSON.parse" => json::parse(self, arguments),
            "Boolean" => Ok(Value::Bool(first.is_truthy())),
            "String" if arguments.is_empty() => Ok(Value::text("")),
            "String" => {
                self.printable(first.clone()).and_then(|value| self.heap.text_of(&value)).map(Value::Text)
            }
            "String.fromCharCode" => string::from_codes(&self.heap, arguments),
            "Number" if arguments.is_empty() => Ok(Value::count(0)),
            "Number" => self.heap.convert_to_number(first).map(Value::Number),
            "Number.isInteger" => {
                Ok(Value::Bool(first.as_number().is_some_and(|number| number.fract() == 0.0)))
            }
            "Number.isFinite" => Ok(Value::Bool(first.as_number().is_some_and(f64::is_finite))),
            "parseInt" | "Number.parseInt" => math::parse_int(&mut self.heap, arguments),
            "Array.isArray" => Ok(Value::Bool(self.heap.kind(first) == Some(Kind::Array))),
            "Array.of" => self.heap.array(arguments.to_vec()),
            "Array.from" => self
                .callback(arguments.get(1..).unwrap_or_default())
                .and_then(|convert| self.array_from(first, &convert)),
            "structuredClone" => {
                self.heap.freeze_data(first, "a clone").and_then(|copy| self.heap.thaw(copy))
            }
            "Array" | "Error" | "TypeError" | "RangeError" => {
                self.construct(&Value::Builtin(name), arguments)
            }
            "Map" | "Set" | "Promise" => type_error(format!("Constructor {name} requires 'new'")),
            "Math" | "JSON" | "Object" | "Date" | "console" => refuse(format!("`{name}` cannot be called")),
            _ => self.host.call(&mut self.heap, name, arguments),
        }
    }

    /// Evaluates `new`.
    pub(super) fn construct(&mut self, class: &Value, arguments: &[Value]) -> Result<Value> {
        let first = argument(arguments, 0);
        match (class, arguments) {
            (Value::Builtin("Array"), [Value::Number(_)]) => {
                let array = self.heap.array(Vec::new())?;
                self.heap.set(&array, &Value::text("length"), first.clone()).map(|()| array)
            }
            (Value::Builtin("Array"), _) => self.heap.array(arguments.to_vec()),
            (Value::Builtin(name @ ("Set" | "Map")), _) => {
                self.collect(if *name == "Set" { Kind::Set } else { Kind::Map }, first)
            }
            (Value::Builtin(name @ ("Error" | "TypeError" | "RangeError")), _) => {
                let error = self.heap.make(Kind::Error, Vec::new())?;
                self.fill_error(error, name, arguments).map(|()| Value::Live(error))
            }
            (Value::Builtin("Promise"), _) if self.heap.is_function(first) => {
                let promise = self.new_promise()?;
                self.execute(promise, first, &Value::Undefined).map(|()| Value::Live(promise))
            }
            (Value::Builtin("Promise"), _) => {
                type_error("`new Promise` needs a function, as in `(resolve) => …`")
            }
            _ => refuse("`new` works with a class, Set, Map, Array, Promise and Error. Write a `class`"),
        }
    }

    pub(super) fn error(&mut self, name: &str, message: &str) -> Result<Value> {
        let error = self.heap.make(Kind::Error, Vec::new())?;
        self.fill_error(error, name, &[Value::text(message)]).map(|()| Value::Live(error))
    }

    /// Runs the constructor of a built-in error.
    pub(super) fn fill_error(&mut self, error: usize, name: &str, arguments: &[Value]) -> Result<()> {
        let first = argument(arguments, 0);
        let message = if first.is(&Value::Undefined) { "".into() } else { self.heap.text_of(first)? };
        for (key, text) in [("name", name), ("message", &message)] {
            self.heap.text(text).and_then(|text| self.heap.insert(error, Value::text(key), text))?;
        }

        match self.heap.field(argument(arguments, 1), "cause")? {
            Value::Undefined => Ok(()),
            cause => self.heap.insert(error, Value::text("cause"), cause),
        }
    }

    /// Builds a `Set` from the values in `source`, or a `Map` or an object from the `[key, value]` pairs in it.
    fn collect(&mut self, kind: Kind, source: &Value) -> Result<Value> {
        let table = self.heap.make(kind, Vec::new())?;
        let is_empty = source.is_nullish() && kind != Kind::Object;
        for item in if is_empty { Vec::new() } else { self.heap.spread(source)? } {
            if kind == Kind::Set {
                self.heap.add_member(table, &item)?;
                continue;
            }
            if self.heap.kind(&item) != Some(Kind::Array) {
                return refuse(format!(
                    "expected a pair such as [key, value], but found {}",
                    self.heap.show(&item, 40)
                ));
            }
            let (key, value) =
                (self.heap.get(&item, &Value::count(0))?, self.heap.get(&item, &Value::count(1))?);
            let key = if kind == Kind::Object { self.heap.key(&key)? } else { key };
            self.heap.insert(table, key, value)?;
        }
        Ok(Value::Live(table))
    }

    fn object_function(&mut self, name: &str, arguments: &[Value]) -> Result<Value> {
        let first = argument(arguments, 0);
        match (name, first, self.heap.kind(first)) {
            ("Object.fromEntries", ..) => self.collect(Kind::Object, first),
            ("Object.hasOwn", ..) => self.has_own(first, argument(arguments, 1)).map(Value::Bool),
            (
                "Object.freeze",
                &Value::Live(object),
                Some(Kind::Object | Kind::Array | Kind::Error | Kind::Class),
            ) if self.heap.slots[object].fixed.is_none() => {
                self.heap.unlocked_body(object)?.shape.is_locked = true;
                Ok(first.clone())
            }
            // As in JavaScript, `Object.freeze` does not protect the contents of a Map or a Set.
            ("Object.freeze", ..) => Ok(first.clone()),
            ("Object.assign", ..) if self.with_class(first).is_some() => {
                for source in arguments[1..].iter().filter(|source| !source.is_nullish()) {
                    for (key, value) in self.heap.own_entries(source)? {
                        self.set(first, &key, value)?;
                    }
                }
                Ok(first.clone())
            }
            ("Object.assign", &Value::Live(target), Some(Kind::Object)) => arguments[1..]
                .iter()
                .try_for_each(|source| self.heap.copy_fields(target, source))
                .map(|()| first.clone()),
            ("Object.assign", ..) => refuse("`Object.assign` changes a plain object"),
            _ => {
                let entries = self.heap.own_entries(first)?.into_iter();
                let items = entries.map(|(key, value)| match name {
                    "Object.keys" => Ok(key),
                    "Object.values" => Ok(value),
                    _ => self.heap.array(vec![key, value]),
                });
                items.collect::<Result<_>>().and_then(|items| self.heap.array(items))
            }
        }
    }

    pub(super) fn has_own(&mut self, object: &Value, key: &Value) -> Result<bool> {
        let key = self.heap.key(key)?;
        match (object, self.heap.kind(object), key.as_text().and_then(index_in)) {
            (&Value::Live(table), Some(Kind::Object), _) => Ok(self.heap.find(table, &key)?.is_some()),
            (_, Some(Kind::Array), Some(index)) => self.heap.has(object, &Value::count(index)),
            _ => refuse(format!("{} has no keys of its own", self.heap.type_name(object))),
        }
    }

    /// Calls a method of an array, string, number, map, set, iterator, promise or function.
    pub(super) fn method(&mut self, object: &Value, name: &str, arguments: &[Value]) -> Result<Value> {
        self.heap.burn(arguments.len())?;
        let view = [("keys", View::Keys), ("values", View::Values), ("entries", View::Entries)]
            .into_iter()
            .find(|view| view.0 == name);
        let result = match (object, self.heap.kind(object), view) {
            (_, Some(Kind::Array | Kind::Map | Kind::Set), Some((_, view))) => {
                Some(Value::Live(self.heap.make(Kind::Iterator(view), [object.clone(), Value::count(0)])?))
            }
            (Value::Number(number), ..) => {
                math::method(&mut self.heap, *number, name, argument(arguments, 0))?
            }
            _ if name == "toString" => Some(Value::Text(self.heap.text_of(object)?)),
            (Value::Text(text), ..) => string::method(&mut self.heap, text, name, arguments)?,
            (&Value::Live(array), Some(Kind::Array), _) => self.array_method(array, name, arguments)?,
            (&Value::Live(table), Some(kind @ (Kind::Map | Kind::Set)), _) => {
                self.table_method(table, kind, name, arguments)?
            }
            (&Value::Live(table), Some(Kind::Object), _) => {
                Some(match self.heap.lookup(table, &Value::text(name))? {
                    Some(own) => self.call_on(object, &own, arguments)?,
                    None => Value::Bool(self.has_own(object, argument(arguments, 0))?),
                })
            }
            (&Value::Live(iterator), Some(Kind::Iterator(_)), _) if name == "next" => {
                let next = self.heap.next(iterator)?;
                let done = Value::Bool(next.is_none());
                Some(self.heap.object(&[("value", next.unwrap_or_default()), ("done", done)])?)
            }
            (&Value::Live(promise), Some(Kind::Promise(_)), _) => {
                self.promise_method(promise, name, arguments)?
            }
            _ if self.heap.is_function(object) => self.function_method(object, name, arguments)?,
            _ => None,
        };
        result.map_or_else(|| self.no_method(object, name), Ok)
    }

    fn no_method(&self, object: &Value, name: &str) -> Result<Value> {
        let advice = match (self.heap.kind(object), name) {
            (Some(Kind::Array), "add" | "append") => ". Use `push`",
            (Some(Kind::Array), "has" | "contains") => ". Use `includes`",
            (Some(Kind::Set), "push") => ". Use `add`",
            (Some(Kind::Set | Kind::Map), "includes" | "contains") => ". Use `has`",
            (Some(Kind::Set | Kind::Map), "remove") => ". Use `delete`",
            (Some(Kind::Promise(_)), _) => ". Is an `await` missing?",
            (_, "size" | "length") => ". Leave out the parentheses",
            (Some(Kind::Set | Kind::Map | Kind::Iterator(_)), _) => ". Make it an array with `[...]`",
            _ => "",
        };
        refuse(format!(
            "{} has no method `{}` here{advice}",
            self.heap.type_name(object),
            super::shorten(name, 40)
        ))
    }

    fn table_method(
        &mut self,
        table: usize,
        kind: Kind,
        name: &str,
        arguments: &[Value],
    ) -> Result<Option<Value>> {
        let (key, this) = (argument(arguments, 0), Value::Live(table));
        Ok(Some(match (name, kind) {
            ("has", _) => Value::Bool(self.heap.find(table, key)?.is_some()),
            ("get", Kind::Map) => self.heap.lookup(table, key)?.unwrap_or_default(),
            ("set", Kind::Map) => {
                self.heap.insert(table, key.clone(), argument(arguments, 1).clone()).map(|()| this)?
            }
            ("add", Kind::Set) => self.heap.add_member(table, key).map(|()| this)?,
            ("delete", _) => {
                let index = self.heap.find(table, key)?;
                Value::Bool(index.map(|index| self.heap.remove(table, index)).transpose()?.is_some())
            }
            ("clear" | "forEach", _) => {
                let function = self.callback(arguments)?;
                let mut index = 0;
                while let Some(member) = self.heap.key_at(table, index)? {
                    self.heap.burn(1)?;
                    if name == "clear" && !member.is_hole() {
                        self.heap.remove(table, index)?;
                    } else if !member.is_hole() {
                        let item = self.heap.item(table, index)?;
                        self.call(&function, &[item, member, this.clone()])?;
                    }
                    index += 1;
                }
                Value::Undefined
            }
            _ => return Ok(None),
        }))
    }
}

impl super::heap::Heap {
    /// Converts an index or a count to a whole number. Returns the default `usual` if the argument is `undefined`.
    fn whole(&self, value: &Value, usual: f64) -> Result<f64> {
        if value.is(&Value::Undefined) { Ok(usual) } else { self.number(value).map(f64::trunc) }
    }

    /// Converts an argument to an index from 0 to `len`. A negative argument counts from the end.
    fn relative(&self, value: &Value, usual: usize, len: usize) -> Result<usize> {
        let index = self.whole(value, usual as f64)?;
        Ok((if index < 0.0 { index + len as f64 } else { index }).clamp(0.0, len as f64) as usize)
    }

    /// The range of indices that `slice(start, end)` selects.
    fn range(&self, arguments: &[Value], len: usize) -> Result<std::ops::Range<usize>> {
        let start = self.relative(argument(arguments, 0), 0, len)?;
        Ok(start..self.relative(argument(arguments, 1), len, len)?.max(start))
    }

    /// The index that `at(index)` reads, or `None` if it is out of range.
    fn index_at(&self, index: &Value, len: usize) -> Result<Option<usize>> {
        let index = self.whole(index, 0.0)?;
        Ok(Value::Number(if index < 0.0 { index + len as f64 } else { index })
            .as_index()
            .filter(|&position| position < len))
    }
}

fn index_or_minus_one(index: Option<usize>) -> Value {
    index.map_or(Value::Number(-1.0), Value::count)
}
