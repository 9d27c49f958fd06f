//! The services that nodes can use: `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};

use rand::RngExt;
use serde_json::Value;

use super::problems::Mistake;
use super::{Random, limits, wire};
use crate::numbers;
use crate::options::SERVICES;
use crate::record::PartyId;

/// The number of recent states from which `seq-kv` may serve a read.
const MAX_READABLE_STATES: usize = 32;

/// A request's fields, each as the JSON text that the node wrote.
struct Request<'a>(BTreeMap<Cow<'a, str>, &'a str>);

/// The result of a request: the reply's fields, and the value to store, if any. Both are JSON text.
struct Effect {
    fields: String,
    write: Option<String>,
}

impl<'a> Request<'a> {
    fn parse(body: &'a str) -> Request<'a> {
        let mut fields = BTreeMap::new();
        // The syntax was checked when the message was sent.
        let _ = wire::fields(body, |key, text| _ = fields.insert(key, text));
        Request(fields)
    }

    fn get(&self, field: &str) -> &'a str {
        self.0.get(field).copied().unwrap_or("null")
    }

    fn kind(&self) -> Cow<'a, str> {
        wire::string(self.get("type")).unwrap_or_default()
    }

    fn effect(&self, current: Option<&str>) -> Effect {
        let ok = |kind: &str, field: &str| Effect {
            fields: format!(r#""type":"{kind}_ok""#),
            write: Some(self.get(field).to_owned()),
        };
        let may_create = !matches!(self.get("create_if_not_exists"), "null" | "false");
        let from = self.get("from");
        match (&*self.kind(), current) {
            ("write", _) => ok("write", "value"),
            ("read", Some(value)) => {
                Effect { fields: format!(r#""type":"read_ok","value":{value}"#), write: None }
            }
            ("cas", Some(value)) if are_equal(value, from) => ok("cas", "to"),
            ("cas", Some(value)) => error(22, format!("current value {value} is not {from}")),
            ("cas", None) if may_create => ok("cas", "to"),
            _ => error(20, "key does not exist".to_owned()),
        }
    }
}

fn canonical(json: &str) -> String {
    numbers::parse(json).map_or_else(|_| json.to_owned(), |value| value.to_string())
}

fn are_equal(one: &str, other: &str) -> bool {
    one == other || canonical(one) == canonical(other)
}

fn error(code: u32, text: String) -> Effect {
    Effect { fields: format!(r#""type":"error","code":{code},"text":{}"#, Value::from(text)), write: None }
}

#[derive(Default)]
struct Store {
    values: BTreeMap<String, String>,
    bytes: usize,
}

struct Full;

impl Store {
    fn get(&self, key: &str) -> Option<&str> {
        self.values.get(key).map(String::as_str)
    }

    /// Runs a request, and returns the reply's fields.
    fn apply(&mut self, key: &str, request: &Request<'_>) -> Result<String, Full> {
        let Effect { fields, write } = request.effect(self.get(key));
        if let Some(value) = write {
            let size = |value: &str| key.len() + value.len() + limits::OVERHEAD_BYTES;
            let bytes = self.bytes + size(&value) - self.get(key).map_or(0, size);
            if bytes > limits::MAX_SERVICE_BYTES {
                return Err(Full);
            }
            self.bytes = bytes;
            self.values.insert(key.to_owned(), value);
        }
        Ok(fields)
    }
}

/// `seq-kv`: a store that may serve stale reads from its recent states.
#[derive(Default)]
struct Sequential {
    newest: Store,
    /// The number of the newest state.
    version: usize,
    /// The keys of the latest updates with their earlier values, oldest first.
    undo: VecDeque<(String, Option<String>)>,
    /// The version that each caller last observed.
    callers: BTreeMap<PartyId, usize>,
}

impl Sequential {
    fn apply(
        &mut self,
        caller: PartyId,
        key: &str,
        request: &Request<'_>,
        random: &mut Random,
    ) -> Result<String, Full> {
        let oldest = self.version - self.undo.len();
        let version = random
            .random_range(self.callers.get(&caller).map_or(oldest, |&last| last.max(oldest))..=self.version);
        let later_update = self.undo.iter().skip(version - oldest).find(|(updated, _)| updated == key);
        let value = later_update.map_or(self.newest.get(key), |(_, earlier)| earlier.as_deref());
        let effect = request.effect(value);
        if effect.write.is_none_or(|new| value.is_some_and(|old| are_equal(old, &new))) {
            self.callers.insert(caller, version);
            return Ok(effect.fields);
        }
        // Old states are immutable, so a write runs on the newest state.
        let earlier = self.newest.get(key).map(str::to_owned);
        let fields = self.newest.apply(key, request)?;
        self.undo.push_back((key.to_owned(), earlier));
        if self.undo.len() == MAX_READABLE_STATES {
            self.undo.pop_front();
        }
        self.version += 1;
        self.callers.insert(caller, self.version);
        Ok(fields)
    }
}

pub(super) struct Services {
    linearizable: Store,
    sequential: Sequential,
    /// The replicas of `lww-kv`. As in Maelstrom, they never merge.
    replicas: [Store; 2],
    next_timestamp: u64,
    random: Random,
}

impl Services {
    pub fn new(random: Random) -> Services {
        let (linearizable, sequential, replicas) = Default::default();
        Services { linearizable, sequential, replicas, next_timestamp: 0, random }
    }

    /// Handles a request to `SERVICES[service]`. Returns the reply's body, and the mistake that the caller made in the
    /// request, if any.
    pub fn handle(
        &mut self,
        service: usize,
        caller: PartyId,
        body: &str,
    ) -> (Option<String>, Option<Mistake>) {
        let name = SERVICES[service];
        let mut request = Request::parse(body);
        let key = canonical(request.get("key"));
        let result = match (name, &*request.kind()) {
            ("lin-tso", "ts") => {
                self.next_timestamp += 1;
                Ok(format!(r#""type":"ts_ok","ts":{}"#, self.next_timestamp - 1))
            }
            ("lin-kv", "read" | "write" | "cas") => self.linearizable.apply(&key, &request),
            ("seq-kv", "read" | "write" | "cas") => {
                self.sequential.apply(caller, &key, &request, &mut self.random)
            }
            ("lww-kv", "read" | "write" | "cas") => {
                request.0.remove("create_if_not_exists");
                self.replicas[self.random.random_range(0..2)].apply(&key, &request)
            }
            _ => return (None, Some(Mistake::UnknownRequest(name))),
        };
        let mistake = result.is_err().then_some(Mistake::ServiceFull(name));
        let fields = result.unwrap_or_else(|Full| error(11, "the service is full".to_owned()).fields);
        (Some(format!(r#"{{{fields},"in_reply_to":{}}}"#, request.get("msg_id"))), mistake)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use rand::SeedableRng;
    use serde_json::json;

    use super::*;

    fn services() -> Services {
        Services::new(Random::seed_from_u64(1))
    }

    fn ask(services: &mut Services, name: &str, caller: PartyId, body: Value) -> Value {
        let service = SERVICES.iter().position(|&other| other == name).unwrap();
        serde_json::from_str(&services.handle(service, caller, &body.to_string()).0.unwrap()).unwrap()
    }

    #[test]
    fn lin_kv_compares_and_creates() {
        let mut services = services();
        let mut ask = |body| ask(&mut services, "lin-kv", 0, body);
        assert_eq!(ask(json!({"type": "read", "key": 1}))["code"], 20);
        assert_eq!(ask(json!({"type": "cas", "key": 1, "from": 0, "to": [1]}))["code"], 20);
        let create = json!({"type": "cas", "key": 1, "from": 0, "to": [1], "create_if_not_exists": true});
        assert_eq!(ask(create.clone())["type"], "cas_ok");
        assert_eq!(ask(create)["code"], 22);
        assert_eq!(ask(json!({"type": "cas", "key": 1, "from": [1], "to": 2}))["type"], "cas_ok");
        assert_eq!(ask(json!({"type": "read", "key": "1"}))["code"], 20);
        let read = ask(json!({"type": "read", "key": 1, "msg_id": 7}));
        assert_eq!(read, json!({"type": "read_ok", "value": 2, "in_reply_to": 7}));
    }

    #[test]
    fn values_keep_their_text_and_compare_by_meaning() {
        let mut services = services();
        let mut ask =
            |body: &str| services.handle(0, 0, &body.replace("BIG", "9876543210987654321098")).0.unwrap();
        ask(r#"{"type":"write","key":BIG1,"value":{"b":1.50,"a":BIG1}}"#);
        assert_eq!(
            ask(r#"{"type":"read","key":BIG1,"msg_id":BIG7}"#),
            r#"{"type":"read_ok","value":{"b":1.50,"a":98765432109876543210981},"in_reply_to":98765432109876543210987}"#
        );
        assert!(ask(r#"{"type":"read","key":BIG2}"#).contains("does not exist"));
        assert!(ask(r#"{"type":"cas","key":BIG1,"from":{"b":1.50,"a":BIG2},"to":0}"#).contains("is not"));
        assert!(ask(r#"{"type":"cas","key":BIG1,"from":{"a": BIG1, "b": 1.5},"to":0}"#).contains("cas_ok"));
    }

    #[test]
    fn seq_kv_is_stale_for_others_but_never_goes_back() {
        let mut services = services();
        let read = |services: &mut Services, caller| {
            ask(services, "seq-kv", caller, json!({"type": "read", "key": "k"}))["value"].as_u64().unwrap()
        };
        for value in 1..=100 {
            ask(&mut services, "seq-kv", 0, json!({"type": "write", "key": "k", "value": value}));
            assert_eq!(read(&mut services, 0), value);
        }
        let first_reads: BTreeSet<u64> = (1..1000).map(|caller| read(&mut services, caller)).collect();
        assert_eq!(first_reads, (69..=100).collect());
        assert!((1000..1050).all(|caller| (0..20).map(|_| read(&mut services, caller)).is_sorted()));
    }

    #[test]
    fn lww_kv_keeps_a_write_on_one_replica_and_lin_tso_counts() {
        let mut services = services();
        ask(&mut services, "lww-kv", 0, json!({"type": "write", "key": 1, "value": 1}));
        let reads = (0..100).map(|_| ask(&mut services, "lww-kv", 0, json!({"type": "read", "key": 1})));
        assert!((30..70).contains(&reads.filter(|reply| reply["value"] == 1).count()));
        for ts in 0..3 {
            assert_eq!(ask(&mut services, "lin-tso", 0, json!({"type": "ts"}))["ts"], ts);
        }
    }

    #[test]
    fn a_full_store_refuses_to_grow() {
        let mut store =
            Store { bytes: limits::MAX_SERVICE_BYTES - limits::OVERHEAD_BYTES - 2, ..Store::default() };
        let write = Request::parse(r#"{"type":"write","value":1}"#);
        assert!(store.apply("1", &write).is_ok() && store.apply("1", &write).is_ok());
        assert!(store.apply("2", &write).is_err());
    }
}
