//! Injected faults, such as a partition, as bars below those of the clients.

use lightcone_check::read::Fault;
use lightcone_diagram::calls::{Call, Fate};

/// Beginnings and ends of operations and of faults in one order.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Order {
    /// Of each beginning and end of a fault, how many of operations come before it; in order.
    faults: Vec<u32>,
}

impl Order {
    /// With these faults among them.
    pub fn new(faults: &[Fault]) -> Order {
        let mut places: Vec<u32> =
            faults.iter().flat_map(|fault| [Some(fault.began), fault.ended]).flatten().collect();
        places.sort_unstable();
        Order { faults: places }
    }

    /// How many beginnings and ends there are, where so many are of operations.
    pub fn length(&self, operations: usize) -> usize {
        operations + self.faults.len()
    }

    /// The place of the n-th beginning or end of an operation.
    pub fn operation(&self, place: u32) -> u32 {
        place + self.faults.partition_point(|&before| before <= place) as u32
    }

    /// The bars of the faults, on lanes from this one on, and how many lanes they need: faults that overlap stand below each other.
    pub fn bars(&self, faults: &[Fault], first: u32) -> (Vec<Call>, u32) {
        let mut used = vec![false; self.faults.len()];
        let mut place = |before: u32| {
            let from = self.faults.partition_point(|&other| other < before);
            let free = (from..self.faults.len()).find(|&point| !used[point]).unwrap_or(from);
            used.iter_mut().skip(free).take(1).for_each(|used| *used = true);
            before + free as u32
        };
        let mut lanes: Vec<Option<u32>> = Vec::new();
        let mut bars = Vec::new();
        for fault in faults {
            let began = place(fault.began);
            let ended = fault.ended.map(&mut place);
            let is_free = |until: &Option<u32>| until.is_some_and(|until| until < began);
            let lane = lanes.iter().position(is_free).unwrap_or(lanes.len());
            lanes.resize(lanes.len().max(lane + 1), None);
            lanes[lane] = ended;
            let words = fault.what.clone();
            bars.push(Call { client: first + lane as u32, began, ended, words, fate: Fate::Ok });
        }
        (bars, lanes.len() as u32)
    }
}
