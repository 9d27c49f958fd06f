//! The words of an excerpt, apart from the labels of its messages: moves, outcomes, violations and notes.

use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::moves::PlayedMove;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::trace::{Cause, EventKind, Trace};
use lightcone_sim::words::clock;
use lightcone_sim::{Action, NodeId, Session};

use super::marks::{Chosen, sections};
use super::{EpisodeHeading, Excerpt, Item, Note, Sentence, Span, Tone, Wanted};
use crate::base::ink::Ink;
use crate::base::view::{Stamps, View};
use crate::content::borders::timeouts;
use crate::content::cast::{key_of, sent};
use crate::content::event_words;
use crate::content::names::{name_of, name_of_cut};
use crate::content::sides::story_nodes;
use crate::content::stamps::stamp;
use crate::content::state::decisions::{counts_of_viewer, decisions_at};

/// The name of a timer also serves the timers of that name among so many later events.
const SAME_TIMER_EVENTS: usize = 24;

/// The most wordings that a sentence has before its last.
const MAX_WORDINGS: usize = 12;

/// The moves that act within the spans. Those that begin together share a title, and each has its title once.
pub(super) fn moves(trace: &Trace, spans: &[Span]) -> Vec<(Key, Item)> {
    let ends_before = [None].into_iter().chain(spans.iter().map(|span| Some(span.end)));
    spans.iter().zip(ends_before).flat_map(|(&span, titled)| moves_in(trace, span, titled)).collect()
}

/// The moves that began until `titled` have their titles already.
fn moves_in(
    trace: &Trace,
    Span { after, end }: Span,
    titled: Option<Key>,
) -> impl Iterator<Item = (Key, Item)> {
    let all: Vec<_> = trace.move_groups().take_while(|moves| moves[0].start() <= end).collect();
    let first = all.partition_point(|moves| moves[0].just_before() <= after).saturating_sub(1);
    let together =
        move |one: &PlayedMove, next: &PlayedMove| one.start().max(after) == next.start().max(after);
    let chunks = all.into_iter().skip(first).flat_map(move |moves| moves.chunk_by(together));
    chunks.filter_map(move |moves| {
        let untitled = moves.iter().filter(|it| Some(it.start()) > titled);
        let titles: Vec<&str> = untitled.map(|it| it.title.as_str()).filter(|it| !it.is_empty()).collect();
        let at = moves[0].start().max(after);
        (at <= end && !titles.is_empty()).then(|| (at, Item::Move(titles.join("; "))))
    })
}

/// The nodes that have an entry in a vector clock: all but the clients that have no lane.
fn vector_nodes(trace: &Trace, view: &View) -> impl Iterator<Item = NodeId> + use<> {
    let shown = story_nodes(trace, view);
    trace.nodes().iter().filter(move |node| !node.is_client() || shown.contains(node))
}

/// The line that says which entry of a vector clock is whose.
pub(super) fn vector_legend(session: &dyn Session, view: &View) -> Option<Item> {
    let names = vector_nodes(session.trace(), view).map(|node| name_of(session.scenario(), node));
    let detail = format!("vector clocks: [{}]", Vec::from_iter(names).join(" "));
    (view.stamps == Stamps::Vector).then(|| Item::Sentence(Sentence { detail, ..Sentence::default() }))
}

/// A line for each folded part: its last outcome, or else its last move, unless that goes on under its own title.
pub(super) fn folds(session: &dyn Session, story: &Story, spans: &[Span]) -> Vec<(Key, Item)> {
    let ends = [Key::START].into_iter().chain(spans.iter().map(|span| span.end));
    let folded = ends.zip(spans).map(|(after, next)| Span { after, end: next.after });
    let line = |(index, fold): (usize, Span)| {
        let outcome = story.episodes(fold.end).pop().filter(|it| fold.has(it.end()));
        let begun = session.trace().move_groups().take_while(|moves| moves[0].just_before() <= fold.end);
        let is_over = begun.last().is_some_and(|moves| moves[0].start() > fold.end);
        let last_move =
            session.trace().moves_until(fold.end).last().filter(|it| is_over && fold.has(it.start()));
        let words = outcome
            .map(|it| it.heading(session).statement().to_string())
            .or(last_move.map(|it| it.title.clone()));
        let opening = if index == 0 { "Earlier" } else { "Meanwhile" };
        Some((fold.end, Item::Fold(format!("{opening}: {}", words.filter(|it| !it.is_empty())?))))
    };
    folded.enumerate().filter_map(line).collect()
}

