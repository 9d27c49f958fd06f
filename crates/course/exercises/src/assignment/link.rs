//! The students' link. It holds the homework's text, after a comment with that text's length: `# 120 bytes`.
//!
//! Sites and mail programs cut long links, and the rest of a text is often valid homework. The length comes first, so
//! that it outlasts any cut.

use lightcone_formats::text::{decode, push_encoded};

use super::Assignment;
use super::lines::lines;

/// The homework in a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Linked {
    Whole(String),
    /// A text of version 1 without a length, which ends within a line. The first release wrote whole links like that,
    /// but a cut leaves the same.
    PerhapsCut(String),
    Cut,
}

impl Assignment {
    /// The students' link, from the `#` that follows the address of the labs.
    pub fn fragment(&self) -> String {
        // End with an encoded newline, because mail programs cut a trailing full stop off a link.
        let text = format!("{}\n", self.for_students().trim());

        let mut fragment = "#homework?".to_owned();
        push_encoded(&mut fragment, &format!("# {} bytes\n{text}", text.len()));
        fragment
    }
}

impl Linked {
    /// Reads the part of a link after `#homework?`.
    pub fn read(encoded: &str) -> Linked {
        let Some(text) = decode(encoded) else { return Linked::Cut };
        if let Some((length, text)) = split_length(&text) {
            return if text.len() < length { Linked::Cut } else { Linked::Whole(text.to_owned()) };
        }

        // Links of earlier releases have no length. Those of version 2 always end with a newline.
        let first_line = lines(&text).next();
        match first_line {
            None => Linked::Cut,
            Some(_) if text.ends_with('\n') => Linked::Whole(text),
            Some((_, _, "1")) => Linked::PerhapsCut(text),
            Some(_) => Linked::Cut,
        }
    }

    pub fn text(&self) -> Option<&str> {
        match self {
            Linked::Whole(text) | Linked::PerhapsCut(text) => Some(text),
            Linked::Cut => None,
        }
    }

    /// The message for the student, unless the link is whole.
    pub fn warning(&self) -> Option<&'static str> {
        match self {
            Linked::Whole(_) => None,
            Linked::PerhapsCut(_) => Some(
                "This link may have been cut short. Ask your lecturer whether the homework below is complete.",
            ),
            Linked::Cut => Some(
                "This link was cut short, so its homework was not opened. Copy the whole link, or ask your lecturer for the homework's file.",
            ),
        }
    }
}

fn split_length(text: &str) -> Option<(usize, &str)> {
    let (length, rest) = text.strip_prefix("# ")?.split_once(" bytes\n")?;
    Some((length.parse().ok()?, rest))
}
