//! "Can this ever happen?", asked with the form of the panel *Explore*.

use lightcone_explore::Network;
use lightcone_protocols::exploration::askable_in;
use lightcone_sim::exploration::explored::LINEARIZABLE;
use lightcone_web_state::doc::DocumentAction;
use lightcone_web_state::panels::explore::form::{Form, NUMBERS, Origin, SHOWN};
use lightcone_web_state::panels::explore::outcome::{Outcome, Over};

use crate::reader::{Reader, assert_says};

struct Panel {
    reader: Reader,
    form: Form,
}

impl Panel {
    fn at(address: &str) -> Panel {
        let reader = Reader::at(address);
        let scenario = &reader.doc.scenario;
        Panel { form: Form::new(askable_in(scenario), scenario), reader }
    }

    fn fill(&mut self, label: &str, text: &str) {
        self.form.numbers[NUMBERS.iter().position(|field| field.0 == label).unwrap()] = text.to_owned();
    }

    fn search(&self) -> Result<Outcome, String> {
        let question = self.form.asking(self.reader.doc.now)?;
        let scenario = self.form.scenario(&self.reader.doc.scenario);
        let mut query = self.form.asker()(&scenario, &question)?;
        loop {
            if let Some(over) = Over::of(query.search.run(64).map_err(|why| why.to_string())?) {
                return Ok(Outcome::new(query, (&scenario, &question), over, 0.0));
            }
        }
    }

    /// The answer's first sentences, or the reason for a refusal.
    fn answer(&self) -> String {
        let words = |outcome: Outcome| {
            let text = outcome.story.as_ref().map_or_else(|| outcome.summary(), |run| run.text.clone());
            format!("{} {text}", outcome.heading().1)
        };
        self.search().map_or_else(|why| format!("Refused: {why}"), words)
    }
}

#[test]
fn the_bully_election_holds_while_messages_arrive_in_time_and_breaks_once_they_may_be_late() {
    let mut panel = Panel::at("bully?t=0ms");
    assert!(panel.form.is_synchronous);
    assert_says(&panel.answer(), "Never.");

    panel.form.from = Origin::Here;
    assert_says(&panel.search().unwrap_err(), "only from the start");

    panel.form.is_synchronous = false;
    let outcome = panel.search().unwrap();
    assert_says(&outcome.heading().1, "A run violates “one coordinator");
    assert!(panel.reader.is_safe());
    panel.reader.press(DocumentAction::Apply(Box::new(outcome.story.unwrap().scenario.unwrap())));
    assert!(!panel.reader.is_safe());
}

#[test]
fn answers_to_clients_are_checked_for_an_order_but_only_from_the_start() {
    let mut panel = Panel::at("paxos?t=100ms&nodes=3&p.variant=quorum-too-small");
    panel.form.from = Origin::Here;
    panel.form.what = LINEARIZABLE.to_owned();
    assert_says(
        &panel.answer(),
        "earlier answers to clients are unknown at this moment: search from the start",
    );

    panel.form.from = Origin::Start;
    panel.fill("calls of each client", "1");
    let answer = panel.answer();
    for part in
        ["A run violates “linearizable", "was told “chosen ", "and no order of the calls explains that"]
    {
        assert_says(&answer, part);
    }
}

#[test]
fn a_search_that_fills_its_memory_says_how_far_it_came() {
    let mut panel = Panel::at("raft");
    panel.fill("time-outs", "");
    panel.fill("memory, MB", "3");
    assert_says(&panel.answer(), "Not finished: out of memory. It does not happen within ");
}

#[test]
#[ignore = "slow"]
fn slow_two_phase_commit_among_eight_has_296_448_states_or_920_by_symmetry() {
    let mut panel = Panel::at("two_phase?nodes=8");
    panel.form.from = Origin::Start;
    assert_eq!(panel.form.network, Network::Set);
    assert_says(&panel.answer(), "Never. It does not happen in any of the 296\u{202f}448 states that");

    panel.form.symmetry = true;
    let outcome = panel.search().unwrap();
    assert_says(&outcome.summary(), "any of the 920 states, which stand for 296\u{202f}448,");
    assert_says(&outcome.assumed.concat(), "interchangeable nodes count as one");
}

#[test]
fn a_question_about_a_field_needs_a_value() {
    let mut panel = Panel::at("raft");
    panel.form.what = SHOWN.to_owned();
    assert_eq!(panel.answer(), "Refused: enter a value for role");
}
