//! Scenarios that are valid, but probably mistaken.

use lightcone_protocols::{find, warnings};
use lightcone_sim::Scenario;
use lightcone_sim::scenario::Network;

#[test]
fn a_protocol_that_needs_its_own_network_warns_of_the_general_one() {
    for (name, expected) in [("bully", 1), ("floodmin", 1), ("raft", 0), ("services", 0)] {
        let entry = find(name).unwrap();
        let usual = (entry.scenario)(None);
        assert_eq!(warnings(&usual, entry), [""; 0]);
        assert_eq!(
            warnings(&Scenario { network: Network::default(), ..usual }, entry).len(),
            expected,
            "{name}"
        );
    }
}
