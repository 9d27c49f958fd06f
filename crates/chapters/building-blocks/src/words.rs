//! Formats options and lists, with a placeholder for the empty case, and groups of servers for headings.

use std::fmt::Display;

use itertools::Itertools;
use lightcone_sim::NodeId;

pub trait TextOr {
    fn text_or(self, none: &str) -> String;
}

impl<T: Display> TextOr for Option<T> {
    fn text_or(self, none: &str) -> String {
        self.map_or_else(|| none.to_owned(), |value| value.to_string())
    }
}

pub trait JoinOr {
    fn join_or(self, separator: &str, empty: &str) -> String;
}

impl<I: Iterator<Item: Display>> JoinOr for I {
    fn join_or(self, separator: &str, empty: &str) -> String {
        let mut items = self.peekable();
        if items.peek().is_some() { items.join(separator) } else { empty.to_owned() }
    }
}

/// Names a group of servers: `A, B and D` for up to three, or a count such as `4 servers`.
pub fn servers<'a>(group: impl IntoIterator<Item = &'a NodeId>) -> String {
    match &group.into_iter().collect_vec()[..] {
        [] => "no server".to_owned(),
        [only] => only.to_string(),
        [others @ .., last] if others.len() < 3 => format!("{} and {last}", others.iter().join(", ")),
        all => format!("{} servers", all.len()),
    }
}

/// Names a group of servers, followed by `verb` in the singular or plural: `A promises`, `A and B promise`.
pub fn doing<'a>(group: impl IntoIterator<Item = &'a NodeId>, verb: &str) -> String {
    let group = group.into_iter().copied().collect_vec();
    format!("{} {verb}{}", servers(&group), if group.len() <= 1 { "s" } else { "" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fallback_is_for_no_items_not_for_empty_text() {
        assert_eq!((0..0).join_or(" ", "none"), "none");
        assert_eq!([""].iter().join_or(" ", "none"), "");
    }
}
