//! Measures how soon a single-threaded hunt finds each deliberately broken variant, and how far it shrinks the run.
//!
//! The baseline injects faults blindly: back-to-back partitions, and 5 to 30 % of messages delayed by up to 2 s. It
//! gets as many runs as the hunt needed, clamped to between 100 and 500. Arguments select protocols or variants by
//! name. `HUNT_SECONDS` overrides the 60 s limit.

#![expect(clippy::disallowed_types, reason = "a benchmark reads a real clock")]

use std::time::Instant;

use lightcone_hunt::{FixedParts, Hunt, count_faults, judge};
use lightcone_sim::chance::Chance;
use lightcone_sim::scenario::Reorder;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use serde_json::json;

const MAX_BLIND_RUNS: u64 = 500;

/// Returns a protocol's non-default variants, parsed from its error message for an unknown variant.
fn variants(entry: &ProtocolEntry) -> Vec<String> {
    let Some(correct) = (entry.default_params)().get("variant").cloned() else { return Vec::new() };
    let refusal = (entry.check_params)(json!({ "variant": "?" }), (entry.scenario)(None).node_set());
    let refusal = refusal.err().unwrap_or_default();
    refusal.split('`').skip(3).step_by(2).filter(|name| correct != *name).map(str::to_owned).collect()
}

fn blind_run_fails(entry: &ProtocolEntry, usual: &Scenario, seed: u64) -> bool {
    let mut rolls = 0;
    let mut roll = |bound| {
        rolls += 1;
        Chance::new(seed).pick(NodeId::client(99), rolls, 0, bound)
    };
    let mut scenario = Scenario { seed, until: Ns::s(5), ..usual.clone() };
    scenario.network.reorder = Some(Reorder { ppm: 50_000 + roll(250_000) as u32, by: Ns::s(2) });
    let mut at = Ns::ms(100);
    while at < scenario.until {
        let (one, other) = scenario.node_set().iter().partition(|_| roll(2) == 0);
        let until = at + Ns::ms(50 + roll(700));
        scenario.push(at, Action::Partition { groups: vec![one, other], until: Some(until), one_way: false });
        at = until;
    }
    (entry.start)(scenario).is_ok_and(|mut run| {
        run.run_until(Ns::s(5), 100_000);
        judge(&*run).failure.is_some_and(|failure| failure.is_promised())
    })
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(f64::NAN)
}

fn main() {
    let limit = std::env::var("HUNT_SECONDS").ok().and_then(|text| text.parse().ok()).unwrap_or(60.0);
    let chosen: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    println!(
        "| protocol | variant | runs | found, s | shrunk, s | faults | breaks | blind runs |\n|---|---|---|---|---|---|---|---|"
    );
    let (mut planted, mut blind, mut times, mut faults) = (0, 0, Vec::new(), Vec::new());
    for entry in lightcone_protocols::all() {
        for variant in variants(entry) {
            if !chosen.is_empty() && !chosen.iter().any(|name| *name == variant || name == entry.name) {
                continue;
            }
            let mut scenario = (entry.scenario)(None);
            scenario.params.insert("variant".to_owned(), variant.as_str().into());
            let fixed = FixedParts { params: vec!["variant".to_owned()], ..FixedParts::default() };
            let hunt =
                Hunt::new(entry, scenario.clone(), fixed).expect("a variant runs in the usual scenario");
            let begin = Instant::now();
            let outcome = hunt.search(u64::MAX, 1, &mut |_| begin.elapsed().as_secs_f64() < limit);
            let (runs, seconds) = (outcome.tally.runs, begin.elapsed().as_secs_f64());
            let found = outcome.finding.map_or("missed | | |".to_owned(), |finding| {
                let shrunk = hunt.shrink(finding);
                let (count, whole) = (count_faults(&shrunk.scenario), begin.elapsed().as_secs_f64());
                times.push(whole);
                faults.push(count as f64);
                format!("{seconds:.2} | {whole:.2} | {count} | {}", shrunk.failure.guarantee)
            });
            let seed =
                (1..=runs.clamp(100, MAX_BLIND_RUNS)).find(|&seed| blind_run_fails(entry, &scenario, seed));
            (planted, blind) = (planted + 1, blind + usize::from(seed.is_some()));
            let baseline = seed.map_or("missed".to_owned(), |seed| seed.to_string());
            println!("| {} | {variant} | {runs} | {found} | {baseline} |", entry.name);
        }
    }
    let found = times.len();
    println!(
        "\nFound {found} of {planted}: {:.2} times the {blind} of blind runs.",
        found as f64 / blind as f64
    );
    println!("Medians: {:.2} s with shrinking, {} faults.", median(times), median(faults));
}
