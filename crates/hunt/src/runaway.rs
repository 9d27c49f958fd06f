//! Turns a *runaway*, in which a program's messages or timers multiply or loop without end, into a failure.

use lightcone_sim::ids::TimerId;
use lightcone_sim::protocol::promise::{Guarantee, Hazards};
use lightcone_sim::runaway::Onset;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Session, words};

use crate::trial::Failure;

pub(crate) const NO_RUNAWAY: Guarantee = Guarantee::Invariant("no runaway");

impl Failure {
    /// Examines a program's run that was stopped at a limit. Returns `None` if the run is only large. The failure's time
    /// is early in the runaway, so the run up to it is short.
    pub fn of_runaway(session: &dyn Session) -> Option<Failure> {
        Failure::of_onset(session, Onset::find(session.trace())?)
    }

    pub(crate) fn of_onset(session: &dyn Session, onset: Onset) -> Option<Failure> {
        let Onset { runaway, event, .. } = onset;
        let record = session.trace().event(event)?;
        let node = event.node;
        let input = match record.cause {
            Cause::Message(id) => session.message(id).map(|message| message.label),
            Cause::Timer(seq) => session.simulation().timer(TimerId { node, seq }),
            _ => None,
        };

        let step = input.map_or_else(|| "takes a step".to_owned(), |input| format!("handles “{input}”"));
        let text = format!(
            "The program runs away where {node} {step}, at {}: {runaway}.",
            words::clock(record.at())
        );
        Some(Failure {
            guarantee: NO_RUNAWAY,
            text,
            at: record.at(),
            event: Some(event),
            beyond: Some(Hazards::NONE),
        })
    }

    pub fn is_runaway(&self) -> bool {
        self.guarantee == NO_RUNAWAY
    }
}
