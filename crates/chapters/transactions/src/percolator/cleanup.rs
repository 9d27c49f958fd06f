//! Lock cleanup (§2.2): a client that is blocked by another transaction's lock looks up that transaction's outcome, and
//! rolls the lock forward or back.

use lightcone_kit::txn::items::Key;
use lightcone_kit::txn::outcome::AbortReason;

use super::Variant;
use super::client::{Phase, Step};
use super::messages::{Fate, Lock};

impl Step<'_, '_> {
    pub(super) fn on_lock(&mut self, key: &Key, lock: &Lock) {
        let Some(running) = &self.client.running else { return };
        let then = Box::new(running.phase.clone());
        let (key, lock) = (key.clone(), lock.clone());
        let me = self.ctx.me();
        self.ctx.note(|| {
            let Lock { client, primary, .. } = &lock;
            if self.percolator.is(Variant::IgnorePrimary) {
                format!("{me} finds {client}'s lock on {key}, and removes it without checking the primary.")
            } else {
                format!("{me} finds {client}'s lock on {key}, and checks its primary lock on {primary}.")
            }
        });
        self.enter(if self.percolator.is(Variant::IgnorePrimary) {
            Phase::Clean(key, lock, Fate::RolledBack, then)
        } else {
            Phase::Status(key, lock, then)
        });
    }

    /// Handles a lock whose owner may be alive. A read backs off and retries. A prewrite aborts, because two waiting
    /// writers could deadlock.
    pub(super) fn on_alive(&mut self) {
        let Some(running) = &mut self.client.running else { return };
        let Phase::Status(key, lock, then) = running.phase.clone() else { return };
        if !matches!(*then, Phase::Read(_)) {
            return self.give_up(AbortReason::Other(format!("{key} is locked by {}", lock.client)));
        }
        running.phase = Phase::Backoff(then);
        let backoff = self.percolator.params.backoff;
        self.ctx.cancel(super::Timer::Again);
        self.ctx.set_timer_after(super::Timer::Backoff, backoff);
    }
}
