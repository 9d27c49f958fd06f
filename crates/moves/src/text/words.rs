//! Words and their forms, the names of nodes, and durations.

use lightcone_sim::{NodeId, Ns};

use super::{Language, quoted};

/// Past forms and others that no ending explains.
const IRREGULAR: [(&str, &str); 16] = [
    ("became", "become"),
    ("began", "begin"),
    ("came", "come"),
    ("froze", "freeze"),
    ("frozen", "freeze"),
    ("gone", "go"),
    ("held", "hold"),
    ("lost", "lose"),
    ("lying", "lie"),
    ("ran", "run"),
    ("said", "say"),
    ("sent", "send"),
    ("took", "take"),
    ("went", "go"),
    ("woke", "wake"),
    ("wrote", "write"),
];

/// Words that may stand before a node's name, as in `server A`.
const TITLES: [&str; 16] = [
    "acceptor",
    "backup",
    "broker",
    "client",
    "coordinator",
    "follower",
    "general",
    "leader",
    "node",
    "participant",
    "primary",
    "process",
    "proposer",
    "replica",
    "server",
    "the",
];

const ALL_SERVERS: [&str; 6] =
    ["all servers", "all nodes", "all replicas", "every server", "everybody", "everyone"];

/// An error lists at most this many nodes.
const MAX_LISTED: usize = 12;

/// The part that the forms of a word in small letters share: `paus` for "pause", "pauses" and "paused".
pub(crate) fn stem(word: &str) -> &str {
    let word = IRREGULAR.iter().find(|(form, _)| *form == word).map_or(word, |(_, base)| base);
    let mut stem = ["ing", "ed", "s"]
        .iter()
        .find_map(|end| word.strip_suffix(end).filter(|it| it.len() > 1))
        .unwrap_or(word);
    while stem.len() > 2 && stem.ends_with(['e', 'i', 'y']) {
        stem = &stem[..stem.len() - 1];
    }
    match stem.as_bytes() {
        [_, .., one, other] if one == other && one.is_ascii_alphabetic() => &stem[..stem.len() - 1],
        _ => stem,
    }
}

/// Whether `word` is a form of one of the words in `list`, which spaces separate.
pub(crate) fn is_one_of(word: &str, list: &str) -> bool {
    list.split(' ').any(|other| stem(other) == stem(word))
}

fn is_title(word: &str) -> bool {
    TITLES.iter().any(|title| stem(title) == stem(word))
}

impl Language<'_> {
    pub fn servers(self) -> impl DoubleEndedIterator<Item = NodeId> + Clone + use<> {
        (0..self.scenario.nodes).map(NodeId::server)
    }

    pub fn has_node(self, node: NodeId) -> bool {
        self.scenario.node_set().index(node).is_some()
    }

    /// A sentence that names the run's nodes, for an error.
    pub fn all_nodes(self) -> String {
        let nodes: Vec<NodeId> = self.scenario.node_set().iter().take(MAX_LISTED).collect();
        format!("The run has {}", self.names(&nodes))
    }

    /// Parses a node's name or id, given in lower case. The result may be a node that the run does not have.
    pub fn node(self, words: &str) -> Option<NodeId> {
        let words = words.trim();
        let named = self.scenario.names.iter().find(|(_, name)| name.eq_ignore_ascii_case(words));
        let server = || {
            let node: NodeId = words.to_ascii_uppercase().parse().ok()?;
            (words.len() == 1 || node.number() < self.scenario.nodes).then_some(node)
        };
        let client = || match words.strip_prefix("client")?.trim() {
            "" => Some(NodeId::client(0)),
            number => format!("c{number}").parse().ok(),
        };
        let titled =
            || words.split_once(' ').filter(|(title, _)| is_title(title)).and_then(|(_, it)| self.node(it));
        named
            .map(|(&node, _)| node)
            .or_else(|| words.parse().ok())
            .or_else(server)
            .or_else(client)
            .or_else(titled)
    }

    /// `b c`, `b, c and d`, `servers {b, c}`, `all servers`. Never empty.
    pub fn nodes(self, list: &str) -> Option<Vec<NodeId>> {
        if ALL_SERVERS.contains(&list.trim()) {
            return Some(self.servers().collect());
        }

        let words = list.split([' ', ',', '{', '}', '[', ']', '(', ')', '&', '+']);
        let words: Vec<&str> = words.filter(|word| !["", "and", "both"].contains(word)).collect();
        let mut rest = &words[..];
        let mut nodes = Vec::new();
        while !rest.is_empty() {
            // A name such as `web 2` has two words, and so has `server b`.
            let (node, count) = [3, 2, 1]
                .into_iter()
                .find_map(|count| Some((self.node(&rest.get(..count)?.join(" "))?, count)))?;
            nodes.push(node);
            rest = &rest[count..];
        }
        (!nodes.is_empty()).then_some(nodes)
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
        self.join_names(nodes, " ")
    }

    pub fn join_names(self, nodes: &[NodeId], separator: &str) -> String {
        nodes.iter().map(|&node| self.name(node)).collect::<Vec<_>>().join(separator)
    }
}

