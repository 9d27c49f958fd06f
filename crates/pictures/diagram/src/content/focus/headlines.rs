//! The subject `headline`: the outcomes that a protocol declares, written at their events.

use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::protocol::Headline;
use lightcone_sim::story::Heading;

use crate::content::focus::reworded::{QuotedCalls, reworded_parts, with_transaction_names};
use crate::content::focus::search::Search;

/// The maximum number of headings that one subject adds to a picture. The earliest are kept. Each is a required text,
/// and a picture has room for few.
const MAX_HEADINGS: usize = 6;

/// An error lists at most this many other headings.
const MAX_HINTS: usize = 12;

impl Search<'_> {
    /// Adds the events whose heading contains `words`, and shows each distinct heading once per node. If `words` is
    /// empty, only outcomes match. Otherwise headlines that report progress toward an outcome match too.
    pub fn add_headlines(&mut self, node: Option<NodeId>, words: &str) -> Result<(), String> {
        let declaring =
            self.events(|id, _| node.is_none_or(|node| node == id.node) && !self.declared(id).is_empty());

        let headings = |id| self.session.headlines(id).into_iter().map(|text| Heading::of(&text).to_string());
        let words = &if self.session.scenario().protocol == "3pc" {
            with_transaction_names(words)
        } else {
            words.to_owned()
        };
        let parts = reworded_parts(words)
            .filter(|_| !declaring.iter().any(|&id| headings(id).any(|text| text.contains(words.as_str()))))
            .unwrap_or_else(|| vec![words.to_owned()]);
        let calls = QuotedCalls::of(self.session, words);

        let mut found = Vec::new();
        let mut written: Vec<(EventId, String)> = Vec::new();
        let mut others = Vec::new();
        for id in declaring {
            for (headline, text) in self.declared(id).iter().zip(headings(id)) {
                let is_match = if words.is_empty() {
                    headline.rank.is_some()
                } else {
                    [&text, &calls.earlier_heading(&text)]
                        .iter()
                        .any(|text| parts.iter().all(|part| text.contains(part)))
                };
                if !is_match {
                    if others.len() < MAX_HINTS && !others.contains(&text) {
                        others.push(text);
                    }
                    continue;
                }

                found.push(id);
                let is_repeat =
                    written.iter().any(|(event, earlier)| event.node == id.node && *earlier == text);
                if written.len() < MAX_HEADINGS && !is_repeat {
                    written.push((id, text));
                }
            }
        }

        written.retain(|heading| !self.marks.remarks.contains(heading));
        self.marks.remarks.extend(written);
        self.add_events(&found, "no such outcome is declared").map_err(|error| {
            if others.is_empty() { error } else { format!("{error}, only “{}”", others.join("”, “")) }
        })
    }

    fn declared(&self, id: EventId) -> &[Headline] {
        let all = self.trace.lane(id.node).map_or(&[][..], |lane| &lane.headlines);
        let later = &all[all.partition_point(|headline| headline.event < id.index)..];
        &later[..later.partition_point(|headline| headline.event == id.index)]
    }
}
