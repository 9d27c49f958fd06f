use lightcone_check::{Data, History, OpStatus, Operation};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::{Value, json};

/// Builds a history in which all transactions overlap. Each line has a client and its steps: `A: r x nil, w y 1`. `A!:`
/// marks a failed transaction, and `A?:` an unknown outcome.
pub fn at_once(lines: &[&str]) -> History {
    let count = lines.len() as u32;
    written(lines, |index| (index, count + index))
}

pub fn in_turn(lines: &[&str]) -> History {
    written(lines, |index| (2 * index, 2 * index + 1))
}

fn written(lines: &[&str], when: impl Fn(u32) -> (u32, u32)) -> History {
    let mut history = History { times: vec![None; 2 * lines.len()], ..History::default() };
    for (position, line) in (0..).zip(lines) {
        let (client, did) = line.split_once(": ").unwrap();
        let (outcome, client) = match client.split_at(1) {
            (client, "!") => (OpStatus::Fail, client),
            (client, "?") => (OpStatus::Unknown, client),
            (client, _) => (OpStatus::Ok, client),
        };
        let process = history.processes.iter().position(|known| known == client).unwrap_or_else(|| {
            history.processes.push(client.into());
            history.processes.len() - 1
        });
        let told: Vec<Value> = did.split(", ").map(step).collect();
        let asked =
            told.iter().map(|step| if step[0] == "r" { json!(["r", step[1], null]) } else { step.clone() });
        let asked: Value = asked.collect();
        let (began, ended) = when(position);
        history.operations.push(Operation {
            index: u64::from(began),
            process: process as u32,
            f: "txn".into(),
            key: None,
            asked,
            told: if outcome == OpStatus::Ok { told.into() } else { Value::Null },
            outcome,
            began,
            ended: (outcome != OpStatus::Unknown).then_some(ended),
        });
    }
    history
}

fn step(text: &str) -> Value {
    let mut words = text.splitn(3, ' ');
    let (f, key, value) = (words.next().unwrap(), words.next().unwrap(), words.next().unwrap());
    let value = value.replace("nil", "null").replace(' ', ",");
    json!([f, key, serde_json::from_str::<Value>(&value).unwrap()])
}

pub fn shown(history: &History) -> String {
    let mut text = String::new();
    for operation in &history.operations {
        let Operation { process, outcome, asked, told, began, ended, .. } = operation;
        let did = if told.is_null() { asked } else { told };
        text += &format!("  {began}-{ended:?} client {process}: {did} {outcome:?}\n");
    }
    text
}

#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Fault {
    /// Transactions run serially.
    None,
    /// A transaction reads an earlier state.
    Late,
    /// A transaction reads each key from a separately chosen earlier state.
    LateKeys,
    /// Reads may return any state, miss the transaction's own writes, or return values that were never written.
    Wild,
}

pub struct Source {
    data: Data,
    random: Xoshiro256PlusPlus,
}

impl Source {
    pub fn new(data: Data, seed: u64) -> Source {
        Source { data, random: Xoshiro256PlusPlus::seed_from_u64(seed) }
    }

    fn below(&mut self, end: usize) -> usize {
        self.random.random_range(0..end)
    }

    /// The next history: two to five transactions of up to three steps over up to three keys.
    pub fn history(&mut self) -> History {
        let fault = [Fault::None, Fault::Late, Fault::Late, Fault::LateKeys, Fault::LateKeys, Fault::Wild]
            [self.below(6)];
        let count = 2 + self.below(4);
        let keys = 1 + self.below(3);
        let did = self.steps(count, keys);
        let mut writes: Vec<Vec<(usize, i64)>> = vec![Vec::new(); keys];
        for (transaction, did) in did.iter().enumerate() {
            for &(key, written) in did {
                writes[key].extend(written.map(|value| (transaction, value)));
            }
        }
        for order in &mut writes {
            // Versions need not come in the order of commits.
            if order.len() > 1 && self.below(if fault == Fault::Wild { 2 } else { 8 }) == 0 {
                let by = self.below(order.len());
                order.rotate_left(by);
            }
        }
        let mut history =
            History { processes: ["0", "1", "2"].map(Into::into).to_vec(), ..History::default() };
        for (transaction, did) in did.iter().enumerate() {
            let outcome = match self.below(if fault == Fault::Wild { 8 } else { 24 }) {
                0 => OpStatus::Fail,
                1 => OpStatus::Unknown,
                _ => OpStatus::Ok,
            };
            let (asked, told) = self.operation(transaction, did, &writes, fault);
            history.operations.push(Operation {
                index: 0,
                process: self.below(3) as u32,
                f: "txn".into(),
                key: None,
                asked,
                told: if outcome == OpStatus::Ok { told } else { Value::Null },
                outcome,
                began: 0,
                ended: None,
            });
        }
        self.times(&mut history);
        history
    }

