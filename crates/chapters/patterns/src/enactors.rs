//! Independent enactors apply plans to one DNS record, after AWS's summary of the DynamoDB outage of October 2025.
//!
//! Server A stands for the DNS service and holds the plans. A client makes a plan with `plan`. Each other server is an
//! enactor: it looks for a plan that is newer than the active one, applies it, and deletes plans that are much older. A
//! must reject an older plan at the moment of the write. In the broken variant, only the enactor checks, and only when
//! it polls.

use lightcone_building_blocks::{params, variants, waits};
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World, monitors};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use crate::calls::{Calls, Handled, NO_ANSWER, Op, State, Timer, Verb, after, is_duplicate};
use crate::parts::{self, A, disk_of, message, role, within};

#[derive(Clone, Debug)]
pub struct Enactors {
    params: Params,
}

params! {
    pub struct Params {
        every: Ns = Ns::ms(200) => "the time between two looks of an enactor, in ns",
        keep: u32 = 2 => "how many plans an enactor keeps, its own included",
        timeout: Ns = Ns::ms(500) => "how long a client waits for an answer, in ns; 0: for ever",
        variant: Variant = Variant::Correct => "the rule that is left out: correct (none), check-once",
    }
}

variants! {
    enum Variant {
        Correct,
        CheckOnce => "check a plan's age at the moment of the write",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    Plan,
    Resolve,
}

impl Verb for Action {
    const FORMS: &'static [(Action, &'static str)] = &[(Action::Plan, "plan"), (Action::Resolve, "resolve")];
}

/// A's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    record: Record,
    handled: Handled,
}

/// The DNS record. Plans are numbered from 0, and those from `oldest` to `newest` exist.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Record {
    oldest: u32,
    newest: u32,
    active: u32,
}

impl Record {
    fn is_empty(self) -> bool {
        self.active < self.oldest
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request(OpId, Op<Action>),
    Answer(OpId, String),
    Look,
    Plans(Record),
    Apply(u32),
    Applied(u32),
    Rejected(u32),
    /// Deletes the plans before this one.
    Clean(u32),
}

impl Enactors {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        parts::scenario(Self::NAME, nodes.unwrap_or(3), 4, &["plan", "resolve"])
    }

    fn on_dns(&self, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Self>) {
        let record = ctx.stable().record;
        let answer = match *msg {
            Msg::Request(id, ref op) if op.verb == Action::Plan => {
                if is_duplicate(id, |disk: &mut Disk| &mut disk.handled, ctx) {
                    return;
                }

                let plan = record.newest + 1;
                ctx.persist(|disk| disk.record.newest = plan);
                ctx.note(|| {
                    format!("{A} stores plan {plan}. It becomes active only when an enactor applies it.")
                });
                ctx.headline(Rank::Step, ("plan", plan), || {
                    format!("{from} makes plan {plan}: it is not active yet")
                });
                Msg::Answer(id, "ok".to_owned())
            }
            Msg::Request(id, _) if record.is_empty() => {
                ctx.note(|| {
                    format!("The active plan {} is deleted, so {A} has no address to give.", record.active)
                });
                Msg::Answer(id, "refused: no address".to_owned())
            }
            Msg::Request(id, _) => {
                ctx.note(|| format!("{A} answers from the active plan, {}.", record.active));
                Msg::Answer(id, format!("plan {}", record.active))
            }
            Msg::Look => {
                ctx.note(|| {
                    format!(
                        "{A} reports that plan {} is the newest, and plan {} is active.",
                        record.newest, record.active
                    )
                });
                Msg::Plans(record)
            }
            Msg::Apply(plan) => self.apply(from, plan, ctx),
            Msg::Clean(before) => return Self::clean(from, before, ctx),
            _ => return,
        };
        ctx.send(from, answer);
    }

