//! A document's view settings, which travel in its link.

use std::rc::Rc;

use lightcone_diagram::{Flow, Focus, Labels, Stamps, TimeScale, View};
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::time::Ns;
use serde_json::{Map, Value};
use yew::Reducible;

use crate::store::pick::Pick;
use crate::store::search::{Search, SearchAction};

/// As what a run is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ViewKind {
    /// The space-time diagram.
    #[default]
    SpaceTime,
    /// The nodes, and the messages between them at the playhead.
    Cluster,
    /// The servers' logs side by side.
    Logs,
    /// Every event in a row.
    Table,
}

impl ViewKind {
    /// All of them, in the order of their keys.
    pub const ALL: [ViewKind; 4] = [ViewKind::SpaceTime, ViewKind::Cluster, ViewKind::Logs, ViewKind::Table];

    /// Its name in links.
    pub const fn name(self) -> &'static str {
        match self {
            ViewKind::SpaceTime => "space-time",
            ViewKind::Cluster => "cluster",
            ViewKind::Logs => "logs",
            ViewKind::Table => "table",
        }
    }
}

/// Its name among the options of a link.
const SIGHT: &str = "as";
/// The name of [`Look::bare`] there.
const BARE: &str = "bare";
/// The words of the search.
const FIND: &str = "find";
/// The request whose critical path is shown.
const REQUEST: &str = "request";
/// The name of [`Look::panels`] there.
const PANELS: &str = "panels";
/// The name of [`Look::charts`] there.
const CHARTS: &str = "charts";
/// The name of [`Look::lesson`] there.
pub const LESSON: &str = "lesson";

/// How a document is looked at.
#[derive(Clone, Debug, PartialEq)]
pub struct Look {
    /// As what it is shown.
    pub sight: ViewKind,
    /// The diagram's own options. Its flow counts only if `turned`.
    pub view: View,
    /// Whether the person chose which way time runs; else the window's shape does.
    pub turned: bool,
    /// How much larger or smaller than its natural size the diagram is.
    pub zoom: f64,
    /// Whether all so far is to be in sight because the person asked for it; if so, the zoom to go back to.
    pub fitted: Option<f64>,
    /// Whether all so far does not fit even so, since marks keep apart.
    pub cramped: bool,
    /// Whether a page that shows this one in a frame, such as a lab before an audience, wants the diagram alone.
    pub bare: bool,
    /// The panels that the document asks for, by name. `None`: as the reader prefers.
    pub panels: Option<Vec<String>>,
    /// The charts below the diagram, each written out or by its short name. `None`: as usual for the protocol.
    pub charts: Option<Vec<Value>>,
    /// Whether the reader has asked for all panels where the document has few, or for none where a frame has all.
    pub other_panels: bool,
    /// The classic lesson that it tells, by name: its notes stand above the diagram.
    pub lesson: Option<String>,
    /// What it opened with, if the link said: where the part in sight begins, what is picked, and whether it plays. None of it travels further.
    pub opens: Opens,
    /// What the link asks the explorer, as one writes it after `lightcone explore`. It does not travel further either.
    pub written: Option<Rc<str>>,
    /// What is searched for, and what is lit.
    pub search: Search,
    /// How often another look took this one's place.
    pub replaced: u32,
}

/// What a link asks for once, when it opens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Opens {
    /// Where the part in sight begins.
    pub from: Option<Ns>,
    /// Where it ends, if all up to there is to be in sight.
    pub to: Option<Ns>,
    /// What is picked.
    pub pick: Option<Pick>,
    /// Whether it plays at once.
    pub plays: bool,
    /// Where playing stops. The pick waits until then.
    pub stop: Option<Key>,
}

impl Default for Look {
    fn default() -> Look {
        Look {
            sight: ViewKind::default(),
            view: View::default(),
            turned: false,
            zoom: 1.0,
            fitted: None,
            cramped: false,
            bare: false,
            panels: None,
            charts: None,
            other_panels: false,
            lesson: None,
            opens: Opens::default(),
            written: None,
            search: Search::default(),
            replaced: 0,
        }
    }
}

