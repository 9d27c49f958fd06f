//! The outcomes of a transaction at a leader, from which a run's story is told, and the notes that go with them.
//!
//! A transaction is named after its client. Followers only replicate the log, so they declare no commits.

use itertools::Itertools;
use lightcone_building_blocks::readings::ms;
use lightcone_building_blocks::txn::items::Items;
use lightcone_building_blocks::txn::outcome::{AbortReason, Txn};
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::Rank;

use super::leader::{LOCKS_LOST, NEW_LEADER, NOT_PREPARED};
use super::messages::{Entry, Fate, Question, Timestamp};
use super::server::{Step, Waiting};
use crate::groups::asking::Call;
use crate::groups::words;

/// Shortens a reason to the length of a heading's detail.
fn briefly(why: &AbortReason) -> String {
    match why.to_string().as_str() {
        NEW_LEADER => "a new leader lacks its locks",
        LOCKS_LOST => "it has lost its locks",
        NOT_PREPARED => "the votes took too long",
        short => short,
    }
    .to_owned()
}

impl Step<'_, '_> {
    fn has_waited(&self, call: &Call) -> bool {
        self.arrived != Some(*call)
    }

    /// Tells why the request that has just arrived is still unanswered.
    pub(super) fn tell_waiting(&mut self, Waiting { call, question, .. }: &Waiting) {
        let me = self.ctx.me();
        if self.server.replica.is_taking_office() {
            self.ctx.note(|| words::taking_office(me));
            return self
                .ctx
                .toward(words::grant(call), || format!("{} waits: {me} is taking office", call.client));
        }

        match question {
            Question::Read { items, .. } => self.tell_lock_wait(call, std::slice::from_ref(items), false),
            Question::Commit(commit) => {
                let keys = commit.writes.keys().cloned().map(Items::One).collect_vec();
                self.tell_lock_wait(call, &keys, true);
            }
            Question::ReadAt(items, at) => self.tell_snapshot_wait(call, items, *at),
            _ => {}
        }
    }

    fn tell_lock_wait(&mut self, call: &Call, items: &[Items], to_write: bool) {
        // A commit request also waits while its own abort is being logged.
        if self.server.office.is_logging(call.txn()) {
            return;
        }
        let Some((holder, item)) = self.server.office.locks.conflict(call.txn(), items, to_write) else {
            return;
        };

        let me = self.ctx.me();
        let client = call.client;
        let mode = if to_write { "write" } else { "read" };
        self.ctx.note(|| {
            format!(
                "{me} makes {client} wait for a {mode} lock on {item}: {} holds a conflicting lock.",
                holder.client
            )
        });
        words::tell_wait(self.ctx, call, words::grant(call), || {
            format!("{client} waits for a lock: {} holds {item}", holder.client)
        });
    }

    fn tell_snapshot_wait(&mut self, call: &Call, items: &Items, at: Timestamp) {
        let me = self.ctx.me();
        let server = &*self.server;
        let reason = || {
            if server.replica.leads().is_none() && server.store.safe < at {
                ("its safe time is too old", "its safe time is lower, so its leader must advance the log")
            } else if server.store.may_change(items, at) {
                ("a writer is prepared", "a prepared transaction may still commit at or below that timestamp")
            } else if server.office.may_write(items, at) {
                ("a write is being logged", "a write at or below that timestamp is being logged")
            } else {
                ("its lease is too short", "its leader lease does not cover that timestamp")
            }
        };

        self.ctx.note(|| format!("{me} cannot read {items} as of {} yet: {}.", ms(at), reason().1));
        words::tell_wait(self.ctx, call, words::grant(call), || {
            format!("{}'s read waits at {me}: {}", call.client, reason().0)
        });
    }

    pub(super) fn tell_read_lock(&mut self, call: &Call, items: &Items) {
        let me = self.ctx.me();
        let client = call.client;
        self.ctx.note(|| {
            format!("{me} gives {client} a read lock on {items}, and answers with the latest data.")
        });

        if self.has_waited(call) {
            self.ctx.headline(Rank::Step, words::grant(call), || {
                format!("{me} gives {client} its read lock: on {items}, after a wait")
            });
        } else {
            self.ctx.headline(Rank::Step, ("read lock", call.txn()), || {
                format!("{me} gives {client} a read lock on {items}")
            });
        }
    }