    fn apply(&self, from: NodeId, plan: u32, ctx: &mut Ctx<'_, Self>) -> Msg {
        let Record { oldest, active, .. } = ctx.stable().record;

        // Both the active plan and its replacement must still exist.
        let obstacle = if active < oldest {
            Some((active, "deleted"))
        } else if plan < oldest {
            Some((plan, "deleted"))
        } else {
            (plan <= active && self.params.variant == Variant::Correct).then_some((active, "active"))
        };
        if let Some((other, state)) = obstacle {
            ctx.note(|| format!("{A} rejects plan {plan} from {from}: plan {other} is {state} already."));
            ctx.headline(Rank::Turn, ("rejection", plan), || {
                format!("{A} rejects plan {plan}: plan {other} is {state}")
            });
            return Msg::Rejected(plan);
        }

        ctx.persist(|disk| disk.record.active = plan);
        ctx.note(|| match plan == active {
            true => format!("{A} applies plan {plan} again, which changes nothing."),
            false => format!("{A} makes plan {plan} active, in place of plan {active}."),
        });
        let rank = if plan < active { Rank::Turn } else { Rank::Step };
        ctx.headline(rank, ("active", plan), || match plan == active {
            true => format!("{from} applies plan {plan}: it is active already"),
            false => format!("{from} applies plan {plan}: it replaces plan {active}"),
        });
        Msg::Applied(plan)
    }

    fn clean(from: NodeId, before: u32, ctx: &mut Ctx<'_, Self>) {
        let Record { oldest, active, .. } = ctx.stable().record;
        ctx.persist(|disk| disk.record.oldest = oldest.max(before));
        if before <= oldest {
            return ctx.note(|| format!("{A} has no plans before plan {before} left."));
        }

        ctx.note(|| format!("{A} deletes the plans before plan {before}. Plan {active} is the active one."));
        if (oldest..before).contains(&active) {
            ctx.headline(Rank::Turn, ("clean", before), || {
                format!("{from} deletes plan {active}: it is the active one")
            });
        } else {
            ctx.headline(Rank::Step, ("clean", before), || {
                format!("{from} deletes old plans: those before plan {before}")
            });
        }
    }

    fn on_enactor(&self, msg: &Msg, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        match *msg {
            Msg::Plans(Record { newest, active, .. }) if newest > active => {
                ctx.note(|| {
                    format!(
                        "{me} sees that plan {newest} is newer than the active plan {active}, and asks {A} \
                         to apply it."
                    )
                });
                ctx.send(A, Msg::Apply(newest));
                ctx.headline(Rank::Step, ("choice", newest), || {
                    format!("{me} picks plan {newest}: newer than plan {active}")
                });
            }
            Msg::Plans(record) => {
                ctx.note(|| format!("{me} has nothing to do: the newest plan, {}, is active.", record.active))
            }
            Msg::Applied(plan) if plan >= self.params.keep => {
                let first = plan + 1 - self.params.keep;
                ctx.note(|| {
                    format!(
                        "{me} has applied plan {plan}, and asks {A} to delete the plans before plan {first}."
                    )
                });
                ctx.send(A, Msg::Clean(first));
            }
            Msg::Applied(plan) => {
                ctx.note(|| format!("{me} has applied plan {plan}. No plan is old enough to delete."))
            }
            Msg::Rejected(plan) => {
                ctx.note(|| format!("{me} drops plan {plan}, and will look again in its next round."))
            }
            _ => {}
        }
    }
}

