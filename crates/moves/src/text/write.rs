//! Writes a move as a line of the text, and as the title of its column.

use lightcone_sim::ids::NodeId;
use lightcone_sim::scenario::{Action, Target};
use lightcone_sim::time::Ns;

use super::{GENERAL_FAULTS, Language, NODE_FAULTS, decimal, exact, statements};
use crate::model::{Deed, Fate, Messages, Move, Start};

impl Language<'_> {
    /// Writes a move as a line that parses back to the same move.
    pub fn line(self, one: &Move) -> String {
        let start = match one.start {
            Start::Afterwards => String::new(),
            Start::Together => " at once".to_owned(),
            Start::AfterRound(round) => format!(" after round {round}"),
        };
        let line = |deed: &Deed| [self.deed(deed), start.clone(), self.clauses(one)].concat();

        let plain = line(&one.deed);
        let reads_back =
            || statements(&plain).eq([(1, plain.as_str())]) && self.moves(&plain) == Ok(vec![one.clone()]);
        match &one.deed {
            &Deed::Call { ref op, server, client } if !reads_back() => {
                line(&Deed::Call { op: serde_json::Value::from(op.as_str()).to_string(), server, client })
            }
            _ => plain,
        }
    }

    /// The title of a move's column. Omits the move's `Start`, because the picture shows it.
    pub fn title(self, one: &Move) -> String {
        let deed = match one.deed {
            Deed::Wait(Some(time)) if time > Ns::ms(1) => {
                format!("{} later", Ns::ms(time.0.div_ceil(Ns::ms(1).0)))
            }
            Deed::Call { ref op, server: None, client: Some(client) } => {
                format!("{} by {}", self.spoken(op), self.name(client))
            }
            Deed::Call { ref op, server, client } => {
                self.deed(&Deed::Call { op: self.spoken(op), server, client })
            }
            _ => self.deed(&one.deed),
        };

        // Quote message labels: otherwise one such as `written` would read as a word of the title.
        let mut one = one.clone();
        for kind in one.exceptions.iter_mut().filter_map(|(messages, _)| messages.kind.as_mut()) {
            *kind = format!("“{kind}”");
        }
        deed + &self.clauses(&one)
    }

    fn clauses(self, one: &Move) -> String {
        let reach = one.reach.as_ref().map(|servers| match servers[..] {
            [] => ", reaching nobody".to_owned(),
            _ => format!(", reaching {}", self.names(servers)),
        });
        let exceptions = one
            .exceptions
            .iter()
            .map(|(messages, fate)| format!(", {}", self.with_fate(messages, *fate, one.deed.node())));
        reach.into_iter().chain(exceptions).collect()
    }

    fn with_fate(self, messages: &Messages, fate: Fate, actor: Option<NodeId>) -> String {
        let is_plural = messages.kind.is_none()
            || messages.to.is_empty() && messages.kind.as_ref().is_some_and(|it| it.ends_with('s'));
        let fate = match fate {
            Fate::Arrives if is_plural => "arrive",
            Fate::Arrives => "arrives",
            Fate::Late => "late",
            Fate::Lost => "lost",
        };
        format!("{} {fate}", self.messages(messages, actor))
    }

    fn deed(self, deed: &Deed) -> String {
        match deed {
            Deed::Call { op, server, client } => {
                let places: Vec<String> = server.iter().chain(client).map(|&node| self.name(node)).collect();
                format!("{op} at {}", places.join(" by "))
            }
            Deed::Timer { node, name: None } => format!("{} times out", self.name(*node)),
            Deed::Timer { node, name: Some(name) } => format!("{}'s {name} fires", self.name(*node)),
            Deed::Fault(action) => self.fault(action).unwrap_or_default(),
            Deed::Late(all, Fate::Lost) if *all == Messages::default() => {
                "the late messages are lost".to_owned()
            }
            Deed::Late(all, _) if *all == Messages::default() => "the late messages arrive".to_owned(),
            Deed::Late(messages, fate) => self.with_fate(messages, *fate, None),
            Deed::Wait(None) => "time passes".to_owned(),
            Deed::Wait(Some(time)) if [Ns(1), Ns(1_000), Ns::ms(1), Ns::s(1)].contains(time) => {
                format!("{time} passes")
            }
            Deed::Wait(Some(time)) => format!("{} pass", exact(*time)),
        }
    }

    /// `None` if the entry is no move.
    pub fn fault(self, action: &Action) -> Option<String> {
        if let Target::Machine(node) | Target::Node(node) | Target::Clock(node) = action.target()
            && let Some((ways, _)) = NODE_FAULTS.iter().find(|(_, of)| of(node) == *action)
        {
            return Some(format!("{} {}", self.name(node), ways[0]));
        }

        Some(match *action {
            Action::Partition { ref groups, until: None, one_way: false }
                if groups.iter().all(|it| !it.is_empty()) =>
            {
                match &groups[..] {
                    [only] => {
                        format!("{} {} cut off", self.names(only), if only.len() == 1 { "is" } else { "are" })
                    }
                    _ => format!(
                        "partition {}",
                        groups.iter().map(|it| self.names(it)).collect::<Vec<_>>().join(" | ")
                    ),
                }
            }
            Action::Cut { from, to, until: None } => {
                format!("{} no longer hears {}", self.name(to), self.name(from))
            }
            Action::Clock { node, offset, drift_ppm, .. }
                if *action == Action::clock(node, offset, drift_ppm) =>
            {
                format!("{}'s clock {}", self.name(node), describe_clock_change(offset, drift_ppm)?)
            }
            _ => GENERAL_FAULTS.iter().find(|(_, own)| own == action)?.0[0].to_owned(),
        })
    }

    /// A node's name, or its id if the name could be misread.
    pub fn name(self, node: NodeId) -> String {
        let reads_back = |name: &&String| {
            name.chars().all(|c| c.is_alphanumeric() || " -_".contains(c))
                && self.nodes(&name.to_ascii_lowercase()) == Some(vec![node])
        };
        self.scenario.names.get(&node).filter(reads_back).cloned().unwrap_or_else(|| node.to_string())
    }

    pub fn names(self, nodes: &[NodeId]) -> String {
        nodes.iter().map(|&node| self.name(node)).collect::<Vec<_>>().join(" ")
    }
}

fn describe_clock_change(offset: Option<i64>, drift_ppm: Option<i64>) -> Option<String> {
    Some(match (offset, drift_ppm) {
        (Some(ns), None) => {
            format!("is {} {}", exact(Ns(ns.unsigned_abs())), if ns < 0 { "behind" } else { "ahead" })
        }
        (None, Some(ppm @ 1_000_000..)) => {
            format!("runs {} times as fast", decimal(ppm.unsigned_abs() + 1_000_000, 6))
        }
        (None, Some(ppm)) => {
            format!("runs {}% {}", decimal(ppm.unsigned_abs(), 4), if ppm < 0 { "slow" } else { "fast" })
        }
        _ => return None,
    })
}
