//! The embedded view, built on the page's own stores: the diagram or another view, the menus above it, and a row of
//! buttons.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use lightcone_diagram::Caption;
use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use serde_json::Value;
use yew::prelude::*;

use crate::actions::{Actions, Pop};
use crate::chart::charts;
use crate::diagram::pane::Pane;
use crate::diagram::plan::Shown;
use crate::dom;
use crate::embed::content::{Content, is_narrow, text_px};
use crate::embed::figure::figure;
use crate::embed::frame::{Ear, Opened, window_size};
use crate::embed::hold::{use_hold, use_swipes};
use crate::embed::keys::use_frame_keys;
use crate::embed::message::Notice;
use crate::embed::options::{Keys, Options};
use crate::embed::row::{Row, row, whole};
use crate::embed::steps::Steps;
use crate::embed::wire::Wire;
use crate::hooks::address::{Shelf, picked};
use crate::hooks::computing::use_computing;
use crate::hooks::measure::use_size;
use crate::hooks::pausing::use_pausing;
use crate::hooks::player::use_player;
use crate::lazy::Lazy;
use crate::lecture::state::Lecture;
use crate::panels::consistency::use_marks;
use crate::popped::overlay;
use crate::store::look::{LookAction, ViewKind};
use crate::store::opening::Opening;
use crate::store::preferences::Preferences;
use crate::store::verdict::Chosen;
use crate::store::work::{Work, WorkAction};
use crate::top::options::order;
use crate::views::sights::offered;
use crate::views::{VIEW, ViewProps};
use crate::words;

/// What keys, buttons and messages ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ask {
    /// To a step, from 1, or to the last one.
    GoTo(usize),
    /// One step on.
    Next,
    /// One step back.
    Previous,
    /// To play or to stand still; without, the other of the two.
    Play(Option<bool>),
    /// One edit back.
    Undo,
    /// One edit forth.
    Redo,
    /// To fill the screen, or to stop doing so.
    FillScreen,
    /// To report the current state.
    ReportState,
    /// For a picture of what is shown.
    Figure,
}

/// Properties of [`Stage`].
#[derive(Properties, PartialEq)]
pub struct Props {
    /// What is shown.
    pub opened: Rc<Opened>,
    /// Classes of the page.
    pub class: Classes,
    /// Whether the ground is dark.
    pub dark: bool,
    /// What the address asks for.
    pub options: Rc<Options>,
    /// Which keys the frame uses.
    pub keys: Keys,
    /// The way to the embedding window.
    pub wire: Wire,
    /// Where this hears what it is asked.
    pub ear: Ear,
}

/// An answer that is given once what was asked for stands on the page.
type Answer = (Ask, Option<Value>);

/// How things stand, for those who ask.
#[derive(Clone, Copy, PartialEq)]
struct Now {
    step: usize,
    steps: usize,
    playing: bool,
    at: Ns,
}

