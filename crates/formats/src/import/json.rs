//! Long JSON, an element at a time: a trace may have a million events, and the line of each is to be known.

use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use super::{BadTrace, ExternalTrace, not_json};

/// So many bytes are read between two pauses.
const PORTION: usize = 1 << 16;

/// A file may have so many records that are cut off. Finding each may take a pass over the rest of the file.
const MAX_CUTS: u32 = 100;

/// The note on a record whose writer was interrupted.
pub(super) fn cut_off(line: u32) -> String {
    format!("the record on line {line} is cut off: its incomplete part was left out")
}

/// The records of a file that are cut off. Several files in a row may each end in one.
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

    /// Reads the record on one line; `None`: it is cut off.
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

    /// Refuses a file that is cut off before its first event.
    pub fn check(self, events: usize) -> Result<(), BadTrace> {
        match self.count > 0 && events == 0 {
            true => {
                Err(BadTrace::new(self.first_line, "the file is cut off before its first complete event"))
            }
            false => Ok(()),
        }
    }

    /// The trace with a note on the cuts.
    pub fn noted(self, mut trace: ExternalTrace) -> ExternalTrace {
        match self.count {
            0 => {}
            1 => trace.note(cut_off(self.first_line)),
            count => trace.note(format!("{}, as in {} more", cut_off(self.first_line), count - 1)),
        }
        trace
    }
}

/// Whether a text is JSON that ends too early.
fn is_cut(text: &str) -> bool {
    // Skipping a value takes a number that ends early for a wrong one.
    let text = text.trim_end().trim_end_matches(['-', '+', '.', 'e', 'E']);
    IgnoredAny::deserialize(&mut serde_json::Deserializer::from_str(text)).is_err_and(|error| error.is_eof())
}

/// JSON text, read up to a place.
#[derive(Clone)]
pub(super) struct Json<'a> {
    text: &'a str,
    at: usize,
    /// Up to where line breaks were counted, and the line there.
    counted: (usize, u32),
    /// Where the last pause was.
    paused: usize,
    may_stop: bool,
    pub cuts: Cuts,
}

impl<'a> Json<'a> {
    /// The whole of a text.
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

    /// The same, but the input may end inside a list because its writer was interrupted.
    pub fn allow_truncation(self) -> Json<'a> {
        Json { may_stop: true, ..self }
    }

    /// Goes on behind the record at `start`, if `error` arose because that record is cut off. Otherwise returns the error.
    pub fn recover(&mut self, mut start: Json<'a>, error: BadTrace) -> Result<(), BadTrace> {
        let rest = start.rest();
        let (line, later) = rest.split_once('\n').unwrap_or((rest, ""));
        // The records of a file begin alike.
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

    /// What comes next but for white space, which is passed.
    fn next(&mut self) -> Option<u8> {
        let rest = &self.text[self.at..];
        self.at += rest.len() - rest.trim_ascii_start().len();
        self.text.as_bytes().get(self.at).copied()
    }

    /// Whether nothing comes any more.
    pub fn is_over(&mut self) -> bool {
        self.next().is_none()
    }

    /// Whether a mark comes next.
    pub fn begins(&mut self, mark: u8) -> bool {
        self.next() == Some(mark)
    }

    /// Passes a mark, if that comes next.
    pub fn takes(&mut self, mark: u8) -> bool {
        let is_next = self.next() == Some(mark);
        self.at += usize::from(is_next);
        is_next
    }

    /// Whether a list or an object ends here, with this mark or where the text may stop; it is passed.
    fn ends(&mut self, mark: u8) -> bool {
        self.takes(mark) || self.may_stop && self.is_over()
    }

    /// The line of what comes next, counted from 1.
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

    /// Passes the rest of the line.
    pub fn skip_line(&mut self) {
        self.next();
        self.at += self.text[self.at..].find('\n').unwrap_or(self.text.len() - self.at);
    }

    /// The text that is not read yet.
    pub fn rest(&mut self) -> &'a str {
        self.next();
        &self.text[self.at..]
    }

    /// Another thing was expected here.
    pub fn expected(&mut self, what: &str) -> BadTrace {
        let line = self.line();
        match self.is_over() {
            true => BadTrace::new(line, format!("the file ends where {what} should come")),
            false => BadTrace::new(line, format!("{what} should come here")),
        }
    }

    /// Reads a value.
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

    /// Goes through a list and has each element read. `false`: none begins here.
    pub async fn list(
        &mut self,
        pause: &impl AsyncFn(),
        each: &mut impl FnMut(&mut Json<'a>) -> Result<(), BadTrace>,
    ) -> Result<bool, BadTrace> {
        if !self.takes(b'[') {
            return Ok(false);
        }
        while !self.ends(b']') {
            if self.at - self.paused >= PORTION {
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

    /// Goes through an object for the list that it has under a name, and passes over all else. `false`: it has none, or no
    /// object begins here.
    pub async fn list_named(
        &mut self,
        name: &str,
        pause: &impl AsyncFn(),
        each: &mut impl FnMut(&mut Json<'a>) -> Result<(), BadTrace>,
    ) -> Result<bool, BadTrace> {
        self.list_under(&[name], &[], pause, each).await
    }

    /// The same for a list that may have several names, or stand in an object within the object.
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
