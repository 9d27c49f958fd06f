//! Warns of lines, clauses and variants that have no effect, or another effect than they seem to have.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::rules::{self, VARIANT};
use lightcone_sim::scenario::How;
use lightcone_sim::trace::CutSpan;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use crate::model::{Deed, Fate, Move, Treatment, receiver};
use crate::play::{Made, Player};
use crate::text::{exact, is_open_ended, quoted};

/// Each warning with the number of its move, or 0 for the first line.
pub(super) fn of(player: &Player<'_>) -> Vec<(usize, String)> {
    let of_head = idle_variant(player).into_iter().chain(counted_master(player));
    let mut all: Vec<(usize, String)> = of_head.map(|why| (0, why)).collect();
    for made in &player.made {
        let own = of_deed(player, made)
            .into_iter()
            .chain(of_reach(player, made))
            .chain(of_exceptions(player, made))
            .chain(of_delays(player, made));
        all.extend(own.map(|why| (made.own.number, why)));
    }
    all.extend(
        player.expected.iter().map(|line| (line.number, "no later move sends such a message".to_owned())),
    );
    all.sort_by_key(|(number, _)| *number);
    all
}

/// Warns if the first line gives a number of servers, of which one only watches the others, as in chain replication.
fn counted_master(player: &Player<'_>) -> Option<String> {
    let language = player.language();
    let count = Some(language.scenario.nodes).filter(|&it| it != (language.entry.scenario)(None).nodes)?;
    let with_role = |node| Some((node, player.session().trace().status(node, Key::end_of(Ns::ZERO))?.role));
    let mut servers = language.servers().filter_map(with_role);
    let (node, role) = servers.find(|(_, role)| ["master", "controller"].contains(role))?;
    Some(format!("{} is the {role}, and counts as one of the {count} servers", language.name(node)))
}

/// Warns if the same script gives the same run with all rules.
fn idle_variant(player: &Player<'_>) -> Option<String> {
    let session = player.session();
    rules::sign(session).filter(|_| player.made.len() > 1)?;
    let mut sound = Scenario { until: player.now.at, ..session.scenario().clone() };
    sound.params.remove(VARIANT);
    let mut other = (player.language().entry.start)(sound).ok()?;
    other.run_until(player.now.at, u64::MAX);

    let summary = |run: &dyn Session| {
        let trace = run.trace();
        let states: Vec<_> = trace
            .nodes()
            .iter()
            .map(|node| (run.simulation().pictures(node, player.now), run.log(node, player.now, 0, 512)))
            .collect();
        (run.hash(player.now), trace.violations().len(), states)
    };
    (summary(session) == summary(&*other)).then(|| {
        format!("the variant {} changes nothing in these moves", quoted(rules::variant(session.scenario())))
    })
}

fn of_deed(player: &Player<'_>, made: &Made) -> Option<String> {
    let session = player.session();
    let trace = session.trace();
    let language = player.language();
    let start = made.record.start();
    if let Some(links) = &made.still_cut {
        return Some(format!("{links}: partitions add up until the line `the partition heals`"));
    }
    if let Some(time) = made.own.lasts.filter(|&time| made.record.at + time > player.now.at) {
        return Some(format!(
            "the run ends before {} have passed. The lines below happen within that time",
            exact(time)
        ));
    }

    match made.own.deed {
        Deed::Call { ref op, .. } if !language.takes_any_text() && is_open_ended(language, op) => {
            let (verb, value) = op.split_once(' ').filter(|(_, value)| value.contains(' '))?;
            let info = &language.entry.info;
            let patterns = info.spoken.iter().map(|(written, _)| written);
            let of_verb = patterns.filter(|it| it.split(' ').next() == Some(verb));
            let has_longer_example = info.ops.iter().chain(of_verb).any(|it| it.matches(' ').count() > 1);
            (!has_longer_example).then(|| format!("the call's value is all of {}", quoted(value)))
        }
        Deed::Fault(Action::Partition { .. } | Action::Cut { .. }) => {
            let (own, others): (Vec<&CutSpan>, Vec<&CutSpan>) =
                trace.cuts().iter().partition(|cut| made.record.entries.contains(&cut.entry));
            let is_old = |cut: &&CutSpan| {
                others.iter().any(|it| {
                    (it.sender, it.receiver) == (cut.sender, cut.receiver)
                        && it.from < cut.from
                        && cut.from < it.to
                })
            };
            let why =
                if own.is_empty() { "no node is on the other side" } else { "these links are cut already" };
            own.iter().all(is_old).then(|| format!("this cuts nothing: {why}"))
        }
        Deed::Fault(Action::Clock {
            node,
            offset,
            drift_ppm,
            over: None,
            rate_ppm: None,
            uncertainty: None,
            ..
        }) => {
            let clock = &trace.lane(node)?.clock;
            let before = made.record.at.since(Ns(1));
            let is_same = offset.is_none_or(|it| it == clock.segment(before, 0).offset_at(before))
                && drift_ppm.is_none_or(|it| it == clock.drift_ppm(before, 0));
            let name = language.name(node);
            if is_same {
                return Some(format!("this changes nothing: {name}'s clock is so already"));
            }
            let steps = steps_since(session, node, start);
            (drift_ppm.is_none()
                && !steps.is_empty()
                && steps.iter().all(|&id| !session.simulation().reads_clock(id)))
            .then(|| format!("this changes nothing: {name} does not read its wall clock in the moves below"))
        }
        Deed::Fault(Action::Byzantine { node, how: How::Equivocate | How::Lie, .. }) => {
            let sent = || trace.messages().filter(|(id, it)| id.node == node && it.sent >= start.instant());
            (sent().next().is_some() && sent().all(|(id, _)| !session.simulation().is_forged(id))).then(
                || {
                    format!(
                        "this changes nothing: no message of {} has such a number to lie about",
                        language.name(node)
                    )
                },
            )
        }
        Deed::Fault(_) => {
            let entry = made.record.entries.first()?;
            (!trace.has_acted(*entry)).then(|| "this changes nothing".to_owned())
        }
        _ => None,
    }
}

