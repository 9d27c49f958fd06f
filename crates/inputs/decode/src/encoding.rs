//! Decodes bytes into characters.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Decoder, Encoding, UTF_8};

use crate::SAMPLE_BYTES;
use crate::refused::{NotText, refuse};

#[derive(Default)]
pub(crate) struct CharDecoder {
    /// `None` while all input has been ASCII, which reads the same in UTF-8 and in every code page.
    decoder: Option<Decoder>,
    is_guess: bool,
    has_begun: bool,
    lines: usize,
    /// The number of undecodable bytes, and the line of the first, counted from 1.
    strays: Option<(usize, usize)>,
}

impl CharDecoder {
    /// Decodes the first `length` bytes. The others only help to guess the encoding.
    pub fn push(&mut self, bytes: &[u8], length: usize, is_last: bool) -> Result<String, NotText> {
        if !std::mem::replace(&mut self.has_begun, true) {
            match Encoding::for_bom(bytes) {
                Some((encoding, _)) => self.decoder = Some(encoding.new_decoder_with_bom_removal()),
                None => refuse(sample(bytes))?,
            }
        }

        let ascii = Encoding::ascii_valid_up_to(bytes);
        if self.decoder.is_none() && ascii < length {
            // chardetng also looks at the two letters before the first that is not ASCII.
            let encoding = guess(sample(&bytes[ascii.saturating_sub(2)..]));
            self.is_guess = encoding != UTF_8;
            self.decoder = Some(encoding.new_decoder_without_bom_handling());
        }

        let mut for_ascii = UTF_8.new_decoder_without_bom_handling();
        let decoder = self.decoder.as_mut().unwrap_or(&mut for_ascii);
        let mut text = String::with_capacity(decoder.max_utf8_buffer_length(length).unwrap_or_default());
        let (_, _, is_lossy) = decoder.decode_to_string(&bytes[..length], &mut text, is_last);
        if is_lossy {
            let mut parts = text.split(char::REPLACEMENT_CHARACTER);
            let line = self.lines + count_newlines(parts.next().unwrap_or_default()) + 1;
            self.strays.get_or_insert((0, line)).0 += parts.count();
        }
        self.lines += count_newlines(&text);
        Ok(text)
    }

    pub fn notes(&self) -> Vec<String> {
        let name = self.decoder.as_ref().map_or(UTF_8, Decoder::encoding).name();
        let guess =
            self.is_guess.then(|| format!("this is no UTF-8: it was read as {name}, as its letters suggest"));
        let strays = self.strays.map(|(count, line)| match count {
            1 => format!("a byte on line {line} is no {name}, and is shown as �"),
            _ => format!("{count} bytes are no {name}, the first on line {line}; each is shown as �"),
        });
        guess.into_iter().chain(strays).collect()
    }
}

fn sample(bytes: &[u8]) -> &[u8] {
    &bytes[..bytes.len().min(SAMPLE_BYTES)]
}

/// The sample may end within a character.
fn guess(sample: &[u8]) -> &'static Encoding {
    // chardetng would say the same, but takes much longer.
    if str::from_utf8(sample).err().is_none_or(|error| error.error_len().is_none()) {
        return UTF_8;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(sample, false);
    detector.guess(None, Utf8Detection::Deny)
}

fn count_newlines(text: &str) -> usize {
    text.bytes().filter(|&byte| byte == b'\n').count()
}
