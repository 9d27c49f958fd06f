//! Ordering constraints for a queue in which each value is enqueued once.
//!
//! Of two things that come out, the one that came in first comes out first, and the other way round; and what stays in came in after all
//! that came out (after Henzinger, Sezgin and Vafeiadis, *Aspect-Oriented Linearizability Proofs*, 2013, section 3).

use std::collections::BTreeMap;

use super::constraints::{Node, Reason};
use super::sequential::StateAfter;

/// Nodes by their chain, in order.
type Chains = BTreeMap<usize, Vec<usize>>;

/// One queue.
#[derive(Default)]
struct Queue {
    /// What brings in a thing that comes out.
    ins: Chains,
    /// What takes a thing out.
    outs: Chains,
    /// What brings in a thing that nobody is known to take out.
    stays: Vec<usize>,
    /// Whether somebody may have taken something out, and nobody knows what.
    is_open: bool,
}

/// All queues, by object.
#[derive(Default)]
pub(super) struct Fifo {
    queues: BTreeMap<u32, Queue>,
    /// By node, what takes out the thing that it brings in.
    out: BTreeMap<usize, usize>,
}

impl Fifo {
    /// `leaves` tells of a node its object and what it leaves, if that is clear.
    pub fn new(nodes: &[Node], leaves: impl Fn(&Node) -> (u32, Option<StateAfter<u32>>)) -> Fifo {
        let mut fifo = Fifo::default();
        for (number, node) in nodes.iter().enumerate() {
            let (object, Some(StateAfter::Out(_))) = leaves(node) else { continue };
            if let Some(Some(came)) = node.read_from {
                fifo.out.insert(came, number);
                fifo.queues.entry(object).or_default().outs.entry(node.chain).or_default().push(number);
            }
        }
        for (number, node) in nodes.iter().enumerate() {
            let (object, Some(StateAfter::In(_))) = leaves(node) else { continue };
            let queue = fifo.queues.entry(object).or_default();
            if fifo.out.contains_key(&number) {
                queue.ins.entry(node.chain).or_default().push(number);
            } else {
                queue.stays.push(number);
            }
        }
        fifo
    }

    /// Somebody may have taken something out of an object.
    pub fn leave_open(&mut self, object: u32) {
        self.queues.entry(object).or_default().is_open = true;
    }

    /// What follows from what is known so far.
    pub fn links(
        &self,
        nodes: &[Node],
        is_before: impl Fn(usize, usize) -> bool,
    ) -> Vec<(usize, usize, Reason)> {
        let mut links = Vec::new();
        for queue in self.queues.values() {
            for &out in queue.outs.values().flatten() {
                let Some(Some(came)) = nodes[out].read_from else { continue };
                for outs in queue.outs.values() {
                    let before = outs.partition_point(|&other| is_before(other, out));
                    let last = outs[..before].iter().rev().find(|&&other| other != out);
                    if let Some((&last, Some(Some(first)))) = last.map(|last| (last, nodes[*last].read_from))
                        && !is_before(first, came)
                    {
                        links.push((first, came, Reason::Turn(Some((last, out)))));
                    }
                }
                for ins in queue.ins.values() {
                    let after = ins.partition_point(|&other| !is_before(came, other));
                    let next = ins[after..].iter().find(|&&other| other != came);
                    if let Some((&next, &later)) = next.and_then(|next| Some((next, self.out.get(next)?)))
                        && !is_before(out, later)
                    {
                        links.push((out, later, Reason::Turn(Some((came, next)))));
                    }
                }
            }
            for &stays in queue.stays.iter().filter(|_| !queue.is_open) {
                let lasts = queue.ins.values().filter_map(|ins| ins.last());
                links.extend(
                    lasts
                        .filter(|&&last| !is_before(last, stays))
                        .map(|&last| (last, stays, Reason::Turn(None))),
                );
            }
        }
        links
    }
}
