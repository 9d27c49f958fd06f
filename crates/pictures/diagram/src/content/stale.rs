//! Finds stale leaders: nodes that still lead an epoch while another node leads a later one.

use lightcone_sim::protocol::{Status, Weight};
use lightcone_sim::trace::{Instant, Lane};
use lightcone_sim::{Ns, Session};

/// A leader that a leader of a later epoch has superseded.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stale {
    pub lane: usize,
    /// An index into the lane's statuses.
    pub status: usize,
    pub since: Instant,
}

/// Whether the status's epoch can be compared with others. An unnamed epoch only selects a colour.
pub(crate) fn has_ordered_epoch(session: &dyn Session, status: &Status) -> bool {
    status.epoch.is_some_and(|epoch| !session.simulation().epoch_name(epoch).is_empty())
}

/// Finds the leaders that stay in their role while another node has the same role in a later epoch.
pub(crate) fn stales(session: &dyn Session) -> Vec<Stale> {
    let trace = session.trace();
    // Skip clients: their epoch only identifies a transaction.
    let lanes = trace.lanes().enumerate().filter(|(_, (node, _))| !node.is_client());
    let mut all: Vec<Leadership> = lanes.flat_map(|(lane, (_, line))| reigns(lane, line)).collect();
    all.retain(|reign| has_ordered_epoch(session, &reign.status));
    let superseded = |own: &Leadership| {
        let later = all.iter().filter(|other| {
            other.status.epoch > own.status.epoch
                && other.status.role == own.status.role
                && other.from < own.to
                && other.to > own.from
        });
        later.map(|other| other.from.max(own.from)).min()
    };
    let stale =
        |own: &Leadership| superseded(own).map(|since| Stale { lane: own.lane, status: own.index, since });
    all.iter().filter_map(stale).collect()
}

/// A period during which a node leads an epoch.
struct Leadership {
    lane: usize,
    index: usize,
    status: Status,
    from: Instant,
    to: Instant,
}

fn reigns(lane: usize, line: &Lane) -> impl Iterator<Item = Leadership> + '_ {
    let at = |position: usize| {
        let (index, _) = line.statuses.get(position)?;
        Some(line.events.get((*index as usize).checked_sub(1)?)?.key.instant())
    };
    line.statuses.iter().enumerate().filter_map(move |(position, (_, status))| {
        let status = status.filter(|status| status.weight == Weight::Thick && status.epoch.is_some())?;
        let (from, to) = (at(position)?, at(position + 1).unwrap_or((Ns::NEVER, 0)));
        Some(Leadership { lane, index: position, status, from, to })
    })
}
