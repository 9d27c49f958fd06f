//! The client: appends a command to the log, then replays the log up to that entry (§3.2).

use std::sync::Arc;

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::replicated::{
    ApplyResult, Command, Index, Log, Machine, Op, Request, Ret, Serial,
};
use lightcone_building_blocks::words::servers;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId};

use super::describe::text;
use super::messages::{Msg, Projection, Timer};
use super::{Corfu, Reads};
use crate::named;

/// The reply that a client is waiting for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Phase {
    #[default]
    Idle,
    Position,
    /// Waiting for a storage node to confirm a write.
    Write {
        position: Index,
        command: Command,
        /// An index into `Projection::storage`.
        place: usize,
        /// Whether this write fills a hole. If so, an entry already at the position is copied to the remaining nodes.
        fills: bool,
    },
    /// Waiting for the next entries from the last storage node.
    Play,
    /// Waiting for the current projection from the auxiliary.
    Ask {
        /// Whether the auxiliary has replied with no newer projection. The client then gives other clients time to
        /// create one.
        is_known: bool,
    },
    /// Asking the auxiliary once more for a newer projection before sealing.
    Confirm,
    /// Waiting for the servers to confirm the seal.
    Seal {
        epoch: u64,
        /// The projection being replaced.
        before: Projection,
        /// The sealed servers, each with its last written position.
        sealed: Map<NodeId, Index>,
    },
    /// Waiting for the auxiliary to answer a proposal. Holds the new projection and the epoch that it replaces.
    Propose(Projection, u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub request: Option<Arc<Request>>,
    /// The position up to which the client must replay before it can reply.
    pub goal: Option<Index>,
    pub phase: Phase,
    /// The number of retries in the current phase.
    pub repeats: u8,
    /// The number of projection lookups during the current request. Determines the backoff.
    pub attempts: u32,
    pub projection: Projection,
    /// The highest epoch that this client has seen.
    pub heard: u64,
    pub played: Log,
    pub machine: Machine,
}

impl Client {
    pub(super) fn new(corfu: &Corfu) -> Client {
        let projection = corfu.first();
        Client {
            calls: Calls::new(projection.sequencer),
            request: None,
            goal: None,
            phase: Phase::Idle,
            repeats: 0,
            attempts: 0,
            heard: projection.epoch,
            projection,
            played: Log::default(),
            machine: Machine::default(),
        }
    }
}

