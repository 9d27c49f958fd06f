//! Nodes and messages for a reader.

use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::{Disk, Msg, Phase, Ret, State, Step};
use crate::lean::StrExt;

pub(super) fn status(state: &State, disk: &Disk) -> Status {
    let (role, weight) = match state {
        State::Client(_) => ("client", Weight::Thin),
        State::Server if disk.steps.values().any(|step| *step == Step::Done) => ("booked", Weight::Thick),
        State::Server => ("server", Weight::Thin),
    };
    Status { role, weight, epoch: None }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Client(calls) => View::default().field("waiting", calls.waiting()),
        State::Server => server(disk),
    }
}

fn server(disk: &Disk) -> View {
    let view = disk.sagas.iter().fold(View::default(), |view, (id, (_, phase))| {
        let text = match phase {
            Phase::Forward(server) => format!("{id}: {server} does its step"),
            Phase::Back(server) => format!("{id}: {server} undoes its step"),
            Phase::Ended(ret) => format!("{id}: {ret}"),
        };
        view.durable("saga", text)
    });
    disk.steps.iter().fold(view, |view, (id, step)| {
        let text = if *step == Step::Done { "done" } else { "undone" };
        view.durable("step", format!("{id}: {text}"))
    })
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence) = match msg {
        Msg::Ask(_, op) => ("ask", op.to_string(), format!("Please: {op}.")),
        Msg::Answer(_, Ret::Booked) => ("answer", "booked".owned(), "All steps are done.".owned()),
        Msg::Answer(_, Ret::Undone) => {
            ("answer", "undone".owned(), "One step failed, and all others are undone.".owned())
        }
        Msg::Answer(_, ret) => ("answer", ret.to_string(), format!("I have {ret}.")),
        Msg::Do(..) => ("do", "do".owned(), "Do your step, and commit it.".owned()),
        Msg::Did(_, true) => ("done", "done".owned(), "My step is done.".owned()),
        Msg::Did(_, false) => ("done", "no".owned(), "I cannot do my step.".owned()),
        Msg::Undo(_) => ("undo", "undo".owned(), "Another step has failed: undo yours.".owned()),
        Msg::Undid(_, true) => ("undone", "undone".owned(), "My step is undone.".owned()),
        Msg::Undid(_, false) => ("undone", "too late".owned(), "My step cannot be undone.".owned()),
    };
    MsgView { kind, label, sentence, epoch: None, routine: false }
}
