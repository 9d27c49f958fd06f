//! A `Question` holds the user's choices for one search of a model. This file defines it, and validates its settings.

use std::fmt::Display;

use lightcone_explore::{Budgets, Limits, Network, Strategy, Ticks};
use lightcone_sim::Ns;

/// The time by which one tick advances a clock.
pub const UNIT: Ns = Ns::ms(1);

/// A setting's name, help text and default value.
pub type Setting = (&'static str, &'static str, u64);

/// The settings that every model has: fault budgets and timing assumptions.
pub const FAULTS: &[Setting] = &[
    ("drops", "messages that may be lost", 0),
    ("duplicates", "messages that may be doubled", 0),
    ("crashes", "crashes that keep the disk", 0),
    ("amnesias", "crashes that lose the disk", 0),
    ("inside", "crashes between two effects of one step", 0),
    ("cuts", "partitions of the network in two", 0),
    ("lies", "server messages in which a number may be off by one", 0),
    ("timeouts", "timers that may fire, in all; 0: any number", 0),
    ("ticks", "how many times each clock advances; 0: clocks stand still, and timers fire at any moment", 0),
    ("apart", "units by which two clocks may differ; 0: all advance together", 100),
    (
        "synchronous",
        "1: a message, and all messages that it triggers, arrive before any timer that was set after it was sent",
        0,
    ),
    ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 1),
];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Question {
    pub set: Vec<(String, String)>,
    /// Overrides the model's default network.
    pub network: Option<Network>,
    /// The one property to watch; `None`: all.
    pub property: Option<String>,
    pub limits: Limits,
    pub strategy: Strategy,
}

/// Parses a setting's value: a number, or a name that the help text `meaning` lists, as in `0 none, 1 no-halt`.
fn read(value: &str, meaning: &str) -> Option<u64> {
    let named = |choice: &str| {
        let (number, name) = choice.trim().split_once(' ')?;
        // Accept `correct` as an alias of `none`: scenarios use that name for the unmodified protocol.
        (name == value || (name, value) == ("none", "correct")).then(|| number.parse().ok())?
    };
    value.parse().ok().or_else(|| meaning.split([':', ',', ';']).find_map(named))
}

/// A question's settings, validated against the model's.
#[derive(Debug)]
pub struct Settings<'a> {
    set: &'a [(String, String)],
    known: &'static [Setting],
}

impl<'a> Settings<'a> {
    /// Checks the names and values in `set` against `known` and [`FAULTS`].
    pub fn new(set: &'a [(String, String)], known: &'static [Setting]) -> Result<Settings<'a>, String> {
        let settings = Settings { set, known };
        for (name, value) in set {
            let Some((_, meaning, _)) = settings.find(name) else {
                let common = FAULTS.iter().filter(|(name, ..)| !known.iter().any(|(own, ..)| own == name));
                let names: Vec<&str> = known.iter().chain(common).map(|(name, ..)| *name).collect();
                return Err(format!("`{name}` cannot be set here. The settings are {}", names.join(", ")));
            };
            if read(value, meaning).is_none() {
                return Err(format!("`{name}` must be a number, not `{value}` ({meaning})"));
            }
        }
        Ok(settings)
    }

    fn find(&self, name: &str) -> Option<&'static Setting> {
        self.known.iter().chain(FAULTS).find(|(other, ..)| *other == name)
    }

    pub fn number<T: TryFrom<u64> + Display>(&self, name: &str) -> Result<T, String> {
        let usual = self.find(name);
        let set = self.set.iter().rev().find(|(other, _)| other == name);
        let set = set.zip(usual).and_then(|((_, value), (_, meaning, _))| read(value, meaning));
        // A lease expires only if clocks advance, so with a lease `ticks` defaults to 1.
        let ticks = if name == "ticks" && self.has_lease()? { Some(1) } else { None };
        let value: u64 = set.or(ticks).or(usual.map(|(_, _, usual)| *usual)).unwrap_or(0);
        T::try_from(value).map_err(|_| format!("`{name}` cannot be {value}: that is too large"))
    }

    fn has_lease(&self) -> Result<bool, String> {
        Ok(self.known.iter().any(|(name, ..)| *name == "lease") && self.number::<u64>("lease")? > 0)
    }

    /// Returns the limits on clock ticks; `None` if clocks stand still.
    pub(super) fn ticks(&self, clients: bool) -> Result<Option<Ticks>, String> {
        let ticks = Ticks { most: self.number("ticks")?, unit: UNIT, apart: self.number("apart")?, clients };
        if ticks.most == 0 && self.has_lease()? {
            return Err("a lease needs clocks that advance: `ticks` must be 1 or more".to_owned());
        }
        Ok(Some(ticks).filter(|ticks| ticks.most > 0))
    }

    pub fn budgets(&self) -> Result<Budgets, String> {
        Ok(Budgets {
            drops: self.number("drops")?,
            duplicates: self.number("duplicates")?,
            crashes: self.number("crashes")?,
            amnesias: self.number("amnesias")?,
            inside: self.number("inside")?,
            cuts: self.number("cuts")?,
            lies: self.number("lies")?,
            timers: Some(self.number("timeouts")?).filter(|&most: &u8| most > 0),
        })
    }
}
