//! Keeps saved labs and links working when they quote a heading or a label as an earlier release worded it.

use std::cmp::Reverse;

use lightcone_sim::Session;
use lightcone_sim::sorted::{self, Set};

/// Words from the headings of earlier releases, which saved subjects may still quote, each with its current wording.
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
/// contain: the current words, and the same nodes, values and counts. `None` if `words` matches no row of `REWORDED`.
pub(super) fn reworded_parts(words: &str) -> Option<Vec<String>> {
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
pub(super) fn with_transaction_names(words: &str) -> String {
    let renamed = |piece: &str| {
        let word = piece.trim_end_matches([' ', ':', ',']);
        let (node, number) =
            word.split_at_checked(1).filter(|(node, _)| node.chars().all(|it| it.is_ascii_uppercase()))?;
        let coordinator = if node == "A" { String::new() } else { format!(".{node}") };
        Some(format!("t{}{coordinator}{}", number.parse::<u32>().ok()?, &piece[word.len()..]))
    };
    words.split_inclusive(' ').map(|piece| renamed(piece).unwrap_or_else(|| piece.to_owned())).collect()
}

/// The calls that a saved subject may quote in the protocol's syntax, as the headings of earlier releases had them.
pub(super) struct QuotedCalls {
    /// Each call's words and its syntax, the longest words first.
    forms: Vec<(String, String)>,
}

impl QuotedCalls {
    pub fn of(session: &dyn Session, quote: &str) -> QuotedCalls {
        let is_quoted = |written: &str| written.split(' ').any(|word| quote.split(' ').any(|it| it == word));
        let form = |id| {
            // In a run of moves, `op` is in words, and the move has the syntax.
            let of_move = session.trace().written_call(id).map(str::to_owned);
            let written = of_move.or_else(|| Some(session.op(id)?.0)).filter(|it| is_quoted(it))?;
            Some((session.call_words(id)?.0, written)).filter(|(words, written)| words != written)
        };
        let forms: Set<_> = session.trace().ops().filter_map(|call| form(call.id)).collect();

        let mut forms: Vec<_> = forms.into_iter().collect();
        sorted::sort_by_key(&mut forms, |(words, _)| Reverse(words.len()));
        QuotedCalls { forms }
    }

    /// The heading as an earlier release had it: `A commits get x` for `A commits read x`.
    pub fn earlier_heading(&self, heading: &str) -> String {
        self.forms.iter().fold(heading.to_owned(), |text, (words, written)| text.replace(words, written))
    }
}

/// The wording that a message's label had in earlier releases, if that differs.
pub(super) fn earlier_label(label: &str) -> Option<String> {
    without_accepted_ballot(label).or_else(|| as_sum(label))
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

/// Converts the label of a Paxos promise: `promise 4.A (coffee in 3.C)` becomes `promise 4.A (coffee)`.
fn without_accepted_ballot(label: &str) -> Option<String> {
    let (start, _) = label.strip_prefix("promise ")?.strip_suffix(')')?.rsplit_once(" in ")?;
    Some(format!("promise {start})"))
}
