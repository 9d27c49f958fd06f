//! Everyday helpers that compile to less than the standard library's.
//!
//! The standard library copies `format!`, `write!` and `to_owned` into every caller, and compiles `collect` anew for every
//! closure. This crate has thousands of such calls. Here, each call is a jump or a plain loop.

use std::fmt::{self, Display, Write};

/// Replaces the standard `format!` in this crate. It gives the same text.
macro_rules! format {
    ($($argument:tt)*) => {
        $crate::common::lean::render(format_args!($($argument)*))
    };
}

/// Replaces the standard `write!` in this crate. It writes the same text.
macro_rules! write {
    ($to:expr, $($argument:tt)*) => {{
        use $crate::common::lean::WriteExt as _;
        $to.write_text(format_args!($($argument)*))
    }};
}

#[inline(never)]
#[must_use]
pub(crate) fn render(text: fmt::Arguments<'_>) -> String {
    fmt::format(text)
}

pub(crate) trait WriteExt: Write {
    #[inline(never)]
    fn write_text(&mut self, text: fmt::Arguments<'_>) -> fmt::Result {
        self.write_fmt(text)
    }
}

impl<W: Write + ?Sized> WriteExt for W {}

pub(crate) trait StrExt {
    /// The same as `to_owned`.
    fn owned(&self) -> String;
}

impl StrExt for str {
    #[inline(never)]
    fn owned(&self) -> String {
        self.to_owned()
    }
}

pub(crate) trait OptionExt {
    /// The value as text, or `none` if there is no value.
    fn text_or(self, none: &str) -> String;
}

impl<T: Display> OptionExt for Option<T> {
    #[inline(never)]
    fn text_or(self, none: &str) -> String {
        match &self {
            Some(value) => format!("{value}"),
            None => none.owned(),
        }
    }
}

pub(crate) trait IterExt: Iterator + Sized {
    /// The same as `collect::<Vec<_>>()`.
    fn collect_vec(self) -> Vec<Self::Item> {
        let mut items = Vec::new();
        for item in self {
            items.push(item);
        }
        items
    }

    /// The same as `filter(test).count()`.
    fn count_if(self, mut test: impl FnMut(&Self::Item) -> bool) -> usize {
        let mut count = 0;
        for item in self {
            count += usize::from(test(&item));
        }
        count
    }

    /// The items as text, with a separator between them.
    fn join(self, separator: &str) -> String
    where
        Self::Item: Display,
    {
        self.join_or(separator, "")
    }

    /// The same, or `empty` if there are no items.
    #[inline(never)]
    fn join_or(self, separator: &str, empty: &str) -> String
    where
        Self::Item: Display,
    {
        let mut text = None;
        for item in self {
            append(&mut text, separator, &item);
        }
        finish(text, empty)
    }
}

impl<I: Iterator> IterExt for I {}

#[inline(never)]
fn append(text: &mut Option<String>, separator: &str, item: &dyn Display) {
    match text {
        Some(text) => text.write_text(format_args!("{separator}{item}")).expect("a string takes any text"),
        None => *text = Some(item.to_string()),
    }
}

#[inline(never)]
fn finish(text: Option<String>, empty: &str) -> String {
    text.unwrap_or_else(|| empty.owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn join_gives_the_same_text_as_the_standard_library() {
        for words in [&[][..], &[""], &["a"], &["", ""], &["a", "", "b"]] {
            assert_eq!(words.iter().join(", "), words.join(", "));
        }
    }

    #[test]
    fn the_fallback_is_for_no_items_not_for_empty_text() {
        assert_eq!((0..0).join_or(" ", "none"), "none");
        assert_eq!([""].iter().join_or(" ", "none"), "");
    }
}
