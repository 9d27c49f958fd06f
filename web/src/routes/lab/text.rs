//! Loads lab texts from their files, or from the page itself in a single-file build.

use js_sys::Reflect;

use crate::base::fetch::{at_hand, beside_labs, fetched};

pub async fn of_course(id: &str) -> Result<String, String> {
    if let Some(labs) = at_hand() {
        let found = Reflect::get(&labs, &id.into()).ok().and_then(|text| text.as_string());
        return found.ok_or_else(|| "this page does not include it".to_owned());
    }
    fetched(&beside_labs(&format!("{id}.txt"))).await
}
