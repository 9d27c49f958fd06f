//! Judges a protocol on its own deadline: the time after the last fault and write by which it must have settled.

use lightcone_sim::ids::{EventId, OpSource};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::protocol::promise::{Hazard, Promises};
use lightcone_sim::trace::OpRecord;
use lightcone_sim::{Action, Ns, Scenario, Session};

use crate::trial::Evidence;
use crate::{script, service};

/// The deadline does not apply to a run with one of these faults: an affected server cannot be expected to meet it,
/// even after the fault.
const EXEMPTING_HAZARDS: [Hazard; 3] = [Hazard::Jump, Hazard::Drift, Hazard::SlowDisk];

/// A call must meet the deadline only if at most one write, counting the call itself, begins in this span after the
/// call's start.
const SINGLE_WRITE_WINDOW: Ns = Ns::s(1);

/// Whether the call `op` has the same first word, such as `get`, as one of the calls in `reads`.
pub(crate) fn is_read(op: &str, reads: &[String]) -> bool {
    reads.iter().any(|read| read.split(' ').next() == op.split(' ').next())
}

/// The last time at which a write among `calls` began or ended. Every call that is not one of `promises.reads` counts
/// as a write.
pub(crate) fn last_write<'a>(
    session: &dyn Session,
    promises: &Promises,
    calls: impl Iterator<Item = &'a OpRecord>,
) -> Ns {
    let writes =
        calls.filter(|call| session.op(call.id).is_none_or(|(op, _)| !is_read(&op, &promises.reads)));
    writes.map(|call| time_of(session, call, call.returned.unwrap_or(call.invoked))).max().unwrap_or_default()
}

fn time_of(session: &dyn Session, call: &OpRecord, index: u32) -> Ns {
    session.trace().event(EventId { node: call.id.client, index }).map_or(Ns::ZERO, |event| event.at())
}

/// Whether the protocol has a deadline that applies to this run, and that has passed by `now`.
pub(crate) fn has_passed(session: &dyn Session, scenario: &Scenario, promises: &Promises, now: Ns) -> bool {
    let Some(deadline) = promises.deadline else { return false };
    let earlier = session.trace().ops().filter(|call| time_of(session, call, call.invoked) < now);
    let calm = script::last_fault(scenario).max(last_write(session, promises, earlier));
    let hazards = promises.hazards(scenario);
    calm + deadline <= now
        && hazards == hazards.without(&EXEMPTING_HAZARDS)
        && service::is_working(session.trace(), scenario, promises, calm)
}

/// Returns evidence if a call after the deadline gets no final answer from a running server.
pub(crate) fn violation(session: &dyn Session, scenario: &Scenario, promises: &Promises) -> Option<Evidence> {
    // Exempt a call at the start of a burst of writes, because it may have to wait for those writes.
    let is_alone = |at: Ns| {
        let soon = session
            .trace()
            .ops()
            .filter(|call| (at..at + SINGLE_WRITE_WINDOW).contains(&time_of(session, call, call.invoked)));
        soon.filter_map(|call| session.op(call.id)).filter(|(op, _)| !is_read(op, &promises.reads)).count()
            <= 1
    };
    let mut calls =
        unanswered(session, scenario, promises, script::last_fault(scenario) + promises.deadline?);
    let (_, evidence) = calls.find(|&(at, _)| has_passed(session, scenario, promises, at) && is_alone(at))?;
    Some(evidence)
}

/// Lists the scripted calls since `from` that go to a running server, and end with no answer or with one of
/// `promises.interim_answers`, which no read may get after the deadline. Each comes with the time at which it began.
pub(crate) fn unanswered(
    session: &dyn Session,
    scenario: &Scenario,
    promises: &Promises,
    from: Ns,
) -> impl Iterator<Item = (Ns, Evidence)> {
    let trace = session.trace();
    scenario.script.iter().filter(move |entry| entry.at >= from).filter_map(move |entry| {
        let deadline = promises.deadline?;
        let Action::Op { client, node: Some(server), .. } = entry.action else { return None };
        trace.status(server, Key::end_of(entry.at))?;
        let call = trace.ops().find(|call| call.id.source == OpSource::Entry(entry.id))?;
        let end = EventId { node: client, index: call.returned? };
        let at = trace.event(end).map(|event| event.at()).filter(|&at| at <= scenario.until)?;

        let (op, answer) = session.call_words(call.id)?;
        let is_interim = |answer: &String| {
            let earlier = trace
                .ops()
                .filter(|other| other.id != call.id && time_of(session, other, other.invoked) < at);
            promises.interim_answers.contains(answer) && last_write(session, promises, earlier) < entry.at
        };
        let fate = match answer? {
            _ if session.typed_call(call.id)?.status() == CallStatus::Unknown => {
                format!("does not answer “{op}”")
            }
            answer if is_interim(&answer) => {
                format!("still answers “{op}” with “{answer}”")
            }
            _ => return None,
        };
        let text =
            format!("{server} {fate}, although faults and earlier writes have been over for {deadline}.");
        Some((entry.at, (scenario.named_of_all(text), at, Some(end))))
    })
}
