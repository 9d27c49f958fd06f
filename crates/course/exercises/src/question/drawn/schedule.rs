//! Schedules in the textbooks' notation, such as `r1(x) w2(x=5) c2 r1(x=0) a1`: their sketch, and the checkers' verdicts.
//!
//! The checkers see each item as a list to which writes append. That tells them the order of the writes, so their
//! "serializable" is conflict-serializable. A read without a value sees the latest write before it.

use itertools::Itertools;
use lightcone_check::{
    Data, Edge, History, Model, OpStatus, Operation, Question, Relation, Report, Verdict, judge,
};
use lightcone_diagram::Target;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use serde_json::{Value, json};

use super::readings::Finding;
use super::template::yes_or_no;
use crate::marks::Marks;
use crate::question::part::NONE;

/// The checkers' names of anomalies with those of Berenson et al., the most specific first.
const ANOMALIES: [(&str, &str); 4] = [
    ("G1a", "dirty read"),
    ("lost-update", "lost update"),
    ("G-single", "read skew"),
    ("G2-item", "write skew"),
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    Read,
    Write,
    Commit,
    Abort,
}

struct Step<'a> {
    action: Action,
    /// The transaction's number, from 1.
    transaction: u16,
    item: &'a str,
    value: Option<&'a str>,
}

struct Schedule<'a>(Vec<Step<'a>>);

pub(super) fn sketch(text: &str) -> Result<String, String> {
    let schedule = Schedule::read(text).ok_or_else(|| format!("`{text}` is no schedule"))?;
    let line = |(time, step): (usize, &Step<'_>)| {
        let value = step.value.map(|value| format!("={value}")).unwrap_or_default();
        let label = match step.action {
            Action::Read => format!("read {}{value}", step.item),
            Action::Write => format!("write {}{value}", step.item),
            Action::Commit => "commit".to_owned(),
            Action::Abort => "abort".to_owned(),
        };
        format!("T{}@{time}: {label}", step.transaction)
    };
    let nodes = schedule.transactions().map(|number| format!("T{number}")).join(", ");
    Ok(format!("sketch 1\nnodes {nodes}\n{}\n", (1..).zip(&schedule.0).map(line).join("\n")))
}

/// Takes `serializable: r1(x) …`. In place of an isolation level's name, `T2 T1` asks for that serial order.
pub(super) fn allows(text: &str) -> Option<(String, Finding)> {
    let (level, schedule) = text.split_once(": ")?;
    let schedule = Schedule::read(schedule)?;
    let order: Option<Vec<u16>> = level.split([' ', ',']).filter(|it| !it.is_empty()).map(number).collect();
    let model = if order.is_some() { Model::StrictSerializable } else { level.parse().ok()? };

    let (_, verdict) = schedule.judge(model, order.as_deref())?.verdicts.pop()?;
    let holds = verdict.holds()?;
    let lead = match (model, holds) {
        (Model::StrictSerializable, true) => format!("The order {level} keeps every conflict."),
        (Model::StrictSerializable, false) => format!("The order {level} reverses a conflict."),
        (Model::Serializable, true) => {
            "Each arrow points to a transaction that must come later, and they form no cycle.".to_owned()
        }
        (Model::Serializable, false) => "No serial order meets all of these demands.".to_owned(),
        (_, true) => format!("It is allowed under {}.", level.replace('-', " ")),
        (_, false) => format!("It is not allowed under {}.", level.replace('-', " ")),
    };

    let mut conflicts = schedule.conflicts_behind(&verdict);
    if let Some(order) = order.filter(|_| !holds) {
        let rank = |step: usize| order.iter().position(|&number| number == schedule.0[step].transaction);
        conflicts.retain(|&(first, second)| rank(first) > rank(second));
    }
    Some((yes_or_no(holds), schedule.finding(lead, holds, conflicts)))
}

/// The schedule's anomaly, or `none`.
pub(super) fn anomaly(text: &str) -> Option<(String, Finding)> {
    let schedule = Schedule::read(text)?;
    let Report { mut verdicts, anomalies } = schedule.judge(Model::Serializable, None)?;
    let (_, verdict) = verdicts.pop()?;
    let conflicts = schedule.conflicts_behind(&verdict);
    if verdict.holds()? {
        let lead = "The schedule is serializable.".to_owned();
        return Some((NONE.to_owned(), schedule.finding(lead, true, conflicts)));
    }

    let (_, name) = ANOMALIES.iter().find(|(known, _)| anomalies.contains(known))?;
    Some(((*name).to_owned(), schedule.finding(format!("This is a {name}."), false, conflicts)))
}

