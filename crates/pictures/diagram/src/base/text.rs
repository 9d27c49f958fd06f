//! Measures, wraps and shortens text in the [typeface](crate::typeface).

use std::borrow::Cow;

use lightcone_sim::Ns;

/// The widths of the printable ASCII characters, in thousandths of an em. Each is the larger of the
/// typeface's and that of its first fallbacks, Arial and Liberation Sans. `fonts/subset.py` prints them.
const ASCII_WIDTHS: [u16; 95] = [
    281, 288, 466, 633, 642, 982, 667, 300, 365, 365, 501, 662, 288, 460, 288, 360, // space to /
    648, 648, 648, 648, 648, 648, 648, 648, 648, 648, 288, 302, 662, 662, 662, 556, // 0 to ?
    1015, 690, 667, 730, 722, 667, 611, 778, 743, 278, 571, 672, 565, 903, 753, 778, // @ to O
    667, 778, 722, 667, 646, 744, 690, 985, 682, 679, 629, 365, 360, 365, 471, 556, // P to _
    333, 562, 612, 571, 612, 583, 370, 613, 591, 242, 242, 549, 242, 876, 591, 600, // ` to o
    612, 612, 376, 528, 327, 591, 562, 818, 546, 562, 552, 426, 333, 426, 662, // p to ~
];

/// The width of a line of text at a font size, in px.
pub fn width(text: &str, size: f64) -> f64 {
    let em: u32 = text.chars().map(|c| u32::from(char_width(c))).sum();
    f64::from(em) * size / 1000.0
}

/// The width of bold text relative to regular text.
pub(crate) const BOLD: f64 = 1.06;

/// The width of a line of bold text at a font size, in px.
pub fn bold_width(text: &str, size: f64) -> f64 {
    width(text, size * BOLD)
}

/// Wraps a line whose first letter is Arabic or Hebrew in the marks that make it run from the right.
pub fn with_direction(line: &str) -> Cow<'_, str> {
    if runs_from_right(line) { format!("\u{202b}{line}\u{202c}").into() } else { line.into() }
}

/// Invisible, but counts as a Hebrew letter for the direction of its line.
const RIGHT_TO_LEFT_MARK: char = '\u{200f}';

fn runs_from_right(text: &str) -> bool {
    let first = text.chars().find(|c| c.is_alphabetic());
    text.starts_with(RIGHT_TO_LEFT_MARK)
        || matches!(first, Some('\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}'))
}

fn char_width(c: char) -> u16 {
    match c {
        ' '..='~' => ASCII_WIDTHS[c as usize - ' ' as usize],
        '·' | '’' | '\u{202f}' => 300,
        '…' | '✓' | '✗' | '—' | '←' | '→' => 1000,
        '\u{300}'..='\u{36f}' | RIGHT_TO_LEFT_MARK => 0,
        '\u{a0}'..='\u{24ff}' => 840,
        '\u{2600}'..='\u{27bf}' | '\u{1f000}'..='\u{1faff}' => 1250,
        _ => 1000,
    }
}

/// Returns `text` and its shorter wordings, from long to short. Each drops whole words, but keeps the value that the
/// text reports, such as the `3` in `get x → 3`.
///
/// A call, such as `put x 1 → ok` or `get x → 3`, has its value at the end, so it drops its first words. Any other text
/// drops its last words for an ellipsis, but neither the first word with a digit nor a negation.
pub(crate) fn wordings(text: &str) -> Vec<String> {
    /// The most bytes of a shortened text. A line of a log can have thousands.
    const LONGEST: usize = 200;

    let mut all = vec![text.to_owned()];
    let request = text.strip_suffix(" → ok").or(text.strip_suffix(" …"));

    if let Some(value) = request.map(str::len).or(text.rfind(" → ")) {
        let call = request.unwrap_or(text);
        let spaces =
            call.match_indices(' ').filter(|&(space, _)| space <= value && call.len() - space < LONGEST);
        all.extend(request.into_iter().chain(spaces.map(|(space, _)| &call[space + 1..])).map(str::to_owned));
    } else {
        let value = text.find(|c: char| c.is_ascii_digit()).max(last_negation(text)).unwrap_or(0);
        let spaces = text.rmatch_indices(' ').filter(|&(space, _)| value < space && space < LONGEST);
        all.extend(spaces.map(|(space, _)| elided(&text[..space])));
    }
    all
}

