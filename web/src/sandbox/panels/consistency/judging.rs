//! Checks a history one model at a time, with a small budget each, so that the page stays responsive.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use lightcone_check::assumptions::{Assumption, Guess, assumptions};
use lightcone_check::{Budget, Data, Model, Question, Verdict, judge};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::state::verdict::SharedHistory;

/// The initial search budget, which takes about 0.1 s.
pub(crate) const FIRST_STEPS: u64 = 100_000;
/// The factor by which the budget grows when the user asks for more.
pub(crate) const MORE: u64 = 16;
/// The memory limit of one search.
const MAX_SEARCH_BYTES: u64 = 400_000_000;
/// The time between yields to the browser, in ms.
const YIELD_INTERVAL_MS: f64 = 16.0;

#[derive(Clone, Debug, Default)]
pub struct Judgement {
    about: Option<(SharedHistory, Data)>,
    /// The verdicts so far, in the order of the models.
    pub verdicts: Vec<(Model, Rc<Verdict>)>,
    /// The assumptions that decide some of the verdicts.
    pub assumptions: Vec<Assumption>,
    /// The reason that the history cannot be checked.
    pub refused: Option<String>,
    pub is_under_way: bool,
}

impl Judgement {
    pub fn of(&self, model: Model) -> Option<&Rc<Verdict>> {
        self.verdicts.iter().find(|(judged, _)| *judged == model).map(|(_, verdict)| verdict)
    }

    /// Returns the conclusive verdicts, which a larger budget cannot change, and their assumptions. Has none if they are
    /// for another history or data type.
    fn settled(&self, about: (SharedHistory, Data)) -> Judgement {
        let mut settled =
            if self.about.as_ref() == Some(&about) { self.clone() } else { Judgement::default() };
        settled.verdicts.retain(|(_, verdict)| verdict.holds().is_some());
        Judgement { about: Some(about), refused: None, is_under_way: true, ..settled }
    }

    /// Records assumptions. Each is kept once, with all the models that depend on it.
    fn assume(&mut self, assumptions: Vec<Assumption>) {
        for new in assumptions {
            match self.assumptions.iter_mut().find(|known| known.name == new.name) {
                Some(known) => known.models.extend(new.models),
                None => self.assumptions.push(new),
            }
        }
    }
}

/// Checks a history, and rechecks when any argument changes. Returns the earlier results meanwhile.
#[hook]
pub(crate) fn use_judging(
    observed: &SharedHistory,
    guesses: &[Guess],
    data: Option<Data>,
    steps: u64,
) -> Rc<Judgement> {
    let judgement = use_state(Rc::<Judgement>::default);
    let latest = use_mut_ref(Rc::<Judgement>::default);
    use_effect_with((observed.clone(), guesses.to_vec(), data, steps), {
        let set = judgement.setter();
        move |(observed, guesses, data, steps)| {
            let is_wanted = Rc::new(Cell::new(true));
            if let Some(data) = *data {
                let (about, steps, is_wanted) = ((observed.clone(), data), *steps, is_wanted.clone());
                let guesses = guesses.clone();
                spawn_local(async move {
                    let known = latest.borrow().settled(about.clone());
                    let publish = move |judgement: Judgement| {
                        let judgement = Rc::new(judgement);
                        *latest.borrow_mut() = judgement.clone();
                        set.set(judgement);
                    };
                    judge_all_models(about, &guesses, steps, known, &is_wanted, &publish).await;
                });
            }
            move || is_wanted.set(false)
        }
    });
    (*judgement).clone()
}

async fn judge_all_models(
    about: (SharedHistory, Data),
    guesses: &[Guess],
    steps: u64,
    mut judgement: Judgement,
    is_wanted: &Cell<bool>,
    publish: &impl Fn(Judgement),
) {
    // Yield, so that the page can repaint before the check starts.
    TimeoutFuture::new(0).await;
    let data = about.1;
    let open: Vec<Model> =
        data.models().iter().copied().filter(|&model| judgement.of(model).is_none()).collect();
    // Check transactional models together, so that their dependency graph is built only once.
    let together = if matches!(data, Data::ListAppend | Data::RwRegister) { open.len().max(1) } else { 1 };
    let mut since = dom::ms();
    for models in open.chunks(together) {
        if dom::ms() - since > YIELD_INTERVAL_MS {
            publish(judgement.clone());
            TimeoutFuture::new(0).await;
            since = dom::ms();
        }
        if !is_wanted.get() {
            return;
        }
        let budget = Budget { steps, bytes: MAX_SEARCH_BYTES };
        let question = Question { data, models: models.to_vec(), initial: None, budget };
        match judge(&about.0.0.history, &question) {
            Ok(mut report) => {
                // Treat missing responses as suspicious only in a history file (which has no operation ids). In a run,
                // they may simply come after the playhead.
                if about.0.0.ids.is_empty() {
                    report.doubt_if_unanswered(&about.0.0.history);
                }
                judgement.assume(assumptions(&about.0.0.history, guesses, &question, &report));
                let new = report.verdicts.into_iter().map(|(model, verdict)| (model, Rc::new(verdict)));
                judgement.verdicts.extend(new);
            }
            Err(bad) => {
                judgement.refused = Some(bad.to_string());
                break;
            }
        }
    }
    judgement.verdicts.sort_by_key(|(judged, _)| data.models().iter().position(|model| model == judged));
    judgement.is_under_way = false;
    if is_wanted.get() {
        publish(judgement);
    }
}