    /// Write locks make an episode only after a wait. Otherwise the vote or the commit timestamp implies them.
    pub(super) fn tell_write_locks(&mut self, call: &Call, keys: &[Items]) {
        let me = self.ctx.me();
        if self.has_waited(call) && !keys.is_empty() {
            self.ctx.headline(Rank::Step, words::grant(call), || {
                format!(
                    "{me} gives {} its write lock: on {}, after a wait",
                    call.client,
                    keys.iter().join(", ")
                )
            });
        }
    }

    pub(super) fn tell_snapshot(&mut self, call: &Call, items: &Items, at: Timestamp) {
        let me = self.ctx.me();
        let client = call.client;
        self.ctx.note(|| format!("{me} reads {items} as of {} for {client}, without a lock.", ms(at)));

        // Only `Variant::ReadPastPrepared` answers while a prepared write may belong in the snapshot.
        if self.server.store.may_change(items, at) {
            return self.ctx.headline(Rank::Turn, words::grant(call), || {
                format!("{me} reads past a prepared write: {items} may commit below {}", ms(at))
            });
        }

        let heading = || format!("{me} serves a lock-free read: for {client} at {}", ms(at));
        if self.has_waited(call) {
            self.ctx.headline(Rank::Step, words::grant(call), heading);
        } else {
            self.ctx.headline(Rank::Step, ("snapshot", call.txn()), heading);
        }
    }

    /// `effect` is the heading's detail.
    pub(super) fn tell_wound(&mut self, victim: Txn, by: Txn, effect: &str) {
        self.ctx.headline(Rank::Turn, ("wound", victim), || {
            format!("{} wounds {}: {} {effect}", by.client, victim.client, victim.client)
        });
    }

