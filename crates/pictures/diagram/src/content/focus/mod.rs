//! Resolves a `Focus` to the events, messages, calls and script entries that it names.

mod causes;
mod headlines;
mod highlight;
mod label;
mod phases;
mod reworded;
mod search;
mod stays;
mod subject;

use std::fmt;

use std::cmp::Ordering;

use lightcone_sim::ids::{EntryId, EventId, MsgId, OpId};
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{FateKind, Trace};
use lightcone_sim::{Ns, Session};

use crate::base::scene::Target;
use crate::base::view::Focus;
pub use crate::content::focus::label::{has_label, label_contains};
pub(crate) use crate::content::focus::phases::{Phase, phases};
use crate::content::focus::search::Search;
pub(crate) use crate::content::focus::stays::Stay;

/// The maximum number of labelled message groups that a reader can take in at once.
pub const MOST_GROUPS: usize = 12;

/// The parts of a run that are in focus.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Marks {
    /// Includes the events that send and handle `messages`.
    pub events: Set<EventId>,
    pub messages: Set<MsgId>,
    pub ops: Set<OpId>,
    pub entries: Set<EntryId>,
    /// The times of the first and the last mark in focus.
    pub span: (Ns, Ns),
    /// The messages, in groups that share a label.
    pub(crate) phases: Vec<Phase>,
    /// The messages that are no subjects, but without which the picture would be false or lack its evidence: the rest of
    /// a broadcast, the replies of a quorum, a cause. They are drawn thin, and not dimmed.
    pub(crate) context: Set<MsgId>,
    /// The events at the ends of `context`.
    pub(crate) context_events: Set<EventId>,
    /// The groups of `context` whose label no subject has.
    pub(crate) side_phases: Vec<Phase>,
    /// The changes of role that a subject names.
    pub(crate) roles: Set<EventId>,
    /// The texts to write at events: the author's remarks, and the headings that a `headline` subject selects.
    pub(crate) remarks: Vec<(EventId, String)>,
    /// The fired timers that a subject names.
    pub(crate) timers: Set<EventId>,
    /// The violations that a subject names, as indices into the trace's violations.
    pub(crate) violations: Set<usize>,
    /// The time that the calls spent at each server.
    pub(crate) stays: Vec<Stay>,
    /// Whether these are the marks of a story, which draws nothing else.
    pub(crate) is_story: bool,
}

impl Marks {
    pub fn contains(&self, target: Target) -> bool {
        match target {
            Target::Event(id) => self.events.contains(&id),
            Target::Message(id) | Target::Head(id) => self.messages.contains(&id),
            Target::Op(id) => self.ops.contains(&id),
            Target::Entry(id) | Target::Begin(id) | Target::End(id) => self.entries.contains(&id),
            Target::Lane(_) | Target::Timer(_) | Target::Now => false,
        }
    }

    /// The number of labelled message groups in focus. A broadcast or a phase counts once.
    pub fn groups(&self) -> usize {
        self.phases.len()
    }
}

/// A subject that names nothing in the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotFound {
    pub subject: String,
    /// The error message, which may suggest alternatives.
    pub reason: String,
}

impl fmt::Display for NotFound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "focus `{}`: {}", self.subject, self.reason)
    }
}

impl std::error::Error for NotFound {}

/// Resolves a focus. Without subjects, picks the notable events of its time span and the messages that caused them.
///
/// # Errors
/// If a subject cannot be parsed, or matches nothing within the span.
pub fn find(session: &dyn Session, focus: &Focus) -> Result<Marks, NotFound> {
    let (marks, missing) = gather(session, focus);
    missing.map_or(Ok(marks), Err)
}

/// Splits `SUBJECT // remark`. Slashes inside a quoted label belong to the subject.
pub fn split_remark(text: &str) -> (&str, Option<&str>) {
    let is_unquoted = |&(at, _): &(usize, &str)| text[..at].matches('"').count().is_multiple_of(2);
    match text.match_indices(" // ").find(is_unquoted) {
        Some((at, slashes)) => {
            (&text[..at], Some(text[at + slashes.len()..].trim()).filter(|it| !it.is_empty()))
        }
        None => (text, None),
    }
}

/// The messages that a focus names as `edited`.
pub(crate) fn edited(focus: &Focus) -> impl Iterator<Item = MsgId> {
    focus.on.iter().filter_map(|text| split_remark(text).0.strip_prefix("edited ")?.trim().parse().ok())
}

/// How a script entry has changed a message's fate, such as "dropped" or "delayed". `None` if no entry has.
pub(crate) fn edit_of(trace: &Trace, id: MsgId) -> Option<&'static str> {
    let message = trace.message(id).filter(|it| it.by_hand)?;
    match message.fate.at.0.min(message.arrived).cmp(&message.natural.0) {
        _ if message.fate.kind == FateKind::Dropped => Some("dropped"),
        // In a run where the reader chooses each delivery, no message has a usual arrival time to compare with.
        _ if !trace.held_spans().is_empty() => None,
        _ if message.is_held() => Some("held"),
        Ordering::Greater => Some("delayed"),
        Ordering::Less => Some("early"),
        Ordering::Equal => None,
    }
}

/// The texts that a focus writes at events: the author's remarks, and the headings that a `headline` subject selects.
pub(crate) fn remarks(session: &dyn Session, focus: &Focus) -> Vec<(EventId, String)> {
    let mut search = Search::new(session, focus);
    for text in &focus.on {
        if split_remark(text).1.is_some() || text.trim_start().starts_with("headline") {
            // An edit may have removed the subject.
            add(&mut search, focus, text).ok();
        }
    }
    search.marks.remarks
}

/// Like `find`, but skips subjects that match nothing, since an edit may have removed their target. Also returns the
/// first such error.
pub(crate) fn gather(session: &dyn Session, focus: &Focus) -> (Marks, Option<NotFound>) {
    let mut search = Search::new(session, focus);
    let mut missing = Vec::new();
    for text in &focus.on {
        let found = add(&mut search, focus, text);
        missing.extend(found.err().map(|reason| NotFound { subject: text.clone(), reason }));
    }
    if missing.len() == focus.on.len() {
        search.add_highlight();
    }
    (search.finish(), missing.into_iter().next())
}

/// Parses an item of `Focus::on`, such as `B#7 // too late`, and adds the marks that it names to `search`. The remark
/// after `//` is attached to the first event that the item names.
fn add(search: &mut Search<'_>, focus: &Focus, text: &str) -> Result<(), String> {
    let (subject, remark) = split_remark(text);
    let subject = subject::read(subject, search.session.scenario())?;
    search.add(&subject)?;

    if let Some(remark) = remark {
        let event = Search::new(search.session, focus).first_event(&subject)?;
        search.marks.remarks.push((event, remark.to_owned()));
    }
    Ok(())
}