fn last_negation(text: &str) -> Option<usize> {
    let mut starts = text.rmatch_indices(' ').map(|(space, _)| space + 1);
    let word =
        |start: usize| text[start..].split(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
    starts.find(|&start| matches!(word(start), "no" | "not" | "none" | "nothing" | "never"))
}

fn elided(start: &str) -> String {
    format!("{}…", start.trim_end_matches([' ', ':', ',', ';']))
}

/// The longest of a text's `wordings` that fits `room` px. If none does, its beginning: whole words, or at least three
/// letters of the first.
pub(crate) fn shorten(text: &str, size: f64, room: f64) -> Option<String> {
    let fits = |short: &String| width(short, size) <= room;
    if width(text, size) <= room {
        return Some(text.to_owned());
    }
    wordings(text).into_iter().find(fits).or_else(|| {
        let words = text.match_indices(' ').map(|(space, _)| space).filter(|&space| space > 2);
        // A number that is cut would read as another.
        let in_number =
            |end: usize| text[..end].ends_with(char::is_numeric) && text[end..].starts_with(char::is_numeric);
        let letters = text.char_indices().skip(3).map(|(end, _)| end).filter(|&end| !in_number(end));
        let start = |end: usize| elided(&text[..end]);
        words.map(start).take_while(fits).last().or_else(|| letters.map(start).take_while(fits).last())
    })
}

/// Shortens a name with an ellipsis in the middle. Favours the end, where numbered hosts differ.
pub(crate) fn shorten_middle(name: &str, size: f64, room: f64) -> String {
    let letters: Vec<char> = name.chars().collect();
    let cut = |kept: usize| -> String {
        let tail = kept.div_ceil(2).max(2).min(kept);
        letters[..kept - tail].iter().chain(&['…']).chain(&letters[letters.len() - tail..]).collect()
    };
    let fitting = (1..letters.len()).map(cut).take_while(|short| width(short, size) <= room);
    fitting.last().unwrap_or_else(|| name.to_owned())
}

/// The distance between the lines of a wrapped text, in em.
pub(crate) const LEADING: f64 = 1.2;

/// Wraps text into lines of at most `room` px. A word that is wider than a line is broken.
pub(crate) fn wrap(text: &str, size: f64, room: f64) -> Vec<String> {
    // Allow for rounding in an exact fit.
    let room = room + 1e-6;
    let mut lines: Vec<String> = Vec::new();
    for mut word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if width(line, size) + width(" ", size) + width(word, size) <= room => {
                line.extend([" ", word])
            }
            _ => {
                while !word.is_empty() {
                    let (line, rest) = word.split_at(break_in(word, room / size));
                    lines.push(line.to_owned());
                    word = rest;
                }
            }
        }
    }

    // A line keeps the text's direction even if it begins with a Latin word.
    if runs_from_right(text) {
        for line in lines.iter_mut().filter(|line| !runs_from_right(line)) {
            line.insert(0, RIGHT_TO_LEFT_MARK);
        }
    }
    lines
}

/// The number of bytes of `word` to put on the first line, if a line is `room` em wide. Prefers to break after
/// punctuation.
fn break_in(word: &str, room: f64) -> usize {
    let mut used = 0.0;
    let beyond = word.char_indices().find(|&(index, c)| {
        used += f64::from(char_width(c)) / 1000.0;
        index > 0 && used > room
    });
    let Some((end, _)) = beyond else { return word.len() };
    let sign = word[..end].rfind(['/', '_', '.', ',', '(', '-', '=', '&', '?', ':']);
    sign.filter(|&sign| sign > end / 3).map_or(end, |sign| sign + 1)
}

/// Like `wrap`, for bold type.
pub(crate) fn wrap_bold(text: &str, em: f64, room: f64) -> Vec<String> {
    wrap(text, em, room * width(text, em) / bold_width(text, em).max(1.0))
}

