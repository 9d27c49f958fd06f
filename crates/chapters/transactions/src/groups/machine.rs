//! Groups as replicated state machines that execute client requests in order.

use std::fmt::{self, Debug, Display};
use std::hash::Hash;

use lightcone_building_blocks::replicated::Record;
use lightcone_consensus::multi;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Ns, Protocol};

use super::asking::{Call, GroupMsg, colour};
use super::{Grouped, HasLog, Replica, words};

/// A protocol whose groups are replicated state machines, with requests `Q` and answers `A`.
pub trait Serves<Q, A>: Grouped + Protocol<Msg = GroupMsg<Q, A>> {
    /// The replicated state.
    type Items: Clone + Default + PartialEq;

    /// Applies a request. All servers of a group apply the logged requests in the same order.
    fn run(&self, items: &mut Self::Items, question: &Q, ctx: &mut Ctx<'_, Self>) -> A;

    /// Whether a later duplicate of this request could write, even if the request changes nothing now. If so, it must
    /// be logged so that the group remembers its answer.
    fn may_write(&self, _question: &Q) -> bool {
        false
    }

    /// The answer to a request that is older than its client's latest. `None` ignores the request.
    fn late(&self) -> Option<A> {
        None
    }

    /// Whether duplicate requests are filtered out.
    fn runs_once(&self) -> bool {
        true
    }

    /// Whether a leader serves reads locally even without a lease, which is unsafe.
    fn trusts_itself(&self) -> bool {
        false
    }
}

#[derive(Clone, Debug, Hash)]
struct Entry<Q> {
    call: Call,
    question: Q,
}

impl<Q: Display> Display for Entry<Q> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.call.client)?;
        self.question.fmt(f)
    }
}

/// A request that a leader has run and answered, for the protocol to put into words.
pub(crate) struct Answered<'a, I, Q, A> {
    pub call: Call,
    pub question: &'a Q,
    pub answer: &'a A,
    /// The replicated state after the request.
    pub items: &'a I,
    /// Whether the group had run this request, or a later one of its client, before.
    pub is_repeat: bool,
}

type Teller<P, I, Q, A> = fn(&P, Answered<'_, I, Q, A>, &mut Ctx<'_, P>);

/// A state machine replica. All fields but `replica` are derived from the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server<I, A> {
    pub replica: Replica,
    pub items: I,
    /// Each client's last request and its answer, for deduplication.
    pub ended: Map<NodeId, (Call, A)>,
    /// For the invariants: a request that was applied twice.
    pub twice: Option<Call>,
}

