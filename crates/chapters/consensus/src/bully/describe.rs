//! Labels and descriptions of the bully election's messages, timers and state.

use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::{MsgView, View};

use super::{Msg, Procedure, StateVector, Timer, colour, names};

pub(super) fn server(vector: &StateVector) -> View {
    View::default()
        .durable("status", vector.standing)
        .durable("coordinator", vector.follows().text_or("nobody"))
        .durable("halted by", vector.halted_by.text_or("nobody"))
        .durable("task", names(&vector.task))
}

pub(super) fn timer(timer: Timer) -> &'static str {
    match timer {
        Timer::Recovery => "first election",
        Timer::NoAnswer => "answer timeout",
        Timer::Check => "check the others",
        Timer::Timeout => "coordinator timeout",
    }
}

pub(super) fn message(msg: &Msg) -> MsgView {
    match msg {
        Msg::Call(procedure) => call(procedure),
        Msg::Return(procedure, is_normal) => answer(procedure, *is_normal),
        Msg::Who(_) => view("who", "who leads?", "Who is your coordinator?".to_owned()),
        Msg::Follows(_, None) => view("follows", "nobody", "I have no coordinator.".to_owned()),
        Msg::Follows(_, Some(node)) => {
            let epoch = Some(colour(*node));
            MsgView { epoch, ..view("follows", &node.to_string(), format!("My coordinator is {node}.")) }
        }
    }
}

pub(super) fn view(kind: &'static str, label: &str, sentence: String) -> MsgView {
    MsgView { kind, label: label.to_owned(), sentence, epoch: None, routine: false }
}

fn call(procedure: &Procedure) -> MsgView {
    match procedure {
        Procedure::AreYouThere => view("AreYouThere", "up?", "Are you up?".to_owned()),
        Procedure::AreYouNormal => MsgView {
            routine: true,
            ..view("AreYouNormal", "normal?", "Are you at work on your task?".to_owned())
        },
        Procedure::Halt(by) => {
            let sentence =
                format!("Drop what you do and follow nobody: {by} is about to become the coordinator.");
            MsgView { epoch: Some(colour(*by)), ..view("Halt", "halt", sentence) }
        }
        Procedure::NewCoordinator(by) => {
            let sentence = format!("{by} is the new coordinator.");
            MsgView { epoch: Some(colour(*by)), ..view("NewCoordinator", &format!("leader {by}"), sentence) }
        }
        Procedure::Ready(by, task) => {
            let sentence = format!("This is your task: the work is shared by {}.", names(task));
            MsgView { epoch: Some(colour(*by)), ..view("Ready", "ready", sentence) }
        }
    }
}

fn answer(procedure: &Procedure, is_normal: bool) -> MsgView {
    match procedure {
        Procedure::AreYouThere => view("answer", "yes", "I am up.".to_owned()),
        Procedure::AreYouNormal if is_normal => {
            MsgView { routine: true, ..view("answer", "yes", "I am at work on my task.".to_owned()) }
        }
        Procedure::AreYouNormal => view("answer", "no", "I have no task.".to_owned()),
        Procedure::Halt(_) => view("answer", "halted", "I have halted.".to_owned()),
        Procedure::NewCoordinator(_) | Procedure::Ready(..) => {
            view("answer", "ok", "I have heard you.".to_owned())
        }
    }
}
