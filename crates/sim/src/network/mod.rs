//! Decides each message's fate: its latency, and whether it is lost, cut, duplicated or altered.

pub mod latency;
pub(crate) mod rewrite;

use crate::chance::{Chance, Draw, below};
use crate::ids::{EntryId, MsgId};
use crate::network::rewrite::{Lie, Rewrites};
use crate::scenario::plan::{Plan, Touch, TouchKind};
use crate::scenario::{
    CHANCE_COPY, CHANCE_FORM, CutRule, How, Latency, Network, Place, Reorder, Timing, copy_number,
};
use crate::sorted::{self, Map};
use crate::trace::{Fate, FateKind, Instant, MessageRecord, NEVER};
use crate::{NodeId, Ns};

/// The properties of one direction of a link.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    latency: Latency,
    loss_ppm: u32,
    duplicate_ppm: u32,
    corrupt_ppm: u32,
    reorder: Reorder,
    /// In bytes a second.
    pub bandwidth: Option<u64>,
    queue: Option<u32>,
}

impl Link {
    /// Queues a message and returns when its transmission ends; `None` if the queue is full. `leaving` holds those
    /// times for the messages already queued.
    pub fn leave(&self, leaving: &mut Vec<Ns>, now: Ns, size: u32) -> Option<Ns> {
        let Some(bandwidth) = self.bandwidth else { return Some(now) };
        leaving.drain(..leaving.partition_point(|&left| left <= now));
        // The first message is being transmitted, and does not count towards the limit.
        if self.queue.is_some_and(|most| leaving.len() > most as usize) {
            return None;
        }
        let free = leaving.last().copied().unwrap_or(now);
        let left = free + Ns((u64::from(size) * 1_000_000_000).div_ceil(bandwidth));
        leaving.push(left);
        Some(left)
    }
}

/// Draws a duration between `most * c / 1000` and `most`, at least 1 ns.
pub(crate) fn share(mut draw: Draw, c: u32, most: Ns) -> Ns {
    let least = (u128::from(most.0) * u128::from(c) / 1_000) as u64;
    Ns((least + below(&mut draw, most.0 - least + 1)).max(1))
}

impl Timing {
    /// The duration of a node's step. `scripted` overrides the timing model, unless it is 0.
    pub(crate) fn step_time(self, chance: Chance, node: NodeId, activation: u32, scripted: Ns) -> Ns {
        match self {
            Timing::SemiSynchronous { c, steps, .. } if scripted == Ns::ZERO && steps > Ns::ZERO => {
                share(chance.step(node, activation), c, steps)
            }
            _ => scripted,
        }
    }
}

/// The default link properties, and overrides by (sender, receiver).
#[derive(Clone, Debug)]
pub(crate) struct Links {
    usual: Link,
    special: Vec<((NodeId, NodeId), Link)>,
    cut_rule: CutRule,
    timing: Timing,
    /// The index of each node's location, such as a data centre. `away` holds the extra latencies between locations.
    places: Map<NodeId, usize>,
    away: Vec<Vec<Ns>>,
}

impl Links {
    pub fn new(network: &Network) -> Links {
        // Bandwidth applies only to asynchronous timing: queuing could break the other models' delay bounds.
        let is_free = network.timing == Timing::Asynchronous;
        let usual = Link {
            latency: network.latency.clone(),
            loss_ppm: network.loss_ppm,
            duplicate_ppm: network.duplicate_ppm,
            corrupt_ppm: network.corrupt_ppm,
            reorder: network.reorder.unwrap_or_default(),
            bandwidth: network.bandwidth.filter(|_| is_free),
            queue: network.queue,
        };
        let special = network.links.iter().map(|spec| {
            let link = Link {
                latency: spec.latency.as_ref().unwrap_or(&usual.latency).clone(),
                loss_ppm: spec.loss_ppm.unwrap_or(usual.loss_ppm),
                duplicate_ppm: spec.duplicate_ppm.unwrap_or(usual.duplicate_ppm),
                corrupt_ppm: spec.corrupt_ppm.unwrap_or(usual.corrupt_ppm),
                reorder: spec.reorder.unwrap_or(usual.reorder),
                bandwidth: spec.bandwidth.or(usual.bandwidth).filter(|_| is_free),
                queue: spec.queue.or(usual.queue),
            };
            ((spec.from, spec.to), link)
        });
        let special = special.collect();
        let of = |(place, here): (usize, &Place)| {
            here.nodes.iter().map(move |&node| (node, place)).collect::<Vec<_>>()
        };
        let places = network.places.iter().enumerate().flat_map(of).collect();
        let away = network.places.iter().map(|place| place.away.clone()).collect();
        Links { usual, special, cut_rule: network.cut_rule, timing: network.timing, places, away }
    }

