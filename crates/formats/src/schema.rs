//! JSON Schemas (draft 2020-12) of the JSON inputs and outputs.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Schema {
    Scenario,
    /// One line of a run written as JSON.
    Event,
    /// One line of a client history.
    History,
}

impl Schema {
    pub const ALL: [Schema; 3] = [Schema::Scenario, Schema::Event, Schema::History];

    /// The name used on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Schema::Scenario => "scenario",
            Schema::Event => "event",
            Schema::History => "history",
        }
    }

    pub const fn text(self) -> &'static str {
        match self {
            Schema::Scenario => include_str!("../schema/scenario.json"),
            Schema::Event => include_str!("../schema/event.json"),
            Schema::History => include_str!("../schema/history.json"),
        }
    }
}
