//! Renders a plot with its playhead, the point selected by pointer or keyboard, and a table of its values.

use std::rc::Rc;

use lightcone_diagram::MIN_TEXT_PX;
use lightcone_diagram::chart::{Cause, PlacedPoint, Plot, PlotLayout, Point, Size};
use lightcone_sim::Ns;
use web_sys::Element;
use yew::prelude::*;

use crate::base::hooks::measure::use_size;
use crate::base::hooks::media::least_px;
use crate::base::style;
use crate::render::chart::CSS;

const KEYBOARD_HELP: &str = "Left and right arrows move from point to point, up and down from line to line. Enter shows the point's request in the diagram.";

/// The playhead of a chart over time.
#[derive(Clone, Debug, PartialEq)]
pub struct Playhead {
    pub at: Ns,
    /// Whether data after the playhead is hidden.
    pub hides: bool,
    /// Receives the simulated time that was clicked, if the click hit no point with a cause to show.
    pub ongo: Callback<Ns>,
}

#[derive(Clone, Properties, PartialEq)]
pub struct PlotViewProps {
    pub plot: Rc<Plot>,
    pub oncause: Callback<Cause>,
    /// The size of the smallest text.
    #[prop_or(MIN_TEXT_PX)]
    pub text_px: f64,
    #[prop_or_default]
    pub playhead: Option<Playhead>,
    /// A note below the axis. It concerns the end of the run, so it is hidden whenever data after the playhead is.
    #[prop_or_default]
    pub note: Option<String>,
}

/// Renders a plot at its parent's width, with the height in the CSS variable `--chart-height`.
#[component]
pub fn PlotView(props: &PlotViewProps) -> Html {
    style::adopt_file(CSS);
    let node = use_node_ref();
    let size = use_size(&node).filter(|size| size.0 > 0.0);
    let playhead = props.playhead.as_ref().filter(|_| props.plot.is_over_time);
    let known = playhead.filter(|now| now.hides).map(|now| known(&props.plot, now.at));
    let plot = use_memo((props.plot.clone(), known), |(plot, known)| {
        known.map_or_else(|| plot.clone(), |known| Rc::new(without_data_after(plot, known)))
    });
    let props = &PlotViewProps { plot: (*plot).clone(), ..props.clone() };
    let is_all_shown = known.is_none_or(|known| plot.range.is_some_and(|(_, end)| known >= end));
    let note = props.note.clone().filter(|_| is_all_shown);
    let picture =
        use_memo((props.plot.clone(), note.clone(), size, props.text_px), |(plot, note, size, text_px)| {
            let drawn = draw(plot, note.as_deref(), (*size)?, *text_px);
            let svg = Html::from_html_unchecked(drawn.inline().into());
            Some((Rc::new(drawn), svg))
        });
    let chosen = use_state_eq(|| None::<usize>);
    let drawn = (*picture).as_ref().map(|(drawn, _)| drawn.clone());
    let now = playhead.zip(drawn.as_ref()).and_then(|(now, drawn)| drawn.x_px(now.at.as_secs_f64()));
    let hands = PlotInput { props: props.clone(), node: node.clone(), drawn: drawn.clone(), chosen };
    let spot = hands.spot();
    let name = if props.plot.title.is_empty() {
        props.plot.lines().map(|(_, line)| line.name.as_str()).collect::<Vec<_>>().join(", ")
    } else {
        props.plot.title.clone()
    };
    let (onpointermove, onclick) = (hands.on(PlotInput::point), hands.on(PlotInput::click));
    let (onpointerleave, onkeydown) =
        (hands.on(|hands, _: PointerEvent| hands.chosen.set(None)), hands.on(PlotInput::key));
    let words = spot.map(|spot| props.plot.describe(spot));
    let has_cause = spot.is_some_and(|spot| props.plot.point(spot).cause.is_some());
    let is_right = spot.zip(size).is_some_and(|(spot, size)| spot.x > size.0 / 2.0);
    html! {
        <div class="plot-view">
            <div ref={node} class={classes!("plot", has_cause.then_some("leads"))} tabindex="0" role="application"
                aria-label={format!("Chart: {name}")} aria-description={KEYBOARD_HELP} {onpointermove} {onpointerleave} {onclick} {onkeydown}>
                <div class="plot-picture" aria-hidden="true">{ (*picture).as_ref().map(|(_, svg)| svg.clone()) }</div>
                { drawn.map_or_else(|| html! { <svg /> }, |drawn| marks(&drawn, now, spot)) }
                <p class={classes!("plot-words", is_right.then_some("left"))} role="status">{ words }</p>
            </div>
            <div class="unseen"><Table plot={props.plot.clone()} /><p class="plot-note">{ note }</p></div>
        </div>
    }
}

