//! Rasterizes and prints pictures with the browser's own features, so nothing has to be fetched.

use gloo::events::EventListener;
use gloo::file::{Blob, ObjectUrl};
use gloo::utils::{body, document, window};
use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, HtmlImageElement};

async fn image(svg: &str) -> Result<(HtmlImageElement, ObjectUrl), JsValue> {
    let url = ObjectUrl::from(Blob::new_with_options(svg, Some("image/svg+xml")));
    let image = HtmlImageElement::new()?;
    image.set_src(&url);
    JsFuture::from(image.decode()).await?;
    Ok((image, url))
}

/// Draws an SVG on a canvas with `density` pixels per CSS px.
pub async fn canvas(svg: &str, density: f64) -> Result<HtmlCanvasElement, JsValue> {
    let (image, _url) = image(svg).await?;
    let canvas: HtmlCanvasElement = document().create_element("canvas")?.dyn_into()?;
    let [width, height] = [image.width(), image.height()].map(|side| f64::from(side) * density);
    canvas.set_width(width as u32);
    canvas.set_height(height as u32);
    pen(&canvas)?.draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)?;
    Ok(canvas)
}

/// Returns a 2D context backed by CPU memory, because reading pixels back from the GPU takes longer than drawing them.
pub fn pen(canvas: &HtmlCanvasElement) -> Result<CanvasRenderingContext2d, JsValue> {
    let options = js_sys::Object::new();
    js_sys::Reflect::set(&options, &"willReadFrequently".into(), &JsValue::TRUE)?;
    let pen = canvas.get_context_with_context_options("2d", &options)?.ok_or("there is no canvas")?;
    Ok(pen.dyn_into()?)
}

pub async fn png(svg: &str, density: f64) -> Result<Blob, JsValue> {
    let canvas = canvas(svg, density).await?;
    let done = Promise::new(&mut |resolve, reject| {
        // An oversized canvas yields a null blob.
        let taken = Closure::once_into_js(move |blob: JsValue| {
            let _ = if blob.is_null() { reject.call0(&blob) } else { resolve.call1(&JsValue::NULL, &blob) };
        });
        let _ = canvas.to_blob(taken.unchecked_ref());
    });
    Ok(Blob::from(JsFuture::from(done).await?.dyn_into::<web_sys::Blob>()?))
}

/// Opens the print dialogue with one picture per page. Printing to PDF keeps the text as text.
pub async fn print(svgs: &[String]) -> Result<(), JsValue> {
    let sheets = document().create_element("div")?;
    sheets.set_class_name("printed");
    let mut urls = Vec::new();
    for svg in svgs {
        let (image, url) = image(svg).await?;
        sheets.append_child(&image)?;
        urls.push(url);
    }
    body().append_child(&sheets)?;
    let over = EventListener::once(&window(), "afterprint", move |_| {
        sheets.remove();
        drop(urls);
    });
    over.forget();
    window().print()
}
