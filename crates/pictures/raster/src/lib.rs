//! Converts the SVG that `lightcone-diagram` writes to PNG, PDF and animated GIF. Text uses a bundled font (`fonts/`),
//! so the output is the same on every machine. System fonts are used only for characters that the bundled font lacks.
//! Read `paint.rs` first.
//!
//! ```
//! let svg = r#"<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20"><text y="15">A</text></svg>"#;
//! let painter = lightcone_raster::Painter::new(svg);
//! assert!(painter.png(svg, 2.0).unwrap().starts_with(b"\x89PNG"));
//! assert!(painter.pdf(svg).unwrap().starts_with(b"%PDF"));
//! ```
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod film;
#[cfg(feature = "svg")]
mod frame_painter;
#[cfg(feature = "svg")]
mod glyphs;
#[cfg(feature = "svg")]
mod pages;
#[cfg(feature = "svg")]
mod paint;
mod signature;

#[cfg(feature = "svg")]
pub use paint::{PaintError, Painter};
pub use signature::is_own_file;

/// The bundled TrueType files: the typeface of the pictures, then a fallback with more mathematical signs.
pub static FONTS: &[&[u8]] = &[
    include_bytes!("../fonts/LightconeSans-Regular.ttf"),
    include_bytes!("../fonts/LightconeSans-Bold.ttf"),
    include_bytes!("../fonts/DejaVuSans.ttf"),
    include_bytes!("../fonts/DejaVuSans-Bold.ttf"),
];
