//! Draws one fault, aimed at a *moment* of a run: a *target event* with its time. A *mix* holds the settings from which
//! faults are drawn: see `Mix`.

use std::collections::BTreeMap;

use lightcone_sim::chance::Chance;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::promise::{Hazard, Hazards};
use lightcone_sim::scenario::{Entry, How, Latency, fill_op};
use lightcone_sim::session::PendingItem;
use lightcone_sim::trace::Trace;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::Mix;
use super::messages::received;
use crate::coverage::{self, Moment, Moments};
use crate::dice::Dice;
use crate::script::{self, Writer};
use crate::trial::Trial;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Partition,
    Cut,
    Crash,
    CrashInside,
    Amnesia,
    ClientCrash,
    Pause,
    SlowDisk,
    Fire,
    Lose,
    Delay,
    /// Messages from long ago arrive once more.
    Repeat,
    Jump,
    Drift,
    Lie,
    /// Ends active faults.
    End,
    Call,
    RareCall,
}

impl Kind {
    #[rustfmt::skip]
    pub const ALL: [Kind; 18] = [
        Kind::Partition, Kind::Cut, Kind::Crash, Kind::CrashInside, Kind::Amnesia, Kind::ClientCrash, Kind::Pause, Kind::SlowDisk,
        Kind::Fire, Kind::Lose, Kind::Delay, Kind::Repeat, Kind::Jump, Kind::Drift, Kind::Lie, Kind::End, Kind::Call, Kind::RareCall,
    ];

    pub fn needs(self) -> Hazards {
        Hazards::of(match self {
            Kind::Partition | Kind::Cut => &[Hazard::Partition],
            Kind::Crash | Kind::CrashInside => &[Hazard::Crash],
            Kind::Amnesia => &[Hazard::Amnesia],
            Kind::ClientCrash => &[Hazard::ClientCrash],
            Kind::Pause => &[Hazard::Pause],
            Kind::SlowDisk => &[Hazard::SlowDisk],
            Kind::Fire => &[Hazard::Timer],
            Kind::Lose => &[Hazard::Loss],
            Kind::Delay => &[Hazard::Delay],
            Kind::Repeat => &[Hazard::Duplicate, Hazard::Delay],
            Kind::Jump => &[Hazard::Jump],
            Kind::Drift => &[Hazard::Drift],
            Kind::Lie => &[Hazard::Lie],
            Kind::End | Kind::Call | Kind::RareCall => &[],
        })
    }

    /// The relative frequency of this kind within a mix.
    pub fn weight(self) -> usize {
        if matches!(self, Kind::Partition | Kind::RareCall) { 2 } else { 1 }
    }

    /// The percentage of mixes that include this kind.
    pub fn share(self) -> u64 {
        match self {
            Kind::Partition | Kind::Lie | Kind::RareCall => 75,
            Kind::Crash
            | Kind::Fire
            | Kind::Delay
            | Kind::Repeat
            | Kind::End
            | Kind::Call
            | Kind::Amnesia => 45,
            Kind::Cut | Kind::CrashInside | Kind::Lose => 30,
            Kind::ClientCrash | Kind::Pause | Kind::SlowDisk | Kind::Jump | Kind::Drift => 12,
        }
    }
}

/// A moment of a run at which a fault is to begin.
pub(super) struct Aim<'a> {
    pub parent: &'a Trial,
    pub moments: &'a Moments,
    pub moment: Moment,
    pub mix: &'a Mix,
    pub dice: &'a mut Dice,
}

