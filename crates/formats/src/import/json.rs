//! Parses large JSON one element at a time, tracking line numbers. A trace may have a million events.

use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use super::{BadTrace, ExternalTrace, not_json};

/// The number of bytes to parse between pauses.
const BYTES_BETWEEN_PAUSES: usize = 1 << 16;

/// The maximum number of truncated records, since finding each may scan the rest of the file.
const MAX_CUTS: u32 = 100;

pub(super) fn cut_off(line: u32) -> String {
    format!("the record on line {line} is cut off: its incomplete part was left out")
}

/// Counts truncated records. Concatenated files may each end in one.
#[derive(Clone, Copy, Default)]
pub(super) struct Cuts {
    count: u32,
    first_line: u32,
}

impl Cuts {
    fn add(&mut self, line: u32) {
        self.first_line = if self.count == 0 { line } else { self.first_line };
        self.count += 1;
    }

    /// Parses a one-line record. Returns `None` if it is truncated.
    pub fn line<T: DeserializeOwned>(&mut self, line: u32, text: &str) -> Result<Option<T>, BadTrace> {
        match serde_json::from_str(text) {
            Ok(record) => Ok(Some(record)),
            Err(error) if error.is_eof() => {
                self.add(line);
                Ok(None)
            }
            Err(error) => Err(not_json(line, &error)),
        }
    }

    pub fn check(self, events: usize) -> Result<(), BadTrace> {
        match self.count > 0 && events == 0 {
            true => {
                Err(BadTrace::new(self.first_line, "the file is cut off before its first complete event"))
            }
            false => Ok(()),
        }
    }

    pub fn noted(self, mut trace: ExternalTrace) -> ExternalTrace {
        match self.count {
            0 => {}
            1 => trace.note(cut_off(self.first_line)),
            count => trace.note(format!("{}, as in {} more", cut_off(self.first_line), count - 1)),
        }
        trace
    }
}

fn is_cut(text: &str) -> bool {
    // Serde would report a truncated number such as `1.` as a syntax error, not as EOF.
    let text = text.trim_end().trim_end_matches(['-', '+', '.', 'e', 'E']);
    IgnoredAny::deserialize(&mut serde_json::Deserializer::from_str(text)).is_err_and(|error| error.is_eof())
}

#[derive(Clone)]
pub(super) struct Json<'a> {
    text: &'a str,
    at: usize,
    /// The byte offset up to which lines have been counted, and its line number.
    counted: (usize, u32),
    /// The byte offset of the last pause.
    paused: usize,
    may_stop: bool,
    pub cuts: Cuts,
}

impl<'a> Json<'a> {
    pub fn new(text: &'a str) -> Json<'a> {
        Json {
            text: text.trim_end(),
            at: 0,
            counted: (0, 1),
            paused: 0,
            may_stop: false,
            cuts: Cuts::default(),
        }
    }

    /// Allows the input to end inside a list or object, as when its writer was interrupted.
    pub fn allow_truncation(self) -> Json<'a> {
        Json { may_stop: true, ..self }
    }

    /// Skips the record at `start` if it is truncated. Otherwise returns `error`.
    pub fn recover(&mut self, mut start: Json<'a>, error: BadTrace) -> Result<(), BadTrace> {
        let rest = start.rest();
        let (line, later) = rest.split_once('\n').unwrap_or((rest, ""));
        // Records in one file tend to start alike. So if the next line shares this line's first 8 bytes, take it for a
        // new record.
        let is_followed = line.get(..8).is_some_and(|begin| later.starts_with(begin));
        let length = match () {
            () if start.cuts.count >= MAX_CUTS => return Err(error),
            () if is_followed && is_cut(line) => line.len(),
            () if is_cut(rest) => rest.len(),
            () => return Err(error),
        };
        start.at += length;
        let line = start.line_here();
        start.cuts.add(line);
        *self = start;
        Ok(())
    }

    fn next(&mut self) -> Option<u8> {
        let rest = &self.text[self.at..];
        self.at += rest.len() - rest.trim_ascii_start().len();
        self.text.as_bytes().get(self.at).copied()
    }

    pub fn is_over(&mut self) -> bool {
        self.next().is_none()
    }

    pub fn begins(&mut self, mark: u8) -> bool {
        self.next() == Some(mark)
    }

