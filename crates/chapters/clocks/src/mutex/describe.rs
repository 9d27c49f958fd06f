//! Mutual exclusion: text for lanes, arrows and the inspector.

use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::facts::names;
use super::messages::Body;
use super::process::Process;
use super::{Mutex, State, Variant};

pub(super) fn status(mutex: &Mutex, state: &State) -> Status {
    let (role, weight, request) = match state {
        State::Client(_) => ("client", Weight::Thin, None),
        State::Gone => ("out", Weight::Thin, None),
        // Broken variants let two in at once. With epochs, the earlier and rightful holder would be drawn as stale.
        State::Process(process) if process.inside => {
            ("inside", Weight::Thick, process.mine.filter(|_| mutex.params.variant == Variant::Correct))
        }
        State::Process(process) if process.mine.is_some() => ("waiting", Weight::Dashed, process.mine),
        State::Process(_) => ("idle", Weight::Thin, None),
    };
    Status { role, weight, epoch: request.map(|request| mutex.number(request)) }
}

pub(super) fn view(mutex: &Mutex, state: &State) -> View {
    match state {
        State::Client(_) => View::default(),
        State::Gone => View::default().field("state", "forgotten in a crash: it takes no part any more"),
        State::Process(process) => mutex.algorithm.view(mutex, process),
    }
}

pub(super) fn process_view(mutex: &Mutex, process: &Process) -> View {
    let heard = process.heard.iter().map(|(node, time)| format!("{node} {time}"));
    let mut view = View::default()
        .field("clock", process.clock)
        .field("request queue", process.queue.iter().join_or(", ", "nothing"))
        .field("last heard", heard.join_or(", ", "nothing"));
    if let Some(mine) = process.mine {
        let peers = mutex.servers().filter(|&node| node != mine.process);
        let missing = process.missing(peers);
        let waits = match (process.inside, missing.is_empty()) {
            (true, _) => "granted".to_owned(),
            (false, true) => "waits for its turn".to_owned(),
            (false, false) => format!("waits to hear from {}", names(&missing)),
        };
        view = view.field("own request", format!("{mine}, {waits}"));
    }
    if process.channels.early() > 0 {
        view = view.field("came early", process.channels.early());
    }
    view.field("calls", process.callers.len())
}

pub(super) fn pictures(process: &Process) -> Vec<Picture> {
    let queue = process.queue.iter().map(|&request| {
        let is_granted = process.inside && process.mine == Some(request);
        Item::new(request).standing(if is_granted { Standing::Firm } else { Standing::Tentative })
    });
    vec![Picture::set("request queue", queue), Picture::value("Lamport clock", Item::new(process.clock))]
}

pub(super) fn message(mutex: &Mutex, body: &Body) -> MsgView {
    let (kind, label, sentence, request) = match *body {
        Body::Enter(_) => ("enter", "enter".to_owned(), "Please enter for me.".to_owned(), None),
        Body::Done(_, request) => (
            "done",
            format!("done {request}"),
            format!("I was inside, with my request {request}."),
            Some(request),
        ),
        Body::Request(request) => (
            "request",
            format!("request {request}"),
            format!("I request the resource; my clock shows {}.", request.time),
            Some(request),
        ),
        Body::Acknowledge { time, of } => (
            "ack",
            format!("ack {time}"),
            format!(
                "Your request {of} is in my queue, and my clock shows {time}: all that I send from now on is later."
            ),
            Some(of),
        ),
        Body::Release { time, of } => (
            "release",
            format!("release {time}"),
            format!("I release the resource: {of} is over, and my clock shows {time}."),
            Some(of),
        ),
    };
    MsgView { kind, label, sentence, epoch: request.map(|request| mutex.number(request)), routine: false }
}
