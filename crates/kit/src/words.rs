//! Formats options and lists, with a placeholder for the empty case.

use std::fmt::Display;

use itertools::Itertools;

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fallback_is_for_no_items_not_for_empty_text() {
        assert_eq!((0..0).join_or(" ", "none"), "none");
        assert_eq!([""].iter().join_or(" ", "none"), "");
    }
}
