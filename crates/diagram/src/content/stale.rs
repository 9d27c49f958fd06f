//! Finds stale leaders: nodes that still lead an epoch while another node leads a later one.

use lightcone_sim::protocol::{Status, Weight};
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{Instant, Lane};

/// A node that goes on leading while another leads a later epoch: it has been superseded, and does not know.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stale {
    pub lane: usize,
    /// Which of the lane's statuses.
    pub status: usize,
    pub since: Instant,
}

/// An epoch without a name is only a colour, and is not later than any other.
pub(crate) fn has_ordered_epoch(session: &dyn Session, status: &Status) -> bool {
    status.epoch.is_some_and(|epoch| !session.epoch_name(epoch).is_empty())
}

/// All who lead when another leads a later epoch in the same role.
pub(crate) fn stales(session: &dyn Session) -> Vec<Stale> {
    let trace = session.trace();
    // A client leads nobody: its epoch tells whose transaction that is.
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
        |own: &Leadership| superseded(own).map(|since| Stale { lane: own.lane, status: own.place, since });
    all.iter().filter_map(stale).collect()
}

/// A status of a lane in which it leads an epoch, from when to when.
struct Leadership {
    lane: usize,
    place: usize,
    status: Status,
    from: Instant,
    to: Instant,
}

fn reigns(lane: usize, line: &Lane) -> impl Iterator<Item = Leadership> + '_ {
    let at = |place: usize| {
        let (index, _) = line.statuses.get(place)?;
        Some(line.events.get((*index as usize).checked_sub(1)?)?.key.instant())
    };
    line.statuses.iter().enumerate().filter_map(move |(place, (_, status))| {
        let status = status.filter(|status| status.weight == Weight::Thick && status.epoch.is_some())?;
        let (from, to) = (at(place)?, at(place + 1).unwrap_or((Ns::NEVER, 0)));
        Some(Leadership { lane, place, status, from, to })
    })
}
