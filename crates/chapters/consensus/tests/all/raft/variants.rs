//! Checks that random runs catch each broken variant violating the property that its missing rule protects.

use std::collections::BTreeSet;

use lightcone_consensus::raft::{Raft, Variant};
use lightcone_sim::protocol::promise::Guarantee::{self, Invariant, Model};
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_story::Dice;
use lightcone_story::hunted::{breaking, hunt_of};
use serde_json::{Value, json};

use super::stage::*;

/// Returns the first scenario of a hunt in which `variant` breaks `guarantee`. `params` are fixed, and the other
/// parameters are random.
fn hunt(variant: Variant, guarantee: Guarantee, params: &[(&str, Value)]) -> Scenario {
    let mut scenario = lightcone_story::with(usual(5), "variant", json!(variant));
    scenario.params.extend(params.iter().map(|(name, value)| ((*name).to_owned(), value.clone())));
    let names: Vec<&str> = params.iter().map(|&(name, _)| name).chain(["variant"]).collect();
    breaking(hunt_of(&ProtocolEntry::of::<Raft>(), scenario, &names), guarantee)
        .unwrap_or_else(|| panic!("{variant:?} keeps “{guarantee}”"))
}

fn breaks(variant: Variant, property: &'static str) {
    breaks_with(variant, property, &[]);
}

fn breaks_with(variant: Variant, property: &'static str, params: &[(&str, Value)]) {
    let found = hunt(variant, Invariant(property), params);
    breaks_in(variant, property, 1, |_| found.clone());
}

/// Asserts that some seed violates `property`, and that each violation is reported once, with evidence that precedes
/// it.
fn breaks_in(variant: Variant, property: &str, seeds: u64, scenario: impl Fn(u64) -> Scenario) {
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
            return;
        }
    }
    panic!("{seeds} runs of {variant:?} never broke {property}");
}

#[test]
#[ignore = "slow"]
fn slow_without_votes_on_disk_two_lead_in_one_term() {
    breaks(Variant::VoteNotPersisted, "election safety");
}

#[test]
fn a_leader_that_truncates_is_seen_at_it_and_loses_what_is_committed() {
    breaks(Variant::LeaderTruncates, "leader append-only");
    breaks(Variant::LeaderTruncates, "leader completeness");
}

#[test]
fn without_the_consistency_check_logs_do_not_match() {
    breaks(Variant::NoConsistencyCheck, "log matching");
}

#[test]
fn without_comparing_logs_before_voting_leaders_lack_what_is_committed() {
    breaks(Variant::VoteWithoutLogCheck, "leader completeness");
}

#[test]
#[ignore = "heavy"]
fn heavy_counting_entries_of_older_terms_as_committed_makes_leaders_incomplete() {
    breaks_with(Variant::CommitOlderTerm, "leader completeness", &[("noop", json!(false))]);
}

#[test]
fn executing_what_is_not_committed_makes_state_machines_part_ways() {
    breaks(Variant::ApplyUncommitted, "state machine safety");
}

#[test]
fn entering_the_term_of_a_pre_vote_deposes_leaders_for_a_question() {
    breaks(Variant::PreVoteBeginsTerm, "no needless term");
}

/// §8: "The state machine tracks the latest serial number processed for each client." Without that, duplicates and
/// retries are executed again.
#[test]
fn without_sessions_a_request_that_is_sent_again_is_executed_again() {
    breaks(Variant::NoSessions, "executed once");
    hunt(Variant::NoSessions, Model("linearizable"), &[]);
}

/// Dissertation, §6.4, steps 3 and 1.
#[test]
#[ignore = "slow"]
fn slow_a_leader_that_reads_without_asking_or_before_it_knows_answers_from_the_past() {
    breaks(Variant::ReadUnconfirmed, "no stale read");
    breaks(Variant::ReadTooEarly, "no stale read");
}

/// Dissertation, §6.4.1: "A leader would need to expire its lease before transferring leadership."
#[test]
#[ignore = "slow"]
fn slow_a_leader_that_serves_while_it_hands_over_answers_from_the_past() {
    let params = [("lease", json!(Ns::ms(140).0)), ("transfer_after", json!(Ns::ms(200).0))];
    breaks_with(Variant::ServeWhileTransferring, "no stale read", &params);
}

/// Dissertation, §5.1: "State machines must also serialize the information they keep for providing linearizability to clients."
#[test]
#[ignore = "slow"]
fn slow_a_snapshot_without_sessions_lets_some_servers_execute_a_request_again() {
    breaks_with(Variant::SnapshotWithoutSessions, "same state", &[("snapshot_after", json!(2))]);
}

/// Dissertation, §4.1 and §4.2.2, and Ongaro's message of 2015.
#[test]
#[ignore = "heavy"]
fn heavy_without_one_of_their_rules_changes_of_members_lose_what_is_committed() {
    breaks_with(Variant::SeveralChangesAtOnce, "quorums meet", &[("members", json!(3))]);
    // A general hunt needs thousands of runs for this variant, so use a targeted scenario.
    let variant = Variant::RemovedLeaderCounts;
    breaks_in(variant, "leader completeness", 3_000, |seed| cut_apart(seed, variant));
}

/// Four servers with repeated partitions, and only membership changes as requests. New leaders thus get a change before
/// they have committed any entry.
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

/// The membership bug that Ongaro reported on raft-dev in 2015.
#[test]
fn a_leader_that_changes_members_before_it_has_committed_anything_loses_what_is_committed() {
    let variant = Variant::ChangeBeforeCommit;
    breaks_in(variant, "leader completeness", 3_000, |seed| cut_apart(seed, variant));
    for seed in 1..=100 {
        play(cut_apart(seed, Variant::Correct)).assert_safe();
    }
}
