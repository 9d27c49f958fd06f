//! Samples message latencies from distributions, with identical results on every target.
//!
//! Logarithm, exponential and root come from pure-Rust `libm`, and every sample is rounded to nanoseconds at once. The
//! normal variate is Marsaglia's polar method over these, and not `rand_distr`'s ziggurat: its tables are 4 kB that do
//! not compress, in a part of the page that every reader loads. Tests check the samples against `statrs`.

use std::fmt;

use rand_xoshiro::rand_core::Rng;

use crate::chance::{Chance, Draw, below};
use crate::ids::MsgId;
use crate::scenario::Latency;
use crate::{NodeId, Ns};

/// The cap on samples from heavy-tailed distributions: one hour, in ns.
const MAX_SAMPLE_NS: f64 = 3_600e9;
/// The 0.99 quantile of the standard normal distribution.
const NORMAL_P99: f64 = 2.326_347_874_040_841;

impl Latency {
    /// The latency that a run with this `chance` draws for the n-th message of a link.
    pub fn of_message(&self, chance: Chance, from: NodeId, to: NodeId, n: u32) -> Ns {
        self.sample(chance.latency(MsgId::new(from, n), to, n))
    }

    /// Draws a latency of at least 1 ns, so that every effect comes strictly after its cause.
    pub(crate) fn sample(&self, mut draw: Draw) -> Ns {
        let ns = match self {
            Latency::Constant(span) => span.0,
            Latency::Uniform { min, max } => min.0 + below(&mut draw, max.since(*min).0.saturating_add(1)),
            Latency::Exponential { min, mean } => {
                // Inversion: −ln(u)·scale.
                min.0.saturating_add((-libm::log(draw_uniform(&mut draw)) * mean.since(*min).0 as f64) as u64)
            }
            Latency::LogNormal { median, p99 } => {
                let sigma = libm::log(p99.0 as f64 / median.0 as f64) / NORMAL_P99;
                (median.0 as f64 * libm::exp(sigma * normal(&mut draw))).min(MAX_SAMPLE_NS) as u64
            }
            Latency::Pareto { min, shape } => {
                // Inversion: min·u^(−1/α).
                let exponent = -libm::log(draw_uniform(&mut draw)) * 1_000.0 / f64::from(*shape);
                (min.0 as f64 * libm::exp(exponent)).min(MAX_SAMPLE_NS) as u64
            }
            Latency::Empirical(measured) => {
                let index = below(&mut draw, measured.len() as u64) as usize;
                measured.get(index).map_or(0, |span| span.0)
            }
        };
        Ns(ns.max(1))
    }

    /// A typical latency: about the median, but the minimum for Pareto and the middle list item for empirical data.
    pub fn usual(&self) -> Ns {
        match self {
            Latency::Constant(span) => *span,
            Latency::Uniform { min, max } => Ns(min.0 / 2 + max.0 / 2),
            Latency::Exponential { min, mean } => Ns(min.0 + mean.since(*min).0 / 10 * 7),
            Latency::LogNormal { median, .. } => *median,
            Latency::Pareto { min, .. } => *min,
            Latency::Empirical(measured) => measured.get(measured.len() / 2).copied().unwrap_or_default(),
        }
    }
}

impl fmt::Display for Latency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Latency::Constant(span) => write!(f, "{span}"),
            Latency::Uniform { min, max } => write!(f, "{min} to {max}"),
            Latency::Exponential { min, mean } => write!(f, "{min} or more, {mean} on average"),
            Latency::LogNormal { median, p99 } => {
                write!(f, "half the time up to {median}, in 1 % over {p99}")
            }
            Latency::Pareto { min, .. } => write!(f, "{min} or more, sometimes far more"),
            Latency::Empirical(measured) => write!(f, "one of {} measured times", measured.len()),
        }
    }
}

/// Draws uniformly from `(0, 1]`.
fn draw_uniform(draw: &mut Draw) -> f64 {
    ((draw.next_u64() >> 11) + 1) as f64 / (1u64 << 53) as f64
}

/// From the standard normal distribution (Marsaglia and Bray, *A Convenient Method for Generating Normal Variables*, 1964).
fn normal(draw: &mut Draw) -> f64 {
    loop {
        let (x, y) = (2.0 * draw_uniform(draw) - 1.0, 2.0 * draw_uniform(draw) - 1.0);
        let square = x * x + y * y;
        if square > 0.0 && square < 1.0 {
            return x * libm::sqrt(-2.0 * libm::log(square) / square);
        }
    }
}
