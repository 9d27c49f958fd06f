//! The types that a field of a script entry can have: how each is read, checked and described in JSON Schema.

use std::fmt;

use serde_json::{Value, json};

use crate::ids::{EventId, MsgId, TimerId, excerpt};
use crate::scenario::entry::{Fields, Read, shown};
use crate::scenario::written::latency;
use crate::scenario::{How, Latency};
use crate::sorted::Set;
use crate::validate::{BadScenario, MAX_OFFSET, MAX_TEXT, MAX_UNTIL, bad, check_latency, within};
use crate::{NodeId, Ns};

/// A limit of a field, beyond those of its type.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Limit {
    Range(i64, i64),
    /// The number is a signed clock offset in ns.
    Offset,
    NotBeforeEntry,
    NotEmpty,
    Client,
}

/// The entry and field that a value belongs to, for validation.
#[derive(Clone, Copy)]
pub(super) struct Site<'a> {
    /// The entry's name in error messages.
    pub entry: &'a str,
    pub at: Ns,
    pub field: &'a str,
}

impl fmt::Display for Site<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.entry, self.field)
    }
}

#[diagnostic::on_unimplemented(
    message = "a field cannot have the type `{Self}`: `kinds/field.rs` has the types"
)]
pub(super) trait Field: Sized {
    /// The value of an absent field; `None`: it is required.
    const ABSENT: Option<Self> = None;

    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>>;

    fn check(&self, _site: Site<'_>, _limit: Option<Limit>) -> Result<(), BadScenario> {
        Ok(())
    }

    fn schema(limit: Option<Limit>) -> Value;
}

pub(super) fn read<T: Field>(
    fields: &mut Fields,
    name: &str,
    default: Option<T>,
    limit: Option<Limit>,
) -> Read<T> {
    if limit == Some(Limit::Offset) {
        fields.offset_to_ns(name);
    }
    let found = T::read(fields, name)?;
    fields.must(name, found.or(default))
}

fn reference(name: &str) -> Value {
    json!({ "$ref": format!("#/$defs/{name}") })
}

impl<T: Field> Field for Option<T> {
    const ABSENT: Option<Self> = Some(None);

    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        Ok(T::read(fields, name)?.map(Some))
    }

    fn check(&self, site: Site<'_>, limit: Option<Limit>) -> Result<(), BadScenario> {
        self.as_ref().map_or(Ok(()), |value| value.check(site, limit))
    }

    fn schema(limit: Option<Limit>) -> Value {
        T::schema(limit)
    }
}

impl Field for bool {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.truth(name)
    }

    fn schema(_: Option<Limit>) -> Value {
        json!({ "type": "boolean" })
    }
}

impl Field for i64 {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.signed(name)
    }

    fn check(&self, site: Site<'_>, limit: Option<Limit>) -> Result<(), BadScenario> {
        match limit {
            Some(Limit::Range(least, most)) => within(&site.to_string(), *self, least, most),
            Some(Limit::Offset) => within(&site.to_string(), *self, -MAX_OFFSET, MAX_OFFSET),
            _ => Ok(()),
        }
    }

    fn schema(limit: Option<Limit>) -> Value {
        match limit {
            Some(Limit::Range(least, most)) => {
                json!({ "type": "integer", "minimum": least, "maximum": most })
            }
            Some(Limit::Offset) => reference("offset"),
            _ => json!({ "type": "integer" }),
        }
    }
}

impl Field for u32 {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.small(name)
    }

    fn check(&self, site: Site<'_>, limit: Option<Limit>) -> Result<(), BadScenario> {
        i64::from(*self).check(site, limit)
    }

    fn schema(limit: Option<Limit>) -> Value {
        i64::schema(limit.or(Some(Limit::Range(0, u32::MAX.into()))))
    }
}

