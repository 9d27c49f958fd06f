//! Checks the light-cone law: the runs before and after an edit must be identical outside the edit's cone.

use lightcone_sim::causality::cone::Cone;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::{FateKind, Instant, Trace};
use lightcone_sim::{NodeId, ProtocolEntry, Session};

use crate::run::{json, whole};

pub type Law = fn(&dyn Session, &dyn Session, &Cone) -> Option<String>;

/// Asserts that an edit of the script changed nothing outside its cone. Returns how much of the run the cone covers.
pub fn assert_kept(law: Law, old: &dyn Session, new: &dyn Session) -> Share {
    let (before, after) = (old.scenario(), new.scenario());
    let cone = Cone::of_edit((before, old.trace()), (after, new.trace())).expect("an edit of the script");
    if let Some(difference) = law(old, new, &cone) {
        panic!("the light-cone law is broken: {difference}\n{cone:?}\n{}\n{}", json(before), json(after));
    }
    share(old, new, &cone)
}

/// Resumes `old` with the edited scenario of `new`, and asserts that the result equals `new`. Returns the resumed run, or `None` if
/// the edit leaves nothing to reuse.
pub fn assert_resumes(
    entry: &ProtocolEntry,
    old: &dyn Session,
    new: &dyn Session,
) -> Option<Box<dyn Session>> {
    let edited = new.scenario();
    let resumed = whole((entry.resume)(old, edited).expect("edits are valid")?);
    let (a, b, end) = (new.trace(), resumed.trace(), Key::end_of(edited.until));
    for (is_equal, part) in [
        (a.order() == b.order(), "order of events"),
        (new.hash(end) == resumed.hash(end), "hash"),
        (a.messages().eq(b.messages()), "messages"),
        (a.violations() == b.violations(), "violations"),
        (
            edited.script.iter().all(|entry| a.has_acted(entry.id) == b.has_acted(entry.id)),
            "entries that acted",
        ),
        (new.pending(end) == resumed.pending(end), "pending events"),
        (a.nodes().iter().all(|node| new.node(node, end) == resumed.node(node, end)), "final states"),
    ] {
        assert!(
            is_equal,
            "the resumed run differs in its {part}\n{}\n{}",
            json(old.scenario()),
            json(edited)
        );
    }
    Some(resumed)
}

/// Describes the first event, message fate or violation outside the cone that differs. Returns `None` if the law holds.
pub fn broken(old: &dyn Session, new: &dyn Session, cone: &Cone) -> Option<String> {
    broken_in_records(old, new, cone)
        .or_else(|| violations_differ(old.trace(), new.trace(), cone))
        .or_else(|| violations_differ(new.trace(), old.trace(), cone))
}

pub fn law_of(protocol: &ProtocolEntry) -> Law {
    /// These protocols' monitors depend only on information that has reached the event's node.
    const STRICT: [&str; 3] = ["raft", "paxos", "2pc"];
    if STRICT.contains(&protocol.name) { broken } else { broken_in_records }
}

/// Like `broken`, but ignores violations. Monitors see the whole run, so an edit can change their reports outside the
/// cone, for example if they report only the first violation.
pub fn broken_in_records(old: &dyn Session, new: &dyn Session, cone: &Cone) -> Option<String> {
    old.trace().nodes().iter().find_map(|node| events_differ(old, new, cone, node)).or_else(|| {
        fates_differ(old.trace(), new.trace(), cone).or_else(|| fates_differ(new.trace(), old.trace(), cone))
    })
}

fn outside(trace: &Trace, cone: &Cone, node: NodeId) -> u32 {
    trace.lane(node).map_or(0, |lane| {
        lane.events.iter().take_while(|event| !cone.contains(node, event.key.instant())).count() as u32
    })
}

fn events_differ(old: &dyn Session, new: &dyn Session, cone: &Cone, node: NodeId) -> Option<String> {
    let (before, after) = (outside(old.trace(), cone, node), outside(new.trace(), cone, node));
    if before != after {
        return Some(format!(
            "{node} has {before} events outside the cone before the edit, {after} after it"
        ));
    }
    (1..=before)
        .map(|index| EventId { node, index })
        .find(|&event| old.hash_of(event) != new.hash_of(event))
        .map(|event| {
            let (was, is) = (old.trace().event(event), new.trace().event(event));
            format!("{event} lies outside the cone and was {was:?}, is {is:?}")
        })
}

fn is_record(fate: FateKind) -> bool {
    fate != FateKind::InFlight
}

fn fates_differ(one: &Trace, other: &Trace, cone: &Cone) -> Option<String> {
    let lies_outside = |to: NodeId, at: Instant| !cone.contains(to, at);
    one.messages().find_map(|(id, message)| {
        if !is_record(message.fate.kind)
            || message.fate.at.0 > one.reached()
            || !lies_outside(message.to, message.fate.at)
        {
            return None;
        }
        // Skip a dropped or cut message that was sent inside the cone: its loss counts as inside too.
        let sent = one.message(id.original()).map(|original| original.sent)?;
        if matches!(message.fate.kind, FateKind::Dropped | FateKind::Cut) && cone.contains(id.node, sent) {
            return None;
        }
        let twin = other.message(id).map(|twin| (twin.to, twin.fate.kind, twin.fate.at, twin.fate.event));
        let mine = (message.to, message.fate.kind, message.fate.at, message.fate.event);
        (twin != Some(mine))
            .then(|| format!("the fate of {id} lies outside the cone and is {mine:?} or {twin:?}"))
    })
}

fn violations_differ(one: &Trace, other: &Trace, cone: &Cone) -> Option<String> {
    let lies_outside = |event: &EventId| {
        one.event(*event).is_some_and(|record| !cone.contains(event.node, record.key.instant()))
    };
    one.violations()
        .iter()
        .filter(|violation| lies_outside(&violation.event) && violation.evidence.iter().all(lies_outside))
        .find(|violation| !other.violations().contains(violation))
        .map(|violation| format!("a violation outside the cone shows in one run only: {violation:?}"))
}

/// The part of a run's events that lies inside an edit's cone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Share {
    Empty,
    Partial,
    Whole,
}

pub fn share(old: &dyn Session, new: &dyn Session, cone: &Cone) -> Share {
    let count = |session: &dyn Session| {
        let trace = session.trace();
        let spared: u32 = trace.nodes().iter().map(|node| outside(trace, cone, node)).sum();
        (spared as usize, trace.order().len())
    };
    let ((spared, all), (spared_new, all_new)) = (count(old), count(new));
    if spared == all && spared_new == all_new {
        Share::Empty
    } else if spared == 0 {
        Share::Whole
    } else {
        Share::Partial
    }
}
