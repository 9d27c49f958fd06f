use lightcone_consensus::generalized::Generalized;
use lightcone_sim::ids::EventId;
use lightcone_sim::{NodeId, Ns};
use lightcone_story::{A, Played, example, play, with};

const TWO_KEYS: &str = "Two keys: nothing collides";
const ONE_KEY: &str = "One key: two writes collide";

fn waits(story: &Played) -> Vec<Option<Ns>> {
    let trace = story.session().trace();
    let at = |client, index| trace.event(EventId { node: client, index }).expect("it happened").at();
    let wait =
        |client, invoked, returned: Option<u32>| Some(at(client, returned?).since(at(client, invoked)));
    trace.ops().map(|op| wait(op.id.client, op.invoked, op.returned)).collect()
}

#[test]
fn writes_to_two_keys_take_two_delays_whatever_their_order() {
    let story = play::<Generalized>(example::<Generalized>(TWO_KEYS));
    assert_eq!(story.findings(), Vec::<&str>::new());
    // The third acceptor of the quorum is 2 ms further away.
    assert_eq!(waits(&story), [Some(Ns::ms(22)); 2]);
    assert_eq!(story.labels_of("prepare"), []);
}

#[test]
fn writes_to_one_key_collide_and_so_do_all_where_nothing_commutes() {
    for scenario in
        [example::<Generalized>(ONE_KEY), with(example::<Generalized>(TWO_KEYS), "commute", false)]
    {
        let story = play::<Generalized>(scenario);
        assert_eq!(story.findings(), Vec::<&str>::new());
        assert!(story.noted(A, "they collide"));
        // Two delays to detect the collision, then one each for prepare, promise, start and accepted.
        assert_eq!(waits(&story), [Some(Ns::ms(60)); 2]);
    }
}

#[test]
fn one_client_is_served_by_one_server() {
    let story = play::<Generalized>(Generalized::scenario(Some(1)));
    assert!(story.answers().iter().flatten().count() > 10);
    assert_eq!(story.role(NodeId::server(0), Ns::s(1)), Some("leader"));
}

#[test]
fn the_story_tells_a_collision_and_the_new_order() {
    let headings = play::<Generalized>(example::<Generalized>(ONE_KEY)).headings();
    assert_eq!(
        headings[headings.len() - 4..],
        [
            "A sees a collision: the orders on x differ",
            "A starts ballot 2.A with x=1 x=2",
            "c1 learns x=1: it has 3 of 4 matching histories",
            "c2 learns x=2: it has 3 of 4 matching histories",
        ]
    );
}
