//! A sharded search with a deadline (Fox and Brewer, *Harvest, Yield, and Scalable Tolerant Systems*, HotOS 1999).
//!
//! The documents are spread over the shards B, C, D and so on. A queries all shards and combines their results. If a
//! shard misses the deadline, A must sacrifice one of two things:
//!
//! - **harvest**, the fraction of all documents that an answer reflects, by returning partial results;
//! - **yield**, the fraction of requests that are answered, by refusing to answer.
//!
//! A later deadline improves both at the cost of latency, but does not help against a partition that outlasts it.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::{params, words};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

pub const AGGREGATOR: NodeId = NodeId::server(0);
/// The extra time, beyond the deadline, that a client waits for a reply.
const PATIENCE: Ns = Ns::s(1);

/// The document titles, assigned to shards round-robin.
const DOCUMENTS: [&str; 24] = [
    "time, clocks, and the ordering of events",
    "the byzantine generals problem",
    "impossibility of distributed consensus with one faulty process",
    "distributed snapshots: determining global states",
    "epidemic algorithms for replicated database maintenance",
    "sharing memory robustly in message-passing systems",
    "linearizability: a correctness condition for concurrent objects",
    "causal memory: definitions, implementation, and programming",
    "a critique of ansi sql isolation levels",
    "harvest, yield, and scalable tolerant systems",
    "the part-time parliament",
    "paxos made simple",
    "chain replication for supporting high throughput",
    "dynamo: amazon's highly available key-value store",
    "zookeeper: wait-free coordination for internet-scale systems",
    "conflict-free replicated data types",
    "don't settle for eventual: scalable causal consistency",
    "spanner: google's globally-distributed database",
    "in search of an understandable consensus algorithm",
    "highly available transactions: virtues and limitations",
    "calvin: fast distributed transactions for partitioned database systems",
    "the tail at scale",
    "probabilistically bounded staleness for practical partial quorums",
    "consensus on transaction commit",
];

#[derive(Debug)]
pub struct Search {
    params: Params,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Harvest {
    /// Return partial results, sacrificing harvest.
    #[default]
    Partial,
    /// Refuse to answer, sacrificing yield.
    Full,
}

params! {
    pub struct Params {
        pub deadline: Ns = Ns::ms(120) => "how long the shards have to answer, in ns of local time",
        pub harvest: Harvest = Harvest::Partial
            => "partial: when a shard is late, answer with the results so far; full: then there is no answer",
    }
}

/// A lowercase substring to search for in titles.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Query(String);

impl FromStr for Query {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Query, &'static str> {
        match text.split_once(' ').map(|(verb, words)| (verb, words.trim())) {
            Some((_, words)) if words.chars().count() > 40 => Err("one searches for at most 40 characters"),
            Some(("search", words)) if !words.is_empty() => Ok(Query(words.to_lowercase())),
            _ => Err("write `search WORDS`"),
        }
    }
}