impl Excerpt {
    pub(super) fn add_sentences(
        &mut self,
        session: &dyn Session,
        story: &Story,
        wanted: Wanted<'_>,
        span: Span,
    ) {
        let (trace, ink, Span { after, end }) = (session.trace(), wanted.ink, span);
        // The titles of moves name their faults and their changes of the load.
        let has_titles = ink.has(Ink::MOVE_TITLES);
        for entry in session.scenario().script.iter().filter(|_| !has_titles) {
            let at = Key::end_of(entry.at);
            if let (Action::Load { percent, .. }, true) = (&entry.action, span.has(at)) {
                self.add_sentence(
                    at,
                    Sentence { detail: format!("load {percent} %"), ..Sentence::default() },
                );
            }
        }
        for &(at, event) in story.faults(end).iter().filter(|(at, _)| *at > after && !has_titles) {
            if let Some(detail) = link_change(session, event) {
                self.add_sentence(at, Sentence { detail, ..Sentence::default() });
            }
        }

        let episodes = story.told_episodes(session, end);
        for &episode in episodes.iter().filter(|it| it.end() > after && wanted.has_headings) {
            let at = Some(key_of(trace, episode.event())).filter(|&at| at >= episode.first() && at > after);
            let mut sentence = of_episode(session, story, episode);
            if ink.has(Ink::TIMES | Ink::AXIS) {
                sentence.time = clock(episode.moment(session).at);
            }
            self.add_sentence(at.unwrap_or(episode.end()), sentence);
        }

        for harm in trace.findings().iter().filter(|it| span.has(it.since) && wanted.has_headings) {
            let (title, detail) = harm.heading(session);
            let title = title + if harm.is_promised { ":" } else { "." };
            self.add_sentence(
                harm.since,
                Sentence { title, detail, tone: Tone::of(harm), ..Sentence::default() },
            );
        }

        // A run as one node sees it has no stalls, which would show a count that falls short.
        for (event, count) in
            counts_of_viewer(session, self.events().filter(|&id| span.has(key_of(trace, id))))
        {
            let detail = format!("{}: {}", name_of(session.scenario(), event.node), count.name);
            self.add_sentence(
                key_of(trace, event),
                Sentence { detail, tally: Some((event, count)), ..Sentence::default() },
            );
        }
    }

    /// Counts the timeouts of each move that are not drawn, in one sentence for each series of a server.
    pub(super) fn add_repeats(&mut self, session: &dyn Session, chosen: &Chosen, span: Span) {
        let trace = session.trace();
        let moves = trace.move_groups().map(|moves| moves[0].just_before());
        for part in sections(span, moves.filter(|&at| span.after < at && at < span.end).collect()) {
            for node in trace.nodes().iter() {
                let all: Vec<Key> = timeouts(trace, node, part.after, part.end).collect();
                let is_drawn = |at: &Key| chosen.events.contains_key(at);
                for repeats in all.chunk_by(|one, next| is_drawn(one) == is_drawn(next)) {
                    let &[first, .., last] = repeats else { continue };
                    if !is_drawn(&first) {
                        let more = if first > all[0] { " more" } else { "" };
                        let detail = format!(
                            "{} times out {}{more} times",
                            name_of(session.scenario(), node),
                            repeats.len()
                        );
                        self.add_sentence(last, Sentence { detail, ..Sentence::default() });
                    }
                }
            }
        }
    }