impl<'a> Aim<'a> {
    /// Adds a fault of this kind to the script. `None`: the moment offers no target for it.
    pub fn add(&mut self, kind: Kind, scenario: &mut Scenario) -> Option<()> {
        let at = self.start();
        let until = at + self.duration();
        if kind == Kind::End || kind == Kind::Partition && self.dice.percent(50) {
            let is_brief = kind == Kind::End && self.dice.percent(30);
            let has_ended = self.end_faults(scenario, at, kind == Kind::Partition, is_brief);
            if kind == Kind::End {
                return has_ended.then_some(());
            }
        }
        let (writer, node) = (&mut Writer::new(scenario), self.victim());
        let (begin, end) = match kind {
            Kind::Partition => (self.partition(node, until)?, None),
            Kind::Cut => return self.cut(writer, node, at, until),
            Kind::Crash => (Action::Crash { node }, self.restart(node)),
            Kind::Amnesia => (Action::Amnesia { node }, self.restart(node)),
            Kind::CrashInside => return self.crash_inside(writer, until),
            Kind::ClientCrash => {
                let node = self.client()?;
                (Action::Crash { node }, self.restart(node).filter(|_| self.dice.percent(50)))
            }
            Kind::Pause => {
                let node = self.client().filter(|_| self.dice.percent(25)).unwrap_or(node);
                (Action::Pause { node, vm: false }, Some(Action::Resume { node }))
            }
            Kind::SlowDisk => {
                let write = Some(Latency::Constant(self.dice.ms(5, 200)));
                (Action::SlowDisk { node, write }, Some(Action::SlowDisk { node, write: None }))
            }
            Kind::Fire => (self.fire(at)?, None),
            Kind::Lose | Kind::Delay => return self.touch_messages(writer, kind, until),
            Kind::Repeat => return self.repeat(writer, node, at),
            Kind::Jump => {
                let node =
                    if self.mix.sets_client_clocks && self.dice.percent(50) { self.client()? } else { node };
                (Action::clock(node, Some(self.dice.around_zero(2_000) * 1_000_000), None), None)
            }
            Kind::Drift => {
                let drift = self.dice.one_of([-900_000, -500_000, 500_000, 2_000_000]);
                (Action::clock(node, None, Some(drift)), Some(Action::clock(node, None, Some(0))))
            }
            Kind::Lie => {
                // Start just before the target event, so that the messages it sends are affected. Add up to three lies
                // (Byzantine changes to messages), because one alone seldom does harm.
                for _ in 0..self.dice.between(1, 3) {
                    writer.push(self.moment.0.since(Ns::ms(1)), self.lie(node, until)?);
                }
                return Some(());
            }
            Kind::Call | Kind::RareCall | Kind::End => {
                (self.call(writer, node, kind == Kind::RareCall)?, None)
            }
        };
        writer.push(at, begin);
        end.map(|end| writer.push(until, end));
        Some(())
    }

    /// Adds client calls after the moment, directed at a victim or at a random server.
    pub fn add_calls(&mut self, scenario: &mut Scenario) {
        let mut writer = Writer::new(scenario);
        for _ in 0..self.dice.between(0, self.mix.calls) {
            let at = self.start() + self.duration();
            let node = if self.dice.percent(60) { self.victim() } else { self.server() };
            self.call(&writer, node, false).map(|call| writer.push(at, call));
        }
    }

