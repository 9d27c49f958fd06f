//! Renders a node's state: its role, gauges, pictures and fields.

use lightcone_building_blocks::load::balancer::Pick;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{Status, View, Weight};

use super::Node;
use super::description::Tier;
use super::link::Link;
use super::message::epoch;
use super::process::{Disk, Phase};
use super::system::{Role, Route, System};

const SHOWN: usize = 8;

pub(super) fn status(node: &Node) -> Status {
    let (role, weight) = match node.process.phase {
        _ if node.is_client => ("client", Weight::Thin),
        Phase::Starting => ("starting", Weight::Dashed),
        phase if phase == Phase::Draining || node.process.is_drained => ("draining", Weight::Dashed),
        _ => ("server", Weight::Thin),
    };
    Status { role, weight, epoch: epoch(node.process.version) }
}

fn sum(role: &Role, node: &Node, number: fn(&Link, &Route) -> Option<usize>) -> Option<usize> {
    let links = node.caller.links.iter().zip(&role.routes);
    links.filter_map(|(link, route)| number(link, route)).reduce(|one, other| one + other)
}

const MAX_GAUGES: usize = 19;

pub(super) fn gauges(role: &Role, node: &Node) -> Vec<Gauge> {
    let Node { counts, server, .. } = node;
    let mut gauges = Vec::with_capacity(MAX_GAUGES);
    if !node.is_client {
        gauges.extend([
            Gauge::level("depth", server.queue.len()),
            Gauge::level("busy workers", server.busy_workers as usize),
            Gauge::level("in server", server.load()),
            Gauge::total("arrivals", counts.arrivals),
            Gauge::total("answers", counts.successes),
            Gauge::total("refusals", counts.refusals),
            Gauge::share("error rate", counts.failures, counts.successes + counts.failures),
            Gauge::level("version", node.process.version.into()),
            Gauge::level("up", usize::from(!node.process.is_starting())),
        ]);
    }
    let level = |name, number| sum(role, node, number).map(|sum| Gauge::level(name, sum));
    gauges.extend(level("under way", |link, _| Some((link.under_way - link.pushed_back) as usize)));
    gauges.extend(level("held back", |link, route| {
        (route.limit < u32::MAX).then(|| link.held_back.len() + link.pushed_back as usize)
    }));
    if !role.routes.is_empty() {
        gauges.extend([
            Gauge::total("attempts", counts.attempts),
            Gauge::total("retries", counts.retries),
            Gauge::total("hedges", counts.hedges),
            Gauge::share("degraded", counts.degraded, counts.successes),
        ]);
    }
    if role.routes.iter().any(|route| route.call.cache.is_some()) {
        gauges.push(Gauge::share("hit rate", counts.hits, counts.lookups));
    }
    gauges.extend(level("tokens", |link, _| link.budget.map(|budget| budget.tokens())));
    gauges.extend(level("open breakers", |link, _| link.breaker.map(|breaker| breaker.is_open().into())));
    gauges.extend(level("healthy", |link, route| route.call.check_every.map(|_| link.healthy(route))));
    gauges
}

fn of(count: usize, bound: Option<u32>) -> Item {
    Item::new(bound.map_or(count.to_string(), |bound| format!("{count} of {bound}")))
}

pub(super) fn pictures(system: &System, role: &Role, node: &Node, disk: &Disk) -> Vec<Picture> {
    let (tier, mut pictures) = (&role.tier, Vec::new());
    if tier.workers.is_some() {
        pictures.push(Picture::value("queue", of(node.server.queue.len(), tier.queue)));
        pictures.push(Picture::value("workers", of(node.server.busy_workers as usize, tier.workers)));
    }
    let mut add = |name, items: fn(&Link, &Route) -> Vec<Item>| {
        let links = node.caller.links.iter().zip(&role.routes);
        let items: Vec<Item> = links.flat_map(|(link, route)| items(link, route)).take(SHOWN).collect();
        pictures.extend((!items.is_empty()).then(|| Picture::set(name, items)));
    };
    add("under way", |link, route| {
        vec![of(link.under_way as usize, Some(route.limit).filter(|&limit| limit < u32::MAX))]
    });
    add("breaker", |link, _| {
        let open = Item::new("open").standing(Standing::Tentative);
        Vec::from_iter(link.breaker.map(|breaker| if breaker.is_open() { open } else { Item::new("closed") }))
    });
    add("budget", |link, route| {
        Vec::from_iter(link.budget.map(|it| of(it.tokens(), Some(route.call.budget_tokens))))
    });
    add("healthy", |link, route| {
        Vec::from_iter(
            route.call.check_every.map(|_| of(link.healthy(route), Some(route.servers.count.into()))),
        )
    });
    add("load", |link, route| {
        let peers = link.peers.iter().filter(|_| matches!(route.call.pick, Pick::Least | Pick::Two));
        peers.map(|peer| Item::new(peer.load(route))).collect()
    });
    let is_service = system.roles.iter().any(|other| other.flag_service == Some(role.servers));
    if !node.is_client && (is_service || role.flag_service.is_some()) {
        let off = if is_service { disk.flags_off } else { node.process.flags_off(tier, node.last_step) };
        let state = |bit: usize| if off >> bit & 1 == 1 { "off" } else { "on" };
        let flags =
            system.flags.iter().enumerate().map(|(bit, flag)| Item::new(format!("{flag} {}", state(bit))));
        pictures.push(Picture::set("flags", flags));
    }
    let version = node.process.version;
    let matters = |tier: &Tier| tier.strict || tier.bad_version.is_some() || tier.start.0 > 0;
    let is_about_versions = system.tiers().iter().any(|role| matters(&role.tier));
    if !node.is_client && (disk.version.is_some() || version > 1 || is_about_versions) {
        let picture = Picture::value("version", Item::new(format!("v{version}")));
        pictures.push(picture.of_epoch(version.into()));
    }
    pictures
}

pub(super) fn view(role: &Role, node: &Node) -> View {
    let (counts, server) = (&node.counts, &node.server);
    let mut view = View::default();
    if !node.is_client {
        let head: Vec<_> =
            server.queue.iter().take(SHOWN).map(|job| job.request.tag.subject.to_string()).collect();
        view = view
            .field("queue", of(server.queue.len(), role.tier.queue).text)
            .field("first in queue", if head.is_empty() { "none".to_owned() } else { head.join(", ") })
            .field("workers", of(server.busy_workers as usize, role.tier.workers).text)
            .durable("version", node.process.version);
    }
    if let Some(percent) = node.process.slow_percent {
        view = view.field("work time", format!("{percent} %"));
    }
    view = view.field("succeeded", counts.successes).field("failed", counts.failures);
    if role.routes.is_empty() {
        return view;
    }
    view.field("under way", node.caller.legs.len())
        .field("attempts", counts.attempts)
        .field("retries", counts.retries)
}
