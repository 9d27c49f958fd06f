//! Decodes arbitrary bytes as text.
//!
//! Files arrive in UTF-16 (PowerShell's `>`) or a legacy code page, with various line endings, and with terminal colour
//! codes. All log and history parsers use this crate, so they all accept the same files. Start with `text` and
//! `Decoder` in this file.
//!
//! - A byte order mark selects the encoding and is dropped.
//! - If every second byte is 0, the file is read as UTF-16.
//! - A file that is not UTF-8 is read in the code page that `chardetng` guesses.
//! - Stray bytes in a UTF-8 file become `�`.
//! - `\r\n` becomes `\n`. So does a lone `\r`, if the file has no other line endings.
//! - Terminal escape sequences are removed.
//!
//! [`Text::notes`] reports guessed encodings and lost bytes.

mod encoding;
mod escapes;
mod lines;
mod refused;

use std::borrow::Cow;

use crate::encoding::CharDecoder;
use crate::escapes::Escapes;
use crate::lines::Ends;
pub use crate::refused::NotText;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Text<'a> {
    /// Line endings are normalized to `\n`.
    pub text: Cow<'a, str>,
    /// Warnings about guessed encodings and lost bytes: one sentence each, without a full stop.
    pub notes: Vec<String>,
}

/// Decodes a whole file.
pub fn text(bytes: &[u8]) -> Result<Text<'_>, NotText> {
    if let Some(text) = plain(bytes) {
        return Ok(Text { text: text.into(), notes: Vec::new() });
    }
    let mut decoder = Decoder::default();
    // Decode in chunks to save memory: each stage of the decoder copies its input.
    let mut text = String::with_capacity(bytes.len());
    for piece in bytes.chunks(1 << 22) {
        text.push_str(&decoder.push(piece)?);
    }
    text.push_str(&decoder.finish()?);
    Ok(Text { text: text.into(), notes: decoder.notes() })
}

/// Like `text`, but takes ownership. Reuses the buffer if no conversion is needed.
pub fn owned(bytes: Vec<u8>) -> Result<Text<'static>, NotText> {
    if plain(&bytes).is_some() {
        // Cannot fail: `plain` has validated the UTF-8.
        let text = String::from_utf8(bytes).unwrap_or_default();
        return Ok(Text { text: text.into(), notes: Vec::new() });
    }
    let Text { text, notes } = text(&bytes)?;
    Ok(Text { text: text.into_owned().into(), notes })
}

/// Strips terminal escape sequences. Needed for strings from JSON, whose escaping hides them from [`text`].
pub fn without_escapes(text: &str) -> Cow<'_, str> {
    if !text.as_bytes().contains(&escapes::ESCAPE) {
        return text.into();
    }
    Escapes::default().push(text.to_owned(), true).into()
}

/// Returns the bytes as a string if they need no conversion.
fn plain(bytes: &[u8]) -> Option<&str> {
    let is_odd = [0, b'\r', escapes::ESCAPE].iter().any(|odd| bytes.contains(odd));
    std::str::from_utf8(bytes).ok().filter(|text| !is_odd && !text.starts_with('\u{feff}'))
}

/// The number of leading bytes used to detect the encoding and the line endings.
const HEAD: usize = 1 << 16;

/// The streaming form of [`text`]. Chunks may be split at any byte.
#[derive(Debug, Default)]
pub struct Decoder {
    /// Input buffered until the encoding is detected.
    head: Vec<u8>,
    letters: Option<CharDecoder>,
    ends: Ends,
    escapes: Escapes,
}

impl Decoder {
    /// Decodes the next chunk. Output is held back until 64 kB have arrived or [`Decoder::finish`] is called.
    pub fn push(&mut self, bytes: &[u8]) -> Result<String, NotText> {
        if self.letters.is_some() {
            return Ok(self.decode(bytes, false));
        }
        self.head.extend_from_slice(bytes);
        if self.head.len() < HEAD { Ok(String::new()) } else { self.begin(false) }
    }

    pub fn finish(&mut self) -> Result<String, NotText> {
        if self.letters.is_none() { self.begin(true) } else { Ok(self.decode(&[], true)) }
    }

    pub fn notes(&self) -> Vec<String> {
        self.letters.iter().flat_map(CharDecoder::notes).collect()
    }

    fn begin(&mut self, is_all: bool) -> Result<String, NotText> {
        let head = std::mem::take(&mut self.head);
        let (letters, mark) = CharDecoder::of(&head)?;
        self.letters = Some(letters);
        Ok(self.decode(&head[mark..], is_all))
    }

    fn decode(&mut self, bytes: &[u8], is_all: bool) -> String {
        let Some(letters) = &mut self.letters else { return String::new() };
        let text = letters.push(bytes, is_all);
        let text = self.escapes.push(text, is_all);
        self.ends.push(text, is_all)
    }
}
