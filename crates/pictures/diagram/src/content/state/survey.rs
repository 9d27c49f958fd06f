//! Samples a run to learn which state pictures a view has and how large they get.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::{Form, Picture};
use lightcone_sim::skew::Skew;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::Trace;
use lightcone_sim::{NodeId, Ns, Session};

use crate::content::state::cells::{Cell, call, cell};
use crate::content::state::{LOG, READING, Ranking, USUAL, after, described, fields};

/// The number of states sampled for a layout. Each costs a replay from a checkpoint.
const QUICK_SURVEY_SAMPLES: usize = 240;

/// The number of states sampled to find a short-lived picture.
pub(crate) const THOROUGH: usize = 3_000;

/// The maximum number of servers to sample, and likewise of clients.
pub(crate) const NODES: usize = 12;

#[derive(Debug, Default)]
pub(crate) struct Survey {
    /// The pictures shown at the lanes' ends, in order.
    pub subjects: Vec<Subject>,
    /// The number of subjects, at the end of `subjects`, that get no column. They share one line below the columns,
    /// which shows a node's *progress*, such as its votes.
    pub progress: usize,
    /// Whether the protocol's legend chose the subjects.
    pub is_declared: bool,
    /// The names of the pictures drawn as spans on the lanes.
    pub spans: Vec<&'static str>,
    /// The sampled nodes that had none of the `subjects`.
    pub blank: Set<NodeId>,
    /// Samples of the clients' call status.
    pub calls: Vec<(NodeId, Cell)>,
    /// Whether each server has a private log, so that indices are not comparable between servers.
    pub own_logs: bool,
}

/// The samples of one named picture.
#[derive(Debug, Default)]
pub(crate) struct Subject {
    pub name: &'static str,
    /// Whether the name refers to a field of the node view rather than a picture.
    pub is_field: bool,
    pub is_count: bool,
    /// The sampled nodes that had the picture.
    pub holders: Set<NodeId>,
    /// The samples inside the time span.
    pub within: Vec<Cell>,
    /// The samples outside the time span.
    pub beyond: Vec<Cell>,
}

/// Picks about `budget` states to read, as (node, event count, whether inside the time span).
pub(crate) fn samples(trace: &Trace, (from, to): (Ns, Ns), budget: usize) -> Vec<(NodeId, u32, bool)> {
    let some = |clients: bool| trace.lanes().filter(move |(node, _)| node.is_client() == clients).take(NODES);
    let each = (budget / (some(false).count() + some(true).count()).max(1)) as u64;
    let mut all = Vec::new();
    for (node, lane) in some(false).chain(some(true)) {
        let first = lane.events.partition_point(|event| event.at() < from) as u64;
        let last = (lane.events.partition_point(|event| event.at() <= to) as u64).max(first);
        let spread =
            |low: u64, high: u64, steps: u64| (0..=steps).map(move |step| low + (high - low) * step / steps);
        let within = spread(first, last, each.min(last - first).max(1));
        let beyond = spread(0, lane.events.len() as u64, each / 4 + 1);
        // Also sample at role changes, since some pictures exist only in a role that a node holds briefly.
        let roles = lane.statuses.iter().take(each as usize / 4).map(|&(index, _)| u64::from(index));
        let counts: Set<u64> = within.chain(beyond).chain(roles).collect();
        all.extend(counts.iter().map(|&count| (node, count as u32, (first..=last).contains(&count))));
    }
    all
}

pub(crate) fn has_own_logs(session: &dyn Session) -> bool {
    session.log(NodeId::server(0), Key::START, 0, 0).is_some_and(|log| log.shared.is_none())
}

impl Survey {
    /// Samples the named pictures, or the default ones. Unknown names are ignored.
    pub fn new(session: &dyn Session, names: Option<&[String]>, span: (Ns, Ns)) -> Survey {
        let quick = Survey::of(session, names, span, QUICK_SURVEY_SAMPLES);
        let found = quick.subjects.len() + quick.spans.len();
        if names.is_some_and(|names| found < names.len()) {
            return Survey::of(session, names, span, THOROUGH);
        }
        quick
    }

    /// Samples the pictures of the protocol's legend, or else the default ones. A picture of the legend gets its
    /// column even before a node has it.
    pub fn auto(session: &dyn Session, span: (Ns, Ns)) -> Survey {
        let legend = session.simulation().legend();
        if legend.columns.is_empty() {
            return Survey::new(session, None, span);
        }
        let names: Vec<String> = legend.shown().map(str::to_owned).collect();
        let mut survey = Survey::of(session, Some(&names), span, QUICK_SURVEY_SAMPLES);
        let mut found = std::mem::take(&mut survey.subjects);
        let subject = |name| match found.iter().position(|found| found.name == name && !found.is_field) {
            Some(index) => found.swap_remove(index),
            None => Subject { name, ..Subject::default() },
        };
        let subjects = legend.shown().map(subject).collect();
        let blank = survey.blank.iter().copied().filter(|node| node.is_client()).collect();
        Survey { subjects, blank, progress: legend.progress.len(), is_declared: true, ..survey }
    }

