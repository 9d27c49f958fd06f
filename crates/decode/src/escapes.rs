//! Escape sequences of terminals, which colour a log and move the cursor.

pub(crate) const ESCAPE: u8 = 0x1b;
/// The longest escape sequence that is recognised; anything longer is text.
const MAX_ESCAPE_BYTES: usize = 1 << 12;

#[derive(Debug, Default)]
pub(crate) struct Escapes {
    /// An incomplete sequence from the end of the previous chunk.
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
                None if is_all || left.len() > MAX_ESCAPE_BYTES => left = &left[1..],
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

/// Returns the length of the escape sequence that starts `text`, or `None` if it is incomplete. ECMA-48, sections 5.3
/// to 5.6: a control sequence ends with a byte from `@` to `~`, a control string with BEL or `ESC \`.
fn length(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    match bytes.get(1)? {
        b'[' => {
            let end = bytes[2..].iter().position(|byte| !(0x20..0x40).contains(byte))? + 2;
            // An invalid final byte is kept as text.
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
        // For example `ESC ( B`, which selects a character set.
        0x20..0x30 => {
            let end = bytes[2..].iter().position(|byte| !(0x20..0x30).contains(byte))? + 2;
            Some(end + usize::from(bytes[end].is_ascii()))
        }
        0x30..0x7f => Some(2),
        _ => Some(1),
    }
}
