//! Checks by exhaustive search that a deleted item stays deleted. One client writes an item and deletes it. The search
//! tries every choice of partner.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::digest::digest;
use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched};
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::{NodeId, Scenario};

use super::{Epidemic, Params, STAYS_DELETED, Stamp, Variant};

const SPREAD: &str = "a site hears of a deletion from another site";

/// The milestone key for "`site` has stored this version of `key`".
fn had(site: NodeId, key: &EcoString, stamp: Stamp) -> u64 {
    digest((site, key, stamp))
}

/// The milestone key for "`key` was deleted at `site`".
fn deleted(site: NodeId, key: &EcoString) -> u64 {
    digest((site, key))
}

impl Explored for Epidemic {
    const PROPERTIES: &'static [&'static str] = &[STAYS_DELETED];
    const LOOKS_BETWEEN: bool = true;
    const SOMETIMES: &'static [&'static str] = &[SPREAD];

    fn milestones(&self, me: NodeId, local: &Local<Epidemic>) -> Vec<Milestone> {
        let milestone = |about, text| Milestone { property: STAYS_DELETED, about, is: 0, text };
        let items = &local.stable;
        let here = items.iter().filter(|(_, item)| item.value.is_some());
        let here = here.map(|(key, item)| milestone(had(me, key, item.stamp), format!("{me} has had {key}")));
        let certified = items.iter().filter(|(_, item)| item.value.is_none()).map(|(key, _)| key);
        // Without death certificates, a deletion shows only as a hot key that has no item.
        let hot = local.state.iter().flat_map(|site| site.hot_keys());
        let gone = certified.chain(hot.filter(|key| !items.contains_key(*key)));
        here.chain(gone.map(|key| milestone(deleted(me, key), format!("{key} was deleted at {me}"))))
            .collect_vec()
    }

    fn between(&self, before: &World<'_, Epidemic>, after: &World<'_, Epidemic>) -> Result<(), Broken> {
        let was = |about: u64| before.milestones.iter().any(|milestone| milestone.about == about);
        for ((site, before), (_, after)) in before.nodes.iter().zip(&after.nodes) {
            let came = after.stable.iter().filter(|(key, item)| before.stable.get(*key) != Some(*item));
            for (key, item) in came.filter(|(_, item)| item.value.is_some()) {
                if was(had(*site, key, item.stamp)) && was(deleted(*site, key)) {
                    let text = format!("{key} was deleted at {site}, and is back.");
                    return Err(Broken { property: STAYS_DELETED, text });
                }
            }
        }
        Ok(())
    }

    fn sometimes(&self, me: NodeId, local: &Local<Epidemic>) -> Vec<&'static str> {
        let heard = local.stable.values().any(|item| item.value.is_none() && item.stamp.1 != me);
        if heard { vec![SPREAD] } else { Vec::new() }
    }
}

impl Searched for Epidemic {
    const MODEL: Model = Model {
        settings: &[
            ("nodes", "sites", 3),
            ("compare", "1: sites compare all they have; 0: they tell rumours", 1),
            ("variant", "the rule that is left out: 0 none, 1 no-certificates", 0),
            ("timeouts", "cycles that sites may begin, in all", 3),
        ],
        broken_by: &[
            (&[("variant", 1)], STAYS_DELETED),
            (&[("variant", 1), ("compare", 0)], STAYS_DELETED),
            (&[("amnesias", 1)], STAYS_DELETED),
        ],
        of_runs: Some(ScenarioSearch {
            refusal: |scenario, _| counted_cycles(scenario),
            ..ScenarioSearch::usual::<Epidemic>()
        }),
        ..Model::new::<Epidemic>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let variant = context.variant(&Variant::ALL)?;
    let anti_entropy = u64::from(context.number::<u64>("compare")? > 0);
    let params = Params { variant, anti_entropy, ..Params::default() };
    let calls = [vec!["write x 1".to_owned(), "delete x".to_owned()]];
    context.with_clients::<Epidemic>(params, context.number("nodes")?, &calls)
}

fn counted_cycles(scenario: &Scenario) -> Option<&'static str> {
    let cycles = scenario.params.get("anti_entropy")?.as_u64()?;
    (cycles > 1).then_some(
        "clocks stand still here, so sites cannot count cycles. Set `anti_entropy` to 1, and they compare in every cycle",
    )
}
