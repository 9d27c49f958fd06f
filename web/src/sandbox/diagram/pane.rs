//! The diagram pane: renders the run for the current size and moment.

use gloo::timers::callback::Timeout;
use lightcone_diagram::{Flow, Frame, Layout, Scene, Selected, Stamps, Target, View};
use lightcone_sim::ask::{Answer, Question};
use lightcone_sim::causality::cone::Cone;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{Cause, Trace};
use lightcone_sim::{NodeId, Session};
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::html::use_html;
use crate::base::hooks::store::Handle;
use crate::base::lazy::{Lazy, Wanted};
use crate::render::layer::{Edges, Layer};
use crate::sandbox::ask::order::Legend;
use crate::sandbox::ask::use_answer;
use crate::sandbox::diagram::axis::use_axis;
use crate::sandbox::diagram::beside::Lit;
use crate::sandbox::diagram::click::{aimed, clicked, double_clicked, meaning};
use crate::sandbox::diagram::drag::{Drag, DragContext, use_drag};
use crate::sandbox::diagram::fit::{is_far, use_fit, use_shown};
use crate::sandbox::diagram::inbox::{HasInboxes, INBOX, Waiting, hide_held};
use crate::sandbox::diagram::live::{MAX_NODES, use_live};
use crate::sandbox::diagram::marks::{MARKS, MarksProps};
use crate::sandbox::diagram::minimap::{MINIMAP, MinimapProps, is_of_use};
use crate::sandbox::diagram::overview::{OVERVIEW, OverviewProps};
use crate::sandbox::diagram::plan::{self, use_plan, use_story_plan, use_stretch};
use crate::sandbox::diagram::room::{Room, use_room};
use crate::sandbox::diagram::scene::{Staged, use_motion, use_scene, zoomed};
use crate::sandbox::diagram::scroll::{Playing, use_in_sight, use_scroll, use_slide_aside};
use crate::sandbox::diagram::story::{buttons, is_on_folded_count, use_inspection, use_lane_motion};
use crate::sandbox::diagram::tail::{Tail, TailProps};
use crate::sandbox::diagram::toolbar::{Toolbar, toolbar};
use crate::sandbox::find::{FIND, Find, field};
use crate::sandbox::moves::margin::{IsWritable, Margin, use_spot};
use crate::sandbox::pointing::use_pointing;
use crate::sandbox::story;
use crate::state::actions::use_actions;
use crate::state::doc::{OpenDocument, Touch};
use crate::state::pick::Pick;
use crate::state::picture::Picture;
use crate::state::pointer::Click;
use crate::state::shown::{Plan, Shown};
use crate::state::view_state::{ViewAction, ViewState};

/// The diagram's keyboard instructions, for screen readers.
pub(crate) const HOW: &str = "Arrow keys move from mark to mark, along and across lanes. “>” and “<” follow messages, Enter opens the menu, and “?” lists all keys.";
/// The lane spacing when space is tight, in text heights.
const TIGHT_LANE_GAP: f64 = 2.8;
/// The lane spacing when comparing two logs, in text heights.
const COMPARED_LOGS_LANE_GAP: f64 = 2.0;
/// The duration of the glow on an edit's light cone.
const GLOW_MS: u32 = 3_000;

/// Draws marks over the diagram, given its layout, the playhead, and the visible range.
pub type DrawMarks = Callback<(Plan, Key, Option<(f64, f64)>), Html>;