/// The end of the last measurement window that is complete at `now`, in seconds.
fn known(plot: &Plot, now: Ns) -> f64 {
    let ends = plot.lines().flat_map(|(_, line)| &line.points).map(end);
    ends.filter(|&end| end <= now.as_secs_f64()).fold(0.0, f64::max)
}

fn end(point: &Point) -> f64 {
    point.span.map_or(point.x, |span| span.1)
}

/// Drops the data after `known` seconds, so that not even the vertical scale reveals it.
fn without_data_after(plot: &Plot, known: f64) -> Plot {
    let mut plot = plot.clone();
    for line in plot.panels.iter_mut().flat_map(|panel| &mut panel.lines) {
        line.points.retain(|point| end(point) <= known);
    }
    plot.marks.retain(|mark| mark.from <= known);
    plot.marks.iter_mut().for_each(|mark| mark.to = mark.to.min(known));
    plot
}

/// Draws the plot, shrinking its text if it would be too tall.
fn draw(plot: &Plot, note: Option<&str>, (width, height): (f64, f64), text_px: f64) -> PlotLayout {
    let drawn = plot.draw_with_note(Size { width, height, text_px }, note);
    let least = least_px(text_px);
    if drawn.height <= height + 1.0 || text_px <= least {
        return drawn;
    }
    plot.draw_with_note(
        Size { width, height, text_px: (text_px * height / drawn.height).floor().max(least) },
        note,
    )
}

fn marks(drawn: &PlotLayout, now: Option<f64>, spot: Option<PlacedPoint>) -> Html {
    let (left, top, right, bottom) = drawn.area;
    let line = now
        .filter(|x| (left - 0.5..=right + 0.5).contains(x))
        .map(|x| format!("M{x:.1} {top:.1}V{bottom:.1}"));
    let (cx, cy) = spot.map_or((-20.0, -20.0), |spot| (spot.x, spot.y));
    html! {
        <svg class="plot-marks" aria-hidden="true">
            <path class="plot-now" d={line} />
            <circle class="plot-ring" cx={format!("{cx:.1}")} cy={format!("{cy:.1}")} r="6" />
        </svg>
    }
}

#[derive(Properties, PartialEq)]
struct TableProps {
    plot: Rc<Plot>,
}

/// A table of the plot's values for screen readers. A separate component, so that moving the playhead does not
/// re-render it.
#[component]
fn Table(props: &TableProps) -> Html {
    let rows = props.plot.table();
    let Some((head, rows)) = rows.split_first() else {
        return html! { <table /> };
    };
    let row =
        |row: &Vec<String>| html! { <tr>{ for row.iter().map(|cell| html! { <td>{ cell }</td> }) }</tr> };
    html! {
        <table>
            <thead><tr>{ for head.iter().map(|cell| html! { <th scope="col">{ cell }</th> }) }</tr></thead>
            <tbody>{ for rows.iter().map(row) }</tbody>
        </table>
    }
}

/// The plot's pointer and keyboard handlers.
#[derive(Clone)]
struct PlotInput {
    props: PlotViewProps,
    node: NodeRef,
    drawn: Option<Rc<PlotLayout>>,
    /// The index of the selected point in `spots`.
    chosen: UseStateHandle<Option<usize>>,
}

