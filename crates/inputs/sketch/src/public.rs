//! Writes a sketch's text for other people.

use std::collections::BTreeSet;

use crate::model::{MAX_LABEL, Sketch};
use crate::{foreign, parse};

/// A text that draws the same sketch as `text`, and holds no words that are not drawn. Empty if `text` has an error.
pub fn public_text(text: &str) -> String {
    let Ok(sketch) = Sketch::read(text) else { return String::new() };
    typed_statements(text).unwrap_or_else(|| {
        let hidden = if sketch.has_times { "" } else { "times hidden\n" };
        sketch.to_text() + hidden
    })
}

/// The statements as their author typed them, unless one may have words that the parser discards. Mermaid and PlantUML
/// have many such places: links, descriptions, legends and macros.
fn typed_statements(text: &str) -> Option<String> {
    let statements = || parse::statements(text).map(|(_, statement)| statement);
    let titles = statements().filter(|statement| parse::keyword(statement) == Some("title")).count();
    let is_shortened = statements().any(|statement| statement.chars().count() > MAX_LABEL);
    if foreign::has_diagram(text) || titles > 1 || is_shortened {
        return None;
    }

    let numbers: BTreeSet<usize> = parse::statements(text).map(|(number, _)| number).collect();
    let lines = (1..).zip(text.split_inclusive('\n'));
    let kept = lines.filter(|(number, line)| numbers.contains(number) || line.trim().is_empty());
    Some(kept.map(|(_, line)| line).collect())
}
