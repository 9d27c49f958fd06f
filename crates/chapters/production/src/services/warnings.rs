//! Warns about settings that are valid but have no effect.

use lightcone_building_blocks::load::balancer::Pick;
use lightcone_sim::scenario::spelling;
use lightcone_sim::{Action, Ns, Scenario};
use serde_json::Value;

use super::description::{CALL, Call, Params, TIER};
use super::fields::{Field, excerpt};
use super::op::{Change, Op, VERBS};
use super::system::{Role, Route, System};

/// Field names, whether their precondition holds, and a description of that precondition.
type Rule = (&'static [&'static str], bool, &'static str);

/// Returns a warning for each field without effect, each tier that gets no requests, and each change that has no
/// target.
pub fn warnings(scenario: &Scenario) -> Vec<String> {
    let Ok(params) = serde_json::from_value::<Params>(scenario.params.clone().into()) else {
        return Vec::new();
    };
    let Ok(system) = System::new(&params, 1) else { return Vec::new() };
    let scripted = scenario.script.iter().filter_map(|entry| match &entry.action {
        Action::Op { op, .. } => Some(op.as_str()),
        _ => None,
    });
    let mut ops: Vec<&str> = scenario.workload.ops.iter().map(|op| op.op.as_str()).chain(scripted).collect();
    ops.sort_unstable();
    ops.dedup();
    let classes: Vec<&str> = ops
        .iter()
        .filter_map(|op| op.split_whitespace().next())
        .filter(|word| !VERBS.contains(word))
        .collect();
    let (clients, reached) = (&system.roles[system.tiers().len()], reached(&system));
    let mut all = idle_fields("`clients`", &params.clients, CALL, &call_rules(&clients.routes[0], 0));
    for (index, role) in system.tiers().iter().enumerate() {
        let (tier, written) = (format!("tier `{}`", role.tier.name), &params.tiers[index]);
        if !reached.contains(&index) {
            all.push(format!("{tier} gets no requests: no call leads to it from the clients"));
        }
        all.extend(idle_fields(&tier, written, TIER, &tier_rules(&system, role)));
        all.extend(role.tier.classes.iter().filter_map(|class| unknown_class(&tier, &class.name, &classes)));
        for (number, route) in role.routes.iter().enumerate() {
            let call = format!("{tier}: call {}", number + 1);
            all.extend(idle_fields(&call, &written["calls"][number], CALL, &call_rules(route, number)));
            all.extend(route.call.class.iter().filter_map(|class| unknown_class(&call, class, &classes)));
        }
    }
    all.extend(
        ops.iter()
            .filter_map(|op| Some(format!("`{}` has no effect: {}", excerpt(op), idle_change(&system, op)?))),
    );
    all
}

fn reached(system: &System) -> Vec<usize> {
    let (mut reached, mut next) = (Vec::new(), vec![system.tiers().len()]);
    while let Some(index) = next.pop() {
        if !reached.contains(&index) {
            reached.push(index);
            let role = &system.roles[index];
            let called = role.routes.iter().map(|route| route.servers).chain(role.flag_service);
            let nodes =
                called.map(|servers| servers.node(0)).chain(role.routes.iter().filter_map(|route| route.via));
            next.extend(nodes.map(|node| system.role_of(node)));
        }
    }
    reached
}

fn idle_fields(place: &str, written: &Value, fields: &[Field], rules: &[Rule]) -> Vec<String> {
    let warning = |field: &Field| {
        let (.., condition) =
            rules.iter().find(|(names, is_met, _)| !is_met && names.contains(&field.name))?;
        let default = field.kind.normal(&serde_json::from_str(field.default).ok()?);
        (Some(field.kind.normal(&written[field.name])?) != default)
            .then(|| format!("{place}: `{}` has no effect without {condition}", field.name))
    };
    fields.iter().filter_map(warning).collect()
}

fn is_checked(system: &System, role: &Role) -> bool {
    let mut routes = system.roles.iter().flat_map(|caller| &caller.routes);
    routes.any(|route| route.servers == role.servers && route.call.check_every.is_some())
}

