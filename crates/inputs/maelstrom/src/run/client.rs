//! A client: one request at a time, and the checks that Maelstrom makes on the reply.

use serde_json::{Map, Value};

use super::network::Network;
use super::problems::{Mistake, quote};
use crate::numbers::{self, is_integer};
use crate::record::{Error, MessageId, Nanos, PartyId};

pub(super) type Body = Map<String, Value>;

/// A field that a reply must have.
pub(super) struct Field {
    pub name: &'static str,
    /// Describes valid values for error messages, such as "an integer".
    pub shape: &'static str,
    pub fits: fn(&Value) -> bool,
}

impl Field {
    pub const fn any(name: &'static str) -> Field {
        Field { name, shape: "any value", fits: |_| true }
    }

    pub const fn integer(name: &'static str) -> Field {
        Field { name, shape: "an integer", fits: is_integer }
    }

    pub const fn list(name: &'static str) -> Field {
        Field { name, shape: "a list", fits: |value| is_list_of(value, |_| true) }
    }
}

/// Like Maelstrom, accepts `null` as an empty list. Go programs rely on this.
pub(super) fn is_list_of(value: &Value, fits: impl Fn(&Value) -> bool) -> bool {
    value.is_null() || value.as_array().is_some_and(|elements| elements.iter().all(fits))
}

pub(super) struct Request {
    pub kind: &'static str,
    /// The body's fields other than `type` and `msg_id`, as a JSON object.
    pub fields: Value,
    /// The field that the reply must have besides `type`, `msg_id` and `in_reply_to`.
    pub reply: Option<Field>,
}

pub(super) struct Client {
    pub party: PartyId,
    pub node: PartyId,
    pub kind: &'static str,
    /// The deadline of the outstanding request, if any.
    pub deadline: Option<Nanos>,
    msg_id: u64,
    reply: Option<Field>,
}

impl Client {
    pub fn open(network: &mut Network, node: PartyId) -> Client {
        Client { party: network.add_client(node), node, kind: "", deadline: None, msg_id: 0, reply: None }
    }

    pub fn send(&mut self, network: &mut Network, now: Nanos, timeout: Nanos, request: Request) -> MessageId {
        let Request { kind, mut fields, reply } = request;
        self.msg_id += 1;
        (self.kind, self.reply, self.deadline) = (kind, reply, Some(now + timeout));
        fields["type"] = kind.into();
        fields["msg_id"] = self.msg_id.into();
        network.send(now, self.party, self.node, &fields.to_string())
    }

    /// Returns the body if it answers the open request, and `None` if it answers an earlier one.
    pub fn receive(&mut self, text: &str) -> Result<Option<Body>, Mistake> {
        let Ok(Value::Object(body)) = numbers::parse(text) else { return Err(Mistake::BadJson) };
        let in_reply_to = body.get("in_reply_to").filter(|id| !id.is_null()).ok_or(Mistake::NoInReplyTo)?;
        match in_reply_to.as_u64() {
            Some(id) if id == self.msg_id && self.deadline.take().is_some() => Ok(Some(body)),
            Some(id) if (1..=self.msg_id).contains(&id) => Ok(None),
            _ => Err(Mistake::WrongInReplyTo(self.msg_id)),
        }
    }

    /// Checks that a reply reports success, and has exactly the expected fields.
    pub fn check(&self, body: &Body) -> Result<(), Error> {
        self.check_type(body)?;
        let malformed = |why: String| Err(Error::Malformed(why));
        if let Some(Field { name, shape, fits }) = &self.reply {
            match body.get(*name) {
                None => return malformed(format!("`{name}` is missing")),
                Some(value) if !fits(value) => return malformed(format!("`{name}` must be {shape}")),
                Some(_) => {}
            }
        }
        if body.get("msg_id").is_some_and(|id| !is_integer(id)) {
            return malformed("`msg_id` must be an integer, or be left out".to_owned());
        }
        let is_expected = |key: &str| {
            matches!(key, "type" | "msg_id" | "in_reply_to")
                || self.reply.as_ref().is_some_and(|field| field.name == key)
        };
        match body.keys().find(|key| !is_expected(key)) {
            Some(key) => malformed(format!("Maelstrom refuses the extra field `{}`", quote(key))),
            None => Ok(()),
        }
    }

    /// Checks only that a reply reports success.
    pub fn check_type(&self, body: &Body) -> Result<(), Error> {
        match body.get("type").and_then(Value::as_str) {
            Some("error") => {
                // The Go library leaves out the code 0.
                let code = body.get("code").and_then(Value::as_i64).unwrap_or(0);
                let text = body.get("text").and_then(Value::as_str).map(quote);
                Err(Error::Rpc { code, name: error_code(code).0, text })
            }
            Some(kind) if kind.strip_suffix("_ok") == Some(self.kind) => Ok(()),
            _ => Err(Error::Malformed(format!("`type` must be `{}_ok`", self.kind))),
        }
    }
}

/// Returns Maelstrom's name for an error code, and whether the operation definitely did not happen.
pub(super) fn error_code(code: i64) -> (&'static str, bool) {
    match code {
        0 => ("timeout", false),
        1 => ("node-not-found", true),
        10 => ("not-supported", true),
        11 => ("temporarily-unavailable", true),
        12 => ("malformed-request", true),
        13 => ("crash", false),
        14 => ("abort", true),
        20 => ("key-does-not-exist", true),
        21 => ("key-already-exists", true),
        22 => ("precondition-failed", true),
        30 => ("txn-conflict", true),
        _ => ("unknown", false),
    }
}
