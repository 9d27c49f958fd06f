//! The operators, and the conversions that they make.

use std::cmp::Ordering;

use super::heap::Heap;
use super::stop::{Result, refuse};
use super::text::parse_number;
use super::value::{Kind, Value};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unary {
    Not,
    Minus,
    Plus,
    Invert,
    TypeOf,
    Void,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Logical {
    Nullish,
    Or,
    And,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Binary {
    BitOr,
    BitXor,
    BitAnd,
    Equal,
    Unequal,
    Same,
    NotSame,
    Less,
    Greater,
    AtMost,
    AtLeast,
    In,
    InstanceOf,
    ShiftLeft,
    ShiftRight,
    ShiftUnsigned,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Power,
}

/// In the order of `Binary`. An operator of a higher rank binds tighter.
const BINARY: [(&str, Binary, u8); 22] = [
    ("|", Binary::BitOr, 4),
    ("^", Binary::BitXor, 5),
    ("&", Binary::BitAnd, 6),
    ("==", Binary::Equal, 7),
    ("!=", Binary::Unequal, 7),
    ("===", Binary::Same, 7),
    ("!==", Binary::NotSame, 7),
    ("<", Binary::Less, 8),
    (">", Binary::Greater, 8),
    ("<=", Binary::AtMost, 8),
    (">=", Binary::AtLeast, 8),
    ("in", Binary::In, 8),
    ("instanceof", Binary::InstanceOf, 8),
    ("<<", Binary::ShiftLeft, 9),
    (">>", Binary::ShiftRight, 9),
    (">>>", Binary::ShiftUnsigned, 9),
    ("+", Binary::Add, 10),
    ("-", Binary::Subtract, 10),
    ("*", Binary::Multiply, 11),
    ("/", Binary::Divide, 11),
    ("%", Binary::Remainder, 11),
    ("**", Binary::Power, 12),
];

impl Unary {
    pub fn named(sign: &str) -> Option<Unary> {
        Some(match sign {
            "!" => Unary::Not,
            "-" => Unary::Minus,
            "+" => Unary::Plus,
            "~" => Unary::Invert,
            "typeof" => Unary::TypeOf,
            "void" => Unary::Void,
            _ => return None,
        })
    }
}

impl Logical {
    /// Returns the operator that is written as `sign`, and its precedence.
    pub fn named(sign: &str) -> Option<(Logical, u8)> {
        match sign {
            "??" => Some((Logical::Nullish, 1)),
            "||" => Some((Logical::Or, 2)),
            "&&" => Some((Logical::And, 3)),
            _ => None,
        }
    }

    /// Whether the operator short-circuits, so that `left` is its result.
    pub fn keeps(self, left: &Value) -> bool {
        match self {
            Logical::Nullish => !left.is_nullish(),
            Logical::Or => left.is_truthy(),
            Logical::And => !left.is_truthy(),
        }
    }
}

impl Binary {
    /// Returns the operator that is written as `sign`, and its precedence.
    pub fn named(sign: &str) -> Option<(Binary, u8)> {
        BINARY.iter().find(|entry| entry.0 == sign).map(|&(_, operator, rank)| (operator, rank))
    }

    pub fn sign(self) -> &'static str {
        BINARY[self as usize].0
    }

    pub fn compares(self) -> bool {
        matches!(BINARY[self as usize].2, 7 | 8) && !matches!(self, Binary::In | Binary::InstanceOf)
    }
}

/// ECMA-262's `ToInt32`.
pub(super) fn int32(number: f64) -> i32 {
    (number % 4_294_967_296.0) as i64 as i32
}

/// JavaScript's `**`. A result that an `f64` cannot hold exactly comes from `libm`, which rounds alike on every
/// machine.
pub(super) fn power(base: f64, exponent: f64) -> Result<Value> {
    let is_whole = exponent.fract() == 0.0 && base.fract() == 0.0 && exponent.abs() < 1_000.0;
    let result =
        if is_whole { (0..exponent.abs() as u32).fold(1.0, |product, _| product * base) } else { f64::NAN };
    match result {
        _ if is_whole && base == 2.0 && exponent < 0.0 => Ok(Value::Number(1.0 / result)),
        _ if is_whole && exponent >= 0.0 && (base == 2.0 || result.abs() <= 9_007_199_254_740_992.0) => {
            Ok(Value::Number(result))
        }
        _ => match libm::pow(base, exponent) {
            result if result.is_nan() || (base.abs() == 1.0 && exponent.is_infinite()) => {
                refuse("this power is not a number")
            }
            result => Ok(Value::Number(result)),
        },
    }
}

pub(super) fn compare_texts(one: &str, other: &str) -> Ordering {
    one.encode_utf16().cmp(other.encode_utf16())
}

/// JavaScript's `Number(text)`; `None` for `NaN`.
pub(super) fn number_in(text: &str) -> Option<f64> {
    match text.trim() {
        "" => Some(0.0),
        "Infinity" | "+Infinity" => Some(f64::INFINITY),
        "-Infinity" => Some(f64::NEG_INFINITY),
        text => parse_number(text),
    }
}

impl Heap {
    /// A number for arithmetic.
    pub fn number(&self, value: &Value) -> Result<f64> {
        match value {
            Value::Number(number) => Ok(*number),
            Value::Bool(value) => Ok(f64::from(*value)),
            Value::Text(_) => refuse(format!(
                "{} is a string, not a number. Convert it with `Number(…)`",
                self.show(value, 40)
            )),
            _ if matches!(self.kind(value), Some(Kind::Promise(_))) => {
                refuse("a promise is not a number. Is an `await` missing?")
            }
            _ => refuse(format!("{} is not a number", self.show(value, 40))),
        }
    }

    /// JavaScript's `Number(value)`.
    pub(super) fn convert_to_number(&mut self, value: &Value) -> Result<f64> {
        self.burn(value.weight() * 8)?;
        match value {
            Value::Null => Ok(0.0),
            Value::Text(text) => number_in(text)
                .map_or_else(|| refuse(format!("{} is not a number", self.show(value, 40))), Ok),
            _ => self.number(value),
        }
    }

    pub(super) fn unary(&mut self, operator: Unary, value: &Value) -> Result<Value> {
        Ok(match operator {
            Unary::Not => Value::Bool(!value.is_truthy()),
            Unary::Minus => Value::Number(-self.number(value)?),
            Unary::Plus => Value::Number(self.convert_to_number(value)?),
            Unary::Invert => Value::Number(f64::from(!int32(self.number(value)?))),
            Unary::Void => Value::Undefined,
            Unary::TypeOf => Value::text(match value {
                Value::Undefined => "undefined",
                Value::Bool(_) => "boolean",
                Value::Number(_) => "number",
                Value::Text(_) => "string",
                Value::Builtin("Math" | "JSON" | "console") => "object",
                _ if self.is_function(value) => "function",
                _ => "object",
            }),
        })
    }

    pub(super) fn binary(&mut self, operator: Binary, left: &Value, right: &Value) -> Result<Value> {
        if let Value::Text(_) = left {
            self.burn(left.weight().min(right.weight()) * 8)?;
        }
        Ok(Value::Bool(match operator {
            Binary::Same => left.is(right),
            Binary::NotSame => !left.is(right),
            Binary::Equal => self.loosely_equal(left, right)?,
            Binary::Unequal => !self.loosely_equal(left, right)?,
            Binary::Less => self.order(operator, left, right)?.is_lt(),
            Binary::Greater => self.order(operator, left, right)?.is_gt(),
            Binary::AtMost => self.order(operator, left, right)?.is_le(),
            Binary::AtLeast => self.order(operator, left, right)?.is_ge(),
            Binary::In => self.has(right, left)?,
            Binary::InstanceOf => self.is_instance(left, right)?,
            Binary::Add if left.as_text().is_some() || right.as_text().is_some() => {
                let (mut text, more) = (self.text_of(left)?, self.text_of(right)?);
                self.burn((text.len() + more.len()) / 8)?;
                text.push_str(&more);
                return Ok(Value::Text(text));
            }
            _ => return self.arithmetic(operator, left, right),
        }))
    }

    fn arithmetic(&mut self, operator: Binary, left: &Value, right: &Value) -> Result<Value> {
        let (a, b) = (self.number(left)?, self.number(right)?);
        let shift = || int32(b) as u32;
        let result = match operator {
            Binary::Add => a + b,
            Binary::Subtract => a - b,
            Binary::Multiply => a * b,
            Binary::Divide => a / b,
            Binary::Remainder => a % b,
            Binary::BitOr => f64::from(int32(a) | int32(b)),
            Binary::BitXor => f64::from(int32(a) ^ int32(b)),
            Binary::BitAnd => f64::from(int32(a) & int32(b)),
            Binary::ShiftLeft => f64::from(int32(a).wrapping_shl(shift())),
            Binary::ShiftRight => f64::from(int32(a).wrapping_shr(shift())),
            Binary::ShiftUnsigned => f64::from((int32(a) as u32).wrapping_shr(shift())),
            _ => return self.burn(b.abs().min(1_000.0) as usize / 8).and_then(|()| power(a, b)),
        };
        if result.is_nan() {
            return refuse(format!(
                "{} {} {} is not a number",
                self.show(left, 30),
                operator.sign(),
                self.show(right, 30)
            ));
        }
        Ok(Value::Number(result))
    }

    fn order(&self, operator: Binary, left: &Value, right: &Value) -> Result<Ordering> {
        match (left, right) {
            (Value::Number(a), Value::Number(b)) => Ok(a.partial_cmp(b).unwrap_or(Ordering::Equal)),
            (Value::Text(a), Value::Text(b)) => Ok(compare_texts(a, b)),
            (Value::Bool(a), Value::Bool(b)) => Ok(a.cmp(b)),
            _ => refuse(format!(
                "{} {} {} makes no sense. Compare two numbers, or two strings",
                self.show(left, 30),
                operator.sign(),
                self.show(right, 30)
            )),
        }
    }

    fn loosely_equal(&mut self, left: &Value, right: &Value) -> Result<bool> {
        let number = |value: &Value| value.as_text().map_or_else(|| self.number(value).ok(), number_in);
        let is_equal = match (left, right) {
            _ if left.is_nullish() || right.is_nullish() => left.is_nullish() && right.is_nullish(),
            (Value::Text(_), Value::Text(_)) => left.is(right),
            _ if left.is_primitive() && right.is_primitive() => {
                number(left).is_some_and(|a| Some(a) == number(right))
            }
            _ if left.is_primitive() || right.is_primitive() => {
                return refuse("`==` compares an object with a plain value here. Write `===`");
            }
            _ => left.is(right),
        };
        self.burn((left.weight() + right.weight()) * 8).map(|()| is_equal)
    }

    fn is_instance(&mut self, value: &Value, class: &Value) -> Result<bool> {
        let kind = self.kind(value);
        Ok(match class {
            Value::Builtin("Object") => !value.is_primitive(),
            Value::Builtin("Array") => kind == Some(Kind::Array),
            Value::Builtin("Map") => kind == Some(Kind::Map),
            Value::Builtin("Set") => kind == Some(Kind::Set),
            Value::Builtin("Promise") => matches!(kind, Some(Kind::Promise(_))),
            Value::Builtin("Error") => kind == Some(Kind::Error),
            Value::Builtin(name @ ("TypeError" | "RangeError")) => {
                kind == Some(Kind::Error) && self.field(value, "name")?.as_text() == Some(name)
            }
            _ => {
                return refuse(
                    "`instanceof` works with classes, Array, Map, Set, Object, Promise and the errors",
                );
            }
        })
    }
}
