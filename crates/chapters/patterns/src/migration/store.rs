//! The old and the new store. Both keep a version with each value.

use itertools::Itertools;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, NodeId};

use super::{Migration, Msg, Strategy, Variant};
use crate::parts::counted;

const STOPPED: &str = "refused: the store is stopped";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Row {
    pub(super) value: u32,
    pub(super) version: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Guard {
    /// Accept once per call, and assign the next version.
    First,
    /// Always accept, with this version.
    Blind(u64),
    /// Accept if the stored version is exactly one lower: compare-and-set.
    Follows(u64),
    /// Accept if the stored version is lower.
    Newer(u64),
}

impl Migration {
    pub(super) fn on_store(&self, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let disk = ctx.stable();
        let answer = match msg {
            Msg::Request(id, _) if disk.is_stopped => {
                ctx.note(|| format!("{me} refuses the read: it has stopped for the hard cut."));
                return ctx.send(id.client, Msg::Answer(*id, STOPPED.to_owned()));
            }
            Msg::Request(id, op) => {
                let value = disk.rows.get(&op.name).map(|row| row.value).text_or("nil");
                ctx.note(|| format!("{me} reads {}, and answers {value}.", op.name));
                return ctx.send(id.client, Msg::Answer(*id, value));
            }
            // Do not refuse a duplicate of an applied write: that write will be copied to the new store.
            Msg::Write(id, ..) if disk.is_stopped && !disk.versions_given.contains_key(id) => {
                ctx.note(|| format!("{me} refuses the write: it has stopped for the hard cut."));
                Msg::Answer(*id, STOPPED.to_owned())
            }
            Msg::Write(id, key, value, guard) => Self::write(*id, key, *value, *guard, ctx),
            Msg::Scan(last) => {
                // In a hard cut, the old store must stop before its first row is copied.
                if self.params.strategy == Strategy::HardCut && self.params.variant != Variant::CopyWhileOpen
                {
                    ctx.persist(|disk| disk.is_stopped = true);
                    ctx.headline(Rank::Turn, "stop", || format!("{me} stops serving: for the hard cut"));
                }

                let rows = ctx.stable().rows.iter_from(last).filter(|(key, _)| *key != last);
                let rows = rows.take(self.params.batch as usize).map(|(key, row)| (key.clone(), *row));
                let rows = rows.collect_vec();
                ctx.note(|| format!("{me} sends the next batch, which has {}.", counted(rows.len(), "row")));
                Msg::Rows(last.clone(), rows)
            }
            Msg::Copy(last, rows) => {
                self.store_copy(rows, ctx);
                Msg::Copied(last.clone(), rows.last().map(|(key, _)| key.clone()).unwrap_or_default())
            }
            _ => return,
        };
        ctx.send(from, answer);
    }

    fn store_copy(&self, rows: &[(String, Row)], ctx: &mut Ctx<'_, Self>) {
        let mut added = None;
        let mut replaced = None;
        let mut kept = None;
        ctx.persist(|disk| {
            for (key, row) in rows {
                // A copy must not overwrite a newer version.
                let own = disk.rows.get(key).copied();
                let is_current = own.is_none_or(|own| own.version <= row.version);
                if !is_current && self.params.variant != Variant::BlindCopy {
                    kept = own.map(|own| (key, own));
                    continue;
                }

                disk.rows.insert(key.clone(), *row);
                match own {
                    None => added = Some(key),
                    Some(own) if own.value != row.value => replaced = Some((key, own, *row)),
                    Some(_) => {}
                }
            }
        });

        let me = ctx.me();
        if let Some((key, own, row)) = replaced {
            ctx.note(|| {
                format!("{me} overwrites its {key}={} with the copied {key}={}.", own.value, row.value)
            });
            ctx.headline(Rank::Turn, ("overwrite", key, row), || {
                format!("{me} overwrites {key}={}: the copy has {key}={}", own.value, row.value)
            });
        } else if let Some((key, own)) = kept {
            ctx.note(|| {
                format!(
                    "{me} stores the batch, but keeps its {key}={}, which is newer than the copy.",
                    own.value
                )
            });
            ctx.headline(Rank::Turn, ("newer", key, own), || {
                format!("{me} keeps {key}={}: the copied row is older", own.value)
            });
        } else {
            ctx.note(|| {
                format!(
                    "{me} stores {}. None of them replaces another value.",
                    counted(rows.len(), "copied row")
                )
            });
            if let Some(key) = added {
                ctx.headline(Rank::Step, "copy", || format!("{me} stores copied rows: a batch up to {key}"));
            }
        }
    }

    fn write(id: OpId, key: &String, value: u32, guard: Guard, ctx: &mut Ctx<'_, Self>) -> Msg {
        let me = ctx.me();
        let own = ctx.stable().rows.get(key).map_or(0, |row| row.version);
        let version = match guard {
            Guard::First => match ctx.stable().versions_given.get(&id) {
                Some(&version) => {
                    ctx.note(|| {
                        format!("{me} has done this write already, as version {version}, and only answers.")
                    });
                    ctx.headline(Rank::Step, ("repeat", id), || {
                        format!("{me} skips {key}={value}: it has done this write")
                    });
                    return Msg::Written(id, version);
                }
                None => own + 1,
            },
            Guard::Follows(version) | Guard::Newer(version) if version <= own => {
                ctx.note(|| format!("{me} skips version {version} of {key}: it has version {own} already."));
                ctx.headline(Rank::Step, ("repeat", id), || {
                    format!("{me} skips {key}={value}: it has version {own}")
                });
                return Msg::Written(id, own);
            }
            Guard::Follows(version) if version > own + 1 => {
                ctx.note(|| format!("{me} rejects version {version} of {key}: it has only version {own}."));
                ctx.headline(Rank::Turn, ("mismatch", id), || {
                    format!("{me} rejects {key}={value}: it lacks version {}", version - 1)
                });
                return Msg::Mismatch(id, own);
            }
            Guard::Blind(version) | Guard::Follows(version) | Guard::Newer(version) => version,
        };

        let before = ctx.stable().rows.get(key).map(|row| row.value);
        ctx.persist(|disk| {
            disk.rows.insert(key.clone(), Row { value, version });
            if guard == Guard::First {
                disk.versions_given.insert(id, version);
            }
        });
        ctx.note(|| match guard {
            Guard::First => format!("{me} writes {key}={value}, and gives it version {version}."),
            Guard::Blind(_) => {
                format!("{me} writes {key}={value} without a check: the last write to arrive wins.")
            }
            _ => format!("{me} writes {key}={value}: version {version} is newer than its own, {own}."),
        });
        ctx.headline(Rank::Step, ("write", id, me), || match before {
            Some(before) => format!("{me} writes {key}={value}: it replaces {key}={before}"),
            None => format!("{me} writes {key}={value}"),
        });
        Msg::Written(id, version)
    }
}
