//! A server: stores every write, exposes those that its guarantee allows, and replicates to the others.

use itertools::Itertools;
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::words::{self, JoinOr};
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{Rank, View};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Guarantee, Hat, Msg, Params, Timer, Version, Write};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The latest visible write of each key.
    shown: Map<Key, Write>,
    /// Writes that have arrived but are not yet visible.
    hidden: Map<Version, Write>,
    /// All writes ever received, to detect duplicates.
    had: Set<Version>,
    /// The writes that clients submitted here, with the peers that have not acknowledged them.
    unheard: Map<Version, (Write, Set<NodeId>)>,
}

pub(super) fn boot(params: &Params, ctx: &mut Ctx<'_, Hat>) {
    if !ctx.stable().unheard.is_empty() {
        ctx.set_timer_after(Timer::Resend, params.resend);
    }
}

pub(super) fn on(params: &Params, event: Event<'_, Hat>, ctx: &mut Ctx<'_, Hat>) {
    let me = ctx.me();
    match event {
        Event::Message { from, msg: Msg::Read(id, place, items, before) } => {
            let found = ctx.stable().find(params.guarantee, items, before);
            ctx.note(|| {
                format!(
                    "{me} answers from its own copy, which shows {}.",
                    found.iter().join_or(", ", "no such item")
                )
            });
            tell_hidden_from(from, params.guarantee, items, &found, ctx);
            ctx.send(from, Msg::Found(*id, *place, found));
        }
        Event::Message { from, msg: Msg::Install(write) } => {
            if ctx.stable().had.contains(&write.version) {
                ctx.note(|| format!("{me} already has {write}, and acknowledges it again."));
            } else {
                let peers: Set<NodeId> = ctx.peers().collect();
                if ctx.stable().unheard.is_empty() && !peers.is_empty() {
                    ctx.set_timer_after(Timer::Resend, params.resend);
                }

                let before = shown_if_inspected(ctx);
                ctx.persist(|replica| {
                    replica.take(params.guarantee, write.clone());
                    replica.unheard.insert(write.version, (write.clone(), peers));
                });
                tell_taken(from, params.guarantee, write, &before, ctx);

                for peer in ctx.peers() {
                    ctx.send(peer, Msg::Tell(write.clone()));
                }
                settle(params, write.version, ctx);
            }
            ctx.send(from, Msg::Installed(write.version));
        }
        Event::Message { from, msg: Msg::Tell(write) } => {
            if ctx.stable().had.contains(&write.version) {
                ctx.note(|| format!("{me} already has {write}, and acknowledges it again."));
            } else {
                let before = shown_if_inspected(ctx);
                ctx.persist(|replica| replica.take(params.guarantee, write.clone()));
                tell_taken(from, params.guarantee, write, &before, ctx);
            }
            ctx.send(from, Msg::Heard(write.version));
        }
        Event::Message { from, msg: Msg::Heard(version) } => heard(params, from, *version, ctx),
        Event::Message { msg: Msg::Everywhere(version), .. } if ctx.stable().hidden.contains_key(version) => {
            show_everywhere(*version, ctx);
        }
        Event::Timer(Timer::Resend) => {
            for (write, peers) in ctx.stable().unheard.clone().values() {
                ctx.note(|| {
                    format!(
                        "{me} sends {write} again: it has no acknowledgement from {}.",
                        words::servers(peers)
                    )
                });
                for &peer in peers {
                    ctx.send(peer, Msg::Tell(write.clone()));
                }
            }
            if !ctx.stable().unheard.is_empty() {
                ctx.set_timer_after(Timer::Resend, params.resend);
            }
        }
        _ => {}
    }
}

/// The visible writes, for a text that compares them with those after a step.
fn shown_if_inspected(ctx: &Ctx<'_, Hat>) -> Map<Key, Write> {
    if ctx.is_inspected() { ctx.stable().shown.clone() } else { Map::new() }
}