#[derive(Clone, Properties, PartialEq)]
pub struct PaneProps {
    pub doc: Handle<OpenDocument>,
    pub view_state: Handle<ViewState>,
    /// Size of the smallest text.
    pub text_px: f64,
    pub pick: Option<Pick>,
    pub narrow: bool,
    pub options_open: bool,
    pub dark: bool,
    /// Publishes the layout for playback.
    pub shown: Shown,
    /// Extra marks, such as a consistency verdict.
    #[prop_or_default]
    pub marks: Option<DrawMarks>,
    /// In a comparison, the parts that only this run has. Their highlight replaces the last edit's glow.
    #[prop_or_default]
    pub lit: Option<Lit>,
    /// Overrides the view state's lane arrangement, for the second of two compared logs.
    #[prop_or_default]
    pub lanes: Option<LanesOf>,
    /// Whether this is the second pane of a comparison, which has no toolbar of its own.
    #[prop_or_default]
    pub fixed: bool,
    /// Whether the viewport at each position of the playhead is the same however the reader got there.
    #[prop_or_default]
    pub steady: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct LanesOf {
    pub order: Vec<NodeId>,
    pub hidden: Set<NodeId>,
    /// Each group is drawn as a single lane.
    pub groups: Vec<Vec<NodeId>>,
}

#[component]
pub fn Pane(props: &PaneProps) -> Html {
    let actions = use_actions();
    let node = use_node_ref();
    let Room { size, is_clicked, shrunk, onpick } =
        use_room(&node, &props.doc, &props.view_state, props.pick);
    let doc = &props.doc;
    let natural = use_memo(doc.run.clone(), |run| Layout::natural_zoom(&*run.session()));
    let staged = use_scene(doc, &props.view_state);
    let mut view = use_live(props, view(props, &staged, *natural), size);
    let failure =
        use_memo((doc.run.clone(), props.view_state.failure.clone()), |_| props.view_state.failure_of(doc));
    let failure = (*failure).as_deref();
    if let Some(failure) = failure {
        failure.keep_in(&mut view);
        // Undo the live view's larger text, to leave space for the failure's evidence.
        view.text_px = props.text_px;
    }
    let (flow, overview) = (view.flow, view.overview);
    let space = size.map(|size| zoomed(&view, plan::space(size, flow, *natural), props.view_state.zoom));
    // Pack horizontal lanes more tightly, so that more fit without scrolling.
    let (is_log, compares) = (is_recorded(&doc.scenario), props.fixed || doc.branches.shown().is_some());
    let tight = flow == Flow::LeftToRight || compares || props.view_state.bare;
    let gap =
        if is_log && compares && flow == Flow::LeftToRight { COMPARED_LOGS_LANE_GAP } else { TIGHT_LANE_GAP };
    let view = if tight { View { lane_gap_px: view.text_px * gap, ..view } } else { view };
    let (axis, axis_loader) = use_axis();
    let stretch = use_stretch(axis, doc, &view, size, *natural);
    let view = View { stretch, ..view };
    let answer = use_answer(&props.doc, &props.view_state);
    let answer = answer.as_ref().as_ref().filter(|_| !props.fixed && !overview);
    let view = answer.iter().fold(view, |view, answer| view.asking(answer, doc.run.session().trace()));
    let is_choosing = use_context::<HasInboxes>() == Some(HasInboxes(true)) && !props.fixed;
    // Hide the waiting messages while *Why?* is answered, so that the answer gets their space.
    let has_inboxes = is_choosing && !matches!(props.view_state.question, Some(Question::Why(_)));

    let picture = Picture::of(doc, &props.view_state);
    let mut telling = picture.telling(doc.now);
    if let Some(telling) = &mut telling {
        (telling.failure, telling.ink) = (failure.map(|it| it.symptom), props.view_state.ink);
    }
    let is_story = telling.is_some();
    let is_board = props.view_state.board && view.focus.is_some();
    let rows = size.filter(|_| is_story || is_board);
    let rows = rows.map(|size| plan::for_rows(&*doc.run.session(), &view, props.view_state.turned, size));
    let story_plan = use_story_plan(doc, telling.zip(rows.clone()), props.steady);
    let board =
        rows.filter(|_| is_board).map(|(rows, space)| (rows, zoomed(&view, space, props.view_state.zoom)));
    let board = plan::use_board_plan(&doc.run, board, props.view_state.headings, props.view_state.ink);
    let story_plan = story_plan.or(board);
    let plan =
        use_plan(axis, &doc.run, view.clone(), props.view_state.ink, space.filter(|_| story_plan.is_none()))
            .or(story_plan);
    let flow = plan.as_ref().map_or(flow, |plan| plan.0.view().flow);
    let has_rows = plan.as_ref().is_some_and(|plan| plan.0.is_story());
    use_inspection(props, plan.clone(), is_clicked);
    // An author's story and a presentation have no *View*, so they offer the other two pictures themselves.
    let has_opened_as_story = *use_memo(doc.number, |_| is_story);
    let is_offered =
        if actions.config.arranges_views { has_opened_as_story } else { actions.lecture.get().on };
    let has_switch = is_offered && !props.fixed && picture != Picture::Scene && doc.can_be_story();
    let has_state = plan.as_ref().is_some_and(|plan| plan.0.tail() > 0.0);

    props.shown.show(plan.clone(), *natural * props.view_state.zoom * stretch);
    let fits = props.view_state.fitted.is_some();
    let opens = (props.view_state.opens.from, props.view_state.replaced);
    let steady = props.steady;
    let is_writable = use_context::<IsWritable>() == Some(IsWritable(true))
        && picture == Picture::Story
        && !(props.fixed || is_choosing || props.view_state.question.is_some());
    let spot = use_spot(doc.number, is_writable);
    let margin = plan.as_ref().filter(|_| is_writable);
    let margin = margin.map(|plan| Margin { actions: &actions, doc, layout: &plan.0, spot: &spot });
    let playing = Playing {
        now: doc.now,
        gone: doc.playback.gone,
        playing: doc.playback.playing,
        fits,
        opens,
        steady,
        has_inboxes,
        margin_end: margin.as_ref().map_or(0.0, Margin::length),
        is_dragged: doc.playback.is_dragged,
        answer: plan.as_ref().zip(answer).and_then(|(plan, answer)| span_of(&plan.0, answer)),
    };
    let viewport = use_scroll(&node, plan.clone(), flow, playing, actions.view_state.clone());
    let scroll = viewport.window;
    use_slide_aside(&node, plan.clone().filter(|_| is_story && (has_inboxes || !is_clicked)), playing);
    use_motion(&node, plan.clone(), doc.scenario.seed);
    use_lane_motion(&node, plan.clone(), doc);
    use_pointing(&node, &doc.run, plan.clone(), staged.focus.clone(), steady || props.fixed);
    use_fit(axis.filter(|_| fits), doc, size, &view, *natural, &actions);
    use_shown(&props.view_state, plan.as_ref(), &node, *natural * stretch, &actions);
    let drag = use_drag(&node, DragContext::of(doc, plan.clone(), &actions));
    let glow = use_glow(doc.touched.clone(), doc.changed() == Some(true));
    let act = {
        let actions = actions.clone();
        let run = doc.run.clone();
        move |mut click: Click, event: &MouseEvent| {
            match click {
                _ if actions.onpoint.get().is_some() => {}
                Click::Pick(Some(pick)) => onpick.emit(pick),
                Click::Message(id) => onpick.emit(Pick::Message(id)),
                _ => {}
            }
            if let Click::Pick(pick) = &mut click {
                *pick = pick.and_then(|pick| pick.in_run(run.session().trace()));
            }
            clicked(&actions, click, event);
        }
    };
    let onclick = {
        let act = act.clone();
        let (actions, run, plan, node, drag) =
            (actions.clone(), doc.run.clone(), plan.clone(), node.clone(), drag.clone());
        Callback::from(move |event: MouseEvent| {
            if let Some(plan) =
                plan.as_ref().filter(|plan| !drag.has_moved() && !aimed(&actions, &plan.0, &node, &event))
            {
                // Release the borrow of the session before acting: a borrowed session cannot be computed further.
                let click = meaning(&*run.session(), actions.doc.get().now, &plan.0, &node, &event);
                match unfold_action(&plan.0, &click) {
                    Some(action) => actions.view_state.dispatch(action),
                    None if actions.ask_order_at(&plan.0, &node, &click, &event) => {}
                    None if is_on_folded_count(&event) => {
                        actions.view_state.dispatch(ViewAction::AllMessages)
                    }
                    None if !run.has_fog() && actions.ask_at(&event) => {}
                    None => act(click, &event),
                }
            }
        })
    };
    let ondblclick = use_callback((actions.clone(), overview), |event: MouseEvent, (actions, overview)| {
        double_clicked(actions, &event, *overview);
    });
    let oncontextmenu = {
        let (run, now, plan, node) = (doc.run.clone(), doc.now, plan.clone(), node.clone());
        Callback::from(move |event: MouseEvent| {
            let Some(plan) = plan.as_ref() else { return };
            let click = meaning(&*run.session(), now, &plan.0, &node, &event);
            let click = match click {
                Click::Pick(Some(Pick::Message(id))) => Click::Message(id),
                Click::Menu(..) => click,
                _ => return,
            };
            event.prevent_default();
            act(click, &event);
        })
    };
    let frame = Frame {
        now: doc.now,
        selected: props.pick.map(selected).or(props
            .view_state
            .pair()
            .filter(|_| overview)
            .map(|(first, _)| Selected::Event(first))),
        window: scroll,
        glow: glow
            .filter(|_| props.lit.is_none() && (!(has_inboxes || is_story) || doc.changed() == Some(true))),
    };
    let lit_words = match &props.lit {
        Some(lit) => (!lit.stretches.is_empty()).then(|| format!("only in {}", lit.name)),
        None => frame.glow.as_ref().map(|_| "what the change may have affected".to_owned()),
    };
    let to_playhead =
        use_callback(actions.clone(), |_: MouseEvent, actions| actions.go(actions.doc.get().now));
    let wanted = use_state_eq(|| false);
    let onfocus = {
        let wanted = wanted.setter();
        Callback::from(move |_: FocusEvent| wanted.set(true))
    };
    // These keys navigate between marks. They must not step the run while the chunk that handles them is still loading.
    let onkeydown = Callback::from(|event: KeyboardEvent| {
        let with = event.ctrl_key() || event.meta_key() || event.alt_key() || event.shift_key();
        let key = event.key();
        if !with
            && !dom::is_on_control(&event)
            && (key.starts_with("Arrow") || matches!(key.as_str(), "Home" | "End" | "Enter"))
        {
            event.prevent_default();
        }
    });
    let id = if props.fixed { "mark-beside" } else { "mark" };
    let marks = match &plan {
        Some(plan) if *wanted || props.pick.is_some() => {
            let (node, plan, doc) = (node.clone(), plan.clone(), doc.clone());
            let with = MarksProps { node, id: id.into(), plan, doc, pick: props.pick, is_clicked, shrunk };
            html! { <Lazy part={MARKS.with(with)} /> }
        }
        _ => html! { <span /> },
    };
    let tools = use_toolbar(props, overview);
    let found = plan.clone().filter(|_| !props.fixed);
    let found = found.and_then(|plan| Find::marks(plan, doc.run.clone(), &props.view_state.search, scroll));
    let found = found.map(|found| html! { <Lazy key="found" part={FIND.with(found)} /> }).unwrap_or_default();
    let scene = plan.as_ref().filter(|_| !overview).map(|plan| plan.0.scene(&*doc.run.session(), &frame));
    let is_at_rest = !has_rows && !doc.playback.playing && !fits && drag.pull().is_none();
    let last = last_marks(doc.run.session().trace(), doc.now).filter(|_| is_at_rest);
    let last_texts = scene.as_ref().zip(last).map(|(scene, marks)| scene.text_spans(&marks));
    use_in_sight(&node, &viewport, plan.clone(), playing, last_texts.unwrap_or_default());

    let stage = match (&plan, scene) {
        (None, _) => html! { <div class="stage">{ size.map(|_| axis_loader) }</div> },
        (Some(plan), None) => {
            let ghost = drag.preview(&plan.0, &*doc.run.session(), &doc.scenario, doc.now);
            let ghost = html! { <>{ found }{ ghost }</> };
            let with = OverviewProps {
                plan: plan.clone(),
                run: doc.run.clone(),
                frame,
                lit: props.lit.clone(),
                ghost,
                dark: props.dark,
                edges: viewport.edges,
            };
            html! { <Lazy key="overview" part={OVERVIEW.with(with)} /> }
        }
        (Some(plan), Some(mut scene)) => {
            let session = doc.run.session();
            if let Some(lit) = &props.lit {
                plan.0.light(&*session, &lit.stretches, &mut scene.layers);
            }
            if is_choosing {
                hide_held(&*session, &mut scene.layers);
            }
            if let Some(answer) = answer {
                plan.0.draw_answer(&*session, answer, doc.now, &mut scene);
            }

            let marks = props.marks.as_ref().map(|draw| draw.emit((plan.clone(), doc.now, scroll)));
            let legend = (props.pick.is_some() || answer.is_some()).then(|| {
                html! { <Legend plan={plan.clone()} layers={scene.layers.clone()} answer={answer.cloned()} edges={viewport.edges.clone()} /> }
            });
            let marks = html! { <>{ marks.unwrap_or_default() }{ found }{ legend }</> };
            let is_whole = has_rows || answer.is_some() || doc.run.nodes().len() <= MAX_NODES;
            let drawn = scene.tail().filter(|_| is_whole).map(|(layer, _)| layer.clone());
            let tail = TailProps { plan: plan.clone(), run: doc.run.clone(), now: doc.now, drawn };
            let inboxes = has_inboxes.then(|| INBOX.with(Waiting::Lanes(doc.clone(), plan.clone())));
            stage(
                &plan.0,
                &*session,
                (&scene, viewport.edges),
                (&drag, marks, tail),
                [
                    buttons(&actions, &plan.0, doc.now, props.view_state.question),
                    margin
                        .as_ref()
                        .map_or_else(|| html! { <span key="no margin" hidden=true /> }, Margin::html),
                ],
                inboxes,
            )
        }
    };
    let map = plan
        .clone()
        .zip(size)
        .filter(|_| !props.fixed && !is_story && view.focus.is_none())
        .filter(|(plan, size)| is_of_use(plan, &doc.run, *size, is_log && !compares));
    let map = map.map(|(plan, _)| {
        let (run, scroll, until) = (doc.run.clone(), node.clone(), doc.scenario.until);
        let with =
            MinimapProps { plan, run, now: doc.now, until, quiz: doc.hides(), scroll, dark: props.dark };
        html! { <Lazy part={MINIMAP.with(with)} /> }
    });
    let lacks_margin = plan.as_ref().is_some_and(|plan| {
        let mut lanes = doc.run.nodes().iter().filter_map(|node| plan.0.lane_y(node));
        plan.0.margin_edges().is_some_and(|(_, right)| lanes.any(|lane| lane < right))
    });
    html! {
        <section class={classes!("pane", is_story.then_some("story"), has_rows.then_some("rows"), lacks_margin.then_some("no-margin"), view.is_live().then_some("live"), (view.stamps == Stamps::Vector).then_some("vectors"))} aria-label={if props.fixed { "Space-time diagram of the other branch" } else { "Space-time diagram" }} data-flow={if flow == Flow::LeftToRight { "across" } else { "down" }}>
            if !props.fixed { { tools } }
            { plan.as_ref().map(|plan| drag.words(&plan.0, &*doc.run.session(), &doc.scenario, doc.now)).unwrap_or_default() }
            <div ref={&node} tabindex="0" role="application" aria-label="Marks of the diagram" aria-description={HOW} {onfocus} {onkeydown} class={classes!("scroll", drag.pull().map(|_| "pulling"), if flow == Flow::LeftToRight { "across" } else { "down" })} {onclick} {oncontextmenu} {ondblclick}
                onpointerdown={drag.onpointerdown.clone()} onpointermove={drag.onpointermove.clone()} onpointerup={drag.onpointerup.clone()} onpointercancel={drag.oncancel.clone()}>
                <div class="unseen">{ marks }</div>
                { stage }
                { overview_spacer(plan.as_ref().filter(|_| overview)) }
            </div>
            <button type="button" class="to-playhead" onclick={to_playhead}>{ "Back to the playhead" }</button>
            <div class="story-corner">{ has_switch.then(|| story::switch(&actions, picture, has_state)) }</div>
            <div class="corner">{ staged.button }</div>
            <p class="glow-words" hidden={lit_words.is_none()}><span class="glow-sign"></span>{ lit_words }</p>
            <div class={classes!("map", is_log.then_some("above"))} hidden={map.is_none()}>{ map.unwrap_or_default() }</div>
        </section>
    }
}

#[hook]
fn use_toolbar(props: &PaneProps, overview: bool) -> Html {
    let actions = use_actions();
    let &PaneProps { ref doc, ref view_state, pick, options_open, steady, .. } = props;
    // The toolbar depends on the playhead only through search results, so put the document in the memo key only during
    // a search.
    let searched = (!view_state.search.text.is_empty()).then(|| doc.clone());
    let key = (actions.clone(), doc.run.clone(), doc.changed(), searched, view_state.clone());
    use_html((key, pick, [options_open, overview, steady]), || {
        let fits = view_state.fitted.is_some();
        let tools = Toolbar {
            search: if steady { Html::default() } else { field(&actions, doc, &view_state.search, pick) },
            scale: view_state.view.scale,
            labels: view_state.view.labels,
            options_open,
            changed: doc.changed(),
            fits,
            cramped: fits && view_state.cramped && !overview,
            overview,
        };
        toolbar(&actions, tools)
    })
}

/// Renders a spacer as long as the overview, so that the pane can scroll before the overview's chunk has loaded.
fn overview_spacer(plan: Option<&Plan>) -> Html {
    let style = plan.map(|Plan(layout)| {
        let side = if layout.view().flow == Flow::LeftToRight { "width" } else { "height" };
        format!("{side}: {}px", layout.gutter().ceil() + layout.length().ceil() + layout.tail())
    });
    html! { <div class="scroll-extent" ~style={style.unwrap_or_default()} /> }
}

/// Returns the action that unfolds the clicked event group or lane group, if the click hit one.
fn unfold_action(layout: &Layout, click: &Click) -> Option<ViewAction> {
    match click {
        Click::Pick(Some(Pick::Event(id))) => layout.is_bunch(*id).then_some(ViewAction::Unfold(*id)),
        Click::Menu(node, _) => {
            let group = layout.view().groups.iter().find(|group| group.contains(node));
            group.map(|group| ViewAction::Group(group.clone(), false))
        }
        _ => None,
    }
}

/// Combines the user's view options with those derived from the window and the document.
fn view(props: &PaneProps, staged: &Staged, natural: f64) -> View {
    let view_state = &props.view_state;
    let flow = match (view_state.turned, props.narrow) {
        (true, _) => view_state.view.flow,
        (false, true) => Flow::TopToBottom,
        (false, false) => Flow::LeftToRight,
    };
    let overview = !props.doc.is_story()
        && !props.doc.run.has_fog()
        && staged.focus.is_none()
        && is_far(view_state, natural, &props.doc.run);
    let mut view =
        View { focus: staged.focus.clone(), state: staged.state.clone(), ..view_state.view.clone() };
    view.hidden_nodes = staged.hidden_nodes(&props.doc, view_state);
    if let Some(lanes) = props.lanes.clone() {
        (view.order, view.hidden_nodes, view.groups) = (lanes.order, lanes.hidden, lanes.groups);
    }
    // Compared runs need the same lane order, even if their partitions differ.
    if view.order.is_empty() && (props.fixed || props.doc.branches.shown().is_some()) {
        view.order = props.doc.run.nodes().iter().collect();
    }
    // Folding events into a count could hide differences between compared runs.
    view.fold_local &= props.lit.is_none();
    View { flow, text_px: props.text_px, hide_future: props.doc.hides(), overview, ..view }
}

pub fn selected(pick: Pick) -> Selected {
    match pick {
        Pick::Event(id) => Selected::Event(id),
        Pick::Message(id) => Selected::Message(id),
    }
}

/// Returns the last edit's light cone for `GLOW_MS` after the edit, or for as long as `traced` is set.
#[hook]
fn use_glow(touched: Option<Touch>, traced: bool) -> Option<Cone> {
    let over = use_state_eq(|| 0);
    let count = touched.as_ref().map_or(0, |touch| touch.count);
    use_effect_with(count, {
        let over = over.setter();
        move |&count| {
            let timer = Timeout::new(GLOW_MS, move || over.set(count));
            move || drop(timer)
        }
    });
    touched.filter(|touch| traced || touch.count != *over).map(|touch| (*touch.cone).clone())
}

/// The stretch of the time axis that holds an answer's events.
fn span_of(layout: &Layout, answer: &Answer) -> Option<(f64, f64)> {
    let along = |(x, y)| if layout.view().flow == Flow::LeftToRight { x } else { y };
    let places = answer.events.iter().filter_map(|&id| layout.event_at(id)).map(along);
    places.map(|at| (at, at)).reduce(|all, (at, _)| (all.0.min(at), all.1.max(at)))
}

/// The last event, and the message or script entry that caused it.
fn last_marks(trace: &Trace, now: Key) -> Option<Vec<Target>> {
    let id = trace.last_event(now)?;
    Some(match trace.event(id)?.cause {
        Cause::Message(message) => vec![Target::Event(id), Target::Message(message)],
        Cause::Entry(entry) => vec![Target::Event(id), Target::Entry(entry)],
        _ => vec![Target::Event(id)],
    })
}

fn stage(
    layout: &Layout,
    session: &dyn Session,
    (scene, edges): (&Scene, Edges),
    (drag, marks, tail): (&Drag, Html, TailProps),
    [headings, margin]: [Html; 2],
    inboxes: Option<Wanted>,
) -> Html {
    let (flow, gutter) = (scene.flow, scene.gutter.ceil());
    let (head_width, head_height) = match flow {
        Flow::LeftToRight => (gutter, scene.height),
        Flow::TopToBottom => (scene.width, gutter),
    };
    html! {
        <div translate="no" class={classes!("stage", "lightcone", if flow == Flow::LeftToRight { "across" } else { "down" })}>
            <svg key="heads" class="heads" width={head_width.to_string()} height={head_height.to_string()} role="group" aria-label="Nodes">
                { for scene.names().iter().map(|layer| html! { <Layer key={format!("{} {}", layer.name, layer.chunk)} layer={layer.clone()} /> }) }
            </svg>
            <svg key="body" class="body" width={scene.width.to_string()} height={scene.height.to_string()} role="group" aria-label={scene.title.clone()}>
                <ContextProvider<Edges> context={edges}>
                    // Every child needs a key, or Yew rebuilds all layers whenever a chunk scrolls into view.
                    <desc key="desc">{ &scene.desc }</desc>
                    { for scene.layers.iter().map(|layer| html! { <Layer key={format!("{} {}", layer.name, layer.chunk)} layer={layer.clone()} /> }) }
                    <g key="chosen">{ marks }</g>
                    <g key="drag" class="layer-drag">{ drag.preview(layout, session, session.scenario(), tail.now) }</g>
                </ContextProvider<Edges>>
            </svg>
            { headings }
            { margin }
            <Tail key="tail" ..tail />
            { inboxes.map_or_else(|| html! { <span key="no inboxes" hidden=true /> }, |part| html! { <Lazy key="inboxes" {part} /> }) }
        </div>
    }
}
