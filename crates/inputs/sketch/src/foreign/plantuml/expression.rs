//! Expressions of PlantUML's preprocessor: texts, whole numbers, variables and operators.

use std::collections::BTreeMap;
use std::fmt;

/// From the loosest binding to the tightest.
const OPERATORS: [&[&str]; 6] =
    [&["||"], &["&&"], &["==", "!="], &["<=", ">=", "<", ">"], &["+", "-"], &["*", "/"]];
/// The maximum length of a computed string, in bytes. Without a limit, each line could double it.
const MAX_TEXT: usize = 4_000;
const MAX_PARENTHESES: usize = 32;

#[derive(Clone)]
pub(super) enum Value {
    Number(i64),
    Text(String),
}

/// Values by variable name. `None` if the variable's expression could not be evaluated.
pub(super) type Variables = BTreeMap<String, Option<Value>>;

impl Value {
    pub fn is_true(&self) -> bool {
        match self {
            Value::Number(number) => *number != 0,
            Value::Text(text) => !text.is_empty(),
        }
    }
}

impl From<bool> for Value {
    fn from(truth: bool) -> Value {
        Value::Number(truth.into())
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Number(number) => write!(f, "{number}"),
            Value::Text(text) => f.write_str(text),
        }
    }
}

/// Splits off a leading identifier, including its `$` or `%`. The identifier may be empty.
pub(super) fn identifier(text: &str) -> (&str, &str) {
    let letters = text.strip_prefix(['$', '%']).unwrap_or(text);
    let rest = letters.trim_start_matches(|c: char| c.is_alphanumeric() || c == '_');
    text.split_at(text.len() - rest.len())
}

/// `None` if the expression is wrong, or needs JSON, an unknown function or an unknown variable.
pub(super) fn evaluate(text: &str, variables: &Variables) -> Option<Value> {
    if text.matches('(').count() > MAX_PARENTHESES {
        return None;
    }
    let mut parser = Parser { rest: text, variables };
    parser.binary(0).filter(|_| matches!(parser.rest.trim(), "" | ";"))
}

struct Parser<'a> {
    rest: &'a str,
    variables: &'a Variables,
}

impl Parser<'_> {
    fn binary(&mut self, level: usize) -> Option<Value> {
        let Some(operators) = OPERATORS.get(level) else { return self.operand() };
        let mut left = self.binary(level + 1)?;
        while let Some(operator) = operators.iter().find(|operator| self.eat(operator)) {
            left = apply(operator, &left, &self.binary(level + 1)?)?;
        }
        Some(left)
    }

    fn operand(&mut self) -> Option<Value> {
        if let Some(quote) = ["\"", "'"].into_iter().find(|quote| self.eat(quote)) {
            let (text, rest) = self.rest.split_once(quote)?;
            self.rest = rest;
            return (text.len() <= MAX_TEXT).then(|| Value::Text(text.to_owned()));
        }
        let is_negative = self.eat("-");
        let (word, rest) = identifier(self.rest.trim_start());
        self.rest = rest;
        let value = match (word.parse(), self.variables.get(word)) {
            (Ok(number), _) => Value::Number(number),
            _ if self.eat("(") => self.call(word).filter(|_| self.eat(")"))?,
            (_, Some(Some(Value::Text(text)))) if text.len() > MAX_TEXT => return None,
            (_, Some(value)) => value.clone()?,
            _ if word.starts_with(char::is_alphabetic) => Value::Text(word.to_owned()),
            _ => return None,
        };
        if is_negative { apply("-", &Value::Number(0), &value) } else { Some(value) }
    }

    fn call(&mut self, function: &str) -> Option<Value> {
        Some(match function {
            "" => self.binary(0)?,
            "%true" => true.into(),
            "%false" => false.into(),
            "%not" => (!self.binary(0)?.is_true()).into(),
            "%variable_exists" => self.variables.contains_key(&self.binary(0)?.to_string()).into(),
            _ => return None,
        })
    }

    fn eat(&mut self, mark: &str) -> bool {
        let rest = self.rest.trim_start().strip_prefix(mark);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }
}

fn apply(operator: &str, left: &Value, right: &Value) -> Option<Value> {
    let numbers = match (left, right) {
        (Value::Number(left), Value::Number(right)) => Some((*left, *right)),
        _ => None,
    };
    let order =
        numbers.map_or_else(|| left.to_string().cmp(&right.to_string()), |(left, right)| left.cmp(&right));
    Some(match (operator, numbers) {
        ("||", _) => (left.is_true() || right.is_true()).into(),
        ("&&", _) => (left.is_true() && right.is_true()).into(),
        ("==", _) => order.is_eq().into(),
        ("!=", _) => order.is_ne().into(),
        ("<=", _) => order.is_le().into(),
        (">=", _) => order.is_ge().into(),
        ("<", _) => order.is_lt().into(),
        (">", _) => order.is_gt().into(),
        ("+", None) => Value::Text(Some(format!("{left}{right}")).filter(|text| text.len() <= MAX_TEXT)?),
        ("+", Some((left, right))) => Value::Number(left.checked_add(right)?),
        ("-", Some((left, right))) => Value::Number(left.checked_sub(right)?),
        ("*", Some((left, right))) => Value::Number(left.checked_mul(right)?),
        ("/", Some((left, right))) => Value::Number(left.checked_div(right)?),
        _ => return None,
    })
}
