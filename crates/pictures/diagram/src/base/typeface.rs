//! Lightcone Sans, the typeface of all pictures. `fonts/subset.py` cuts it out of Inter.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

pub const NAME: &str = "Lightcone Sans";

/// The value for `font-family`. The fallbacks are about as narrow as the typeface, which `system-ui` need not be.
pub const FAMILIES: &str =
    "Lightcone Sans, Arial, Liberation Sans, Roboto, DejaVu Sans Condensed, sans-serif";

/// One file of the typeface.
#[derive(Debug)]
#[non_exhaustive]
pub struct Face {
    pub weight: u16,
    /// The characters, as a CSS `unicode-range`.
    pub range: &'static str,
    pub woff2: &'static [u8],
}

/// The characters of the basic files besides ASCII.
const BASIC_SIGNS: &str = "·×’…→−\u{202f}";
const BASIC_UNICODE_RANGE: &str = "U+20-7E, U+B7, U+D7, U+2019, U+2026, U+202F, U+2192, U+2212";
const EXTRA_UNICODE_RANGE: &str = "U+A0-2C7C";

/// The basic files come last, since a browser tries the last matching face first.
pub static FACES: [Face; 4] = [
    Face {
        weight: 400,
        range: EXTRA_UNICODE_RANGE,
        woff2: include_bytes!("../../fonts/extra-regular.woff2"),
    },
    Face { weight: 700, range: EXTRA_UNICODE_RANGE, woff2: include_bytes!("../../fonts/extra-bold.woff2") },
    Face {
        weight: 400,
        range: BASIC_UNICODE_RANGE,
        woff2: include_bytes!("../../fonts/basic-regular.woff2"),
    },
    Face { weight: 700, range: BASIC_UNICODE_RANGE, woff2: include_bytes!("../../fonts/basic-bold.woff2") },
];

/// Adds the faces that an SVG document needs, after its first `</title>`.
pub fn embedded(mut svg: String) -> String {
    const AFTER: &str = "</title>\n";
    // No font file contains `⋯`, the sign of an axis break, so that sign is no reason to embed the extra files.
    let is_basic = svg.chars().all(|c| c.is_ascii() || c == '⋯' || BASIC_SIGNS.contains(c));
    let rule = |Face { weight, range, woff2 }: &Face| {
        format!(
            "@font-face {{ font-family: {NAME}; font-weight: {weight}; font-display: swap; unicode-range: {range}; \
             src: url(data:font/woff2;base64,{}); }}",
            STANDARD.encode(woff2)
        )
    };
    let rules: Vec<String> =
        FACES.iter().filter(|face| face.range == BASIC_UNICODE_RANGE || !is_basic).map(rule).collect();
    if let Some(index) = svg.find(AFTER) {
        svg.insert_str(index + AFTER.len(), &format!("<style id=\"typeface\">{}</style>\n", rules.join(" ")));
    }
    svg
}

/// Removes the embedded faces from an SVG document. A browser loads them anew for each image, which is too slow for
/// a list of thumbnails.
pub fn without_faces(svg: &str) -> String {
    svg.split_inclusive('\n').filter(|line| !line.starts_with("<style id=\"typeface\">")).collect()
}
