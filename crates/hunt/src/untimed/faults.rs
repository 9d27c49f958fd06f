//! Converts a run without time into a timed run with faults. The new script lists only the departures from normal
//! delivery and timers, so the run continues by itself after its failure, or after an edit.

use lightcone_sim::ids::{EventId, TimerId};
use lightcone_sim::{Action, Ns, Scenario, Session};

use super::schedule::TICK;
use crate::script::Writer;

/// Returns a timed scenario that reproduces the events of `run`, a run without time. A message that never arrives is
/// lost if `may_lose`, and otherwise held.
pub(super) fn as_faults(run: &dyn Session, may_lose: bool) -> Scenario {
    let trace = run.trace();
    let end = run.scenario().until;
    let mut scenario = Scenario { until: end + Ns::ms(1), ..run.scenario().clone() };
    scenario.script.retain(|entry| match entry.action {
        Action::HoldAll { .. } | Action::Deliver { .. } | Action::Duplicate { .. } => false,
        Action::Fire { timer } => trace.timer(timer).is_some_and(|timer| timer.natural.0 < entry.at),
        _ => true,
    });
    let mut writer = Writer::new(&mut scenario);

    for (message, record) in trace.messages() {
        let sent = trace.message(message.original()).map_or(Ns::ZERO, |original| original.sent.0);
        let arrives = record.fate.at.0;
        if message.is_copy() {
            writer.repeat(message.original(), sent, arrives);
        } else if record.is_held() && sent < end {
            // Lose the message at 2/5 of its way. At 1/2, the diagram could draw the loss on a lane that lies between
            // sender and receiver.
            let at = sent + Ns(TICK.0 * 2 / 5);
            writer.push(at, if may_lose { Action::Drop { message } } else { Action::Hold { message } });
        } else if !record.is_held() && arrives != sent + TICK {
            writer.delay(message, sent, arrives);
        }
    }

    for (node, lane) in trace.lanes() {
        for (timer, seq) in lane.timers.iter().zip(1..) {
            let due = timer.natural.0;
            let over = trace.event(EventId { node, index: timer.over }).map_or(end, |event| event.at());
            if due < over || due == over && !timer.fired {
                writer.push(due, Action::Suppress { timer: TimerId { node, seq } });
            }
        }
    }

    scenario.script.sort_by_key(|entry| (entry.at, entry.id));
    scenario
}
