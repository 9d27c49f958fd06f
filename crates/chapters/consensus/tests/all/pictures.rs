use lightcone_consensus::multi::Multi;
use lightcone_consensus::paxos::Paxos;
use lightcone_consensus::pbft::Pbft;
use lightcone_consensus::raft::Raft;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::{Form, Item, Standing};
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::clients::{cut, op};
use lightcone_story::{Played, play, quiet, with_script};

const A: NodeId = NodeId::server(0);
const B: NodeId = NodeId::server(1);
const CLIENT: NodeId = NodeId::client(0);

fn form(story: &Played, node: NodeId, ms: u64, name: &str) -> Option<Form> {
    let pictures = story.session().simulation().pictures(node, Key::end_of(Ns::ms(ms)));
    pictures.into_iter().find(|picture| picture.name == name).map(|picture| picture.form)
}

fn leader(story: &Played) -> (NodeId, Vec<NodeId>) {
    let leads = |&node: &NodeId| story.role(node, Ns::ms(800)) == Some("leader");
    let (leaders, others): (Vec<_>, Vec<_>) = (0..5).map(NodeId::server).partition(leads);
    (leaders[0], others)
}

#[test]
fn a_raft_leader_in_a_minority_counts_too_few_copies() {
    let (leader, others) = leader(&play::<Raft>(quiet::<Raft>()));
    let script = [cut(790, [&[leader, others[0]], &others[1..]], 2000), op(800, CLIENT, "put x 1", leader)];
    let story = play::<Raft>(with_script(quiet::<Raft>(), script));
    assert_eq!(form(&story, leader, 780, "copies"), Some(Form::Count { have: 5, need: 3, of: 5 }));
    assert_eq!(form(&story, leader, 900, "copies"), Some(Form::Count { have: 2, need: 3, of: 5 }));
    assert_eq!(form(&story, leader, 900, "store"), Some(Form::Set(Vec::new())));
    assert_eq!(form(&story, others[0], 900, "copies"), None);
}

#[test]
fn a_paxos_acceptor_that_is_down_shows_what_its_disk_holds() {
    let script = [op(100, CLIENT, "propose tea", A), (Ns::ms(500), Action::Crash { node: B })];
    let story = play::<Paxos>(with_script(quiet::<Paxos>(), script));
    assert_eq!(form(&story, B, 100, "accepted"), None);
    assert_eq!(form(&story, B, 400, "learned"), Some(Form::Value(Item::new("tea"))));
    assert_eq!(form(&story, B, 600, "learned"), None);
    assert_eq!(form(&story, B, 600, "accepted"), Some(Form::Value(Item::new("tea").version("1.A"))));
}

#[test]
fn multi_paxos_shows_a_command_as_accepted_until_it_is_chosen() {
    let (leader, _) = leader(&play::<Multi>(quiet::<Multi>()));
    let story = play::<Multi>(with_script(quiet::<Multi>(), [op(800, CLIENT, "put x 1", leader)]));
    assert_eq!(form(&story, leader, 815, "accepts"), Some(Form::Count { have: 1, need: 3, of: 5 }));
    assert!(
        matches!(form(&story, leader, 815, "accepted"), Some(Form::Set(open)) if open[0].text == "1: x=1")
    );
    assert_eq!(form(&story, leader, 835, "accepts"), Some(Form::Count { have: 3, need: 3, of: 5 }));
    assert_eq!(form(&story, leader, 835, "accepted"), Some(Form::Set(Vec::new())));
}

#[test]
fn a_pbft_backup_goes_through_the_phases() {
    let story = play::<Pbft>(with_script(quiet::<Pbft>(), [op(500, CLIENT, "put x 1", A)]));
    let phase =
        |phase| Some(Form::Set(vec![Item::new("1: x=1").version(phase).standing(Standing::Tentative)]));
    assert_eq!(form(&story, B, 525, "phase"), phase("pre-prepared"));
    assert_eq!(form(&story, B, 525, "prepares"), Some(Form::Count { have: 2, need: 3, of: 4 }));
    assert_eq!(form(&story, B, 535, "phase"), phase("prepared"));
    assert_eq!(form(&story, B, 535, "phases"), Some(Form::Span("commit".to_owned())));
    assert_eq!(form(&story, B, 535, "commits"), Some(Form::Count { have: 1, need: 3, of: 4 }));
    assert_eq!(form(&story, B, 545, "store"), Some(Form::Set(vec![Item::new("x=1")])));
}
