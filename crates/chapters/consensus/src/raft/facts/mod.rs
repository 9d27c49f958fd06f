//! What the handlers report, and for each fact its lines of `rules.txt`, its sentence and its heading.
//!
//! A count is the server's own: it leaves out the votes and copies of which no reply has told it.

mod election;
mod extensions;
mod follower;
mod leader;
mod server;

use itertools::Itertools;
use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::{Command, Config, Entry, Index, Log};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{self, Count, Phrase};

pub(super) use self::election::{ElectionFact, Objection};
pub(super) use self::extensions::{Delay, ExtensionFact};
pub(super) use self::follower::FollowerFact;
pub(super) use self::leader::LeaderFact;
pub(super) use self::server::ServerFact;
use super::Raft;
use crate::named;

type Teller<'a> = fact::Teller<'a, Raft>;

/// The voters of both halves of a joint configuration.
fn voters(config: &Config) -> impl Iterator<Item = NodeId> {
    config.members().into_iter().filter(|&server| config.is_voter(server))
}

fn count(config: &Config, is_counted: impl Fn(&NodeId) -> bool + Copy) -> Count {
    let counted = || voters(config).filter(is_counted);
    if !config.is_joint() {
        return Count::new(voters(config), counted(), majority(config.voters.len()));
    }

    // A server of both halves counts in both.
    let [old, new] = halves(config, is_counted).map(|(have, all)| majority(all).saturating_sub(have));
    let shared = config.voters.iter().filter(|it| config.outgoing.contains(it) && !is_counted(it)).count();
    let missing = old + new - shared.min(old).min(new);
    Count::new(voters(config), counted(), counted().count() + missing).with_shape(true)
}

/// The counted voters and all voters, of the old and of the new half.
fn halves(config: &Config, is_counted: impl Fn(&NodeId) -> bool) -> [(usize, usize); 2] {
    [&config.outgoing, &config.voters]
        .map(|half| (half.iter().filter(|it| is_counted(it)).count(), half.len()))
}

/// `2 of 5`, or `1 of 3 old and 0 of 3 new` in a joint configuration.
fn share(config: &Config, is_counted: impl Fn(&NodeId) -> bool) -> String {
    let [old, new] = halves(config, is_counted).map(|(have, all)| format!("{have} of {all}"));
    if config.is_joint() { format!("{old} old and {new} new") } else { new }
}

/// `x=1`, `x=1 and y=2` or `x=1 and 2 more commands`. `None` if there are only no-ops.
fn commands<'a>(entries: impl IntoIterator<Item = &'a Entry>) -> Option<String> {
    let all = entries.into_iter().map(|entry| &entry.command).filter(|&command| *command != Command::NoOp);
    match &all.map(named::command).collect_vec()[..] {
        [] => None,
        few @ ([_] | [_, _]) => Some(few.join(" and ")),
        [first, others @ ..] => Some(format!("{first} and {} more commands", others.len())),
    }
}

/// The [`commands`] of the server's log after index `before`, up to `last`.
fn commands_between(log: &Log, before: Index, last: Index) -> Option<String> {
    commands((before.0 + 1..=last.0).filter_map(|index| log.get(Index(index))))
}

fn steps_down(to: &mut Teller<'_>, why: impl FnOnce() -> String) {
    let me = to.me();
    let topic = ("step down", to.disk().current_term);
    to.outcome(Rank::Turn, topic, || Phrase::new(me, "steps", "down").because(why()).singular());
}

/// Tells of the entries from index `first` on, which the server's next write deletes.
fn deletes(to: &mut Teller<'_>, first: Index, why: impl FnOnce() -> String) {
    let me = to.me();
    let deleted = to.disk().log.entries_from(first, u32::MAX);
    let Some(oldest) = deleted.first() else { return };
    let commands = deleted.iter().map(|entry| &entry.command).filter(|&command| *command != Command::NoOp);
    let rank = if commands.clone().next().is_some() { Rank::Turn } else { Rank::Step };

    to.after_effects(1).outcome(rank, ("deletion", oldest.term, first), || {
        let what = match &commands.map(named::command).dedup().collect_vec()[..] {
            [] if deleted.len() == 1 => "a no-op".to_owned(),
            few @ ([_] | [_, _]) => few.join(" and "),
            _ => format!("{} entries", deleted.len()),
        };
        Phrase::new(me, "deletes", what).because(why())
    });
    for (index, entry) in (first.0..).map(Index).zip(&deleted).filter(|(_, it)| it.command != Command::NoOp) {
        to.abandons(("entry", entry.term, index), || {
            Phrase::new(me, "has", format!("deleted {}", named::command(&entry.command)))
        });
    }
}
