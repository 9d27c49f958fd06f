//! The old and the new store. Both keep a version with each value.

use lightcone_kit::words::TextOr;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;

use super::{Migration, Msg, Strategy, Variant};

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
        let disk = ctx.stable();
        let answer = match msg {
            Msg::Request(id, _) if disk.is_stopped => {
                return ctx.send(id.client, Msg::Answer(*id, STOPPED.to_owned()));
            }
            Msg::Request(id, op) => {
                let value = disk.rows.get(&op.name).map(|row| row.value).text_or("nil");
                return ctx.send(id.client, Msg::Answer(*id, value));
            }
            // Do not refuse a duplicate of an applied write: that write will be copied to the new store.
            Msg::Write(id, ..) if disk.is_stopped && !disk.versions_given.contains_key(id) => {
                Msg::Answer(*id, STOPPED.to_owned())
            }
            Msg::Write(id, key, value, guard) => Self::write(*id, key, *value, *guard, ctx),
            Msg::Scan(last) => {
                // In a hard cut, the old store must stop before its first row is copied.
                if self.params.strategy == Strategy::HardCut && self.params.variant != Variant::CopyWhileOpen
                {
                    ctx.persist(|disk| disk.is_stopped = true);
                }
                let rows = ctx.stable().rows.iter_from(last).filter(|(key, _)| *key != last);
                let rows = rows.take(self.params.batch as usize).map(|(key, row)| (key.clone(), *row));
                Msg::Rows(last.clone(), rows.collect())
            }
            Msg::Copy(last, rows) => {
                ctx.persist(|disk| {
                    for (key, row) in rows {
                        // A copy must not overwrite a newer version.
                        let is_current = disk.rows.get(key).is_none_or(|own| own.version <= row.version);
                        if is_current || self.params.variant == Variant::BlindCopy {
                            disk.rows.insert(key.clone(), *row);
                        }
                    }
                });
                Msg::Copied(last.clone(), rows.last().map(|(key, _)| key.clone()).unwrap_or_default())
            }
            _ => return,
        };
        ctx.send(from, answer);
    }

    fn write(id: OpId, key: &String, value: u32, guard: Guard, ctx: &mut Ctx<'_, Self>) -> Msg {
        let own = ctx.stable().rows.get(key).map_or(0, |row| row.version);
        let version = match guard {
            Guard::First => match ctx.stable().versions_given.get(&id) {
                Some(&version) => return Msg::Written(id, version),
                None => own + 1,
            },
            Guard::Follows(version) | Guard::Newer(version) if version <= own => {
                return Msg::Written(id, own);
            }
            Guard::Follows(version) if version > own + 1 => return Msg::Mismatch(id, own),
            Guard::Blind(version) | Guard::Follows(version) | Guard::Newer(version) => version,
        };
        ctx.persist(|disk| {
            disk.rows.insert(key.clone(), Row { value, version });
            if guard == Guard::First {
                disk.versions_given.insert(id, version);
            }
        });
        Msg::Written(id, version)
    }
}
