//! Subscripts and superscripts. They become Unicode characters, so that every picture and export shows them.

use crate::model::{Remark, excerpt};

/// For subscripts, then superscripts: the opening markup, the characters that Unicode can write in that position, and
/// their Unicode forms.
const SUB_AND_SUPERSCRIPTS: [(&str, &str, &str); 2] = [
    ("_{", "0123456789+-=()aehijklmnoprstuvx", "₀₁₂₃₄₅₆₇₈₉₊₋₌₍₎ₐₑₕᵢⱼₖₗₘₙₒₚᵣₛₜᵤᵥₓ"),
    ("^{", "0123456789+-=()in", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁼⁽⁾ⁱⁿ"),
];

/// Turns `t_{1}` into `t₁` and `n^{2}` into `n²`. A group with other characters stays as typed, with a warning.
pub(crate) fn convert(text: &str) -> (String, Vec<Remark>) {
    let (mut converted, mut warnings) = (String::new(), Vec::new());
    for (line, source) in (1..).zip(text.split_inclusive('\n')) {
        let mut warn = |text| warnings.push(Remark { line, text });
        converted += &SUB_AND_SUPERSCRIPTS
            .into_iter()
            .fold(source.to_owned(), |source, script| replace_script_groups(&source, script, &mut warn));
    }
    warnings.dedup_by_key(|warning| warning.line);
    (converted, warnings)
}

/// Writes `group` as a subscript if `mark` is `_`, and as a superscript if `mark` is `^`. If Unicode lacks a needed
/// character, writes `2^k` or `x_(new)` instead.
pub(crate) fn shift(mark: char, group: &str, following: &str) -> String {
    // Add a space before a following letter or digit, so that `g^{a}b` becomes `g^a b` and not `g^ab`.
    let gap = if following.starts_with(char::is_alphanumeric) { " " } else { "" };
    let (_, plain, small) = SUB_AND_SUPERSCRIPTS[usize::from(mark == '^')];
    small_form(group, plain, small).unwrap_or_else(|| format!("{mark}{}{gap}", bracketed(group)))
}

/// Puts `group` in parentheses if it has more than one character.
pub(crate) fn bracketed(group: &str) -> String {
    if group.chars().count() > 1 { format!("({group})") } else { group.to_owned() }
}

fn small_form(group: &str, plain: &str, small: &str) -> Option<String> {
    group.chars().map(|c| small.chars().nth(plain.find(c)?)).collect()
}

fn replace_script_groups(
    line: &str,
    (mark, plain, small): (&str, &str, &str),
    warn: &mut impl FnMut(String),
) -> String {
    let mut parts = line.split(mark);
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        if let Some((group, rest)) = part.split_once('}').filter(|(group, _)| !group.is_empty()) {
            if let Some(group) = small_form(group, plain, small) {
                result.extend([&group, rest]);
                continue;
            }
            warn(format!("`{mark}{}}}` stays as typed: only {plain} can stand there", excerpt(group)));
        }
        result.extend([mark, part]);
    }
    result
}
