//! A deleted item stays deleted, and a small system in which all schedules are searched: a client writes an item and deletes it.
//!
//! Which partner a site picks is part of a schedule, so the search tries each of them.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::explored::{Broken, Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::ids::NodeId;
use lightcone_sim::single_step::Local;

use super::{Epidemic, Params, STAYS_DELETED, Stamp, Variant};
use crate::digest::digest;

/// A deletion has spread.
const SPREAD: &str = "a site hears of a deletion from another site";

/// The site has had this item.
fn had(site: NodeId, key: &EcoString, stamp: Stamp) -> u64 {
    digest((site, key, stamp))
}

/// An item of this key was deleted at the site.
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
        // A site without certificates still tells that the item is gone, as long as the news is hot.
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

impl Modelled for Epidemic {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "sites", 3),
        ("compare", "1: sites compare all they have; 0: they tell rumours", 1),
        ("variant", "the rule that is left out: 0 none, 1 no-certificates", 0),
        ("timeouts", "cycles that sites may begin, in all", 3),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("variant", 1)], STAYS_DELETED),
        (&[("variant", 1), ("compare", 0)], STAYS_DELETED),
        (&[("amnesias", 1)], STAYS_DELETED),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Epidemic>, String> {
        let variant = match set("variant") {
            0 => Variant::Correct,
            1 => Variant::NoCertificates,
            _ => return Err("there are variants 0 and 1".to_owned()),
        };
        let anti_entropy = u64::from(set("compare") > 0);
        let params = Params { variant, anti_entropy, ..Params::default() };
        let calls = vec![vec!["write x 1".to_owned(), "delete x".to_owned()]];
        Ok(System { params, servers: set("nodes"), calls })
    }
}
