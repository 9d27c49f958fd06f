//! Descriptions of messages, such as `B's 2nd yes to A`, and of what happens to them.

use lightcone_sim::ids::MsgId;
use lightcone_sim::{NodeId, Ns, Session};

use super::Language;
use super::patterns::tokens;
use super::words::{as_ordinal, duration, exact, is_one_of, ordinal};
use crate::model::{Fate, Messages, Tense, Treatment};

/// Words in a description of messages that do not name a kind of message.
const FILLERS: [&str; 15] = [
    "all",
    "are",
    "both",
    "delayed",
    "everything",
    "held",
    "is",
    "late",
    "message",
    "messages",
    "next",
    "packet",
    "packets",
    "pending",
    "the",
];

/// Words before or after the one that says what happens to messages.
const AUXILIARIES: [&str; 15] = [
    "again", "also", "are", "back", "been", "finally", "get", "gets", "got", "has", "have", "is", "now",
    "too", "up",
];

/// Words that begin a clause, or have another meaning in it.
const RESERVED: [&str; 10] =
    ["after", "at", "for", "from", "its", "meanwhile", "reaching", "says", "to", "together"];

/// A word by which a text can name a message's kind: the first word of its label or, if that is unusable, its type.
pub(crate) fn kind_of(session: &dyn Session, id: MsgId) -> Option<String> {
    let view = session.message(id)?;
    let is_free = |word: &String| {
        let is_reserved =
            [&FILLERS[..], &AUXILIARIES, &RESERVED, &["was", "were"]].concat().contains(&word.as_str());
        word.len() > 1
            && !is_reserved
            && ordinal(word).is_none()
            && word.chars().all(|c| c.is_ascii_alphabetic() || "?-_".contains(c))
    };
    [view.label.split(' ').next()?, &view.kind.replace(' ', "-")]
        .map(str::to_ascii_lowercase)
        .into_iter()
        .find(is_free)
}

/// The treatment that a verb such as "drop" or "delayed" names.
fn treatment(word: &str) -> Option<Treatment> {
    let fates = [
        ("lose drop discard", Treatment::Fate(Fate::Lost)),
        ("late delay hold", Treatment::Fate(Fate::Late)),
        ("arrive deliver release", Treatment::Fate(Fate::Arrives)),
        ("duplicate", Treatment::Duplicated),
    ];
    fates.into_iter().find(|(verbs, _)| is_one_of(word, verbs)).map(|(_, treatment)| treatment)
}

/// Splits `its append late by 5 ms`, `its append arrives 5 ms late` or `delay its append by 5 ms` into the words for the
/// messages, and the delay in ns.
fn split_delay<'w, 't>(words: &'w [&'t str]) -> Option<(&'w [&'t str], i64)> {
    let ns = |words: &[&str]| i64::try_from(duration(&words.join(" ")).ok()?.0).ok().filter(|&ns| ns > 0);
    let sign = |word: &str| match word {
        "late" | "later" | "delayed" => Some(1),
        "early" | "sooner" => Some(-1),
        _ => None,
    };

    let (rest, delay) = match words.iter().rposition(|word| *word == "by") {
        Some(at) => match (&words[..at], ns(&words[at + 1..])?) {
            (["delay", rest @ ..], time) => (rest, time),
            ([rest @ .., last], time) => (rest, sign(last)? * time),
            _ => return None,
        },
        None => {
            let (last, before) = words.split_last()?;
            let with_time = |count| {
                let (rest, time) = before.split_at(before.len().checked_sub(count)?);
                Some((rest, sign(last)? * ns(time)?))
            };
            with_time(2).or_else(|| with_time(1))?
        }
    };
    let verbs = rest.last().filter(|word| is_one_of(word, "arrive come")).into_iter().count();
    Some((&rest[..rest.len() - verbs], delay))
}

