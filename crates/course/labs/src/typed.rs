//! Reads the numbers that readers type, for labs, exercises and practice.

/// Each row has the spellings of one unit.
const UNITS: [&[&str]; 4] = [
    &["milliseconds", "millisecond", "msec", "ms"],
    &["seconds", "second", "sec", "s"],
    &["percent", "%"],
    &["dollars", "euros", "$", "€", "£"],
];

const NUMBER_WORDS: [&str; 13] = [
    "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve",
];

pub(crate) const NEGATIONS: [&str; 7] = ["no", "not", "never", "neither", "nor", "without", "except"];

/// Lowercases `input`, and gives each sign one spelling: `−` becomes `-`, and `<=` becomes `≤`.
pub fn plain(input: &str) -> String {
    let narrow = |sign: char| match sign {
        '\u{2010}'..='\u{2015}' | '−' | '﹣' => '-',
        // Keyboards for Chinese and Japanese type these wide copies of ASCII.
        '！'..='～' => char::from_u32(u32::from(sign) - 0xfee0).unwrap_or(sign),
        _ => sign,
    };
    let text = input.chars().map(narrow).collect::<String>().to_lowercase();

    let signs = [
        ("<=", "≤"),
        (">=", "≥"),
        ("!=", "≠"),
        ("/=", "≠"),
        ("+/-", "±"),
        ("+-", "±"),
        ("->", "→"),
        ("=>", "→"),
    ];
    signs.into_iter().fold(text, |text, (spelling, sign)| text.replace(spelling, sign))
}

/// The `1` of `x = 1`. A text that denies the value, such as `not x = 1`, stays whole.
pub(crate) fn without_name(text: &str) -> &str {
    let denies = |name: &str| name.split_whitespace().any(|word| NEGATIONS.contains(&word));
    text.split_once('=').filter(|(name, _)| !denies(name)).map_or(text, |(_, value)| value)
}

/// Reads one number, with or without its `unit`: `- 42 ms`, `x = 4,5`, `(1,000)` or `two`. Returns `None` for anything
/// else, such as a bound (`< 42`), another unit, or two numbers.
pub fn number(input: &str, unit: &str) -> Option<f64> {
    let text = plain(input);
    let text = without_name(&text);
    if has_two_numbers(text) {
        return None;
    }

    let text = text.replace(char::is_whitespace, "");
    let unit = plain(unit).replace(char::is_whitespace, "");
    let own = [unit.as_str()];
    let spellings = UNITS.into_iter().find(|row| row.contains(&own[0])).unwrap_or(&own);

    let text = without_brackets(&text);
    let without_unit =
        spellings.iter().filter_map(|unit| text.strip_suffix(unit).or(text.strip_prefix(unit)));
    without_unit.chain([text]).find_map(|text| signed(without_brackets(text)))
}

/// Whether a space separates two runs of digits, other than the thousands in `1 000`.
fn has_two_numbers(text: &str) -> bool {
    let words: Vec<&str> = text.split_whitespace().collect();
    words.windows(2).any(|pair| {
        let digits = pair[1].chars().take_while(char::is_ascii_digit).count();
        pair[0].ends_with(|sign: char| sign.is_ascii_digit() || sign == ',') && ![0, 3].contains(&digits)
    })
}

/// Also removes quotes and final punctuation. A single `<` or `>` is a comparison, and stays.
fn without_brackets(text: &str) -> &str {
    const MARKS: &str = "()[]{}⟨⟩\"'“”‘’";
    let text = text.trim_start_matches(|sign| MARKS.contains(sign) || "~≈→:".contains(sign));
    let text = text.trim_end_matches(|sign| MARKS.contains(sign) || ".,;!?".contains(sign));
    text.strip_prefix('<').and_then(|text| text.strip_suffix('>')).unwrap_or(text)
}

fn signed(text: &str) -> Option<f64> {
    if let Some(value) = NUMBER_WORDS.iter().position(|&word| word == text) {
        return Some(value as f64);
    }

    // A comma separates thousands in `1,000`, and is a decimal comma in `4,5` and `0,125`.
    let text = text.replace("minus", "-");
    let whole = text.split('.').next().unwrap_or_default();
    let has_thousands = !whole.trim_start_matches(['+', '-']).starts_with(['0', ','])
        && whole.split(',').skip(1).all(|group| group.len() == 3);
    let text = text.replace(',', if has_thousands { "" } else { "." });
    text.parse().ok().filter(|number: &f64| number.is_finite())
}

/// Reads a list of numbers, such as `[1, 0, 2]`, `1 0 2` or `1-0-2`.
pub fn numbers(input: &str) -> Option<Vec<f64>> {
    let text = plain(input);
    let text =
        without_name(&text).trim_matches(|sign: char| sign.is_whitespace() || "()[]{}<>⟨⟩".contains(sign));
    // With a name for each number, their order would say nothing.
    if text.contains('=') {
        return None;
    }

    let items = text.split(|sign: char| sign.is_whitespace() || ",;→()[]{}⟨⟩".contains(sign));
    let spaced: Option<Vec<f64>> =
        items.filter(|item| !["", ">", "."].contains(item)).map(|item| number(item, "")).collect();
    let joined_by = |sign: &str| text.split(sign).map(|item| number(item, "")).collect();
    spaced.or_else(|| [">", "-", ".", "/", "|", ":"].into_iter().find_map(joined_by))
}
