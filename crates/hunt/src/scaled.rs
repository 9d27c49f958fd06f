//! Plays scaled runs, which `draw/scales.rs` builds. Each ends with a *reading*: the writes stop, the protocol's
//! deadline passes, and clients read at every server that is up. So no later write can hide the damage that a fault
//! did.

use lightcone_sim::protocol::promise::{Guarantee, Hazards, Promises};
use lightcone_sim::{NodeId, Ns, Scenario};

use crate::block::Tally;
use crate::dice::Dice;
use crate::draw::Draft;
use crate::hunt::Hunt;
use crate::service::{self, GRACE};
use crate::trial::{Failure, Finding, Judgement, Trial};
use crate::{convergence, coverage, deadline, model_name, script};

/// A run is cut short after this many events, with a slow handler counted as several. It is judged as far as it got.
const MAX_WORK: u64 = 25_000;

/// A draft may be rerun with a few more faults (`Draft::add_cluster`) as long as its runs total fewer events than this.
const DRAFT_EVENTS: usize = 800;

/// The time from the last call or fault to the reading, if the protocol names no deadline.
const USUAL_WAIT: Ns = Ns::ms(600);

/// The time allowed for the last write to complete. The protocol's deadline counts from the end of this time.
const LAST_WRITE: Ns = Ns::ms(200);

#[derive(Default)]
pub(crate) struct Scaled {
    /// The draft that the next run may extend, its latest run, and the total number of events in its runs so far.
    parent: Option<(Draft, Trial, usize)>,
}

impl Scaled {
    pub fn try_run(&mut self, hunt: &Hunt, seed: u64, tally: &mut Tally) -> Option<Finding> {
        // Scramble the seed, so that this run draws a different configuration than the other runs of the same seed.
        let dice = &mut Dice::new(seed.rotate_left(16) ^ 2);
        let (draft, spent) = match self.parent.take().filter(|_| dice.percent(75)) {
            Some((mut draft, parent, spent)) => {
                draft.add_cluster(&parent, dice);
                (draft, spent)
            }
            None => (Draft::new(hunt, seed, dice), 0),
        };

        let (mut trial, judgement) = play(hunt, draft.clone(), dice, tally)?;
        if let Some(reason) = judgement.unjudged {
            tally.overloaded_runs += u64::from(trial.is_endless);
            *tally.unjudged.entry(reason).or_default() += 1;
        }
        let may_run_away = hunt.fails_runaways && trial.work() > MAX_WORK;
        let runaway = || may_run_away.then(|| Failure::of_runaway(&*trial.session)).flatten();
        if let Some(failure) = judgement.failure.or_else(runaway) {
            let until = trial.scenario.until;
            trial.scenario.script.retain(|entry| entry.at <= until || !script::is_call(entry));
            return Some(Finding { scenario: trial.scenario, failure, steps: None });
        }

        let spent = spent + trial.session.trace().order().len();
        self.parent = (spent < DRAFT_EVENTS).then_some((draft, trial, spent));
        None
    }
}

/// Returns `None` if the protocol rejects the scenario, for example because it has too many clients.
fn play(hunt: &Hunt, mut draft: Draft, dice: &mut Dice, tally: &mut Tally) -> Option<(Trial, Judgement)> {
    let (scenario, reading) = Reading::after(draft.clone(), dice);
    let (trial, judgement) = Trial::until(hunt, scenario, |trial, now| {
        trial.work() > MAX_WORK || now >= reading.sent && !reading.is_worth_waiting(trial, now)
    })
    .ok()?;
    tally.add_work(&*trial.session);

    // Random network faults never end, so service and convergence are never judged under them. If clients are still
    // unserved or servers have not converged, turn those faults into script entries that end with the other faults, and
    // rerun.
    let is_lossy =
        |scenario: &Scenario| trial.promises.hazards_of_network(&scenario.network) != Hazards::NONE;
    if judgement.failure.is_none()
        && is_lossy(&draft.scenario)
        && trial.work() < MAX_WORK
        && !reading.is_settled(&trial)
    {
        draft.scenario = script::pin_chance(&*trial.session, &draft.scenario, draft.end() + LAST_WRITE);
        if !is_lossy(&draft.scenario) {
            return play(hunt, draft, dice, tally);
        }
    }
    Some((trial, judgement))
}

struct Reading {
    clients: Vec<NodeId>,
    begins: Ns,
    /// The time by which all calls of the reading have begun.
    sent: Ns,
}

impl Reading {
    /// Completes a draft with a reading. The scenario is long enough to judge service, but most runs stop much sooner.
    fn after(mut draft: Draft, dice: &mut Dice) -> (Scenario, Reading) {
        let begins =
            draft.end() + draft.promises.deadline.map_or(USUAL_WAIT, |deadline| LAST_WRITE + deadline);
        let first = draft.scenario.workload.clients;
        let mut sent = draft.read(begins, first, dice).max(draft.scenario.until);
        let clients: Vec<NodeId> = (first..draft.scenario.workload.clients).map(NodeId::client).collect();

        if let Some(&client) = clients.first().filter(|_| promises_service(&draft.promises)) {
            // Add a write, since a system can answer reads and yet be stuck for writes. Skip it if convergence is
            // promised, which is judged only once writes have been over for a while.
            if draft
                .promises
                .list
                .iter()
                .all(|promise| model_name::converging_field(promise.guarantee).is_none())
            {
                sent = sent + LAST_WRITE;
                draft.write(sent, dice);
            }
            let times = (1..).map(|second| sent + Ns::s(second));
            draft.keep_calling(client, times.take_while(|&at| at < sent + GRACE), dice);
        }
        (Scenario { until: sent + GRACE, ..draft.scenario }, Reading { clients, begins, sent })
    }

    fn is_settled(&self, trial: &Trial) -> bool {
        let session = &*trial.session;
        let is_served = || match self.clients[..] {
            [] => service::are_all_served(session, self.begins),
            _ => {
                !has_open_call(trial)
                    && self.clients.iter().any(|&client| service::is_served(session, client, self.begins))
            }
        };
        (!promises_service(&trial.promises) || is_served())
            && !has_diverged(trial)
            && convergence::last_traffic(session, &trial.promises, session.trace().reached()).is_none()
            && deadline::unanswered(session, &trial.scenario, &trial.promises, self.begins).next().is_none()
    }

    /// Whether a longer run could show a failure that this one does not.
    fn is_worth_waiting(&self, trial: &Trial, now: Ns) -> bool {
        let Trial { session, scenario, promises, .. } = trial;
        if has_open_call(trial) && now < self.sent + USUAL_WAIT {
            return true;
        }

        let is_overdue = || deadline::has_passed(&**session, scenario, promises, now) && has_diverged(trial);
        service::is_working(session.trace(), scenario, promises, now)
            && !self.is_settled(trial)
            && !is_overdue()
    }
}

fn has_open_call(trial: &Trial) -> bool {
    let trace = trial.session.trace();
    coverage::idle_clients(trace, trace.reached()).len() < trace.nodes().clients.into()
}

fn promises_service(promises: &Promises) -> bool {
    promises.list.iter().any(|promise| promise.guarantee == Guarantee::Service && promise.under.is_some())
}

fn has_diverged(Trial { session, promises, .. }: &Trial) -> bool {
    let mut fields =
        promises.list.iter().filter_map(|promise| model_name::converging_field(promise.guarantee));
    fields.any(|field| convergence::difference(&**session, field, session.trace().reached()).is_some())
}
