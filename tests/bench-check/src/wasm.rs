//! JavaScript bindings.

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
pub fn check(case: &str) -> String {
    let judged = crate::case(case).and_then(|case| crate::check(&case, clock()));
    judged.map_or_else(|error| error, |judged| serde_json::to_string(&judged).unwrap_or_default())
}

#[wasm_bindgen]
pub fn check_file(file: &[u8]) -> String {
    let judged = crate::check_file(file, clock());
    judged.map_or_else(|error| error, |judged| serde_json::to_string(&judged).unwrap_or_default())
}

fn clock() -> impl Fn() -> f64 {
    let performance = js_sys::Reflect::get(&js_sys::global(), &"performance".into()).unwrap_or_default();
    let now =
        js_sys::Reflect::get(&performance, &"now".into()).map(js_sys::Function::from).unwrap_or_default();
    move || now.call0(&performance).ok().and_then(|now| now.as_f64()).unwrap_or(0.0)
}
