//! Compares the simulated staleness of partial quorums with closed forms, with an independent computation of the WARS
//! model, and with published figures (Bailis, Venkataraman, Franklin, Hellerstein and Stoica, *Probabilistically
//! Bounded Staleness for Practical Partial Quorums*, VLDB 2012).
//!
//! As in the paper's experiment (§5.2), coordinators are not replicas, and read repair is off.

use lightcone_consistency::dynamo::Dynamo;
use lightcone_consistency::dynamo::coordinator::ring;
use lightcone_sim::scenario::{Latency, LinkSpec};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

use super::{C1, ask};

/// The number of write-read pairs per measurement.
const TRIALS: u64 = 10_000;
const IN_ONE_RUN: u64 = 2_500;

/// N, R and W.
type Quorum = (u16, u16, u16);

/// The latencies of write requests, read requests and replies (the paper's W, R, and A = S).
#[derive(Clone)]
struct Wars {
    write: Latency,
    read: Latency,
    answers: Latency,
}

impl Wars {
    fn new(write: Latency, others: Latency) -> Wars {
        Wars { write, read: others.clone(), answers: others }
    }

    fn exponential(write_us: u64, others_us: u64) -> Wars {
        let of = |us| Latency::Exponential { min: Ns(1), mean: Ns::us(us) };
        Wars::new(of(write_us), of(others_us))
    }
}

/// Returns a scenario, its write coordinator and its read coordinator. Neither coordinator is a replica of x.
fn store((n, r, w): Quorum, wars: &Wars) -> (Scenario, NodeId, NodeId) {
    let servers = n + 2;
    let mut scenario = Scenario { nodes: servers, until: Ns::s(3_600), ..quiet::<Dynamo>() };
    for (name, value) in [("n", n), ("r", r), ("w", w)] {
        scenario = with(scenario, name, value);
    }
    scenario = with(with(scenario, "sloppy", false), "read_repair", false);
    scenario.workload.clients = 1;
    scenario.network.latency = wars.answers.clone();
    let ring: Vec<NodeId> = ring("x", usize::from(servers)).collect();
    let (writer, reader) = (ring[usize::from(n)], ring[usize::from(n) + 1]);
    for &home in &ring[..usize::from(n)] {
        for (coordinator, latency) in [(writer, &wars.write), (reader, &wars.read)] {
            let latency = Some(latency.clone());
            scenario.network.links.push(LinkSpec { latency, ..LinkSpec::usual(coordinator, home) });
        }
    }
    for coordinator in [writer, reader] {
        for (from, to) in [(C1, coordinator), (coordinator, C1)] {
            let latency = Some(Latency::Constant(Ns(1)));
            scenario.network.links.push(LinkSpec { latency, ..LinkSpec::usual(from, to) });
        }
    }
    (scenario, writer, reader)
}

/// Returns the percentage of stale reads. `after` is the delay between a write's acknowledgement and the start of the
/// read.
fn stale(quorum: Quorum, wars: &Wars, after: Ns) -> f64 {
    let mut behind = 0;
    for seed in 1..=TRIALS / IN_ONE_RUN {
        let (mut scenario, writer, reader) = store(quorum, wars);
        scenario = with(Scenario { seed, ..scenario }, "timeout", Ns::s(60).0);
        // The client reads as soon as its write is acknowledged, so put the delay on its link to the read coordinator.
        for link in scenario.network.links.iter_mut().filter(|link| (link.from, link.to) == (C1, reader)) {
            link.latency = Some(Latency::Constant(after + Ns(1)));
        }
        for number in 1..=IN_ONE_RUN {
            ask(&mut scenario, Ns::s(number), C1, &format!("put x {number}"), writer);
            ask(&mut scenario, Ns::s(number), C1, "get x", reader);
        }
        let answers = play::<Dynamo>(scenario).answers();
        assert_eq!(answers.len() as u64, 2 * IN_ONE_RUN);
        let found = |(pair, number): (&[Option<String>], u64)| pair[1] == Some(number.to_string());
        behind += answers.chunks(2).zip(1..).filter(|pair| !found(*pair)).count();
    }
    100.0 * behind as f64 / TRIALS as f64
}

/// Estimates the percentage of stale reads with the paper's Monte Carlo model (§5.1), which draws four latencies per
/// replica.
fn wars(quorum: Quorum, (write_ms, others_ms): (f64, f64), after_ms: f64) -> f64 {
    const DRAWS: u64 = 200_000;
    let (n, r, w) = (usize::from(quorum.0), usize::from(quorum.1), usize::from(quorum.2));
    let mut dice = Dice::new(2012);
    let mut draw = |mean: f64| -mean * ((dice.roll(1 << 53) + 1) as f64 / (1_u64 << 53) as f64).ln();
    let mut behind = 0;
    for _ in 0..DRAWS {
        let arrives: Vec<f64> = (0..n).map(|_| draw(write_ms)).collect();
        let mut acknowledged: Vec<f64> = arrives.iter().map(|arrives| arrives + draw(others_ms)).collect();
        acknowledged.sort_by(f64::total_cmp);
        let begins = acknowledged[w - 1] + after_ms;
        // For each replica: the response time, and whether the write arrived before the read request.
        let mut responses: Vec<(f64, bool)> = arrives
            .iter()
            .map(|arrives| {
                let asked = draw(others_ms);
                (asked + draw(others_ms), *arrives <= begins + asked)
            })
            .collect();
        responses.sort_by(|one, other| one.0.total_cmp(&other.0));
        behind += u64::from(responses[..r].iter().all(|(_, has_it)| !has_it));
    }
    100.0 * behind as f64 / DRAWS as f64
}

