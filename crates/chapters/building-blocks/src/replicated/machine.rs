//! The replicated state machine: a small key-value store with client sessions (§8).

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use ecow::EcoString;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::Contents;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::sorted::Map;

use crate::replicated::{Changes, Request, Serial};
use crate::tree::TreeMap;

/// The text for an absent value. No key can be set to it.
pub const NIL: &str = "nil";

/// A client operation. Keys and values contain no spaces.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// `get x`: the value of a key.
    Get { key: EcoString },
    /// `put x 1`: sets a key.
    Put { key: EcoString, value: EcoString },
    /// `append x 1`: puts text at the end of a key's value.
    Append { key: EcoString, value: EcoString },
    /// `cas x 1 2`: sets the key to `new` if its current value is `old`. A key that was never set has the value `nil`.
    Cas { key: EcoString, old: EcoString, new: EcoString },
    /// `add-server D`, `add-learner D`, `remove-server A`, or several of them: changes who belongs to the cluster.
    Members(Changes),
    /// `leave-joint`: ends a joint configuration that was asked for with `joint`.
    LeaveJoint,
}

impl Op {
    /// The operation as an entry shows it: `x=1`, `x?`, `x+=1`, `x:1→2`.
    pub fn short(&self) -> String {
        match self {
            Op::Get { key } => format!("{key}?"),
            Op::Put { key, value } => format!("{key}={value}"),
            Op::Append { key, value } => format!("{key}+={value}"),
            Op::Cas { key, old, new } => format!("{key}:{old}→{new}"),
            Op::Members(changes) => changes.short(),
            Op::LeaveJoint => self.to_string(),
        }
    }

    pub fn is_read(&self) -> bool {
        matches!(self, Op::Get { .. })
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Get { key } => write!(f, "get {key}"),
            Op::Put { key, value } => write!(f, "put {key} {value}"),
            Op::Append { key, value } => write!(f, "append {key} {value}"),
            Op::Cas { key, old, new } => write!(f, "cas {key} {old} {new}"),
            Op::Members(changes) => changes.fmt(f),
            Op::LeaveJoint => f.write_str("leave-joint"),
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let op = match words.as_slice() {
            ["get", key] => Op::Get { key: (*key).into() },
            ["put", key, value] => Op::Put { key: (*key).into(), value: (*value).into() },
            ["append", key, value] => Op::Append { key: (*key).into(), value: (*value).into() },
            ["cas", key, old, new] => Op::Cas { key: (*key).into(), old: (*old).into(), new: (*new).into() },
            ["leave-joint"] => Op::LeaveJoint,
            words if let Some(changes) = Changes::of_words(words) => Op::Members(changes),
            _ => {
                return Err("write `get x`, `put x 1`, `append x 1` or `cas x 1 2`. \
                            Raft also takes `add-server D` and `remove-server A`"
                    .to_owned());
            }
        };
        match &op {
            Op::Put { value: new, .. } | Op::Append { value: new, .. } | Op::Cas { new, .. }
                if &**new == NIL =>
            {
                Err("`nil` stands for a key that was never set; no key can be set to it".to_owned())
            }
            _ => Ok(op),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Ok,
    Value(Option<EcoString>),
    /// A `cas` did not find the expected value.
    Failed,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Ok => f.write_str("ok"),
            Ret::Value(value) => f.write_str(value.as_deref().unwrap_or(NIL)),
            Ret::Failed => f.write_str("failed"),
        }
    }
}

