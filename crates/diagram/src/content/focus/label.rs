//! Matches the part of a message's label that a lab or a link quotes.

use lightcone_sim::ids::NodeId;
use lightcone_sim::scenario::Scenario;

/// Whether `label` contains `part`. Saved labs and links may quote `promise 4.A (coffee in 3.C)` as
/// `promise 4.A (coffee)`, and a ballot with its node's name, as in `4.Athens`.
pub fn label_contains(scenario: &Scenario, label: &str, part: &str) -> bool {
    let has_part = |label: &str| {
        label.contains(part)
            || (!scenario.names.is_empty() && with_named_ballots(scenario, label).contains(part))
    };
    has_part(label)
        || without_accepted_ballot(label).or_else(|| as_sum(label)).is_some_and(|old| has_part(&old))
}

/// Converts the label of a Raft batch to its form in earlier releases: `append x=1 & no-op & 2 more` becomes `append
/// no-op +3`.
fn as_sum(label: &str) -> Option<String> {
    let mut parts: Vec<&str> = label.strip_prefix("append ")?.split(" & ").collect();
    let more = parts.last()?.strip_suffix(" more").and_then(|count| count.parse::<usize>().ok());
    parts.truncate(parts.len() - usize::from(more.is_some()));

    let first = parts.pop()?;
    let others = parts.len() + more.unwrap_or(0);
    (others > 0).then(|| format!("append {first} +{others}"))
}

fn without_accepted_ballot(label: &str) -> Option<String> {
    let (start, _) = label.strip_prefix("promise ")?.strip_suffix(')')?.rsplit_once(" in ")?;
    Some(format!("promise {start})"))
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