/// Declares what became of a write that `from` has sent. `before` holds the writes that were visible until then.
fn tell_taken(
    from: NodeId,
    guarantee: Guarantee,
    write: &Write,
    before: &Map<Key, Write>,
    ctx: &mut Ctx<'_, Hat>,
) {
    let me = ctx.me();
    let (stamp, step) = write.version;
    let step = (guarantee != Guarantee::MonotonicAtomicView).then_some(step);
    let topic = ("shown", stamp, step, from.is_client());

    if ctx.stable().hidden.contains_key(&write.version) {
        let why = why_hidden(guarantee, write, ctx);
        ctx.note(|| format!("{me} stores {write}, but hides it: {why}."));
        return ctx.toward(topic, || format!("{me} hides {write}: {why}"));
    }

    let news = ctx.is_inspected().then(|| ctx.stable().shown_since(before)).flatten();
    ctx.note(|| match &news {
        Some(news) if guarantee == Guarantee::MonotonicAtomicView => {
            format!("{me} has the whole transaction, and shows {news}.")
        }
        Some(news) => format!("{me} shows {news} to its readers, without asking another server."),
        None => format!("{me} does not show {write}: it has a write with a later timestamp."),
    });
    // A writer that had read the replaced write would have a greater Lamport time.
    let lost = before.get(&write.key).filter(|old| old.version.0.0 == stamp.0 && old.version.0 != stamp);
    ctx.headline(Rank::Step, topic, || match &news {
        Some(news) => match lost {
            Some(lost) => format!("{me} shows {news}: from {from}; the concurrent update {lost} is lost"),
            None => format!("{me} shows {news}: from {from}"),
        },
        None => format!("{me} skips {write}: it has a later {}", write.key),
    });
}

/// Declares that a read by `client` has passed over a newer write, if it has.
fn tell_hidden_from(
    client: NodeId,
    guarantee: Guarantee,
    items: &Items,
    found: &[Write],
    ctx: &mut Ctx<'_, Hat>,
) {
    let me = ctx.me();
    let is_newer = |write: &Write| found.iter().all(|it| it.key != write.key || it.version < write.version);
    let Some(write) = ctx.stable().hidden.values().find(|write| items.has(&write.key) && is_newer(write))
    else {
        return;
    };

    let version = write.version;
    let heading = ctx
        .is_inspected()
        .then(|| format!("{me} hides {write} from {client}: {}", why_hidden(guarantee, write, ctx)));
    ctx.headline(Rank::Turn, ("hidden", version), || heading.unwrap_or_default());
}

/// The reason why this server hides a write. Empty unless the step is inspected.
fn why_hidden(guarantee: Guarantee, write: &Write, ctx: &Ctx<'_, Hat>) -> String {
    let replica = ctx.stable();
    match guarantee {
        _ if !ctx.is_inspected() => String::new(),
        Guarantee::MonotonicReads => "others may lack it".to_owned(),
        Guarantee::MonotonicAtomicView => {
            let has = |key: &Key| {
                replica.hidden.values().any(|it| it.version.0 == write.version.0 && it.key == *key)
            };
            format!(
                "it lacks the transaction's {}",
                write.beside.iter().filter(|key| !has(key)).join_or(", ", "rest")
            )
        }
        _ => {
            let lacked = write.after.iter().filter(|(key, version)| {
                replica.shown.get(*key).is_none_or(|shown| shown.version < **version)
            });
            format!("it must first show {}", lacked.map(|(key, _)| key).join_or(", ", "other writes"))
        }
    }
}

/// With monotonic reads: makes a write visible that all servers have.
fn show_everywhere(version: Version, ctx: &mut Ctx<'_, Hat>) {
    let me = ctx.me();
    let was_hidden = ctx.stable().hidden.contains_key(&version);
    let before = shown_if_inspected(ctx);
    ctx.persist(|replica| replica.show(version));
    // A client that retries can make two servers spread one write, and the other may have finished first.
    if !was_hidden {
        return;
    }

    let news = ctx.is_inspected().then(|| ctx.stable().shown_since(&before)).flatten();
    ctx.headline(Rank::Step, ("everywhere", version), || match &news {
        Some(news) => format!("{me} shows {news}: every server has it"),
        None => format!("{me} skips a write: it shows a later one"),
    });
    if let Some(news) = news {
        ctx.note(|| format!("Every server has {news}, so {me} shows it to its readers."));
    }
}

fn heard(params: &Params, peer: NodeId, version: Version, ctx: &mut Ctx<'_, Hat>) {
    if ctx.stable().unheard.get(&version).is_some_and(|(_, peers)| peers.contains(&peer)) {
        ctx.persist(|replica| {
            if let Some((_, peers)) = replica.unheard.get_mut(&version) {
                peers.remove(&peer);
            }
        });
        settle(params, version, ctx);
    }
}

