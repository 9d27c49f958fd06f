//! Looks for the first sign of a failure in its run. A client often notices the damage long after the step that did it.

use std::collections::BTreeMap;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::LogItem;
use lightcone_sim::protocol::pictures::Form;
use lightcone_sim::session::Progress;
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario, Session};
use serde::{Deserialize, Serialize};

use super::WATCH;

/// The limit on the work of replaying a run. Reading the servers' state pictures in that run may take as much work
/// again.
pub(super) const WORK: u64 = 100_000;

/// The first event that is known to be wrong. The mistake in the program may have acted earlier still.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Cause {
    pub event: EventId,
    pub key: Key,
    pub sentence: String,
    /// The moment at which the failure shows. It equals `key` if nothing earlier is known.
    pub symptom: Key,
}

/// An event, and a sentence about it.
type Sign = (EventId, String);

/// Looks for the cause of the failure at time `at`. Returns the scenario to show the student, and the cause if one is
/// found. That scenario monitors all of the program's own properties, unless that makes the run too slow.
pub fn find_cause(entry: &ProtocolEntry, failing: Scenario, at: Ns) -> (Scenario, Option<Cause>) {
    let play = |scenario: &Scenario| {
        let mut session = (entry.start)(scenario.clone()).ok()?;
        (session.run_until(at, WORK) == Progress::Done).then_some(session)
    };
    let Some(judged) = play(&failing) else { return (failing, None) };

    let mut opened = failing.clone();
    match opened.params.remove(WATCH).and_then(|_| play(&opened)) {
        Some(watched) => (opened, first_sign(&*judged, &*watched, at)),
        None => (failing, first_sign(&*judged, &*judged, at)),
    }
}

/// Finds the earliest sign of the failure at `at`. `judged` is the run that failed. `watched` has the same events, but
/// may monitor more of the program's properties, and so have more violations.
fn first_sign(judged: &dyn Session, watched: &dyn Session, at: Ns) -> Option<Cause> {
    let key = |event| judged.trace().event(event).map(|event| event.key);
    let shown = symptom(judged, at);
    let symptom = shown.and_then(key).unwrap_or(Key::end_of(at));

    let signs = [violation(watched), damaged_log(judged), shown.and_then(|event| answer(judged, event))];
    let cause = |(event, sentence)| Some(Cause { event, key: key(event)?, sentence, symptom });
    signs
        .into_iter()
        .flatten()
        .filter_map(cause)
        .filter(|cause| cause.key <= symptom)
        .min_by_key(|cause| cause.key)
}

/// The event at which the failure shows: a violation, or the end of a call.
pub(super) fn symptom(session: &dyn Session, at: Ns) -> Option<EventId> {
    let trace = session.trace();
    let is_then = |&event: &EventId| trace.event(event).is_some_and(|event| event.at() == at);
    if let Some(event) = trace.violations().iter().map(|violation| violation.event).find(is_then) {
        return Some(event);
    }
    if let Some(failure) = lightcone_hunt::judge_history(session, at, &[]).failure.filter(|it| it.at == at) {
        return failure.event.filter(is_then);
    }

    // A named scenario expects certain answers. Of two that arrive together, either may be the wrong one.
    let ends = trace.ops().filter_map(|call| Some(EventId { node: call.id.client, index: call.returned? }));
    let mut ends = ends.filter(is_then);
    ends.next().filter(|_| ends.next().is_none())
}

/// The first violation at a server. Ignores a property whose code has an error, or that is false from the start, since
/// it does not locate the mistake.
fn violation(session: &dyn Session) -> Option<Sign> {
    let violations = session.trace().violations();
    let is_sound = |monitor| {
        let mut own = violations.iter().filter(|violation| violation.monitor == monitor);
        own.next()
            .is_some_and(|first| first.event.index > 1 && !lightcone_javascript::is_property_error(first))
    };
    let first = violations.iter().find(|it| !it.event.node.is_client() && is_sound(it.monitor))?;

    let name = format!("“{}”", first.monitor);
    let sentence = if first.text.contains(&name) {
        first.text.clone()
    } else {
        format!("{name} breaks. {}", first.text)
    };
    Some((first.event, sentence))
}

/// The server's event that sent the answer which a client gets at `receipt`.
fn answer(session: &dyn Session, receipt: EventId) -> Option<Sign> {
    let trace = session.trace();
    let call = trace.lane(receipt.node)?.ops.iter().find(|call| call.returned == Some(receipt.index))?;
    let message = trace.received_at(receipt).next()?;
    let sentence = format!(
        "{} answers {}'s “{}” with “{}”.",
        message.node,
        receipt.node,
        session.op(call.id)?.0,
        session.message(message)?.label
    );
    Some((trace.sender(message)?, sentence))
}

/// The first event at which the picture of a log loses a committed entry, or contradicts one.
fn damaged_log(session: &dyn Session) -> Option<Sign> {
    let trace = session.trace();
    let enough = session.simulation().effort() + WORK;
    let mut logs: BTreeMap<&str, PicturedLog> = BTreeMap::new();

    for &event in trace.order().iter().filter(|event| !event.node.is_client()) {
        for picture in session.simulation().pictures(event.node, trace.event(event)?.key) {
            if let Form::Log { items, .. } = picture.form
                && let Some(damage) = logs.entry(picture.name).or_default().damage(event.node, items)
            {
                return Some((event, format!("In the picture “{}”, {damage}.", picture.name)));
            }
        }
        if (logs.is_empty() && event.index > 1) || session.simulation().effort() > enough {
            break;
        }
    }
    None
}

/// Tracks one state picture that shows a log, at all servers, as the run goes on.
#[derive(Default)]
struct PicturedLog {
    /// Whether an entry was ever uncommitted. A plain array, such as a queue, is drawn as committed throughout.
    has_commits: bool,
    /// The first committed entry at each index, and its server.
    first: BTreeMap<u64, (NodeId, LogItem)>,
    /// Each server's latest picture.
    latest: BTreeMap<NodeId, Vec<LogItem>>,
}

impl PicturedLog {
    fn damage(&mut self, server: NodeId, items: Vec<LogItem>) -> Option<String> {
        self.has_commits |= items.iter().any(|item| !item.committed);
        let before = self.latest.insert(server, items.clone()).unwrap_or_default();
        if !self.has_commits {
            return None;
        }

        // Entries conflict only if both epoch and text differ. The text may include a server's own bookkeeping, and
        // Paxos may choose one value in two ballots.
        let differ = |one: &LogItem, other: &LogItem| one.epoch != other.epoch && one.text != other.text;
        for item in items.iter().filter(|item| item.committed) {
            let (owner, first) = self.first.entry(item.index).or_insert_with(|| (server, item.clone()));
            if differ(first, item) {
                return Some(format!(
                    "{server} has “{}” as committed entry {}, where {owner} had committed “{}”",
                    item.text, item.index, first.text
                ));
            }
        }

        let length = items.last().map_or(0, |last| last.index);
        // A follower may not know yet that its entry is committed.
        let is_committed = |old: &LogItem| {
            let first = self.first.get(&old.index);
            old.committed
                || first.is_some_and(|(_, first)| first.epoch == old.epoch && first.text == old.text)
        };
        let lost = before.iter().find(|old| old.index > length && is_committed(old))?;
        Some(format!("{server} loses its committed entry {}", lost.index))
    }
}
