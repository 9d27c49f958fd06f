//! Lets the explorer search all schedules of a program.

use ecow::EcoString;
use lightcone_building_blocks::model::{Model, ScenarioSearch, Searched};
use lightcone_explore::{AnyModel, Narrowed, Runs};
use lightcone_sim::exploration::explored::{
    Broken, Contents, Explored, LINEARIZABLE, Milestone, Object, World,
};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::protocol::start_session;
use lightcone_sim::{NodeId, Scenario, validate};

use crate::applied::SAME_ENTRIES;
use crate::client::Ret;
use crate::declarations::Purpose;
use crate::js::Program;
use crate::names::{lasting, lasting_list};
use crate::protocol::{Op, Own, Params, State};
use crate::system::Snapshot;
use crate::watch::{NO_EXCEPTION, exception};

/// Leaves the clients' time-outs out of the search. A client that gives up learns nothing, and each time-out would
/// multiply the states.
const NO_CLIENT_TIMEOUTS: Narrowed<Own> = Narrowed {
    words: "clients never time out",
    fires: |_, me, _, _| !me.is_client(),
    arrives: |_, _, _, _| true,
};

/// Returns the properties that the explorer can check for a scenario's program, and whether it can also check
/// linearizability.
pub fn capabilities(scenario: &Scenario) -> (&'static [&'static str], bool) {
    let Ok(own) = validate::protocol::<Own>(scenario) else { return (Own::PROPERTIES, false) };
    let names = [NO_EXCEPTION]
        .into_iter()
        .chain(own.agreements())
        .chain(own.watched(Purpose::Invariant).map(lasting));
    let (settings, mut verbs) = (&own.rules().settings, own.script.sample.all(Purpose::Call));
    // Offer linearizability only if clients never end a call as refused: the explorer's check cannot handle refusals.
    let is_store = verbs.all(|verb| ["get", "put", "cas", "propose"].contains(&verb.name.as_str()))
        && (settings.retries || !own.script.program.uses_builtin("refuse"));
    (lasting_list(names.collect()), is_store && settings.promises.contains(&LINEARIZABLE))
}

/// Describes the runs that a search of a program leaves out.
pub fn assumptions(source: &str) -> &'static str {
    if Program::parse(source).is_ok_and(|program| program.uses_builtin("Math.random")) {
        "clients never time out, and Math.random() is 1/8, 3/8, 5/8 or 7/8"
    } else {
        NO_CLIENT_TIMEOUTS.words
    }
}

fn apply_to_store(contents: &mut Contents, op: &Op) -> EcoString {
    let current = |key: &str| contents.get(key).map_or("nil", String::as_str);
    let (key, value) = match op.0.split(' ').collect::<Vec<_>>()[..] {
        ["put", key, value] => (key, value),
        ["cas", key, old, value] if current(key) == old => (key, value),
        // The first proposal is decided. No key is empty, so the decision takes the place of none.
        ["propose", value] => {
            return contents.entry(String::new()).or_insert_with(|| value.to_owned()).as_str().into();
        }
        ["cas", ..] => return "failed".into(),
        ["get", key] => return current(key).into(),
        _ => return "nil".into(),
    };
    contents.insert(key.to_owned(), value.to_owned());
    "ok".into()
}

impl Searched for Own {
    const MODEL: Model = Model {
        settings: &[("timeouts", "timers that may fire, in all; 0: any number", 1)],
        of_runs: Some(ScenarioSearch {
            calls: 1,
            make: |scenario| {
                let runs = Runs::of::<Own>(start_session::<Own>);
                let own: Own = validate::protocol(scenario)?;
                let watches_applied = own.watches_applied();

                let mut model = AnyModel::new(own, scenario.node_set(), Some(NO_CLIENT_TIMEOUTS), runs);
                if !watches_applied {
                    model.skip_between();
                }
                Ok(model)
            },
            ..ScenarioSearch::usual::<Own>()
        }),
        ..Model::new::<Own>(|context| {
            let params =
                Params { source: include_str!("../programs/start.js").to_owned(), ..Params::default() };
            context.narrowed::<Own>(
                params,
                3,
                &[vec!["put x 1".to_owned()], vec!["get x".to_owned()]],
                Some(NO_CLIENT_TIMEOUTS),
            )
        })
    };
}

impl Explored for Own {
    const PROPERTIES: &'static [&'static str] = &[NO_EXCEPTION];
    const LOOKS_AT_ALL: bool = true;
    const LOOKS_BETWEEN: bool = true;
    const OBJECT: Option<Object<Own>> = Some(|contents, op| Ret::Reply(apply_to_store(contents, op)));

    fn milestones(&self, _: NodeId, local: &Local<Own>) -> Vec<Milestone> {
        let Some(server) = local.state.as_ref().and_then(State::server) else { return Vec::new() };
        // Report an error in a property's own function as two milestones that contradict each other, so that the search
        // finds a violation.
        let conflict = |property, text: String| {
            let milestone = |is, text: &str| Milestone {
                property,
                about: 0,
                is,
                text: text.trim_end_matches('.').to_owned(),
            };
            vec![milestone(0, &text), milestone(1, "so it cannot be checked")]
        };
        self.agreements()
            .flat_map(|name| {
                self.reached(name, server, &local.stable).unwrap_or_else(|text| conflict(name, text))
            })
            .collect()
    }

    fn always(&self, world: &World<'_, Own>) -> Result<(), Broken> {
        [NO_EXCEPTION]
            .into_iter()
            .chain(self.watched(Purpose::Invariant))
            .try_for_each(|name| self.holds(name, world))
    }

    fn between(&self, before: &World<'_, Own>, after: &World<'_, Own>) -> Result<(), Broken> {
        if !self.watches_applied() {
            return Ok(());
        }
        let loss = before.nodes.iter().zip(&after.nodes).find_map(|((_, before), (_, after))| {
            self.lost_entries(
                (before.state.as_ref()?.server()?, &before.stable),
                (after.state.as_ref()?.server()?, &after.stable),
            )
        });
        loss.map_or(Ok(()), |text| Err(Broken { property: SAME_ENTRIES, text }))
    }

    fn holds(&self, property: &str, world: &World<'_, Own>) -> Result<(), Broken> {
        let servers = world.nodes.iter().filter(|(node, _)| !node.is_client());
        let mut servers =
            servers.map(|(_, local)| (local.state.as_ref().and_then(State::server), &local.stable));
        let text = match property {
            NO_EXCEPTION => servers.find_map(|(server, _)| exception(server?)),
            _ => self.broken(
                property,
                &servers.map(|(server, disk)| Snapshot::new(server, disk)).collect::<Vec<_>>(),
            ),
        };
        text.map_or(Ok(()), |text| Err(Broken { property: lasting(property), text }))
    }
}
