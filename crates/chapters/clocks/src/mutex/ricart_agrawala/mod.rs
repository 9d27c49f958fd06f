//! Ricart and Agrawala, *An Optimal Algorithm for Mutual Exclusion in Computer Networks* (Communications of the ACM 24,
//! 1981).
//!
//! A process sends a timestamped request to all others, and enters when each has replied. A process replies at once,
//! unless it is inside or has an earlier request of its own. Then it defers the reply until it leaves. Of two equal
//! timestamps, the lower name is the earlier one.
//!
//! A reply does the work of Lamport's acknowledgement and of his release. So an entry takes 2(n − 1) messages, and not
//! 3(n − 1). Messages may overtake each other, so the channels only drop duplicates and, with `resend`, repeat.
//!
//! **Differences from the paper.** The paper numbers a request with one more than the highest number that the process
//! has seen, and its replies carry no number. Here processes keep Lamport clocks, as under the other algorithm, so a
//! reply has a time too. A crashed process is never replaced, so it blocks every later request.

mod facts;

use itertools::Itertools;
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{MsgView, View};
use lightcone_sim::{Ctx, NodeId};

use self::facts::ProcessFact as Fact;
use super::algorithm::Algorithm;
use super::facts::ProcessFact as SharedFact;
use super::messages::{Body, Request, Timer};
use super::process::Process;
use super::{Mutex, describe};

#[derive(Debug)]
pub(super) struct RicartAgrawala;

impl Algorithm for RicartAgrawala {
    fn needs_fifo(&self, _: &Mutex) -> bool {
        false
    }

    fn handle(
        &self,
        mutex: &Mutex,
        process: &mut Process,
        from: NodeId,
        body: Body,
        ctx: &mut Ctx<'_, Mutex>,
    ) {
        match body {
            Body::Enter(op) => {
                process.callers.push(op);
                match process.mine {
                    None => request(mutex, process, ctx),
                    Some(mine) => ctx.report(SharedFact::QueuesCall { from, mine }),
                }
            }
            Body::Request(theirs) => {
                process.advance_clock(theirs.time, ctx);
                on_request(process, theirs, ctx);
            }
            Body::Acknowledge { time, .. } => {
                // Only replies count as heard. A reply is later than its request, and earlier than the next one.
                process.hear(from, time, ctx);
                enter_if_granted(mutex, process, ctx);
            }
            Body::Release { .. } | Body::Done(..) => {}
        }
    }

    fn leave(&self, mutex: &Mutex, process: &mut Process, ctx: &mut Ctx<'_, Mutex>) {
        let Some(mine) = process.mine.take().filter(|_| process.inside) else { return };

        let time = process.tick();
        let deferred = deferred(process);
        ctx.report(Fact::Leaves { deferred: &deferred });
        process.inside = false;
        for of in std::mem::take(&mut process.queue) {
            process.channels.send(of.process, Body::Acknowledge { time, of }, ctx);
        }
        ctx.report(Fact::HasLeft { mine, deferred: &deferred });

        process.answer_caller(mine, ctx);
        if !process.callers.is_empty() {
            request(mutex, process, ctx);
        }
    }

    fn view(&self, mutex: &Mutex, process: &Process) -> View {
        let mut view = View::default()
            .field("clock", process.clock)
            .field("request", process.mine.text_or("none"))
            .field("deferred", deferred(process).iter().join_or(", ", "nobody"));
        if let Some(mine) = process.mine.filter(|_| !process.inside) {
            let missing = process.missing(mutex.servers().filter(|&node| node != mine.process));
            view = view.field("waits for", missing.iter().join(", "));
        }
        view.field("calls", process.callers.len())
    }

    fn pictures(&self, process: &Process) -> Vec<Picture> {
        vec![
            Picture::set("deferred", process.queue.iter().map(Item::new)),
            Picture::value("Lamport clock", Item::new(process.clock)),
        ]
    }

    fn describe(&self, mutex: &Mutex, body: &Body) -> MsgView {
        let view = describe::message(mutex, body);
        let Body::Acknowledge { time, of } = body else { return view };
        let sentence = format!("I permit your request {of}, and my clock shows {time}.");
        MsgView { kind: "reply", label: format!("reply {time}"), sentence, ..view }
    }

    fn pseudocode(&self) -> &'static str {
        include_str!("rules.txt")
    }
}

/// The processes that wait for this one's reply, by name.
fn deferred(process: &Process) -> Vec<NodeId> {
    process.queue.iter().map(|request| request.process).sorted().collect()
}

fn request(mutex: &Mutex, process: &mut Process, ctx: &mut Ctx<'_, Mutex>) {
    let mine = Request { time: process.tick(), process: ctx.me() };
    ctx.report(Fact::Requests { mine });

    process.mine = Some(mine);
    process.broadcast(&Body::Request(mine), ctx);
    ctx.report(SharedFact::HasRequested { mine });

    enter_if_granted(mutex, process, ctx);
}

fn on_request(process: &mut Process, theirs: Request, ctx: &mut Ctx<'_, Mutex>) {
    match process.mine {
        Some(mine) if process.inside || mine < theirs => {
            ctx.report(Fact::Defers { mine, theirs, is_inside: process.inside });
            process.queue.insert(theirs);
        }
        mine => {
            ctx.report(Fact::Replies { mine, theirs });
            process.channels.send(theirs.process, Body::Acknowledge { time: process.clock, of: theirs }, ctx);
            ctx.report(Fact::HasReplied { mine, theirs });
        }
    }
}

fn enter_if_granted(mutex: &Mutex, process: &mut Process, ctx: &mut Ctx<'_, Mutex>) {
    let Some(mine) = process.mine.filter(|_| !process.inside) else { return };

    let missing = process.missing(ctx.peers());
    if !missing.is_empty() {
        return ctx.report(Fact::LacksReplies { mine, missing: &missing });
    }

    process.inside = true;
    ctx.set_timer_after(Timer::Leave, mutex.params.hold);
    ctx.report(Fact::HasEntered { mine });
}