    pub(super) fn tell_rejected_read(&mut self, txn: Txn, why: &AbortReason) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} rejects the read, which aborts {}'s transaction: {why}.", txn.client));
        self.ctx
            .headline(Rank::Turn, ("end", txn), || format!("{me} aborts {}: {}", txn.client, briefly(why)));
    }

    pub(super) fn tell_no_vote(&mut self, txn: Txn, why: &AbortReason) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} votes no on {}'s transaction: {why}.", txn.client));
        self.ctx.headline(Rank::Turn, ("no", txn), || {
            format!("{me} votes no on {}: {}", txn.client, briefly(why))
        });
    }

    /// Tells of a coordinator that cannot decide yet.
    pub(super) fn tell_votes(&mut self, txn: Txn, votes: usize, needed: Option<usize>) {
        let me = self.ctx.me();
        let client = txn.client;
        self.ctx.note(|| match needed {
            Some(needed) => format!(
                "{me} coordinates {client}'s transaction, and holds its own group's locks. It has \
                    {votes} of {needed} votes."
            ),
            None => {
                format!("{me} counts the vote, but has not yet taken its own locks for {client}'s commit.")
            }
        });
        self.ctx.toward(("timestamp", txn), || match needed {
            Some(needed) => format!("{me} coordinates {client}: it has {votes} of {needed} votes"),
            None => format!("{me} cannot decide on {client}: its own part is not ready"),
        });
    }

    pub(super) fn tell_timestamp(&mut self, txn: Txn, at: Timestamp, is_alone: bool) {
        let me = self.ctx.me();
        let client = txn.client;
        self.ctx.note(|| {
            let why = if is_alone { "No other group takes part" } else { "All groups are prepared" };
            format!(
                "{why}, so {me} picks the commit timestamp {} for {client}, and proposes the commit record.",
                ms(at)
            )
        });
        let (earliest, latest) = self.ctx.interval();
        if is_alone && earliest < latest {
            self.ctx.headline(Rank::Step, ("interval", txn), || {
                format!("{me} reads TrueTime as {} to {}", ms(earliest), ms(latest))
            });
        }
        self.ctx.headline(Rank::Step, ("timestamp", txn), || {
            format!("{me} picks timestamp {}: for {client}'s commit", ms(at))
        });
    }

    pub(super) fn tell_commit_wait(&mut self, txn: Txn, at: Timestamp, earliest: Timestamp) {
        let me = self.ctx.me();
        self.ctx.note(|| {
            format!(
                "{me} keeps {}'s commit invisible until {} has surely passed: true time may be as early as {}.",
                txn.client,
                ms(at),
                ms(earliest)
            )
        });

        if self.server.replica.leads().is_some() {
            self.ctx.note(|| "In this model, each server waits by its own clock. In the paper, only the coordinator does (§4.2.1).".to_owned());
            self.ctx.headline(Rank::Step, ("commit wait", txn), || {
                format!("{me} is in commit wait: until {} has passed", ms(at))
            });
            self.ctx.toward(("end", txn), || {
                format!("{}'s commit is logged: {me} is in commit wait", txn.client)
            });
        }
    }

    /// Tells of a log entry that the store has just applied.
    pub(super) fn tell_entry(&mut self, entry: &Entry) {
        let me = self.ctx.me();
        let is_inherited = self.server.replica.is_taking_office();
        if self.server.replica.leads().is_none() && !is_inherited {
            if let Entry::End(txn, Fate::Committed(at), _) = entry {
                self.ctx.note(|| {
                    format!("{me} applies {}'s commit, with the timestamp {}.", txn.client, ms(*at))
                });
            }
            return;
        }

        match entry {
            Entry::Prepare(txn, prepared)
                if !is_inherited && self.server.store.prepared.contains_key(txn) =>
            {
                self.ctx
                    .note(|| format!("{me} votes yes on {}'s transaction, and keeps its locks.", txn.client));
                self.ctx.headline(Rank::Step, ("prepare", txn), || {
                    format!("{me} votes yes on {}: prepare timestamp {}", txn.client, ms(prepared.at))
                });
            }
            // Only a transaction's first decision in the log counts.
            Entry::End(txn, fate, _) if self.server.store.ended.get(txn) == Some(fate) => {
                self.tell_end(*txn, fate, is_inherited);
            }
            _ => {}
        }
    }

    fn tell_end(&mut self, txn: Txn, fate: &Fate, is_inherited: bool) {
        let me = self.ctx.me();
        let client = txn.client;
        match fate {
            Fate::Committed(at) => {
                let detail = match (is_inherited, self.spanner.params.commit_wait) {
                    (true, _) => "found in the group's log",
                    (false, true) => "and frees its locks",
                    (false, false) => "with no commit wait",
                };
                self.ctx.note(|| {
                    format!("{me} commits {client}'s transaction at {}: its writes are visible.", ms(*at))
                });
                self.ctx.headline(Rank::Step, ("end", txn), || {
                    format!("{me} commits {client} at {}: {detail}", ms(*at))
                });
            }
            Fate::Aborted(why) => {
                self.ctx.note(|| format!("{me} aborts {client}'s transaction, and frees its locks: {why}."));
                self.ctx
                    .headline(Rank::Turn, ("end", txn), || format!("{me} aborts {client}: {}", briefly(why)));
            }
        }
    }

    /// Tells of a new leader that has taken over the locks of prepared transactions.
    pub(super) fn tell_restored_locks(&mut self) {
        let me = self.ctx.me();
        let locks = &self.server.office.locks.0;
        if !locks.is_empty() {
            self.ctx.headline(Rank::Turn, ("restored", me), || {
                let clients = locks.keys().map(|txn| txn.client).join_or(" and ", "");
                format!("{me} restores locks: for {clients}, prepared in the log")
            });
        }
    }

    pub(super) fn tell_blocked(&mut self, txn: Txn) {
        let me = self.ctx.me();
        let client = txn.client;
        self.ctx.note(|| {
            format!(
                "{me} has no decision on {client}'s transaction, so it sends its vote to the \
                coordinator's whole group."
            )
        });
        self.ctx.headline(Rank::Turn, ("blocked", txn), || {
            format!("{me} keeps {client}'s locks: it has no decision yet")
        });
    }

    pub(super) fn tell_expiry(&mut self, txn: Txn) {
        let me = self.ctx.me();
        let client = txn.client;
        let idle = self.spanner.params.idle;
        self.ctx.note(|| format!("{me} frees {client}'s locks: the transaction has taken none for {idle}."));
        self.ctx.headline(Rank::Turn, ("expiry", txn), || {
            format!("{me} frees {client}'s locks: idle for {idle}")
        });
    }
}
