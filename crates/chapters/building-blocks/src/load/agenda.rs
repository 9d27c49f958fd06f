//! Tracks many deadlines with a single timer, which is set for the earliest one.

use lightcone_sim::{Ctx, Ns, Protocol};

use super::chunked::Chunked;

/// IDs with deadlines on the node's monotonic clock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Agenda {
    entries: Chunked<(Ns, u64), ()>,
    /// The time for which the timer is set.
    armed: Option<Ns>,
    is_changed: bool,
}

impl Agenda {
    pub fn add(&mut self, due: Ns, id: u64) {
        if due != Ns::NEVER {
            self.entries.insert((due, id), ());
            self.is_changed = true;
        }
    }

    pub fn remove(&mut self, due: Ns, id: u64) {
        self.is_changed |= due != Ns::NEVER && self.entries.remove((due, id)).is_some();
    }

    pub fn clear(&mut self) {
        (self.entries, self.is_changed) = (Chunked::default(), true);
    }

    /// Call this when the timer fires. Returns the time up to which entries are due: `now`, or the time for which the
    /// timer was set if it has fired early.
    pub fn fired(&mut self, now: Ns) -> Ns {
        self.is_changed = true;
        self.armed.take().map_or(now, |armed| armed.max(now))
    }

    pub fn pop(&mut self, by: Ns) -> Option<u64> {
        self.entries.first().filter(|((due, _), ())| *due <= by)?;
        self.entries.pop_first().map(|((_, id), ())| id)
    }

    /// Sets the timer for the earliest entry, or cancels it. Call this at the end of each step.
    #[inline]
    pub fn arm<P: Protocol>(&mut self, timer: P::Timer, ctx: &mut Ctx<'_, P>) {
        if !std::mem::take(&mut self.is_changed) {
            return;
        }
        let earliest = self.entries.first().map(|((due, _), ())| *due);
        if std::mem::replace(&mut self.armed, earliest) != earliest {
            match earliest.map(|due| due.since(ctx.monotonic())) {
                Some(left) => ctx.set_timer_after(timer, left),
                None => ctx.cancel(timer),
            }
        }
    }
}
