//! Writes the record of a run, one operation or message at a time.

use lightcone_check::OpStatus;
use lightcone_maelstrom::record::{
    Entry, Error, Fate, Message, MessageId, Nanos, Party, PartyId, Record, Role, Test, Workload,
};
use serde_json::{Value, json};

pub const MS: Nanos = 1_000_000;

/// Each node has one worker and one client. An operation takes 1 ms, and the next begins 9 ms later.
pub struct Script {
    pub record: Record,
    pub is_final: bool,
}

impl Script {
    pub fn new(workload: Workload, count: u32) -> Script {
        let nodes: Vec<String> = (0..count).map(|node| format!("n{node}")).collect();
        let servers = nodes.iter().map(|name| Party { name: name.clone(), role: Role::Node });
        let clients = (0..count).map(|node| Party { name: format!("c{node}"), role: Role::Client { node } });
        let parties = servers.chain(clients).collect();
        let test = Test { workload, nodes, concurrency: count as usize, ..Test::default() };
        Script { record: Record { test, parties, began: Some(0), ..Record::default() }, is_final: false }
    }

    pub fn wait(&mut self, ms: u64) -> &mut Script {
        self.record.ended += ms * MS;
        self
    }

    /// Sends a message now. `fate` gets the time at which it would arrive.
    pub fn send(
        &mut self,
        (src, dest): (PartyId, PartyId),
        body: &Value,
        fate: fn(Nanos) -> Fate,
    ) -> MessageId {
        let (sent, nodes) = (self.record.ended, self.record.test.nodes.len() as u32);
        let (journal, fate) = (&mut self.record.journal, fate(sent + MS / 4));
        let counts = if src.max(dest) < nodes { &mut journal.servers } else { &mut journal.clients };
        counts.sent += 1;
        counts.received += u64::from(matches!(fate, Fate::Delivered(_)));
        journal.messages.push(Message {
            src,
            dest,
            sent,
            fate,
            copy_delivered: None,
            body: body.to_string().into(),
        });
        journal.messages.len() as MessageId - 1
    }

    fn entry(&mut self, node: PartyId, f: &'static str, value: Value, outcome: Option<OpStatus>) {
        let client = self.record.test.nodes.len() as u32 + node;
        let message = match outcome {
            None => Some(((client, node), json!({"type": f, "msg_id": 1, "value": value}))),
            Some(OpStatus::Unknown) => None,
            Some(_) => {
                Some(((node, client), json!({"type": format!("{f}_ok"), "in_reply_to": 1, "value": value})))
            }
        };
        let message = message.map(|(ends, body)| self.send(ends, &body, Fate::Delivered));
        let error = match outcome {
            Some(OpStatus::Unknown) => Some(Error::Timeout),
            Some(OpStatus::Fail) => Some(Error::Rpc { code: 14, name: "abort", text: Some("no".to_owned()) }),
            _ => None,
        };
        let (time, process, is_final) = (self.record.ended, Some(node.into()), self.is_final);
        self.record.history.push(Entry {
            time,
            process,
            outcome,
            f,
            value,
            error,
            is_final,
            client: Some(client),
            message,
        });
    }

    pub fn invoke(&mut self, node: PartyId, f: &'static str, asked: Value) -> &mut Script {
        self.entry(node, f, asked, None);
        self.wait(1)
    }

    pub fn complete(
        &mut self,
        node: PartyId,
        f: &'static str,
        outcome: OpStatus,
        told: Value,
    ) -> &mut Script {
        self.entry(node, f, told, Some(outcome));
        self.wait(9)
    }

    pub fn ok(&mut self, node: PartyId, f: &'static str, asked: Value, told: Value) -> &mut Script {
        self.invoke(node, f, asked).complete(node, f, OpStatus::Ok, told)
    }

    /// An operation whose completion repeats its argument.
    pub fn call(&mut self, node: PartyId, f: &'static str, asked: Value, outcome: OpStatus) -> &mut Script {
        self.invoke(node, f, asked.clone()).complete(node, f, outcome, asked)
    }

    pub fn read(&mut self, node: PartyId, told: Value) -> &mut Script {
        self.ok(node, "read", Value::Null, told)
    }

    /// Adds the final reads: node `i` returns `told[i]`.
    pub fn final_reads(&mut self, told: &[Value]) -> &mut Script {
        self.wait(10_000).is_final = true;
        (0..).zip(told).for_each(|(node, told)| _ = self.read(node, told.clone()));
        self
    }
}
