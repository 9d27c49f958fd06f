//! Says a run's calls in words. Histories, JSON and saved labs have a call in the syntax that its protocol parses. A
//! reader gets the call's name, or else its spoken form.

use std::sync::PoisonError;

use super::Engine;
use crate::ids::MsgId;
use crate::protocol::spoken;
use crate::sorted::Map;

/// The words for the calls that have been made so far.
#[derive(Default)]
pub(super) struct CallWords {
    /// By node, the number of its calls that have been entered.
    entered: Vec<usize>,
    /// By a call's written form. Lacks the calls whose words are the same.
    words: Map<String, String>,
}

impl Engine {
    /// A call and its result in the protocol's words.
    pub(super) fn spoken_call(&self, index: usize, position: usize) -> Option<(String, Option<String>)> {
        let (request, answer) = self.machine.op(index, position, true)?;
        Some((spoken::spoken(self.machine.factory.info.spoken, &request).unwrap_or(request), answer))
    }

    /// Like `spoken_call`, but a name from the scenario comes first.
    pub(super) fn named_call(&self, index: usize, position: usize) -> Option<(String, Option<String>)> {
        let (request, answer) = self.spoken_call(index, position)?;
        let name = Some(&self.scenario.call_names).filter(|names| !names.is_empty()).and_then(|names| {
            let written = self.machine.op(index, position, false)?.0;
            names.get(&written).or(names.get(&request))
        });
        Some((name.cloned().unwrap_or(request), answer))
    }

    /// A message's label in words. A client's request whose label is its call, also without the verb, such as `x=1` or `x?`, gets
    /// the whole call.
    pub(super) fn spoken_label(&self, id: MsgId, label: String) -> String {
        let of_call = || {
            let sender = self.trace.sender(id).filter(|_| id.node.is_client())?;
            let calls = &self.trace.lane(id.node)?.ops;
            let position = calls.partition_point(|call| call.invoked <= sender.index).checked_sub(1)?;
            let index = self.trace.nodes().index(id.node)?;
            let (call, _) = self.spoken_call(index, position)?;
            (call == label || call.split_once(' ')?.1 == label.trim_end_matches('?'))
                .then(|| Some(self.named_call(index, position)?.0))?
        };
        of_call()
            .or_else(|| spoken::label(self.machine.factory.info.spoken, &label))
            .or_else(|| self.machine.protocol.label_words(self.payload(id)?))
            .unwrap_or_else(|| self.look_up_call(label))
    }

    /// See [`Simulation::words_if_call`](crate::session::Simulation::words_if_call).
    pub(super) fn look_up_call(&self, text: String) -> String {
        let mut known = self.call_words.lock().unwrap_or_else(PoisonError::into_inner);
        known.entered.resize(self.machine.lines.len(), 0);
        for (index, line) in self.machine.lines.iter().enumerate() {
            for position in known.entered[index]..line.calls.len() {
                let forms = self.machine.op(index, position, false).zip(self.named_call(index, position));
                let forms = forms.map(|((written, _), (words, _))| (written, words));
                known.words.extend(forms.filter(|(written, words)| written != words));
            }
            known.entered[index] = line.calls.len();
        }
        known.words.get(&text).cloned().unwrap_or(text)
    }
}
