//! Builds scenarios of `services`, and measures them without a trace.

use lightcone_production::services::Services;
use lightcone_sim::measured::{Call, Measured, Observer};
use lightcone_sim::protocol::numbers::{CallResult, Reading, Served};
use lightcone_sim::protocol::start_session;
use lightcone_sim::{NodeId, Ns, Scenario, validate};
use serde_json::{Value, json};

pub fn exponential(ms: u64) -> Value {
    json!({ "exponential": { "min": 0, "mean": Ns::ms(ms) } })
}

pub fn op(at: &str, op: &str) -> Value {
    json!({ "at": at, "do": "op", "client": "c1", "op": op })
}

/// A system with random arrivals, and a network that takes next to no time.
pub fn system(rate: u32, seconds: u64, clients: Value, tiers: Value, script: Value) -> Scenario {
    let mut scenario = validate::from_value(json!({
        "version": 1, "protocol": "services", "nodes": 1, "seed": 1, "until": Ns::s(seconds),
        "network": { "latency": { "constant": 1 } },
        "workload": { "mode": { "poisson": rate }, "ops": [{ "op": "get {n}", "weight": 1 }] },
        "params": { "clients": clients, "tiers": tiers },
        "script": script,
    }))
    .unwrap();
    Services::fit(&mut scenario);
    scenario
}

#[derive(Default)]
pub struct Results {
    /// For each request that returned: when it began, how long it took, and how it ended.
    pub calls: Vec<(Ns, Ns, CallResult)>,
    pub spans: Vec<(NodeId, Served)>,
    run: Option<Measured>,
}

impl Observer for Results {
    fn ended(&mut self, call: Call, now: Ns, outcome: CallResult) {
        if call.class == 0 {
            self.calls.push((call.at, now - call.at, outcome));
        }
    }

    fn served(&mut self, node: NodeId, _: Ns, served: Served) {
        self.spans.push((node, served));
    }
}

pub fn measure(scenario: Scenario) -> Results {
    let until = scenario.until;
    let mut run = Measured::of(&*start_session::<Services>(scenario).unwrap()).unwrap();
    let mut results = Results::default();
    run.run_until(until, u64::MAX, &mut results);
    Results { run: Some(run), ..results }
}

impl Results {
    pub fn since(mut self, second: u64) -> Results {
        self.calls.retain(|call| call.0 >= Ns::s(second));
        self
    }

    pub fn share(&self, counts: impl Fn(Ns, CallResult) -> bool) -> f64 {
        self.calls.iter().filter(|call| counts(call.1, call.2)).count() as f64 / self.calls.len() as f64
    }

    /// The share of calls that ended with this error, or `ok`.
    pub fn ended(&self, how: &str) -> f64 {
        self.share(|_, outcome| outcome.error.unwrap_or("ok") == how)
    }

    fn successes_ms(&self) -> Vec<f64> {
        let successes = self.calls.iter().filter(|call| call.2.error.is_none());
        successes.map(|call| call.1.as_secs_f64() * 1e3).collect()
    }

    pub fn mean_ms(&self) -> f64 {
        let times = self.successes_ms();
        times.iter().sum::<f64>() / times.len() as f64
    }

    pub fn percentile_ms(&self, percent: f64) -> f64 {
        let mut times = self.successes_ms();
        times.sort_by(f64::total_cmp);
        times[((times.len() - 1) as f64 * percent / 100.0) as usize]
    }

    /// Returns the number of requests that `server` finished per client call.
    pub fn load_at(&self, server: u16) -> f64 {
        let spans = self.spans.iter().filter(|span| span.0 == NodeId::server(server));
        spans.count() as f64 / self.calls.len() as f64
    }

    pub fn gauge(&self, node: &str, name: &str) -> f64 {
        let gauges = self.run.as_ref().unwrap().gauges(node.parse().unwrap());
        match gauges.iter().find(|gauge| gauge.name == name).unwrap().reading {
            Reading::Level(level) => level,
            Reading::Total(total) => total as f64,
            Reading::Share(part, whole) => part as f64 / whole as f64,
        }
    }
}

#[track_caller]
pub fn assert_near(found: f64, expected: f64, percent: f64) {
    let is_near = (found - expected).abs() <= expected * percent / 100.0;
    assert!(is_near, "{found} is not within {percent} % of {expected}");
}
