//! Tests of the page that run without the page's host. All tests are one program, since each has the whole page in it.

mod challenges;
mod pitfalls;
mod work;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
