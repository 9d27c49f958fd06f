//! Pictures of members, and display text for messages.

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::MsgView;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};

use super::members::{Health, MemberUpdate, Members};
use super::{Kind, Msg};

/// Draws the suspected and dead members, and the first suspect's countdown. `timer` returns the name of a suspect's
/// timer.
pub(super) fn pictures(me: NodeId, members: &Members, timer: impl Fn(NodeId) -> String) -> Vec<Picture> {
    let with = |health: Health, standing| {
        let item = move |member| Item::new(member).version(health).standing(standing);
        members.with(health, me).into_iter().map(item)
    };
    let failed = with(Health::Suspect, Standing::Tentative).chain(with(Health::Dead, Standing::Gone));
    let suspect = members.with(Health::Suspect, me).first().copied();
    let left = suspect.map(|suspect| Picture::timer("time-out", timer(suspect)));
    [Picture::set("suspects", failed)].into_iter().chain(left).collect_vec()
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence) = match msg.kind {
        Kind::Ping => ("ping", "ping".to_owned(), "Are you up?".to_owned()),
        Kind::PingReq(target) => {
            ("ping-req", format!("ping {target}?"), format!("I hear nothing from {target}: please try it."))
        }
        Kind::Ack(member) => ("ack", format!("{member} is up"), format!("{member} has answered a ping.")),
    };
    let news_text = msg.news.iter().map(news).join(", ");
    let is_quiet = msg.news.is_empty() && !matches!(msg.kind, Kind::PingReq(_));
    let (label, sentence) = match msg.news.is_empty() {
        true => (label, sentence),
        false => (format!("{kind}: {news_text}"), format!("{sentence} News: {news_text}.")),
    };
    MsgView { kind, label, sentence, epoch: None, routine: is_quiet }
}

fn news((member, standing): &MemberUpdate) -> String {
    match standing.health {
        Health::Alive => format!("{member} alive"),
        health => format!("{member} {health}"),
    }
}
