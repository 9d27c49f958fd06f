//! A group's leader: locks items, gives timestamps, and coordinates transactions with other groups (§4.2.1).

use itertools::Itertools;
use lightcone_building_blocks::readings::ms;
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::txn::items::Items;
use lightcone_building_blocks::txn::outcome::{AbortReason, Txn};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns};

use super::describe::ended;
use super::locks::{HeldLocks, Lock, Locks};
use super::messages::{Age, Answer, Commit, Entry, Fate, Prepared, Question, Timestamp, Writes};
use super::server::Step;
use super::{Params, Timer, Variant};
use crate::groups::asking::{Call, GroupMsg};

pub(super) const NEW_LEADER: &str = "a group has another leader, which does not know its locks";
pub(super) const LOCKS_LOST: &str = "an older transaction has taken its locks, or it was silent for too long";
pub(super) const NOT_PREPARED: &str = "not all groups were prepared in time";

/// The leader's unreplicated state. A new leader starts with only the locks of prepared transactions, taken from the
/// log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LeaderState {
    /// `None` while this server is not the leader.
    ballot: Option<Ballot>,
    /// The highest timestamp assigned, or reserved by a read. New timestamps are above it.
    pub last: Timestamp,
    pub locks: Locks,
    /// The transactions with a log entry in flight, and the timestamp assigned (`MAX` if the entry assigns none).
    pending_entries: Map<Txn, Timestamp>,
    /// Transactions that this group coordinates.
    pub deciding: Map<Txn, UndecidedTxn>,
    /// For each client, the highest transaction number whose locks were released here. Transactions up to it are
    /// rejected.
    lost_locks: Map<NodeId, u32>,
    /// The monotonic time at which each transaction last acquired a lock.
    last_contact: Map<Txn, Ns>,
    is_cleanup_timer_set: bool,
    /// On a follower: the highest safe time requested from the leader, to avoid repeating the request.
    pub asked: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct UndecidedTxn {
    /// The client's commit request, once its write locks are held. Votes can arrive earlier.
    commit: Option<(Call, Commit)>,
    /// The prepare timestamp of each group that has voted yes.
    pub votes: Map<u16, Timestamp>,
    /// The monotonic time at which coordination began.
    since: Ns,
}

impl LeaderState {
    /// Whether a log entry in flight may write one of `items` at or before `at`.
    pub fn may_write(&self, items: &Items, at: Timestamp) -> bool {
        let writes = |txn: &Txn| {
            let held = self.locks.0.get(txn);
            held.is_some_and(|held| held.writes.iter().any(|written| written.meet(items)))
        };
        self.pending_entries.iter().any(|(txn, written)| *written <= at && writes(txn))
    }

    pub(super) fn is_logging(&self, txn: Txn) -> bool {
        self.pending_entries.contains_key(&txn)
    }

    fn next_timestamp(&mut self) -> Timestamp {
        self.last = self.last.saturating_add(1);
        self.last
    }

    /// Releases a transaction's locks, and bars it from taking new ones.
    fn forget(&mut self, txn: Txn) {
        self.locks.0.remove(&txn);
        self.last_contact.remove(&txn);
        let gone = self.lost_locks.or_default(txn.client);
        *gone = (*gone).max(txn.number);
    }
}

impl Step<'_, '_> {
    pub(super) fn update_leadership(&mut self) {
        let ballot = self.server.replica.leads();
        if ballot == self.server.office.ballot {
            return;
        }

        let store = &self.server.store;
        // Start above every timestamp that an earlier leader may have assigned or served reads at.
        let last = store.safe.max(store.newest).max(self.latest());
        let held = |prepared: &Prepared| HeldLocks {
            age: prepared.age,
            reads: prepared.reads.clone(),
            writes: prepared.writes.keys().cloned().map(Items::One).collect_vec(),
        };
        let locks = store.prepared.iter().map(|(txn, prepared)| (*txn, held(prepared)));
        let locks = Locks(locks.filter(|_| ballot.is_some()).collect());
        self.server.office = LeaderState { ballot, last, locks, ..LeaderState::default() };
        self.tell_restored_locks();
    }

