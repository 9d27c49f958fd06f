//! Display text for messages, using the paper's names.

use lightcone_sim::protocol::MsgView;

use super::Msg;

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence) = match msg {
        Msg::Begin(text) => ("begin", text.to_string(), format!("Tell everybody: “{text}”.")),
        Msg::Gossip(text, _) => ("GOSSIP", text.to_string(), format!("“{text}”")),
        Msg::IHave(text, _) => {
            ("IHAVE", format!("have {text}"), format!("I have “{text}”, should you need it."))
        }
        Msg::Graft(Some(text)) => {
            ("GRAFT", format!("graft, {text}?"), format!("Send me “{text}”, and all that follows."))
        }
        Msg::Graft(None) => ("GRAFT", "graft".to_owned(), "From now on, send me all messages.".to_owned()),
        Msg::Prune => {
            ("PRUNE", "prune".to_owned(), "I had that already. Do not send me messages any more.".to_owned())
        }
    };
    MsgView { kind, label, sentence, epoch: None, routine: false }
}
