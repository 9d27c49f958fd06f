//! Describes actions for display.

use lightcone_sim::NodeId;

use super::StateSpace;
use crate::choice::{Choice, Intervention, Move};

impl StateSpace {
    pub fn choice(&self, led: Move) -> Choice {
        let of = |outcome| (self.tables.picks(outcome).to_vec(), self.tables.outcome(outcome).crash_after);
        let (answers, crash_after) = led.outcome.map(of).unwrap_or_default();
        Choice { deed: led.deed, answers, crash_after: crash_after.map(u32::from) }
    }

    pub fn words(&self, deed: Intervention) -> String {
        match deed {
            Intervention::Deliver(message) => self.of_message("", message),
            Intervention::Drop(message) => self.of_message("lost: ", message),
            Intervention::Duplicate(message) => self.of_message("doubled: ", message),
            Intervention::Lie(message, lie) => {
                let (from, to, label) = self.model.envelope_words(message);
                format!("{from} lies to {to}: {} instead of {label}", self.model.envelope_words(lie).2)
            }
            Intervention::Fire(node, timer) => format!("{node}: {}", self.model.timer_words(timer)),
            Intervention::Call(client, number) => {
                format!(
                    "{client} calls {}",
                    self.model.op_words(self.tables.op_index(client.number(), number))
                )
            }
            Intervention::Crash(node) => format!("{node} crashes"),
            Intervention::Amnesia(node) => format!("{node} crashes and loses its disk"),
            Intervention::Restart(node) => format!("{node} starts again"),
            Intervention::Cut(side) => {
                let cut = (0..16).filter(|index| side >> index & 1 == 1).map(NodeId::server);
                let names: Vec<String> = cut.map(|node| node.to_string()).collect();
                format!("{} cut off", names.join(", "))
            }
            Intervention::Heal => "the network heals".to_owned(),
            Intervention::Tick(Some(node)) => format!("{node}'s clock goes on"),
            Intervention::Tick(None) if self.rules.is_synchronous => "time goes on".to_owned(),
            Intervention::Tick(None) => "all clocks go on".to_owned(),
        }
    }

    fn of_message(&self, what: &str, message: u32) -> String {
        let (from, to, label) = self.model.envelope_words(message);
        format!("{what}{from} → {to}: {label}")
    }
}
