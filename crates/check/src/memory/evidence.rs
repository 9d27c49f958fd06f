//! Explains a violation: the operations, each edge of the cycle, and the impossible observation.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::history::{History, OpStatus, Operation};
use crate::judge::Budget;
use crate::value::Notation;
use crate::verdict::{Edge, Evidence, Relation};

use super::graph::{OrderEdge, Reason};
use super::meter::Meter;
use super::registers::{Registers, writes};
use super::rules::{Clash, Guarantees, ResolvedHistory, Rule};
use super::sources::contradiction;

/// The budget for shrinking a contradiction; most are small already.
const BUDGET: Budget = Budget { steps: 2_000_000, bytes: 1 << 26 };

pub(super) fn of(
    history: &History,
    registers: &Registers,
    rule: Rule,
    operations: BTreeSet<u32>,
) -> Evidence {
    let registers = shrink_contradiction(registers, rule, operations);
    let place = |operation: u32| registers.accesses[operation as usize].index;
    let operations = registers.accesses.iter().map(|access| access.index).collect();
    let words = OpFormatter { history, notation: Notation::of(history) };
    let options = registers.sources();
    if let Some((read, _)) = registers.reads().find(|&(read, _)| options[read as usize].is_empty()) {
        let text = words.thin_air(place(read));
        return Evidence { anomaly: Some("ThinAirRead"), text, operations, cycle: Vec::new() };
    }
    let sources: Vec<Option<u32>> =
        options.iter().map(|options| options.first().copied().flatten()).collect();
    let mut meter = Meter::new(BUDGET);
    let clash = ResolvedHistory::new(&registers, &sources, &mut meter)
        .and_then(|known| known.clash(rule, &mut meter));
    let clash = clash.ok().flatten().filter(|_| options.iter().all(|options| options.len() < 2));
    let Some(Clash { pattern, cycle, .. }) = clash else {
        let text = "A value was written more than once, and whichever of these writes each read saw, it does not fit.";
        return Evidence { anomaly: None, text: text.to_owned(), operations, cycle: Vec::new() };
    };
    let to_place = |step: OrderEdge| {
        let why = match step.why {
            Reason::WroteAfter { read } => Reason::WroteAfter { read: place(read) },
            Reason::Seen { read, known } => Reason::Seen { read: place(read), known },
            why => why,
        };
        OrderEdge { from: place(step.from), to: place(step.to), why }
    };
    let cycle: Vec<OrderEdge> = normalize_cycle(cycle).into_iter().map(to_place).collect();
    let text = words.sum(rule, pattern, &cycle, &operations);
    Evidence {
        anomaly: pattern,
        text,
        operations,
        cycle: cycle.iter().map(|step| words.edge(step)).collect(),
    }
}

/// Removes operations that the contradiction does not need, in chunks of halving size: first reads, then writes that
/// are no longer read.
fn shrink_contradiction(registers: &Registers, rule: Rule, mut operations: BTreeSet<u32>) -> Registers {
    let mut meter = Meter::new(BUDGET);
    for is_write in [false, true] {
        let is_it = |&operation: &u32| registers.accesses[operation as usize].is_write == is_write;
        let mut size = operations.len().next_power_of_two();
        while size > 0 {
            let all: Vec<u32> = operations.iter().copied().filter(is_it).collect();
            for some in all.chunks(size) {
                let left: BTreeSet<u32> =
                    operations.iter().copied().filter(|left| !some.contains(left)).collect();
                let history = registers.only(&left);
                let is_needed = is_write && some.iter().any(|&write| registers.is_read(write, &history));
                if !is_needed && matches!(contradiction(&history, rule, &mut meter), Ok(Some(_))) {
                    operations = left;
                }
            }
            size /= 2;
        }
    }
    registers.only(&operations)
}

/// Rotates a cycle so that it ends with the edge that a wrong read result implies, and merges consecutive edges of
/// session order.
fn normalize_cycle(mut cycle: Vec<OrderEdge>) -> Vec<OrderEdge> {
    let ends = |why: Reason| match why {
        Reason::Session => 0,
        Reason::Read | Reason::WroteAfter { .. } => 1,
        Reason::Seen { .. } => 2,
        Reason::Unwritten => 3,
    };
    if let Some(last) = (0..cycle.len()).max_by_key(|&at| ends(cycle[at].why)) {
        cycle.rotate_left(last + 1);
    }
    let mut steps: Vec<OrderEdge> = Vec::new();
    for step in cycle {
        match steps.last_mut() {
            Some(last) if last.why == Reason::Session && step.why == Reason::Session => last.to = step.to,
            _ => steps.push(step),
        }
    }
    steps.retain(|step| step.from != step.to);
    steps
}

/// Describes operations in prose. Operations are given as indices into the history.
struct OpFormatter<'a> {
    history: &'a History,
    notation: Notation,
}

