//! The servers: write-once storage, the sequencer, and the auxiliary, which stores the projection.

use itertools::Itertools;
use lightcone_kit::replicated::{Command, Index, Serial};
use lightcone_kit::tree::TreeMap;
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Ctx;

use super::messages::{Msg, Projection};
use super::{Corfu, Variant};

/// The maximum number of entries in a reply to `Read`.
const MOST_AT_ONCE: u64 = 32;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The server rejects requests with a lower epoch.
    pub epoch: u64,
    pub entries: TreeMap<Index, Command>,
    /// The last epoch in which this server was the sequencer.
    pub counted: u64,
    /// Auxiliary only: the current projection.
    pub projection: Option<Projection>,
    /// Client only: the serial of its latest request.
    pub serial: Serial,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// Sequencer only: the last position handed out.
    pub next: Option<Index>,
    pub is_auxiliary: bool,
}

impl Corfu {
    pub(super) fn on_server(&self, server: &mut Server, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Corfu>) {
        let me = ctx.me();
        let sealed = ctx.stable().epoch;
        match msg {
            Msg::Next { epoch, .. }
            | Msg::Tail { epoch, .. }
            | Msg::Write { epoch, .. }
            | Msg::Read { epoch, .. }
                if *epoch < sealed && !self.is(Variant::IgnoreSeal) =>
            {
                ctx.note(|| format!("{me} refuses epoch {epoch}: it is sealed with epoch {sealed}."));
                ctx.send(from, Msg::Refused { epoch: *epoch, sealed });
            }
            &Msg::Next { epoch, start, takes } => {
                if let Some(position) = self.count(server, from, (epoch, start, takes), ctx) {
                    ctx.send(from, Msg::Position { epoch, position });
                }
            }
            &Msg::Tail { epoch, start, serial } => {
                if let Some(position) = self.count(server, from, (epoch, start, false), ctx) {
                    ctx.send(from, Msg::TailIs { epoch, position, serial });
                }
            }
            Msg::Write { epoch, position, command } => self.write(from, *epoch, (*position, command), ctx),
            Msg::Read { epoch, position } => {
                let entries = &ctx.stable().entries;
                let commands = (position.0..position.0.saturating_add(MOST_AT_ONCE))
                    .map_while(|position| entries.get(&Index(position)).cloned())
                    .collect_vec();
                ctx.send(from, Msg::Entries { epoch: *epoch, position: *position, commands });
            }
            Msg::Which => ctx.send(from, Msg::Kept(ctx.stable().projection.clone())),
            Msg::Seal(epoch) => self.seal(from, *epoch, ctx),
            Msg::Propose { projection, before } => {
                let kept = ctx.stable().projection.as_ref().map_or(0, |kept| kept.epoch);
                if kept == *before && projection.epoch > kept {
                    ctx.note(|| {
                        format!(
                            "{me} stores projection {}, which follows the one that it has.",
                            projection.epoch
                        )
                    });
                    ctx.persist(|disk| disk.projection = Some(projection.clone()));
                }
                ctx.send(from, Msg::Kept(ctx.stable().projection.clone()));
            }
            // Servers ignore all other messages, which are meant for clients.
            _ => {}
        }
    }

    /// Returns the sequencer's counter, incremented first if `takes`. Sends `Refused` and returns `None` if there is no
    /// counter for `epoch`. The counter is only in memory, so a crash requires a new epoch.
    fn count(
        &self,
        server: &mut Server,
        from: NodeId,
        (epoch, start, takes): (u64, Index, bool),
        ctx: &mut Ctx<'_, Corfu>,
    ) -> Option<Index> {
        let me = ctx.me();
        if epoch > ctx.stable().counted {
            ctx.persist(|disk| disk.counted = epoch);
            server.next = Some(start);
        }
        match &mut server.next {
            Some(last) if epoch == ctx.stable().counted => {
                *last = if takes { last.next() } else { *last };
                Some(*last)
            }
            _ => {
                ctx.note(|| format!("{me} has lost its counter, and hands out no position."));
                let sealed = ctx.stable().epoch;
                ctx.send(from, Msg::Refused { epoch, sealed });
                None
            }
        }
    }

    /// Stores an entry unless the position is taken (§3.2), and replies with the stored entry.
    fn write(
        &self,
        from: NodeId,
        epoch: u64,
        (position, command): (Index, &Command),
        ctx: &mut Ctx<'_, Corfu>,
    ) {
        let known = ctx.stable().entries.get(&position).cloned();
        let known = known.filter(|known| known == command || !self.is(Variant::Overwrite));
        if known.is_none() {
            if ctx.stable().entries.contains_key(&position) {
                ctx.note(|| format!("Position {position} is taken, and is overwritten."));
            }
            ctx.persist(|disk| _ = disk.entries.insert(position, command.clone()));
        } else if known.as_ref() != Some(command) {
            ctx.note(|| format!("Position {position} is taken."));
        }
        let command = known.unwrap_or_else(|| command.clone());
        ctx.send(from, Msg::Written { epoch, position, command });
    }

    fn seal(&self, from: NodeId, epoch: u64, ctx: &mut Ctx<'_, Corfu>) {
        if epoch > ctx.stable().epoch {
            ctx.persist(|disk| disk.epoch = epoch);
        }
        let disk = ctx.stable();
        let last = disk.entries.get_max().map_or(Index(0), |(position, _)| *position);
        let sealed = Msg::Sealed { epoch: disk.epoch, last };
        ctx.send(from, sealed);
    }
}
