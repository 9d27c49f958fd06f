//! A site: its hot rumours, and what it does in each cycle.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::{MsgView, Rank};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Ns};

use super::{Direction, Epidemic, Interest, Items, Msg, Variant};

/// A Lamport timestamp, with the writing site as tie-breaker.
pub type Stamp = (u64, NodeId);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Item {
    pub stamp: Stamp,
    /// `None` is a death certificate.
    pub value: Option<EcoString>,
}

/// The feedback on a hot rumour, which decides when the site loses interest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Rumour {
    /// The number of cycles in which every contacted partner already knew the rumour. Reset when a partner needs it.
    in_vain: u32,
    /// Whether a contact was counted in this cycle. The contact was unnecessary unless `was_needed` is also set.
    was_known: bool,
    /// Whether the rumour was new to a partner in this cycle.
    was_needed: bool,
    /// Whether the rumour arrived before the current cycle. Contacts within a cycle count as simultaneous, so until
    /// this is set, the site reports further copies as needed too.
    is_older: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Site {
    hot: Map<EcoString, Rumour>,
}

impl Site {
    pub(crate) fn is_hot(&self) -> bool {
        !self.hot.is_empty()
    }

    pub(super) fn hot_keys(&self) -> impl Iterator<Item = &EcoString> {
        self.hot.keys()
    }

    pub(crate) fn hot(&self) -> String {
        self.hot_keys().join_or(", ", "nothing")
    }
}

/// The way by which an update reaches a site.
#[derive(Clone, Copy)]
enum Source {
    /// From a site, or from the client that wrote it.
    Rumour(NodeId),
    AntiEntropy(NodeId),
}

impl Source {
    fn words(self) -> String {
        match self {
            Source::Rumour(from) => format!("from {from}"),
            Source::AntiEntropy(from) => format!("by anti-entropy with {from}"),
        }
    }
}

impl Epidemic {
    /// Sets the timer for the next cycle, unless the site only pushes and has nothing to send.
    pub(super) fn wait_for_cycle(&self, site: &Site, ctx: &mut Ctx<'_, Epidemic>) {
        let sleeps =
            self.params.direction == Direction::Push && self.params.anti_entropy == 0 && !site.is_hot();
        if !sleeps {
            let cycle = self.params.cycle.0;
            let rest = Ns(cycle - ctx.monotonic().0 % cycle);
            ctx.set_timer_after((), rest);
        }
    }

    pub(super) fn on_cycle(&self, site: &mut Site, ctx: &mut Ctx<'_, Epidemic>) {
        self.lose_interest(site, ctx);

        let me = ctx.me();
        let peers = ctx.server_count() as u64 - 1;
        let index = ctx.pick(peers) as u16;
        let partner = NodeId::server(if index < ctx.me().number() { index } else { index + 1 });

        let cycle = ctx.monotonic().0 / self.params.cycle.0;
        if self.params.anti_entropy > 0 && cycle.is_multiple_of(self.params.anti_entropy) {
            ctx.note(|| format!("Anti-entropy: {me} picks {partner} at random, to compare all their data."));
            ctx.send(partner, Msg::Everything(ctx.stable().clone()));
        } else {
            ctx.note(|| match (self.params.direction, site.is_hot()) {
                (Direction::Push, false) => format!("{me} has no hot rumour to tell."),
                (Direction::Push, true) => {
                    format!("{me} picks {partner} at random, and tells it of {}.", site.hot())
                }
                (Direction::PushPull, true) => {
                    format!("{me} picks {partner} at random, to exchange hot rumours.")
                }
                _ => format!("{me} picks {partner} at random, and asks it for hot rumours."),
            });
            if self.params.direction != Direction::Push {
                ctx.send(partner, Msg::Pull);
            }
            if self.params.direction != Direction::Pull && site.is_hot() {
                self.send_rumours(site, partner, ctx);
            }
        }
        self.wait_for_cycle(site, ctx);
    }