impl OpFormatter<'_> {
    fn operation(&self, index: u32) -> &Operation {
        &self.history.operations[index as usize]
    }

    fn who(&self, index: u32) -> String {
        let name = &self.history.processes[self.operation(index).process as usize];
        if name.chars().all(|c| c.is_ascii_digit()) { format!("client {name}") } else { name.to_string() }
    }

    fn key(&self, index: u32) -> &str {
        self.operation(index).key.as_deref().unwrap_or("the register")
    }

    fn value(&self, index: u32) -> String {
        let operation = self.operation(index);
        match if writes(operation) == Some(true) { &operation.asked } else { &operation.told } {
            Value::Null => "nothing".to_owned(),
            value => excerpt(&self.notation.show(value)),
        }
    }

    /// Returns a phrase such as `wrote 1 to x` or `read 1 from x`.
    fn access_text(&self, index: u32) -> String {
        let (value, key) = (self.value(index), self.key(index));
        if writes(self.operation(index)) == Some(true) {
            format!("wrote {value} to {key}")
        } else {
            format!("read {value} from {key}")
        }
    }

    fn thin_air(&self, read: u32) -> String {
        let (who, access_text, key, value) =
            (self.who(read), self.access_text(read), self.key(read), self.value(read));
        let read = self.operation(read);
        let failed = || {
            self.history.operations.iter().filter(|write| {
                writes(write) == Some(true)
                    && write.outcome == OpStatus::Fail
                    && write.key == read.key
                    && write.asked == read.told
            })
        };
        if failed().any(|write| !read.is_before(write)) {
            format!("{who} {access_text}, but the write of {value} to {key} had failed.")
        } else if failed().next().is_some() {
            format!("{who} {access_text}, but nobody had written {value} to {key} by then.")
        } else {
            format!("{who} {access_text}, but nobody ever wrote {value} to {key}.")
        }
    }

    fn edge(&self, &OrderEdge { from, to, why }: &OrderEdge) -> Edge {
        let (first, second) = (self.who(from), self.who(to));
        let (key, older, newer) = (self.key(to), self.value(from), self.value(to));
        let (relation, text) = match why {
            Reason::Session => (
                Relation::Session,
                format!("{first} {}, and after that it {}", self.access_text(from), self.access_text(to)),
            ),
            Reason::Read if first == second => (
                Relation::WriteRead,
                format!("{second} read the {newer} that it had written to {key} itself"),
            ),
            Reason::Read => {
                (Relation::WriteRead, format!("{second} read the {newer} that {first} had written to {key}"))
            }
            Reason::WroteAfter { read } => {
                let text = format!("{second} {} before it {}", self.access_text(read), self.access_text(to));
                (Relation::Causal, text)
            }
            Reason::Seen { read, .. } => {
                let reader = self.who(read);
                let writer = if first == reader { "it" } else { &first };
                let text = format!(
                    "{reader} knew that {writer} had written {older} to {key} when it read {newer} there, so {newer} is the newer value"
                );
                (Relation::WriteWrite, text)
            }
            Reason::Unwritten => {
                let text =
                    format!("{first} read {older} from {key}, so {second} had not written {newer} to it yet");
                (Relation::ReadWrite, text)
            }
        };
        let key = if why == Reason::Session { None } else { self.operation(to).key.clone() };
        Edge { from, to, relation, key, text }
    }

    fn sum(&self, rule: Rule, pattern: Option<&str>, cycle: &[OrderEdge], operations: &[u32]) -> String {
        let reader = cycle.iter().find_map(|step| match step.why {
            Reason::Seen { read, .. } => Some(read),
            Reason::Unwritten => Some(step.from),
            _ => None,
        });
        let who = reader.map_or("a client".to_owned(), |read| self.who(read));
        let mut text = match (pattern, cycle) {
            (Some("CyclicCO"), _) => {
                return "Each of these operations follows from the one before, in a cycle: something was read before it was written.".to_owned();
            }
            (Some("CyclicCF"), _) => {
                return "Clients saw writes in orders that contradict each other, so there is no one order of writes on which all of them could agree in the end.".to_owned();
            }
            (_, [.., OrderEdge { from, to, why: Reason::Unwritten }]) => {
                let (key, value) = (self.key(*to), self.value(*to));
                let (writer, found) = (self.who(*to), self.value(*from));
                if writer == who {
                    format!("{who} read {found} from {key} after it had written {value} to it.")
                } else if cycle.len() > 3 {
                    format!(
                        "{who} saw the answer before the question: it knew what came after {writer} had written {value} to {key}, and still read {found} from {key}."
                    )
                } else {
                    format!(
                        "{who} knew that {writer} had written {value} to {key}, and still read {found} from {key}."
                    )
                }
            }
            (Some("WriteCORead"), [.., OrderEdge { from, to, .. }]) => {
                let (key, old, new) = (self.key(*to), self.value(*to), self.value(*from));
                format!("{who} read {old} from {key} although it knew that {new} had been written after it.")
            }
            (_, _) if reader.is_none() => {
                return "A client read something and then wrote, but the order of writes that follows from this has a cycle.".to_owned();
            }
            _ => format!("No order of the writes explains what {who} read."),
        };
        let same = |&&index: &&u32| {
            reader.is_some_and(|read| self.operation(read).process == self.operation(index).process)
        };
        let own: Vec<String> = operations.iter().filter(same).map(|&index| self.access_text(index)).collect();
        text.push_str(&format!(" It {}.", own.join(", then ")));
        if let Rule::Sessions(guarantees) = rule {
            text.push_str(violated_guarantee_sentence(guarantees));
        }
        text
    }
}

/// Returns a sentence that states the violated guarantee, for monotonic reads and read-your-writes. Empty otherwise.
fn violated_guarantee_sentence(guarantees: Guarantees) -> &'static str {
    match guarantees {
        Guarantees { monotonic_reads: true, monotonic_writes: false, writes_follow_reads: false, .. } => {
            " What a client has read once, its later reads must not forget."
        }
        Guarantees { read_your_writes: true, monotonic_writes: false, .. } => {
            " A client must see its own writes, or newer ones."
        }
        _ => "",
    }
}

fn excerpt(text: &str) -> String {
    let mut shown: String = text.chars().filter(|c| !c.is_control()).take(40).collect();
    if shown.len() < text.len() {
        shown.push('…');
    }
    shown
}
