//! The controls above a chart: what it plots, in which form, and what it sweeps.

use lightcone_sim::Scenario;
use serde_json::{Value, json};
use yew::prelude::*;

use crate::base::dom;
use crate::base::parts::pick_list::PickList;
use crate::sandbox::chart::choices::{knobs, written_out};

const FORMS: [(&str, &str); 4] =
    [("time", "over time"), ("histogram", "histogram"), ("cdf", "CDF"), ("sweep", "sweep")];

/// The initial number of seeds in a sweep.
const DEFAULT_SWEEP_SEEDS: u32 = 3;

pub struct Editor<'a> {
    /// The chart's full definition, not its short name.
    pub chart: &'a Value,
    /// (short name, label) of each available plot.
    pub plots: &'a [(String, String)],
    pub scenario: &'a Scenario,
    pub onchange: Callback<Value>,
}

impl Editor<'_> {
    fn form(&self) -> &str {
        if self.chart["sweep"].is_object() { "sweep" } else { self.chart["kind"].as_str().unwrap_or("time") }
    }

    /// The entry of `plots` that matches this chart.
    fn plot(&self) -> Option<&(String, String)> {
        let is_distribution = matches!(self.form(), "histogram" | "cdf") && self.chart["plot"].is_null();
        let is_it = |name: &str| written_out(&name.into())["plot"] == self.chart["plot"];
        self.plots.iter().find(|(name, _)| if is_distribution { name == "latency" } else { is_it(name) })
    }

    pub fn title(&self) -> String {
        self.chart["title"]
            .as_str()
            .or(self.plot().map(|(_, words)| words.as_str()))
            .unwrap_or("Chart")
            .to_owned()
    }

    /// Renders the dropdowns for quantity and form. Histograms and CDFs show only latency, so choosing a quantity
    /// switches them back to a time series.
    pub fn lists(&self) -> Html {
        let name = self.plot().map(|(name, _)| name.clone()).unwrap_or_default();
        let mut choices: Vec<(AttrValue, AttrValue)> =
            self.plots.iter().map(|(name, words)| (name.clone().into(), words.clone().into())).collect();
        choices.extend(name.is_empty().then(|| (AttrValue::default(), self.title().into())));
        let (sweep, seeds) = (self.chart["sweep"].clone(), self.chart["seeds"].clone());
        let onplot = self.onchange.reform(move |name: String| match sweep.is_object() {
            true => sweep_definition(&name, &sweep, &seeds),
            false => name.into(),
        });
        let first = knobs(self.scenario).first().map(|knob| knob.sweep()).unwrap_or_default();
        let plotted = if name.is_empty() { "latency".to_owned() } else { name.clone() };
        let onform = self.onchange.reform(move |form: String| match form.as_str() {
            "time" => plotted.as_str().into(),
            "sweep" => sweep_definition(&plotted, &first, &DEFAULT_SWEEP_SEEDS.into()),
            kind => json!({ "kind": kind }),
        });
        let forms = FORMS.map(|(form, words)| (form.into(), words.into())).to_vec();
        html! {
            <>
                <PickList label="Chart of" labelled=false {choices} value={name} onpick={onplot} />
                <PickList label="Form of the chart" labelled=false choices={forms} value={self.form().to_owned()} onpick={onform} />
            </>
        }
    }

    pub fn sweep(&self) -> Html {
        if self.form() != "sweep" {
            return html! { <div hidden=true /> };
        }
        let (all, key) =
            (knobs(self.scenario), self.chart["sweep"]["key"].as_str().unwrap_or_default().to_owned());
        let mut choices: Vec<(AttrValue, AttrValue)> =
            all.iter().map(|knob| (knob.key.clone().into(), knob.label.clone().into())).collect();
        choices
            .extend(all.iter().all(|knob| knob.key != key).then(|| (key.clone().into(), key.clone().into())));
        let chart = self.chart.clone();
        let onpick = self.onchange.reform(move |key: String| {
            let mut chart = chart.clone();
            all.iter().filter(|knob| knob.key == key).for_each(|knob| chart["sweep"] = knob.sweep());
            chart
        });
        html! {
            <div class="chart-sweep">
                <PickList label="Sweep" labelled=false {choices} value={key} {onpick} />
                { for ["from", "to", "seeds"].map(|name| self.field(name)) }
            </div>
        }
    }

    /// Renders an input for a number or a time. Other input is passed on as text, so that the chart can report the
    /// error.
    fn field(&self, name: &'static str) -> Html {
        let present = if name == "seeds" { &self.chart[name] } else { &self.chart["sweep"][name] };
        let value = match present {
            Value::Null => String::new(),
            other => other.as_str().map_or_else(|| other.to_string(), str::to_owned),
        };
        let chart = self.chart.clone();
        let onchange = self.onchange.reform(move |event: Event| {
            let (text, mut chart) = (dom::value(&event), chart.clone());
            let value = serde_json::from_str(&text)
                .ok()
                .filter(Value::is_number)
                .unwrap_or_else(|| text.trim().into());
            match chart["sweep"].as_object_mut().filter(|_| name != "seeds") {
                Some(sweep) => {
                    sweep.retain(|key, _| key != "step" && key != "values");
                    sweep.insert(name.to_owned(), value);
                }
                None => chart[name] = value,
            }
            chart
        });
        html! { <label><span>{ name }</span><input type="text" {value} {onchange} /></label> }
    }
}

fn sweep_definition(name: &str, sweep: &Value, seeds: &Value) -> Value {
    json!({ "plot": written_out(&name.into())["plot"], "sweep": sweep, "seeds": seeds.as_u64().unwrap_or(1) })
}
