use crate::common::{SPACE, layer, log, run};
use lightcone_diagram::groups::groups;
use lightcone_diagram::{Frame, Geometry, Layout, Scene, Shape, TimeScale, View};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Place;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Ns, Scenario, Session};

const A: NodeId = NodeId::server(0);
const B: NodeId = NodeId::server(1);

fn drawn(session: &dyn Session, view: &View) -> (Layout, Scene) {
    let layout = Layout::new(session, view, SPACE);
    let scene = layout.scene(session, &Frame::at(Key::end_of(Ns::s(10))));
    (layout, scene)
}

fn texts(scene: &Scene) -> Vec<String> {
    let text = |shape: &Shape| match &shape.geometry {
        Geometry::Text { content, .. } => Some(content.clone()),
        _ => None,
    };
    scene.heads.iter().flat_map(|layer| layer.shapes.iter()).filter_map(text).collect()
}

fn grouped(names: &[&str]) -> Vec<(String, usize)> {
    let mut scenario = Scenario::new("raft", names.len() as u16);
    scenario.workload.clients = 0;
    scenario.names =
        (0..).zip(names).map(|(index, name)| (NodeId::server(index), (*name).to_owned())).collect();
    groups(&scenario).into_iter().map(|group| (group.name, group.nodes.len())).collect()
}

#[test]
fn nodes_are_grouped_by_what_their_names_have_in_common() {
    assert_eq!(grouped(&["web-1", "db", "web-2", "web-10"]), [("web".to_owned(), 3)]);
    assert_eq!(grouped(&["kv-node-10", "kv-node-30", "front-end"]), [("kv-node".to_owned(), 2)]);
    assert_eq!(grouped(&["api-7f9c-x2", "api-7f9c-q8", "api-1b22-zz"]), [("api-7f9c".to_owned(), 2)]);
    assert_eq!(grouped(&["eu/shard 1", "us/shard 1", "eu/shard 2"]), [("eu/shard".to_owned(), 2)]);
    assert_eq!(grouped(&["alice", "bob", "carol"]), []);
}

#[test]
fn a_group_in_one_lane_shows_all_its_events_and_no_messages_within_it() {
    let lines = ["web-1: asks", "web-2: hears", "db: answers", "web-2: done"];
    let session = log(&lines, &[(0, 1), (1, 2), (2, 3)]);
    for scale in [TimeScale::Warped, TimeScale::Logical, TimeScale::True] {
        let view = View { groups: vec![vec![A, B]], scale, ..View::default() };
        let (layout, scene) = drawn(&*session, &view);
        let [one, other] = [A, B].map(|node| layout.event_at(EventId { node, index: 1 }).expect("a place"));
        assert_eq!(one.1, other.1, "one lane");
        assert!(scale == TimeScale::True || other.0 - one.0 > 5.0, "apart: {one:?} {other:?} in {scale:?}");
        let arrows = layer(&scene, "arrows").filter(|shape| matches!(shape.geometry, Geometry::Line { .. }));
        assert_eq!(arrows.count(), 2, "to the database and back, {scale:?}");
        let heads = texts(&scene);
        assert!(
            heads.contains(&"web".to_owned()) && heads.contains(&"2 in one lane".to_owned()),
            "{heads:?}"
        );
        assert!(!heads.iter().any(|head| head.contains("web-1")), "{heads:?}");
    }
}

#[test]
fn who_talked_through_a_hidden_host_is_connected_by_a_dashed_arrow() {
    let lines = ["client: asks", "proxy: gets it", "proxy: sends it on", "server: serves"];
    let session = log(&lines, &[(0, 1), (2, 3)]);
    let view = View { hidden_nodes: Set::from([B]), ..View::default() };
    let (layout, scene) = drawn(&*session, &view);
    assert_eq!(layer(&scene, "arrows").count(), 0);
    let through: Vec<&Shape> = layer(&scene, "through").filter(|shape| shape.title.is_some()).collect();
    assert_eq!(through.len(), 1);
    assert_eq!(through[0].title.as_deref(), Some("client to server, through proxy, which is hidden"));
    let (x, y) = layout.event_at(EventId { node: A, index: 1 }).expect("a place");
    assert!(
        matches!(through[0].geometry, Geometry::Line { x1, y1, .. } if (x1 - x).abs() < 0.1 && (y1 - y).abs() < 0.1)
    );
    let (_, whole) = drawn(&*session, &View::default());
    assert_eq!(layer(&whole, "through").count(), 0, "nothing is hidden");
}

#[test]
fn a_simulated_node_that_is_hidden_passes_on_only_what_it_handles() {
    let entry = lightcone_protocols::find("raft").expect("raft");
    let mut scenario = (entry.scenario)(None);
    scenario.until = Ns::ms(1_500);
    let session = run(scenario);
    let trace = session.trace();
    let leader = trace.nodes().iter().find(|&node| {
        trace.status(node, Key::end_of(Ns::ms(1_500))).is_some_and(|status| status.role == "leader")
    });
    let view = View { hidden_nodes: leader.into_iter().collect(), ..View::default() };
    let (_, scene) = drawn(&*session, &view);
    let through: Vec<&str> = layer(&scene, "through").filter_map(|shape| shape.title.as_deref()).collect();
    assert!(!through.is_empty(), "clients reach the followers through the leader");
    assert!(through.iter().all(|title| title.ends_with("which is hidden")));
}

/// Two shards and two cities. Each shard has one server in each city.
fn shards() -> Scenario {
    let mut scenario = Scenario::new("raft", 4);
    scenario.workload.clients = 0;
    let names = ["x1", "x2", "y1", "y2"].map(str::to_owned);
    scenario.names = (0..).map(NodeId::server).zip(names).collect();
    let place = |name: &str, nodes: [u16; 2], away| Place {
        name: name.to_owned(),
        nodes: nodes.map(NodeId::server).to_vec(),
        away,
    };
    scenario.network.places =
        vec![place("Madrid", [0, 2], vec![]), place("Tokyo", [1, 3], vec![Ns::ms(150)])];
    scenario
}

#[test]
fn nodes_of_one_shard_stand_together_and_those_of_one_city_can_share_a_lane() {
    let scenario = shards();
    let names: Vec<String> = groups(&scenario).into_iter().map(|group| group.name).collect();
    assert_eq!(names, ["x", "y", "Madrid", "Tokyo"]);
    let madrid = groups(&scenario)[2].nodes.clone();
    let session = run(scenario);
    let (layout, _) = drawn(&*session, &View::default());
    let at = |server| layout.lane_y(NodeId::server(server)).expect("it has a lane");
    assert_eq!(at(1) - at(0), at(3) - at(2));
    assert!(at(2) - at(1) > (at(1) - at(0)) * 1.2, "between the shards there is more room");
    let (layout, scene) = drawn(&*session, &View { groups: vec![madrid], ..View::default() });
    assert_eq!(layout.lane_y(NodeId::server(0)), layout.lane_y(NodeId::server(2)));
    assert!(texts(&scene).contains(&"Madrid".to_owned()), "{:?}", texts(&scene));
}