impl PlotInput {
    fn on<E: 'static>(&self, handle: fn(&PlotInput, E)) -> Callback<E> {
        let hands = self.clone();
        Callback::from(move |event| handle(&hands, event))
    }

    fn spots(&self) -> impl Iterator<Item = (usize, PlacedPoint)> + '_ {
        self.drawn.iter().flat_map(|drawn| drawn.spots.iter().copied().enumerate())
    }

    fn spot(&self) -> Option<PlacedPoint> {
        self.spots().find(|(place, _)| Some(*place) == *self.chosen).map(|(_, spot)| spot)
    }

    /// Returns the pointer's x coordinate in the picture, and the point under it.
    fn under(&self, event: &MouseEvent) -> Option<(f64, Option<(usize, PlacedPoint)>)> {
        let element = self.node.cast::<Element>()?;
        let bounds = element.get_bounding_client_rect();
        let (x, y) =
            (f64::from(event.client_x()) - bounds.left(), f64::from(event.client_y()) - bounds.top());
        let hit = self.drawn.as_ref()?.hit(x, y + f64::from(element.scroll_top()));
        Some((x, self.spots().find(|(_, spot)| Some(*spot) == hit)))
    }

    fn point(&self, event: PointerEvent) {
        self.chosen.set(self.under(&event).and_then(|(_, spot)| spot).map(|(place, _)| place));
    }

    fn click(&self, event: MouseEvent) {
        if let Some((x, spot)) = self.under(&event) {
            self.open(x, spot.map(|(_, spot)| spot));
        }
    }

    /// Shows the cause of the point `spot`. If there is none, moves the playhead to the time at `x`.
    fn open(&self, x: f64, spot: Option<PlacedPoint>) {
        let PlotViewProps { plot, oncause, playhead, .. } = &self.props;
        match (spot.and_then(|spot| plot.point(spot).cause), playhead, &self.drawn) {
            (Some(cause), ..) => oncause.emit(cause),
            (None, Some(playhead), Some(drawn)) if plot.is_over_time => {
                let seconds = drawn.x_at(x.clamp(drawn.area.0, drawn.area.2));
                playhead.ongo.emit(Ns((seconds * 1e9) as u64));
            }
            _ => {}
        }
    }

    fn key(&self, event: KeyboardEvent) {
        if event.ctrl_key() || event.alt_key() || event.meta_key() || event.shift_key() {
            return;
        }
        let here = self.spot();
        let line = |spot: &PlacedPoint| (spot.panel, spot.line);
        let own = here.or(self.spots().next().map(|(_, spot)| spot)).as_ref().map(line);
        let x = here.map_or(f64::NEG_INFINITY, |spot| spot.x);
        let on =
            |wanted: Option<(usize, usize)>| self.spots().filter(move |(_, spot)| Some(line(spot)) == wanted);
        let nearest =
            |line| on(line).min_by(|one, other| (one.1.x - x).abs().total_cmp(&(other.1.x - x).abs()));
        let lines = || self.spots().map(|(_, spot)| line(&spot));
        let next = match event.key().as_str() {
            "ArrowRight" => on(own).find(|(place, _)| here.is_none() || Some(*place) > *self.chosen),
            "ArrowLeft" => on(own).filter(|(place, _)| here.is_none() || Some(*place) < *self.chosen).last(),
            "ArrowDown" => nearest(lines().filter(|&line| Some(line) > own).min()),
            "ArrowUp" => nearest(lines().filter(|&line| Some(line) < own).max()),
            "Home" => on(own).next(),
            "End" => on(own).last(),
            "Enter" if here.is_some() => {
                self.open(x, here);
                None
            }
            _ => return,
        };
        event.prevent_default();
        next.into_iter().for_each(|(place, _)| self.chosen.set(Some(place)));
    }
}
