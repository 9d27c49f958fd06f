//! Two-phase locking with wound-wait (§4.2.1): an older transaction aborts a younger lock holder, and a younger one
//! waits for an older. This prevents deadlock.

use itertools::Itertools;
use lightcone_building_blocks::txn::items::Items;
use lightcone_building_blocks::txn::outcome::Txn;
use lightcone_sim::sorted::Map;

use super::messages::Age;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HeldLocks {
    pub age: Age,
    pub reads: Vec<Items>,
    pub writes: Vec<Items>,
}

impl HeldLocks {
    fn meets(&self, items: &Items, to_write: bool) -> bool {
        let is_met = |held: &[Items]| held.iter().any(|held| held.meet(items));
        is_met(&self.writes) || (to_write && is_met(&self.reads))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Locks(pub Map<Txn, HeldLocks>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lock {
    Held,
    /// Only older transactions hold conflicting locks.
    Wait,
    /// These younger transactions hold conflicting locks, and must be aborted first.
    Wound(Vec<Txn>),
}

impl Locks {
    /// Returns another transaction whose locks conflict with a request, and the item that they share.
    pub(super) fn conflict<'i>(
        &self,
        txn: Txn,
        items: &'i [Items],
        to_write: bool,
    ) -> Option<(Txn, &'i Items)> {
        let mut others = self.0.iter().filter(|(other, _)| **other != txn);
        others
            .find_map(|(other, held)| Some((*other, items.iter().find(|items| held.meets(items, to_write))?)))
    }

    /// Locks all of `items`, or none if another transaction holds a conflicting lock.
    pub fn take(&mut self, txn: Txn, age: Age, items: &[Items], to_write: bool) -> Lock {
        let in_the_way = |held: &HeldLocks| items.iter().any(|items| held.meets(items, to_write));
        let others = self.0.iter().filter(|(other, held)| **other != txn && in_the_way(held));
        let others = others.map(|(other, held)| (*other, held.age)).collect_vec();
        if others.is_empty() {
            let new = HeldLocks { age, reads: Vec::new(), writes: Vec::new() };
            let held = self.0.get_or_insert(txn, new);
            let list = if to_write { &mut held.writes } else { &mut held.reads };
            for items in items {
                if !list.contains(items) {
                    list.push(items.clone());
                }
            }
            return Lock::Held;
        }
        let younger = others.iter().filter(|(_, other)| *other > age).map(|(txn, _)| *txn).collect_vec();
        if younger.is_empty() { Lock::Wait } else { Lock::Wound(younger) }
    }
}
