//! What if? Both endings of the last edit, in place of the diagram.

use std::rc::Rc;

use lightcone_diagram::{BothEndings, Flow, View};
use lightcone_sim::ask::{Endings, patch_between};
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;
use serde_json::Value;
use yew::prelude::*;

use super::{button, line};
use crate::base::hooks::measure::use_size;
use crate::base::hooks::store::{use_store, use_store_by};
use crate::base::lazy::{self, Lazy};
use crate::render::layer::Layer;
use crate::state::actions::{Actions, use_actions};
use crate::state::look::{Look, LookAction};
use crate::state::picture::MOST_NODES;
use crate::state::run::is_same_run;
use crate::state::work::{Work, WorkAction};

/// The size of the type where horizontal lanes have room for it.
const TEXT_PX: f64 = 14.0;

/// An author's run may end right after its scene, so a detour compares at least this far beyond the playhead.
const AHEAD: Ns = Ns::s(2);

impl Actions {
    pub fn toggle_endings(&self) {
        if self.look.get().before.is_some() {
            return self.look.dispatch(LookAction::Ask(None));
        }

        let work = self.work.get();
        if let Some(before) = before_last_edit(&work) {
            self.work.dispatch(WorkAction::Pause);
            if self.scenes.get().detour.is_some() {
                self.work.dispatch(WorkAction::Reach(work.now.at + AHEAD));
            }
            self.pop.set(None);
            self.pick.set(None);
            self.look.dispatch(LookAction::Endings(patch_between(&work.scenario, before)));
        } else if let Some(last) = work.history().past.last() {
            self.compare_messages((*last.scenario).clone());
        } else {
            self.work.dispatch(WorkAction::Complain("No edit has changed anything yet.".to_owned()));
        }
    }

    /// Shows the run `before` an edit as a branch, with all its messages.
    fn compare_messages(&self, before: Scenario) {
        self.look.dispatch(LookAction::Ask(None));
        self.work.dispatch(WorkAction::CompareWith(
            ["After the edit", "Before the edit"].map(String::from),
            Box::new(before),
        ));
    }

    /// Closes both endings when the reader edits, steps or plays. A document that opens playing does not count.
    pub(super) fn leave_endings(&self, old: &Work, new: &Work) {
        let goes_on = !old.playing && (new.playing || old.now != new.now);
        if self.look.get().before.is_some() && (goes_on || !is_same_run(&old.scenario, &new.scenario)) {
            self.look.dispatch(LookAction::Ask(None));
        }
    }
}

/// `None` also in a quiz, which must not show how the run ends, and with too many nodes for a story.
fn before_last_edit(work: &Work) -> Option<&Scenario> {
    let before = &*work.history().past.last()?.scenario;
    (!work.quiz
        && !is_recorded(before)
        && work.run.nodes().len() <= MOST_NODES
        && !is_same_run(before, &work.scenario))
    .then_some(before)
}

pub(super) fn offer(actions: &Actions) -> Option<Html> {
    before_last_edit(&actions.work.get())?;
    let actions = actions.clone();
    let onclick = Callback::from(move |_| actions.toggle_endings());
    Some(button("Both endings", "The run before and after your last change (W)", onclick))
}

pub(super) fn verdict() -> Html {
    html! { <Lazy part={ENDINGS.with(Part::Verdict)} /> }
}

pub fn boards(look: &Look, text_px: f64, is_narrow: bool) -> Html {
    let is_down = if look.turned { look.view.flow == Flow::TopToBottom } else { is_narrow };
    let view = if is_down {
        View { flow: Flow::TopToBottom, text_px, ..look.view.clone() }
    } else {
        View { flow: Flow::LeftToRight, text_px: text_px.max(TEXT_PX), ..look.view.clone() }
    };
    html! { <Lazy key="endings" part={ENDINGS.with(Part::Boards(Rc::new(view)))} /> }
}

#[derive(PartialEq)]
enum Part {
    Boards(Rc<View>),
    Verdict,
}

lazy::chunk! {
    static ENDINGS: endings(Part) = |part| match part {
        Part::Boards(view) => html! { <Boards view={view.clone()} /> },
        Part::Verdict => html! { <Verdict /> },
    };
}

#[hook]
fn use_endings(actions: &Actions) -> Rc<Result<Rc<Endings>, String>> {
    let run = use_store_by(&actions.work, |work| work.run.clone()).run.clone();
    let patch: Value = use_store(&actions.look).before.clone().unwrap_or_default();
    use_memo((run, patch), |(run, patch)| run.endings(patch))
}

#[derive(Properties, PartialEq)]
struct BoardsProps {
    view: Rc<View>,
}

#[component]
fn Boards(BoardsProps { view }: &BoardsProps) -> Html {
    let actions = use_actions();
    let node = use_node_ref();
    let size = use_size(&node);
    let endings = use_endings(&actions);
    use_effect_with(actions.work.clone(), |work| work.dispatch(WorkAction::Pause));

    let picture = endings.as_deref().ok().zip(size).map(|(endings, size)| {
        let scene = BothEndings::draw(endings, &*actions.work.get().run.session(), view, size).scene;
        html! {
            <svg class="body lightcone" width={scene.width.to_string()} height={scene.height.to_string()} role="img" aria-label={scene.desc}>
                { for scene.layers.iter().map(|layer| html! { <Layer key={format!("{} {}", layer.name, layer.chunk)} layer={layer.clone()} /> }) }
            </svg>
        }
    });
    html! {
        <section class="pane" aria-label="Both endings">
            <div ref={node} class="endings" translate="no" tabindex="0" role="group" aria-label="Picture">{ picture }</div>
        </section>
    }
}

/// The sentence, and the choice between the two runs.
#[component]
fn Verdict() -> Html {
    let actions = use_actions();
    let endings = use_endings(&actions);
    let close = |label| button(label, "Esc", actions.looking(LookAction::Ask(None)));
    let endings = match &*endings {
        Ok(endings) => endings,
        Err(why) => {
            return line(&format!("The run before the change cannot be shown: {why}."), close("Close"));
        }
    };

    // A link brings the edit without its history.
    let before = endings.before.scenario();
    let is_before = |last| patch_between(last, before).as_object().is_some_and(|patch| patch.is_empty());
    let undo = if before_last_edit(&actions.work.get()).is_some_and(is_before) {
        WorkAction::Undo
    } else if actions.offer.arranges_views {
        return line(&endings.sentence, close("Close"));
    } else {
        WorkAction::Apply(Box::new(before.clone()))
    };
    let undo = button("Undo it", "Go back to the run before the change", actions.working(undo));
    let all = (!actions.offer.arranges_views).then(|| {
        let actions = actions.clone();
        let before = before.clone();
        button(
            "All messages",
            "Compare the two runs message by message",
            Callback::from(move |_| actions.compare_messages(before.clone())),
        )
    });
    line(&endings.sentence, html! { <>{ all }{ close("Keep the change") }{ undo }</> })
}
