//! What the handlers report, and for each fact its lines of `rules.txt`, its sentence and its heading.
//!
//! A phase has one topic for all replicas, so that they share a column. A view change repeats the phases for requests
//! that are already executed, and fills gaps with no-ops. Those get no headings.

mod catch_up;
mod client;
mod order;
mod view_change;
mod vote;

use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};

use super::replica::Step;
use super::{Pbft, Replica, Stable, WINDOW};

pub(super) use catch_up::CatchUpFact;
pub(super) use client::ClientFact;
pub(super) use order::OrderFact;
pub(super) use view_change::ViewChangeFact;
pub(super) use vote::VoteFact;

/// A fact whose words also need the quorum sizes, or the replica's memory at the moment of the report.
pub(super) trait ReplicaFact {
    fn tell(self, pbft: &Pbft, replica: &Replica, to: &mut Teller<'_, Pbft>);
}

struct Report<'a, F> {
    pbft: &'a Pbft,
    replica: &'a Replica,
    fact: F,
}

impl<F: ReplicaFact> Fact<Pbft> for Report<'_, F> {
    fn tell(self, to: &mut Teller<'_, Pbft>) {
        self.fact.tell(self.pbft, self.replica, to);
    }
}

impl Step<'_, '_> {
    #[inline(always)]
    pub(super) fn report(&mut self, fact: impl ReplicaFact) {
        self.ctx.report(Report { pbft: self.pbft, replica: self.replica, fact });
    }
}

/// The numbers between the water marks: `11 to 50`.
fn window(disk: &Stable) -> String {
    let low = disk.checkpoint.0;
    format!("{} to {}", low.saturating_add(1), low.saturating_add(WINDOW))
}

/// Gives a replica's count of votes as the reason for its outcome.
fn with_count(phrase: Phrase, have: usize, pbft: &Pbft) -> Phrase {
    let all = pbft.servers;
    phrase.because(format!("it counts {have} of {all}")).or_they(format!("each counts {have} of {all}"))
}
