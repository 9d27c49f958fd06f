//! Pictures of replicas, and display text for messages.

use itertools::Itertools;
use lightcone_building_blocks::readings::ms;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, call_words};

use super::Crdt;
use super::data::{Change, Data, Entry, Type};
use super::params::Clock;
use super::replica::Update;
use super::{Msg, Params, Ret};

/// Draws a replica's data with its tags, timestamps and tombstones. A counter also shows its per-replica counts.
pub(super) fn pictures(params: &Params, data: &Data) -> Vec<Picture> {
    let time = |time: u64| if params.clock == Clock::Logical { time.to_string() } else { ms(time as i64) };
    let gone = |text| Item::new(text).standing(Standing::Gone);
    let items = match data {
        Data::Entries(entries) => {
            let text = |entry: &Entry| {
                [&entry.key, &entry.value].into_iter().filter(|part| !part.is_empty()).join("=")
            };
            entries.iter().map(|(dot, entry)| Item::new(text(entry)).version(dot)).collect_vec()
        }
        Data::Phases(added, removed) => {
            let left = added.keys().filter(|element| !removed.contains_key(*element));
            left.map(Item::new).chain(removed.keys().map(gone)).collect_vec()
        }
        Data::Latest(latest) => latest
            .iter()
            .map(|(at, by, value)| Item::new(value).version(format!("{}, {by}", time(*at))))
            .collect_vec(),
        Data::LatestByKey(map) => map
            .cells()
            .map(|(key, cell)| {
                let item = cell
                    .value
                    .as_ref()
                    .map_or_else(|| gone(key), |value| Item::new(format!("{key}={value}")));
                item.version(time(cell.time))
            })
            .collect_vec(),
        Data::Counts(_) | Data::Number(_) | Data::Text(_) => vec![Item::new(data.read(params.kind))],
    };
    let mut pictures = vec![Picture::set("replica", items)];
    if let Data::Counts(counts) = data {
        let counts =
            counts.iter().map(|(node, (added, taken))| Item::new(format!("{node}: {}", added - taken)));
        pictures.push(Picture::set("counts", counts));
    }
    pictures
}

pub(super) fn message(kind: Type, msg: &Msg) -> MsgView {
    match msg {
        Msg::Ask(_, op) => {
            view("ask", op.to_string(), format!("Please do this: {}.", call_words::<Crdt>(op)))
        }
        Msg::Answer(_, ret @ Ret::Value(value)) => {
            view("answer", ret.to_string(), format!("I have: {value}."))
        }
        Msg::Answer(_, ret) => view("answer", ret.to_string(), format!("{ret}.")),
        Msg::Seen(seen, _) => MsgView {
            routine: true,
            ..view(
                "seen",
                format!("seen {}", seen.len()),
                format!("I have seen {} updates. And you?", seen.len()),
            )
        },
        Msg::Merge(news) => {
            let value = news.data.read(kind);
            match news.since.len() {
                0 => view("merge", value.to_string(), format!("Merge this with yours: {value}.")),
                _ if news.data.size() == 0 => {
                    let sentence = "Something that you know is gone.".to_owned();
                    view("merge", "removal".to_owned(), sentence)
                }
                since => {
                    let sentence =
                        format!("Merge what is new after the {since} updates that you know: {value}.");
                    view("merge", value.to_string(), sentence)
                }
            }
        }
        Msg::Updates(updates) => {
            let summary = updates.iter().map(update).join(", ");
            view("update", summary.clone(), format!("Do this, too: {summary}."))
        }
    }
}

fn view(kind: &'static str, label: String, sentence: String) -> MsgView {
    MsgView { kind, label, sentence, epoch: None, routine: false }
}

fn update(update: &Update) -> String {
    match &update.change {
        Change::Count(by) => format!("{by:+}"),
        Change::Write(_, value) => format!("={value}"),
        Change::Replace(gone, None) => match gone.is_empty() {
            true => "−nothing".to_owned(),
            false => format!("−{}", gone.iter().join(", ")),
        },
        Change::Replace(_, Some(entry)) if entry.value.is_empty() => format!("+{}", entry.key),
        Change::Replace(_, Some(entry)) if entry.key.is_empty() => format!("={}", entry.value),
        Change::Replace(_, Some(entry)) => format!("{}={}", entry.key, entry.value),
        Change::Include(element) => format!("+{element}"),
        Change::Exclude(element) => format!("−{element}"),
        Change::Type(_, text) => format!("+{text}"),
        Change::Set(_, key, Some(value)) => format!("{key}={value}"),
        Change::Set(_, key, None) => format!("−{key}"),
        Change::Erase(gone) => format!("−{} letters", gone.len()),
    }
}
