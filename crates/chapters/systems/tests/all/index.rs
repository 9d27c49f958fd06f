use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;
use lightcone_systems::index::Index;

fn calling(nodes: u16, calls: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { nodes, until: Ns::s(3), ..quiet::<Index>() };
    scenario.workload.clients = 2;
    for &(ms, client, op) in calls {
        scenario
            .push(Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None });
    }
    scenario
}

fn told(scenario: Scenario) -> Vec<String> {
    play::<Index>(scenario).answers().into_iter().flatten().collect()
}

#[test]
fn a_document_is_found_by_id_at_once_and_by_search_after_the_refresh() {
    let calls =
        [(100, 0, "index m95"), (200, 0, "find m95"), (300, 0, "search 0 1"), (1_200, 0, "search 0 1")];
    assert_eq!(told(calling(5, &calls)), ["ok", "found", "2/2: h91", "2/2: m95"]);
}

#[test]
fn a_page_costs_from_plus_size_hits_from_each_shard() {
    for (shards, from, size) in [(5, 0, 10), (5, 300, 10), (2, 100, 3)] {
        let scenario = calling(shards + 1, &[(100, 0, &format!("search {from} {size}"))]);
        let story = play::<Index>(with(with(scenario, "copies", 1), "documents", 2_000));
        assert_eq!(story.field(A, Ns::s(1), "hits fetched"), [(shards * (from + size)).to_string()]);
        assert!(story.broken().is_empty(), "{:?}", story.findings());
    }
}

#[test]
fn a_shard_that_pages_by_itself_gives_a_false_page() {
    let scenario = calling(5, &[(100, 0, "search 2 2")]);
    assert_eq!(told(scenario.clone()), ["2/2: e69 g54"]);
    assert_eq!(
        play::<Index>(with(scenario, "variant", "own-page")).broken(),
        ["complete pages are right until a write"]
    );
}

#[test]
fn with_d_of_s_shards_down_the_harvest_is_1_minus_d_over_s() {
    let mut scenario = with(calling(5, &[(100, 0, "search 0 1")]), "copies", 1);
    scenario.push(Ns::ms(50), Action::Crash { node: B });
    assert_eq!(told(scenario), ["3/4: h91"]);
}

#[test]
fn pages_repeat_a_tie_unless_the_client_sticks_or_the_id_breaks_it() {
    let calls =
        [(100, 0, "index m95"), (104, 1, "index o95"), (1_200, 0, "search 0 1"), (1_300, 0, "search 1 1")];
    let mut scenario = calling(3, &calls);
    scenario.push(Ns::ms(116), Action::Deliver { message: "A#4".parse().unwrap() });
    let pages = |scenario| told(scenario).into_iter().filter(|told| told != "ok").collect::<Vec<_>>();
    assert_eq!(pages(scenario.clone()), ["1/1: m95", "1/1: m95"]);
    for remedy in ["sticky", "tiebreak"] {
        assert_eq!(pages(with(scenario.clone(), remedy, true)), ["1/1: m95", "1/1: o95"], "{remedy}");
    }
}

#[test]
fn the_story_shows_a_search_miss_a_document_until_the_refresh() {
    let story = play::<Index>(calling(5, &[(100, 0, "index m95"), (300, 0, "search 0 1")]));
    assert_eq!(
        story.headings(),
        [
            "B and D store m95: not searchable yet",
            "B leaves out m95: it has not refreshed",
            "A returns h91: it has merged 2 hits",
            "B and D refresh: m95 is searchable"
        ]
    );
}
