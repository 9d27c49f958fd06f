//! Messages and timers. None of them holds data on the heap.

use std::fmt::Display;

use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::MsgView;
use lightcone_sim::protocol::numbers::CallResult;
use lightcone_sim::{NodeId, Ns};

use super::op::{Change, Op, Subject};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request(Request),
    Reply(Tag, Answer),
    /// An answer sent via a switch. The `NodeId` is its final destination.
    Packet(NodeId, Tag, Answer),
    /// A health check, with the index of the caller's route.
    Check(u8),
    Report {
        /// Echoed from the check.
        route: u8,
        /// The number of requests that the server holds.
        load: u32,
        is_ready: bool,
    },
    AskFlags,
    /// One bit for each flag that is off.
    Flags(u32),
    Change(OpId, Change),
    Changed {
        call: OpId,
        change: Change,
        /// The server's version before the change.
        previous: u16,
        /// Whether the server failed too many requests during the rollout's observation period (`bake`).
        is_bad: bool,
    },
}

/// Identifies one attempt. The answer repeats it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Tag {
    /// The caller's number for the leg.
    pub(super) leg: u64,
    /// Counts the leg's messages from 1.
    pub(super) number: u32,
    pub(super) call: OpId,
    pub(super) subject: Subject,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    pub(super) tag: Tag,
    /// The caller's remaining timeout. Unlike a deadline, a duration needs no synchronized clocks.
    pub(super) patience: Ns,
    pub(super) items: u32,
    /// The highest version that the request has passed through.
    pub(super) version: u16,
    pub(super) via: Option<NodeId>,
    pub(super) reason: Reason,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Reason {
    First,
    Retry,
    Hedge,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Answer {
    pub(super) error: Option<Error>,
    /// The highest version among the servers that answered; 0: none did.
    pub(super) version: u16,
    pub(super) is_degraded: bool,
}

/// The reasons for a failed request; see `docs/reference/services.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Error {
    Timeout,
    Rejected,
    Shed,
    Failed,
    Version,
    Down,
    Breaker,
    Limit,
    NoServer,
    /// Dropped without a reply, so this appears only in spans.
    Dropped,
    /// Skipped without a reply because the deadline had passed. Appears only in spans.
    Late,
    /// The server's queue is full (backpressure). The caller resends the request later, so this is never a call's final
    /// result.
    NoRoom,
}

impl Error {
    pub fn name(self) -> &'static str {
        match self {
            Error::Timeout => "timeout",
            Error::Rejected => "rejected",
            Error::Shed => "shed",
            Error::Failed => "error",
            Error::Version => "version",
            Error::Down => "down",
            Error::Breaker => "breaker",
            Error::Limit => "limit",
            Error::NoServer => "no server",
            Error::Dropped => "dropped",
            Error::Late => "late",
            Error::NoRoom => "no room",
        }
    }
}

impl Answer {
    pub(super) fn failure(error: Error) -> Answer {
        Answer { error: Some(error), ..Answer::default() }
    }

    pub(super) fn include(&mut self, part: Answer) {
        self.version = self.version.max(part.version);
        self.is_degraded |= part.is_degraded;
    }

    pub(super) fn outcome(self, attempts: u32) -> CallResult {
        let version = (self.version > 0).then_some(self.version.into());
        CallResult { error: self.error.map(Error::name), attempts, version }
    }
}

/// `Work`, `Timeout`, `Retry` and `Hedge` each fire for the earliest entry of an `Agenda`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Work,
    Timeout,
    Retry,
    Hedge,
    Batch,
    /// The next health checks on this route.
    Check(u8),
    Flags,
    /// Ends the process's current phase: draining, starting or baking.
    Phase,
    /// An operator stops waiting for a confirmation.
    Change(OpId),
}

impl Timer {
    pub(super) fn name(self) -> &'static str {
        match self {
            Timer::Work => "work done",
            Timer::Timeout => "timeout",
            Timer::Retry => "back-off over",
            Timer::Hedge => "hedge",
            Timer::Batch => "batch wait",
            Timer::Check(_) => "health check",
            Timer::Flags => "poll flags",
            Timer::Phase => "next phase",
            Timer::Change(_) => "change timeout",
        }
    }
}

