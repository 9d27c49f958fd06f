//! Searches for a reads-from relation that satisfies a rule when a value was written more than once.
//!
//! `Search` picks a source for each read. Every contradiction yields a *nogood*: a set of choices that cannot be
//! combined. If nogoods exclude all options of a read, their union becomes a nogood on the earlier choices. The search
//! ends when there is no contradiction, or when one depends on no choice (Ginsberg, *Dynamic Backtracking*, JAIR 1993).

use std::collections::{BTreeMap, BTreeSet};

use super::meter::{Exhausted, Meter};
use super::registers::Registers;
use super::rules::{Clash, ResolvedHistory, Rule};
use super::views;

/// Returns a set of operations that violates `rule` under every reads-from relation, or `None` if the rule holds.
pub(super) fn contradiction(
    registers: &Registers,
    rule: Rule,
    meter: &mut Meter,
) -> Result<Option<BTreeSet<u32>>, Exhausted> {
    let options = registers.sources();
    if let Some((read, _)) = registers.reads().find(|&(read, _)| options[read as usize].is_empty()) {
        return Ok(Some(BTreeSet::from([read])));
    }
    let guess = guess(registers, &options);
    let mut search = Search::new(options);
    let clash = |sources: Vec<Option<u32>>, meter: &mut Meter| {
        ResolvedHistory::new(registers, &sources, meter)?.clash(rule, meter)
    };
    if search.chosen != guess {
        let first = std::mem::replace(&mut search.chosen, guess);
        if clash(search.sources(), meter)?.is_none() {
            return Ok(None);
        }
        search.chosen = first;
    }
    while let Some(Clash { operations, .. }) = clash(search.sources(), meter)? {
        let reads: Vec<u32> = operations.iter().copied().collect();
        let Some(operations) = search.learn(&reads, operations, meter)? else { continue };
        let has_choice = operations.iter().any(|&read| search.options[read as usize].len() > 1);
        let is_explained =
            rule == Rule::Memory && has_choice && views::explain(registers, &operations, meter)?;
        return Ok((!is_explained).then_some(operations));
    }
    Ok(None)
}

/// The size limit for `guess`, in operations × keys.
const MAX_GUESS_SIZE: usize = 1 << 24;

/// Guesses which write each read saw: the latest write that its client already knew of, or else the oldest later write
/// with the right value. This is often right for replicated stores, and older writes add fewer constraints that could
/// conflict.
fn guess(registers: &Registers, options: &[Vec<Option<u32>>]) -> Vec<usize> {
    let mut chosen = vec![0; options.len()];
    let keys = registers.initial.len();
    if options.iter().all(|options| options.len() < 2) || keys * options.len() > MAX_GUESS_SIZE {
        return chosen;
    }
    // Tables of the latest known write to each key, as its index + 1. `clients` has one table per client, and `known`
    // has the writer's table at the time of each write.
    let mut clients = vec![vec![0; keys]; registers.processes];
    let mut known: Vec<Vec<u32>> = Vec::with_capacity(options.len());
    for (operation, access) in registers.operations() {
        let client = &mut clients[access.process as usize];
        let key = access.key as usize;
        if access.is_write {
            client[key] = operation + 1;
            known.push(client.clone());
            continue;
        }
        known.push(Vec::new());
        let news = |source: &Option<u32>| source.map_or(0, |write| write + 1).checked_sub(client[key]);
        let options = options[operation as usize].iter().enumerate();
        let best = options.filter_map(|(at, source)| Some((news(source)?, at, *source))).min();
        let Some((_, at, source)) = best else { continue };
        chosen[operation as usize] = at;
        if let Some(learned) = source.and_then(|write| known.get(write as usize)) {
            client.iter_mut().zip(learned).for_each(|(had, &new)| *had = new.max(*had));
        }
    }
    chosen
}

/// Choices that contradict each other, and the operations that show it.
#[derive(Clone, Default)]
struct Nogood {
    choices: BTreeMap<u32, usize>,
    operations: BTreeSet<u32>,
}

/// A backtracking search that picks one option per variable and learns conflicting combinations (`Nogood`). Variables
/// that stand for writes have no options.
pub(super) struct Search {
    options: Vec<Vec<Option<u32>>>,
    chosen: Vec<usize>,
    /// The nogoods, keyed by their last variable.
    learned: BTreeMap<u32, Vec<Nogood>>,
    /// The total size of the learned nogoods.
    size: usize,
}

impl Nogood {
    fn size(&self) -> usize {
        self.choices.len() + self.operations.len()
    }
}

impl Search {
    pub fn new(options: Vec<Vec<Option<u32>>>) -> Search {
        Search { chosen: vec![0; options.len()], options, learned: BTreeMap::new(), size: 0 }
    }

    pub fn sources(&self) -> Vec<Option<u32>> {
        let chosen = self.options.iter().zip(&self.chosen);
        chosen.map(|(options, &chosen)| options.get(chosen).copied().flatten()).collect()
    }

    /// Records that the current values of `choices` conflict, and picks values that avoid all nogoods. If that is
    /// impossible, returns the operations that prove it.
    pub fn learn(
        &mut self,
        choices: &[u32],
        operations: BTreeSet<u32>,
        meter: &mut Meter,
    ) -> Result<Option<BTreeSet<u32>>, Exhausted> {
        let choices = choices.iter().filter(|&&choice| self.options[choice as usize].len() > 1);
        let choices = choices.map(|&choice| (choice, self.chosen[choice as usize])).collect();
        let mut nogood = Nogood { choices, operations };
        loop {
            let Some((&last, _)) = nogood.choices.last_key_value() else {
                return Ok(Some(nogood.operations));
            };
            self.size += nogood.size();
            meter.hold(self.size * 32)?;
            self.learned.entry(last).or_default().push(nogood);
            // Changing the choice for `last` may invalidate the later choices.
            let Some(forbidden) = self.choose_from(last, meter)? else { return Ok(None) };
            nogood = forbidden;
        }
    }

    /// Picks an allowed option for each variable from `first` on. If a variable has none, returns the resulting nogood.
    fn choose_from(&mut self, first: u32, meter: &mut Meter) -> Result<Option<Nogood>, Exhausted> {
        let reads: Vec<u32> = self.learned.range(first..).map(|(&read, _)| read).collect();
        for read in reads {
            let mut all = Nogood::default();
            let now = self.chosen[read as usize];
            let count = self.options[read as usize].len();
            let (mut free, mut size) = (None, 0);
            for option in std::iter::once(now).chain((0..count).filter(|&option| option != now)) {
                match self.forbids(read, option, meter)? {
                    None => {
                        free = Some(option);
                        break;
                    }
                    Some(nogood) => {
                        size += nogood.size();
                        all.operations.extend(&nogood.operations);
                        all.choices.extend(nogood.choices.iter().filter(|&(&other, _)| other != read));
                    }
                }
            }
            meter.spend(32 * size)?;
            match free {
                Some(option) => self.chosen[read as usize] = option,
                None => return Ok(Some(all)),
            }
        }
        Ok(None)
    }

    /// Returns a nogood that excludes an option, given the earlier choices.
    fn forbids(&self, read: u32, option: usize, meter: &mut Meter) -> Result<Option<&Nogood>, Exhausted> {
        let learned = self.learned.get(&read).map_or(&[][..], |learned| learned);
        meter.spend(16 * learned.len())?;
        let holds = |(&other, &choice): (&u32, &usize)| {
            choice == if other == read { option } else { self.chosen[other as usize] }
        };
        Ok(learned.iter().find(|nogood| nogood.choices.iter().all(holds)))
    }
}
