//! The servers: write-once storage, the sequencer, and the auxiliary, which stores the projection.

use itertools::Itertools;
use lightcone_building_blocks::replicated::{Command, Index, Serial};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, NodeId};

use super::describe::{roles, text};
use super::messages::{Msg, Projection};
use super::{Corfu, Variant};

/// The maximum number of entries in a reply to `Read`.
const MAX_AT_ONCE: u64 = 32;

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
        if let Msg::Next { epoch, .. }
        | Msg::Tail { epoch, .. }
        | Msg::Write { epoch, .. }
        | Msg::Read { epoch, .. } = *msg
            && epoch < sealed
        {
            if !self.is(Variant::IgnoreSeal) {
                ctx.note(|| format!("{me} refuses epoch {epoch}: it is sealed with epoch {sealed}."));
                ctx.send(from, Msg::Refused { epoch, sealed });
                return ctx.headline(Rank::Turn, ("sealed", from, epoch), || {
                    format!("{me} refuses {from}: epoch {epoch} is sealed")
                });
            }
            ctx.note(|| {
                format!("{me} is sealed with epoch {sealed}, but serves epoch {epoch} all the same.")
            });
            ctx.headline(Rank::Turn, ("sealed", from, epoch), || {
                format!("{me} ignores the seal: it serves epoch {epoch}")
            });
        }

        match msg {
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
                let commands = (position.0..position.0.saturating_add(MAX_AT_ONCE))
                    .map_while(|position| entries.get(&Index(position)).cloned())
                    .collect_vec();
                ctx.note(|| match commands.len() {
                    0 => format!("{me} has no entry at position {position}."),
                    1 => format!("{me} returns its entry at position {position}."),
                    count => format!("{me} returns its {count} entries from position {position} on."),
                });
                ctx.send(from, Msg::Entries { epoch: *epoch, position: *position, commands });
            }
            Msg::Which => {
                let kept = ctx.stable().projection.clone();
                ctx.note(|| match &kept {
                    Some(kept) => format!("{me} answers with projection {}: {}.", kept.epoch, roles(kept)),
                    None => format!("{me} stores no projection."),
                });
                ctx.send(from, Msg::Kept(kept));
            }
            Msg::Seal(epoch) => self.seal(from, *epoch, ctx),
            Msg::Propose { projection, before } => self.store(from, projection, *before, ctx),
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
                ctx.note(|| match takes {
                    true => format!("{me} advances its counter, and reserves position {last} for {from}."),
                    false => {
                        format!("{me} tells {from} that its counter is at {last}, and reserves nothing.")
                    }
                });
                Some(*last)
            }
            _ => {
                let why = if epoch < ctx.stable().counted {
                    "it counts for a later epoch"
                } else {
                    "it has lost its counter"
                };
                ctx.note(|| format!("{me} hands out no position in epoch {epoch}: {why}."));
                let sealed = ctx.stable().epoch;
                ctx.send(from, Msg::Refused { epoch, sealed });
                ctx.headline(Rank::Turn, ("counter", epoch), || format!("{me} refuses {from}: {why}"));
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
        let me = ctx.me();
        let known = match ctx.stable().entries.get(&position).cloned() {
            None => {
                ctx.note(|| format!("Position {position} is free, so {me} writes {} there.", text(command)));
                ctx.persist(|disk| _ = disk.entries.insert(position, command.clone()));
                None
            }
            Some(old) if old != *command && self.is(Variant::Overwrite) => {
                ctx.note(|| format!("Position {position} is taken, and {me} overwrites {}.", text(&old)));
                ctx.persist(|disk| _ = disk.entries.insert(position, command.clone()));
                ctx.headline(Rank::Turn, ("overwrite", position), || {
                    format!("{me} overwrites {}: with {}", text(&old), text(command))
                });
                None
            }
            Some(old) if old == *command => {
                ctx.note(|| format!("{me} already has {} at position {position}.", text(&old)));
                Some(old)
            }
            Some(old) => {
                ctx.note(|| {
                    format!(
                        "Position {position} is taken: {me} writes each position once, and keeps {}.",
                        text(&old)
                    )
                });
                Some(old)
            }
        };

        let command = known.unwrap_or_else(|| command.clone());
        ctx.send(from, Msg::Written { epoch, position, command });
    }

    fn seal(&self, from: NodeId, epoch: u64, ctx: &mut Ctx<'_, Corfu>) {
        let me = ctx.me();
        let before = ctx.stable().epoch;
        if epoch > before {
            ctx.note(|| {
                format!("{me} writes epoch {epoch} to disk as its seal, and reports its last entry.")
            });
            ctx.persist(|disk| disk.epoch = epoch);
        } else {
            ctx.note(|| format!("{me} is sealed with epoch {before} already."));
        }

        let disk = ctx.stable();
        let last = disk.entries.get_max().map_or(Index(0), |(position, _)| *position);
        let sealed = Msg::Sealed { epoch: disk.epoch, last };
        ctx.send(from, sealed);
    }

    /// At the auxiliary: stores `projection` if the stored one still has epoch `before`.
    fn store(&self, from: NodeId, projection: &Projection, before: u64, ctx: &mut Ctx<'_, Corfu>) {
        let me = ctx.me();
        let epoch = projection.epoch;
        let kept = ctx.stable().projection.as_ref().map_or(0, |kept| kept.epoch);
        if kept == before && epoch > kept {
            ctx.note(|| format!("{me} stores projection {epoch}, which follows the one that it has."));
            ctx.persist(|disk| disk.projection = Some(projection.clone()));
            ctx.headline(Rank::Turn, ("projection", epoch), || {
                format!("{me} stores projection {epoch}: {}", roles(projection))
            });
        } else {
            ctx.note(|| {
                format!("{me} keeps projection {kept}: the proposal was based on projection {before}.")
            });
        }
        ctx.send(from, Msg::Kept(ctx.stable().projection.clone()));
    }
}
