//! Values of TLA+: as TLC prints them, and as Apalache and Quint write them in JSON.

use std::fmt;

use serde_json::Value as Json;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Value {
    /// A number, boolean or model value, verbatim.
    Atom(String),
    Text(String),
    /// Sorted, so that equal sets compare equal.
    Set(Vec<Value>),
    /// A sequence, or equivalently a function with the domain `1..n`.
    Sequence(Vec<Value>),
    /// A function or map, sorted by argument.
    Function(Vec<(Value, Value)>),
    /// A record, sorted by field. TLC also uses this form for functions over strings, and in JSON for all functions.
    Record(Vec<(Value, Value)>),
}

/// Sorts names as people do: `n2` before `n10`.
fn natural(name: &str) -> (&str, usize, &str) {
    (name.trim_end_matches(|c: char| c.is_ascii_digit()), name.len(), name)
}

fn order(one: &Value, other: &Value) -> std::cmp::Ordering {
    (one.name().map(natural), one).cmp(&(other.name().map(natural), other))
}

fn sorted(mut pairs: Vec<(Value, Value)>) -> Vec<(Value, Value)> {
    pairs.sort_by(|(one, _), (other, _)| order(one, other));
    pairs
}

fn set(mut values: Vec<Value>) -> Value {
    values.sort_by(order);
    Value::Set(values)
}

impl Value {
    pub fn pairs(&self) -> Option<&[(Value, Value)]> {
        match self {
            Value::Function(pairs) | Value::Record(pairs) => Some(pairs),
            _ => None,
        }
    }

    /// The tag and the payload of a variant, which Quint and Apalache write as a record.
    pub fn variant(&self) -> Option<(&str, &Value)> {
        let is_pair = matches!(self, Value::Record(fields) if fields.len() == 2);
        self.at("tag").and_then(Value::name).zip(self.at("value")).filter(|_| is_pair)
    }

    pub fn name(&self) -> Option<&str> {
        match self {
            Value::Atom(name) | Value::Text(name) => Some(name),
            _ => None,
        }
    }

    /// Looks up a function argument, a record field or a 1-based sequence index.
    pub fn at(&self, name: &str) -> Option<&Value> {
        match self {
            Value::Function(pairs) | Value::Record(pairs) => {
                let index =
                    pairs.binary_search_by_key(&Some(natural(name)), |(key, _)| key.name().map(natural));
                Some(&pairs[index.ok()?].1)
            }
            Value::Sequence(values) => values.get(name.parse::<usize>().ok()?.checked_sub(1)?),
            _ => None,
        }
    }

    /// The keys of a function, record or sequence. `None` for other values, or if a key is compound.
    pub fn domain(&self) -> Option<Vec<String>> {
        match self {
            Value::Function(pairs) | Value::Record(pairs) => {
                pairs.iter().map(|(key, _)| key.name().map(str::to_owned)).collect()
            }
            Value::Sequence(values) => Some((1..=values.len()).map(|index| index.to_string()).collect()),
            _ => None,
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fn list(f: &mut fmt::Formatter<'_>, values: &[Value]) -> fmt::Result {
            for (index, value) in values.iter().enumerate() {
                write!(f, "{}{value}", if index > 0 { ", " } else { "" })?;
            }
            Ok(())
        }
        match self.variant() {
            Some((tag, Value::Sequence(payload))) if payload.is_empty() => return f.write_str(tag),
            Some((tag, payload)) => return write!(f, "{tag}({payload})"),
            None => {}
        }
        match self {
            Value::Atom(text) | Value::Text(text) => f.write_str(text),
            Value::Set(values) => {
                f.write_str("{")?;
                list(f, values)?;
                f.write_str("}")
            }
            Value::Sequence(values) => {
                f.write_str("⟨")?;
                list(f, values)?;
                f.write_str("⟩")
            }
            Value::Function(pairs) | Value::Record(pairs) => {
                f.write_str("[")?;
                for (index, (key, value)) in pairs.iter().enumerate() {
                    write!(f, "{}{key}: {value}", if index > 0 { ", " } else { "" })?;
                }
                f.write_str("]")
            }
        }
    }
}

/// Converts a value from ITF JSON (<https://apalache-mc.org/docs/adr/015adr-trace.html>).
pub(super) fn of_json(json: Json) -> Value {
    let all = |values: Vec<Json>| values.into_iter().map(of_json).collect();
    match json {
        Json::String(text) => Value::Text(text),
        Json::Array(values) => Value::Sequence(all(values)),
        Json::Object(mut fields) => {
            if let Some(Json::String(number)) = fields.get("#bigint") {
                return Value::Atom(number.clone());
            }
            match (fields.remove("#tup"), fields.remove("#set"), fields.remove("#map")) {
                (Some(Json::Array(values)), ..) => Value::Sequence(all(values)),
                (_, Some(Json::Array(values)), _) => set(all(values)),
                (.., Some(Json::Array(pairs))) => {
                    let pair = |pair: Json| match pair {
                        Json::Array(mut pair) if pair.len() == 2 => {
                            let value = pair.pop().map(of_json)?;
                            Some((pair.pop().map(of_json)?, value))
                        }
                        _ => None,
                    };
                    Value::Function(sorted(pairs.into_iter().filter_map(pair).collect()))
                }
                _ => Value::Record(sorted(
                    fields.into_iter().map(|(name, value)| (Value::Text(name), of_json(value))).collect(),
                )),
            }
        }
        other => Value::Atom(other.to_string()),
    }
}

const MAX_DEPTH: u32 = 100;

pub(super) fn of_text(text: &str) -> Value {
    parse(text).unwrap_or_else(|| Value::Atom(text.split_whitespace().collect::<Vec<_>>().join(" ")))
}

/// Parses a value printed by TLC. `None` unless the text is exactly one value.
pub(super) fn parse(text: &str) -> Option<Value> {
    let mut reader = Reader { rest: text.trim() };
    reader.value(0).filter(|_| reader.rest.trim().is_empty())
}

struct Reader<'a> {
    rest: &'a str,
}

