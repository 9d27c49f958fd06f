//! A verdict in words.

use lightcone_check::{Edge, Evidence, Point, Verdict};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::panels::consistency::labels;
use crate::sandbox::panels::consistency::marks::{label, respects_real_time};
use crate::sandbox::panels::consistency::verdicts::sign;
use crate::state::verdict::Chosen;

/// The maximum number of operations listed when showing the order that satisfies a model.
const MAX_LISTED_OPERATIONS: usize = 100;

/// Explains a verdict. `onmore` retries an inconclusive check with a larger budget.
pub fn why(chosen: &Chosen, onmore: Callback<MouseEvent>) -> Html {
    let (_, word, class) = sign(chosen.verdict.holds());
    let body = match &*chosen.verdict {
        Verdict::Violated(evidence) => explain_violation(chosen, evidence),
        Verdict::Holds(points) => explain_why_model_holds(chosen, points),
        Verdict::Unknown(why) => html! {
            <>
                <p>{ format!("No verdict yet: {why}.") }</p>
                { Button::new(Sign::Eye, "Search longer", onmore).worded().hint("the page may freeze for a few seconds").html() }
            </>
        },
    };
    html! {
        <div class={classes!("saw-told", class)} data-told={word}>
            <p class="saw-head">{ format!("{}: {word}", chosen.model) }</p>
            { body }
        </div>
    }
}

fn explain_violation(chosen: &Chosen, evidence: &Evidence) -> Html {
    let name = evidence
        .anomaly
        .map(|name| html! { <p class="small">{ format!("The literature calls it {name}.") }</p> });
    let edge = |edge: &Edge| {
        html! { <li><span class="saw-edge">{ label(edge.relation, edge.key.as_deref()) }</span><span>{ &edge.text }</span></li> }
    };
    let one = |&index: &u32| html! { <li>{ labels::whose(&chosen.observed.0.history, index) }</li> };
    html! {
        <>
            <p>{ labels::sentence(&evidence.text) }</p>
            { name.unwrap_or_default() }
            if evidence.cycle.is_empty() {
                <ul class="saw-steps" aria-label="Operations that show it">{ for evidence.operations.iter().map(one) }</ul>
            } else {
                <ol class="saw-steps" aria-label="What must come before what">{ for evidence.cycle.iter().map(edge) }</ol>
            }
        </>
    }
}

fn explain_why_model_holds(chosen: &Chosen, points: &[Point]) -> Html {
    if points.is_empty() {
        return html! { <p>{ "No answer to a client contradicts it." }</p> };
    }
    let words = if respects_real_time(chosen.model) {
        "Each operation could have taken effect at its diamond. In that order, every answer to a client is correct."
    } else {
        "There is an order that explains every answer to a client. The numbers at the diamonds show this order, but not when each operation took effect."
    };
    let rest = points.len().saturating_sub(MAX_LISTED_OPERATIONS);
    html! {
        <>
            <p>{ words }</p>
            <details>
                <summary>{ "The order" }</summary>
                <ol class="saw-order">{ for points.iter().take(MAX_LISTED_OPERATIONS).map(|point| html! { <li>{ labels::whose(&chosen.observed.0.history, point.operation) }</li> }) }</ol>
                <p class="small" hidden={rest == 0}>{ format!("… and {rest} more") }</p>
            </details>
        </>
    }
}
