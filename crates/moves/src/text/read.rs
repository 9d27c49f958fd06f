//! Parses a line as moves. A function returns `None` if the words do not have its form, so that the caller can try
//! another form.

use lightcone_sim::ids::NodeId;
use lightcone_sim::scenario::Action;
use lightcone_sim::time::Ns;

use super::{GENERAL_FAULTS, Language, NODE_FAULTS, duration, plain, quoted};
use crate::model::{Deed, Fate, Move, Start};

const TOGETHER_PHRASES: [&str; 3] = ["at once", "together", "at the same time"];
const TIMES_OUT: [&str; 4] = ["times out", "time out", "timeout", "retries"];
const MILLION: i64 = 1_000_000;

impl Language<'_> {
    /// Never empty. `B and C crash` is two moves.
    pub fn moves(self, line: &str) -> Result<Vec<Move>, String> {
        let (exact_op, rest) = split_quoted(line);
        let line = plain(rest);
        let lower = line.to_ascii_lowercase();
        let start = ["then ", "and ", "- "].iter().find(|it| lower.starts_with(*it)).map_or(0, |it| it.len());

        // A call may itself contain commas, so try each clause end in turn, and take the shortest prefix that parses as
        // a deed.
        let ends = clause_ends(&lower);
        let found = ends.iter().filter(|&&end| end > start).find_map(|&end| {
            let words = line[start..end].trim();
            let deeds = match &exact_op {
                Some(op) => Ok(vec![self.call_at(op.clone(), &words.to_ascii_lowercase())?]),
                None => self.deeds(words)?,
            };
            Some((deeds, end))
        });
        let bare_call = || {
            if let Some(op) = exact_op.clone() {
                return ends
                    .contains(&0)
                    .then(|| (Ok(vec![Deed::Call { op, server: None, client: None }]), 0));
            }
            let call_until = |end| self.bare_call(line.get(start..end)?.trim_end_matches([',', ' ']));
            ends.iter().rev().find_map(|&end| Some((Ok(vec![call_until(end)?]), end)))
        };
        let (deeds, end) = found.or_else(bare_call).ok_or_else(|| self.no_move(&line))?;

        let mut moves: Vec<Move> = deeds?.into_iter().map(Move::of).collect();
        for one in &mut moves {
            for pair in ends.windows(2).filter(|pair| pair[0] >= end) {
                self.clause(one, lower[pair[0]..pair[1]].trim_matches([',', ' ']))?;
            }
        }

        // In `B and C time out together`, "together" makes the two moves start with each other, not with the move on
        // the previous line.
        if let [first, _, ..] = &mut moves[..]
            && first.start == Start::Together
        {
            first.start = Start::Afterwards;
        }
        moves.iter_mut().skip(1).for_each(|one| one.start = Start::Together);
        Ok(moves)
    }

    fn no_move(self, line: &str) -> String {
        let node = self.name(NodeId::server(0));
        if line.to_ascii_lowercase().contains("clock") {
            return format!(
                "{} is no move. Write `{node}'s clock is 1 s ahead`, or `{node}'s clock runs 30% slow`",
                quoted(line)
            );
        }

        let sample = self.entry.ops.first().filter(|_| !self.entry.is_program());
        let call = sample.map(|op| format!("`{op} at {node}`, ")).unwrap_or_default();
        format!(
            "{} is no move. Moves read like {call}`{node} times out`, `{node} crashes`, `{node} recovers`, `{node} is cut off`, \
             `the partition heals`, `the late messages arrive` or `time passes`. The protocol decides all else",
            quoted(line)
        )
    }

    fn deeds(self, words: &str) -> Option<Result<Vec<Deed>, String>> {
        let lower = words.to_ascii_lowercase();
        // `A crashes again` means the same as `A crashes`.
        let lower = lower.trim_end_matches(" again");
        if let Some(deeds) = self.of_nodes(lower) {
            return Some(Ok(deeds));
        }

        let general =
            GENERAL_FAULTS.into_iter().find(|(ways, _)| ways.iter().any(|it| words.eq_ignore_ascii_case(it)));
        let fault =
            general.map(|(_, action)| action).or_else(|| self.partition(lower)).or_else(|| self.clock(lower));
        let late = || {
            self.exception(lower, None)
                .filter(|(_, fate)| *fate != Fate::Late)
                .map(|(messages, fate)| Deed::Late(messages, fate))
        };
        let deed = fault.map(Deed::Fault).or_else(|| self.timer(words)).or_else(|| wait(lower));
        Some(deed.map(Ok).or_else(|| self.call(words)).or_else(|| late().map(Ok))?.map(|deed| vec![deed]))
    }

    /// `A crashes`, `crash A`, `A and D time out`.
    fn of_nodes(self, words: &str) -> Option<Vec<Deed>> {
        let subjects = |ways: &[&str]| {
            ways.iter().find_map(|way| {
                self.nodes(words.strip_suffix(way).or_else(|| words.strip_prefix(way)?.strip_prefix(' '))?)
            })
        };
        if let Some(nodes) = subjects(&TIMES_OUT) {
            return Some(nodes.into_iter().map(|node| Deed::Timer { node, name: None }).collect());
        }
        NODE_FAULTS.iter().find_map(|(ways, action)| {
            Some(subjects(ways)?.into_iter().map(action).map(Deed::Fault).collect())
        })
    }

    /// `A's heartbeat fires`, `A sends a heartbeat`.
    fn timer(self, words: &str) -> Option<Deed> {
        let lower = words.to_ascii_lowercase();
        if let Some((node, "a heartbeat" | "heartbeats" | "its heartbeat" | "heartbeat")) =
            lower.split_once(" sends ")
        {
            return Some(Deed::Timer { node: self.node(node)?, name: Some("heartbeat".to_owned()) });
        }

        let (node, name) = lower.strip_suffix(" fires")?.split_once("'s ")?;
        let name = words[node.len() + "'s ".len()..][..name.len()].to_owned();
        Some(Deed::Timer { node: self.node(node)?, name: Some(name) })
    }

    /// `partition A B | C`, `A is cut off`, `B no longer hears A`. If only one group is named, it is cut off from the
    /// other servers.
    fn partition(self, words: &str) -> Option<Action> {
        let one_way = words.split_once(" cannot reach ").map(|(from, to)| (to, from));
        if let Some((to, from)) = one_way.or(words.split_once(" no longer hears ")) {
            return Some(Action::Cut { from: self.node(from)?, to: self.node(to)?, until: None });
        }

        let listed = ["partition ", "cut off ", "isolate "].iter().find_map(|verb| words.strip_prefix(verb));
        let said = || {
            [" is cut off", " are cut off"]
                .iter()
                .find(|it| words.contains(*it))
                .map(|it| words.replace(it, ""))
        };
        let sides = listed.map(str::to_owned).or_else(said)?.replace(" from ", "|");
        let groups = sides.split(['|', '/']).map(|side| self.nodes(side)).collect::<Option<_>>()?;
        Some(Action::Partition { groups, until: None, one_way: false })
    }

    /// `A's clock is 120 ms ahead`, `A's clock runs 6 times as fast`, `A's clock runs 30% slow`.
    fn clock(self, words: &str) -> Option<Action> {
        let (node, rest) = words.split_once("'s clock ")?;
        let node = self.node(node)?;
        let (verb, rest) = rest.split_once(' ')?;
        let turned = rest.split_once(' ').filter(|(first, _)| ["ahead", "behind"].contains(first));
        let (amount, direction) =
            turned.map(|(way, amount)| (amount.trim_start_matches("by "), way)).or(rest.rsplit_once(' '))?;
        let sign = match direction {
            "ahead" | "fast" | "faster" => 1,
            "behind" | "slow" | "slower" => -1,
            _ => return None,
        };
        if let Ok(offset) = duration(amount) {
            return Some(Action::clock(node, Some(sign * i64::try_from(offset.0).ok()?), None));
        }

        let millionths = |number: &str| i64::try_from(format!("{number}ms").parse::<Ns>().ok()?.0).ok();
        let amount = amount.trim_end_matches(" as");
        let drift = match (amount.strip_suffix('%'), amount.strip_suffix("times")) {
            _ if !["runs", "is"].contains(&verb) => return None,
            (Some(percent), _) => sign * millionths(percent)? / 100,
            (_, Some(factor)) if sign > 0 => millionths(&super::in_digits(factor.trim()))? - MILLION,
            _ if amount == "twice" && sign > 0 => MILLION,
            _ => return None,
        };
        Some(Action::clock(node, None, Some(drift)))
    }

    /// `put x 1 at A`.
    fn call(self, words: &str) -> Option<Result<Deed, String>> {
        let lower = words.to_ascii_lowercase();
        let at = lower.rfind(" at ")?;
        match self.op(&words[..at]) {
            Ok(op) => self.call_at(op, &lower[at + 1..]).map(Ok),
            Err(why) => self.call_at(String::new(), &lower[at + 1..]).map(|_| Err(why)),
        }
    }

    /// Parses a call without `at`: `get x`, `get x by c2`, `A proposes tea`. Returns `None` if the protocol accepts any
    /// text as a call, because a misspelt move would then become a call.
    fn bare_call(self, words: &str) -> Option<Deed> {
        (self.entry.check_op)("any text").err()?;
        let with_subject = || {
            let (subject, rest) = words.trim_start_matches("the ").split_once(' ')?;
            let (verb, rest) = rest.split_at(rest.find(' ').unwrap_or(rest.len()));
            let op = self.op(&[verb.strip_suffix(['s', 'S'])?, rest].concat()).ok()?;
            self.call_at(op, &format!("at {}", subject.to_ascii_lowercase()))
        };
        let by_client = || {
            let (op, client) = words.rsplit_once(" by ")?;
            self.call_at(self.op(op).ok()?, &format!("at {}", client.to_ascii_lowercase()))
        };
        with_subject()
            .or_else(by_client)
            .or_else(|| Some(Deed::Call { op: self.op(words).ok()?, server: None, client: None }))
    }

    /// `at A`, `at A by c2`, `at c2`.
    fn call_at(self, op: String, words: &str) -> Option<Deed> {
        let places = words.strip_prefix("at ")?;
        let (server, client) = match places.split_once(" by ") {
            Some((server, client)) => {
                (self.node(server)?, Some(self.node(client).filter(|it| it.is_client())?))
            }
            None => (self.node(places)?, None),
        };
        Some(if server.is_client() {
            Deed::Call { op, server: None, client: Some(server) }
        } else {
            Deed::Call { op, server: Some(server), client }
        })
    }

    /// Converts a typed call to a spelling that the protocol accepts. A value keeps its letter case, unless the whole
    /// call is in capitals.
    fn op(self, typed: &str) -> Result<String, String> {
        let lower = typed.to_ascii_lowercase();
        let own = if typed.contains(char::is_lowercase) { typed } else { &lower };
        let (verb, rest) = own.split_at(own.find(' ').unwrap_or(own.len()));
        let verb = verb.to_ascii_lowercase();
        let written = self.written(&[&verb, rest].concat()).or_else(|| self.written(&lower));

        let capital = |word: &str| {
            let is_server =
                self.node(word.trim_end_matches([' ', '=', ','])).is_some_and(|it| !it.is_client());
            if is_server { word.to_ascii_uppercase() } else { word.to_owned() }
        };
        // Also accept the verbs that the page shows on its buttons and arrows.
        let usual_verb = match verb.as_str() {
            "write" => "put",
            "read" => "get",
            "transact" => "run",
            other => other,
        };
        let spellings = [
            [&verb, rest].concat(),
            lower.clone(),
            lower.split_inclusive([' ', '=', ',']).map(capital).collect(),
            [usual_verb, rest].concat(),
            [usual_verb, &plain(&rest.replace('=', " "))].join(" "),
            typed.to_owned(),
        ];
        let with_capitals =
            written.as_ref().map(|op| op.split_inclusive([' ', '=', ',']).map(capital).collect());
        spellings
            .into_iter()
            .chain(written)
            .chain(with_capitals)
            .find(|op| (self.entry.check_op)(op).is_ok())
            .ok_or_else(|| {
                let why = (self.entry.check_op)(typed).err().unwrap_or_default();
                format!("{} is no call of {}: {why}", quoted(typed), self.entry.name)
            })
    }

    fn clause(self, one: &mut Move, words: &str) -> Result<(), String> {
        let words = words.trim_start_matches("and ").trim_start_matches("but ").trim_start_matches("with ");
        let bad = || {
            format!(
                "{} cannot follow a move. Write `reaching B C`, `its accepts late`, `B's yes to A lost`, `at once` or `after round 2`",
                quoted(words)
            )
        };

        if TOGETHER_PHRASES.contains(&words) {
            one.start = Start::Together;
        } else if let Some(round) = words.strip_prefix("after round ") {
            let round = round.parse().map_err(|_| bad())?;
            one.start = if round == 0 { Start::Together } else { Start::AfterRound(round) };
        } else if let Some(reach) = words.strip_prefix("reaching ") {
            one.reach = match reach.trim_start_matches("only ").trim_end_matches(" only") {
                "all" | "everybody" | "everyone" => None,
                "nobody" | "no one" | "none" => Some(Vec::new()),
                servers => Some(self.nodes(servers).ok_or_else(bad)?),
            };
        } else if let Some((reach, more)) = one.reach.as_mut().zip(self.nodes(words)) {
            reach.extend(more);
        } else if !words.is_empty() {
            one.exceptions.push(self.exception(words, one.deed.node()).ok_or_else(bad)?);
        }
        Ok(())
    }

    /// Parses a node's name or id, given in lower case. The result may be a node that the run does not have.
    pub(super) fn node(self, words: &str) -> Option<NodeId> {
        let words = words.trim();
        let client = ["client", "the client"].contains(&words).then_some(NodeId::client(0));
        let named = self.scenario.names.iter().find(|(_, name)| name.eq_ignore_ascii_case(words));
        let server = || {
            let node: NodeId = words.to_ascii_uppercase().parse().ok()?;
            (words.len() == 1 || node.number() < self.scenario.nodes).then_some(node)
        };
        named.map(|(&node, _)| node).or_else(|| words.parse().ok()).or_else(server).or(client)
    }

    /// `b c`, `b, c and d`. Never empty.
    pub(super) fn nodes(self, list: &str) -> Option<Vec<NodeId>> {
        let words: Vec<&str> = list.split([' ', ',']).filter(|word| !["", "and"].contains(word)).collect();
        let mut rest = &words[..];
        let mut nodes = Vec::new();
        while !rest.is_empty() {
            // A name such as `web 2` has two words.
            let (node, count) = [2, 1]
                .into_iter()
                .find_map(|count| Some((self.node(&rest.get(..count)?.join(" "))?, count)))?;
            nodes.push(node);
            rest = &rest[count..];
        }
        (!nodes.is_empty()).then_some(nodes)
    }
}

