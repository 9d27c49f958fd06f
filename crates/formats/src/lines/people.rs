//! Human-readable lines.

use std::io;

use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::recorded::STEP;
use lightcone_sim::trace::{Cause, EventRecord, FateKind};
use lightcone_sim::words::earliness;
use lightcone_sim::{NodeId, Ns, Session};

use super::{Line, label};
use crate::hosts::Hosts;

pub(super) struct Columns {
    /// The number of digits for whole seconds, or for step numbers in an untimed run.
    seconds: usize,
    node: usize,
    hosts: Hosts,
    is_timed: bool,
    is_sketch: bool,
}

/// The width of the description column. Longer text overflows.
const DESCRIPTION_WIDTH_CHARS: usize = 44;

impl Columns {
    pub(super) fn of(session: &dyn Session, until: Ns) -> Columns {
        let trace = session.trace();
        let (end, is_timed) = (until.min(trace.reached()), trace.is_timed());
        let last = if is_timed { end.0 / 1_000_000_000 } else { end.0 / STEP.0 };
        let hosts = Hosts::of(session, " ");
        Columns {
            seconds: last.to_string().len(),
            node: hosts.names().iter().map(|name| name.chars().count()).max().unwrap_or(1),
            hosts,
            is_timed,
            is_sketch: trace.is_sketch(),
        }
    }

    pub(super) fn write(
        &self,
        session: &dyn Session,
        line: Line<'_>,
        to: &mut dyn io::Write,
    ) -> io::Result<()> {
        match line {
            Line::Event(id, record) => {
                let (what, source) = event_and_cause(session, record, id, &self.hosts);
                let reasons = session.explain(id).filter(|_| session.words(id).is_none());
                let reasons = reasons.map(|explanation| explanation.notes.join(" ")).unwrap_or_default();
                let gap = if source.is_empty() || reasons.is_empty() { "" } else { ": " };
                let why = format!("{source}{gap}{reasons}");
                self.row(to, record.at(), id.node, &what, &why)
            }
            Line::Fate(id, record, Some(at)) if record.fate.kind != FateKind::Delivered => {
                let lost = match record.fate.kind {
                    FateKind::Cut => "a cut stops",
                    FateKind::ToCrashed => "down; misses",
                    _ if session.trace().replaced_by(id).is_some() => "altered on the way:",
                    _ => "lost on the way:",
                };
                let what = format!("{lost} {}", message_label(session, id));
                let why = match session.trace() {
                    trace if trace.is_sketch() => {
                        format!("from {}, sent at {}", self.hosts.name(id.node), trace.when(record.sent.0))
                    }
                    _ => format!("{id} from {}, sent at {}", id.node, record.sent.0),
                };
                self.row(to, at, record.to, &what, &why)
            }
            Line::Fate(..) => Ok(()),
            Line::Violation(violation) => {
                let indent = self.seconds + 10;
                writeln!(
                    to,
                    "{:indent$}VIOLATED at {}: {}: {}",
                    "", violation.event, violation.monitor, violation.text
                )
            }
        }
    }

    fn row(&self, to: &mut dyn io::Write, at: Ns, node: NodeId, what: &str, why: &str) -> io::Result<()> {
        let (seconds, micros) = (at.0 / 1_000_000_000, at.0 / 1_000 % 1_000_000);
        let when = if self.is_timed {
            format!("{seconds:>0$}.{micros:06} s", self.seconds)
        } else if self.is_sketch {
            format!("{:>2$}.{}", at.0 / STEP.0, at.0 % STEP.0 / (STEP.0 / 10), self.seconds)
        } else {
            format!("{:>1$}", at.0 / STEP.0, self.seconds)
        };
        let what = if self.is_sketch { &what.replace('\n', " ↵ ") } else { what };
        let row = format!(
            "{when}  {:<1$}  {what:<DESCRIPTION_WIDTH_CHARS$}  {why}",
            self.hosts.name(node),
            self.node
        );
        writeln!(to, "{}", row.trim_end())
    }
}

fn event_and_cause(
    session: &dyn Session,
    record: &EventRecord,
    event: EventId,
    hosts: &Hosts,
) -> (String, String) {
    let label = || label(session, event, record);
    if session.trace().is_sketch() {
        return (label(), String::new());
    }
    if session.words(event).is_some() {
        let senders: Vec<&str> = session.trace().received_at(event).map(|id| hosts.name(id.node)).collect();
        let senders =
            if senders.is_empty() { String::new() } else { format!("heard from {}", senders.join(", ")) };
        return (label(), senders);
    }
    match record.cause {
        Cause::Message(id) => (format!("got {}", label()), format!("{id} from {}", id.node)),
        Cause::Timer(seq) => {
            let fault = earliness(session, event).map(|early| format!(", fired {early}")).unwrap_or_default();
            (format!("timer: {}", label()), format!("{}{fault}", TimerId { node: event.node, seq }))
        }
        Cause::Op(_) => (format!("asked to {}", label()), String::new()),
        Cause::Entry(entry) => (record.kind.name().to_owned(), format!("script entry {entry}")),
        Cause::Chance => (record.kind.name().to_owned(), "by chance".to_owned()),
        Cause::Write(_) => ("disk written".to_owned(), String::new()),
        Cause::Start | Cause::Local => (record.kind.name().to_owned(), String::new()),
    }
}

fn message_label(session: &dyn Session, id: MsgId) -> String {
    session.message(id).map_or_else(|| id.to_string(), |view| view.label)
}
