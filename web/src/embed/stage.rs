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

use crate::actions::Actions;
use crate::chart;
use crate::dom::{self, window_size};
use crate::embed::content::{Content, is_narrow, text_px};
use crate::embed::figure::figure;
use crate::embed::frame::{Opened, RequestHandler};
use crate::embed::hold::{use_hold, use_swipes};
use crate::embed::host::HostChannel;
use crate::embed::keys::use_frame_keys;
use crate::embed::message::Notice;
use crate::embed::options::{Keys, Options};
use crate::embed::row::{Row, row, whole};
use crate::embed::steps::Steps;
use crate::hooks::computing::use_computing;
use crate::hooks::keys::use_letting_go;
use crate::hooks::latest::use_latest;
use crate::hooks::measure::use_size;
use crate::hooks::playback::use_playback;
use crate::hooks::store::{Handle, use_store};
use crate::player::Player;
use crate::player::state::Lecture;
use crate::popped::Overlay;
use crate::rule;
use crate::sandbox::views::Views;
use crate::store::Store;
use crate::store::look::ViewKind;
use crate::store::preferences::USUAL_SPEED;
use crate::store::work::{Work, WorkAction};
use crate::words;

/// A command from a key, a button or the host page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ask {
    /// Goes to a step, counted from 1 and clamped to the last.
    GoTo(usize),
    Next,
    Previous,
    /// Plays (`true`), pauses (`false`) or toggles (`None`).
    Play(Option<bool>),
    Undo,
    Redo,
    /// Toggles full screen.
    FillScreen,
    ReportState,
    Figure,
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub opened: Rc<Opened>,
    pub class: Classes,
    pub dark: bool,
    pub options: Rc<Options>,
    pub keys: Keys,
    pub host: HostChannel,
    pub handler: RequestHandler,
}

/// A request and its id, to be answered once its effect has rendered.
type Answer = (Ask, Option<Value>);

/// The state that is reported to the host page.
#[derive(Clone, Copy, PartialEq)]
struct Now {
    step: usize,
    steps: usize,
    playing: bool,
    at: Ns,
}