    /// Puts a sentence level with the event at `at`, or else after all that has happened by then.
    fn add_sentence(&mut self, at: Key, sentence: Sentence) {
        let index = self.items.partition_point(|(own, _)| *own <= at);
        let same = self.items[..index].iter_mut().rev().take_while(|(own, _)| *own == at);
        let of_event =
            same.filter_map(|(_, item)| if let Item::Event(_, own) = item { Some(own) } else { None }).next();
        match of_event {
            Some(sentences) => sentences.push(sentence),
            None => self.items.insert(index, (at, Item::Sentence(sentence))),
        }
    }

    pub(super) fn add_notes(&mut self, session: &dyn Session, wanted: Wanted<'_>, chosen: &Chosen) {
        let (trace, Wanted { view, ink, subjects, .. }) = (session.trace(), wanted);
        let mut clocks = None;
        let outcomes = self.items.iter().filter_map(|(_, item)| match item {
            Item::Event(id, sentences) if !sentences.is_empty() => Some(*id),
            _ => None,
        });
        let outcomes: Set<EventId> = outcomes.collect();
        let mut named_timers: Map<String, usize> = Map::new();
        for (count, &id) in chosen.events.values().enumerate() {
            let is_new = |words: &String| {
                let is_near = named_timers.get(words).is_some_and(|last| count < last + SAME_TIMER_EVENTS);
                named_timers.extend((!is_near).then(|| (words.clone(), count)));
                !is_near
            };
            let plain = |words| ("back-word", words);
            let is_timed = chosen.waits.iter().any(|wait| wait.end == id && wait.set.node == id.node);
            let turns_byzantine = trace.event(id).is_some_and(|it| it.kind == EventKind::Byzantine);
            let has_effect = !trace.sends(id).is_empty() || outcomes.contains(&id);
            let cause = event_words::fault(session, id, true)
                .or_else(|| turns_byzantine.then(|| ("fault-word", "starts to lie".to_owned())))
                .or_else(|| event_words::change(session, id, true).map(plain))
                .or_else(|| timer(session, id).filter(|_| !is_timed).filter(is_new).map(plain));
            let pinned = session.scenario().script.iter().filter_map(|entry| match &entry.action {
                Action::Note { event, text } if *event == id => Some(("note-text", text.clone())),
                _ => None,
            });

            // A remark that quotes an outcome would repeat its sentence.
            let is_news = |(_, words): &&(EventId, String)| self.headings().all(|it| it != words);
            let remarks = subjects.into_iter().flat_map(|it| &it.remarks).filter(is_news);

            // An arrow from a node to itself is too short to carry its label.
            let own =
                trace.received_at(id).filter(|it| it.node == id.node).filter_map(|it| self.messages.get(&it));
            let all = stamp(session, &mut clocks, id, view.stamps, vector_nodes(trace, view))
                .map(|words| ("stamp", words))
                .into_iter()
                .chain(cause)
                .chain(own.filter(|it| !it.words.is_empty()).map(|it| ("label in-story", it.words.clone())))
                .chain(self.call_words(session, ink, id).map(|words| ("label client", words)))
                .chain(event_words::deletion(session, id).map(|words| ("fault-word", words)))
                .chain(event_words::reading(session, id, true).filter(|_| has_effect))
                .chain(
                    self.lasting
                        .iter()
                        .filter(|it| it.begin == id)
                        .map(|it| ("state-text", it.words.clone())),
                )
                .chain(remarks.filter(|(event, _)| *event == id).map(|(_, words)| ("remark", words.clone())))
                .chain(pinned);
            let notes: Vec<Note> = all.map(|(class, words)| note(session, id.node, class, words)).collect();
            self.notes.extend((!notes.is_empty()).then_some((id, notes)));
        }

        for wait in &chosen.waits {
            let note = note(session, wait.set.node, "state-text", wait.wordings[0].clone());
            self.notes.or_default(wait.end).push(note);
        }
    }

