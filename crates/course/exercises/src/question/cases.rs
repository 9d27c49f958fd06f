//! Reads a protocol's table of cases, and draws the moves of one case at random.

use std::collections::BTreeMap;
use std::iter::repeat_n;
use std::sync::LazyLock;

use itertools::Itertools;
use lightcone_labs::Topic;
use lightcone_sim::NodeId;
use serde::Deserialize;

use crate::exercise::Dice;

static TABLES: LazyLock<Result<Vec<Table>, toml::de::Error>> = LazyLock::new(|| {
    let texts = [
        include_str!("../../cases/raft.toml"),
        include_str!("../../cases/paxos.toml"),
        include_str!("../../cases/2pc.toml"),
    ];
    texts.into_iter().map(toml::from_str).collect()
});

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Table {
    pub convention: String,
    values: Vec<String>,
    /// The number of servers, from A on, whose names are not shuffled, such as a coordinator.
    fixed: usize,
    openings: BTreeMap<String, String>,
    topic: Vec<Cases>,
}

/// The cases of one topic.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Cases {
    name: String,
    servers: Vec<u16>,
    asks: Vec<String>,
    /// For a topic that asks about the run's last state (a judgement), the text of its rule. `None` for a topic that
    /// asks what a node does (a reaction).
    pub judges: Option<String>,
    /// Whether an answer depends on more of an entry than its term.
    #[serde(default)]
    pub prints_commands: bool,
    case: Vec<Case>,
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Case {
    pub name: String,
    weight: Option<usize>,
    servers: Option<Vec<u16>>,
    settings: Option<String>,
    moves: String,
    you: Option<NodeId>,
    /// The label of a line of pseudocode. The question is on the last step that runs it.
    pub line: Option<String>,
    asks: Option<Vec<String>>,
    pub rule: String,
    variant: Option<String>,
    /// The further moves that break an invariant in the broken `variant`.
    sequel: String,
}

impl Table {
    pub fn of(topic: Topic) -> Result<(&'static Table, &'static Cases), String> {
        let mut tables = TABLES.as_ref().map_err(ToString::to_string)?.iter();
        let found =
            tables.find_map(|table| Some((table, table.topic.iter().find(|it| it.name == topic.name())?)));
        found.ok_or_else(|| format!("no table has the topic {}", topic.name()))
    }
}

impl Cases {
    /// Lists each case as often as its weight says: first every case once, then the repeats.
    pub fn weighted(&self) -> Vec<&Case> {
        let repeats = self.case.iter().flat_map(|case| repeat_n(case, case.weight.unwrap_or(1)).skip(1));
        self.case.iter().chain(repeats).collect()
    }
}

/// The case for a seed. Seeds are grouped into blocks with as many seeds as there are cases. Each block shuffles the
/// cases anew, so that the version number on a sheet does not give its answer away. Seed 1 always gets the first case.
pub(super) fn of_seed<T: Copy>(mut cases: Vec<T>, seed: u64) -> T {
    let count = cases.len() as u64;
    let block = seed.wrapping_sub(1) / count;
    Dice::new(block).shuffle(&mut cases[usize::from(block == 0)..]);
    cases[(seed.wrapping_sub(1) % count) as usize]
}

/// A case with its names, values and numbers filled in.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Draw {
    pub table: &'static Table,
    pub cases: &'static Cases,
    pub case: &'static Case,
    pub you: Option<NodeId>,
    head: String,
    moves: Vec<String>,
    sequel: Vec<String>,
}

impl Draw {
    pub fn new(topic: Topic, seed: u64, dice: &mut Dice) -> Result<Draw, String> {
        let (table, cases) = Table::of(topic)?;
        let case = of_seed(cases.weighted(), seed);

        let servers = *dice.pick(case.servers.as_ref().unwrap_or(&cases.servers));
        let system = format!("{} with {servers} servers", topic.protocol());
        let mut names: Vec<NodeId> = (0..servers).map(NodeId::server).collect();
        dice.shuffle(&mut names[table.fixed..]);
        let mut values = table.values.clone();
        dice.shuffle(&mut values);

        let mut writer = Writer { table, names, values, dice: Dice::new(dice.below(1 << 30) as u64) };
        Ok(Draw {
            table,
            cases,
            case,
            you: case.you.and_then(|you| writer.renamed(you)),
            head: [&system].into_iter().chain(&case.settings).join(", "),
            moves: writer.moves(&case.moves)?,
            sequel: writer.moves(&case.sequel)?,
        })
    }

    pub fn asks(&self) -> &'static [String] {
        self.case.asks.as_ref().unwrap_or(&self.cases.asks)
    }

    pub fn text(&self) -> String {
        format!("{}\n{}\n", self.head, self.moves.join("\n"))
    }

    /// The same moves in the case's broken variant, with their sequel.
    pub fn broken_text(&self) -> Option<String> {
        let moves = self.moves.iter().chain(&self.sequel).join("\n");
        Some(format!("{}, variant = {}\n{moves}\n", self.head, self.case.variant.as_ref()?))
    }
}

struct Writer {
    table: &'static Table,
    names: Vec<NodeId>,
    /// The values that no move has used yet.
    values: Vec<String>,
    /// A random number generator of the writer's own, so that editing a case's `sequel` does not change the numbers
    /// that the caller draws afterwards.
    dice: Dice,
}

impl Writer {
    fn moves(&mut self, template: &str) -> Result<Vec<String>, String> {
        let mut moves = Vec::new();
        for line in template.split([';', '\n']).map(str::trim).filter(|line| !line.is_empty()) {
            let (least, most, line) = parse_repetition(line).unwrap_or((1, 1, line));
            for _ in 0..least + self.dice.below(most + 1 - least) {
                let line = self.with_one_alternative(line);
                if let Some(name) = line.strip_prefix('@') {
                    let opening =
                        self.table.openings.get(name).ok_or_else(|| format!("no opening `{name}`"))?;
                    moves.extend(self.moves(opening)?);
                } else {
                    moves.push(self.filled_in(&line)?);
                }
            }
        }
        Ok(moves)
    }

    /// Replaces each `{a|b}` by one of its texts.
    fn with_one_alternative(&mut self, line: &str) -> String {
        line.split(['{', '}']).map(|piece| *self.dice.pick(&piece.split('|').collect_vec())).collect()
    }

    fn filled_in(&mut self, line: &str) -> Result<String, String> {
        let fill = |letter: char| match letter {
            '$' => self.values.pop().ok_or("the table has too few values".to_owned()),
            'A'..='Z' => self
                .renamed(NodeId::server(letter as u16 - u16::from(b'A')))
                .map(|name| name.to_string())
                .ok_or_else(|| format!("there is no server {letter}")),
            _ => Ok(letter.to_string()),
        };
        line.chars().map(fill).collect()
    }

    fn renamed(&self, server: NodeId) -> Option<NodeId> {
        self.names.get(usize::from(server.number())).copied()
    }
}

/// Splits `1-2x A times out` into the least count, the greatest, and the move.
fn parse_repetition(line: &str) -> Option<(usize, usize, &str)> {
    let (counts, rest) = line.split_once("x ")?;
    let (least, most) = counts.split_once('-').unwrap_or((counts, counts));
    Some((least.parse().ok()?, most.parse().ok()?, rest))
}
