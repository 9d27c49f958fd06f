//! Draws a short run of a few *reigns*, each an election followed by the new leader's work. In `turns`, a leader gets
//! its calls while no messages are in flight. Here a call can arrive while the leader's earlier messages or their
//! replies are in flight, so a reply can refer to an older state of the leader.

use lightcone_sim::NodeId;

use super::Draw;
use crate::draw::Calls;

impl Draw {
    pub(super) fn take_reigns(&mut self) {
        // Make `regroup` avoid the previous leader: logs diverge only if an election leaves it out.
        self.habits.is_brief = true;

        for reign in 0..self.dice().one_of([2, 2, 2, 3, 4]) {
            let Some(leader) = self.change_leader() else { continue };

            // Usually cut the first leader off from a quorum, and later leaders seldom: work done without a quorum
            // matters only to the leaders that follow.
            let lacks_quorum = self.dice().percent(if reign == 0 { 70 } else { 20 });
            self.regroup(leader, self.quorum - usize::from(lacks_quorum));
            self.lead(leader);
        }

        if let Some(leader) = self.change_leader() {
            self.call(leader, Calls::read);
            self.director.serve(leader, 2);
        }
    }

    /// Connects another quorum, whose servers stand for election in turn until one wins.
    fn change_leader(&mut self) -> Option<NodeId> {
        let first = self.one_of(&self.outsiders());
        self.regroup(first, self.quorum);
        self.director.group.clone().into_iter().find_map(|candidate| self.director.elect(candidate, 3))
    }

    /// Gives a leader writes while its earlier messages are in flight. First lets it time out if none are, and delivers
    /// up to two rounds of messages. After the writes, delivers some more.
    fn lead(&mut self, leader: NodeId) {
        if self.director.is_quiet() {
            self.director.time_out(leader, false);
        }
        self.make_hops();

        for _ in 0..self.dice().one_of([1, 1, 2]) {
            self.call(leader, Calls::write);
        }
        if self.dice().percent(80) { self.director.serve(leader, 0) } else { self.make_hops() }
    }

    fn make_hops(&mut self) {
        for _ in 0..self.dice().one_of([0, 1, 1, 2]) {
            self.director.hop();
        }
    }
}
