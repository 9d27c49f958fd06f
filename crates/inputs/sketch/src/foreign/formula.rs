//! Writes simple LaTeX formulas as plain text.

use crate::scripts::{bracketed, shift};

/// A table of mathematical symbols. Each word is a symbol and then one of its names in LaTeX or HTML, as in `αalpha`.
const MATH_SYMBOLS: &str = "αalpha βbeta γgamma δdelta εepsilon εvarepsilon ζzeta ηeta θtheta ιiota κkappa λlambda μmu νnu ξxi
    πpi ρrho σsigma τtau υupsilon φphi φvarphi χchi ψpsi ωomega ΓGamma ΔDelta ΘTheta ΛLambda ΠPi ΣSigma ΦPhi ΨPsi ΩOmega
    ≤le ≤leq ≥ge ≥geq ≠ne ≠neq ≈approx ≡equiv ×times ·cdot ·middot ±pm ±plusmn −minus ⊕oplus ∞infty ∞infin ∑sum ∏prod
    →to →rightarrow →rarr ←gets ←leftarrow ←larr ↔leftrightarrow ↔harr ⇒Rightarrow ⇒rArr ↦mapsto ↑uarr ↓darr
    ∈in ∈isin ∉notin ∪cup ∩cap ⊂subset ⊆subseteq ∅emptyset ∅empty ⊥bot ⊥perp ⊤top ∧land ∧wedge ∨lor ∨vee ¬neg ∀forall
    ∃exists ⟨langle ⟨lang ⟩rangle ⟩rang ⌊lfloor ⌋rfloor ⌈lceil ⌉rceil …dots …ldots …hellip –ndash —mdash «laquo »raquo
    °deg µmicro ²sup2 ³sup3 €euro ©copy ♥hearts ✓check •bull";
const MAX_DEPTH: usize = 16;

pub(super) fn sign(name: &str) -> Option<char> {
    MATH_SYMBOLS.split_whitespace().find_map(|entry| {
        let mut letters = entry.chars();
        letters.next().filter(|_| letters.as_str() == name)
    })
}

/// Turns `x_1 \le 2^{n}` into `x₁ ≤ 2ⁿ`. `None` if the formula needs more than a line of text can show.
pub(super) fn plain(mut source: &str) -> Option<String> {
    let mut text = String::new();
    while !source.is_empty() {
        text += &take_atom(&mut source, 0)?;
    }
    Some(text)
}

/// Consumes a character, a group in braces, or a command with its arguments.
fn take_atom(rest: &mut &str, depth: usize) -> Option<String> {
    let first = rest.chars().next().filter(|_| depth < MAX_DEPTH)?;
    *rest = &rest[first.len_utf8()..];
    match first {
        '{' => {
            let mut group = String::new();
            while !rest.starts_with('}') {
                group += &take_atom(rest, depth + 1)?;
            }
            *rest = &rest[1..];
            Some(group)
        }
        '^' | '_' => {
            let group = take_argument(rest, depth)?;
            Some(shift(first, &group, rest))
        }
        '\\' => take_command(rest, depth),
        '~' => Some(" ".to_owned()),
        '}' | '&' => None,
        _ => Some(first.to_string()),
    }
}

fn take_argument(rest: &mut &str, depth: usize) -> Option<String> {
    *rest = rest.trim_start();
    if rest.starts_with(['[', '(']) { None } else { take_atom(rest, depth + 1) }
}

fn take_command(rest: &mut &str, depth: usize) -> Option<String> {
    let length = rest.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(rest.len());
    let (name, after) = rest.split_at_checked(length.max(1))?;
    *rest = after;

    let mut argument = || take_argument(rest, depth);
    Some(match name {
        "{" | "}" | "_" | "%" | "&" | "#" | "$" | "log" | "ln" | "min" | "max" | "gcd" | "deg" => {
            name.to_owned()
        }
        " " | "," | ";" | "quad" => " ".to_owned(),
        "left" | "right" => String::new(),
        "mod" | "bmod" => " mod ".to_owned(),
        "pmod" => format!(" (mod {})", argument()?),
        "text" | "mathrm" | "mathit" | "mathbf" | "mathsf" | "mathtt" | "operatorname" => argument()?,
        "sqrt" => format!("√({})", argument()?),
        "frac" => format!("({}/{})", bracketed(&argument()?), bracketed(&argument()?)),
        _ => sign(name)?.to_string(),
    })
}
