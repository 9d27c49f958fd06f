//! Judges service during faults and after healing.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::call::{Access, CallStatus, Request};
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::trace::{EventKind, OpRecord, Trace};
use lightcone_sim::{NodeId, Ns, Scenario, Session};

use crate::trial::Evidence;
use crate::{coverage, deadline, quorum, script};

/// The time within which a healed system must serve each client.
pub(crate) const GRACE: Ns = Ns::s(10);

/// A client counts as active if it has a call open, or began one within this time.
pub(crate) const RECENT: Ns = Ns::s(2);

/// Returns evidence if a read misses the protocol's deadline, or if a client kept calling a healed system during the
/// run's last [`GRACE`], but was never served.
pub(crate) fn violation(session: &dyn Session, scenario: &Scenario, promises: &Promises) -> Option<Evidence> {
    if let Some(evidence) = deadline::violation(session, scenario, promises) {
        return Some(evidence);
    }

    let (trace, until) = (session.trace(), scenario.until);
    let from = Ns(until.0.checked_sub(GRACE.0)?);
    if !is_working(trace, scenario, promises, from) {
        return None;
    }
    let up = running(trace, from);
    if up.len() == usize::from(scenario.nodes) {
        return unserved(session, scenario, from, "all servers are up and all links work", |_| true);
    }

    // Some servers are down, so judge only clients that have tried every running server. Others may have spent the
    // whole time waiting for a dead one.
    let has_asked = |client, server| {
        let sent = trace.lane(client).map_or(&[][..], |lane| &lane.messages);
        sent.iter()
            .any(|message| message.to == server && from <= message.sent.0 && message.sent.0 + RECENT <= until)
    };
    unserved(session, scenario, from, "it has asked every running server and all links work", |client| {
        up.iter().all(|&server| has_asked(client, server))
    })
}

/// The time that a quorum has to serve each client. A client may have to wait for each missing server in turn.
pub(crate) fn quorum_grace(scenario: &Scenario) -> Ns {
    GRACE.max(Ns::s(scenario.nodes.into()))
}

/// Returns evidence if a client could reach a quorum and kept calling during the run's last [`quorum_grace`], but was
/// never served.
pub(crate) fn violation_during_faults(
    session: &dyn Session,
    scenario: &Scenario,
    promises: &Promises,
) -> Option<Evidence> {
    let trace = session.trace();
    let from = Ns(scenario.until.0.checked_sub(quorum_grace(scenario).0)?);
    // Removing a server may invalidate the declared quorum size.
    let changes_members = || {
        let mut calls = trace.ops().filter_map(|call| session.typed_call(call.id));
        calls.any(|call| call.request == Request::Members { removes: true })
    };
    if !is_steady(trace, scenario, promises, from)
        || is_healed(trace, scenario, promises, from)
        || changes_members()
    {
        return None;
    }
    let servers = quorum::find(trace, promises, from)?;
    let names: Vec<String> = servers.iter().map(NodeId::to_string).collect();
    let although = format!("it can reach a working quorum ({})", names.join(", "));
    unserved(session, scenario, from, &although, |client| {
        quorum::is_open_to(trace, scenario, &servers, client, from)
    })
}

fn unserved(
    session: &dyn Session,
    scenario: &Scenario,
    from: Ns,
    although: &str,
    is_entitled: impl Fn(NodeId) -> bool,
) -> Option<Evidence> {
    let (trace, until) = (session.trace(), scenario.until);
    if is_draining(session, from, until) {
        return None;
    }

    let client = clients(trace).filter(|&client| is_entitled(client)).find(|&client| {
        let is_calling = |at: Ns| {
            calls(trace, client).any(|(_, began, ended)| {
                began <= at && (began + RECENT >= at || ended.is_none_or(|ended| ended >= at))
            })
        };
        is_calling(from + RECENT) && is_calling(until) && !is_served(session, client, from)
    })?;
    let (call, began, _) =
        calls(trace, client).find(|&(_, _, ended)| ended.is_none_or(|ended| ended > from))?;
    let (op, answer) = session.call_words(call.id)?;
    let fate = answer.map_or_else(|| "is still open".to_owned(), |answer| format!("got “{answer}”"));
    let text = format!(
        "{client} is not served for {}, although {although}. Its call “{op}” at {began} {fate}.",
        until - from
    );
    Some((scenario.named_of_all(text), until, None))
}

/// Whether a call that was open at `from` succeeded only shortly before `until`. The system is then still working
/// through a backlog, as after a burst of conflicting transactions. No client counts as unserved in such a run, even
/// one that would starve forever.
fn is_draining(session: &dyn Session, from: Ns, until: Ns) -> bool {
    let trace = session.trace();
    clients(trace).flat_map(|client| calls(trace, client)).any(|(call, began, ended)| {
        began <= from
            && ended.is_some_and(|ended| ended <= until && ended + RECENT > until)
            && session.typed_call(call.id).is_some_and(|call| call.status() == CallStatus::Ok)
    })
}

