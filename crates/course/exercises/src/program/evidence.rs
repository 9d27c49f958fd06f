//! Chooses the events that a failure's story must draw: the calls that its verdict names, and the steps that changed
//! the wrong value.

use lightcone_formats::evidence::Evidence;
use lightcone_formats::link::Document;
use lightcone_hunt::{Failure, judge_history};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::protocol::program;
use lightcone_sim::protocol::promise::Guarantee;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::OpRecord;
use lightcone_sim::words::earliness;
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario, Session};

use super::cause::{WORK, symptom};
use super::slice::{Slicer, beginning};
use super::{Cause, Failed};

/// The most events to draw, which fill a slide. Only the events that the verdict names may exceed this limit.
const MAX_EVENTS: usize = 40;

/// The most changes that are drawn only to explain other changes.
const MAX_INDIRECT: usize = 4;

/// The most calls that are drawn: the latest.
const MAX_CALLS: usize = 5;

/// If a run has more clients than this, only the clients with an event in the evidence get a lane.
const MAX_CLIENTS: u16 = 6;

/// The number of steps that are drawn of a long call.
const MAX_STEPS: usize = 12;

/// A call that has waited for less than this counts as still in progress, and not as lacking its answer.
const MIN_WAIT: Ns = Ns::ms(300);

/// A hunt reports a failure if a client has had no answer for this long.
const ANSWER_TIMEOUT: Ns = Ns::s(10);

impl Failed {
    /// A document that opens `scenario`, the failing run, as a story at its first sign.
    pub fn document(&self, registry: &[ProtocolEntry], scenario: &Scenario) -> Document {
        let at = self.run.as_ref().map(|&(_, at)| at).or(self.cause.as_ref().map(|cause| cause.symptom.at));
        let at = at.unwrap_or(scenario.until);
        let mut document = Document { playhead: Some(Key::end_of(at)), ..Document::from(scenario.clone()) };
        document.view.insert("story".to_owned(), true.into());

        let entry = registry.iter().find(|entry| entry.name == program::NAME);
        let Some(Ok(mut session)) = entry.map(|entry| (entry.start)(scenario.clone())) else {
            return document;
        };
        session.run_until(at, WORK);

        find_evidence(&*session, &self.sentence, at, self.cause.as_ref()).attach_to(&mut document);
        document
    }
}

/// Takes a run that fails at `at`, with the failure's sentence and its first sign.
pub fn find_evidence(session: &dyn Session, sentence: &str, at: Ns, cause: Option<&Cause>) -> Evidence {
    let trace = session.trace();
    let shown = symptom(session, at);
    let end = cause.map(|cause| cause.symptom).or_else(|| Some(trace.event(shown?)?.key));
    let end = end.unwrap_or(Key::end_of(at));
    let slicer = Slicer::new(session, end);

    let judged = judge_history(session, at, &[]).failure.filter(|failure| failure.at == at);
    let of_model = judged.as_ref().map(|failure| failure.calls(session)).unwrap_or_default();
    let unanswered = unanswered_call(&slicer, judged.as_ref());
    let is_named = |call: &OpRecord| {
        of_model.contains(&call.id) || Some(*call) == unanswered || ends_with_failure(&slicer, call)
    };
    let (named, others): (Vec<_>, Vec<_>) = slicer.calls().into_iter().partition(is_named);

    let mut evidence = Evidence::new(session.scenario(), sentence.to_owned(), end);
    evidence.first_sign = cause.map_or(end, |cause| cause.key);
    let wrong = wrong_steps(&slicer, cause, &named);
    evidence.events.extend(wrong.iter().copied());
    evidence.events.extend(named.iter().take(MAX_CALLS).flat_map(|call| steps_to_draw(&slicer, call)));
    evidence.events.extend(slicer.events().filter(|&event| earliness(session, event).is_some()));

    if let Some(call) = unanswered {
        evidence.unanswered = Some(beginning(&call));
        evidence.last_handler = slicer.steps_of(&call).into_iter().rfind(|step| !step.node.is_client());
        let change = evidence.last_handler.and_then(|step| slicer.changes_before(step).first().copied());
        evidence
            .events
            .extend(evidence.last_handler.into_iter().chain(change).flat_map(|step| slicer.way_to(step)));
    } else {
        // Only a failure against a consistency model lists the calls at fault. Any other failure at a client may depend
        // on any earlier call, so the other calls are candidates too.
        let is_of_state = shown.is_some_and(|event| !event.node.is_client());
        let compared = if of_model.is_empty() && !is_of_state { others } else { Vec::new() };
        add_causes(&mut evidence.events, &slicer, &wrong, &compared);
    }

    if trace.nodes().clients > MAX_CLIENTS {
        let clients = (0..trace.nodes().clients).map(NodeId::client);
        evidence.bystanders =
            clients.filter(|&client| evidence.events.iter().all(|event| event.node != client)).collect();
    }
    evidence
}

