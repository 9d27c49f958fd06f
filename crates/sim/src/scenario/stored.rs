//! A scenario as files and links hold it. There its moves, remarks, puzzle and names of calls stand among the parameters.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::{ClockSpec, Entry, Network, Workload, demo, moves, shorthand};
use crate::scenario::faults::Fault;
use crate::validate::BadScenario;
use crate::{NodeId, Ns, Scenario, sorted};

const MOVES: &str = "played-moves";
const REMARKS: &str = "demo-remarks";
const PUZZLE: &str = "puzzle-text";
const CALL_NAMES: &str = "call-names";

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename = "Scenario", expecting = "struct Scenario")]
pub(super) struct Stored {
    version: u32,
    protocol: String,
    #[serde(default)]
    params: Map<String, Value>,
    nodes: u16,
    #[serde(default, skip_serializing_if = "sorted::Map::is_empty")]
    names: sorted::Map<NodeId, String>,
    #[serde(default)]
    network: Network,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    faults: Vec<Fault>,
    #[serde(default)]
    clocks: sorted::Map<NodeId, ClockSpec>,
    #[serde(default)]
    workload: Workload,
    seed: u64,
    #[serde(deserialize_with = "shorthand::deserialize_time")]
    until: Ns,
    #[serde(default)]
    script: Vec<Entry>,
}

impl From<Scenario> for Stored {
    fn from(mut scenario: Scenario) -> Stored {
        let mut params = std::mem::take(&mut scenario.params);
        params.extend(scenario.stored_params());

        let Scenario {
            version,
            protocol,
            nodes,
            names,
            network,
            faults,
            clocks,
            workload,
            seed,
            until,
            script,
            ..
        } = scenario;
        Stored {
            version,
            protocol,
            params,
            nodes,
            names,
            network,
            faults,
            clocks,
            workload,
            seed,
            until,
            script,
        }
    }
}

impl TryFrom<Stored> for Scenario {
    type Error = BadScenario;

    fn try_from(stored: Stored) -> Result<Scenario, BadScenario> {
        let Stored {
            version,
            protocol,
            params,
            nodes,
            names,
            network,
            faults,
            clocks,
            workload,
            seed,
            until,
            script,
        } = stored;
        let empty = Scenario::new(&protocol, nodes);
        let mut scenario =
            Scenario { version, names, network, faults, clocks, workload, seed, until, script, ..empty };

        for (name, value) in params {
            scenario.set_stored_param(&name, value)?;
        }
        Ok(scenario)
    }
}

impl Scenario {
    /// The parameters as a file or a link has them.
    pub fn stored_params(&self) -> Map<String, Value> {
        let fields = [
            (MOVES, self.moves.as_ref().map(json)),
            (REMARKS, (!self.remarks.is_empty()).then(|| json(&self.remarks))),
            (PUZZLE, self.puzzle.as_ref().map(json)),
            (CALL_NAMES, (!self.call_names.is_empty()).then(|| json(&self.call_names))),
        ];

        let mut params = self.params.clone();
        params.extend(fields.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))));
        params
    }

    /// Takes a parameter of a file or a link.
    pub fn set_stored_param(&mut self, name: &str, value: Value) -> Result<(), BadScenario> {
        match name {
            MOVES => return self.set_stored_moves(value),
            REMARKS => return self.set_stored_remarks(value),
            PUZZLE => self.puzzle = Some(read(value, "the puzzle is invalid")?),
            CALL_NAMES => self.call_names = read(value, "the names of calls are invalid")?,
            _ => _ = self.params.insert(name.to_owned(), value),
        }
        Ok(())
    }

    /// Takes the `moves` of a saved file.
    pub fn set_stored_moves(&mut self, value: Value) -> Result<(), BadScenario> {
        self.moves = Some(read(value, "the moves are invalid")?);
        moves::check(self)
    }

    /// Takes the `remarks` of a saved file.
    pub fn set_stored_remarks(&mut self, value: Value) -> Result<(), BadScenario> {
        self.remarks = read(value, "the demo's notes are invalid")?;
        demo::check(self)
    }
}

fn json(value: &impl Serialize) -> Value {
    serde_json::to_value(value).unwrap_or_default()
}

fn read<T: DeserializeOwned>(value: Value, refusal: &str) -> Result<T, BadScenario> {
    serde_json::from_value(value).map_err(|error| BadScenario(format!("{refusal}: {error}")))
}
