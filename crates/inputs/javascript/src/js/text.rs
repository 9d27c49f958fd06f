//! Values as text: as JavaScript converts them, and as people see them in the inspector.

use std::fmt::Write;

use ecow::{EcoString, eco_format};

use super::classes::private_name;
use super::heap::{DEEPEST, Heap};
use super::stop::{Cause, Interruption, Result, refuse};
use super::value::{Body, Kind, Value};

/// The inspector omits objects that are nested more deeply than this.
const SHOWN_DEPTH: usize = 6;

/// Formats a number as ECMA-262's `Number::toString` does.
pub(super) fn number_text(number: f64) -> EcoString {
    if number.fract() == 0.0 && number.abs() < 1e15 {
        return eco_format!("{}", number as i64);
    }
    if number.is_infinite() {
        return if number > 0.0 { "Infinity" } else { "-Infinity" }.into();
    }
    if (1e-6..1e21).contains(&number.abs()) {
        return eco_format!("{number}");
    }
    let text = eco_format!("{number:e}");
    if number.abs() < 1.0 { text } else { text.replace("e", "e+") }
}

/// Parses a literal such as `12`, `1.5e3` or `0xff`.
pub(super) fn parse_number(text: &str) -> Option<f64> {
    let radix = match text.get(..2) {
        Some("0x" | "0X") => 16,
        Some("0o" | "0O") => 8,
        Some("0b" | "0B") => 2,
        _ if text.bytes().all(|byte| b"0123456789.eE+-".contains(&byte)) => return text.parse().ok(),
        _ => return None,
    };
    u64::from_str_radix(&text[2..], radix).ok().filter(|_| !text.contains('+')).map(|number| number as f64)
}