    pub(super) fn answer_as_leader(&mut self, from: NodeId, call: &Call, question: &Question) -> bool {
        let me = self.ctx.me();
        let txn = call.txn();
        match question {
            Question::Read { age, items, again } => self.read(call, *age, items, *again),
            Question::Commit(commit) => self.commit(call, commit),
            Question::Abandon => {
                self.ctx.note(|| format!("{me} frees the locks of {}'s aborted transaction.", txn.client));
                self.server.office.forget(txn);
                true
            }
            Question::Vote(group, vote) => self.vote(from, txn, *group, vote),
            Question::Wound(by) => {
                if self.server.store.ended.get(&txn).is_none() {
                    self.give_up(txn, AbortReason::Other(format!("{by}'s transaction is older")));
                }
                self.ctx
                    .note(|| format!("{me} has decided on {}'s transaction, and that stands.", txn.client));
                true
            }
            Question::End(fate) => {
                self.end(txn, fate);
                true
            }
            Question::Advance(at) => {
                let last = self.server.office.last.max(*at).max(self.latest());
                self.server.office.last = last;
                self.ctx.note(|| {
                    format!("{me} proposes the safe time {}: it assigns only later timestamps.", ms(last))
                });
                self.write(Entry::Safe(last));
                true
            }
            Question::ReadAt(..) => false,
        }
    }

    /// Returns the abort reason if the transaction has lost its locks in this group.
    fn obstacle(&self, txn: Txn, again: Option<Ballot>) -> Option<AbortReason> {
        let office = &self.server.office;
        let is_gone = office.lost_locks.get(&txn.client).is_some_and(|gone| txn.number <= *gone);
        if again.is_some() && again != office.ballot {
            Some(AbortReason::Other(NEW_LEADER.to_owned()))
        } else if is_gone || (again.is_some() && !office.locks.0.contains_key(&txn)) {
            Some(AbortReason::Other(LOCKS_LOST.to_owned()))
        } else {
            None
        }
    }

    /// Acquires locks, wounding younger holders. Returns false if the transaction must wait.
    fn lock(&mut self, txn: Txn, age: Age, items: &[Items], to_write: bool) -> bool {
        loop {
            match self.server.office.locks.take(txn, age, items, to_write) {
                Lock::Held => break,
                Lock::Wait => return false,
                Lock::Wound(younger) => {
                    let gone = younger.into_iter().map(|other| self.wound(other, txn)).collect_vec();
                    if gone.contains(&false) {
                        return false;
                    }
                }
            }
        }
        let now = self.ctx.monotonic();
        self.server.office.last_contact.insert(txn, now);
        true
    }

    /// Wounds `txn` on behalf of the older `by`. Returns true if its locks were released at once. A prepared
    /// transaction keeps them until its coordinator decides.
    fn wound(&mut self, txn: Txn, by: Txn) -> bool {
        let me = self.ctx.me();
        let mine = self.spanner.groups.of(me);
        let client = by.client;

        if let Some(prepared) = self.server.store.prepared.get(&txn) {
            let coordinator = prepared.coordinator;
            let is_first = self.server.office.last_contact.remove(&txn).is_some();
            if is_first && coordinator != mine {
                self.ctx.note(|| {
                    format!(
                        "{client} is older than {}, which is prepared. {me} asks its \
                        coordinator to abort it.",
                        txn.client
                    )
                });
                self.send_to_leader(coordinator, txn, Question::Wound(client));
                self.tell_wound(txn, by, "is younger, but prepared");
            }
            return false;
        }
        if self.server.office.pending_entries.contains_key(&txn) {
            return false;
        }
        if self.server.office.deciding.contains_key(&txn) {
            self.give_up(txn, AbortReason::Other(format!("{client}'s transaction is older")));
            self.tell_wound(txn, by, "is younger, and undecided");
            return false;
        }

        self.ctx.note(|| {
            format!("{client}'s transaction is older and wounds {}'s, which loses its locks.", txn.client)
        });
        self.server.office.forget(txn);
        self.tell_wound(txn, by, "is younger, loses its locks");
        true
    }

