//! Shows a history's verdicts on the map of consistency models and as a list, and explains the selected one.

use std::rc::Rc;

use lightcone_check::assumptions::{Assumption, Guess};
use lightcone_check::map::MAP;
use lightcone_check::{Data, Model, Verdict, runs};
use yew::prelude::*;

use crate::base::icons::{Sign, icon};
use crate::base::parts::pick_list::PickList;
use crate::sandbox::panels::consistency::judging::{FIRST_STEPS, MORE, use_judging};
use crate::sandbox::panels::consistency::lattice::Lattice;
use crate::sandbox::panels::consistency::why::why;
use crate::sandbox::top::banner::with_code;
use crate::state::verdict::{Chosen, SharedHistory};

#[derive(Clone, Properties, PartialEq)]
pub struct JudgedProps {
    pub observed: SharedHistory,
    /// The guesses of the parser, if the history comes from a file.
    #[prop_or_default]
    pub guesses: Vec<Guess>,
    pub onchoose: Callback<Option<Chosen>>,
    /// Whether the first violated model is selected without a click.
    #[prop_or_default]
    pub selects_violation: bool,
}

#[component]
pub fn Judged(props: &JudgedProps) -> Html {
    let by_hand = use_state_eq(|| None::<Data>);
    let guess = use_memo(props.observed.clone(), |observed| runs::data(&observed.0.history));
    let data = by_hand.or(*guess);
    let steps = use_state_eq(|| FIRST_STEPS);
    let model = use_state_eq(|| None::<Model>);
    let judgement = use_judging(&props.observed, &props.guesses, data, *steps);
    let violated = judgement.verdicts.iter().find(|(_, verdict)| verdict.holds() == Some(false));
    use_effect_with(violated.map(|&(model, _)| model).filter(|_| props.selects_violation), {
        let model = model.clone();
        move |&violated| model.set(model.or(violated))
    });
    let chosen = model.and_then(|model| {
        let verdict = judgement.of(model)?.clone();
        Some(Chosen { observed: props.observed.clone(), model, verdict })
    });
    use_effect_with((chosen.clone(), props.onchoose.clone()), |(chosen, onchoose)| {
        onchoose.emit(chosen.clone())
    });
    // Clear the selection on unmount.
    use_effect_with(props.onchoose.clone(), |onchoose| {
        let onchoose = onchoose.clone();
        move || onchoose.emit(None)
    });
    // A second click deselects.
    let onpick = use_callback((*model, model.setter()), |picked: Model, (model, set)| {
        set.set(Some(picked).filter(|picked| Some(*picked) != *model));
    });
    let onmore = {
        let steps = steps.clone();
        Callback::from(move |_: MouseEvent| steps.set(steps.saturating_mul(MORE)))
    };
    let ondata = {
        let (by_hand, model) = (by_hand.setter(), model.setter());
        Callback::from(move |name: String| {
            by_hand.set(name.parse().ok());
            model.set(None);
        })
    };
    let choices: Vec<(AttrValue, AttrValue)> = data
        .is_none()
        .then(|| ("".into(), "choose a data type".into()))
        .into_iter()
        .chain(Data::all().map(|data| (data.name().into(), data.name().into())))
        .collect();
    let verdicts: Rc<Vec<(Model, Rc<Verdict>)>> = Rc::new(judgement.verdicts.clone());
    let on_map = verdicts.iter().any(|(model, _)| MAP.iter().any(|node| node.model == *model));
    html! {
        <>
            <PickList key="data" label="data" {choices} value={data.map_or("", Data::name)} onpick={ondata} name="saw data" />
            <p key="refused" class="wrong small" role="alert" hidden={judgement.refused.is_none()}>
                { judgement.refused.as_ref().map(|why| format!("This cannot be checked as {}: {why}.", data.map_or("", Data::name))).unwrap_or_default() }
            </p>
            <p key="more" class="small" role="status">{ if judgement.is_under_way { "Judging…" } else { "" } }</p>
            <div key="map" hidden={!on_map}><Lattice verdicts={verdicts.clone()} picked={*model} onpick={onpick.clone()} /></div>
            <div key="why" class="saw-why" aria-live="polite" hidden={chosen.is_none()}>
                { chosen.map(|chosen| why(&chosen, onmore)).unwrap_or_default() }
            </div>
            <div key="assumptions" hidden={judgement.assumptions.is_empty()}>
                { for judgement.assumptions.iter().map(|one| assumption(one, verdicts.len())) }
            </div>
            <ul key="all" class="saw-models" aria-label="Models that are defined for this data">
                { for verdicts.iter().map(|(one, verdict)| row(*one, verdict, *model == Some(*one), &onpick)) }
            </ul>
        </>
    }
}

fn assumption(assumption: &Assumption, verdicts: usize) -> Html {
    html! { <p class="small" data-assumption={assumption.name}>{ with_code(&assumption.sentence(verdicts)) }</p> }
}

/// Returns a verdict's icon, label and CSS class, so that colour is never the only cue.
pub fn sign(holds: Option<bool>) -> (Sign, &'static str, &'static str) {
    match holds {
        Some(true) => (Sign::Check, "holds", "holds"),
        Some(false) => (Sign::Cross, "violated", "violated"),
        None => (Sign::Help, "unknown", "unknown"),
    }
}

fn row(model: Model, verdict: &Verdict, picked: bool, onpick: &Callback<Model>) -> Html {
    let (sign, word, class) = sign(verdict.holds());
    let onpick = onpick.clone();
    html! {
        <li key={model.name()}>
            <button type="button" class={classes!("saw-model", class)} data-model={model.name()} data-verdict={word} aria-pressed={if picked { "true" } else { "false" }}
                title={format!("{model}: {word}")} onclick={Callback::from(move |_| onpick.emit(model))}>
                { icon(sign) }<span>{ model.name() }</span><span class="unseen">{ format!(": {word}") }</span>
            </button>
        </li>
    }
}
