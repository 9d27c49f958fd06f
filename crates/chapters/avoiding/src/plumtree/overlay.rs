//! The overlay network: each node's neighbours.

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::chance::Chance;
use lightcone_sim::sorted::Set;

const TRIES: u32 = 200;

/// Returns each server's neighbours, deterministically. The first two links form a ring in server order, and each
/// further two a shuffled ring. If `links` is odd, the last link pairs up servers.
pub(super) fn draw(servers: u16, links: u16) -> Vec<Set<NodeId>> {
    let mut neighbours = vec![Set::default(); usize::from(servers)];
    let links = links.min(servers.saturating_sub(1));
    let mut order: Vec<u16> = (0..servers).collect_vec();
    for number in (0..links).step_by(2) {
        for attempt in 0..TRIES {
            if number > 0 {
                shuffle(&mut order, u32::from(number) * TRIES + attempt);
            }
            let pairs = if links - number == 1 { in_pairs(&order) } else { in_a_ring(&order) };
            let is_new =
                |(one, other): &(u16, u16)| !neighbours[usize::from(*one)].contains(&NodeId::server(*other));
            // Accept duplicate links on the last attempt: in a small network they may be unavoidable.
            if attempt + 1 == TRIES || pairs.iter().all(is_new) {
                for (one, other) in pairs {
                    neighbours[usize::from(one)].insert(NodeId::server(other));
                    neighbours[usize::from(other)].insert(NodeId::server(one));
                }
                break;
            }
        }
    }
    neighbours
}

fn in_pairs(order: &[u16]) -> Vec<(u16, u16)> {
    order.as_chunks().0.iter().map(|&[one, other]| (one, other)).collect_vec()
}

fn in_a_ring(order: &[u16]) -> Vec<(u16, u16)> {
    order.iter().copied().zip(order.iter().copied().cycle().skip(1)).collect_vec()
}

fn shuffle(order: &mut [u16], attempt: u32) {
    for last in (1..order.len()).rev() {
        let index = Chance::new(1).pick(NodeId::server(0), attempt, last as u32, last as u64 + 1);
        order.swap(last, index as usize);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_server_has_so_many_neighbours_and_both_know_it() {
        for (servers, links) in [(1, 3), (2, 3), (3, 2), (3, 9), (4, 3), (5, 4), (8, 3), (60, 5)] {
            let neighbours = draw(servers, links);
            for (server, known) in (0..).map(NodeId::server).zip(&neighbours) {
                assert_eq!(
                    known.len(),
                    usize::from(links.min(servers - 1)),
                    "{servers} {links} {neighbours:?}"
                );
                let back = |other: &NodeId| neighbours[usize::from(other.number())].contains(&server);
                assert!(known.iter().all(back) && !known.contains(&server), "{neighbours:?}");
            }
        }
    }
}
