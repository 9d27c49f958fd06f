//! Recovery first (Candea and Fox, *Crash-Only Software*, 2003): a job of three steps, and a worker that may crash.
//!
//! The worker A takes orders one after another. It asks the service B for each step, and records the answer in its journal.
//! It has one path, [`Recovery::resume`]: read the journal, and ask for the first step that is not recorded. That path runs at
//! every start, for every order and after every step. A step may be asked for twice, so B does each step of an order once.
//!
//! The variant `separate-recovery` has a second path that runs only after a crash. It undoes the steps that the journal lists,
//! and cancels the order. It forgets the step that was asked for and not yet recorded.

use std::collections::VecDeque;

use itertools::Itertools;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{params, variants};
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World, monitors};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::{Ctx, Event, Nodes, Ns, Protocol, Scenario};

use crate::calls::{Calls, NO_ANSWER, Op, State, Timer, Verb, after};
use crate::parts::{self, A, B, RESEND, counted, disk_of, message, role};

const STEPS: [&str; 3] = ["reserve", "charge", "ship"];
const ORDERS_MAX: usize = 64;

fn step_name(step: usize) -> &'static str {
    STEPS.get(step).copied().unwrap_or("none")
}

#[derive(Clone, Debug)]
pub struct Recovery {
    params: Params,
}

params! {
    pub struct Params {
        work: Ns = Ns::ms(30) => "how long the worker works before each step, in ns",
        timeout: Ns = Ns::s(1) => "how long a client waits for an answer, in ns; 0: for ever",
        variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), separate-recovery, not-idempotent",
    }
}

variants! {
    enum Variant {
        Correct,
        SeparateRecovery => "recover by the same code as in normal work",
        NotIdempotent => "carry out a repeated step only once",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Order;

impl Verb for Order {
    const FORMS: &'static [(Order, &'static str)] = &[(Order, "order")];
}

/// The worker's journal, or the service's record of effects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The unfinished orders. The first is in progress.
    open: VecDeque<OpId>,
    /// The number of recorded steps of the current order.
    recorded: usize,
    is_undoing: bool,
    /// The finished or refused orders, and whether each was completed.
    closed: TreeMap<OpId, bool>,
    /// At the service: how many times each step of each order has been applied and not undone.
    effects: TreeMap<OpId, [u8; 3]>,
    /// The order that this server last finished or changed.
    last: Option<OpId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Order(OpId),
    Answer(OpId, &'static str),
    Step(OpId, usize),
    Done(OpId, usize),
    /// Undoes the order's first n steps.
    Undo(OpId, usize),
    Undone(OpId),
}

