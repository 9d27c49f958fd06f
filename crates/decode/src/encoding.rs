//! Decodes bytes into characters.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Decoder, Encoding, UTF_16BE, UTF_16LE};

use crate::refused::{NotText, refuse};

/// The number of bytes, starting at an invalid UTF-8 byte, that are examined to detect a code page.
const CODE_PAGE_SAMPLE_BYTES: usize = 1 << 16;

#[derive(Debug)]
pub(crate) struct CharDecoder {
    how: Decoding,
    /// Bytes that cannot be decoded until more input arrives.
    rest: Vec<u8>,
    lines: u32,
    /// Whether a byte order mark or a valid multi-byte UTF-8 character has been seen.
    is_surely_utf8: bool,
    /// The number of undecodable bytes, and the line of the first, counted from 1.
    strays: Option<(u32, u32)>,
}

enum Decoding {
    Utf8,
    Other { decoder: Box<Decoder>, encoding: &'static Encoding, is_guess: bool },
}

impl std::fmt::Debug for Decoding {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Decoding::Utf8 => "UTF-8",
            Decoding::Other { encoding, .. } => encoding.name(),
        })
    }
}

impl Decoding {
    fn other(encoding: &'static Encoding, is_guess: bool) -> Decoding {
        Decoding::Other { decoder: Box::new(encoding.new_decoder_without_bom_handling()), encoding, is_guess }
    }
}

impl CharDecoder {
    /// Chooses a decoder from the start of a file. Also returns the length of the byte order mark.
    pub fn of(head: &[u8]) -> Result<(CharDecoder, usize), NotText> {
        let marked = Encoding::for_bom(head);
        let how = match marked {
            Some((encoding, _)) if encoding == UTF_16LE || encoding == UTF_16BE => {
                Decoding::other(encoding, false)
            }
            Some(_) => Decoding::Utf8,
            None => match detect_utf16(head) {
                Some(encoding) => Decoding::other(encoding, false),
                None => refuse(head).map_or(Ok(Decoding::Utf8), Err)?,
            },
        };
        let letters =
            CharDecoder { how, rest: Vec::new(), lines: 0, is_surely_utf8: marked.is_some(), strays: None };
        Ok((letters, marked.map_or(0, |(_, length)| length)))
    }

    pub fn push(&mut self, bytes: &[u8], is_all: bool) -> String {
        let mut text = String::new();
        if matches!(self.how, Decoding::Utf8) {
            self.rest.extend_from_slice(bytes);
            self.push_utf8(&mut text, is_all);
            if !matches!(self.how, Decoding::Utf8) {
                let rest = std::mem::take(&mut self.rest);
                self.push_other(&rest, &mut text, is_all);
            }
        } else {
            self.push_other(bytes, &mut text, is_all);
        }
        self.lines += count_newlines(&text);
        text
    }

    /// Decodes `rest` as UTF-8. Stops and switches the decoding if it detects a code page.
    fn push_utf8(&mut self, text: &mut String, is_all: bool) {
        let rest = std::mem::take(&mut self.rest);
        let mut at = 0;
        while at < rest.len() {
            let error = match std::str::from_utf8(&rest[at..]) {
                Ok(good) => {
                    self.is_surely_utf8 |= !good.is_ascii();
                    text.push_str(good);
                    return;
                }
                Err(error) => error,
            };
            let good = std::str::from_utf8(&rest[at..at + error.valid_up_to()]).unwrap_or_default();
            self.is_surely_utf8 |= !good.is_ascii();
            text.push_str(good);
            at += good.len();
            let wants_more = match error.error_len() {
                // The character may continue in the next chunk.
                None => !is_all,
                Some(_) => self.may_be_code_page() && !is_all && rest.len() - at < CODE_PAGE_SAMPLE_BYTES,
            };
            if wants_more {
                self.rest = rest[at..].to_vec();
                return;
            }
            if self.may_be_code_page()
                && let Some(encoding) = code_page(good, &rest[at..])
            {
                self.how = Decoding::other(encoding, true);
                self.rest = rest[at..].to_vec();
                return;
            }
            self.strays.get_or_insert_with(|| (0, self.lines + count_newlines(text) + 1)).0 += 1;
            text.push(char::REPLACEMENT_CHARACTER);
            at += error.error_len().unwrap_or(rest.len() - at);
        }
    }

    /// Whether to try code page detection at the next invalid byte. Tries are limited, since each reads a whole
    /// [`CODE_PAGE_SAMPLE_BYTES`].
    fn may_be_code_page(&self) -> bool {
        const TRIES: u32 = 32;
        !self.is_surely_utf8 && self.strays.is_none_or(|(count, _)| count < TRIES)
    }

