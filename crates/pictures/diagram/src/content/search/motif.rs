//! A pattern of events and messages, as it is drawn by hand, and its text form: `a>b,b,b>a`.

use std::fmt;
use std::str::FromStr;

pub const LANES: [char; 4] = ['a', 'b', 'c', 'd'];

pub const MAX_ITEMS: usize = 12;

/// A message from one lane to another, or a local event if `from == to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item {
    /// The sender, as an index into `LANES`.
    pub from: usize,
    pub to: usize,
}

impl Item {
    pub fn is_local(self) -> bool {
        self.from == self.to
    }

    pub(super) fn touches(self, lane: usize) -> bool {
        self.from == lane || self.to == lane
    }
}

/// A pattern of events and messages, in their order on each lane. The lanes match any distinct hosts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Motif(pub Vec<Item>);

impl Motif {
    /// Whether messages join all lanes that are used. Only such a pattern can be searched for.
    pub fn is_connected(&self) -> bool {
        self.plan().len() == self.0.len()
    }

    /// The indices of the items just before and after `item` on `lane`.
    pub(super) fn neighbours(&self, item: usize, lane: usize) -> impl Iterator<Item = usize> {
        let is_on = |other: &usize| self.0[*other].touches(lane);
        (0..item).rfind(is_on).into_iter().chain((item + 1..self.0.len()).find(is_on))
    }

    /// The order in which to match items: breadth-first from the first message, so that each later item neighbours a
    /// matched one.
    pub(super) fn plan(&self) -> Vec<usize> {
        let first = self.0.iter().position(|item| !item.is_local()).unwrap_or(0);
        let mut plan: Vec<usize> = self.0.get(first).map(|_| first).into_iter().collect();
        let mut done = 0;
        while let Some(&item) = plan.get(done) {
            let Item { from, to } = self.0[item];
            for next in self.neighbours(item, from).chain(self.neighbours(item, to)) {
                if !plan.contains(&next) {
                    plan.push(next);
                }
            }
            done += 1;
        }
        plan
    }
}

impl FromStr for Motif {
    type Err = String;

    fn from_str(text: &str) -> Result<Motif, String> {
        let lane = |name: &str| LANES.iter().position(|lane| name.chars().eq([*lane]));
        let item = |text: &str| match text.split_once('>') {
            Some((from, to)) => {
                Some(Item { from: lane(from)?, to: lane(to)? }).filter(|item| !item.is_local())
            }
            None => lane(text).map(|lane| Item { from: lane, to: lane }),
        };
        match text.to_ascii_lowercase().split(',').map(item).collect::<Option<Vec<Item>>>() {
            Some(items) if items.len() <= MAX_ITEMS => Ok(Motif(items)),
            Some(_) => Err(format!("a pattern has at most {MAX_ITEMS} events and messages")),
            None => {
                Err("a pattern lists messages and events of the lanes a to d, such as a>b,b,b>a".to_owned())
            }
        }
    }
}

impl fmt::Display for Motif {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, item) in self.0.iter().enumerate() {
            write!(f, "{}{}", if index == 0 { "" } else { "," }, LANES[item.from])?;
            if !item.is_local() {
                write!(f, ">{}", LANES[item.to])?;
            }
        }
        Ok(())
    }
}