impl Reader<'_> {
    fn takes(&mut self, mark: &str) -> bool {
        let rest = self.rest.trim_start();
        let is_next = rest.starts_with(mark);
        self.rest = if is_next { &rest[mark.len()..] } else { rest };
        is_next
    }

    fn value(&mut self, depth: u32) -> Option<Value> {
        if depth > MAX_DEPTH {
            return None;
        }
        if self.takes("<<") {
            return Some(Value::Sequence(self.list(">>", depth)?));
        }
        if self.takes("{") {
            return Some(set(self.list("}", depth)?));
        }
        if self.takes("[") {
            return self.pairs("|->", ",", "]", depth);
        }
        if self.takes("(") {
            return self.pairs(":>", "@@", ")", depth);
        }
        if self.takes("\"") {
            return self.text();
        }
        let is_over = |c: char| c.is_whitespace() || ",>}])|:@".contains(c);
        let end = self.rest.find(is_over).unwrap_or(self.rest.len());
        let (atom, rest) = self.rest.split_at(end);
        self.rest = rest;
        (!atom.is_empty()).then(|| Value::Atom(atom.to_owned()))
    }

    fn list(&mut self, end: &str, depth: u32) -> Option<Vec<Value>> {
        let mut values = Vec::new();
        while !self.takes(end) {
            if !values.is_empty() && !self.takes(",") {
                return None;
            }
            values.push(self.value(depth + 1)?);
        }
        Some(values)
    }

    /// Parses the rest of a record, `[a |-> 1, b |-> 2]`, or of a function, `(a :> 1 @@ b :> 2)`.
    fn pairs(&mut self, to: &str, and: &str, end: &str, depth: u32) -> Option<Value> {
        let mut pairs = Vec::new();
        while !self.takes(end) {
            if !pairs.is_empty() && !self.takes(and) {
                return None;
            }
            let key = self.value(depth + 1)?;
            if !self.takes(to) {
                // A single value in parentheses.
                return self.takes(end).then_some(key);
            }
            // Field names are strings in TLA+.
            let key = match key {
                Value::Atom(name) if to == "|->" => Value::Text(name),
                other => other,
            };
            pairs.push((key, self.value(depth + 1)?));
        }
        Some(if to == "|->" { Value::Record(sorted(pairs)) } else { Value::Function(sorted(pairs)) })
    }

    fn text(&mut self) -> Option<Value> {
        let (mut text, mut is_escaped) = (String::new(), false);
        for (at, c) in self.rest.char_indices() {
            match c {
                'n' if is_escaped => text.push('\n'),
                't' if is_escaped => text.push('\t'),
                _ if is_escaped => text.push(c),
                '\\' => {
                    is_escaped = true;
                    continue;
                }
                '"' => {
                    self.rest = &self.rest[at + 1..];
                    return Some(Value::Text(text));
                }
                _ => text.push(c),
            }
            is_escaped = false;
        }
        None
    }
}
