//! Says a run's calls in words. A protocol writes a call into its labels and notes in the syntax that it parses, and
//! histories, JSON and saved labs rely on that. A reader gets the call's name, or else its spoken form.

use std::sync::PoisonError;

use super::Engine;
use crate::ids::MsgId;
use crate::protocol::spoken;
use crate::scenario::CALL_NAMES;
use crate::sorted::{Map, Set};

/// A call with a longer text is not looked for inside other texts.
const MAX_CALL_BYTES: usize = 200;

/// The words for the calls that have been made so far.
#[derive(Default)]
pub(super) struct CallWords {
    /// By node, the number of its calls that have been entered.
    entered: Vec<usize>,
    /// By a call's written form. Lacks the calls whose words are the same.
    words: Map<String, String>,
    /// The first words of the written forms.
    verbs: Set<String>,
}

impl Engine {
    /// A call and its result in the protocol's words.
    pub(super) fn spoken_call(&self, index: usize, place: usize) -> Option<(String, Option<String>)> {
        let (request, answer) = self.machine.op(index, place, true)?;
        Some((spoken::spoken(self.machine.factory.spoken, &request).unwrap_or(request), answer))
    }

    /// Like `spoken_call`, but a name from the scenario comes first.
    pub(super) fn named_call(&self, index: usize, place: usize) -> Option<(String, Option<String>)> {
        let (request, answer) = self.spoken_call(index, place)?;
        let name = self.scenario.params.get(CALL_NAMES).and_then(|names| {
            let written = self.machine.op(index, place, false)?.0;
            names.get(&written).or(names.get(&request))?.as_str()
        });
        Some((name.map_or(request, str::to_owned), answer))
    }

    /// A message's label in words. A client's request whose label is its call, also without the verb, such as `x=1` or `x?`, gets
    /// the whole call.
    pub(super) fn spoken_label(&self, id: MsgId, label: String) -> String {
        let of_call = || {
            let sender = self.trace.sender(id).filter(|_| id.node.is_client())?;
            let calls = &self.trace.lane(id.node)?.ops;
            let place = calls.partition_point(|call| call.invoked <= sender.index).checked_sub(1)?;
            let index = self.trace.nodes().index(id.node)?;
            let (call, _) = self.spoken_call(index, place)?;
            (call == label || call.split_once(' ')?.1 == label.trim_end_matches('?'))
                .then(|| Some(self.named_call(index, place)?.0))?
        };
        of_call()
            .or_else(|| spoken::label(self.machine.factory.spoken, &label))
            .unwrap_or_else(|| self.with_call_words(label))
    }

    /// See [`Session::in_words`](crate::session::Session::in_words).
    pub(super) fn with_call_words(&self, text: String) -> String {
        let mut known = self.call_words.lock().unwrap_or_else(PoisonError::into_inner);
        known.entered.resize(self.machine.lines.len(), 0);
        for (index, line) in self.machine.lines.iter().enumerate() {
            for place in known.entered[index]..line.calls.len() {
                let forms = self.machine.op(index, place, false).zip(self.named_call(index, place));
                forms.into_iter().for_each(|((written, _), (words, _))| known.enter(written, words));
            }
            known.entered[index] = line.calls.len();
        }
        known.put_into(text)
    }
}

impl CallWords {
    fn enter(&mut self, written: String, words: String) {
        if written != words {
            self.verbs.extend(written.split(' ').next().map(str::to_owned));
            self.words.insert(written, words);
        }
    }

    /// A call of one word, such as `run`, may also be an ordinary word of a sentence. So it counts only if it is the whole
    /// text.
    fn put_into(&self, text: String) -> String {
        if let Some(words) = self.words.get(&text) {
            return words.clone();
        }
        if !self.verbs.iter().any(|verb| text.contains(verb.as_str())) {
            return text;
        }

        let mut result = String::new();
        let mut rest = text.as_str();
        while let Some(piece) = rest.split_inclusive(|c: char| !c.is_alphanumeric()).next() {
            let (written, words) = self.call_at(rest).unwrap_or((piece, piece));
            result += words;
            rest = &rest[written.len()..];
        }
        result
    }

    /// The longest call of several words with which `text` begins, and its words.
    fn call_at<'t>(&'t self, text: &'t str) -> Option<(&'t str, &'t str)> {
        let (verb, _) = text.split_once(' ').filter(|(verb, _)| self.verbs.contains(*verb))?;
        let gaps = text.match_indices(|c: char| !c.is_alphanumeric()).map(|(at, _)| at).chain([text.len()]);
        let ends = gaps.skip_while(|&end| end <= verb.len()).take_while(|&end| end <= MAX_CALL_BYTES);
        let (written, words) =
            ends.filter_map(|end| Some((&text[..end], self.words.get(&text[..end])?))).last()?;
        (!text.starts_with(words.as_str())).then_some((written, words))
    }
}
