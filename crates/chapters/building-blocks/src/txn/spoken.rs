//! Transactions in plain English, such as `transfer 1 from x to y` or `read x, write y=2`.

use itertools::Itertools;

use super::items::Items;
use super::language::{Amount, ReadMode, Step};

pub(super) fn words(steps: &[Step]) -> String {
    let of_step = |step: &Step| match step {
        Step::Read(ReadMode::Plainly, items) => format!("read {items}"),
        Step::Write(key, Amount::To(value)) => format!("write {key}={value}"),
        &Step::Write(ref key, Amount::By(amount @ ..0)) => {
            format!("take {} from {key}", amount.unsigned_abs())
        }
        Step::Write(key, Amount::By(amount)) => format!("add {amount} to {key}"),
        Step::Append(key, element) => format!("append {element} to {key}"),
        other => other.to_string(),
    };
    transfer(steps).unwrap_or_else(|| steps.iter().map(of_step).join(", "))
}

fn transfer(steps: &[Step]) -> Option<String> {
    let is_read = |step: &&Step| matches!(step, Step::Read(ReadMode::Plainly, Items::One(_)));
    match steps.iter().filter(|step| !is_read(step)).collect_tuple()? {
        (Step::Write(from, Amount::By(taken)), &Step::Write(ref to, Amount::By(given @ 1..)))
            if steps.len() == 4 && *taken == -given =>
        {
            Some(format!("transfer {given} from {from} to {to}"))
        }
        _ => None,
    }
}

/// Translates plain-English steps into the transaction language, without the leading `txn`: `read x` becomes `r x`.
/// Other steps stay as they are. `None` if there is no step to translate.
pub(super) fn written(text: &str) -> Option<String> {
    let of_step = |step: &str| match step.replace('=', " ").split_whitespace().collect_vec()[..] {
        ["transfer", sum, "from", from, "to", to] => {
            Some(format!("r {from}, w {from} -{sum}, r {to}, w {to} +{sum}"))
        }
        ["read", items] => Some(format!("r {items}")),
        ["write", key, value] if !value.starts_with(['+', '-']) => Some(format!("w {key} {value}")),
        ["add", amount, "to", key] => Some(format!("w {key} {:+}", amount.parse::<i64>().ok()?)),
        ["take", amount, "from", key] => Some(format!("w {key} -{}", amount.parse::<u64>().ok()?)),
        ["append", element, "to", key] => Some(format!("append {key} {element}")),
        _ => None,
    };
    text.split(',').find_map(of_step)?;
    Some(text.split(',').map(|step| of_step(step).unwrap_or_else(|| step.to_owned())).join(","))
}
