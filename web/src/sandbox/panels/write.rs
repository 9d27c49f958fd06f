//! An editor for each replica's copy of a shared text.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::latest::use_latest;
use crate::state::actions::use_actions;
use crate::state::doc::Intervention;
use crate::state::run::Run;
use crate::state::{gesture, words};

/// The simulated time that passes per edit, enough for the edit to reach its replica.
const TIME_PER_EDIT: Ns = Ns::ms(100);
/// The simulated time that passes when a replica reconnects, enough for the replicas to sync.
const RECONNECT_SYNC_TIME: Ns = Ns::s(1);

pub fn is_text(scenario: &Scenario) -> bool {
    let kind = scenario.params.get("type").and_then(|kind| kind.as_str());
    scenario.protocol == "crdt" && matches!(kind, Some("rga" | "logoot" | "fugue"))
}

#[derive(Clone, Debug, Properties, PartialEq)]
pub struct WriteProps {
    pub run: Run,
    pub scenario: Rc<Scenario>,
    pub now: Key,
}

crate::base::lazy::chunk! {
    pub static WRITE: write(WriteProps) = |props| html! { <Write ..props.clone() /> };
}

#[component]
fn Write(props: &WriteProps) -> Html {
    let session = props.run.session();
    let editor = |node: NodeId| {
        let view = session.node(node, props.now).and_then(|node| node.view);
        let text = view.and_then(|view| view.fields.into_iter().find(|field| field.name == "text"));
        html! {
            <Editor key={node.to_string()} {node} text={text.map(|text| text.value)} is_offline={is_offline(&*session, node, props.now)}
                scenario={props.scenario.clone()} now={props.now} />
        }
    };
    html! {
        <div class="editors">
            { for (0..props.scenario.nodes).map(NodeId::server).map(editor) }
            <p class="small">{ "Take one replica offline, type into both, and see how they merge. Each change takes 100 ms. When a replica is back online, one second passes while they sync." }</p>
        </div>
    }
}

/// Whether all links from other replicas to this one are cut.
fn is_offline(session: &dyn Session, node: NodeId, now: Key) -> bool {
    let trace = session.trace();
    let instant = now.instant();
    let is_cut = |other: NodeId| {
        let spans = || trace.cuts().iter().filter(|span| span.from <= instant && instant < span.to);
        spans().any(|span| span.sender == other && span.receiver == node)
    };
    let mut others = trace.nodes().iter().filter(|&other| other != node && !other.is_client()).peekable();
    others.peek().is_some() && others.all(is_cut)
}

#[derive(Debug, Properties, PartialEq)]
struct EditorProps {
    node: NodeId,
    /// `None`: the replica is down.
    text: Option<String>,
    is_offline: bool,
    scenario: Rc<Scenario>,
    now: Key,
}

#[component]
fn Editor(props: &EditorProps) -> Html {
    let actions = use_actions();
    let area = use_node_ref();
    let node = props.node;
    let text = props.text.clone().unwrap_or_default();
    let caret = use_mut_ref(Caret::default);
    // Keep the caret between the same characters when remote edits arrive.
    use_effect_with(text.clone(), {
        let (area, caret) = (area.clone(), caret.clone());
        move |text: &String| {
            if let Some(area) = area.cast::<HtmlTextAreaElement>() {
                caret.borrow_mut().follow(&area, text);
            }
        }
    });
    let onselect = {
        let (area, caret) = (area.clone(), caret.clone());
        Callback::from(move |()| note_caret(&area, &caret))
    };
    // Several keystrokes can arrive between renders, so each must start from the previous one's text and time.
    let typed = use_latest((text.clone(), props.now));
    let oninput = {
        let (actions, onselect) = (actions.clone(), onselect.clone());
        let last = props.scenario.workload.clients.saturating_sub(1);
        let client = NodeId::client(node.number().min(last));
        Callback::from(move |event: InputEvent| {
            onselect.emit(());
            let new = dom::written(&event);
            let then = Key::end_of(typed.borrow().1.at + TIME_PER_EDIT);
            let (old, _) = typed.replace((new.clone(), then));
            for op in edit_operations(&old, &new) {
                actions.act(Intervention::Now(Action::Op { client, op, node: Some(node) }));
            }
            actions.go(then);
        })
    };
    let ontoggle = {
        let action = if props.is_offline {
            vec![Action::Heal { from: Some(node), to: None }, Action::Heal { from: None, to: Some(node) }]
        } else {
            vec![gesture::cut_off(&props.scenario, node, None)]
        };
        let (actions, then) =
            (actions.clone(), props.is_offline.then_some(Key::end_of(props.now.at + RECONNECT_SYNC_TIME)));
        Callback::from(move |_: Event| {
            action.iter().for_each(|action| actions.act(Intervention::Now(action.clone())));
            if let Some(then) = then {
                actions.go(then);
            }
        })
    };
    let name = words::name(&props.scenario, node);
    let onkeyup = onselect.reform(|_: KeyboardEvent| ());
    let onclick = onselect.reform(|_: MouseEvent| ());
    html! {
        <div class="editor" data-editor={node.to_string()}>
            <label class="editor-name" for={format!("text-{node}")}>{ format!("{name} has") }</label>
            <label class="tick"><input type="checkbox" checked={props.is_offline} onchange={ontoggle} /><span>{ "offline" }</span></label>
            <textarea id={format!("text-{node}")} ref={area} rows="2" spellcheck="false" disabled={props.text.is_none()} value={text} {oninput} {onkeyup} {onclick} />
        </div>
    }
}