impl fmt::Display for Query {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "search {}", self.0)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// A result as `(shards that replied, total shards, matching documents)`. Shown as `3/4: 5 found`.
    Found(u16, u16, u32),
    /// Too few shards replied. Holds the number that did, and the total.
    Refused(u16, u16),
    NoAnswer,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Found(shards, all, found) => write!(f, "{shards}/{all}: {found} found"),
            Ret::Refused(shards, all) => write!(f, "refused: {shards}/{all}"),
            Ret::NoAnswer => f.write_str("no answer"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(OpId, Query),
    /// The aggregator asks a shard.
    Look(OpId, Query),
    /// A shard's number of matching documents.
    Hits(OpId, u32),
    Answer(OpId, Ret),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Deadline(OpId),
    Patience,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Aggregator(Map<OpId, PartialResult>),
    Shard,
    Client(Client),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PartialResult {
    client: NodeId,
    shards: Set<NodeId>,
    found: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Query>,
    last: Option<Ret>,
    /// The search counts `(finished, answered)`, for the yield.
    requests: (u32, u32),
    /// The shard counts `(queried, replied)`, summed over the answered searches.
    harvest: (u32, u32),
}

impl Protocol for Search {
    type Params = Params;
    type State = State;
    type Stable = (); // The documents are always there.
    type Msg = Msg;
    type Timer = Timer;
    type Op = Query;
    type Ret = Ret;
    const NAME: &'static str = "search";
    const TITLE: &'static str = "Search over shards";
    const SUMMARY: &'static str =
        "Searches many shards within a deadline: if one is late, the answer is partial, or there is none";
    const INFO: Info = Info {
        chapter: "Availability and consistency",
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["search consensus", "search paxos", "search the"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Search, String> {
        if nodes.servers < 2 {
            return Err("there is no shard to ask: a search takes two servers at least".to_owned());
        }
        if params.deadline < Ns::ms(1) || params.deadline > Ns::s(3_600) {
            return Err("`deadline` must be from 1 ms to an hour".to_owned());
        }
        Ok(Search { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Search>) -> State {
        match ctx.me() {
            AGGREGATOR => State::Aggregator(Map::new()),
            me if !me.is_client() => State::Shard,
            _ => State::Client(Client {
                calls: Calls::new(AGGREGATOR),
                last: None,
                requests: (0, 0),
                harvest: (0, 0),
            }),
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Search>, ctx: &mut Ctx<'_, Search>) {
        match (state, event) {
            (State::Aggregator(searches), event) => self.on_aggregator(searches, event, ctx),
            (State::Shard, Event::Message { from, msg: Msg::Look(op, query) }) => {
                let me = ctx.me();
                let found = hits(me, ctx.server_count() - 1, query);
                ctx.note(|| {
                    format!("{me} searches its shard, and finds “{}” in {found} of its titles.", query.0)
                });
                ctx.send(from, Msg::Hits(*op, found));
            }
            (State::Shard, _) => {}
            (State::Client(client), event) => client.on(&self.params, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Search>>> {
        vec![
            Box::new(SearchGuarantee::new("full harvest", harvested)),
            Box::new(SearchGuarantee::new("full yield", answered)),
        ]
    }

    fn promises(&self) -> Promises {
        // One shard that is late costs harvest or yield.
        Promises::invariants(Hazards::of(&[Hazard::Duplicate, Hazard::Skew, Hazard::Jump])).latency(Ns(self
            .params
            .deadline
            .0
            / 3))
    }
}

impl Words for Search {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Ask(_, query) => {
                ("ask", format!("{}?", query.0), format!("Which documents have “{}”?", query.0))
            }
            Msg::Look(_, query) => {
                ("look", format!("{}?", query.0), format!("Which of yours have “{}”?", query.0))
            }
            Msg::Hits(_, found) => {
                ("hits", format!("{found} found"), format!("Matching documents in my shard: {found}."))
            }
            Msg::Answer(_, ret @ Ret::Found(shards, all, found)) => {
                let sentence =
                    format!("{shards} of {all} shards have answered. Matching documents: {found}.");
                ("answer", ret.to_string(), sentence)
            }
            Msg::Answer(_, ret) => {
                ("answer", ret.to_string(), "Some shards are late, and I give no partial results.".to_owned())
            }
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Deadline(_) => "deadline",
            Timer::Patience => "the client's patience",
        }
        .to_owned()
    }
}

impl Pictures for Search {
    fn status(&self, state: &State, (): &()) -> Status {
        let (role, weight) = match state {
            State::Aggregator(_) => ("aggregator", Weight::Thick),
            State::Shard => ("shard", Weight::Thin),
            State::Client(_) => ("client", Weight::Thin),
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, state: &State, (): &()) -> View {
        match state {
            State::Aggregator(searches) => {
                let add_search = |view: View, (op, gathered): (&OpId, &PartialResult)| {
                    view.field(
                        "search",
                        format!("{op}: {} shards, {}", gathered.shards.len(), gathered.found),
                    )
                };
                searches.iter().fold(View::default(), add_search)
            }
            State::Shard => View::default().field("documents", "its share"),
            State::Client(Client { calls, requests, harvest, .. }) => View::default()
                .field("waiting", calls.waiting())
                .field("yield", format!("{} of {} searches", requests.1, requests.0))
                .field("harvest", format!("{} of {} shards", harvest.1, harvest.0)),
        }
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        let Some(State::Aggregator(searches)) = state else { return Vec::new() };
        let Some((op, gathered)) = searches.iter().next() else { return Vec::new() };
        vec![
            Picture::set("answered", gathered.shards.iter().map(Item::new)),
            Picture::timer("deadline", self.describe_timer(&Timer::Deadline(*op))),
        ]
    }
}

impl Measures for Search {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match *ret {
            Ret::Found(shards, all, _) => call::Answer::value(ret).covering(shards.into(), all.into()),
            Ret::Refused(..) => CallStatus::Refused.into(),
            Ret::NoAnswer => CallStatus::Unknown.into(),
        })
    }
}

fn hits(shard: NodeId, shards: usize, query: &Query) -> u32 {
    let mine = DOCUMENTS.iter().skip(usize::from(shard.number()) - 1).step_by(shards);
    mine.filter(|title| title.contains(&query.0)).count() as u32
}

impl PartialResult {
    /// Names the shards that have not replied. Empty unless the step is inspected.
    fn late(&self, ctx: &Ctx<'_, Search>) -> String {
        if !ctx.is_inspected() {
            return String::new();
        }
        words::servers(&ctx.peers().filter(|shard| !self.shards.contains(shard)).collect_vec())
    }
}

impl Search {
    /// Uses long-tailed latency, which matters when one request fans out to many machines (Dean and Barroso, *The Tail
    /// at Scale*, 2013).
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(5)) };
        scenario.network.latency = Latency::LogNormal { median: Ns::ms(20), p99: Ns::ms(120) };
        scenario.workload.clients = 2;
        scenario.workload.every = Ns::ms(150);
        let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
        scenario.workload.ops = vec![op("search consensus", 2), op("search distributed", 1)];
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let cut = |harvest: &str| {
            let mut scenario = Self::scenario(None);
            scenario.params.insert("harvest".to_owned(), harvest.into());
            scenario.network.latency = Latency::default();
            let alone = NodeId::server(4);
            let rest = scenario.node_set().iter().filter(|&node| node != alone).collect_vec();
            let groups = vec![vec![alone], rest];
            let action = Action::Partition { groups, until: Some(Ns::ms(2_500)), one_way: false };
            scenario.push(Ns::s(1), action);
            scenario
        };
        vec![
            ("A shard is cut off: three quarters of an answer", cut("partial")),
            ("A shard is cut off: no answer at all", cut("full")),
        ]
    }

    fn on_aggregator(
        &self,
        searches: &mut Map<OpId, PartialResult>,
        event: Event<'_, Search>,
        ctx: &mut Ctx<'_, Search>,
    ) {
        let shards = ctx.server_count() as u16 - 1;
        match event {
            Event::Message { msg: Msg::Ask(op, _), .. } if searches.contains_key(op) => {
                ctx.note(|| format!("{AGGREGATOR} ignores the duplicate: this search is under way."));
            }
            Event::Message { from, msg: Msg::Ask(op, query) } => {
                ctx.note(|| {
                    format!("{AGGREGATOR} asks every shard, and waits for at most {}.", self.params.deadline)
                });
                searches.insert(*op, PartialResult { client: from, shards: Set::new(), found: 0 });
                for shard in ctx.peers() {
                    ctx.send(shard, Msg::Look(*op, query.clone()));
                }
                ctx.set_timer_after(Timer::Deadline(*op), self.params.deadline);
            }
            Event::Message { from, msg: Msg::Hits(op, found) } => {
                let Some(gathered) = searches.get_mut(op) else {
                    return ctx.note(|| {
                        format!("{from} is too late: {AGGREGATOR} has already answered this search.")
                    });
                };
                if gathered.shards.insert(from) {
                    gathered.found += found;
                }

                let come = gathered.shards.len();
                if come != usize::from(shards) {
                    let late = gathered.late(ctx);
                    ctx.note(|| {
                        format!("{come} of {shards} shards have answered. {AGGREGATOR} waits for {late}.")
                    });
                    let peers = ctx.peers();
                    let count = || Count::new(peers, gathered.shards.iter().copied(), shards.into());
                    return ctx.count(("search", op), count, || {
                        format!("{AGGREGATOR} waits for {late}: it has {come} of {shards} answers")
                    });
                }

                let found = gathered.found;
                ctx.note(|| {
                    format!("All shards have answered in time, so {AGGREGATOR} returns the complete result.")
                });
                ctx.cancel(Timer::Deadline(*op));
                ctx.send(gathered.client, Msg::Answer(*op, Ret::Found(shards, shards, found)));
                ctx.headline(Rank::Step, ("search", op), || {
                    format!("{AGGREGATOR} has the full harvest: {shards} of {shards} shards, {found} found")
                });
                searches.remove(op);
            }
            Event::Timer(Timer::Deadline(op)) => {
                let Some(gathered) = searches.remove(&op) else { return };
                let come = gathered.shards.len() as u16;
                let ret = match self.params.harvest {
                    Harvest::Partial => Ret::Found(come, shards, gathered.found),
                    Harvest::Full => Ret::Refused(come, shards),
                };

                let is_partial = self.params.harvest == Harvest::Partial;
                let late = gathered.late(ctx);
                ctx.note(|| {
                    let then = if is_partial {
                        "returns what it has, and loses harvest"
                    } else {
                        "refuses to answer, and loses yield"
                    };
                    format!("At the deadline {come} of {shards} shards have answered. {AGGREGATOR} {then}.")
                });
                ctx.send(gathered.client, Msg::Answer(op, ret));
                ctx.headline(Rank::Turn, ("search", op), || match is_partial {
                    true => format!(
                        "{AGGREGATOR} answers without {late}: {come} of {shards} shards, {} found",
                        gathered.found
                    ),
                    false => format!("{AGGREGATOR} refuses to answer: no result from {late} in time"),
                });
            }
            _ => {}
        }
    }
}

impl Client {
    fn on(&mut self, params: &Params, event: Event<'_, Search>, ctx: &mut Ctx<'_, Search>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, .. } => {
                if self.calls.current().is_some() {
                    ctx.note(|| format!("{me} queues this search until its previous one has ended."));
                }
                self.calls.submit(Call { id, op, at: None });
            }
            Event::Message { msg: Msg::Answer(op, ret), .. }
                if self.calls.current().is_some_and(|call| call.id == *op) =>
            {
                ctx.cancel(Timer::Patience);
                self.finish(*ret, ctx);
            }
            Event::Message { .. } => {
                return ctx.note(|| format!("{me} ignores this answer: it no longer waits for it."));
            }
            Event::Timer(_) => self.finish(Ret::NoAnswer, ctx),
        }
        if let Some(call) = self.calls.start_next() {
            ctx.note(|| format!("{me} sends its search to the aggregator, {AGGREGATOR}."));
            ctx.send(AGGREGATOR, Msg::Ask(call.id, call.op.clone()));
            ctx.set_timer_after(Timer::Patience, params.deadline + PATIENCE);
        }
    }

    fn finish(&mut self, ret: Ret, ctx: &mut Ctx<'_, Search>) {
        let Some(call) = self.calls.finish() else { return };
        self.requests.0 += 1;
        if let Ret::Found(shards, all, _) = ret {
            self.requests.1 += 1;
            self.harvest.0 += u32::from(all);
            self.harvest.1 += u32::from(shards);
        }

        let me = ctx.me();
        ctx.note(|| match ret {
            Ret::Found(shards, all, _) => {
                format!("{me}'s answer reflects {shards} of {all} shards: that is its harvest.")
            }
            Ret::Refused(..) => format!("{me} is refused a result, which lowers the yield."),
            Ret::NoAnswer => format!("{me} gives up without an answer, which lowers the yield."),
        });
        self.last = Some(ret);
        ctx.reply(call.id, ret);
    }
}

/// Checks every search for full harvest, or for full yield. A late shard violates one of the two.
#[derive(Clone, Debug)]
struct SearchGuarantee {
    name: &'static str,
    /// Returns the reason if a result violates the guarantee.
    denied: fn(Ret) -> Option<String>,
    /// The number of each client's searches already checked.
    over: Map<NodeId, u32>,
}

impl SearchGuarantee {
    fn new(name: &'static str, denied: fn(Ret) -> Option<String>) -> SearchGuarantee {
        SearchGuarantee { name, denied, over: Map::new() }
    }
}

fn harvested(ret: Ret) -> Option<String> {
    match ret {
        Ret::Found(shards, all, _) if shards < all => {
            Some(format!("is told what {shards} of {all} shards have found: the rest is missing."))
        }
        _ => None,
    }
}

fn answered(ret: Ret) -> Option<String> {
    match ret {
        Ret::Found(..) => None,
        Ret::Refused(shards, all) => {
            Some(format!("is refused an answer, though {shards} of {all} shards had one."))
        }
        Ret::NoAnswer => Some("has heard nothing, and gives up.".to_owned()),
    }
}

impl Monitor<Search> for SearchGuarantee {
    fn name(&self) -> &'static str {
        self.name
    }

    fn observe(&mut self, seen: Seen<'_, Search>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let Some(State::Client(client)) = seen.state else { return };
        let over = client.requests.0;
        if std::mem::replace(self.over.or_default(node), over) < over
            && let Some(why) = client.last.and_then(self.denied)
        {
            report.violated(format!("{node} {why}"), []);
        }
    }
}
