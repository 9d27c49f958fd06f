//! The tabs of the workbench.

use std::cell::Cell;

use lightcone_exercises::program::Problem;
use lightcone_sim::protocol::program;
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::store::use_store;
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::run::{is_same_run, protocol};

#[derive(Clone, Copy, PartialEq)]
pub enum Tab {
    Task,
    /// A tab only in a narrow window. A wide window always shows the program.
    Program,
    Checks,
    Run,
    Api,
    Files,
}

impl Tab {
    pub fn name(self) -> &'static str {
        match self {
            Tab::Task => "Task",
            Tab::Program => "Program",
            Tab::Checks => "Checks",
            Tab::Run => "Run",
            Tab::Api => "API",
            Tab::Files => "Your programs",
        }
    }
}

pub struct Tabs {
    offered: Vec<Tab>,
    pub shown: Tab,
    /// Whether the diagram and its transport are in sight.
    pub has_run: bool,
    pub show: Callback<Tab>,
}

/// The tab to open first: *Task* for an exercise's usual scenario, *Run* for any other particular run, and otherwise
/// *Program*. A lab opens *Program* even for a scripted run, since its reader has asked to see the program.
fn first_tab(actions: &Actions, doc: &OpenDocument, problem: Option<&Problem>) -> Tab {
    let source = program::source(&doc.scenario).unwrap_or_default();
    let usual = problem.zip(protocol(program::NAME)).map(|(problem, entry)| problem.scenario(entry, source));
    match usual {
        _ if doc.playback.playing => Tab::Run,
        Some(usual) if is_same_run(&usual, &doc.scenario) => Tab::Task,
        None if actions.config.is_hosted || doc.scenario.script.is_empty() => Tab::Program,
        _ => Tab::Run,
    }
}

#[hook]
pub(crate) fn use_tabs(
    actions: &Actions,
    doc: &OpenDocument,
    problem: Option<&Problem>,
    is_narrow: bool,
    has_failing_run: bool,
) -> Tabs {
    let render = use_force_update();
    let chosen = use_memo(doc.number, |_| Cell::new(first_tab(actions, doc, problem)));
    let has_run = |tab| tab == Tab::Run || (tab == Tab::Checks && has_failing_run);

    // The buttons *Play*, *Panels* and *View* act on the run, so switch to the *Run* tab when one of them is turned on.
    let preferences = use_store(&actions.preferences);
    let switches = [doc.playback.playing, !preferences.aside, preferences.tools];
    let before = use_mut_ref(|| switches).replace(switches);
    let is_switched_on = switches.into_iter().zip(before).any(|(is_on, was_on)| is_on && !was_on);
    let has_room = has_run(chosen.get()) && (doc.playback.playing || !is_narrow);
    if is_switched_on && !has_room {
        chosen.set(Tab::Run);
    }

    let mut offered = vec![Tab::Task, Tab::Program, Tab::Checks, Tab::Run, Tab::Api, Tab::Files];
    offered.retain(|tab| match tab {
        Tab::Task => problem.is_some(),
        Tab::Program => is_narrow,
        _ => true,
    });
    let shown = if offered.contains(&chosen.get()) { chosen.get() } else { Tab::Run };
    let show = Callback::from(move |tab| {
        chosen.set(tab);
        render.force_update();
    });
    Tabs { offered, shown, has_run: has_run(shown), show }
}

impl Tabs {
    pub fn html(&self) -> Html {
        let buttons = (0..self.offered.len()).map(|index| self.button(index));
        html! { <div class="bench-tabs" role="tablist" aria-label="Workbench">{ for buttons }</div> }
    }

    fn button(&self, index: usize) -> Html {
        let offered = self.offered.clone();
        let show = self.show.clone();
        let onkeydown = move |event: KeyboardEvent| {
            let count = offered.len();
            let next = match event.key().as_str() {
                "ArrowLeft" => (index + count - 1) % count,
                "ArrowRight" => (index + 1) % count,
                "Home" => 0,
                "End" => count - 1,
                _ => return,
            };
            event.prevent_default();
            show.emit(offered[next]);
            dom::focus(&format!(".bench-tabs > :nth-child({})", next + 1));
        };

        let tab = self.offered[index];
        let is_shown = tab == self.shown;
        html! {
            <button type="button" role="tab" aria-selected={is_shown.to_string()} tabindex={if is_shown { "0" } else { "-1" }}
                onclick={self.show.reform(move |_| tab)} {onkeydown}>{ tab.name() }</button>
        }
    }
}