/// Turns `five` into `5`.
pub(crate) fn in_digits(number: &str) -> String {
    const WORDS: [&str; 10] = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
    WORDS.iter().position(|word| *word == number).map_or(number.to_owned(), |index| (index + 1).to_string())
}

/// `150 ms`, `2s`, `ten seconds`.
pub(crate) fn duration(text: &str) -> Result<Ns, String> {
    let lower = text.trim().to_ascii_lowercase();
    let digits = lower.find(|c: char| !c.is_ascii_digit() && c != '.').filter(|&end| end > 0);
    let (number, unit) = digits.map(|end| lower.split_at(end)).or(lower.split_once(' ')).unwrap_or_default();
    let number = if number == "a" { "1".to_owned() } else { in_digits(number) };

    let (unit, factor) = match unit.trim() {
        "sec" | "secs" | "second" | "seconds" => ("s", 1),
        "msec" | "millisecond" | "milliseconds" | "millis" => ("ms", 1),
        "min" | "mins" | "minute" | "minutes" => ("s", 60),
        unit => (unit, 1),
    };
    let time = format!("{number}{unit}").parse::<Ns>().ok().filter(|_| unit.ends_with('s'));
    time.map(|time| Ns(time.0.saturating_mul(factor)))
        .ok_or_else(|| format!("{} is no duration, such as `150 ms` or `2 s`", quoted(text)))
}

/// Formats a duration without rounding.
pub(crate) fn exact(time: Ns) -> String {
    let usual = time.to_string();
    if usual.parse() == Ok(time) { usual } else { format!("{} ms", decimal(time.0, 6)) }
}

/// `number` divided by ten to the power of `digits`.
pub(super) fn decimal(number: u64, digits: usize) -> String {
    let scale = 10u64.pow(digits as u32);
    format!("{}.{:0digits$}", number / scale, number % scale)
        .trim_end_matches('0')
        .trim_end_matches('.')
        .to_owned()
}

const ORDINALS: [&str; 3] = ["first", "second", "third"];

/// Parses `second` or `4th`.
pub(super) fn ordinal(word: &str) -> Option<usize> {
    let in_digits =
        || ["st", "nd", "rd", "th"].iter().find_map(|ending| word.strip_suffix(ending)?.parse().ok());
    ORDINALS
        .iter()
        .position(|it| *it == word)
        .map(|index| index + 1)
        .or_else(in_digits)
        .filter(|&nth| nth > 0)
}

pub(super) fn as_ordinal(nth: usize) -> String {
    let ending = match (nth % 100, nth % 10) {
        (11..=13, _) | (_, 0 | 4..) => "th",
        (_, 1) => "st",
        (_, 2) => "nd",
        _ => "rd",
    };
    ORDINALS.get(nth - 1).map_or(format!("{nth}{ending}"), |&word| word.to_owned())
}
