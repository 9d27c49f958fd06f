//! Everything that determines a run gives the same result natively and in a browser. All tests are one program: each would
//! be compiled with every protocol.

// In a browser, the page itself computes the golden runs.
#[cfg(not(target_arch = "wasm32"))]
mod golden;
mod latency;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