/// What is shown.
#[component]
pub fn Stage(props: &Props) -> Html {
    let Props { opened, options, wire, .. } = props;
    let content = &opened.content;
    let work = use_reducer(|| opened.first.0.clone());
    let look = use_reducer(|| opened.first.1.clone());
    let preferences = use_reducer(Preferences::default);
    let lecture = use_reducer(Lecture::default);
    let pick = use_state_eq(|| picked(&opened.first.0, &opened.first.1));
    let pop = use_state_eq(|| None::<Pop>);
    let chosen = use_state_eq(|| None::<Chosen>);
    let marks = use_marks(&chosen);
    // Nothing else is opened from within.
    let open = use_callback((), |_: Opening, ()| {});
    let actions = Actions {
        work: work.dispatcher(),
        look: look.dispatcher(),
        preferences: preferences.dispatcher(),
        lecture: lecture.dispatcher(),
        pick: pick.setter(),
        pop: pop.setter(),
        chosen: chosen.setter(),
        open,
    };
    // A lab's step; a run's follows from its playhead.
    let lab_step = use_state_eq(|| opened.step);
    let shown = (*use_memo((), |()| Shown::default())).clone();
    use_player(&work, preferences.speed, shown.clone());
    use_computing(&work);
    use_pausing(&actions, &pop);

    let page = use_node_ref();
    let measured = use_size(&page);
    let size = measured.unwrap_or_else(window_size);

    let first = opened.first.0.now;
    let until = work.origin.until.max(first.at);
    let end = match content {
        Content::Lab(_, lesson) => lesson.end(*lab_step).map_or(until, |end| end.min(until)),
        Content::Run(_) => until,
    };
    let steps = use_memo((work.run.clone(), matches!(content, Content::Run(_))), |(run, is_run)| {
        is_run.then(|| Steps::of(&*run.session(), first, end))
    });
    let (step, count) = match (&*steps, content) {
        (Some(steps), _) => (steps.at(work.now), steps.count()),
        (None, Content::Lab(_, lesson)) => (*lab_step + 1, lesson.steps()),
        (None, Content::Run(_)) => (1, 1),
    };
    use_end(&work, end, until);

    let answers = use_mut_ref(Vec::<Answer>::new);
    let request_count = use_state_eq(|| 0_u32);
    let obey = use_obeying(&actions, opened, (step, &steps), lab_step.setter(), options.view);
    {
        let (obey, answers, count) = (obey.clone(), answers.clone(), request_count.setter());
        let counter = Rc::new(std::cell::Cell::new(*request_count));
        let (work, look, wire, words) =
            (work.clone(), look.clone(), wire.clone(), caption_of(content, *lab_step, &work));
        *props.ear.0.borrow_mut() = Some(Callback::from(move |(ask, id): Answer| {
            if ask == Ask::Figure {
                let caption = Caption { heading: &words.0, text: &words.1 };
                let too_large = || Notice::Error { text: TOO_LARGE.to_owned(), of: "figure".to_owned() };
                let svg = figure(&work, &look, window_size(), caption);
                return wire.say(&svg.map_or_else(too_large, |svg| Notice::Figure { svg }), id.as_ref());
            }
            obey.emit(ask);
            answers.borrow_mut().push((ask, id));
            counter.set(counter.get().wrapping_add(1));
            count.set(counter.get());
        }));
    }
    let now = Now { step, steps: count, playing: work.playing, at: work.now.at };
    use_reporting(wire, opened, now, (*request_count, answers), measured.is_some());

    let picked = *pick;
    let is_open = pop.is_some() || picked.is_some();
    let close = {
        let (pop, pick) = (pop.setter(), pick.setter());
        Callback::from(move |()| {
            pop.set(None);
            pick.set(None);
        })
    };
    use_frame_keys(props.keys, wire, obey.clone(), is_open.then_some(close));
    let held = use_hold();
    use_swipes(props.keys, wire, held);

    let (text_px, narrow) = (text_px(size), is_narrow(size));
    let lanes = order(&look, &work);
    let sight = offered(look.sight, &*work.run.session());
    let picture = if sight == ViewKind::SpaceTime {
        html! {
            <Pane key="space-time" work={work.clone()} look={look.clone()} {text_px} pick={picked} {narrow} options_open={false} dark={props.dark} {marks} shown={shown.clone()} steady=true />
        }
    } else {
        shown.clear();
        let (work, look, lanes) = (work.clone(), look.clone(), lanes.clone());
        let with = ViewProps {
            sight,
            work,
            look,
            text_px,
            pick: picked,
            lanes,
            narrow,
            options_open: false,
            chosen: false,
        };
        html! { <Lazy key="view" part={VIEW.with(with)} /> }
    };
    let below = Row {
        place: (step, count),
        playing: work.playing,
        can_undo: work.can_undo(),
        words: caption_of(content, *lab_step, &work),
        trouble: work.trouble.as_ref().map(|trouble| trouble.text.clone()),
        options,
    };
    let whole = {
        let (opened, work, step) = (opened.clone(), work.clone(), *lab_step);
        Callback::from(move |()| whole(&opened.content, step, &work))
    };
    let class = classes!(props.class.clone(), narrow.then_some("narrow"), held.then_some("held"));
    let charts = charts(&work, &look, text_px, matches!(content, Content::Lab(..)));
    // Clocks and labels stand between the lanes of a sketch, so it gets the room of two more.
    let rows = work.run.nodes().len() + 2 * usize::from(work.run.session().trace().is_sketch());
    // Charts take a third of the frame.
    let height = wanted_height(size.0, rows) * if charts.is_some() { 3 } else { 2 } / 2;
    use_wanting(wire, size.0, height);
    html! {
        <ContextProvider<Actions> context={actions.clone()}>
            <div ref={page} {class} ~style={format!("font-size: {text_px}px")} data-step={step.to_string()} data-now={work.now.to_string()}>
                <main class="main">{ picture }{ charts.unwrap_or_else(|| html! { <span key="no charts" hidden=true /> }) }</main>
                { row(below, &obey, whole) }
                <div class="popped">{ overlay(&actions, (&pop, picked), &work, &look, &preferences, &lanes, (Shelf::default(), shown)) }</div>
            </div>
        </ContextProvider<Actions>>
    }
}

