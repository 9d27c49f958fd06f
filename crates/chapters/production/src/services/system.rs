//! Resolves the names in a description, and checks constraints that span several fields.

use lightcone_sim::scenario::Latency;
use lightcone_sim::validate::MAX_SERVERS;
use lightcone_sim::{NodeId, Ns};
use serde::Deserialize;
use serde_json::json;

use super::description::{Call, Full, Health, Load, Need, OverLimit, Params, TIER, Tier};
use super::fields::complete;
use super::op::{Change, Word};

/// Shorter periods would fill a run with checks.
const MIN_PERIOD: Ns = Ns::ms(1);

#[derive(Debug)]
pub(super) struct System {
    /// The tiers in order, and after them the clients.
    pub roles: Vec<Role>,
    /// The feature flags, indexed by bit position.
    pub flags: Vec<String>,
}

/// The resolved configuration of one tier, or of the clients.
#[derive(Debug)]
pub(super) struct Role {
    pub tier: Tier,
    pub servers: Servers,
    pub routes: Vec<Route>,
    pub classes: Vec<(Word, Latency)>,
    pub flag_service: Option<Servers>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Servers {
    first: u16,
    pub count: u16,
}

#[derive(Debug)]
pub(super) struct Route {
    pub call: Call,
    pub to: String,
    pub servers: Servers,
    pub fan: u16,
    pub enough: u16,
    /// The concurrency limit: the call's `limit`, capped at this caller's share of the target tier's capacity if that
    /// tier uses backpressure.
    pub limit: u32,
    /// A new call fails if this many are already in flight or held back.
    pub fails_at: Option<u32>,
    /// The initial and the maximum backoff before resending a request that was pushed back.
    pub offer_pauses: (Ns, Ns),
    pub class: Option<Word>,
    /// The bitmask of the call's feature flag, or 0 if it has none.
    pub flag: u32,
    pub via: Option<NodeId>,
}

impl Servers {
    pub fn node(self, index: usize) -> NodeId {
        NodeId::server(self.first + index as u16)
    }

    pub fn index_of(self, node: NodeId) -> Option<usize> {
        let index = node.number().checked_sub(self.first)?;
        (!node.is_client() && index < self.count).then_some(index.into())
    }

    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        (self.first..self.first + self.count).map(NodeId::server)
    }
}

impl System {
    pub fn new(params: &Params, clients: u16) -> Result<System, String> {
        let (mut call, mut tiers) = params.read()?;
        check_tiers(&tiers)?;
        if call.need != Need::Required
            || call.class.is_some()
            || call.flag.is_some()
            || call.percent < 1_000_000
        {
            return Err(
                "`clients`: `need`, `class`, `flag` and `percent` are for the calls of a tier".to_owned()
            );
        }
        call.to.get_or_insert_with(|| tiers[0].name.clone());
        let plain = Tier::deserialize(complete("", &json!({}), TIER)?).map_err(|error| error.to_string())?;
        tiers.push(Tier { name: String::new(), count: clients, calls: vec![call], ..plain });
        let mut flags: Vec<String> = Vec::new();
        for flag in tiers.iter().flat_map(|tier| &tier.calls).filter_map(|call| call.flag.as_ref()) {
            if !flags.contains(flag) {
                flags.push(flag.clone());
            }
        }
        if flags.len() > 32 {
            return Err(format!("the calls name {} flags; at most 32 are possible", flags.len()));
        }
        let roles = (0..tiers.len()).map(|index| role(&tiers, index, &flags)).collect::<Result<_, _>>()?;
        check_cycles(&tiers)?;
        Ok(System { roles, flags })
    }

    pub fn tiers(&self) -> &[Role] {
        &self.roles[..self.roles.len() - 1]
    }

    pub fn server_count(&self) -> u16 {
        self.tiers().iter().map(|role| role.servers.count).sum()
    }

    pub fn role_of(&self, node: NodeId) -> usize {
        let tiers = self.tiers();
        tiers.iter().position(|role| role.servers.index_of(node).is_some()).unwrap_or(tiers.len())
    }

    /// Returns the tiers that receive a change: the tier called `name`, or all flag services if a flag is changed.
    pub fn targets(&self, name: Word, change: Change) -> impl Iterator<Item = &Role> + Clone {
        self.tiers().iter().filter(move |role| match change {
            Change::Flag(..) => {
                self.flags.iter().any(|flag| flag == name.as_str())
                    && self.tiers().iter().any(|other| other.flag_service == Some(role.servers))
            }
            _ => role.tier.name == name.as_str(),
        })
    }

    /// Each server with its name: `web 1`, or `db` if it is alone in its tier.
    pub fn names(&self) -> impl Iterator<Item = (NodeId, String)> {
        self.tiers().iter().flat_map(|Role { tier, servers, .. }| {
            let name = |number| format!("{} {number}", tier.name);
            let name = move |number| if tier.count == 1 { tier.name.clone() } else { name(number) };
            servers.iter().zip((1..).map(name))
        })
    }
}

fn check_tiers(tiers: &[Tier]) -> Result<(), String> {
    if tiers.is_empty() {
        return Err(
            r#"`tiers` needs a tier, such as [{"name": "web", "workers": 1, "work": "10ms"}]"#.to_owned()
        );
    }
    let servers: u32 = tiers.iter().map(|tier| u32::from(tier.count)).sum();
    if servers > u32::from(MAX_SERVERS) {
        return Err(format!("the tiers have {servers} servers; at most {MAX_SERVERS} are possible"));
    }
    for (index, tier) in tiers.iter().enumerate() {
        let why = if tiers[..index].iter().any(|other| other.name == tier.name) {
            "another tier has the same `name`"
        } else if tier.full == Full::PushBack && (tier.queue.is_none() || tier.workers.is_none()) {
            "`push-back` needs `workers` and `queue`"
        } else if tier.health == Health::Deep && tier.calls.iter().all(|call| call.check_every.is_none()) {
            "`deep` health needs a call with `check_every`"
        } else if tier.flags_every < MIN_PERIOD {
            "`flags_every` must be at least 1 ms"
        } else {
            continue;
        };
        return Err(format!("tier `{}`: {why}", tier.name));
    }
    Ok(())
}