fn steps_since(session: &dyn Session, node: NodeId, since: Key) -> Vec<EventId> {
    let trace = session.trace();
    let later = trace.order()[trace.count_until(since)..].iter().copied().filter(|id| id.node == node);
    later.filter(|&id| trace.event(id).is_some_and(|it| it.kind.is_activation())).take(200).collect()
}

/// Whether the last move has a reach that does not do what it says.
pub(super) fn has_idle_reach(player: &Player<'_>) -> bool {
    player.made.last().and_then(|made| of_reach(player, made)).is_some()
}

fn of_reach(player: &Player<'_>, made: &Made) -> Option<String> {
    let session = player.session();
    let language = player.language();
    made.own.reach.as_ref()?;
    let actor = language.name(made.actor?);
    let left_out: Vec<MsgId> =
        made.messages.iter().copied().filter(|&id| made.own.leaves_out(session, id, made.actor)).collect();
    if left_out.is_empty() {
        return Some(format!(
            "the reach leaves nobody out: it limits only {actor}'s messages, and {actor} sends none to other servers"
        ));
    }

    // An exception that names its receivers says what it means.
    let mut named = made.own.clone();
    named.exceptions.retain(|(which, _)| !which.to.is_empty());
    let is_lost = |one: &Move, id| made.treatment(one, session, id, false) == Treatment::Fate(Fate::Lost);
    let passed = left_out.into_iter().find(|&id| !is_lost(&made.own, id) && is_lost(&named, id))?;
    let to = language.name(receiver(session, passed)?);
    Some(format!("an exception overrides the reach, so {actor}'s message to {to} is not lost"))
}

/// Warns of each exception without which all messages would fare the same.
fn of_exceptions(player: &Player<'_>, made: &Made) -> Vec<String> {
    let session = player.session();
    let is_idle = |&index: &usize| {
        let mut without = made.own.clone();
        let (which, _) = without.exceptions.remove(index);
        let treatment = |one, id| made.treatment(one, session, id, which.is_meanwhile);
        made.selected(session, &which).all(|id| treatment(&made.own, id) == treatment(&without, id))
    };
    let words = |index: usize| {
        let (which, treatment) = &made.own.exceptions[index];
        format!(
            "{} changes nothing",
            quoted(&player.language().treated(which, treatment, made.own.deed.node()))
        )
    };
    (0..made.own.exceptions.len()).filter(is_idle).map(words).collect()
}

/// Warns if the run ends before a delayed message arrives.
fn of_delays(player: &Player<'_>, made: &Made) -> Option<String> {
    let session = player.session();
    let mut delayed = made.own.exceptions.iter().filter(|(_, it)| matches!(it, Treatment::Delayed(_)));
    let is_under_way =
        |id| session.trace().message(id).is_some_and(|it| it.is_under_way(player.now.instant()));
    let (which, _) = delayed.find(|(which, _)| made.selected(session, which).any(is_under_way))?;
    let messages = player.language().messages(which, made.own.deed.node());
    Some(format!("the run ends before {} can arrive. Add `time passes`", quoted(&messages)))
}
