//! Acknowledged, surviving and lost writes, counted as in Jepsen's reports.
//!
//! A client writes distinct values and notes in a [`Ledger`] which of them were acknowledged. In the end it reads all values
//! back, and the comparison is a [`Tally`].

use std::fmt;

use ecow::EcoString;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::protocol::pictures::{Form, Picture};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Tally {
    /// All writes that the client tried.
    pub total: u32,
    pub acknowledged: u32,
    /// Writes that the final read found, acknowledged or not.
    pub survivors: u32,
    /// Acknowledged writes that the final read did not find.
    pub lost: u32,
}

impl Tally {
    /// Counts writes. Each is a pair: whether it was acknowledged, and whether the final read found it.
    pub fn of(writes: impl IntoIterator<Item = (bool, bool)>) -> Tally {
        writes.into_iter().fold(Tally::default(), |tally, (is_acknowledged, is_found)| Tally {
            total: tally.total + 1,
            acknowledged: tally.acknowledged + u32::from(is_acknowledged),
            survivors: tally.survivors + u32::from(is_found),
            lost: tally.lost + u32::from(is_acknowledged && !is_found),
        })
    }

    pub fn unacknowledged_found(self) -> u32 {
        self.survivors + self.lost - self.acknowledged
    }

    pub(crate) fn picture(self) -> Picture {
        let row = [self.acknowledged, self.survivors, self.lost].map(|count| count.to_string());
        Picture::new(
            "tally",
            Form::Table { columns: &["acked", "survive", "lost"], rows: vec![row.to_vec()] },
        )
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} acked, {} survive, {} lost", self.acknowledged, self.survivors, self.lost)
    }
}

/// The values that a client has written, and whether each was acknowledged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ledger(TreeMap<EcoString, bool>);

impl Ledger {
    pub(crate) fn attempt(&mut self, value: &EcoString) {
        if !self.0.contains_key(value) {
            self.0.insert(value.clone(), false);
        }
    }

    pub(crate) fn acknowledge(&mut self, value: &EcoString) {
        self.0.insert(value.clone(), true);
    }

    pub(crate) fn tally(&self, is_found: impl Fn(&EcoString) -> bool) -> Tally {
        Tally::of(self.0.iter().map(|(value, is_acknowledged)| (*is_acknowledged, is_found(value))))
    }
}
