//! Opens an imported trace as the page's run.

use std::rc::Rc;

use lightcone_formats::import::{self, BadTrace, ExternalTrace, ImportedRun, Recorded};
use lightcone_formats::link::Document;
use lightcone_protocols::chunk;
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::base::task::Task;
use crate::sandbox::import::job::pause;
use crate::state::actions::{Actions, ImportTarget, use_actions};
use crate::state::doc::DocumentAction;
use crate::state::opening::Opening;
use crate::state::words::grouped;

/// A log with more events than this opens zoomed out.
const MAX_ZOOMED_IN_EVENTS: usize = 24;
/// The initial zoom of a long log: twice as many events are visible, and the start of each label is still legible.
const OPENING_ZOOM: f64 = 0.5;

/// A log's executions, and the ones to open.
#[derive(Clone)]
pub struct Wanted {
    pub executions: Rc<Vec<Recorded>>,
    /// The index of the execution to open.
    pub chosen: usize,
    /// The index of an execution to compare it with.
    pub second: Option<usize>,
}

pub fn name_of(execution: &Recorded, index: usize) -> String {
    execution.name.clone().unwrap_or_else(|| format!("execution {}", index + 1))
}

/// Returns whether an execution is being opened, and the callback that opens one. `name` is the file's name. Unmounting
/// cancels the work.
#[hook]
pub(crate) fn use_open(name: &str, goes: ImportTarget) -> (bool, Callback<Wanted>) {
    let actions = use_actions();
    let request = use_state(|| None::<Wanted>);
    let is_opening = request.is_some();
    use_effect_with(is_opening, {
        let (request, name) = (request.clone(), name.to_owned());
        move |_| {
            let job = (*request)
                .clone()
                .map(|wanted| Task::spawn(async move { open(&actions, &wanted, &name, goes).await }));
            move || drop(job)
        }
    });
    let onopen = {
        let request = request.setter();
        Callback::from(move |what| request.set(Some(what)))
    };
    (is_opening, onopen)
}

async fn open(actions: &Actions, wanted: &Wanted, file: &str, goes: ImportTarget) {
    let Wanted { executions, chosen, second } = wanted;
    let Some(execution) = executions.get(*chosen).or(executions.first()) else { return };
    let opened = read(execution, file).await;
    let second = match second.and_then(|index| Some((executions.get(index)?, index))) {
        Some((other, index)) if index != *chosen => Some((read(other, file).await, name_of(other, index))),
        _ => None,
    };
    // Load the code for recordings first, so that the run opens synchronously and does not erase the notes reported
    // below.
    if let Ok(opened) = &opened {
        let _ = chunk::fetch(&opened.scenario).await;
    }
    actions.pop.set(None);
    let ImportedRun { scenario, mut notes, view, notable, .. } = match opened {
        Ok(opened) => opened,
        Err(bad) => return actions.open.emit(Opening::Unreadable(bad.to_string())),
    };
    if goes == ImportTarget::Beside {
        let name = execution.name.clone().unwrap_or_else(|| file.to_owned());
        actions.doc.dispatch(DocumentAction::CompareWith([String::new(), name], Box::new(scenario)));
    } else {
        // Put the playhead at the end of the time range that the importer has chosen to show first, or else at the end
        // of the log.
        let playhead = Some(Key::end_of(notable.map_or(scenario.until, |(_, to)| to)));
        let mut document = Box::new(Document { playhead, view, ..Document::from(scenario) });
        if let Some((from, to)) = notable {
            let in_sight = [("from", from), ("to", to)];
            document.view.extend(in_sight.map(|(name, at)| (name.to_owned(), format!("{}ns", at.0).into())));
        }
        // Zoom out on a long log, unless the import has chosen a scale, as it does for a trace that opens on a request.
        if execution.trace.events().len() > MAX_ZOOMED_IN_EVENTS && !document.view.contains_key("scale") {
            document.view.insert("zoom".to_owned(), OPENING_ZOOM.into());
        }
        // Fold local events, so that the messages between hosts stand out.
        document.view.insert("fold_local".to_owned(), true.into());
        actions.open.emit(match second {
            Some((Ok(other), name)) => {
                notes.extend(other.notes);
                Opening::Compared(document, Box::new(other.scenario), [name_of(execution, *chosen), name])
            }
            Some((Err(bad), name)) => {
                notes.push(format!("{name} cannot be shown beside it: {bad}"));
                Opening::Document(document)
            }
            None => Opening::Document(document),
        });
    }
    if !notes.is_empty() {
        actions.complain(format!("{file}: {}.", notes.join("; ")));
    }
}

async fn read(execution: &Recorded, file: &str) -> Result<ImportedRun, BadTrace> {
    let title = match &execution.name {
        Some(execution) => format!("{file}, {execution}"),
        None => file.to_owned(),
    };
    import::opened(&execution.trace, &title, &pause).await
}

/// Formats a trace's size: `1 235 events of 12 hosts`.
pub fn extent(trace: &ExternalTrace) -> String {
    let count = |number: usize, one: &str, many: &str| match number {
        1 => format!("1 {one}"),
        _ => format!("{} {many}", grouped(number as u64)),
    };
    format!(
        "{} of {}",
        count(trace.events().len(), "event", "events"),
        count(trace.lanes().len(), "host", "hosts")
    )
}
