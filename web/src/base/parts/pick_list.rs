//! A labelled dropdown.

use std::cell::Cell;

use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::base::dom;

#[derive(Properties, PartialEq)]
pub struct PickListProps {
    pub label: AttrValue,
    /// Whether the label is visible, or only for screen readers.
    #[prop_or(true)]
    pub labelled: bool,
    /// (value, display text)
    pub choices: Vec<(AttrValue, AttrValue)>,
    /// Each choice's group label, or an empty string for none. A group's choices must be adjacent.
    #[prop_or_default]
    pub groups: Vec<AttrValue>,
    pub value: AttrValue,
    pub onpick: Callback<String>,
    /// Identifies the dropdown in tests.
    #[prop_or_default]
    pub name: Option<AttrValue>,
}

#[component]
pub fn PickList(props: &PickListProps) -> Html {
    let node = use_node_ref();
    let onchange = {
        let (onpick, present, node) = (props.onpick.clone(), props.value.clone(), node.clone());
        Callback::from(move |event: Event| {
            let chosen = dom::value(&event);
            set_selected_value(&node, &present);
            onpick.emit(chosen);
        })
    };
    use_value(&node, props);
    let choice = |(value, words): &(AttrValue, AttrValue)| {
        html! { <option key={value.to_string()} value={value.clone()} selected={*value == props.value}>{ words.clone() }</option> }
    };
    html! {
        <label class="pick-list">
            <span class={if props.labelled { "pick-label" } else { "unseen" }}>{ props.label.clone() }</span>
            <select ref={node} {onchange} name={props.name.clone()} aria-label={props.label.clone()} title={props.label.clone()}>
                { for grouped(props).into_iter().map(|(group, choices)| {
                    let choices = choices.iter().map(choice);
                    match group {
                        Some(group) => html! { <optgroup key={group.to_string()} label={group.clone()}>{ for choices }</optgroup> },
                        None => html! { <>{ for choices }</> },
                    }
                }) }
            </select>
        </label>
    }
}

/// Sets the `<select>`'s value when the value or the choices change, because an option's `selected` attribute is
/// ignored once the user has chosen it. Other renders leave it alone, since the user may be choosing.
#[hook]
fn use_value(node: &NodeRef, props: &PickListProps) {
    // Track changes with a memo: effect dependencies would miss a value that changes and changes back before the effect
    // runs.
    let is_due = use_memo((props.value.clone(), props.choices.clone()), |_| Cell::new(true));
    if is_due.get() {
        // Set it now, since effects may run after the next paint, and again below once new options exist.
        set_selected_value(node, &props.value);
    }
    let (node, value) = (node.clone(), props.value.clone());
    use_effect(move || {
        if is_due.take() {
            set_selected_value(&node, &value);
        }
    });
}

type Group<'a> = (Option<&'a AttrValue>, &'a [(AttrValue, AttrValue)]);

fn grouped(props: &PickListProps) -> Vec<Group<'_>> {
    if props.groups.len() != props.choices.len() {
        return vec![(None, &props.choices)];
    }
    let mut rest = &props.choices[..];
    let mut groups = vec![];
    for stretch in props.groups.chunk_by(|one, next| one == next) {
        let (choices, later) = rest.split_at(stretch.len());
        groups.push((stretch.first().filter(|group| !group.is_empty()), choices));
        rest = later;
    }
    groups
}

fn set_selected_value(node: &NodeRef, value: &str) {
    if let Some(list) = node.cast::<HtmlSelectElement>().filter(|list| list.value() != value) {
        list.set_value(value);
    }
}
