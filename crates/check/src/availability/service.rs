//! How good a service was to its clients: yield and harvest, uptime, Apdex.

use std::ops::Range;

use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use serde_json::Value;

use crate::history::OpStatus;
use crate::runs::RunHistory;

/// The response that a client received.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It is done. This includes a `cas` that found another value.
    Done,
    /// No.
    Refused,
}

/// An operation as its client saw it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Call {
    /// Which, as a place in the run's history.
    pub operation: u32,
    /// When its client was asked for it, in true time: people wait from then on.
    pub at: Ns,
    /// The client's response; `None` if there was none or the outcome is unknown.
    pub answer: Option<Answer>,
    /// How long it waited for that, or has waited in vain up to the end of the run.
    pub waited: Ns,
    /// The share of the data that is in the answer, from 0 to 1: of `3/4: …` it is three quarters, and 1 where nothing is said.
    pub harvest: f64,
}

impl Call {
    fn is_answered(&self, within: Ns) -> bool {
        self.answer == Some(Answer::Done) && self.waited <= within
    }

    /// Whether it is known what came of it within a time: the run may have ended sooner.
    fn is_over(&self, within: Ns) -> bool {
        self.answer.is_some() || self.waited >= within
    }
}

/// What clients were asked for in a window of true time, in the order in which it began.
pub fn calls(session: &dyn Session, run: &RunHistory, window: Range<Ns>) -> Vec<Call> {
    let time = |place: u32| run.history.times.get(place as usize).copied().flatten().map(Ns);
    let mut calls = Vec::new();
    for ((operation, &id), place) in run.history.operations.iter().zip(&run.ids).zip(0..) {
        let at = run.asked[place as usize];
        if !window.contains(&at) {
            continue;
        }
        let answer = match operation.outcome {
            OpStatus::Ok => Some(Answer::Done),
            OpStatus::Fail => {
                let is_result =
                    session.op(id).and_then(|(_, ret)| ret).is_some_and(|ret| ret.starts_with("failed"));
                Some(if is_result { Answer::Done } else { Answer::Refused })
            }
            OpStatus::Unknown => None,
        };
        let end = operation.ended.and_then(time).unwrap_or(session.trace().reached());
        let harvest = if answer == Some(Answer::Done) { share(&operation.told) } else { 0.0 };
        calls.push(Call { operation: place, at, answer, waited: end.since(at), harvest });
    }
    calls
}

/// The share that an answer such as `3/4: 5 found` says it has.
fn share(result: &Value) -> f64 {
    let fraction = || {
        let (part, all) = result.as_str()?.split_once(": ")?.0.split_once('/')?;
        let (part, all) = (part.parse::<u32>().ok()?, all.parse::<u32>().ok()?);
        (part <= all && all > 0).then(|| f64::from(part) / f64::from(all))
    };
    fraction().unwrap_or(1.0)
}

fn mean(values: impl Iterator<Item = f64>) -> Option<f64> {
    let (sum, count) = values.fold((0.0, 0_u32), |(sum, count), value| (sum + value, count + 1));
    (count > 0).then(|| sum / f64::from(count))
}

/// Yield: the share of calls that were answered in time (Fox and Brewer, *Harvest, Yield, and Scalable Tolerant Systems*, 1999,
/// §2). `None` here and below: there is nothing to go by.
pub fn answered(calls: &[Call], patience: Ns) -> Option<f64> {
    let over = calls.iter().filter(|call| call.is_over(patience));
    mean(over.map(|call| f64::from(u8::from(call.is_answered(patience)))))
}

/// Harvest: the share of the data that answers in time had in the mean (the same).
pub fn harvest(calls: &[Call], patience: Ns) -> Option<f64> {
    mean(calls.iter().filter(|call| call.is_answered(patience)).map(|call| call.harvest))
}

/// Apdex: the share of calls that satisfied, answered within the target, and half of those that were tolerable, answered within
/// four times that (*Apdex Technical Specification*, version 1.1, 2007, §4). What went wrong frustrates, however quickly.
pub fn apdex(calls: &[Call], target: Ns) -> Option<f64> {
    let most = Ns(target.0.saturating_mul(4));
    let points = |call: &Call| match call {
        call if call.is_answered(target) => 1.0,
        call if call.is_answered(most) => 0.5,
        _ => 0.0,
    };
    mean(calls.iter().filter(|call| call.is_over(most)).map(points))
}

/// Uptime: the share of equal spans, of those in which anybody called, in which at least this share of calls was answered in time.
/// The same calls give another figure for spans of another length.
pub fn uptime(calls: &[Call], span: Ns, patience: Ns, enough: f64) -> Option<f64> {
    let spans = calls.chunk_by(|one, next| one.at.0 / span.0.max(1) == next.at.0 / span.0.max(1));
    let yields = spans.filter_map(|calls| answered(calls, patience));
    mean(yields.map(|share| f64::from(u8::from(share >= enough))))
}
