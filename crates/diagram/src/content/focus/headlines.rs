//! The subject `headline`: the outcomes that a protocol declares, written at their events.

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::protocol::headline::Headline;
use lightcone_sim::story::Heading;

use crate::content::focus::search::Search;

/// The maximum number of headings that one subject adds to a picture. The earliest are kept. Each is a required text,
/// and a picture has room for few.
const MAX_HEADINGS: usize = 6;

/// An error lists at most this many other headings.
const MAX_HINTS: usize = 12;

/// Phrases from the headings of earlier releases, which saved subjects may still quote, each with its current wording.
/// `#` matches a digit, and `@` the name of a server that the current heading omits. If two rows match overlapping
/// text, the first applies.
const REWORDED: &[(&[&str], &str)] = &[
    (&["not committed", "no follower confirms"], "cannot commit"),
    (&["is not decided", "is undecided"], "has not decided"),
    (&["has not learned:"], "has not learned"),
    (&["voted yes, no decision"], "knows no decision"),
    (&["ends its wait"], "on word from"),
    (&["has not answered"], "no answer from"),
    (&["no answer in ### ms", "no answer in ## ms"], "no answer in time"),
    (&["its term is older", "term is older"], "from an older term"),
    (&["higher node is up"], "a higher node answered"),
    (&["has lost to #.@", "has lost to"], "has given up"),
    (&["times out, and tries", "and tries", "times out"], "has timed out"),
    (&["saw too few proposals", "too few proposals"], "too few to decide"),
    (&["no messenger is missing", "no messenger"], "every messenger"),
    (&["from clock"], "from a time"),
    (&["ack is missing"], "not all have acked"),
    (&["'s chain is"], "removes"),
    (&["is open"], "waits for checkpoint"),
    (&["histories agree", "agree on its place"], "matching histories"),
    (&["shards answered"], "answers"),
    (
        &[
            "have it",
            "has it",
            "voted for it",
            "proposed it",
            "sent commit",
            "asked for it",
            "report one state",
        ],
        "counts",
    ),
    (&["answer its query", "promise ballot", "vote in ballot", "confirm its history"], "counts"),
    (&["# agree"], "prepares"),
    (&["# confirm", "# vote “"], " for "),
    (&["# voted yes"], "has not decided"),
    (&["has # of # votes"], "it has"),
    (&[": saw no"], "it saw no"),
    (&["disk has no decision"], "stayed up"),
    (&["no server confirms"], "counts 0 copies"),
    (&["no server answers"], "counts 0 answers"),
    (&["only @ confirms"], "counts 1 copy"),
    (&["only @ answers"], "counts 1 answer"),
    (&["only @ and @ confirm"], "counts 2 copies"),
    (&["only @ and @ answer"], "counts 2 answers"),
    (&["only @, @ and @ confirm"], "counts 3 copies"),
    (&["only @, @ and @ answer"], "counts 3 answers"),
    (&["only # servers confirm"], "copies of"),
    (&["only # servers answer"], "answers"),
];

/// Translates `words`, quoted from a heading of an earlier release, into the substrings that the current heading must
/// contain: the new phrases, and the same nodes, values and counts. `None` if `words` has no phrase of `REWORDED`.
fn reworded_parts(words: &str) -> Option<Vec<String>> {
    let mut parts = Vec::new();
    let mut rest = words.to_owned();
    for &(released, present) in REWORDED {
        for pattern in released {
            let masked = rest
                .replace(|it: char| it.is_ascii_digit(), "#")
                .replace(|it: char| it.is_ascii_uppercase(), "@");
            if let Some(start) = masked.find(pattern) {
                rest.replace_range(start..start + pattern.len(), " ");
                parts.push(present.to_owned());
            }
        }
    }
    if parts.is_empty() {
        return None;
    }

    let names = rest.split([' ', ':', ',']).filter(|word| !word.chars().all(char::is_lowercase));
    parts.extend(names.map(str::to_owned));

    let words: Vec<&str> = words.split(' ').collect();
    let counts = words.windows(3).filter(|three| three[1] == "of" && three[0].parse::<u32>().is_ok());
    parts.extend(counts.map(|count| count.join(" ")));
    Some(parts)
}

/// Translates the transaction names that three-phase commit used in earlier releases: `A1` becomes `t1`, and `B1`
/// becomes `t1.B`.
fn with_transaction_names(words: &str) -> String {
    let renamed = |piece: &str| {
        let word = piece.trim_end_matches([' ', ':', ',']);
        let (node, number) =
            word.split_at_checked(1).filter(|(node, _)| node.chars().all(|it| it.is_ascii_uppercase()))?;
        let coordinator = if node == "A" { String::new() } else { format!(".{node}") };
        Some(format!("t{}{coordinator}{}", number.parse::<u32>().ok()?, &piece[word.len()..]))
    };
    words.split_inclusive(' ').map(|piece| renamed(piece).unwrap_or_else(|| piece.to_owned())).collect()
}

impl Search<'_> {
    /// Adds the events whose heading contains `words`, and shows each distinct heading once per node. If `words` is
    /// empty, only outcomes match. Otherwise headlines that report progress toward an outcome match too.
    pub fn add_headlines(&mut self, node: Option<NodeId>, words: &str) -> Result<(), String> {
        let declaring =
            self.events(|id, _| node.is_none_or(|node| node == id.node) && !self.declared(id).is_empty());

        let headings = |id| self.session.headlines(id).into_iter().map(|text| Heading::of(&text).to_string());
        let words = &if self.session.scenario().protocol == "3pc" {
            with_transaction_names(words)
        } else {
            words.to_owned()
        };
        let parts = reworded_parts(words)
            .filter(|_| !declaring.iter().any(|&id| headings(id).any(|text| text.contains(words.as_str()))))
            .unwrap_or_else(|| vec![words.to_owned()]);

        let mut found = Vec::new();
        let mut written: Vec<(EventId, String)> = Vec::new();
        let mut others = Vec::new();
        for id in declaring {
            for (headline, text) in self.declared(id).iter().zip(headings(id)) {
                let is_match = if words.is_empty() {
                    headline.rank.is_some()
                } else {
                    parts.iter().all(|part| text.contains(part))
                };
                if !is_match {
                    if others.len() < MAX_HINTS && !others.contains(&text) {
                        others.push(text);
                    }
                    continue;
                }

                found.push(id);
                let is_repeat =
                    written.iter().any(|(event, earlier)| event.node == id.node && *earlier == text);
                if written.len() < MAX_HEADINGS && !is_repeat {
                    written.push((id, text));
                }
            }
        }

        written.retain(|heading| !self.marks.remarks.contains(heading));
        self.marks.remarks.extend(written);
        self.add_events(&found, "no such outcome is declared").map_err(|error| {
            if others.is_empty() { error } else { format!("{error}, only “{}”", others.join("”, “")) }
        })
    }

    fn declared(&self, id: EventId) -> &[Headline] {
        let all = self.trace.lane(id.node).map_or(&[][..], |lane| &lane.headlines);
        let later = &all[all.partition_point(|headline| headline.event < id.index)..];
        &later[..later.partition_point(|headline| headline.event == id.index)]
    }
}
