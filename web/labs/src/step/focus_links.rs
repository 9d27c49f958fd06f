//! Focus links: words in a lab's text that refer to marks in the diagram. Hovering over either highlights the other,
//! and clicking a link focuses the scene on its marks.

use std::rc::Rc;

use lightcone_diagram::Focus;
use lightcone_diagram::focus::find;
use lightcone_formats::link::Document;
use lightcone_labs::{Block, Inline, Target};
use lightcone_sim::order::Key;
use lightcone_web::base::hooks::store::use_store;
use lightcone_web::routes::lab::stage;
use lightcone_web::state::actions::Actions;
use lightcone_web::state::pointer;
use lightcone_web::state::run::Run;
use lightcone_web::state::view_state::ViewState;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::step::sandbox::use_scene_state;

/// The focus links of a step, identified by their index in `all`.
#[derive(Clone, PartialEq)]
pub struct FocusLinks {
    /// Each link's target, and the subjects that it resolves to.
    all: Rc<Vec<(Target, Vec<String>)>>,
    /// The focus link whose mark is hovered in the diagram.
    lit: Option<usize>,
    chosen: Option<usize>,
    onpoint: Callback<Option<usize>>,
    onchoose: Callback<usize>,
}

#[hook]
pub(crate) fn use_focus_links(sandbox: &Actions, known: &LoadedLab, step: usize) -> FocusLinks {
    // The index of the clicked focus link, and the document that was shown before the click.
    let chosen = use_scene_state::<(usize, Rc<Document>)>(sandbox);
    let all = use_memo((known.clone(), step), |(known, step)| of_step(known, *step));
    use_effect_with((sandbox.focus_links.clone(), all.clone(), step), |(store, all, _)| {
        let subjects = all.iter().map(|(_, subjects)| subjects.clone()).collect();
        store.set(pointer::FocusLinks { subjects, ..Default::default() });
    });
    let onpoint = use_callback(sandbox.focus_links.clone(), |in_text, store| {
        store.set(pointer::FocusLinks { in_text, ..(*store.get()).clone() });
    });
    let lit = use_store(&sandbox.focus_links).in_diagram;
    let onchoose = use_callback(
        (sandbox.clone(), all.clone(), chosen.clone()),
        |link: usize, (sandbox, all, chosen)| {
            let (Some(now), Some((target, subjects))) = (sandbox.document(), all.get(link)) else { return };
            let earlier = chosen.as_ref().filter(|(_, scene)| scene.scenario == now.scenario);
            let scene = earlier.map_or_else(|| Rc::new(now), |(_, scene)| scene.clone());
            if earlier.is_some_and(|earlier| earlier.0 == link) {
                sandbox.show(&scene);
                chosen.set(None);
            } else if let Some(document) = focused_scene(&sandbox.doc.get().run, &scene, target, subjects) {
                sandbox.show(&document);
                chosen.set(Some((link, scene)));
            }
        },
    );
    FocusLinks { all, lit, chosen: chosen.as_ref().map(|chosen| chosen.0), onpoint, onchoose }
}

fn of_step(known: &LoadedLab, step: usize) -> Vec<(Target, Vec<String>)> {
    let lab = &known.lab;
    let Some(of) = lab.steps.get(step) else { return Vec::new() };
    let intro = lab.intro.iter().filter(|_| step == 0);
    let mut all: Vec<(Target, Vec<String>)> = Vec::new();
    for target in intro.chain(&of.prose).chain(&of.after).flat_map(in_block) {
        let subjects = match target {
            _ if all.iter().any(|(other, _)| other == target) => continue,
            Target::Event(event) => vec![event.to_string()],
            Target::Focus(subjects) => stage::link_subjects(lab, step, subjects),
            _ => continue,
        };
        all.push((target.clone(), subjects));
    }
    all
}

fn in_block(block: &Block) -> Vec<&Target> {
    match block {
        Block::Paragraph(content) | Block::Heading(content) => content.iter().flat_map(in_inline).collect(),
        Block::Quote(blocks) => blocks.iter().flat_map(in_block).collect(),
        Block::List { items, .. } => items.iter().flatten().flat_map(in_block).collect(),
        Block::Code(_) => Vec::new(),
    }
}

fn in_inline(inline: &Inline) -> Vec<&Target> {
    match inline {
        Inline::Link { content, .. } if content.is_empty() => Vec::new(),
        Inline::Link { to, .. } => vec![to],
        Inline::Emphasis(content) | Inline::Strong(content) => content.iter().flat_map(in_inline).collect(),
        Inline::Text(_) | Inline::Code(_) | Inline::Mark(_) => Vec::new(),
    }
}

/// Returns the scene focused on a focus link's marks, or `None` if the run has no such marks. Searches the scene's time
/// span first.
fn focused_scene(run: &Run, scene: &Document, target: &Target, subjects: &[String]) -> Option<Document> {
    let session = run.session();
    let near =
        Focus { on: subjects.to_vec(), ..ViewState::from_map(&scene.view).view.focus.unwrap_or_default() };
    let (focus, end) = match find(&*session, &near) {
        Ok(marks) => (near, marks.span.1),
        Err(_) => {
            let (from, to) = find(&*session, &Focus { from: None, to: None, ..near.clone() }).ok()?.span;
            (Focus { from: Some(from), to: Some(to), ..near }, to)
        }
    };
    let now = scene.playhead.unwrap_or(Key::START);
    let mut document = match target {
        Target::Event(event) => stage::at(scene, session.trace().event(*event)?.key, Some(*event)),
        // Advancing the playhead would give the answer away.
        _ if scene.quiz => stage::at(scene, now, None),
        _ => stage::at(scene, Key::end_of(now.at.min(focus.to.unwrap_or(now.at)).max(end)), None),
    };
    if !matches!(target, Target::Event(_)) {
        document.view.remove("pick");
    }
    document.view.retain(|name, _| !matches!(name.as_str(), "zoom" | "fit"));
    stage::leave_illustration(&mut document);
    document.view.insert("focus".to_owned(), serde_json::to_value(focus).ok()?);
    Some(document)
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub to: Target,
    pub children: Html,
}

/// A focus link, which needs a `FocusLinks` context. Rendered as a `span`, because a `button` cannot wrap across
/// lines.
#[component]
pub(crate) fn FocusLink(props: &Props) -> Html {
    let links = use_context::<FocusLinks>();
    let index = links.as_ref().and_then(|links| links.all.iter().position(|(to, _)| *to == props.to));
    let (Some(links), Some(index)) = (links, index) else { return props.children.clone() };
    let FocusLinks { lit, chosen, onpoint, onchoose, .. } = links;
    let is_chosen = chosen == Some(index);
    let title = if is_chosen { "Back to the whole scene" } else { "Show this in the diagram" };
    let onclick = onchoose.reform(move |_: MouseEvent| index);
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            onchoose.emit(index);
        }
    };
    html! {
        <span role="button" tabindex="0" class={classes!("spot", "phrase", (lit == Some(index)).then_some("lit"))} aria-pressed={is_chosen.to_string()} {title} {onclick} {onkeydown}
            onpointerenter={onpoint.reform(move |_| Some(index))} onpointerleave={onpoint.reform(|_| None)}
            onfocus={onpoint.reform(move |_| Some(index))} onblur={onpoint.reform(|_| None)}>{ props.children.clone() }</span>
    }
}