#[component]
pub fn Stage(props: &Props) -> Html {
    let Props { opened, options, host, .. } = props;
    let content = &opened.content;
    let mounted = use_memo((), |()| mount(opened, options.view));
    let (actions, player) = &*mounted;
    let (work, pick, pop) = (use_store(&actions.work), use_store(&actions.pick), use_store(&actions.pop));
    let look = use_store(&actions.look);
    let lab_step = player.as_ref().map_or(0, |player| *player.position.get());
    use_playback(&work, USUAL_SPEED, actions.shown.clone());
    use_computing(&work);
    use_letting_go(&actions.root);
    let measured = use_size(&actions.root);
    let size = measured.unwrap_or_else(window_size);

    let first = opened.first.0.now;
    let until = work.origin.until.max(first.at);
    let end = player.as_ref().and_then(|player| player.beat().in_lab()?.source().look.to);
    let end = end.map_or(until, |end| end.min(until));
    let steps = use_memo((work.run.clone(), matches!(content, Content::Run(_))), |(run, is_run)| {
        is_run.then(|| Steps::of(&*run.session(), first, end))
    });
    let (step, count) = match (&*steps, content) {
        (Some(steps), _) => (steps.at(work.now), steps.count()),
        (None, Content::Lab(_, lesson)) => (lab_step + 1, lesson.beats.len()),
        (None, Content::Run(_)) => (1, 1),
    };
    use_end(&work, end, until);

    let answers = use_mut_ref(Vec::<Answer>::new);
    let request_count = use_state_eq(|| 0_u32);
    let obey = use_obeying(actions, player, &steps);
    {
        let (obey, answers, count) = (obey.clone(), answers.clone(), request_count.setter());
        let counter = Rc::new(std::cell::Cell::new(*request_count));
        let (work, look, host, words) =
            (work.clone(), look.clone(), host.clone(), caption_of(content, lab_step, &work));
        *props.handler.0.borrow_mut() = Some(Callback::from(move |(ask, id): Answer| {
            if ask == Ask::Figure {
                let caption = Caption { heading: &words.0, text: &words.1 };
                let too_large = || Notice::Error { text: TOO_LARGE.to_owned(), of: "figure".to_owned() };
                let svg = figure(&work.latest(), &look.latest(), window_size(), caption);
                return host.send(&svg.map_or_else(too_large, |svg| Notice::Figure { svg }), id.as_ref());
            }
            obey.emit(ask);
            answers.borrow_mut().push((ask, id));
            counter.set(counter.get().wrapping_add(1));
            count.set(counter.get());
        }));
    }
    let now = Now { step, steps: count, playing: work.playing, at: work.now.at };
    use_reporting(host, opened, now, (*request_count, answers), measured.is_some());

    let is_open = pop.is_some() || pick.is_some();
    let close = {
        let (pop, pick) = (pop.store(), pick.store());
        Callback::from(move |()| {
            pop.set(None);
            pick.set(None);
        })
    };
    use_frame_keys(props.keys, host, obey.clone(), is_open.then_some(close));
    let held = use_hold();
    use_swipes(props.keys, host, held);

    let (text_px, narrow) = (text_px(size), is_narrow(size));
    let below = Row {
        place: (step, count),
        playing: work.playing,
        can_undo: work.can_undo(),
        words: caption_of(content, lab_step, &work),
        trouble: work.trouble.as_ref().map(|trouble| trouble.text.clone()),
        options,
    };
    let whole = {
        let (opened, work, step) = (opened.clone(), work.clone(), lab_step);
        Callback::from(move |()| whole(&opened.content, step, &work))
    };
    let has_rule = rule::is_wanted(&work, &look, rule::spare_columns(size.0) == 0, options.rule);
    let class = classes!(
        props.class.clone(),
        narrow.then_some("narrow"),
        held.then_some("held"),
        has_rule.then_some("ruled")
    );
    let has_own_charts = player.is_some();
    let charts = chart::wanted(&work, &look, has_own_charts);
    // A sketch has clocks and labels between its lanes, so allow two extra rows.
    let rows = work.run.nodes().len() + 2 * usize::from(work.run.session().trace().is_sketch());
    // Charts take a third of the frame.
    let height = wanted_height(size.0, rows) * if charts.is_some() { 3 } else { 2 } / 2;
    use_wanting(host, size.0, height);
    html! {
        <ContextProvider<Actions> context={actions.clone()}>
            <div class="sandbox" ref={actions.root.clone()}>
                <div {class} ~style={format!("font-size: {text_px}px")} data-step={step.to_string()} data-now={work.now.to_string()}>
                    <main class="main"><Views {text_px} {narrow} dark={props.dark} {has_own_charts} is_bare=true steady=true />{ has_rule.then(rule::place) }</main>
                    { row(below, &obey, whole) }
                    <Overlay />
                </div>
            </div>
        </ContextProvider<Actions>>
    }
}

/// Creates the stores and, for a lab, the player of its steps. `view` overrides the view of each step.
fn mount(opened: &Opened, view: Option<ViewKind>) -> (Actions, Option<Player>) {
    let actions = Actions::new(opened.first.clone());
    actions.lecture.set(Lecture { on: true, ..Lecture::default() });
    let Content::Lab(_, lesson) = &opened.content else { return (actions, None) };
    let scene = lesson.scene;
    let scene = Callback::from(move |beat| {
        let mut document = scene(&beat)?;
        document.view.extend(view.map(|view| ("as".to_owned(), view.name().into())));
        Some(document)
    });
    (
        actions.clone(),
        Some(Player { actions, beats: lesson.beats.clone(), position: Store::new(opened.step), scene }),
    )
}

/// Returns the heading and text of a lab's step, or a description of a run's latest event.
fn caption_of(content: &Content, step: usize, work: &Work) -> (String, AttrValue) {
    match content {
        Content::Lab(_, lesson) => {
            let (heading, text) = lesson.captions[step].clone();
            (heading, text.into())
        }
        Content::Run(_) => {
            let text = words::happened(&*work.run.session(), &work.scenario, work.now);
            (String::new(), text.into())
        }
    }
}

/// The preferred height in px of the diagram and its button row.
fn wanted_height(width: f64, lanes: usize) -> u32 {
    // Derive the font size from the width alone, or resizing to this height would increase it again.
    let text = text_px((width, f64::INFINITY));
    ((lanes as f64 * 3.7 + 9.0) * text).round() as u32
}

#[hook]
fn use_wanting(host: &HostChannel, width: f64, height: u32) {
    use_effect_with((host.clone(), width.round() as u32, height), |(host, width, height)| {
        host.send(&Notice::Resize { width: *width, height: *height }, None);
    });
}

