//! Stage 4, SVG: writes a scene as a standalone file, with real text and no scripts or external resources.

use std::collections::BTreeSet;
use std::fmt::Write;

use crate::base::classes::LayerKind;
use crate::base::markup::escape_markup;
use crate::base::palette::{Theme, css_of_either, plain_css};
use crate::base::place::px;
use crate::base::scene::{Geometry, Layer, Scene, Shape, shapes};
use crate::base::text::{with_direction, wrap};
use crate::base::typeface::embedded;
use crate::base::view::Flow;
use crate::shapes::cluster::Cluster;
use crate::shapes::lit;
use crate::shapes::witness;

/// Renders a whole scene as an SVG document.
pub fn svg(scene: &Scene, theme: Theme) -> String {
    let whole = if heads_are_beside(scene) { scene.width } else { scene.height };
    svg_between(scene, theme, (0.0, whole))
}

/// Like `svg`, but crops the body to the range `part`, in px along the time axis.
pub fn svg_between(scene: &Scene, theme: Theme, part: (f64, f64)) -> String {
    svg_on(scene, theme, part, None)
}

/// Like `svg_between`, but scaled and centred on a page of the given (width, height) in px, if any.
pub fn svg_on(scene: &Scene, theme: Theme, part: (f64, f64), sheet: Option<(f64, f64)>) -> String {
    render_svg(scene, &plain_css(theme, more_css(scene)), part, sheet, None)
}

/// The style sheet for a scene, with the theme's custom properties.
pub fn css_of(scene: &Scene, theme: Theme) -> String {
    crate::base::palette::css(theme) + more_css(scene)
}

fn more_css(scene: &Scene) -> &'static str {
    let css = |layer: &Layer| match layer.kind()? {
        LayerKind::Lit => Some(lit::CSS),
        LayerKind::Nodes => Some(Cluster::CSS),
        LayerKind::Witness => Some(witness::CSS),
        _ => None,
    };
    scene.layers.iter().find_map(css).unwrap_or_default()
}

/// Like `svg_between`, but follows the browser's light or dark mode and includes only the CSS rules in use. Makes a
/// small file for web pages.
pub fn svg_of_either(scene: &Scene, part: (f64, f64)) -> String {
    render_svg(scene, &used_css(scene), part, None, None)
}

#[derive(Clone, Copy, Debug)]
pub struct Caption<'a> {
    /// A short bold line above the text. May be empty.
    pub heading: &'a str,
    pub text: &'a str,
}

/// The CSS for the `#caption` view. Its background is transparent, so a mask rather than the veil fades the future.
const WITH_CAPTION: &str = "#caption:target ~ .ground { fill: none; }
#caption:target ~ svg .veil { display: none; }
#caption:target ~ svg > g:has(~ .layer-veil) { mask: url(#faint); }
";

/// Like `svg_of_either`, with an optional caption. Opening the file with the fragment `#caption` shows the caption
/// below the picture, on a transparent background.
pub fn svg_with_caption(scene: &Scene, part: (f64, f64), caption: Caption<'_>) -> String {
    render_svg(scene, &(used_css(scene) + WITH_CAPTION), part, None, Some(caption))
}

fn used_css(scene: &Scene) -> String {
    let classes: BTreeSet<String> = shapes(scene)
        .flat_map(|shape| shape.classes().split_whitespace().map(str::to_owned).collect::<Vec<_>>())
        .collect();
    css_of_either(more_css(scene), |class| class.starts_with("layer-") || classes.contains(class))
}

/// The geometry of an exported picture: the heads and the cropped body, scaled and centred on a page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sheet {
    /// The width and height of the picture, in px.
    pub size: (f64, f64),
    /// The picture's viewBox (left, top, width, height), in px of the scene including its heads.
    pub ground: [f64; 4],
    /// The visible rectangle of the body (left, top, width, height), in px of the body.
    pub part: [f64; 4],
    /// The offset of the body, which makes room for the heads.
    pub at: (f64, f64),
}