pub(super) struct Step<'a, 'c> {
    pub corfu: &'a Corfu,
    pub client: &'a mut Client,
    pub ctx: &'a mut Ctx<'c, Corfu>,
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Corfu>) {
        match event {
            Event::Op { id, op, at } => {
                self.client.calls.submit(Call { id, op, at });
                if self.client.request.is_some() {
                    let me = self.ctx.me();
                    self.ctx
                        .note(|| format!("{me} makes one call at a time, so this one waits for its turn."));
                }
                self.start_next();
            }
            Event::Timer(Timer::Answer) => self.on_silence(),
            Event::Timer(Timer::Hole) => self.fill(),
            Event::Message { from, msg } => self.on_message(from, msg),
        }
    }

    fn epoch(&self) -> u64 {
        self.client.projection.epoch
    }

    pub(super) fn wait(&mut self) {
        let timeout = self.corfu.params.timeout;
        self.ctx.set_timer(Timer::Answer, timeout, timeout + timeout);
    }

    /// Notes that a reply is late, or a duplicate.
    pub(super) fn ignore(&mut self) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} ignores it: it is not waiting for this reply."));
    }

    fn start_next(&mut self) {
        let Some(Call { id, op, .. }) = self.client.calls.start_next().cloned() else { return };
        self.request(id, op);
    }

    fn request(&mut self, id: OpId, op: Op) {
        self.ctx.persist(|disk| disk.serial = disk.serial.next());
        let request = Request { client: self.ctx.me(), serial: self.ctx.stable().serial, id, op };
        self.client.request = Some(Arc::new(request));
        self.client.goal = None;
        self.proceed();
    }

    /// Whether `request` is a read that only queries the sequencer and needs no log entry.
    fn is_quick(&self, request: &Request) -> bool {
        self.corfu.params.reads == Reads::Sequencer && request.op.is_read()
    }

    /// Retries the current step, since a message may have been lost.
    pub(super) fn repeat(&mut self) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} has no answer, and asks again: a message may have been lost."));
        self.client.repeats += 1;
        match self.client.phase.clone() {
            Phase::Write { position, command, place, fills } => self.write(position, command, place, fills),
            _ => self.proceed(),
        }
    }

    /// Starts or resumes the current request, for example after a projection change.
    pub(super) fn proceed(&mut self) {
        let Some(request) = self.client.request.clone() else {
            self.client.phase = Phase::Idle;
            return self.ctx.cancel(Timer::Answer);
        };
        if self.client.goal.is_some() {
            return self.play();
        }

        let me = self.ctx.me();
        let Projection { epoch, start, sequencer, .. } = self.client.projection;
        let question = match self.is_quick(&request) {
            true => Msg::Tail { epoch, start, serial: request.serial },
            false => Msg::Next { epoch, start, takes: true },
        };
        self.ctx.note(|| match question {
            Msg::Tail { .. } => format!("{me} asks the sequencer, {sequencer}, how long the log is."),
            _ => format!("{me} asks the sequencer, {sequencer}, for a free position in the log."),
        });

        self.client.phase = Phase::Position;
        self.ctx.send(sequencer, question);
        self.wait();
    }

    fn on_message(&mut self, from: NodeId, msg: &Msg) {
        let me = self.ctx.me();
        match msg {
            Msg::Refused { epoch, sealed } if *epoch == self.epoch() => {
                self.client.heard = self.client.heard.max(*sealed);
                let is_busy =
                    matches!(self.client.phase, Phase::Position | Phase::Write { .. } | Phase::Play);
                if is_busy {
                    self.ctx
                        .note(|| format!("{from} refuses epoch {epoch}: {me} asks for a newer projection."));
                    self.ask();
                } else {
                    self.ignore();
                }
            }
            Msg::Position { epoch, position } if *epoch == self.epoch() => self.on_position(*position, None),
            Msg::TailIs { epoch, position, serial } if *epoch == self.epoch() => {
                self.on_position(*position, Some(*serial));
            }
            Msg::Written { epoch, position, command } if *epoch == self.epoch() => {
                self.on_written(from, *position, command);
            }
            Msg::Entries { epoch, position, commands } if *epoch == self.epoch() => {
                self.on_entries(*position, commands);
            }
            Msg::Kept(Some(projection)) => self.on_kept(projection),
            Msg::Sealed { epoch, last } => self.on_sealed(from, *epoch, *last),
            // Other messages are for servers, or from another epoch.
            _ => self.ignore(),
        }
    }

    /// Handles the sequencer's reply. For a read, `read` must match the current request's serial. A write can use any
    /// reserved position, even from a late reply.
    fn on_position(&mut self, position: Index, read: Option<Serial>) {
        let Some(request) = self.client.request.clone().filter(|_| self.client.phase == Phase::Position)
        else {
            return self.ignore();
        };
        if read != self.is_quick(&request).then_some(request.serial) {
            return self.ignore();
        }

        let me = self.ctx.me();
        let Projection { epoch, sequencer, .. } = self.client.projection;
        self.client.repeats = 0;
        if read.is_some() {
            self.ctx.note(|| {
                format!("{me} takes position {position} as the end of the log, and reads no further.")
            });
            self.ctx.headline(Rank::Step, ("tail", request.id), || {
                format!("{sequencer} has counted to {position}: {me} reads that far")
            });
            self.client.goal = Some(position);
            return self.play();
        }

        self.ctx.note(|| {
            format!("{me} writes its command at position {position}, to one storage server after another.")
        });
        self.ctx.headline(Rank::Step, ("position", epoch, position), || {
            format!("{me} gets position {position}: from the sequencer, {sequencer}")
        });
        self.write(position, Command::Client(request), 0, false);
    }

    /// Sends the entry to the storage node at index `place`, or starts replay if no node is left.
    fn write(&mut self, position: Index, command: Command, place: usize, fills: bool) {
        let epoch = self.epoch();
        match self.client.projection.storage.get(place) {
            Some(&storage) => {
                self.ctx.send(storage, Msg::Write { epoch, position, command: command.clone() });
                self.client.phase = Phase::Write { position, command, place, fills };
                self.wait();
            }
            // All storage nodes have the entry.
            None => {
                let me = self.ctx.me();
                let storage = &self.client.projection.storage;
                let rank = if fills { Rank::Turn } else { Rank::Step };
                self.ctx.headline(rank, ("entry", position, fills), || match fills {
                    true => format!("{me} fills position {position}: with {}", text(&command)),
                    false => format!("{me} appends {}: on {}", named::command(&command), servers(storage)),
                });

                self.client.goal = if fills { self.client.goal } else { Some(position) };
                self.play();
            }
        }
    }

    fn on_written(&mut self, from: NodeId, at: Index, found: &Command) {
        let me = self.ctx.me();
        let Phase::Write { position, command, place, fills } = self.client.phase.clone() else {
            return self.ignore();
        };
        if position != at || self.client.projection.storage.get(place) != Some(&from) {
            return self.ignore();
        }

        self.client.repeats = 0;
        if *found == command || fills {
            self.ctx.note(|| match self.client.projection.storage.get(place + 1) {
                Some(next) => {
                    format!("{from} has {} at position {position}, so {me} writes it to {next}.", text(found))
                }
                None => format!("The last storage server has position {position}, so {me} replays the log."),
            });
            // Pass on `found`: when filling a hole, this completes another client's partial write.
            return self.write(position, found.clone(), place + 1, fills);
        }

        self.ctx
            .note(|| format!("Another client has filled position {position}: {me} needs a new position."));
        self.ctx.headline(Rank::Turn, ("taken", position), || {
            format!("{me} loses position {position}: {from} has {} there", text(found))
        });
        self.proceed();
    }

    fn play(&mut self) {
        let next = self.client.played.last_index().next();
        if self.client.goal.is_none_or(|goal| goal < next) {
            return self.finish();
        }
        let epoch = self.epoch();
        self.client.phase = Phase::Play;
        if let Some(&last) = self.client.projection.storage.last() {
            self.ctx.send(last, Msg::Read { epoch, position: next });
        }
        self.wait();
    }

    fn on_entries(&mut self, position: Index, commands: &[Command]) {
        let me = self.ctx.me();
        if self.client.phase != Phase::Play || position != self.client.played.last_index().next() {
            return self.ignore();
        }

        self.client.repeats = 0;
        if commands.is_empty() {
            self.ctx.note(|| format!("Position {position} is not written yet: {me} waits."));
            self.ctx.headline(Rank::Step, ("hole", position), || {
                format!("{me} waits at a hole: position {position} is empty")
            });
            self.ctx.cancel(Timer::Answer);
            return self.ctx.set_timer_after(Timer::Hole, self.corfu.params.hole_timeout);
        }

        self.ctx.note(|| match commands {
            [command] => {
                format!("{me} replays position {position}, {}, on its own copy of the data.", text(command))
            }
            _ => format!(
                "{me} replays {} entries, from position {position} on, on its own copy of the data.",
                commands.len()
            ),
        });
        for command in commands {
            if let Command::Client(request) = command {
                self.client.machine.execute(request);
            }
            self.client.played.push(command.clone());
        }
        self.play();
    }

    /// Fills the hole that blocks replay (§3.2).
    fn fill(&mut self) {
        let me = self.ctx.me();
        if self.client.phase == Phase::Play {
            let position = self.client.played.last_index().next();
            self.ctx.note(|| format!("Position {position} is a hole: {me} fills it."));
            self.write(position, Command::NoOp, 0, true);
        }
    }

    fn finish(&mut self) {
        let Some(request) = self.client.request.take() else { return };
        let ret = if self.is_quick(&request) {
            self.client.machine.read(&request.op)
        } else {
            match self.client.machine.executed(&request) {
                Some(ApplyResult::Done(ret)) => ret,
                // This client lost its disk and reused a serial. Retry with a higher one.
                Some(ApplyResult::Stale { latest }) => {
                    self.ctx.persist(|disk| disk.serial = disk.serial.max(latest));
                    return self.request(request.id, request.op.clone());
                }
                None => Ret::Failed,
            }
        };

        let me = self.ctx.me();
        self.ctx.headline(Rank::Step, ("replay", request.id), || {
            format!("{} → {ret}: {me} has replayed the log", named::call(&request.op))
        });
        self.ctx.reply(request.id, ret);
        self.ctx.cancel(Timer::Answer);

        self.client.phase = Phase::Idle;
        self.client.goal = None;
        self.client.attempts = 0;
        self.client.calls.finish();
        self.start_next();
    }
}