impl From<&Ret> for call::Answer {
    fn from(ret: &Ret) -> Self {
        match ret {
            Ret::Ok => CallStatus::Ok.into(),
            Ret::Value(value) => Self::read(value.as_ref()),
            Ret::Failed => CallStatus::Failed.into(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ApplyResult {
    /// The request's result; for a duplicate, the cached result.
    Done(Ret),
    /// Not executed, because the session has already used this serial number. This matters only to a client that lost
    /// its disk and restarted its numbering.
    Stale { latest: Serial },
}

/// The key-value store, and a session for each client. Clones share structure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Machine {
    values: TreeMap<EcoString, EcoString>,
    sessions: Arc<Map<NodeId, Session>>,
    /// Ghost data, for monitors only: the last request that was executed twice. Sessions should prevent that.
    repeated: Option<(NodeId, Serial)>,
}

/// §8: "the state machine tracks the latest serial number processed for each client, along with the associated
/// response. If it receives a command whose serial number has already been executed, it responds immediately without
/// re-executing the request."
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Session {
    serial: Serial,
    id: OpId,
    ret: Ret,
}

impl Machine {
    /// Executes a request, unless it was executed before.
    pub fn execute(&mut self, request: &Request) -> ApplyResult {
        self.executed(request).unwrap_or_else(|| self.execute_again(request))
    }

    /// Executes a request even if it is a duplicate, as a state machine without sessions would.
    pub fn execute_again(&mut self, request: &Request) -> ApplyResult {
        let ret = self.perform(&request.op);
        self.record(request, ret)
    }

    pub fn record(&mut self, request: &Request, ret: Ret) -> ApplyResult {
        if self.executed(request).is_some() {
            self.repeated = Some((request.client, request.serial));
            return ApplyResult::Done(ret);
        }
        let session = Session { serial: request.serial, id: request.id, ret: ret.clone() };
        Arc::make_mut(&mut self.sessions).insert(request.client, session);
        ApplyResult::Done(ret)
    }

    /// Looks the request up in its client's session; `None` if the request is new.
    pub fn executed(&self, request: &Request) -> Option<ApplyResult> {
        let session = self.sessions.get(&request.client)?;
        if request.serial > session.serial {
            None
        } else if request.serial == session.serial && request.id == session.id {
            Some(ApplyResult::Done(session.ret.clone()))
        } else {
            Some(ApplyResult::Stale { latest: session.serial })
        }
    }

    pub fn forget_sessions(&mut self) {
        self.sessions = Arc::default();
    }

    pub fn repeated(&self) -> Option<(NodeId, Serial)> {
        self.repeated
    }

    /// Evaluates a `get`. Any other operation returns no value.
    pub fn read(&self, op: &Op) -> Ret {
        match op {
            Op::Get { key } => Ret::Value(self.values.get(key).cloned()),
            _ => Ret::Value(None),
        }
    }

    fn perform(&mut self, op: &Op) -> Ret {
        match op {
            Op::Get { .. } => self.read(op),
            Op::Put { key, value } => {
                self.values.insert(key.clone(), value.clone());
                Ret::Ok
            }
            Op::Append { key, value } => {
                let joined = match self.values.get(key) {
                    Some(before) => format!("{before}{value}").into(),
                    None => value.clone(),
                };
                self.values.insert(key.clone(), joined);
                Ret::Ok
            }
            Op::Cas { key, old, new } => {
                if self.values.get(key).map_or(NIL, |value| value) == &**old {
                    self.values.insert(key.clone(), new.clone());
                    Ret::Ok
                } else {
                    Ret::Failed
                }
            }
            // Valid membership changes never get here: they are logged as `Command::Members`.
            Op::Members(_) | Op::LeaveJoint => Ret::Failed,
        }
    }

    /// Keys and values, in order of keys.
    pub fn values(&self) -> impl Iterator<Item = (&str, &str)> {
        self.values.iter().map(|(key, value)| (&**key, &**value))
    }
}

/// The sequential specification of the key-value store.
pub fn store(contents: &mut Contents, op: &Op) -> Ret {
    let value_of = |contents: &Contents, key: &str| contents.get(key).cloned();
    match op {
        Op::Get { key } => Ret::Value(value_of(contents, key).map(|value| value.as_str().into())),
        Op::Put { key, value } => {
            contents.insert(key.to_string(), value.to_string());
            Ret::Ok
        }
        Op::Append { key, value } => {
            contents.entry(key.to_string()).or_default().push_str(value);
            Ret::Ok
        }
        Op::Cas { key, old, new } => {
            let now = value_of(contents, key).unwrap_or_else(|| NIL.to_owned());
            if now != old.as_str() {
                return Ret::Failed;
            }
            contents.insert(key.to_string(), new.to_string());
            Ret::Ok
        }
        // Membership changes do not affect the store's contents.
        Op::Members(_) | Op::LeaveJoint => Ret::Ok,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_sim::ids::OpSource;

    fn request(serial: u64, op: &str) -> Request {
        let client = NodeId::client(0);
        let id = OpId { client, source: OpSource::Workload(serial as u32) };
        Request { client, serial: Serial(serial), id, op: op.parse().unwrap() }
    }

    #[test]
    fn operations_do_what_they_say() {
        let mut machine = Machine::default();
        let story = [
            ("get x", "nil"),
            ("cas x 1 2", "failed"),
            ("cas x nil 1", "ok"),
            ("get x", "1"),
            ("append x 2", "ok"),
            ("get x", "12"),
            ("put x 7", "ok"),
            ("cas x 7 8", "ok"),
            ("get x", "8"),
        ];
        for (serial, (op, expected)) in (1..).zip(story) {
            match machine.execute(&request(serial, op)) {
                ApplyResult::Done(ret) => assert_eq!(ret.to_string(), expected, "{op}"),
                other => panic!("{op}: {other:?}"),
            }
        }
    }

    #[test]
    fn a_repeated_request_is_answered_and_not_executed() {
        let mut machine = Machine::default();
        let append = request(1, "append x 1");
        let first = machine.execute(&append);
        assert_eq!(machine.execute(&append), first);
        assert_eq!(machine.values().collect::<Vec<_>>(), [("x", "1")]);
        machine.execute(&request(2, "get x"));
        assert_eq!(machine.execute(&append), ApplyResult::Stale { latest: Serial(2) });
        assert_eq!(machine.values().collect::<Vec<_>>(), [("x", "1")]);
    }

    #[test]
    fn operations_are_written_as_they_read() {
        for text in ["get x", "put x 1", "append x 1", "cas x nil 1"] {
            assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
        }
        for text in ["", "put", "put x", "put x 1 2", "get", "cas x 1", "jump x", "put x nil", "cas x 1 nil"]
        {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