/// A heading and a sentence: what a lab tells, or what has just happened.
fn caption_of(content: &Content, step: usize, work: &Work) -> (String, AttrValue) {
    match content {
        Content::Lab(_, lesson) => {
            let (heading, text) = lesson.words(step);
            (heading, text.into())
        }
        Content::Run(_) => {
            let text = words::happened(&*work.run.session(), &work.scenario, work.now);
            (String::new(), text.into())
        }
    }
}

/// The height, in px, that a diagram of so many lanes wants at a width, with the row below it.
fn wanted_height(width: f64, lanes: usize) -> u32 {
    // At the size of text that belongs to the width: it must not grow because the frame does what it was told.
    let text = text_px((width, f64::INFINITY));
    ((lanes as f64 * 3.7 + 9.0) * text).round() as u32
}

/// Tells the embedding window which height is wanted.
#[hook]
fn use_wanting(wire: &Wire, width: f64, height: u32) {
    use_effect_with((wire.clone(), width.round() as u32, height), |(wire, width, height)| {
        wire.say(&Notice::Resize { width: *width, height: *height }, None);
    });
}

/// What plays stands still where what is shown ends; once more started, it goes on to the end of the run.
#[hook]
fn use_end(work: &UseReducerHandle<Work>, end: Ns, until: Ns) {
    let now = work.now.at;
    let before = use_mut_ref(|| now);
    let has_come = before.replace(now) < end && now >= end;
    let over = if has_come { Some(end) } else { (now >= until).then_some(until) };
    use_effect_with(over.filter(|_| work.playing), {
        let work = work.dispatcher();
        move |over| {
            if let Some(over) = *over {
                work.dispatch(WorkAction::Pause);
                work.dispatch(WorkAction::Go(Key::end_of(over)));
            }
        }
    });
}

const TOO_LARGE: &str = "This run is too large for a figure.";
const NO_FULL_SCREEN: &str =
    "The page around this diagram does not allow full screen: its frame needs allow=\"fullscreen\".";

