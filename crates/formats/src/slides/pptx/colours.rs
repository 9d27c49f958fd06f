//! Writes the diagram's colours so that they show in any template into which a slide is pasted.
//!
//! Ink and ground are the theme's text and background colours. Every other colour is plain RGB: hues have meanings that a
//! template's accents lack, and importers misread the transforms that would derive them from the theme. So a line or a
//! text gets a middle luminance, which stands out from white and from black. A wash, such as a bar's, is translucent.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use lightcone_diagram::{Theme, css};

use super::shapes::thousandths_of_percent;
use crate::drawing::{Paint, Rgb, StyleSheet};

/// Up to this luminance, a colour has a contrast of 3:1 with a light ground, as WCAG 2 demands of graphics.
const MAX_LUMINANCE: f64 = 0.28;
/// From this luminance, it has that contrast with a dark ground.
const MIN_LUMINANCE: f64 = 0.14;
/// The luminance of a text in a light deck and in a dark one. Its contrast with the deck's own ground is above 4.5:1.
const TEXT_LUMINANCES: [f64; 2] = [0.17, 0.22];
const MIN_WASH_OPACITY: f64 = 0.15;
/// The most by which a channel of a wash's colour lies below the light ground's.
const MAX_WASH_DEPTH: f64 = 170.0;

/// Each colour's light and dark values, by its name.
struct Palette(BTreeMap<String, [Rgb; 2]>);

static PALETTE: LazyLock<Palette> = LazyLock::new(|| {
    let sheets = [Theme::Light, Theme::Dark].map(|theme| StyleSheet::new(&css(theme)));
    let pair = |name: &str| (name.to_owned(), sheets.each_ref().map(|sheet| sheet.colour(name)));
    Palette(sheets[0].colour_names().map(pair).collect())
});

impl Palette {
    /// The theme's name for ink or ground.
    fn scheme_name(&self, colour: Rgb) -> Option<&'static str> {
        let names = [("tx1", "ink"), ("bg1", "ground")];
        names.into_iter().find(|(_, ours)| self.0[*ours].contains(&colour)).map(|(name, _)| name)
    }

    /// The paint that stands for a colour on any ground. `None` if the colour is in neither palette.
    fn for_any_ground(&self, colour: Rgb) -> Option<Paint> {
        let (name, &[light, dark]) = self.0.iter().find(|(_, pair)| pair.contains(&colour))?;
        if luminance(dark) < luminance(light) {
            return Some(translucent(light, self.0["ground"][0]));
        }

        // The hues for texts are `t0` to `t7`.
        let is_text = name == "muted" || name.ends_with("-text") || name.starts_with('t');
        let wanted = match is_text {
            true => TEXT_LUMINANCES[usize::from(colour != light)],
            false => luminance(light).clamp(MIN_LUMINANCE, MAX_LUMINANCE),
        };
        Some(Paint { colour: with_luminance(light, wanted), opacity: 1.0 })
    }
}

/// The translucent paint that looks like `wash` on `ground`.
fn translucent(Rgb(wash): Rgb, Rgb(ground): Rgb) -> Paint {
    let depths = [0, 1, 2].map(|channel| f64::from(ground[channel]) - f64::from(wash[channel]));
    let opacity = depths.iter().map(|depth| depth / MAX_WASH_DEPTH).fold(MIN_WASH_OPACITY, f64::max);
    let channels =
        [0, 1, 2].map(|channel| (f64::from(ground[channel]) - depths[channel] / opacity).round() as u8);
    Paint { colour: Rgb(channels), opacity }
}

/// The relative luminance of WCAG 2.
fn luminance(Rgb(channels): Rgb) -> f64 {
    let [red, green, blue] = channels.map(to_linear);
    0.2126 * red + 0.7152 * green + 0.0722 * blue
}

fn with_luminance(colour: Rgb, wanted: f64) -> Rgb {
    let factor = wanted / luminance(colour);
    Rgb(colour.0.map(|channel| from_linear(to_linear(channel) * factor)))
}

fn to_linear(channel: u8) -> f64 {
    let value = f64::from(channel) / 255.0;
    if value <= 0.040_45 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
}

fn from_linear(light: f64) -> u8 {
    let value = if light <= 0.003_130_8 { light * 12.92 } else { 1.055 * light.powf(1.0 / 2.4) - 0.055 };
    (value * 255.0).round() as u8
}

pub(super) fn colour(paint: Paint) -> String {
    let alpha = |opacity: f64| match opacity < 1.0 {
        true => format!(r#"<a:alpha val="{}"/>"#, thousandths_of_percent(opacity)),
        false => String::new(),
    };
    if let Some(name) = PALETTE.scheme_name(paint.colour) {
        return format!(r#"<a:schemeClr val="{name}">{}</a:schemeClr>"#, alpha(paint.opacity));
    }

    let Paint { colour, opacity } =
        PALETTE.for_any_ground(paint.colour).unwrap_or(Paint { opacity: 1.0, ..paint });
    format!(r#"<a:srgbClr val="{colour}">{}</a:srgbClr>"#, alpha(opacity * paint.opacity))
}

pub(super) fn alarm() -> Paint {
    Paint { colour: PALETTE.0["alarm"][0], opacity: 1.0 }
}
