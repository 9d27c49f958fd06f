//! Infers which fields of a program's messages carry the elements of a set.
//!
//! Elements are small integers, but so are hop counts, rounds and sequence numbers. A field is ruled out if:
//!
//! - a node sent a number in it before the node had received that element, or
//! - another field of the same message type has more than twice as many distinct elements.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::judge::Calls;
use crate::record::{Fate, Message, Nanos, PartyId, Record};

/// The number of message bytes to examine, from the start of the journal.
const SAMPLE_BYTES: usize = 4 << 20;
/// A nested list up to this length is treated as a tuple, with each position a separate field.
const MAX_TUPLE_LENGTH: usize = 3;

/// The type of a message, and a path in its body.
type Field = (String, String);
type Contents = BTreeMap<Field, Vec<i64>>;

pub(super) struct ElementFields {
    rejected: BTreeSet<Field>,
    /// Whether any field was found to carry elements. False if the nodes send no elements, or encode them, for example
    /// as ranges.
    pub are_known: bool,
}

impl ElementFields {
    pub fn infer(record: &Record, calls: &Calls) -> ElementFields {
        let elements: BTreeSet<i64> =
            calls.history.operations.iter().filter_map(|it| it.asked.as_i64()).collect();
        let mut room = SAMPLE_BYTES;
        let sample = record.journal.messages.iter().filter(|it| !record.is_client(it.dest)).map_while(|it| {
            room = room.checked_sub(it.body.len())?;
            Some((it, contents(&it.body, |number| elements.contains(&number))))
        });
        let sample: Vec<(&Message, Contents)> = sample.collect();
        let mut variety: BTreeMap<&Field, BTreeSet<i64>> = BTreeMap::new();
        for (field, numbers) in sample.iter().filter(|it| !record.is_client(it.0.src)).flat_map(|it| &it.1) {
            variety.entry(field).or_default().extend(numbers);
        }
        let mut rejected = fields_sent_before_receipt(record, &sample);
        variety.retain(|field, _| !rejected.contains(*field));
        let mut widest: BTreeMap<&str, usize> = BTreeMap::new();
        for (field, numbers) in &variety {
            let most = widest.entry(&field.0).or_default();
            *most = numbers.len().max(*most);
        }
        let narrow = variety.iter().filter(|(field, numbers)| 2 * numbers.len() < widest[field.0.as_str()]);
        rejected.extend(narrow.map(|(&field, _)| field.clone()));
        ElementFields { rejected, are_known: !variety.is_empty() }
    }

    pub fn carries(&self, message: &Message, element: i64) -> bool {
        message.body.contains(&element.to_string())
            && contents(&message.body, |number| number == element)
                .keys()
                .any(|it| !self.rejected.contains(it))
    }
}

/// Returns the fields in which a node sent a number before it had received that number. Such a field cannot carry
/// elements.
fn fields_sent_before_receipt(record: &Record, sample: &[(&Message, Contents)]) -> BTreeSet<Field> {
    let mut first_receipts: BTreeMap<(PartyId, i64), Nanos> = BTreeMap::new();
    let mut fields = BTreeSet::new();
    for (message, contents) in sample {
        for (field, numbers) in contents {
            let knows = |&number: &i64| {
                first_receipts.get(&(message.src, number)).is_some_and(|&at| at <= message.sent)
            };
            if !record.is_client(message.src) && (fields.contains(field) || !numbers.iter().all(knows)) {
                fields.insert(field.clone());
            } else if let Fate::Delivered(at) = message.fate {
                for &number in numbers {
                    let first = first_receipts.entry((message.dest, number)).or_insert(at);
                    *first = at.min(*first);
                }
            }
        }
    }
    fields
}

/// Collects the integers in `body` that satisfy `is_wanted`, grouped by field.
fn contents(body: &str, is_wanted: impl Fn(i64) -> bool) -> Contents {
    let body = crate::numbers::parse(body).unwrap_or_default();
    let (kind, mut contents) = (body["type"].as_str().unwrap_or_default(), Contents::new());
    visit(&body, "", &mut |path, number| {
        if is_wanted(number) {
            contents.entry((kind.to_owned(), path.to_owned())).or_default().push(number);
        }
    });
    contents
}

/// Calls `each` with the path and value of every integer, including those inside strings and keys. Keys that contain
/// digits become `*` in the path.
fn visit(value: &Value, path: &str, each: &mut dyn FnMut(&str, i64)) {
    match value {
        Value::String(text) => {
            let words = text.split(|c: char| !c.is_alphanumeric() && !matches!(c, '.' | '-' | '_'));
            words.filter_map(|word| word.parse().ok()).for_each(|number| each(path, number));
        }
        Value::Array(values) if path.ends_with("[]") && values.len() <= MAX_TUPLE_LENGTH => {
            values.iter().enumerate().for_each(|(at, value)| visit(value, &format!("{path}{at}"), each));
        }
        Value::Array(values) => {
            let path = format!("{path}[]");
            values.iter().for_each(|value| visit(value, &path, each));
        }
        Value::Object(fields) => {
            for (key, value) in
                fields.iter().filter(|(key, _)| !matches!(key.as_str(), "msg_id" | "in_reply_to"))
            {
                key.parse().into_iter().for_each(|number| each(path, number));
                let name = if key.contains(|c: char| c.is_ascii_digit()) { "*" } else { key };
                visit(value, &format!("{path}.{name}"), each);
            }
        }
        _ => value.as_i64().into_iter().for_each(|number| each(path, number)),
    }
}