/// Cuts a text to `limit` characters, and marks the cut.
pub(crate) fn shorten(text: &str, limit: usize) -> String {
    text.char_indices().nth(limit).map_or_else(|| text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}

pub(super) fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

fn primitive_text(value: &Value) -> Option<EcoString> {
    Some(match value {
        Value::Undefined | Value::Hole => "undefined".into(),
        Value::Null => "null".into(),
        Value::Bool(value) => eco_format!("{value}"),
        Value::Number(number) => number_text(*number),
        Value::Text(text) => text.clone(),
        _ => return None,
    })
}

impl Heap {
    pub fn explain(&mut self, stop: &Interruption) -> String {
        match &stop.cause {
            Cause::TypeError(text) | Cause::Refused(text) => text.clone(),
            Cause::Waits { .. } => "this code cannot wait".to_owned(),
            Cause::Thrown(value) => {
                let text =
                    self.text_of(value).map_or_else(|_| self.show(value, 200), |text| shorten(&text, 200));
                format!("uncaught {text}")
            }
        }
    }

    /// JavaScript's `String(value)`.
    pub fn text_of(&mut self, value: &Value) -> Result<EcoString> {
        self.text_within(value, DEEPEST)
    }

    fn text_within(&mut self, value: &Value, depth: u32) -> Result<EcoString> {
        if let Some(text) = primitive_text(value) {
            return Ok(text);
        }
        match (value, self.kind(value)) {
            (_, _) if depth == 0 => refuse("this value contains itself, or is nested more than 100 deep"),
            (Value::Live(array), Some(Kind::Array)) => self.join(*array, ",", depth - 1),
            (_, Some(Kind::Error)) => {
                let (name, message) = (self.field(value, "name")?, self.field(value, "message")?);
                let (name, message) =
                    (self.text_within(&name, depth - 1)?, self.text_within(&message, depth - 1)?);
                self.burn((name.len() + message.len()) / 8)?;
                Ok(if message.is_empty() { name } else { eco_format!("{name}: {message}") })
            }
            (_, Some(Kind::Promise(_))) => refuse("a promise has no useful text. Is an `await` missing?"),
            _ => refuse(format!(
                "{} has no useful text. Use `JSON.stringify`, and `[...]` for a Set or a Map. Call an own `toString` yourself",
                self.show(value, 40)
            )),
        }
    }

    pub(super) fn join(&mut self, array: usize, separator: &str, depth: u32) -> Result<EcoString> {
        let mut text = EcoString::new();
        for index in 0..self.places(array) {
            let item = self.item(array, index)?.or_undefined();
            let part = if item.is_nullish() { EcoString::new() } else { self.text_within(&item, depth)? };
            self.burn(1 + (part.len() + separator.len()) / 8)?;
            text.push_str(if index > 0 { separator } else { "" });
            text.push_str(&part);
        }
        Ok(text)
    }

    /// Describes a value in about `limit` characters at most. Changes nothing, and costs no fuel.
    pub fn show(&self, value: &Value, limit: usize) -> String {
        let mut text = String::new();
        self.write(&mut text, (value, 0), limit, &mut Vec::new());
        text
    }

    pub fn has_static_fields(&self, value: &Value) -> bool {
        self.body_of(value).is_some_and(|body| body.kind == Kind::Class && body.items.len() > 0)
    }

    /// Like `show`, but a string has no quotes.
    pub fn show_bare(&self, value: &Value, limit: usize) -> String {
        value.as_text().map_or_else(|| self.show(value, limit), |text| shorten(text, limit))
    }

    /// Appends a value's description to `out`. `base` is the base of the value's references, and `outer` holds the
    /// objects that enclose it.
    fn write<'a>(
        &'a self,
        out: &mut String,
        (value, base): (&'a Value, usize),
        limit: usize,
        outer: &mut Vec<&'a Body>,
    ) {
        let value = self.follow(value, base);
        let base = if let Value::Live(object) = value { self.slots[*object].base } else { base };
        match (value, self.body_of(value)) {
            (Value::Text(text), _) => {
                out.push_str(&quoted(&shorten(text, limit.saturating_sub(out.len()).max(12))))
            }
            (_, Some(Body { kind: Kind::Promise(_), .. })) => out.push_str("a promise"),
            _ if self.is_function(value) && !self.has_static_fields(value) => out.push_str("a function"),
            (_, Some(Body { kind: Kind::Iterator(_), .. })) => out.push_str("an iterator"),
            (_, Some(body)) if outer.iter().any(|&other| std::ptr::eq(other, body)) => {
                out.push_str("[Circular]")
            }
            (_, Some(body)) => self.write_body(out, (body, base), limit, outer),
            (Value::Graph(_), _) => out.push_str(&value.show(limit.saturating_sub(out.len()))),
            (Value::Shared(number), _) => out.push_str(&format!("object {number}")),
            _ => out.push_str(&primitive_text(value).unwrap_or_default()),
        }
    }

    fn write_body<'a>(
        &'a self,
        out: &mut String,
        (body, base): (&'a Body, usize),
        limit: usize,
        outer: &mut Vec<&'a Body>,
    ) {
        outer.push(body);
        out.push(if body.kind == Kind::Array { '[' } else { '{' });
        let places = (0..body.items.len()).filter(|&index| !body.keys.get(index).is_some_and(Value::is_hole));
        for (count, index) in places.enumerate() {
            out.push_str(if count > 0 { ", " } else { "" });
            if out.len() >= limit || outer.len() > SHOWN_DEPTH {
                let _ = write!(out, "… {} more", body.items.len() - index);
                break;
            }
            if let Some(key) = body.keys.get(index).filter(|_| body.kind != Kind::Set) {
                match key.as_text() {
                    Some(name) => out.push_str(&shorten(private_name(key).unwrap_or(name), 40)),
                    None => self.write(out, (key, base), limit, outer),
                }
                out.push_str(": ");
            }
            self.write(out, (body.items.get(index).unwrap_or(&Value::Undefined), base), limit, outer);
        }
        out.push(if body.kind == Kind::Array { ']' } else { '}' });
        outer.pop();
    }

    /// Writes a whole value without quotes, as calls and answers are written: `[1 2 3]`, `nil`. The order in which keys
    /// and members were added makes no difference.
    pub fn words(&mut self, value: &Value) -> Result<String> {
        self.words_within(value, DEEPEST)
    }

    fn words_within(&mut self, value: &Value, depth: u32) -> Result<String> {
        let mut parts = Vec::new();
        let text = match self.kind(value) {
            _ if value.is_nullish() => "nil".to_owned(),
            None => self.text_of(value)?.as_str().to_owned(),
            Some(_) if depth == 0 => {
                return refuse("this value contains itself, or is nested more than 100 deep");
            }
            Some(Kind::Promise(_)) => return refuse("this value is a promise. Is an `await` missing?"),
            Some(Kind::Object | Kind::Error | Kind::Map) => {
                for (key, item) in self.entries(value)? {
                    let key = if key.is_primitive() {
                        self.text_of(&key)?.as_str().to_owned()
                    } else {
                        self.words_within(&key, depth - 1)?
                    };
                    parts.push([&key, "=", &self.words_within(&item, depth - 1)?].concat());
                }
                parts.sort_unstable();
                ["{", &parts.join(" "), "}"].concat()
            }
            Some(kind) => {
                for item in self.spread(value)? {
                    parts.push(self.words_within(&item, depth - 1)?);
                }
                if kind == Kind::Set {
                    parts.sort();
                }
                ["[", &parts.join(" "), "]"].concat()
            }
        };
        self.burn(1 + text.len() / 8)?;
        Ok(text)
    }
}
