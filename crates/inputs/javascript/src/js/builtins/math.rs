//! `Math` and the methods of numbers. Inexact results come from `libm`, so that a run is the same in every browser.

use super::argument;
use crate::js::heap::Heap;
use crate::js::operators::{int32, power};
use crate::js::stop::{Result, refuse};
use crate::js::text::number_text;
use crate::js::value::Value;

pub(super) fn call(heap: &mut Heap, name: &str, arguments: &[Value]) -> Result<Value> {
    let mut all = arguments.iter().map(|value| heap.number(value));
    let larger = |a: f64, b: f64| if a.total_cmp(&b).is_lt() { b } else { a };
    let second = || heap.number(argument(arguments, 1));
    let result = match name {
        "Math.max" => all.try_fold(f64::NEG_INFINITY, |most, next| next.map(|next| larger(most, next)))?,
        "Math.min" => all.try_fold(f64::INFINITY, |least, next| next.map(|next| -larger(-least, -next)))?,
        _ => match (name, heap.number(argument(arguments, 0))?) {
            ("Math.abs", x) => x.abs(),
            ("Math.ceil", x) => x.ceil(),
            ("Math.floor", x) => x.floor(),
            ("Math.trunc", x) => x.trunc(),
            ("Math.round", x) => (if x - x.floor() >= 0.5 { x.ceil() } else { x.floor() }).copysign(x),
            ("Math.sign", 0.0) => heap.number(&arguments[0])?,
            ("Math.sign", x) => x.signum(),
            ("Math.imul", x) => f64::from(int32(x).wrapping_mul(int32(second()?))),
            ("Math.pow", x) => {
                let exponent = second()?;
                return heap.burn(exponent.abs().min(1_000.0) as usize / 8).and_then(|()| power(x, exponent));
            }

            ("Math.log" | "Math.log2" | "Math.log10", x) if x < 0.0 => {
                return refuse("a negative number has no logarithm");
            }
            ("Math.log", x) => libm::log(x),
            ("Math.log2", x) => libm::log2(x),
            ("Math.log10", x) => libm::log10(x),
            (_, x) if x < 0.0 => return refuse("a negative number has no square root"),
            (_, x) => x.sqrt(),
        },
    };
    Ok(Value::Number(result))
}

fn radix(value: &Value) -> Result<u32> {
    match value.as_index() {
        _ if value.is(&Value::Undefined) => Ok(10),
        Some(radix @ 2..=36) => Ok(radix as u32),
        _ => refuse("the radix must be from 2 to 36. In `map`, write `Number` instead of `parseInt`"),
    }
}

pub(super) fn parse_int(heap: &mut Heap, arguments: &[Value]) -> Result<Value> {
    let (whole, radix) = (heap.text_of(argument(arguments, 0))?, radix(argument(arguments, 1))?);
    heap.burn(whole.len() / 8)?;
    let text = whole.trim_start();
    let (sign, text) =
        text.strip_prefix('-').map_or((1.0, text.strip_prefix('+').unwrap_or(text)), |rest| (-1.0, rest));
    let hex = text
        .strip_prefix("0x")
        .or(text.strip_prefix("0X"))
        .filter(|_| radix == 16 || argument(arguments, 1).is_nullish());
    let (text, radix) = hex.map_or((text, radix), |digits| (digits, 16));
    let digits = text.split(|letter: char| !letter.is_digit(radix)).next().unwrap_or_default();
    match u64::from_str_radix(digits, radix) {
        Ok(number) => Ok(Value::Number(sign * number as f64)),
        Err(_) => refuse(format!(
            "{} does not begin with a whole number",
            heap.show(&arguments.first().cloned().unwrap_or_default(), 40)
        )),
    }
}

/// Returns `None` if numbers have no such method.
pub(super) fn method(heap: &mut Heap, number: f64, name: &str, argument: &Value) -> Result<Option<Value>> {
    heap.burn(10)?;
    let sign = if number < 0.0 { "-" } else { "" };
    let text = match name {
        "toString" if radix(argument)? == 10 || !number.is_finite() => number_text(number).to_string(),
        "toString" => {
            let digits = super::radix::text(number.abs(), radix(argument)?);
            heap.burn(digits.len() / 8)?;
            format!("{sign}{digits}")
        }
        "toFixed" => match Value::Number(heap.whole(argument, 0.0)?).as_index() {
            Some(_) if number.abs() >= 1e21 => number_text(number).to_string(),
            Some(digits @ 0..=20) => format!("{sign}{:.digits$}", away_from_tie(number.abs(), digits)),
            _ => return refuse("`toFixed` takes from 0 to 20 digits"),
        },
        _ => return Ok(None),
    };
    Ok(Some(Value::text(text)))
}

/// Nudges a number up if it lies exactly halfway between two results with `digits` decimals. Rust would round such a
/// tie to the even digit, but JavaScript rounds it up.
fn away_from_tie(number: f64, digits: usize) -> f64 {
    let is_tie = (number * f64::from(2_u32 << digits)) % 2.0 == 1.0;
    if is_tie { number.next_up() } else { number }
}
