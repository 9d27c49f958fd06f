//! Example scenarios: each anomaly from the literature, as two interleaved transactions.
//!
//! Every message takes 10 ms, so that a step takes 20. c1 begins at 100 ms and thinks for 100 ms in the middle; c2
//! begins at 150 ms and is done by then, unless it has to wait.

use itertools::Itertools;
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::{Level, TxnStore};

/// Three clients read and write two items. Written values are unique, so that a checker can match reads to writes.
pub(super) fn default(nodes: Option<u16>) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(TxnStore::NAME, nodes.unwrap_or(1)) };
    scenario.workload.clients = 3;
    scenario.workload.every = Ns::ms(100);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops =
        vec![op("txn r x, w y {c}{n}", 2), op("txn r y, w x {c}{n}", 2), op("txn r x, r y", 1)];
    scenario
}

struct Phenomenon {
    title: &'static str,
    level: Level,
    constraint: &'static str,
    /// A transaction that sets up the initial data. Empty for none.
    before: &'static str,
    /// The concurrent transactions of c1 and c2.
    both: [&'static str; 2],
}

#[rustfmt::skip]
const PHENOMENA: &[Phenomenon] = &[
    Phenomenon {
        title: "P0, G0: a dirty write", level: Level::Degree0, constraint: "x - y = 0", before: "",
        both: ["txn w x 1, wait 100ms, w y 1", "txn w x 2, w y 2"],
    },
    Phenomenon {
        title: "P1: a dirty read", level: Level::ReadUncommitted, constraint: "x + y = 100", before: "txn w x 50, w y 50",
        both: ["txn r x, w x -40, wait 100ms, r y, w y +40", "txn r x, r y"],
    },
    Phenomenon {
        title: "P4: a lost update", level: Level::ReadCommitted, constraint: "", before: "txn w x 100",
        both: ["txn r x, wait 100ms, w x +30", "txn r x, w x +20"],
    },
    Phenomenon {
        title: "P2: a fuzzy read", level: Level::ReadCommitted, constraint: "", before: "txn w x 50",
        both: ["txn r x, wait 100ms, r x", "txn w x 60"],
    },
    Phenomenon {
        title: "P3: a phantom", level: Level::RepeatableRead, constraint: "", before: "txn w t1 4, w t2 3",
        both: ["txn r t*, wait 100ms, r t*", "txn w t3 1"],
    },
    Phenomenon {
        title: "P3, G2: two phantoms", level: Level::SnapshotIsolation, constraint: "t* <= 8", before: "txn w t1 4, w t2 3",
        both: ["txn r t*, wait 100ms, if t* <= 7, w t3 1", "txn r t*, if t* <= 7, w t4 1"],
    },
    Phenomenon {
        title: "A5A, G-single: read skew", level: Level::ReadCommitted, constraint: "x + y = 100", before: "txn w x 50, w y 50",
        both: ["txn r x, wait 100ms, r y", "txn w y 90, w x 10"],
    },
    Phenomenon {
        title: "A5B, G2-item: write skew", level: Level::SnapshotIsolation, constraint: "x + y >= 1", before: "txn w x 1, w y 1",
        both: ["txn r x, wait 100ms, if x >= 1, w y 0", "txn r y, if y >= 1, w x 0"],
    },
    Phenomenon {
        title: "G1a: an aborted read", level: Level::ReadUncommitted, constraint: "", before: "",
        both: ["txn w x 1, wait 100ms, abort", "txn r x"],
    },
    Phenomenon {
        title: "G1b: an intermediate read", level: Level::ReadUncommitted, constraint: "", before: "",
        both: ["txn w x 1, wait 100ms, w x 2", "txn r x"],
    },
    Phenomenon {
        title: "G1c: circular information flow", level: Level::ReadUncommitted, constraint: "", before: "",
        both: ["txn w x 1, wait 100ms, r y", "txn w y 2, r x"],
    },
];

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    PHENOMENA.iter().map(|phenomenon| (phenomenon.title, phenomenon.scenario())).collect_vec()
}

impl Phenomenon {
    fn scenario(&self) -> Scenario {
        let mut scenario = Scenario { until: Ns::ms(600), ..Scenario::new(TxnStore::NAME, 1) };
        scenario.workload.clients = 2;
        scenario.network.latency = Latency::Constant(Ns::ms(10));
        scenario.params.insert("level".to_owned(), serde_json::to_value(self.level).unwrap_or_default());
        scenario.params.insert("constraint".to_owned(), self.constraint.into());
        let [first, second] = self.both;
        for (at, client, op) in [(0, 0, self.before), (100, 0, first), (150, 1, second)] {
            if !op.is_empty() {
                let client = NodeId::client(client);
                scenario.push(Ns::ms(at), Action::Op { client, op: op.to_owned(), node: None });
            }
        }
        scenario
    }
}
