//! Every property can break, and random runs find it out: for each there is a rule without which it does.

use std::collections::BTreeSet;

use lightcone_consensus::raft::{Params, Variant};
use lightcone_sim::ids::NodeId;
use lightcone_sim::monitor::Violation;
use lightcone_sim::scenario::{Action, Latency, Scenario};
use lightcone_sim::time::Ns;

use super::extensions::{is_linearizable, troubled, with_changes};
use super::random::trouble;
use super::stage::*;
use crate::story::Dice;

/// The first of many random runs of a variant that breaks this property.
fn breaks(variant: Variant, noop: bool, property: &str, seeds: u64) -> Violation {
    breaks_with(variant, property, seeds, move |params| params.noop = noop)
}

/// The same with other parameters.
fn breaks_with(variant: Variant, property: &str, seeds: u64, change: impl Fn(&mut Params)) -> Violation {
    breaks_in(variant, property, seeds, |seed| {
        trouble(seed, |params| {
            params.variant = variant;
            change(params);
        })
    })
}

/// The first of these runs that breaks this property.
fn breaks_in(variant: Variant, property: &str, seeds: u64, scenario: impl Fn(u64) -> Scenario) -> Violation {
    for seed in 1..=seeds {
        let stage = play(scenario(seed));
        let violations = stage.run.trace().violations();
        let told: BTreeSet<_> =
            violations.iter().map(|violation| (violation.monitor, &violation.text)).collect();
        assert_eq!(told.len(), violations.len(), "told once each: {violations:?}");
        for violation in violations {
            let event = stage.run.trace().event(violation.event).expect("it happened");
            let earlier = |&id| stage.run.trace().event(id).is_some_and(|evidence| evidence.key < event.key);
            assert!(violation.evidence.iter().all(earlier), "{violation:?}");
        }
        if let Some(violation) = violations.iter().find(|violation| violation.monitor == property) {
            println!("{variant:?}, seed {seed}: {}", violation.text);
            return violation.clone();
        }
    }
    panic!("{seeds} runs of {variant:?} never broke {property}");
}

#[test]
fn without_votes_on_disk_two_lead_in_one_term() {
    breaks(Variant::VoteNotPersisted, true, "election safety", 10_000);
}

#[test]
fn a_leader_that_truncates_is_seen_at_it_and_loses_what_is_committed() {
    breaks(Variant::LeaderTruncates, true, "leader append-only", 100);
    breaks(Variant::LeaderTruncates, true, "leader completeness", 100);
}

#[test]
fn without_the_consistency_check_logs_do_not_match() {
    breaks(Variant::NoConsistencyCheck, true, "log matching", 100);
}

#[test]
fn without_comparing_logs_before_voting_leaders_lack_what_is_committed() {
    breaks(Variant::VoteWithoutLogCheck, true, "leader completeness", 100);
}

#[test]
fn counting_entries_of_older_terms_as_committed_makes_leaders_incomplete() {
    breaks(Variant::CommitOlderTerm, false, "leader completeness", 10_000);
}

#[test]
fn executing_what_is_not_committed_makes_state_machines_part_ways() {
    breaks(Variant::ApplyUncommitted, true, "state machine safety", 100);
}

#[test]
fn entering_the_term_of_a_pre_vote_deposes_leaders_for_a_question() {
    breaks_with(Variant::PreVoteBeginsTerm, "no needless term", 100, |params| params.pre_vote = true);
}

/// §8: "The state machine tracks the latest serial number processed for each client." Without that, copies and repetitions count.
#[test]
fn without_sessions_a_request_that_is_sent_again_is_executed_again() {
    breaks(Variant::NoSessions, true, "executed once", 100);
    let is_seen_by_clients = |seed| {
        let stage = play(troubled(seed, |params| params.variant = Variant::NoSessions));
        is_linearizable(&stage) == Some(false)
    };
    assert!(
        (0..100).any(is_seen_by_clients),
        "an order of their calls always explains what clients were told"
    );
}

/// Dissertation, §6.4, steps 3 and 1. Impatient clients soon find the next leader, while others still ask the one before.
#[test]
fn a_leader_that_reads_without_asking_or_before_it_knows_answers_from_the_past() {
    for variant in [Variant::ReadUnconfirmed, Variant::ReadTooEarly] {
        let impatient =
            |params: &mut Params| (params.read_index, params.client_timeout) = (true, Ns::ms(100));
        breaks_with(variant, "no stale read", 10_000, impatient);
    }
}

/// Dissertation, §6.4.1: "A leader would need to expire its lease before transferring leadership." With good clocks, or any
/// lease would break; and with a quick network, so that a successor is elected before a lease ends.
#[test]
fn a_leader_that_serves_while_it_hands_over_answers_from_the_past() {
    let variant = Variant::ServeWhileTransferring;
    breaks_in(variant, "no stale read", 10_000, |seed| {
        let mut scenario = crate::story::with_good_clocks(trouble(seed, |params| {
            params.variant = variant;
            (params.lease, params.client_timeout) = (Ns::ms(140), Ns::ms(20));
            params.transfer_after = Ns::ms(200);
        }));
        scenario.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(4) };
        scenario.workload.every = Ns::ms(10);
        scenario
    });
}

/// Dissertation, §5.1: "State machines must also serialize the information they keep for providing linearizability to clients."
#[test]
fn a_snapshot_without_sessions_lets_some_servers_execute_a_request_again() {
    let often = |params: &mut Params| params.snapshot_after = 2;
    breaks_with(Variant::SnapshotWithoutSessions, "same state", 1_000, often);
}

/// Dissertation, §4.1 and §4.2.2, and Ongaro's message of 2015.
#[test]
fn without_one_of_their_rules_changes_of_members_lose_what_is_committed() {
    for (variant, property) in [
        (Variant::SeveralChangesAtOnce, "quorums meet"),
        (Variant::RemovedLeaderCounts, "leader completeness"),
    ] {
        let changed = |seed| with_changes(trouble(seed, |params| params.variant = variant));
        breaks_in(variant, property, 3_000, changed);
    }
}

/// Four servers that are cut apart again and again, and nothing to do but changes: so new leaders have committed nothing when they
/// are asked for one.
fn cut_apart(seed: u64, variant: Variant) -> Scenario {
    let mut scenario = with(quiet(4), |params| {
        (params.variant, params.noop) = (variant, variant != Variant::ChangeBeforeCommit);
        params.client_timeout = Ns::s(9);
    });
    (scenario.seed, scenario.workload.clients) = (seed, 8);
    let (mut dice, mut now) = (Dice::new(seed), Ns::ms(250));
    for client in (0..8).map(NodeId::client) {
        let mut server = || NodeId::server(dice.roll(4) as u16);
        let (one, other, removed, asked) = (server(), server(), server(), server());
        let (some, rest) = (0..4).map(NodeId::server).partition(|&server| server == one || server == other);
        let until = now + Ns::ms(100 + dice.roll(400));
        scenario
            .push(now, Action::Partition { groups: vec![some, rest], until: Some(until), one_way: false });
        let op = format!("remove-server {removed}");
        scenario.push(now + Ns::ms(dice.roll(100)), Action::Op { client, op, node: Some(asked) });
        now = until;
    }
    scenario
}

/// Ongaro's message of 2015.
#[test]
fn a_leader_that_changes_members_before_it_has_committed_anything_loses_what_is_committed() {
    let variant = Variant::ChangeBeforeCommit;
    breaks_in(variant, "leader completeness", 3_000, |seed| cut_apart(seed, variant));
    for seed in 1..=100 {
        play(cut_apart(seed, Variant::Correct)).assert_safe();
    }
}