/// What can happen to a look.
#[derive(Clone, Debug)]
pub enum LookAction {
    /// Another takes its place.
    Replace(Box<Look>),
    /// As what it is shown.
    See(ViewKind),
    /// What distance along the time axis means.
    Scale(TimeScale),
    /// Which way time runs; `None`: as the window is shaped.
    Turn(Option<Flow>),
    /// What stands on arrows.
    Labels(Labels),
    /// What stands at events.
    Stamps(Stamps),
    /// The pictures of state at the lanes' ends, by name.
    State(Vec<String>),
    /// Whether routine messages fold.
    Fold(bool),
    /// A kind of message is hidden, or shown again.
    Kind(String, bool),
    /// A lane is hidden, or shown again.
    Lane(NodeId, bool),
    /// These nodes share one lane, or no longer.
    Group(Vec<NodeId>, bool),
    /// Whether events of a log between two messages fold.
    FoldLocal(bool),
    /// The events that fold with this one are shown.
    Unfold(EventId),
    /// The order of all lanes.
    Order(Vec<NodeId>),
    /// Zooms by a factor.
    Zoom(f64),
    /// Zooms one step in or out: a wider one far away, where there is farther to go.
    Nearer(bool),
    /// The natural size.
    Natural,
    /// All so far is to be in sight, or no longer: then the zoom is as it was before.
    Fit,
    /// Something happens to the search.
    Search(SearchAction),
    /// All from one time to another is to be in sight.
    Show(Ns, Ns),
    /// The zoom at which it is, as the window was measured.
    Shown(f64),
    /// A lesson has come to a scene with this focus and these pictures of state, or has left its scenes.
    Scene(Option<Focus>, Option<Vec<String>>),
    /// These charts are shown.
    Charts(Vec<Value>),
    /// The diagram is about this, at its natural size.
    Focus(Option<Focus>),
    /// All panels come, or go.
    OtherPanels,
    /// Its lesson is over.
    EndLesson,
    /// The reader has picked something, so the pick of the link no longer counts.
    Picked,
    /// The zoom at which all so far is in sight, as the window was measured, and whether it is in sight indeed.
    Fitted(f64, bool),
}

const ZOOM: (f64, f64) = (1e-4, 40.0);

impl Look {
    /// The options that differ from the usual, for a link or a file.
    pub fn to_map(&self) -> Map<String, Value> {
        let all = |view: &View| match serde_json::to_value(view) {
            Ok(Value::Object(map)) => map,
            _ => Map::new(),
        };
        let usual = all(&View::default());
        let mut map = all(&self.view);
        map.retain(|name, value| name == "flow" || usual.get(name) != Some(value));
        for own in ["text_px", "lane_gap_px", "hide_future"] {
            map.remove(own);
        }
        if !self.turned {
            map.remove("flow");
        }
        if self.sight != ViewKind::default() {
            map.insert(SIGHT.to_owned(), Value::from(self.sight.name()));
        }
        if self.bare {
            map.insert(BARE.to_owned(), Value::Bool(true));
        }
        if let Some(panels) = &self.panels {
            map.insert(PANELS.to_owned(), Value::from(panels.as_slice()));
        }
        if let Some(charts) = &self.charts {
            map.insert(CHARTS.to_owned(), Value::from(charts.clone()));
        }
        if let Some(lesson) = &self.lesson {
            map.insert(LESSON.to_owned(), Value::from(lesson.as_str()));
        }
        if !self.search.text.trim().is_empty() {
            map.insert(FIND.to_owned(), Value::from(self.search.text.as_str()));
        }
        if let Some(request) = self.search.request {
            map.insert(REQUEST.to_owned(), Value::from(request.to_string()));
        }
        // What fits is measured again in the window in which it is opened.
        if self.fitted.is_some() {
            map.insert("fit".to_owned(), Value::Bool(true));
        } else if self.zoom != 1.0 {
            map.insert("zoom".to_owned(), Value::from((self.zoom * 1e5).round() / 1e5));
        }
        map
    }

    /// The look that a link or a file asks for; what it does not understand it leaves as usual.
    pub fn from_map(map: &Map<String, Value>) -> Look {
        let mut view = View::default();
        for (name, value) in map {
            let mut one = match serde_json::to_value(&view) {
                Ok(Value::Object(one)) => one,
                _ => continue,
            };
            one.insert(name.clone(), value.clone());
            if let Ok(better) = serde_json::from_value(Value::Object(one)) {
                view = better;
            }
        }
        let usual = View::default();
        view.text_px = usual.text_px;
        view.lane_gap_px = usual.lane_gap_px;
        view.hide_future = usual.hide_future;
        // The page lights it over the diagram.
        view.request = None;
        let zoom = map.get("zoom").and_then(Value::as_f64).filter(|zoom| *zoom > 0.0).unwrap_or(1.0);
        let fits = map.get("fit").and_then(Value::as_bool).unwrap_or(false);
        let text = |name: &str| map.get(name).and_then(Value::as_str);
        let view_name = text(SIGHT);
        let stop =
            text("plays").and_then(|stop| stop.parse().ok().or_else(|| stop.parse().ok().map(Key::end_of)));
        let sight = ViewKind::ALL.into_iter().find(|sight| Some(sight.name()) == view_name);
        Look {
            sight: sight.unwrap_or_default(),
            view,
            turned: map.contains_key("flow"),
            zoom: zoom.clamp(ZOOM.0, ZOOM.1),
            fitted: fits.then_some(1.0),
            cramped: false,
            bare: map.get(BARE).and_then(Value::as_bool).unwrap_or(false),
            panels: (map.get(PANELS).and_then(Value::as_array))
                .map(|names| names.iter().filter_map(Value::as_str).map(str::to_owned).collect()),
            charts: map.get(CHARTS).and_then(Value::as_array).cloned(),
            other_panels: false,
            lesson: text(LESSON).map(str::to_owned),
            opens: Opens {
                from: text("from").and_then(|from| from.parse().ok()),
                to: text("to").and_then(|to| to.parse().ok()),
                pick: text("pick").and_then(Pick::parse),
                plays: stop.is_some() || map.get("plays").and_then(Value::as_bool).unwrap_or(false),
                stop,
            },
            written: text("explore").map(Rc::from),
            search: Search {
                text: text(FIND).unwrap_or_default().to_owned().into(),
                request: text(REQUEST).and_then(|request| request.parse().ok()),
                ..Search::default()
            },
            replaced: 0,
        }
    }
}

