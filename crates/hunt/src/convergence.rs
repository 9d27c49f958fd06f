//! Judges convergence: once faults and calls are over, all servers show the same state.
//!
//! A protocol promises it as the model `convergence of FIELD`, with a field of its servers' view.

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::{NodeId, Ns, Scenario, Session};

use crate::coverage::servers;
use crate::deadline;
use crate::service::{GRACE, is_working, running};
use crate::trial::Evidence;

/// Servers count as having stopped sending if none has sent a message to a server for this long.
const SILENCE: Ns = Ns::ms(1_500);

/// Returns evidence if two servers still differ in `field` at the end of a run, although faults and writes have been
/// over for the protocol's deadline or for [`GRACE`]. If the servers promise to stop sending once they agree, traffic
/// is a violation too, but only after [`GRACE`].
pub(crate) fn violation(
    session: &dyn Session,
    scenario: &Scenario,
    promises: &Promises,
    field: &str,
) -> Option<Evidence> {
    let until = scenario.until;
    let is_long_over = until.0.checked_sub(GRACE.0).map(Ns).is_some_and(|from| {
        is_working(session.trace(), scenario, promises, from)
            && deadline::last_write(session, promises, session.trace().ops()) <= from
    });
    let waited = match promises.deadline {
        Some(deadline) if deadline::has_passed(session, scenario, promises, until) => deadline,
        _ if is_long_over => GRACE,
        _ => return None,
    };

    let text = if let Some((one, value, other)) = difference(session, field, until) {
        let instead = match &values(session, other, field, until)?[..] {
            [theirs] if values(session, one, field, until)?.len() == 1 => format!("has “{theirs}”"),
            _ => "does not".to_owned(),
        };
        format!(
            "{one} has the {field} “{value}”, but {other} {instead}, although faults and writes have been over for {waited}."
        )
    } else {
        let message = last_traffic(session, promises, until).filter(|_| is_long_over)?;
        format!(
            "The traffic does not end: {} still sends “{}”, although all servers agree, and faults and writes have been over for {GRACE}.",
            message.node,
            session.message(message)?.label
        )
    };
    Some((scenario.named_of_all(text), until, None))
}

/// Finds a message between servers that was sent within `SILENCE` before `at`. Returns `None` if a server is down, or
/// if the protocol does not promise that converged servers stop sending.
pub(crate) fn last_traffic(session: &dyn Session, promises: &Promises, at: Ns) -> Option<MsgId> {
    let trace = session.trace();
    if !promises.falls_quiet || running(trace, at).len() < usize::from(trace.nodes().servers) {
        return None;
    }
    let mut recent =
        trace.messages().filter(|(_, message)| message.sent.0 <= at && at < message.sent.0 + SILENCE);
    recent.find(|(id, message)| !id.node.is_client() && !message.to.is_client()).map(|(id, _)| id)
}

/// Returns `None` if the server is down.
fn values(session: &dyn Session, server: NodeId, field: &str, at: Ns) -> Option<Vec<String>> {
    let fields = session.node(server, Key::end_of(at))?.view?.fields.into_iter();
    Some(fields.filter(|one| one.name == field).map(|one| one.value).collect())
}

/// Finds two running servers that disagree on `field` at time `at`. Returns (server with a value, the value, server
/// without it).
pub(crate) fn difference(session: &dyn Session, field: &str, at: Ns) -> Option<(NodeId, String, NodeId)> {
    let all: Vec<(NodeId, Vec<String>)> =
        servers(session.trace()).filter_map(|node| Some((node, values(session, node, field, at)?))).collect();
    all.iter().find_map(|(one, values)| {
        values.iter().find_map(|value| {
            let (other, _) = all.iter().find(|(_, theirs)| !theirs.contains(value))?;
            Some((*one, value.clone(), *other))
        })
    })
}
