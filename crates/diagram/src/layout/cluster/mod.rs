//! Where the nodes and cuts of a cluster stand.

pub(crate) mod cuts;
pub(crate) mod places;
