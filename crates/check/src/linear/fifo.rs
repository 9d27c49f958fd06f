//! Ordering constraints for a queue in which each value is enqueued once.
//!
//! Two dequeued values are enqueued and dequeued in the same order. A value that stays in the queue was enqueued after
//! all dequeued values (after Henzinger, Sezgin and Vafeiadis, *Aspect-Oriented Linearizability Proofs*, 2013, section
//! 3).

use std::collections::BTreeMap;

use super::constraints::{Node, Reason};
use super::sequential::StateAfter;

/// Maps each chain to its nodes, in order.
type Chains = BTreeMap<usize, Vec<usize>>;

#[derive(Default)]
struct Queue {
    /// The enqueues whose value is dequeued.
    ins: Chains,
    outs: Chains,
    /// The enqueues whose value is not known to be dequeued.
    stays: Vec<usize>,
    /// Whether a dequeue with an unknown result may have removed a value.
    is_open: bool,
}

#[derive(Default)]
pub(super) struct Fifo {
    queues: BTreeMap<u32, Queue>,
    /// Maps each enqueue node to the node that dequeues its value.
    out: BTreeMap<usize, usize>,
}

impl Fifo {
    /// `leaves` returns a node's object and, if known, its effect on that object.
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

    pub fn leave_open(&mut self, object: u32) {
        self.queues.entry(object).or_default().is_open = true;
    }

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
