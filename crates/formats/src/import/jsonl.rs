//! Imports the output of `lightcone run --format json`.

use std::collections::BTreeMap;

use lightcone_sim::pauses;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::attributes::push_value;
use super::json::Cuts;
use super::{BadTrace, Detail, Event, ExternalTrace, Lanes, numbered};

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
        span: Option<Box<Span>>,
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

#[derive(Deserialize)]
struct Span {
    service: String,
    duration_ns: Option<u64>,
    parent: Option<String>,
    failed: bool,
    attributes: Map<String, Value>,
}

impl Span {
    /// `places` maps the ids of earlier events to their indices.
    fn detail(&self, event: u32, places: &BTreeMap<String, u32>) -> Detail {
        let mut attributes = String::new();
        for (key, value) in &self.attributes {
            let values = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
            values.iter().for_each(|value| push_value(&mut attributes, key, value));
        }
        let parent = self.parent.as_ref().and_then(|parent| places.get(parent).copied());
        Detail { event, lasted: self.duration_ns, parent, failed: self.failed, attributes }
    }
}

pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<ExternalTrace, BadTrace> {
    let (mut lanes, mut events, mut messages) = (Lanes::default(), Vec::new(), Vec::new());
    let mut places: BTreeMap<String, u32> = BTreeMap::new();
    // `senders` maps a message id to its send event. `come` holds, per node, the send events of the messages delivered
    // since its last event.
    let (mut senders, mut come) = (BTreeMap::<String, u32>::new(), BTreeMap::<String, Vec<u32>>::new());
    let (mut cuts, mut details, mut services) = (Cuts::default(), Vec::new(), BTreeMap::new());
    for (line, object) in numbered(text) {
        pauses::after(line as usize, pause).await;
        let Some(object) = cuts.line(line, object)? else { continue };
        let (id, node, true_ns, label, message, cause, sends) = match object {
            Object::Event { id, node, true_ns, label, message, cause, sends, span } => {
                if let Some(span) = span {
                    details.push(span.detail(events.len() as u32, &places));
                    services.insert(node.clone(), span.service);
                }
                (id, node, true_ns, label, message, cause, sends)
            }
            Object::Fate { message, to, fate } => {
                // A duplicate has the same send event as its original.
                let original = message.split('/').next().unwrap_or_default();
                let sender = senders.get(original).filter(|_| fate == "delivered");
                sender.into_iter().for_each(|&sender| come.entry(to.clone()).or_default().push(sender));
                continue;
            }
            Object::Violation {} => continue,
        };
        let index = events.len() as u32;
        senders.extend(sends.into_iter().map(|message| (message, index)));
        let received = come.remove(&node).unwrap_or_default();
        events.push(Event { lane: lanes.index_of(&node), label, at: Some(true_ns), line });
        if let Some(cause) = cause.filter(|_| message.is_some()) {
            let Some(&from) = places.get(&cause) else {
                let text = format!(
                    "no line before has the event `{}` that sent this message",
                    crate::text::excerpt(&cause)
                );
                return Err(BadTrace::new(line, text));
            };
            // An event of an imported log may receive several messages at once.
            messages.extend(received.into_iter().filter(|&other| other != from).map(|other| (other, index)));
            messages.push((from, index));
        }
        places.insert(id, index);
    }
    cuts.check(events.len())?;
    let trace = ExternalTrace::of_messages(lanes.named(&services), events, messages, pause).await?;
    Ok(cuts.noted(ExternalTrace { details, ..trace }))
}