fn number(name: &str) -> Option<u16> {
    name.strip_prefix('T')?.parse().ok()
}

impl<'a> Step<'a> {
    fn read(word: &'a str) -> Option<Step<'a>> {
        let (head, argument) = word.trim_end_matches(')').split_once('(').unwrap_or((word, ""));
        let (letter, transaction) = head.split_at_checked(1)?;
        let (item, value) =
            argument.split_once('=').map_or((argument, None), |(item, value)| (item, Some(value)));
        let action = match letter {
            "r" => Action::Read,
            "w" => Action::Write,
            "c" => Action::Commit,
            "a" => Action::Abort,
            _ => return None,
        };
        Some(Step { action, transaction: transaction.parse().ok().filter(|&it| it > 0)?, item, value })
    }
}

impl Schedule<'_> {
    fn read(text: &str) -> Option<Schedule<'_>> {
        text.split_whitespace().map(Step::read).collect::<Option<_>>().map(Schedule)
    }

    fn transactions(&self) -> std::ops::RangeInclusive<u16> {
        1..=self.0.iter().map(|step| step.transaction).max().unwrap_or(0)
    }

    fn aborts(&self, transaction: u16) -> bool {
        self.0.iter().any(|step| step.transaction == transaction && step.action == Action::Abort)
    }

    /// The indices of an item's writes.
    fn writes(&self, item: &str) -> impl DoubleEndedIterator<Item = usize> {
        self.0.iter().positions(move |step| step.action == Action::Write && step.item == item)
    }

    /// The write that the read at `index` sees. `None` is the initial value.
    fn source(&self, index: usize) -> Option<usize> {
        let Step { item, value, .. } = self.0[index];
        self.writes(item).rfind(|&write| write < index && (value.is_none() || self.0[write].value == value))
    }

    /// An item's list, up to the write `last`. Earlier writes that are aborted leave no trace.
    fn list(&self, item: &str, last: Option<usize>) -> Vec<usize> {
        let counts = |&write: &usize| Some(write) == last || !self.aborts(self.0[write].transaction);
        self.writes(item).filter(|&write| Some(write) <= last).filter(counts).collect()
    }

    fn accesses(&self, transaction: u16) -> Value {
        let own = self.0.iter().enumerate().filter(|(_, step)| step.transaction == transaction);
        let access = |(index, step): (usize, &Step<'_>)| match step.action {
            Action::Read => Some(json!(["r", step.item, self.list(step.item, self.source(index))])),
            Action::Write => Some(json!(["append", step.item, index])),
            Action::Commit | Action::Abort => None,
        };
        own.filter_map(access).collect()
    }

    /// Judges the transactions as concurrent ones, or else as running one after another in `order`. A last one, with
    /// the number 0, reads every list.
    fn judge(&self, model: Model, order: Option<&[u16]>) -> Option<Report> {
        let items = self.0.iter().map(|step| step.item).filter(|item| !item.is_empty()).unique();
        let last_read = |item| {
            let last = self.writes(item).rfind(|&write| !self.aborts(self.0[write].transaction));
            json!(["r", item, self.list(item, last)])
        };
        let last_reads: Value = items.map(last_read).collect();

        let numbers = order.map_or_else(|| self.transactions().collect(), <[u16]>::to_vec);
        let count = numbers.len() as u32;
        let operation = |(position, number): (u32, u16)| {
            let is_serial = order.is_some() || number == 0;
            let (began, ended) =
                if is_serial { (2 * position, 2 * position + 1) } else { (position, count + position) };
            let accesses = if number == 0 { last_reads.clone() } else { self.accesses(number) };
            Operation {
                index: number.into(),
                process: position,
                f: "txn".into(),
                key: None,
                asked: accesses.clone(),
                told: accesses,
                outcome: if self.aborts(number) { OpStatus::Fail } else { OpStatus::Ok },
                began,
                ended: Some(ended),
            }
        };
        let history = History {
            operations: (0..).zip(numbers.iter().copied().chain([0])).map(operation).collect(),
            processes: (0..=count).map(|position| position.to_string().into()).collect(),
            times: vec![None; 2 * count as usize + 2],
        };

        let mut report =
            judge(&history, &Question { models: vec![model], ..Question::all(Data::ListAppend) }).ok()?;
        // Name the transactions of the evidence by their numbers, and not by their places in the history.
        if let Some((_, Verdict::Violated(evidence))) = report.verdicts.first_mut() {
            for end in evidence.cycle.iter_mut().flat_map(|edge| [&mut edge.from, &mut edge.to]) {
                *end = history.operations[*end as usize].index as u32;
            }
        }
        Some(report)
    }

    /// The conflicts that make a violation, or else all conflicts.
    fn conflicts_behind(&self, verdict: &Verdict) -> Vec<(usize, usize)> {
        match verdict {
            Verdict::Violated(evidence) if evidence.cycle.is_empty() => self.suspects(),
            Verdict::Violated(evidence) => {
                evidence.cycle.iter().filter_map(|edge| self.steps_of(edge)).collect()
            }
            _ => self.conflicts(),
        }
    }

    /// Draws the conflicts, and names those of a violation.
    fn finding(&self, lead: String, holds: bool, conflicts: Vec<(usize, usize)>) -> Finding {
        let mut sentences = vec![lead];
        let mut marks = Marks::default();
        for (first, second) in conflicts {
            marks.arrows.push((self.event(first), self.event(second), String::new()));
            if !holds {
                sentences.push(self.conflict_in_words(first, second));
                marks.rings.extend([self.event(first), self.event(second)]);
            }
        }
        Finding { sentence: Some(sentences.join(" ")), marks }
    }

    /// The pairs of steps that order two transactions, apart from those that follow from others.
    fn conflicts(&self) -> Vec<(usize, usize)> {
        let mut pairs = Vec::new();
        for (index, step) in self.0.iter().enumerate() {
            let version = if step.action == Action::Read { self.source(index) } else { Some(index) };
            pairs.extend(version.map(|write| (write, index)));
            pairs.extend(
                self.writes(step.item).find(|&write| Some(write) > version).map(|next| (index, next)),
            );
        }
        pairs.retain(|&(first, second)| self.0[first].transaction != self.0[second].transaction);
        pairs
    }

    /// The conflicts behind a violation that the checkers find without a cycle: the reads of aborted writes, or else all.
    fn suspects(&self) -> Vec<(usize, usize)> {
        let (dirty, others): (Vec<_>, _) =
            self.conflicts().into_iter().partition(|&(first, _)| self.aborts(self.0[first].transaction));
        if dirty.is_empty() { others } else { dirty }
    }

    /// The two steps that cause an edge between transactions.
    fn steps_of(&self, edge: &Edge) -> Option<(usize, usize)> {
        let (first, second) = match edge.relation {
            Relation::WriteWrite => (Action::Write, Action::Write),
            Relation::WriteRead => (Action::Write, Action::Read),
            Relation::ReadWrite => (Action::Read, Action::Write),
            _ => return None,
        };
        let is = |step: &Step<'_>, transaction: u32, action| {
            u32::from(step.transaction) == transaction
                && step.action == action
                && Some(step.item) == edge.key.as_deref()
        };
        let from = self.0.iter().position(|step| is(step, edge.from, first))?;
        Some((from, self.0.iter().rposition(|step| is(step, edge.to, second))?))
    }

    fn conflict_in_words(&self, first: usize, second: usize) -> String {
        let (first, second) = (&self.0[first], &self.0[second]);
        let [early, late] = [first, second].map(|step| format!("T{}", step.transaction));
        let item = first.item;
        match (first.action, second.action) {
            (Action::Write, _) if self.aborts(first.transaction) => {
                format!("{late} reads the {item} that {early} wrote, and {early} aborts.")
            }
            (Action::Read, _) => {
                format!("{early} must precede {late}, since it reads {item} without {late}'s write.")
            }
            (_, Action::Read) => format!("{early} must precede {late}, which reads {early}'s {item}."),
            _ => format!("{early} must precede {late}, which overwrites {early}'s {item}."),
        }
    }

    /// The step's event in the [sketch].
    fn event(&self, position: usize) -> Target {
        let transaction = self.0[position].transaction;
        let index = self.0[..=position].iter().filter(|step| step.transaction == transaction).count() as u32;
        Target::Event(EventId { node: NodeId::server(transaction - 1), index })
    }
}
