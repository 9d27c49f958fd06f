//! Draws a run of phases, for a protocol without leaders. In a phase, a server's latest request reaches some servers,
//! and they answer. Each phase has its own quorum, and many calls stop halfway.

use lightcone_sim::NodeId;

use super::Draw;
use crate::draw::Calls;

/// The most phases of a call that is not interrupted.
const MAX_PHASES: u64 = 4;

impl Draw {
    pub(super) fn take_phases(&mut self) {
        // With an empty group, all servers' messages are set aside, so only those that a phase picks arrive.
        self.director.connect(Vec::new());
        let restart = self.dice().one_of([0, 50, 100]);
        let resume = self.dice().one_of([0, 20, 40]);

        let mut interrupted = Vec::new();
        for left in (0..self.dice().one_of([2, 2, 3, 3, 4, 5])).rev() {
            let actor = if !interrupted.is_empty() && self.dice().percent(resume) {
                self.one_of(&interrupted)
            } else {
                let actor = self.one_of(&[]);
                self.call(actor, Calls::write);
                actor
            };

            if self.dice().percent(if left == 0 { 70 } else { 15 }) {
                self.advance(actor, MAX_PHASES);
                continue;
            }
            self.stop_halfway(actor);
            if self.dice().percent(restart) {
                self.director.restart(actor);
            } else {
                interrupted.push(actor);
            }
        }

        for actor in interrupted {
            if self.dice().percent(2 * resume) {
                self.advance(actor, MAX_PHASES);
            }
        }
        for server in self.fill_up(Vec::new(), self.servers.clone(), self.servers.len()) {
            self.call(server, Calls::read);
            self.advance(server, MAX_PHASES);
        }
    }

    fn stop_halfway(&mut self, actor: NodeId) {
        let phases = self.dice().one_of([0, 1, 1, 1, 1, 1, 2]);
        self.advance(actor, phases);

        let count = self.director.dice.one_of([0, 1, self.quorum.saturating_sub(1)]);
        for server in self.fill_up(Vec::new(), self.servers.clone(), count) {
            self.director.deliver_latest(actor, server);
        }

        if self.dice().percent(30) {
            // Deliver the replies to `actor` that were left over from earlier phases, so that they arrive in the middle
            // of this one.
            let late = self
                .director
                .old_messages(|it| !it.has_arrived && it.name.to == actor && it.name.from != actor);
            late.into_iter().for_each(|name| self.director.deliver(name));
        }
    }

    /// Takes up to `phases` phases, until the server has answered a client.
    fn advance(&mut self, actor: NodeId, phases: u64) {
        for _ in 0..phases {
            if self.pass_answers(actor) {
                return;
            }
            if !self.has_asked(actor) && self.dice().percent(70) {
                self.director.time_out(actor, false);
            }

            let size = if self.dice().percent(25) { self.servers.len() } else { self.quorum };
            let own = if self.dice().percent(40) { vec![actor] } else { Vec::new() };
            let quorum = self.fill_up(own, self.servers.clone(), size);
            quorum.iter().for_each(|&server| self.director.deliver_latest(actor, server));

            // Collect all replies before delivering any: a reply may make `actor` send its next request to itself,
            // which would be mistaken for a reply.
            let answers: Vec<_> =
                quorum.iter().filter_map(|&server| self.director.latest(server, actor)).collect();
            let has_stragglers = self.dice().percent(60);
            let sent = self.director.schedule.messages.len();
            for answer in answers {
                if has_stragglers && self.director.schedule.messages.len() > sent {
                    break;
                }
                self.director.deliver(answer);
            }
        }
        self.pass_answers(actor);
    }

    /// Whether the run's latest message is one from this server to a server.
    fn has_asked(&self, actor: NodeId) -> bool {
        self.director
            .schedule
            .messages
            .last()
            .is_some_and(|it| it.name.from == actor && !it.name.to.is_client())
    }

    /// Delivers a server's messages to clients. Returns whether there were any.
    fn pass_answers(&mut self, actor: NodeId) -> bool {
        let answers = self
            .director
            .old_messages(|it| !it.has_arrived && it.name.from == actor && it.name.to.is_client());
        answers.iter().for_each(|&answer| self.director.deliver(answer));
        !answers.is_empty()
    }
}
