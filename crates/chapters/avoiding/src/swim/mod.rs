//! SWIM: failure detection and membership for large groups (Das, Gupta and Motivala, *SWIM: Scalable Weakly-consistent
//! Infection-style Process Group Membership Protocol*, DSN 2002).
//!
//! In each protocol period a member **pings** one other. If no ack arrives, it asks a few helpers to ping the target
//! (**ping-req**), since only the direct link may be faulty. If that fails too, the target is **suspected** (§4.2).
//! Unless the target refutes the suspicion with a higher **incarnation** number, it is declared dead. Membership
//! updates are piggybacked on pings and acks (§4.1), so each member's load does not grow with the group.
//!
//! Targets are chosen round-robin in a shuffled order (§4.3), or independently at random with `round_robin=false`
//! (§3.1).
//!
//! The paper leaves rejoining open. Here a member rejoins with a higher *life* number, which it keeps on disk. To heal
//! partitions, a member also pings a dead member about every fifth ping, as in HashiCorp's Serf. Every message to a
//! suspected or dead member tells it of that status, as in Lifeguard (Dadgar, Phillips and Currey, 2018).

mod describe;
mod explored;
pub mod members;

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::{hunted, params, variants, words};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazard, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::Latency;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use self::members::{Health, MemberUpdate, Members, Standing};
use crate::names;

/// A member also pings a member that it believes dead, in each period in which its ping count is a multiple of this.
const TRY_THE_DEAD_EVERY: u32 = 5;

const MEMBERS: u16 = 5;

/// Returns the default suspicion timeout: `times_told` protocol periods of 1 s, as in the paper's experiments (§5).
fn suspicion(members: u16) -> Ns {
    Ns::s(u64::from(times_told(usize::from(members))))
}

#[derive(Clone, Debug)]
pub struct Swim {
    params: Params,
}

params! {
    pub struct Params {
        pub period: Ns = Ns::s(1) => "T′: how often a member pings another, in ns",
        pub answer_within: Ns = Ns::ms(200)
            => "how long it waits for an answer before it asks others to try, in ns",
        pub helpers: u64 = 2 => "k: how many others it asks",
        pub suspicion: Ns = suspicion(MEMBERS)
            => "how long a suspect has to refute, in ns; 0: it is dead at once",
        pub round_robin: bool = true => "whether members are pinged in turn, instead of at random",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), same-incarnation, same-life",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A suspect refutes without raising its incarnation number, so the suspicion still takes precedence.
        SameIncarnation => "refute a suspicion with a higher incarnation",
        /// A member rejoins without raising its life number, so the others still consider it dead.
        SameLife => "rejoin with a higher life number",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Msg {
    pub kind: Kind,
    /// The ping's number, assigned by its original sender.
    pub number: u32,
    /// Piggybacked membership updates.
    pub news: Vec<MemberUpdate>,
}

/// The three messages of the protocol (§3.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    Ping,
    /// Asks the receiver to ping this member on the sender's behalf.
    PingReq(NodeId),
    /// Confirms that this member is up. A helper may relay it.
    Ack(NodeId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    me: NodeId,
    members: Members,
    /// The remaining ping targets of this round, with the next one last.
    round: Vec<NodeId>,
    /// The number of pings sent, including those on behalf of others.
    pings: u32,
    /// This period's ping, until it is acknowledged.
    unanswered: Option<Unanswered>,
    /// The pings sent on behalf of other members: maps our ping number to the requester and its ping number.
    favours: Map<u32, (NodeId, u32)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Unanswered {
    number: u32,
    to: NodeId,
    /// The target's standing when the ping was sent. If the target has rejoined or refuted since, the missing ack is
    /// ignored.
    known: Standing,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Period,
    NoAnswer,
    /// This suspect has not refuted in time.
    Suspicion(NodeId),
}

/// An uninhabited type: SWIM has no client operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Nothing {}

impl fmt::Display for Nothing {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {}
    }
}

impl std::str::FromStr for Nothing {
    type Err = &'static str;

    fn from_str(_: &str) -> Result<Nothing, &'static str> {
        Err("members of SWIM take no requests from clients")
    }
}

