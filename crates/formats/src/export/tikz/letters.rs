//! Text as LaTeX that compiles without any package, whatever the encoding of the document's fonts.
//!
//! Only lualatex and xelatex define `\Umathchar`. The output defines no macros, because Beamer's frames refuse `#1`.

use super::{greek, vietnamese};

/// Each entry has raised or lowered characters, their plain forms, and the command.
const SCRIPTS: [(&str, &str, &str); 2] = [
    ("₀₁₂₃₄₅₆₇₈₉₊₋₌₍₎ₐₑₒₓₕₖₗₘₙₚₛₜᵢᵣᵤᵥⱼ", "0123456789+-=()aeoxhklmnpstiruvj", "textsubscript"),
    ("⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁼⁽⁾ⁿⁱ", "0123456789+-=()ni", "textsuperscript"),
];

/// Signs, each followed by its command in math mode.
const SIGNS: &str = r"→\rightarrow ←\leftarrow ↔\leftrightarrow ↑\uparrow ↓\downarrow ⇒\Rightarrow ↦\mapsto ≤\leq ≥\geq
    ≠\neq ≈\approx ≡\equiv ×\times −- ±\pm ⋯\cdots ∞\infty ∅\emptyset µ\mu ⟨\langle ⟩\rangle ∈\in ∉\notin ∪\cup ∩\cap
    ⊂\subset ⊆\subseteq ⊥\bot ⊤\top ∧\wedge ∨\vee ∀\forall ∃\exists ∥\parallel ‖\| ≺\prec ′' ✓\surd ✗\times ●\bullet
    ○\circ ▸\triangleright ⊕\oplus √\surd ∑\Sigma ∏\Pi ⌊\lfloor ⌋\rfloor ⌈\lceil ⌉\rceil ⇐\Leftarrow ⇔\Leftrightarrow
    ⊃\supset ⊇\supseteq ⊑\sqsubseteq ⊔\sqcup ≻\succ ≪\ll ≫\gg ∘\circ ⊢\vdash ♥\heartsuit";

/// Characters that the default encoding OT1 lacks.
const ONLY_IN_T1: &str = "«»ÐÞðþĄąĐđĘęĮįŊŋŲųǪǫ˛‚„‹›";
/// The characters after `ž` that LaTeX's `utf8enc.dfu` knows.
const UTF8ENC_CHARACTERS: &str = "ƒǄǅǆǇǈǉǊǋǌǍǎǏǐǑǒǓǔǢǣǦǧǨǩǰǴǵȘșȚțȲȳȷˆˇ˘˙˜˝฿ḂḃḍḞḟḠḡḥḰḱḷṃṅṇṛṣṭẎẏẐẑẞ‐‑‒–—―‘’“”†‡•‰‱※‽⁄⁎⁒₡₤₦₩₫€₱℃№℗℞℠™℧℮␢␣◦◯♪ﬀﬁﬂﬃﬄﬅﬆ";

/// Whether a character needs lualatex or xelatex, and a font that has it.
pub(super) fn needs_font(letter: char) -> bool {
    latex(letter).is_none()
}

pub(super) fn escaped(text: &str) -> String {
    let mut out = String::new();
    let mut before = ' ';
    for letter in text.chars() {
        // TeX would join pairs such as `--` and `''` into one sign.
        if "-‐‑‒–'’‘,!?".contains(before) && "-‐‑'’‘,".contains(letter) {
            out += r"\/";
        }
        out += &latex(letter).unwrap_or_else(|| letter_or_box(letter));
        before = letter;
    }
    out
}

fn latex(letter: char) -> Option<String> {
    let in_t1 =
        |code: &str| format!(r"{{\ifdefined\Umathchar\else\fontencoding{{T1}}\selectfont\fi {code}}}");
    command(letter).or_else(|| match letter {
        '"' => Some(in_t1(r"\textquotedbl")),
        _ if ONLY_IN_T1.contains(letter) => Some(in_t1(&letter.to_string())),
        _ if (letter <= 'ž' && !"ħĦŧŦĸŀĿŉ".contains(letter)) || UTF8ENC_CHARACTERS.contains(letter) => {
            Some(letter.to_string())
        }
        _ => vietnamese::composed(letter).map(|code| in_t1(&code)),
    })
}

/// Returns LaTeX code that prints `letter` if the TeX engine or a loaded package supports it, and a boxed `?`
/// otherwise.
fn letter_or_box(letter: char) -> String {
    format!(
        r"\ifcsname\ifdefined\Umathchar relax\else\detokenize{{u8:{letter}}}\fi\endcsname {letter}\else{{\fboxsep=.05em\fbox{{?}}}}\fi{{}}"
    )
}

fn command(letter: char) -> Option<String> {
    let name = match letter {
        '\\' => "textbackslash",
        '~' => "textasciitilde",
        '^' => "textasciicircum",
        '<' => "textless",
        '>' => "textgreater",
        '|' => "textbar",
        '`' => "textasciigrave",
        '…' => "dots",
        '·' => "textperiodcentered",
        '{' | '}' | '$' | '&' | '#' | '_' | '%' => return Some(format!("\\{letter}")),
        _ if letter.is_whitespace() || letter.is_control() => return Some(" ".to_owned()),
        // Joiners and variation selectors have no shape.
        '\u{200b}'..='\u{200f}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' => return Some(r"\/".to_owned()),
        _ if letter.is_ascii() => return None,
        _ => return script(letter).or_else(|| math(letter)),
    };
    Some(format!("\\{name}{{}}"))
}

fn script(letter: char) -> Option<String> {
    SCRIPTS.iter().find_map(|(small, plain, command)| {
        let (_, plain) = small.chars().zip(plain.chars()).find(|&(small, _)| small == letter)?;
        Some(format!("\\{command}{{{plain}}}"))
    })
}

fn math(letter: char) -> Option<String> {
    let sign = SIGNS.split_whitespace().find_map(|entry| entry.strip_prefix(letter));
    Some(format!("\\ensuremath{{{}}}", sign.map(str::to_owned).or_else(|| greek::math(letter))?))
}