    fn read(&mut self, call: &Call, age: Age, items: &Items, again: Option<Ballot>) -> bool {
        let txn = call.txn();
        let client = call.client;
        if let Some(why) = self.obstacle(txn, again) {
            self.ctx.send(client, GroupMsg::Answer(*call, Answer::Ended(Fate::Aborted(why.clone()))));
            self.tell_rejected_read(txn, &why);
            return true;
        }

        let Some(ballot) = self.server.office.ballot else { return false };
        if !self.lock(txn, age, std::slice::from_ref(items), false) {
            return false;
        }

        let seen = self.server.store.versions.as_of(items, Timestamp::MAX);
        self.ctx.send(client, GroupMsg::Answer(*call, Answer::Locked(seen, ballot)));
        self.tell_read_lock(call, items);
        true
    }

    /// Handles a commit request: a participant prepares, and the coordinator collects votes. Returns false if the
    /// request must wait.
    fn commit(&mut self, call: &Call, commit: &Commit) -> bool {
        let me = self.ctx.me();
        let txn = call.txn();
        let mine = self.spanner.groups.of(me);
        let is_coordinator = commit.coordinator == mine;

        if let Some(fate) = self.server.store.ended.get(&txn).cloned() {
            self.ctx.note(|| {
                format!("{me} finds in its log that {}'s transaction {}.", txn.client, ended(&fate))
            });
            if is_coordinator {
                self.ctx.send(call.client, GroupMsg::Answer(*call, Answer::Ended(fate)));
            }
            return true;
        }

        let office = &self.server.office;
        let is_asked = office.deciding.get(&txn).is_some_and(|deciding| deciding.commit.is_some());
        if is_asked
            || office.pending_entries.contains_key(&txn)
            || self.server.store.prepared.contains_key(&txn)
        {
            self.ctx
                .note(|| format!("{me} has already begun to commit or abort {}'s transaction.", txn.client));
            return true;
        }

        if let Some(why) = self.obstacle(txn, commit.again) {
            if is_coordinator {
                // Keep the request waiting. It is answered once the abort is in the log.
                self.give_up(txn, why);
                return false;
            }
            self.send_to_leader(commit.coordinator, txn, Question::Vote(mine, Err(why.clone())));
            self.tell_no_vote(txn, &why);
            return true;
        }

        let keys = commit.writes.keys().cloned().map(Items::One).collect_vec();
        if !self.lock(txn, commit.age, &keys, true) {
            return false;
        }
        self.tell_write_locks(call, &keys);

        if is_coordinator {
            self.deciding(txn).commit = Some((*call, commit.clone()));
            self.decide(txn);
        } else {
            self.prepare(txn, commit);
        }
        true
    }

    /// Logs a participant's prepare record. Its timestamp is above all that this leader has assigned, to keep
    /// timestamps monotonic (§4.2.1).
    fn prepare(&mut self, txn: Txn, commit: &Commit) {
        let at = self.server.office.next_timestamp();
        let reads = self.server.office.locks.0.get(&txn).map(|held| held.reads.clone());
        let prepared = Prepared {
            at,
            age: commit.age,
            writes: commit.writes.clone(),
            reads: reads.unwrap_or_default(),
            coordinator: commit.coordinator,
        };

        let me = self.ctx.me();
        self.ctx.note(|| {
            format!(
                "{me} holds {}'s locks, and proposes a prepare record with the timestamp {}.",
                txn.client,
                ms(at)
            )
        });
        self.server.office.pending_entries.insert(txn, at);
        self.write(Entry::Prepare(txn, prepared));
    }

    fn deciding(&mut self, txn: Txn) -> &mut UndecidedTxn {
        let since = self.ctx.monotonic();
        let new = UndecidedTxn { commit: None, votes: Map::new(), since };
        self.server.office.deciding.get_or_insert(txn, new)
    }

