//! A search index in shards with several copies each, after Elasticsearch. It adds writes, ranking and pages to
//! [`lightcone_consistency::search`].
//!
//! - Server A coordinates. The other servers are assigned to shards round-robin: with two shards, B and D keep the
//!   first.
//! - A document is a letter and its score, such as `m95`. The letter chooses the shard, and every search matches all
//!   documents.
//! - A copy finds a new document by its id at once, and by search only after its next *refresh*.
//! - A search asks one copy of each shard for its best `from + size` hits, and merges them. At the deadline it answers
//!   with the shards that it has.
//! - A copy ranks equal scores in the order in which it got the documents, unless the id breaks ties.
//!
//! A sends a write straight to all copies. No copy is a primary, and a copy that misses a write is never repaired.

use std::cmp::Reverse;
use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{params, variants, waits};
use lightcone_consistency::search::AGGREGATOR;
use lightcone_sim::exploration::explored;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{
    Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words, call_words,
};
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use self::coordinator::Coordinator;
use crate::captions::{agreeing, counted, few};

mod coordinator;
mod invariants;

/// The upper limit on a search's `from + size`.
const WINDOW_MAX: usize = 10_000;
const DOCUMENTS_MAX: u16 = 2_000;
/// The maximum number of documents listed in a label or a picture.
const SHOWN_MAX: usize = 6;

#[derive(Debug)]
pub struct Index {
    params: Params,
    servers: u16,
    shards: u16,
}

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct => "the rule that is left out: correct or own-page",
        pub copies: u16 = 2 => "how many servers keep each shard, at least",
        pub documents: u16 = 8 => "how many documents there are at first",
        pub refresh: Ns = Ns::s(1)
            => "from a copy's first new document until searches find it, in ns of local time",
        pub deadline: Ns = Ns::ms(200) => "how long the shards have to answer, in ns of local time",
        pub sticky: bool = false
            => "whether a client always reads the same copies; otherwise the copies take turns",
        pub tiebreak: bool = false
            => "whether the id orders documents of equal score; otherwise their arrival at a copy does",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// Each shard skips `from` hits of its own, and sends only `size`.
        OwnPage => "each shard sends all hits up to the page's end",
    }
}

/// A document: a letter, and its score.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Document(char, u32);