/// Whether every client has been served after `since`, or is idle.
pub(crate) fn are_all_served(session: &dyn Session, since: Ns) -> bool {
    let trace = session.trace();
    let is_idle = |client| {
        calls(trace, client).all(|(_, _, ended)| ended.is_some_and(|ended| ended + RECENT < trace.reached()))
    };
    clients(trace).all(|client| is_served(session, client, since) || is_idle(client))
}

/// Whether the system is free of faults from time `from` on.
pub(crate) fn is_healed(trace: &Trace, scenario: &Scenario, promises: &Promises, from: Ns) -> bool {
    is_working(trace, scenario, promises, from) && running(trace, from).len() == usize::from(scenario.nodes)
}

/// Whether the system is free of faults from time `from` on. If the protocol promises to work while some servers stay
/// down (`binds_survivors`), that many crashed servers are allowed.
pub(crate) fn is_working(trace: &Trace, scenario: &Scenario, promises: &Promises, from: Ns) -> bool {
    let spare = if promises.binds_survivors { quorum::most_faulty(promises, scenario.nodes) } else { 0 };
    is_steady(trace, scenario, promises, from)
        && trace.cuts().iter().all(|cut| cut.to.0 <= from)
        && running(trace, from).len() >= usize::from(scenario.nodes).saturating_sub(spare).max(1)
}

pub(crate) fn running(trace: &Trace, at: Ns) -> Vec<NodeId> {
    coverage::servers(trace).filter(|&server| trace.status(server, Key::end_of(at)).is_some()).collect()
}

/// Whether no fault begins or ends after `from`, and the only faults still active are crashes and cuts.
fn is_steady(trace: &Trace, scenario: &Scenario, promises: &Promises, from: Ns) -> bool {
    // Check the trace too, because a `CrashInside` can take effect later than its script entry's time.
    let is_steady = |node: NodeId| {
        let events = trace.lane(node).map_or(&[][..], |lane| &lane.events);
        let mut late = events.iter().rev().take_while(|event| event.at() > from);
        late.all(|event| event.kind.is_activation())
    };
    script::last_fault(scenario) <= from
        && script::do_all_faults_end(scenario)
        && promises.hazards_of_network(&scenario.network) == Hazards::NONE
        && (0..scenario.nodes).map(NodeId::server).all(is_steady)
}

fn clients(trace: &Trace) -> impl Iterator<Item = NodeId> + '_ {
    let is_up = |&client: &NodeId| trace.status(client, Key::end_of(trace.reached())).is_some();
    (0..trace.nodes().clients).map(NodeId::client).filter(is_up)
}

/// A client's calls since it last started, with when each began and ended.
fn calls(trace: &Trace, client: NodeId) -> impl DoubleEndedIterator<Item = (&OpRecord, Ns, Option<Ns>)> {
    let (events, ops) =
        trace.lane(client).map_or((&[][..], &[][..]), |lane| (&lane.events[..], &lane.ops[..]));
    let boot = events.iter().rposition(|event| event.kind == EventKind::Boot).unwrap_or(0) as u32;
    let at = move |index| trace.event(EventId { node: client, index }).map(|event| event.at());
    ops.iter()
        .filter(move |op| op.invoked > boot)
        .filter_map(move |op| Some((op, at(op.invoked)?, op.returned.and_then(at))))
}

/// Whether one of the client's calls has succeeded after `since`. In atomic commit, an abort counts as success. An
/// aborted transaction also counts if other writes succeed, since no protocol here promises fairness.
pub(crate) fn is_served(session: &dyn Session, client: NodeId, since: Ns) -> bool {
    let answers = |client| {
        let late = calls(session.trace(), client)
            .rev()
            .filter(|&(_, _, ended)| ended.is_some_and(|ended| ended > since));
        late.filter_map(|(call, ..)| session.typed_call(call.id))
    };
    let others_write = || {
        let mut all = clients(session.trace()).flat_map(answers);
        all.any(|call| call.status() == CallStatus::Ok && is_write(&call.request))
    };
    answers(client).any(|call| match (call.status(), &call.request) {
        (CallStatus::Aborted, Request::Txn(steps)) => steps.is_empty() || others_write(),
        (status, _) => matches!(status, CallStatus::Ok | CallStatus::Aborted),
    })
}

fn is_write(request: &Request) -> bool {
    match request {
        Request::Txn(steps) => steps.iter().any(|step| step.access != Access::Read),
        _ => matches!(request, Request::Put { .. } | Request::Append { .. } | Request::Cas { .. }),
    }
}