    pub fn trace(&self) -> &'a Trace {
        self.parent.session.trace()
    }

    pub fn next_millisecond(&self) -> Ns {
        Ns::ms(self.moment.0.0 / Ns::ms(1).0 + 1)
    }

    /// Picks a fault's start time: right after the target event, or up to 60 ms later, so that the messages which that
    /// event sent can arrive first.
    fn start(&mut self) -> Ns {
        let next = self.next_millisecond();
        if self.mix.is_clustered || self.dice.percent(65) { next } else { next + self.dice.ms(1, 60) }
    }

    pub fn duration(&mut self) -> Ns {
        let span = self.mix.span.0 / Ns::ms(1).0;
        if self.dice.percent(25) { self.dice.ms(1, 40) } else { self.dice.ms(span / 4, 2 * span) }
    }

    pub fn server(&mut self) -> NodeId {
        NodeId::server(self.dice.index_of(self.trace().nodes().servers.into()) as u16)
    }

    /// Picks the target event's node if it is a client, else an idle client, else any client.
    fn client(&mut self) -> Option<NodeId> {
        let (trace, (at, event)) = (self.trace(), self.moment);
        let all: Vec<NodeId> = (0..trace.nodes().clients).map(NodeId::client).collect();
        let idle = coverage::idle_clients(trace, at);
        let own = Some(event.node).filter(|node| node.is_client());
        own.or_else(|| self.dice.pick(if idle.is_empty() { &all } else { &idle }).copied())
    }

    /// Picks a server to attack: the target event's node, a current leader, or a random one.
    fn victim(&mut self) -> NodeId {
        let (trace, now) = (self.trace(), Key::end_of(self.moment.0));
        let leaders: Vec<NodeId> =
            coverage::servers(trace).filter(|&node| coverage::leads(trace.status(node, now))).collect();
        let chosen = match self.dice.between(0, if self.mix.is_clustered { 3 } else { 9 }) {
            0..=3 => Some(self.moment.1.node).filter(|node| !node.is_client()),
            4..=7 => self.dice.pick(&leaders).copied(),
            _ => None,
        };
        chosen.unwrap_or_else(|| self.server())
    }

    fn restart(&self, node: NodeId) -> Option<Action> {
        let hazard = if node.is_client() { Hazard::ClientRestart } else { Hazard::Restart };
        self.mix.hazards.has(hazard).then_some(Action::Recover { node })
    }

    /// Partitions the victim, and perhaps other servers, from the rest. Clients either reach all servers or are each
    /// put on one side.
    pub fn partition(&mut self, victim: NodeId, until: Ns) -> Option<Action> {
        let nodes = self.trace().nodes();
        let mut sides =
            [vec![victim], nodes.iter().filter(|&node| !node.is_client() && node != victim).collect()];
        for _ in 0..self.dice.index_of(usize::from(nodes.servers).div_ceil(2)) {
            let other = sides[1].remove(self.dice.index_of(sides[1].len()));
            sides[0].push(other);
        }
        if sides[1].is_empty() || self.dice.percent(35) {
            (0..nodes.clients).for_each(|client| sides[self.dice.index_of(2)].push(NodeId::client(client)));
        }
        sides.iter_mut().for_each(|side| side.sort());
        let one_way = self.dice.percent(20);
        if one_way && self.dice.percent(50) {
            sides.reverse();
        }
        sides.iter().all(|side| !side.is_empty()).then(|| Action::Partition {
            groups: sides.into(),
            until: Some(until),
            one_way,
        })
    }

    fn cut(&mut self, writer: &mut Writer<'_>, node: NodeId, at: Ns, until: Ns) -> Option<()> {
        let other = self.client().filter(|_| self.dice.percent(25)).unwrap_or_else(|| self.server());
        let (from, to) = self.dice.one_of([(node, other), (other, node)]);
        let action = if self.dice.percent(50) {
            Action::Cut { from, to, until: Some(until) }
        } else {
            Action::Partition { groups: vec![vec![from], vec![to]], until: Some(until), one_way: false }
        };
        (from != to).then(|| writer.push(at, action)).map(|_| ())
    }

    /// Crashes the target event's node partway through that event.
    fn crash_inside(&mut self, writer: &mut Writer<'_>, until: Ns) -> Option<()> {
        let (at, event) = self.moment;
        let effects = self.parent.session.explain(event)?.effects.len();
        self.trace().event(event).filter(|record| record.kind.is_activation() && effects > 0)?;
        writer.push(at, Action::CrashInside { event, after: self.dice.between(1, effects as u64) as u32 });
        self.restart(event.node).map(|restart| writer.push(until, restart));
        Some(())
    }

    fn fire(&mut self, at: Ns) -> Option<Action> {
        let timers = self.parent.session.pending(Key::end_of(at)).into_iter().filter_map(|pending| {
            match pending.what {
                PendingItem::Timer(timer) => {
                    Some(timer).filter(|timer| !self.mix.is_clustered || timer.node == self.moment.1.node)
                }
                PendingItem::Message { .. } => None,
            }
        });
        let timers: Vec<_> = timers.collect();
        self.dice.pick(&timers).map(|&timer| Action::Fire { timer })
    }

    /// Makes a server Byzantine. A lie alters a numeric field of some message kind seen in the run.
    fn lie(&mut self, victim: NodeId, until: Ns) -> Option<Action> {
        let mut liars = self.parent.scenario.script.iter().filter_map(|entry| match entry.action {
            Action::Byzantine { node, .. } => Some(node),
            _ => None,
        });
        let node = liars.next().filter(|_| !self.mix.hazards.has(Hazard::ManyLiars)).unwrap_or(victim);
        let how = self.dice.one_of([How::Lie, How::Lie, How::Lie, How::Equivocate, How::Silent, How::Replay]);
        let to = Some(self.server()).filter(|&to| to != node && self.dice.percent(35));
        let (mut field, mut value) = (None, None);
        if how == How::Lie {
            // Pick uniformly among the field names.
            let mut facts = BTreeMap::new();
            for receipts in self.moments.receipts.values().cycle().take(3 * self.moments.receipts.len()) {
                facts.extend(
                    self.parent
                        .session
                        .simulation()
                        .facts(received(self.trace(), self.dice.pick(receipts)?.1)?),
                );
            }
            let (&name, &truth) = facts.iter().nth(self.dice.index_of(facts.len()))?;
            let lie = self.dice.one_of([0, 0, 1, truth.saturating_sub(1), truth.saturating_add(1), truth]);
            (field, value) = (Some(name.to_owned()), Some(lie));
        }
        Some(Action::Byzantine { node, how, to, field, value, until: Some(until) })
    }

    /// Builds a client call that contacts `node` first.
    fn call(&mut self, writer: &Writer<'_>, node: NodeId, is_rare: bool) -> Option<Action> {
        let template = self.dice.pick(&self.mix.ops[usize::from(is_rare)])?;
        self.call_of(template, writer, node)
    }

    pub fn call_of(&mut self, template: &str, writer: &Writer<'_>, node: NodeId) -> Option<Action> {
        let client = self.client()?;
        Some(self.call_by(client, template, writer, node))
    }

    fn call_by(&mut self, client: NodeId, template: &str, writer: &Writer<'_>, node: NodeId) -> Action {
        // Number from 9,000, so that written values differ from the workload's, which count from 1.
        let mut op = fill_op(template, Chance::new(0), client, 9_000 + writer.next_id() as u32);
        while op.contains("{s}") {
            op = op.replacen("{s}", &self.server().to_string(), 1);
        }
        Action::Op { client, op, node: Some(node) }
    }

    /// Splits the servers between the new leader and the deposed one, and sends each leader a call from `rare_ops`.
    pub fn split_brain(&mut self, scenario: &mut Scenario) -> Option<()> {
        let (trace, (now, event), at) = (self.trace(), self.moment, self.next_millisecond());
        let leaders =
            [event.node, coverage::deposed_leader(trace, Key::end_of(now)).filter(|&old| old != event.node)?];
        let mut sides = leaders.map(|leader| vec![leader]);
        for node in coverage::servers(trace).filter(|node| !leaders.contains(node)) {
            sides[self.dice.index_of(2)].push(node);
        }
        sides.iter_mut().for_each(|side| side.sort());
        self.end_faults(scenario, at, true, false);
        let (mut writer, until) = (Writer::new(scenario), Some(at + Ns::ms(600) + self.duration()));
        writer.push(at, Action::Partition { groups: sides.into(), until, one_way: false });
        let idle = coverage::idle_clients(trace, now);
        for (client, leader) in (0..trace.nodes().clients).map(NodeId::client).zip(leaders) {
            // Restart a busy client to drop its pending call, which would block the new one.
            if !idle.contains(&client) {
                writer.push(at, Action::Crash { node: client });
                writer.push(at + Ns::us(1), Action::Recover { node: client });
            }
            let template = self.dice.pick(&self.mix.ops[1])?;
            writer.push(at + Ns::us(2), self.call_by(client, template, &writer, leader));
        }
        Some(())
    }

    /// Ends the active cuts and partitions at `at`. Unless `only_cuts` is set, also ends some other faults. With
    /// `is_brief`, the cuts resume after slightly more than one message delay. Returns whether any fault was ended.
    pub fn end_faults(&mut self, scenario: &mut Scenario, at: Ns, only_cuts: bool, is_brief: bool) -> bool {
        let back = at + scenario.network.latency.usual() + self.dice.ms(1, 15);
        let is_open = |entry: &&Entry| matches!(entry.action, Action::Cut { until, .. } | Action::Partition { until, .. } if entry.at < at && until > Some(back));
        let again: Vec<Action> = scenario
            .script
            .iter()
            .filter(is_open)
            .filter(|_| is_brief)
            .map(|entry| entry.action.clone())
            .collect();
        let open = script::faults(scenario)
            .into_iter()
            .filter(|fault| fault.len() > 1 && fault[fault.len() - 2].at < at);
        let ends: Vec<_> = open
            .filter(|_| !only_cuts && self.dice.percent(60))
            .map(|fault| fault[fault.len() - 1].id)
            .collect();
        let mut has_ended = false;
        for entry in &mut scenario.script {
            let end = match script::end_of(&mut entry.action) {
                Some(Some(until)) if entry.at < at => until,
                _ if ends.contains(&entry.id) => &mut entry.at,
                _ => continue,
            };
            has_ended |= *end > at;
            *end = at.min(*end);
        }
        for cut in again {
            scenario.push(back, cut);
        }
        has_ended
    }
}