fn tier_rules(system: &System, role: &Role) -> Vec<Rule> {
    let tier = &role.tier;
    let can_wait = tier.workers.is_some() || tier.batch > 1 && tier.batch_wait > Ns::ZERO;
    let mut calls = system.roles.iter().flat_map(|caller| &caller.tier.calls);
    vec![
        (&["queue", "order", "full", "queue_checks"], can_wait, "`workers`"),
        (&["full"], tier.queue.is_some(), "`queue`"),
        (
            &["deadlines"],
            calls.any(|call| call.timeout.or(call.deadline).is_some()),
            "a caller's `timeout` or `deadline`",
        ),
        (&["blocking"], !tier.calls.is_empty(), "`calls`"),
        (&["slow_work"], tier.slow_percent > 0, "`slow_percent`"),
        (&["batch"], can_wait, "`workers` or `batch_wait`"),
        (&["batch_wait"], tier.batch > 1, "a `batch` above 1"),
        (&["cold_percent"], tier.cold > Ns::ZERO, "`cold`"),
        (&["health", "queue_checks"], is_checked(system, role), "a caller's `check_every`"),
        (&["bad_percent"], tier.bad_version.is_some(), "`bad_version`"),
        (&["halt_percent"], tier.bake > Ns::ZERO, "`bake`"),
        (&["flags_every", "flags_expire", "flags_default"], tier.flags_from.is_some(), "`flags_from`"),
        (&["flags_from"], tier.calls.iter().any(|call| call.flag.is_some()), "a call with a `flag`"),
    ]
}

/// `index` is the call's index within its tier.
fn call_rules(Route { call, servers, fan, .. }: &Route, index: usize) -> Vec<Rule> {
    let Call { attempts, backoff, hedge, .. } = *call;
    let [timeout, deadline] = [call.timeout, call.deadline].map(|time| time.unwrap_or(Ns::NEVER));
    vec![
        (&["pick"], servers.count > 1, "several servers to pick from"),
        (&["timeout"], timeout <= deadline, "a `deadline` that is longer"),
        (&["budget_percent"], attempts > 1 || hedge.is_some(), "`attempts` above 1 or a `hedge`"),
        (&["budget_tokens"], call.budget_percent.is_some(), "`budget_percent`"),
        (&["jitter", "backoff_max"], backoff > Ns::ZERO, "`backoff`"),
        (&["backoff"], attempts > 1, "`attempts` above 1"),
        (&["hedge"], hedge < Some(timeout.min(deadline)), "a `timeout` and `deadline` that are longer"),
        (&["breaker_wait"], call.breaker.is_some(), "`breaker`"),
        (&["over_limit"], call.limit.is_some(), "`limit`"),
        (&["cache_ttl"], call.cache.is_some(), "`cache`"),
        (&["beside"], index > 0, "a call before it"),
        (&["enough"], *fan > 1, "a `fan` to several servers"),
        (&["batch"], call.items > 1, "`items` above 1"),
        (&["check_misses", "fail_open"], call.check_every.is_some(), "`check_every`"),
        (&["load"], matches!(call.pick, Pick::Least | Pick::Two), "the `pick` `least` or `two`"),
        (&["shuffle"], call.shard.is_some(), "`shard`"),
    ]
}

/// Warns if no operation has this class. Stays silent if there are no requests or a class is a template, since any
/// class may then occur.
fn unknown_class(place: &str, class: &str, classes: &[&str]) -> Option<String> {
    let is_unknown =
        !classes.is_empty() && classes.iter().all(|known| *known != class && !known.contains('{'));
    is_unknown
        .then(|| format!("{place}: no operation has the class `{class}`{}", spelling::hint(class, classes)))
}

/// Explains why an operator's change has no effect. Returns `None` for all other operations.
fn idle_change(system: &System, op: &str) -> Option<String> {
    let Op::Change(name, number, change) = op.parse().ok()? else { return None };
    let Some(role) = system.targets(name, change).next() else {
        let (kind, known): (_, Vec<&str>) = match change {
            Change::Flag(..) => ("flag", system.flags.iter().map(String::as_str).collect()),
            _ => ("tier", system.tiers().iter().map(|role| role.tier.name.as_str()).collect()),
        };
        let only = if known.is_empty() { "" } else { ", only " };
        return Some(format!("there is no {kind} `{name}`{only}{}", known.join(", ")));
    };
    if let Some(number) = number.filter(|number| !(1..=role.servers.count).contains(number)) {
        return Some(format!("tier `{name}` has no server {number}: its `count` is {}", role.servers.count));
    }
    (change == Change::Drain(true) && !is_checked(system, role))
        .then(|| format!("no caller of `{name}` has `check_every`"))
}
