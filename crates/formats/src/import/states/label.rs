//! Builds short labels that show the variables changed by a specification's step.

use std::collections::BTreeSet;

use crate::import::tla::Value;
use crate::text::excerpt;

/// Values longer than this many characters are shown as a diff.
const MAX_WHOLE_VALUE_CHARS: usize = 60;
const MAX_LISTED_CHANGES: usize = 5;

/// Builds a label such as `Timeout(n1): state = candidate, term = 2`. `changes` yields each changed variable as `(name,
/// old, new)`.
pub(super) fn label<'a>(
    action: &str,
    changes: impl Iterator<Item = (&'a str, Option<&'a Value>, &'a Value)>,
) -> String {
    let mut parts = Vec::new();
    changes
        .take(MAX_LISTED_CHANGES + 1)
        .for_each(|(name, old, new)| describe(&excerpt(name), old, new, &mut parts));
    if parts.len() > MAX_LISTED_CHANGES {
        parts.truncate(MAX_LISTED_CHANGES);
        parts.push("…".to_owned());
    }
    let action = crate::text::one_line(action);
    if parts.is_empty() { action } else { format!("{action}: {}", parts.join(", ")) }
}

/// Describes one change. For a long value, lists only the parts that differ.
fn describe(name: &str, old: Option<&Value>, new: &Value, parts: &mut Vec<String>) {
    if parts.len() > MAX_LISTED_CHANGES {
        return;
    }
    let text = new.to_string();
    let Some(old) = old.filter(|_| text.chars().count() > MAX_WHOLE_VALUE_CHARS) else {
        return parts.push(format!("{name} = {}", excerpt(&text)));
    };
    match (old, new, old.pairs().zip(new.pairs())) {
        (.., Some((old, new))) if old.iter().map(|pair| &pair.0).eq(new.iter().map(|pair| &pair.0)) => {
            for ((key, old), (_, new)) in old.iter().zip(new).filter(|(old, new)| old != new) {
                describe(&format!("{name}[{}]", excerpt(&key.to_string())), Some(old), new, parts);
            }
        }
        (.., Some((old, new))) => {
            let show = |(key, value): &(Value, Value)| format!("{key}: {value}");
            difference(name, [old, new].map(|pairs| pairs.iter().map(show).collect()), parts);
        }
        (Value::Set(old), Value::Set(new), _) => {
            difference(name, [old, new].map(|values| values.iter().map(Value::to_string).collect()), parts);
        }
        (Value::Sequence(old), Value::Sequence(new), _) if old.len() == new.len() => {
            for (index, (old, new)) in (1..).zip(old.iter().zip(new)).filter(|(_, (old, new))| old != new) {
                describe(&format!("{name}[{index}]"), Some(old), new, parts);
            }
        }
        _ => {
            let same = old.to_string().chars().zip(text.chars()).take_while(|(old, new)| old == new).count();
            let skipped = if same < MAX_WHOLE_VALUE_CHARS / 2 { 0 } else { same - MAX_WHOLE_VALUE_CHARS / 6 };
            let rest: String = text.chars().skip(skipped).collect();
            parts.push(format!("{name} = {}{}", if skipped > 0 { "…" } else { "" }, excerpt(&rest)));
        }
    }
}

/// Appends the elements added to or removed from a set, as `votes + n3` or `votes − n1`.
fn difference(name: &str, [old, new]: [BTreeSet<String>; 2], parts: &mut Vec<String>) {
    let added = new.difference(&old).map(|element| ('+', element));
    let all = added.chain(old.difference(&new).map(|element| ('−', element))).take(MAX_LISTED_CHANGES + 1);
    parts.extend(all.map(|(sign, element)| format!("{name} {sign} {}", excerpt(element))));
}
