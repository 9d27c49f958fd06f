//! The textbook's messages. The released [`Msg`] cannot take further variants, so each travels as its counterpart in
//! Garcia-Molina's paper.

use lightcone_sim::NodeId;
use lightcone_sim::protocol::MsgView;

use crate::bully::describe::view;
use crate::bully::{Msg, Procedure, colour};

#[derive(Clone, Copy)]
pub(super) enum Message {
    Election,
    Ok,
    Coordinator(NodeId),
    Heartbeat,
}

impl From<Message> for Msg {
    fn from(message: Message) -> Msg {
        match message {
            Message::Election => Msg::Call(Procedure::AreYouThere),
            Message::Ok => Msg::Return(Procedure::AreYouThere, false),
            Message::Coordinator(winner) => Msg::Call(Procedure::NewCoordinator(winner)),
            Message::Heartbeat => Msg::Call(Procedure::AreYouNormal),
        }
    }
}

impl Message {
    /// `None` for a message from or to a client.
    pub(super) fn of(msg: &Msg) -> Option<Message> {
        match msg {
            Msg::Call(Procedure::AreYouThere) => Some(Message::Election),
            Msg::Return(Procedure::AreYouThere, _) => Some(Message::Ok),
            Msg::Call(Procedure::NewCoordinator(winner)) => Some(Message::Coordinator(*winner)),
            Msg::Call(Procedure::AreYouNormal) => Some(Message::Heartbeat),
            _ => None,
        }
    }

    pub(super) fn describe(self) -> MsgView {
        match self {
            Message::Election => view("Election", "Election", "I hold an election. Are you up?".to_owned()),
            Message::Ok => view("OK", "OK", "I am up, and I take over the election.".to_owned()),
            Message::Coordinator(winner) => {
                let sentence = format!("{winner} has won the election, and is the coordinator.");
                MsgView { epoch: Some(colour(winner)), ..view("Coordinator", "Coordinator", sentence) }
            }
            Message::Heartbeat => {
                MsgView { routine: true, ..view("Heartbeat", "heartbeat", "I am still up.".to_owned()) }
            }
        }
    }
}
