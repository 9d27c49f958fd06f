//! The workers. Each runs one operation at a time through its client, and all of them write the history.

use std::collections::BTreeMap;

use lightcone_check::OpStatus;
use rand::RngExt;
use rand::seq::SliceRandom;
use serde_json::Value;

use super::client::{Client, error_code};
use super::network::{Network, Packet};
use super::problems::{Mistake, Problems};
use super::workload::{self, NextAction, Operation, Script};
use super::{Random, Stream, limits, nanos};
use crate::options::Options;
use crate::record::{Entry, Error, MessageId, Nanos, PartyId, Workload};

struct Worker {
    process: u64,
    /// Opened on demand when an operation is invoked.
    client: Option<Client>,
    operation: Option<Operation>,
    final_count: usize,
    /// The earliest start of the next final operation, or `None` if all have been invoked.
    final_due: Option<Nanos>,
}

pub(super) struct Workers {
    pub history: Vec<Entry>,
    pub invoked: u64,
    pub succeeded: u64,
    history_bytes: usize,
    workload: Workload,
    script: Box<dyn Script>,
    workers: Vec<Worker>,
    /// The worker of each open client.
    owners: BTreeMap<PartyId, usize>,
    /// Maps a request type to the node at which it first timed out, or to `None` once any request of that type was
    /// answered.
    unanswered: BTreeMap<&'static str, Option<PartyId>>,
    node_count: usize,
    turn: usize,
    /// The next operation's due time, relative to the workload's start. `None` while it waits for a free worker.
    due: Option<Nanos>,
    longest_gap: Nanos,
    op_limit: u64,
    timeout: Nanos,
    operations: Random,
    gaps: Random,
    turns: Random,
    /// The random order in which workers run their final operations. The order matters, because the set checker judges
    /// only the read that begins last.
    final_order: Vec<usize>,
}

impl Workers {
    pub fn new(options: &Options) -> Workers {
        let worker =
            |process| Worker { process, client: None, operation: None, final_count: 0, final_due: Some(0) };
        let rate = options.test.rate;
        let mut final_order: Vec<usize> = (0..options.test.concurrency).collect();
        final_order.shuffle(&mut Stream::Final.of(options));
        Workers {
            history: Vec::new(),
            invoked: 0,
            succeeded: 0,
            history_bytes: 0,
            workload: options.test.workload,
            script: workload::script(options),
            workers: (0..options.test.concurrency as u64).map(worker).collect(),
            owners: BTreeMap::new(),
            unanswered: BTreeMap::new(),
            node_count: options.test.nodes.len(),
            turn: 0,
            due: Some(if rate > 0.0 { 0 } else { Nanos::MAX }),
            longest_gap: (2e9 / rate).min(1e18) as Nanos,
            op_limit: options.op_limit.unwrap_or(u64::MAX),
            timeout: nanos(options.timeout),
            operations: Stream::Operations.of(options),
            gaps: Stream::Gaps.of(options),
            turns: Stream::Turns.of(options),
            final_order,
        }
    }

    pub fn has_final_phase(&self) -> bool {
        self.script.has_final_phase()
    }

    pub fn are_idle(&self) -> bool {
        self.workers.iter().all(|worker| worker.operation.is_none())
    }

    pub fn reached_op_limit(&self) -> bool {
        self.invoked >= self.op_limit
    }

    pub fn is_history_full(&self) -> bool {
        self.history_bytes > limits::MAX_HISTORY_BYTES
    }

    /// Invokes the due operations and returns the next due time.
    pub fn generate(&mut self, network: &mut Network, now: Nanos, began: Nanos) -> Option<Nanos> {
        let (elapsed, count) = (now - began, self.workers.len());
        while !self.reached_op_limit() {
            let due = self.due.unwrap_or(elapsed);
            if due > elapsed {
                return Some(began.saturating_add(due));
            }
            if self.due.take().is_some() {
                network.delays.add(elapsed - due);
            }
            let mut turns = (0..count).map(|offset| (self.turn + offset) % count);
            let index = turns.find(|&index| self.workers[index].operation.is_none())?;
            self.turn = match self.workload {
                // Jepsen's `each-thread` and `reserve` break ties between workers at random.
                Workload::Echo | Workload::LinKv => self.turns.random_range(0..count),
                _ => index + 1,
            };
            self.due = Some(due + self.gaps.random_range(0..=self.longest_gap));
            let operation = self.script.generate(index, elapsed, &mut self.operations);
            self.invoke(network, now, index, operation);
        }
        None
    }

