//! The system as tiers: their queues at the playhead, and their use shortly before it.

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::illustration::{
    Form, Illustration, Member, Patience, Replay, Tier, Tiers, Tone,
};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{NodeId, Ns};

use super::caller::Owner;
use super::message::{Msg, Tag};
use super::server::Job;
use super::system::{Role, System};
use super::{Services, show};

type Run<'a> = Replay<'a, Services>;

/// Use is measured over this time, or over `MAX_EVENTS` if that is shorter, because every frame replays it.
const WINDOW: Ns = Ns::s(2);
const MAX_EVENTS: usize = 2_000;
const MAX_DOTS: usize = 16;

/// A tier's totals over the window.
#[derive(Clone, Copy, Default)]
struct Usage {
    arrivals: u64,
    successes: u64,
    failures: u64,
    /// Successful answers sent, and those of them that a client still waited for.
    answers: u64,
    useful: u64,
    busy_seconds: f64,
}

pub(super) fn illustrate(system: &System, run: &mut Run<'_>) -> Illustration {
    let (usage, seconds) = measure(system, run);
    let run = &*run;
    let has_queue = |role: &Role| role.tier.workers.is_some() && role.tier.queue != Some(0);
    let (unread, under_way): (Vec<_>, Vec<_>) = run.in_flight().into_iter().partition(|&(id, to, msg)| {
        has_queue(&system.roles[system.role_of(to)]) && unread_since(run, id, msg).is_some()
    });
    let tier = |(index, (role, usage)): (usize, (&Role, &Usage))| {
        let nodes = run.trace().nodes().iter().filter(|&node| system.role_of(node) == index);
        let callees = role.routes.iter().flat_map(|route| route.servers.iter().take(1).chain(route.via));
        Tier {
            name: if role.tier.name.is_empty() { "clients".to_owned() } else { role.tier.name.clone() },
            members: nodes.map(|node| member(system, run, node, &unread)).collect(),
            calls: callees.map(|node| system.role_of(node)).collect(),
            has_queue: has_queue(role),
            facts: facts(role, capacity(role, run), usage, seconds),
            is_wasted: usage.useful * 2 < usage.answers,
        }
    };
    let tiers: Vec<Tier> = system.roles.iter().zip(&usage).enumerate().map(tier).collect();
    let flight = |(id, to, msg): (MsgId, NodeId, &Msg)| match *msg {
        Msg::Request(request) => Some((id, patience(system, run, id.node, request.tag))),
        Msg::Reply(tag, _) => Some((id, patience(system, run, to, tag))),
        Msg::Packet(to, tag, _) => Some((id, patience(system, run, to, tag))),
        _ => None,
    };
    let flights = under_way.into_iter().filter_map(flight).collect();
    let window = match seconds {
        ..0.001 => String::new(),
        ..0.1 => format!(" Rates cover the last {:.0} ms.", seconds * 1e3),
        _ => format!(" Rates cover the last {seconds:.1} s."),
    };
    Illustration {
        sentence: format!("{}{window}", sentence(&tiers, &usage)),
        form: Form::Tiers(Tiers { tiers, flights }),
    }
}