impl Language<'_> {
    /// Reads messages and what happens to them: `its accepts are late`, `drop A's accept to B`. `its` stands for the
    /// `actor`.
    pub(super) fn exception(self, line: &str, actor: Option<NodeId>) -> Option<(Messages, Treatment, Tense)> {
        let mut words: Vec<&str> = line.split(' ').collect();
        let is_meanwhile = words.first() == Some(&"meanwhile");
        words.drain(..usize::from(is_meanwhile));
        let drop_auxiliaries =
            |words: &mut Vec<&str>| while words.pop_if(|it| AUXILIARIES.contains(it)).is_some() {};
        drop_auxiliaries(&mut words);

        let forgery = words.iter().rposition(|word| *word == "says").and_then(|at| {
            let slots =
                self.matching("{field} = {value}|{field} {value}", &tokens(&words[at + 1..].join(" ")))?;
            let field = slots["field"].as_str()?.to_owned();
            Some((at, Treatment::Forged { field, value: slots["value"].as_i64()? }))
        });
        let treatment = if let Some((at, forged)) = forgery {
            words.truncate(at);
            forged
        } else if let Some((rest, by)) = split_delay(&words) {
            words = rest.to_vec();
            drop_auxiliaries(&mut words);
            Treatment::Delayed(by)
        } else if let Some(stated) = treatment(words.last()?).filter(|_| words.len() > 1) {
            words.pop();
            stated
        } else {
            let ordered =
                treatment(words.first()?).filter(|_| !words[0].ends_with("ed") && words[0] != "late")?;
            words.drain(..if words.get(1) == Some(&"back") { 2 } else { 1 });
            ordered
        };

        let is_past = words.pop_if(|it| ["was", "were"].contains(it)).is_some();
        drop_auxiliaries(&mut words);
        let mut messages = Messages { is_meanwhile, ..self.described(&words.join(" "), actor)? };
        let tense = match words.iter().position(|word| *word == "next") {
            Some(at) => {
                let is_plural = words.get(at + 1).is_some_and(|noun| noun.ends_with('s'));
                messages.nth = messages.nth.or((!is_plural).then_some(1));
                Tense::Next
            }
            None if is_past => Tense::Past,
            None => Tense::Present,
        };
        Some((messages, treatment, tense))
    }

    /// Reads `B's second ok to A`, or `the messages from A to B`.
    fn described(self, words: &str, actor: Option<NodeId>) -> Option<Messages> {
        let mut rest = words.trim_start_matches("all ").trim_start_matches("of ");
        let mut messages = Messages::default();
        if let Some((before, to)) = rest.rsplit_once(" to ") {
            let (to, from) = to.split_once(" from ").map_or((to, None), |(to, from)| (to, Some(from)));
            messages.to = self.nodes(to)?;
            messages.from = from.map(|from| self.node(from)).map_or(Some(None), |from| from.map(Some))?;
            rest = before;
        }
        if let Some((from, kind)) =
            rest.split_once("'s ").or_else(|| rest.rsplit_once(" from ").map(|(kind, from)| (from, kind)))
        {
            messages.from = Some(self.node(from)?);
            rest = kind;
        } else if let Some(kind) = rest.strip_prefix("its ") {
            messages.from = actor;
            messages.is_from_actor = actor.is_none();
            rest = kind;
        }

        messages.is_late = rest.split(' ').any(|word| ["late", "delayed", "held"].contains(&word));
        let mut words = rest.split(' ').filter(|word| !FILLERS.contains(word)).peekable();
        messages.nth = words.next_if(|word| ordinal(word).is_some()).and_then(ordinal);
        messages.kind = Some(words.collect::<Vec<_>>().join(" ")).filter(|kind| !kind.is_empty());
        (!rest.is_empty() && !rest.contains(',')).then_some(messages)
    }

    pub fn messages(self, messages: &Messages, actor: Option<NodeId>) -> String {
        let noun = if messages.nth.is_some() { "message" } else { "messages" };
        self.with_owner(&self.owner(messages, actor), messages, noun)
    }

    /// Writes the next of these messages: `B's next yes to A`.
    pub fn next_message(self, messages: &Messages) -> String {
        let next = if messages.from.is_some() { " next" } else { "" };
        self.with_owner(&(self.owner(messages, None) + next), messages, "message")
    }

    fn owner(self, messages: &Messages, actor: Option<NodeId>) -> String {
        match messages.from {
            None if messages.is_from_actor => "its".to_owned(),
            None => "the".to_owned(),
            from if from == actor => "its".to_owned(),
            Some(from) => format!("{}'s", self.name(from)),
        }
    }

    /// `noun` stands for messages of any kind.
    fn with_owner(self, owner: &str, messages: &Messages, noun: &str) -> String {
        let nth = messages.nth.map(|nth| format!(" {}", as_ordinal(nth))).unwrap_or_default();
        let to =
            if messages.to.is_empty() { String::new() } else { format!(" to {}", self.names(&messages.to)) };
        format!("{owner}{nth} {}{to}", messages.kind.as_deref().unwrap_or(noun))
    }

    /// Writes messages with what happens to them.
    pub fn treated(self, messages: &Messages, treatment: &Treatment, actor: Option<NodeId>) -> String {
        let what = match treatment {
            Treatment::Fate(Fate::Arrives) if messages.is_plural() => "arrive".to_owned(),
            Treatment::Fate(Fate::Arrives) => "arrives".to_owned(),
            Treatment::Fate(Fate::Late) => "late".to_owned(),
            Treatment::Fate(Fate::Lost) => "lost".to_owned(),
            Treatment::Duplicated => "duplicated".to_owned(),
            &Treatment::Delayed(by) => {
                format!("{} by {}", if by > 0 { "late" } else { "early" }, exact(Ns(by.unsigned_abs())))
            }
            Treatment::Forged { field, value } => format!("says {field} is {value}"),
        };
        let meanwhile = if messages.is_meanwhile { "meanwhile " } else { "" };
        format!("{meanwhile}{} {what}", self.messages(messages, actor))
    }
}

impl Messages {
    pub fn is_plural(&self) -> bool {
        match &self.kind {
            None => self.nth.is_none(),
            Some(kind) => self.to.is_empty() && kind.ends_with('s') && kind != "yes",
        }
    }
}
