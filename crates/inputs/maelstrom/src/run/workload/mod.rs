//! The ten workloads: which operations clients invoke, and which requests each operation takes.

mod kafka;
mod lin_kv;
mod simple;
mod transactions;

use serde_json::Value;

use super::Random;
use super::client::{Body, Field, Request};
use crate::options::Options;
use crate::record::{Nanos, Workload};

/// An invocation: the `:f` and `:value` of the history.
#[derive(Clone, Debug)]
pub(super) struct Operation {
    pub f: &'static str,
    pub value: Value,
    pub is_final: bool,
}

impl Operation {
    fn new(f: &'static str, value: impl Into<Value>) -> Operation {
        Operation { f, value: value.into(), is_final: false }
    }
}

pub(super) enum NextAction {
    Send(Request),
    Ok(Value),
    /// Ends the operation with an unknown outcome, so that the worker gets a new client.
    Crash,
}

impl NextAction {
    fn send(kind: &'static str, fields: Value, reply: Option<Field>) -> NextAction {
        NextAction::Send(Request { kind, fields, reply })
    }
}

/// A workload's generator and client. Times count from the start of the workload, or of its final phase.
pub(super) trait Script {
    fn generate(&mut self, worker: usize, elapsed: Nanos, random: &mut Random) -> Operation;

    fn invoke(&mut self, worker: usize, operation: &Operation) -> NextAction;

    /// Returns the next step after a well-formed reply.
    fn resume(&mut self, worker: usize, operation: &Operation, reply: Body) -> NextAction;

    /// Whether the workload ends with healing, a wait, and final operations.
    fn has_final_phase(&self) -> bool {
        false
    }

    /// Returns a worker's next final operation and the mean pause after it, or `None` when finished. `done` counts the
    /// previous ones.
    fn generate_final(&mut self, _worker: usize, done: usize, _elapsed: Nanos) -> Option<(Operation, Nanos)> {
        (done == 0).then(|| (Operation::new("read", Value::Null), 0))
    }

    /// Called when a worker gets a new process number, after an operation with an unknown outcome.
    fn restart(&mut self, _worker: usize) {}
}

pub(super) fn script(options: &Options) -> Box<dyn Script> {
    match options.test.workload {
        Workload::Echo => Box::new(simple::Echo),
        Workload::UniqueIds => Box::new(simple::UniqueIds),
        Workload::Broadcast => Box::new(simple::Set::new("broadcast", "message", "messages")),
        Workload::GSet => Box::new(simple::Set::new("add", "element", "value")),
        Workload::GCounter => Box::new(simple::Counter { least_delta: 0 }),
        Workload::PnCounter => Box::new(simple::Counter { least_delta: -5 }),
        Workload::LinKv => Box::new(lin_kv::LinKv::new(options)),
        Workload::TxnListAppend => Box::new(transactions::Transactions::new(options, "append")),
        Workload::TxnRwRegister => Box::new(transactions::Transactions::new(options, "w")),
        Workload::Kafka => Box::new(kafka::Kafka::new(options)),
    }
}

fn take(mut reply: Body, field: &str) -> Value {
    reply.remove(field).unwrap_or_default()
}