/// Replays the window. Returns each role's usage, and the window's length in seconds.
fn measure(system: &System, run: &mut Run<'_>) -> (Vec<Usage>, f64) {
    let (trace, now) = (run.trace(), run.now());
    let past = &trace.order()[..trace.count_until(now)];
    let earliest = past.iter().rev().nth(MAX_EVENTS).and_then(|&id| trace.event(id));
    let start =
        earliest.map_or(Key::START, |event| event.key).max(Key::end_of(now.at.since(WINDOW))).min(now);
    let read = |run: &Run<'_>, node| {
        let state = run.state(node);
        state.map(|state| (state.counts.clone(), f64::from(state.server.busy_workers))).unwrap_or_default()
    };
    let seconds_after = |key: Key| now.at.since(key.at).as_secs_f64();
    let mut usage = vec![Usage::default(); system.roles.len()];
    run.seek(start);
    for node in trace.nodes().iter() {
        usage[system.role_of(node)].busy_seconds += read(run, node).1 * seconds_after(start);
    }
    for &id in &past[trace.count_until(start)..] {
        let Some(event) = trace.event(id) else { continue };
        let (before, was_busy) = read(run, id.node);
        run.seek(event.key);
        let (after, busy) = read(run, id.node);
        let usage = &mut usage[system.role_of(id.node)];
        usage.busy_seconds += (busy - was_busy) * seconds_after(event.key);
        usage.arrivals += after.arrivals.saturating_sub(before.arrivals);
        usage.successes += after.successes.saturating_sub(before.successes);
        usage.failures += after.failures.saturating_sub(before.failures);
        for sent in trace.sends(id).map(|seq| MsgId::new(id.node, seq)) {
            if let (Some(Msg::Reply(tag, answer)), Some(message)) = (run.payload(sent), trace.message(sent))
                && answer.error.is_none()
            {
                usage.answers += 1;
                usage.useful += u64::from(patience(system, run, message.to, *tag).is_some());
            }
        }
    }
    run.seek(now);
    (usage, seconds_after(start))
}

/// Follows an attempt back to its client. A server may still wait for an answer that its own caller has given up on.
fn patience(system: &System, run: &Run<'_>, caller: NodeId, tag: Tag) -> Patience {
    let node = run.state(caller)?;
    let (origin, timeout_at) = node.caller.awaited(tag)?;
    let call = &system.roles[usize::from(node.role)].routes[usize::from(origin.route)].call;
    let left = timeout_at.since(monotonic(run, caller));
    let own = call.timeout.or(call.deadline).map_or(1.0, |whole| left.0 as f64 / whole.0.max(1) as f64);
    let upstream = match origin.owner {
        Owner::Job(id) => job_patience(system, run, node.server.active.get(id)?)?,
        _ => 1.0,
    };
    Some(own.min(upstream))
}

fn job_patience(system: &System, run: &Run<'_>, job: &Job) -> Patience {
    if job.is_acknowledged { Some(1.0) } else { patience(system, run, job.from, job.request.tag) }
}

fn monotonic(run: &Run<'_>, node: NodeId) -> Ns {
    run.trace().lane(node).map_or(Ns::ZERO, |lane| Ns(lane.clock.monotonic(run.now().at)))
}

/// The arrival of a request that its server has not handled by the playhead, for example because it is paused.
fn unread_since(run: &Run<'_>, id: MsgId, msg: &Msg) -> Option<Ns> {
    let (arrived, _) = run.trace().message(id)?.waits_from()?;
    (matches!(msg, Msg::Request(_)) && arrived < run.now().at).then_some(arrived)
}

fn member(system: &System, run: &Run<'_>, node: NodeId, unread: &[(MsgId, NodeId, &Msg)]) -> Member {
    let request = |&(id, to, msg): &(MsgId, NodeId, &Msg)| match msg {
        Msg::Request(request) if to == node => Some((id.node, request.tag, unread_since(run, id, msg)?)),
        _ => None,
    };
    let mut unread: Vec<_> = unread.iter().filter_map(request).collect();
    unread.sort_by_key(|request| request.2);
    let state = run.state(node);
    let queue = || state.into_iter().flat_map(|state| state.server.queue.iter());
    let active = state.into_iter().flat_map(|state| state.server.active.iter());
    let waiting = state.map_or(0, |state| state.server.queue.len()) + unread.len();
    let step = (waiting / MAX_DOTS).max(1);
    let samples = queue().step_by(step).map(|job| job_patience(system, run, job));
    let unread_samples = unread.iter().step_by(step).map(|&(from, tag, _)| patience(system, run, from, tag));
    let note = match state.map(show::status) {
        Some(status) if !matches!(status.role, "server" | "client") => status.role.to_owned(),
        status => status.and_then(|status| status.epoch).map(|it| format!("v{it}")).unwrap_or_default(),
    };
    let oldest = queue().map(|job| job.arrived).min().map(|arrived| monotonic(run, node).since(arrived));
    Member {
        node,
        waiting,
        longest_wait: oldest
            .max(unread.first().map(|request| run.now().at.since(request.2)))
            .unwrap_or_default(),
        queue: samples.chain(unread_samples).collect(),
        working: active.take(MAX_DOTS).map(|(_, job)| job_patience(system, run, job)).collect(),
        note,
    }
}