    fn vote(&mut self, from: NodeId, txn: Txn, group: u16, vote: &Result<Timestamp, AbortReason>) -> bool {
        if let Some(fate) = self.server.store.ended.get(&txn).cloned() {
            let me = self.ctx.me();
            self.ctx.note(|| {
                format!("{me} answers from its log: {}'s transaction {}.", txn.client, ended(&fate))
            });
            self.ctx.send(from, GroupMsg::Ask(Call::about(txn), Question::End(fate)));
            return true;
        }

        match vote {
            Ok(at) => {
                self.deciding(txn).votes.insert(group, *at);
                self.decide(txn);
            }
            Err(why) => self.give_up(txn, why.clone()),
        }
        true
    }

    /// Commits once all groups are prepared. The commit timestamp is at least every prepare timestamp, and above both
    /// TT.now().latest and every timestamp that this leader has assigned (§4.2.1).
    fn decide(&mut self, txn: Txn) {
        let mine = self.spanner.groups.of(self.ctx.me());
        if self.server.office.is_logging(txn) {
            let me = self.ctx.me();
            return self
                .ctx
                .note(|| format!("{me} has already proposed its decision on {}'s transaction.", txn.client));
        }

        let Some(UndecidedTxn { commit, votes, .. }) = self.server.office.deciding.get(&txn) else { return };
        let Some((_, commit)) = commit else { return self.tell_votes(txn, votes.len(), None) };
        let participants = commit.groups.len().saturating_sub(1);
        let is_ready = |group: &u16| *group == mine || votes.contains_key(group);
        if !commit.groups.iter().all(is_ready) {
            return self.tell_votes(txn, votes.len(), Some(participants));
        }

        let prepared = votes.values().copied().max().unwrap_or(Timestamp::MIN);
        let prepared =
            if self.spanner.params.variant == Variant::IgnorePrepared { Timestamp::MIN } else { prepared };
        let writes = commit.writes.clone();
        let latest = self.latest();
        self.server.office.last = self.server.office.last.max(latest).max(prepared.saturating_sub(1));
        let at = self.server.office.next_timestamp();
        self.tell_timestamp(txn, at, participants == 0);

        self.server.office.pending_entries.insert(txn, at);
        self.write(Entry::End(txn, Fate::Committed(at), writes));
    }

    /// Aborts a transaction that this group coordinates, unless a decision is already proposed or logged.
    fn give_up(&mut self, txn: Txn, why: AbortReason) {
        if !self.server.office.pending_entries.contains_key(&txn)
            && !self.server.store.ended.contains_key(&txn)
        {
            let me = self.ctx.me();
            self.ctx.note(|| format!("{me} proposes to abort {}'s transaction: {why}.", txn.client));
            self.deciding(txn);
            self.server.office.pending_entries.insert(txn, Timestamp::MAX);
            self.write(Entry::End(txn, Fate::Aborted(why), Writes::default()));
        }
    }

    /// Handles the coordinator's decision at a participant.
    fn end(&mut self, txn: Txn, fate: &Fate) {
        let me = self.ctx.me();
        let client = txn.client;
        if self.server.office.is_logging(txn) {
            self.ctx
                .note(|| format!("{me} ignores the decision: it is still logging a record for {client}."));
        } else if self.server.store.prepared.contains_key(&txn) {
            self.ctx.note(|| {
                format!("{me} learns that {client}'s transaction {}, and proposes that record.", ended(fate))
            });
            self.server.office.pending_entries.insert(txn, Timestamp::MAX);
            self.write(Entry::End(txn, fate.clone(), Writes::default()));
        } else {
            self.ctx.note(|| format!("{me} has nothing prepared for {client}, so it only frees any locks."));
            self.server.office.forget(txn);
        }
    }

