//! Matches the part of a message's label that a lab or a link quotes.

use lightcone_sim::ids::MsgId;
use lightcone_sim::{NodeId, Scenario, Session};

use crate::content::focus::reworded::earlier_label;

/// Whether a message's label contains `part`, with its call in words or in the protocol's syntax.
pub fn has_label(session: &dyn Session, id: MsgId, part: &str) -> bool {
    let has_part =
        |label: Option<String>| label.is_some_and(|it| label_contains(session.scenario(), &it, part));
    part.is_empty() || has_part(session.written_label(id)) || has_part(session.message(id).map(|it| it.label))
}

/// Whether `label` contains `part`. Saved labs and links may quote the wording of an earlier release, and a
/// ballot with its node's name, as in `4.Athens`.
pub fn label_contains(scenario: &Scenario, label: &str, part: &str) -> bool {
    let has_part = |label: &str| {
        label.contains(part)
            || (!scenario.names.is_empty() && with_named_ballots(scenario, label).contains(part))
    };
    has_part(label) || earlier_label(label).is_some_and(|old| has_part(&old))
}

fn with_named_ballots(scenario: &Scenario, label: &str) -> String {
    let (mut named, mut follows_round) = (String::new(), false);
    for piece in label.split_inclusive('.') {
        let end = piece.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(piece.len());
        let (word, rest) = piece.split_at(end);
        let node = if follows_round { word.parse::<NodeId>().ok() } else { None };
        named.push_str(node.and_then(|node| scenario.names.get(&node)).map_or(word, String::as_str));
        named.push_str(rest);
        follows_round = piece.trim_end_matches('.').ends_with(|c: char| c.is_ascii_digit());
    }
    named
}
