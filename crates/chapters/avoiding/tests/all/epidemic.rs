use lightcone_avoiding::epidemic::Epidemic;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

/// The paper's metrics for the spread of one update.
#[derive(Debug, Default)]
struct Spread {
    /// The fraction of sites that never received the update (s).
    residue: f64,
    /// Rumours sent per site (m).
    traffic: f64,
    /// The mean number of cycles until a site received the update.
    average: f64,
    /// The number of cycles until the update reached the last site to receive it.
    last: f64,
}

fn change(ms: u64, op: &str, node: NodeId) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(0), op: op.to_owned(), node: Some(node) })
}

fn spread(runs: u64, set: impl Fn(Scenario) -> Scenario) -> Spread {
    let sites = 1_000_u16;
    let mut mean = Spread::default();
    for seed in 0..runs {
        let scenario = Scenario { seed, until: Ns::ms(2_600), ..Epidemic::scenario(Some(sites)) };
        let story = play::<Epidemic>(set(scenario));
        let trace = story.session().trace();
        let mut heard = vec![None; usize::from(sites)];
        heard[0] = Some(0.0);
        let mut sent = 0.0;
        for (id, msg) in trace.messages() {
            if story.session().message(id).is_some_and(|view| view.kind == "rumour") {
                sent += 1.0;
                // The update was made in the first cycle, which ends at 100 ms.
                let cycles = (msg.sent.0.0 / 100_000_000) as f64;
                let first = heard[usize::from(msg.to.number())].get_or_insert(cycles);
                *first = first.min(cycles);
            }
        }
        let cycles: Vec<f64> = heard.into_iter().flatten().collect();
        let (share, n) = (runs as f64, f64::from(sites));
        mean.residue += (n - cycles.len() as f64) / n / share;
        mean.traffic += sent / n / share;
        mean.average += cycles.iter().sum::<f64>() / cycles.len() as f64 / share;
        mean.last += cycles.iter().copied().fold(0.0, f64::max) / share;
    }
    mean
}

fn is_near(measured: f64, published: f64, within: f64) -> bool {
    (measured - published).abs() <= within * published
}

/// Compares push and pull, with feedback and counters, against the paper's Tables 1 and 3 (n = 1,000). Each row is (k,
/// residue, traffic, t_last). Our mean delay, t_ave, is 9.7 to 10 cycles. The tables give 11 to 12.5 for push, but do
/// not say when they start counting.
#[test]
#[ignore = "slow"]
fn slow_rumours_spread_as_in_the_published_tables() {
    let push = [(1, 0.18, 1.7, 16.8), (2, 0.037, 3.3, 16.9), (3, 0.011, 4.5, 17.4)];
    let pull = [(1, 0.031, 2.7, 17.6)];
    let rows = push.map(|row| ("push", row)).into_iter().chain(pull.map(|row| ("pull", row)));
    for (direction, (k, residue, traffic, last)) in rows {
        let spread = spread(seeds(3), |scenario| with(with(scenario, "k", k), "direction", direction));
        println!("{direction} k={k}: {spread:?}");
        assert!(is_near(spread.residue, residue, 0.4), "{direction} k={k}: {spread:?}");
        assert!(is_near(spread.traffic, traffic, 0.1), "{direction} k={k}: {spread:?}");
        assert!(is_near(spread.last, last, 0.15), "{direction} k={k}: {spread:?}");
    }
}

/// Karp, Schindelhauer, Shenker and Vöcking, *Randomized Rumor Spreading* (2000): log₃ n + O(log log n) rounds, and log₃ 1,000 is 6.3.
#[test]
#[ignore = "slow"]
fn slow_push_pull_is_faster_than_either_half() {
    let spread = spread(seeds(1), |scenario| with(scenario, "direction", "push-pull"));
    assert!((5.5..8.0).contains(&spread.average) && spread.residue < 0.01, "{spread:?}");
}

#[test]
fn anti_entropy_reaches_everybody() {
    for seed in 0..20 {
        let scenario = Scenario { seed, until: Ns::s(4), ..Epidemic::scenario(None) };
        let story = play::<Epidemic>(with(with(scenario, "k", 1), "anti_entropy", 5));
        let all = (0..20).map(NodeId::server);
        assert!(all.into_iter().all(|site| story.field(site, Ns::s(4), "item") == ["x=1"]), "{seed}");
    }
}

#[test]
fn without_its_death_certificate_a_deleted_item_comes_back() {
    let run = |variant: &str, seed: u64| {
        // One site is cut off while the item is deleted.
        let groups = vec![vec![C], (0..10).filter(|node| *node != 2).map(NodeId::server).collect()];
        let cut = (Ns::ms(900), Action::Partition { groups, until: Some(Ns::s(2)), one_way: false });
        let scenario = Scenario { seed, until: Ns::s(5), ..Epidemic::scenario(Some(10)) };
        let scenario = with_script(scenario, [cut, change(1_000, "delete x", A)]);
        play::<Epidemic>(with(with(scenario, "anti_entropy", 2), "variant", variant))
    };
    for seed in 0..10 {
        let story = run("correct", seed);
        assert!(story.broken().is_empty(), "{seed}: {:?}", story.findings());
        assert_eq!(story.field(C, Ns::s(5), "death certificate"), ["x"], "{seed}");
    }
    assert_eq!(run("no-certificates", 0).broken(), ["what is deleted stays deleted"]);
}

#[test]
fn the_story_ends_with_a_residue() {
    let story = play::<Epidemic>(Epidemic::scenario(None));
    let headings = story.headings();
    let [.., last_reached, end] = &headings[..] else { panic!("{headings:?}") };
    assert!(last_reached.contains("19 of 20 reached"), "{headings:?}");
    assert!(end.contains("stop spreading x"), "{headings:?}");
}