/// Pauses playback at `end`. If resumed, playback continues to `until`.
#[hook]
fn use_end(work: &Handle<Work>, end: Ns, until: Ns) {
    let now = work.now.at;
    let before = use_mut_ref(|| now);
    let has_come = before.replace(now) < end && now >= end;
    let over = if has_come { Some(end) } else { (now >= until).then_some(until) };
    use_effect_with(over.filter(|_| work.playing), {
        let work = work.store();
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

#[hook]
fn use_obeying(actions: &Actions, player: &Option<Player>, steps: &Rc<Option<Steps>>) -> Callback<Ask> {
    let steps = use_latest(steps.clone());
    use_callback((actions.clone(), player.clone()), move |ask: Ask, (actions, player)| {
        let dispatch = |action| actions.work.dispatch(action);
        if !matches!(ask, Ask::ReportState | Ask::Figure) {
            dispatch(WorkAction::Dismiss);
        }
        match ask {
            Ask::GoTo(_) | Ask::Next | Ask::Previous => {
                actions.pop.set(None);
                actions.pick.set(None);
                let steps = steps.borrow().clone();
                steps.iter().for_each(|steps| step_run(actions, steps, ask));
                player.iter().for_each(|player| step_lab(player, ask));
            }
            Ask::Play(wanted) if wanted != Some(actions.work.get().playing) => {
                dispatch(WorkAction::TogglePlay)
            }
            Ask::Undo => dispatch(WorkAction::Undo),
            Ask::Redo => dispatch(WorkAction::Redo),
            Ask::FillScreen => {
                let is_allowed = dom::full_screen(!dom::fills_screen());
                if !is_allowed {
                    dispatch(WorkAction::Complain(NO_FULL_SCREEN.to_owned()));
                }
            }
            Ask::Play(_) | Ask::ReportState | Ask::Figure => {}
        }
    })
}

fn step_run(actions: &Actions, steps: &Steps, ask: Ask) {
    let here = steps.at(actions.work.get().now);
    let (now, more) = steps.stop(match ask {
        Ask::GoTo(step) => step,
        Ask::Next => here + 1,
        _ => here - 1,
    });
    actions.go(now);
    (0..more).for_each(|_| actions.work.dispatch(WorkAction::Step));
}

fn step_lab(player: &Player, ask: Ask) {
    match ask {
        // Pressing End on the last step must not reset it.
        Ask::GoTo(step) if step > player.beats.len() && *player.position.get() + 1 == player.beats.len() => {}
        Ask::GoTo(step) => player.go(step.saturating_sub(1)),
        _ => player.advance(ask == Ask::Next),
    }
}

/// Notifies the embedding window of the first picture and of each step change, and answers its requests.
#[hook]
fn use_reporting(
    host: &HostChannel,
    opened: &Rc<Opened>,
    now: Now,
    requests: (u32, Rc<RefCell<Vec<Answer>>>),
    stands: bool,
) {
    let (request_count, answers) = requests;
    // A hidden frame is never measured, so report it as ready after this delay.
    const HIDDEN_MS: u32 = 300;
    let latest = use_mut_ref(|| now);
    *latest.borrow_mut() = now;
    let is_ready = use_mut_ref(|| false);
    let before = use_mut_ref(|| (now.step, now.steps));
    let title = opened.content.title();
    use_effect_with((now.step, now.steps, request_count), {
        let (host, is_ready, title) = (host.clone(), is_ready.clone(), title.clone());
        move |&(step, steps, _)| {
            let mut is_reported = !*is_ready.borrow();
            for (ask, id) in answers.take() {
                match ask {
                    Ask::GoTo(_) | Ask::Next | Ask::Previous => {
                        is_reported = true;
                        host.send(&Notice::StepChanged { step, steps }, id.as_ref());
                    }
                    _ => {
                        let Now { playing, at, .. } = now;
                        let (title, at) = (title.clone(), at.0.to_string());
                        host.send(&Notice::State { step, steps, title, playing, at }, id.as_ref());
                    }
                }
            }
            if before.replace((step, steps)) != (step, steps) && !is_reported {
                host.send(&Notice::StepChanged { step, steps }, None);
            }
        }
    });
    use_effect_with(stands, {
        let (host, opened) = (host.clone(), opened.clone());
        move |&stands| {
            let timer = Timeout::new(if stands { 0 } else { HIDDEN_MS }, move || {
                if !is_ready.replace(true) {
                    let Now { step, steps, .. } = *latest.borrow();
                    let ready = Notice::Ready { step, steps, title, version: env!("CARGO_PKG_VERSION") };
                    host.send(&ready, opened.id.as_ref());
                }
            });
            move || drop(timer)
        }
    });
}
