//! Three formal models of processes, as one small language of `send`, `receive` and `work`.
//!
//! - **Actors** (Agha, *Actors*, 1985): a sender never waits. Its message stays in the receiver's mailbox until the
//!   receiver takes it.
//! - **Rendezvous** (Hoare, *Communicating Sequential Processes*, 1978): a sender waits until the receiver takes the
//!   message. On a network that needs two messages. Processes that send to one another in a cycle wait for ever.
//! - **Channels as values** (Milner, Parrow and Walker, *A Calculus of Mobile Processes*, 1992): `send B C` gives B the
//!   channel that C reads. After `receive x`, B can `send x hello`, though its program does not name C.
//!
//! Each process reads one channel, which has the process's name. There are no loops, no choice between channels, and no
//! process makes another. A lost message is not sent again, and a process that restarts begins its program again. A
//! receiver takes each `send` of a program once, so it ignores those that a restarted sender repeats.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_building_blocks::{hunted, params};
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::Latency;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

const PROGRAMS_LENGTH_MAX: usize = 2_000;
const WORK_MAX: Ns = Ns::s(3_600);

#[derive(Debug)]
pub struct Processes {
    send: Sending,
    programs: Vec<Vec<Instruction>>,
}

params! {
    pub struct Params {
        pub send: Sending = Sending::Mailbox
            => "mailbox: a sender continues at once; rendezvous: it waits until the receiver takes the value",
        pub programs: String = "send B ping, receive x; work 100ms, receive y, send A pong".to_owned()
            => "the programs of A, B and so on, separated by semicolons. Each is a list of `send B hello`, \
                `receive x` and `work 50ms`",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Sending {
    /// The sender continues at once, like an actor.
    Mailbox,
    /// The sender blocks until the receiver takes the message, as in CSP.
    Rendezvous,
}

/// One step of a program. A word names a variable if an earlier `receive` has assigned to it. Otherwise it is a
/// literal.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Instruction {
    Send { channel: String, value: String },
    Receive { variable: String },
    Work(Ns),
}

impl FromStr for Instruction {
    type Err = String;

    fn from_str(text: &str) -> Result<Instruction, String> {
        let instruction = match text.split_whitespace().collect_vec()[..] {
            ["send", channel, value] => {
                Some(Instruction::Send { channel: channel.to_owned(), value: value.to_owned() })
            }
            ["receive", variable] => Some(Instruction::Receive { variable: variable.to_owned() }),
            ["work", span] => span.parse().ok().filter(|span| *span <= WORK_MAX).map(Instruction::Work),
            _ => None,
        };
        instruction.ok_or_else(|| {
            format!(
                "`{text}` in `programs` is no instruction: write `send B hello`, `receive x` or `work 50ms` (an hour at most)"
            )
        })
    }
}

impl fmt::Display for Instruction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Instruction::Send { channel, value } => write!(f, "send {channel} {value}"),
            Instruction::Receive { variable } => write!(f, "receive {variable}"),
            Instruction::Work(span) => write!(f, "work {span}"),
        }
    }
}

/// Each message carries the index of its `send` instruction in the sender's program.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Value(usize, String),
    /// In a rendezvous: the receiver has taken the value.
    Taken(usize),
}

/// Identifies a `send` by its process and instruction index.
type SendId = (NodeId, usize);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Process {
    place: usize,
    /// `None` once the program has ended.
    current: Option<Instruction>,
    variables: Map<String, String>,
    /// Values waiting to be received, oldest first.
    mailbox: Vec<(SendId, String)>,
    /// The sends that have arrived, for detecting duplicates.
    arrivals: Set<SendId>,
    /// In a rendezvous: the receiver that this process is blocked on.
    receiver: Option<NodeId>,
}

impl Process {
    fn value_of(&self, word: &String) -> String {
        self.variables.get(word).unwrap_or(word).clone()
    }
}