    pub fn get(&self, from: NodeId, to: NodeId) -> &Link {
        self.special.iter().find(|(ends, _)| *ends == (from, to)).map_or(&self.usual, |(_, link)| link)
    }

    fn apart(&self, from: NodeId, to: NodeId) -> Ns {
        let (Some(&one), Some(&other)) = (self.places.get(&from), self.places.get(&to)) else {
            return Ns::ZERO;
        };
        let away = self.away[one.max(other)].get(one.min(other));
        away.copied().filter(|_| one != other).unwrap_or_default()
    }

    /// A message's arrival time, before script entries and cuts are applied.
    fn arrival(&self, chance: Chance, sending: Sending, link: &Link) -> Ns {
        let Sending { id, to, link_count: n, sent: (sent, _), left, .. } = sending;
        let draw = chance.latency(id, to, n);
        match self.timing {
            Timing::Asynchronous => {
                let late = chance.held_back(id, to, n, link.reorder);
                left.unwrap_or(sent).max(sent) + link.latency.sample(draw) + late + self.apart(id.node, to)
            }
            Timing::SemiSynchronous { unit, c, .. } => sent + share(draw, c, unit),
            Timing::Synchronous { round } => Ns((sent.0 / round.0 + 1).saturating_mul(round.0)),
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Sending {
    pub id: MsgId,
    pub to: NodeId,
    /// The message's number on its link, counted from 1.
    pub link_count: u32,
    pub sent: Instant,
    /// The time at which transmission ends; `None` if the link's queue was full.
    pub left: Option<Ns>,
    /// The sender's event, by index.
    pub event: u32,
}

/// The by-products of deciding a message's fate: its copies and forgeries, and the script entries that acted.
#[derive(Debug, Default)]
pub(crate) struct SendResult {
    pub copies: Vec<(u32, MessageRecord)>,
    pub acted: Vec<EntryId>,
    /// Forgeries made in flight, whose own fates are still to be decided.
    forged: Vec<(Sending, Transit)>,
}

pub(crate) struct Decider<'a> {
    pub chance: Chance,
    pub links: &'a Links,
    pub plan: &'a Plan,
    pub servers: u16,
    pub rewrite: &'a mut dyn Rewrites,
}

/// The variant of a message that actually leaves its sender.
enum Outgoing {
    Itself,
    /// A forged or corrupted variant.
    Form {
        copy: u32,
        by_hand: bool,
    },
    Nothing {
        by_hand: bool,
    },
    /// Corrupted beyond use, and treated as lost.
    Garbage,
}

impl Decider<'_> {
    /// Decides a message's fate, except for a crashed or paused receiver, which is handled on arrival.
    pub fn decide(&mut self, sending: Sending, decided: &mut SendResult) -> MessageRecord {
        let Sending { id, to, link_count: n, sent, .. } = sending;
        let link = self.links.get(id.node, to);
        let mut way = self.way(link, sending);
        if sending.left.is_none() {
            return way.unsent_record(sending, false);
        }
        let leaves = self.leaves(link, sending, decided);
        way.is_lost |= matches!(leaves, Outgoing::Garbage);
        let (record, form) = match leaves {
            Outgoing::Itself | Outgoing::Garbage => (self.travel(sending, way, decided), 1),
            Outgoing::Form { copy, by_hand } => {
                let unsent_record = way.unsent_record(sending, by_hand);
                let form = Sending { id: MsgId { copy, ..id }, ..sending };
                let record = self.travel(form, way, decided);
                decided.copies.push((copy, MessageRecord { by_hand: record.by_hand || by_hand, ..record }));
                (unsent_record, copy)
            }
            Outgoing::Nothing { by_hand } => return way.unsent_record(sending, by_hand),
        };
        if self.chance.is_duplicated(id.node, to, n, link.duplicate_ppm) {
            if form != 1 {
                self.rewrite.rewrite(form, CHANCE_COPY, Lie::Same);
            }
            self.copy(link, sending, (CHANCE_COPY, sent), decided);
        }
        for touch in touches(self.plan, id).iter().filter(|touch| touch.what == TouchKind::Duplicate) {
            // Only a message that is still in flight can be copied.
            if form == 1 && sent <= touch.at && touch.at <= record.fate.lost.min(record.fate.at) {
                decided.acted.push(touch.entry);
                self.copy(link, sending, (copy_number(touch.entry), touch.at), decided);
            }
        }
        while let Some((form, way)) = decided.forged.pop() {
            let record = self.travel(form, way, decided);
            decided.copies.push((form.id.copy, MessageRecord { by_hand: true, ..record }));
        }
        record
    }

    /// Applies the script to a message that has been decided before, and also returns the entries that act on it.
    /// `None` if chance may have lost the message, or the script forges it.
    pub fn decide_again(&mut self, id: MsgId, old: &MessageRecord) -> Option<(MessageRecord, Vec<EntryId>)> {
        let link = self.links.get(id.node, old.to);
        let is_forged = touches(self.plan, id).iter().any(|touch| touch.what == TouchKind::Rewrite);
        if link.loss_ppm > 0 || link.corrupt_ppm > 0 || is_forged {
            return None;
        }

        let sending = Sending { id, to: old.to, link_count: 0, sent: old.sent, left: None, event: old.event };
        let mut decided = SendResult::default();
        let record = self.travel(sending, Transit::new(old.sent, old.natural, false), &mut decided);
        Some((record, decided.acted))
    }

    /// Applies the sender's Byzantine behaviour and random corruption to an outgoing message.
    fn leaves(&mut self, link: &Link, sending: Sending, decided: &mut SendResult) -> Outgoing {
        let Sending { id, to, sent, link_count: n, .. } = sending;
        let (mut copy, mut by_hand) = (1, false);
        let (plan, servers) = (self.plan, self.servers);
        let lies = || plan.lying(id.node).filter(|lying| lying.concerns(id.node, to, servers, sent));
        if let Some(silent) = lies().find(|lying| lying.how == How::Silent) {
            return Outgoing::Nothing { by_hand: !silent.entry.is_chance() };
        }
        for lying in lies() {
            let number = copy_number(lying.entry);
            let lie = match lying.how {
                How::Replay => {
                    if self.rewrite.rewrite(1, number, Lie::Before) {
                        self.copy(link, sending, (number, sent), decided);
                    }
                    continue;
                }
                _ => Lie::Fact { field: lying.field.as_deref(), value: lying.value },
            };
            if self.rewrite.rewrite(copy, number, lie) {
                (copy, by_hand) = (number, by_hand || !lying.entry.is_chance());
            }
        }
        if let Some(draw) = self.chance.corrupts(id.node, to, n, link.corrupt_ppm) {
            if !self.rewrite.rewrite(copy, CHANCE_FORM, Lie::Noise(draw)) {
                return Outgoing::Garbage;
            }
            copy = CHANCE_FORM;
        }
        if copy == 1 { Outgoing::Itself } else { Outgoing::Form { copy, by_hand } }
    }

    /// Draws the arrival time and random loss of a message or copy, ignoring the script.
    #[inline]
    fn way(&self, link: &Link, sending: Sending) -> Transit {
        let Sending { id, to, link_count: n, sent, .. } = sending;
        let natural = (self.links.arrival(self.chance, sending, link), 0);
        Transit::new(sent, natural, self.chance.is_lost(id, to, n, link.loss_ppm))
    }

    fn copy(
        &mut self,
        link: &Link,
        sending: Sending,
        (number, sent): (u32, Instant),
        decided: &mut SendResult,
    ) {
        let twin = Sending { id: MsgId { copy: number, ..sending.id }, sent, ..sending };
        let record = self.travel(twin, self.way(link, twin), decided);
        decided.copies.push((number, record));
    }

    #[inline]
    fn travel(&mut self, sending: Sending, mut way: Transit, decided: &mut SendResult) -> MessageRecord {
        let Sending { id, to, sent, event, .. } = sending;
        let natural = way.natural;
        let is_untouched = self.plan.held.is_empty() && touches(self.plan, id).is_empty();
        let is_changed = !is_untouched && self.change(sending, &mut way, decided);
        let mut fate = way.fate();
        // A message that only arrives at a later rank of its own time has merely let a move go first.
        let is_on_time = fate.kind == FateKind::InFlight && fate.at.0 == natural.0 && fate.at > natural;
        let by_hand = is_changed && !is_on_time;
        if fate.kind != FateKind::Dropped {
            let watched_from = match self.links.cut_rule {
                CutRule::InFlight => sent,
                CutRule::AtArrival => fate.at,
            };
            // Cuts do not affect a message that is held for ever.
            if fate.at != NEVER
                && let Some(cut) = self.plan.cut_between(id.node, to, watched_from, fate.at)
            {
                fate = Fate { kind: FateKind::Cut, lost: cut.from.max(sent), ..fate };
            }
        }
        MessageRecord { to, event, sent, natural, fate, by_hand, arrived: Ns::NEVER }
    }

    /// Applies the script to a message in flight. Returns whether an entry aimed at this message took effect.
    #[cold]
    fn change(&mut self, sending: Sending, way: &mut Transit, decided: &mut SendResult) -> bool {
        let mut by_hand = false;
        for touch in merged(self.plan, sending.id, sending.sent, way.natural) {
            match touch {
                Change::HoldAll(at) => way.wait(at),
                Change::GoOn(at) => way.release_all(at),
                Change::Touch(touch) if touch.what == TouchKind::Rewrite => {
                    by_hand |= self.rewrite(sending, touch, way, decided);
                }
                Change::Touch(touch) => {
                    if way.touch(touch) {
                        by_hand = true;
                        decided.acted.push(touch.entry);
                    }
                }
            }
        }
        by_hand
    }

    /// Replaces a message in flight with a scripted forgery, unless it is already cut off. Returns whether it did.
    fn rewrite(
        &mut self,
        sending: Sending,
        touch: Touch,
        way: &mut Transit,
        decided: &mut SendResult,
    ) -> bool {
        let Sending { id, to, sent, .. } = sending;
        let is_cut = self.links.cut_rule == CutRule::InFlight
            && self.plan.cut_between(id.node, to, sent, touch.at).is_some();
        let copy = copy_number(touch.entry);
        let Some((field, value)) = self.plan.rewrites.get(&touch.entry) else { return false };
        let lie = Lie::Fact { field: Some(field), value: Some(*value) };
        if touch.at <= sent || way.is_over(touch.at) || is_cut || !self.rewrite.rewrite(id.copy, copy, lie) {
            return false;
        }
        let form = Sending { id: MsgId { copy, ..id }, sent: touch.at, ..sending };
        decided.forged.push((form, way.handed_over(touch.at)));
        decided.acted.push(touch.entry);
        true
    }
}

fn touches(plan: &Plan, id: MsgId) -> &[Touch] {
    if plan.messages.is_empty() { &[] } else { plan.messages.get(&id).map_or(&[], Vec::as_slice) }
}

#[derive(Clone, Copy, Debug)]
enum Change {
    HoldAll(Instant),
    GoOn(Instant),
    Touch(Touch),
}

/// The changes that may affect a message, in order of time: entries aimed at it, and the starts and ends of hold-all
/// periods.
fn merged(plan: &Plan, id: MsgId, sent: Instant, natural: Instant) -> Vec<Change> {
    let touches = touches(plan, id);
    let mut changes: Vec<(Instant, Change)> =
        touches.iter().map(|&touch| (touch.at, Change::Touch(touch))).collect();
    for &(from, to) in
        plan.held.iter().filter(|&&(from, to)| sent < to && (from <= natural || !touches.is_empty()))
    {
        changes.push((from.max(sent), Change::HoldAll(from.max(sent))));
        changes.push((to, Change::GoOn(to)));
    }
    sorted::sort_by_key(&mut changes, |&(at, change)| (at, matches!(change, Change::Touch(_))));
    changes.into_iter().map(|(_, change)| change).collect()
}

/// The state of a message in flight while script entries are applied to it.
#[derive(Debug)]
struct Transit {
    sent: Instant,
    /// The arrival time without interventions.
    natural: Instant,
    /// The current arrival time; [`NEVER`] while the message is held.
    arrival: Instant,
    /// The remaining travel time while the message is held.
    left: Ns,
    /// Whether the message is held individually, not just by a hold-all.
    is_held_by_hand: bool,
    /// The instant at which the script dropped the message.
    dropped: Option<Instant>,
    /// Whether the message is randomly lost. A scripted delivery overrides this.
    is_lost: bool,
}

impl Transit {
    fn new(sent: Instant, arrival: Instant, is_lost: bool) -> Transit {
        let (natural, left) = (arrival, Ns::ZERO);
        Transit { sent, natural, arrival, left, is_held_by_hand: false, dropped: None, is_lost }
    }

