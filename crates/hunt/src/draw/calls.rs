//! Draws the individual calls of a run: ordinary ones, writes of an *awkward* value (an edge case such as 0, from
//! `Promises::awkward_values`), and reads.

use std::collections::BTreeSet;

use lightcone_sim::chance::Chance;
use lightcone_sim::protocol::call::Request;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::scenario::fill_op;
use lightcone_sim::{NodeId, Scenario};

use crate::deadline::is_read;
use crate::dice::Dice;

/// The most calls of a burst.
pub(crate) const LARGEST_BURST: u64 = 32;

/// The maximum number of reads per server in a *reading*: a round in which clients read at every running server.
const MAX_READS: usize = 3;

#[derive(Clone)]
pub(crate) struct Calls {
    /// The patterns from which calls are made, with placeholders such as `{n}`. One that is listed twice is twice as
    /// likely.
    pub templates: Vec<String>,
    reads: Vec<String>,
    /// The awkward values that this run has yet to write.
    awkward: Vec<String>,
    /// The expansions of `{c}{n}` (client number, then call number) used so far, kept to make each one unique.
    numbers: BTreeSet<String>,
    /// The key (first argument) of each call so far, except reads.
    keys: Vec<String>,
    seed: u64,
    servers: u16,
}

impl Calls {
    /// Gives each of the workload's operations a random weight. With `may_vary`, may also add operations from
    /// `promises.more_ops`, and awkward values.
    pub fn new(scenario: &Scenario, promises: &Promises, may_vary: bool, dice: &mut Dice) -> Calls {
        let mut kinds: Vec<String> = scenario.workload.ops.iter().map(|op| op.op.clone()).collect();
        if may_vary && dice.percent(50) {
            kinds.extend(promises.more_ops.iter().filter(|_| dice.percent(60)).cloned());
        }
        let is_awkward = may_vary && dice.percent(30);

        Calls {
            templates: kinds.iter().flat_map(|op| vec![op.clone(); dice.one_of([1, 2, 4])]).collect(),
            reads: if may_vary && !promises.reads.is_empty() {
                promises.reads.clone()
            } else {
                reads(&kinds)
            },
            awkward: if is_awkward { promises.awkward_values.clone() } else { Vec::new() },
            numbers: BTreeSet::new(),
            keys: Vec::new(),
            seed: scenario.seed,
            servers: scenario.nodes,
        }
    }

    pub fn any(&self, dice: &mut Dice) -> Option<String> {
        dice.pick(&self.templates).cloned()
    }

    /// Picks a template that is not a read. If all are reads, picks one of those.
    pub fn write(&self, dice: &mut Dice) -> Option<String> {
        let writes: Vec<&String> = self.templates.iter().filter(|op| !is_read(op, &self.reads)).collect();
        dice.pick(&writes).map(|&op| op.clone()).or_else(|| self.any(dice))
    }

    pub fn read(&self, dice: &mut Dice) -> Option<String> {
        let read = match dice.pick(&self.reads) {
            Some(read) if read.contains("{key}") => {
                // Half of the time, pick among the last three keys written: those writes are nearest to the last fault.
                let among = dice.one_of([3, usize::MAX]);
                dice.pick(&self.keys[self.keys.len().saturating_sub(among)..])
                    .map(|key| read.replace("{key}", key))
            }
            read => read.cloned(),
        };
        read.or_else(|| self.any(dice))
    }

    /// Picks a few different templates that read what the run has written.
    pub fn reading(&self, dice: &mut Dice) -> Vec<String> {
        let mut reading = Vec::new();
        for read in (0..2 * MAX_READS).filter_map(|_| self.read(dice)) {
            if reading.len() < MAX_READS && !reading.contains(&read) {
                reading.push(read);
            }
        }
        reading
    }

    /// Makes a client's next call from a template.
    pub fn fill(&mut self, template: &str, client: NodeId, dice: &mut Dice) -> String {
        let template = self.with_awkward_value(template, dice).unwrap_or_else(|| template.to_owned());

        // Skip call numbers that would repeat a value: `{c}{n}` expands to 111 both for c1's 11th call and for c11's
        // first.
        let number =
            (1..u32::MAX).find(|number| self.numbers.insert(format!("{}{number}", client.number() + 1)));
        let mut op = fill_op(&template, Chance::new(self.seed), client, number.unwrap_or_default());
        while op.contains("{s}") {
            op =
                op.replacen("{s}", &NodeId::server(dice.index_of(self.servers.into()) as u16).to_string(), 1);
        }

        self.keys.extend(op.split(' ').nth(1).filter(|_| !is_read(&op, &self.reads)).map(str::to_owned));
        op
    }

    /// Sometimes replaces a template's last word with an unused awkward value, if that word is a number pattern such as
    /// `{c}00{n}`.
    fn with_awkward_value(&mut self, template: &str, dice: &mut Dice) -> Option<String> {
        let (start, value) = template.rsplit_once(' ').filter(|(_, value)| value.contains("{n}"))?;
        let is_number = value.replace("{n}", "").replace("{c}", "").bytes().all(|byte| byte.is_ascii_digit());
        (is_number && !self.awkward.is_empty() && dice.percent(50))
            .then(|| format!("{start} {}", self.awkward.swap_remove(dice.index_of(self.awkward.len()))))
    }
}

/// Returns the templates that are gets. If there are none, returns those without `{n}`, which are usually reads.
fn reads(templates: &[String]) -> Vec<String> {
    let is_get = |op: &String| matches!(Request::of_words(op), Request::Get { .. });
    let has_gets = templates.iter().any(is_get);
    templates.iter().filter(|op| if has_gets { is_get(op) } else { !op.contains("{n}") }).cloned().collect()
}
