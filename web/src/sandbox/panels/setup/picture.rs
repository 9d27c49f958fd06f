//! Histograms of latency distributions.

use std::fmt::Write as _;

use lightcone_sim::chance::Chance;
use lightcone_sim::scenario::{Latency, Timing};
use lightcone_sim::{NodeId, Ns, Scenario};
use yew::prelude::*;

use crate::state::words;

/// The number of samples: enough to show the shape, and quick to compute.
const LATENCY_SAMPLES: u32 = 4_000;
/// (number of bars, height of the tallest)
const BARS: (usize, f64) = (48, 40.0);

#[derive(Debug, PartialEq)]
struct Spread {
    median: Ns,
    p99: Ns,
    /// The end of the axis: just past the longest sample, unless a heavy tail has to be cut off.
    end: Ns,
    counts: Vec<u32>,
}

impl Spread {
    fn of(latency: &Latency) -> Spread {
        let (from, to) = (NodeId::server(0), NodeId::server(1));
        let mut all: Vec<Ns> =
            (1..=LATENCY_SAMPLES).map(|n| latency.of_message(Chance::new(1), from, to, n)).collect();
        all.sort();
        let quantile = |percent: usize| all[all.len() * percent / 100];
        let (median, p99) = (quantile(50), quantile(99));
        let end = Ns((p99.0 + p99.0 / 4).min(all[all.len() - 1].0 + p99.0 / 20).max(1));
        let mut counts = vec![0; BARS.0];
        for span in all.iter().filter(|&&span| span < end) {
            counts[(u128::from(span.0) * BARS.0 as u128 / u128::from(end.0)) as usize] += 1;
        }
        Spread { median, p99, end, counts }
    }

    /// The x coordinate of a latency, in bars.
    fn along(&self, span: Ns) -> String {
        format!("{:.1}", span.0 as f64 / self.end.0 as f64 * BARS.0 as f64)
    }
}

pub fn picture(latency: &Latency) -> Html {
    let spread = Spread::of(latency);
    let most = f64::from(spread.counts.iter().copied().max().unwrap_or(1).max(1));
    let mut bars = String::new();
    for (index, &count) in spread.counts.iter().enumerate().filter(|(_, count)| **count > 0) {
        // A minimum height keeps rare values visible.
        let high = (f64::from(count) / most * BARS.1).max(0.8);
        let _ = write!(bars, "M{index} {:.1}v-{high:.1}h.9v{high:.1}z", BARS.1);
    }
    let (median, p99) = (format_rounded_time(spread.median), format_rounded_time(spread.p99));
    let summary = if median == p99 {
        format!("all took {median}")
    } else {
        format!("half took less than {median}, one in a hundred more than {p99}")
    };
    let line = |span: Ns| {
        let x = spread.along(span);
        html! { <line x1={x.clone()} x2={x} y1="0" y2={BARS.1.to_string()} vector-effect="non-scaling-stroke" /> }
    };
    html! {
        <figure ~style="margin: 4px 0">
            <svg class="spread" viewBox={format!("0 0 {} {}", BARS.0, BARS.1)} preserveAspectRatio="none" role="img" aria-label={format!("How long {LATENCY_SAMPLES} messages took: {summary}")}>
                <path d={bars} />{ line(spread.median) }{ line(spread.p99) }
            </svg>
            <figcaption class="small">{ format!("Of {LATENCY_SAMPLES} messages {summary}; the picture ends at {}", format_rounded_time(spread.end)) }</figcaption>
        </figure>
    }
}

/// Formats a time with three significant digits.
fn format_rounded_time(span: Ns) -> String {
    let mut step = 1;
    while span.0 / step >= 1_000 {
        step *= 10;
    }
    Ns((span.0 + step / 2) / step * step).to_string()
}

/// Renders a histogram for each per-link latency override, grouping links with the same distribution.
pub fn link_latencies(scenario: &Scenario) -> Html {
    let network = &scenario.network;
    let mut own: Vec<(&Latency, Vec<String>)> = Vec::new();
    let bounded = network.timing != Timing::Asynchronous;
    for link in network.links.iter().filter(|_| !bounded) {
        let Some(latency) = &link.latency else { continue };
        let name = [words::name(scenario, link.from), words::name(scenario, link.to)].join(" → ");
        match own.iter_mut().find(|(known, _)| *known == latency) {
            Some((_, names)) => names.push(name),
            None => own.push((latency, vec![name])),
        }
    }
    own.into_iter()
        .map(|(latency, names)| {
            let names = names.join(", ");
            html! { <div key={names.clone()}><h4>{ &names }</h4>{ picture(latency) }</div> }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test(unsupported = test)]
    fn a_picture_shows_what_the_distribution_says() {
        let even = Spread::of(&Latency::Uniform { min: Ns::ms(10), max: Ns::ms(30) });
        assert!((19..=21).contains(&(even.median.0 / 1_000_000)), "{even:?}");
        assert!(even.end <= Ns::ms(32) && even.p99 > Ns::ms(29), "{even:?}");
        assert_eq!(even.counts.iter().sum::<u32>(), LATENCY_SAMPLES);
        assert!(even.counts[..14].iter().all(|&count| count == 0), "none takes less than 10 ms: {even:?}");
        let tail = Spread::of(&Latency::Pareto { min: Ns::ms(10), shape: 1_500 });
        assert!(tail.counts.iter().sum::<u32>() < LATENCY_SAMPLES, "a heavy tail goes on beyond");
        let measured = Spread::of(&Latency::Empirical(vec![Ns::ms(5), Ns::ms(50)]));
        assert_eq!(measured.counts.iter().filter(|&&count| count > 0).count(), 2, "{measured:?}");
        assert_eq!(format_rounded_time(Ns(12_345_678)), "12.3 ms");
    }
}
