//! Two runs that are compared.

use lightcone_sim::session::Session;

/// Which of two runs something belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    /// Both have it.
    Both,
    /// Only the first has it.
    First,
    /// Only the second has it.
    Second,
}

impl Side {
    /// Its class.
    pub(crate) const fn class(self) -> &'static str {
        match self {
            Side::Both => "in-both",
            Side::First => "only-first",
            Side::Second => "only-second",
        }
    }
}

/// Two runs, and what they are called.
#[derive(Clone, Copy)]
pub struct RunPair<'a> {
    /// The first.
    pub first: &'a dyn Session,
    /// The second.
    pub second: &'a dyn Session,
    /// What they are called.
    pub names: [&'a str; 2],
}

impl<'a> RunPair<'a> {
    /// The run that something is told from.
    pub fn of(self, side: Side) -> &'a dyn Session {
        if side == Side::Second { self.second } else { self.first }
    }
}
