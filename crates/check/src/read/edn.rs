//! Parses Jepsen's EDN histories.
//!
//! Values are converted to JSON, with marks for the types that JSON lacks (see `atoms`). The syntax follows
//! <https://github.com/edn-format/edn>. We have our own parser because the maintained crate, `clojure-reader` 0.6, does
//! not decode string escapes and has no depth or size limits.

use serde_json::{Map, Number, Value};

use super::builder::HistoryBuilder;
use super::pace::Pace;
use super::{BadFile, MAP_VALUES, MAX_VALUES, atoms, cut_note, is_one_record, newlines, shown};

/// The maximum nesting depth, the same as for JSON.
const MAX_DEPTH: u32 = 127;

/// Reads events, one after another or all in one vector or list. Returns a warning if the text is cut short.
pub(super) async fn read(
    text: &str,
    builder: &mut HistoryBuilder,
    mut pace: Pace<'_>,
) -> Result<Option<String>, BadFile> {
    let mut reader = Reader::new(text, 1);
    reader.skip();
    let open = reader.peek().filter(|byte| b"[(".contains(byte));
    let opened = reader.line();
    reader.at += usize::from(open.is_some());
    loop {
        pace.reach(reader.at).await;
        reader.skip();
        let (line, record) = (reader.line(), reader.rest());
        match reader.value(0) {
            Ok(Some(Value::Object(fields))) => {
                builder.spend(line, std::mem::take(&mut reader.values).saturating_sub(MAP_VALUES))?;
                builder.event(line, plain_fields(fields))?;
            }
            Ok(Some(mut other)) => {
                atoms::plain(&mut other);
                let text = format!(
                    "`{}` is no map; an event is one, such as {{:process 0, :type :invoke, :f :read, :value nil}}",
                    shown(&other.to_string())
                );
                return Err(BadFile::at(line, text));
            }
            Ok(None) => break,
            Err(_) if reader.rest().is_empty() && builder.has_events() && is_one_record(record) => {
                return Ok(Some(cut_note(line)));
            }
            Err(bad) => return Err(bad),
        }
    }
    if let Some(open) = open {
        if reader.rest().is_empty() && builder.has_events() {
            return Ok(Some(super::open_note(open, opened)));
        }
        reader.close(open, opened)?;
        reader.skip();
    }
    match reader.peek() {
        None => Ok(None),
        Some(byte) => {
            Err(reader.bad(format!("a `{}` stands behind the end of the history", char::from(byte))))
        }
    }
}

/// Removes the EDN type marks (see `atoms`) from an event's fields. `key` and `value` keep them, because the checkers
/// compare those.
fn plain_fields(fields: Map<String, Value>) -> Map<String, Value> {
    // The event itself may have a namespace: `#:op{:process 0, …}`.
    let has_process = || fields.keys().any(|name| name.ends_with(":process"));
    let namespace = fields.keys().find_map(|name| name.strip_suffix("/process")).filter(|_| !has_process());
    let prefix = namespace.map(|namespace| atoms::plain_text(format!("{namespace}/")));
    let field = |(name, mut value)| {
        let name = atoms::plain_text(name);
        let name =
            prefix.as_ref().and_then(|prefix| name.strip_prefix(prefix)).map(str::to_owned).unwrap_or(name);
        if name != "key" && name != "value" {
            atoms::plain(&mut value);
        }
        (name, value)
    };
    fields.into_iter().map(field).collect()
}

pub(super) struct Reader<'a> {
    text: &'a str,
    at: usize,
    /// The byte offset up to which lines have been counted, and the line number there.
    counted: (usize, u32),
    pub(super) values: usize,
}

