//! The interpreter of the transaction [`language`](super::language), shared by all stores.

use lightcone_sim::{Ctx, Ns, Protocol};

use super::items::{Items, Key, Seen, Value};
use super::language::{Amount, Op, Step};
use crate::txn::outcome::{AbortReason, ActionResult, Request, Ret, TxnOutcome};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Progress {
    /// The number of steps started.
    steps: usize,
    /// The last value that the transaction read or wrote for each item.
    pub known: Seen,
    did: Vec<ActionResult>,
    /// The reason, if the transaction aborts itself.
    gives_up: Option<AbortReason>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    Ask(Request),
    Wait(Ns),
}

impl Progress {
    /// Advances to the next request or wait. After the last step, returns a commit request.
    pub fn next<P: Protocol>(&mut self, op: &Op, ctx: &mut Ctx<'_, P>) -> Next {
        while let Some(step) = op.steps.get(self.steps) {
            self.steps += 1;
            return Next::Ask(match step {
                Step::Read(how, items) => Request::Read(*how, items.clone()),
                Step::Write(key, Amount::To(to)) => Request::Write(key.clone(), *to),
                Step::Write(key, Amount::By(by)) => {
                    let seen = self.known.get(key).map_or(0, Value::number);
                    Request::Write(key.clone(), seen.saturating_add(*by))
                }
                Step::Append(key, element) => Request::Append(key.clone(), *element),
                Step::If(constraint) if constraint.holds(self.known.iter()) => {
                    ctx.note(|| format!("By what the transaction has read, {constraint} holds. It goes on."));
                    continue;
                }
                Step::If(constraint) => {
                    ctx.note(|| {
                        format!("By what the transaction has read, {constraint} does not hold. It aborts.")
                    });
                    self.gives_up = Some(AbortReason::Unless(constraint.to_string()));
                    Request::Abort
                }
                Step::Commit => Request::Commit,
                Step::Wait(span) => return Next::Wait(*span),
                Step::Abort => {
                    self.gives_up = Some(AbortReason::Wanted);
                    Request::Abort
                }
            });
        }
        Next::Ask(Request::Commit)
    }

    pub fn steps_left<'a>(&self, op: &'a Op) -> impl Iterator<Item = &'a Step> {
        op.steps.iter().skip(self.steps)
    }

    pub fn is_over(&self, op: &Op) -> bool {
        self.steps >= op.steps.len()
    }

    /// The next single key that the transaction accesses; `None` if a wait, a commit or the end comes first.
    pub fn next_key<'a>(&self, op: &'a Op) -> Option<&'a Key> {
        let steps = op.steps.iter().skip(self.steps);
        let mut steps = steps.take_while(|step| !matches!(step, Step::Wait(_) | Step::Commit));
        steps.find_map(|step| match step {
            Step::Read(_, Items::One(key)) | Step::Write(key, _) | Step::Append(key, _) => Some(key),
            _ => None,
        })
    }

    /// Whether no explicit `commit` step remains.
    pub fn is_in_last(&self, op: &Op) -> bool {
        !op.steps.iter().skip(self.steps).any(|step| *step == Step::Commit)
    }

    /// Records a request that the store has executed, with the items that it read.
    pub fn record(&mut self, request: Request, seen: &Seen) {
        match request {
            Request::Read(_, items) => self.sees(items, seen),
            Request::Write(key, value) => {
                self.known.insert(key.clone(), Value::Number(value));
                self.did.push(ActionResult::Write(key, value));
            }
            Request::Append(key, element) => self.did.push(ActionResult::Append(key, element)),
            Request::Commit | Request::Abort => {}
        }
    }

    fn sees(&mut self, items: Items, seen: &Seen) {
        let before = self.known.iter().filter(|(key, _)| !items.has(key));
        self.known = before.chain(seen).map(|(key, value)| (key.clone(), value.clone())).collect();
        self.did.push(ActionResult::Read(items, seen.clone()));
    }

    pub fn end(self, outcome: &TxnOutcome) -> Ret {
        match outcome {
            TxnOutcome::Committed => Ret::Committed(self.did),
            TxnOutcome::Aborted(why) => Ret::Aborted(self.gives_up.unwrap_or_else(|| why.clone())),
        }
    }
}
