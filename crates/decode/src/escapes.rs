//! Escape sequences of terminals, which colour a log and move the cursor.

/// With what each begins.
pub(crate) const ESCAPE: u8 = 0x1b;
/// The longest escape sequence that is recognised; anything longer is text.
const LONGEST: usize = 1 << 12;

/// Takes them out of a text that comes in pieces.
#[derive(Debug, Default)]
pub(crate) struct Escapes {
    /// A sequence that has begun.
    rest: String,
}

impl Escapes {
    pub fn push(&mut self, text: String, is_all: bool) -> String {
        if self.rest.is_empty() && !text.as_bytes().contains(&ESCAPE) {
            return text;
        }
        let text = std::mem::take(&mut self.rest) + &text;
        let (mut out, mut left) = (String::with_capacity(text.len()), text.as_str());
        while let Some(at) = left.find(char::from(ESCAPE)) {
            out.push_str(&left[..at]);
            left = &left[at..];
            match length(left) {
                Some(length) => left = &left[length..],
                None if is_all || left.len() > LONGEST => left = &left[1..],
                None => {
                    self.rest = left.to_owned();
                    return out;
                }
            }
        }
        out.push_str(left);
        out
    }
}

/// How long the sequence is with which a text begins; `None`: it does not end here. (ECMA-48, sections 5.3 to 5.6: a control
/// sequence ends with a byte from `@` to `~`, a control string with BEL or `ESC \`.)
fn length(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    match bytes.get(1)? {
        b'[' => {
            let end = bytes[2..].iter().position(|byte| !(0x20..0x40).contains(byte))? + 2;
            // What cannot stand there belongs to the text.
            Some(end + usize::from((0x40..0x7f).contains(&bytes[end])))
        }
        b']' | b'P' | b'X' | b'^' | b'_' => {
            let end = bytes[2..].iter().position(|&byte| byte == 7 || byte == ESCAPE)? + 2;
            if bytes[end] == 7 {
                Some(end + 1)
            } else {
                bytes.get(end + 1).map(|next| end + 1 + usize::from(next.is_ascii()))
            }
        }
        // `ESC ( B` chooses a set of letters.
        0x20..0x30 => {
            let end = bytes[2..].iter().position(|byte| !(0x20..0x30).contains(byte))? + 2;
            Some(end + usize::from(bytes[end].is_ascii()))
        }
        0x30..0x7f => Some(2),
        _ => Some(1),
    }
}
