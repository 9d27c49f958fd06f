//! Animations: GIF, which slides, messengers and READMEs play by themselves.
//!
//! All frames share one palette, so that nothing flickers, and after the first a frame holds only the rectangle that
//! changed, and in it only the px that did.

use std::borrow::Cow;

use color_quant::NeuQuant;
use gif::{DisposalMethod, Encoder, Frame, Repeat};

/// How long the last frame stands before all begins again, in hundredths of a second.
const REST: u16 = 200;
/// The palette is chosen from about so many px.
const SAMPLE_PX: usize = 200_000;
/// The palette's last place stands for px that stay as they are: a file with long runs of it is small.
const CLEAR: u8 = 255;
/// How many colours are remembered with their places in the palette.
const SLOTS: usize = 1 << 14;

/// The most px a side that a GIF can have.
pub const MOST_PX: u32 = u16::MAX as u32;

/// An animation that is being put together, of frames with four bytes a px: red, green, blue and a fourth that is not
/// looked at.
pub struct Film {
    encoder: Encoder<Vec<u8>>,
    palette: Palette,
    width: u16,
    /// How long a frame stands, in hundredths of a second.
    delay: u16,
    before: Vec<u8>,
}

impl std::fmt::Debug for Film {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Film({} px wide)", self.width)
    }
}

/// The part of a frame that differs from the one before.
#[derive(Clone, Copy)]
struct DirtyRect {
    left: usize,
    top: usize,
    right: usize,
    bottom: usize,
}

impl Film {
    /// An empty animation. Its colours are chosen from frames that have them all, such as the first and the last.
    ///
    /// # Errors
    /// If it is too large for a GIF.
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
        let delay = (100 / frames_per_s.max(1)) as u16;
        Ok(Film { encoder, palette, width: side(width)?, delay, before: Vec::new() })
    }

    /// Adds a frame.
    ///
    /// # Errors
    /// If it is not of the animation's size.
    pub fn add(&mut self, frame: &[u8]) -> Result<(), gif::EncodingError> {
        self.write(frame, self.delay)
    }

    /// Adds the last frame, which stands for a while, and gives the file.
    ///
    /// # Errors
    /// If it is not of the animation's size.
    pub fn finish(mut self, frame: &[u8]) -> Result<Vec<u8>, gif::EncodingError> {
        self.write(frame, REST)?;
        self.encoder.into_inner()
    }

    fn write(&mut self, frame: &[u8], delay: u16) -> Result<(), gif::EncodingError> {
        let width = usize::from(self.width);
        let DirtyRect { left, top, right, bottom } = changed(&self.before, frame, width);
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
                if new == old { CLEAR } else { self.palette.index_of(new) }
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
            transparent: (!is_first).then_some(CLEAR),
            dispose: DisposalMethod::Keep,
            ..Frame::default()
        })
    }
}

/// The colours of an animation.
struct Palette {
    colours: NeuQuant,
    /// What colours have become, each at its [`slot`]: to search the palette takes long.
    recent: Vec<([u8; 3], u8)>,
}

impl Palette {
    fn new(samples: &[u8]) -> Palette {
        // Of so many px one is looked at: 1 is best, 30 fastest.
        let care = (samples.len() / 4 / SAMPLE_PX).clamp(1, 30);
        let colours = NeuQuant::new(care as i32, usize::from(CLEAR), samples);
        let black = colours.index_of(&[0, 0, 0, 255]) as u8;
        Palette { colours, recent: vec![([0; 3], black); SLOTS] }
    }

    fn index_of(&mut self, &[red, green, blue, _]: &[u8; 4]) -> u8 {
        let colour = [red, green, blue];
        let recent = &mut self.recent[slot(colour)];
        if recent.0 != colour {
            *recent = (colour, self.colours.index_of(&[red, green, blue, 255]) as u8);
        }
        recent.1
    }
}

/// Where a colour is remembered. Similar colours have different slots.
fn slot([red, green, blue]: [u8; 3]) -> usize {
    let [red, green, blue] = [red, green, blue].map(usize::from);
    (red ^ green << 3 ^ blue << 6) % SLOTS
}

fn too_large() -> gif::EncodingError {
    std::io::Error::other(format!("a GIF has at most {MOST_PX} px a side")).into()
}

/// The least rectangle with all that differs; a px of it where nothing does.
fn changed(before: &[u8], frame: &[u8], width: usize) -> DirtyRect {
    let height = frame.len() / 4 / width.max(1);
    if before.len() != frame.len() {
        return DirtyRect { left: 0, top: 0, right: width, bottom: height };
    }
    let mut bounds = DirtyRect { left: width, top: height, right: 0, bottom: 0 };
    let rows = std::iter::zip(before.chunks_exact(width * 4), frame.chunks_exact(width * 4));
    for (y, (old, new)) in rows.enumerate().filter(|(_, (old, new))| old != new) {
        let differs = |x: &usize| old[x * 4..x * 4 + 4] != new[x * 4..x * 4 + 4];
        // What lies between both is changed already.
        bounds.left = (0..bounds.left).find(differs).unwrap_or(bounds.left);
        bounds.right = (bounds.right..width).rfind(differs).map_or(bounds.right, |x| x + 1);
        (bounds.top, bounds.bottom) = (bounds.top.min(y), y + 1);
    }
    if bounds.bottom == 0 { DirtyRect { left: 0, top: 0, right: 1, bottom: 1 } } else { bounds }
}
