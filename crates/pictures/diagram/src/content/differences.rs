//! Compares two runs: the events unique to each, and where they first diverge.
//!
//! **Two logs**: hosts are paired by name, and each host's events are diffed by text and outcome like the lines of a
//! file, so one extra event does not make all later ones differ. Times are ignored, since two executions never take
//! equally long.
//!
//! **Two simulated runs**: `Common` finds each node's common prefix. One difference affects all that a node does
//! afterwards, so the rest of its events count as different.

use std::borrow::Cow;
use std::ops::Range;

use imara_diff::{Algorithm, Diff, InternedInput};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::Trace;
use lightcone_sim::trace::compare::Common;
use lightcone_sim::{NodeId, Session};

use crate::content::names::name_of;
use crate::content::two::RunPair;

/// The part of a log line that counts when comparing events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Texts {
    #[default]
    Whole,
    /// Ignore words that contain digits, such as durations, ports and ids.
    WithoutNumbers,
}

/// Consecutive events of one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stretch {
    pub node: NodeId,
    /// The index of the first event, counted from 1.
    pub first: u32,
    /// The index of the last event, inclusive.
    pub last: u32,
}

impl Stretch {
    pub fn count(self) -> usize {
        (self.last - self.first) as usize + 1
    }

    pub fn begin(self) -> EventId {
        EventId { node: self.node, index: self.first }
    }
}

/// One hunk in which a node's events differ between the two runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The events unique to the first and to the second run. At least one is `Some`.
    pub only: [Option<Stretch>; 2],
    /// The position of the difference in each run.
    pub at: [Key; 2],
}

#[derive(Clone, Debug, PartialEq)]
pub struct Differences {
    lines: Vec<Line>,
    list: Vec<Difference>,
    /// For each run and each of its events in order, the corresponding position in the other run. `None` if the runs
    /// share a time axis.
    moments: Option<[Vec<Key>; 2]>,
}

/// The diff of one node, which may exist in only one of the runs.
#[derive(Clone, Debug, PartialEq)]
struct Line {
    nodes: [Option<NodeId>; 2],
    /// The hunks, as ranges of 0-based event indices in each run. The events between hunks are equal.
    own: Vec<[Range<u32>; 2]>,
}

impl Differences {
    pub fn of(two: RunPair<'_>, texts: Texts) -> Differences {
        let runs = [two.first, two.second];
        if !runs.iter().all(|run| run.trace().features().has_event_texts) {
            return Differences::of_simulated(runs);
        }
        let lines: Vec<Line> = pairs(runs).into_iter().map(|nodes| line(runs, nodes, texts)).collect();
        let mut found = Differences { lines, list: Vec::new(), moments: None };
        let traces = runs.map(|run| run.trace());
        found.moments = Some([found.moments(traces, 0), found.moments(traces, 1)]);
        found.collect(traces);
        found
    }

    /// Compares two logs. Uses the events' whole texts, unless ignoring numbers makes many more events match. Also
    /// returns which of the two modes was used.
    pub fn of_logs(two: RunPair<'_>) -> (Differences, Texts) {
        let whole = Differences::of(two, Texts::Whole);
        let all = two.first.trace().order().len() + two.second.trace().order().len();
        let own = |found: &Differences| found.counts().iter().sum::<usize>();
        if own(&whole) * 2 <= all || !two.first.trace().features().has_event_texts {
            return (whole, Texts::Whole);
        }
        let loose = Differences::of(two, Texts::WithoutNumbers);
        if own(&loose) * 2 <= own(&whole) { (loose, Texts::WithoutNumbers) } else { (whole, Texts::Whole) }
    }

    fn of_simulated(runs: [&dyn Session; 2]) -> Differences {
        let common = Common::of(runs[0], runs[1]);
        let traces = runs.map(|run| run.trace());
        // Compare only as far as both runs have been simulated.
        let reached = Key::end_of(traces[0].reached().min(traces[1].reached()));
        let all = traces[0].nodes().iter();
        let more = traces[1].nodes().iter().filter(|&node| traces[0].lane(node).is_none());
        let line = |node| {
            let from = common.count(node);
            let own = traces.map(|trace| from..trace.node_count_until(node, reached).max(from));
            let nodes = traces.map(|trace| trace.lane(node).map(|_| node));
            Line {
                nodes,
                own: Some(own).filter(|own| !own.iter().all(Range::is_empty)).into_iter().collect(),
            }
        };
        let lines = all.chain(more).map(line).collect();
        let mut found = Differences { lines, list: Vec::new(), moments: None };
        found.collect(traces);
        found
    }

