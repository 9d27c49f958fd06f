//! Classic lessons, each one click: a row of them above the diagram, and the notes of the one that is open. The lessons
//! themselves are a chunk of their own.

use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_labs::{Lesson, OFFERED, lessons};
use lightcone_protocols::{all, chunk, find};
use lightcone_sim::order::Key;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;
use serde_json::{Map, Value};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::actions::Actions;
use crate::icons::Sign;
use crate::lazy::{self, NotFetched};
use crate::parts::button::Button;
use crate::store::look::{LESSON, LookAction};
use crate::store::opening::Opening;
use crate::store::work::{Scene, Story, Work, WorkAction};

/// What the notes of a lesson are.
pub const NOTES: [&str; 3] = ["Point at", "Ask", "Answer"];

/// A lesson as the page tells it.
pub trait Taught {
    /// Where its run is paused.
    fn at(&self) -> Key;
    /// What to point at, what to ask, and the answer.
    fn notes(&self) -> [&str; 3];
    /// The protocol whose code it wants.
    fn protocol(&self) -> &str;
    /// What it opens, once that code is here.
    fn document(&self) -> Result<Document, String>;
    /// Its story, once that code is here.
    fn story(&self) -> Option<Story>;
}

lazy::chunk! {
    /// The lesson of this name.
    static LESSONS: teach(String) -> Option<Rc<dyn Taught>> = |name| {
        crate::diagram::scene::load();
        let lesson = lessons().iter().find(|lesson| lesson.name == *name)?;
        Some(Rc::new(lesson.clone()))
    };
}

impl Taught for Lesson {
    fn at(&self) -> Key {
        Key::end_of(Lesson::at(self))
    }

    fn notes(&self) -> [&str; 3] {
        [&self.point, &self.ask, &self.answer]
    }

    fn protocol(&self) -> &str {
        Lesson::protocol(self)
    }

    fn document(&self) -> Result<Document, String> {
        // Those that were fetched come with their code, which the list of all of them lacks.
        let here: Vec<ProtocolEntry> = all().iter().map(|entry| *find(entry.name).unwrap_or(entry)).collect();
        let text = |text: String| Value::from(text);
        // What led there is in sight.
        let from = ("from".to_owned(), text(format!("{}ns", Lesson::at(self).0)));
        let mut view = Map::from_iter([(LESSON.to_owned(), text(self.name.clone())), from]);
        if let Some(first) = self.stops.first() {
            view.extend(serde_json::to_value(first.focus()).map(|focus| ("focus".to_owned(), focus)));
            view.extend(first.state.clone().map(|state| ("state".to_owned(), Value::from(state))));
        }
        let scenario = self.scenario(&here)?;
        Ok(Document { playhead: Some(Taught::at(self)), view, ..Document::from(scenario) })
    }

    fn story(&self) -> Option<Story> {
        let stops = self.stops.iter().map(|stop| (Key::end_of(stop.at), stop.says.clone())).collect();
        let answered = Key::end_of(self.stops.iter().find(|stop| stop.answers)?.at);
        let scenes = self.stops.iter().map(|stop| Scene { focus: stop.focus(), state: stop.state.clone() });
        Some(Story { scenario: self.document().ok()?.scenario, stops, scenes: scenes.collect(), answered })
    }
}

/// Opens the lesson of this name.
pub fn open(actions: &Actions, name: &str) {
    let (actions, name) = (actions.clone(), name.to_owned());
    spawn_local(async move {
        match fetched(name).await.map(|lesson| lesson.map(|lesson| lesson.document())) {
            Ok(Some(Ok(document))) => actions.open.emit(Opening::Document(Box::new(document))),
            Ok(Some(Err(why))) => actions.work.dispatch(WorkAction::Complain(why)),
            Ok(None) => {}
            Err(NotFetched) => actions.work.dispatch(WorkAction::NotLoaded(NOT_HERE.to_owned())),
        }
    });
}

const NOT_HERE: &str =
    "This lesson could not be loaded. Your run is unchanged. Choose the lesson again to try once more.";

async fn fetched(name: String) -> Result<Option<Rc<dyn Taught>>, NotFetched> {
    let Some(lesson) = LESSONS.fetch().await?(&name) else { return Ok(None) };
    chunk::fetch(&Scenario::new(lesson.protocol(), 1)).await?;
    Ok(Some(lesson))
}

