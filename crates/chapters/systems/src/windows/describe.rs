//! Stream processing: text for lanes, arrows and the inspector.

use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, View, call_words};

use super::{Msg, Op, Pane, Stable, State, Timing, Window, Windows};
use crate::captions::caption;

const SHOWN: usize = 8;

fn sums(state: Option<&State>, stable: &Stable) -> Vec<(Window, u64)> {
    let mut sums: Vec<_> = match state {
        Some(State::Worker(job, _)) => job.windows.iter().map(|(window, sum)| (*window, sum.all)).collect(),
        _ => stable.results.iter().map(|(window, sum)| (*window, *sum)).collect(),
    };
    sums.split_off(sums.len().saturating_sub(SHOWN))
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    let sums =
        sums(Some(state), stable).iter().map(|(window, sum)| format!("{window}: {sum}")).join_or(", ", "–");
    let view = View::default();
    match state {
        State::Source => view.durable("entries", stable.log.len()),
        State::Worker(job, _) => view
            .field("sums", sums)
            .field("watermark", job.watermark)
            .field("dropped", job.dropped)
            .field("offset", job.offset)
            .durable("saved offset", stable.checkpoint.offset),
        State::Sink(_) => view.durable("sums", sums),
        State::Client(calls) => view.field("waiting calls", calls.waiting()),
    }
}

/// Windows that the watermark has not passed are dashed.
pub(super) fn pictures(state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    let watermark = if let Some(State::Worker(job, _)) = state { Some(job.watermark) } else { None };
    let sums = sums(state, stable);
    let items = sums.iter().map(|(window, sum)| {
        let is_open = watermark.is_some_and(|watermark| watermark < window.end);
        Item::new(sum).version(window).standing(if is_open { Standing::Tentative } else { Standing::Firm })
    });
    let windows = (!sums.is_empty()).then(|| Picture::set("windows", items));
    windows.into_iter().chain(watermark.map(|time| Picture::value("watermark", Item::new(time)))).collect()
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let routine = |view| MsgView { routine: true, ..view };
    match *msg {
        Msg::Append(_, entry) => {
            caption("append", entry, format!("Append “{}” to the log.", call_words::<Windows>(&entry)))
        }
        Msg::Appended(_) => caption("appended", "ok", "The entry is in the log."),
        Msg::Fetch(offset) => {
            routine(caption("fetch", format!("from {offset}"), format!("Send the log from offset {offset}.")))
        }
        Msg::Entry(_, Op::Event(value, time)) => {
            caption("event", format!("{value} at {time}"), format!("The value {value} happened at {time}."))
        }
        Msg::Entry(_, Op::Watermark(time)) => caption(
            "watermark",
            format!("mark {time}"),
            format!("No event before {time} is expected any more."),
        ),
        Msg::Pane(Pane { window, sum, timing, .. }) => {
            let timing = match timing {
                Timing::Early => " early",
                Timing::OnTime => "",
                Timing::Late => " late",
            };
            caption(
                "pane",
                format!("{window}: {sum}{timing}"),
                format!("The{timing} result of window {window} is {sum}."),
            )
        }
        Msg::Stored(count) => {
            routine(caption("stored", "stored", format!("I have all results up to number {count}.")))
        }
    }
}
