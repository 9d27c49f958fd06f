//! The map of consistency models: implications, a history's verdicts, what each model forbids, and its availability
//! during a partition. The content comes from `lightcone_check::map`, and this module lays it out to fit a panel.

use std::rc::Rc;

use lightcone_check::map::{Availability, Colour, ColouredNode, MAP, colours};
use lightcone_check::{Evidence, Model, Report, Verdict};
use yew::prelude::*;

use crate::base::icons::icon;
use crate::sandbox::panels::consistency::verdicts::sign;

/// Returns a model's position (x in eighths of the width, row) and its abbreviation.
const fn spot(model: Model) -> ((u8, u8), &'static str) {
    match model {
        Model::StrictSerializable => ((4, 0), "S-SER"),
        Model::Serializable => ((2, 1), "SER"),
        Model::Linearizable => ((6, 1), "LIN"),
        Model::RepeatableRead => ((1, 2), "RR"),
        Model::SnapshotIsolation => ((3, 2), "SI"),
        Model::Sequential => ((6, 2), "SEQ"),
        Model::CursorStability => ((1, 3), "CS"),
        Model::MonotonicAtomicView => ((3, 3), "MAV"),
        Model::CausalMemory => ((6, 3), "CM"),
        Model::ReadCommitted => ((2, 4), "RC"),
        Model::Pram => ((5, 4), "PRAM"),
        Model::WritesFollowReads => ((7, 4), "WFR"),
        Model::ReadUncommitted => ((1, 5), "RU"),
        Model::ReadYourWrites => ((3, 5), "RYW"),
        Model::MonotonicReads => ((5, 5), "MR"),
        Model::MonotonicWrites => ((7, 5), "MW"),
        _ => ((0, 0), ""),
    }
}
const ROWS: u8 = 6;

#[derive(Clone, Properties, PartialEq)]
pub struct LatticeProps {
    pub verdicts: Rc<Vec<(Model, Rc<Verdict>)>>,
    pub picked: Option<Model>,
    pub onpick: Callback<Model>,
}

#[component]
pub(crate) fn Lattice(props: &LatticeProps) -> Html {
    let pointed = use_state_eq(|| None::<Model>);
    let known = use_memo(props.verdicts.clone(), |verdicts| colours(&without_evidence(verdicts)));
    let node = |known: &ColouredNode| {
        let (model, name) = (known.node.model, known.node.name);
        let is_judged = props.verdicts.iter().any(|(judged, _)| *judged == model);
        let appearance = |holds| {
            let (badge, word, class) = sign(holds);
            (icon(badge), word, class)
        };
        let (badge, word, class) = match known.colour {
            Colour::Holds => appearance(Some(true)),
            Colour::Violated => appearance(Some(false)),
            Colour::Unknown if is_judged => appearance(None),
            // The model does not apply to this data type, and no other verdict implies a result.
            Colour::Unknown => (Html::default(), "not asked", "unasked"),
        };
        let point = |to: Option<Model>| {
            let pointed = pointed.setter();
            move || pointed.set(to)
        };
        let (over, focus, out) = (point(Some(model)), point(Some(model)), point(None));
        let onclick = {
            let (onpick, pointed) = (props.onpick.clone(), pointed.setter());
            Callback::from(move |_: MouseEvent| {
                pointed.set(Some(model));
                if is_judged {
                    onpick.emit(model);
                }
            })
        };
        let ((x, y), short) = spot(model);
        let style = format!(
            "left: {}%; top: {:.2}%",
            f64::from(x) * 12.5,
            (f64::from(y) + 0.5) * 100.0 / f64::from(ROWS)
        );
        let pressed = (props.picked == Some(model)).to_string();
        html! {
            <button key={short} type="button" class={classes!("lattice-model", class)} ~style={style} data-place={model.name()} data-standing={word}
                aria-label={format!("{name} ({short}): {word}")} aria-pressed={pressed} {onclick}
                onmouseenter={Callback::from(move |_: MouseEvent| over())} onfocus={Callback::from(move |_: FocusEvent| focus())} onmouseleave={Callback::from(move |_: MouseEvent| out())}>
                <span class="lattice-sign">{ badge }</span><span class="lattice-name">{ name }</span><span class="lattice-short">{ short }</span>
            </button>
        }
    };
    let about =
        pointed.or(props.picked).and_then(|model| known.iter().find(|known| known.node.model == model));
    let lines = MAP.iter().flat_map(|node| node.implies.iter().map(|&weaker| line(node.model, weaker)));
    html! {
        <figure class="saw-map" aria-label="Consistency models: each implies the models linked below it">
            <div class="lattice">
                <svg viewBox={format!("0 0 8 {ROWS}")} preserveAspectRatio="none" aria-hidden="true">{ for lines }</svg>
                { for known.iter().map(node) }
            </div>
            <figcaption class="small">{ about.map_or_else(|| html! { <p>{ "A model implies those linked below it. Point at a model to read what it forbids." }</p> }, description) }</figcaption>
        </figure>
    }
}

/// Copies the verdicts without their evidence, which the map does not need.
fn without_evidence(verdicts: &[(Model, Rc<Verdict>)]) -> Report {
    let bare = |verdict: &Verdict| match verdict {
        Verdict::Holds(_) => Verdict::Holds(Vec::new()),
        Verdict::Violated(_) => Verdict::Violated(Evidence::default()),
        Verdict::Unknown(_) => Verdict::Unknown(String::new()),
    };
    let verdicts = verdicts.iter().map(|(model, verdict)| (*model, bare(verdict))).collect();
    Report { verdicts, ..Report::default() }
}

fn line(from: Model, to: Model) -> Html {
    let (((x1, y1), _), ((x2, y2), _)) = (spot(from), spot(to));
    let row = |y: u8| (f64::from(y) + 0.5).to_string();
    html! { <line x1={x1.to_string()} y1={row(y1)} x2={x2.to_string()} y2={row(y2)} /> }
}

fn description(known: &ColouredNode) -> Html {
    let node = known.node;
    let during = match node.availability {
        Availability::Total => "Achievable during a partition.",
        Availability::Sticky => "Achievable during a partition if clients stay with their server.",
        Availability::Unavailable => "Not achievable during a partition.",
    };
    let by = known.because.filter(|&by| by != node.model);
    let by = by.map(|by| format!(" That follows from {by}.")).unwrap_or_default();
    html! {
        <>
            <p><b>{ format!("What “{}” means:", node.name) }</b>{ format!(" {}{by}", node.forbids) }</p>
            <p><b>{ during }</b>{ format!(" {}", node.why) }</p>
        </>
    }
}
