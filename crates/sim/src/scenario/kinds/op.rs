//! Scripted client operations.

use super::{Kind, Op, Target, Words};
use crate::scenario::Entry;
use crate::scenario::plan::{Plan, ScriptedOp};

declare! {
    /// A client calls an operation.
    Op("op") {
        /// Who calls.
        client: NodeId => Limit::Client,
        /// What, as the protocol writes it: `put x 1`.
        op: String => Limit::NotEmpty,
        /// The server it asks first.
        node: Option<NodeId>,
    },
}

impl Kind for Op<'_> {
    fn target(&self) -> Target {
        Target::Client(*self.client, *self.node)
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        let (client, node, text) = (*self.client, *self.node, self.op.clone());
        if plan.nodes.index(client).is_some() && client.is_client() {
            let at = (entry.at, entry.rank);
            plan.ops.insert(entry.id, ScriptedOp { at, client, node, text });
        }
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let at = self.node.map_or_else(String::new, |node| format!(" at {}", words.node(node)));
        format!("{}: {}{at}", words.node(*self.client), words.call(self.op))
    }
}
