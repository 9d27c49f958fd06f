//! Prepares a diagram's SVG as a file for other programs.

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

/// Repeats each shape's colours as attributes, for programs that ignore style sheets. Programs that do read the style
/// sheet let it override the attributes.
pub fn with_attributes(svg: &str) -> String {
    let sheet = svg.rsplit_once("<style>").and_then(|(_, rest)| rest.split_once("</style>"));
    let light = sheet.and_then(|(css, _)| css.split("@media").next()).unwrap_or_default();
    let styles = StyleSheet::new(light);

    let mut layer = "";
    let mut file = String::new();
    for line in svg.split_inclusive('\n') {
        let tag = line.strip_prefix('<').and_then(|rest| rest.split_once(" class=\""));
        let tag = tag.and_then(|(element, rest)| Some((element, rest.split_once('"')?.0)));
        let mut attributes = String::new();
        match tag {
            Some(("g", class)) => layer = class.trim_start_matches("layer-"),
            Some((element @ ("line" | "path" | "circle" | "rect" | "text"), classes)) => {
                // Without `paint-order`, a text's halo would cover its letters.
                let is_wanted =
                    |name: &str| PAINTS.contains(&name) && !(element == "text" && name.starts_with("stroke"));
                for (name, value) in
                    styles.properties(layer, element, classes).iter().filter(|it| is_wanted(it.0))
                {
                    let _ = write!(attributes, " {name}=\"{}\"", value.replace("transparent", "none"));
                }
            }
            _ => {}
        }

        let end = line.find('>').map_or(0, |end| line[..end].trim_end_matches('/').len());
        file.extend([&line[..end], &attributes, &line[end..]]);
    }
    file
}

/// Removes the background rectangle. The halos around texts, and the overlay that fades future events, still have the
/// background's colour.
pub fn without_ground(svg: &str) -> String {
    svg.split_inclusive('\n').filter(|line| !line.starts_with("<rect class=\"ground\"")).collect()
}