    fn push_other(&mut self, bytes: &[u8], text: &mut String, is_all: bool) {
        let Decoding::Other { decoder, .. } = &mut self.how else { return };
        let room = decoder.max_utf8_buffer_length(bytes.len()).unwrap_or(bytes.len() * 3 + 16);
        let mut letters = String::with_capacity(room);
        let (_, _, is_lossy) = decoder.decode_to_string(bytes, &mut letters, is_all);
        if is_lossy {
            let lost = letters.matches(char::REPLACEMENT_CHARACTER).count() as u32;
            let before = letters.split(char::REPLACEMENT_CHARACTER).next().unwrap_or_default();
            let line = self.lines + count_newlines(text) + count_newlines(before) + 1;
            self.strays.get_or_insert((0, line)).0 += lost;
        }
        text.push_str(&letters);
    }

    pub fn notes(&self) -> Vec<String> {
        let (name, guess) = match &self.how {
            Decoding::Other { encoding, is_guess, .. } => {
                (encoding.name(), is_guess.then_some(encoding.name()))
            }
            Decoding::Utf8 => ("UTF-8", None),
        };
        let guess =
            guess.map(|name| format!("this is no UTF-8: it was read as {name}, as its letters suggest"));
        let strays = self.strays.map(|(count, line)| match count {
            1 => format!("a byte on line {line} is no {name}, and is shown as �"),
            _ => format!("{count} bytes are no {name}, the first on line {line}; each is shown as �"),
        });
        guess.into_iter().chain(strays).collect()
    }
}

/// Detects UTF-16 without a byte order mark: in most characters, one of the two bytes is 0.
fn detect_utf16(head: &[u8]) -> Option<&'static Encoding> {
    let pairs = head.len() / 2;
    let zeros = |place: usize| head.chunks_exact(2).filter(|pair| pair[place] == 0).count();
    let [first, second] = [zeros(0), zeros(1)];
    match () {
        () if pairs == 0 => None,
        () if second > pairs * 2 / 3 && first < pairs / 20 + 1 => Some(UTF_16LE),
        () if first > pairs * 2 / 3 && second < pairs / 20 + 1 => Some(UTF_16BE),
        () => None,
    }
}

/// Guesses the code page of `rest`, which follows the ASCII text `before`. Returns `None` if the input looks like UTF-8
/// with a few corrupt bytes.
fn code_page(before: &str, rest: &[u8]) -> Option<&'static Encoding> {
    let window = &rest[..rest.len().min(CODE_PAGE_SAMPLE_BYTES)];
    if is_mostly_utf8(window) {
        return None;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    let start = before.len().saturating_sub(200);
    detector.feed(&before.as_bytes()[start..], false);
    detector.feed(window, true);
    let encoding = detector.guess(None, Utf8Detection::Deny);
    let (letters, _) = encoding.decode_without_bom_handling(window);
    let word = before.rsplit(|letter: char| !letter.is_alphabetic()).next().unwrap_or_default();
    let (likely, unlikely) = plausibility_counts(&(word.to_owned() + &letters));
    (likely > unlikely).then_some(encoding)
}

/// Judges a trial decoding: counts its non-ASCII characters as `(plausible, implausible)`. Letters within words and
/// symbols such as dashes are plausible.
fn plausibility_counts(text: &str) -> (usize, usize) {
    let (mut likely, mut unlikely) = (0, 0);
    for word in text.split(|letter: char| !letter.is_alphabetic()) {
        let foreign = word.chars().filter(|letter| !letter.is_ascii()).count();
        let length = word.chars().count();
        *(if length > foreign || length > 2 { &mut likely } else { &mut unlikely }) += foreign;
    }
    for sign in text.chars().filter(|sign| !sign.is_ascii() && !sign.is_alphabetic()) {
        let is_lost = sign.is_control() || sign == char::REPLACEMENT_CHARACTER;
        *(if is_lost { &mut unlikely } else { &mut likely }) += 1;
    }
    (likely, unlikely)
}

fn is_mostly_utf8(bytes: &[u8]) -> bool {
    let (mut good, mut bad) = (0, 0);
    for chunk in bytes.utf8_chunks() {
        good += chunk.valid().chars().filter(|letter| !letter.is_ascii()).count();
        bad += usize::from(!chunk.invalid().is_empty());
    }
    // Allow for a truncated last character.
    good > 0 && good + 1 >= bad
}

fn count_newlines(text: &str) -> u32 {
    text.bytes().filter(|&byte| byte == b'\n').count() as u32
}
