use std::time::Duration;

use lightcone_maelstrom::options::{Nemesis, Options, Topology};
use lightcone_maelstrom::record::{Availability, Workload};

fn parse(flags: &str) -> Result<Options, String> {
    Options::parse(format!("test --bin ./node {flags}").split_whitespace())
}

#[test]
fn the_defaults_are_maelstroms() {
    let Options { test, timeout, recovery_time, nemesis_interval, key_count, .. } = parse("-w echo").unwrap();
    assert_eq!(test.nodes, ["n1", "n2", "n3", "n4", "n5"]);
    assert_eq!((test.concurrency, test.rate, key_count), (5, 5.0, 10));
    assert_eq!(
        [test.time_limit, timeout, recovery_time, nemesis_interval].map(|span| span.as_secs()),
        [60, 5, 10, 10]
    );
    assert_eq!(test.consistency_models, ["strict-serializable"]);
    let lin_kv = parse("--latency 200").unwrap();
    assert_eq!(
        (lin_kv.test.workload, lin_kv.test.concurrency, lin_kv.timeout),
        (Workload::LinKv, 10, Duration::from_secs(2))
    );
}

#[test]
fn other_arguments_go_to_the_program() {
    let options = parse("first -n a --no-ssh --nodes b,c second --username root -- --third").unwrap();
    assert_eq!(options.arguments, ["first", "second", "--third"]);
    assert_eq!(options.test.nodes, ["b", "c", "a"]);
    assert!(options.warnings().is_empty());
}

#[test]
fn an_en_dash_makes_no_partitions_and_gets_a_sentence() {
    let options = parse("-w txn-rw-register --availability total –-nemesis partition").unwrap();
    assert!(options.nemeses.is_empty());
    assert_eq!(options.arguments, ["–-nemesis", "partition"]);
    assert!(options.warnings()[0].ends_with("adds no faults. Write `--nemesis`."));
}

#[test]
fn a_challenge_fills_in_flags_that_others_override() {
    let options = parse("--time-limit 3 --challenge 6c").unwrap();
    let test = &options.test;
    assert_eq!((test.workload, test.nodes.len(), test.concurrency), (Workload::TxnRwRegister, 2, 4));
    assert_eq!((test.time_limit.as_secs(), test.availability), (3, Some(Availability::Total)));
    assert_eq!(options.nemeses, [Nemesis::Partition]);
    for name in "1 2 3a 3b 3c 3d 3e 4 5a 5b 5c 6a 6b 6c".split(' ') {
        assert_eq!(parse(&format!("--challenge {name}")).unwrap().test.challenge.unwrap(), name);
    }
}

#[test]
fn bad_flags_get_a_sentence() {
    for (flags, text) in [
        ("-w brodcast", "'broadcast'"),
        ("--node-cont 3", "'--node-count'"),
        ("--node-count 0", "--node-count"),
        ("--nodes a,a", "two nodes are named `a`"),
        ("--nodes c1", "a client or a service"),
        ("--nodes ../a", "use letters"),
        ("--concurrency 3", "a multiple of 10"),
        ("--concurrency many", "such as 10 or 2n"),
        ("--rate NaN", "a number from 0"),
        ("--time-limit 1e99", "a number of seconds"),
        ("--availability 2", "or `total`"),
        ("--nemesis partitions", "the faults are partition, kill"),
        ("--consistency-models read-comitted", "`read-comitted`"),
    ] {
        let sentence = parse(flags).unwrap_err();
        assert!(sentence.contains(text) && !sentence.contains('\n'), "{flags}: {sentence}");
    }
}

#[test]
fn topologies_are_maelstroms() {
    let neighbours = |topology: Topology, count| format!("{:?}", topology.neighbours(count));
    assert_eq!(neighbours(Topology::Grid, 5), "[[3, 1], [4, 2, 0], [1], [0, 4], [1, 3]]");
    assert_eq!(neighbours(Topology::Grid, 1), "[[]]");
    assert_eq!(neighbours(Topology::Line, 3), "[[1], [0, 2], [1]]");
    assert_eq!(neighbours(Topology::Total, 3), "[[1, 2], [0, 2], [0, 1]]");
    assert_eq!(neighbours(Topology::Tree3, 6), "[[1, 2, 3], [0, 4, 5], [0], [0], [1], [1]]");
}
