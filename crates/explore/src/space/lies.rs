//! Byzantine faults: servers that falsify their messages.

use super::StateSpace;
use super::batch::{Batch, CacheMiss};
use crate::assumptions::{Kind, Network};
use crate::choice::{Intervention, Move};

impl StateSpace {
    /// Adds the successors in which a server's message in flight is replaced by a lie. In a `Set` network, the original
    /// stays too.
    pub(super) fn lies(&self, now: &[u32], out: &mut Batch) {
        if self.is_spent(now, Kind::Lie) {
            return;
        }
        let fixed = self.fixed();
        for index in 0..now.len() - fixed {
            let message = now[fixed + index];
            let is_of_server = usize::from(self.tables.ends(message).0) < self.servers();
            if !is_of_server || !self.rules.network.is_next(&now[fixed..], index, &self.tables) {
                continue;
            }
            let Some(lies) = self.tables.lies(message) else {
                out.missing.push(CacheMiss::Lies { message });
                continue;
            };
            for &lie in lies {
                let mut next = out.copy(now);
                self.spend(&mut next, Kind::Lie);
                match self.rules.network {
                    // The lie keeps the original's position in the link's queue.
                    Network::Fifo => next[fixed + index] = lie,
                    Network::Set => self.rules.network.add(&mut next, fixed, lie, &self.tables),
                    _ => {
                        next.remove(fixed + index);
                        self.rules.network.add(&mut next, fixed, lie, &self.tables);
                    }
                }
                out.push(&next, Move { deed: Intervention::Lie(message, lie), outcome: None });
                out.give_back(next);
            }
        }
    }
}