    fn headings(&self) -> impl Iterator<Item = &String> {
        let sentences = self.items.iter().flat_map(|(_, item)| item.sentences());
        sentences.filter_map(|it| Some(&it.outcome.as_ref()?.heading))
    }

    /// The call that begins at an event, or the result that it returns, unless an arrow or a move's title says so.
    fn call_words(&self, session: &dyn Session, ink: Ink, id: EventId) -> Option<String> {
        let trace = session.trace();
        let calls = &trace.lane(id.node)?.ops;
        let call = calls[..calls.partition_point(|call| call.invoked <= id.index)].last()?;
        let (request, answer) = session.call_words(call.id)?;
        let says = |id: MsgId, words: &str| self.messages.get(&id).is_some_and(|it| it.words.contains(words));

        if call.invoked == id.index {
            let is_told = ink.has(Ink::MOVE_TITLES) || sent(trace, id).any(|id| says(id, &request));
            return (!is_told).then_some(request);
        }
        let answer = answer.filter(|it| call.returned == Some(id.index) && it != "ok")?;
        (!trace.received_at(id).any(|id| says(id, &answer))).then(|| format!("→ {answer}"))
    }
}

fn note(session: &dyn Session, node: NodeId, class: &'static str, words: String) -> Note {
    let detail = format!("{}: {words}", name_of(session.scenario(), node));
    Note { node, class, words, sentence: Sentence { detail, ..Sentence::default() } }
}

/// An episode's sentence, with its wordings at the outcomes before the last one that it names.
pub(super) fn of_episode(session: &dyn Session, story: &Story, episode: Episode<'_>) -> Sentence {
    let last = wording(session, episode);
    let moments = episode.events().map(|id| key_of(session.trace(), id)).chain([episode.first()]);
    let moments: Set<Key> = moments.filter(|&at| episode.first() <= at && Some(at) < last.from).collect();
    let moments = moments.iter().skip(moments.len().saturating_sub(MAX_WORDINGS));
    let mut earlier: Vec<Sentence> =
        moments.filter_map(|&at| Some(wording(session, story.episodes(at).pop()?))).collect();
    earlier.dedup_by(|next, one| next.from <= one.from);
    Sentence { earlier, ..last }
}

fn wording(session: &dyn Session, episode: Episode<'_>) -> Sentence {
    let heading = episode.heading(session);
    let whole = heading.to_string();
    let title = whole[..whole.len() - heading.detail.len()].trim_end().to_owned();
    let tally = decisions_at(session, episode.event()).into_iter().next();

    let tone = episode.violation(session.trace()).map_or(Tone::Plain, Tone::of);
    let from = Some(episode.moment(session).min(episode.end()));
    let outcome = Some(EpisodeHeading { episode: episode.id(), event: episode.event(), heading: whole });
    Sentence { title, detail: heading.detail, tone, tally, from, outcome, ..Sentence::default() }
}

/// The name of the timer that fires at an event, unless a move has fired it.
fn timer(session: &dyn Session, id: EventId) -> Option<String> {
    let event = session.trace().event(id)?;
    let Cause::Timer(seq) = event.cause else { return None };
    let is_move = session.trace().moves().iter().any(|it| it.at == event.at() && !it.is_wait);
    session.simulation().timer(TimerId { node: id.node, seq }).filter(|_| !is_move)
}

fn link_change(session: &dyn Session, id: EventId) -> Option<String> {
    let (scenario, event) = (session.scenario(), session.trace().event(id)?);
    let entries = scenario.script.iter().filter(|entry| entry.at == event.at());
    let name = || entries.filter_map(|entry| name_of_cut(scenario, &entry.action)).next();
    match event.kind {
        EventKind::Cut => Some(name().unwrap_or_else(|| "links are cut".to_owned())),
        EventKind::Heal => Some("links heal".to_owned()),
        _ => None,
    }
}
