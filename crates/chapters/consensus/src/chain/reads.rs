//! Serves reads: the tail, or with CRAQ every server.

use ecow::EcoString;
use lightcone_building_blocks::register::{Answer, Op, Ret};
use lightcone_sim::NodeId;
use lightcone_sim::ids::OpId;

use super::facts::reads::{ReadFact as Fact, Source};
use super::server::Step;
use super::{Msg, Reads, Update, Variant};

impl Step<'_, '_> {
    /// Whether this server may answer reads: it needs the complete history and, if leases are on, a valid lease.
    fn may_answer(&mut self) -> bool {
        let lease = self.chain.params.lease;
        let now = self.ctx.monotonic();
        let age = self.server.confirmed.map(|at| now.since(at));
        let is_leased = lease.0 == 0 || age.is_some_and(|age| age <= lease);

        self.ctx.report(Fact::ChecksLease { lease, age, is_leased });
        self.disk().is_complete && is_leased
    }

    pub(super) fn read(&mut self, id: OpId, key: &EcoString, is_passed_on: bool) {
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
            Some(tail) if !is_passed_on => {
                self.ctx.report(Fact::Forwards { key, tail });
                self.ctx.send(tail, Msg::PassedOn(id, Op::Get(key.clone())));
            }
            _ => self.ctx.report(Fact::Drops { key }),
        }
    }

    /// Answers with the latest version, since every update at the tail is committed (§3).
    fn read_at_tail(&mut self, id: OpId, key: &EcoString) {
        if self.may_answer() {
            let newest = self.disk().history.newest(key).cloned();
            self.answer(id, newest.as_ref(), Source::Tail);
        } else {
            self.refuse(id);
        }
    }

    /// Answers at once if the latest version is clean, and otherwise asks the tail for the committed version (CRAQ,
    /// §2.3).
    fn read_here(&mut self, id: OpId, key: &EcoString) {
        let newest = self.disk().history.newest(key).cloned();
        let number = newest.as_ref().map_or(0, |update| update.number);
        let is_dirty = number > self.disk().acked;
        if !is_dirty || self.chain.is(Variant::DirtyReads) {
            return self.answer(id, newest.as_ref(), Source::OwnCopy);
        }

        if let Some(tail) = self.config().tail() {
            self.ctx.report(Fact::AsksTail { id, key, number });
            self.ctx.send(tail, Msg::Which(id, key.clone()));
        }
    }

    /// CRAQ: answers another server's query for the latest committed version of `key`.
    pub(super) fn which(&mut self, from: NodeId, id: OpId, key: &EcoString) {
        if self.config().since(from).is_none() {
            // Do not answer a removed server: if it was the head, it may have assigned the same version numbers to
            // different updates.
            self.ctx.report(Fact::IgnoresOutsider { from });
        } else if self.is_tail() && self.may_answer() {
            let number = self.disk().history.newest(key).map_or(0, |update| update.number);
            self.ctx.report(Fact::NamesVersion { key, number });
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
            self.answer(id, update.as_ref(), Source::NamedByTail);
        } else {
            self.ctx.report(Fact::LacksVersion { number });
        }
    }

    fn answer(&mut self, id: OpId, update: Option<&Update>, source: Source) {
        self.ctx.report(Fact::Answers { id, update, source });

        let ret = Ret::Value(update.map(|update| update.value.clone()));
        let version = update.map(|update| update.number);
        self.ctx.send(id.client, Msg::Answer(Answer { id, ret, version }));
    }

    fn refuse(&mut self, id: OpId) {
        self.ctx.report(Fact::Refuses { id, had_lease: self.server.confirmed.is_some() });

        let why = if self.disk().is_complete {
            "I may have been replaced"
        } else {
            "I have not copied everything yet"
        };
        let ret = Ret::Refused(why.into());
        self.ctx.send(id.client, Msg::Answer(Answer { id, ret, version: None }));
    }
}