impl fmt::Display for Document {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.0, self.1)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Index(Document),
    Find(Document),
    /// `Search(from, size)` skips the best `from` documents and returns the next `size`.
    Search(usize, usize),
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Index(document) => write!(f, "index {document}"),
            Op::Find(document) => write!(f, "find {document}"),
            Op::Search(from, size) => write!(f, "search {from} {size}"),
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let document = |word: &str| {
            let letter = word.chars().next().filter(char::is_ascii_lowercase)?;
            Some(Document(letter, word[1..].parse().ok()?))
        };
        let page = |from: &str, size: &str| {
            let (from, size): (usize, usize) = (from.parse().ok()?, size.parse().ok()?);
            (from.saturating_add(size) <= WINDOW_MAX).then_some(Op::Search(from, size))
        };
        let op = match text.split_whitespace().collect_vec()[..] {
            ["index", word] => document(word).map(Op::Index),
            ["find", word] => document(word).map(Op::Find),
            ["search", from, size] => page(from, size),
            _ => None,
        };
        op.ok_or_else(|| {
            format!(
                "write `index m95` or `find m95`, with a letter and a score, or `search FROM SIZE`, with a sum \
                 up to {WINDOW_MAX}"
            )
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// All copies have the document.
    Ok,
    /// Whether the copy that was asked has the document.
    Found(bool),
    /// A search result: (shards that answered, total shards, hits).
    Page(u16, u16, Vec<Document>),
    /// The outcome is unknown.
    NoAnswer,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Ok => f.write_str("ok"),
            Ret::Found(is_found) => f.write_str(if *is_found { "found" } else { "not found" }),
            Ret::Page(shards, all, page) => write!(f, "{shards}/{all}: {}", page.iter().join_or(" ", "none")),
            Ret::NoAnswer => f.write_str("no answer"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(OpId, Op),
    /// The coordinator forwards an operation to a copy of a shard.
    Scatter(OpId, Op),
    /// A copy's answer: the documents that it has stored or found.
    Hits(OpId, Vec<Document>),
    Answer(OpId, Ret),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Refresh,
    Deadline(OpId),
    Patience,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Coordinator(Coordinator),
    /// A copy of a shard, with its number of searchable documents.
    Copy(usize),
    /// A client's calls, and its last completed operation with the result.
    Client(Calls<Op>, Option<(Op, Ret)>),
}

/// A shard copy's documents, in order of arrival.
pub type Disk = List<Document>;

fn listed(documents: &[Document]) -> String {
    if documents.len() > SHOWN_MAX {
        return format!("{} hits", documents.len());
    }
    documents.iter().join_or(" ", "none")
}

impl Index {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Self::NAME, nodes.unwrap_or(5)) };
        scenario.workload.every = Ns::ms(200);
        let ops = ["index m10{n}", "search 0 2", "search 2 2"];
        scenario.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
        scenario
    }

    fn shard_of(&self, Document(letter, _): Document) -> u16 {
        (letter as u16 - u16::from(b'a')) % self.shards
    }

    fn shard_at(&self, copy: NodeId) -> u16 {
        copy.number().saturating_sub(1) % self.shards
    }

    fn initial(&self) -> impl Iterator<Item = Document> {
        (0..u32::from(self.params.documents))
            .map(|n| Document(char::from(b'a' + (n % 26) as u8), 10 + n * 37 % 89))
    }

    /// Best first. Without `tiebreak`, equal scores stay in the given order.
    fn ranked(&self, documents: impl Iterator<Item = Document>) -> Vec<Document> {
        let key =
            |&Document(letter, score): &Document| (Reverse(score), self.params.tiebreak.then_some(letter));
        documents.sorted_by_key(key).collect()
    }

    fn searchable(&self, disk: &Disk, visible: usize) -> Vec<Document> {
        self.ranked(disk.iter().take(visible).copied())
    }

    fn on_copy(&self, visible: usize, id: OpId, op: Op, ctx: &mut Ctx<'_, Index>) -> Vec<Document> {
        let me = ctx.me();
        let disk = ctx.stable().clone();
        match op {
            Op::Index(document) => {
                if disk.iter().contains(&document) {
                    ctx.note(|| format!("{me} already has {document}, and only confirms it."));
                } else {
                    ctx.note(|| format!("{me} stores {document}. Searches miss it until the next refresh."));
                    ctx.persist(|disk| disk.push_back(document));
                    ctx.headline(Rank::Step, ("store", document), || {
                        format!("{me} stores {document}: not searchable yet")
                    });
                    if disk.len() == visible {
                        ctx.set_timer_after(Timer::Refresh, self.params.refresh);
                    }
                }
                vec![document]
            }
            Op::Find(document) => {
                let found = disk.iter().copied().filter(|it| *it == document).collect_vec();
                if found.is_empty() {
                    ctx.note(|| format!("{me} does not have {document}."));
                } else {
                    ctx.note(|| format!("{me} finds {document} by its id, which needs no refresh."));
                    ctx.headline(Rank::Step, ("find", id), || format!("{me} finds {document}: by its id"));
                }
                found
            }
            Op::Search(from, size) => {
                let skipped = if self.params.variant == Variant::OwnPage { from } else { 0 };
                let hits =
                    self.searchable(&disk, visible).into_iter().take(from + size).skip(skipped).collect_vec();

                let hidden = || few(disk.iter().skip(visible), "document");
                if visible < disk.len() {
                    ctx.note(|| {
                        format!(
                            "{me} sends {}. It cannot search {} before its refresh.",
                            counted(hits.len(), "hit"),
                            hidden()
                        )
                    });
                    ctx.headline(Rank::Step, ("miss", id), || {
                        format!("{me} leaves out {}: it has not refreshed", hidden())
                    });
                } else {
                    ctx.note(|| {
                        format!(
                            "{me} ranks its {}, and sends {}.",
                            counted(visible, "document"),
                            listed(&hits)
                        )
                    });
                }
                hits
            }
        }
    }

    fn refresh(visible: &mut usize, ctx: &mut Ctx<'_, Index>) {
        let me = ctx.me();
        let disk = ctx.stable().clone();
        let before = std::mem::replace(visible, disk.len());

        let news = || {
            let is = agreeing(disk.len().saturating_sub(before), "is", "are");
            format!("{me} refreshes: {} {is} searchable", few(disk.iter().skip(before), "document"))
        };
        ctx.note(|| news() + ".");
        ctx.headline(Rank::Step, ("refresh", disk.last()), news);
    }

    fn on_client(
        &self,
        (calls, last): (&mut Calls<Op>, &mut Option<(Op, Ret)>),
        event: Event<'_, Index>,
        ctx: &mut Ctx<'_, Index>,
    ) {
        let me = ctx.me();
        let ret = match event {
            Event::Op { id, op, .. } => {
                calls.submit(Call { id, op, at: None });
                None
            }
            Event::Message { msg: Msg::Answer(id, ret), .. }
                if calls.current().is_some_and(|it| it.id == *id) =>
            {
                ctx.note(|| match ret {
                    Ret::Ok => format!("{me} learns that every copy of the shard has the document."),
                    Ret::Found(true) => format!("{me} learns that the document exists."),
                    Ret::Found(false) => format!("{me} learns that the copy lacks the document."),
                    Ret::Page(shards, all, _) => format!("{me} has its page, from {shards} of {all} shards."),
                    Ret::NoAnswer => format!("{me} cannot tell the call's outcome: a copy has not answered."),
                });
                ctx.cancel(Timer::Patience);
                Some(ret.clone())
            }
            Event::Message { .. } => {
                ctx.note(|| format!("{me} ignores the answer: that call is over."));
                None
            }
            Event::Timer(_) => {
                ctx.note(|| format!("{me} has no answer from {AGGREGATOR}, and gives up."));
                Some(Ret::NoAnswer)
            }
        };

        if let Some(ret) = ret
            && let Some(call) = calls.finish()
        {
            *last = Some((call.op, ret.clone()));
            ctx.reply(call.id, ret);
        }

        if let Some(call) = calls.start_next() {
            ctx.note(|| {
                format!("{me} sends “{}” to the coordinator, {AGGREGATOR}.", call_words::<Index>(&call.op))
            });
            let patience = self.params.deadline + Ns::ms(500);
            ctx.send(AGGREGATOR, Msg::Ask(call.id, call.op));
            ctx.set_timer_after(Timer::Patience, patience);
        }
    }
}

