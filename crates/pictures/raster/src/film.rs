//! Encodes animated GIFs, which play automatically in slides, chats and READMEs.
//!
//! All frames share one palette to avoid flicker. Each frame after the first stores only the changed rectangle, with
//! its unchanged pixels transparent.

use std::borrow::Cow;

use color_quant::NeuQuant;
use gif::{DisposalMethod, Encoder, Extension, Frame, Repeat};

use crate::signature::SOFTWARE;

/// The delay of the last frame before the loop restarts, in hundredths of a second.
const LAST_FRAME_DELAY_CENTISECONDS: u16 = 200;
/// The approximate number of pixels sampled to choose the palette.
const SAMPLE_PX: usize = 60_000;
/// Of consecutive pixels of one colour, only so many count for the palette. Otherwise nearly all samples would be background.
const MAX_RUN_PX: usize = 16;
/// The transparent palette index, used for unchanged pixels. Long runs of it compress well.
const TRANSPARENT_INDEX: u8 = 255;
/// The size of the cache from colours to palette indices.
const COLOUR_CACHE_SLOTS: usize = 1 << 14;

/// The maximum width and height of a GIF.
pub(crate) const MOST_PX: u32 = u16::MAX as u32;

/// A GIF encoder. Takes RGBA frames and ignores their alpha channel.
pub struct Film {
    encoder: Encoder<Vec<u8>>,
    palette: Palette,
    width: u16,
    /// The frame delay, in hundredths of a second.
    delay: u16,
    before: Vec<u8>,
}

impl std::fmt::Debug for Film {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Film({} px wide)", self.width)
    }
}

#[derive(Clone, Copy)]
struct DirtyRect {
    left: usize,
    top: usize,
    right: usize,
    bottom: usize,
}

impl Film {
    /// Starts an animation. The palette is chosen from `samples`, RGBA pixels that should contain all its colours.
    ///
    /// # Errors
    /// If the width or height is too large for a GIF.
    pub fn new(
        width: u32,
        height: u32,
        frames_per_s: u32,
        samples: &[u8],
    ) -> Result<Film, gif::EncodingError> {
        let side = |px: u32| u16::try_from(px).map_err(|_| too_large());
        let palette = Palette::new(samples);
        let colours = palette.colours.color_map_rgb();
        let mut encoder = Encoder::new(Vec::new(), side(width)?, side(height)?, &colours)?;
        encoder.set_repeat(Repeat::Infinite)?;
        encoder.write_raw_extension(Extension::Comment.into(), &[SOFTWARE.as_bytes()])?;
        let delay = (100 / frames_per_s.max(1)) as u16;
        Ok(Film { encoder, palette, width: side(width)?, delay, before: Vec::new() })
    }

    /// Adds a frame, which must have the animation's size.
    ///
    /// # Errors
    /// If the GIF encoder fails.
    pub fn add(&mut self, frame: &[u8]) -> Result<(), gif::EncodingError> {
        self.write(frame, self.delay)
    }

    /// Adds the last frame with a longer delay, and returns the file. The frame must have the animation's size.
    ///
    /// # Errors
    /// If the GIF encoder fails.
    pub fn finish(mut self, frame: &[u8]) -> Result<Vec<u8>, gif::EncodingError> {
        self.write(frame, LAST_FRAME_DELAY_CENTISECONDS)?;
        self.encoder.into_inner()
    }

