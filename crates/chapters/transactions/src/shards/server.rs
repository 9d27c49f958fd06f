//! A shard: executes its piece of a transaction.

use std::fmt;

use lightcone_kit::tree::TreeMap;
use lightcone_kit::txn::items::{Items, Key, Value};
use lightcone_kit::txn::language::{Op, Step};
use lightcone_kit::txn::outcome::Request;
use lightcone_kit::txn::progress::{Next, Progress};
use lightcone_sim::protocol::Ctx;

use super::{Shards, Variant};
use crate::groups::machine::{self, Serves};

/// What a client asks a shard for: to run a transaction from here on, as far as it is about this shard's items.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Piece {
    /// The whole transaction.
    pub op: Op,
    /// How far it is.
    pub progress: Progress,
}

impl fmt::Display for Piece {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.op.fmt(f)
    }
}

/// What the shard answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// It has done its part. So far is the transaction.
    Done(Progress),
    /// A condition was not met, and this shard has changed nothing. What others have done stays.
    GaveUp(Progress),
    /// The client has lost count: it has had later transactions.
    Late,
}

/// A server's memory: its items, and who has asked for what.
pub type Server = machine::Server<TreeMap<Key, Value>, Answer>;

impl Serves<Piece, Answer> for Shards {
    type Items = TreeMap<Key, Value>;

    /// Runs the steps that come next, as far as they are about this shard's items. All of them happen, or none.
    fn run(&self, items: &mut TreeMap<Key, Value>, piece: &Piece, ctx: &mut Ctx<'_, Shards>) -> Answer {
        let (mut progress, mut now) = (piece.progress.clone(), items.clone());
        let group = self.groups.of(ctx.me());
        while progress.next_key(&piece.op).is_some_and(|key| self.shard(key) == group) {
            let Next::Ask(request) = progress.next(&piece.op, ctx) else { break };
            if request == Request::Abort {
                return Answer::GaveUp(progress);
            }
            let seen = request.perform(&mut now);
            progress.record(request, &seen);
        }
        *items = now;
        Answer::Done(progress)
    }

    fn may_write(&self, piece: &Piece) -> bool {
        let group = piece.progress.next_key(&piece.op).map(|key| self.shard(key));
        for step in piece.progress.steps_left(&piece.op) {
            match step {
                Step::Read(_, Items::One(key)) if Some(self.shard(key)) != group => break,
                Step::Write(key, _) | Step::Append(key, _) => return Some(self.shard(key)) == group,
                Step::Wait(_) | Step::Commit => break,
                Step::Read(..) | Step::If(_) | Step::Abort => {}
            }
        }
        false
    }

    fn late(&self) -> Option<Answer> {
        Some(Answer::Late)
    }

    fn runs_once(&self) -> bool {
        self.params.variant != Variant::RunTwice
    }

    fn trusts_itself(&self) -> bool {
        self.params.variant == Variant::ReadAtOnce
    }
}

impl Shards {
    /// On which shard an item is.
    pub(super) fn shard(&self, key: &Key) -> u16 {
        key.shard(self.groups.count())
    }
}
