use lightcone_avoiding::broadcast::Broadcast;
use lightcone_avoiding::plumtree::Plumtree;
use lightcone_sim::ids::EventId;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

fn say(ms: u64, text: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(0), op: text.to_owned(), node: Some(A) })
}

fn who_has(story: &Played, text: &str) -> Vec<NodeId> {
    let scenario = story.session().scenario();
    let servers = (0..scenario.nodes).map(NodeId::server);
    servers
        .filter(|node| story.field(*node, scenario.until, "message").iter().any(|has| has == text))
        .collect()
}

fn count(story: &Played, kind: &str, label: &str) -> usize {
    story.labels_of(kind).iter().filter(|(_, said)| said == label).count()
}

#[test]
fn a_crash_in_the_middle_leaves_some_without_the_news_unless_all_pass_it_on() {
    let event = EventId { node: A, index: 2 };
    let script = [(Ns::ZERO, Action::CrashInside { event, after: 3 }), say(50, "hello")];
    let scenario = with_script(quiet::<Broadcast>(), script);
    let plain = play::<Broadcast>(scenario.clone());
    assert_eq!(who_has(&plain, "hello"), [B, C]);
    let relayed = play::<Broadcast>(with(scenario, "relay", true));
    assert_eq!(who_has(&relayed, "hello").len(), 4);
}

#[test]
fn passing_on_takes_n_times_as_many_messages() {
    let sent = |relay: bool| {
        let scenario = with_script(quiet::<Broadcast>(), [say(50, "hello")]);
        count(&play::<Broadcast>(with(scenario, "relay", relay)), "tell", "hello")
    };
    assert_eq!((sent(false), sent(true)), (4, 4 + 4 * 3));
}

#[test]
fn the_first_message_builds_the_tree_and_the_next_one_comes_to_each_once() {
    let story = play::<Plumtree>(with_script(quiet::<Plumtree>(), [say(50, "one"), say(500, "two")]));
    assert!(count(&story, "GOSSIP", "one") > 7);
    assert_eq!(count(&story, "GOSSIP", "two"), 7);
    assert_eq!(who_has(&story, "two").len(), 8);
}

#[test]
fn a_broken_tree_is_mended_by_those_who_have_heard_of_the_message() {
    let story = play::<Plumtree>(Plumtree::scenario(None));
    assert!(!story.labels_of("GRAFT").is_empty());
    assert_eq!((who_has(&story, "three").len(), who_has(&story, "four").len()), (7, 7));
    // Six messages to the live servers, and up to three to B, whose crash its neighbours do not detect.
    assert!((6..=9).contains(&count(&story, "GOSSIP", "four")));
    let lost = play::<Plumtree>(with(Plumtree::scenario(None), "variant", "no-announcements"));
    assert!(who_has(&lost, "three").len() < 7);
}

/// Leitão, Pereira and Rodrigues, Table 1: messages received at 10,000 nodes with five neighbours each, for one broadcast.
#[test]
fn a_tree_carries_as_much_as_in_the_paper() {
    let nodes = 1_000;
    let received = |variant: &str| {
        let scenario = Scenario { until: Ns::s(2), ..quiet::<Plumtree>() };
        let scenario = with_script(Scenario { nodes, ..scenario }, [say(50, "one"), say(1_000, "two")]);
        let story = play::<Plumtree>(with(with(scenario, "links", 5), "variant", variant));
        assert_eq!(who_has(&story, "two").len(), usize::from(nodes));
        let each = |count: usize| count as f64 / f64::from(nodes - 1);
        (each(count(&story, "GOSSIP", "two")), each(count(&story, "IHAVE", "have two")))
    };
    let is_near = |measured: f64, published: f64| (measured / published - 1.0).abs() < 0.01;
    let (flooded, announced) = received("no-prune");
    assert!(is_near(flooded, 39_984.0 / 9_999.0) && announced == 0.0, "{flooded} {announced}");
    let (carried, announced) = received("correct");
    assert!(carried == 1.0 && is_near(announced, 29_987.0 / 9_999.0), "{carried} {announced}");
}

#[test]
fn the_story_of_a_broadcast_counts_who_delivers() {
    let story =
        play::<Broadcast>(with_script(Broadcast::scenario(None), [(Ns::ms(1), Action::Crash { node: C })]));
    let headings = story.headings();
    for words in ["A delivers “lunch at one”: from c1", "4 of 5 reached"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}

#[test]
fn the_story_of_plumtree_has_a_prune_and_a_graft() {
    let story = play::<Plumtree>(Plumtree::scenario(None));
    let headings = story.headings();
    for words in ["B and C prune a link", "E grafts a link: it asks D for “three”"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