/// A caret position in UTF-16 units, and the text that it refers to.
#[derive(Debug, Default)]
struct Caret {
    text: Vec<u16>,
    at: usize,
}

fn note_caret(area: &NodeRef, caret: &Rc<RefCell<Caret>>) {
    if let Some(area) = area.cast::<HtmlTextAreaElement>() {
        let at = area.selection_end().ok().flatten().unwrap_or(0);
        *caret.borrow_mut() = Caret { text: area.value().encode_utf16().collect(), at: at as usize };
    }
}

impl Caret {
    /// Adjusts the position for a changed text, and moves the real caret if the field has the focus.
    fn follow(&mut self, area: &HtmlTextAreaElement, text: &str) {
        let new: Vec<u16> = text.encode_utf16().collect();
        if new == self.text {
            return;
        }
        let (before, after) = common_prefix_and_suffix(&self.text, &new);
        let at = if self.at <= before {
            self.at
        } else if self.at + after >= self.text.len() {
            self.at + new.len() - self.text.len()
        } else {
            before
        };
        (self.text, self.at) = (new, at);
        if dom::has_focus(area) {
            let at = at as u32;
            _ = area.set_selection_range(at, at);
        }
    }
}

/// Returns the lengths of the common prefix and of the non-overlapping common suffix.
fn common_prefix_and_suffix<T: PartialEq>(old: &[T], new: &[T]) -> (usize, usize) {
    let before = old.iter().zip(new).take_while(|(old, new)| old == new).count();
    let (old, new) = (&old[before..], &new[before..]);
    let after = old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
    (before, after)
}

/// Returns the `erase` and `type` operations that turn `old` into `new`.
fn edit_operations(old: &str, new: &str) -> Vec<String> {
    let (old, new): (Vec<char>, Vec<char>) = (old.chars().collect(), new.chars().collect());
    let (before, after) = common_prefix_and_suffix(&old, &new);
    let (gone, typed) = (old.len() - before - after, &new[before..new.len() - after]);
    let typed: String = typed.iter().collect();
    let erase = (gone > 0).then(|| format!("erase {before} {gone}"));
    // Quote as JSON to preserve spaces and line breaks.
    let insert = (!typed.is_empty()).then(|| format!("type {before} {}", serde_json::Value::from(typed)));
    erase.into_iter().chain(insert).collect()
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test(unsupported = test)]
    fn a_change_is_as_small_as_it_can_be() {
        assert_eq!(edit_operations("milk", "milk, eggs"), ["type 4 \", eggs\""]);
        assert_eq!(edit_operations("milk, eggs", "eggs"), ["erase 0 6"]);
        assert_eq!(edit_operations("milk", "silk"), ["erase 0 1", "type 0 \"s\""]);
        assert_eq!(edit_operations("aa", "aaa"), ["type 2 \"a\""]);
        assert_eq!(edit_operations("ä€", "ä\n€"), ["type 1 \"\\n\""]);
        assert!(edit_operations("same", "same").is_empty());
    }
}