    fn send_rumours(&self, site: &mut Site, to: NodeId, ctx: &mut Ctx<'_, Epidemic>) {
        let items = ctx.stable();
        // With push-pull, a site can receive a rumour and a pull in one cycle. These count as simultaneous, so hold the
        // rumour until the next cycle.
        let is_due = |rumour: &Rumour| rumour.is_older || self.params.direction != Direction::PushPull;
        let due = site.hot.iter().filter(|(_, rumour)| is_due(rumour));
        let rumours: Items =
            due.filter_map(|(key, _)| Some((key.clone(), items.get(key)?.clone()))).collect();
        if rumours.is_empty() && self.params.direction == Direction::PushPull {
            return;
        }
        ctx.send(to, Msg::Rumours(rumours));
        if !self.params.feedback {
            for (_, rumour) in site.hot.iter_mut().filter(|(_, rumour)| is_due(rumour)) {
                rumour.was_known = true;
            }
        }
    }

    /// Applies the last cycle's feedback and drops rumours that have gone cold. With pull there can be several
    /// partners: if any of them needed a rumour, its counter resets.
    fn lose_interest(&self, site: &mut Site, ctx: &mut Ctx<'_, Epidemic>) {
        let (me, k) = (ctx.me(), self.params.k);
        site.hot.retain(|key, rumour| {
            let was = std::mem::take(&mut rumour.was_known);
            rumour.is_older = true;
            let in_vain = !std::mem::take(&mut rumour.was_needed) && was;
            rumour.in_vain = if in_vain {
                rumour.in_vain + 1
            } else if was {
                0
            } else {
                rumour.in_vain
            };
            let stays = match self.params.loses_interest {
                Interest::Counter => rumour.in_vain < k,
                Interest::Coin => !in_vain || ctx.pick(u64::from(k)) > 0,
            };
            if !stays {
                ctx.note(|| format!("{me} loses interest in {key}, and stops spreading it."));
                ctx.headline(Rank::Step, ("cold", key), || {
                    format!("{me} stops spreading {key}: {}", self.why_cold(key))
                });
            }
            stays
        });
    }

    fn why_cold(&self, key: &str) -> String {
        match (self.params.loses_interest, self.params.feedback, self.params.k) {
            (Interest::Coin, ..) => "by the toss of a coin".to_owned(),
            (Interest::Counter, true, 1) => format!("a partner knew {key} already"),
            (Interest::Counter, true, k) => format!("{k} partners knew {key} already"),
            (Interest::Counter, false, k) => format!("the limit of contacts is {k}"),
        }
    }

    pub(super) fn on_message(&self, site: &mut Site, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Epidemic>) {
        let me = ctx.me();
        match msg {
            Msg::Pull if site.is_hot() => {
                ctx.note(|| format!("{from} asks for hot rumours, and {me} has one about {}.", site.hot()));
                self.send_rumours(site, from, ctx);
            }
            Msg::Pull => ctx.note(|| format!("{me} has no hot rumour, and does not answer.")),
            Msg::Rumours(items) => {
                let (known, needed) = self.learn(site, Source::Rumour(from), items, ctx);
                if self.params.feedback {
                    ctx.send(from, Msg::Feedback { known, needed });
                }
            }
            Msg::Feedback { known, needed } => {
                ctx.note(|| match needed.is_empty() {
                    true => format!("{from} knew the rumour already. Such contacts make {me} lose interest."),
                    false => format!("{from} needed the rumour, so this contact was not in vain."),
                });
                for (key, was_needed) in
                    known.iter().map(|key| (key, false)).chain(needed.iter().map(|key| (key, true)))
                {
                    if let Some(rumour) = site.hot.get_mut(key) {
                        rumour.was_known = true;
                        rumour.was_needed |= was_needed;
                        if !was_needed {
                            ctx.toward(("cold", key), || {
                                format!("{me} loses interest in {key}: {from} knew it")
                            });
                        }
                    }
                }
            }
            Msg::Everything(theirs) => {
                let newer = |(key, item): &(&EcoString, &Item)| {
                    theirs.get(*key).is_none_or(|other| item.stamp > other.stamp)
                };
                let rest: Items = ctx
                    .stable()
                    .iter()
                    .filter(newer)
                    .map(|(key, item)| (key.clone(), item.clone()))
                    .collect();

                if !rest.is_empty() {
                    ctx.note(|| {
                        format!("{me} compares, and sends back what {from} lacks: {}.", listed(&rest))
                    });
                }
                self.learn(site, Source::AntiEntropy(from), theirs, ctx);
                if !rest.is_empty() {
                    ctx.send(from, Msg::Rest(rest));
                }
            }
            Msg::Rest(items) => {
                self.learn(site, Source::AntiEntropy(from), items, ctx);
            }
            Msg::Change(key, value) => {
                let time = ctx.stable().values().map(|item| item.stamp.0).max().unwrap_or(0) + 1;
                let item = Item { stamp: (time, ctx.me()), value: value.clone() };
                self.learn(site, Source::Rumour(from), &Map::from([(key.clone(), item)]), ctx);
            }
        }
    }

