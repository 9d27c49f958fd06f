//! Groups a script's entries into faults (a start with its end), and appends message faults to a script.

use std::collections::BTreeMap;

use lightcone_sim::chance::Chance;
use lightcone_sim::ids::{EntryId, MsgId, TimerId};
use lightcone_sim::scenario::{Entry, How, Target};
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

/// The copy number in the id of a message that the network duplicated at random. A scripted duplicate has this number
/// plus its entry's id.
const CHANCE_COPY: u32 = 2;

/// The script entries of one fault, in time order: for example a crash and its restart, or all actions on one message.
pub(crate) type Fault<'a> = Vec<&'a Entry>;

/// The target of a lasting fault, used to pair its start with its end.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Down(NodeId),
    Paused(NodeId),
    Slow(NodeId),
    SlowDisk(NodeId),
    Drift(NodeId),
    Lying(NodeId),
    Message(MsgId),
    Timer(TimerId),
}

/// The subject of an entry, and whether the entry ends the fault.
fn subject(entry: &Entry) -> Option<(Subject, bool)> {
    Some(match entry.action {
        Action::Crash { node } | Action::Amnesia { node } => (Subject::Down(node), false),
        Action::CrashInside { event, .. } => (Subject::Down(event.node), false),
        Action::Recover { node } => (Subject::Down(node), true),
        Action::Pause { node, .. } => (Subject::Paused(node), false),
        Action::Resume { node } => (Subject::Paused(node), true),
        Action::Slow { node, step } => (Subject::Slow(node), step == Ns::ZERO),
        Action::SlowDisk { node, ref write } => (Subject::SlowDisk(node), write.is_none()),
        Action::Clock { node, drift_ppm: Some(drift), .. } => (Subject::Drift(node), drift == 0),
        Action::Byzantine { node, how, until: None, .. } => (Subject::Lying(node), how == How::Honest),
        Action::Duplicate { message } => (Subject::Message(copy_of(message, entry.id)), false),
        Action::Hold { message } => (Subject::Message(message), false),
        Action::Deliver { message } | Action::Release { message } | Action::Drop { message } => {
            (Subject::Message(message), true)
        }
        Action::Suppress { timer } => (Subject::Timer(timer), false),
        Action::Fire { timer } => (Subject::Timer(timer), true),
        _ => return None,
    })
}

fn copy_of(message: MsgId, entry: EntryId) -> MsgId {
    MsgId { copy: entry.0.saturating_add(CHANCE_COPY), ..message }
}

pub(crate) fn is_call(entry: &Entry) -> bool {
    matches!(entry.action, Action::Op { .. })
}

/// The faults of a script, in the order in which they begin.
pub(crate) fn faults(scenario: &Scenario) -> Vec<Fault<'_>> {
    let mut entries: Vec<&Entry> = scenario.script.iter().filter(|entry| !is_call(entry)).collect();
    entries.sort_by_key(|entry| (entry.at, entry.rank, entry.id));
    let mut faults: Vec<Fault<'_>> = Vec::new();
    // Indices into `faults` of those that have not ended, oldest first.
    let mut open: BTreeMap<Subject, Vec<usize>> = BTreeMap::new();
    for entry in entries {
        let Some((subject, is_end)) = subject(entry) else {
            faults.push(vec![entry]);
            continue;
        };
        let is_message = matches!(subject, Subject::Message(_));
        let open = open.entry(subject).or_default();
        match open.first() {
            Some(&index) if is_end || is_message => faults[index].push(entry),
            _ => {
                open.push(faults.len());
                faults.push(vec![entry]);
            }
        }
        if is_end {
            open.remove(0);
        }
    }
    faults
}

pub(crate) fn ids(fault: &Fault<'_>) -> Vec<EntryId> {
    fault.iter().map(|entry| entry.id).collect()
}

/// The number of faults in a script. A fault and its end count as one, and calls do not count.
pub fn count_faults(scenario: &Scenario) -> usize {
    faults(scenario).len()
}

pub(crate) fn end_of(action: &mut Action) -> Option<&mut Option<Ns>> {
    match action {
        Action::Cut { until, .. } | Action::Partition { until, .. } | Action::Byzantine { until, .. } => {
            Some(until)
        }
        _ => None,
    }
}

/// Returns an entry's `until` time if it has one, and otherwise the entry's own time.
pub(crate) fn last_time(entry: &Entry) -> Ns {
    match entry.action {
        Action::Cut { until, .. } | Action::Partition { until, .. } | Action::Byzantine { until, .. } => {
            until.unwrap_or(entry.at)
        }
        _ => entry.at,
    }
}

