//! Compares two runs: the events unique to each, and where they first diverge.
//!
//! **Two logs**: an event is the same in both if it happened at a host of the same name, has the same text and outcome, and has the same
//! place in the order of that host. Places are found as between two versions of a file, so one event more does not make all
//! later ones differ. Times do not count: two executions never take equally long.
//!
//! **Two simulated runs**: the traces say what is the same, see [`Common`]. What a node has done differently once shapes all
//! that it does after, so each node differs from one event on.

use std::borrow::Cow;
use std::ops::Range;

use imara_diff::{Algorithm, Diff, InternedInput};
use lightcone_sim::compare::Common;
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::session::Session;
use lightcone_sim::trace::Trace;

use crate::content::names::name_of;
use crate::content::two::RunPair;

/// What of a log's text counts when two events are compared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Texts {
    /// All of it.
    #[default]
    Whole,
    /// All but words with digits: durations, ports, ids.
    WithoutNumbers,
}

/// Events of one node, one after the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stretch {
    /// Whose.
    pub node: NodeId,
    /// The first of them, counted from 1.
    pub first: u32,
    /// The last of them.
    pub last: u32,
}

impl Stretch {
    /// How many events these are.
    pub fn count(self) -> usize {
        (self.last - self.first) as usize + 1
    }

    /// The event with which it begins.
    pub fn begin(self) -> EventId {
        EventId { node: self.node, index: self.first }
    }
}

/// One place at which a node did something else in the one run than in the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    /// What only the first run has there, and only the second: at least one of them has something.
    pub only: [Option<Stretch>; 2],
    /// How far each run has come there.
    pub at: [Key; 2],
}

/// What only one of two runs has.
#[derive(Clone, Debug, PartialEq)]
pub struct Differences {
    lines: Vec<Line>,
    list: Vec<Difference>,
    /// By run and by event in order: how far the other run has come there. `None`: both runs have one time.
    moments: Option<[Vec<Key>; 2]>,
}

/// A node that both runs have, or only one.
#[derive(Clone, Debug, PartialEq)]
struct Line {
    nodes: [Option<NodeId>; 2],
    /// What only one run has, as places of events from 0. Between two of these, the runs have the same events.
    own: Vec<[Range<u32>; 2]>,
}

impl Differences {
    /// Compares two runs.
    pub fn of(two: RunPair<'_>, texts: Texts) -> Differences {
        let runs = [two.first, two.second];
        if !runs.iter().all(|run| is_recorded(run.scenario())) {
            return Differences::of_simulated(runs);
        }
        let lines: Vec<Line> = pairs(runs).into_iter().map(|nodes| line(runs, nodes, texts)).collect();
        let mut found = Differences { lines, list: Vec::new(), moments: None };
        let traces = runs.map(|run| run.trace());
        found.moments = Some([found.moments(traces, 0), found.moments(traces, 1)]);
        found.collect(traces);
        found
    }

    /// Compares two logs by their whole texts, or without numbers if that shows much more that both have. Says which it was.
    pub fn of_logs(two: RunPair<'_>) -> (Differences, Texts) {
        let whole = Differences::of(two, Texts::Whole);
        let all = two.first.trace().order().len() + two.second.trace().order().len();
        let own = |found: &Differences| found.counts().iter().sum::<usize>();
        if own(&whole) * 2 <= all || !is_recorded(two.first.scenario()) {
            return (whole, Texts::Whole);
        }
        let loose = Differences::of(two, Texts::WithoutNumbers);
        if own(&loose) * 2 <= own(&whole) { (loose, Texts::WithoutNumbers) } else { (whole, Texts::Whole) }
    }

    fn of_simulated(runs: [&dyn Session; 2]) -> Differences {
        let common = Common::of(runs[0], runs[1]);
        let traces = runs.map(|run| run.trace());
        // Neither run is known to differ where the other has not been computed yet.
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

    /// How far the other run has come at each event of one: at least as far as any event that both have had by then.
    fn moments(&self, traces: [&Trace; 2], run: usize) -> Vec<Key> {
        let mut latest = Key::START;
        let twin = |&id: &EventId| traces[1 - run].event(self.twin(run, id)?).map(|event| event.key);
        let moments = traces[run].order().iter().map(|id| {
            latest = twin(id).unwrap_or(latest).max(latest);
            latest
        });
        moments.collect()
    }

    /// Lists the differences in the order in which the first run comes to them.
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

    /// All differences, in the order in which the first run comes to them.
    pub fn list(&self) -> &[Difference] {
        &self.list
    }

    /// How many events only the first run has, and only the second.
    pub fn counts(&self) -> [usize; 2] {
        [0, 1].map(|run| self.only(run).map(Stretch::count).sum())
    }

    /// What only this run has (0: the first, 1: the second).
    pub fn only(&self, run: usize) -> impl Iterator<Item = Stretch> + '_ {
        self.list.iter().filter_map(move |difference| difference.only[run])
    }

