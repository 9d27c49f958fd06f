//! Queries and their syntax: `"p99"`, or `{ p99 = { is = "get" } }`.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use lightcone_sim::scenario::spelling;
use lightcone_sim::{NodeId, Ns, Scenario};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub enum Quantity {
    /// A percentile of call duration, from 0 to 100.
    Percentile(f64),
    Mean,
    /// An alias of `Mean`, used in histograms and CDFs.
    Latency,
    /// The mean time in servers' queues.
    Waited,
    /// Calls started per second.
    Load,
    /// Calls completed per second.
    Throughput,
    /// Calls per second that succeed in time.
    Goodput,
    /// The share of calls that succeed in time.
    Success,
    /// The share of calls that fail or are late.
    Errors,
    /// The mean number of attempts per call.
    Attempts,
    /// The number of calls started.
    Count,
    /// The mean number of calls in flight.
    UnderWay,
    /// A number that nodes publish.
    Gauge,
    /// The share of calls that may still succeed or fail when the run ends.
    Undecided,
}

const QUANTITY_NAMES: [(&str, Quantity); 15] = [
    ("median", Quantity::Percentile(50.0)),
    ("max", Quantity::Percentile(100.0)),
    ("mean", Quantity::Mean),
    ("latency", Quantity::Latency),
    ("waited", Quantity::Waited),
    ("load", Quantity::Load),
    ("throughput", Quantity::Throughput),
    ("goodput", Quantity::Goodput),
    ("success", Quantity::Success),
    ("errors", Quantity::Errors),
    ("undecided", Quantity::Undecided),
    ("attempts", Quantity::Attempts),
    ("count", Quantity::Count),
    ("under-way", Quantity::UnderWay),
    ("gauge", Quantity::Gauge),
];

impl Quantity {
    /// The names of all quantities, except numbered percentiles such as `p99`.
    pub fn names() -> impl Iterator<Item = &'static str> {
        QUANTITY_NAMES.into_iter().map(|(name, _)| name)
    }

    pub(crate) fn is_duration(self) -> bool {
        matches!(self, Quantity::Percentile(_) | Quantity::Mean | Quantity::Latency | Quantity::Waited)
    }

    /// Returns the unit. A gauge's unit is known only after a run: see [`Series::unit`](crate::Series::unit).
    pub fn unit(self) -> &'static str {
        match self {
            _ if self.is_duration() => "ms",
            Quantity::Load | Quantity::Throughput | Quantity::Goodput => "/s",
            Quantity::Success | Quantity::Errors | Quantity::Undecided => "%",
            Quantity::Attempts => "per call",
            _ => "",
        }
    }
}

impl FromStr for Quantity {
    type Err = String;

    fn from_str(text: &str) -> Result<Quantity, String> {
        let percent = text.strip_prefix('p').and_then(|number| number.parse().ok());
        let percentile = percent.filter(|percent| (0.0..=100.0).contains(percent)).map(Quantity::Percentile);
        let named = QUANTITY_NAMES.into_iter().find(|(name, _)| *name == text).map(|(_, quantity)| quantity);
        named.or(percentile).ok_or_else(|| {
            let names = listed(Quantity::names());
            format!("there is no quantity `{text}`. There are percentiles such as `p99` and \"p99.9\", and {names}")
        })
    }
}

impl fmt::Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (QUANTITY_NAMES.into_iter().find(|(_, quantity)| quantity == self), self) {
            (None, Quantity::Percentile(percent)) => write!(f, "p{percent}"),
            (named, _) => f.write_str(named.map_or("", |(name, _)| name)),
        }
    }
}