/// Once all peers have acknowledged a write, stops resending it. With monotonic reads, also makes it visible.
fn settle(params: &Params, version: Version, ctx: &mut Ctx<'_, Hat>) {
    if ctx.stable().unheard.get(&version).is_none_or(|(_, peers)| !peers.is_empty()) {
        return;
    }
    ctx.persist(|replica| drop(replica.unheard.remove(&version)));
    if params.guarantee == Guarantee::MonotonicReads {
        show_everywhere(version, ctx);
        // `Everywhere` need not be resent. A replica that misses it still has the write, and returns it to clients that
        // have read it elsewhere.
        for peer in ctx.peers() {
            ctx.send(peer, Msg::Everywhere(version));
        }
    }
    if ctx.stable().unheard.is_empty() {
        ctx.cancel(Timer::Resend);
    }
}

impl Replica {
    /// Returns the latest visible write of each key in `items`. `before` holds the versions that the client has already
    /// read.
    fn find(&self, guarantee: Guarantee, items: &Items, before: &Map<Key, Version>) -> Vec<Write> {
        let mut found: Map<Key, Write> = Map::new();
        // With monotonic reads, a version that the client has read must be on all servers. Return it even if
        // `Everywhere` has not arrived here.
        let is_everywhere = |write: &&Write| {
            guarantee == Guarantee::MonotonicReads && before.get(&write.key) == Some(&write.version)
        };
        let seen = self.hidden.values().filter(is_everywhere);
        for write in self.shown.values().chain(seen).filter(|write| items.has(&write.key)) {
            let is_newer = found.get(&write.key).is_none_or(|other| other.version < write.version);
            if is_newer {
                found.insert(write.key.clone(), write.clone());
            }
        }
        found.values().cloned().collect_vec()
    }

    /// Stores a write, then makes visible all hidden writes that the guarantee allows.
    fn take(&mut self, guarantee: Guarantee, write: Write) {
        self.had.insert(write.version);
        self.hidden.insert(write.version, write);
        while let Some(version) = self.next_to_show(guarantee) {
            // Monotonic atomic view reveals all writes of a transaction together.
            let of_one: Vec<Version> = match guarantee {
                Guarantee::MonotonicAtomicView => {
                    self.hidden.keys().filter(|other| other.0 == version.0).copied().collect_vec()
                }
                _ => vec![version],
            };
            for version in of_one {
                self.show(version);
            }
        }
    }

    fn next_to_show(&self, guarantee: Guarantee) -> Option<Version> {
        self.hidden.values().find(|write| self.may_show(guarantee, write)).map(|write| write.version)
    }

    fn may_show(&self, guarantee: Guarantee, write: &Write) -> bool {
        match guarantee {
            Guarantee::MonotonicReads => false,
            Guarantee::MonotonicAtomicView => {
                self.hidden.keys().filter(|other| other.0 == write.version.0).count() == write.beside.len()
            }
            _ => write
                .after
                .iter()
                .all(|(key, version)| self.shown.get(key).is_some_and(|shown| shown.version >= *version)),
        }
    }

    fn show(&mut self, version: Version) {
        let Some(write) = self.hidden.remove(&version) else { return };
        if self.shown.get(&write.key).is_none_or(|shown| shown.version < version) {
            self.shown.insert(write.key.clone(), write);
        }
    }

    /// Names the visible writes that `before` lacks, if there are any: `x=1, y=1`.
    fn shown_since(&self, before: &Map<Key, Write>) -> Option<String> {
        let mut news = self.shown.values().filter(|write| before.get(&write.key) != Some(write)).peekable();
        news.peek().is_some().then(|| news.join(", "))
    }

    pub(super) fn picture(&self) -> Picture {
        let hidden = self.hidden.values().map(|write| Item::new(write).standing(Standing::Tentative));
        Picture::set("store", self.shown.values().map(Item::new).chain(hidden))
    }

    pub(super) fn view(&self) -> View {
        let view = self.shown.values().fold(View::default(), |view, write| view.durable("shows", write));
        let view = self.hidden.values().fold(view, |view, write| view.durable("does not show yet", write));
        view.durable("others have yet to hear", self.unheard.len())
    }
}
