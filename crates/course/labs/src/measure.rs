//! Metrics of clients' calls.

use lightcone_check::availability::service::{self, Answer, Call};
use lightcone_check::runs::{RunHistory, history_of};
use lightcone_check::staleness::ages;
use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::measured::Measured;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::trace::Cause;
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario, Session};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use crate::blocks::{maybe_write, maybe_written};
use crate::error::instead;
use crate::quantity::{Number, Quantity};

/// A metric over the selected client calls. In TOML: `{ answered = { is = "get", within = "100ms" } }`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Measure {
    /// The percentage of calls that took effect and were answered in time: the *yield*.
    Answered(Calls),
    /// The percentage of answered reads that missed a write completed before they began.
    Stale(Calls),
    /// The percentage of the data that answers cover, as they report it: `3/4: …`. See Fox and Brewer, *Harvest, Yield,
    /// and Scalable Tolerant Systems*, 1999.
    Harvest(Calls),
    /// The Apdex score in percent (*Apdex Technical Specification* 1.1). A call counts fully if it meets the deadline
    /// `within`, and half if it takes up to four times as long.
    Apdex(Calls),
    /// The median latency in ms.
    Median(Calls),
    /// The 99th percentile latency in ms. With fewer than 100 calls, this is the maximum.
    P99(Calls),
    /// The percentage of answered calls whose answer is `aborted: …`.
    Aborted(Calls),
    /// The number of messages between different sites, per answered call. Excludes routine traffic such as heartbeats.
    Far(Calls),
    /// The number of messages per answered call. Excludes routine traffic such as heartbeats.
    Messages(Calls),
    /// The mean number of sequential round trips between sites per answered call. A one-way message counts as half.
    Trips(Calls),
    /// The number of calls that were answered and not aborted.
    Commits(Calls),
    /// The mean waiting time per commit, in ms. Includes the time of aborted calls, so a store that retries internally
    /// compares fairly with one whose client retries.
    UntilCommit(Calls),
    /// A metric computed without recording a trace: `{ goodput = { within = "1s" } }`.
    #[serde(skip)]
    Quantity(Box<Quantity>),
}

const TRACE_MEASURE_NAMES: [&str; 12] = [
    "answered",
    "stale",
    "harvest",
    "apdex",
    "median",
    "p99",
    "aborted",
    "far",
    "messages",
    "trips",
    "commits",
    "until-commit",
];

impl Serialize for Measure {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Measure::Quantity(quantity) => quantity.serialize(to),
            _ => Measure::serialize(self, to),
        }
    }
}

impl<'de> Deserialize<'de> for Measure {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Measure, D::Error> {
        let named = match Value::deserialize(from)? {
            Value::String(name) => Some((name, Value::Object(Map::new()))),
            Value::Object(fields) if fields.len() == 1 => fields.into_iter().next(),
            _ => None,
        };
        let form = "a measure is a name with keys: { answered = { is = \"get\" } }";
        let (name, keys) = named.ok_or_else(|| D::Error::custom(form))?;
        let traced = Measure::deserialize(Value::Object(Map::from_iter([(name.clone(), keys.clone())])));
        match traced {
            Ok(measure) => Ok(measure),
            Err(_) if name.parse::<lightcone_measure::Quantity>().is_ok() => Quantity::read(&name, keys)
                .map(|it| Measure::Quantity(Box::new(it)))
                .map_err(D::Error::custom),
            Err(error) if TRACE_MEASURE_NAMES.contains(&&*name) => Err(D::Error::custom(error)),
            Err(_) => {
                let others =
                    lightcone_measure::Quantity::names().filter(|name| !TRACE_MEASURE_NAMES.contains(name));
                let known = instead(&name, TRACE_MEASURE_NAMES.into_iter().chain(others));
                Err(D::Error::custom(format!("unknown name `{name}`: {known}")))
            }
        }
    }
}

/// Selects the calls that a measure covers.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Calls {
    /// The call's first word, such as `get`, or its whole text.
    pub is: Option<String>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub client: Option<NodeId>,
    /// Only calls invoked at or after this time.
    #[serde(default, deserialize_with = "maybe_written", serialize_with = "maybe_write")]
    pub from: Option<Ns>,
    /// Only calls invoked before this time.
    #[serde(default, deserialize_with = "maybe_written", serialize_with = "maybe_write")]
    pub to: Option<Ns>,
    /// The deadline. Slower calls count as unanswered.
    #[serde(default, deserialize_with = "maybe_written", serialize_with = "maybe_write")]
    pub within: Option<Ns>,
}