/// Returns the tolerance for a sampled percentage: four standard deviations, plus a margin for rare events.
fn error(percent: f64, trials: u64) -> f64 {
    4.0 * (percent * (100.0 - percent) / trials as f64).sqrt() + 0.05
}

#[test]
#[ignore = "heavy"]
fn heavy_staleness_over_time_is_that_of_the_wars_model() {
    println!("P(stale) in %, W 20 ms, A = R = S 5 ms in the mean: simulated (WARS)");
    println!("N R W {}", [0, 10, 40].map(|ms| format!("{ms:>10} ms  ")).concat());
    for quorum in [(3, 1, 1), (3, 1, 2), (3, 2, 1), (5, 2, 2), (3, 2, 2)] {
        let mut line = format!("{} {} {} ", quorum.0, quorum.1, quorum.2);
        for ms in [0, 10, 40] {
            let simulated = stale(quorum, &Wars::exponential(20_000, 5_000), Ns::ms(ms));
            let model = wars(quorum, (20.0, 5.0), ms as f64);
            line += &format!("{simulated:>7.2} ({model:>5.2})");
            assert!(
                (simulated - model).abs() <= error(model, TRIALS),
                "{quorum:?}, {ms} ms: {simulated}, {model}"
            );
            assert!(quorum.1 + quorum.2 <= quorum.0 || simulated == 0.0, "{quorum:?} meets every write");
        }
        println!("{line}");
    }
}

/// Returns the exact percentage of stale reads for exponential request latencies and instant replies.
///
/// When the write is acknowledged, W replicas have it. `apart` is the probability that the first R replicas to get the
/// read are none of these. Exponential delays are memoryless, so `later(j)` is the probability that the next of the N −
/// j outstanding reads arrives before any of the R − j relevant writes. The last factor is the probability that none of
/// the R writes arrives within `after_ms`.
fn exact((n, r, w): Quorum, (write_ms, read_ms): (f64, f64), after_ms: f64) -> f64 {
    let apart = choose(n - w, r) / choose(n, r);
    let later = |j: u16| {
        let (waits, writes) = (f64::from(n - j) / read_ms, f64::from(r - j) / write_ms);
        waits / (waits + writes)
    };
    100.0 * apart * (0..r).map(later).product::<f64>() * (-f64::from(r) * after_ms / write_ms).exp()
}

#[test]
#[ignore = "heavy"]
fn heavy_staleness_over_time_is_the_closed_form_where_there_is_one() {
    println!("P(stale) in %, W and R 20 ms in the mean, A = S = 0: simulated (closed form)");
    println!("N R W {}", [0, 20].map(|ms| format!("{ms:>10} ms  ")).concat());
    for quorum in [(3, 1, 1), (3, 1, 2), (3, 2, 1), (5, 2, 2)] {
        let mut line = format!("{} {} {} ", quorum.0, quorum.1, quorum.2);
        for ms in [0, 20] {
            let wars = Wars { answers: Latency::Constant(Ns(1)), ..Wars::exponential(20_000, 20_000) };
            let (simulated, exact) =
                (stale(quorum, &wars, Ns::ms(ms)), exact(quorum, (20.0, 20.0), ms as f64));
            line += &format!("{simulated:>7.2} ({exact:>5.2})");
            assert!(
                (simulated - exact).abs() <= error(exact, TRIALS),
                "{quorum:?}, {ms} ms: {simulated}, {exact}"
            );
        }
        println!("{line}");
    }
}

fn choose(n: u16, k: u16) -> f64 {
    (0..k).map(|i| f64::from(n.saturating_sub(i)) / f64::from(k - i)).product()
}

/// Returns how many reads were at least 1, 2 and 3 versions behind, and the total number of reads. Each write reaches
/// only W random replicas.
fn versions_behind((n, r, w): Quorum, seed: u64) -> ([usize; 3], usize) {
    let wars = Wars { write: Latency::Constant(Ns::ms(1)), ..Wars::exponential(1, 1_000) };
    let (mut scenario, writer, reader) = store((n, r, w), &wars);
    scenario = with(Scenario { seed, ..scenario }, "timeout", Ns::ms(100).0);
    let mut dice = Dice::new(seed);
    let writes = 1_000;
    for number in 1..=writes {
        let at = Ns::s(number);
        let mut homes: Vec<NodeId> = ring("x", usize::from(n) + 2).take(usize::from(n)).collect();
        for _ in 0..w {
            homes.swap_remove(dice.roll(homes.len() as u64) as usize);
        }
        for home in homes {
            scenario.push(at, Action::Cut { from: writer, to: home, until: Some(at + Ns::ms(10)) });
        }
        ask(&mut scenario, at + Ns::us(1), C1, &format!("put x {number}"), writer);
        ask(&mut scenario, at + Ns::ms(500), C1, "get x", reader);
    }
    let answers = play::<Dynamo>(scenario).answers();
    let read =
        answers.chunks(2).map(|pair| pair[1].as_ref().and_then(|text| text.parse::<u64>().ok()).unwrap_or(0));
    let behind: Vec<u64> = read.zip(1..).map(|(read, written)| written - read).skip(10).collect();
    ([1, 2, 3].map(|k| behind.iter().filter(|behind| **behind >= k).count()), behind.len())
}

