//! Searches for a reads-from relation that satisfies a rule when a value was written more than once.
//!
//! [`Search`] makes the choices. Every contradiction teaches which choices cannot be made together (a nogood). If all choices for a read are forbidden, given earlier ones,
//! what forbids them taken together is a nogood of the earlier ones. The search ends when all choices satisfy what was learned and
//! there is no contradiction, or when there is one that depends on no choice. (Ginsberg, *Dynamic Backtracking*, JAIR 1993.)

use std::collections::{BTreeMap, BTreeSet};

use super::meter::{Exhausted, Meter};
use super::registers::Registers;
use super::rules::{Clash, ResolvedHistory, Rule};
use super::views;

/// What contradicts a rule, whatever each read may have read: operations that do so without any other. `None`: nothing does.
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

/// How much is remembered for a guess, at most: values of writes times keys.
const GUESS: usize = 1 << 24;

/// A guess that is often right where a system keeps copies: each read returned what its client knew to be the last value,
/// or if it did not, the oldest write that was news to it. A read that learns as little as possible is least likely to
/// contradict others.
fn guess(registers: &Registers, options: &[Vec<Option<u32>>]) -> Vec<usize> {
    let mut chosen = vec![0; options.len()];
    let keys = registers.initial.len();
    if options.iter().all(|options| options.len() < 2) || keys * options.len() > GUESS {
        return chosen;
    }
    // By client, and for each write: by key, the youngest write known, by its place and one.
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

/// Things to choose, each from its options, and what was learned about that. A write, for one, has none.
pub(super) struct Search {
    options: Vec<Vec<Option<u32>>>,
    chosen: Vec<usize>,
    /// By the last choice that they are about.
    learned: BTreeMap<u32, Vec<Nogood>>,
    /// How large that is.
    size: usize,
}

impl Nogood {
    fn size(&self) -> usize {
        self.choices.len() + self.operations.len()
    }
}

impl Search {
    /// Chooses the first option of each.
    pub fn new(options: Vec<Vec<Option<u32>>>) -> Search {
        Search { chosen: vec![0; options.len()], options, learned: BTreeMap::new(), size: 0 }
    }

    /// What is chosen now.
    pub fn sources(&self) -> Vec<Option<u32>> {
        let chosen = self.options.iter().zip(&self.chosen);
        chosen.map(|(options, &chosen)| options.get(chosen).copied().flatten()).collect()
    }

    /// Makes other choices, so that some do not contradict each other, nor any from before. If there are none, returns all operations that
    /// are needed to see it.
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
            // Whatever was chosen after the last may be forbidden now that another option is chosen there.
            let Some(forbidden) = self.choose_from(last, meter)? else { return Ok(None) };
            nogood = forbidden;
        }
    }

    /// Chooses from one on what nothing learned forbids; returns why that cannot be.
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

    /// What was learned that forbids an option, given earlier choices.
    fn forbids(&self, read: u32, option: usize, meter: &mut Meter) -> Result<Option<&Nogood>, Exhausted> {
        let learned = self.learned.get(&read).map_or(&[][..], |learned| learned);
        meter.spend(16 * learned.len())?;
        let holds = |(&other, &choice): (&u32, &usize)| {
            choice == if other == read { option } else { self.chosen[other as usize] }
        };
        Ok(learned.iter().find(|nogood| nogood.choices.iter().all(holds)))
    }
}
