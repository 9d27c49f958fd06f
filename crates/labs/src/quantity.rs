//! Measures that a run without a trace computes: the quantities of [`lightcone_measure`].

use std::cell::RefCell;
use std::sync::OnceLock;

use lightcone_measure::{Example, Query, Recorder, changed};
use lightcone_sim::measured::Measured;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};

use crate::read::protocol_of;

const MAX_SEEDS: u64 = 100;
/// So many results are kept.
const KEPT: usize = 32;

/// A number and its unit.
pub(crate) type Number = (f64, &'static str);
/// What a run says of a query, with one request of that kind.
type QueryResult = Result<(Number, Option<Example>), String>;

thread_local! {
    /// Choices, scenes and feedback ask for the same number of a long run many times.
    static RESULTS: RefCell<Vec<(Scenario, Query, QueryResult)>> = const { RefCell::new(Vec::new()) };
}

/// A quantity of a step's run, or of longer runs like it.
#[derive(Clone, Debug)]
pub struct Quantity {
    pub(crate) query: Query,
    changes: Map<String, Value>,
    seeds: u64,
    /// The protocols that its lab was read with. A judge has only a run, and this may need others.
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

    /// Tells it the lab's protocols, and checks it against a scenario.
    pub(crate) fn bind(&self, scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<(), String> {
        self.registry.get_or_init(|| registry.to_vec());
        self.query.check(&changed(scenario, &self.changes, registry)?)
    }

    /// Its number for a scenario, up to a moment or to the end; or why there is none.
    pub(crate) fn of(&self, scenario: &Scenario, now: Option<Ns>) -> Result<Number, String> {
        self.among(scenario, now, self.registry.get().ok_or("this measure belongs to no lab")?)
    }

    /// The same with these protocols.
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

/// Measures a scenario's run, unless that was done lately.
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
        results.truncate(KEPT - 1);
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

/// The subject `request p99 get` in a span of a run: the call that stands for that quantity. `None`: it is another subject.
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
