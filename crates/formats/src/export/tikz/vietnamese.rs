//! Builds Vietnamese vowels from their marks. LaTeX's own fonts have neither the horn nor the hook.

/// Each vowel without a tone, and then with the grave, acute, tilde, dot below and hook.
const VOWELS: &str = "aàáãạả ăằắẵặẳ âầấẫậẩ eèéẽẹẻ êềếễệể iìíĩịỉ oòóõọỏ ôồốỗộổ ơờớỡợở uùúũụủ ưừứữựử yỳýỹỵỷ
    AÀÁÃẠẢ ĂẰẮẴẶẲ ÂẦẤẪẬẨ EÈÉẼẸẺ ÊỀẾỄỆỂ IÌÍĨỊỈ OÒÓÕỌỎ ÔỒỐỖỘỔ ƠỜỚỠỢỞ UÙÚŨỤỦ ƯỪỨỮỰỬ YỲÝỸỴỶ";
const DOT_BELOW: usize = 4;

/// The result needs the encoding T1, in which `â` is one glyph that can carry an accent.
pub(super) fn composed(letter: char) -> Option<String> {
    let row = VOWELS.split_whitespace().find(|row| row.contains(letter))?;
    let tone = row.chars().position(|vowel| vowel == letter)?;
    let (base, horn_height) = match row.chars().next()? {
        'ơ' => ('o', Some("1")),
        'ư' => ('u', Some("1.1")),
        'Ơ' => ('O', Some("1.5")),
        'Ư' => ('U', Some("1.7")),
        'i' if tone != DOT_BELOW => ('ı', None),
        base => (base, None),
    };

    // A raised comma serves as hook and as horn.
    let vowel = match tone {
        0 => base.to_string(),
        1..=DOT_BELOW => format!(r"\{}{{{base}}}", ['`', '\'', '~', 'd'][tone - 1]),
        _ => format!(r"\sbox0{{{base}}}\rlap{{\raise\dimexpr\ht0+.4ex\hbox to\wd0{{\hss,\hss}}}}{base}"),
    };
    let horn = horn_height.map(|height| format!(r"\rlap{{\kern-.17em\raise{height}ex\hbox{{,}}}}\kern.04em"));
    Some(vowel + &horn.unwrap_or_default())
}
