//! Descriptions of messages, such as `B's 2nd yes to A`.

use lightcone_sim::ids::{MsgId, NodeId};
use lightcone_sim::session::Session;

use super::Language;
use crate::model::{Fate, Messages};

/// Words in a description of messages that do not name a kind of message.
const FILLERS: [&str; 7] = ["the", "all", "late", "is", "are", "message", "messages"];
const ORDINALS: [&str; 3] = ["first", "second", "third"];

/// A word by which a text can name a message's kind: the first word of its label or, if that is unusable, its type.
pub(crate) fn kind_of(session: &dyn Session, id: MsgId) -> Option<String> {
    let view = session.message(id)?;
    let is_free = |word: &String| {
        let is_reserved = [&FILLERS[..], &ORDINALS, &["its", "to", "from", "at", "together", "reaching"]]
            .concat()
            .contains(&word.as_str());
        word.len() > 1 && !is_reserved && word.chars().all(|c| c.is_ascii_alphabetic() || "?-_".contains(c))
    };
    [view.label.split(' ').next()?, &view.kind.replace(' ', "-")]
        .map(str::to_ascii_lowercase)
        .into_iter()
        .find(is_free)
}

impl Language<'_> {
    /// Reads messages and their fate. `its` stands for the `actor`.
    pub(super) fn exception(self, words: &str, actor: Option<NodeId>) -> Option<(Messages, Fate)> {
        let (rest, last) = words.rsplit_once(' ')?;
        let fate = match last {
            "lost" | "dropped" => Fate::Lost,
            "late" | "delayed" => Fate::Late,
            "arrive" | "arrives" => Fate::Arrives,
            _ => return None,
        };
        let mut rest = rest.trim_end_matches(" is").trim_end_matches(" are").trim_start_matches("all ");

        let mut messages = Messages::default();
        if let Some((before, to)) = rest.rsplit_once(" to ") {
            messages.to = self.nodes(to)?;
            rest = before;
        }
        if let Some((from, kind)) =
            rest.split_once("'s ").or_else(|| rest.rsplit_once(" from ").map(|(kind, from)| (from, kind)))
        {
            messages.from = Some(self.node(from)?);
            rest = kind;
        } else if let Some(kind) = rest.strip_prefix("its ") {
            messages.from = Some(actor?);
            rest = kind;
        }

        let mut words = rest.split(' ').filter(|word| !FILLERS.contains(word)).peekable();
        messages.nth = words.next_if(|word| ordinal(word).is_some()).and_then(ordinal);
        messages.kind = Some(words.collect::<Vec<_>>().join(" ")).filter(|kind| !kind.is_empty());
        Some((messages, fate))
    }

    pub fn messages(self, messages: &Messages, actor: Option<NodeId>) -> String {
        let owner = match messages.from {
            None => "the".to_owned(),
            from if from == actor => "its".to_owned(),
            Some(from) => format!("{}'s", self.name(from)),
        };
        let nth = messages
            .nth
            .map(|nth| ORDINALS.get(nth - 1).map_or(format!(" {nth}th"), |word| format!(" {word}")));
        let to =
            if messages.to.is_empty() { String::new() } else { format!(" to {}", self.names(&messages.to)) };
        format!("{owner}{} {}{to}", nth.unwrap_or_default(), messages.kind.as_deref().unwrap_or("messages"))
    }
}

fn ordinal(word: &str) -> Option<usize> {
    let in_digits =
        || ["st", "nd", "rd", "th"].iter().find_map(|ending| word.strip_suffix(ending)?.parse().ok());
    ORDINALS
        .iter()
        .position(|it| *it == word)
        .map(|place| place + 1)
        .or_else(in_digits)
        .filter(|&nth| nth > 0)
}
