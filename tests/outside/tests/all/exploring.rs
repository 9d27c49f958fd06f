//! Every schedule of a small system: how many states there are, and what breaks first.

use lightcone_explore::{
    Assumptions, Budgets, Deed, Limits, Network, Order, Progress, Report, Search, Shown, Space, Start,
    Strategy, Watched, minimal, story,
};
use lightcone_outside::explored::{SAME_ORDER, TRUTH};
use lightcone_outside::gossip::Gossip;
use lightcone_outside::notebook::{APPEND_ONLY, DURABILITY, Notebook, Op, Params};
use lightcone_sim::explored::{Explored, LINEARIZABLE};
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::protocol::Protocol;
use lightcone_sim::run::Run;
use lightcone_sim::scenario::Action;
use lightcone_sim::time::Ns;

fn searched<P: Explored>(mut search: Search<P>) -> Search<P> {
    while search.run(500).unwrap() == Progress::More {}
    search
}

/// States, choices and depth; and what was found.
fn counts(report: &Report) -> (u64, u64, u32, Option<&'static str>) {
    let found = report.found.as_ref().map(|found| found.property);
    println!("{} states, {} met, depth {}, {found:?}", report.distinct, report.generated, report.depth);
    (report.distinct, report.generated, report.depth, found)
}

fn rumours(watched: Watched, rumours: [&str; 2]) -> Space<Gossip> {
    let nodes = Nodes { servers: 3, clients: 2 };
    let assumptions = Assumptions {
        nodes,
        network: Network::InboxSet,
        budgets: Budgets { timers: Some(1), drops: 1, ..Budgets::default() },
        ops: rumours.map(|rumour| vec![rumour.to_owned()]).to_vec(),
        watched,
        idle_waits: false,
        ticks: None,
        narrowed: None,
    };
    Space::new(Gossip, assumptions).unwrap()
}

#[test]
fn nobody_hears_what_no_client_told() {
    let space = rumours(Watched::Only(TRUTH.to_owned()), ["a", "a"]);
    assert_eq!((space.nodes().len(), space.network(), space.ticks()), (5, Network::InboxSet, None));
    let whole = searched(Search::new(space, Limits::default())).report();
    assert_eq!(counts(&whole), (12_272, 128_281, 9, None));
    assert!(whole.finished && whole.collision_bound() < 1e-9);

    // Two of the servers are alike.
    let strategy = Strategy { symmetry: true, ..Strategy::default() };
    let space = rumours(Watched::Only(TRUTH.to_owned()), ["a", "a"]);
    let fewer = searched(Search::with(space, Limits::default(), strategy).unwrap()).report();
    assert_eq!(counts(&fewer), (6355, 66_464, 9, None));
    assert_eq!(fewer.stand_for, whole.distinct);
}

#[test]
fn not_everybody_hears_the_same_first() {
    let space = rumours(Watched::Only(SAME_ORDER.to_owned()), ["a", "b"]);
    let mut search = searched(Search::new(space, Limits::default()));
    let report = search.report();
    assert_eq!(counts(&report), (1918, 5633, 5, Some(SAME_ORDER)));
    let found = minimal::minimised(search.space_mut(), &report.found.unwrap());
    let words: Vec<String> = found.path.iter().map(|choice| search.space().words(choice.deed)).collect();
    println!("{}\n{words:#?}", found.text);
    assert_eq!(found.text, "A hears a first, and B hears b first.");
    assert_eq!(words, ["c1 calls a", "c1 → A: a", "c2 calls b", "c2 → A: b", "A → B: b"]);
    // The letter that came last is what it ends with.
    let last = found.path.last().map(|choice| choice.deed).unwrap();
    assert!(matches!(last, Deed::Deliver(_)));
    let (_, to, rumour) = search.space().letter(last).unwrap();
    assert!(!to.is_client() && rumour.len() == 1);
}

fn notebooks(save_every: Ns, budgets: Budgets, watched: Watched) -> Space<Notebook> {
    // A client may ask again as often as it likes where two messages that say the same are one.
    let network = if budgets.timers.is_none() { Network::InboxSet } else { Network::Multiset };
    let nodes = Nodes { servers: 1, clients: 2 };
    let notebook = Notebook::new(Params { save_every, ..Params::default() }, nodes).unwrap();
    let (put, get) = (|value| Op::Put("x".to_owned(), value), Op::Get("x".to_owned()));
    let assumptions = Assumptions {
        nodes,
        network,
        budgets,
        ops: vec![vec![put(1), get], vec![put(2)]],
        watched,
        idle_waits: false,
        ticks: None,
        narrowed: None,
    };
    Space::new(notebook, assumptions).unwrap()
}