    /// Invokes the due final operations and returns the next due time.
    pub fn generate_final(&mut self, network: &mut Network, now: Nanos, began: Nanos) -> Option<Nanos> {
        for position in 0..self.workers.len() {
            let index = self.final_order[position];
            while let worker @ Worker { operation: None, final_due: Some(_), .. } = &mut self.workers[index]
                && worker.final_due <= Some(now)
            {
                let next = self.script.generate_final(index, worker.final_count, now - began);
                worker.final_count += 1;
                worker.final_due =
                    next.as_ref().map(|(_, pause)| now + self.gaps.random_range(0..=2 * pause));
                if let Some((operation, _)) = next {
                    self.invoke(network, now, index, Operation { is_final: true, ..operation });
                }
            }
        }
        self.workers
            .iter()
            .filter(|worker| worker.operation.is_none())
            .filter_map(|worker| worker.final_due)
            .min()
    }

    fn invoke(&mut self, network: &mut Network, now: Nanos, index: usize, operation: Operation) {
        if self.workers[index].client.is_none() {
            let client = Client::open(network, (index % self.node_count) as PartyId);
            self.owners.insert(client.party, index);
            self.workers[index].client = Some(client);
        }
        self.invoked += 1;
        let step = self.script.invoke(index, &operation);
        let position = self.history.len();
        self.write(self.entry(now, index, &operation));
        self.workers[index].operation = Some(operation);
        self.history[position].message = self.take_step(network, now, index, step, None);
    }

    /// Carries out a worker's next action: sends a request, or completes the operation. Returns the id of the request,
    /// if it sent one.
    fn take_step(
        &mut self,
        network: &mut Network,
        now: Nanos,
        index: usize,
        step: NextAction,
        reply: Option<MessageId>,
    ) -> Option<MessageId> {
        match step {
            NextAction::Send(request) => {
                return Some(self.workers[index].client.as_mut()?.send(network, now, self.timeout, request));
            }
            NextAction::Ok(value) => self.complete(network, now, index, Ok(value), reply),
            NextAction::Crash => self.complete(network, now, index, Err(None), reply),
        }
        None
    }

    pub fn receive(&mut self, network: &mut Network, problems: &mut Problems, now: Nanos, packet: &Packet) {
        let Some(&index) = self.owners.get(&packet.dest) else { return };
        let Worker { client: Some(client), operation, .. } = &mut self.workers[index] else { return };
        let node = if (packet.src as usize) < self.node_count { packet.src } else { client.node };
        self.unanswered.insert(client.kind, None);
        let (body, operation) = match (client.receive(&packet.body), operation) {
            (Ok(Some(body)), Some(operation)) => (body, operation),
            (Ok(_), _) => return,
            (Err(mistake), _) => return problems.add(now, node, mistake, [&*packet.body]),
        };
        if let Err(error) = client.check(&body) {
            if let Error::Malformed(why) = &error {
                problems.add(now, node, Mistake::Malformed(client.kind, why.clone()), [&*packet.body]);
            }
            self.complete(network, now, index, Err(Some(error)), Some(packet.id));
        } else {
            let step = self.script.resume(index, operation, body);
            self.take_step(network, now, index, step, Some(packet.id));
        }
        if self.is_history_full() {
            problems.add(now, node, Mistake::HistoryFull, []);
        }
    }

    /// Times out the operations whose deadline had passed at `polled`, the time of the last poll.
    pub fn time_out(&mut self, network: &mut Network, polled: Nanos, now: Nanos) {
        for index in 0..self.workers.len() {
            let Some(client) = &mut self.workers[index].client else { continue };
            if client.deadline.take_if(|deadline| *deadline <= polled).is_some() {
                self.unanswered.entry(client.kind).or_insert(Some(client.node));
                self.complete(network, now, index, Err(Some(Error::Timeout)), None);
            }
        }
    }

