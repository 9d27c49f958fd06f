//! The store's outcomes and notes. Together they read as the history of its transactions.

use itertools::Itertools;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::language::ReadMode;
use lightcone_building_blocks::txn::outcome::{AbortReason, Request, listed, shown};
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, NodeId};

use super::disk::{Disk, Version};
use super::levels::{Duration, Level, LockRequest, Mode};
use super::messages::Answer;
use super::store::{OpenTxn, Store};
use super::{STORE, TxnStore};

impl Store {
    /// Declares a read or write that the store has executed.
    pub(super) fn tell_step(
        &self,
        level: Level,
        client: NodeId,
        request: &Request,
        answer: &Answer,
        ctx: &mut Ctx<'_, TxnStore>,
    ) {
        let Some(open) = self.open.get(&client) else { return };
        let committer = match request {
            Request::Read(_, items) if ctx.is_inspected() => {
                committed_since(open, ctx.stable(), |key| items.has(key)).map(|(_, version)| version.by)
            }
            _ => None,
        };
        let text = || self.step_text(level, client, request, answer, committer).unwrap_or_default();
        ctx.note(|| {
            let (deed, how) = text();
            format!("{client} {deed} {how}.")
        });
        ctx.headline(Rank::Step, ("step", client, open.txn, open.done), || {
            let (deed, how) = text();
            format!("{client} {deed}: {how}")
        });
    }

    /// `reads x=1`, and how the step is isolated: `and keeps a read lock`. `committer` has changed the items of a read
    /// since the transaction began.
    fn step_text(
        &self,
        level: Level,
        client: NodeId,
        request: &Request,
        answer: &Answer,
        committer: Option<NodeId>,
    ) -> Option<(String, String)> {
        let need = level.needs(request)?;
        Some(match (request, answer) {
            (Request::Read(how, items), Answer::Read(seen)) => {
                let isolation = match self.uncommitted_writer(client, items) {
                    _ if *how == ReadMode::LookingBack => "from a past snapshot".to_owned(),
                    _ if self.sees_own_write(level, client, items) => "from its own write".to_owned(),
                    _ if level == Level::SnapshotIsolation => "from its snapshot".to_owned(),
                    Some(writer) => format!("from {writer}'s uncommitted write, a dirty read"),
                    None => match committer.filter(|_| need.duration == Duration::Short) {
                        Some(committer) => format!("{}, after {committer}'s commit", lock_text(&need)),
                        None => lock_text(&need).to_owned(),
                    },
                };
                (format!("reads {}", seen_text(items, seen)), isolation)
            }
            (Request::Write(key, value), _) => {
                let mut writers = self.written.get(key).into_iter().flatten().map(|(by, _)| *by);
                let isolation = match writers.rfind(|by| *by != client) {
                    Some(other) if level != Level::SnapshotIsolation => {
                        format!("{}, a dirty write over {other}'s", lock_text(&need))
                    }
                    _ => lock_text(&need).to_owned(),
                };
                (format!("writes {key}={value}"), isolation)
            }
            (Request::Append(key, element), _) => {
                (format!("appends {element} to {key}"), lock_text(&need).to_owned())
            }
            _ => return None,
        })
    }

    /// Whether `items` is a single key, and a read by `client` returns its own uncommitted write.
    fn sees_own_write(&self, level: Level, client: NodeId, items: &Items) -> bool {
        let Items::One(key) = items else { return false };
        let writers = self.written.get(key).into_iter().flatten().map(|(by, _)| *by);
        let mut visible = writers.filter(|by| level != Level::SnapshotIsolation || *by == client);
        visible.next_back() == Some(client)
    }

    /// Another client that has made the latest write to one of `items`, and has not committed it.
    fn uncommitted_writer(&self, client: NodeId, items: &Items) -> Option<NodeId> {
        let written = self.written.iter().filter(|(key, _)| items.has(key));
        written.filter_map(|(_, written)| written.last()).map(|(by, _)| *by).find(|by| *by != client)
    }

