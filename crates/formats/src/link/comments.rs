//! Comments in a scenario file. JSON has none, but people write them: `// …`, `/* … */` and `# …`.

use std::borrow::Cow;

fn leading_comment_length(text: &str) -> Option<usize> {
    match text.as_bytes() {
        [b'/', b'/', ..] | [b'#', ..] => Some(text.find(['\n', '\r']).unwrap_or(text.len())),
        [b'/', b'*', ..] => Some(text[2..].find("*/").map_or(text.len(), |end| end + 4)),
        _ => None,
    }
}

/// Replaces comments with spaces, so that errors keep their lines and columns.
pub(super) fn blanked(text: &str) -> Cow<'_, str> {
    let (mut plain, mut copied, mut at, mut is_quoted) = (String::new(), 0, 0, false);
    while let Some(&byte) = text.as_bytes().get(at) {
        match byte {
            b'\\' if is_quoted => at += 1,
            b'"' => is_quoted = !is_quoted,
            b'/' | b'#' if !is_quoted => {
                if let Some(length) = leading_comment_length(&text[at..]) {
                    plain.push_str(&text[copied..at]);
                    copied = at + length;
                    plain.extend(text[at..copied].bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }));
                    at = copied - 1;
                }
            }
            _ => {}
        }
        at += 1;
    }
    if copied == 0 { text.into() } else { (plain + &text[copied..]).into() }
}

/// Whether the text looks like a scenario or saved file with leading comments.
pub fn is_commented_scenario(text: &str) -> bool {
    let start = text.trim_start();
    let mut rest = start;
    while let Some(length) = leading_comment_length(rest) {
        rest = rest[length..].trim_start();
    }
    let has = |key: &str| rest.contains(key);
    rest.len() < start.len() && rest.starts_with('{') && has("\"protocol\"") && has("\"nodes\"")
}
