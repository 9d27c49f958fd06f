//! View settings ([`View`]), the available size ([`Space`]), and the position in the run ([`Frame`]).

use lightcone_sim::ask::Answer;
use lightcone_sim::causality::cone::Cone;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::Trace;
use lightcone_sim::{NodeId, Ns};
use serde::{Deserialize, Serialize};

/// The display settings of a diagram. Serialized into shared links, so every field has a default.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct View {
    pub scale: TimeScale,
    pub flow: Flow,
    /// The order of the lanes. Unlisted nodes follow in their default order.
    pub order: Vec<NodeId>,
    /// Lanes that are left out, with their arrows.
    pub hidden_nodes: Set<NodeId>,
    /// Groups of nodes that share one lane each; see [`groups`](crate::groups::groups).
    pub groups: Vec<Vec<NodeId>>,
    /// The message kinds to hide, such as `AppendEntries`.
    pub hidden_kinds: Set<String>,
    /// Whether repeated routine messages (heartbeats and their replies) fold into one mark with a count.
    pub fold_routine: bool,
    /// Whether consecutive local events of a host in a log fold into one mark with a count.
    pub fold_local: bool,
    /// The folds of local events that the user has expanded, each identified by its first event. A story draws these
    /// events whatever their rank, with the messages between them.
    pub unfolded: Set<EventId>,
    pub labels: Labels,
    pub stamps: Stamps,
    /// The first event of the request whose critical path is highlighted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request: Option<EventId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub focus: Option<Focus>,
    /// The event that decides a lab's question. Selecting it draws no light cones.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub marked: Option<EventId>,
    /// The names of the state pictures, or of fields of a node's view, to show at the lanes' ends. `None` shows the
    /// default pictures if there is a focus, and nothing otherwise. [`AUTO_STATE`] alone lets the protocol choose.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<Vec<String>>,
    /// Whether everything after the playhead is hidden rather than faded.
    pub hide_future: bool,
    /// The smallest font size in px: 12, or 18 in presenter mode. Never less than 12.
    pub text_px: f64,
    /// The minimum distance between lanes in px.
    pub lane_gap_px: f64,
    /// A factor that spreads a short run along the time axis to fill the viewport: 1, or the result of
    /// `Layout::stretch`. Not serialized, since it depends on the window size.
    #[serde(skip)]
    pub stretch: f64,
    /// Whether to show the zoomed-out overview, which uses true time and aggregates dense events into bars. The cost of
    /// its layout does not grow with the run. Draw it with `overview`. Not serialized, since it follows from the zoom
    /// and the run.
    #[serde(skip)]
    pub overview: bool,
}

/// The part of a run to emphasize. That part fills the viewport and gets labels, and the rest is dimmed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Focus {
    /// The subjects, such as `B:12`, `B#7` or `RequestVote from B`. If empty, the focus is on the last notable events
    /// of the time span and the messages that caused them.
    pub on: Vec<String>,
    /// The start of the time span to search for subjects. `None`: the start of the run.
    pub from: Option<Ns>,
    /// The end of the time span to search for subjects. `None`: the end of the run.
    pub to: Option<Ns>,
}

/// As the only entry of [`View::state`], lets the protocol choose the state pictures. As many are shown as fit.
pub const AUTO_STATE: &str = "auto";

/// The name in [`View::state`] that keeps the lanes' ends free for an answer.
const ANSWER_STATE: &str = "?";

impl View {
    /// Prepares this view for `answer`: unfolds its events and messages, and reserves the lanes' ends for its text in
    /// place of the state pictures. See `Layout::draw_answer`.
    #[must_use]
    pub fn asking(mut self, answer: &Answer, trace: &Trace) -> View {
        if !answer.lanes.is_empty() {
            self.state = Some(vec![ANSWER_STATE.to_owned()]);
        }

        self.unfolded.extend(answer.events.iter().copied());
        for &id in &answer.messages {
            let handler = trace.message(id).map(|it| EventId { node: it.to, index: it.fate.event });
            self.unfolded.extend(trace.sender(id).into_iter().chain(handler.filter(|it| it.index > 0)));
        }
        self
    }

    pub(crate) fn has_room_for_answer(&self) -> bool {
        matches!(self.state.as_deref(), Some([name]) if name == ANSWER_STATE)
    }

    /// Whether this is a *live view*, in which the reader follows the run event by event: it shows state pictures and
    /// has no focus. Messages then get room for their labels, and the last event is emphasized.
    pub fn is_live(&self) -> bool {
        self.state.is_some() && self.focus.is_none() && !self.overview
    }

    pub fn has_auto_state(&self) -> bool {
        matches!(self.state.as_deref(), Some([name]) if name == AUTO_STATE)
    }

    /// The state pictures that the view asks for by name.
    pub(crate) fn named_state(&self) -> Option<&[String]> {
        self.state.as_deref().filter(|_| !self.has_auto_state() && !self.has_room_for_answer())
    }
}

pub const MIN_TEXT_PX: f64 = 12.0;

pub const PRESENTER_TEXT_PX: f64 = 18.0;

impl Default for View {
    fn default() -> View {
        View {
            scale: TimeScale::default(),
            flow: Flow::default(),
            order: Vec::new(),
            hidden_nodes: Set::new(),
            groups: Vec::new(),
            hidden_kinds: Set::new(),
            fold_routine: true,
            fold_local: false,
            unfolded: Set::new(),
            labels: Labels::default(),
            stamps: Stamps::default(),
            request: None,
            focus: None,
            marked: None,
            state: None,
            hide_future: false,
            text_px: MIN_TEXT_PX,
            lane_gap_px: 56.0,
            stretch: 1.0,
            overview: false,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TimeScale {
    /// Linear: every second has the same length.
    True,
    /// Linear where possible, but stretched to keep marks apart, and with axis breaks for idle spans.
    #[default]
    Warped,
    /// Causal order only: an event's column is the length of the longest causal chain that leads to it.
    Logical,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Flow {
    /// For wide screens.
    #[default]
    LeftToRight,
    /// For phones.
    TopToBottom,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Labels {
    None,
    /// The message type as the paper names it: `AppendEntries`.
    Kinds,
    /// A short label: `vote? 2`.
    #[default]
    Full,
}

/// The logical clock whose timestamps are shown at events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stamps {
    #[default]
    None,
    Lamport,
    /// The vector clock, an entry for each node in order.
    Vector,
    /// The dotted version vector: the event's own dot, and the vector of its past.
    Dotted,
    /// The interval tree clock: identity and events, as its paper writes them.
    Tree,
}

/// The viewport's size and zoom.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Space {
    /// The viewport's size across the lanes: its height if time runs left to right, and otherwise its width.
    pub across_px: f64,
    /// Length of the viewport along the time axis, heads included.
    pub along_px: f64,
    /// The zoom of the linear parts of the time axis. `Layout::natural_zoom` suggests a value.
    pub px_per_s: f64,
}

/// The playhead, selection and scroll position. Changing them does not change the layout.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    /// The playhead. Events at or before this key have happened.
    pub now: Key,
    pub selected: Option<Selected>,
    /// The visible span along the time axis, in px of the body; `None`: all of it.
    pub window: Option<(f64, f64)>,
    /// The light cone of an edit, to be highlighted.
    pub glow: Option<Cone>,
}

impl Frame {
    pub fn at(now: Key) -> Frame {
        Frame { now, selected: None, window: None, glow: None }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Selected {
    Event(EventId),
    Message(MsgId),
}
