//! Rasterizes SVG.

use std::fmt;
use std::sync::{Arc, mpsc};
use std::thread;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{Options, Tree, fontdb::Database};
use svg2pdf::{ConversionOptions, PageOptions};

use crate::film::Film;
use crate::frame_painter::{FramePainter, without_clip};

const REGULAR: &[u8] = include_bytes!("../fonts/DejaVuSans.ttf");
const BOLD: &[u8] = include_bytes!("../fonts/DejaVuSans-Bold.ttf");
const FAMILY: &str = "DejaVu Sans";
/// The most px a side that are drawn.
const MOST_PX: f32 = 32_000.0;
/// The most px in all: with four bytes each, a quarter of a gigabyte.
const MOST_PX_IN_ALL: f32 = 64e6;
/// So many frames of an animation are painted before they are written.
const FRAMES_AHEAD: usize = 32;
/// An SVG px is a 96th of an inch, a point of a PDF a 72nd.
const DPI: f32 = 96.0;

/// Why a picture could not be drawn.
#[derive(Debug)]
pub enum PaintError {
    /// It is no SVG that can be read.
    Svg(resvg::usvg::Error),
    /// It would have more px than are drawn: so many wide and high.
    Large(f32, f32),
    /// It could not be written.
    Written(String),
}

impl fmt::Display for PaintError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PaintError::Svg(error) => write!(f, "it is no SVG that can be drawn: {error}"),
            PaintError::Large(width, height) => write!(
                f,
                "it would be {width} × {height} px, and at most {MOST_PX} a side and {} million in all are drawn",
                MOST_PX_IN_ALL / 1e6
            ),
            PaintError::Written(why) => write!(f, "it could not be written: {why}"),
        }
    }
}

impl std::error::Error for PaintError {}

/// Draws SVG with the fonts that its texts need.
#[derive(Debug)]
pub struct Painter {
    options: Options<'static>,
}

impl Painter {
    /// A painter for pictures that have the texts of this one.
    pub fn new(texts: &str) -> Painter {
        let mut fonts = Database::new();
        fonts.load_font_data(REGULAR.to_vec());
        fonts.load_font_data(BOLD.to_vec());
        if texts.chars().any(|c| !is_ours(c)) {
            fonts.load_system_fonts();
        }
        fonts.set_serif_family(FAMILY);
        fonts.set_sans_serif_family(FAMILY);
        let options =
            Options { font_family: FAMILY.to_owned(), fontdb: Arc::new(fonts), ..Options::default() };
        Painter { options }
    }

    pub(crate) fn tree(&self, svg: &str) -> Result<Tree, PaintError> {
        // A machine's own fonts come before ours in the list of the diagram; whether they are there must not matter.
        let svg = svg.replace("font-family: system-ui, ", "font-family: \"DejaVu Sans\", system-ui, ");
        Tree::from_str(&svg, &self.options).map_err(PaintError::Svg)
    }

    /// As PNG, with so many px for each px of the picture.
    ///
    /// # Errors
    /// If it is no SVG, or too large.
    pub fn png(&self, svg: &str, density: f32) -> Result<Vec<u8>, PaintError> {
        let drawn = self.pixels(svg, density)?;
        drawn.encode_png().map_err(|error| PaintError::Written(error.to_string()))
    }

    /// As a PDF of one page, with vectors and real text.
    ///
    /// # Errors
    /// If it is no SVG.
    pub fn pdf(&self, svg: &str) -> Result<Vec<u8>, PaintError> {
        let tree = self.tree(svg)?;
        svg2pdf::to_pdf(&tree, ConversionOptions::default(), PageOptions { dpi: DPI })
            .map_err(|error| PaintError::Written(error.to_string()))
    }

    /// As an animated GIF. All pictures are of one size.
    ///
    /// # Errors
    /// If there is none, one is no SVG, or they are too large.
    pub fn gif(&self, svgs: &[String], density: f32, frames_per_s: u32) -> Result<Vec<u8>, PaintError> {
        let written = |error: gif::EncodingError| PaintError::Written(error.to_string());
        let (Some(first), Some(last)) = (svgs.first(), svgs.last()) else {
            return Err(PaintError::Written("there is no picture".to_owned()));
        };
        let end = self.pixels(&without_clip(last), density)?;
        let size = (end.width(), end.height());
        let (sender, changes) = mpsc::sync_channel(FRAMES_AHEAD);
        thread::scope(|scope| {
            // One thread paints what each picture changes, while this one chooses the colours and writes the frames.
            scope.spawn(move || {
                let mut frame_painter = FramePainter::new(self, &without_clip(first), density, size);
                let mut between = svgs[..svgs.len() - 1].iter().skip(1);
                // Sending fails once nobody waits for frames.
                between.try_for_each(|svg| sender.send(frame_painter.next(&without_clip(svg))))
            });
            // Half-way there are faint colours that the end lacks.
            let middle = self.pixels(&without_clip(&svgs[svgs.len() / 2]), density)?;
            let samples = [end.data(), middle.data()].concat();
            let mut film = Film::new(size.0, size.1, frames_per_s, &samples).map_err(written)?;
            drop((middle, samples));
            if svgs.len() > 1 {
                let mut frame = self.pixels(&without_clip(first), density)?;
                film.add(frame.data()).map_err(written)?;
                for parts in changes {
                    parts?.iter().for_each(|part| part.copy_to(&mut frame));
                    film.add(frame.data()).map_err(written)?;
                }
            }
            film.finish(end.data()).map_err(written)
        })
    }

    pub(crate) fn pixels(&self, svg: &str, density: f32) -> Result<Pixmap, PaintError> {
        let tree = self.tree(svg)?;
        let [width, height] =
            [tree.size().width(), tree.size().height()].map(|side| (side * density).ceil().max(1.0));
        let fits = width.max(height) <= MOST_PX && width * height <= MOST_PX_IN_ALL;
        let drawn = if fits { Pixmap::new(width as u32, height as u32) } else { None };
        let mut drawn = drawn.ok_or(PaintError::Large(width, height))?;
        resvg::render(&tree, Transform::from_scale(density, density), &mut drawn.as_mut());
        Ok(drawn)
    }
}

/// Whether the crate's own font has a character, or it is none to be seen.
fn is_ours(c: char) -> bool {
    matches!(c,
        '\u{0}'..='\u{24f}' | '\u{2b0}'..='\u{36f}' | '\u{370}'..='\u{3ff}' | '\u{400}'..='\u{45f}'
        | '\u{2000}'..='\u{209f}' | '€' | '\u{2100}'..='\u{214f}' | '\u{2190}'..='\u{22ff}' | '\u{25a0}'..='\u{2606}'
        | '\u{2713}'..='\u{2718}' | '⟨' | '⟩')
}