    /// Adds a column for the clocks' readings if some clock is wrong, unless the protocol has its own `clock` picture.
    pub fn with_clock(mut self, session: &dyn Session) -> Survey {
        let trace = session.trace();
        let end = Key::end_of(trace.reached());
        if !Skew::has_begun(trace, end)
            || self.subjects.iter().any(|it| it.name == "clock" && !it.holders.is_empty())
        {
            return self;
        }
        self.subjects.retain(|it| it.name != "clock");

        let picture = Picture::new(READING, Form::Clock);
        let holders: Set<NodeId> = trace.nodes().iter().filter(|&node| self.has_reading(node)).collect();
        let within =
            holders.iter().map(|&node| cell(session, (node, end), &picture, Some(&picture))).collect();
        let index = self.columns().len();
        self.subjects.insert(index, Subject { name: READING, holders, within, ..Subject::default() });
        self
    }

    /// Whether the node's row can show its clock's reading. A client without pictures shows its call in that row
    /// instead.
    fn has_reading(&self, node: NodeId) -> bool {
        !node.is_client() || !self.blank.contains(&node)
    }

    /// The subjects that get a column each, space permitting.
    pub fn columns(&self) -> &[Subject] {
        &self.subjects[..self.subjects.len() - self.progress]
    }

    fn of(session: &dyn Session, names: Option<&[String]>, span: (Ns, Ns), budget: usize) -> Survey {
        let trace = session.trace();
        let with_log = names.is_none_or(|names| names.iter().any(|name| name == LOG));
        let samples = samples(trace, span, budget);
        let mut read: Vec<Vec<Picture>> =
            samples.iter().map(|&(node, count, _)| described(session, node, count, with_log)).collect();
        let mut ranking = Ranking::default();
        read.iter().zip(&samples).for_each(|(own, &(node, ..))| ranking.add(node, own));
        let offered = ranking.names();
        let wanted: Vec<&str> = match names {
            Some(names) => names.iter().map(String::as_str).collect(),
            None => offered.iter().copied().take(USUAL).collect(),
        };
        if wanted.iter().any(|name| !offered.contains(name)) {
            for (own, &(node, count, _)) in read.iter_mut().zip(&samples) {
                own.extend(
                    fields(session, node, count).into_iter().filter(|field| !offered.contains(&field.name)),
                );
            }
        }
        let mut survey =
            Survey { blank: samples.iter().map(|&(node, ..)| node).collect(), ..Survey::default() };
        for (_, name) in wanted.iter().enumerate().filter(|&(index, name)| !wanted[..index].contains(name)) {
            let Some(first) = read.iter().flatten().find(|picture| picture.name == *name) else { continue };
            let name = first.name;
            if matches!(first.form, Form::Span(_)) {
                survey.spans.push(name);
                continue;
            }
            let is_field = !offered.contains(&name);
            let is_count = matches!(first.form, Form::Count { .. });
            let mut subject = Subject { name, is_field, is_count, ..Subject::default() };
            for (own, &(node, count, is_within)) in read.iter().zip(&samples) {
                let Some(picture) = own.iter().find(|picture| picture.name == name) else { continue };
                let cells = if is_within { &mut subject.within } else { &mut subject.beyond };
                cells.push(cell(session, (node, after(trace, node, count)), picture, Some(picture)));
                subject.holders.insert(node);
                survey.blank.remove(&node);
            }
            subject.within.dedup();
            subject.beyond.dedup();
            survey.subjects.push(subject);
        }
        let within = samples.iter().filter(|&&(.., is_within)| is_within);
        survey.calls = within
            .filter_map(|&(node, count, _)| Some((node, call(session, node, after(trace, node, count))?)))
            .collect();
        survey.own_logs = has_own_logs(session);
        survey
    }

    /// A node's picture for each subject, after `count` of its events.
    pub fn read(&self, session: &dyn Session, node: NodeId, count: u32) -> Vec<Option<Picture>> {
        let mut all =
            described(session, node, count, self.subjects.iter().any(|subject| subject.name == LOG));
        if self.subjects.iter().any(|subject| subject.is_field) {
            let is_asked =
                |name| self.subjects.iter().any(|subject| subject.is_field && subject.name == name);
            all.extend(fields(session, node, count).into_iter().filter(|field| is_asked(field.name)));
        }
        all.extend(self.has_reading(node).then(|| Picture::new(READING, Form::Clock)));
        let find = |subject: &Subject| all.iter().find(|picture| picture.name == subject.name).cloned();
        self.subjects.iter().map(find).collect()
    }
}
