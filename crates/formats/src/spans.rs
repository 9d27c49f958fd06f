//! Helpers for exporting the attributes of imported spans.

use lightcone_sim::session::SpanView;
use serde_json::{Map, Value};

pub(crate) fn pairs<'a>(
    span: &SpanView<'a>,
) -> impl DoubleEndedIterator<Item = (&'a str, &'a str)> + use<'a> {
    span.attributes.lines().filter_map(|line| line.split_once('='))
}

/// Attributes as a JSON object. A key that occurs more than once has a list of its values.
pub(crate) fn object<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> Map<String, Value> {
    let mut object = Map::new();
    for (key, value) in pairs {
        match object.get_mut(key) {
            None => drop(object.insert(key.to_owned(), value.into())),
            Some(Value::Array(values)) => values.push(value.into()),
            Some(first) => *first = Value::Array(vec![first.take(), value.into()]),
        }
    }
    object
}