/// The failure detector (§3.1).
impl Swim {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let servers = nodes.unwrap_or(MEMBERS);
        let suspicion = suspicion(servers);
        let mut scenario = Scenario { until: Ns::s(7) + suspicion, ..Scenario::new(Self::NAME, servers) };
        scenario.params.insert("suspicion".to_owned(), suspicion.0.into());
        scenario.network.latency = Latency::Uniform { min: Ns::ms(20), max: Ns::ms(50) };
        scenario.workload.clients = 0;
        let last = NodeId::server(servers.saturating_sub(1));
        scenario.push(Ns::ms(2_500), Action::Crash { node: last });
        scenario
    }

    /// Starts a period: suspects the member that did not answer in the last one, and pings the next.
    fn on_period(&self, member: &mut Member, ctx: &mut Ctx<'_, Swim>) {
        ctx.set_timer_after(Timer::Period, self.params.period);
        if let Some(ping) = member.unanswered.take() {
            self.suspect(member, ping, ctx);
        }
        member.favours.clear();

        if let Some(target) = self.next_target(member, ctx) {
            ctx.note(|| format!("{} pings {target}, its one target in this period.", member.me));
            let known = member.members.of(target);
            let number = self.ping(member, target, ctx);
            member.unanswered = Some(Unanswered { number, to: target, known });
            ctx.set_timer_after(Timer::NoAnswer, self.params.answer_within);
        }

        if member.pings.is_multiple_of(TRY_THE_DEAD_EVERY) {
            let dead = member.members.with(Health::Dead, member.me);
            if let Some(&one) = dead.get(ctx.pick(dead.len().max(1) as u64) as usize) {
                ctx.note(|| {
                    format!("{} pings {one}, which was declared dead, in case it is back.", member.me)
                });
                self.ping(member, one, ctx);
            }
        }
    }

    fn next_target(&self, member: &mut Member, ctx: &mut Ctx<'_, Swim>) -> Option<NodeId> {
        let living = member.members.living(member.me);
        if !self.params.round_robin {
            return living.get(ctx.pick(living.len().max(1) as u64) as usize).copied();
        }
        member.round.retain(|other| living.contains(other));
        if member.round.is_empty() {
            member.round = shuffled(living, ctx);
        }
        member.round.pop()
    }

    fn ping(&self, member: &mut Member, to: NodeId, ctx: &mut Ctx<'_, Swim>) -> u32 {
        member.pings += 1;
        let number = member.pings;
        self.send(member, to, Kind::Ping, number, ctx);
        number
    }

    fn send(&self, member: &mut Member, to: NodeId, kind: Kind, number: u32, ctx: &mut Ctx<'_, Swim>) {
        let news = member.members.take_news(to, times_told(ctx.server_count()));
        ctx.send(to, Msg { kind, number, news });
    }

    /// Sends ping-reqs after the direct ping times out, since only the direct link may be faulty.
    fn on_no_answer(&self, member: &mut Member, ctx: &mut Ctx<'_, Swim>) {
        let Some(Unanswered { number, to: silent, .. }) = member.unanswered else { return };
        let others =
            member.members.living(member.me).into_iter().filter(|other| *other != silent).collect_vec();
        let mut helpers = shuffled(others, ctx);
        helpers.truncate(self.params.helpers as usize);

        ctx.note(|| match helpers.is_empty() {
            true => format!("{} gets no ack from {silent}, and has no helper to ask.", member.me),
            false => format!("{} gets no ack from {silent}, and asks others to ping it.", member.me),
        });
        for &helper in &helpers {
            self.send(member, helper, Kind::PingReq(silent), number, ctx);
        }

        // A suspect's silence is no news.
        if member.members.of(silent).health == Health::Alive {
            ctx.headline(Rank::Step, ("silent", silent), || {
                format!("{} has no ack from {silent}: it asks {} to try", member.me, words::servers(&helpers))
            });
        }
    }

    fn on_message(&self, member: &mut Member, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Swim>) {
        for news in &msg.news {
            self.hear(member, *news, Some(from), ctx);
        }

        let me = member.me;
        match msg.kind {
            Kind::Ping => {
                ctx.note(|| format!("{me} acknowledges the ping."));
                self.send(member, from, Kind::Ack(me), msg.number, ctx);
            }
            Kind::PingReq(target) => {
                ctx.note(|| format!("{me} pings {target} on behalf of {from}."));
                let number = self.ping(member, target, ctx);
                member.favours.insert(number, (from, msg.number));
            }
            Kind::Ack(alive) => {
                if member.unanswered.is_some_and(|ping| (ping.number, ping.to) == (msg.number, alive)) {
                    ctx.note(|| format!("{me} has its ack from {alive} within the period."));
                    member.unanswered = None;
                    ctx.cancel(Timer::NoAnswer);
                    if from != alive {
                        ctx.headline(Rank::Step, ("relayed", alive), || {
                            format!("{me} has {alive}'s ack: through {from}")
                        });
                    }
                } else if let Some((asker, number)) = member.favours.remove(&msg.number) {
                    ctx.note(|| format!("{me} passes {alive}'s ack on to {asker}."));
                    self.send(member, asker, Kind::Ack(alive), number, ctx);
                } else {
                    ctx.note(|| format!("{me} is not waiting for this ack."));
                }
            }
        }
    }
}