    /// For each event of `run`, the key in the other run of the latest event so far that both runs share.
    fn moments(&self, traces: [&Trace; 2], run: usize) -> Vec<Key> {
        let mut latest = Key::START;
        let twin = |&id: &EventId| traces[1 - run].event(self.twin(run, id)?).map(|event| event.key);
        let moments = traces[run].order().iter().map(|id| {
            latest = twin(id).unwrap_or(latest).max(latest);
            latest
        });
        moments.collect()
    }

    /// Fills `self.list`, sorted by position in the first run.
    fn collect(&mut self, traces: [&Trace; 2]) {
        let mut list = Vec::new();
        for line in &self.lines {
            for own in &line.own {
                let only = [0, 1].map(|run| {
                    let node = line.nodes[run].filter(|_| !own[run].is_empty())?;
                    Some(Stretch { node, first: own[run].start + 1, last: own[run].end })
                });
                let begins = [0, 1].map(|run| traces[run].event(only[run]?.begin()).map(|event| event.key));
                let at = match (begins, &self.moments) {
                    ([Some(one), Some(other)], Some(_)) => [one, other],
                    ([Some(one), None], Some(_)) => [one, self.across(traces, 0, one)],
                    ([None, Some(other)], Some(_)) => [self.across(traces, 1, other), other],
                    (begins, _) => [begins.into_iter().flatten().min().unwrap_or(Key::START); 2],
                };
                list.push(Difference { only, at });
            }
        }
        list.sort_by_key(|difference| difference.at);
        self.list = list;
    }

    pub fn list(&self) -> &[Difference] {
        &self.list
    }

    /// The number of events unique to the first and to the second run.
    pub fn counts(&self) -> [usize; 2] {
        [0, 1].map(|run| self.only(run).map(Stretch::count).sum())
    }

    /// The events unique to `run` (0 or 1).
    pub fn only(&self, run: usize) -> impl Iterator<Item = Stretch> + '_ {
        self.list.iter().filter_map(move |difference| difference.only[run])
    }

    /// The matching node in the other run.
    pub fn partner(&self, run: usize, node: NodeId) -> Option<NodeId> {
        self.lines.iter().find(|line| line.nodes[run] == Some(node))?.nodes[1 - run]
    }

    /// The matching event in the other run. `None` if the event is unique to `run`.
    pub fn twin(&self, run: usize, id: EventId) -> Option<EventId> {
        let line = self.lines.iter().find(|line| line.nodes[run] == Some(id.node))?;
        let node = line.nodes[1 - run]?;
        let position = id.index.checked_sub(1)?;
        let next = line.own.partition_point(|own| own[run].start <= position);
        let Some(before) = next.checked_sub(1).map(|before| &line.own[before]) else {
            return Some(EventId { node, index: id.index });
        };
        let after = position.checked_sub(before[run].end)?;
        Some(EventId { node, index: before[1 - run].end + after + 1 })
    }

    /// Maps the position `now` in `run` to the corresponding position in the other run.
    pub fn across(&self, traces: [&Trace; 2], run: usize, now: Key) -> Key {
        let Some(moments) = &self.moments else { return now };
        match traces[run].count_until(now) {
            0 => Key::START,
            count if count == moments[run].len() => Key::end_of(traces[1 - run].reached()),
            count => moments[run][count - 1],
        }
    }

    /// Describes a difference by naming the node and the events that only one of the runs has.
    pub fn sentence(&self, two: RunPair<'_>, difference: &Difference) -> String {
        let runs = [two.first, two.second];
        let what = |run: usize, only: Stretch| {
            let more = match only.count() {
                // In simulated runs all later events of the node differ too, so omit the count.
                _ if self.moments.is_none() => String::new(),
                1 => String::new(),
                2 => " and one more event".to_owned(),
                count => format!(" and {} more events", count - 1),
            };
            let outcome = excerpt(&outcome(runs[run], only.begin(), Texts::Whole));
            format!("“{}”{outcome}{more}", excerpt(&text_of(runs[run], only.begin())))
        };
        match difference.only {
            [Some(one), Some(other)] => format!(
                "{}: {} in {}, {} in {}",
                name_of(runs[0].scenario(), one.node),
                what(0, one),
                two.names[0],
                what(1, other),
                two.names[1]
            ),
            [Some(only), None] => self.only_in_one(two, 0, only, &what(0, only)),
            [None, Some(only)] => self.only_in_one(two, 1, only, &what(1, only)),
            [None, None] => String::new(),
        }
    }

    fn only_in_one(&self, two: RunPair<'_>, run: usize, only: Stretch, what: &str) -> String {
        let scenario = [two.first, two.second][run].scenario();
        let (name, host) = (two.names[run], name_of(scenario, only.node));
        match self.partner(run, only.node) {
            Some(_) => format!("{host}: only {name} has {what}"),
            None => format!("only {name} has {host}, with {what}"),
        }
    }
}

