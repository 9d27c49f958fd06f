//! The records in a trace: events, messages and their fates, timers, operations and cuts.

use super::{Instant, NEVER};
use crate::ids::{EntryId, MsgId, OpId};
use crate::order::Key;
use crate::{LocalNs, NodeId, Ns};

/// Defines [`EventKind`] from a list of `Variant("name")`.
macro_rules! event_kinds {
    ($($(#[doc = $doc:literal])+ $kind:ident($name:literal),)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum EventKind {
            $($(#[doc = $doc])+ $kind,)*
        }

        impl EventKind {
    pub(crate) fn applies(self, is_up: bool, is_paused: bool) -> bool {
        match self {
            EventKind::Crash | EventKind::Amnesia => is_up,
            EventKind::Recover => !is_up,
            EventKind::Pause => is_up && !is_paused,
            EventKind::Resume => is_paused,
            _ => true,
        }
    }

            pub const ALL: &[EventKind] = &[$(EventKind::$kind),*];

            /// The name used in files and on the command line.
            pub const fn name(self) -> &'static str {
                match self {
                    $(EventKind::$kind => $name,)*
                }
            }
        }
    };
}

event_kinds! {
    /// The node started (activation).
    Boot("boot"),
    /// A message was handled (activation).
    Message("message"),
    /// A timer fired (activation).
    Timer("timer"),
    /// A client was asked for an operation (activation).
    Op("op"),
    /// The node stopped.
    Crash("crash"),
    /// The node stopped and lost its disk.
    Amnesia("amnesia"),
    /// The node was started again; its boot follows.
    Recover("recover"),
    /// The node's process was paused.
    Pause("pause"),
    /// The node's process resumed.
    Resume("resume"),
    /// The node's clock was set.
    Clock("clock"),
    /// Links to the node were cut.
    Cut("cut"),
    /// Links to the node were healed.
    Heal("heal"),
    // Add new kinds at the end: a kind's position is part of every run's hash.
    /// The node's steps became slow.
    Slow("slow"),
    /// The node's steps returned to their usual speed.
    Quick("quick"),
    /// The node became Byzantine: its outgoing messages are tampered with.
    Byzantine("byzantine"),
    /// The node stopped being Byzantine.
    Honest("honest"),
    /// A local event for which the log gives no cause (activation; only in recordings).
    Local("local"),
    /// The node's disk became slow.
    SlowDisk("slow-disk"),
    /// The node's disk writes became instant again.
    QuickDisk("quick-disk"),
    /// A write to a slow disk is done, and the step that writes goes on (activation).
    Written("written"),
}

impl EventKind {
    /// A headline to append to the node's name, and an explanation. `None` for kinds whose description needs more
    /// context.
    pub const fn in_words(self) -> Option<(&'static str, &'static str)> {
        Some(match self {
            EventKind::Boot => (" starts", ""),
            EventKind::Crash => (" crashes", "Its memory is lost; its disk stays."),
            EventKind::Amnesia => (" crashes and loses its disk", ""),
            EventKind::Recover => (" is started again", ""),
            EventKind::Pause => (" stands still", "Messages and due timers wait."),
            EventKind::Resume => (" goes on", ""),
            EventKind::Slow => (" becomes slow", "Each step takes time. Messages and timers wait meanwhile."),
            EventKind::Quick => (" is quick again", ""),
            EventKind::SlowDisk => (
                "'s disk becomes slow",
                "A step waits for each of its writes. Messages and timers wait meanwhile.",
            ),
            EventKind::QuickDisk => ("'s disk is quick again", ""),
            EventKind::Written => ("'s disk has written", "The step that waited for this write continues."),
            EventKind::Clock => ("'s clock is set", ""),
            EventKind::Byzantine => {
                (" turns byzantine", "Its messages are changed as they leave. The node does not notice.")
            }
            EventKind::Honest => (" is honest again", ""),
            _ => return None,
        })
    }

    /// Whether a handler ran: such events tick the clocks.
    pub const fn is_activation(self) -> bool {
        use EventKind::{Boot, Local, Message, Op, Timer, Written};
        matches!(self, Boot | Message | Timer | Op | Local | Written)
    }

    /// Whether this kind begins or ends a fault of a node. False for `Recover`, `Cut` and `Heal`.
    pub const fn is_node_fault(self) -> bool {
        !self.is_activation() && !matches!(self, EventKind::Recover | EventKind::Cut | EventKind::Heal)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Cause {
    Start,
    Message(MsgId),
    /// The sequence number of the timer that fired.
    Timer(u32),
    /// The operation's index in `Lane::ops`.
    Op(u32),
    Entry(EntryId),
    /// One of the scenario's random faults.
    Chance,
    /// No known cause. Only in recordings and sketches.
    Local,
    /// The index in [`Lane::writes`](super::Lane::writes) of the disk write that completed.
    Write(u32),
}

impl Cause {
    pub(crate) fn of(entry: EntryId) -> Cause {
        if entry.is_chance() { Cause::Chance } else { Cause::Entry(entry) }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRecord {
    pub key: Key,
    pub kind: EventKind,
    pub cause: Cause,
    /// The node's wall clock reading.
    pub local: LocalNs,
    /// The Lamport time; 0 for environment events.
    pub lamport: u32,
    /// The node's total of activations, up to and including this event.
    pub activation: u32,
    /// The node's total of messages sent, up to and including this event.
    pub sent: u32,
    /// The node's total of timers set, up to and including this event.
    pub timers: u32,
}

impl EventRecord {
    /// The event's true time.
    pub fn at(&self) -> Ns {
        self.key.at
    }
}

/// The timing and fate of a message or copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageRecord {
    pub to: NodeId,
    /// The sender's event, by index.
    pub event: u32,
    /// The send time. For a copy, the time at which the copy was made.
    pub sent: Instant,
    /// The arrival time without interventions or losses.
    pub natural: Instant,
    /// The fate, which is known in advance. Use [`MessageRecord::fate_at`] to show it as of the playhead.
    pub fate: Fate,
    /// Whether a script entry other than a cut changed the message's fate.
    pub by_hand: bool,
    /// The arrival time, if the message then waited for a paused or busy receiver; otherwise [`Ns::NEVER`].
    pub arrived: Ns,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fate {
    pub kind: FateKind,
    /// The actual or would-be arrival time. For a message that waited at its receiver, the end of the wait.
    pub at: Instant,
    /// The time at which the message was lost in flight; otherwise equal to `at`.
    pub lost: Instant,
    /// The receiver's event that handled it, by index; 0 if none did.
    pub event: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FateKind {
    /// On its way, or held.
    InFlight,
    Delivered,
    /// Lost at random, by a script entry, or to a full queue.
    Dropped,
    Cut,
    ToCrashed,
}

impl FateKind {
    /// The name used in files and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            FateKind::InFlight => "in-flight",
            FateKind::Delivered => "delivered",
            FateKind::Dropped => "dropped",
            FateKind::Cut => "cut",
            FateKind::ToCrashed => "to-crashed",
        }
    }
}

impl MessageRecord {
    /// The fate as of `now`: `InFlight` until the message arrives or is lost.
    pub fn fate_at(&self, now: Instant) -> FateKind {
        if now < self.fate.lost.min(self.fate.at) { FateKind::InFlight } else { self.fate.kind }
    }

    /// The arrival time, if the message had to wait at its receiver.
    pub fn waits_from(&self) -> Option<Instant> {
        (self.arrived != Ns::NEVER).then_some((self.arrived, 0))
    }

    pub fn is_under_way(&self, now: Instant) -> bool {
        self.sent <= now && now < self.fate.lost.min(self.fate.at)
    }

    /// Whether the message was dropped at its sender: the link's queue was full, or the message was withheld or
    /// replaced.
    pub fn never_left(&self) -> bool {
        self.fate.kind == FateKind::Dropped && self.fate.lost == self.sent
    }

    /// Whether the message is held, or arrives at a later time than it would by itself.
    pub fn is_late(&self) -> bool {
        self.fate.at.0.min(self.arrived) > self.natural.0
    }

    /// Whether the message is held, with no release in the script.
    pub fn is_held(&self) -> bool {
        self.fate.kind == FateKind::InFlight && self.fate.at == NEVER
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerRecord {
    /// The index of the event that set the timer.
    pub event: u32,
    /// The due time on the node's monotonic clock, in ns.
    pub deadline: u64,
    /// The true time and rank at which the timer fires, unless it is cancelled.
    pub due: Instant,
    /// The value of `due` without script interventions.
    pub natural: Instant,
    /// The index of the event at which the timer fired, or was cancelled, replaced or lost in a crash; 0 while it is
    /// set.
    pub over: u32,
    pub fired: bool,
}

/// One write to a slow disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteRecord {
    /// The index of the event that began the writing step.
    pub step: u32,
    /// The index of the event at which this write began: `step`, or the completion of the step's previous write.
    pub event: u32,
    /// The index of the event at which the write completed or was lost in a crash; 0 while in progress.
    pub over: u32,
    pub is_done: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpRecord {
    pub id: OpId,
    /// The index of the client's event that invoked the operation.
    pub invoked: u32,
    /// The index of the client's event at which the operation returned.
    pub returned: Option<u32>,
}

/// A span in which one direction of a link is cut: `[from, to)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CutSpan {
    pub sender: NodeId,
    pub receiver: NodeId,
    pub from: Instant,
    /// The end of the cut; at [`Ns::NEVER`] if the link never heals.
    pub to: Instant,
    /// The entry that cut the link; [`EntryId::CHANCE`] for a random fault.
    pub entry: EntryId,
    /// The `heal` entry that ended the cut, if any.
    pub healed_by: Option<EntryId>,
}