impl<I, A: Clone> Server<I, A> {
    pub fn start<P, Q>(protocol: &P, ctx: &mut Ctx<'_, P>) -> Server<I, A>
    where
        P: Serves<Q, A, Items = I>,
        I: Clone + Default + PartialEq,
        Q: Clone + Display + Hash + Send + Sync + 'static,
    {
        let replica = Replica::start(protocol, ctx);
        let mut server = Server { replica, items: I::default(), ended: Map::new(), twice: None };
        server.execute(protocol, |_, _, _| {}, ctx);
        server
    }

    pub(crate) fn on_message<P, Q>(
        &mut self,
        protocol: &P,
        from: NodeId,
        msg: &GroupMsg<Q, A>,
        ctx: &mut Ctx<'_, P>,
    ) where
        P: Serves<Q, A, Items = I>,
        I: Clone + Default + PartialEq,
        Q: Clone + Display + Hash + Send + Sync + 'static,
    {
        self.receive(protocol, from, msg, |_, _, _| {}, ctx);
    }

    /// Like `on_message`, and calls `tell` for each request that this server runs and answers.
    pub(crate) fn receive<P, Q>(
        &mut self,
        protocol: &P,
        from: NodeId,
        msg: &GroupMsg<Q, A>,
        tell: Teller<P, I, Q, A>,
        ctx: &mut Ctx<'_, P>,
    ) where
        P: Serves<Q, A, Items = I>,
        I: Clone + Default + PartialEq,
        Q: Clone + Display + Hash + Send + Sync + 'static,
    {
        match msg {
            GroupMsg::Log(msg) => self.replica.on_message(protocol, from, msg, ctx),
            GroupMsg::Ask(call, question) => self.answer_client(protocol, *call, question, tell, ctx),
            GroupMsg::Answer(..) | GroupMsg::NotLeader(..) => return,
        }
        self.execute(protocol, tell, ctx);
    }

    pub(crate) fn on_timer<P, Q>(&mut self, protocol: &P, timer: multi::Timer, ctx: &mut Ctx<'_, P>)
    where
        P: Serves<Q, A, Items = I>,
        I: Clone + Default + PartialEq,
        Q: Clone + Display + Hash + Send + Sync + 'static,
    {
        self.replica.on_timer(protocol, timer, ctx);
        self.execute(protocol, |_, _, _| {}, ctx);
    }

    fn answer_client<P, Q>(
        &mut self,
        protocol: &P,
        call: Call,
        question: &Q,
        tell: Teller<P, I, Q, A>,
        ctx: &mut Ctx<'_, P>,
    ) where
        P: Serves<Q, A, Items = I>,
        I: Clone + PartialEq,
        Q: Clone + Display + Hash + Send + Sync + 'static,
    {
        let me = ctx.me();
        if self.replica.leads().is_none() {
            let leader = self.replica.leader(me).filter(|&leader| leader != me);
            ctx.note(|| words::not_leader(me, leader));
            return ctx.send(call.client, GroupMsg::NotLeader(call, leader));
        }

        if let Some((last, answer)) = self.ended.get(&call.client)
            && call <= *last
            && protocol.runs_once()
        {
            ctx.note(|| {
                if call == *last {
                    format!("{me} has run this request already, and repeats its answer.")
                } else {
                    format!("{me} does not run the request: it has run a later one of {}.", call.client)
                }
            });
            let answer = if call == *last { Some(answer.clone()) } else { protocol.late() };
            return answer
                .into_iter()
                .for_each(|answer| ctx.send(call.client, GroupMsg::Answer(call, answer)));
        }

        let answers_alone = protocol.trusts_itself() || self.replica.leads_alone(protocol, Ns::ZERO, ctx);
        if answers_alone && !protocol.may_write(question) {
            let mut items = self.items.clone();
            let answer = protocol.run(&mut items, question, ctx);
            if items == self.items {
                ctx.note(|| {
                    let how = if protocol.trusts_itself() {
                        "without checking that it leads"
                    } else {
                        "under its lease, without the log"
                    };
                    format!("The request changes nothing, so {me} answers {how}.")
                });
                tell(
                    protocol,
                    Answered { call, question, answer: &answer, items: &items, is_repeat: false },
                    ctx,
                );
                return ctx.send(call.client, GroupMsg::Answer(call, answer));
            }
        }

        ctx.note(|| {
            format!(
                "{me} proposes {}'s request to its group's log, and answers when it is chosen.",
                call.client
            )
        });
        let entry = Entry { call, question: question.clone() };
        self.replica.write(protocol, Record::new(entry, Some(colour(call.client))), ctx);
    }

    /// Applies chosen log entries. Only the leader sends the answers.
    fn execute<P, Q>(&mut self, protocol: &P, tell: Teller<P, I, Q, A>, ctx: &mut Ctx<'_, P>)
    where
        P: Serves<Q, A, Items = I>,
        Q: 'static,
    {
        while let Some((_, record)) = self.replica.next(ctx.stable().log()) {
            let Some(Entry { call, question }) = record.get::<Entry<Q>>() else { continue };
            let is_repeat = self.ended.get(&call.client).is_some_and(|(last, _)| call <= last);
            if is_repeat {
                if protocol.runs_once() {
                    continue;
                }
                self.twice = Some(*call);
            }

            let answer = protocol.run(&mut self.items, question, ctx);
            self.ended.insert(call.client, (*call, answer.clone()));
            if self.replica.leads().is_some() {
                tell(
                    protocol,
                    Answered { call: *call, question, answer: &answer, items: &self.items, is_repeat },
                    ctx,
                );
                ctx.send(call.client, GroupMsg::Answer(*call, answer));
            }
        }
    }
}