    pub fn takes(&mut self, mark: u8) -> bool {
        let is_next = self.next() == Some(mark);
        self.at += usize::from(is_next);
        is_next
    }

    fn ends(&mut self, mark: u8) -> bool {
        self.takes(mark) || self.may_stop && self.is_over()
    }

    /// The line of the next token, counted from 1.
    pub fn line(&mut self) -> u32 {
        self.next();
        self.line_here()
    }

    fn line_here(&mut self) -> u32 {
        let (from, line) = self.counted;
        let breaks = self.text.as_bytes()[from..self.at].iter().filter(|&&byte| byte == b'\n').count();
        self.counted = (self.at, line + breaks as u32);
        self.counted.1
    }

    pub fn skip_line(&mut self) {
        self.next();
        self.at += self.text[self.at..].find('\n').unwrap_or(self.text.len() - self.at);
    }

    pub fn rest(&mut self) -> &'a str {
        self.next();
        &self.text[self.at..]
    }

    pub fn expected(&mut self, what: &str) -> BadTrace {
        let line = self.line();
        match self.is_over() {
            true => BadTrace::new(line, format!("the file ends where {what} should come")),
            false => BadTrace::new(line, format!("{what} should come here")),
        }
    }

    pub fn value<T: DeserializeOwned>(&mut self) -> Result<T, BadTrace> {
        let line = self.line();
        let mut values = serde_json::Deserializer::from_str(&self.text[self.at..]).into_iter::<T>();
        match values.next() {
            Some(Ok(value)) => {
                self.at += values.byte_offset();
                Ok(value)
            }
            Some(Err(error)) => Err(not_json(line + (error.line() as u32).saturating_sub(1), &error)),
            None => Err(self.expected("a value")),
        }
    }

    /// Calls `each` to parse every element of a list. Returns `false` if no list starts here.
    pub async fn list(
        &mut self,
        pause: &impl AsyncFn(),
        each: &mut impl FnMut(&mut Json<'a>) -> Result<(), BadTrace>,
    ) -> Result<bool, BadTrace> {
        if !self.takes(b'[') {
            return Ok(false);
        }
        while !self.ends(b']') {
            if self.at - self.paused >= BYTES_BETWEEN_PAUSES {
                self.paused = self.at;
                pause().await;
            }
            each(self)?;
            if !self.takes(b',') {
                return if self.ends(b']') { Ok(true) } else { Err(self.expected("`,` or `]`")) };
            }
        }
        Ok(true)
    }

    /// Parses an object, calling `each` on the elements of its list `name`. Returns `false` if the object or the list
    /// is missing.
    pub async fn list_named(
        &mut self,
        name: &str,
        pause: &impl AsyncFn(),
        each: &mut impl FnMut(&mut Json<'a>) -> Result<(), BadTrace>,
    ) -> Result<bool, BadTrace> {
        self.list_under(&[name], &[], pause, each).await
    }

    /// Like `list_named`, but accepts any of `names`, and also searches nested objects under the keys in `within`.
    pub async fn list_under(
        &mut self,
        names: &[&str],
        within: &[&str],
        pause: &impl AsyncFn(),
        each: &mut impl FnMut(&mut Json<'a>) -> Result<(), BadTrace>,
    ) -> Result<bool, BadTrace> {
        if !self.takes(b'{') {
            return Ok(false);
        }
        let (mut is_there, mut depth) = (false, 1);
        loop {
            if self.ends(b'}') {
                depth -= 1;
                if depth == 0 || self.is_over() {
                    return Ok(is_there);
                }
                self.takes(b',');
                continue;
            }
            let key: String = self.value()?;
            if !self.takes(b':') {
                return Err(self.expected("`:`"));
            }
            if within.contains(&key.as_str()) && self.takes(b'{') {
                depth += 1;
                continue;
            }
            if !names.contains(&key.as_str()) {
                self.value::<IgnoredAny>()?;
            } else if self.list(pause, each).await? {
                is_there = true;
            } else if self.value::<Option<()>>().is_err() {
                return Err(self.expected("a list"));
            }
            let goes_on = self.takes(b',') || self.begins(b'}') || self.may_stop && self.is_over();
            if !goes_on {
                return Err(self.expected("`,` or `}`"));
            }
        }
    }
}