/// Adds to `kept` the state changes that the `wrong` steps depend on, and then the events of `calls`, as far as they
/// fit within `MAX_EVENTS`.
fn add_causes(kept: &mut Set<EventId>, slicer: &Slicer<'_>, wrong: &[EventId], calls: &[OpRecord]) {
    let mut add = |events: &[EventId]| {
        let fits = kept.len() + events.iter().filter(|&event| !kept.contains(event)).count() <= MAX_EVENTS;
        kept.extend(events.iter().copied().filter(|_| fits));
        fits
    };
    let ways_to_changes = |steps: &[EventId]| -> Vec<Vec<EventId>> {
        let changes = steps.iter().flat_map(|&step| slicer.changes_before(step));
        changes.map(|change| slicer.way_to(change)).collect()
    };

    let mut direct = ways_to_changes(wrong);
    direct.retain(|way| add(way));

    // A value may also be wrong because the message that would have changed it was lost.
    let first = wrong.iter().find(|step| !step.node.is_client());
    for sending in first.into_iter().flat_map(|&step| slicer.losses_before(step)) {
        add(&slicer.way_to(sending));
    }

    let calls = calls.iter().take(MAX_CALLS);
    for answer in calls.clone().filter_map(|call| slicer.end_of(call)).map(|end| slicer.way_to(end)) {
        if add(&answer)
            && let Some(last_change) = ways_to_changes(&answer).first()
        {
            add(last_change);
        }
    }

    let indirect = ways_to_changes(&direct.concat()).into_iter().take(MAX_INDIRECT);
    for events in indirect.chain(calls.map(|call| steps_to_draw(slicer, call))) {
        add(&events);
    }
}

/// The steps that show the failure: its first sign, the event at which it fails, the events that a violation cites, and
/// the answers to the `named` calls. Each comes with the chain of steps that triggered it.
fn wrong_steps(slicer: &Slicer<'_>, cause: Option<&Cause>, named: &[OpRecord]) -> Vec<EventId> {
    let trace = slicer.session.trace();
    let last = trace.last_event(slicer.end).filter(|&event| slicer.time_of(event) == slicer.end.at);
    let mut steps: Vec<EventId> = cause.map(|cause| cause.event).into_iter().chain(last).collect();

    if let Some(violation) = trace.violations().iter().find(|violation| steps.contains(&violation.event)) {
        steps.extend(violation.evidence.iter().filter(|event| event.index > 1));
    }
    steps.extend(named.iter().take(MAX_CALLS).filter_map(|call| slicer.end_of(call)));
    steps.into_iter().flat_map(|step| slicer.way_to(step)).collect()
}

/// The steps to draw for a call. A long call, such as one with many retries, is cut to its first `MAX_STEPS`.
fn steps_to_draw(slicer: &Slicer<'_>, call: &OpRecord) -> Vec<EventId> {
    let mut steps = slicer.steps_of(call);
    if steps.len() > 2 * MAX_STEPS {
        steps.truncate(MAX_STEPS);
    }
    steps
}

fn ends_with_failure(slicer: &Slicer<'_>, call: &OpRecord) -> bool {
    slicer.end_of(call).is_some_and(|end| slicer.time_of(end) == slicer.end.at)
}

fn is_unanswered(slicer: &Slicer<'_>, call: &OpRecord) -> bool {
    let has_given_up =
        || slicer.session.typed_call(call.id).is_some_and(|it| it.status() == CallStatus::Unknown);
    slicer.end_of(call).is_none() || has_given_up()
}

/// The call whose missing answer is the failure. Of several, the earliest.
fn unanswered_call(slicer: &Slicer<'_>, judged: Option<&Failure>) -> Option<OpRecord> {
    if judged.is_some_and(|it| matches!(it.guarantee, Guarantee::Service | Guarantee::ServiceDuringFaults)) {
        return unserved_call(slicer);
    }

    let calls = slicer.calls();
    let mut unanswered = calls.iter().rev().copied().filter(|call| is_unanswered(slicer, call));
    if calls.iter().any(|call| ends_with_failure(slicer, call)) {
        return unanswered.find(|call| ends_with_failure(slicer, call));
    }

    let at = slicer.end.at;
    let is_violation = slicer.session.trace().violations().iter().any(|it| slicer.time_of(it.event) == at);
    let waits =
        |call: &OpRecord| slicer.end_of(call).is_none() && slicer.time_of(beginning(call)) + MIN_WAIT <= at;
    unanswered.find(waits).filter(|_| judged.is_none() && !is_violation)
}

/// Finds the first client that waits for an answer and has had none within the last `ANSWER_TIMEOUT`. Returns its earliest
/// unanswered call.
fn unserved_call(slicer: &Slicer<'_>) -> Option<OpRecord> {
    let mut recent = slicer.calls();
    recent.retain(|call| {
        slicer.end_of(call).is_none_or(|end| slicer.time_of(end) + ANSWER_TIMEOUT > slicer.end.at)
    });
    recent.sort_by_key(beginning);

    let mut by_client = recent.chunk_by(|one, next| one.id.client == next.id.client);
    by_client.find(|calls| calls.iter().all(|call| is_unanswered(slicer, call))).map(|calls| calls[0])
}
