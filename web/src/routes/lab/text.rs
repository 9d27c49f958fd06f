//! Loads lab texts from their files, or from the page itself in a single-file build.

use js_sys::{Reflect, global};
use wasm_bindgen::JsCast;

use crate::base::fetch::{beside_labs, fetched};

/// The JavaScript global that maps lab ids to texts in a single-file build.
const AT_HAND: &str = "LIGHTCONE_LABS";

pub async fn of_course(id: &str) -> Result<String, String> {
    if let Some(labs) = at_hand() {
        let found = Reflect::get(&labs, &id.into()).ok().and_then(|text| text.as_string());
        return found.ok_or_else(|| "this page does not include it".to_owned());
    }
    fetched(&beside_labs(&format!("{id}.txt"))).await
}

/// Returns the bundled texts of a single-file build.
pub fn at_hand() -> Option<js_sys::Object> {
    Reflect::get(&global(), &AT_HAND.into()).ok()?.dyn_into().ok()
}
