//! The wordings of faults, for reading and for writing.

use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, NodeId};
use serde_json::Value;

use super::Language;
use super::patterns::{Slots, nodes_in, tokens};

/// The fixed fields of a script entry, and its wordings, whose slots give the other fields. Lightcone writes the first
/// wording of the first row that fits.
const FAULTS: &[(&str, &str)] = &[
    (
        r#""do":"crash""#,
        "{node} crashes|{node} fails|{node} dies|{node} goes down|{node} is down|{node} is dead|{node} is killed\
         |{node} shuts down",
    ),
    (
        r#""do":"recover""#,
        "{node} recovers|{node} comes back|{node} comes back up|{node} is back|{node} is back up",
    ),
    (r#""do":"pause""#, "{node} pauses|{node} freezes|{node} hangs"),
    (r#""do":"pause","vm":true"#, "{node}'s machine is suspended"),
    (r#""do":"resume""#, "{node} resumes|{node} wakes up|{node} wakes|{node} unpauses"),
    (
        r#""do":"amnesia""#,
        "{node} crashes and loses its disk|{node} loses its disk|{node}'s disk is lost|{node}'s disk is wiped\
         |wipe {node}'s disk",
    ),
    (
        r#""do":"heal""#,
        "the partition heals|heal|the network heals|heal the partition|heal the network|heal all|heal all links\
         |the partition ends|the network recovers",
    ),
    (r#""do":"heal""#, "{to} hears {from} again"),
    (r#""do":"heal""#, "all hear {from} again"),
    (r#""do":"heal""#, "{to} hears all again"),
    (r#""do":"cut""#, "{to} no longer hears {from}|{from} cannot reach {to}|{from} can't reach {to}"),
    (r#""do":"hold-all","on":true"#, "every message is late"),
    (r#""do":"hold-all","on":false"#, "messages are on time again"),
    (r#""do":"clock","offset":0"#, "{node}'s clock is right again|{node}'s clock is correct again"),
    (
        r#""do":"clock""#,
        "{node}'s clock is {offset}|{node}'s clock runs {offset}\
         |the clock of {node} is {offset}|{node}'s clock lags {offset}",
    ),
    (r#""do":"clock""#, "{node}'s clock runs {drift_ppm}|{node}'s clock is {drift_ppm}"),
    (r#""do":"clock""#, "{node}'s clock slews to {offset} over {over}"),
    (r#""do":"clock","rate_ppm":-1000000"#, "{node}'s wall clock stops"),
    (r#""do":"clock""#, "{node}'s wall clock runs {rate_ppm}"),
    (r#""do":"clock""#, "{node} trusts its clock within {uncertainty}"),
    (r#""do":"slow","step":0"#, "{node} is quick again"),
    (r#""do":"slow""#, "{node}'s steps take {step}"),
    (r#""do":"slow-disk""#, "{node}'s disk is quick again"),
    (r#""do":"slow-disk""#, "{node}'s disk takes {write}"),
    (
        r#""do":"byzantine","how":"equivocate""#,
        "{node} equivocates|{node} lies|{node} is byzantine|{node} turns byzantine|{node} becomes byzantine",
    ),
    (r#""do":"byzantine","how":"equivocate""#, "{node} lies to {to}"),
    (r#""do":"byzantine","how":"lie""#, "{node} tells {to} that {field} is {value}"),
    (r#""do":"byzantine","how":"lie""#, "{node} tells all that {field} is {value}"),
    (r#""do":"byzantine","how":"silent""#, "{node} is silent|{node} goes silent|{node} falls silent"),
    (r#""do":"byzantine","how":"replay""#, "{node} replays old messages|{node} replays"),
    (r#""do":"byzantine","how":"honest""#, "{node} is honest again"),
];

/// Wordings in which `node` is cut off from the other servers.
const ISOLATIONS: &str = "{node} is cut off|{node} is isolated|{node} is partitioned|{node} is disconnected|cut {node} off\
    |{node} is partitioned away";

/// Wordings in which the links between `node` and `group` are cut.
const SEPARATIONS: &str = "{node} is cut off from {group}|{node} is isolated from {group}\
    |{node} is partitioned from {group}|{node} is disconnected from {group}|cut off {node} from {group}\
    |cut {node} off from {group}|isolate {node} from {group}|partition {node} from {group}|disconnect {node} from {group}";

/// The endings of an isolation that only say from whom.
const FROM_THE_REST: [&str; 5] = [
    " from the others",
    " from the rest",
    " from the cluster",
    " from the network",
    " from the other servers",
];

/// The beginnings of a partition that lists its sides.
const SPLITS: [&str; 8] = [
    "the network splits into ",
    "split the network into ",
    "partition the network into ",
    "network partition",
    "partition into ",
    "partition",
    "isolate ",
    "cut off ",
];

impl Language<'_> {
    /// Reads a fault, once for each node that the line names.
    pub(super) fn faults(self, line: &str) -> Option<Result<Vec<Action>, String>> {
        if let Some(partition) = self.partition(line) {
            return Some(partition.map(|action| vec![action]));
        }

        let words = tokens(line);
        FAULTS.iter().find_map(|(fixed, wordings)| {
            let slots = self.matching(wordings, &words)?;
            let with = |node: &Value| {
                let mut slots = slots.clone();
                slots.insert("node".to_owned(), node.clone());
                action(fixed, slots)
            };
            let actions = match slots.get("node").and_then(Value::as_array) {
                Some(nodes) => nodes.iter().map(with).collect(),
                None => action(fixed, slots.clone()).map(|action| vec![action]),
            };
            Some(actions.ok_or_else(|| "a number in this line is too large".to_owned()))
        })
    }

    /// `partition A B | C`, `A is cut off`. If only one group is named, it is cut off from the other servers.
    fn partition(self, line: &str) -> Option<Result<Action, String>> {
        let (line, one_way) = line.strip_suffix(" one way").map_or((line, false), |rest| (rest, true));
        let line = FROM_THE_REST.iter().find_map(|end| line.strip_suffix(end)).unwrap_or(line);
        let words = tokens(line);

        let link = || {
            let ends = self
                .matching("cut link between {from} and {to}|link between {from} and {to} is cut", &words)?;
            ["from", "to"].iter().map(|end| Some(vec![ends[*end].as_str()?.parse().ok()?])).collect()
        };
        let listed = || {
            let sides = SPLITS.iter().find_map(|verb| line.strip_prefix(verb))?.strip_prefix([':', ' ']);
            let sides = sides.or_else(|| {
                SPLITS.iter().find_map(|verb| line.strip_prefix(verb).filter(|_| verb.ends_with(' ')))
            })?;
            let sides = sides.replace(" vs. ", "|").replace(" vs ", "|").replace(" from ", "|");
            let sides = sides.split(['|', '/', '}', ']']).filter(|side| !side.trim().is_empty());
            sides.map(|side| self.nodes(side)).collect::<Option<Vec<_>>>().filter(|all| !all.is_empty())
        };
        let groups: Vec<Vec<NodeId>> = listed()
            .or_else(|| self.matching(ISOLATIONS, &words).map(|it| vec![nodes_in(&it, "node")]))
            .or_else(|| {
                self.matching(SEPARATIONS, &words)
                    .map(|it| vec![nodes_in(&it, "node"), nodes_in(&it, "group")])
            })
            .or_else(link)?;

        let is_about_a_link = ["partition", "disconnect"].contains(words.first()?) && line.contains(" and ");
        Some(match &groups[..] {
            [pair] if pair.len() == 2 && is_about_a_link => Err(format!(
                "this may cut {} off from the others, or from each other",
                self.join_names(pair, " and ")
            )),
            [_] if line.contains(" into ")
                || line.split_once(" and ").is_some_and(|it| it.1.contains(',')) =>
            {
                Err("write `|` between the sides of a partition".to_owned())
            }
            _ => Ok(Action::Partition { groups, until: None, one_way }),
        })
    }

    /// Writes a fault. `None` if the entry is no move.
    pub fn fault(self, action: &Action) -> Option<String> {
        if let Action::Partition { groups, until: None, one_way } = action {
            let sides = match &groups[..] {
                _ if groups.iter().any(Vec::is_empty) => return None,
                [only] => {
                    format!("{} {} cut off", self.names(only), if only.len() == 1 { "is" } else { "are" })
                }
                _ => format!(
                    "partition {}",
                    groups.iter().map(|it| self.names(it)).collect::<Vec<_>>().join(" | ")
                ),
            };
            return Some(sides + if *one_way { " one way" } else { "" });
        }

        let Ok(Value::Object(fields)) = serde_json::to_value(action) else { return None };
        let rows = FAULTS.iter().filter(|(fixed, _)| fixed.split('"').nth(3) == Some(action.name()));
        let mut lines = rows.filter_map(|(_, wordings)| self.filled(wordings.split('|').next()?, &fields));
        lines.find(|line| self.faults(&line.to_ascii_lowercase()) == Some(Ok(vec![action.clone()])))
    }
}

fn action(fixed: &str, slots: Slots) -> Option<Action> {
    let mut entry: Slots = serde_json::from_str(&format!(r#"{{"id":1,"at":0,{fixed}}}"#)).ok()?;
    entry.extend(slots);
    Some(serde_json::from_value::<Entry>(entry.into()).ok()?.action)
}
