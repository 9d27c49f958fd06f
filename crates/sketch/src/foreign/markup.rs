//! Removes the markup from labels. Text that only looks like markup stays.

use super::Dialect;
use crate::model::label;

/// PlantUML's delimiters for bold, monospaced, italic, underlined and wavy text.
const STYLES: [&str; 5] = ["**", "\"\"", "//", "__", "~~"];
/// Limits the input that is scanned. Labels are later shortened much further.
const MAX_CHARS: usize = 4_000;

/// The character that a piece of markup shows, if any, and the text after it.
type Markup<'a> = Option<(Option<char>, &'a str)>;

pub(super) fn plain(dialect: Dialect, text: &str) -> String {
    let text: String = text.trim().chars().take(MAX_CHARS).collect();
    let text = match dialect {
        Dialect::Mermaid => {
            let wraps = ["wrap:", "nowrap:", ":wrap:", ":nowrap:"];
            wraps.iter().find_map(|wrap| text.strip_prefix(wrap)).unwrap_or(&text).to_owned()
        }
        Dialect::PlantUml => STYLES.into_iter().fold(without_links(&text), without_style),
    };
    let (mut plain, mut rest) = (String::new(), text.as_str());
    while let Some(first) = rest.chars().next() {
        let after = &rest[first.len_utf8()..];
        let markup = match (first, dialect) {
            ('<', _) => tag(dialect, after),
            ('&', _) | ('#', Dialect::Mermaid) => entity(after),
            ('\\' | '~', Dialect::PlantUml) => escape(first, after),
            _ => None,
        };
        let (shown, after) = markup.unwrap_or((Some(first), after));
        plain.extend(shown);
        rest = after;
    }
    label(&plain)
}

fn without_style(mut text: String, mark: &str) -> String {
    let is_literal = |before: &str| before.ends_with('~') || (mark == "//" && before.ends_with(':'));
    let places: Vec<usize> =
        text.match_indices(mark).map(|(at, _)| at).filter(|&at| !is_literal(&text[..at])).collect();
    for &at in places[..places.len() / 2 * 2].iter().rev() {
        text.replace_range(at..at + mark.len(), "");
    }
    text
}

/// Replaces each `[[address{tooltip} label]]` by its label, or else by its address.
fn without_links(mut text: &str) -> String {
    let mut plain = String::new();
    while let Some((before, rest)) = text.split_once("[[")
        && let Some((link, after)) = rest.split_once("]]")
        && !link.contains(['[', ']'])
    {
        let label =
            link.split_once('}').or_else(|| link.split_once(' ')).map_or("", |(_, label)| label.trim());
        plain.extend([before, if label.is_empty() { link.split('{').next().unwrap_or(link) } else { label }]);
        text = after;
    }
    plain + text
}

fn escape(mark: char, text: &str) -> Markup<'_> {
    let shown = match (mark, text.chars().next()?) {
        ('\\', 'n' | 'r' | 'l' | 't') => ' ',
        ('\\', '\\') => '\\',
        ('~', sign) if "*\"_-#<[]".contains(sign) || text.starts_with("//") => sign,
        _ => return None,
    };
    Some((Some(shown), &text[1..]))
}

fn tag(dialect: Dialect, text: &str) -> Markup<'_> {
    let (inside, rest) = text.split_once('>').filter(|(inside, _)| !inside.contains('<'))?;
    let inside = inside.to_ascii_lowercase();
    let tag = inside.trim_end_matches(['/', ' ']).trim_start_matches('/');
    let (name, value) = tag.split_at(tag.find([':', ' ']).unwrap_or(tag.len()));
    let is_plantuml = dialect == Dialect::PlantUml;
    let is_style = match name {
        "br" if value.is_empty() => return Some((Some(' '), rest)),
        "b" | "i" | "u" | "s" | "w" | "sub" | "sup" | "del" | "strike" | "plain" => !value.starts_with(' '),
        "color" | "size" | "font" | "back" | "img" => !value.is_empty() || inside.starts_with('/'),
        _ if name.starts_with("u+") => return Some((Some(hexadecimal(&name[2..])?), rest)),
        // A sprite or an icon.
        _ => is_plantuml && name.starts_with(['$', '&']) && value.is_empty(),
    };
    // In Mermaid, a bare tag counts as markup only if it is closed, so that `List<U>` stays text. PlantUML needs no
    // closing tag.
    let is_closed = || inside.starts_with('/') || rest.to_ascii_lowercase().contains(&format!("</{name}>"));
    (is_style && (is_plantuml || !value.is_empty() || is_closed())).then_some((None, rest))
}

fn entity(text: &str) -> Markup<'_> {
    let (name, rest) = text.split_once(';').filter(|(name, _)| name.len() < 12)?;
    let shown = match name.trim_start_matches('#').to_ascii_lowercase().as_str() {
        "nbsp" => ' ',
        "lt" => '<',
        "gt" => '>',
        "amp" => '&',
        "quot" => '"',
        "apos" => '\'',
        "infin" => '∞',
        code if code.starts_with('x') => hexadecimal(&code[1..])?,
        code => char::from_u32(code.parse().ok()?)?,
    };
    Some((Some(shown), rest))
}

fn hexadecimal(code: &str) -> Option<char> {
    char::from_u32(u32::from_str_radix(code, 16).ok()?)
}
