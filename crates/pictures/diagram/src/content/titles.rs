//! Describes a message for screen readers, and tells whether a crash wiped the disk.

use lightcone_sim::Session;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::{EventKind, FateKind, Trace};

use crate::content::names::name_of;

/// Whether the last crash up to event `index` wiped the disk.
pub(crate) fn lost_its_disk(trace: &Trace, lane: usize, index: u32) -> bool {
    let Some((_, line)) = trace.lanes().nth(lane) else { return false };
    let before = &line.events[..(index as usize).min(line.events.len())];
    let crash = before.iter().rev().find(|event| matches!(event.kind, EventKind::Crash | EventKind::Amnesia));
    crash.is_some_and(|event| event.kind == EventKind::Amnesia)
}

pub(crate) fn describe_message(session: &dyn Session, id: MsgId, until: Key) -> Option<String> {
    let record = session.trace().message(id)?;
    let name = |node| name_of(session.scenario(), node);
    let what = session.message(id).map(|content| content.label).unwrap_or_default();
    let fate = match record.fate_at(until.instant()) {
        _ if record.is_held() && session.trace().viewer().is_some() => "fate unknown".to_owned(),
        _ if record.is_held() => "held back".to_owned(),
        FateKind::InFlight => "under way".to_owned(),
        FateKind::Delivered => format!("arrives at {}", record.fate.at.0),
        FateKind::Dropped => "lost".to_owned(),
        FateKind::Cut => "cut off".to_owned(),
        FateKind::ToCrashed => format!("arrives at {}, where nobody is up", record.fate.at.0),
    };
    let (from, to) = (name(id.node), name(record.to));
    Some(format!("{what}, from {from} to {to}, sent at {}, {fate}. Message {id}", record.sent.0))
}