/// The lesson that is open, once it is here. While it is told, what comes next is hidden.
#[hook]
pub fn use_lesson(actions: &Actions, name: &Option<String>) -> Option<Rc<dyn Taught>> {
    let lesson = use_state(|| None::<Rc<dyn Taught>>);
    let was_open = use_mut_ref(|| false);
    use_effect_with(name.clone(), {
        let (set, work) = (lesson.setter(), actions.work.clone());
        move |name| {
            if was_open.replace(name.is_some()) || name.is_some() {
                work.dispatch(WorkAction::Teach(name.is_some()));
            }
            set.set(None);
            if let Some(name) = name.clone() {
                spawn_local(async move {
                    let lesson = fetched(name).await.ok().flatten();
                    if let Some(story) = lesson.as_ref().and_then(|lesson| lesson.story()) {
                        work.dispatch(WorkAction::SetStory(Rc::new(story)));
                    }
                    set.set(lesson);
                });
            }
        }
    });
    (*lesson).clone().filter(|_| name.is_some())
}

/// Keeps the look at the lesson's scene, so that links and exported pictures show it, too.
#[hook]
pub fn use_scenes(actions: &Actions, work: &Work) {
    let had_scene = use_mut_ref(|| false);
    let look = actions.look.clone();
    use_effect_with(work.scene().cloned(), move |scene| {
        if had_scene.replace(scene.is_some()) || scene.is_some() {
            let (focus, state) = scene.clone().map(|scene| (scene.focus, scene.state)).unzip();
            look.dispatch(LookAction::Scene(focus, state.flatten()));
        }
    });
}

/// While a lesson is open: a row with every lesson, and below it the notes.
pub fn teach(actions: &Actions, open: &Option<String>, lesson: &Option<Rc<dyn Taught>>, work: &Work) -> Html {
    let close = Button::new(Sign::Cross, "End the lesson", actions.looking(LookAction::EndLesson));
    html! {
        <section class="teach" aria-label="Teach this" hidden={open.is_none()}>
            <div class="lessons">
                <span class="teach-title">{ "Teach this" }</span>
                { choices(actions, open) }
                { close.class("quiet").html() }
            </div>
            if let Some(lesson) = lesson { { notes(&**lesson, is_answered(&**lesson, work)) } }
        </section>
    }
}

/// A button for each lesson.
pub fn choices(actions: &Actions, open: &Option<String>) -> Html {
    let choice = |&(name, title): &(&'static str, &'static str)| {
        let is_open = open.as_deref() == Some(name);
        let actions = actions.clone();
        let onclick = Callback::from(move |_: MouseEvent| self::open(&actions, name));
        html! { <button type="button" class="lesson" aria-pressed={is_open.to_string()} {onclick}>{ title }</button> }
    };
    OFFERED.iter().map(choice).collect()
}

/// Whether the run has answered the lesson's question. Of an edited run, it is only known that the presenter has gone on.
pub fn is_answered(lesson: &dyn Taught, work: &Work) -> bool {
    work.story().map_or(work.now > lesson.at(), |story| work.now >= story.answered)
}

/// What to point at, to ask and to press. The answer comes no sooner than the run shows it, because the class reads along.
fn notes(lesson: &dyn Taught, is_answered: bool) -> Html {
    let [point, ask, answer] = lesson.notes();
    let next = if is_answered {
        html! { <p class="lesson-answer"><b>{ "Answer" }</b>{ answer.to_owned() }</p> }
    } else {
        html! { <p><b>{ "Go on" }</b><span><kbd>{ "d" }</kbd>{ " shows what happens next. " }<kbd>{ "Space" }</kbd>{ " plays it. " }<kbd>{ "v" }</kbd>{ " shows it large, " }<kbd>{ "n" }</kbd>{ " opens your notes." }</span></p> }
    };
    html! {
        <div class="lesson-notes" aria-live="polite">
            <p><b>{ "Point at" }</b>{ point.to_owned() }</p>
            <p><b>{ "Ask" }</b>{ ask.to_owned() }</p>
            { next }
        </div>
    }
}
