//! Views of a run other than the space-time diagram: as a cluster, by its logs, as a table of its events. They share the
//! one playhead and the one selection of the page.

mod cluster;
mod illustration;
mod logs;
pub(crate) mod sights;
mod table;

use lightcone_sim::NodeId;
use yew::prelude::*;

use crate::base::hooks::store::Handle;
use crate::base::{lazy, style};
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;
use crate::state::view_state::{ViewKind, ViewState};

#[derive(Clone, Properties, PartialEq)]
pub struct ViewProps {
    pub sight: ViewKind,
    pub doc: Handle<OpenDocument>,
    pub view_state: Handle<ViewState>,
    /// Size of the smallest text.
    pub text_px: f64,
    pub pick: Option<Pick>,
    /// All nodes in order.
    pub lanes: Vec<NodeId>,
    pub narrow: bool,
    /// Whether the reader switched to this view, rather than the page opening with it.
    pub chosen: bool,
    pub options_open: bool,
}

impl ViewProps {
    fn servers(&self) -> Vec<NodeId> {
        let hidden = &self.view_state.view.hidden_nodes;
        self.lanes.iter().copied().filter(|node| !node.is_client() && !hidden.contains(node)).collect()
    }
}

lazy::chunk! {
    /// The only entry point to the cluster, the logs, the table and the illustrations.
    pub(crate) static VIEW: views(ViewProps) = |props| view(props.clone());
}

fn view(props: ViewProps) -> Html {
    style::adopt_file("views.css");
    match props.sight {
        ViewKind::Cluster | ViewKind::SpaceTime => html! { <cluster::Cluster key="cluster" ..props /> },
        ViewKind::Illustration(_) => html! { <illustration::Illustration key="illustration" ..props /> },
        ViewKind::Logs => html! { <logs::Logs key="logs" ..props /> },
        ViewKind::Table => html! { <table::Table key="table" ..props /> },
    }
}