    /// Does the leader's work for an applied entry: votes after a prepare, and releases locks after a decision.
    pub(super) fn on_entry(&mut self, entry: &Entry) {
        if self.server.replica.leads().is_none() || self.server.office.ballot.is_none() {
            return;
        }
        match entry {
            Entry::Prepare(txn, _) => {
                self.server.office.pending_entries.remove(txn);
                self.send_vote(*txn);
            }
            Entry::End(txn, fate, _) => {
                let office = &mut self.server.office;
                office.pending_entries.remove(txn);
                office.last = office.last.max(self.server.store.newest);
                let deciding = office.deciding.remove(txn);
                office.forget(*txn);
                if let Some(deciding) = deciding {
                    self.announce(*txn, fate, &deciding);
                }
            }
            Entry::Safe(_) => {}
        }
    }

    fn announce(&mut self, txn: Txn, fate: &Fate, deciding: &UndecidedTxn) {
        let mine = self.spanner.groups.of(self.ctx.me());
        let mut groups = deciding.votes.keys().copied().collect_vec();
        if let Some((call, commit)) = &deciding.commit {
            self.ctx.send(call.client, GroupMsg::Answer(*call, Answer::Ended(fate.clone())));
            groups.clone_from(&commit.groups);
        }
        for group in groups.into_iter().filter(|&group| group != mine) {
            self.send_to_leader(group, txn, Question::End(fate.clone()));
        }
    }

    fn send_vote(&mut self, txn: Txn) {
        let mine = self.spanner.groups.of(self.ctx.me());
        if let Some(Prepared { coordinator, at, .. }) = self.server.store.prepared.get(&txn) {
            let (coordinator, at) = (*coordinator, *at);
            self.send_to_leader(coordinator, txn, Question::Vote(mine, Ok(at)));
        }
    }

    pub(super) fn plan_to_tidy(&mut self) {
        let office = &mut self.server.office;
        let has_any = !office.locks.0.is_empty() || !office.deciding.is_empty();
        if office.ballot.is_some() && has_any && !office.is_cleanup_timer_set {
            office.is_cleanup_timer_set = true;
            self.ctx.set_timer_after(Timer::Tidy, self.spanner.params.patience);
        }
    }

    /// Resends the votes of prepared transactions, and aborts unprepared ones that have been inactive for `idle`.
    pub(super) fn tidy(&mut self) {
        self.server.office.is_cleanup_timer_set = false;
        if self.server.office.ballot.is_none() {
            return;
        }

        let me = self.ctx.me();
        let now = self.ctx.monotonic();
        let mine = self.spanner.groups.of(me);
        let Params { idle, patience, .. } = self.spanner.params;

        let office = &self.server.office;
        let is_late = |txn: &Txn| office.last_contact.get(txn).is_none_or(|heard| now >= *heard + patience);
        let prepared = self.server.store.prepared.iter().filter(|(txn, _)| is_late(txn));
        let prepared =
            prepared.map(|(txn, prepared)| (*txn, prepared.coordinator, prepared.at)).collect_vec();
        for (txn, coordinator, at) in prepared {
            // The coordinator's leader may have changed, so send to its whole group.
            for server in self.spanner.groups.members(coordinator) {
                self.ctx.send(server, GroupMsg::Ask(Call::about(txn), Question::Vote(mine, Ok(at))));
            }
            self.tell_blocked(txn);
        }

        let office = &self.server.office;
        let late = |since: Ns| now >= since + idle;
        let undecided = office.deciding.iter().filter(|(_, deciding)| late(deciding.since));
        let undecided = undecided.map(|(txn, _)| *txn).collect_vec();
        let silent = office.last_contact.iter().filter(|(txn, heard)| {
            late(**heard) && !office.pending_entries.contains_key(txn) && !office.deciding.contains_key(txn)
        });
        let silent = silent.map(|(txn, _)| *txn).collect_vec();

        for txn in undecided {
            self.give_up(txn, AbortReason::Other(NOT_PREPARED.to_owned()));
        }
        for txn in silent {
            if !self.server.store.prepared.contains_key(&txn) {
                self.server.office.forget(txn);
                self.tell_expiry(txn);
            }
        }
        self.ctx.note(|| format!("{me} has checked its transactions for any that are idle for {idle}."));
    }
}
