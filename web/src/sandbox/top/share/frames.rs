//! Renders the frames of a GIF directly on one canvas, which is several times faster than decoding an SVG for each.

use gloo::utils::{body, document, window};
use lightcone_diagram::{Flow, Scene, Sheet, Theme};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement};

use super::browser::pen;
use crate::base::hooks::media::{DARK, matches};
use crate::render::canvas::{Paints, paint_on};

pub struct Frames {
    pen: CanvasRenderingContext2d,
    paints: Paints,
    ground: String,
    /// A hidden element that sets the theme, and holds the probe for reading mark styles.
    room: Element,
    size: (u32, u32),
}

impl Frames {
    pub fn new(theme: Theme, (width, height): (f64, f64)) -> Result<Frames, JsValue> {
        let is_dark = theme == Theme::Dark || (theme == Theme::Auto && matches(DARK));
        let room = document().create_element("div")?;
        room.set_class_name(if is_dark { "unseen dark" } else { "unseen light" });
        let probe = document().create_element_ns(Some("http://www.w3.org/2000/svg"), "svg")?;
        probe.set_attribute("class", "probe lightcone")?;
        room.append_child(&probe)?;
        body().append_child(&room)?;
        let ground = window().get_computed_style(&probe)?.ok_or("there is no style")?;
        let ground = ground.get_property_value("--lc-ground")?.trim().to_owned();
        let canvas: HtmlCanvasElement = document().create_element("canvas")?.dyn_into()?;
        let size = (width.round() as u32, height.round() as u32);
        canvas.set_width(size.0);
        canvas.set_height(size.1);
        Ok(Frames { pen: pen(&canvas)?, paints: Paints::new(probe), ground, room, size })
    }

    pub fn size(&self) -> (u32, u32) {
        self.size
    }

    /// Draws a scene, and returns its RGBA pixels.
    pub fn draw(&mut self, (scene, sheet): &(Scene, Sheet)) -> Result<Vec<u8>, JsValue> {
        let (width, height) = (f64::from(self.size.0), f64::from(self.size.1));
        let pen = &self.pen;
        pen.set_global_alpha(1.0);
        pen.set_transform(1.0, 0.0, 0.0, 1.0, 0.0, 0.0)?;
        pen.set_fill_style_str(&self.ground);
        pen.fill_rect(0.0, 0.0, width, height);
        let [left, top, wide, high] = sheet.ground;
        pen.scale(width / wide, height / high)?;
        pen.translate(-left, -top)?;
        pen.save();
        let ([x, y, along, across], (dx, dy)) = (sheet.part, sheet.at);
        pen.begin_path();
        pen.rect(dx, dy, along, across);
        pen.clip();
        pen.translate(dx - x, dy - y)?;
        paint_on(pen, &scene.layers, &mut self.paints);
        pen.restore();
        paint_on(pen, scene.names(), &mut self.paints);
        if let Some((tail, _)) = scene.tail() {
            let (x, y) = if scene.flow == Flow::LeftToRight { (along, 0.0) } else { (0.0, across) };
            pen.translate(x, y)?;
            paint_on(pen, std::slice::from_ref(tail), &mut self.paints);
        }
        Ok(pen.get_image_data(0.0, 0.0, width, height)?.data().0)
    }
}

impl Drop for Frames {
    fn drop(&mut self) {
        self.room.remove();
    }
}