/// Does what keys, buttons and messages ask for.
#[hook]
fn use_obeying(
    actions: &Actions,
    opened: &Rc<Opened>,
    stands: (usize, &Rc<Option<Steps>>),
    set_lab_step: UseStateSetter<usize>,
    view: Option<ViewKind>,
) -> Callback<Ask> {
    let (step, steps) = stands;
    // A quick user can request the next step before this one is drawn.
    let heading = use_mut_ref(|| step);
    *heading.borrow_mut() = step;
    let latest = use_mut_ref(|| steps.clone());
    latest.borrow_mut().clone_from(steps);
    let sent = use_mut_ref(|| opened.number);
    use_callback(
        (actions.clone(), opened.clone()),
        move |ask: Ask, (actions, opened): &(Actions, Rc<Opened>)| {
            let here = *heading.borrow();
            if !matches!(ask, Ask::ReportState | Ask::Figure) {
                actions.work.dispatch(WorkAction::Dismiss);
            }
            let to = match ask {
                Ask::GoTo(step) => step,
                Ask::Next => here + 1,
                Ask::Previous => here.saturating_sub(1).max(1),
                Ask::Play(None) => return actions.work.dispatch(WorkAction::TogglePlay),
                Ask::Play(Some(true)) => {
                    actions.work.dispatch(WorkAction::Pause);
                    return actions.work.dispatch(WorkAction::TogglePlay);
                }
                Ask::Play(Some(false)) => return actions.work.dispatch(WorkAction::Pause),
                Ask::Undo => return actions.work.dispatch(WorkAction::Undo),
                Ask::Redo => return actions.work.dispatch(WorkAction::Redo),
                Ask::FillScreen => {
                    if !dom::full_screen(!dom::fills_screen()) {
                        actions.work.dispatch(WorkAction::Complain(NO_FULL_SCREEN.to_owned()));
                    }
                    return;
                }
                Ask::ReportState | Ask::Figure => return,
            };
            actions.pop.set(None);
            actions.pick.set(None);
            let steps = latest.borrow().clone();
            match (&*steps, &opened.content) {
                (Some(steps), _) => {
                    let (now, more) = steps.stop(to);
                    actions.go(now);
                    (0..more).for_each(|_| actions.work.dispatch(WorkAction::Step));
                    *heading.borrow_mut() = to.min(steps.count());
                }
                (None, content @ Content::Lab(_, lesson)) => {
                    let to = to.min(lesson.steps());
                    if ask != Ask::GoTo(to) && to == here {
                        return;
                    }
                    *heading.borrow_mut() = to;
                    *sent.borrow_mut() += 1;
                    // The lab's own run, whatever was done to it before: that is what its words tell of.
                    match content.open(*sent.borrow(), to - 1, view) {
                        Ok((work, look)) => {
                            actions.pick.set(picked(&work, &look));
                            actions.look.dispatch(LookAction::Replace(Box::new(look)));
                            actions.work.dispatch(WorkAction::Replace(Box::new(work)));
                            set_lab_step.set(to - 1);
                        }
                        Err(why) => actions.work.dispatch(WorkAction::Complain(why)),
                    }
                }
                (None, Content::Run(_)) => {}
            }
        },
    )
}

/// Notifies the embedding window of the first picture and of each step change, and answers its requests.
#[hook]
fn use_reporting(
    wire: &Wire,
    opened: &Rc<Opened>,
    now: Now,
    requests: (u32, Rc<RefCell<Vec<Answer>>>),
    stands: bool,
) {
    let (request_count, answers) = requests;
    // A frame that is hidden is not measured, and is ready all the same.
    const HIDDEN_MS: u32 = 300;
    let latest = use_mut_ref(|| now);
    *latest.borrow_mut() = now;
    let is_ready = use_mut_ref(|| false);
    let before = use_mut_ref(|| (now.step, now.steps));
    let title = opened.content.title();
    use_effect_with((now.step, now.steps, request_count), {
        let (wire, is_ready, title) = (wire.clone(), is_ready.clone(), title.clone());
        move |&(step, steps, _)| {
            let mut is_reported = !*is_ready.borrow();
            for (ask, id) in answers.take() {
                match ask {
                    Ask::GoTo(_) | Ask::Next | Ask::Previous => {
                        is_reported = true;
                        wire.say(&Notice::StepChanged { step, steps }, id.as_ref());
                    }
                    _ => {
                        let Now { playing, at, .. } = now;
                        let (title, at) = (title.clone(), at.0.to_string());
                        wire.say(&Notice::State { step, steps, title, playing, at }, id.as_ref());
                    }
                }
            }
            if before.replace((step, steps)) != (step, steps) && !is_reported {
                wire.say(&Notice::StepChanged { step, steps }, None);
            }
        }
    });
    use_effect_with(stands, {
        let (wire, opened) = (wire.clone(), opened.clone());
        move |&stands| {
            let timer = Timeout::new(if stands { 0 } else { HIDDEN_MS }, move || {
                if !is_ready.replace(true) {
                    let Now { step, steps, .. } = *latest.borrow();
                    let ready = Notice::Ready { step, steps, title, version: env!("CARGO_PKG_VERSION") };
                    wire.say(&ready, opened.id.as_ref());
                }
            });
            move || drop(timer)
        }
    });
}
