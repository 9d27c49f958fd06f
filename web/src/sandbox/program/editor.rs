//! The editor of a program's text, which also shows the lines that an event executed and the run's errors.

use std::rc::Rc;

use lightcone_exercises::program::Problem;
use lightcone_formats::link::Document;
use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::protocol::program;
use lightcone_sim::rules::Mark;
use yew::prelude::*;

use super::code::Code;
use super::draft::Draft;
use super::variable::use_origin;
use crate::base::dom;
use crate::base::hooks::store::use_store_by;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::rule;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::persistence::{frame_warning, is_in_foreign_frame};
use crate::state::{link, words};

#[derive(Properties, PartialEq)]
pub struct EditorProps {
    pub draft: Draft,
    pub has_exercise: bool,
    /// Whether to highlight the lines that the event at the playhead executed.
    pub follows_run: bool,
    pub tells_violation: bool,
    /// Brings the run into sight.
    pub onrun: Callback<()>,
}

#[component]
pub(crate) fn Editor(props: &EditorProps) -> Html {
    let draft = &props.draft;
    let actions = use_actions();
    let doc =
        use_store_by(&actions.doc, |doc| (doc.number, doc.scenario.clone(), doc.run.clone(), doc.hides()));

    let is_current = program::source(&doc.scenario) == Some(&*draft.text);
    let event = rule::use_explained_event(&actions).filter(|_| is_current && props.follows_run);
    let view_state = use_store_by(&actions.view_state, |view_state| view_state.failure.clone());
    let step = use_memo((doc.run.clone(), event, view_state.failure.clone()), |(run, event, _)| {
        let session = run.session();
        let event = (*event)?;

        // An unanswered call fails without any line running, so highlight the last handler that a server ran for that
        // call.
        let failure =
            view_state.failure_of(&doc).filter(|it| session.trace().last_event(it.symptom) == Some(event));
        lines_of(&*session, failure.and_then(|it| it.last_handler).unwrap_or(event))
    });
    let lit: Rc<[usize]> =
        step.iter().flat_map(|(_, marks)| marks).filter_map(|mark| mark.label.parse().ok()).collect();
    let origin = use_origin(&actions, &doc.run, event);
    let marked = origin.as_ref().and_then(|origin| origin.line);
    let (status, wrong) = status(&actions, &doc, props);
    let is_stored = actions.config.has_storage && props.has_exercise;
    let warning = use_memo((doc.scenario.clone(), is_stored), |_| {
        (is_stored && is_in_foreign_frame()).then(|| frame_notice(&doc))
    });

    html! {
        <>
            <div class="program-text">
                <Code text={draft.text.clone()} ontext={draft.ontext.clone()} {lit} {marked} {wrong} />
            </div>
            <div class="program-notes">
                { notice(props, (*warning).clone()) }
                <p class="small program-step">
                    <strong role="status">{ origin.map(|origin| origin.sentence + " ") }</strong>
                    <span>{ (*step).as_ref().map(|(event, marks)| describe_step(&doc, *event, marks)) }</span>
                </p>
                <div class="program-status" role="status">{ status }</div>
            </div>
        </>
    }
}

/// Returns the event whose lines to highlight, and its records of the lines that it executed. A client runs no lines of
/// the program, so for a client's event, uses its cause: the server's event that answered.
fn lines_of(session: &dyn Session, event: EventId) -> Option<(EventId, Vec<Mark>)> {
    let event = if event.node.is_client() { session.trace().cause(event)? } else { event };
    Some((event, session.simulation().marks(event))).filter(|(_, marks)| !marks.is_empty())
}

fn describe_step(doc: &OpenDocument, event: EventId, marks: &[Mark]) -> String {
    let title = doc.run.session().explain(event).map(|explained| explained.title).unwrap_or_default();
    let condition = marks.iter().rev().find_map(|mark| {
        mark.condition.as_ref().map(|(values, holds)| format!(" Line {}: {values} is {holds}.", mark.label))
    });
    format!("The lit lines ran at “{title}”.{}", condition.unwrap_or_default())
}

/// Reports the text's error, a run that was stopped for creating messages or timers without end, or else the run's
/// first violation. Also returns the line at fault.
fn status(actions: &Actions, doc: &OpenDocument, props: &EditorProps) -> (Html, Option<usize>) {
    if let Some(error) = &props.draft.error {
        let diagram = if props.follows_run { " The diagram shows the last program that ran." } else { "" };
        let text = format!("Not run: {error}.{diagram}");
        return (html! { <p class="wrong">{ text }</p> }, program::line_in(error));
    }
    if let Some(runaway) = doc.run.runaway() {
        let text = format!("Stopped at {}: {runaway}.", words::clock(doc.run.reached()));
        return (html! { <p class="wrong">{ text }</p> }, None);
    }

    let session = doc.run.session();
    let first = session.trace().violations().first().filter(|_| !doc.hides());
    let Some((violation, event)) =
        first.and_then(|violation| Some((violation, session.trace().event(violation.event)?)))
    else {
        return (html! { <p hidden=true /> }, None);
    };

    let actions = actions.clone();
    let key = event.key;
    let go = Button::new(Sign::Go, "Go there", props.onrun.reform(move |_| actions.go(key))).worded();
    let text = format!("At {}: {}", words::clock(key.at), violation.text);
    let line = program::line_in(&violation.text);
    let is_told = props.tells_violation || (line.is_some() && !props.follows_run);
    (html! { <p class="wrong" hidden={!is_told}>{ text }{ " " }{ go.html() }</p> }, line)
}

fn frame_notice(doc: &OpenDocument) -> Html {
    let document = Document::from((*doc.scenario).clone());
    html! {
        <>
            { frame_warning(format!("{}#{}", dom::home(), link::fragment(&document))) }
            { "Export your progress below the " }<a href={dom::labs()}>{ "list of labs" }</a>{ ", and import it in the tab." }
        </>
    }
}

/// Warns if a homework hand-in would not include this text, for example because storing it has failed.
fn notice(EditorProps { draft, has_exercise, .. }: &EditorProps, in_frame: Option<Html>) -> Html {
    let choice = draft.onother.clone().map(|open| {
        html! {
            <>
                { "This browser keeps another text for this exercise, and a hand-in takes that one. " }
                <button type="button" class="button" onclick={open}>{ "Open the kept text" }</button>{ " " }
                <button type="button" class="button" onclick={draft.onkeep.clone()}>{ "Keep this text instead" }</button>
            </>
        }
    });
    let unsaved =
        draft.is_unsaved.then(|| html! { { "This browser does not keep your program: its storage is full or switched off. Save it as a file." } });
    let stray = Problem::name_in_file(&draft.text).filter(|_| !has_exercise).map(|name| {
        html! { { format!("This text belongs to the exercise “{name}”. Open that from its homework, then drop the file on the page.") } }
    });

    let notice = unsaved.or(choice).or(stray).or(in_frame);
    html! { <p class="small program-notice" role="status" hidden={notice.is_none()}>{ notice }</p> }
}
