//! The search finds a lab for the mechanisms of the course's outline (github.com/aphyr/distsys-class).

use crate::labs;

/// Labs in the outline's order, each with the searches that must find it.
const SEARCHES: &[(&str, &str)] = &[
    ("nodes/state-machine", "state machine, actor model, Communicating Sequential Processes, pi-calculus"),
    ("nodes/crash-models", "crash-stop, crash-recover, crash-amnesia"),
    ("nodes/byzantine", "Byzantine node"),
    ("nodes/reading", "causality diagram"),
    ("net/latency", "latency"),
    ("net/synchrony", "synchronous network, semi-synchronous network, asynchronous network"),
    ("net/faults", "duplicate, delay, drop, reorder"),
    ("net/byzantine", "Byzantine network"),
    ("net/tcp", "TCP, sequence numbers"),
    ("net/udp", "UDP, flow control, best-effort delivery"),
    ("clocks/wall", "wall clock, drift, leap second, POSIX time, monotonic clock, CLOCK_BOOTTIME"),
    ("clocks/ntp", "NTP"),
    ("clocks/lamport", "Lamport clock"),
    ("clocks/total-order", "total order"),
    ("clocks/vector", "vector clock, causal order"),
    ("clocks/pruning", "prune vector clock"),
    ("clocks/dvv", "dotted version vector"),
    ("clocks/itc", "interval tree clock"),
    ("clocks/truetime", "GPS, atomic clock"),
    ("avail/kinds", "total availability, sticky availability, high availability, majority available"),
    ("avail/apdex", "uptime, Apdex"),
    ("cons/session", "monotonic reads, monotonic writes, read your writes, writes follow reads"),
    ("cons/causal", "causal consistency, COPS"),
    ("cons/sequential", "sequential consistency"),
    ("cons/linearizable", "linearizability"),
    ("cons/serializable", "serializability, strong serializable, strict-1SR"),
    (
        "txn/anomalies",
        "Adya, G0, G1a, G1b, G1c, G2-item, G-single, ANSI SQL, dirty write, dirty read, fuzzy read, phantom, lost update, read uncommitted, read committed, repeatable read, cursor stability",
    ),
    ("txn/snapshot", "snapshot isolation, first-committer-wins"),
    ("txn/acidrain", "ACIDRain"),
    ("cap/partition", "CAP theorem"),
    (
        "cap/hat",
        "highly available transactions, PRAM, monotonic atomic view, hybrid systems, foreign key, uniqueness constraint",
    ),
    ("cap/harvest-yield", "harvest, yield"),
    ("cap/pbs", "probabilistically bounded staleness"),
    ("calm/monotone", "CALM, logical monotonicity, Datalog, Bloom, sealing facts, confluence"),
    ("gossip/broadcast", "global broadcast, mesh network, spanning tree"),
    ("gossip/epidemic", "gossip, epidemic"),
    ("gossip/plumtree", "Plumtree"),
    ("gossip/push-sum", "Push-Sum"),
    ("crdt/counters", "CRDT counter, associative, commutative, idempotent"),
    ("crdt/sets", "CRDT set"),
    ("crdt/maps", "CRDT map"),
    ("crdt/naive", "eventual consistency"),
    ("dynamo/quorum", "Dynamo, read repair"),
    ("agree/problem", "consensus problem, proposer, acceptor, learner, nontriviality, liveness"),
    ("agree/flp", "FLP"),
    ("agree/ben-or", "Ben-Or"),
    ("agree/bounds", "bounds asynchronous consensus"),
    ("paxos/single", "Paxos"),
    ("paxos/multi", "Multi-Paxos, replicated state machine"),
    ("paxos/fast", "Fast Paxos"),
    ("paxos/generalized", "Generalized Paxos"),
    ("paxos/flexible", "Flexible Paxos"),
    ("zab", "ZAB, ZooKeeper atomic broadcast"),
    ("corfu", "Humming Consensus, CORFU"),
    ("chain", "chain replication"),
    ("vr", "Viewstamped Replication, view change"),
    ("raft/replication", "Raft log"),
    ("raft/membership", "cluster membership"),
    ("txn/single-writer", "single-writer, Datomic"),
    ("txn/shards", "independent shards, cross-shard transactions, VoltDB"),
    ("txn/percolator", "Percolator, timestamp oracle, TiDB"),
    ("txn/spanner", "Spanner, external consistency"),
    ("txn/cockroach", "CockroachDB"),
    ("txn/calvin", "Calvin, Fauna"),
    ("txn/saga", "saga"),
    ("txn/cerberus", "Typhon, Cerberus"),
    ("scale/multicore", "multicore, cache coherence, CMPXCHG, compare-and-swap"),
    ("scale/fences", "MFENCE, memory barrier"),
    ("scale/lan", "local network, latency budget, work unit"),
    ("scale/geo", "geographic replication, speed of light, disaster recovery, home datacenter"),
    ("sys/kv", "outsourced heap, Redis, KV store"),
    ("sys/cache", "cache, memcached"),
    ("sys/sql", "SQL database, Postgres, MySQL, primary-secondary failover"),
    ("sys/search", "search, Elasticsearch"),
    ("sys/coordination", "coordination service, ZooKeeper"),
    ("sys/stream", "streaming system, partial results"),
    ("queue/delivery", "distributed queue, at-most-once, at-least-once, exactly-once, idempotent"),
    ("queue/order", "concurrent consumers, ordering"),
    ("queue/replicated", "Kafka"),
    ("queue/bursts", "burst, load spike"),
    ("pat/one-node", "don't distribute, never fail, accept failure, SLA"),
    ("pat/recovery-first", "recovery first"),
    ("pat/reconcile", "reconciliation loop, Borg, Kubernetes"),
    ("pat/backup", "backups"),
    ("pat/redundancy", "redundancy, active-spare, active-active, correlated failure"),
    ("pat/cascade", "cascading failure, independent domains"),
    ("pat/shard", "sharding, hotspot, rebalance"),
    ("pat/ids", "ID structure, flake ID, UUID, sequential ID"),
    ("pat/immutable", "immutable values, mutable identities, garbage collection"),
    ("pat/backpressure", "backpressure, shed load, bounded queue"),
    ("pat/services", "services for domain models, library, bounded concurrency, request timeout"),
    ("pat/migrate", "migration, hard cut, incremental, wrapper service, eventual atomicity"),
    ("pat/queue-swap", "swapping queues, sequence numbers"),
    ("prod/testing", "test everything, property-based test, simulated network"),
    ("prod/littles-law", "Little's law, queue depth"),
    ("prod/trace", "it's slow, distributed tracing, Dapper, Zipkin, Mystery Machine, critical path"),
    ("prod/tail", "tail latency, fanout, speculative parallelism"),
    ("prod/metrics", "instrument everything, percentiles, metrics by client"),
    ("prod/incast", "TCP incast, thundering herd, exponential backoff"),
    ("prod/balance", "load balancer"),
    ("prod/rollout", "shadow traffic, versioning, rollouts"),
    ("prod/flags", "automated control, ironies of automation, feature flags, fail safe"),
    ("prod/chaos", "chaos engineering, blast radius"),
    ("prod/retries", "retry storm"),
];

/// Labs of the second half whose subjects the outline lacks.
const BEYOND: [&str; 2] = ["sys/mapreduce", "dht/chord"];

#[test]
fn the_outlines_words_find_their_labs() {
    let searches =
        SEARCHES.iter().flat_map(|(id, searches)| searches.split(", ").map(move |words| (*id, words)));
    let missed: Vec<_> = searches.filter(|(id, words)| !labs(words).contains(id)).collect();
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn the_second_half_of_the_course_is_listed_in_the_outlines_order() {
    let is_before = |id: &&str| *id != "scale/multicore";
    let in_outline = labs("").into_iter().filter(|id| !BEYOND.contains(id));
    let listed: Vec<_> = in_outline.skip_while(is_before).collect();
    let outline: Vec<_> = SEARCHES.iter().map(|(id, _)| *id).skip_while(is_before).collect();
    assert_eq!(outline.len(), 38);
    assert_eq!(listed, outline);
}
