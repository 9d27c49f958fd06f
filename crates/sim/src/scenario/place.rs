//! Node locations, and the latencies between them.

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use super::Network;
use super::entry::{Fields, Read};
use super::shorthand::time;
use super::written::object;
use crate::{NodeId, Ns};

/// A city, or a data centre, with some of the nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Place {
    pub name: String,
    pub nodes: Vec<NodeId>,
    /// The extra latency to each earlier place in the list.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub away: Vec<Ns>,
}

impl Network {
    /// The extra latency between the places of two nodes; zero within one place.
    pub fn apart(&self, one: NodeId, other: NodeId) -> Ns {
        let place = |node| self.places.iter().position(|place| place.nodes.contains(&node));
        let (Some(one), Some(other)) = (place(one), place(other)) else { return Ns::ZERO };
        let away = self.places[one.max(other)].away.get(one.min(other));
        away.copied().filter(|_| one != other).unwrap_or_default()
    }
}

fn place(fields: &mut Fields) -> Read<Place> {
    let (name, nodes, away) = (fields.words("name")?, fields.take("nodes"), fields.take("away"));
    let nodes = nodes.as_ref().and_then(Value::as_array);
    let nodes = nodes.and_then(|nodes| nodes.iter().map(|node| node.as_str()?.parse().ok()).collect());
    let away = away.unwrap_or_else(|| Value::Array(Vec::new()));
    let away = away.as_array().and_then(|away| away.iter().map(|span| time("away", span).ok()).collect());
    Ok(Place {
        name,
        nodes: nodes.ok_or("`nodes` must be a list of nodes")?,
        away: away.ok_or("`away` must be a list of times, one for each place before this one")?,
    })
}

impl<'de> Deserialize<'de> for Place {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Place, D::Error> {
        object(from, "places", place)
    }
}