/// Returns the last time at which a scripted fault begins or ends.
pub(crate) fn last_fault(scenario: &Scenario) -> Ns {
    let is_fault = |entry: &&Entry| !is_call(entry) && !matches!(entry.action, Action::Note { .. });
    scenario.script.iter().filter(is_fault).map(last_time).max().unwrap_or_default()
}

/// Whether every lasting fault has an end. Ignores crashes and cuts, which callers check in the trace.
pub(crate) fn do_all_faults_end(scenario: &Scenario) -> bool {
    let ends = |last: &Entry| match subject(last) {
        Some((Subject::Down(_), _)) => true,
        Some((_, is_end)) => is_end || matches!(last.action, Action::Duplicate { .. }),
        None => true,
    };
    let holds_timers =
        |entry: &Entry| matches!(entry.action, Action::Suppress { .. } | Action::HoldAll { .. });
    scenario.faults.is_empty()
        && !scenario.script.iter().any(holds_timers)
        && faults(scenario).iter().filter_map(|fault| fault.last()).all(|last| ends(last))
}

pub(crate) fn message_of(entry: &Entry) -> Option<MsgId> {
    match entry.action.target() {
        Target::Message(message) | Target::Copy(message) => Some(message),
        _ => None,
    }
}

/// Appends entries to a script. A message fault starts 1 ns after the message is sent.
pub(crate) struct Writer<'a> {
    script: &'a mut Vec<Entry>,
    next: u32,
}

impl<'a> Writer<'a> {
    pub fn new(scenario: &'a mut Scenario) -> Writer<'a> {
        Writer { next: scenario.next_entry().0, script: &mut scenario.script }
    }

    pub fn next_id(&self) -> u64 {
        self.next.into()
    }

    pub fn push(&mut self, at: Ns, action: Action) -> EntryId {
        let id = EntryId(self.next);
        self.next = self.next.saturating_add(1);
        self.script.push(Entry { id, at, rank: 0, action });
        id
    }

    pub fn lose(&mut self, message: MsgId, sent: Ns) {
        self.push(sent + Ns(1), Action::Drop { message });
    }

    pub fn delay(&mut self, message: MsgId, sent: Ns, arrives: Ns) {
        self.push(sent + Ns(1), Action::Hold { message });
        self.push(arrives.max(sent + Ns(2)), Action::Deliver { message });
    }

    pub fn repeat(&mut self, message: MsgId, sent: Ns, arrives: Ns) {
        let entry = self.push(sent + Ns(1), Action::Duplicate { message });
        self.delay(copy_of(message, entry), sent + Ns(1), arrives);
    }
}

/// Turns off random loss, duplication and reordering, and adds script entries that reproduce them for messages sent up
/// to `until`.
pub(crate) fn pin_chance(session: &dyn Session, scenario: &Scenario, until: Ns) -> Scenario {
    let mut pinned = scenario.clone();
    let network = &mut pinned.network;
    (network.loss_ppm, network.duplicate_ppm, network.reorder) = (0, 0, None);
    for link in &mut network.links {
        (link.loss_ppm, link.duplicate_ppm, link.reorder) = (None, None, None);
    }

    let mut writer = Writer::new(&mut pinned);
    let mut counts: BTreeMap<(NodeId, NodeId), u32> = BTreeMap::new();
    for (id, message) in session.trace().messages() {
        let count = counts.entry((id.node, message.to)).or_default();
        *count += u32::from(!id.is_copy());
        let (sent, arrives) = (message.sent.0, message.natural.0);
        if sent > until || message.by_hand || message.never_left() {
            continue;
        }
        let is_lost = matches!(message.fate.kind, FateKind::Dropped | FateKind::Cut);
        let is_late = || {
            let latency =
                scenario.network.latency.of_message(Chance::new(scenario.seed), id.node, message.to, *count);
            let link =
                scenario.network.links.iter().find(|link| (link.from, link.to) == (id.node, message.to));
            let reorder = link.and_then(|link| link.reorder).or(scenario.network.reorder);
            reorder.is_some() && sent + latency != arrives
        };
        match id.copy {
            CHANCE_COPY if !is_lost => writer.repeat(id.original(), sent, arrives),
            _ if id.is_copy() => {}
            _ if message.fate.kind == FateKind::Dropped || is_lost && is_late() => writer.lose(id, sent),
            _ if is_late() => writer.delay(id, sent, arrives),
            _ => {}
        }
    }
    pinned
}
