//! Another projection (§3.3): ask for it, or make it. Seal first, then propose.

use itertools::Itertools;
use lightcone_kit::replicated::Index;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;

use super::client::{Phase, Step};
use super::messages::{Msg, Projection, Timer};

/// How often a client asks again before it takes a server to be down.
const REPEATS: u8 = 2;
/// The longest that waiting is doubled.
const MOST_DOUBLINGS: u32 = 4;

impl Step<'_, '_> {
    /// Asks which projection is in force.
    pub(super) fn ask(&mut self) {
        self.client.phase = Phase::Ask { is_known: false };
        self.ctx.send(self.corfu.auxiliary(), Msg::Which);
        // The longer they try, the longer they may wait: so two clients do not seal each other's projections for ever.
        let timeout = self.corfu.params.timeout;
        let most = Ns(timeout.0 << self.client.attempts.min(MOST_DOUBLINGS));
        self.ctx.set_timer(Timer::Answer, timeout, timeout + most);
        self.client.attempts += 1;
    }

    /// No answer, or too few.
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
                self.client.phase = Phase::Confirm;
                self.ctx.send(self.corfu.auxiliary(), Msg::Which);
                self.wait();
            }
            Phase::Seal { epoch, before, sealed } => self.propose(epoch, &before, &sealed),
            // The auxiliary answers the same again.
            Phase::Propose(projection, before) => self.send_proposal(projection, before),
            Phase::Ask { .. } | Phase::Confirm => self.ask(),
        }
    }

    /// Nobody has made another projection, so this client does. First, nobody must take anything of earlier epochs any more.
    fn seal(&mut self, before: Projection) {
        let me = self.ctx.me();
        let epoch = self.client.heard.max(before.epoch) + 1;
        self.client.heard = epoch;
        self.ctx
            .note(|| format!("{me} seals the servers with epoch {epoch}: they will refuse earlier epochs."));
        self.client.phase = Phase::Seal { epoch, before, sealed: Map::new() };
        for server in self.ctx.servers().filter(|server| *server != self.corfu.auxiliary()).collect_vec() {
            self.ctx.send(server, Msg::Seal(epoch));
        }
        self.wait();
    }

    pub(super) fn on_sealed(&mut self, from: NodeId, by: u64, last: Index) {
        let me = self.ctx.me();
        self.client.heard = self.client.heard.max(by);
        let Phase::Seal { epoch, before, sealed } = &mut self.client.phase else { return };
        if by > *epoch {
            self.ctx.note(|| {
                format!(
                    "Another client has sealed that server with a later epoch: {me} waits for its projection."
                )
            });
            return self.ask();
        }
        if by < *epoch {
            return; // The answer to an earlier question.
        }
        sealed.insert(from, last);
        let all = before.storage.iter().all(|node| sealed.contains_key(node));
        if all && sealed.contains_key(&before.sequencer) {
            let (epoch, before, sealed) = (*epoch, before.clone(), sealed.clone());
            self.propose(epoch, &before, &sealed);
        }
    }

    /// Storage that is sealed goes on. One node is enough: each has all entries that count.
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
        self.ctx.note(|| format!("{me} proposes projection {epoch}: {projection}."));
        self.send_proposal(projection, before.epoch);
    }

    fn send_proposal(&mut self, projection: Projection, before: u64) {
        self.ctx.send(self.corfu.auxiliary(), Msg::Propose { projection: projection.clone(), before });
        self.client.phase = Phase::Propose(projection, before);
        self.wait();
    }

    /// The auxiliary says which projection is in force.
    pub(super) fn on_kept(&mut self, projection: &Projection) {
        let is_newer = projection.epoch > self.client.projection.epoch;
        match &mut self.client.phase {
            Phase::Ask { .. } | Phase::Confirm | Phase::Propose(..) if is_newer => {
                self.ctx.note(|| format!("Projection {} is in force: {projection}.", projection.epoch));
                self.client.heard = self.client.heard.max(projection.epoch);
                self.client.projection = projection.clone();
                self.client.repeats = 0;
                self.proceed();
            }
            Phase::Ask { is_known } => *is_known = true,
            // An older projection answers an earlier question. The auxiliary would refuse whatever is built on it.
            Phase::Confirm if projection.epoch == self.client.projection.epoch => {
                self.seal(projection.clone())
            }
            _ => {}
        }
    }
}
