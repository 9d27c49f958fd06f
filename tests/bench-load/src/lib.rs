//! The load benchmark's model: an M/M/1 queue at utilisation 0.8, with 80 requests per second and a mean service time
//! of 10 ms. The expected mean latency is 50 ms. Start with `benches/load.rs`, which times it.

use lightcone_measure::{Query, Recorder};
use lightcone_production::services::Services;
use lightcone_sim::measured::Measured;
use lightcone_sim::protocol::start_session;
use serde_json::json;

/// Simulates about `requests` requests. Returns the actual count, the mean latency in ms, and the number of events.
#[cfg_attr(target_arch = "wasm32", wasm_bindgen::prelude::wasm_bindgen)]
pub fn queue(requests: u32, is_traced: bool) -> Result<Vec<f64>, String> {
    // Run the queue ten times faster, so that the longest run fits in one simulated hour. Latencies are scaled back
    // below.
    let work = json!({ "exponential": { "min": 0, "mean": 1_000_000 } });
    let scenario = json!({
        "version": 1, "protocol": "services", "nodes": 1, "seed": 1, "until": u64::from(requests) * 1_250_000,
        "network": { "latency": { "constant": 1 } },
        "workload": { "mode": { "poisson": 800 }, "ops": [{ "op": "get" }] },
        "params": { "clients": {}, "tiers": [{ "name": "server", "workers": 1, "work": work }] },
    });
    let scenario = serde_json::from_value(scenario).map_err(|error| error.to_string())?;
    let session = start_session::<Services>(scenario).map_err(|error| error.to_string())?;
    let run = if is_traced { Measured::traced(&*session) } else { Measured::of(&*session) };
    let queries: Vec<Query> =
        serde_json::from_value(json!(["count", "mean"])).map_err(|error| error.to_string())?;
    let readings = Recorder::whole(run.map_err(|error| error.to_string())?, &queries)?;
    let value = |query: usize| readings.series[query][0].samples[0].value.unwrap_or(f64::NAN);
    Ok(vec![value(0), 10.0 * value(1), readings.events as f64])
}
