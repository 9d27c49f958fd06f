//! A number's `toString(radix)`. ECMA-262 leaves the digits of a fraction open, so this follows V8's `DoubleToRadixCString`.

/// 2^53. Above it, an `f64` cannot represent every whole number.
const FIRST_INEXACT: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;

/// The number must be finite, and not negative.
pub(super) fn text(number: f64, radix: u32) -> String {
    let letters = |digits: &[u32]| -> String {
        digits.iter().filter_map(|&digit| char::from_digit(digit, radix)).collect()
    };

    let (mut fraction, rounds_up) = fraction_digits(number, radix);
    let mut whole = number.floor();
    if rounds_up {
        while fraction.last() == Some(&(radix - 1)) {
            fraction.pop();
        }
        match fraction.last_mut() {
            Some(digit) => *digit += 1,
            None => whole += 1.0,
        }
    }

    let point = if fraction.is_empty() { "" } else { "." };
    format!("{}{point}{}", letters(&whole_digits(whole, radix)), letters(&fraction))
}

/// Returns enough digits to tell the number from the next double, and whether the last digit must be rounded up.
fn fraction_digits(number: f64, radix: u32) -> (Vec<u32>, bool) {
    let mut digits = Vec::new();
    let mut rest = number.fract();
    let mut precision = ((number.next_up() - number) / 2.0).max(0.0_f64.next_up());

    while rest >= precision {
        let shifted = rest * f64::from(radix);
        let digit = shifted as u32;
        digits.push(digit);
        rest = shifted.fract();
        precision *= f64::from(radix);

        let is_nearer_next = rest > 0.5 || (rest == 0.5 && digit % 2 == 1);
        if is_nearer_next && rest + precision > 1.0 {
            return (digits, true);
        }
    }
    (digits, false)
}

fn whole_digits(mut rest: f64, radix: u32) -> Vec<u32> {
    let radix = f64::from(radix);
    let mut digits = Vec::new();
    while rest > 0.0 || digits.is_empty() {
        let digit = if rest / radix >= FIRST_INEXACT { 0.0 } else { rest % radix };
        digits.push(digit as u32);
        rest = (rest - digit) / radix;
    }
    digits.reverse();
    digits
}
