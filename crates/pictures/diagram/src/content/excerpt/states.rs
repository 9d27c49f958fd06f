//! The excerpt of a story that shows the nodes' states in place of their messages: one state for each outcome.

use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::sorted;
use lightcone_sim::story::Story;

use super::marks::{borders, sections};
use super::{Excerpt, Item, Sentence, Span, sentences};
use crate::base::ink::Ink;

#[derive(Debug)]
pub(crate) struct States {
    /// The states are those at its end, and what has changed within it is marked.
    pub span: Span,
    /// The titles of the moves that begin in it, and the moment at which the last one does.
    pub title: Option<(String, Key)>,
    pub outcome: Option<Sentence>,
}

impl Excerpt {
    /// Like [`Excerpt::of`], with states.
    pub fn of_states(session: &dyn Session, story: &Story, ink: Ink, spans: &[Span]) -> Excerpt {
        let trace = session.trace();
        let mut items = sentences::folds(session, story, spans);
        for span in spans.iter().flat_map(|&span| sections(span, borders(session, story, ink, span))) {
            let moves = trace.moves_until(span.end).iter().filter(|it| span.has(it.start()));
            let titles: Vec<&str> =
                moves.clone().map(|it| it.title.as_str()).filter(|it| !it.is_empty()).collect();
            let title = moves.clone().next_back().map(|last| (titles.join("; "), last.start()));
            let episode = story.episodes(span.end).pop().filter(|it| span.has(it.end()));
            let outcome =
                episode.map(|it| Sentence { tally: None, ..sentences::of_episode(session, story, it) });

            let faults = story.faults(span.end).iter().map(|&(at, _)| at).filter(|&at| span.has(at));
            let first =
                faults.chain(moves.map(|it| it.start())).chain(outcome.iter().filter_map(|it| it.from)).min();
            items.extend(first.map(|first| (first, Item::States(States { span, title, outcome }))));
        }
        sorted::sort_by_key(&mut items, |(at, _)| *at);
        Excerpt { items, ..Excerpt::default() }
    }
}