impl Reducible for Look {
    type Action = LookAction;

    fn reduce(self: Rc<Self>, action: LookAction) -> Rc<Self> {
        let mut look = (*self).clone();
        match action {
            LookAction::Replace(other) => {
                let other_panels = self.other_panels && self.panels == other.panels;
                look = Look { replaced: self.replaced + 1, other_panels, ..*other };
            }
            LookAction::See(sight) => look.sight = sight,
            LookAction::Scale(scale) => look.view.scale = scale,
            LookAction::Turn(flow) => {
                look.turned = flow.is_some();
                look.view.flow = flow.unwrap_or_default();
            }
            LookAction::Labels(labels) => look.view.labels = labels,
            LookAction::Stamps(stamps) => look.view.stamps = stamps,
            // Without a focus, no pictures are the usual ones: the link need not say so.
            LookAction::State(names) => {
                look.view.state = Some(names).filter(|names| !names.is_empty() || look.view.focus.is_some());
            }
            LookAction::Fold(fold) => look.view.fold_routine = fold,
            LookAction::Kind(kind, true) => drop(look.view.hidden_kinds.insert(kind)),
            LookAction::Kind(kind, false) => drop(look.view.hidden_kinds.remove(&kind)),
            LookAction::Lane(node, true) => drop(look.view.hidden_nodes.insert(node)),
            LookAction::Lane(node, false) => drop(look.view.hidden_nodes.remove(&node)),
            LookAction::Group(nodes, is_one) => {
                // Those of a shard and those of a city have some in common, and each node has one lane.
                look.view.groups.retain(|group| !group.iter().any(|node| nodes.contains(node)));
                look.view.groups.extend(is_one.then_some(nodes));
            }
            LookAction::FoldLocal(fold) => {
                look.view.fold_local = fold;
                look.view.unfolded = Set::new();
            }
            LookAction::Unfold(event) => drop(look.view.unfolded.insert(event)),
            LookAction::Order(order) => look.view.order = order,
            LookAction::Zoom(factor) => {
                look.zoom = (look.zoom * factor).clamp(ZOOM.0, ZOOM.1);
                look.fitted = None;
            }
            LookAction::Natural => {
                let factor = self.zoom.recip();
                return self.reduce(LookAction::Zoom(factor));
            }
            LookAction::Nearer(nearer) => {
                let step: f64 = if self.zoom < 0.12 { 2.0 } else { 1.25 };
                return self.reduce(LookAction::Zoom(if nearer { step } else { step.recip() }));
            }
            LookAction::Fit => match look.fitted.take() {
                Some(before) => look.zoom = before,
                None => look.fitted = Some(look.zoom),
            },
            LookAction::Search(action) => look.search = look.search.after(action),
            LookAction::Show(from, to) => {
                look.opens =
                    Opens { from: Some(from), to: Some(to), pick: look.opens.pick, ..Opens::default() };
                look.replaced += 1;
            }
            LookAction::Shown(zoom) => {
                look.zoom = zoom.clamp(ZOOM.0, ZOOM.1);
                look.fitted = None;
                look.opens.to = None;
            }
            LookAction::Picked if look.opens.pick.is_some() => look.opens.pick = None,
            LookAction::Scene(focus, state) => {
                (look.view.focus, look.view.state, look.zoom) = (focus, state, 1.0);
            }
            LookAction::Charts(charts) => look.charts = Some(charts),
            LookAction::Focus(focus) => {
                (look.view.focus, look.zoom, look.fitted) = (focus, 1.0, None);
                (look.opens, look.replaced) = (Opens::default(), look.replaced + 1);
            }
            LookAction::OtherPanels => look.other_panels = !look.other_panels,
            LookAction::EndLesson => look.lesson = None,
            LookAction::Fitted(zoom, fits) if look.fitted.is_some() => {
                look.zoom = zoom;
                look.cramped = !fits;
            }
            LookAction::Picked | LookAction::Fitted(..) => return self,
        }
        Rc::new(look)
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test(unsupported = test)]
    fn as_what_a_run_is_shown_travels_in_its_link_unless_it_is_the_diagram() {
        assert!(Look::default().to_map().is_empty());
        for sight in ViewKind::ALL {
            let map = Look { sight, ..Look::default() }.to_map();
            assert_eq!(map.len(), usize::from(sight != ViewKind::SpaceTime));
            assert_eq!(Look::from_map(&map).sight, sight);
        }
        let unknown = Map::from_iter([(SIGHT.to_owned(), Value::from("hologram"))]);
        assert_eq!(Look::from_map(&unknown).sight, ViewKind::SpaceTime);
    }
}
