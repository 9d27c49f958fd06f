//! My protocol: each server votes once, and a majority of votes makes a leader. A split vote elects no leader.
//!
//! Replace this example part by part. Say here what your protocol guarantees, and which paper it follows.
//! Run its test with `cargo test -p lightcone-features -p lightcone-consensus --lib my_protocol`.

use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::words::TextOr;
use lightcone_building_blocks::{operations, params, variants};
use lightcone_sim::exploration::explored::{Explored, Milestone, Modelled, Setting, System, monitors};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::default_scenario;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};
use lightcone_sim::protocol::{Info, Parts, Pictures, Rank, Status, Weight};
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol};

pub struct MyProtocol(Params);

params! {
    pub struct Params {
        pub patience: Ns = Ns::ms(200) => "the shortest wait before a server asks for votes, in ns",
        pub variant: Variant = Variant::Correct => "the rule that is left out: correct (none), vote-in-memory",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A server does not persist its vote, so it can vote again after a crash.
        VoteInMemory => "write each vote to disk",
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    voted_for: Option<NodeId>,
    votes: Set<NodeId>,
    is_leader: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    RequestVote,
    Vote,
    Who(OpId),
    VotedFor(OpId, Option<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Who;
operations! { Who { "who" => Who } usage: "write `who` to ask a server who got its vote" }

impl Protocol for MyProtocol {
    type Params = Params;
    type State = State; // In memory: a crash loses it.
    type Stable = Option<NodeId>; // On disk: the vote survives a crash.
    type Msg = Msg;
    type Timer = (); // Use an enum for several timers.
    type Op = Who;
    type Ret = String;
    const NAME: &str = "my_protocol";
    const TITLE: &str = "My protocol";
    const SUMMARY: &str = "Servers vote, and the one with a majority of votes leads";
    const INFO: Info =
        Info { chapter: "Consensus", missing_rule: Variant::missing_rule, ops: &["who"], ..Params::INFO };
    const PARTS: Parts<Self> = Parts::NONE.with_pictures();

    fn new(params: Params, _: Nodes) -> Result<Self, String> {
        Ok(Self(params))
    }

    /// Runs when a server or client starts, and again after each crash.
    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> State {
        if !ctx.me().is_client() {
            // The timeout is random within this range, which makes split votes rare.
            ctx.set_timer((), self.0.patience, self.0.patience + self.0.patience);
        }
        State { voted_for: *ctx.stable(), ..State::default() }
    }

    fn on(&self, state: &mut State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>) {
        match event {
            Event::Timer(()) if state.voted_for.is_some() => {}
            Event::Timer(()) => ctx.servers().for_each(|server| ctx.send(server, Msg::RequestVote)),
            Event::Op { id, at, .. } => ctx.send(at.unwrap_or(NodeId::server(0)), Msg::Who(id)),
            Event::Message { from, msg } => match *msg {
                Msg::RequestVote if state.voted_for.is_none() => {
                    state.voted_for = Some(from);
                    if self.0.variant != Variant::VoteInMemory {
                        ctx.persist(|vote| *vote = Some(from));
                    }
                    ctx.report(Decision::VotesFor(from));
                    ctx.send(from, Msg::Vote);
                }
                Msg::RequestVote => ctx.report(Decision::Refuses(from)),
                Msg::Vote => {
                    state.votes.insert(from);
                    state.is_leader = state.votes.len() > ctx.server_count() / 2;
                    ctx.report(if state.is_leader {
                        Decision::Wins(&state.votes)
                    } else {
                        Decision::LacksVotes(&state.votes)
                    });
                }
                Msg::Who(id) => ctx.send(from, Msg::VotedFor(id, state.voted_for)),
                Msg::VotedFor(id, candidate) => ctx.reply(id, candidate.text_or("nobody")),
            },
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors() // Checks the properties of `Explored` in every run.
    }
}

impl Pictures for MyProtocol {
    fn status(&self, state: &State, _: &Option<NodeId>) -> Status {
        let (role, weight) = if state.is_leader { ("leader", Weight::Thick) } else { ("node", Weight::Thin) };
        Status { role, weight, epoch: None }
    }
}

/// A decision of a handler, which reports it once with this type. Move the type and its `Fact` impl to a file beside
/// the handlers when they grow.
enum Decision<'a> {
    VotesFor(NodeId),
    Refuses(NodeId),
    LacksVotes(&'a Set<NodeId>),
    Wins(&'a Set<NodeId>),
}

impl Fact<MyProtocol> for Decision<'_> {
    /// The sentence given to `decision` appears below the diagram. An `outcome` gets a column in the story, which also
    /// shows the answers that `count` has reported for the same topic.
    fn tell(self, to: &mut Teller<'_, MyProtocol>) {
        let me = to.me();
        match self {
            Self::VotesFor(node) => to.decision(|| format!("{me} votes for {node}, which has asked first.")),
            Self::Refuses(node) => {
                to.decision(|| format!("{me} ignores {node}: it has already voted."));
                to.refusal(node, || "the vote went to another".to_owned());
            }
            Self::LacksVotes(votes) => {
                let count = Count::new(to.servers(), votes.clone(), to.servers().count() / 2 + 1);
                to.count(me, || count, || Phrase::new(me, "has", "not won").because("too few votes"));
            }
            Self::Wins(votes) => to.outcome(Rank::Turn, me, || {
                Phrase::new(me, "wins", "").continued(format!("with {} votes", votes.len()))
            }),
        }
    }
}

impl Explored for MyProtocol {
    const PROPERTIES: &[&str] = &["one leader"];

    /// A milestone stays true for ever. Two with the same `about` and a different `is` violate their property.
    fn milestones(&self, me: NodeId, local: &Local<Self>) -> Vec<Milestone> {
        let Some(State { is_leader: true, .. }) = local.state else { return Vec::new() };
        let text = format!("{me} leads");
        vec![Milestone { property: "one leader", about: 0, is: me.number().into(), text }]
    }
}

/// The small system that `lightcone explore my_protocol` searches. A test checks that `BROKEN_BY` is true.
impl Modelled for MyProtocol {
    const SETTINGS: &[Setting] =
        &[("nodes", "servers", 3), ("variant", "the rule that is left out: 0 none, 1 vote-in-memory", 0)];
    const BROKEN_BY: &[(&[(&str, u64)], &str)] = &[(&[("variant", 1), ("crashes", 1)], "one leader")];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Self>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        Ok(System { params: Params { variant, ..Params::default() }, servers: set("nodes"), calls: vec![] })
    }
}

#[test]
fn votes_must_be_on_disk() {
    use lightcone_sim::{Action, Run, Scenario};

    let has_two_leaders = |variant: &str, seed| {
        let mut scenario = Scenario { seed, ..default_scenario::<MyProtocol>(None) };
        scenario.params.insert("variant".to_owned(), variant.into());
        for node in (0..3).map(NodeId::server) {
            scenario.push(Ns::s(1), Action::Crash { node });
            scenario.push(Ns::s(2), Action::Recover { node });
        }
        let mut run = Run::<MyProtocol>::start(scenario).expect("a valid scenario");
        run.run_until(Ns::s(3), u64::MAX);
        !run.trace().violations().is_empty()
    };
    assert!(!(0..30).any(|seed| has_two_leaders("correct", seed)));
    assert!((0..30).any(|seed| has_two_leaders("vote-in-memory", seed)));
}