/// Suspicion, refutation and death (§4.2).
impl Swim {
    fn suspect(&self, member: &mut Member, ping: Unanswered, ctx: &mut Ctx<'_, Swim>) {
        let Unanswered { to: silent, known, .. } = ping;
        if known.health != Health::Alive || member.members.of(silent) != known {
            return;
        }
        let health = if self.params.suspicion == Ns::ZERO { Health::Dead } else { Health::Suspect };
        ctx.note(|| match health {
            Health::Dead => format!("No ack has come, so {} declares {silent} dead.", member.me),
            _ => format!("No ack has come, so {} suspects {silent}.", member.me),
        });
        self.hear(member, (silent, Standing { health, ..known }), None, ctx);
    }

    fn on_suspicion(&self, member: &mut Member, suspect: NodeId, ctx: &mut Ctx<'_, Swim>) {
        let known = member.members.of(suspect);
        if known.health == Health::Suspect {
            ctx.note(|| format!("No refutation from {suspect} has come, so {} declares it dead.", member.me));
            self.hear(member, (suspect, Standing { health: Health::Dead, ..known }), None, ctx);
        }
    }

    /// Applies an update. `from` is `None` if it is this member's own verdict.
    fn hear(&self, member: &mut Member, news: MemberUpdate, from: Option<NodeId>, ctx: &mut Ctx<'_, Swim>) {
        let (about, standing) = news;
        if about == member.me {
            return self.answer_for_myself(member, standing, ctx);
        }
        if !member.members.learn(news) {
            return;
        }

        let me = member.me;
        let health = standing.health;
        if let Some(from) = from {
            ctx.note(|| format!("{me} learns from {from} that {about} is {health}, and will pass that on."));
        }
        let rank = if from.is_some() { Rank::Step } else { Rank::Turn };
        ctx.headline(rank, news, || match (health, from) {
            (Health::Suspect, None) => format!("{me} suspects {about}: no ack in a whole period"),
            (Health::Suspect, Some(from)) => format!("{me} suspects {about}: hears it from {from}"),
            (_, None) if self.params.suspicion == Ns::ZERO => {
                format!("{me} declares {about} dead: no ack in a whole period")
            }
            (_, None) => format!("{me} declares {about} dead: no refutation in {}", self.params.suspicion),
            (_, Some(from)) => format!("{me} marks {about} {health}: hears it from {from}"),
        });

        match health {
            Health::Suspect => {
                ctx.set_timer_after(Timer::Suspicion(about), self.params.suspicion);
            }
            Health::Alive | Health::Dead => ctx.cancel(Timer::Suspicion(about)),
        }
    }

    /// Handles an update about this member: refutes a suspicion, or rejoins if declared dead.
    fn answer_for_myself(&self, member: &mut Member, said: Standing, ctx: &mut Ctx<'_, Swim>) {
        let me = member.me;
        let mine = member.members.of(me);
        if said.health == Health::Alive {
            return;
        }

        if mine.replaces(said) {
            // The update is stale, so spread the current standing again.
            ctx.note(|| {
                format!(
                    "The news that {me} is {} is out of date. {me} says again that it is alive.",
                    said.health
                )
            });
            member.members.say(me, mine);
        } else if said.health == Health::Dead {
            if self.params.variant != Variant::SameLife {
                ctx.note(|| {
                    format!("{me} learns that it was declared dead, and joins again as a new member.")
                });
                self.join(member, said.life + 1, ctx);
                ctx.headline(Rank::Turn, (me, Standing::joined(said.life + 1)), || {
                    format!("{me} joins again: it was declared dead")
                });
            }
        } else {
            let raise = u32::from(self.params.variant != Variant::SameIncarnation);
            let incarnation = said.incarnation + raise;
            ctx.note(|| {
                if raise == 0 {
                    format!("{me} learns that it is suspected, but keeps incarnation {incarnation}: that refutes nothing.")
                } else {
                    format!("{me} learns that it is suspected, and refutes that with incarnation {incarnation}.")
                }
            });

            let standing = Standing { incarnation, ..mine };
            member.members.say(me, standing);
            ctx.headline(Rank::Turn, (me, standing), || match raise {
                0 => format!("{me} objects in vain: it keeps incarnation {incarnation}"),
                _ => format!("{me} refutes the suspicion: with incarnation {incarnation}"),
            });
        }
    }

    fn join(&self, member: &mut Member, life: u32, ctx: &mut Ctx<'_, Swim>) {
        ctx.persist(|disk| *disk = Some(life));
        member.members.say(member.me, Standing::joined(life));
    }
}

