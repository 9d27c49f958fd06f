//! Judges a protocol on its own deadline: the time after the last fault and write by which it must have settled.

use lightcone_sim::call::CallStatus;
use lightcone_sim::ids::{EventId, OpSource};
use lightcone_sim::order::Key;
use lightcone_sim::promise::{Hazard, Promises};
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::trial::Evidence;
use crate::{script, service};

/// A server that has had one of these faults cannot keep a time, even after the fault.
const EXCUSES: [Hazard; 3] = [Hazard::Jump, Hazard::Drift, Hazard::SlowDisk];

/// Whether a call has the verb of one of `reads`.
pub(crate) fn is_read(op: &str, reads: &[String]) -> bool {
    reads.iter().any(|read| read.split(' ').next() == op.split(' ').next())
}

/// The last time at which a call began or ended, apart from the protocol's reads.
pub(crate) fn last_write(session: &dyn Session, promises: &Promises) -> Ns {
    let trace = session.trace();
    let writes =
        trace.ops().filter(|call| session.op(call.id).is_none_or(|(op, _)| !is_read(&op, &promises.reads)));
    let events =
        writes.map(|call| EventId { node: call.id.client, index: call.returned.unwrap_or(call.invoked) });
    events.filter_map(|event| Some(trace.event(event)?.at())).max().unwrap_or_default()
}

/// The time at which the protocol's deadline passed, if it applies to this run and has passed by `now`.
pub(crate) fn passed(session: &dyn Session, scenario: &Scenario, promises: &Promises, now: Ns) -> Option<Ns> {
    let deadline = promises.deadline?;
    let calm = script::last_fault(scenario).max(last_write(session, promises));
    let hazards = promises.hazards(scenario);
    let applies = hazards == hazards.without(&EXCUSES)
        && service::is_working(session.trace(), scenario, promises, calm);
    Some(calm + deadline).filter(|&due| applies && due <= now)
}

/// Returns evidence if a read after the deadline gets no final answer from a running server.
pub(crate) fn violation(session: &dyn Session, scenario: &Scenario, promises: &Promises) -> Option<Evidence> {
    unanswered_read(session, scenario, promises, passed(session, scenario, promises, scenario.until)?)
}

/// Finds a read from the time `due` on that goes to a running server, and ends with no answer or with an interim one.
pub(crate) fn unanswered_read(
    session: &dyn Session,
    scenario: &Scenario,
    promises: &Promises,
    due: Ns,
) -> Option<Evidence> {
    let trace = session.trace();
    let deadline = promises.deadline?;
    scenario.script.iter().filter(|entry| entry.at >= due).find_map(|entry| {
        let Action::Op { client, node: Some(server), .. } = entry.action else { return None };
        trace.status(server, Key::end_of(entry.at))?;
        let call = trace.ops().find(|call| call.id.source == OpSource::Entry(entry.id))?;
        let end = EventId { node: client, index: call.returned? };
        let at = trace.event(end).map(|event| event.at()).filter(|&at| at <= scenario.until)?;

        let (op, answer) = session.op(call.id)?;
        let fate = match answer? {
            _ if session.typed_call(call.id)?.status() == CallStatus::Unknown => {
                format!("does not answer “{op}”")
            }
            answer if promises.interim_answers.contains(&answer) => {
                format!("still answers “{op}” with “{answer}”")
            }
            _ => return None,
        };
        let text = format!("{server} {fate}, although faults and writes have been over for {deadline}.");
        Some((scenario.named_of_all(text), at, Some(end)))
    })
}
