//! Parses the name in a [`Guarantee::Model`], which a protocol declares as text.

use lightcone_sim::protocol::promise::Guarantee;

/// The field that servers must agree on, if the guarantee is `convergence of FIELD`.
pub(crate) fn converging_field(guarantee: Guarantee) -> Option<&'static str> {
    match guarantee {
        Guarantee::Model(name) => name.strip_prefix("convergence of "),
        _ => None,
    }
}

/// The consistency model that each key must satisfy alone, if the name is `MODEL by key`.
pub(crate) fn of_each_key(name: &str) -> Option<&str> {
    name.strip_suffix(" by key")
}
