//! Judges convergence: once faults and calls are over, all servers show the same state.
//!
//! A protocol promises it as the model `convergence of FIELD`, with a field of its servers' view.

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::promise::{Guarantee, Promises};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::coverage::servers;
use crate::service::{GRACE, is_healed};
use crate::trial::Evidence;

/// Extracts `FIELD` from the guarantee `convergence of FIELD`.
pub(crate) fn field(guarantee: Guarantee) -> Option<&'static str> {
    match guarantee {
        Guarantee::Model(name) => name.strip_prefix("convergence of "),
        _ => None,
    }
}

/// Returns evidence if two servers still differ in `field` at the end of a run, after [`GRACE`] without faults or
/// calls.
pub(crate) fn violation(
    session: &dyn Session,
    scenario: &Scenario,
    promises: &Promises,
    field: &str,
) -> Option<Evidence> {
    let (trace, until) = (session.trace(), scenario.until);
    let from = Ns(until.0.checked_sub(GRACE.0)?);
    let mut calls =
        trace.ops().filter_map(|op| trace.event(EventId { node: op.id.client, index: op.invoked }));
    if !is_healed(trace, scenario, promises, from) || calls.any(|call| call.at() > from) {
        return None;
    }
    let (one, value, other) = difference(session, field, until)?;
    let text = format!(
        "{one} has the {field} “{value}”, but {other} does not, although faults and calls have been over for {GRACE}."
    );
    Some((scenario.named_of_all(text), until, None))
}

/// Finds two running servers that disagree on `field` at time `at`. Returns (server with a value, the value, server
/// without it).
pub(crate) fn difference(session: &dyn Session, field: &str, at: Ns) -> Option<(NodeId, String, NodeId)> {
    let values = |node| {
        let fields = session.node(node, Key::end_of(at))?.view?.fields.into_iter();
        Some((node, fields.filter(|one| one.name == field).map(|one| one.value).collect()))
    };
    let all: Vec<(NodeId, Vec<String>)> = servers(session.trace()).filter_map(values).collect();
    all.iter().find_map(|(one, values)| {
        values.iter().find_map(|value| {
            let (other, _) = all.iter().find(|(_, theirs)| !theirs.contains(value))?;
            Some((*one, value.clone(), *other))
        })
    })
}
