//! Hybrid logical clocks (Kulkarni, Demirbas, Madappa, Avva and Leone, *Logical Physical Clocks*, 2014). Timestamps
//! stay close to the wall clock, and exceed every timestamp received.

use std::fmt;

use lightcone_sim::LocalNs;

use crate::readings::ms;

/// A hybrid timestamp. A node's timestamps only grow, and a receive has a greater one than its send.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hybrid {
    /// The greatest wall clock reading seen so far (`l` in the paper).
    pub wall: LocalNs,
    /// The logical counter that orders events with equal `wall` (`c` in the paper).
    pub count: u32,
}

impl Hybrid {
    pub const MAX: Hybrid = Hybrid { wall: LocalNs::MAX, count: u32::MAX };

    /// Advances the clock for a local event at wall clock time `now`.
    pub fn tick(self, now: LocalNs) -> Hybrid {
        if now > self.wall { Hybrid { wall: now, count: 0 } } else { self.next() }
    }

    /// Advances the clock on receiving a message with timestamp `other`.
    pub fn hear(self, other: Hybrid, now: LocalNs) -> Hybrid {
        self.max(other).tick(now)
    }

    pub fn next(self) -> Hybrid {
        Hybrid { count: self.count.saturating_add(1), ..self }
    }

    pub fn before(self) -> Hybrid {
        match self.count {
            0 => Hybrid { wall: self.wall.saturating_sub(1), count: u32::MAX },
            count => Hybrid { count: count - 1, ..self },
        }
    }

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

    /// Figure 6 of the paper: node 0's wall clock is ahead, and its messages carry that time into the other nodes'
    /// timestamps.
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