    /// The node of the other run that is the same as this one.
    pub fn partner(&self, run: usize, node: NodeId) -> Option<NodeId> {
        self.lines.iter().find(|line| line.nodes[run] == Some(node))?.nodes[1 - run]
    }

    /// The event of the other run that is the same as this one; `None`: only this run has it.
    pub fn twin(&self, run: usize, id: EventId) -> Option<EventId> {
        let line = self.lines.iter().find(|line| line.nodes[run] == Some(id.node))?;
        let node = line.nodes[1 - run]?;
        let place = id.index.checked_sub(1)?;
        let next = line.own.partition_point(|own| own[run].start <= place);
        let Some(before) = next.checked_sub(1).map(|before| &line.own[before]) else {
            return Some(EventId { node, index: id.index });
        };
        let after = place.checked_sub(before[run].end)?;
        Some(EventId { node, index: before[1 - run].end + after + 1 })
    }

    /// How far the other run has come when this one has come so far.
    pub fn across(&self, traces: [&Trace; 2], run: usize, now: Key) -> Key {
        let Some(moments) = &self.moments else { return now };
        match traces[run].count_until(now) {
            0 => Key::START,
            count if count == moments[run].len() => Key::end_of(traces[1 - run].reached()),
            count => moments[run][count - 1],
        }
    }

    /// A difference in words: at which node, and what each run has there.
    pub fn sentence(&self, two: RunPair<'_>, difference: &Difference) -> String {
        let runs = [two.first, two.second];
        let what = |run: usize, only: Stretch| {
            let more = match only.count() {
                // A simulated node differs in all that follows.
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

/// The nodes of two logs that are the same: of one name, and of several of one name those at one place among them.
fn pairs(runs: [&dyn Session; 2]) -> Vec<[Option<NodeId>; 2]> {
    let names = runs.map(|run| {
        let nodes = run.trace().nodes().iter();
        nodes.map(|node| (node, name_of(run.scenario(), node))).collect::<Vec<_>>()
    });
    let [one, mut others] = names;
    let mut pairs: Vec<[Option<NodeId>; 2]> = one
        .into_iter()
        .map(|(node, name)| {
            let place = others.iter().position(|(_, other)| *other == name);
            [Some(node), place.map(|place| others.remove(place).0)]
        })
        .collect();
    pairs.extend(others.into_iter().map(|(node, _)| [None, Some(node)]));
    pairs
}

/// What only one of two logs has of a host.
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

/// What happened at an event.
fn text_of(session: &dyn Session, id: EventId) -> Cow<'_, str> {
    match session.words(id) {
        Some(words) => Cow::Borrowed(words.trim()),
        None => {
            let title = session.explain(id).map(|explanation| explanation.title).unwrap_or_default();
            // Whose event it is stands before the sentence.
            let own = title.strip_prefix(&format!("{}: ", id.node)).map(str::to_owned);
            Cow::Owned(own.unwrap_or(title))
        }
    }
}

/// How a span ended, such as ` (failed, 503)`; empty if the log does not say. Status codes count even without numbers.
fn outcome(session: &dyn Session, id: EventId, texts: Texts) -> String {
    let Some(span) = session.span(id) else { return String::new() };
    let statuses = span.attributes.lines().filter_map(|line| match line.split_once('=')? {
        ("status", message) if texts == Texts::WithoutNumbers => Some(without_numbers(message)),
        (key, value) => (key == "status" || key.ends_with("status_code")).then(|| value.to_owned()),
    });
    let parts: Vec<String> = span.failed.then(|| "failed".to_owned()).into_iter().chain(statuses).collect();
    if parts.is_empty() { String::new() } else { format!(" ({})", parts.join(", ")) }
}

/// A text in which words that hold a digit are all the same.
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

/// As much of a text as a sentence has room for.
fn excerpt(text: &str) -> String {
    const MOST: usize = 80;
    let mut short: String = text.chars().take(MOST).map(|c| if c.is_control() { ' ' } else { c }).collect();
    if text.chars().nth(MOST).is_some() {
        short.push('…');
    }
    short
}
