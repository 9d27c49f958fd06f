//! The card: the rules that the selected or last event ran, and below them all sections, folded.

use lightcone_sim::rules::{Card, Line, Section};
use yew::prelude::*;

use super::{is_usual, use_explained_event};
use crate::base::hooks::html::use_html;
use crate::base::hooks::store::use_store_by;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::state::actions::{Actions, use_actions};
use crate::state::look::LookAction;
use crate::state::pick::Pick;

pub(super) const CSS: &str = include_str!(concat!(env!("OUT_DIR"), "/rule.css"));

#[component]
pub fn RuleCard() -> Html {
    style::adopt(CSS);
    let actions = use_actions();
    let (work, event) = (use_store_by(&actions.work, |work| work.run.clone()), use_explained_event(&actions));
    use_html((work.run.clone(), event), || {
        Card::at(&*work.run.session(), event).map(|card| self::card(&actions, &card)).unwrap_or_default()
    })
}

fn card(actions: &Actions, card: &Card) -> Html {
    let mut shown = card.excerpt();
    if shown.is_empty() {
        let variant = card.sections.iter().find(|section| section.lines().any(|line| line.is_struck));
        shown.extend(variant.or(card.sections.first()).cloned());
    }
    let others = card.sections.iter().filter(|section| !shown.contains(section));
    // The strip takes the card's place wherever it is usual.
    let closed = (!is_usual(&actions.offer, &actions.work.get(), &actions.look.get())).then_some(false);
    let hide = Button::new(Sign::Cross, "Hide the rule", actions.looking(LookAction::Rule(closed)));
    html! {
        <section class="rule-card" aria-label="Pseudocode">
            <div class="rule-head"><h2>{ card.title.clone() }</h2>{ hide.class("quiet").html() }</div>
            <div class="rule-text" tabindex="0" role="group" aria-label="Lines of pseudocode">
                <div class={classes!("rule-shown", (shown.len() > 1).then_some("rule-several"))}>{ for shown.iter().map(open) }</div>
                <div class="rule-others">
                    { for others.map(|section| html! { <Folded key={section.title.clone()} section={section.clone()} /> }) }
                </div>
            </div>
            if let Some(why) = &card.why {
                <button type="button" class="rule-why" onclick={actions.picking(Some(Pick::Event(why.event)))}>{ format!("Why? {}.", why.text) }</button>
            }
        </section>
    }
}

fn open(section: &Section) -> Html {
    html! {
        <div>
            <h3>{ section.title.clone() }{ " " }<cite>{ section.source.clone() }</cite></h3>
            { rules(section) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct FoldedProps {
    section: Section,
}

/// Renders its lines only while it is open, so that they cost a step nothing.
#[component]
fn Folded(FoldedProps { section }: &FoldedProps) -> Html {
    let is_open = use_state_eq(|| false);
    let onclick = {
        let is_open = is_open.clone();
        move |_: MouseEvent| is_open.set(!*is_open)
    };
    html! {
        <div>
            <button type="button" class="rule-fold" aria-expanded={is_open.to_string()} {onclick}>
                { section.title.clone() }
                if section.lines().any(|line| line.is_struck) {
                    <span class="rule-missing">{ " a rule is left out" }</span>
                }
            </button>
            if *is_open {
                <cite>{ section.source.clone() }</cite>
                { rules(section) }
            }
        </div>
    }
}

fn rules(section: &Section) -> Html {
    let class = |rule: &[Line]| classes!(rule.iter().all(|line| !line.is_lit).then_some("rule-idle"));
    section
        .rules
        .iter()
        .map(|rule| html! { <ol class={class(rule)}>{ for rule.iter().map(line) }</ol> })
        .collect()
}

pub(super) fn line(line: &Line) -> Html {
    let tag = match line {
        Line { is_struck: true, .. } => "del",
        Line { is_lit: true, .. } => "mark",
        _ => "span",
    };
    html! {
        <li class={classes!(line.is_lit.then_some("rule-lit"))} ~style={format!("--depth: {}", line.depth)}>
            <@{tag}>{ line.text.clone() }</@>
            if let Some(verdict) = &line.verdict {
                <b class="rule-verdict" data-holds={verdict.holds.to_string()}>{ verdict.text.clone() }</b>
            }
        </li>
    }
}