    /// Completes outstanding operations as interrupted, and reports request types that were never answered.
    pub fn finish(&mut self, network: &mut Network, problems: &mut Problems, now: Nanos) {
        for index in 0..self.workers.len() {
            self.complete(network, now, index, Err(Some(Error::Interrupted)), None);
        }
        for (kind, node) in self.unanswered.iter().filter_map(|(&kind, &node)| Some((kind, node?))) {
            problems.add(now, node, Mistake::NeverAnswered(kind), []);
        }
    }

    fn complete(
        &mut self,
        network: &mut Network,
        now: Nanos,
        index: usize,
        result: Result<Value, Option<Error>>,
        message: Option<MessageId>,
    ) {
        let Some(operation) = self.workers[index].operation.take() else { return };
        let entry = self.entry(now, index, &operation);
        let (outcome, value, error) = match result {
            Ok(value) => (OpStatus::Ok, value, None),
            Err(error) => (outcome(self.workload, operation.f, error.as_ref()), operation.value, error),
        };
        self.succeeded += u64::from(outcome == OpStatus::Ok);
        self.write(Entry { outcome: Some(outcome), value, error, message, ..entry });
        if outcome == OpStatus::Unknown {
            // The operation may still take effect, so its Jepsen process must never invoke another. Give the worker a
            // new process number.
            self.workers[index].process += self.workers.len() as u64;
            self.script.restart(index);
            if let Some(client) = self.workers[index].client.take_if(|_| !reuses_clients(self.workload)) {
                self.owners.remove(&client.party);
                network.close(now, client.party);
            }
        }
    }

    fn entry(&self, time: Nanos, index: usize, operation: &Operation) -> Entry {
        let (worker, Operation { f, value, is_final }) = (&self.workers[index], operation.clone());
        let client = worker.client.as_ref().map(|client| client.party);
        Entry {
            time,
            process: Some(worker.process),
            outcome: None,
            f,
            value,
            error: None,
            is_final,
            client,
            message: None,
        }
    }

    pub fn write_nemesis(&mut self, time: Nanos, f: &'static str, value: Value) {
        let outcome = Some(OpStatus::Unknown);
        self.write(Entry {
            time,
            process: None,
            outcome,
            f,
            value,
            error: None,
            is_final: false,
            client: None,
            message: None,
        });
    }

    fn write(&mut self, entry: Entry) {
        let error_bytes = entry.error.as_ref().map_or(0, |_| limits::MAX_QUOTE_BYTES);
        self.history_bytes += size_of::<Entry>() + error_bytes + memory(&entry.value);
        self.history.push(entry);
    }
}

/// Classifies an unsuccessful operation as Maelstrom does.
fn outcome(workload: Workload, f: &str, error: Option<&Error>) -> OpStatus {
    let has_no_effect = matches!(f, "read" | "assign");
    match (workload, error) {
        (Workload::GSet | Workload::GCounter | Workload::PnCounter, _) => OpStatus::Unknown,
        (_, Some(Error::Timeout | Error::Rpc { .. })) if has_no_effect => OpStatus::Fail,
        (_, Some(Error::Rpc { code, .. })) if error_code(*code).1 => OpStatus::Fail,
        _ => OpStatus::Unknown,
    }
}

/// Whether a worker keeps its client after an operation with an unknown outcome (`:info`).
fn reuses_clients(workload: Workload) -> bool {
    matches!(
        workload,
        Workload::UniqueIds | Workload::LinKv | Workload::TxnListAppend | Workload::TxnRwRegister
    )
}

/// Estimates a value's memory use in bytes.
fn memory(value: &Value) -> usize {
    /// A B-tree allocates room for 11 entries at once.
    const TREE_NODE: usize = 640;
    size_of::<Value>()
        + match value {
            Value::String(text) => text.len(),
            Value::Array(elements) => {
                elements.iter().map(memory).sum::<usize>()
                    + (elements.capacity() - elements.len()) * size_of::<Value>()
            }
            Value::Object(fields) => {
                TREE_NODE
                    + fields
                        .iter()
                        .map(|(key, value)| key.len() + limits::OVERHEAD_BYTES + memory(value))
                        .sum::<usize>()
            }
            _ => 0,
        }
}
