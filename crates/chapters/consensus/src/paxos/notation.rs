//! Reads ballots and proposals as exams write them.

use lightcone_sim::NodeId;
use lightcone_sim::protocol::given::{expected, unbracketed};

/// Leaves room for proposers to start higher rounds.
const ROUND_MAX: u32 = 1_000_000;

#[derive(Clone, Copy)]
pub(super) struct TypedBallot {
    pub round: u32,
    /// `None` for a plain number.
    pub proposer: Option<NodeId>,
}

/// Reads `2`, `n=2`, `2.A`, `(2, A)`, or `2.1` for round 2 of the first server.
pub(super) fn ballot(text: &str) -> Result<TypedBallot, String> {
    let bad = || {
        expected(&format!("a ballot from 1 to {ROUND_MAX}, such as 2 or 2.A (round 2 of proposer A)"), text)
    };
    let bare = unlabelled(unbracketed(text), &["n", "b", "ballot", "round"]);
    let (round, proposer) = match bare.split_once(['.', ',']) {
        Some((round, name)) => (round, Some(proposer(name.trim()).ok_or_else(bad)?)),
        None => (bare, None),
    };
    let round = round.parse::<u32>().ok().filter(|round| (1..=ROUND_MAX).contains(round)).ok_or_else(bad)?;
    Ok(TypedBallot { round, proposer })
}

fn proposer(name: &str) -> Option<NodeId> {
    match name.parse::<u8>() {
        Ok(number) => Some(NodeId::server(u16::from(number.checked_sub(1)?))),
        Err(_) => name.parse().ok(),
    }
}

/// Reads a ballot and a value in either order: `tea 1.A`, `1 tea`, `(1, tea)`, `tea@1` or `n=1, v=tea`.
pub(super) fn proposal(text: &str) -> Result<(TypedBallot, &str), String> {
    let pair = unbracketed(text);
    let is_tuple = pair != text || pair.contains([',', ':']);
    let readings = [" in ballot ", " in ", " at ", " @ ", " ", ",", ":", "@"].into_iter().flat_map(|mark| {
        let ballot_first = pair.split_once(mark);
        let value_first = pair.rsplit_once(mark).map(|(value, ballot)| (ballot, value));
        if is_tuple { [ballot_first, value_first] } else { [value_first, ballot_first] }
    });
    let readings = readings.flatten().filter_map(|(number, value)| {
        let [number, value] = [number, value].map(|part| part.trim_matches([' ', ',', ':']));
        Some((number, ballot(number).ok()?, value))
    });

    // If both parts can be the ballot, a letter decides, as in `1.A 7` and `n=1 7`.
    let best = readings.min_by_key(|(number, ..)| !number.contains(char::is_alphabetic));
    let (number, ballot, value) =
        best.ok_or_else(|| expected("a value and its ballot, such as tea 1 or tea 1.A", text))?;
    Ok((ballot, if number.contains('=') { unlabelled(value, &["v", "value"]) } else { value }))
}

/// Removes a label such as `n=`.
fn unlabelled<'a>(text: &'a str, labels: &[&str]) -> &'a str {
    let labelled = text.split_once('=').filter(|(label, _)| labels.contains(&label.trim()));
    labelled.map_or(text, |(_, rest)| rest.trim())
}
