//! Prepares a diagram's SVG as a file for other programs.

use std::collections::BTreeMap;
use std::fmt::Write;

use super::style::StyleSheet;

/// The properties that say how a shape is painted.
const PAINTS: [&str; 9] = [
    "fill",
    "fill-opacity",
    "fill-rule",
    "stroke",
    "stroke-opacity",
    "stroke-width",
    "stroke-dasharray",
    "opacity",
    "font-weight",
];

/// The properties of a text's halo.
const HALO: [&str; 3] = ["stroke", "stroke-width", "stroke-linejoin"];
/// The attributes that keep a halo's copy of a text from being filled, read aloud or selected.
const HALO_ONLY: &str =
    r#"fill="none" style="fill:none;user-select:none;pointer-events:none" aria-hidden="true""#;

/// Repeats each shape's colours as attributes, for programs that ignore style sheets. Programs that do read the style
/// sheet let it override the attributes.
///
/// A text's halo becomes a copy beneath the text: without `paint-order`, its own stroke would cover its letters.
pub fn with_attributes(svg: &str) -> String {
    let sheet = svg.rsplit_once("<style>").and_then(|(_, rest)| rest.split_once("</style>"));
    let light = sheet.and_then(|(css, _)| css.split("@media").next()).unwrap_or_default();
    let styles = StyleSheet::new(light);

    let mut known = BTreeMap::new();
    let mut layer = "";
    let mut file = String::new();
    let mut rest = svg;
    for line in svg.split_inclusive('\n') {
        let tag = line.strip_prefix('<').and_then(|rest| rest.split_once(" class=\""));
        let tag = tag.and_then(|(element, rest)| Some((element, rest.split_once('"')?.0)));
        let end = line.find('>').map_or(0, |end| line[..end].trim_end_matches('/').len());
        let mut added = "";
        match tag {
            Some(("g", class)) => layer = class.trim_start_matches("layer-"),
            Some((element @ ("line" | "path" | "circle" | "rect" | "text"), classes)) => {
                let entry = known.entry((layer, element, classes));
                let (own, halo) =
                    entry.or_insert_with(|| attributes_and_halo(&styles, layer, element, classes));
                if let Some(halo) = halo {
                    let _ = writeln!(file, "{}{halo} {HALO_ONLY}>{}</text>", &line[..end], words(rest));
                }
                added = own;
            }
            _ => {}
        }

        file.extend([&line[..end], added, &line[end..]]);
        rest = &rest[line.len()..];
    }
    // CairoSVG garbles all letters with this keyword, unless it is in small letters. Browsers ignore its case.
    file.replace("text-rendering: geometricPrecision;", "text-rendering: geometricprecision;")
}

/// An element's attributes, and those of its halo if it is a text that has one.
fn attributes_and_halo(
    styles: &StyleSheet,
    layer: &str,
    element: &str,
    classes: &str,
) -> (String, Option<String>) {
    let mut properties = styles.properties(layer, element, classes);
    if element != "text" || properties.get("stroke").is_none_or(|stroke| stroke == "none") {
        return (attributes(&properties, &PAINTS), None);
    }

    let halo = attributes(&properties, &HALO) + &attributes(&properties, &["opacity", "font-weight"]);
    properties.retain(|name, _| !name.starts_with("stroke"));
    (format!(" style=\"stroke:none\"{}", attributes(&properties, &PAINTS)), Some(halo))
}

fn attributes(properties: &BTreeMap<String, String>, names: &[&str]) -> String {
    let wanted = properties.iter().filter(|(name, _)| names.contains(&name.as_str()));
    wanted.map(|(name, value)| format!(" {name}=\"{}\"", value.replace("transparent", "none"))).collect()
}

/// The words of the `text` element that begins `svg`, without its `title`.
fn words(svg: &str) -> &str {
    let element = svg.split_once("</text>").unwrap_or_default().0;
    element.rsplit_once('>').unwrap_or_default().1
}

/// Removes the background rectangle. The halos around texts, and the overlay that fades future events, still have the
/// background's colour.
pub fn without_ground(svg: &str) -> String {
    svg.split_inclusive('\n').filter(|line| !line.starts_with("<rect class=\"ground\"")).collect()
}
