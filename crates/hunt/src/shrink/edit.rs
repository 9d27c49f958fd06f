//! The plain edits of a timed run, and the order in which the shrinker tries them.

use lightcone_sim::ids::{EntryId, EventId, MsgId, OpSource};
use lightcone_sim::scenario::{CutRule, Latency};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::size::{ORDINARY_LATENCY, has_chance};
use super::timed::SLACK;
use super::{cuts, gaps, nodes};
use crate::draw;
use crate::hunt::Hunt;
use crate::script::{self, Writer};
use crate::trial::Trial;

#[derive(PartialEq)]
pub(super) enum Edit {
    Remove(Vec<EntryId>),
    Replace {
        entries: Vec<EntryId>,
        at: Ns,
        action: Action,
    },
    /// Removes the entries that begin after the failure.
    RemoveFuture,
    /// Ends the run soon after its failure, so that later attempts are cheaper.
    EndSooner,
    RemoveParam(String),
    RemoveLink(usize),
    RemoveClients(Vec<NodeId>),
    /// Removes these clients, which renumbers the later ones. Their scripted calls are first pinned to the servers that
    /// they used, because a renumbered client may choose another.
    RemoveIdleClients(Vec<NodeId>),
    /// Applies only while the run has `among` servers.
    RemoveServers {
        gone: Vec<NodeId>,
        among: u16,
    },
    /// Applies this item of [`SIMPLIFICATIONS`].
    Simplify(usize),
    LimitGaps(Ns),
    ShortenGap {
        gap: usize,
        percent: u64,
    },
    /// Removes all scripted faults, and sets the scenario's seed to this value.
    Calm(u64),
    /// Drops a message instead of delaying it.
    Lose(EntryId),
    /// Replaces random network faults with script entries.
    PinChance,
    /// Replaces the workload with scripted calls.
    PinCalls,
}

const SIMPLIFICATIONS: [fn(&mut Scenario); 10] = [
    |scenario| scenario.faults.clear(),
    |scenario| scenario.network.loss_ppm = 0,
    |scenario| scenario.network.duplicate_ppm = 0,
    |scenario| scenario.network.corrupt_ppm = 0,
    |scenario| scenario.network.reorder = None,
    |scenario| scenario.clocks.clear(),
    |scenario| scenario.network.links.clear(),
    |scenario| scenario.network.cut_rule = CutRule::InFlight,
    |scenario| scenario.network.latency = Latency::Constant(ORDINARY_LATENCY),
    gaps::speed_up,
];

/// A group of edits of one kind. They are generated only when the pass begins, so that they fit the run as shrunk so
/// far.
#[derive(Clone, Copy)]
pub(super) enum Pass {
    Future,
    /// Shortens the gaps that exceed this time.
    Gaps(Ns),
    Network,
    Faults,
    /// Merges faults into cuts, if the run has more faults than this.
    Cuts(usize),
    Calls,
    Params,
    Clients,
    Servers,
    /// Replaces the workload with scripted calls, and delays with losses. After these edits, the scenario seldom fails
    /// with any other seed.
    Pins,
}

impl Pass {
    /// The order of passes in one round. Long gaps are shortened early, because they make every later attempt slow. If
    /// there are many faults, they are merged into cuts before `Pass::Faults` tries to remove them.
    pub const ROUND: [Pass; 12] = [
        Pass::Future,
        Pass::Gaps(Ns::s(3)),
        Pass::Network,
        Pass::Cuts(16),
        Pass::Cuts(16),
        Pass::Faults,
        Pass::Calls,
        Pass::Params,
        Pass::Clients,
        Pass::Servers,
        Pass::Cuts(1),
        Pass::Gaps(Ns::ms(200)),
    ];

    /// Lists the edits of a run that fails at time `fails`, the most promising first.
    pub fn edits(self, hunt: &Hunt, sizes: &[u16], trial: &Trial, fails: Ns) -> Vec<Edit> {
        let scenario = &trial.scenario;
        let entries = scenario.script.iter();
        match self {
            Pass::Future => vec![Edit::EndSooner, Edit::RemoveFuture],
            Pass::Gaps(least) => gaps::edits(scenario, fails, least),
            Pass::Network => {
                let links = (0..scenario.network.links.len()).rev().map(Edit::RemoveLink);
                (0..SIMPLIFICATIONS.len()).map(Edit::Simplify).chain(links).collect()
            }
            Pass::Faults => chunks(script::faults(scenario).iter().map(script::ids))
                .map(|ids| Edit::Remove(ids.concat()))
                .collect(),
            Pass::Cuts(few) if script::count_faults(scenario) <= few => Vec::new(),
            Pass::Cuts(_) => cuts::edits(trial),
            Pass::Calls => {
                chunks(entries.filter(|it| script::is_call(it)).map(|it| it.id)).map(Edit::Remove).collect()
            }
            Pass::Params => {
                let free = scenario.params.keys().filter(|key| !hunt.fixed.params.contains(key));
                free.cloned().map(Edit::RemoveParam).collect()
            }
            Pass::Clients => {
                let idle = nodes::idle_clients(trial.session.trace());
                let any = chunks((0..scenario.workload.clients).map(NodeId::client));
                [Edit::RemoveIdleClients(idle)].into_iter().chain(any.map(Edit::RemoveClients)).collect()
            }
            Pass::Servers => {
                let among = scenario.nodes;
                nodes::spare_servers(among, sizes)
                    .into_iter()
                    .map(|gone| Edit::RemoveServers { gone, among })
                    .collect()
            }
            Pass::Pins => {
                let holds =
                    entries.filter(|it| matches!(it.action, Action::Hold { message } if !message.is_copy()));
                [Edit::PinCalls].into_iter().chain(holds.map(|entry| Edit::Lose(entry.id))).collect()
            }
        }
    }
}

