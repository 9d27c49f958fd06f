//! Reads calls, in the protocol's syntax (`put x 1`) or in its words (`write x=1`).

use lightcone_sim::{NodeId, ProtocolEntry};

use super::words::stem;
use super::{Language, plain, quoted};
use crate::model::Deed;

/// Verbs that any protocol may take, each with the verb that most protocols have for it.
const COMMON_VERBS: [(&str, &str); 5] =
    [("write", "put"), ("set", "put"), ("read", "get"), ("transact", "run"), ("transfer", "transfer")];

/// The words that may stand before the called node. Only "at" may name a node that the run does not have.
const PREPOSITIONS: [&str; 6] = [" at ", " to ", " on ", " from ", " via ", " through "];

/// A value of several words that has one of these is more likely a part of the sentence.
const SMALL_WORDS: [&str; 38] = [
    "a",
    "after",
    "again",
    "also",
    "and",
    "as",
    "at",
    "before",
    "but",
    "by",
    "concurrently",
    "first",
    "for",
    "from",
    "in",
    "instead",
    "is",
    "it",
    "its",
    "late",
    "later",
    "lost",
    "now",
    "of",
    "on",
    "only",
    "own",
    "simultaneously",
    "the",
    "then",
    "to",
    "too",
    "until",
    "value",
    "via",
    "when",
    "while",
    "with",
];

/// A word that only a free value can be.
const NONSENSE: &str = "zq";

pub(crate) fn takes_any_text(entry: &ProtocolEntry) -> bool {
    (entry.check_op)("any text").is_ok()
}

