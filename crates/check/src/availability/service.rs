//! Quality of service as clients see it: yield, harvest, uptime and Apdex.

use std::ops::Range;

use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::{Ns, Session};

use crate::runs::RunHistory;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The operation was executed. This includes a `cas` that found another value.
    Done,
    Refused,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Call {
    /// An index into the operations of the run's history.
    pub operation: u32,
    /// The true time at which the operation was submitted to the client. Waiting time counts from here.
    pub at: Ns,
    /// `None` if there was no response, or the outcome is unknown.
    pub answer: Option<Answer>,
    /// The time until the response, or until the end of the run if there was none.
    pub waited: Ns,
    /// The fraction of the data that the response covers, or 0 if there is no result.
    pub harvest: f64,
}

impl Call {
    fn is_answered(&self, within: Ns) -> bool {
        self.answer == Some(Answer::Done) && self.waited <= within
    }

    /// Whether the call got a response or timed out after `within`. False if the run ended too early to tell.
    fn is_over(&self, within: Ns) -> bool {
        self.answer.is_some() || self.waited >= within
    }
}

/// Returns the calls submitted in `window` (true time), in the order in which they began.
pub fn calls(session: &dyn Session, run: &RunHistory, window: Range<Ns>) -> Vec<Call> {
    let time = |index: u32| run.history.times.get(index as usize).copied().flatten().map(Ns);
    let mut calls = Vec::new();
    for ((operation, &id), index) in run.history.operations.iter().zip(&run.ids).zip(0..) {
        let at = run.asked[index as usize];
        if !window.contains(&at) {
            continue;
        }

        let typed = operation.ended.and_then(|_| session.typed_call(id)?.answer);
        let (answer, harvest) = match typed.map(|answer| (answer.status, answer.harvest)) {
            Some((CallStatus::Ok | CallStatus::Failed, harvest)) => (Some(Answer::Done), harvest),
            Some((CallStatus::Refused | CallStatus::Aborted, _)) => (Some(Answer::Refused), 0.0),
            Some((CallStatus::Unknown, _)) | None => (None, 0.0),
        };
        let end = operation.ended.and_then(time).unwrap_or(session.trace().reached());
        calls.push(Call { operation: index, at, answer, waited: end.since(at), harvest });
    }
    calls
}

fn mean(values: impl Iterator<Item = f64>) -> Option<f64> {
    let (sum, count) = values.fold((0.0, 0_u32), |(sum, count), value| (sum + value, count + 1));
    (count > 0).then(|| sum / f64::from(count))
}

/// Yield: the share of calls that were answered in time (Fox and Brewer, *Harvest, Yield, and Scalable Tolerant
/// Systems*, 1999, §2). Returns `None` if no call got a response or timed out.
pub fn answered(calls: &[Call], patience: Ns) -> Option<f64> {
    let over = calls.iter().filter(|call| call.is_over(patience));
    mean(over.map(|call| f64::from(u8::from(call.is_answered(patience)))))
}

/// Harvest: the mean fraction of the data in timely responses (Fox and Brewer 1999, §2). Returns `None` if there are
/// none.
pub fn harvest(calls: &[Call], patience: Ns) -> Option<f64> {
    mean(calls.iter().filter(|call| call.is_answered(patience)).map(|call| call.harvest))
}

/// Apdex: the mean score of the calls (*Apdex Technical Specification*, version 1.1, 2007, §4). A call scores 1 if
/// answered within `target`, 0.5 within four times `target`, and 0 if it was slower or failed. Returns `None` if no
/// call can be scored.
pub fn apdex(calls: &[Call], target: Ns) -> Option<f64> {
    let most = Ns(target.0.saturating_mul(4));
    let points = |call: &Call| match call {
        call if call.is_answered(target) => 1.0,
        call if call.is_answered(most) => 0.5,
        _ => 0.0,
    };
    mean(calls.iter().filter(|call| call.is_over(most)).map(points))
}

/// Uptime: the fraction of intervals of length `span` whose yield is at least `enough`. Intervals without calls do not
/// count. The result depends on the choice of `span`.
pub fn uptime(calls: &[Call], span: Ns, patience: Ns, enough: f64) -> Option<f64> {
    let spans = calls.chunk_by(|one, next| one.at.0 / span.0.max(1) == next.at.0 / span.0.max(1));
    let yields = spans.filter_map(|calls| answered(calls, patience));
    mean(yields.map(|share| f64::from(u8::from(share >= enough))))
}
