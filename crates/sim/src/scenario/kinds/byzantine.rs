//! Byzantine nodes, whose outgoing messages are altered, dropped or replayed.

use serde_json::{Value, json};

use super::{Byzantine, Kind, Offer, Target, Words, ending};
use crate::network::rewrite::ByzantineSpan;
use crate::scenario::plan::Plan;
use crate::scenario::{Entry, How};
use crate::trace::NEVER;
use crate::validate::{BadScenario, bad};
use crate::{Action, NodeId};

declare! {
    /// The node's messages are changed as they leave. The node itself does not notice.
    Byzantine("byzantine") {
        /// The node.
        node: NodeId,
        /// It tells its peers different things, lies about one number, is silent, repeats old messages, or is honest again.
        how: How,
        /// Only what it sends to this node; absent: to all, or for `equivocate` to the second half of its peers.
        to: Option<NodeId>,
        /// Which number it lies about; absent: the message's first.
        field: Option<String>,
        /// What it says instead; absent: one more than the truth.
        value: Option<i64>,
        /// Until when; absent: until it is made honest.
        until: Option<Ns> => Limit::NotBeforeEntry,
    },
}

impl Kind for Byzantine<'_> {
    fn offer(node: NodeId) -> Option<Offer> {
        let lies = |how| Action::Byzantine { node, how, to: None, field: None, value: None, until: None };
        let choices = vec![
            ("tells nodes different things", lies(How::Equivocate)),
            ("is silent", lies(How::Silent)),
            ("replays", lies(How::Replay)),
            ("is honest", lies(How::Honest)),
        ];
        Some(Offer { name: "byzantine", choices })
    }

    fn target(&self) -> Target {
        Target::NodeUntil(*self.node, *self.until)
    }

    fn check(&self, name: &str) -> Result<(), BadScenario> {
        if *self.how == How::Lie && (self.field.is_none() || self.value.is_none()) {
            return bad(format!("{name}: a lie needs a `field` and a `value`"));
        }
        Ok(())
    }

    fn conditions() -> Value {
        json!({ "if": { "properties": { "how": { "const": "lie" } } }, "then": { "required": ["field", "value"] } })
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        let lying = ByzantineSpan {
            from: (entry.at, entry.rank),
            until: self.until.map_or(NEVER, |until| (until, 0)),
            entry: entry.id,
            ended_by: None,
            how: *self.how,
            to: *self.to,
            field: self.field.clone(),
            value: *self.value,
        };
        plan.lie(*self.node, lying);
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let node = words.node(*self.node);
        let what = match self.how {
            How::Honest => return format!("{node} is honest again"),
            How::Equivocate => "says one thing to some and another to the rest",
            How::Lie => "lies",
            How::Silent => "says nothing",
            How::Replay => "repeats what it said before",
        };
        let field = self.field.as_ref().map_or_else(String::new, |field| format!(" about {field}"));
        let value = self.value.map_or_else(String::new, |value| format!(" (it says {value})"));
        let to = self.to.map_or_else(String::new, |to| format!(" to {}", words.node(to)));
        format!("{node} {what}{field}{value}{to}{}", ending(*self.until, words))
    }
}
