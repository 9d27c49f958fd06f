//! The names of nodes, cuts and roles, as a picture shows them.

pub(crate) use lightcone_sim::words::name as name_of;
use lightcone_sim::{Action, NodeId, Scenario};

/// Abbreviates a word of more than six letters: `follower` becomes `foll.`
pub(crate) fn abbreviation(word: &str) -> String {
    if word.chars().count() <= 6 {
        return word.to_owned();
    }
    // Without its ending, `committable` would read as `committed`.
    let ending = if word.ends_with("able") { "’ble" } else { "." };
    let few: String = word.chars().take(4).collect();
    [few.trim_end_matches(['a', 'e', 'i', 'o', 'u', ' ']), ending].concat()
}

/// The label of a partition or cut, such as `partition A B | C D E`. `None` for other actions.
pub(crate) fn name_of_cut(scenario: &Scenario, action: &Action) -> Option<String> {
    let name = |node: NodeId| name_of(scenario, node);
    Some(match action {
        Action::Partition { groups, one_way, .. } => {
            let sides: Vec<String> = groups
                .iter()
                .map(|group| group.iter().copied().map(name).collect::<Vec<_>>().join(" "))
                .collect();
            format!("partition {}", sides.join(if *one_way { " → " } else { " | " }))
        }
        Action::Cut { from, to, .. } => format!("cut {} → {}", name(*from), name(*to)),
        _ => return None,
    })
}
