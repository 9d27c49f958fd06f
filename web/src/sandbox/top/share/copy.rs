//! The clipboard.

use gloo::utils::window;
use js_sys::{Array, Function, Promise};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::Clipboard;

/// Copies a text, and says whether the browser allowed it.
pub async fn copied(text: &str) -> bool {
    let clipboard = js_sys::Reflect::get(&window().navigator(), &"clipboard".into()).ok();
    match clipboard.and_then(|clipboard| clipboard.dyn_into::<Clipboard>().ok()) {
        Some(clipboard) => JsFuture::from(clipboard.write_text(text)).await.is_ok(),
        None => false,
    }
}

/// Copies a PNG. Takes a promise rather than the finished image, because Safari only allows copying within the click
/// itself.
pub(crate) async fn copy_png(png: &Promise) -> Result<(), JsValue> {
    let clipboard: Clipboard =
        js_sys::Reflect::get(&window().navigator(), &"clipboard".into())?.dyn_into()?;
    let class: Function = js_sys::Reflect::get(&window(), &"ClipboardItem".into())?.dyn_into()?;
    let content = js_sys::Object::new();
    js_sys::Reflect::set(&content, &"image/png".into(), png)?;
    let item = js_sys::Reflect::construct(&class, &Array::of1(&content))?;
    JsFuture::from(clipboard.write(&Array::of1(&item))).await.map(drop)
}
