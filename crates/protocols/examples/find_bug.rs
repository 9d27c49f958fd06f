//! A search that finds a bug: `cargo run --example find_bug`.
//!
//! A hands out ticket numbers, and must never repeat one. But it keeps its counter only in memory.

use std::collections::BTreeSet;
use std::error::Error;

use lightcone_hunt::{FixedParts, Hunt};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Ctx, Event, NoParams, NodeId, Nodes, Ns, Protocol, ProtocolEntry, Run, Scenario};

struct Tickets;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Take(OpId),
    Ticket(OpId, u32),
}

impl Protocol for Tickets {
    type Params = NoParams;
    type State = Option<(OpId, u32)>; // The server's last ticket, and the call that got it.
    type Stable = ();
    type Msg = Msg;
    type Timer = ();
    type Op = String;
    type Ret = u32;
    const NAME: &'static str = "tickets";
    const TITLE: &'static str = "Tickets";
    const SUMMARY: &'static str = "A server hands out numbers.";

    fn new(_: NoParams, _: Nodes) -> Result<Tickets, String> {
        Ok(Tickets)
    }

    fn boot(&self, _: &mut Ctx<'_, Self>) -> Self::State {
        None
    }

    fn on(&self, last: &mut Self::State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>) {
        match event {
            Event::Op { id, .. } => ctx.send(NodeId::server(0), Msg::Take(id)),
            Event::Message { from, msg: &Msg::Take(call) } => {
                let number = last.map_or(1, |(_, number)| number + 1);
                *last = Some((call, number));
                ctx.send(from, Msg::Ticket(call, number));
            }
            Event::Message { msg: &Msg::Ticket(call, number), .. } => ctx.reply(call, number),
            Event::Timer(()) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        vec![Box::new(Unique::default())]
    }
}

/// The tickets so far. A monitor sees a node's state after each of its events.
#[derive(Clone, Default)]
struct Unique(BTreeSet<(OpId, u32)>);

impl Monitor<Tickets> for Unique {
    fn name(&self) -> &'static str {
        "unique tickets"
    }

    fn observe(&mut self, seen: Seen<'_, Tickets>, report: &mut Report<'_>) {
        let Some(&Some((call, number))) = seen.state else { return };
        if self.0.insert((call, number)) && self.0.iter().filter(|ticket| ticket.1 == number).count() > 1 {
            report.violated(format!("Two calls get the ticket {number}."), []);
        }
    }
}

pub fn main() -> Result<(), Box<dyn Error>> {
    let mut scenario = Scenario { until: Ns::s(2), ..Scenario::new(Tickets::NAME, 1) };
    scenario.workload.every = Ns::ms(100);
    scenario.workload.ops = vec![WeightedOp { op: "take".into(), weight: 1 }];
    assert!(Run::<Tickets>::play(scenario.clone())?.trace().violations().is_empty());

    // Try up to 1,000 runs with random faults on one thread, and shrink the first failure.
    let fixed = FixedParts::all(&scenario);
    let hunt = Hunt::new(&ProtocolEntry::of::<Tickets>(), scenario, fixed)?;
    let finding = hunt.search(1_000, 1, &mut |_| true).finding.ok_or("no run failed")?;
    let finding = hunt.shrinker(finding).finish();

    for line in lightcone_hunt::story(&Run::<Tickets>::play(finding.scenario)?, &finding.failure) {
        println!("{:>8}  {}", line.at.to_string(), line.text);
    }
    println!("{:>8}  {}", finding.failure.at.to_string(), finding.failure.text);
    Ok(())
}
