//! Pictures for programs that read no SVG. What goes in is SVG as `lightcone-diagram` writes it, what comes out is the same on
//! every machine: texts are set in a font that is part of this crate (`fonts/`), and only characters that it lacks are looked
//! for among those of the machine.
//!
//! ```
//! let svg = r#"<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20"><text y="15">A</text></svg>"#;
//! let painter = lightcone_raster::Painter::new(svg);
//! assert!(painter.png(svg, 2.0).unwrap().starts_with(b"\x89PNG"));
//! assert!(painter.pdf(svg).unwrap().starts_with(b"%PDF"));
//! ```

#[cfg(feature = "svg")]
mod compat;
pub mod film;
#[cfg(feature = "svg")]
mod frame_painter;
#[cfg(feature = "svg")]
mod pages;
#[cfg(feature = "svg")]
mod paint;

#[cfg(feature = "svg")]
pub use paint::{PaintError, Painter};

#[cfg(feature = "svg")]
#[doc(hidden)]
pub use self::compat::Bad;