/// The attribute by which a quantity is split into lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum By {
    /// The operation's first word.
    Class,
    Client,
    Node,
    Tier,
    Version,
    /// `ok`, or the kind of error.
    Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Part {
    Waited,
    Worked,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Across {
    Sum,
    Mean,
    Max,
}

/// A query's filters and options. An unset filter matches all calls.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Keys {
    /// The class of the calls: the operation's first word.
    pub is: Option<String>,
    /// The calling client, by id or name.
    pub client: Option<String>,
    /// Measures requests at this tier's servers, instead of calls at clients.
    pub tier: Option<String>,
    /// Measures requests at this server, given by id or name.
    pub node: Option<String>,
    /// Selects calls that this version answered.
    pub version: Option<u32>,
    /// `ok`, `error`, or a kind of error.
    pub outcome: Option<String>,
    /// The start of the measured period.
    #[serde(with = "time")]
    pub from: Option<Ns>,
    /// The end of the measured period.
    #[serde(with = "time")]
    pub to: Option<Ns>,
    /// The deadline. A call that takes longer than this counts as late.
    #[serde(with = "time")]
    pub within: Option<Ns>,
    /// Measures only this part of a request's time at a server.
    pub of: Option<Part>,
    /// The name of the gauge.
    pub name: Option<String>,
    pub across: Option<Across>,
    /// Splits the result into one line per group.
    pub by: Option<By>,
    /// Overrides the label in a chart.
    pub label: Option<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Query {
    pub quantity: Quantity,
    pub keys: Keys,
}

impl From<Quantity> for Query {
    fn from(quantity: Quantity) -> Query {
        Query { quantity, keys: Keys::default() }
    }
}

impl Query {
    /// Returns the label for a chart: `p99`, `depth at web`.
    pub fn label(&self) -> String {
        let keys = &self.keys;
        let own = || {
            let part = keys.of.map(|part| if part == Part::Waited { "waiting" } else { "work" }.to_owned());
            let words = [
                Some(keys.name.clone().unwrap_or_else(|| self.quantity.to_string().replace('-', " "))),
                part,
                keys.outcome.as_ref().map(|outcome| format!("({outcome})")),
                keys.is.as_ref().map(|class| format!("of {class}")),
                keys.version.map(|version| format!("of v{version}")),
                keys.client.as_ref().map(|client| format!("for {client}")),
                keys.node.as_ref().or(keys.tier.as_ref()).map(|place| format!("at {place}")),
            ];
            words.into_iter().flatten().collect::<Vec<_>>().join(" ")
        };
        keys.label.clone().unwrap_or_else(own)
    }

    /// Checks that the named nodes and tier exist in `scenario`. The error lists valid names.
    pub fn check(&self, scenario: &Scenario) -> Result<(), String> {
        let nodes = scenario.node_set();
        for name in self.keys.client.iter().chain(&self.keys.node) {
            if !nodes.iter().any(|node| is_called(scenario, node, name)) {
                let names = listed(nodes.iter().take(20).map(|node| name_of(scenario, node)));
                return Err(format!("there is no node `{name}`. There are {names}"));
            }
        }
        let tiers = tiers(scenario);
        match &self.keys.tier {
            Some(tier) if !tiers.contains(tier) => {
                Err(format!("there is no tier `{tier}`. There are {}", listed(tiers.iter().take(20))))
            }
            _ => Ok(()),
        }
    }

    /// Whether the query counts requests at servers rather than calls at clients.
    pub(crate) fn is_at_servers(&self) -> bool {
        let Keys { tier, node, of, by, .. } = &self.keys;
        tier.is_some()
            || node.is_some()
            || of.is_some()
            || matches!(by, Some(By::Node | By::Tier))
            || self.quantity == Quantity::Waited
    }

    /// Whether the query selects or groups calls by their answer, which an open call lacks.
    pub(crate) fn sorts_by_answer(&self) -> bool {
        let Keys { version, outcome, by, .. } = &self.keys;
        version.is_some() || outcome.is_some() || matches!(by, Some(By::Version | By::Outcome))
    }

    /// Rejects keys that do not apply to the quantity.
    fn checked(self) -> Result<Query, String> {
        let (keys, is_gauge) = (&self.keys, self.quantity == Quantity::Gauge);
        let is_of_calls =
            keys.is.is_some() || keys.version.is_some() || keys.outcome.is_some() || keys.within.is_some();
        Err(match () {
            () if is_gauge && keys.name.is_none() => {
                "a gauge needs its `name`: { gauge = { name = \"depth\" } }"
            }
            () if is_gauge && is_of_calls => {
                "a gauge counts no calls, so it has no `is`, `version`, `outcome` or `within`"
            }
            () if !is_gauge && (keys.name.is_some() || keys.across.is_some()) => {
                "only a gauge has `name` and `across`. A line is named by `label`"
            }
            () if keys.of.is_some() && !self.quantity.is_duration() => "only a duration has `of`",
            () if keys.from.zip(keys.to).is_some_and(|(from, to)| from >= to) => {
                "`from` must come before `to`"
            }
            () => return Ok(self),
        }
        .to_owned())
    }
}

impl TryFrom<Value> for Query {
    type Error = String;

    fn try_from(value: Value) -> Result<Query, String> {
        let (name, keys) = match &value {
            Value::String(name) => (name, Keys::default()),
            Value::Object(fields) if fields.len() == 1 => {
                let (name, keys) = fields.iter().next().ok_or("")?;
                (
                    name,
                    Keys::deserialize(keys)
                        .map_err(|error| format!("{error}{}", spelling::hint_for(&error)))?,
                )
            }
            _ => {
                return Err("a quantity is a name, \"p99\", or a name with keys, { p99 = { is = \"get\" } }"
                    .to_owned());
            }
        };
        Query { quantity: name.parse()?, keys }.checked()
    }
}

impl<'de> Deserialize<'de> for Query {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Query, D::Error> {
        Value::deserialize(from)?.try_into().map_err(D::Error::custom)
    }
}

impl Serialize for Query {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let Ok(Value::Object(mut keys)) = serde_json::to_value(&self.keys) else {
            return to.serialize_none();
        };
        keys.retain(|_, value| !value.is_null());
        if keys.is_empty() {
            to.collect_str(&self.quantity)
        } else {
            BTreeMap::from([(self.quantity.to_string(), keys)]).serialize(to)
        }
    }
}

