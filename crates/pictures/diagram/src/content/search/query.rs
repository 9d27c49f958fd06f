//! Parses search queries.

use std::fmt::Write;
use std::ops::Range;

use lightcone_sim::{NodeId, Ns, Session};

use crate::content::names::name_of;
use crate::content::search::motif::Motif;
use crate::content::table::SORTS;

/// A parsed search query: conditions on one event, or on a chain of events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query {
    pub(super) steps: Vec<EventPattern>,
    /// A pattern from a `pattern:` term. If set, the query has a single step, which some event of each occurrence must
    /// match.
    pub(super) motif: Option<Motif>,
}

pub const PATTERN_KEY: &str = "pattern:";

/// The conditions on one event of a chain. All terms must match.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct EventPattern {
    pub terms: Vec<Term>,
    /// The relation to the previous step.
    pub link: Link,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Link {
    /// `=>`: the first event happened before the second.
    #[default]
    Before,
    /// `->`: the second event received a message from the first.
    Message,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Term {
    pub not: bool,
    pub what: Criterion,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Criterion {
    /// A lower-case substring of the event's text.
    Text(String),
    Host(Vec<NodeId>),
    /// Any of these categories, as indices into `SORTS`.
    Kind(Vec<usize>),
    /// At or after this time.
    After(Ns),
    Before(Ns),
    Longer(Ns),
    Shorter(Ns),
    Is(Trait),
}

/// The event properties allowed after `is:`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trait {
    /// The event failed or violates an invariant.
    Error,
    /// The event sent a message that was lost.
    Lost,
    /// The event starts a request: a root span or a client's call.
    Request,
    /// The event starts the slowest request.
    Slowest,
}

const TRAITS: [(&str, Trait); 4] = [
    ("error", Trait::Error),
    ("lost", Trait::Lost),
    ("request", Trait::Request),
    ("slowest", Trait::Slowest),
];

/// The keys of `key:value` terms, with their aliases.
const KEYS: [(&str, &[&str]); 7] = [
    ("host", &["node", "service"]),
    ("kind", &[]),
    ("after", &["since"]),
    ("before", &["until"]),
    ("longer", &[]),
    ("shorter", &[]),
    ("is", &[]),
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadQuery {
    /// The byte range of the error in the query.
    pub at: Range<usize>,
    pub text: String,
}

/// The maximum number of suggestions for an unknown name.
const MAX_SUGGESTIONS: usize = 8;

impl Query {
    pub fn read(text: &str, session: &dyn Session) -> Result<Query, BadQuery> {
        let mut steps = vec![EventPattern::default()];
        // The byte range of the last arrow, for error messages.
        let mut arrow = 0..0;
        let mut at = 0;
        let mut motif = None;
        let lacks = |arrow: &Range<usize>| {
            let text = "an arrow joins two events: describe one on each side".to_owned();
            BadQuery { at: arrow.clone(), text }
        };
        while let Some(skipped) = text[at..].find(|c: char| !c.is_whitespace()) {
            at += skipped;
            let end = end_of(text, at)?;
            if let Some(drawn) = text[at..end].strip_prefix(PATTERN_KEY) {
                let read = read_motif(drawn, motif.is_some()).map_err(|text| BadQuery { at: at..end, text });
                (motif, at) = (Some(read?), end);
                continue;
            }
            let link = match &text[at..end] {
                "->" | "→" => Some(Link::Message),
                "=>" | "⇒" => Some(Link::Before),
                _ => None,
            };
            let is_empty = steps.last().is_none_or(|step| step.terms.is_empty());
            match (link, steps.last_mut()) {
                (Some(_), _) if is_empty => return Err(lacks(&(at..end))),
                (Some(link), _) => {
                    steps.push(EventPattern { terms: Vec::new(), link });
                    arrow = at..end;
                }
                (None, Some(step)) => step.terms.push(read_term(text, at..end, session)?),
                (None, None) => {}
            }
            at = end;
        }
        if steps.len() > 1 && steps.last().is_some_and(|step| step.terms.is_empty()) {
            return Err(lacks(&arrow));
        }
        if steps.len() > 1 && motif.is_some() {
            return Err(BadQuery { at: arrow, text: "a search has either a pattern or arrows".to_owned() });
        }
        Ok(Query { steps, motif })
    }

    pub fn is_empty(&self) -> bool {
        self.motif.is_none() && self.steps.iter().all(|step| step.terms.is_empty())
    }
}

fn read_motif(text: &str, is_second: bool) -> Result<Motif, String> {
    let motif: Motif = text.parse()?;
    match (is_second, motif.is_connected()) {
        (true, _) => Err("a search has only one pattern".to_owned()),
        (_, false) => Err("join all lanes of the pattern by messages".to_owned()),
        _ => Ok(motif),
    }
}

/// The end offset of the term that starts at `from`: the next whitespace outside quotes.
fn end_of(text: &str, from: usize) -> Result<usize, BadQuery> {
    let mut quote = None;
    for (index, c) in text[from..].char_indices().map(|(index, c)| (from + index, c)) {
        match (c, quote) {
            ('"', None) => quote = Some(index),
            ('"', Some(_)) => quote = None,
            (c, None) if c.is_whitespace() => return Ok(index),
            _ => {}
        }
    }
    match quote {
        Some(index) => Err(BadQuery { at: index..text.len(), text: "this quote is not closed".to_owned() }),
        None => Ok(text.len()),
    }
}

fn read_term(text: &str, at: Range<usize>, session: &dyn Session) -> Result<Term, BadQuery> {
    let term = &text[at.clone()];
    let positive = term.strip_prefix('-').filter(|rest| !rest.is_empty());
    let (not, from) = (positive.is_some(), at.end - positive.unwrap_or(term).len());
    let term = positive.unwrap_or(term);
    // Do not mistake `http://a`, `12:30` or `a.b:c` for a `key:value` term.
    let keyed = term.split_once(':').filter(|(key, value)| {
        !key.is_empty() && key.bytes().all(|byte| byte.is_ascii_alphabetic()) && !value.starts_with("//")
    });
    let what = match keyed {
        Some((key, value)) => {
            let value_at = at.end - value.len()..at.end;
            read_keyed(&key.to_ascii_lowercase(), &value.replace('"', ""), session).map_err(
                |bad| match bad {
                    BadTerm::Key(text) => BadQuery { at: from..from + key.len(), text },
                    BadTerm::Value(text) if value.is_empty() => BadQuery { at: from..at.end, text },
                    BadTerm::Value(text) => BadQuery { at: value_at, text },
                },
            )?
        }
        None => Criterion::Text(term.replace('"', "").to_lowercase()),
    };
    Ok(Term { not, what })
}

enum BadTerm {
    Key(String),
    Value(String),
}

fn read_keyed(key: &str, value: &str, session: &dyn Session) -> Result<Criterion, BadTerm> {
    let known = KEYS.iter().find(|(name, others)| *name == key || others.contains(&key));
    let time = || time(value, session).map_err(BadTerm::Value);
    let length = || match value.parse() {
        Ok(length) if value.ends_with('s') => Ok(length),
        _ => Err(BadTerm::Value("this needs a length of time: 200ms or 1.5s".to_owned())),
    };
    Ok(match known.map_or("", |(name, _)| *name) {
        "host" => Criterion::Host(hosts(value, session)?),
        "kind" => Criterion::Kind(parse_comma_list(value, |name| {
            let index = SORTS.iter().position(|(sort, _)| *sort == name);
            index
                .map(|index| vec![index])
                .ok_or_else(|| unknown_name_error("kind", name, SORTS.iter().map(|(sort, _)| *sort)))
        })?),
        "after" => Criterion::After(time()?),
        "before" => Criterion::Before(time()?),
        "longer" => Criterion::Longer(length()?),
        "shorter" => Criterion::Shorter(length()?),
        "is" => {
            let found = TRAITS.iter().find(|(name, _)| *name == value.to_ascii_lowercase());
            let (_, found) = found
                .ok_or_else(|| unknown_name_error("`is:`", value, TRAITS.iter().map(|(name, _)| *name)))?;
            Criterion::Is(*found)
        }
        _ => {
            let keys = KEYS.map(|(name, _)| [name, ":"].concat()).join(", ");
            let text = format!(
                "there is no `{key}:`. The keys are {keys}, {PATTERN_KEY}. To find it as text, put it in quotes"
            );
            return Err(BadTerm::Key(text));
        }
    })
}

fn parse_comma_list<T>(
    list: &str,
    mut read: impl FnMut(&str) -> Result<Vec<T>, BadTerm>,
) -> Result<Vec<T>, BadTerm> {
    let mut all = Vec::new();
    for name in list.to_lowercase().split(',') {
        all.append(&mut read(name.trim())?);
    }
    Ok(all)
}

/// Resolves a list of host names. Falls back to substring matches for a name without an exact match.
fn hosts(value: &str, session: &dyn Session) -> Result<Vec<NodeId>, BadTerm> {
    let names: Vec<(NodeId, String)> =
        session.trace().nodes().iter().map(|node| (node, name_of(session.scenario(), node))).collect();
    parse_comma_list(value, |given| {
        let is_called = |(node, name): &&(NodeId, String)| {
            name.to_lowercase() == given || node.to_string().to_lowercase() == given
        };
        let exact: Vec<NodeId> = names.iter().filter(is_called).map(|&(node, _)| node).collect();
        let similar =
            names.iter().filter(|(_, name)| !given.is_empty() && name.to_lowercase().contains(given));
        let similar: Vec<NodeId> = similar.map(|&(node, _)| node).collect();
        match (exact.is_empty(), similar.is_empty()) {
            (false, _) => Ok(exact),
            (true, false) => Ok(similar),
            (true, true) => {
                Err(unknown_name_error("host", given, names.iter().map(|(_, name)| name.as_str())))
            }
        }
    })
}

fn unknown_name_error<'a>(what: &str, given: &str, names: impl ExactSizeIterator<Item = &'a str>) -> BadTerm {
    let more = names.len().saturating_sub(MAX_SUGGESTIONS);
    let mut text = match given {
        "" => format!("which {what}?"),
        _ => format!("no {what} is called `{}`:", given.chars().take(40).collect::<String>()),
    };
    text.push_str(" there are ");
    text.push_str(&names.take(MAX_SUGGESTIONS).collect::<Vec<_>>().join(", "));
    if more > 0 {
        let _ = write!(text, " and {more} more");
    }
    BadTerm::Value(text)
}

/// Parses a time, or an event number if the log has no timestamps.
fn time(value: &str, session: &dyn Session) -> Result<Ns, String> {
    if !session.trace().is_timed() {
        let number: Option<u64> = value.parse().ok();
        let at = number.and_then(|number| number.checked_mul(lightcone_sim::recorded::STEP.0));
        return at.map(Ns).ok_or_else(|| "this log has no times: give the number of an event".to_owned());
    }
    // Require a unit: a bare number would parse as nanoseconds.
    let time = value.parse().ok().filter(|_| value.ends_with('s'));
    time.ok_or_else(|| "this needs a time of the run: 12s, 1.5s or 300ms".to_owned())
}
