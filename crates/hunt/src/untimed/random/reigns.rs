//! Draws a short run of a few *reigns*, each an election followed by the new leader's work. In `turns`, a leader gets
//! its calls while no messages are under way. Here calls arrive at any stage of a round of the leader's messages, so a
//! reply can be older than the leader's state.

use lightcone_sim::ids::NodeId;

use super::Draw;
use crate::draw::Calls;

impl Draw {
    pub(super) fn take_reigns(&mut self) {
        // Make `regroup` avoid the previous leader: logs diverge only if an election leaves it out.
        self.habits.is_brief = true;

        for reign in 0..self.dice().one_of([2, 2, 2, 3, 4]) {
            let Some(leader) = self.change_leader() else { continue };

            // Mostly the first leader lacks a quorum, because work done without one matters only to later leaders.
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

    /// Lets a leader start a round of messages, gives it writes after up to two hops of that round, and then delivers
    /// some more messages.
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