/// The requests a second that the tier's running servers can work on. `None` if the time for one is not known.
fn capacity(role: &Role, run: &Run<'_>) -> Option<f64> {
    let (tier, workers) = (&role.tier, role.tier.workers?);
    let mean = match tier.work {
        Latency::Constant(_) | Latency::Uniform { .. } => tier.work.usual(),
        Latency::Exponential { mean, .. } => mean,
        _ => return None,
    };
    let is_plain = tier.classes.is_empty() && tier.slow_percent == 0 && tier.item_work == Ns::ZERO;
    let rate = |node| {
        let process = &run.state(node).filter(|state| !state.process.is_starting())?.process;
        let work = process.stretched(mean, tier, monotonic(run, node)).max(Ns(1));
        Some(f64::from(workers) * f64::from(tier.batch) / work.as_secs_f64())
    };
    let waits_for_calls = tier.blocking && !role.routes.is_empty();
    (is_plain && !waits_for_calls && mean > Ns::ZERO)
        .then(|| role.servers.iter().filter_map(rate).fold(0.0, |sum, it| sum + it))
}

fn facts(role: &Role, capacity: Option<f64>, usage: &Usage, seconds: f64) -> Vec<(String, Tone)> {
    let tone = |is_bad| if is_bad { Tone::Alarm } else { Tone::Plain };
    let seconds = seconds.max(1e-9);
    let rate = usage.arrivals as f64 / seconds;
    let load = match usage.arrivals {
        // A few requests at the start of a run would look like an overload.
        count @ 1..5 if seconds < 1.0 => (format!("requests: {count}"), Tone::Plain),
        _ => (format!("load {rate:.0}/s"), tone(capacity.is_some_and(|most| rate > most))),
    };

    let mut facts = vec![load];
    if let Some(workers) = role.tier.workers {
        let workers = f64::from(workers) * f64::from(role.tier.count);
        let size = capacity.map_or(format!("workers: {workers}"), |most| format!("capacity {most:.0}/s"));
        let busy = (100.0 * usage.busy_seconds / seconds / workers).abs();
        facts.extend([(size, Tone::Plain), (format!("{busy:.0} % busy"), Tone::Plain)]);
    }
    if usage.useful < usage.answers {
        facts.push((format!("{} % useful", 100 * usage.useful / usage.answers), Tone::Alarm));
    }
    if usage.failures > 0 {
        let share = (100 * usage.failures).div_ceil(usage.failures + usage.successes);
        facts.push((format!("{share} % fail"), Tone::Alarm));
    }
    facts
}

fn sentence(tiers: &[Tier], usage: &[Usage]) -> String {
    let waiting = |tier: &Tier| tier.members.iter().map(|member| member.waiting).sum::<usize>();
    let queue = match tiers.iter().map(|tier| (waiting(tier), &tier.name)).max() {
        None | Some((0, _)) if usage.last().is_some_and(|clients| clients.failures > 0) => {
            "Calls fail, although the queues are empty.".to_owned()
        }
        None | Some((0, _)) => "No request waits in a queue.".to_owned(),
        Some((1, name)) => format!("One request waits at {name}."),
        Some((count, name)) => format!("{count} requests wait at {name}."),
    };
    let Some((tier, usage)) =
        tiers.iter().zip(usage).filter(|(tier, _)| tier.is_wasted).max_by_key(|(tier, _)| waiting(tier))
    else {
        return queue;
    };
    let share = if usage.useful == 0 { "All" } else { "Most" };
    format!("{queue} {share} answers of {} are for callers that have left.", tier.name)
}