impl Sheet {
    /// The geometry for the range `from..to` of a scene on a page of size `sheet`. With `None`, the page fits the
    /// content.
    pub fn of(scene: &Scene, (from, to): (f64, f64), sheet: Option<(f64, f64)>) -> Sheet {
        let length = (to - from).max(1.0);
        let (part, (dx, dy)) = if heads_are_beside(scene) {
            ([from, 0.0, length, scene.height], (scene.gutter, 0.0))
        } else {
            ([0.0, from, scene.width, length], (0.0, scene.gutter))
        };
        let size = extent(scene, part);
        let (width, height) = sheet.unwrap_or(size);
        // Scene px per page px.
        let scale = sheet.map_or(1.0, |_| (size.0 / width).max(size.1 / height));
        let (wide, high) = (width * scale, height * scale);
        let ground = [(size.0 - wide) / 2.0, (size.1 - high) / 2.0, wide, high];
        Sheet { size: (width, height), ground, part, at: (dx, dy) }
    }
}

/// The total (width, height) of the cropped body, the heads and the state pictures.
fn extent(scene: &Scene, [_, _, width, height]: [f64; 4]) -> (f64, f64) {
    let more = scene.gutter + scene.tail().map_or(0.0, |(_, size)| size);
    if heads_are_beside(scene) { (width + more, height) } else { (width, height + more) }
}

fn render_svg(
    scene: &Scene,
    css: &str,
    (from, to): (f64, f64),
    sheet: Option<(f64, f64)>,
    caption: Option<Caption<'_>>,
) -> String {
    let Sheet { size: (width, height), ground, part, at: (dx, dy) } = Sheet::of(scene, (from, to), sheet);
    let size = extent(scene, part);
    let [left, top, wide, high] = ground.map(px);
    let mut out = String::with_capacity(4096 + 160 * shapes(scene).count());
    let _ = write!(
        out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{}\" height=\"{}\" \
         viewBox=\"{left} {top} {wide} {high}\" class=\"lightcone\" role=\"img\" aria-labelledby=\"title desc\">\n\
         <title id=\"title\">{}</title>\n<desc id=\"desc\">{}</desc>\n<style>\n{}</style>\n",
        px(width),
        px(height),
        escape_markup(&scene.title),
        escape_markup(&scene.desc),
        escape_markup(css),
    );
    if let Some(caption) = caption {
        write_caption(&mut out, size, caption);
    }
    let _ =
        writeln!(out, "<rect class=\"ground\" x=\"{left}\" y=\"{top}\" width=\"{wide}\" height=\"{high}\"/>");
    let _ = writeln!(
        out,
        "<svg x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" viewBox=\"{} {} {2} {3}\">",
        px(dx),
        px(dy),
        px(part[2]),
        px(part[3]),
        px(part[0]),
        px(part[1]),
    );
    if caption.is_some() {
        write_mask(&mut out, scene, part);
    }
    scene.layers.iter().for_each(|layer| write_layer(&mut out, layer));
    out.push_str("</svg>\n<g class=\"heads\">\n");
    scene.names().iter().for_each(|layer| write_layer(&mut out, layer));
    if let Some((tail, _)) = scene.tail() {
        let (x, y) = if heads_are_beside(scene) { (part[2], 0.0) } else { (0.0, part[3]) };
        let _ = writeln!(out, "</g>\n<g transform=\"translate({} {})\">", px(x), px(y));
        write_layer(&mut out, tail);
    }
    out.push_str("</g>\n</svg>\n");
    embedded(out)
}

/// Writes a caption below a picture of this size. The caption is visible only if the file is opened with the fragment
/// `#caption`.
fn write_caption(out: &mut String, (width, height): (f64, f64), caption: Caption<'_>) {
    const SIZE_PX: f64 = 16.0;
    const LINE_PX: f64 = 22.0;
    const EDGE_PX: f64 = 12.0;
    let lines = wrap(caption.text, SIZE_PX, width - 2.0 * EDGE_PX);
    let heading = Some((caption.heading, 700)).filter(|(heading, _)| !heading.is_empty());
    let all: Vec<_> = heading.into_iter().chain(lines.iter().map(|line| (line.as_str(), 400))).collect();
    let whole = height + LINE_PX * all.len() as f64 + EDGE_PX;
    let _ = writeln!(out, "<view id=\"caption\" viewBox=\"0 0 {} {}\"/>", px(width), px(whole));
    for (index, (line, weight)) in all.into_iter().enumerate() {
        let y = px(height + LINE_PX * (index + 1) as f64);
        let _ = writeln!(
            out,
            "<text x=\"{EDGE_PX}\" y=\"{y}\" font-size=\"{SIZE_PX}\" font-weight=\"{weight}\">{}</text>",
            escape_markup(&with_direction(line))
        );
    }
}

