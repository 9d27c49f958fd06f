//! The server stores facts, replicates them and draws conclusions.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{Rank, View};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId};

use super::program::{Fact, Program};
use super::{Calm, Msg, Name, Params, Ret, Timer};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub facts: TreeMap<Name, Fact>,
    /// Conclusions that the server has acted on. They are never retracted.
    pub concluded: Set<EcoString>,
    /// For each fact that a client submitted here, the peers that have not acknowledged it.
    unheard: Map<Name, Set<NodeId>>,
    /// Refused withdrawals, kept so that a retry gets the same answer.
    refused: Set<Name>,
    /// Clients only: the facts submitted so far.
    pub(super) told: List<Fact>,
}

impl Disk {
    pub(crate) fn balance(&self) -> i64 {
        balance(self.facts.values())
    }

    pub fn answer(&self, program: Program) -> EcoString {
        match program {
            Program::Balance => self.balance().to_string().into(),
            _ if self.concluded.is_empty() => "nothing".into(),
            _ => self.concluded.iter().join(", ").into(),
        }
    }

    /// Whether this server has every client's seal, and all the facts that precede each seal.
    fn is_complete(&self, clients: u16) -> bool {
        let sealed = self.facts.iter().filter(|(_, fact)| **fact == Fact::Seal).map(|(name, _)| *name);
        let has_all =
            |(client, last): Name| (1..last).all(|serial| self.facts.contains_key(&(client, serial)));
        sealed.filter(|name| has_all(*name)).count() == usize::from(clients)
    }

    fn seals(&self) -> usize {
        self.facts.values().filter(|fact| **fact == Fact::Seal).count()
    }

    pub(super) fn pictures(&self, program: Program) -> Vec<Picture> {
        let fact = |((client, _), fact): (&Name, &Fact)| match fact {
            Fact::Link(from, to) => Item::new(format!("{from}→{to}")),
            Fact::Money(money) => Item::new(format!("{money:+}")),
            Fact::Seal => Item::new(format!("{client}'s seal")),
        };
        let concluded = match program {
            Program::Balance => Picture::value(answer_name(program), Item::new(self.balance())),
            _ => Picture::set(answer_name(program), self.concluded.iter().map(Item::new)),
        };
        vec![Picture::set("facts", self.facts.iter().map(fact)), concluded]
    }

    pub(super) fn view(&self, program: Program) -> View {
        let view = View::default().durable(answer_name(program), self.answer(program));
        self.facts.values().fold(view, |view, fact| view.durable("fact", fact))
    }
}

fn answer_name(program: Program) -> &'static str {
    match program {
        Program::Reachable => "reachable",
        Program::Deadlock => "deadlocked",
        Program::Garbage => "freed",
        Program::Balance => "balance",
    }
}

pub fn balance<'a>(facts: impl Iterator<Item = &'a Fact>) -> i64 {
    facts.map(|fact| if let Fact::Money(money) = fact { *money } else { 0 }).sum()
}

pub(super) fn boot(params: &Params, ctx: &mut Ctx<'_, Calm>) {
    if !ctx.stable().unheard.is_empty() {
        ctx.set_timer_after(Timer::Resend, params.resend);
    }
}

impl Calm {
    pub(super) fn on_server(&self, event: Event<'_, Calm>, ctx: &mut Ctx<'_, Calm>) {
        let me = ctx.me();
        match event {
            Event::Message { from, msg: Msg::Tell(name, fact) } => {
                let ret = self.on_tell(*name, fact, ctx);
                ctx.send(from, Msg::Answer(Some(*name), ret));
            }
            Event::Message { from, msg: Msg::Read(id) } => {
                let answer = ctx.stable().answer(self.params.program);
                ctx.note(|| format!("{me} answers from the facts that it has, and asks no other server."));
                ctx.send(from, Msg::Concluded(*id, Ret::Value(answer)));
            }
            Event::Message { from, msg: Msg::Spread(name, fact) } => {
                self.take(from, *name, fact, Set::new(), ctx);
                ctx.send(from, Msg::Heard(*name));
            }
            Event::Message { from, msg: Msg::Heard(name) } => heard(from, *name, ctx),
            Event::Timer(Timer::Resend) => {
                ctx.note(|| format!("{me} resends each fact that a server has not confirmed."));
                for (name, peers) in ctx.stable().unheard.clone() {
                    let Some(fact) = ctx.stable().facts.get(&name).cloned() else { continue };
                    for &peer in &peers {
                        ctx.send(peer, Msg::Spread(name, fact.clone()));
                    }
                }
                boot(&self.params, ctx);
            }
            Event::Message { .. } | Event::Op { .. } => {}
        }
    }

