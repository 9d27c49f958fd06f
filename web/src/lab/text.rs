//! The labs' texts: each lies in a file of its own beside the page, or in the page itself where that is one file.

use gloo::utils::{document, window};
use js_sys::{Reflect, global};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::Response;

/// Where a page that is a single file has the texts: an object, by the labs' ids.
const AT_HAND: &str = "LIGHTCONE_LABS";

/// The text of a lab of the course, or why it did not come.
pub async fn of_course(id: &str) -> Result<String, String> {
    if let Some(labs) = at_hand() {
        let found = Reflect::get(&labs, &id.into()).ok().and_then(|text| text.as_string());
        return found.ok_or_else(|| "this page does not include it".to_owned());
    }
    let page = document().document_element();
    let folder = page.and_then(|page| page.get_attribute("data-course")).unwrap_or_default();
    fetched(&format!("{folder}/{id}.txt")).await
}

/// The texts that came with the page, if it is a single file.
pub fn at_hand() -> Option<js_sys::Object> {
    Reflect::get(&global(), &AT_HAND.into()).ok()?.dyn_into().ok()
}

/// The text at an address, or why it did not come.
pub async fn fetched(address: &str) -> Result<String, String> {
    const SILENT: &str = "there is no connection to its host";
    let response = JsFuture::from(window().fetch_with_str(address)).await.map_err(|_| SILENT)?;
    let response =
        response.dyn_into::<Response>().ok().filter(Response::ok).ok_or("there is no such file")?;
    let text = JsFuture::from(response.text().map_err(|_| SILENT)?).await;
    text.ok().and_then(|text| text.as_string()).ok_or(SILENT.to_owned())
}