    /// Stores the newer items and makes them hot. Returns the keys as `(known, needed)`.
    fn learn(
        &self,
        site: &mut Site,
        source: Source,
        items: &Items,
        ctx: &mut Ctx<'_, Epidemic>,
    ) -> (Vec<EcoString>, Vec<EcoString>) {
        let me = ctx.me();
        let mine = ctx.stable();
        let is_new =
            |(key, item): &(&EcoString, &Item)| mine.get(*key).is_none_or(|known| item.stamp > known.stamp);
        let (new, known): (Vec<_>, Vec<_>) = items.iter().partition(is_new);
        let names = |items: &[(&EcoString, &Item)]| items.iter().map(|(key, _)| (*key).clone()).collect_vec();
        let needed = names(&new);
        let (also_needed, known): (Vec<_>, Vec<_>) = names(&known)
            .into_iter()
            .partition(|key| site.hot.get(key).is_some_and(|rumour| !rumour.is_older));

        let forgets = self.params.variant == Variant::NoCertificates;
        ctx.note(|| match new.first() {
            None => format!("Nothing in it is new to {me}."),
            Some((key, Item { value: None, .. })) if forgets => {
                format!("{me} deletes {key}, and keeps no death certificate.")
            }
            Some((key, Item { value: None, .. })) => {
                format!("{me} stores a death certificate for {key}, and makes it a hot rumour.")
            }
            Some(_) => {
                format!("{me} stores the update of {}, and makes it a hot rumour.", needed.iter().join(", "))
            }
        });

        if !new.is_empty() {
            let was_hot = site.is_hot();
            site.hot.extend(needed.iter().map(|key| (key.clone(), Rumour::default())));
            ctx.persist(|disk| {
                for &(key, item) in &new {
                    if forgets && item.value.is_none() {
                        disk.remove(key);
                    } else {
                        disk.insert(key.clone(), item.clone());
                    }
                }
            });

            for (key, item) in new {
                ctx.reached((key, item.stamp), || match &item.value {
                    Some(value) => format!("{me} hears {key}={value}: {}", source.words()),
                    None if forgets => format!("{me} deletes {key}: no death certificate"),
                    None => format!("{me} deletes {key}: keeps a death certificate"),
                });
            }

            if !was_hot {
                self.wait_for_cycle(site, ctx);
            }
        }
        (known, [needed, also_needed].concat())
    }
}

fn listed(items: &Items) -> String {
    let item = |(key, item): (&EcoString, &Item)| match &item.value {
        Some(value) => format!("{key}={value}"),
        None => format!("{key} is deleted"),
    };
    items.iter().map(item).join(", ")
}

pub(super) fn describe(msg: &Msg) -> MsgView {
    let view = |kind, label: String, sentence: String, routine| MsgView {
        kind,
        label,
        sentence,
        epoch: None,
        routine,
    };
    match msg {
        Msg::Rumours(items) => {
            view("rumour", listed(items), format!("Have you heard? {}.", listed(items)), false)
        }
        Msg::Feedback { needed, .. } if needed.is_empty() => {
            view("feedback", "old news".to_owned(), "I have heard that already.".to_owned(), true)
        }
        Msg::Feedback { .. } => view("feedback", "thanks".to_owned(), "That was new to me.".to_owned(), true),
        Msg::Pull => view("pull", "news?".to_owned(), "Is there anything new?".to_owned(), true),
        Msg::Everything(items) => {
            view("compare", "all I have".to_owned(), format!("I have: {}.", listed(items)), false)
        }
        Msg::Rest(items) => view("rest", listed(items), format!("You lack this: {}.", listed(items)), false),
        Msg::Change(key, Some(value)) => {
            view("change", format!("{key}={value}"), format!("Write {key}={value}."), false)
        }
        Msg::Change(key, None) => view("change", format!("delete {key}"), format!("Delete {key}."), false),
    }
}
