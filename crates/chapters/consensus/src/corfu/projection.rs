//! Reconfiguration (§3.3): a client fetches a newer projection, or creates one by sealing the servers and proposing it.

use itertools::Itertools;
use lightcone_building_blocks::replicated::Index;
use lightcone_building_blocks::words::servers;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns};

use super::client::{Phase, Step};
use super::describe::roles;
use super::messages::{Msg, Projection, Timer};

/// The number of retries before a client presumes a server down.
const REPEATS: u8 = 2;
const MAX_DOUBLINGS: u32 = 4;

impl Step<'_, '_> {
    pub(super) fn ask(&mut self) {
        self.client.phase = Phase::Ask { is_known: false };
        self.ctx.send(self.corfu.auxiliary(), Msg::Which);
        // Back off exponentially, so that two clients do not seal each other's projections forever.
        let timeout = self.corfu.params.timeout;
        let most = Ns(timeout.0 << self.client.attempts.min(MAX_DOUBLINGS));
        self.ctx.set_timer(Timer::Answer, timeout, timeout + most);
        self.client.attempts += 1;
    }

    pub(super) fn on_silence(&mut self) {
        let me = self.ctx.me();
        match self.client.phase.clone() {
            Phase::Idle => {}
            Phase::Position | Phase::Write { .. } | Phase::Play if self.client.repeats < REPEATS => {
                self.repeat()
            }
            Phase::Position | Phase::Write { .. } | Phase::Play => {
                self.ctx.note(|| format!("{me} has no answer, and asks for a newer projection."));
                self.ask();
            }
            Phase::Ask { is_known: true } => {
                self.ctx.note(|| {
                    format!("{me} asks the auxiliary once more, before it makes a new projection itself.")
                });
                self.client.phase = Phase::Confirm;
                self.ctx.send(self.corfu.auxiliary(), Msg::Which);
                self.wait();
            }
            Phase::Seal { epoch, before, sealed } => self.propose(epoch, &before, &sealed),
            // Proposals are idempotent, so resend.
            Phase::Propose(projection, before) => {
                self.ctx.note(|| format!("{me} proposes projection {} again.", projection.epoch));
                self.send_proposal(projection, before);
            }
            Phase::Ask { .. } | Phase::Confirm => {
                self.ctx.note(|| format!("{me} has no answer from the auxiliary, and asks again."));
                self.ask();
            }
        }
    }

    /// Starts a reconfiguration by sealing the servers, so that they reject earlier epochs.
    fn seal(&mut self, before: Projection) {
        let me = self.ctx.me();
        let epoch = self.client.heard.max(before.epoch) + 1;
        self.client.heard = epoch;
        self.ctx.note(|| {
            format!("{me} seals the servers with epoch {epoch}: it asks them to refuse earlier epochs.")
        });
        self.client.phase = Phase::Seal { epoch, before, sealed: Map::new() };
        for server in self.ctx.servers().filter(|server| *server != self.corfu.auxiliary()).collect_vec() {
            self.ctx.send(server, Msg::Seal(epoch));
        }
        self.wait();
    }

    pub(super) fn on_sealed(&mut self, from: NodeId, by: u64, last: Index) {
        let me = self.ctx.me();
        self.client.heard = self.client.heard.max(by);
        let Phase::Seal { epoch, before, sealed } = &mut self.client.phase else { return self.ignore() };
        if by > *epoch {
            self.ctx.note(|| {
                format!(
                    "Another client has sealed that server with a later epoch: {me} waits for its projection."
                )
            });
            return self.ask();
        }
        if by < *epoch {
            return self.ignore(); // The reply to an earlier request.
        }

        sealed.insert(from, last);
        let awaited = || before.storage.iter().copied().chain([before.sequencer]);
        let count = || Count::all_but(awaited(), awaited().filter(|node| !sealed.contains_key(node)));
        self.ctx.count(("seal", by), count, || {
            format!("{me} is still sealing: it has sealed {}", servers(sealed.keys()))
        });

        let all = before.storage.iter().all(|node| sealed.contains_key(node));
        if all && sealed.contains_key(&before.sequencer) {
            let (epoch, before, sealed) = (*epoch, before.clone(), sealed.clone());
            self.propose(epoch, &before, &sealed);
        } else {
            self.ctx
                .note(|| format!("{me} has sealed {}, and waits for the others.", servers(sealed.keys())));
        }
    }

    /// Proposes a projection with the storage nodes that confirmed the seal. One node is enough, since each has all
    /// committed entries.
    fn propose(&mut self, epoch: u64, before: &Projection, sealed: &Map<NodeId, Index>) {
        let me = self.ctx.me();
        let is_sealed = |node: &NodeId| sealed.contains_key(node);
        let storage = before.storage.iter().copied().filter(is_sealed).collect_vec();
        let old = Some(before.sequencer).filter(is_sealed);
        let Some(sequencer) = old.or(sealed.keys().next().copied()).filter(|_| !storage.is_empty()) else {
            self.ctx.note(|| format!("No storage server with all entries has answered: {me} tries again."));
            return self.ask();
        };

        let start = storage.iter().filter_map(|node| sealed.get(node)).max().copied().unwrap_or_default();
        let projection = Projection { epoch, sequencer, storage, start };
        self.ctx.note(|| format!("{me} proposes projection {epoch}: {}.", roles(&projection)));
        self.ctx.headline(Rank::Turn, ("seal", epoch), || {
            format!("{me} seals epoch {}: on {}", before.epoch, servers(sealed.keys()))
        });
        self.send_proposal(projection, before.epoch);
    }

    fn send_proposal(&mut self, projection: Projection, before: u64) {
        self.ctx.send(self.corfu.auxiliary(), Msg::Propose { projection: projection.clone(), before });
        self.client.phase = Phase::Propose(projection, before);
        self.wait();
    }

    pub(super) fn on_kept(&mut self, projection: &Projection) {
        let me = self.ctx.me();
        let epoch = projection.epoch;
        let is_newer = projection.epoch > self.client.projection.epoch;
        match &mut self.client.phase {
            Phase::Ask { .. } | Phase::Confirm | Phase::Propose(..) if is_newer => {
                self.ctx.note(|| format!("{me} adopts projection {epoch}: {}.", roles(projection)));
                self.ctx.headline(Rank::Step, ("projection", epoch), || {
                    format!("{me} adopts projection {epoch}: {}", roles(projection))
                });

                self.client.heard = self.client.heard.max(projection.epoch);
                self.client.projection = projection.clone();
                self.client.repeats = 0;
                self.proceed();
            }
            Phase::Ask { is_known } => {
                self.ctx.note(|| {
                    format!("{me} hears of no newer projection, and gives other clients time to make one.")
                });
                *is_known = true;
            }
            // Seal only if the reply names this client's current projection. A reply with an older projection is stale,
            // and the auxiliary would reject a proposal based on it.
            Phase::Confirm if projection.epoch == self.client.projection.epoch => {
                self.seal(projection.clone())
            }
            _ => self.ignore(),
        }
    }
}