    /// Generates each transaction's steps as (key, written value), with `None` for a read. Each key gets at most four
    /// writes.
    fn steps(&mut self, count: usize, keys: usize) -> Vec<Vec<(usize, Option<i64>)>> {
        let mut next = vec![0; keys];
        let mut all = Vec::new();
        for _ in 0..count {
            let steps = if self.below(16) == 0 { 0 } else { 1 + self.below(3) };
            let mut did = Vec::new();
            for _ in 0..steps {
                let key = self.below(keys);
                let writes = self.below(5) < 2 && next[key] < 4;
                next[key] += i64::from(writes);
                did.push((key, writes.then_some(next[key])));
            }
            all.push(did);
        }
        all
    }

    /// Returns a transaction's request and response.
    fn operation(
        &mut self,
        transaction: usize,
        did: &[(usize, Option<i64>)],
        writes: &[Vec<(usize, i64)>],
        fault: Fault,
    ) -> (Value, Value) {
        let write = if self.data == Data::ListAppend { "append" } else { "w" };
        let is_wild = fault == Fault::Wild;
        let late = |source: &mut Source| transaction.saturating_sub(source.below(4));
        let all = if fault == Fault::None { transaction } else { late(self) };
        let each: Vec<usize> =
            writes.iter().map(|_| if fault < Fault::LateKeys { all } else { late(self) }).collect();
        let mut own: Vec<Vec<i64>> = vec![Vec::new(); writes.len()];
        let (mut asked, mut told) = (Vec::new(), Vec::new());
        for &(key, written) in did {
            let name = ["x", "y", "z"][key];
            if let Some(value) = written {
                own[key].push(value);
                asked.push(json!([write, name, value]));
                told.push(json!([write, name, value]));
                continue;
            }
            let until = if is_wild && self.below(3) == 0 { self.below(6) } else { each[key] };
            let earlier = writes[key].iter().filter(|(writer, _)| *writer < until && *writer != transaction);
            let mut list: Vec<i64> = earlier.map(|&(_, value)| value).collect();
            if is_wild && self.below(12) == 0 {
                list.push(1 + self.below(9) as i64);
            }
            if !is_wild || self.below(12) != 0 {
                list.extend(&own[key]);
            }
            asked.push(json!(["r", name, null]));
            let read = if self.data == Data::ListAppend { json!(list) } else { json!(list.last()) };
            told.push(json!(["r", name, read]));
        }
        (asked.into(), told.into())
    }

    /// Assigns start and end positions. Each client runs one transaction at a time, and the order sometimes differs
    /// from the store's.
    fn times(&mut self, history: &mut History) {
        let operations = &mut history.operations;
        if self.below(3) == 0 {
            (1..operations.len())
                .rev()
                .for_each(|index| operations.swap(index, self.random.random_range(0..=index)));
        }
        let mut open: Vec<usize> = Vec::new();
        let mut at = 0;
        let together = self.below(4);
        for index in 0..operations.len() {
            let process = operations[index].process;
            while open.len() > together || open.iter().any(|&other| operations[other].process == process) {
                let first = open.remove(self.random.random_range(0..open.len()));
                operations[first].ended = Some(at);
                at += 1;
            }
            (operations[index].began, operations[index].index) = (at, u64::from(at));
            at += 1;
            if operations[index].outcome != OpStatus::Unknown {
                open.push(index);
            }
        }
        for index in open {
            operations[index].ended = Some(at);
            at += 1;
        }
        history.times = vec![None; at as usize];
    }

    pub fn nonsense(&mut self) -> History {
        let count = self.below(6);
        let operation = |source: &mut Source| Operation {
            index: source.below(9) as u64,
            process: source.below(3) as u32 * 1_000_000_000,
            f: if source.below(6) == 0 { "read" } else { "txn" }.into(),
            key: (source.below(4) == 0).then(|| "x".into()),
            asked: source.value(0),
            told: source.value(0),
            outcome: [OpStatus::Ok, OpStatus::Ok, OpStatus::Fail, OpStatus::Unknown][source.below(4)],
            began: source.below(9) as u32,
            ended: Some(source.below(12) as u32 + 8).filter(|&ended| ended > 9),
        };
        History { operations: (0..count).map(|_| operation(self)).collect(), ..History::default() }
    }

    fn value(&mut self, depth: usize) -> Value {
        let write = ["append", "w", "r", "r"][self.below(4)];
        match self.below(if depth > 3 { 6 } else { 12 }) {
            0 => Value::Null,
            1 => json!(self.below(3)),
            2 => ["x", "1", "", "💥"][self.below(4)].into(),
            3 => json!(1.5),
            4 => json!(-1_i64),
            5 => json!({ "x": self.below(3) }),
            6 => json!(true),
            _ if depth == 0 => (0..self.below(4)).map(|_| self.value(1)).collect(),
            7..=10 if depth == 1 => {
                let key = ["x", "y"][self.below(2)];
                json!([write, key, self.value(2)])
            }
            _ => (0..self.below(4)).map(|_| self.value(depth + 1)).collect(),
        }
    }
}