impl Protocol for Enactors {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer<()>;
    type Op = Op<Action>;
    type Ret = String;
    const NAME: &'static str = "enactors";
    const TITLE: &'static str = "DNS enactors";
    const SUMMARY: &'static str =
        "Keeps a DNS record up to date with several independent controllers, as in AWS's outage of 2025";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        ops: &["plan", "resolve"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<Enactors, String> {
        parts::servers(nodes, 2..=100, "one is the DNS service, and the others are enactors")?;
        within("keep", params.keep, 1..=100)?;
        waits::check(&[("every", params.every)])?;
        parts::optional_waits(&[("timeout", params.timeout)])?;
        Ok(Enactors { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> State {
        let me = ctx.me();
        if me != A && !me.is_client() {
            // Stagger the enactors across the polling interval.
            after(
                Ns(self.params.every.0 / (ctx.server_count() as u64 - 1) * u64::from(me.number())),
                (),
                ctx,
            );
        }
        State { me, calls: Calls::default() }
    }

    fn on(&self, state: &mut State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>) {
        match event {
            Event::Op { id, op, .. } => state.calls.ask(id, Msg::Request(id, op), self.params.timeout, ctx),
            Event::Message { from, msg } if state.me == A => self.on_dns(from, msg, ctx),
            Event::Message { msg: Msg::Answer(id, answer), .. } => state.calls.end(*id, answer, ctx),
            Event::Message { msg, .. } => self.on_enactor(msg, ctx),
            Event::Timer(Timer::GiveUp(id)) => state.calls.end(id, NO_ANSWER, ctx),
            Event::Timer(_) => {
                ctx.note(|| format!("{} begins a round, and asks {A} for its plans.", state.me));
                ctx.send(A, Msg::Look);
                after(self.params.every, (), ctx);
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default().sizes(&[3, 4]).option(&["keep=1", "keep=2"])
    }
}

impl Words for Enactors {
    fn describe(&self, msg: &Msg) -> MsgView {
        match msg {
            Msg::Request(_, op) => parts::request::<Self>(op),
            Msg::Answer(_, answer) => parts::answer(answer),
            Msg::Look => message("Look", "look", "Which plan is the newest, and which is active?"),
            Msg::Plans(Record { newest, active, .. }) => message(
                "Plans",
                format!("newest {newest}"),
                format!("Plan {newest} is the newest; {active} is active."),
            ),
            Msg::Apply(plan) => {
                message("Apply", format!("apply {plan}"), format!("Make plan {plan} active."))
            }
            Msg::Applied(plan) => message("Applied", "applied", format!("Plan {plan} is active.")),
            Msg::Rejected(plan) => message("Rejected", "rejected", format!("Plan {plan} was not applied.")),
            Msg::Clean(plan) => message(
                "Clean",
                format!("delete before {plan}"),
                format!("Delete the plans before plan {plan}."),
            ),
        }
    }

    fn describe_timer(&self, timer: &Timer<()>) -> String {
        timer.describe(|()| "next round")
    }
}

impl Pictures for Enactors {
    fn status(&self, state: &State, _: &Disk) -> Status {
        match state.me {
            A => role("DNS", Weight::Thick),
            me if me.is_client() => role("client", Weight::Thin),
            _ => role("enactor", Weight::Thin),
        }
    }

    fn view(&self, state: &State, Disk { record, .. }: &Disk) -> View {
        if state.me != A {
            return View::default();
        }
        View::default()
            .durable("active", record.active)
            .durable("oldest", record.oldest)
            .durable("newest", record.newest)
    }

    fn pictures(&self, state: Option<&State>, Disk { record, .. }: &Disk) -> Vec<Picture> {
        if state.is_none_or(|state| state.me != A) {
            return Vec::new();
        }
        let standing = if record.is_empty() { Standing::Gone } else { Standing::Firm };
        vec![
            Picture::value("active", Item::new(format!("plan {}", record.active)).standing(standing)),
            Picture::set("plans", (record.oldest..=record.newest).map(Item::new)),
        ]
    }
}

const RESOLVES: &str = "the name resolves";

impl Explored for Enactors {
    const PROPERTIES: &'static [&'static str] = &[RESOLVES];
    const LOOKS_AT_ALL: bool = true;

    fn always(&self, world: &World<'_, Self>) -> Result<(), Broken> {
        let Some(Disk { record, .. }) = disk_of(world, A).filter(|disk| disk.record.is_empty()) else {
            return Ok(());
        };
        let text = format!("The active plan {} is deleted, so the name has no address.", record.active);
        Err(Broken { property: RESOLVES, text })
    }
}

impl Modelled for Enactors {
    const SETTINGS: &'static [Setting] = &[
        ("variant", "the rule that is left out: 0 none, 1 check-once", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 2),
    ];
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1)], RESOLVES)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Self>, String> {
        let variant = parts::choice(set, "variant", &Variant::ALL)?;
        let params = Params { variant, keep: 1, timeout: Ns::ZERO, ..Params::default() };
        Ok(System { params, servers: 3, calls: parts::calls(&[&["plan", "plan"]]) })
    }
}
