//! Turns the markup in labels into plain text. Text that only looks like markup stays.

use super::{Dialect, formula};
use crate::model::{excerpt, label_lines};
use crate::scripts::shift;

/// PlantUML's delimiters for bold, monospaced, italic, underlined and wavy text.
const STYLE_DELIMITERS: [&str; 5] = ["**", "\"\"", "//", "__", "~~"];
/// Limits the input that is scanned. Labels are later shortened much further.
const MAX_CHARS: usize = 4_000;

/// The character that a piece of markup shows, if any, and the text after it.
type Markup<'a> = Option<(Option<char>, &'a str)>;

/// Keeps line breaks. Adds a warning for each piece of markup whose meaning is lost.
pub(super) fn plain(dialect: Dialect, text: &str, warnings: &mut Vec<String>) -> String {
    let text: String = text.trim().chars().take(MAX_CHARS).collect();
    let text = match dialect {
        Dialect::Mermaid => {
            let wraps = ["wrap:", "nowrap:", ":wrap:", ":nowrap:"];
            wraps.iter().find_map(|wrap| text.strip_prefix(wrap)).unwrap_or(&text).to_owned()
        }
        Dialect::PlantUml => STYLE_DELIMITERS.into_iter().fold(without_links(&text), without_style),
    };
    label_lines(&to_plain_text(dialect, &text, warnings))
}

fn to_plain_text(dialect: Dialect, mut rest: &str, warnings: &mut Vec<String>) -> String {
    let mut plain = String::new();
    while let Some(first) = rest.chars().next() {
        if let Some((shown, after)) =
            subscript_or_superscript(dialect, rest, warnings).or_else(|| mathematics(dialect, rest, warnings))
        {
            plain += &shown;
            rest = after;
            continue;
        }

        let after = &rest[first.len_utf8()..];
        let markup = match (first, dialect) {
            ('<', _) => tag(dialect, after, warnings),
            ('&', _) | ('#', Dialect::Mermaid) => entity(first, after, warnings),
            ('\\' | '~', Dialect::PlantUml) => escape(first, after),
            _ => None,
        };
        let (shown, after) = markup.unwrap_or((Some(first), after));
        plain.extend(shown);
        rest = after;
    }
    plain
}

/// If `text` begins with `open`, returns the parts before and after the next `close`.
fn split_enclosed<'a>(text: &'a str, open: &str, close: &str) -> Option<(&'a str, &'a str)> {
    let (_, rest) = text.split_at_checked(open.len()).filter(|(head, _)| head.eq_ignore_ascii_case(open))?;
    let end = rest.to_ascii_lowercase().find(close)?;
    Some((&rest[..end], &rest[end + close.len()..]))
}

fn subscript_or_superscript<'a>(
    dialect: Dialect,
    text: &'a str,
    warnings: &mut Vec<String>,
) -> Option<(String, &'a str)> {
    [('^', "<sup>", "</sup>"), ('_', "<sub>", "</sub>")].into_iter().find_map(|(mark, open, close)| {
        let (group, rest) = split_enclosed(text, open, close)?;
        Some((shift(mark, &to_plain_text(dialect, group, warnings), rest), rest))
    })
}

fn mathematics<'a>(dialect: Dialect, text: &'a str, warnings: &mut Vec<String>) -> Option<(String, &'a str)> {
    let (source, rest) = match dialect {
        Dialect::Mermaid => split_enclosed(text, "$$", "$$")?,
        Dialect::PlantUml => split_enclosed(text, "<latex>", "</latex>")
            .or_else(|| split_enclosed(text, "<math>", "</math>"))?,
    };
    // `<math>` holds AsciiMath, which must not be read as LaTeX: there, the exponent of `2^32` is 32, not 3.
    let is_latex = !text[1..].starts_with(['m', 'M']);
    let shown = formula::plain(source).filter(|_| is_latex).unwrap_or_else(|| {
        warnings.push(format!(
            "the formula `{}` stays as typed: only simple LaTeX is converted",
            excerpt(source)
        ));
        source.to_owned()
    });
    Some((shown, rest))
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
        ('\\', 'n' | 'r' | 'l') => '\n',
        ('\\', 't') => ' ',
        ('\\', '\\') => '\\',
        ('~', sign) if "*\"_-#<[]".contains(sign) || text.starts_with("//") => sign,
        _ => return None,
    };
    Some((Some(shown), &text[1..]))
}

fn tag<'a>(dialect: Dialect, text: &'a str, warnings: &mut Vec<String>) -> Markup<'a> {
    let (inside, rest) = text.split_once('>').filter(|(inside, _)| !inside.contains('<'))?;
    let inside = inside.to_ascii_lowercase();
    let tag = inside.trim_end_matches(['/', ' ']).trim_start_matches('/');
    let (name, value) = tag.split_at(tag.find([':', ' ']).unwrap_or(tag.len()));
    let is_plantuml = dialect == Dialect::PlantUml;
    let is_style = match name {
        "br" if value.is_empty() => return Some((Some('\n'), rest)),
        "sub" | "sup" if value.is_empty() => {
            warnings.push(format!("`<{name}>` stays as typed: it is nested, or lacks its other tag"));
            return None;
        }
        "em" | "strong" | "code" | "tt" | "small" | "big" | "mark" | "ins" | "span" | "a" if !is_plantuml => {
            value.is_empty() || value.contains("=\"") || value.contains("='")
        }
        "b" | "i" | "u" | "s" | "w" | "del" | "strike" | "plain" => !value.starts_with(' '),
        "color" | "size" | "font" | "back" | "img" => !value.is_empty() || inside.starts_with('/'),
        _ if name.starts_with("u+") => return Some((Some(char_from_hex(&name[2..])?), rest)),
        // A sprite or an icon.
        _ => is_plantuml && name.starts_with(['$', '&']) && value.is_empty(),
    };
    // In Mermaid, a bare tag counts as markup only if it is closed, so that `List<U>` stays text. PlantUML needs no
    // closing tag.
    let is_closed = || inside.starts_with('/') || rest.to_ascii_lowercase().contains(&format!("</{name}>"));
    if !is_style || (!is_plantuml && value.is_empty() && !is_closed()) {
        return None;
    }

    if matches!(name, "s" | "del" | "strike") {
        warnings.push("struck-out text is drawn as ordinary text".to_owned());
    } else if name == "img" || name.starts_with(['$', '&']) {
        warnings.push(format!("skipped `<{}>`: labels have no pictures", excerpt(tag)));
    }
    Some((None, rest))
}

fn entity<'a>(mark: char, text: &'a str, warnings: &mut Vec<String>) -> Markup<'a> {
    let (name, rest) = text.split_once(';').filter(|(name, _)| name.len() < 12)?;
    let shown = formula::sign(name).or_else(|| decode_entity(name));
    if shown.is_none() && name.len() > 1 && name.chars().all(|c| c.is_ascii_alphabetic()) {
        warnings.push(format!("`{mark}{name};` stays as typed: write the character itself"));
    }
    Some((Some(shown?), rest))
}

fn decode_entity(entity: &str) -> Option<char> {
    Some(match entity.trim_start_matches('#').to_ascii_lowercase().as_str() {
        "nbsp" => ' ',
        "lt" => '<',
        "gt" => '>',
        "amp" => '&',
        "quot" => '"',
        "apos" => '\'',
        code if code.starts_with('x') => char_from_hex(&code[1..])?,
        code => char::from_u32(code.parse().ok()?)?,
    })
}

fn char_from_hex(code: &str) -> Option<char> {
    char::from_u32(u32::from_str_radix(code, 16).ok()?)
}