/// Pairs the nodes of two logs by name. Nodes that share a name are paired in order.
fn pairs(runs: [&dyn Session; 2]) -> Vec<[Option<NodeId>; 2]> {
    let names = runs.map(|run| {
        let nodes = run.trace().nodes().iter();
        nodes.map(|node| (node, name_of(run.scenario(), node))).collect::<Vec<_>>()
    });
    let [one, mut others] = names;
    let mut pairs: Vec<[Option<NodeId>; 2]> = one
        .into_iter()
        .map(|(node, name)| {
            let index = others.iter().position(|(_, other)| *other == name);
            [Some(node), index.map(|index| others.remove(index).0)]
        })
        .collect();
    pairs.extend(others.into_iter().map(|(node, _)| [None, Some(node)]));
    pairs
}

/// Diffs one host's events in two logs.
fn line(runs: [&dyn Session; 2], nodes: [Option<NodeId>; 2], texts: Texts) -> Line {
    let all = |run: usize| {
        let count =
            nodes[run].and_then(|node| runs[run].trace().lane(node)).map_or(0, |lane| lane.events.len());
        let text = move |index| {
            let text = nodes[run].map(|node| text_of(runs[run], EventId { node, index })).unwrap_or_default();
            let text = if texts == Texts::Whole { text } else { Cow::Owned(without_numbers(&text)) };
            let outcome = nodes[run].map(|node| outcome(runs[run], EventId { node, index }, texts));
            text + Cow::Owned(outcome.unwrap_or_default())
        };
        (1..=count as u32).map(text)
    };
    let mut input = InternedInput::default();
    input.update_before(all(0));
    input.update_after(all(1));
    let mut diff = Diff::compute(Algorithm::Histogram, &input);
    diff.postprocess_no_heuristic(&input);
    Line { nodes, own: diff.hunks().map(|hunk| [hunk.before, hunk.after]).collect() }
}

/// An event's log text, or else the title of its explanation.
fn text_of(session: &dyn Session, id: EventId) -> Cow<'_, str> {
    match session.words(id) {
        Some(words) => Cow::Borrowed(words.trim()),
        None => {
            let title = session.explain(id).map(|explanation| explanation.title).unwrap_or_default();
            let own = title.strip_prefix(&format!("{}: ", id.node)).map(str::to_owned);
            Cow::Owned(own.unwrap_or(title))
        }
    }
}

/// A span's outcome, such as ` (failed, 503)`, or empty if the log has none. Status codes are kept even with
/// `Texts::WithoutNumbers`.
fn outcome(session: &dyn Session, id: EventId, texts: Texts) -> String {
    let Some(span) = session.spans().span(id) else { return String::new() };
    let statuses = span.attributes.lines().filter_map(|line| match line.split_once('=')? {
        ("status", message) if texts == Texts::WithoutNumbers => Some(without_numbers(message)),
        (key, value) => (key == "status" || key.ends_with("status_code")).then(|| value.to_owned()),
    });
    let parts: Vec<String> = span.failed.then(|| "failed".to_owned()).into_iter().chain(statuses).collect();
    if parts.is_empty() { String::new() } else { format!(" ({})", parts.join(", ")) }
}

/// Replaces every word that contains a digit with `0`.
pub(crate) fn without_numbers(text: &str) -> String {
    let words = text.split_inclusive(|c: char| !c.is_alphanumeric());
    let plain = words.map(|word| {
        let end = word.trim_end_matches(|c: char| !c.is_alphanumeric()).len();
        if word[..end].contains(|c: char| c.is_ascii_digit()) {
            format!("0{}", &word[end..])
        } else {
            word.to_owned()
        }
    });
    plain.collect()
}

fn excerpt(text: &str) -> String {
    const MOST: usize = 80;
    let mut short: String = text.chars().take(MOST).map(|c| if c.is_control() { ' ' } else { c }).collect();
    if text.chars().nth(MOST).is_some() {
        short.push('…');
    }
    short
}
