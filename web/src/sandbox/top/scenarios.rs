//! The list *Scenarios*: a protocol's examples, *Start from…*, the lessons, and the runs of the protocol's labs.

use std::rc::Rc;

use lightcone_labs::{LabRuns, OFFERED, labs_of, read};
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::scenario::Scenario;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::fetch::lab_text;
use crate::base::parts::pick_list::PickList;
use crate::base::{dom, lazy};
use crate::sandbox::panels::start;
use crate::sandbox::top::teach;
use crate::state::actions::{Actions, Pop, use_actions};
use crate::state::code;
use crate::state::run::{fitted, is_program, protocol};

/// The value of the option *Start from…*.
const START_FROM_OPTION: &str = "start";
/// The prefix of a lesson's name in its option's value.
const LESSON_PREFIX: &str = "lesson:";

/// The lab's run that was opened from the list: the value of its `<option>`, and its scenario.
type Opened = Option<(AttrValue, Scenario)>;

lazy::chunk! {
    /// Reads the scenario of a lab's step from the lab's text. The code of its protocols must be loaded.
    static STEP: lab_run((String, usize)) -> Result<Scenario, String> = |(text, step)| {
        let lab = read("the lab", text, &code::loaded()).map_err(|bad| bad.to_string())?;
        Ok(lab.scenario_of(*step).clone())
    };
}

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The scenario as it was opened.
    pub origin: Rc<Scenario>,
}

#[component]
pub fn Scenarios(Props { origin }: &Props) -> Html {
    let actions = use_actions();
    let opened = use_state(Opened::default);

    // The editor of a program has its own list of examples.
    let entry = protocol(&origin.protocol).filter(|_| !is_recorded(origin) && !is_program(origin));
    let examples = entry.map(|entry| (entry.examples)()).unwrap_or_default();
    let mut choices: Vec<(AttrValue, AttrValue)> = vec![("".into(), "Scenarios".into())];
    let mut value = AttrValue::default();
    for (place, (title, scenario)) in examples.iter().enumerate() {
        choices.push((place.to_string().into(), (*title).into()));
        if *scenario == **origin && value.is_empty() {
            value = place.to_string().into();
        }
    }

    if start::is_offered(origin) {
        choices.push((START_FROM_OPTION.into(), "Start from…".into()));
    }

    let mut groups = vec![AttrValue::default(); choices.len()];
    for &(name, title) in OFFERED {
        choices.push(([LESSON_PREFIX, name].concat().into(), title.into()));
        groups.push("Lessons".into());
    }

    // A page from *Save as HTML* has no lab files beside it to fetch.
    let labs =
        if entry.is_none() || dom::is_saved_file() { Vec::new() } else { listed_labs(&origin.protocol) };
    for lab in &labs {
        for &(step, title) in &lab.steps {
            choices.push((format!("{} {step}", lab.id).into(), title.into()));
            groups.push(lab.title.into());
        }
    }
    if let Some((run, _)) = opened.as_ref().filter(|(_, scenario)| *scenario == **origin) {
        value = run.clone();
    }

    let onpick = Callback::from(move |value: String| {
        if let Some((_, scenario)) = value.parse().ok().and_then(|place: usize| examples.get(place)) {
            opened.set(None);
            actions.open_scenario(scenario.clone());
        } else if value == START_FROM_OPTION {
            actions.pop.set(Some(Pop::Start));
        } else if let Some(lesson) = value.strip_prefix(LESSON_PREFIX) {
            teach::open(&actions, lesson);
        } else if !value.is_empty() {
            open(actions.clone(), value.into(), opened.setter());
        }
    });
    html! {
        <span class="scenarios">
            <PickList label="Scenarios" labelled={false} {choices} {groups} {value} {onpick} name="examples" />
        </span>
    }
}

/// A protocol's labs, without the steps that list differences from the paper or that share their title with an example.
fn listed_labs(name: &str) -> Vec<LabRuns> {
    let examples = protocol(name).map(|entry| (entry.examples)()).unwrap_or_default();
    let mut labs = labs_of(name);
    for lab in &mut labs {
        lab.steps.retain(|&(step, title)| {
            !lab.differences.contains(&step) && examples.iter().all(|example| example.0 != title)
        });
    }
    labs
}

fn open(actions: Actions, value: AttrValue, opened: UseStateSetter<Opened>) {
    let request = actions.scenes.get().request;
    spawn_local(async move {
        let scenario = scenario_of(&value).await;
        // The reader has opened something else meanwhile.
        if actions.scenes.get().request != request {
            return;
        }

        match scenario {
            Ok(scenario) => {
                opened.set(Some((value, fitted(scenario.clone()))));
                actions.open_scenario(scenario);
            }
            Err(why) => actions.complain_of_download(format!(
                "This scenario could not be loaded: {why}. Your run is unchanged. Choose it again to try once more."
            )),
        }
    });
}

/// Loads the scenario of a lab's step. `value` is the lab's id and the step's index, separated by a space.
async fn scenario_of(value: &str) -> Result<Scenario, String> {
    let (lab, step) = value.split_once(' ').unwrap_or_default();
    let text = lab_text(lab).await?;
    code::fetch(&text).await.map_err(|why| why.to_string())?;
    STEP.fetch().await.map_err(|why| why.to_string())?(&(text, step.parse().unwrap_or_default()))
}