/// Rejects cycles in the call graph, by removing leaves until none is left.
fn check_cycles(tiers: &[Tier]) -> Result<(), String> {
    let mut left: Vec<&Tier> = tiers.iter().collect();
    let calls =
        |tier: &Tier, other: &Tier| tier.calls.iter().any(|call| call.to.as_ref() == Some(&other.name));
    while let Some(leaf) = left.iter().position(|tier| !left.iter().any(|other| calls(tier, other))) {
        left.remove(leaf);
    }
    left.first().map_or(Ok(()), |tier| Err(format!("tier `{}`: its calls lead into a cycle", tier.name)))
}

fn servers(tiers: &[Tier], index: usize) -> Servers {
    Servers { first: tiers[..index].iter().map(|tier| tier.count).sum(), count: tiers[index].count }
}

fn find(tiers: &[Tier], field: &str, name: Option<&String>) -> Result<usize, String> {
    tiers.iter().position(|tier| Some(&tier.name) == name).ok_or_else(|| {
        let known: Vec<&str> = tiers[..tiers.len() - 1].iter().map(|tier| tier.name.as_str()).collect();
        let found = name.map_or(String::new(), |name| format!(", not `{name}`"));
        format!("`{field}` must name one of the tiers {}{found}", known.join(", "))
    })
}

fn role(tiers: &[Tier], index: usize, flags: &[String]) -> Result<Role, String> {
    let tier = &tiers[index];
    let at = |call: usize| match tier.name.as_str() {
        "" => "`clients`".to_owned(),
        name => format!("tier `{name}`: call {call}"),
    };
    let routes = tier.calls.iter().zip(1..).map(|(call, number)| {
        route(tiers, tier, call, flags).map_err(|why| format!("{}: {why}", at(number)))
    });
    let flag_service = tier.flags_from.as_ref().map(|name| find(tiers, "flags_from", Some(name)));
    let flag_service = flag_service.transpose().map_err(|why| format!("tier `{}`: {why}", tier.name))?;
    Ok(Role {
        tier: tier.clone(),
        servers: servers(tiers, index),
        routes: routes.collect::<Result<_, _>>()?,
        classes: tier.classes.iter().map(|class| (Word::new(&class.name), class.work.clone())).collect(),
        flag_service: flag_service.map(|index| servers(tiers, index)),
    })
}

fn route(tiers: &[Tier], from: &Tier, call: &Call, flags: &[String]) -> Result<Route, String> {
    let index = find(tiers, "to", call.to.as_ref())?;
    let Tier { name, count, .. } = &tiers[index];
    let reach = call.shard.unwrap_or(*count);
    let fan = if call.fan == 0 { reach } else { call.fan };
    let enough = call.enough.unwrap_or(fan);
    for (field, number, most) in [("shard", reach, *count), ("fan", fan, reach), ("enough", enough, fan)] {
        if number > most {
            return Err(format!(
                "`{field}` is {number}; with these servers of `{name}` it can be at most {most}"
            ));
        }
    }
    if !call.weights.is_empty() && call.weights.len() != usize::from(*count) {
        return Err(format!("`weights` needs {count} numbers, one for each server of `{name}`"));
    }
    if call.check_every.map_or(call.load == Load::Reported, |every| every < MIN_PERIOD) {
        return Err("health checks and reported loads need a `check_every` of at least 1 ms".to_owned());
    }
    if call.flag.is_some() && from.flags_from.is_none() {
        return Err("`flag` needs `flags_from` in the calling tier".to_owned());
    }
    let via = call.via.as_ref().map(|name| find(tiers, "via", Some(name))).transpose()?;
    let callers = caller_count(tiers, name);
    let share = share_of_room(&tiers[index], callers);
    let pause = tiers[index].work.usual().max(MIN_PERIOD);
    Ok(Route {
        call: call.clone(),
        to: name.clone(),
        servers: servers(tiers, index),
        fan,
        enough,
        limit: call.limit.into_iter().chain(share).min().unwrap_or(u32::MAX),
        fails_at: call.limit.filter(|_| call.over_limit == OverLimit::Fail),
        offer_pauses: (pause, Ns(pause.0.saturating_mul(callers.max(8).into()))),
        class: call.class.as_deref().map(Word::new),
        flag: flags.iter().position(|flag| call.flag.as_ref() == Some(flag)).map_or(0, |bit| 1 << bit),
        via: via.map(|index| servers(tiers, index).node(0)),
    })
}

fn caller_count(tiers: &[Tier], name: &str) -> u32 {
    let calls = |tier: &Tier| tier.calls.iter().filter(|call| call.to.as_deref() == Some(name)).count();
    tiers.iter().map(|tier| calls(tier) as u32 * u32::from(tier.count)).sum()
}

/// Each caller's share of the tier's capacity (workers plus queue slots). `None` unless the tier is bounded and uses
/// backpressure.
fn share_of_room(to: &Tier, callers: u32) -> Option<u32> {
    let room = (to.workers? + to.queue?) * u32::from(to.count);
    (to.full == Full::PushBack).then(|| (room / callers.max(1)).max(1))
}