fn write_mask(out: &mut String, scene: &Scene, [x, y, width, height]: [f64; 4]) {
    let veil =
        scene.layers.iter().find(|layer| layer.is(LayerKind::Veil)).and_then(|layer| layer.shapes.first());
    let Some(Geometry::Path(way)) = veil.map(|veil| &veil.geometry) else { return };
    let place = format!("x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\"", px(x), px(y), px(width), px(height));
    let _ = writeln!(
        out,
        "<mask id=\"faint\" maskUnits=\"userSpaceOnUse\" {place}><rect {place} fill=\"#fff\"/>\
         <path d=\"{way}\" style=\"fill: #616161\"/></mask>"
    );
}

fn write_layer(out: &mut String, layer: &Layer) {
    if layer.shapes.is_empty() {
        return;
    }
    let _ = writeln!(out, "<g class=\"layer-{}\">", layer.name);
    layer.shapes.iter().filter(|shape| !shape.is_for_author()).for_each(|shape| write_shape(out, shape));
    out.push_str("</g>\n");
}

fn write_shape(out: &mut String, shape: &Shape) {
    let class = escape_markup(&shape.classes());
    let title = shape.title.as_deref().map(|title| format!("<title>{}</title>", escape_markup(title)));
    let name = match &shape.geometry {
        Geometry::Line { x1, y1, x2, y2 } => {
            let _ = write!(out, "<line class=\"{class}\" x1=\"{x1}\" y1=\"{y1}\" x2=\"{x2}\" y2=\"{y2}\"");
            "line"
        }
        Geometry::Path(d) => {
            let _ = write!(out, "<path class=\"{class}\" d=\"{}\"", escape_markup(d));
            "path"
        }
        many @ (Geometry::Rects(_) | Geometry::Lines(_)) => {
            let _ = write!(out, "<path class=\"{class}\" d=\"{}\"", many.as_path().unwrap_or_default());
            "path"
        }
        Geometry::Circle { cx, cy, r } => {
            let _ = write!(out, "<circle class=\"{class}\" cx=\"{cx}\" cy=\"{cy}\" r=\"{}\"", px(*r));
            "circle"
        }
        Geometry::Rect { x, y, width, height, rx } => {
            let _ = write!(
                out,
                "<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"{}\"",
                px(*rx)
            );
            "rect"
        }
        Geometry::Text { x, y, anchor, rotate, size, content } => {
            let turn = if *rotate == 0.0 {
                String::new()
            } else {
                format!(" transform=\"rotate({rotate} {x} {y})\"")
            };
            let _ = write!(
                out,
                "<text class=\"{class}\" x=\"{x}\" y=\"{y}\" text-anchor=\"{}\" font-size=\"{}\"{turn}>{}",
                anchor.name(),
                px(*size),
                title.as_deref().unwrap_or(""),
            );
            let _ = writeln!(out, "{}</text>", escape_markup(&with_direction(content)));
            return;
        }
    };
    match title {
        Some(title) => {
            let _ = writeln!(out, ">{title}</{name}>");
        }
        None => out.push_str("/>\n"),
    }
}

pub(crate) fn heads_are_beside(scene: &Scene) -> bool {
    scene.flow == Flow::LeftToRight
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stylesheet_for_either_theme_has_only_what_is_used() {
        let css = css_of_either("", |class| class == "lane");
        assert!(css.contains(".lightcone .lane {") && css.contains(".lightcone .ground {"), "{css}");
        assert!(!css.contains(".lane.thick") && !css.contains(".arrow"), "{css}");
        let (light, dark) = css.split_once("@media (prefers-color-scheme: dark)").unwrap();
        assert!(light.contains("fill: #fbfcfe;") && dark.contains("fill: #10161f;"), "{css}");
        let rules = |css: String| css.lines().filter(|line| !line.is_empty()).collect::<String>();
        let more = lit::CSS;
        assert_eq!(rules(css_of_either(more, |_| true)), rules(plain_css(Theme::Auto, more)));
    }

    #[test]
    fn the_plain_stylesheet_has_no_property_left() {
        for theme in [Theme::Light, Theme::Dark, Theme::Auto] {
            let css = plain_css(theme, lit::CSS);
            assert!(!css.contains("var("), "{css}");
        }
    }
}
