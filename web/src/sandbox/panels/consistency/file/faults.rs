//! Injected faults, such as a partition, as bars below those of the clients.

use lightcone_check::read::Fault;
use lightcone_diagram::calls::{Call, Fate};

/// Merges the endpoints (starts and ends) of operations and faults into one sequence.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Order {
    /// For each fault endpoint, the number of operation endpoints before it. Sorted.
    faults: Vec<u32>,
}

impl Order {
    pub fn new(faults: &[Fault]) -> Order {
        let mut places: Vec<u32> =
            faults.iter().flat_map(|fault| [Some(fault.began), fault.ended]).flatten().collect();
        places.sort_unstable();
        Order { faults: places }
    }

    /// The length of the merged sequence, given the number of operation endpoints.
    pub fn length(&self, operations: usize) -> usize {
        operations + self.faults.len()
    }

    /// Maps the index of an operation endpoint to its index in the merged sequence.
    pub fn operation(&self, index: u32) -> u32 {
        index + self.faults.partition_point(|&before| before <= index) as u32
    }

    /// Lays out the faults' bars from lane `first` on, giving overlapping faults separate lanes. Also returns the
    /// number of lanes used.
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