impl Recovery {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        parts::scenario(Self::NAME, nodes.unwrap_or(2), 2, &["order"])
    }

    /// Continues the current order from the position in the journal.
    pub fn resume(ctx: &mut Ctx<'_, Self>) {
        let journal = ctx.stable();
        let Some(&id) = journal.open.front() else { return ctx.cancel(Timer::Own(())) };
        ctx.send(B, if journal.is_undoing { Msg::Undo } else { Msg::Step }(id, journal.recorded));
        after(RESEND, (), ctx);
    }

    /// Explains the request that `resume` is about to send.
    fn explain_resume(ctx: &mut Ctx<'_, Self>) {
        let Disk { recorded, is_undoing, .. } = *ctx.stable();
        ctx.note(|| {
            if is_undoing {
                format!("{A} asks {B} to undo what the journal lists: {}.", counted(recorded, "step"))
            } else {
                format!(
                    "{A} reads its journal, and asks for the first step that is not recorded: {}.",
                    step_name(recorded)
                )
            }
        });
    }

    fn work(&self, ctx: &mut Ctx<'_, Self>) {
        if self.params.work == Ns::ZERO || ctx.stable().open.is_empty() {
            Self::resume(ctx);
        } else {
            after(self.params.work, (), ctx);
        }
    }

    fn close(&self, id: OpId, is_complete: bool, ctx: &mut Ctx<'_, Self>) {
        ctx.persist(|journal| {
            journal.open.pop_front();
            journal.closed.insert(id, is_complete);
            journal.recorded = 0;
            journal.is_undoing = false;
            journal.last = Some(id);
        });
        if is_complete {
            ctx.note(|| format!("The last step is done, so {A} records the order as complete."));
            ctx.headline(Rank::Step, ("order", id), || {
                format!("{A} completes the order: all 3 steps are answered")
            });
        } else {
            ctx.note(|| {
                format!("The steps in the journal are undone, so {A} records the order as cancelled.")
            });
            ctx.headline(Rank::Turn, ("order", id), || format!("{A} cancels the order"));
        }

        ctx.send(id.client, Msg::Answer(id, if is_complete { "ok" } else { "aborted" }));
        self.work(ctx);
    }

    fn on_worker(&self, msg: Msg, ctx: &mut Ctx<'_, Self>) {
        let journal = ctx.stable();
        let current = journal.open.front().copied();
        match msg {
            Msg::Order(id) if journal.open.contains(&id) || journal.closed.contains_key(&id) => {
                ctx.note(|| format!("{A} ignores the duplicate: its journal has this order already."));
            }
            Msg::Order(id) if journal.open.len() == ORDERS_MAX => {
                ctx.note(|| format!("{A} refuses the order: {ORDERS_MAX} orders are open."));
                // Persist the refusal, or a duplicate could be executed after the client was refused.
                ctx.persist(|journal| _ = journal.closed.insert(id, false));
                ctx.send(id.client, Msg::Answer(id, "refused: too many orders wait"));
            }
            Msg::Order(id) => {
                ctx.persist(|journal| journal.open.push_back(id));
                if current.is_none() {
                    ctx.note(|| format!("{A} writes the order into its journal, and begins to work on it."));
                    self.work(ctx);
                } else {
                    ctx.note(|| {
                        format!("{A} writes the order into its journal, behind the one in progress.")
                    });
                }
            }
            Msg::Done(id, step) if current != Some(id) || step != journal.recorded || journal.is_undoing => {
                ctx.note(|| {
                    format!(
                        "{A} ignores the answer: it is not waiting for “{}” of this order.",
                        step_name(step)
                    )
                });
            }
            Msg::Done(id, step) if step + 1 == STEPS.len() => self.close(id, true, ctx),
            Msg::Done(id, step) => {
                ctx.persist(|journal| journal.recorded += 1);
                ctx.note(|| {
                    format!("{B} has answered, so {A} records “{}” in its journal.", step_name(step))
                });
                ctx.toward(("order", id), || {
                    format!(
                        "{A}'s journal records “{}”: the last step that {B} has confirmed",
                        step_name(step)
                    )
                });
                self.work(ctx);
            }
            Msg::Undone(id) if current == Some(id) && journal.is_undoing => self.close(id, false, ctx),
            _ => ctx.note(|| format!("{A} ignores the answer: it is not undoing this order.")),
        }
    }

    fn on_service(&self, msg: Msg, ctx: &mut Ctx<'_, Self>) {
        let (Msg::Step(id, step) | Msg::Undo(id, step)) = msg else { return };
        let mut effects = ctx.stable().effects.get(&id).copied().unwrap_or_default();
        let is_undo = matches!(msg, Msg::Undo(..));
        let was_done = !is_undo && effects[step] > 0;
        if is_undo {
            effects[..step].fill(0);
        } else if effects[step] == 0 || self.params.variant == Variant::NotIdempotent {
            effects[step] = effects[step].saturating_add(1);
        }

        ctx.persist(|books| {
            books.effects.insert(id, effects);
            books.last = Some(id);
        });
        if is_undo {
            Self::explain_undo(id, step, effects, ctx);
        } else {
            self.explain_step(id, step, was_done, ctx);
        }
        ctx.send(A, if is_undo { Msg::Undone(id) } else { Msg::Done(id, step) });
    }

    fn explain_step(&self, id: OpId, step: usize, was_done: bool, ctx: &mut Ctx<'_, Self>) {
        let name = step_name(step);
        if !was_done {
            ctx.note(|| format!("{B} does the step “{name}”, and writes that to its disk."));
            ctx.headline(Rank::Step, ("step", id, step), || {
                format!("{B} does “{name}”: step {} of 3", step + 1)
            });
        } else if self.params.variant == Variant::NotIdempotent {
            ctx.note(|| format!("{B} does not recognise the request, and does “{name}” again."));
            ctx.headline(Rank::Turn, ("repeat", id, step), || {
                format!("{B} does “{name}” again: it is not idempotent")
            });
        } else {
            ctx.note(|| format!("This order has had its step “{name}”, so only the answer is repeated."));
            ctx.headline(Rank::Turn, ("repeat", id, step), || {
                format!("{B} skips “{name}”: it is done already")
            });
        }
    }

    fn explain_undo(id: OpId, steps: usize, effects: [u8; 3], ctx: &mut Ctx<'_, Self>) {
        let left = || {
            STEPS
                .iter()
                .zip(effects)
                .filter(|(_, count)| *count > 0)
                .map(|(step, _)| format!("“{step}”"))
                .join_or(", ", "nothing")
        };
        ctx.note(|| {
            format!("{B} undoes {}, as asked. That leaves {} in effect.", counted(steps, "step"), left())
        });
        ctx.headline(Rank::Turn, ("undo", id), || {
            format!("{B} undoes {}: {} stays", counted(steps, "step"), left())
        });
    }
}