    fn on_tell(&self, name: Name, fact: &Fact, ctx: &mut Ctx<'_, Calm>) -> Ret {
        let me = ctx.me();
        let disk = ctx.stable();
        if disk.facts.contains_key(&name) {
            ctx.note(|| format!("{me} has this fact already, and only confirms it again."));
            return Ret::Ok;
        }

        let balance = disk.balance();
        if let Fact::Money(money) = fact
            && (disk.refused.contains(&name) || balance + money < 0)
        {
            ctx.persist(|disk| {
                disk.refused.insert(name);
            });
            let reason = || match balance + money < 0 {
                true => format!("its balance is {balance}"),
                false => "it has refused that before".to_owned(),
            };
            ctx.note(|| format!("{me} refuses to pay out {}: {}.", -money, reason()));
            ctx.headline(Rank::Turn, name, || format!("{me} refuses {fact}: {}", reason()));
            return Ret::Refused("there is not enough money".into());
        }

        let peers: Set<NodeId> = ctx.peers().collect();
        if disk.unheard.is_empty() && !peers.is_empty() {
            ctx.set_timer_after(Timer::Resend, self.params.resend);
        }
        self.take(name.0, name, fact, peers, ctx);
        for peer in ctx.peers() {
            ctx.send(peer, Msg::Spread(name, fact.clone()));
        }
        Ret::Ok
    }

    /// Persists a fact and the resulting conclusions in one write.
    fn take(&self, from: NodeId, name: Name, fact: &Fact, unheard: Set<NodeId>, ctx: &mut Ctx<'_, Calm>) {
        let me = ctx.me();
        if ctx.stable().facts.contains_key(&name) {
            return ctx.note(|| format!("{me} has this fact already, and only confirms it again."));
        }

        let mut disk = ctx.stable().clone();
        disk.facts.insert(name, fact.clone());
        if !unheard.is_empty() {
            disk.unheard.insert(name, unheard);
        }

        let Params { program, coordinate, .. } = self.params;
        let may_conclude = program.is_monotone() || !coordinate || disk.is_complete(self.clients);
        let mut new = Vec::new();
        if may_conclude {
            let concluded = program.conclusions(disk.facts.values());
            new.extend(concluded.into_iter().filter(|object| disk.concluded.insert(object.clone())));
        }

        let balance = if ctx.is_inspected() { disk.balance() } else { 0 };
        for object in &new {
            ctx.note(|| program.sentence(object));
        }
        if new.is_empty() {
            ctx.note(|| match program {
                Program::Balance => format!("{me} stores the fact. Its balance is {balance}."),
                _ if may_conclude => format!("{me} stores the fact. Nothing new follows from it."),
                _ => format!("Facts may be missing, so {me} concludes nothing yet."),
            });
        }
        let is_sealed =
            coordinate && program == Program::Garbage && disk.seals() == usize::from(self.clients);
        ctx.persist(|old| *old = disk);

        // Of two headlines of one rank, the first leads the heading.
        let rank = if new.is_empty() || program.is_monotone() { Rank::Step } else { Rank::Turn };
        ctx.headline(rank, name, || {
            let what = if *fact == Fact::Seal { format!("{}'s seal", name.0) } else { fact.to_string() };
            match program {
                Program::Balance => format!("{me} learns {what}: its balance is {balance}"),
                _ if may_conclude => format!("{me} learns {what}: from {from}"),
                _ if is_sealed => format!("{me} learns {what}: it lacks an earlier fact"),
                _ => format!("{me} learns {what}: it waits for all seals"),
            }
        });
        if is_sealed && new.is_empty() {
            let has_freed_nothing = ctx.stable().concluded.is_empty();
            ctx.headline(Rank::Turn, ("sealed", me, name), || match may_conclude {
                true if has_freed_nothing => {
                    format!("{me} frees nothing, with all facts known")
                }
                true => format!("{me} frees no more, with all facts known"),
                false => format!("{me} waits for a missing fact: it has all seals"),
            });
        }
        if !new.is_empty() {
            ctx.headline(rank, &new, || format!("{me} {}", program.heading(&new.iter().join(", "))));
        }
    }
}

fn heard(peer: NodeId, name: Name, ctx: &mut Ctx<'_, Calm>) {
    let me = ctx.me();
    ctx.note(|| format!("{peer} has the fact, so {me} need not send it there again."));
    if !ctx.stable().unheard.get(&name).is_some_and(|peers| peers.contains(&peer)) {
        return;
    }
    ctx.persist(|disk| {
        let peers = disk.unheard.or_default(name);
        peers.remove(&peer);
        if peers.is_empty() {
            disk.unheard.remove(&name);
        }
    });
    if ctx.stable().unheard.is_empty() {
        ctx.cancel(Timer::Resend);
    }
}
