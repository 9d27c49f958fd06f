//! Client operations and their results.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;

use lightcone_sim::protocol::call_words;

use super::Services;
use super::fields::{NAME_LENGTH, is_name};
use super::message::{Answer, Error};

const FORMS: &str = "write a request as `get` or `get 7`, and a change as `slow web.2 300%`, `fail web 50%`, \
    `hang db 5% of keys`, `drain web.1`, `undrain web.1`, `restart db`, `deploy web v2`, `rollout web v2` or \
    `flag search off`";

pub(super) const VERBS: &[&str] =
    &["slow", "fail", "hang", "drain", "undrain", "restart", "deploy", "rollout", "flag"];

/// A name that needs no allocation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Word([u8; NAME_LENGTH]);

impl Word {
    pub(super) fn new(name: &str) -> Word {
        let mut bytes = [0; NAME_LENGTH];
        bytes.iter_mut().zip(name.bytes()).for_each(|(place, byte)| *place = byte);
        Word(bytes)
    }

    pub(super) fn as_str(&self) -> &str {
        str::from_utf8(&self.0).unwrap_or_default().trim_end_matches('\0')
    }
}

impl Hash for Word {
    /// Pads short names to 12 bytes, to stay compatible with the checksums in saved links.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0[..self.as_str().len().max(12)].hash(hasher);
    }
}

impl fmt::Display for Word {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for Word {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// A request's class and key: `get 7`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Subject {
    pub(super) class: Word,
    /// 0 means no key.
    pub(super) key: u32,
}

/// In words, for sentences: `read 7`. An [`Op`] has the syntax.
impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&call_words::<Services>(&Op::Request(*self)))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Request(Subject),
    /// An operator's change: (target, server number, change). The target is a tier's name, or a flag's name for a flag
    /// change. Without a number, the change goes to all of the tier's servers.
    Change(Word, Option<u16>, Change),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Scales work time to this percentage.
    Slow(u32),
    /// Some requests fail at once.
    Fail(Share),
    /// Some requests get no answer.
    Hang(Share),
    /// `true` makes the server fail its health checks, and `false` makes it pass them again.
    Drain(bool),
    Restart,
    /// The server drains and restarts with this version.
    Deploy(u16),
    /// Like `Deploy`, followed by a bake period in which the error rate is watched.
    Rollout(u16),
    Flag(Word, bool),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Share {
    pub(super) percent: u32,
    /// Whether the fault always hits the same keys, instead of random requests.
    pub(super) is_by_key: bool,
}

impl Change {
    /// The operation's words before and after its target.
    pub(super) fn words(self) -> (&'static str, String) {
        let share =
            |share: Share| format!(" {}%{}", share.percent, if share.is_by_key { " of keys" } else { "" });
        match self {
            Change::Slow(percent) => ("slow", format!(" {percent}%")),
            Change::Fail(hit) => ("fail", share(hit)),
            Change::Hang(hit) => ("hang", share(hit)),
            Change::Drain(is_on) => (if is_on { "drain" } else { "undrain" }, String::new()),
            Change::Restart => ("restart", String::new()),
            Change::Deploy(version) => ("deploy", format!(" v{version}")),
            Change::Rollout(version) => ("rollout", format!(" v{version}")),
            Change::Flag(_, is_on) => ("flag", if is_on { " on" } else { " off" }.to_owned()),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Request(Subject { class, key: 0 }) => class.fmt(f),
            Op::Request(Subject { class, key }) => write!(f, "{class} {key}"),
            Op::Change(target, server, change) => {
                let (verb, rest) = change.words();
                write!(
                    f,
                    "{verb} {target}{}{rest}",
                    server.map_or(String::new(), |number| format!(".{number}"))
                )
            }
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        request(text).or_else(|| change(text)).ok_or_else(|| FORMS.to_owned())
    }
}

fn request(text: &str) -> Option<Op> {
    let mut words = text.split_ascii_whitespace();
    let class = words.next().filter(|class| is_name(class) && !VERBS.contains(class))?;
    let key = words.next().map_or(Some(0), |key| key.parse().ok())?;
    words.next().is_none().then(|| Op::Request(Subject { class: Word::new(class), key }))
}

fn change(text: &str) -> Option<Op> {
    let words: Vec<&str> = text.split_ascii_whitespace().collect();
    let [verb, target, rest @ ..] = &words[..] else { return None };
    let (name, server) = match target.split_once('.') {
        Some((name, number)) => (name, Some(number.parse().ok()?)),
        None => (*target, None),
    };
    let name = is_name(name).then(|| Word::new(name))?;
    let percent =
        |text: &str, most| text.strip_suffix('%')?.parse().ok().filter(|&percent: &u32| percent <= most);
    let version =
        |text: &str| text.strip_prefix('v')?.parse().ok().filter(|number| (1..=1_000).contains(number));
    let change = match (*verb, rest) {
        ("slow", [text]) => Change::Slow(percent(text, 100_000)?),
        ("fail" | "hang", [text] | [text, "of", "keys"]) => {
            let share = Share { percent: percent(text, 100)?, is_by_key: rest.len() > 1 };
            if *verb == "fail" { Change::Fail(share) } else { Change::Hang(share) }
        }
        ("drain" | "undrain", []) => Change::Drain(*verb == "drain"),
        ("restart", []) => Change::Restart,
        ("deploy", [text]) => Change::Deploy(version(text)?),
        ("rollout", [text]) => Change::Rollout(version(text)?),
        ("flag", [state @ ("on" | "off")]) if server.is_none() => Change::Flag(name, *state == "on"),
        _ => return None,
    };
    Some(Op::Change(name, server, change))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Answer(Answer, u32),
    Done,
    RolledBack,
    Unconfirmed,
    /// A change names a tier, server or flag that does not exist.
    Unknown,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Ret::Answer(Answer { error: Some(Error::Timeout), .. }, _) => f.write_str("no answer: timeout"),
            Ret::Answer(Answer { error: Some(error), .. }, _) => write!(f, "refused: {}", error.name()),
            Ret::Answer(Answer { is_degraded: true, .. }, _) => f.write_str("ok, degraded"),
            Ret::Answer(..) => f.write_str("ok"),
            Ret::Done => f.write_str("done"),
            Ret::RolledBack => f.write_str("rolled back"),
            Ret::Unconfirmed => f.write_str("no answer: a server did not confirm the change"),
            Ret::Unknown => f.write_str("refused: the system has no such tier, server or flag"),
        }
    }
}
