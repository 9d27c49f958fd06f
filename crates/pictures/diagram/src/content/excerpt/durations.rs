//! Finds what lasts for a while in an excerpt: its calls, and the states that a protocol describes as spans of time.

use lightcone_sim::Session;
use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Form;
use lightcone_sim::sorted::Map;
use lightcone_sim::story::Story;

use super::Excerpt;
use super::marks::Chosen;
use crate::content::cast::key_of;
use crate::content::state::after;

/// A call that begins at a drawn event.
#[derive(Debug)]
pub(crate) struct Call {
    pub id: OpId,
    pub begin: EventId,
    /// `None` if it does not return within the excerpt.
    pub end: Option<EventId>,
    /// The moment from which it is known to be stuck.
    pub stalls: Option<Key>,
    pub words: String,
}

/// A state such as a commit wait.
#[derive(Debug)]
pub(crate) struct Lasting {
    pub begin: EventId,
    /// `None` if it lasts beyond the excerpt.
    pub end: Option<EventId>,
    pub words: String,
}

impl Excerpt {
    pub(super) fn add_durations(&mut self, session: &dyn Session, story: &Story, chosen: &Chosen, end: Key) {
        let trace = session.trace();
        let call = |&begin: &EventId| {
            let calls = &trace.lane(begin.node)?.ops;
            let call = &calls[calls.binary_search_by_key(&begin.index, |call| call.invoked).ok()?];
            let returns = call.returned.map(|index| EventId { index, ..begin });
            let is_stall = |&at: &Key| at <= end && returns.is_none_or(|id| at < key_of(trace, id));
            Some(Call {
                id: call.id,
                begin,
                end: returns.filter(|&id| key_of(trace, id) <= end),
                stalls: story.result_of(call.id).filter(is_stall),
                words: session.call_words(call.id)?.0,
            })
        };
        self.calls = chosen.events.values().filter_map(call).collect();

        // The indices of each node's states that have not ended yet.
        let mut open: Map<_, Vec<usize>> = Map::new();
        for &id in chosen.events.values() {
            let pictures = session.simulation().pictures(id.node, after(trace, id.node, id.index));
            let spans = pictures
                .into_iter()
                .filter_map(|it| if let Form::Span(words) = it.form { Some(words) } else { None });
            let mut spans: Vec<String> = spans
                .map(|it| session.scenario().named_of_all(session.simulation().words_if_call(it)))
                .collect();

            let open = open.or_default(id.node);
            for index in
                open.extract_if(.., |index| !spans.contains(&self.lasting[*index].words)).collect::<Vec<_>>()
            {
                self.lasting[index].end = Some(id);
            }
            spans.retain(|words| open.iter().all(|&index| self.lasting[index].words != *words));
            for words in spans {
                open.push(self.lasting.len());
                self.lasting.push(Lasting { begin: id, end: None, words });
            }
        }
        // The bar of a deciding timer says more.
        self.lasting.retain(|span| chosen.waits.iter().all(|wait| wait.set != span.begin));
    }
}