impl Language<'_> {
    /// Reads `put x 1 at A`, `get x by c2`, `A proposes tea`, `c1 wrote x=1 to A`.
    pub(super) fn call(self, words: &str) -> Option<Result<Deed, String>> {
        let words = words.strip_suffix(" again").filter(|_| !self.takes_any_text()).unwrap_or(words);
        let mut error = None;
        for (rest, places) in self.without_places(words) {
            let is_placed =
                words[rest.len()..].trim_start_matches(',').to_ascii_lowercase().starts_with(" at ");
            // If the protocol takes any text, only `at` tells a call from a misspelt move.
            if self.takes_any_text() && !is_placed {
                continue;
            }

            let subjects = self.without_subject(rest).map(|(rest, node)| (rest, Some(node)));
            for (typed, subject) in [(rest, None)].into_iter().chain(subjects) {
                let Some(deed) = deed_for(places.iter().copied().chain(subject)) else { continue };
                match self.op(typed).map(|op| self.whole_value(op, typed, is_placed)) {
                    Ok(Ok(op)) => return Some(Ok(deed(op))),
                    Ok(Err(why)) => error = Some(why),
                    Err(why) if is_placed => error = error.or(Some(why)),
                    Err(_) => {}
                }
            }
        }
        error.map(Err)
    }

    /// Reads the nodes after a call that stands in double quotes.
    pub(super) fn quoted_call(self, op: String, words: &str) -> Option<Deed> {
        let words = format!(" {words}");
        let (_, places) = self.without_places(&words).into_iter().find(|(rest, _)| rest.trim().is_empty())?;
        Some(deed_for(places.into_iter())?(op))
    }

    pub fn takes_any_text(self) -> bool {
        takes_any_text(self.entry)
    }

    /// Whether a call is one value from its first word on, as a line of a chat is.
    pub fn has_no_verbs(self) -> bool {
        self.takes_any_text() && !self.entry.is_program()
    }

    /// The ways to take `at A` and `by c1` off the end of a call. Those with `at` come first, then the whole text.
    fn without_places(self, words: &str) -> Vec<(&str, Vec<NodeId>)> {
        let lower = words.to_ascii_lowercase();
        let last = |end: usize, word: &str| {
            let at = lower[..end].rfind(word)?;
            let node = self.node(&lower[at + word.len()..end])?;
            let is_known = word == " at " || node.is_client() || self.has_node(node);
            is_known.then(|| (words[..at].trim_end_matches(',').len(), node))
        };

        let client =
            [" by ", " from "].iter().find_map(|word| last(words.len(), word).filter(|it| it.1.is_client()));
        let end = client.map_or(words.len(), |(end, _)| end);
        let with = |end, server: Option<NodeId>| {
            (&words[..end], server.into_iter().chain(client.map(|it| it.1)).collect())
        };
        let mut ways: Vec<_> = PREPOSITIONS
            .iter()
            .filter_map(|word| last(end, word))
            .map(|(end, node)| with(end, Some(node)))
            .collect();

        let has_at = last(end, " at ").is_some();
        ways.insert(usize::from(has_at), with(end, None));
        ways.extend(last(words.len(), " by ").map(|(end, node)| (&words[..end], vec![node])));
        ways.extend(client.map(|_| (words, Vec::new())));
        ways
    }

    /// Splits `client c1 writes x=1` into the call and the node.
    fn without_subject(self, words: &str) -> Option<(&str, NodeId)> {
        let starts: Vec<usize> = words.match_indices(' ').map(|(at, _)| at).take(3).collect();
        starts.into_iter().rev().find_map(|at| {
            let node = self.node(words[..at].trim_end_matches(':').to_ascii_lowercase().as_str())?;
            (!self.takes_any_text()).then_some((&words[at + 1..], node))
        })
    }

    /// Converts a typed call to a spelling that the protocol accepts. A value keeps its letter case.
    pub fn op(self, typed: &str) -> Result<String, String> {
        if self.has_no_verbs() && (self.entry.check_op)(typed).is_ok() {
            return Ok(typed.to_owned());
        }

        let unquoted = if self.takes_any_text() { typed.to_owned() } else { without_quotes(typed) };
        let (verb, rest) = unquoted.split_at(unquoted.find(' ').unwrap_or(unquoted.len()));
        let verb = verb.to_ascii_lowercase();

        let known = self.verbs().into_iter().filter(|known| stem(known) == stem(&verb));
        let verbs = [&*verb].into_iter().chain(known).chain(verb.strip_suffix('s'));
        let spellings = verbs.flat_map(|verb| self.spellings(verb, rest));
        spellings.chain([unquoted.clone()]).find(|op| (self.entry.check_op)(op).is_ok()).ok_or_else(|| {
            let why = (self.entry.check_op)(typed).err().unwrap_or_default();
            format!("{} is no call of {}: {why}", quoted(typed), self.entry.name)
        })
    }

    /// The first words of the protocol's calls, written and spoken.
    pub fn verbs(self) -> Vec<&'static str> {
        let spoken = self.entry.spoken_verbs();
        let calls =
            self.entry.info.ops.iter().copied().chain(spoken).chain(COMMON_VERBS.map(|(verb, _)| verb));
        calls.filter_map(|call| call.split(' ').next()).collect()
    }

    /// The texts that a verb and the rest of a call may stand for, likeliest first.
    fn spellings(self, verb: &str, rest: &str) -> Vec<String> {
        let capitals = |op: &str| -> String {
            let capital = |word: &str| {
                let is_server =
                    self.node(word.trim_end_matches([' ', '=', ','])).is_some_and(|it| !it.is_client());
                if is_server { word.to_ascii_uppercase() } else { word.to_owned() }
            };
            op.split_inclusive([' ', '=', ',']).map(capital).collect()
        };
        let own = [verb, rest].concat();
        let lower = own.to_ascii_lowercase();
        let written = [&own, &lower].map(|words| self.entry.written_calls(words)).concat();
        let usual = COMMON_VERBS.iter().find(|(spoken, _)| *spoken == verb).map_or(verb, |(_, usual)| usual);

        let mut all = vec![own, lower.clone(), capitals(&lower), [usual, rest].concat()];
        all.push([usual, &plain(&rest.replace('=', " "))].join(" "));
        all.extend(written.iter().flat_map(|op| [op.clone(), capitals(op)]));
        // In `put x = 1` and `put x= 1`, the sign is no part of a key or value.
        if rest.contains("= ") || rest.contains(" =") {
            all.swap(0, 4);
        }
        all
    }

    /// Refuses a call in which a value has taken in a clause, a node or another part of the sentence. `is_placed` says
    /// that `at` ends the call.
    fn whole_value(self, op: String, typed: &str, is_placed: bool) -> Result<String, String> {
        let words: Vec<&str> = op.split(' ').collect();
        let is_free = |index: usize| {
            let other = [&words[..index], &[NONSENSE], &words[index + 1..]].concat().join(" ");
            (self.entry.check_op)(&other).is_ok()
        };
        let is_node = |word: &str| {
            word.parse::<NodeId>().is_ok_and(|node| node.is_client() || self.has_node(node)) && word != "I"
        };
        let is_sentence = self.takes_any_text();

        let is_stray = |index: usize| {
            let word = words[index];
            let is_small = SMALL_WORDS.contains(&word.to_ascii_lowercase().as_str());
            let next = words.get(index + 1);
            let is_alone = words.len() == 2;
            if is_sentence {
                return PREPOSITIONS.contains(&format!(" {word} ").as_str())
                    && next.is_some_and(|it| is_node(it));
            }
            word.contains(',')
                || word.contains('=') && (words[0] == "get" || !is_alone)
                || is_small
                    && (next.is_some() && word != "a"
                        || !is_placed && word.len() > 1
                        || is_open_ended(self, &op) && !is_alone)
                || is_node(word) && (!is_placed && index == 1 || is_open_ended(self, &op) && !is_alone)
        };
        let is_exact =
            self.entry.info.ops.contains(&op.as_str()) || typed != without_quotes(typed) && !is_sentence;
        let stray = (usize::from(!is_sentence)..words.len()).find(|&index| is_stray(index) && is_free(index));

        match stray.map(|index| words[index..].join(" ")).or_else(|| self.clause_within(&op)) {
            Some(rest) if !is_exact => Err(format!(
                "{} would become a part of the call's key or value. If it is one, put it in double quotes",
                quoted(&rest)
            )),
            _ => Ok(op),
        }
    }

    /// The servers that a call names, such as C in `run no=C`.
    pub fn servers_in(self, op: &str) -> Vec<NodeId> {
        let pieces: Vec<&str> = op.split_inclusive([' ', '=', ',']).collect();
        let named = |(index, piece): (usize, &&str)| {
            let word = piece.trim_end_matches([' ', '=', ',']);
            let node = word.parse::<NodeId>().ok().filter(|it| !it.is_client() && index > 0)?;
            let other =
                [&pieces[..index].concat(), NONSENSE, &piece[word.len()..], &pieces[index + 1..].concat()]
                    .concat();
            let first = other.replacen(NONSENSE, "A", 1);
            ((self.entry.check_op)(&other).is_err() && (self.entry.check_op)(&first).is_ok()).then_some(node)
        };
        pieces.iter().enumerate().filter_map(named).collect()
    }
}

/// Whether the call's last value may have any number of words.
pub(crate) fn is_open_ended(language: Language<'_>, op: &str) -> bool {
    (language.entry.check_op)(&format!("{op} {NONSENSE} {NONSENSE}")).is_ok()
}

/// Makes the deed of a call with these nodes. `None` if they are two servers, or two clients.
fn deed_for(nodes: impl Iterator<Item = NodeId>) -> Option<impl FnOnce(String) -> Deed> {
    let mut server = None;
    let mut client = None;
    for node in nodes {
        let role = if node.is_client() { &mut client } else { &mut server };
        if role.replace(node).is_some_and(|other| other != node) {
            return None;
        }
    }
    Some(move |op| Deed::Call { op, server, client })
}

/// Removes the quotation marks around a call's values.
fn without_quotes(call: &str) -> String {
    let is_mark = |c: char| ['"', '“', '”'].contains(&c);
    let is_single = call.contains(" '") && call.ends_with('\'');
    match call.matches(is_mark).count() {
        0 if is_single => call.replacen(" '", " ", 1).trim_end_matches('\'').to_owned(),
        count if count % 2 == 0 => call.replace(is_mark, ""),
        _ => call.to_owned(),
    }
}
