//! Decodes arbitrary bytes as text.
//!
//! People save files in UTF-16 (PowerShell's `>`), in a code page of their country, with the ends of lines of other systems, and
//! with the colours of the terminal from which they were copied. Every reader of logs and histories gets its text from here, so
//! that all of them understand the same files.
//!
//! | bytes | text |
//! |---|---|
//! | a byte-order mark | says the encoding, and is left out |
//! | every second byte is 0 | UTF-16 without a mark |
//! | no UTF-8 at all | a code page, which `chardetng` finds out |
//! | UTF-8 with a few other bytes | UTF-8; each of the others is shown as `�` |
//! | `\r\n`; `\r` alone, where no line ends otherwise | `\n` |
//! | escape sequences of terminals | nothing |
//!
//! What was guessed, and what was lost, is among the [`Text::notes`].

mod encoding;
mod escapes;
mod lines;
mod refused;

use std::borrow::Cow;

use crate::encoding::CharDecoder;
use crate::escapes::Escapes;
use crate::lines::Ends;
pub use crate::refused::NotText;

/// A text, and what its reader is to know of how it was read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Text<'a> {
    /// The text. Its lines end with `\n`.
    pub text: Cow<'a, str>,
    /// One sentence each, without a full stop.
    pub notes: Vec<String>,
}

/// The text in a whole file.
pub fn text(bytes: &[u8]) -> Result<Text<'_>, NotText> {
    if let Some(text) = plain(bytes) {
        return Ok(Text { text: text.into(), notes: Vec::new() });
    }
    let mut decoder = Decoder::default();
    // Each stage of the decoder copies its piece.
    let mut text = String::with_capacity(bytes.len());
    for piece in bytes.chunks(1 << 22) {
        text.push_str(&decoder.push(piece)?);
    }
    text.push_str(&decoder.finish()?);
    Ok(Text { text: text.into(), notes: decoder.notes() })
}

/// The same of bytes that nobody else needs: where nothing is to be changed, nothing is copied.
pub fn owned(bytes: Vec<u8>) -> Result<Text<'static>, NotText> {
    if plain(&bytes).is_some() {
        // It is UTF-8, as was just seen.
        let text = String::from_utf8(bytes).unwrap_or_default();
        return Ok(Text { text: text.into(), notes: Vec::new() });
    }
    let Text { text, notes } = text(&bytes)?;
    Ok(Text { text: text.into_owned().into(), notes })
}

/// A text without the escape sequences of terminals: JSON hides them from [`text`].
pub fn without_escapes(text: &str) -> Cow<'_, str> {
    if !text.as_bytes().contains(&escapes::ESCAPE) {
        return text.into();
    }
    Escapes::default().push(text.to_owned(), true).into()
}

/// Bytes that are text as they stand.
fn plain(bytes: &[u8]) -> Option<&str> {
    let is_odd = [0, b'\r', escapes::ESCAPE].iter().any(|odd| bytes.contains(odd));
    std::str::from_utf8(bytes).ok().filter(|text| !is_odd && !text.starts_with('\u{feff}'))
}

/// So many bytes at the beginning tell the encoding and the ends of lines.
const HEAD: usize = 1 << 16;

/// Bytes that come in pieces, cut anywhere. It reads them as [`text`] does.
#[derive(Debug, Default)]
pub struct Decoder {
    /// What came before anything was known.
    head: Vec<u8>,
    letters: Option<CharDecoder>,
    ends: Ends,
    escapes: Escapes,
}

impl Decoder {
    /// The text of the next piece, as far as it is known. The first of it comes after 64 kB, or with [`Decoder::finish`].
    pub fn push(&mut self, bytes: &[u8]) -> Result<String, NotText> {
        if self.letters.is_some() {
            return Ok(self.decode(bytes, false));
        }
        self.head.extend_from_slice(bytes);
        if self.head.len() < HEAD { Ok(String::new()) } else { self.begin(false) }
    }

    /// The rest of the text.
    pub fn finish(&mut self) -> Result<String, NotText> {
        if self.letters.is_none() { self.begin(true) } else { Ok(self.decode(&[], true)) }
    }

    /// What was guessed, and what was lost.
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