/// Returns the number of times that an update is piggybacked: λ log n (§4.1). The paper's experiments take 3⌈log(n +
/// 1)⌉ (§5), here to base 2. With fewer, a refutation sometimes misses a member, which then declares the suspect dead.
fn times_told(members: usize) -> u32 {
    3 * (members.max(1).ilog2() + 1)
}

fn shuffled(mut nodes: Vec<NodeId>, ctx: &mut Ctx<'_, Swim>) -> Vec<NodeId> {
    for last in (1..nodes.len()).rev() {
        nodes.swap(last, ctx.pick(last as u64 + 1) as usize);
    }
    nodes
}

impl Protocol for Swim {
    type Params = Params;
    type State = Member;
    /// The member's life number, or `None` before its first boot.
    type Stable = Option<u32>;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Nothing;
    type Ret = Nothing;
    const NAME: &'static str = "swim";
    const TITLE: &'static str = "SWIM membership";
    const SUMMARY: &'static str = "Finds the failed members of a large group: each pings one other at a time, and news rides on the pings";
    const INFO: Info = Info {
        chapter: "Avoiding consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        plain_clients: true,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Swim, String> {
        match () {
            () if nodes.servers == 0 => Err("there must be a member".to_owned()),
            () if params.answer_within == Ns::ZERO => Err("`answer_within` must be more than 0".to_owned()),
            () if params.period <= params.answer_within => {
                Err("`period` must be longer than `answer_within`: others need time to try".to_owned())
            }
            () => Ok(Swim { params }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Swim>) -> Member {
        let mut member = Member {
            me: ctx.me(),
            members: Members::new(ctx.servers()),
            round: Vec::new(),
            pings: 0,
            unanswered: None,
            favours: Map::new(),
        };
        match *ctx.stable() {
            None => ctx.persist(|disk| *disk = Some(0)),
            Some(life) if self.params.variant == Variant::SameLife => self.join(&mut member, life, ctx),
            Some(life) => {
                let me = member.me;
                ctx.note(|| format!("{me} has restarted, and joins again with life number {}.", life + 1));
                self.join(&mut member, life + 1, ctx);
                ctx.headline(Rank::Turn, (me, Standing::joined(life + 1)), || {
                    format!("{me} joins again: as a new member")
                });
            }
        }

        // Stagger the members' periods.
        ctx.set_timer(Timer::Period, Ns(1), self.params.period);
        member
    }

    fn on(&self, member: &mut Member, event: Event<'_, Swim>, ctx: &mut Ctx<'_, Swim>) {
        match event {
            Event::Message { from, msg } => self.on_message(member, from, msg, ctx),
            Event::Timer(Timer::Period) => self.on_period(member, ctx),
            Event::Timer(Timer::NoAnswer) => self.on_no_answer(member, ctx),
            Event::Timer(Timer::Suspicion(suspect)) => self.on_suspicion(member, suspect, ctx),
            Event::Op { op, .. } => match op {},
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Swim>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn promises(&self) -> Promises {
        // Any member that is out of reach for long enough is declared dead.
        Promises::invariants(hunted::FAIL_STOP.with(&[Hazard::Duplicate]))
            .latency(Ns(self.params.answer_within.0 / 3))
            .sizes(&[3, 5, 8])
            .option(&["period=250ms answer_within=150ms"])
    }
}

impl Words for Swim {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Period => "next period".to_owned(),
            Timer::NoAnswer => "no answer".to_owned(),
            Timer::Suspicion(suspect) => format!("suspicion of {suspect}"),
        }
    }
}

impl Pictures for Swim {
    fn status(&self, member: &Member, _: &Option<u32>) -> Status {
        match member.members.with(Health::Suspect, member.me).is_empty() {
            true => Status { role: "member", weight: Weight::Thin, epoch: None },
            false => Status { role: "suspects", weight: Weight::Dashed, epoch: None },
        }
    }

    fn pictures(&self, member: Option<&Member>, _: &Option<u32>) -> Vec<Picture> {
        let Some(Member { me, members, .. }) = member else { return Vec::new() };
        describe::pictures(*me, members, |suspect| self.describe_timer(&Timer::Suspicion(suspect)))
    }

    fn view(&self, member: &Member, _: &Option<u32>) -> View {
        let mine = member.members.of(member.me);
        let named = |health| names(&member.members.with(health, member.me));
        View::default()
            .field("alive", named(Health::Alive))
            .field("suspected", named(Health::Suspect))
            .field("dead", named(Health::Dead))
            .field("incarnation", mine.incarnation)
            .durable("life", mine.life)
    }
}

impl Measures for Swim {
    /// Approximates a UDP packet: a fixed header plus the piggybacked updates.
    fn size(&self, msg: &Msg) -> u32 {
        40 + 10 * msg.news.len() as u32
    }
}