/// Maps a version to the epoch that selects its colour in the diagram. Version 1 has no colour.
pub(super) fn epoch(version: u16) -> Option<u64> {
    (version > 1).then_some(version.into())
}

impl Msg {
    pub(super) fn call(&self) -> Option<OpId> {
        match *self {
            Msg::Request(Request { tag, .. }) | Msg::Reply(tag, _) | Msg::Packet(_, tag, _) => Some(tag.call),
            Msg::Change(call, _) | Msg::Changed { call, .. } => Some(call),
            Msg::Check(_) | Msg::Report { .. } | Msg::AskFlags | Msg::Flags(_) => None,
        }
    }

    pub(super) fn describe(&self) -> MsgView {
        let routine = self.call().is_none();
        let view = |kind, label: &str, sentence: &str| MsgView {
            kind,
            label: label.to_owned(),
            sentence: sentence.to_owned(),
            epoch: None,
            routine,
        };
        match *self {
            Msg::Request(request) => describe_request(request, &Op::Request(request.tag.subject)),
            Msg::Reply(tag, answer) | Msg::Packet(_, tag, answer) => describe_answer(tag.subject, answer),
            Msg::Check(_) => view("check", "healthy?", "Are you healthy, and how many requests do you hold?"),
            Msg::Report { is_ready: false, .. } => view("report", "unhealthy", "Send me no requests."),
            Msg::Report { load, .. } => {
                view("report", &format!("load {load}"), &format!("I am healthy, and my load is {load}."))
            }
            Msg::AskFlags => view("poll", "flags?", "Which feature flags are off?"),
            Msg::Flags(0) => view("flags", "all on", "All flags are on."),
            Msg::Flags(off) => {
                let count = off.count_ones();
                view("flags", &format!("{count} off"), &format!("Flags that are off: {count}."))
            }
            Msg::Change(_, change) => {
                let (verb, rest) = change.words();
                let flag =
                    if let Change::Flag(name, _) = change { format!(" {name}") } else { String::new() };
                let label = format!("{verb}{flag}{rest}");
                view("change", &label, &format!("The operator orders: {label}."))
            }
            Msg::Changed { is_bad: true, .. } => {
                view("changed", "bad", "The new version fails too many requests.")
            }
            Msg::Changed { .. } => view("changed", "done", "The change is made."),
        }
    }
}

/// `call` is the request's subject as the label has it.
pub(super) fn describe_request(
    Request { tag: Tag { subject, .. }, patience, reason, items, version, .. }: Request,
    call: &dyn Display,
) -> MsgView {
    let (kind, mut label, mut sentence) = match reason {
        Reason::First => ("request", call.to_string(), format!("Please serve {subject}.")),
        Reason::Retry => {
            ("retry", format!("retry {call}"), format!("Please serve {subject}; this is a retry."))
        }
        Reason::Hedge => {
            ("hedge", format!("hedge {call}"), format!("Please serve {subject}; my first try is slow."))
        }
    };
    if items > 1 {
        label += &format!(" ×{items}");
    }
    if patience != Ns::NEVER {
        sentence += &format!(" I wait {patience} for the answer.");
    }
    MsgView { kind, label, sentence, epoch: epoch(version), routine: false }
}

fn describe_answer(subject: Subject, answer: Answer) -> MsgView {
    let (kind, word, sentence) = match answer.error {
        Some(Error::NoRoom) => {
            ("push-back", "no room", format!("My queue is full: hold {subject} back, and offer it again."))
        }
        Some(error) => {
            ("error", error.name(), format!("The request {subject} has failed: {}.", error.name()))
        }
        None if answer.is_degraded => {
            ("reply", "degraded", format!("Here is {subject}, without an optional part."))
        }
        None => ("reply", "ok", format!("Here is the answer to {subject}.")),
    };
    MsgView { kind, label: word.to_owned(), sentence, epoch: epoch(answer.version), routine: false }
}
