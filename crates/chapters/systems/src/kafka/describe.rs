//! Kafka: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{LogItem, LogView, MsgView, SharedUpTo, Status, View, Weight};

use super::{Answer, Broker, Fetch, Metadata, Msg, Op, Stable, State};
use crate::captions::{caption, role};

const SHOWN: u64 = 20;

pub(super) fn status(state: &State, stable: &Stable) -> Status {
    let epoch = Some(stable.metadata.epoch);
    match state {
        State::Broker(Broker { leader: Some(_), .. }) => {
            Status { role: "leader", weight: Weight::Thick, epoch }
        }
        State::Broker(_) => Status { role: "follower", weight: Weight::Thin, epoch },
        State::Controller(_) => role("controller", Weight::Dashed),
        State::Producer(_) => role("producer", Weight::Thin),
    }
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    let Metadata { epoch, leader, isr, .. } = &stable.metadata;
    let view = View::default()
        .durable("leader", leader.text_or("none"))
        .durable("epoch", epoch)
        .durable("in sync", isr.iter().join(" "));
    match state {
        State::Producer(producer) => {
            View::default().field("asks", producer.calls.server()).field("tally", producer.tally.text_or("–"))
        }
        State::Controller(_) => view,
        State::Broker(_) => {
            let log_before = (stable.log.len() as u64).saturating_sub(SHOWN);
            let log = log(stable, log_before, SHOWN).items;
            View { log, log_before, ..view.durable("high watermark", stable.watermark) }
        }
    }
}

pub(super) fn log(stable: &Stable, before: u64, count: u64) -> LogView {
    let (length, committed) = (stable.log.len() as u64, stable.watermark as u64);
    let items = (before..before.saturating_add(count).min(length)).filter_map(|offset| {
        let record = stable.log.get(offset as usize)?;
        let (epoch, text) = (Some(record.epoch), record.value.to_string());
        Some(LogItem { index: offset + 1, epoch, text, committed: offset < committed })
    });
    LogView { items: items.collect(), length, shared: Some(SharedUpTo { committed, applied: committed }) }
}

pub(super) fn pictures(state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    match state {
        Some(State::Producer(producer)) => producer.tally.iter().map(|tally| tally.picture()).collect(),
        Some(State::Controller(_) | State::Broker(Broker { leader: Some(_), .. })) => {
            let isr = Item::new(stable.metadata.isr.iter().join(" "));
            vec![Picture::value("in sync", isr).of_epoch(stable.metadata.epoch)]
        }
        Some(State::Broker(_)) | None => Vec::new(),
    }
}

fn answer(answer: &Answer) -> MsgView {
    match answer {
        Answer::Stored(offset, record) => caption(
            "ack",
            format!("ack {}", record.value),
            format!("It is record {} of the log.", offset + 1),
        ),
        Answer::Log(_, log) => {
            caption("log", format!("log of {}", log.len()), "These are the committed records.")
        }
        Answer::NotLeader(leader) => caption(
            "refusal",
            "not leader",
            format!("I do not lead. The leader is {}.", leader.text_or("unknown")),
        ),
        Answer::TooFewReplicas => caption("refusal", "too few replicas", "Too few replicas are in sync."),
    }
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let of = |fetch: &Fetch, routine, view| MsgView { epoch: Some(fetch.epoch), routine, ..view };
    match msg {
        Msg::Request(_, Op::Send(value)) => caption("produce", value, format!("Append {value}.")),
        Msg::Request(_, Op::Count) => caption("read", "read all", "Send me all committed records."),
        Msg::Answer(_, content) => answer(content),
        Msg::Fetch(fetch) | Msg::Poll(fetch) => {
            let (is_poll, offset) = (matches!(msg, Msg::Poll(_)), fetch.offset);
            let sentence = format!("My log has length {offset}. Send me the records after that.");
            of(
                fetch,
                is_poll,
                caption(if is_poll { "poll" } else { "fetch" }, format!("fetch, has {offset}"), sentence),
            )
        }
        Msg::Records(fetch, records, watermark) => {
            let sentence = format!("The high watermark is {watermark}.");
            let view = match &records[..] {
                [] => caption("watermark", format!("HW {watermark}"), sentence),
                [first, rest @ ..] => {
                    let more = if rest.is_empty() { String::new() } else { format!(" +{}", rest.len()) };
                    let label = format!("{}{more}, HW {watermark}", first.value);
                    caption("records", label, format!("Append these records. {sentence}"))
                }
            };
            of(fetch, records.is_empty(), view)
        }
        Msg::Diverged { fetch, epoch, end } => {
            let sentence = format!("Our logs differ. In mine, epoch {epoch} ends at length {end}.");
            of(fetch, false, caption("diverged", format!("cut to {end}"), sentence))
        }
        Msg::Heartbeat(_) | Msg::Register(_) => {
            MsgView { routine: true, ..caption("heartbeat", "alive", "I am up.") }
        }
        Msg::AlterIsr(_, isr) => {
            let isr = isr.iter().join(" ");
            caption("alter", format!("in sync: {isr}?"), format!("Change the in-sync replicas to {isr}."))
        }
        Msg::Metadata(metadata) | Msg::Registered(metadata, _) => {
            let Metadata { epoch, leader, isr, .. } = metadata;
            let (leader, isr) = (leader.text_or("nobody"), isr.iter().join(" "));
            let sentence = format!("In epoch {epoch}, {leader} leads. In sync: {isr}.");
            MsgView {
                epoch: Some(*epoch),
                ..caption("metadata", format!("{leader} leads {{{isr}}}"), sentence)
            }
        }
    }
}
