//! Hybrid logical clocks (Kulkarni, Demirbas, Madappa, Avva and Leone, *Logical Physical Clocks*, 2014): as close to the wall clock as
//! that is right, and always later than all that was heard of.

use std::fmt;

use lightcone_sim::time::LocalNs;

use crate::readings::ms;

/// A reading. Readings of one node only grow, and a message's receiver has a greater one than its sender had.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hybrid {
    /// The greatest wall clock that was heard of (`l`).
    pub wall: LocalNs,
    /// How many events have had that same reading before (`c`).
    pub count: u32,
}

impl Hybrid {
    /// No reading is later.
    pub const MAX: Hybrid = Hybrid { wall: LocalNs::MAX, count: u32::MAX };

    /// Something happens on this node, whose wall clock shows `now`.
    pub fn tick(self, now: LocalNs) -> Hybrid {
        if now > self.wall { Hybrid { wall: now, count: 0 } } else { self.next() }
    }

    /// A message with this reading arrives.
    pub fn hear(self, other: Hybrid, now: LocalNs) -> Hybrid {
        self.max(other).tick(now)
    }

    /// The next possible reading.
    pub fn next(self) -> Hybrid {
        Hybrid { count: self.count.saturating_add(1), ..self }
    }

    /// The reading that comes just before.
    pub fn before(self) -> Hybrid {
        match self.count {
            0 => Hybrid { wall: self.wall.saturating_sub(1), count: u32::MAX },
            count => Hybrid { count: count - 1, ..self },
        }
    }

    /// So much later by the wall clock.
    pub fn later(self, span: LocalNs) -> Hybrid {
        Hybrid { wall: self.wall.saturating_add(span), ..self }
    }
}

impl fmt::Display for Hybrid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.count {
            0 => f.write_str(&ms(self.wall)),
            count => write!(f, "{} + {count}", ms(self.wall)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(wall: LocalNs, count: u32) -> Hybrid {
        Hybrid { wall, count }
    }

    /// Figure 6 of the paper: node 0 is ahead, and its readings travel with messages.
    #[test]
    fn readings_follow_the_wall_clock_and_never_go_behind_what_was_heard() {
        let sent = at(0, 0).tick(10);
        assert_eq!(sent, at(10, 0));
        let heard = at(0, 0).hear(sent, 1);
        assert_eq!(heard, at(10, 1));
        assert_eq!(heard.tick(2), at(10, 2));
        assert_eq!(heard.tick(2).hear(at(10, 0), 3), at(10, 3));
        assert_eq!(heard.tick(11), at(11, 0));
    }
}
