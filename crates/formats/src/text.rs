//! Small pieces of text: one-line excerpts, exact times, percent-encoding.

use lightcone_sim::Ns;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// The maximum number of characters of input quoted in an error.
const MAX_EXCERPT_CHARS: usize = 60;
/// The maximum length of an error message, in characters.
const MAX_ERROR_CHARS: usize = 300;

pub(crate) fn excerpt(text: &str) -> String {
    shorten(text, MAX_EXCERPT_CHARS)
}

pub(crate) fn one_line(text: &str) -> String {
    shorten(text, MAX_ERROR_CHARS)
}

pub(crate) fn shorten(text: &str, most: usize) -> String {
    let mut chars = text.chars().map(|c| if c.is_control() { ' ' } else { c });
    let mut short: String = chars.by_ref().take(most).collect();
    if chars.next().is_some() {
        short.push('…');
    }
    short
}

/// Formats a time losslessly in a natural unit: `2.31s`, `150ms`, `7ns`.
pub(crate) fn exact_time(time: Ns) -> String {
    let (unit, digits) = match time.0 {
        0 => return "0s".to_owned(),
        1_000_000_000.. => ("s", 9),
        1_000_000.. => ("ms", 6),
        1_000.. => ("us", 3),
        _ => ("ns", 0),
    };
    let scale = 10u64.pow(digits);
    let (whole, rest) = (time.0 / scale, time.0 % scale);
    if rest == 0 {
        return format!("{whole}{unit}");
    }
    let fraction = format!("{rest:0width$}", width = digits as usize);
    format!("{whole}.{}{unit}", fraction.trim_end_matches('0'))
}

/// Quotes and brackets would work in a URL, but break links in mail, chat and Markdown.
#[rustfmt::skip]
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b':').remove(b',').remove(b'@').remove(b'/');

pub fn push_encoded(link: &mut String, text: &str) {
    link.extend(utf8_percent_encode(text, ENCODED));
}

/// Refuses a `%` without two digits, which is the sign of a link that was cut short.
pub fn decode(text: &str) -> Option<String> {
    let decoded = percent_decode_str(text).decode_utf8().ok()?;
    // Each complete escape turns three bytes into one.
    let is_whole = text.len() - decoded.len() == 2 * text.matches('%').count();
    is_whole.then(|| decoded.into_owned())
}

pub(crate) fn to_hex(bytes: &[u8]) -> String {
    let digit = |nibble: u8| char::from(b"0123456789abcdef"[usize::from(nibble)]);
    bytes.iter().flat_map(|&byte| [digit(byte >> 4), digit(byte & 15)]).collect()
}

pub(crate) fn from_hex(text: &str) -> Option<Vec<u8>> {
    let digits = text.as_bytes();
    if !digits.len().is_multiple_of(2) {
        return None;
    }
    digits.as_chunks().0.iter().map(|&[high, low]| Some(nibble(high)? << 4 | nibble(low)?)).collect()
}

fn nibble(digit: u8) -> Option<u8> {
    char::from(digit).to_digit(16).map(|value| value as u8)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exact_times_read_back_to_the_nanosecond() {
        for ns in [0, 1, 999, 1_000, 1_001, 150_000_000, 2_310_000_000, 2_310_000_001, u64::MAX] {
            assert_eq!(exact_time(Ns(ns)).parse(), Ok(Ns(ns)), "{}", exact_time(Ns(ns)));
        }
        assert_eq!(exact_time(Ns(2_310_000_000)), "2.31s");
        assert_eq!(exact_time(Ns(150_000_000)), "150ms");
    }

    #[test]
    fn text_survives_a_link() {
        for text in ["", "put x 1", "ä&=#%?", "\n\0", "a+b"] {
            let mut link = String::new();
            push_encoded(&mut link, text);
            assert!(!link.contains(['&', '=', '#', ' ', '+', '?']));
            assert_eq!(decode(&link).as_deref(), Some(text));
        }
        for damaged in ["%", "%4", "%zz", "%ff"] {
            assert_eq!(decode(damaged), None);
        }
    }

    #[test]
    fn hex_reads_back_and_rubbish_does_not() {
        assert_eq!(to_hex(&[0, 0xab, 0xff]), "00abff");
        assert_eq!(from_hex("00abff"), Some(vec![0, 0xab, 0xff]));
        assert_eq!(from_hex("0"), None);
        assert_eq!(from_hex("zz"), None);
        assert_eq!(from_hex("ä"), None);
    }

    #[test]
    fn an_excerpt_is_one_short_line() {
        assert_eq!(excerpt("a\nb"), "a b");
        assert_eq!(excerpt(&"x".repeat(1_000)).chars().count(), MAX_EXCERPT_CHARS + 1);
    }
}
