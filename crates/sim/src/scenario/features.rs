//! Decides what each kind of run has. There are four kinds: a *timed* run, a run of *moves*, a *log* and a *sketch*.
//!
//! Other code reads the fields of [`Features`], and does not ask which kind of run it has.

use crate::{Scenario, recorded};

/// What a run has, and how it is told. Get it from [`Scenario::features`] or
/// [`Trace::features`](crate::trace::Trace::features).
#[derive(Debug)]
#[non_exhaustive]
pub struct Features {
    /// Whether the nodes run a protocol, which has settings, state and invariants.
    pub has_protocol: bool,
    /// Whether each event has one known cause. If not, any earlier event in its past may have caused it.
    pub has_causes: bool,
    /// Whether all events have times on one true clock. If not, order and clock errors are inferred from the messages.
    pub has_true_time: bool,
    /// Whether the scenario's author chose the network. Moves bring their own, and a log or a sketch has none.
    pub has_own_network: bool,
    /// Whether the nodes' names identify them. If not, their IDs do, and the names are only for display.
    pub has_host_names: bool,
    /// Whether each event comes with a text. Two such runs are compared by these texts, because they share no IDs.
    pub has_event_texts: bool,
    /// Whether names and texts come from a real system, and so may be of any length.
    pub has_long_texts: bool,
    /// Whether the run can be told as a [story](crate::story).
    pub has_story: bool,
    /// Whether the whole run is one demonstration. It is then a story even without an outcome, and no call or fault
    /// cuts that story short.
    pub is_one_story: bool,
    /// Whether captions and titles state times. Moves take almost none.
    pub states_times: bool,
    /// Whether the run ends because it is the reader's turn, and not because its time is up.
    pub ends_for_reader: bool,
    /// Whether captions report a timer that the script fires early. If not, such a timer only sets up a scene.
    pub(crate) reports_early_timers: bool,
    /// Whether `Session::op` gives a call in words, and not in the protocol's syntax. Released programs rely on both.
    pub(crate) speaks_calls: bool,
    /// Whether a display name replaces the node in a ballot such as `2.E`. Saved labs quote the form with the ID.
    pub(crate) renames_ballots: bool,
}

impl Features {
    const TIMED: Features = Features {
        has_protocol: true,
        has_causes: true,
        has_true_time: true,
        has_own_network: true,
        has_host_names: false,
        has_event_texts: false,
        has_long_texts: false,
        has_story: true,
        is_one_story: false,
        states_times: true,
        ends_for_reader: false,
        reports_early_timers: true,
        speaks_calls: false,
        renames_ballots: false,
    };

    pub(crate) const MOVES: Features = Features {
        has_own_network: false,
        is_one_story: true,
        states_times: false,
        ends_for_reader: true,
        reports_early_timers: false,
        speaks_calls: true,
        renames_ballots: true,
        ..Features::TIMED
    };

    pub(crate) const SKETCH: Features = Features {
        has_protocol: false,
        has_causes: false,
        has_true_time: false,
        has_own_network: false,
        has_host_names: true,
        has_event_texts: true,
        has_story: false,
        ..Features::TIMED
    };

    pub(crate) const LOG: Features = Features { has_long_texts: true, ..Features::SKETCH };
}

impl Scenario {
    pub fn features(&self) -> &'static Features {
        match self.protocol.as_str() {
            recorded::NAME => &Features::LOG,
            recorded::SKETCH => &Features::SKETCH,
            _ if self.has_moves() => &Features::MOVES,
            _ => &Features::TIMED,
        }
    }
}
