//! A pair of runs to compare.

use lightcone_sim::Session;

/// The run or runs in which an event or message occurs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    Both,
    First,
    Second,
}

impl Side {
    pub(crate) const fn class(self) -> &'static str {
        match self {
            Side::Both => "in-both",
            Side::First => "only-first",
            Side::Second => "only-second",
        }
    }
}

#[derive(Clone, Copy)]
pub struct RunPair<'a> {
    pub first: &'a dyn Session,
    pub second: &'a dyn Session,
    pub names: [&'a str; 2],
}

impl<'a> RunPair<'a> {
    pub fn of(self, side: Side) -> &'a dyn Session {
        if side == Side::Second { self.second } else { self.first }
    }
}
