//! Sets Greek letters in math mode, which works in every TeX engine. LaTeX's text fonts lack them.

/// From `α` to `ω`, in the order of Unicode. TeX has no command for a letter that looks like a Latin one.
const SMALL: [&str; 25] = [
    "alpha",
    "beta",
    "gamma",
    "delta",
    "varepsilon",
    "zeta",
    "eta",
    "theta",
    "iota",
    "kappa",
    "lambda",
    "mu",
    "nu",
    "xi",
    "o",
    "pi",
    "rho",
    "varsigma",
    "sigma",
    "tau",
    "upsilon",
    "varphi",
    "chi",
    "psi",
    "omega",
];
/// From `Α` to `Ω`, in Unicode order. There is no capital final sigma, so an extra `Sigma` fills the unassigned code
/// point.
const CAPITAL: [&str; 25] = [
    "A", "B", "Gamma", "Delta", "E", "Z", "H", "Theta", "I", "K", "Lambda", "M", "N", "Xi", "O", "Pi", "P",
    "Sigma", "Sigma", "T", "Upsilon", "Phi", "X", "Psi", "Omega",
];
/// Each entry has accented letters, their base letters, and the TeX accent command.
const ACCENTED: [(&str, &str, &str); 2] =
    [("άέήίόύώΆΈΉΊΌΎΏΐΰ", "αεηιουωΑΕΗΙΟΥΩιυ", "acute"), ("ϊϋΪΫ", "ιυΙΥ", "ddot")];

pub(super) fn math(letter: char) -> Option<String> {
    let name = match letter {
        'α'..='ω' => SMALL[letter as usize - 'α' as usize],
        'Α'..='Ω' => CAPITAL[letter as usize - 'Α' as usize],
        'ϵ' => "epsilon",
        'ϕ' => "phi",
        'ϑ' => "vartheta",
        // The signs for an increment and for ohm.
        '\u{2206}' => "Delta",
        '\u{2126}' => "Omega",
        _ => {
            return ACCENTED.iter().find_map(|(accented, plain, accent)| {
                let (_, plain) =
                    accented.chars().zip(plain.chars()).find(|&(accented, _)| accented == letter)?;
                Some(format!("\\{accent}{{{}}}", math(plain)?))
            });
        }
    };
    Some(if name.len() == 1 { format!("\\mathrm{{{name}}}") } else { format!("\\{name}") })
}
