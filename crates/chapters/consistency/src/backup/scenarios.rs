//! Example scenarios.

use lightcone_sim::scenario::{Latency, LinkSpec};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::Backup;

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let [a, b, c] = [0, 1, 2].map(NodeId::server);

    let mut lost = Backup::scenario(None);
    lost.workload.ops.clear();
    let groups = vec![vec![a], vec![b, c]];
    lost.push(Ns::ms(900), Action::Partition { groups, until: Some(Ns::s(3)), one_way: false });
    let steps = [(200, "put x 1", a), (1_000, "put x 2", a), (2_500, "get x", b), (3_500, "get x", a)];
    for (ms, op, node) in steps {
        let op = Action::Op { client: NodeId::client(0), op: op.to_owned(), node: Some(node) };
        lost.push(Ns::ms(ms), op);
    }

    let mut refusing = Backup::scenario(None);
    refusing.params.insert("replication".to_owned(), "sync".into());
    let groups = vec![vec![a, b], vec![c]];
    refusing.push(Ns::s(1), Action::Partition { groups, until: Some(Ns::ms(2_500)), one_way: false });

    let mut stale = Backup::scenario(None);
    stale.params.insert("reads".to_owned(), "any".into());
    let latency = Some(Latency::Constant(Ns::ms(300)));
    stale.network.links =
        [b, c].map(|to| LinkSpec { latency: latency.clone(), ..LinkSpec::usual(a, to) }).to_vec();
    vec![
        ("A failover loses an acknowledged write", lost),
        ("Synchronous: one backup is away, and nobody writes", refusing),
        ("Backups that lag behind answer reads", stale),
    ]
}
