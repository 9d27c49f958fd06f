use itertools::Itertools;
use lightcone_patterns::recovery::Recovery;
use lightcone_sim::{NodeId, Ns};
use lightcone_story::{A, B, play};
use serde_json::json;

use crate::common::{calling, last, outcomes, repeating, restarting, told};

/// Tries a crash at every 10 ms of one order. Returns the journal at each crash, with the final effects.
fn after_each_crash(variant: &str) -> Vec<(String, String)> {
    let outcome = |ms| {
        let scenario = calling::<Recovery>(json!({ "variant": variant }), &[(100, 1, "order")]);
        let story = play::<Recovery>(restarting(scenario, A, ms));
        (story.field(A, Ns::ms(ms - 1), "journal").concat(), last(&story, B, "in effect"))
    };
    (115..280).step_by(10).map(outcome).dedup().collect()
}

/// A job with k durable steps has k + 1 states to recover from.
#[test]
fn the_one_path_completes_the_order_from_each_of_four_states() {
    let (journals, effects): (Vec<_>, Vec<_>) = after_each_crash("correct").into_iter().unzip();
    assert_eq!(journals, ["open", "reserve open", "reserve charge open", "complete"]);
    assert_eq!(effects, ["reserve charge ship"; 4]);
}

#[test]
fn the_separate_path_works_between_steps_and_fails_within_each() {
    let effects = after_each_crash("separate-recovery").into_iter().map(|(_, effects)| effects).collect_vec();
    assert_eq!(
        effects,
        ["nothing", "reserve", "nothing", "charge", "nothing", "ship", "reserve charge ship"]
    );
}

#[test]
fn resuming_needs_idempotent_steps() {
    assert!(
        after_each_crash("not-idempotent").iter().any(|(_, effects)| effects == "reserve charge charge ship")
    );
}

/// The invariant says that a complete order has each step once. This test checks that no order stays open.
#[test]
fn after_any_one_fault_two_orders_end() {
    let calm = calling::<Recovery>(json!({}), &[(100, 1, "order"), (200, 2, "order")]);
    let found = outcomes::<Recovery>(&calm, |story| {
        format!("{} open: {}", last(story, A, "open orders"), last(story, B, "in effect"))
    });
    assert_eq!(found, ["0 open: reserve charge ship"]);
}

#[test]
fn a_crash_during_each_recovery_only_delays_the_order() {
    let calm = calling::<Recovery>(json!({}), &[(100, 1, "order")]);
    // Three times in a row, A requests the `charge` step and crashes before the answer arrives.
    let story = play::<Recovery>([205, 320, 435].into_iter().fold(calm, |run, ms| restarting(run, A, ms)));
    assert_eq!(story.labels_of("Step").iter().filter(|(_, step)| step == "charge").count(), 4);
    assert_eq!([&told(&story)[0], &last(&story, B, "in effect")], ["ok", "reserve charge ship"]);
}

#[test]
fn the_duplicate_of_a_refused_order_is_not_carried_out() {
    let mut calls = vec![(100, 1, "order"); 64];
    calls.push((105, 2, "order"));
    let scenario = repeating(calling::<Recovery>(json!({}), &calls), NodeId::client(1), 105, 300);
    let story = play::<Recovery>(scenario);
    assert_eq!(told(&story)[64], "refused");
    assert_eq!(story.field(A, Ns::ms(305), "open orders"), ["63"]);
}

#[test]
fn the_story_tells_of_a_repeated_step() {
    let scenario = calling::<Recovery>(json!({}), &[(100, 1, "order")]);
    let story = play::<Recovery>(restarting(scenario, A, 205));
    assert_eq!(
        story.headings(),
        [
            "B does “reserve”: step 1 of 3",
            "B does “charge”: step 2 of 3",
            "A resumes the order: “charge” is not recorded",
            "B skips “charge”: it is done already",
            "B does “ship”: step 3 of 3",
            "A completes the order: all 3 steps are answered"
        ]
    );
}