    fn unsent_record(&self, Sending { to, event, sent, .. }: Sending, by_hand: bool) -> MessageRecord {
        let natural = self.natural;
        let fate = Fate { kind: FateKind::Dropped, at: natural, lost: sent, event: 0 };
        MessageRecord { to, event, sent, natural, fate, by_hand, arrived: Ns::NEVER }
    }

    /// Drops this message at `at`, and returns the `Transit` of the forgery that replaces it for the rest of the way.
    fn handed_over(&mut self, at: Instant) -> Transit {
        let natural = if self.is_held() { (at.0 + Ns(self.left.0.max(1)), 0) } else { self.arrival };
        let rest = Transit { sent: at, natural, ..*self };
        self.dropped = Some(at);
        rest
    }

    fn is_held(&self) -> bool {
        self.arrival == NEVER
    }

    fn is_over(&self, at: Instant) -> bool {
        at > self.arrival || self.dropped.is_some()
    }

    fn hold(&mut self, at: Instant) {
        if !self.is_held() {
            self.left = self.arrival.0.since(at.0.max(self.sent.0));
            self.arrival = NEVER;
        }
    }

    fn release(&mut self, at: Instant) {
        if self.is_held() && at != NEVER {
            self.arrival = (at.0 + Ns(self.left.0.max(1)), 0);
            self.is_held_by_hand = false;
        }
    }

