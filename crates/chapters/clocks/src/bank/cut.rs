//! The cut through the events at which the accounts recorded the latest snapshot.

use lightcone_sim::NodeId;
use lightcone_sim::protocol::illustration::{Cut, Form, Illustration, Replay};

use super::Bank;
use super::monitors::CONSISTENT;

/// `None` before the first snapshot.
pub(super) fn illustrate(run: &Replay<'_, Bank>) -> Option<Illustration> {
    let (trace, now) = (run.trace(), run.now());
    let accounts = || (0..trace.nodes().servers).map(NodeId::server);
    let snapshot = accounts().filter_map(|node| trace.status(node, now)?.epoch).max()?;
    let recorded = |node| {
        let mut changes = trace.lane(node)?.statuses.iter();
        let &(index, _) = changes.find(|(_, status)| status.is_some_and(|it| it.epoch == Some(snapshot)))?;
        (index <= trace.node_count_until(node, now)).then_some(index)
    };
    // The monitor decides, because a payment that arrives out of order takes effect only at a later event.
    let is_inconsistent = trace.violations().iter().any(|violation| {
        violation.monitor == CONSISTENT
            && trace.event(violation.event).is_some_and(|event| event.key <= now)
            && recorded(violation.event.node).is_some_and(|index| index <= violation.event.index)
    });
    let sentence = match accounts().find(|&node| recorded(node).is_none()) {
        Some(node) => format!("The cut is not complete: {node} has not recorded its balance."),
        None if is_inconsistent => {
            "Inconsistent: a payment arrives inside the cut, and is sent outside.".to_owned()
        }
        None => "Each account recorded its balance at its last event inside the cut.".to_owned(),
    };
    let count = |node| (node, recorded(node).unwrap_or_else(|| trace.node_count_until(node, now)));
    let cut = Cut { counts: accounts().map(count).collect(), marks_orphans: is_inconsistent };
    Some(Illustration { form: Form::Cut(cut), sentence })
}
