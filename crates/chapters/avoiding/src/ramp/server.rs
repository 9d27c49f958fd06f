//! The server stores all versions and tracks each item's latest commit (Algorithm 1, lines 1 to 13).

use std::cmp::Ordering;

use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::Key;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{Rank, View};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::{Answer, ItemRequest, Msg, Params, Ramp, Stamp, Variant, Version, VersionQuery};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// All prepared and committed versions. They are never removed.
    versions: TreeMap<(Key, Stamp), Version>,
    /// The paper's `latestCommit`: each item's highest committed timestamp.
    latest: Map<Key, Stamp>,
}

impl Disk {
    /// The paper's `GET`.
    fn get(&self, key: &Key, wanted: &VersionQuery) -> Option<&Version> {
        let version = |stamp: &Stamp| self.versions.get(&(key.clone(), *stamp));
        match wanted {
            VersionQuery::Latest | VersionQuery::Stamp => self.latest.get(key).and_then(version),
            VersionQuery::Exactly(stamp) => version(stamp),
            VersionQuery::OneOf(stamps) => {
                stamps.iter().filter_map(version).max_by_key(|version| version.stamp)
            }
        }
    }

    fn commit(&mut self, key: &Key, stamp: Stamp) {
        if self.latest.get(key).is_none_or(|latest| *latest < stamp) {
            self.latest.insert(key.clone(), stamp);
        }
    }

    /// Returns each item's latest committed version and any newer prepared ones, as `("x=1", is_committed)`.
    fn current(&self) -> impl Iterator<Item = (String, bool)> {
        self.versions.iter().filter_map(|((key, stamp), version)| {
            let latest = self.latest.get(key);
            (latest <= Some(stamp)).then(|| (format!("{key}={}", version.value), latest == Some(stamp)))
        })
    }

    pub(super) fn view(&self) -> View {
        self.current().fold(View::default(), |view, (text, is_committed)| {
            view.durable(if is_committed { "committed" } else { "prepared" }, text)
        })
    }

    pub(super) fn picture(&self) -> Picture {
        let item = |(text, is_committed)| {
            Item::new(text).standing(if is_committed { Standing::Firm } else { Standing::Tentative })
        };
        Picture::set("items", self.current().map(item))
    }
}

pub(super) fn on(params: &Params, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Ramp>) {
    let Msg::Ask(request, key, ask) = msg else { return };
    let me = ctx.me();

    let answer = match ask {
        ItemRequest::Prepare(version) => {
            ctx.persist(|disk| {
                disk.versions.insert((key.clone(), version.stamp), version.clone());
                if params.variant == Variant::CommitAtOnce {
                    disk.commit(key, version.stamp);
                }
            });
            report_write(from, key, version.stamp, false, ctx);
            Answer::Done
        }
        ItemRequest::Commit(stamp) => {
            ctx.persist(|disk| disk.commit(key, *stamp));
            report_write(from, key, *stamp, true, ctx);
            Answer::Done
        }
        ItemRequest::Get(wanted @ VersionQuery::Stamp) => {
            ctx.note(|| {
                format!("{me} answers with the timestamp of its latest committed {key}, if it has one.")
            });
            Answer::Stamped(ctx.stable().get(key, wanted).map(|version| version.stamp))
        }
        ItemRequest::Get(wanted) => {
            let found = ctx.stable().get(key, wanted).cloned();
            let latest = ctx.stable().latest.get(key).copied();
            match &found {
                None => ctx.note(|| format!("{me} has no such version of {key}, and says so at once.")),
                Some(Version { stamp, value, .. }) if latest < Some(*stamp) => {
                    ctx.note(|| format!("{me} returns {key}={value}. It is only prepared here, but {from} asks for it by its timestamp."));
                    ctx.headline(Rank::Step, request, || {
                        format!("{me} returns {key}={value}: prepared, not yet committed")
                    });
                }
                Some(Version { value, .. }) => {
                    ctx.note(|| format!("{me} returns {key}={value} at once, and takes no lock."))
                }
            }
            Answer::Found(found)
        }
    };

    ctx.send(from, Msg::Answer(*request, answer));
}

/// Explains a prepare or a commit that is on disk. A transaction's round is one topic at all its servers.
fn report_write(client: NodeId, key: &Key, stamp: Stamp, is_commit: bool, ctx: &mut Ctx<'_, Ramp>) {
    let me = ctx.me();
    let mut text = String::new();
    if ctx.is_inspected() {
        let disk = ctx.stable();
        let value = disk.get(key, &VersionQuery::Exactly(stamp)).map(|version| &version.value).text_or("?");
        let visibility = match disk.latest.get(key).copied().cmp(&Some(stamp)) {
            Ordering::Less => format!("{key}={value} is not visible yet"),
            Ordering::Equal => format!("{key}={value} is visible"),
            Ordering::Greater => format!("a later {key} stays visible"),
        };
        text =
            format!("{me} {} {client}'s write: {visibility}", if is_commit { "commits" } else { "prepares" });
    }

    ctx.note(|| format!("{text}."));
    ctx.headline(Rank::Step, (stamp, is_commit), || text);
}
