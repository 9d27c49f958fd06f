//! The built-in sequential specifications.

mod collections;
mod registers;
mod small;

pub use collections::{Queue, Set, Stack};
pub use registers::{MultiRegister, Register, Texts};
pub(super) use small::ExactCounter;
pub use small::{Consensus, Counter, Mutex};

use ecow::EcoString;
use serde_json::Value;

pub(crate) fn unknown(f: &str, known: &str) -> String {
    let shown: String = f.chars().filter(|c| !c.is_control()).take(40).collect();
    format!("there is no `{shown}` here; there are {known}")
}

pub(crate) fn shown(value: &Value) -> String {
    let text = value.to_string();
    match text.char_indices().nth(60) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

fn pair(argument: &Value) -> Result<(&Value, &Value), String> {
    match argument.as_array().map(Vec::as_slice) {
        Some([from, to]) => Ok((from, to)),
        _ => Err(format!("`cas` takes [from, to], not {}", shown(argument))),
    }
}

pub(crate) fn whole(value: &Value) -> Option<i128> {
    let number = value.as_i64().map(i128::from).or_else(|| value.as_u64().map(i128::from));
    number.or_else(|| value.as_str()?.parse::<i64>().ok().map(i128::from))
}

pub(crate) fn text(value: &Value) -> EcoString {
    value.as_str().map_or_else(|| value.to_string().into(), EcoString::from)
}