impl Protocol for Index {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "index";
    const TITLE: &'static str = "Search index";
    const SUMMARY: &'static str =
        "Searches documents that are spread over shards, and merges their best hits into one page";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["index m95", "find m95", "search 0 2", "search 2 2"],
        spoken: &[("search 0 {}", "search the best {}"), ("search {} {}", "search past {} for {} more")],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Index, String> {
        if nodes.servers < 2 {
            return Err("there must be at least two servers: the coordinator and a shard".to_owned());
        }
        if params.copies == 0 || params.documents > DOCUMENTS_MAX {
            return Err(format!("`copies` must be at least 1, and `documents` at most {DOCUMENTS_MAX}"));
        }
        waits::check(&[("refresh", params.refresh), ("deadline", params.deadline)])?;
        Ok(Index { servers: nodes.servers, shards: ((nodes.servers - 1) / params.copies).max(1), params })
    }

    fn disk(&self, node: NodeId) -> Disk {
        let mut disk = Disk::new();
        if node != AGGREGATOR && !node.is_client() {
            self.initial()
                .filter(|it| self.shard_of(*it) == self.shard_at(node))
                .for_each(|it| disk.push_back(it));
        }
        disk
    }

    fn boot(&self, ctx: &mut Ctx<'_, Index>) -> State {
        match ctx.me() {
            AGGREGATOR => State::Coordinator(Coordinator::default()),
            me if me.is_client() => State::Client(Calls::new(AGGREGATOR), None),
            _ => State::Copy(ctx.stable().len()),
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Index>, ctx: &mut Ctx<'_, Index>) {
        match (state, event) {
            (State::Coordinator(coordinator), event) => coordinator.on(self, event, ctx),
            (State::Client(calls, last), event) => self.on_client((calls, last), event, ctx),
            (State::Copy(visible), Event::Message { from, msg: &Msg::Scatter(id, op) }) => {
                let hits = self.on_copy(*visible, id, op, ctx);
                ctx.send(from, Msg::Hits(id, hits));
            }
            (State::Copy(visible), Event::Timer(_)) => Self::refresh(visible, ctx),
            (State::Copy(_), _) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Index>>> {
        explored::monitors()
    }

    fn checks(&self, invariant: &str) -> bool {
        invariant != invariants::RANK_ALIKE || self.servers - 1 > self.shards
    }

    fn promises(&self) -> Promises {
        Promises::invariants(Hazards::ASYNCHRONOUS)
            .invariant(invariants::RANK_ALIKE, self.params.tiebreak.then_some(Hazards::ASYNCHRONOUS))
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[3, 5])
            .option(&["tiebreak=true"])
            .option(&["sticky=true"])
            .workload(&["index m9{n}", "index o9{n}", "find m91", "search 0 2"])
            .workload(&["search 0 2", "search 2 2", "search 1 4"])
    }
}

impl Words for Index {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Ask(_, op) => ("ask", op.to_string(), format!("Please {}.", call_words::<Index>(op))),
            Msg::Scatter(_, Op::Search(from, size)) if self.params.variant == Variant::Correct => {
                ("scatter", format!("best {}?", from + size), format!("Send your best {} hits.", from + size))
            }
            Msg::Scatter(_, op) => {
                ("scatter", op.to_string(), format!("Please {} in your copy.", call_words::<Index>(op)))
            }
            Msg::Hits(_, hits) => ("hits", listed(hits), format!("My copy has: {}.", listed(hits))),
            Msg::Answer(_, Ret::Page(shards, all, page)) => {
                ("answer", listed(page), format!("From {shards} of {all} shards: {}.", listed(page)))
            }
            Msg::Answer(_, ret) => ("answer", ret.to_string(), format!("The result is: {ret}.")),
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Refresh => "refresh",
            Timer::Deadline(_) => "deadline",
            Timer::Patience => "the client's patience",
        }
        .to_owned()
    }
}

