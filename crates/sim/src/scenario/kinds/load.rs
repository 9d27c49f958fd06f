//! Changes of the workload's pace: steps, ramps and bursts.

use super::{Kind, Load, Target, Words, ending};
use crate::Ns;
use crate::scenario::Entry;
use crate::scenario::plan::Plan;
use crate::scenario::workload::Change;

declare! {
    /// The workload calls more often or less often. In a closed loop, the pause between two calls changes.
    Load("load") {
        /// The pace, in percent of the workload's own.
        percent: u32 => Limit::Range(0, 100_000),
        /// Whose calls; absent: those of all clients.
        client: Option<NodeId> => Limit::Client,
        /// How long the pace takes to get there; absent: no time.
        over: Option<Ns>,
        /// When the pace goes back to what it would be without this entry; absent: never.
        until: Option<Ns> => Limit::NotBeforeEntry,
    },
}

impl Kind for Load<'_> {
    fn target(&self) -> Target {
        self.client.map_or(Target::Everything, |client| Target::Client(client, None))
    }

    fn plan(&self, plan: &mut Plan, entry: &Entry) {
        let (over, until) = (self.over.unwrap_or_default(), self.until.unwrap_or(Ns::NEVER));
        let change = Change { from: entry.at, over, until, percent: *self.percent };
        let clients = plan.nodes.iter().filter(|node| node.is_client());
        for client in clients.filter(|&client| self.client.is_none_or(|only| only == client)) {
            plan.paces.or_default(client).change(change);
            plan.acted.push(entry.id);
        }
    }

    fn sentence(&self, words: &dyn Words) -> String {
        let load =
            self.client.map_or("The load".to_owned(), |client| format!("{}'s load", words.node(client)));
        let over = self.over.map_or(String::new(), |over| format!(" within {}", words.span(over)));
        format!("{load} goes to {} %{over}{}", self.percent, ending(*self.until, words))
    }
}
