//! Runs the steps of a transaction, buffering its writes until commit.
//!
//! This module sends no messages. `Program::next` returns the next action, and the calling protocol performs it.

use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::language::{Op, ReadMode};
use lightcone_building_blocks::txn::outcome::{Request, Ret, TxnOutcome};
use lightcone_building_blocks::txn::progress::{self, Progress};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Ns, Protocol};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Program {
    progress: Progress,
    /// The step that is waiting for the result of a read.
    open: Option<Request>,
    /// The buffered writes. With `None`, the item stays absent but counts as written.
    pub writes: Map<Key, Option<Value>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Read these items, and pass the values to [`Program::answer`].
    Read(Items),
    Wait(Ns),
    Commit,
    /// The program aborts itself. `Program::end` then reports the program's reason, and ignores the reason passed to
    /// it.
    GiveUp,
}

impl Program {
    /// Whether all steps are done. More steps can follow an explicit `commit`.
    pub fn is_over(&self, op: &Op) -> bool {
        self.progress.is_over(op)
    }

    pub fn end(self, outcome: &TxnOutcome) -> Ret {
        self.progress.end(outcome)
    }

    /// Completes the pending read. `seen` holds the committed values, without this transaction's own writes.
    pub fn answer(&mut self, seen: Seen) {
        if let Some(request) = self.open.take() {
            self.take(request, seen);
        }
    }

    /// Runs steps until one needs an action from the protocol.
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
            // A key that this transaction has written is read from the write buffer.
            let is_own = |items: &Items| matches!(items, Items::One(key) if self.writes.contains_key(key));
            if let Some(items) = needs.filter(|items| !is_own(items)) {
                self.open = Some(request);
                return Next::Read(items);
            }
            self.take(request, Seen::default());
        }
    }

    /// Executes a step, given the committed values of the items that it reads.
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
