//! Runs as `lightcone run --format json` writes them.

use std::collections::BTreeMap;

use lightcone_sim::pauses;
use serde::Deserialize;

use super::{BadTrace, Event, Lanes, Outside, not_json, numbered};

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
enum Object {
    Event {
        id: String,
        node: String,
        true_ns: u64,
        label: String,
        message: Option<String>,
        cause: Option<String>,
        #[serde(default)]
        sends: Vec<String>,
    },
    Fate {
        #[serde(default)]
        message: String,
        #[serde(default)]
        to: String,
        #[serde(default)]
        fate: String,
    },
    Violation {},
}

/// Reads JSON lines.
pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<Outside, BadTrace> {
    let (mut lanes, mut events, mut messages) = (Lanes::default(), Vec::new(), Vec::new());
    let mut places: BTreeMap<String, u32> = BTreeMap::new();
    // Messages by the events that sent them, and those that have come to a node since its last event.
    let (mut senders, mut come) = (BTreeMap::<String, u32>::new(), BTreeMap::<String, Vec<u32>>::new());
    for (line, object) in numbered(text) {
        pauses::after(line as usize, pause).await;
        let object = serde_json::from_str(object).map_err(|error| not_json(line, &error))?;
        let (id, node, true_ns, label, message, cause, sends) = match object {
            Object::Event { id, node, true_ns, label, message, cause, sends } => {
                (id, node, true_ns, label, message, cause, sends)
            }
            Object::Fate { message, to, fate } => {
                // A copy says what its message said.
                let original = message.split('/').next().unwrap_or_default();
                let sender = senders.get(original).filter(|_| fate == "delivered");
                sender.into_iter().for_each(|&sender| come.entry(to.clone()).or_default().push(sender));
                continue;
            }
            Object::Violation {} => continue,
        };
        let place = events.len() as u32;
        senders.extend(sends.into_iter().map(|message| (message, place)));
        let received = come.remove(&node).unwrap_or_default();
        events.push(Event { lane: lanes.place(&node), label, at: Some(true_ns), line });
        if let Some(cause) = cause.filter(|_| message.is_some()) {
            let Some(&from) = places.get(&cause) else {
                let text = format!(
                    "no line before has the event `{}` that sent this message",
                    crate::text::excerpt(&cause)
                );
                return Err(BadTrace::new(line, text));
            };
            // A log may tell of several that came at once.
            messages.extend(received.into_iter().filter(|&other| other != from).map(|other| (other, place)));
            messages.push((from, place));
        }
        places.insert(id, place);
    }
    Outside::of_messages(lanes, events, messages, pause).await
}