pub(crate) fn name_of(scenario: &Scenario, node: NodeId) -> String {
    scenario.names.get(&node).cloned().unwrap_or_else(|| node.to_string())
}

/// Whether `name` matches the node's id, its display name (`web 2` or `web.2`), or its tier.
pub(crate) fn is_called(scenario: &Scenario, node: NodeId, name: &str) -> bool {
    let own = name_of(scenario, node);
    own == name
        || own.replace(' ', ".") == name
        || node.to_string() == name
        || tier_of(scenario, node) == name
}

/// A node's name without its number: `web` for `web 2`.
pub(crate) fn tier_of(scenario: &Scenario, node: NodeId) -> String {
    let name = name_of(scenario, node);
    match name.rsplit_once(' ') {
        Some((tier, number)) if number.parse::<u32>().is_ok() => tier.to_owned(),
        _ => name,
    }
}

pub(crate) fn tiers(scenario: &Scenario) -> Vec<String> {
    let mut tiers = Vec::new();
    for tier in scenario.node_set().iter().map(|node| tier_of(scenario, node)) {
        if !tiers.contains(&tier) {
            tiers.push(tier);
        }
    }
    tiers
}

pub(crate) fn listed(names: impl IntoIterator<Item = impl fmt::Display>) -> String {
    names.into_iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

/// An optional time, as text with a unit or as nanoseconds.
pub(crate) mod time {
    use super::{Deserialize, Deserializer, Error, Ns, Serializer, Value};

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Ns>, D::Error> {
        match Value::deserialize(from)? {
            Value::Null => Ok(None),
            Value::String(text) => text.parse().map(Some).map_err(D::Error::custom),
            other => other.to_string().parse().map(Some).map_err(D::Error::custom),
        }
    }

    pub(crate) fn serialize<S: Serializer>(time: &Option<Ns>, to: S) -> Result<S::Ok, S::Error> {
        match time.map(|time| (time, time.to_string().replace(' ', ""))) {
            Some((time, text)) if text.parse() == Ok(time) => to.serialize_str(&text),
            Some((time, _)) => to.serialize_u64(time.0),
            None => to.serialize_none(),
        }
    }
}
