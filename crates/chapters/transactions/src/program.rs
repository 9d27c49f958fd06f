//! Runs the steps of a transaction that keeps its writes back until it commits.
//!
//! The program says what it needs next, and the protocol around it gets that. So this part knows no messages.

use lightcone_kit::txn::items::{Items, Key, Seen, Value};
use lightcone_kit::txn::language::{Op, ReadMode};
use lightcone_kit::txn::outcome::{Request, Ret, TxnOutcome};
use lightcone_kit::txn::progress::{self, Progress};
use lightcone_sim::protocol::{Ctx, Protocol};
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;

/// A transaction that runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Program {
    progress: Progress,
    /// A step that waits for what it must read.
    open: Option<Request>,
    /// What it writes when it commits. `None`: the item stays absent, and only counts as written.
    pub writes: Map<Key, Option<Value>>,
}

/// What a transaction needs next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// To read this. The answer goes to [`Program::answer`].
    Read(Items),
    /// To wait for so long.
    Wait(Ns),
    /// To commit.
    Commit,
    /// To end without any effect. Its client is told why, whatever reason [`Program::end`] gets.
    GiveUp,
}

impl Program {
    /// Whether all steps are done. After a `commit` in the middle there are more.
    pub fn is_over(&self, op: &Op) -> bool {
        self.progress.is_over(op)
    }

    /// The result for its client when it ends.
    pub fn end(self, outcome: &TxnOutcome) -> Ret {
        self.progress.end(outcome)
    }

    /// What was read: the committed values, without this transaction's own writes.
    pub fn answer(&mut self, seen: Seen) {
        if let Some(request) = self.open.take() {
            self.take(request, seen);
        }
    }

    /// Runs until it needs something.
    pub fn next<P: Protocol>(&mut self, op: &Op, ctx: &mut Ctx<'_, P>) -> Next {
        loop {
            let request = match self.progress.next(op, ctx) {
                progress::Next::Wait(span) => return Next::Wait(span),
                progress::Next::Ask(Request::Commit) => return Next::Commit,
                progress::Next::Ask(Request::Abort) => return Next::GiveUp,
                progress::Next::Ask(request) => request,
            };
            let needs = match &request {
                Request::Read(_, items) => Some(items.clone()),
                Request::Append(key, _) => Some(Items::One(key.clone())),
                _ => None,
            };
            // Nobody else can change what it has written itself.
            let is_own = |items: &Items| matches!(items, Items::One(key) if self.writes.contains_key(key));
            if let Some(items) = needs.filter(|items| !is_own(items)) {
                self.open = Some(request);
                return Next::Read(items);
            }
            self.take(request, Seen::default());
        }
    }

    /// Does a step, given what is committed of the items that it reads.
    fn take(&mut self, request: Request, committed: Seen) {
        let mut seen = committed;
        match &request {
            Request::Read(how, items) => {
                let own = self.writes.iter().filter(|(key, _)| items.has(key));
                seen.extend(own.filter_map(|(key, value)| Some((key.clone(), value.clone()?))));
                if let (ReadMode::ForUpdate, Items::One(key)) = (how, items) {
                    self.writes.get_or_insert(key.clone(), seen.get(key).cloned());
                }
            }
            Request::Write(key, value) => {
                self.writes.insert(key.clone(), Some(Value::Number(*value)));
            }
            Request::Append(key, element) => {
                let own = self.writes.get(key).cloned().flatten();
                let before = own.or_else(|| seen.get(key).cloned()).unwrap_or(Value::Number(0));
                self.writes.insert(key.clone(), Some(before.with(*element)));
            }
            Request::Commit | Request::Abort => {}
        }
        self.progress.record(request, &seen);
    }
}
