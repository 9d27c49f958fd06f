//! Instances in a server's memory, in its messages and on its disk.

use lightcone_sim::Ns;
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::{A, B, C};

use crate::stories::{answers, calling, play};
use crate::waiting::restart;
use crate::{complaint, entry, run, scenario};

/// Raft's election, in the style of programs for Node.js.
pub(crate) const ELECTION: &str = r#"protocol({ promises: "one leader a term", routine: ["Beat"] });
const Role = Object.freeze({ FOLLOWER: "follower", LEADER: "leader" });
class Voter {
  disk = durable({ term: 0, vote: null });
  vote({ term }, from) {
    if (term > this.disk.term) Object.assign(this.disk, { term, vote: from });
    return term === this.disk.term && this.disk.vote === from;
  }
}
class Node extends Voter {
  #timer;
  led = -1;
  constructor() { super(); this.reset(); }
  get role() { return this.led === this.disk.term ? Role.LEADER : Role.FOLLOWER; }
  reset() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.campaign(), 300 + Math.random() * 300);
  }
  async campaign() {
    this.reset();
    const term = this.disk.term + 1;
    const votes = await quorum(servers, "Vote", { term });
    if (votes.every(Boolean)) this.led = term;
    while (this.led === term && this.disk.term <= term) {
      await Promise.allSettled(servers.map((to) => rpc(to, "Beat", { term }, 100)));
      await sleep(150);
    }
  }
}
const node = new Node();
onRequest("Vote", node.vote.bind(node));
onRequest("Beat", () => node.reset());
role(() => ({ name: node.role, epoch: node.disk.term }));
invariant("leaders have a term", (nodes) => nodes.every((one) => !one.up || one.node.role !== Role.LEADER || one.node.led > 0));"#;

#[test]
fn a_server_can_be_an_instance() {
    let story = run(ELECTION).unwrap();
    assert_eq!(story.findings(), [""; 0]);
    assert_eq!([A, B, C].iter().filter(|&&node| story.role(node, Ns::s(2)) == Some("leader")).count(), 1);
    assert!(story.labels_of("VoteReply").iter().any(|(_, label)| label == "VoteReply true"));
    keeps_its_promises(&entry(), hunt_of(&entry(), scenario(ELECTION), &[]), 10);
}

#[test]
fn the_disk_keeps_an_instance_and_a_message_carries_its_public_fields() {
    let source = r#"class Counter { static adds = 0; #sum = 0; unit = "kg"; add() { Counter.adds++; return ++this.#sum; } }
        const counter = durable(new Counter());
        onCall("add", (call) => send(me, "Added", { call, sum: counter.add(), copy: counter }));
        on("Added", ({ call, sum, copy }) => reply(call, [sum, copy, copy instanceof Counter]));"#;
    let mut scenario = calling(source, &["add", "add"]);
    restart(&mut scenario, 200, false);

    let story = play(scenario);
    assert_eq!(answers(&story), ["[1 {unit=kg} false]", "[2 {unit=kg} false]"]);
    assert_eq!(story.field(A, Ns::s(1), "counter"), ["{#sum: 2, unit: \"kg\"}"]);
    assert_eq!(story.field(A, Ns::s(1), "Counter"), ["{adds: 1}"]);
}

#[test]
fn a_frozen_object_stays_frozen_but_its_copy_is_not() {
    let source = "const list = Object.freeze([1]); send(me, 'Here', list); on('Here', (m) => { m.push(2);\nlist.push(2); });";
    let text = complaint(source);
    assert!(text.contains("line 2") && text.contains("read-only"), "{text}");
}
