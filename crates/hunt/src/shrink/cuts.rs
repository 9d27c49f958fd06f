//! Replaces several lost messages, late messages and cuts with one cut or partition.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use lightcone_sim::ids::EntryId;
use lightcone_sim::trace::{FateKind, Trace};
use lightcone_sim::{Action, NodeId, Ns};

use super::edit::Edit;
use super::nodes::server_sets;
use crate::script::{self, Fault};
use crate::trial::Trial;

const MAX_EDITS: usize = 30;

/// A sender and a receiver.
type Link = (NodeId, NodeId);

/// A fault that keeps messages off some links for a time.
struct Outage {
    entries: Vec<EntryId>,
    links: Vec<Link>,
    from: Ns,
    until: Ns,
}

/// The links from one group of nodes to another, and perhaps back.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Border {
    one_way: bool,
    senders: Vec<NodeId>,
    receivers: Vec<NodeId>,
}

impl Outage {
    fn of(fault: &Fault<'_>, trace: &Trace) -> Option<Outage> {
        let first = fault[0];
        let (links, until) = match &first.action {
            Action::Drop { message } | Action::Hold { message } => {
                let record = trace.message(*message)?;
                (vec![(message.node, record.to)], record.natural.0 + Ns(1))
            }
            Action::Cut { from, to, until } => (vec![(*from, *to)], (*until)?),
            Action::Partition { groups, until, .. } => {
                let others = groups.get(1..)?.concat();
                let links = groups[0].iter().flat_map(|&from| others.iter().map(move |&to| (from, to)));
                (links.collect(), (*until)?)
            }
            _ => return None,
        };
        Some(Outage { entries: script::ids(fault), links, from: first.at, until })
    }
}

impl Border {
    fn cuts(&self, (from, to): Link) -> bool {
        let leads = |from, to| self.senders.contains(&from) && self.receivers.contains(&to);
        leads(from, to) || !self.one_way && leads(to, from)
    }

    /// Returns the edit that replaces `outages` with one cut along this border. A one-way cut includes only the nodes
    /// that the outages affect.
    fn replacing(&self, outages: &[&Outage]) -> Edit {
        let links = || outages.iter().flat_map(|outage| &outage.links);
        let is_needed = |node: &NodeId| !self.one_way || links().any(|(from, to)| node == from || node == to);
        let groups: [Vec<NodeId>; 2] =
            [&self.senders, &self.receivers].map(|group| group.iter().copied().filter(is_needed).collect());

        let until = outages.iter().map(|outage| outage.until).max();
        let action = match (&groups[0][..], &groups[1][..]) {
            (&[from], &[to]) if self.one_way => Action::Cut { from, to, until },
            _ => Action::Partition { groups: groups.into(), until, one_way: self.one_way },
        };
        let entries = outages.iter().flat_map(|outage| outage.entries.clone()).collect();
        Edit::Replace { entries, at: outages[0].from, action }
    }
}

/// Returns the candidate borders: between the two ends of each link with an outage, and between any one or two servers
/// and the other servers.
fn borders(servers: u16, outages: &[Outage]) -> BTreeSet<Border> {
    let links = outages.iter().flat_map(|outage| &outage.links).filter(|(from, to)| from != to);
    let mut sides: Vec<_> = links.map(|&(from, to)| [vec![from], vec![to]]).collect();
    for group in [1, 2].into_iter().flat_map(|count| server_sets(servers, count)) {
        let others = (0..servers).map(NodeId::server).filter(|node| !group.contains(node)).collect();
        sides.push([group, others]);
    }

    let mut borders = BTreeSet::new();
    for mut pair in sides {
        pair.sort();
        let [one, other] = pair;
        borders.insert(Border { one_way: true, senders: one.clone(), receivers: other.clone() });
        borders.insert(Border { one_way: true, senders: other.clone(), receivers: one.clone() });
        borders.insert(Border { one_way: false, senders: one, receivers: other });
    }
    borders
}

/// Returns the edits to try. Those that replace the most faults come first.
pub(super) fn edits(trial: &Trial) -> Vec<Edit> {
    let trace = trial.session.trace();
    let outages: Vec<Outage> =
        script::faults(&trial.scenario).iter().filter_map(|fault| Outage::of(fault, trace)).collect();

    let mut edits = Vec::new();
    for border in borders(trial.scenario.nodes, &outages) {
        let covered: Vec<&Outage> =
            outages.iter().filter(|outage| outage.links.iter().all(|&link| border.cuts(link))).collect();
        if covered.len() < 2 {
            continue;
        }

        // The failure may need a message that crosses the border after one outage and before the next. So also try
        // merging only those consecutive outages between which no message crosses.
        let crossings: BTreeSet<Ns> = trace
            .messages()
            .filter(|(id, it)| it.fate.kind == FateKind::Delivered && border.cuts((id.node, it.to)))
            .map(|(_, message)| message.fate.at.0)
            .collect();
        let stretches = covered.chunk_by(|one, next| crossings.range(one.from..next.from).next().is_none());
        // The failure may also need a delayed message to arrive, so also try leaving delays unmerged. A delay is
        // recognized by its second entry, the delivery.
        let of_losses =
            stretches.clone().flat_map(|stretch| stretch.split(|outage| outage.entries.len() > 1));
        for outages in stretches.chain(of_losses).chain([&covered[..]]).filter(|outages| outages.len() > 1) {
            edits.push((Reverse(outages.len()), border.replacing(outages)));
        }
    }
    edits.sort_by_key(|&(count, _)| count);

    let mut distinct = Vec::new();
    for (_, edit) in edits {
        if distinct.len() < MAX_EDITS && !distinct.contains(&edit) {
            distinct.push(edit);
        }
    }
    distinct
}