impl Processes {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::ms(300), ..Scenario::new(Self::NAME, nodes.unwrap_or(2)) };
        scenario.network.latency = Latency::Constant(Ns::ms(20));
        scenario.workload.clients = 0;
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let example = |nodes, send: &str, programs: &str| {
            let mut scenario = Self::scenario(Some(nodes));
            scenario.params.insert("send".to_owned(), send.into());
            scenario.params.insert("programs".to_owned(), programs.into());
            scenario
        };
        vec![
            (
                "Broken: both send first",
                example(2, "rendezvous", "send B ping, receive x; send A pong, receive y"),
            ),
            ("Channels as values", example(3, "mailbox", "send B C; receive x, send x hello; receive y")),
        ]
    }

    fn run(&self, process: &mut Process, ctx: &mut Ctx<'_, Processes>) {
        let me = ctx.me();
        let program = self.programs.get(usize::from(me.number())).filter(|_| !me.is_client());
        loop {
            process.current = program.and_then(|program| program.get(process.place)).cloned();
            let topic = (me, process.place);
            match process.current.clone() {
                None => return ctx.note(|| format!("{me} has reached the end of its program.")),
                Some(Instruction::Work(span)) => {
                    ctx.note(|| format!("{me} works for {span}, and takes no value meanwhile."));
                    return ctx.set_timer_after((), span);
                }
                Some(Instruction::Receive { .. }) if process.mailbox.is_empty() => {
                    ctx.note(|| format!("{me} waits to receive: no value has arrived."));
                    return ctx.headline(Rank::Step, ("waits", topic), || {
                        format!("{me} waits to receive: no value has arrived")
                    });
                }
                Some(Instruction::Receive { variable }) => {
                    let ((sender, index), value) = process.mailbox.remove(0);
                    ctx.note(|| format!("{me} takes {value} from {sender}, and calls it {variable}."));
                    ctx.headline(Rank::Step, topic, || {
                        format!("{me} receives {value}: from {sender}, as {variable}")
                    });
                    process.variables.insert(variable, value);
                    if self.send == Sending::Rendezvous {
                        ctx.send(sender, Msg::Taken(index));
                    }
                }
                Some(Instruction::Send { channel, value }) => {
                    let channel = process.value_of(&channel);
                    let Some(receiver) = ctx.servers().find(|server| server.to_string() == channel) else {
                        ctx.note(|| format!("{channel} is no channel, so {me} stops."));
                        return ctx
                            .headline(Rank::Turn, topic, || format!("{me} stops: {channel} is no channel"));
                    };

                    ctx.send(receiver, Msg::Value(process.place, process.value_of(&value)));
                    if self.send == Sending::Rendezvous {
                        ctx.note(|| format!("{me} waits until {receiver} takes the value."));
                        process.receiver = Some(receiver);
                        return ctx.headline(Rank::Step, topic, || {
                            format!(
                                "{me} offers {} to {receiver}: and waits until it is taken",
                                process.value_of(&value)
                            )
                        });
                    }

                    ctx.note(|| {
                        format!("{me} sends {} to {receiver}, and does not wait.", process.value_of(&value))
                    });
                    ctx.headline(Rank::Step, topic, || {
                        format!("{me} sends {} to {receiver}: and does not wait", process.value_of(&value))
                    });
                }
            }
            process.place += 1;
        }
    }
}

impl Protocol for Processes {
    type Params = Params;
    type State = Process;
    type Stable = ();
    type Msg = Msg;
    type Timer = (); // A `work` ends.
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "processes";
    const TITLE: &'static str = "Actors and channels";
    const SUMMARY: &'static str =
        "Small programs send and receive: through mailboxes as actors do, or by rendezvous as in CSP";
    const INFO: Info = Info {
        scenario: Some(Self::scenario),
        examples: Self::examples,
        plain_clients: true,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, _: Nodes) -> Result<Processes, String> {
        if params.programs.len() > PROGRAMS_LENGTH_MAX {
            return Err(format!("`programs` may have {PROGRAMS_LENGTH_MAX} bytes at most"));
        }
        let program = |text: &str| {
            let instructions = text.split(',').map(str::trim).filter(|text| !text.is_empty());
            instructions.map(str::parse).collect::<Result<Vec<Instruction>, String>>()
        };
        let programs = params.programs.split(';').map(program).collect::<Result<_, _>>()?;
        Ok(Processes { send: params.send, programs })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Processes>) -> Process {
        let mut process = Process::default();
        self.run(&mut process, ctx);
        process
    }

