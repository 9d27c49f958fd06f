//! Long JSON, an element at a time: a trace may have a million events, and the line of each is to be known.

use serde::de::{DeserializeOwned, IgnoredAny};

use super::{BadTrace, not_json};

/// So many bytes are read between two pauses.
const PORTION: usize = 1 << 16;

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
}

impl<'a> Json<'a> {
    /// The whole of a text.
    pub fn new(text: &'a str) -> Json<'a> {
        Json { text, at: 0, counted: (0, 1), paused: 0, may_stop: false }
    }

    /// The same, but the input may end inside a list because its writer was interrupted.
    pub fn allow_truncation(self) -> Json<'a> {
        Json { may_stop: true, ..self }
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
