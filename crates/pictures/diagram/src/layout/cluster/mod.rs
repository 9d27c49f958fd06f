//! Places the nodes and cuts of the cluster view.

pub(crate) mod cuts;
pub(crate) mod places;
