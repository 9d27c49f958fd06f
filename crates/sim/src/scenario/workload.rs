//! Generates the workload: chooses each client's operations and their times.

use std::fmt::Write;

use crate::chance::{Chance, Draw, below};
use crate::scenario::plan::Plan;
use crate::scenario::{Latency, Workload, WorkloadMode};
use crate::{NodeId, Ns};

/// Identifiers of a call's independent random draws: `OPERATION_DRAW` picks the operation, `TIME_DRAW` its time, and `FIRST_KEY_DRAW` and above
/// its keys.
const OPERATION_DRAW: u32 = 0;
const TIME_DRAW: u32 = 1;
const FIRST_KEY_DRAW: u32 = 2;

impl Workload {
    pub(crate) fn is_closed(&self) -> bool {
        self.mode == WorkloadMode::Closed
    }

    /// The time of a client's first call. Except with Poisson arrivals, clients start evenly spread over one period.
    pub(crate) fn first_call(&self, chance: Chance, plan: &Plan, client: NodeId) -> Ns {
        if let WorkloadMode::Poisson(_) = self.mode {
            return self.next_call(chance, plan, client, 1, self.start);
        }
        let spread = u128::from(self.every.0) * u128::from(client.number()) / u128::from(self.clients.max(1));
        self.start + Ns(spread as u64)
    }

    /// The time of a client's n-th call, after a pause that starts at `now`.
    pub(crate) fn next_call(&self, chance: Chance, plan: &Plan, client: NodeId, n: u32, now: Ns) -> Ns {
        let pause = match self.mode {
            WorkloadMode::Closed | WorkloadMode::Open => self.every,
            WorkloadMode::Poisson(rate) => {
                let mean = Ns(Ns::s(u64::from(self.clients)).0 / u64::from(rate.max(1)));
                Latency::Exponential { min: Ns::ZERO, mean }.sample(chance.workload(client, n, TIME_DRAW))
            }
        };
        plan.paces.get(&client).map_or(now + pause, |pace| pace.end_of(now, pause))
    }

    pub(crate) fn has_more(&self, calls: u32) -> bool {
        !self.ops.is_empty() && calls < self.count.unwrap_or(u32::MAX)
    }

    /// The index in `ops` of the client's n-th operation, drawn by weight.
    pub(crate) fn which(&self, chance: Chance, client: NodeId, n: u32) -> Option<usize> {
        let total: u64 = self.ops.iter().map(|op| u64::from(op.weight)).sum();
        let mut left = below(&mut chance.workload(client, n, OPERATION_DRAW), total);
        self.ops.iter().position(|op| match left.checked_sub(u64::from(op.weight)) {
            Some(rest) => {
                left = rest;
                false
            }
            None => true,
        })
    }

    pub(crate) fn choose(&self, chance: Chance, client: NodeId, n: u32) -> Option<String> {
        Some(fill(&self.ops[self.which(chance, client, n)?].op, chance, client, n))
    }
}

/// Fills in a template's placeholders: the operation count, the client's number and random keys.
pub fn fill(template: &str, chance: Chance, client: NodeId, n: u32) -> String {
    let mut parts = template.split('{');
    let mut text = String::with_capacity(template.len() + 8);
    text.extend(parts.next());
    for (part, question) in parts.zip(FIRST_KEY_DRAW..) {
        let filled = part.split_once('}').and_then(|(name, rest)| match name {
            "n" => Some((u64::from(n), rest)),
            "c" => Some((u64::from(client.number()) + 1, rest)),
            _ => Some((key(name, chance.workload(client, n, question))?, rest)),
        });
        // Writing to a string cannot fail.
        let _ = match filled {
            Some((number, rest)) => write!(text, "{number}{rest}"),
            None => write!(text, "{{{part}"),
        };
    }
    text
}

/// A key from 1 to N, for `uniform:N`, `zipf:N` or `hot:N:PERCENT`.
fn key(name: &str, mut draw: Draw) -> Option<u64> {
    let mut parts = name.split(':');
    let kind = parts.next()?;
    let count = u64::from(parts.next()?.parse::<u32>().ok().filter(|&count| count > 0)?);
    match (kind, parts.next()) {
        ("uniform", None) => Some(1 + below(&mut draw, count)),
        ("zipf", None) => Some(zipf(&mut draw, count)),
        ("hot", Some(percent)) => {
            let is_hot = below(&mut draw, 100) < percent.parse().ok()? || count == 1;
            Some(if is_hot { 1 } else { 2 + below(&mut draw, count - 1) })
        }
        _ => None,
    }
}

/// Draws key k with probability proportional to 1/k, by rejection sampling in integers. With p the largest power of two
/// up to k, proposes k in proportion to 1/p and accepts it with probability p/k.
fn zipf(draw: &mut Draw, count: u64) -> u64 {
    loop {
        let power = 1 << below(draw, u64::from(count.ilog2()) + 1);
        let key = power + below(draw, power);
        if key <= count && below(draw, key) < power {
            return key;
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Change {
    pub from: Ns,
    pub over: Ns,
    pub until: Ns,
    pub percent: u32,
}

/// A client's call rate as a step function: (start time, rate in thousandths of a percent). Before the first step it is
/// 100 %.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pace(Vec<(Ns, u64)>);

impl Pace {
    const USUAL: u64 = 100_000;
    /// The number of steps that approximate a ramp.
    const STEPS: u64 = 100;

    fn at(&self, time: Ns) -> u64 {
        self.0[..self.0.partition_point(|&(from, _)| from <= time)].last().map_or(Pace::USUAL, |step| step.1)
    }

    /// Applies a change of pace, which overrides earlier changes while it lasts. Changes must be applied in order of
    /// time.
    pub fn change(&mut self, Change { from, over, until, percent }: Change) {
        let (first, last, after) = (self.at(from), u64::from(percent) * 1_000, self.at(until));
        // Give each step the rate at its midpoint, so that the staircase makes as many calls as a linear ramp would.
        let ramp = (0..Pace::STEPS).map(|step| {
            let (done, whole) = (2 * step + 1, 2 * Pace::STEPS);
            (from + Ns(over.0 / Pace::STEPS * step), (first * (whole - done) + last * done) / whole)
        });
        let ramp = ramp.filter(|_| over.0 >= Pace::STEPS).chain([(from + over, last)]);
        let steps = ramp.filter(|&(at, _)| at < until).chain([(until, after)]);
        let place = |time| self.0.partition_point(|&(at, _)| at < time);
        self.0.splice(place(from)..place(until), steps);
    }

    /// The end time of a pause that begins at `now` and would last `pause` at a pace of 100 %.
    fn end_of(&self, mut now: Ns, pause: Ns) -> Ns {
        let mut left = u128::from(pause.0.max(1)) * u128::from(Pace::USUAL);
        let mut pace = self.at(now);
        let later = &self.0[self.0.partition_point(|&(from, _)| from <= now)..];
        for &(next, next_pace) in later.iter().chain(&[(Ns::NEVER, 0)]) {
            let passes = u128::from(next.since(now).0) * u128::from(pace);
            if passes >= left {
                return now + Ns(left.div_ceil(u128::from(pace)) as u64);
            }
            (left, now, pace) = (left - passes, next, next_pace);
        }
        Ns::NEVER
    }
}
