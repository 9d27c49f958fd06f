//! Reproduces the paper's measurement of the time without a leader after a crash (§9.3, Figure 16).
//!
//! In the paper, the leader of five servers broadcasts a heartbeat and crashes within the next heartbeat interval,
//! which is half the minimum election timeout. Two of the four followers lack an entry, so they cannot be elected.
//!
//! Here a run starts when that heartbeat arrives, so all election timers start at once. The paper gives no one-way
//! latency. `WAY` is fitted to the published median for timeouts of 150 to 155 ms, and the other figures follow.

use lightcone_consensus::raft::Raft;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ns, Run, Scenario};
use lightcone_story::{Dice, seeds};

use super::stage::*;

/// The mean one-way latency.
const WAY: Ns = Ns::us(2_750);

/// Returns the time without a leader after the crash, in ms, or `None` if it exceeds 10 s.
fn downtime(seed: u64, (min, max): (u64, u64)) -> Option<f64> {
    let mut scenario = Scenario { seed, until: Ns::s(10), ..quiet(5) };
    scenario.workload.clients = 0;
    scenario.network.latency = Latency::Uniform { min: Ns(WAY.0 / 2), max: Ns(WAY.0 * 3 / 2) };
    scenario = with(scenario, |params| {
        (params.election_timeout_min, params.election_timeout_max) = (Ns::ms(min), Ns::ms(max));
        params.heartbeat_interval = Ns::ms(min / 2);
        params.logs = vec![vec![1, 1], vec![1, 1], vec![1], vec![1], vec![1, 1]];
    });
    scenario.push(Ns(1), Action::Crash { node: E });
    let mut run = Run::<Raft>::start(scenario).unwrap();
    for moment in (1..=200).map(|step| Ns::ms(50 * step)) {
        run.run_until(moment, u64::MAX);
        let trace = run.trace();
        let leads =
            |node| trace.status(node, Key::end_of(moment)).is_some_and(|status| status.role == "leader");
        if ![A, B, C, D].into_iter().any(leads) {
            continue;
        }
        let mut events = trace.order().iter().filter_map(|&id| Some((id.node, trace.event(id)?)));
        let elected = events.find(|(node, event)| {
            trace.status(*node, event.key).is_some_and(|status| status.role == "leader")
        });
        // The crash time in ns: a random point within one heartbeat interval after the last heartbeat was sent. That
        // heartbeat arrives at time 0, so it was sent at `-WAY`.
        let crash = Dice::new(seed).roll(min * 500_000) as f64 - WAY.0 as f64;
        return elected.map(|(_, event)| (event.at().0 as f64 - crash) / 1e6);
    }
    None
}

/// Returns the mean, median and maximum downtime, in ms.
fn downtimes(timeouts: (u64, u64), trials: u64) -> [f64; 3] {
    let mut all: Vec<f64> = (0..trials).filter_map(|seed| downtime(seed, timeouts)).collect();
    assert_eq!(all.len() as u64, trials, "{timeouts:?}");
    all.sort_by(f64::total_cmp);
    [all.iter().sum::<f64>() / trials as f64, all[all.len() / 2], all[all.len() - 1]]
}

fn is_near(found: f64, published: f64, percent: f64) -> bool {
    println!("{found:.0} ms, published {published} ms");
    (found - published).abs() <= published * percent / 100.0
}

/// With 1,000 trials (`LONG_SEEDS=1000`): median 283, worst 514 and mean 30 ms.
#[test]
fn without_a_leader_as_long_as_the_paper_says() {
    let trials = seeds(200).max(200);
    for seed in 0..5 {
        assert_eq!(downtime(seed, (150, 150)), None, "equal timeouts split every vote, for more than 10 s");
    }
    let [_, median, _] = downtimes((150, 155), trials);
    assert!(is_near(median, 287.0, 20.0));
    let [mean, _, worst] = downtimes((12, 24), trials);
    assert!(is_near(mean, 35.0, 20.0) && worst < 152.0);
    // The paper's worst case in 1,000 trials is 513 ms.
    let [_, _, worst] = downtimes((150, 200), trials);
    assert!(worst < 1.2 * 513.0, "{worst}");
}
