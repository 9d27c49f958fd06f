//! What the story says of a call that waits for `quorum`.

use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use lightcone_sim::story::{Part, Story, Tally};
use lightcone_story::clients::cut;
use lightcone_story::{A, B, C, with_script};

use crate::stories::{calling, play};

/// The headings and tallies of a call that A handles with `body`, while C is cut off.
fn told(body: &str) -> (Vec<String>, Vec<Tally>) {
    let source = format!("onRequest('Who', () => me); onCall('ask', async () => {{ {body} }});");
    let run = play(with_script(calling(&source, &["ask"]), [cut(0, [&[A, B], &[C]], 2_500)]));
    let session = run.session();

    let story = Story::of(session.trace());
    let episodes = story.episodes(Key::end_of(Ns::ms(250)));
    let headings = episodes.iter().map(|episode| episode.heading(session).to_string()).collect();
    (headings, episodes.iter().flat_map(|episode| episode.tallies(session)).collect())
}

#[test]
fn a_stalled_quorum_has_a_tally_of_its_list() {
    let (headings, tallies) = told("await quorum(peers, 'Who');");
    assert_eq!(headings, ["A has no quorum for Who: it counts 1 of 2"]);
    assert_eq!((tallies[0].node, tallies[0].needed), (A, 2));
    assert!(matches!(tallies[0].parts[..], [(B, Part::Counted), (C, Part::RequestLost(_))]), "{tallies:?}");
}

#[test]
fn a_quorum_has_a_tally_before_any_answer() {
    let (headings, tallies) = told("await quorum(['C'], 'Who');");
    assert_eq!(headings, ["A has no quorum for Who: A cannot reach C"]);
    assert_eq!(tallies[0].missing(), 1);
}

#[test]
fn a_reached_quorum_explains_no_later_stall() {
    let (headings, tallies) = told("await quorum(servers, 'Who'); await rpc('C', 'Who');");
    assert_eq!(headings, ["the call “ask” has to wait: A cannot reach C"]);
    assert_eq!(tallies, []);
}

#[test]
fn toward_keeps_its_words() {
    let (headings, _) = told("toward(1, 'A is lonely: C is silent'); await quorum(['C'], 'Who');");
    assert_eq!(headings, ["A is lonely: C is silent"]);
}
