//! Measures computed without recording a trace: the quantities of [`lightcone_measure`].

use std::cell::RefCell;
use std::sync::OnceLock;

use lightcone_measure::{Example, Query, Recorder, changed};
use lightcone_sim::measured::Measured;
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};

use crate::read::protocol_of;

const MAX_SEEDS: u64 = 100;
/// The capacity of the `RESULTS` cache.
const MAX_CACHED_RESULTS: usize = 32;

/// A number and its unit.
pub(crate) type Number = (f64, &'static str);
/// A query's value, with a representative request.
type QueryResult = Result<(Number, Option<Example>), String>;

thread_local! {
    /// A cache, since choices, scenes and feedback repeat the same query on long runs.
    static RESULTS: RefCell<Vec<(Scenario, Query, QueryResult)>> = const { RefCell::new(Vec::new()) };
}

/// A metric of a step's scenario, optionally with scenario changes and averaged over several seeds.
#[derive(Clone, Debug)]
pub struct Quantity {
    pub(crate) query: Query,
    changes: Map<String, Value>,
    seeds: u64,
    /// The protocol registry, set by `bind`. Measuring needs it to start runs, and a `Judge` has none to pass in.
    registry: OnceLock<Vec<ProtocolEntry>>,
}

impl PartialEq for Quantity {
    fn eq(&self, other: &Quantity) -> bool {
        (&self.query, &self.changes, self.seeds) == (&other.query, &other.changes, other.seeds)
    }
}

impl Quantity {
    /// Reads a query that may also have the keys `scenario` and `seeds`.
    pub(crate) fn read(name: &str, mut keys: Value) -> Result<Quantity, String> {
        let mut take = |key| keys.as_object_mut().and_then(|keys| keys.remove(key));
        let changes = match take("scenario") {
            None => Map::new(),
            Some(Value::Object(changes)) => changes,
            Some(_) => return Err("`scenario` is a table of changes: { until = \"250s\" }".to_owned()),
        };
        let seeds =
            take("seeds").map_or(Some(1), |seeds| seeds.as_u64().filter(|n| (1..=MAX_SEEDS).contains(n)));
        let seeds = seeds.ok_or_else(|| format!("`seeds` is a number from 1 to {MAX_SEEDS}"))?;
        let query = Query::try_from(Value::Object(Map::from_iter([(name.to_owned(), keys)])))?;
        if query.keys.by.is_some() {
            return Err("a measure is one number, so it has no `by`".to_owned());
        }
        Ok(Quantity { query, changes, seeds, registry: OnceLock::new() })
    }

    pub(crate) fn bind(&self, scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<(), String> {
        self.registry.get_or_init(|| registry.to_vec());
        self.query.check(&changed(scenario, &self.changes, registry)?)
    }

    /// Computes the value up to `now`, or to the end if `None`. Requires an earlier `bind`.
    pub(crate) fn of(&self, scenario: &Scenario, now: Option<Ns>) -> Result<Number, String> {
        self.among(scenario, now, self.registry.get().ok_or("this measure belongs to no lab")?)
    }

    /// Computes the mean value over all seeds, using the given registry.
    pub(crate) fn among(
        &self,
        scenario: &Scenario,
        now: Option<Ns>,
        registry: &[ProtocolEntry],
    ) -> Result<Number, String> {
        let mut scenario = changed(scenario, &self.changes, registry)?;
        scenario.until = now.unwrap_or(scenario.until);
        let (mut sum, mut unit) = (0.0, "");
        for _ in 0..self.seeds {
            let (number, _) = found(&scenario, &self.query, registry)?;
            (sum, unit) = (sum + number.0, number.1);
            scenario.seed = scenario.seed.wrapping_add(1);
        }
        Ok((sum / self.seeds as f64, unit))
    }
}

impl Serialize for Quantity {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let name = self.query.quantity.to_string();
        let query = serde_json::to_value(&self.query).unwrap_or_default();
        let mut keys = query[&name].as_object().cloned().unwrap_or_default();
        keys.extend((!self.changes.is_empty()).then(|| ("scenario".to_owned(), self.changes.clone().into())));
        keys.extend((self.seeds > 1).then(|| ("seeds".to_owned(), self.seeds.into())));
        Map::from_iter([(name, keys.into())]).serialize(to)
    }
}

fn found(scenario: &Scenario, query: &Query, registry: &[ProtocolEntry]) -> QueryResult {
    remembered(scenario, query, || {
        let session = (protocol_of(scenario, registry)?.start)(scenario.clone());
        session.and_then(|session| Measured::of(&*session)).map_err(|bad| bad.to_string())
    })
}

pub(crate) fn remembered(
    scenario: &Scenario,
    query: &Query,
    start: impl FnOnce() -> Result<Measured, String>,
) -> QueryResult {
    RESULTS.with_borrow_mut(|results| {
        if let Some((.., found)) = results.iter().find(|known| (&known.0, &known.1) == (scenario, query)) {
            return found.clone();
        }
        let found = measured(start()?, query);
        results.truncate(MAX_CACHED_RESULTS - 1);
        results.insert(0, (scenario.clone(), query.clone(), found.clone()));
        found
    })
}

fn measured(run: Measured, query: &Query) -> QueryResult {
    query.check(run.scenario())?;
    let readings = Recorder::whole(run, std::slice::from_ref(query))?;
    let found = readings.series[0].first().and_then(|series| {
        let sample = series.samples.first()?;
        Some(((sample.value?, series.unit), sample.example))
    });
    found.ok_or_else(|| readings.why_empty(query))
}

/// Resolves a focus subject such as `request p99 get` to a representative call in `span`. `None` for other subjects, or
/// if no call is found.
pub(crate) fn request(
    subject: &str,
    scenario: &Scenario,
    span: (Ns, Ns),
    registry: &[ProtocolEntry],
) -> Option<Example> {
    let mut words = subject.strip_prefix("request ")?.split_whitespace();
    let mut query = Query::from(words.next()?.parse::<lightcone_measure::Quantity>().ok()?);
    (query.keys.is, query.keys.from, query.keys.to) =
        (words.next().map(str::to_owned), Some(span.0), Some(span.1));
    found(scenario, &query, registry).ok()?.1.filter(|example| example.call.is_some())
}