#[test]
fn a_careful_server_never_forgets() {
    let budgets = Budgets { crashes: 1, inside: 1, ..Budgets::default() };
    let space = notebooks(Ns::ZERO, budgets, Watched::All);
    let report = searched(Search::new(space, Limits::default())).report();
    assert_eq!(counts(&report), (7228, 35_877, 23, None));
    assert_eq!(report.sometimes, [("a line is saved", true), ("a notebook is full", false)]);
    assert_eq!(report.never().collect::<Vec<_>>(), ["a notebook is full"]);
}

#[test]
fn a_lazy_server_forgets_and_the_story_can_be_played() {
    let budgets = Budgets { crashes: 1, timers: Some(2), ..Budgets::default() };
    let space = notebooks(Ns::s(1), budgets, Watched::Only(DURABILITY.to_owned()));
    let search = searched(Search::new(space, Limits::default()));
    let report = search.report();
    assert_eq!(counts(&report), (438, 864, 6, Some(DURABILITY)));
    let found = report.found.unwrap();
    let words: Vec<String> = found.path.iter().map(|choice| search.space().words(choice.deed)).collect();
    println!("{}\n{words:#?}", found.text);
    assert_eq!(
        words,
        [
            "c1 calls put x 1",
            "c1 → A: put x 1",
            "c2 calls put x 2",
            "A crashes",
            "A starts again",
            "c2 → A: put x 2"
        ]
    );

    let mut base = Notebook::scenario(Some(1));
    base.params.insert("save_every".to_owned(), Ns::s(1).0.into());
    let scenario = story::scenario(search.space(), &base, &found).unwrap();
    let until = scenario.until;
    let mut run = Run::<Notebook>::start(scenario).unwrap();
    run.run_until(until, u64::MAX);
    assert_eq!(run.trace().violations()[0].monitor, DURABILITY);
}

#[test]
fn a_lost_disk_is_no_longer_append_only() {
    let budgets = Budgets { amnesias: 1, timers: Some(0), ..Budgets::default() };
    let space = notebooks(Ns::ZERO, budgets, Watched::Only(APPEND_ONLY.to_owned()));
    let report = searched(Search::new(space, Limits::default())).report();
    assert_eq!(counts(&report), (13, 16, 3, Some(APPEND_ONLY)));
}

#[test]
fn what_clients_are_told_is_explained_by_one_store_or_not() {
    let found = |save_every| {
        let budgets = Budgets { crashes: 1, timers: Some(1), ..Budgets::default() };
        let space = notebooks(save_every, budgets, Watched::Only(LINEARIZABLE.to_owned()));
        counts(&searched(Search::new(space, Limits::default())).report())
    };
    assert_eq!(found(Ns::ZERO), (1618, 4078, 14, None));
    assert_eq!(found(Ns::s(1)), (734, 1336, 8, Some(LINEARIZABLE)));
}

#[test]
fn other_orders_find_it_too() {
    let budgets = Budgets { crashes: 1, timers: Some(2), ..Budgets::default() };
    for order in [Order::Depth, Order::Random { walks: 200, seed: 7 }] {
        let space = notebooks(Ns::s(1), budgets, Watched::Only(DURABILITY.to_owned()));
        let strategy = Strategy { order, ..Strategy::default() };
        let report = searched(Search::with(space, Limits::default(), strategy).unwrap()).report();
        assert_eq!(counts(&report).3, Some(DURABILITY));
    }
}

#[test]
fn schedules_go_on_from_a_moment_of_a_run() {
    let mut scenario = Notebook::scenario(Some(1));
    scenario.params.insert("save_every".to_owned(), Ns::s(1).0.into());
    let start = Start::<Notebook>::of(&scenario, Ns::ms(900)).unwrap();
    assert_eq!(start.asking().len(), 2);
    let shown = Shown { field: "saved".to_owned(), value: "0".to_owned(), servers: 1 };
    let mut space = notebooks(Ns::s(1), Budgets::default(), Watched::Shown(shown));
    space.begin_at(start);
    let report = searched(Search::new(space, Limits { depth: 5, ..Limits::default() })).report();
    println!("{:?}", report.found.as_ref().map(|found| &found.text));
    assert_eq!(report.found.unwrap().text, "A shows saved 0.");
}

#[test]
fn a_start_with_the_33rd_server_cut_off_is_refused() {
    let mut scenario = Notebook::scenario(Some(33));
    let others = (0..32).map(NodeId::server).chain((0..2).map(NodeId::client)).collect();
    let groups = vec![others, vec![NodeId::server(32)]];
    scenario.push(Ns::ms(1), Action::Partition { groups, until: None, one_way: false });
    let error = Start::<Notebook>::of(&scenario, Ns::ms(2)).err().unwrap();
    assert!(error.contains("only the first 32 servers"), "{error}");
}