    /// Applies the start of a hold-all period.
    fn wait(&mut self, at: Instant) {
        if !self.is_over(at) {
            self.hold(at);
        }
    }

    /// Applies the end of a hold-all period. A message that is held individually stays held.
    fn release_all(&mut self, at: Instant) {
        if !self.is_over(at) && !self.is_held_by_hand {
            self.release(at);
        }
    }

    /// Applies a script entry. Returns whether the message was in flight and the entry had an effect.
    fn touch(&mut self, touch: Touch) -> bool {
        if touch.at <= self.sent || self.is_over(touch.at) {
            return false;
        }
        match touch.what {
            TouchKind::Drop => self.dropped = Some(touch.at),
            TouchKind::Deliver => {
                self.arrival = touch.at;
                self.is_lost = false;
            }
            TouchKind::Hold if !self.is_held_by_hand => {
                self.hold(touch.at);
                self.is_held_by_hand = true;
            }
            TouchKind::Release if self.is_held() => self.release(touch.at),
            TouchKind::Hold | TouchKind::Release | TouchKind::Duplicate | TouchKind::Rewrite => return false,
        }
        true
    }

    fn fate(&self) -> Fate {
        match self.dropped {
            // Date the fate at the expected arrival, since the loss can have effects only from then on.
            Some(lost) => {
                let at = if self.is_held() { lost } else { self.arrival };
                Fate { kind: FateKind::Dropped, at, lost: lost.min(at), event: 0 }
            }
            None => {
                let kind =
                    if self.is_lost && !self.is_held() { FateKind::Dropped } else { FateKind::InFlight };
                Fate { kind, at: self.arrival, lost: self.arrival, event: 0 }
            }
        }
    }
}
