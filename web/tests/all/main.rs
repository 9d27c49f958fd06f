//! Tests that need no web server. They form one binary, because each binary would link the whole page.

mod pitfalls;
mod player;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
