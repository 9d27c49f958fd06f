//! Checks a million samples of each latency distribution: they must be bit-identical natively and in a browser, and
//! match theory.
//!
//! Tolerances are five standard errors, plus 1 ns for rounding. The mean of n samples has the standard error σ/√n. The
//! fraction of samples below the p-quantile has the standard error ε = √(p(1−p)/n), so for any distribution the
//! sample's p-quantile must lie between the true quantiles at p − 5ε and p + 5ε.

use std::hash::Hasher;

use lightcone_protocols::find;
use lightcone_sim::chance::Chance;
use lightcone_sim::hash::PortableHasher;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{NodeId, Ns};
use lightcone_tests::run::run;
use statrs::distribution::{ContinuousCDF, Exp, LogNormal, Pareto, Uniform};
use statrs::statistics::Distribution;
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::wasm_bindgen_test as test;

const DRAWS: u32 = 1_000_000;
const SIGMAS: f64 = 5.0;

/// A distribution with its theoretical statistics, in ns.
struct Model {
    latency: Latency,
    mean: f64,
    deviation: f64,
    quantile: Box<dyn Fn(f64) -> f64>,
    /// The first 8 bytes of SHA-256 over all draws.
    hash: &'static str,
}

fn model(
    latency: Latency,
    min: f64,
    theory: impl Distribution<f64> + ContinuousCDF<f64, f64> + 'static,
    hash: &'static str,
) -> Model {
    Model {
        latency,
        mean: min + theory.mean().expect("it has a mean"),
        deviation: theory.std_dev().unwrap_or(f64::INFINITY),
        quantile: Box::new(move |p| min + theory.inverse_cdf(p)),
        hash,
    }
}

/// Models a uniform choice among `values`.
fn measured(latency: Latency, mut values: Vec<Ns>, hash: &'static str) -> Model {
    values.sort();
    let values: Vec<f64> = values.iter().map(|ns| ns.0 as f64).collect();
    let count = values.len() as f64;
    let mean = values.iter().sum::<f64>() / count;
    let variance = values.iter().map(|value| (value - mean) * (value - mean)).sum::<f64>() / count;
    let quantile = move |p: f64| values[(p * count).ceil().max(1.0) as usize - 1];
    Model { latency, mean, deviation: variance.sqrt(), quantile: Box::new(quantile), hash }
}

fn models() -> Vec<Model> {
    let ms = |ms: u64| Ns::ms(ms);
    let ns = |ms: f64| ms * 1e6;
    let values: Vec<Ns> = [12, 14, 14, 15, 21, 22, 30, 31, 80, 400].map(ms).to_vec();
    let sigma = (200.0_f64 / 40.0).ln() / 2.326_347_874_040_841;
    let pareto = |shape: f64| Pareto::new(ns(20.0), shape).expect("a distribution");
    vec![
        measured(Latency::Constant(ms(7)), vec![ms(7)], "dc46f312f9a36d0f"),
        model(
            Latency::Uniform { min: ms(10), max: ms(30) },
            0.0,
            Uniform::new(ns(10.0), ns(30.0)).expect("a distribution"),
            "0534d801f264ab17",
        ),
        model(
            Latency::Exponential { min: ms(3), mean: ms(20) },
            ns(3.0),
            Exp::new(1.0 / ns(17.0)).expect("a distribution"),
            "49cf5d824129c052",
        ),
        model(
            Latency::LogNormal { median: ms(40), p99: ms(200) },
            0.0,
            LogNormal::new(ns(40.0).ln(), sigma).expect("a distribution"),
            "696b11770b1bc59d",
        ),
        model(Latency::Pareto { min: ms(20), shape: 4_000 }, 0.0, pareto(4.0), "b28e58b3fa1d2c30"),
        // The variance is infinite, so only the quantiles can be checked, not the mean.
        model(Latency::Pareto { min: ms(20), shape: 1_500 }, 0.0, pareto(1.5), "a57bc37bf8c0dee6"),
        measured(Latency::Empirical(values.clone()), values, "ddf2978b89ab648f"),
    ]
}

fn draws(latency: &Latency) -> Vec<u64> {
    let (chance, a, b) = (Chance::new(1), NodeId::server(0), NodeId::server(1));
    (1..=DRAWS).map(|n| latency.of_message(chance, a, b, n).0).collect()
}

fn hash(draws: &[u64]) -> String {
    let mut hasher = PortableHasher::default();
    draws.iter().for_each(|&draw| hasher.write_u64(draw));
    hasher.finish_all()[..8].iter().map(|byte| format!("{byte:02x}")).collect()
}

#[test]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn slow_a_million_draws_are_the_same_bits_and_what_the_distribution_promises() {
    let mut wrong = Vec::new();
    for Model { latency, mean, deviation, quantile, hash: golden } in models() {
        let mut draws = draws(&latency);
        let is = hash(&draws);
        if is != golden {
            wrong.push(format!("{latency:?}: the draws are {is}"));
        }
        draws.sort_unstable();
        let count = f64::from(DRAWS);
        let average = draws.iter().map(|&draw| draw as f64).sum::<f64>() / count;
        let off = SIGMAS * deviation / count.sqrt() + 1.0;
        if (average - mean).abs() > off {
            wrong.push(format!("{latency:?}: the mean is {average}, not {mean} ± {off}"));
        }
        for p in [0.1, 0.5, 0.9, 0.99] {
            let off = SIGMAS * (p * (1.0 - p) / count).sqrt();
            let (least, most) = (quantile(p - off) - 1.0, quantile(p + off) + 1.0);
            let is = draws[(p * count).ceil() as usize - 1] as f64;
            if is < least || is > most {
                wrong.push(format!("{latency:?}: the {p} quantile is {is}, not from {least} to {most}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_distribution_that_is_slightly_off_is_seen() {
    let theory = Exp::new(1.0 / 17.0e6).expect("a distribution");
    let mut draws = draws(&Latency::Exponential { min: Ns::ms(3), mean: Ns::us(20_170) });
    draws.sort_unstable();
    let off = SIGMAS * (0.25 / f64::from(DRAWS)).sqrt();
    assert!(draws[draws.len() / 2 - 1] as f64 > 3e6 + theory.inverse_cdf(0.5 + off));
}

#[test]
fn a_run_draws_the_same() {
    let scenario = (find("ping").expect("ping is registered").scenario)(None);
    let run = run(&scenario);
    let (a, c) = (NodeId::server(0), NodeId::server(2));
    let network = &scenario.network;
    let far = network.links.iter().find(|link| (link.from, link.to) == (a, c)).expect("the far link");
    let latency = far.latency.as_ref().expect("it is far");
    let chance = Chance::new(scenario.seed);
    let lane = run.trace().lane(a).expect("A is there");
    let pings: Vec<_> = lane.messages.iter().filter(|message| message.to == c).collect();
    assert!(pings.len() > 50);
    for (n, message) in (1..).zip(pings) {
        assert_eq!(message.natural.0.since(message.sent.0), latency.of_message(chance, a, c, n));
    }
}
