//! The charts below the diagram, which are recomputed whenever the document is edited.

use std::rc::Rc;

use lightcone_measure::{Chart, Kind};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::{Ns, Scenario};
use serde_json::Value;
use yew::prelude::*;

use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::render::chart::CSS;
use crate::render::chart::live::LiveChart;
use crate::render::chart::plot::Playhead;
use crate::sandbox::chart::cause;
use crate::sandbox::chart::choices::{plots, written_out};
use crate::sandbox::chart::editor::Editor;
use crate::state::actions::use_actions;
use crate::state::doc::OpenDocument;
use crate::state::view_state::ViewAction;
use crate::state::warnings;

const MAX_CHARTS: usize = 6;

#[derive(Clone, Properties, PartialEq)]
pub struct StripProps {
    pub doc: Handle<OpenDocument>,
    /// Each chart's definition or short name.
    pub charts: Vec<Value>,
    /// The size of the smallest text.
    pub text_px: f64,
}

/// A chart with its title and controls. None of them depends on the playhead.
struct Framed {
    head: Html,
    title: String,
    chart: Result<Rc<Chart>, String>,
}

#[component]
pub fn Strip(props: &StripProps) -> Html {
    style::adopt_file(CSS);
    let actions = use_actions();
    let doc = &props.doc;
    let offered = use_memo(doc.run.clone(), |run| plots(&*run.session()));
    let framed = use_memo(
        (props.charts.clone(), doc.scenario.clone(), offered.clone()),
        |(charts, scenario, plots)| {
            let frame = |(index, chart): (usize, &Value)| {
                let (chart, all, view_state) =
                    (written_out(chart), charts.clone(), actions.view_state.clone());
                let replace = Callback::from(move |chart: Option<Value>| {
                    let mut all = all.clone();
                    all.splice(index..=index, chart);
                    view_state.dispatch(ViewAction::Charts(all));
                });
                let editor = Editor { chart: &chart, plots, scenario, onchange: replace.reform(Some) };
                let title = editor.title();
                let remove =
                    Button::new(Sign::Cross, format!("Remove the chart: {title}"), replace.reform(|_| None));
                let head = html! {
                    <div class="chart-tools">
                        <div class="chart-head">{ editor.lists() }{ remove.class("quiet").html() }</div>
                        { editor.sweep() }
                    </div>
                };
                Framed { head, title, chart: parse_untitled_chart(chart, scenario) }
            };
            charts.iter().take(MAX_CHARTS).enumerate().map(frame).collect::<Vec<_>>()
        },
    );
    let warnings =
        use_memo(doc.scenario.clone(), |scenario| warnings::list(scenario, "chart-warnings chart-tools"));
    let ongo = use_callback(actions.clone(), |at, actions| actions.go(Key::end_of(at)));
    let playhead = Playhead { at: doc.now.at, hides: doc.hides(), ongo };
    let oncause = {
        let (actions, doc) = (actions.clone(), doc.clone());
        Callback::from(move |found| cause::show(&actions, &doc, found))
    };
    let one = |(index, framed): (usize, &Framed)| {
        let body = match &framed.chart {
            Ok(chart) => html! {
                <LiveChart chart={chart.clone()} scenario={doc.scenario.clone()} oncause={oncause.clone()} text_px={props.text_px} playhead={playhead.clone()} />
            },
            Err(why) => {
                html! { <p class="wrong" role="alert">{ format!("This chart cannot be read: {why}.") }</p> }
            }
        };
        html! { <figure key={format!("{} {index}", doc.number)} class="chart" aria-label={framed.title.clone()}>{ framed.head.clone() }<b class="chart-title">{ &framed.title }</b>{ body }</figure> }
    };
    let unshown = offered
        .iter()
        .map(|(name, _)| Value::from(name.as_str()))
        .filter(|name| !props.charts.contains(name));
    let next = unshown.min_by_key(|name| name != "depth");
    let more = ViewAction::Charts(props.charts.iter().cloned().chain(next).collect());
    html! {
        <>
            <div class="chart-main">
                { (*warnings).clone() }
                <div class="chart-row">{ for framed.iter().enumerate().map(one) }</div>
            </div>
            <div class="chart-more chart-tools">
                { Button::new(Sign::Plus, "Add a chart", actions.on_view_action(more)).class("quiet").disabled(props.charts.len() >= MAX_CHARTS).html() }
                { Button::new(Sign::Down, "Hide the charts", actions.on_view_action(ViewAction::Charts(Vec::new()))).hint("More shows them again").class("quiet").html() }
            </div>
        </>
    }
}

/// Parses a chart's definition. Drops the title, which is rendered above the picture instead.
fn parse_untitled_chart(mut chart: Value, scenario: &Scenario) -> Result<Rc<Chart>, String> {
    chart.as_object_mut().map(|chart| chart.remove("title"));
    let mut chart: Chart = serde_json::from_value(chart).map_err(|why| why.to_string())?;
    if chart.kind == Kind::Time && chart.sweep.is_none() && chart.from.or(chart.to).is_none() {
        chart.window = chart.window.or_else(|| measurement_window(scenario));
        // Measure a little past the end of the run. Otherwise the calls still in flight at the end would be left out,
        // which would look like a recovery.
        if !chart.scenario.contains_key("until") {
            let longer = scenario.until + Ns(scenario.until.0 / 4).max(scenario.until.min(Ns::s(10)));
            chart.scenario.insert("until".to_owned(), longer.0.into());
            chart.to = Some(scenario.until);
        }
    }
    Ok(Rc::new(chart))
}

/// Returns a measurement window wide enough for about ten Poisson arrivals, to reduce noise. `None` keeps the default
/// window.
fn measurement_window(scenario: &Scenario) -> Option<Ns> {
    let WorkloadMode::Poisson(rate) = scenario.workload.mode else { return None };
    let wanted = (Ns::s(10).0 / u64::from(rate.max(1))).min(scenario.until.0 / 10);
    let round = (0..19).flat_map(|power| [1, 2, 5].map(|factor| factor * 10_u64.pow(power)));
    round.take_while(|&round| round <= wanted).last().filter(|&round| round > scenario.until.0 / 60).map(Ns)
}