    /// Declares that the request at the end of the queue waits for the locks of `holders`.
    pub(super) fn tell_wait(&self, level: Level, holders: &[NodeId], ctx: &mut Ctx<'_, TxnStore>) {
        let Some((client, request)) = self.waiting.last() else { return };
        let Some(open) = self.open.get(client) else { return };
        ctx.headline(Rank::Turn, ("wait", client, open.txn, open.done), || {
            let lock = level.needs(request).map_or_else(String::new, |need| {
                let mode = if need.mode == Mode::Read { "read" } else { "write" };
                format!("it needs a {mode} lock on {}", need.items)
            });
            format!("{client} waits for {}: {lock}", holders.iter().join(", "))
        });
    }
}

fn lock_text(need: &LockRequest) -> &'static str {
    match (need.duration, need.mode) {
        (Duration::None, _) => "without a lock",
        (Duration::Short, _) if matches!(need.items, Items::All(_)) => "and keeps no predicate lock",
        (Duration::Short, _) => "and keeps no lock",
        (Duration::Cursor, _) => "and keeps a cursor lock",
        (Duration::Long, Mode::Read) => "and keeps a read lock",
        (Duration::Long, Mode::Write) => "and keeps a write lock",
        (Duration::Validated, _) => "in private, until it commits",
    }
}

/// `x=1`, or `[t1=4 t2=3]` for a predicate.
fn seen_text(items: &Items, seen: &Seen) -> String {
    match items {
        Items::One(key) => format!("{key}={}", shown(seen.get(key))),
        Items::All(_) => listed(seen),
    }
}

/// The first wanted key that another transaction has committed since `open` began, with its latest version.
fn committed_since<'a>(
    open: &OpenTxn,
    disk: &'a Disk,
    is_wanted: impl Fn(&Key) -> bool,
) -> Option<(&'a Key, &'a Version)> {
    let mut latest = disk.items.iter().filter_map(|(key, versions)| Some((key, versions.last()?)));
    latest.find(|(key, version)| version.commit > open.snapshot && is_wanted(key))
}

/// `x=1, y=2`, or `no writes`, and any concurrent write that they replace. Empty unless the step is inspected.
pub(super) fn writes_text(open: &OpenTxn, writes: &[(Key, Value)], ctx: &Ctx<'_, TxnStore>) -> String {
    if !ctx.is_inspected() {
        return String::new();
    }

    let text = match writes.len() {
        0 => "no writes".to_owned(),
        1..=3 => writes.iter().map(|(key, value)| format!("{key}={value}")).join(", "),
        count => format!("{count} writes"),
    };
    match committed_since(open, ctx.stable(), |key| writes.iter().any(|(written, _)| written == key)) {
        Some((key, Version { by, value, .. })) => format!("{text}, over {by}'s {key}={value}"),
        None => text,
    }
}

pub(super) fn tell_commit(client: NodeId, txn: u32, writes: &str, ctx: &mut Ctx<'_, TxnStore>) {
    ctx.note(|| {
        format!("{STORE} commits {client}'s transaction with {writes}, and releases any locks that it held.")
    });
    ctx.headline(Rank::Step, ("end", client, txn), || format!("{client} commits: with {writes}"));
}

pub(super) fn tell_abort(client: NodeId, txn: u32, why: &AbortReason, ctx: &mut Ctx<'_, TxnStore>) {
    ctx.note(|| format!("{STORE} discards {client}'s writes, and releases any locks that it held."));
    ctx.headline(Rank::Turn, ("end", client, txn), || match why {
        AbortReason::Wanted => format!("{client} aborts: {STORE} discards any writes"),
        AbortReason::FirstCommitterWins(key) => {
            format!("{STORE} aborts {client}: first committer of {key} wins")
        }
        AbortReason::Deadlock(other) => format!("a deadlock aborts {client}: it would wait for {other}"),
        AbortReason::Forgotten => format!("{STORE} aborts {client}: a crash lost the transaction"),
        AbortReason::Silence => format!("{STORE} aborts {client}: the transaction went silent"),
        _ => format!("{STORE} aborts {client}: {why}"),
    });
}
