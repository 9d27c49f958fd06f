//! Opens a *lesson*, and shows its notes above the diagram. A lesson is a timed demo with scenes and with notes for the
//! presenter, which the search and lectures offer. The lessons are a lazily loaded chunk.

use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_labs::lessons;
use lightcone_lectures::{Content, Item};
use lightcone_protocols::chunk;
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::lazy::{self, Fetching, NotFetched};
use crate::base::parts::button::Button;
use crate::state::actions::Actions;
use crate::state::code;
use crate::state::doc::{Lesson, LessonScene, OpenDocument, PresentingAction};
use crate::state::view_state::{LESSON, ViewAction, ViewState};

/// The labels of a lesson's three notes.
pub(crate) const NOTES: [&str; 3] = ["Point at", "Ask", "Answer"];

lazy::chunk! {
    /// Loads a lesson by name, with its protocol's code. Gives its first document and its scenes, or `None` for an unknown name.
    static LESSONS: teach(String) -> Fetching<Option<(Document, Lesson)>> = |name| {
        let lesson = lessons().iter().find(|lesson| lesson.name == *name);
        Box::pin(async move {
            let Some(lesson) = lesson else { return Ok(None) };
            chunk::fetch(&Scenario::new(lesson.protocol(), 1)).await?;
            Ok(prepare(lesson))
        })
    };
}

/// Turns a lesson's beats into scenes of its run.
fn prepare(lesson: &lightcone_labs::Lesson) -> Option<(Document, Lesson)> {
    let beats = Item::Lesson(lesson.name.clone()).beats(None, &code::loaded()).ok()?;
    let Content::Story(source) = &beats.first()?.content else { return None };
    let mut first = Document { quiz: false, ..source.stops.first()?.document.clone() };
    first.view.insert(LESSON.to_owned(), lesson.name.clone().into());
    if lesson.is_board {
        // Show the run as a story after the lesson's last beat, and after an edit.
        first.view.insert("story".to_owned(), true.into());
    } else {
        first.view.insert("from".to_owned(), format!("{}ns", lesson.at().0).into());
    }

    let mut scenes = Vec::new();
    for (beat, stop) in beats.iter().zip(&source.stops) {
        let ViewState { view, ink, .. } = ViewState::from_map(&stop.document.view);
        scenes.push(LessonScene {
            at: stop.document.playhead?,
            caption: beat.sentence()?,
            focus: view.focus.unwrap_or_default(),
            state: view.state,
            is_board: lesson.is_board,
            ink,
        });
    }

    let answered = Key::end_of(lesson.stops.iter().find(|stop| stop.answers)?.at);
    let notes = [&lesson.point, &lesson.ask, &lesson.answer].map(String::clone);
    let scenario = first.scenario.clone();
    Some((first, Lesson { scenario, scenes, answered, notes }))
}

pub(crate) async fn fetched(name: String) -> Result<Option<(Document, Lesson)>, NotFetched> {
    LESSONS.fetch().await?(&name).await
}

/// Loads the named lesson, and hides the future while the lesson is open.
#[hook]
pub(crate) fn use_lesson(actions: &Actions, name: &Option<String>) {
    let actions = actions.clone();
    use_effect_with(name.clone(), move |name| {
        let is_open = name.is_some();
        if let Some(name) = name.clone() {
            let actions = actions.clone();
            actions.present(PresentingAction::Veil);
            spawn_local(async move {
                if let Ok(Some((_, lesson))) = fetched(name.clone()).await
                    && actions.view_state.get().lesson == Some(name)
                {
                    actions.present(PresentingAction::Teach(Some(Rc::new(lesson))));
                }
            });
        }

        move || {
            if is_open {
                actions.present(PresentingAction::Teach(None));
            }
        }
    });
}

/// Copies the lesson's current scene into the view state, so that links and exported pictures show it too.
#[hook]
pub(crate) fn use_scenes(actions: &Actions, doc: &OpenDocument) {
    let had_scene = use_mut_ref(|| false);
    let view_state = actions.view_state.clone();
    use_effect_with(doc.scene().cloned(), move |scene| {
        if had_scene.replace(scene.is_some()) || scene.is_some() {
            view_state.dispatch(ViewAction::Scene(scene.clone()));
        }
    });
}

/// The notes of the open lesson.
pub(crate) fn teach(actions: &Actions, open: &Option<String>, doc: &OpenDocument) -> Html {
    let close = Button::new(Sign::Cross, "End the demo", actions.on_view_action(ViewAction::EndLesson));
    html! {
        <section class="teach" aria-label="Notes for the presenter" hidden={open.is_none()}>
            <div>{ doc.lesson_notes().map(|lesson| notes(lesson, doc.is_answered())) }</div>
            { close.class("quiet").html() }
        </section>
    }
}

/// Renders the lesson's notes. The answer is withheld until the run has shown it, because the class can read them.
fn notes([point, ask, answer]: &[String; 3], is_answered: bool) -> Html {
    let next = if is_answered {
        html! { <p class="lesson-answer"><b>{ "Answer" }</b>{ answer.to_owned() }</p> }
    } else {
        html! { <p><b>{ "Go on" }</b><span><kbd translate="no">{ "d" }</kbd>{ " shows what happens next. " }<kbd translate="no">{ "Space" }</kbd>{ " plays it. " }<kbd translate="no">{ "v" }</kbd>{ " shows it large, " }<kbd translate="no">{ "n" }</kbd>{ " opens your notes." }</span></p> }
    };
    html! {
        <div class="lesson-notes" aria-live="polite">
            <p><b>{ "Point at" }</b>{ point.to_owned() }</p>
            <p><b>{ "Ask" }</b>{ ask.to_owned() }</p>
            { next }
        </div>
    }
}