impl<'a> Reader<'a> {
    /// `line` is the number of the text's first line.
    pub(super) fn new(text: &'a str, line: u32) -> Reader<'a> {
        Reader { text, at: 0, counted: (0, line), values: 0 }
    }

    pub(super) fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn line(&mut self) -> u32 {
        let (from, line) = self.counted;
        self.counted = (self.at, line + newlines(&self.text.as_bytes()[from..self.at]));
        self.counted.1
    }

    fn bad(&mut self, text: impl Into<String>) -> BadFile {
        BadFile::at(self.line(), text)
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn skip(&mut self) {
        while let Some(byte) = self.peek() {
            match byte {
                b',' => self.at += 1,
                b';' => self.at += self.text[self.at..].find('\n').unwrap_or(self.text.len() - self.at),
                _ if is_space(byte) => self.at += 1,
                _ => return,
            }
        }
    }

    /// Parses the next value. Returns `None` at a closing bracket or the end of the text.
    pub(super) fn value(&mut self, depth: u32) -> Result<Option<Value>, BadFile> {
        if depth > MAX_DEPTH {
            return Err(self.bad(format!("more than {MAX_DEPTH} values stand in one another")));
        }
        loop {
            self.skip();
            let Some(byte) = self.peek() else { return Ok(None) };
            self.values += 1;
            if self.values > MAX_VALUES {
                return Err(self.bad(format!("an event has more than the {MAX_VALUES} values that are read")));
            }
            return Ok(Some(match byte {
                b')' | b']' | b'}' => return Ok(None),
                b'(' | b'[' => list_or_step(self.list(depth)?),
                b'{' => self.map(depth)?,
                b'"' => self.string()?,
                b'\\' => self.character(),
                b'#' => match self.text.as_bytes().get(self.at + 1) {
                    Some(b'_') => {
                        self.at += 2;
                        self.must(depth, || "`#_`".to_owned())?;
                        continue;
                    }
                    // A set or a regex. Histories contain regexes only in errors.
                    Some(b'{' | b'"') => {
                        self.at += 1;
                        if self.peek() == Some(b'{') { atoms::set(self.list(depth)?) } else { self.string()? }
                    }
                    _ => {
                        let tag = self.token();
                        // `##NaN` and `##Inf` are values themselves; other tags precede a value.
                        if tag.starts_with("##") {
                            atoms::atom(tag).into()
                        } else {
                            atoms::tagged(tag, self.must(depth, || format!("`{}`", shown(tag)))?)
                        }
                    }
                },
                _ => atom(self.token()),
            }));
        }
    }

    /// Parses a required value. `what` names the preceding token in the error message.
    fn must(&mut self, depth: u32, what: impl Fn() -> String) -> Result<Value, BadFile> {
        let value = self.value(depth + 1)?;
        value.ok_or_else(|| self.bad(format!("nothing follows {}; a value must", what())))
    }

    fn list(&mut self, depth: u32) -> Result<Vec<Value>, BadFile> {
        let (open, line) = (self.text.as_bytes()[self.at], self.line());
        self.at += 1;
        let mut values = Vec::new();
        while let Some(value) = self.value(depth + 1)? {
            values.push(value);
        }
        self.close(open, line)?;
        Ok(values)
    }

    fn map(&mut self, depth: u32) -> Result<Value, BadFile> {
        let line = self.line();
        self.at += 1;
        self.values += MAP_VALUES;
        let mut fields = Map::new();
        while let Some(key) = self.value(depth + 1)? {
            let key = atoms::key(key);
            let value =
                self.must(depth, || format!("the key `{}`", shown(&atoms::plain_text(key.clone()))))?;
            fields.insert(key, value);
        }
        self.close(b'{', line)?;
        Ok(Value::Object(fields))
    }

    /// Consumes the bracket that closes `open`, which is on line `line`.
    fn close(&mut self, open: u8, line: u32) -> Result<(), BadFile> {
        let close = match open {
            b'(' => b')',
            b'[' => b']',
            _ => b'}',
        };
        let (open, wanted) = (char::from(open), char::from(close));
        match self.peek() {
            Some(found) if found == close => {
                self.at += 1;
                Ok(())
            }
            Some(found) => {
                let found = char::from(found);
                Err(self
                    .bad(format!("`{found}` stands where the `{open}` of line {line} wants its `{wanted}`")))
            }
            None => {
                Err(self.bad(format!("the text ends before the `{open}` of line {line} has its `{wanted}`")))
            }
        }
    }

    fn string(&mut self) -> Result<Value, BadFile> {
        let opened = self.line();
        self.at += 1;
        let mut text = String::new();
        loop {
            let rest = &self.text[self.at..];
            let Some(stop) = rest.find(['"', '\\']) else {
                self.at = self.text.len();
                return Err(BadFile::at(opened, "a text begins with `\"` and does not end with one"));
            };
            text.push_str(&rest[..stop]);
            self.at += stop + 1;
            if rest[stop..].starts_with('"') {
                return Ok(Value::String(atoms::text(text)));
            }
            let Some(escaped) = self.text[self.at..].chars().next() else { continue };
            self.at += escaped.len_utf8();
            text.push(match escaped {
                'n' => '\n',
                't' => '\t',
                'r' => '\r',
                'b' => '\u{8}',
                'f' => '\u{c}',
                'u' => self.unicode()?,
                other => other,
            });
        }
    }

    /// Parses the digits after `\u`, and the second half of a surrogate pair if one follows.
    fn unicode(&mut self) -> Result<char, BadFile> {
        let Some(code) = hexadecimal(self.rest()) else {
            if self.rest().trim_end().len() < 4 {
                self.at = self.text.len();
            }
            return Err(self.bad("`\\u` in a text wants four hexadecimal digits behind it"));
        };
        self.at += 4;
        let second = self.rest().strip_prefix("\\u").and_then(hexadecimal);
        let pair = second.and_then(|second| char::decode_utf16([code, second]).next()?.ok());
        if let Some(character) = pair.filter(|character| character.len_utf16() == 2) {
            self.at += 6;
            return Ok(character);
        }
        Ok(single(code))
    }

    fn character(&mut self) -> Value {
        let from = self.at + 1;
        self.at = from + self.text[from..].chars().next().map_or(0, char::len_utf8);
        self.token();
        let name = &self.text[from..self.at];
        let character = match name {
            "newline" => Some('\n'),
            "return" => Some('\r'),
            "space" => Some(' '),
            "tab" => Some('\t'),
            _ => name.strip_prefix('u').filter(|code| code.len() == 4).and_then(hexadecimal).map(single),
        };
        atoms::atom(&character.map_or_else(|| format!("\\{name}"), |it| format!("\\{it}"))).into()
    }

    fn token(&mut self) -> &'a str {
        let rest = &self.text[self.at..];
        let is_over = |byte: u8| is_space(byte) || b",;\"()[]{}".contains(&byte);
        let length = rest.bytes().position(is_over).unwrap_or(rest.len());
        self.at += length;
        &rest[..length]
    }
}

fn is_space(byte: u8) -> bool {
    byte.is_ascii_whitespace() || byte == 0x0b
}

fn hexadecimal(text: &str) -> Option<u16> {
    u16::from_str_radix(text.get(..4)?, 16).ok()
}

/// Converts a UTF-16 code unit. Each lone surrogate maps to its own character at the end of the private use area.
fn single(code: u16) -> char {
    let code = u32::from(code);
    char::from_u32(code).or_else(|| char::from_u32(code + 0x10_2000)).unwrap_or(char::REPLACEMENT_CHARACTER)
}

/// Builds a list. In a transaction step such as `[:r x 1]`, unmarks the first keyword, which names the function and is
/// not data.
fn list_or_step(mut values: Vec<Value>) -> Value {
    if let [Value::String(f), _, _] = &mut values[..]
        && matches!(f.get(1..), Some(":r" | ":w" | ":append" | ":read" | ":write"))
    {
        *f = atoms::plain_text(std::mem::take(f));
    }
    Value::Array(values)
}

fn atom(token: &str) -> Value {
    let digits = token.strip_prefix(['+', '-']).unwrap_or(token);
    match token {
        "nil" => Value::Null,
        "true" => true.into(),
        "false" => false.into(),
        _ if !digits.starts_with(|c: char| c.is_ascii_digit()) => atoms::atom(token).into(),
        _ => match number(token) {
            Some(number) => number.into(),
            // An integer beyond 64 bits is the same value with or without the `N` suffix.
            None if digits.bytes().all(|byte| byte.is_ascii_digit()) => {
                atoms::atom(&format!("{token}N")).into()
            }
            None => atoms::atom(token).into(),
        },
    }
}

/// Parses a number. Returns `None` rather than rounding an integer that does not fit in 64 bits.
fn number(token: &str) -> Option<Number> {
    let whole = token.strip_suffix('N').unwrap_or(token);
    if let Ok(number) = whole.parse::<i64>() {
        return Some(number.into());
    }
    if let Ok(number) = whole.parse::<u64>() {
        return Some(number.into());
    }
    let is_whole = !token.contains(['.', 'e', 'E']);
    // Adding zero normalizes -0.0 to 0.0.
    token.parse::<f64>().ok().filter(|_| !is_whole).and_then(|float| Number::from_f64(float + 0.0))
}