    fn on(&self, process: &mut Process, event: Event<'_, Processes>, ctx: &mut Ctx<'_, Processes>) {
        let me = ctx.me();
        match event {
            Event::Op { id, .. } => return ctx.reply(id, "processes take no calls"),
            Event::Timer(()) => process.place += 1,
            Event::Message { from, msg: Msg::Value(index, value) } => {
                let is_new = process.arrivals.insert((from, *index));
                if is_new {
                    process.mailbox.push(((from, *index), value.clone()));
                } else {
                    ctx.note(|| format!("{me} ignores the duplicate: this send has arrived before."));
                }

                if !matches!(process.current, Some(Instruction::Receive { .. })) {
                    if is_new {
                        ctx.note(|| format!("{me} is not at a `receive`, so {value} stays in its mailbox."));
                        ctx.headline(Rank::Step, ("queued", from, index), || {
                            format!("{value} waits at {me}: {me} is not receiving")
                        });
                    }
                    return;
                }
            }
            Event::Message { from, msg: Msg::Taken(index) } => {
                if (process.receiver, process.place) != (Some(from), *index) {
                    return ctx
                        .note(|| format!("{me} ignores the message: it is not waiting for that send."));
                }

                ctx.note(|| format!("{from} has taken the value, so {me} continues."));
                ctx.headline(Rank::Step, ("taken", me, index), || {
                    format!("{me} continues: {from} has taken its value")
                });
                process.receiver = None;
                process.place += 1;
            }
        }
        self.run(process, ctx);
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Processes>>> {
        vec![Box::new(NoDeadlock::default())]
    }

    fn promises(&self) -> Promises {
        Promises::invariants(hunted::NO_RESTART).option(&["send=rendezvous"])
    }
}

impl Words for Processes {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Value(_, value) => ("value", value.clone(), format!("Here is a value for you: {value}.")),
            Msg::Taken(_) => ("taken", "taken".to_owned(), "I have taken your value.".to_owned()),
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, (): &()) -> String {
        "work done".to_owned()
    }
}

impl Pictures for Processes {
    fn status(&self, process: &Process, (): &()) -> Status {
        let (role, weight) = match process.current {
            None => ("done", Weight::Thin),
            Some(Instruction::Work(_)) => ("works", Weight::Thick),
            Some(Instruction::Receive { .. }) => ("receives", Weight::Dashed),
            Some(Instruction::Send { .. }) => ("sends", Weight::Dashed),
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, process: &Process, (): &()) -> View {
        let view = View::default()
            .field("instruction", process.current.as_ref().text_or("done"))
            .field("mailbox", process.mailbox.iter().map(|(_, value)| value).join_or(", ", "empty"));
        let variables = process.variables.iter();
        variables.fold(view, |view, (name, value)| view.field("variable", format!("{name}={value}")))
    }

    fn pictures(&self, process: Option<&Process>, (): &()) -> Vec<Picture> {
        let Some(process) = process else { return Vec::new() };
        let variables = process.variables.iter().map(|(name, value)| Item::new(format!("{name}={value}")));
        vec![
            Picture::value("instruction", Item::new(process.current.as_ref().text_or("done"))),
            Picture::set("mailbox", process.mailbox.iter().map(|(_, value)| Item::new(value))),
            Picture::set("variables", variables),
        ]
    }
}

/// Invariant: there is no cycle of senders that each wait for the next to take their value.
#[derive(Clone, Debug, Default)]
struct NoDeadlock {
    processes: Map<NodeId, (Process, EventId)>,
    is_broken: bool,
}

impl NoDeadlock {
    /// Returns the process that `sender` is blocked on, if the sent value is still in that process's mailbox.
    fn blocker(&self, sender: NodeId) -> Option<NodeId> {
        let (process, _) = self.processes.get(&sender)?;
        let (receiver, _) = self.processes.get(&process.receiver?)?;
        process.receiver.filter(|_| receiver.mailbox.iter().any(|(id, _)| *id == (sender, process.place)))
    }
}

impl Monitor<Processes> for NoDeadlock {
    fn name(&self) -> &'static str {
        "no deadlock of senders"
    }

    fn observe(&mut self, seen: Seen<'_, Processes>, report: &mut Report<'_>) {
        let node = seen.event.node;
        self.processes.insert(node, (seen.state.cloned().unwrap_or_default(), seen.event));
        let blockers = std::iter::successors(self.blocker(node), |&next| self.blocker(next));
        let blockers = blockers.take(self.processes.len()).collect_vec();
        let Some(last) = blockers.iter().position(|&next| next == node).filter(|_| !self.is_broken) else {
            return;
        };
        self.is_broken = true;
        let cycle = blockers[..=last].iter().join(", which waits for ");
        let evidence = blockers[..last].iter().filter_map(|other| Some(self.processes.get(other)?.1));
        report.violated(format!("{node} waits for {cycle}."), evidence.collect_vec());
    }
}
