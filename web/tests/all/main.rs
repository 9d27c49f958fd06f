//! Tests that need no web server. They form one binary, because each binary would link the whole page.

mod beats;
mod challenges;
mod picture;
mod pitfalls;
mod player;
mod stage;
mod work;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