/// The number of line breaks that the author of a text has made.
pub(crate) fn breaks(text: &str) -> usize {
    text.lines().skip(1).count()
}

/// A word of more em than this, such as an address, may be broken.
pub(crate) const LONG_WORD: f64 = 14.0;

/// Wraps text into lines that are as short as possible: at most `most`, and one more for each of its own `breaks`.
/// Breaks only very long words.
pub(crate) fn wrap_into(text: &str, most: usize) -> Vec<String> {
    let word = text.split_whitespace().map(|word| width(word, 1.0)).fold(1.0, f64::max);
    let mut room =
        text.lines().map(|line| width(line, 1.0) / most as f64).fold(word.min(LONG_WORD), f64::max);
    loop {
        let lines: Vec<String> = text.lines().flat_map(|line| wrap(line, 1.0, room)).collect();
        if lines.len() <= most.max(1) + breaks(text) {
            return lines;
        }
        room *= 1.08;
    }
}

/// The width of the longest line, in em.
pub(crate) fn widest(lines: &[String]) -> f64 {
    lines.iter().map(|line| width(line, 1.0)).fold(0.0, f64::max)
}

/// Like `wrap`, but balances the line lengths to avoid a lone word on the last line.
pub(crate) fn wrap_evenly(text: &str, size: f64, room: f64) -> Vec<String> {
    let widest = wrap(text, size, room);
    let narrower = (6..10).map(|tenths| wrap(text, size, room * f64::from(tenths) / 10.0));
    narrower
        .into_iter()
        .find(|lines| lines.len() == widest.len() && lines.join(" ") == widest.join(" "))
        .unwrap_or(widest)
}

/// Formats a duration with about three significant digits: `412 ms`, `3.05 ms`.
pub fn brief(time: Ns) -> String {
    let (unit, scale) = match time.0 {
        1_000_000_000.. => ("s", 1e9),
        1_000_000.. => ("ms", 1e6),
        1_000.. => ("µs", 1e3),
        _ => return time.to_string(),
    };
    let value = time.0 as f64 / scale;
    let digits = if value >= 100.0 { 0 } else { 1 + usize::from(value < 10.0) };
    let number = format!("{value:.digits$}");
    let number = if digits > 0 { number.trim_end_matches('0').trim_end_matches('.') } else { &number };
    format!("{number} {unit}")
}

/// Formats a number with thin spaces between thousands: `12 345`.
pub(crate) fn grouped(number: usize) -> String {
    let digits = number.to_string();
    let mut out = String::with_capacity(digits.len() + digits.len() / 3);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            out.push('\u{202f}');
        }
        out.push(digit);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shorter_wordings_drop_whole_words_and_keep_the_value() {
        assert_eq!(wordings("propose tea …")[1..], ["propose tea", "tea"]);
        assert_eq!(wordings("put x 1 → ok")[1..], ["put x 1", "x 1", "1"]);
        assert_eq!(wordings("get x → 3")[1..], ["x → 3", "→ 3"]);
        assert_eq!(wordings("accept 1.A coffee")[1..], ["accept 1.A…"]);
        assert_eq!(wordings("do not transfer")[1..], ["do not…"]);
        assert_eq!(wordings("knows nothing").len(), 1);
        assert_eq!(wordings("prepare 1.A").len(), 1);
    }

    #[test]
    fn what_is_shortened_fits() {
        for room in [0.0, 10.0, 30.0, 60.0, 1000.0] {
            if let Some(short) = shorten("AppendEntries of term 12", 12.0, room) {
                assert!(width(&short, 12.0) <= room, "{short}");
            }
        }
        assert_eq!(shorten("vote", 12.0, 5.0), None);
    }

    #[test]
    fn wrapped_lines_keep_every_word() {
        let text = "A and D both lead term 2";
        assert_eq!(wrap(text, 12.0, 80.0).join(" "), text);
        assert!(wrap(text, 12.0, 80.0).len() > 1);
    }

    #[test]
    fn numbers_are_grouped() {
        assert_eq!(grouped(1), "1");
        assert_eq!(grouped(123), "123");
        assert_eq!(grouped(1234567), "1\u{202f}234\u{202f}567");
    }
}
