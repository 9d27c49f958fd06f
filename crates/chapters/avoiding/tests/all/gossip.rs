use lightcone_avoiding::gossip::Gossip;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, NodeId, Ns, Run};
use lightcone_story::*;

#[test]
fn a_rumour_reaches_everybody() {
    let story = play::<Gossip>(Gossip::scenario(None));
    let heard = |node| story.field(NodeId::server(node), Ns::s(10), "heard");
    assert!((0..6).all(|node| heard(node).contains(&"rumour 1".to_owned())), "{:?}", heard(0));
}

#[test]
fn a_node_that_was_down_hears_old_stories() {
    let mut scenario = Gossip::scenario(None);
    let node = B;
    scenario.push(Ns::ms(1), Action::Crash { node });
    scenario.push(Ns::ms(500), Action::Recover { node });
    let story = play::<Gossip>(scenario);
    assert_eq!(story.field(B, Ns::ms(600), "heard"), [""; 0]);
    assert!(story.field(B, Ns::s(10), "heard").contains(&"rumour 1".to_owned()));
}

#[test]
fn a_single_server_gossips_with_itself() {
    let story = play::<Gossip>(Gossip::scenario(Some(1)));
    assert_eq!(story.field(A, Ns::s(1), "heard"), ["rumour 1"]);
}

#[test]
fn a_run_that_has_begun_goes_on_without_a_limit() {
    let mut run = Run::<Gossip>::start(Gossip::scenario(None)).unwrap();
    assert_eq!(run.run_until(Ns::s(10), 10), Progress::More);
    assert_eq!(run.run_until(Ns::s(10), u64::MAX), Progress::Done);
    assert_eq!(run.trace().reached(), Ns::s(10));
}

#[test]
fn the_story_follows_a_rumour_to_the_last_node() {
    let story = play::<Gossip>(Gossip::scenario(None));
    let headings = story.headings();
    for words in ["B hears “rumour 1”: from A", "6 of 6 reached"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
