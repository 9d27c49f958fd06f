//! Lets tests/browser/golden.test.mjs compute runs with the page's own code.

use lightcone_protocols::{chunk, find};
use lightcone_sim::order::Key;
use lightcone_sim::validate;
use wasm_bindgen::prelude::wasm_bindgen;

/// The hash of the whole run of a scenario in JSON, or `None` if the run cannot start.
#[wasm_bindgen]
pub async fn run_hash(json: String) -> Option<Vec<u8>> {
    let scenario = validate::from_value(serde_json::from_str(&json).ok()?).ok()?;
    chunk::fetch(&scenario).await.ok()?;
    let until = scenario.until;
    let mut run = (find(&scenario.protocol)?.start)(scenario).ok()?;
    run.run_until(until, u64::MAX);
    Some(run.hash(Key::end_of(until)).to_vec())
}