impl Field for Ns {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.time(name)
    }

    fn check(&self, site: Site<'_>, limit: Option<Limit>) -> Result<(), BadScenario> {
        let least = if limit == Some(Limit::NotBeforeEntry) { site.at } else { Ns::ZERO };
        within(&site.to_string(), *self, least, MAX_UNTIL)
    }

    fn schema(_: Option<Limit>) -> Value {
        reference("time")
    }
}

impl Field for String {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.text(name)
    }

    fn check(&self, site: Site<'_>, limit: Option<Limit>) -> Result<(), BadScenario> {
        let least = usize::from(limit == Some(Limit::NotEmpty));
        within(&format!("{}: length of `{}`", site.entry, site.field), self.len(), least, MAX_TEXT)
    }

    fn schema(limit: Option<Limit>) -> Value {
        let least = usize::from(limit == Some(Limit::NotEmpty));
        json!({ "type": "string", "minLength": least, "maxLength": MAX_TEXT })
    }
}

impl Field for NodeId {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.id(name)
    }

    fn check(&self, site: Site<'_>, limit: Option<Limit>) -> Result<(), BadScenario> {
        if limit == Some(Limit::Client) && !self.is_client() {
            return bad(format!(
                "{}: {self} is not a client; operations are called by c1, c2, …",
                site.entry
            ));
        }
        Ok(())
    }

    fn schema(limit: Option<Limit>) -> Value {
        match limit {
            Some(Limit::Client) => json!({ "type": "string", "pattern": "^c[1-9][0-9]*$" }),
            _ => reference("node"),
        }
    }
}

impl Field for EventId {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.id(name)
    }

    fn schema(_: Option<Limit>) -> Value {
        reference("event_id")
    }
}

impl Field for MsgId {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.id(name)
    }

    fn schema(_: Option<Limit>) -> Value {
        reference("message")
    }
}

impl Field for TimerId {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.id(name)
    }

    fn schema(_: Option<Limit>) -> Value {
        reference("timer")
    }
}

impl Field for Latency {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        fields.take(name).map(|value| latency(&value)).transpose()
    }

    fn check(&self, site: Site<'_>, _: Option<Limit>) -> Result<(), BadScenario> {
        check_latency(&site.to_string(), self)
    }

    fn schema(_: Option<Limit>) -> Value {
        reference("latency")
    }
}

impl Field for How {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        let Some(word) = fields.text(name)? else { return Ok(None) };
        let known = How::ALL.map(How::name).join(", ");
        let found = How::ALL.into_iter().find(|how| how.name() == word);
        found.map(Some).ok_or_else(|| format!("`{name}` is `{}`; it must be one of {known}", excerpt(&word)))
    }

    fn schema(_: Option<Limit>) -> Value {
        json!({ "enum": How::ALL.map(How::name) })
    }
}

/// The groups of a partition.
impl Field for Vec<Vec<NodeId>> {
    fn read(fields: &mut Fields, name: &str) -> Read<Option<Self>> {
        let Some(value) = fields.take(name) else { return Ok(None) };
        let group = |group: &Value| -> Option<Vec<NodeId>> {
            group.as_array()?.iter().map(|node| node.as_str()?.parse().ok()).collect()
        };
        let groups = value.as_array().and_then(|groups| groups.iter().map(group).collect());
        groups.map(Some).ok_or_else(|| format!("`{name}` must be lists of nodes, not {}", shown(&value)))
    }

    fn check(&self, site: Site<'_>, _: Option<Limit>) -> Result<(), BadScenario> {
        if self.len() < 2 {
            return bad(format!("{}: a partition needs at least two groups", site.entry));
        }
        let mut members = Set::new();
        match self.iter().flatten().find(|node| !members.insert(**node)) {
            Some(twice) => bad(format!("{}: {twice} is in two groups", site.entry)),
            None => Ok(()),
        }
    }

    fn schema(_: Option<Limit>) -> Value {
        json!({ "type": "array", "minItems": 2, "items": { "type": "array", "items": reference("node") } })
    }
}
