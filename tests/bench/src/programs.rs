//! Runs a Raft that is written in JavaScript, and the compiled one, under the same load.

use lightcone_sim::protocol::program;
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Ns, Scenario};

const RAFT: &str = include_str!("../../../crates/course/exercises/programs/raft/solution.js");
const CLIENTS: u16 = 4;
/// The entries that are appended while the clock runs.
const TIMED: u64 = 200;

/// Returns the events per second of the program and of the compiled Raft, while their logs grow up to `entries`. `now`
/// is a clock in milliseconds.
pub fn rates(entries: u64, now: &impl Fn() -> f64) -> Result<[f64; 2], String> {
    let entry = |name| lightcone_protocols::find(name).ok_or(format!("there is no protocol `{name}`"));
    let (own, compiled) = (entry(program::NAME)?, entry("raft")?);
    let source = format!("protocol({{ retries: true, promises: \"one leader a term\" }});\n{RAFT}");
    let rate = |entry: &lightcone_sim::ProtocolEntry, mut scenario: Scenario| {
        (scenario.until, scenario.network.latency) = (Ns::s(3_600), Latency::Constant(Ns::ms(10)));
        let workload = &mut scenario.workload;
        (workload.clients, workload.count, workload.every) = (CLIENTS, None, Ns::ms(20));
        workload.ops = vec![WeightedOp { op: "put x {n}".to_owned(), weight: 1 }];
        let mut run = (entry.start)(scenario).map_err(|bad| bad.to_string())?;
        let mut grow_to = |calls: u64| {
            let (mut spent, first) = (0.0, run.trace().order().len());
            while (run.trace().ops().filter(|call| call.returned.is_some()).count() as u64) < calls {
                let (until, begin) = (run.trace().reached() + Ns::ms(200), now());
                run.run_until(until, u64::MAX);
                spent += now() - begin;
            }
            (run.trace().order().len() - first) as f64 / spent * 1_000.0
        };
        grow_to(entries.saturating_sub(TIMED));
        Ok::<f64, String>(grow_to(entries))
    };
    Ok([rate(own, program::scenario(own, &source))?, rate(compiled, Scenario::new("raft", 3))?])
}