impl Pictures for Index {
    fn status(&self, state: &State, _: &Disk) -> Status {
        let (role, weight) = match state {
            State::Coordinator(_) => ("gathers", Weight::Thick),
            State::Copy(_) if self.servers - 1 > self.shards => ("shard copy", Weight::Thin),
            State::Copy(_) => ("shard", Weight::Thin),
            State::Client(..) => ("client", Weight::Thin),
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        let view = View::default();
        match state {
            State::Coordinator(coordinator) => view.field("hits fetched", coordinator.fetched),
            State::Copy(visible) => view.durable("documents", disk.len()).field("searchable", visible),
            State::Client(calls, _) => view.field("waiting calls", calls.waiting()),
        }
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        let Some(&State::Copy(visible)) = state else { return Vec::new() };
        let unsearchable = disk.iter().skip(visible).map(|it| Item::new(it).standing(Standing::Tentative));
        let ranking = self.searchable(disk, visible).into_iter().take(SHOWN_MAX).map(Item::new);
        vec![
            Picture::set("ranking", unsearchable.chain(ranking)),
            Picture::timer("refresh", self.describe_timer(&Timer::Refresh)),
        ]
    }
}

impl Measures for Index {
    fn gauges(&self, state: &State, disk: &Disk) -> Vec<Gauge> {
        match state {
            State::Coordinator(coordinator) => vec![Gauge::total("hits fetched", coordinator.fetched)],
            State::Copy(visible) => vec![Gauge::level("lag", disk.len() - visible)],
            State::Client(..) => Vec::new(),
        }
    }

    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match *ret {
            Ret::Ok => CallStatus::Ok.into(),
            Ret::Found(_) => call::Answer::value(ret),
            Ret::Page(shards, all, _) => call::Answer::value(ret).covering(shards.into(), all.into()),
            Ret::NoAnswer => CallStatus::Unknown.into(),
        })
    }
}
