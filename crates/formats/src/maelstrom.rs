//! Short diagram labels for Maelstrom messages.

use serde_json::Value;

const MAX_LABEL_CHARS: usize = 40;

/// A body's type and its other values, without ids: `broadcast 7`, `cas from=1 key=0 to=2`.
pub fn label(body: &Value) -> String {
    let Value::Object(fields) = body else { return shortened(&body.to_string()) };
    let kind = fields.get("type").and_then(Value::as_str);
    let is_shown =
        |name: &str| !matches!(name, "msg_id" | "in_reply_to") && (name != "type" || kind.is_none());
    let shown: Vec<(&String, &Value)> = fields.iter().filter(|(name, _)| is_shown(name)).collect();
    let mut label = kind.unwrap_or("message").to_owned();
    for (name, value) in &shown {
        label += &if shown.len() == 1 { format!(" {value}") } else { format!(" {name}={value}") };
    }
    shortened(&label)
}

fn shortened(text: &str) -> String {
    crate::text::shorten(text, MAX_LABEL_CHARS)
}

/// Whether a line of a node's log only repeats a message that the node sent or received.
pub fn repeats_message(line: &str) -> bool {
    crate::import::maelstrom::has_message(line)
}
