//! Checks that a predicate names only things that its run has.

use lightcone_sim::monitor::find_named;
use lightcone_sim::scenario::KINDS;
use lightcone_sim::{ProtocolEntry, Scenario};

use crate::blocks::parse;
use crate::error::{TextError, instead};
use crate::predicate::{Name, Predicate};

/// The most clients that a predicate from `Predicate::read` may name. Later calls can add clients to its run.
const MAX_CLIENTS: u16 = 9;

pub(crate) struct Known<'a> {
    pub entry: &'a ProtocolEntry,
    pub monitors: &'a [&'static str],
    pub scenario: &'a Scenario,
    pub registry: &'a [ProtocolEntry],
}

impl Known<'_> {
    /// Checks the invariants, nodes and actions, and binds the quantities.
    pub fn check(&self, source: &str, predicate: &Predicate) -> Result<(), TextError> {
        let nodes = self.scenario.node_set();
        for name in predicate.names() {
            match name {
                Name::Monitor(name) if find_named(self.monitors, name).is_none() => {
                    let known = instead(name, self.monitors.iter().copied());
                    let title = self.entry.title;
                    return Err(TextError::new(format!("{title} has no invariant `{name}`: {known}"))
                        .near(source, name));
                }
                Name::Node(node) if nodes.index(node).is_none() => {
                    let name = node.to_string();
                    let known: Vec<String> = nodes.iter().map(|node| node.to_string()).collect();
                    let text = format!(
                        "there is no node `{name}`: {}",
                        instead("", known.iter().map(String::as_str))
                    );
                    return Err(TextError::new(text).near(source, &format!("\"{name}\"")));
                }
                Name::Deed(name) if !KINDS.contains(&name) => {
                    let text = format!("no script entry does `{name}`: {}", instead(name, KINDS));
                    return Err(TextError::new(text).near(source, name));
                }
                Name::Quantity(quantity) => {
                    let name = quantity.query.quantity.to_string();
                    let bound = quantity.bind(self.scenario, self.registry);
                    bound.map_err(|why| TextError::new(why).near(source, &name))?;
                }
                _ => {}
            }
        }
        Ok(())
    }
}

impl Predicate {
    /// Reads a predicate in TOML, with or without its outer braces, for the runs that continue `scenario`.
    pub fn read(text: &str, scenario: &Scenario, entry: &ProtocolEntry) -> Result<Predicate, String> {
        let bare = text.trim().strip_prefix('{').and_then(|it| it.strip_suffix('}')).unwrap_or(text);
        let source = format!("when = {{ {bare} }}");
        let Block { when } = parse(&source).map_err(|error| error.text)?;

        let monitors =
            &(entry.start)(scenario.clone()).map_err(|bad| bad.to_string())?.simulation().declared_monitors();
        let mut scenario = scenario.clone();
        scenario.workload.clients = scenario.workload.clients.max(MAX_CLIENTS);
        let known = Known { entry, monitors, scenario: &scenario, registry: &[*entry] };
        known.check(&source, &when).map_err(|error| error.text)?;
        Ok(when)
    }
}

#[derive(serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct Block {
    when: Predicate,
}