    fn write(&mut self, frame: &[u8], delay: u16) -> Result<(), gif::EncodingError> {
        let width = usize::from(self.width);
        let DirtyRect { left, top, right, bottom } = changed_bounds(&self.before, frame, width);
        let mut buffer = Vec::with_capacity((right - left) * (bottom - top));
        let is_first = self.before.len() != frame.len();
        for y in top..bottom {
            let row = (y * width + left) * 4..(y * width + right) * 4;
            let px = frame[row.clone()].as_chunks::<4>().0;
            if is_first {
                buffer.extend(px.iter().map(|px| self.palette.index_of(px)));
                continue;
            }
            let before = &mut self.before[row.clone()];
            let pairs = std::iter::zip(px, before.as_chunks::<4>().0);
            let kept = |(new, old): (&[u8; 4], &[u8; 4])| {
                if new == old { TRANSPARENT_INDEX } else { self.palette.index_of(new) }
            };
            buffer.extend(pairs.map(kept));
            before.copy_from_slice(&frame[row]);
        }
        if is_first {
            frame.clone_into(&mut self.before);
        }
        self.encoder.write_frame(&Frame {
            left: left as u16,
            top: top as u16,
            width: (right - left) as u16,
            height: (bottom - top) as u16,
            buffer: Cow::Owned(buffer),
            delay,
            transparent: (!is_first).then_some(TRANSPARENT_INDEX),
            dispose: DisposalMethod::Keep,
            ..Frame::default()
        })
    }
}

struct Palette {
    colours: NeuQuant,
    /// A cache of (colour, palette index), indexed by `cache_slot`, since searching the palette is slow.
    recent: Vec<([u8; 3], u8)>,
}

impl Palette {
    fn new(samples: &[u8]) -> Palette {
        let runs = samples.as_chunks::<4>().0.chunk_by(|one, next| one == next);
        let samples: Vec<u8> =
            runs.flat_map(|run| run[..run.len().min(MAX_RUN_PX)].as_flattened()).copied().collect();

        // NeuQuant's sampling factor: 1 is best, 30 fastest.
        let care = (samples.len() / 4 / SAMPLE_PX).clamp(1, 30);
        let colours = NeuQuant::new(care as i32, usize::from(TRANSPARENT_INDEX), &samples);
        let black = colours.index_of(&[0, 0, 0, 255]) as u8;
        Palette { colours, recent: vec![([0; 3], black); COLOUR_CACHE_SLOTS] }
    }

    fn index_of(&mut self, &[red, green, blue, _]: &[u8; 4]) -> u8 {
        let colour = [red, green, blue];
        let recent = &mut self.recent[cache_slot(colour)];
        if recent.0 != colour {
            *recent = (colour, self.colours.index_of(&[red, green, blue, 255]) as u8);
        }
        recent.1
    }
}

/// Hashes a colour to its cache slot. Similar colours get different slots.
fn cache_slot([red, green, blue]: [u8; 3]) -> usize {
    let [red, green, blue] = [red, green, blue].map(usize::from);
    (red ^ green << 3 ^ blue << 6) % COLOUR_CACHE_SLOTS
}

fn too_large() -> gif::EncodingError {
    std::io::Error::other(format!("a GIF has at most {MOST_PX} px a side")).into()
}

/// The bounding box of the changed pixels, or a single pixel if the frames are equal.
fn changed_bounds(before: &[u8], frame: &[u8], width: usize) -> DirtyRect {
    let height = frame.len() / 4 / width.max(1);
    if before.len() != frame.len() {
        return DirtyRect { left: 0, top: 0, right: width, bottom: height };
    }
    let mut bounds = DirtyRect { left: width, top: height, right: 0, bottom: 0 };
    let rows = std::iter::zip(before.chunks_exact(width * 4), frame.chunks_exact(width * 4));
    for (y, (old, new)) in rows.enumerate().filter(|(_, (old, new))| old != new) {
        let differs = |x: &usize| old[x * 4..x * 4 + 4] != new[x * 4..x * 4 + 4];
        // Search only outside the bounds found so far.
        bounds.left = (0..bounds.left).find(differs).unwrap_or(bounds.left);
        bounds.right = (bounds.right..width).rfind(differs).map_or(bounds.right, |x| x + 1);
        (bounds.top, bounds.bottom) = (bounds.top.min(y), y + 1);
    }
    if bounds.bottom == 0 { DirtyRect { left: 0, top: 0, right: 1, bottom: 1 } } else { bounds }
}
