//! Checks that runs are identical natively and in a browser. The tests share one binary, because each binary must be
//! built with all protocols.

// Native only: in a browser, the golden runs are computed by the page itself.
#[cfg(not(target_arch = "wasm32"))]
mod golden;
mod latency;

#[cfg(target_arch = "wasm32")]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