/// A call in double quotes, which is taken letter for letter, and the rest of the line.
fn split_quoted(line: &str) -> (Option<String>, &str) {
    let mut strings = serde_json::Deserializer::from_str(line).into_iter::<String>();
    match strings.next() {
        Some(Ok(op)) => (Some(op), &line[strings.byte_offset()..]),
        _ => (None, line),
    }
}

/// The offsets at which a clause may end, in order. Some clauses need no comma before them.
fn clause_ends(line: &str) -> Vec<usize> {
    let begins_clause = |rest: &str| {
        TOGETHER_PHRASES.iter().chain(&["reaching ", "after round "]).any(|it| rest.starts_with(it))
    };
    // A comma before a single letter does not end a clause: it is part of a list of servers, as in `b, c`.
    let is_in_list = |rest: &str| {
        rest.trim_start().trim_start_matches("and ").split([' ', ',']).next().is_some_and(|it| it.len() == 1)
    };
    let is_end = |&(at, sign): &(usize, &str)| {
        if sign == "," { !is_in_list(&line[at + 1..]) } else { begins_clause(&line[at + 1..]) }
    };
    line.match_indices([',', ' ']).filter(is_end).map(|(at, _)| at).chain([line.len()]).collect()
}

/// `time passes`, `300 ms pass`, `wait 2 s`.
fn wait(words: &str) -> Option<Deed> {
    if ["time passes", "wait"].contains(&words) {
        return Some(Deed::Wait(None));
    }
    let time = [" pass", " passes", " later"].iter().find_map(|verb| words.strip_suffix(verb));
    Some(Deed::Wait(Some(duration(time.or(words.strip_prefix("wait "))?).ok()?)))
}
