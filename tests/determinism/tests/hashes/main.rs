//! Checks that runs are identical natively and in a browser. The tests share one binary, because each binary must be
//! built with all protocols.

// In a browser, the page itself computes the golden runs.
#[cfg(not(target_arch = "wasm32"))]
mod golden;
mod latency;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
