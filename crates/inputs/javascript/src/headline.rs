//! A program's calls of `headline` and `toward`.

use ecow::EcoString;
use lightcone_sim::Ctx;
use lightcone_sim::protocol::Rank;

use crate::js::{Heap, Result, Value, refuse, shorten};
use crate::protocol::Own;

/// The maximum number of characters in a heading. A longer one is cut, and ends in an ellipsis.
const LONGEST_HEADING: usize = 200;

pub(crate) struct Headline {
    /// `None` if the program called `toward` rather than `headline`.
    rank: Option<Rank>,
    topic: EcoString,
    text: EcoString,
}

impl Headline {
    pub fn read(heap: &mut Heap, function: &str, [topic, text, rank]: [&Value; 3]) -> Result<Headline> {
        let wrong = |needs: &str, value: &Value| {
            refuse(format!("`{function}(topic, text)` needs {needs}, but got {}", heap.show(value, 40)))
        };

        if !matches!(topic, Value::Text(_) | Value::Number(_)) {
            return wrong("a string or a number as its topic", topic);
        }
        let text = match text {
            Value::Text(text) if !text.trim().is_empty() => text.clone(),
            _ => return wrong("a text such as \"tea is chosen: 2 of 3 accept\"", text),
        };
        let rank = match (function, rank, rank.as_text()) {
            ("toward", Value::Undefined, _) => None,
            ("toward", ..) => return wrong("no third argument", rank),
            (_, Value::Undefined, _) | (.., Some("turn")) => Some(Rank::Turn),
            (.., Some("step")) => Some(Rank::Step),
            _ => return wrong("\"turn\", \"step\" or nothing as its third argument", rank),
        };

        // A traced run hashes the whole topic, so its length costs fuel.
        let topic = heap.text_of(topic)?;
        heap.burn((topic.len() + text.len()) / 64)?;
        Ok(Headline { rank, topic, text })
    }

    pub fn declare(self, ctx: &mut Ctx<'_, Own>) {
        let text = || shorten(&self.text, LONGEST_HEADING).replace(char::is_control, " ");
        match self.rank {
            Some(rank) => ctx.headline(rank, &self.topic, text),
            None => ctx.toward(&self.topic, text),
        }
    }
}
