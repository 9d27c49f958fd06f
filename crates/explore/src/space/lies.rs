//! Servers that lie.

use super::StateSpace;
use super::batch::{Batch, CacheMiss};
use crate::assumptions::{Kind, Network};
use crate::choice::{Intervention, Move};

impl StateSpace {
    /// A message under way from a server says something else than it should: whoever hears it hears the lie. Where what was sent
    /// stays, the true one stays as well: it was told to somebody else.
    pub(super) fn lies(&self, now: &[u32], out: &mut Batch) {
        if self.is_spent(now, Kind::Lie) {
            return;
        }
        let fixed = self.fixed();
        for place in 0..now.len() - fixed {
            let message = now[fixed + place];
            let is_of_server = usize::from(self.tables.ends(message).0) < self.servers();
            if !is_of_server || !self.rules.network.is_next(&now[fixed..], place, &self.tables) {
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
                    // It keeps its place on its link.
                    Network::Fifo => next[fixed + place] = lie,
                    Network::Set => self.rules.network.add(&mut next, fixed, lie, &self.tables),
                    _ => {
                        next.remove(fixed + place);
                        self.rules.network.add(&mut next, fixed, lie, &self.tables);
                    }
                }
                out.push(&next, Move { deed: Intervention::Lie(message, lie), outcome: None });
                out.give_back(next);
            }
        }
    }
}
