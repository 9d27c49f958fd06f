//! Escaping for HTML and XML.

/// Escapes text for an element's content or a double-quoted attribute, in HTML or XML.
///
/// XML forbids U+FFFE, U+FFFF and most control characters. U+FFFE, U+FFFF and all control characters but tab and line
/// feed become spaces.
pub fn escape_markup(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 8);
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\t' | '\n' => out.push(c),
            c if c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}') => out.push(' '),
            c => out.push(c),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_end_its_element_or_attribute() {
        assert_eq!(escape_markup("</text>\"A's\"&lt;"), "&lt;/text&gt;&quot;A's&quot;&amp;lt;");
    }

    #[test]
    fn characters_that_xml_forbids_become_spaces() {
        assert_eq!(escape_markup("a\u{7}b\u{ffff}c\n\tä"), "a b c\n\tä");
    }
}