impl Disk {
    fn effects_of(&self, order: Option<OpId>) -> Vec<&'static str> {
        let counts = order.and_then(|order| self.effects.get(&order)).copied().unwrap_or_default();
        STEPS.into_iter().zip(counts).flat_map(|(step, count)| vec![step; count.into()]).collect()
    }

    fn journal(&self) -> Vec<Item> {
        match self.last.and_then(|last| self.closed.get(&last)) {
            _ if !self.open.is_empty() => {
                let open = Item::new("open").standing(Standing::Tentative);
                STEPS[..self.recorded].iter().map(Item::new).chain([open]).collect()
            }
            Some(true) => vec![Item::new("complete")],
            Some(false) => vec![Item::new("cancelled")],
            None => Vec::new(),
        }
    }
}

impl Protocol for Recovery {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer<()>;
    type Op = Op<Order>;
    type Ret = String;
    const NAME: &'static str = "recovery";
    const TITLE: &'static str = "Recovery first";
    const SUMMARY: &'static str =
        "Finishes a job of several steps after any crash, with the same code that runs it normally";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        ops: &["order"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Recovery, String> {
        parts::servers(nodes, 2..=2, "the worker and the service")?;
        parts::optional_waits(&[("work", params.work), ("timeout", params.timeout)])?;
        Ok(Recovery { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> State {
        if self.params.variant == Variant::SeparateRecovery && !ctx.stable().open.is_empty() {
            ctx.note(|| "The journal has an open order: undo the steps that it lists.".to_owned());
            ctx.persist(|journal| journal.is_undoing = true);
        }

        if let Some(&id) = ctx.stable().open.front() {
            Self::explain_resume(ctx);
            let Disk { recorded, is_undoing, .. } = *ctx.stable();
            ctx.headline(Rank::Turn, ("restart", id), || {
                if is_undoing {
                    format!("{A} runs its recovery: {} to undo", counted(recorded, "recorded step"))
                } else {
                    format!("{A} resumes the order: “{}” is not recorded", step_name(recorded))
                }
            });
        }
        Self::resume(ctx);
        State { me: ctx.me(), calls: Calls::default() }
    }

    fn on(&self, state: &mut State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>) {
        match event {
            Event::Op { id, .. } => state.calls.ask(id, Msg::Order(id), self.params.timeout, ctx),
            Event::Message { msg: Msg::Answer(id, answer), .. } => state.calls.end(*id, answer, ctx),
            Event::Message { msg, .. } if state.me == A => self.on_worker(*msg, ctx),
            Event::Message { msg, .. } => self.on_service(*msg, ctx),
            Event::Timer(Timer::GiveUp(id)) => state.calls.end(id, NO_ANSWER, ctx),
            Event::Timer(_) => {
                Self::explain_resume(ctx);
                Self::resume(ctx);
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default().option(&["work=0", "work=30ms"])
    }
}

impl Words for Recovery {
    fn describe(&self, msg: &Msg) -> MsgView {
        match *msg {
            Msg::Order(_) => parts::request::<Self>(&"order"),
            Msg::Answer(_, answer) => parts::answer(answer),
            Msg::Step(_, step) => message("Step", STEPS[step], format!("Do the step “{}”.", STEPS[step])),
            Msg::Done(_, step) => message("Done", "done", format!("The step “{}” is done.", STEPS[step])),
            Msg::Undo(_, steps) => {
                let steps = counted(steps, "step");
                message("Undo", format!("undo {steps}"), format!("Undo what the journal lists: {steps}."))
            }
            Msg::Undone(_) => message("Undone", "undone", "These steps are undone."),
        }
    }

    fn describe_timer(&self, timer: &Timer<()>) -> String {
        timer.describe(|()| "resume")
    }
}

impl Pictures for Recovery {
    fn status(&self, state: &State, _: &Disk) -> Status {
        match state.me {
            A => role("worker", Weight::Thick),
            B => role("service", Weight::Thin),
            _ => role("client", Weight::Thin),
        }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        match state.me {
            A => View::default()
                .durable("journal", disk.journal().into_iter().map(|item| item.text).join_or(" ", "empty"))
                .durable("open orders", disk.open.len()),
            B => View::default()
                .durable("in effect", disk.effects_of(disk.last).iter().join_or(" ", "nothing")),
            _ => View::default(),
        }
    }

    fn pictures(&self, _: Option<&State>, disk: &Disk) -> Vec<Picture> {
        let items =
            disk.journal().into_iter().chain(disk.effects_of(disk.last).iter().map(Item::new)).collect_vec();
        if items.is_empty() { Vec::new() } else { vec![Picture::set("on disk", items)] }
    }
}

impl Measures for Recovery {
    fn gauges(&self, state: &State, disk: &Disk) -> Vec<Gauge> {
        if state.me == A { vec![Gauge::level("depth", disk.open.len())] } else { Vec::new() }
    }

    fn call_of(&self, msg: &Msg) -> Option<OpId> {
        let (Msg::Order(id)
        | Msg::Answer(id, _)
        | Msg::Step(id, _)
        | Msg::Done(id, _)
        | Msg::Undo(id, _)
        | Msg::Undone(id)) = *msg;
        Some(id)
    }
}

const ALL_OR_NOTHING: &str = "each step once, or none";

impl Explored for Recovery {
    const PROPERTIES: &'static [&'static str] = &[ALL_OR_NOTHING];
    const LOOKS_AT_ALL: bool = true;

    /// A complete order has each step once, and a cancelled one has none. Only the most recently changed orders need
    /// checking.
    fn always(&self, world: &World<'_, Self>) -> Result<(), Broken> {
        let (Some(journal), Some(books)) = (disk_of(world, A), disk_of(world, B)) else { return Ok(()) };
        for order in journal.last.into_iter().chain(books.last) {
            let Some(&is_complete) = journal.closed.get(&order) else { continue };
            let (end, expected) =
                if is_complete { ("complete", &STEPS[..]) } else { ("cancelled", &STEPS[..0]) };
            let effects = books.effects_of(Some(order));
            if effects != expected {
                let text = format!(
                    "The order is {end}, but the service has done: {}.",
                    effects.iter().join_or(", ", "nothing")
                );
                return Err(Broken { property: ALL_OR_NOTHING, text });
            }
        }
        Ok(())
    }
}

impl Modelled for Recovery {
    const SETTINGS: &'static [Setting] = &[
        ("variant", "the rule that is left out: 0 none, 1 separate-recovery, 2 not-idempotent", 0),
        ("crashes", "crashes that keep the disk", 1),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
    ];
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1)], ALL_OR_NOTHING), (&[("variant", 2)], ALL_OR_NOTHING)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Self>, String> {
        let params = Params {
            variant: parts::choice(set, "variant", &Variant::ALL)?,
            work: Ns::ZERO,
            timeout: Ns::ZERO,
        };
        Ok(System { params, servers: 2, calls: parts::calls(&[&["order"]]) })
    }
}