impl Measure {
    pub(crate) fn calls(&self) -> &Calls {
        const ALL: &Calls = &Calls { is: None, client: None, from: None, to: None, within: None };
        let (Measure::Answered(calls)
        | Measure::Stale(calls)
        | Measure::Harvest(calls)
        | Measure::Apdex(calls)
        | Measure::Median(calls)
        | Measure::P99(calls)
        | Measure::Aborted(calls)
        | Measure::Far(calls)
        | Measure::Messages(calls)
        | Measure::Trips(calls)
        | Measure::Commits(calls)
        | Measure::UntilCommit(calls)) = self
        else {
            return ALL;
        };
        calls
    }

    /// Returns the `Quantity` that computes this measure, or `None` if it is computed from the trace. In scenarios
    /// under load, percentiles use a `Quantity`, which counts a pending call's age as its latency.
    fn quantity(&self, scenario: &Scenario) -> Option<Quantity> {
        let is_under_load =
            scenario.protocol == "services" || matches!(scenario.workload.mode, WorkloadMode::Poisson(_));
        let name = match self {
            Measure::Quantity(quantity) => return Some((**quantity).clone()),
            Measure::Median(_) if is_under_load => "median",
            Measure::P99(_) if is_under_load => "p99",
            _ => return None,
        };
        Quantity::read(name, serde_json::to_value(self.calls()).ok()?).ok()
    }

    /// Computes the measure without recording a trace. `None` if it needs one.
    pub(crate) fn untraced(
        &self,
        scenario: &Scenario,
        registry: &[ProtocolEntry],
    ) -> Option<Result<Number, String>> {
        Some(self.quantity(scenario)?.among(scenario, None, registry))
    }

    pub(crate) fn number(&self, session: &dyn Session, now: Key) -> Result<Number, String> {
        let scenario = session.scenario();
        let earlier = Some(now.at).filter(|&now| now < scenario.until);
        match (self, self.quantity(scenario)) {
            (Measure::Quantity(quantity), _) => quantity.of(scenario, earlier),
            (_, Some(quantity)) if earlier.is_none() && session.simulation().blueprint().is_some() => {
                crate::quantity::remembered(scenario, &quantity.query, || {
                    Measured::of(session).map_err(|bad| bad.to_string())
                })
                .map(|(number, _)| number)
            }
            _ => Ok((self.traced(session, now).ok_or("there are no such calls")?, self.unit())),
        }
    }

    /// Returns the value up to `now`. `None` if it cannot be computed, as when no calls match.
    pub(crate) fn of(&self, session: &dyn Session, now: Key) -> Option<f64> {
        self.number(session, now).ok().map(|(number, _)| number)
    }

    fn traced(&self, session: &dyn Session, now: Key) -> Option<f64> {
        let run = history_of(session, now);
        let calls = self.calls().among(session, &run);
        let patience = self.calls().within.unwrap_or(FOR_EVER);
        let in_time = || calls.iter().filter(|call| call.waited <= patience);
        let answered = || in_time().filter(|call| call.answer.is_some());
        let share = match self {
            Measure::Quantity(_) => return None,
            Measure::Median(_) => return latency_percentile_ms(&calls, 50, patience),
            Measure::P99(_) => return latency_percentile_ms(&calls, 99, patience),
            Measure::Messages(filter) => {
                return messages_each(session, filter, answered().count(), now, |_, _| true);
            }
            Measure::Far(filter) => {
                let network = &session.scenario().network;
                let is_far = |from, to| network.apart(from, to) > Ns::ZERO;
                return messages_each(session, filter, answered().count(), now, is_far);
            }
            Measure::Trips(_) => {
                let trips: Vec<f64> =
                    answered().map(|call| trips(session, run.ids[call.operation as usize])).collect();
                return (!trips.is_empty()).then(|| trips.iter().sum::<f64>() / trips.len() as f64);
            }
            Measure::Commits(_) => return (!calls.is_empty()).then(|| commits(&calls, patience)),
            Measure::UntilCommit(_) => {
                return (!calls.is_empty())
                    .then(|| calls.iter().map(time).sum::<f64>() / commits(&calls, patience));
            }
            Measure::Aborted(_) => {
                let ended =
                    in_time().filter_map(|call| session.typed_call(run.ids[call.operation as usize])?.answer);
                let aborted: Vec<bool> = ended.map(|answer| answer.status == CallStatus::Aborted).collect();
                let count = aborted.iter().filter(|aborted| **aborted).count();
                (!aborted.is_empty()).then(|| count as f64 / aborted.len() as f64)
            }
            Measure::Answered(_) => service::answered(&calls, patience),
            Measure::Harvest(_) => service::harvest(&calls, patience),
            Measure::Apdex(_) => service::apdex(&calls, patience),
            Measure::Stale(_) => {
                let counts =
                    |read| calls.iter().any(|call| call.operation == read && call.waited <= patience);
                let ages: Vec<_> = ages(&run.history).into_iter().filter(|aged| counts(aged.read)).collect();
                let stale = ages.iter().filter(|aged| aged.versions > 0).count();
                (!ages.is_empty()).then(|| stale as f64 / ages.len() as f64)
            }
        };
        share.map(|share| 100.0 * share)
    }

