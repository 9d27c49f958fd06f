use lightcone_avoiding::push_sum::PushSum;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, Cursor, NodeId, Ns, Run, Scenario};
use lightcone_story::*;

fn estimates(run: &Run<PushSum>, at: Ns) -> Vec<f64> {
    let mut cursor = Cursor::new(run);
    cursor.seek(run, Key::end_of(at));
    let nodes = (0..run.scenario().nodes).map(NodeId::server);
    nodes.filter_map(|node| cursor.state(run, node)?.1.mass.estimate()).collect()
}

fn started(scenario: Scenario) -> Run<PushSum> {
    let until = scenario.until;
    let mut run = Run::start(scenario).unwrap();
    run.run_until(until, 1_000_000);
    run
}

fn all_near(estimates: &[f64], answer: f64, within: f64) -> bool {
    estimates.iter().all(|one| (one / answer - 1.0).abs() < within)
}

#[test]
fn all_come_to_know_the_average_or_the_sum() {
    for (wanted, answer) in [("average", 105.0), ("sum", 2_100.0)] {
        let scenario = with(PushSum::scenario(Some(20)), "wanted", wanted);
        let run = started(Scenario { until: Ns::ms(4_050), ..scenario });
        let found = estimates(&run, Ns::ms(4_050));
        assert!(found.len() == 20 && all_near(&found, answer, 0.01), "{wanted}: {found:?}");
    }
}

/// Kempe, Dobra and Gehrke, §2: the square of the error falls by nearly a half in each round, at any size.
#[test]
#[ignore = "slow"]
fn slow_the_error_falls_exponentially() {
    for nodes in [50, 1_000] {
        let run = started(PushSum::scenario(Some(nodes)));
        let mean = 5.0 * f64::from(nodes + 1);
        let error = |at| {
            let all = estimates(&run, at);
            all.iter().map(|one| (one / mean - 1.0).powi(2)).sum::<f64>() / all.len() as f64
        };
        let (early, late) = (error(Ns::ms(550)), error(Ns::ms(1_950)));
        let each_round = (late / early).powf(1.0 / 14.0);
        assert!((0.35..0.7).contains(&each_round), "{nodes}: {each_round}");
    }
}

#[test]
fn a_lost_message_spoils_the_answer_for_good_unless_sums_run_on() {
    let lose = (Ns::ms(105), Action::Drop { message: MsgId::new(NodeId::server(5), 1) });
    let scenario = Scenario { until: Ns::ms(6_050), ..with_script(PushSum::scenario(None), [lose]) };
    let found = |scenario| estimates(&started(scenario), Ns::ms(6_050));
    let spoiled = found(scenario.clone());
    assert!(all_near(&spoiled, spoiled[0], 0.01) && !all_near(&spoiled, 35.0, 0.02), "{spoiled:?}");
    let mended = found(with(scenario, "running_sums", true));
    assert!(all_near(&mended, 35.0, 0.01), "{mended:?}");
}

#[test]
fn copies_make_weight_from_nothing_unless_sums_run_on() {
    let mut scenario = PushSum::scenario(None);
    scenario.network.duplicate_ppm = 300_000;
    assert!(!play::<PushSum>(scenario.clone()).broken().is_empty());
    assert!(play::<PushSum>(with(scenario, "running_sums", true)).broken().is_empty());
}

#[test]
fn a_crash_loses_nothing_that_is_not_under_way() {
    let crash = [(Ns::ms(450), Action::Crash { node: B }), (Ns::ms(850), Action::Recover { node: B })];
    let scenario = Scenario { until: Ns::ms(6_050), ..with_script(PushSum::scenario(None), crash) };
    let run = started(with(scenario.clone(), "running_sums", true));
    assert!(all_near(&estimates(&run, Ns::ms(6_050)), 35.0, 0.01));
    assert!(play::<PushSum>(scenario).broken().is_empty());
}

#[test]
fn extremes_survive_loss_and_copies_but_are_never_taken_back() {
    // F's value falls from 60 to 5.
    let fall =
        Action::Op { client: NodeId::client(0), op: "add -55".to_owned(), node: Some(NodeId::server(5)) };
    for (wanted, before, after) in [("minimum", 10.0, 5.0), ("maximum", 60.0, 60.0)] {
        let mut scenario = Scenario { until: Ns::s(6), ..with(PushSum::scenario(None), "wanted", wanted) };
        scenario.workload.clients = 1;
        let changed = started(with_script(scenario.clone(), [(Ns::s(3), fall.clone())]));
        assert_eq!(estimates(&changed, Ns::s(6)), [after; 6], "{wanted}");
        (scenario.network.loss_ppm, scenario.network.duplicate_ppm) = (300_000, 300_000);
        assert_eq!(estimates(&started(scenario), Ns::s(6)), [before; 6], "{wanted}");
    }
}

#[test]
fn the_story_ends_when_the_estimates_agree() {
    let story = play::<PushSum>(PushSum::scenario(None));
    let headings = story.headings();
    assert!(headings.last().is_some_and(|heading| heading.contains("estimate about 35")), "{headings:?}");
}
