//! Serves reads: the tail, or with CRAQ every server.

use ecow::EcoString;
use lightcone_kit::register::{Answer, Op, Ret};
use lightcone_sim::ids::{NodeId, OpId};

use super::server::Step;
use super::{Msg, Reads, Update, Variant};

impl Step<'_, '_> {
    /// Whether this server may answer reads: it needs the complete history and, if leases are on, a valid lease.
    fn may_answer(&self) -> bool {
        let (lease, now) = (self.chain.params.lease, self.ctx.monotonic());
        let is_fresh = self.server.confirmed.is_some_and(|at| now.since(at) <= lease);
        self.disk().is_complete && (lease.0 == 0 || is_fresh)
    }

    pub(super) fn read(&mut self, id: OpId, key: &EcoString, is_passed_on: bool) {
        let me = self.ctx.me();
        let tail = self.config().tail();
        if tail == Some(self.ctx.me()) {
            return self.read_at_tail(id, key);
        }
        if self.chain.params.reads == Reads::Any
            && self.config().since(self.ctx.me()).is_some()
            && self.may_answer()
        {
            return self.read_here(id, key);
        }
        match tail {
            Some(tail) if !is_passed_on => self.ctx.send(tail, Msg::PassedOn(id, Op::Get(key.clone()))),
            _ => self.ctx.note(|| format!("{me} is not the tail, and does not know who is.")),
        }
    }

    /// Answers with the latest version, since every update at the tail is committed (§3.2).
    fn read_at_tail(&mut self, id: OpId, key: &EcoString) {
        if self.may_answer() {
            let newest = self.disk().history.newest(key).cloned();
            self.answer(id, newest.as_ref());
        } else {
            self.refuse(id);
        }
    }

    /// Answers at once if the latest version is clean, and otherwise asks the tail for the committed version (CRAQ,
    /// §2.3).
    fn read_here(&mut self, id: OpId, key: &EcoString) {
        let me = self.ctx.me();
        let newest = self.disk().history.newest(key).cloned();
        let is_dirty = newest.as_ref().is_some_and(|update| update.number > self.disk().acked);
        if !is_dirty || self.chain.is(Variant::DirtyReads) {
            if is_dirty {
                self.ctx
                    .note(|| format!("{me} answers with a dirty version of {key}, without asking the tail."));
            }
            return self.answer(id, newest.as_ref());
        }
        self.ctx.note(|| {
            format!("{me}'s last version of {key} is dirty: it asks the tail which version is committed.")
        });
        if let Some(tail) = self.config().tail() {
            self.ctx.send(tail, Msg::Which(id, key.clone()));
        }
    }

    /// CRAQ: answers another server's query for the latest committed version of `key`.
    pub(super) fn which(&mut self, from: NodeId, id: OpId, key: &EcoString) {
        let me = self.ctx.me();
        if self.config().since(from).is_none() {
            // Do not answer a removed server: if it was the head, it may have assigned the same version numbers to
            // different updates.
            self.ctx.note(|| format!("{from} does not belong to the chain any more: {me} does not answer."));
        } else if self.is_tail() && self.may_answer() {
            let number = self.disk().history.newest(key).map_or(0, |update| update.number);
            self.ctx.send(from, Msg::Version(id, number));
        } else {
            self.refuse(id);
        }
    }

    /// CRAQ: answers the client with the version that the tail named. This server lacks that version only if it has
    /// rejoined the chain since asking.
    pub(super) fn version(&mut self, id: OpId, number: u64) {
        let update = self.disk().history.get(number).cloned();
        if number == 0 || update.is_some() {
            self.answer(id, update.as_ref());
        }
    }

    fn answer(&mut self, id: OpId, update: Option<&Update>) {
        let ret = Ret::Value(update.map(|update| update.value.clone()));
        let version = update.map(|update| update.number);
        self.ctx.send(id.client, Msg::Answer(Answer { id, ret, version }));
    }

    fn refuse(&mut self, id: OpId) {
        let why = if self.disk().is_complete {
            "I may have been replaced"
        } else {
            "I have not copied everything yet"
        };
        let ret = Ret::Refused(why.into());
        self.ctx.send(id.client, Msg::Answer(Answer { id, ret, version: None }));
    }
}