    pub(crate) fn unit(&self) -> &'static str {
        match self {
            Measure::Median(_) | Measure::P99(_) | Measure::UntilCommit(_) => "ms",
            Measure::Quantity(quantity) => quantity.query.quantity.unit(),
            Measure::Commits(_) => "commits",
            Measure::Messages(_) | Measure::Far(_) => "messages",
            Measure::Trips(_) => "round trips",
            _ => "%",
        }
    }

    /// Formats a value without its unit. Percentages get a decimal only below 10 and above 90, where it matters.
    pub(crate) fn in_words(&self, number: f64) -> String {
        match self {
            _ if number.is_infinite() => "never".to_owned(),
            Measure::Quantity(_) => lightcone_diagram::chart::number(number),
            Measure::Median(_) | Measure::P99(_) | Measure::UntilCommit(_) | Measure::Commits(_) => {
                format!("{number:.0}")
            }
            Measure::Messages(_) | Measure::Far(_) | Measure::Trips(_) => format!("{number:.1}"),
            _ if (10.0..=90.0).contains(&number) => format!("{number:.0}"),
            _ => format!("{number:.1}"),
        }
    }
}

/// A call's latency in ms. Infinite if it is unanswered.
fn time(call: &Call) -> f64 {
    match call.answer {
        Some(_) => call.waited.0 as f64 / 1e6,
        None => f64::INFINITY,
    }
}

fn commits(calls: &[Call], patience: Ns) -> f64 {
    calls.iter().filter(|call| call.answer == Some(Answer::Done) && call.waited <= patience).count() as f64
}

/// A latency percentile in ms. Calls slower than `patience` count as infinite.
fn latency_percentile_ms(calls: &[Call], percent: usize, patience: Ns) -> Option<f64> {
    let in_time = |call: &Call| if call.waited <= patience { time(call) } else { f64::INFINITY };
    let mut times: Vec<f64> = calls.iter().map(in_time).collect();
    times.sort_by(f64::total_cmp);
    times.get((times.len() * percent).div_ceil(100).saturating_sub(1)).copied()
}

fn messages_each(
    session: &dyn Session,
    filter: &Calls,
    answered: usize,
    now: Key,
    is_meant: impl Fn(NodeId, NodeId) -> bool,
) -> Option<f64> {
    let window = filter.from.unwrap_or_default()..filter.to.unwrap_or(FOR_EVER).min(now.at);
    let counts = |id| session.message(id).is_some_and(|message| !message.routine);
    let sent = session.trace().messages().filter(|(id, message)| {
        window.contains(&message.sent.0) && is_meant(id.node, message.to) && counts(*id)
    });
    (answered > 0).then(|| sent.count() as f64 / answered as f64)
}

/// Counts the round trips between sites on the causal chain from a call to its answer. Ignores messages sent before the
/// call.
fn trips(session: &dyn Session, id: OpId) -> f64 {
    let (trace, network) = (session.trace(), &session.scenario().network);
    let Some(call) = trace.lane(id.client).and_then(|lane| lane.ops.iter().find(|call| call.id == id)) else {
        return 0.0;
    };
    let event = |index| EventId { node: id.client, index };
    let begun = trace.event(event(call.invoked)).map(|event| event.at());
    let mut ways = 0;
    let mut next = call.returned.map(event);
    while let Some((id, record)) = next.and_then(|id| Some((id, trace.event(id)?))) {
        if Some(record.at()) <= begun {
            break;
        }
        if let Cause::Message(message) = record.cause {
            let is_within = trace.message(message).is_some_and(|message| Some(message.sent.0) >= begun);
            ways += usize::from(is_within && network.apart(message.node, id.node) > Ns::ZERO);
        }
        next = trace.cause(id);
    }
    ways as f64 / 2.0
}

const FOR_EVER: Ns = Ns(u64::MAX);

impl Calls {
    fn among(&self, session: &dyn Session, run: &RunHistory) -> Vec<Call> {
        let window = self.from.unwrap_or_default()..self.to.unwrap_or(FOR_EVER);
        let mut calls = service::calls(session, run, window);
        calls.retain(|call| {
            let id = run.ids[call.operation as usize];
            let says = |word: &str| {
                session.op(id).is_some_and(|(text, _)| text.split(' ').next() == Some(word) || text == word)
            };
            self.is.as_deref().is_none_or(says) && self.client.is_none_or(|client| client == id.client)
        });
        // Without a deadline, a call that is still pending counts as never answered.
        for call in calls.iter_mut().filter(|call| self.within.is_none() && call.answer.is_none()) {
            call.waited = FOR_EVER;
        }
        calls
    }
}