/// §3.1 and §3.2. With N = 3 and R = W = 1, 4 in 9 reads are two versions behind.
#[test]
#[ignore = "heavy"]
fn heavy_staleness_in_versions_is_the_closed_form() {
    println!("P(at least k versions behind) in %, quorums that do not grow: simulated (closed form)");
    println!("N R W          k = 1          k = 2          k = 3");
    for quorum in [(3, 1, 1), (3, 1, 2), (3, 2, 1), (5, 2, 2), (3, 2, 2)] {
        let (n, r, w) = quorum;
        let (mut behind, mut reads) = ([0; 3], 0);
        for seed in 1..=6 {
            let (more, of) = versions_behind(quorum, seed);
            behind = [0, 1, 2].map(|k| behind[k] + more[k]);
            reads += of;
        }
        let mut line = format!("{n} {r} {w} ");
        for (k, behind) in (1..).zip(behind) {
            let simulated = 100.0 * behind as f64 / reads as f64;
            let exact = 100.0 * (choose(n - w, r) / choose(n, r)).powi(k);
            line += &format!("{simulated:>7.2} ({exact:>5.2})");
            // Consecutive reads are correlated, so widen the tolerance.
            assert!(
                (simulated - exact).abs() <= 1.5 * error(exact, reads as u64),
                "{quorum:?}, {k}: {simulated}, {exact}"
            );
        }
        println!("{line}");
    }
}

/// Returns the paper's fitted mixture of a Pareto and an exponential distribution, as 1,000 quantiles. `share` is the
/// Pareto weight, `least` its minimum in ms and `alpha` its exponent. `rate` is the exponential's, per ms.
fn fitted(share: f64, (least, alpha): (f64, f64), rate: f64) -> Latency {
    let below = |ms: f64| {
        let pareto = if ms <= least { 0.0 } else { 1.0 - (least / ms).powf(alpha) };
        share * pareto + (1.0 - share) * (1.0 - (-rate * ms).exp())
    };
    let quantile = |index: u32| {
        let (mut low, mut high) = (0.0, 1e6);
        for _ in 0..80 {
            let middle = (low + high) / 2.0;
            if below(middle) < (f64::from(index) + 0.5) / 1_000.0 { low = middle } else { high = middle }
        }
        Ns((high * 1e6) as u64)
    };
    Latency::Empirical((0..1_000).map(quantile).collect())
}

#[test]
#[ignore = "heavy"]
fn heavy_published_figures_come_out() {
    let ssd = fitted(0.9122, (0.235, 10.0), 1.66);
    let disk = Wars::new(fitted(0.38, (1.05, 1.51), 0.183), ssd.clone());
    let yammer = Wars::new(fitted(0.939, (3.0, 3.35), 0.0028), fitted(0.982, (1.5, 3.8), 0.0217));
    let ssd = Wars::new(ssd.clone(), ssd);
    let (quick, slow) = (Wars::exponential(250, 1_000), Wars::exponential(10_000, 1_000));
    println!("P(consistent) in %, N = 3, R = W = 1: simulated, published");
    let published: [(&str, &Wars, u64, f64); 9] = [
        // §5.5 and Figure 6; §5.6 and Figure 7.
        ("LNKD-SSD", &ssd, 0, 97.5),
        ("LNKD-DISK", &disk, 0, 43.9),
        ("LNKD-DISK", &disk, 10, 92.5),
        ("YMMR", &yammer, 0, 89.3),
        ("YMMR", &yammer, 10, 93.9),
        ("W 0.25 ms, others 1 ms", &quick, 0, 94.0),
        ("W 0.25 ms, others 1 ms", &quick, 1, 99.9),
        ("W 10 ms, others 1 ms", &slow, 0, 41.0),
        ("W 10 ms, others 1 ms", &slow, 65, 99.9),
    ];
    for (name, wars, ms, published) in published {
        let simulated = 100.0 - stale((3, 1, 1), wars, Ns::ms(ms));
        println!("{name:<24} {ms:>3} ms {simulated:>6.2} {published:>6.1}");
        // The published figures are also samples of 10,000 reads, and some are rounded to whole numbers.
        let rounded = if published == published.round() { 0.5 } else { 0.05 };
        let most = 1.5 * error(published, TRIALS) + rounded;
        assert!((simulated - published).abs() <= most, "{name}, {ms} ms: {simulated}, published {published}");
    }
}