/// Returns all items, then halves, then quarters, and so on. Later items go first, because removing them does not
/// disturb earlier ones.
fn chunks<T: Clone>(items: impl Iterator<Item = T>) -> impl Iterator<Item = Vec<T>> {
    let items: Vec<T> = items.collect();
    let lengths =
        std::iter::successors(Some(items.len().max(1)), |&length| (length > 1).then(|| length.div_ceil(2)));
    lengths.flat_map(move |length| items.rchunks(length).map(<[T]>::to_vec).collect::<Vec<_>>())
}

impl Edit {
    /// The nodes that the edit removes.
    pub fn gone(&self) -> &[NodeId] {
        match self {
            Edit::RemoveClients(gone) | Edit::RemoveIdleClients(gone) | Edit::RemoveServers { gone, .. } => {
                gone
            }
            _ => &[],
        }
    }

    /// Edits the scenario of a run that fails at time `fails`. Returns `None` if the edit does not fit the run.
    pub fn apply(self, mut scenario: Scenario, trial: &Trial, fails: Ns) -> Option<Scenario> {
        match self {
            Edit::Remove(ids) => scenario.script.retain(|entry| !ids.contains(&entry.id)),
            Edit::Replace { entries, at, action } => {
                Writer::new(&mut scenario).push(at, action);
                for id in entries {
                    scenario.script.remove(scenario.script.iter().position(|entry| entry.id == id)?);
                }
            }
            Edit::RemoveFuture => {
                draw::forget_after(&mut scenario, fails, 0);
                scenario.script.retain(|entry| !script::is_call(entry) || entry.at <= fails);
            }
            Edit::EndSooner => scenario.until = scenario.until.min(fails + SLACK),
            Edit::RemoveParam(key) => drop(scenario.params.remove(&key)),
            Edit::RemoveLink(index) if index >= scenario.network.links.len() => return None,
            Edit::RemoveLink(index) => drop(scenario.network.links.remove(index)),
            Edit::RemoveServers { among, .. } if among != scenario.nodes => return None,
            Edit::RemoveClients(gone) | Edit::RemoveServers { gone, .. } => {
                nodes::remove(&mut scenario, &gone)?
            }
            Edit::RemoveIdleClients(gone) => {
                pin_servers(&mut scenario, trial, *gone.first()?);
                nodes::remove(&mut scenario, &gone)?;
            }
            Edit::Simplify(index) => SIMPLIFICATIONS[index](&mut scenario),
            Edit::LimitGaps(most) => gaps::limit(&mut scenario, fails, most),
            Edit::ShortenGap { gap, percent } => gaps::shorten(&mut scenario, fails, gap, percent)?,
            Edit::Calm(seed) => {
                scenario.script.retain(script::is_call);
                scenario.seed = seed;
            }
            Edit::Lose(id) => {
                let message = script::message_of(scenario.script.iter().find(|entry| entry.id == id)?)?;
                scenario.script.retain(|entry| entry.id == id || script::message_of(entry) != Some(message));
                scenario.script.iter_mut().find(|entry| entry.id == id)?.action = Action::Drop { message };
            }
            Edit::PinChance if !has_chance(&scenario.network) => return None,
            Edit::PinChance => scenario = script::pin_chance(&*trial.session, &scenario, fails),
            Edit::PinCalls => pin_calls(&mut scenario, trial, fails),
        }
        Some(scenario)
    }
}

/// Pins each scripted call to the server that it contacted first in `trial`. Applies only to clients numbered above
/// `lowest`.
fn pin_servers(scenario: &mut Scenario, trial: &Trial, lowest: NodeId) {
    let trace = trial.session.trace();
    let first_server = |entry: EntryId| {
        let call = trace.ops().find(|call| call.id.source == OpSource::Entry(entry))?;
        let seq = trace.sends(EventId { node: call.id.client, index: call.invoked }).next()?;
        Some(trace.message(MsgId::new(call.id.client, seq))?.to)
    };
    for entry in &mut scenario.script {
        if let Action::Op { client, node: node @ None, .. } = &mut entry.action
            && *client > lowest
        {
            *node = first_server(entry.id);
        }
    }
}

fn pin_calls(scenario: &mut Scenario, trial: &Trial, until: Ns) {
    let trace = trial.session.trace();
    scenario.workload.ops.clear();
    let mut writer = Writer::new(scenario);
    for call in trace.ops().filter(|call| matches!(call.id.source, OpSource::Workload(_))) {
        let client = call.id.client;
        let at = trace.event(EventId { node: client, index: call.invoked }).map(|event| event.at());
        if let Some((at, (op, _))) = at.filter(|&at| at <= until).zip(trial.session.op(call.id)) {
            writer.push(at, Action::Op { client, op, node: None });
        }
    }
}
