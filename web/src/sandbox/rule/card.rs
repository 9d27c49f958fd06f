//! The pseudocode card: the rules that the selected or last event executed, and below them the other sections,
//! collapsed.

use lightcone_sim::rules::{Card, Line, Section, Switch};
use yew::prelude::*;

use super::sign::switching;
use super::{is_usual, use_explained_event};
use crate::base::hooks::html::use_html;
use crate::base::hooks::store::use_store_by;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::sandbox::demos;
use crate::state::actions::{Actions, use_actions};
use crate::state::view_state::ViewAction;

pub const CSS: &str = "rule.css";

#[component]
pub(crate) fn RuleCard() -> Html {
    style::adopt_file(CSS);
    let actions = use_actions();
    let (doc, event) = (use_store_by(&actions.doc, |doc| doc.run.clone()), use_explained_event(&actions));
    use_html((doc.run.clone(), event), || {
        Card::at(&*doc.run.session(), event).map(|card| self::card(&actions, &card)).unwrap_or_default()
    })
}

fn card(actions: &Actions, card: &Card) -> Html {
    let mut shown = card.excerpt();
    if shown.is_empty() {
        let variant = card.sections.iter().find(|section| section.lines().any(|line| line.is_struck));
        shown.extend(variant.or(card.sections.first()).cloned());
    }
    let others = card.sections.iter().filter(|section| !shown.contains(section));
    // Where the strip is shown by default, hiding the card returns to that default (`None`). Elsewhere it hides the
    // pseudocode altogether.
    let closed = (!is_usual(&actions.config, &actions.doc.get(), &actions.view_state.get())).then_some(false);
    let hide = Button::new(Sign::Cross, "Hide the rule", actions.on_view_action(ViewAction::Rule(closed)));
    html! {
        <section class="rule-card" aria-label="Pseudocode">
            <div class="rule-head"><h2>{ card.title.clone() }</h2>{ hide.class("quiet").html() }</div>
            <div class="rule-text" tabindex="0" role="group" aria-label="Lines of pseudocode">
                <div class={classes!("rule-shown", (shown.len() > 1).then_some("rule-several"))}>{ for shown.iter().map(open) }</div>
                <div class="rule-others">
                    { for others.map(|section| html! { <Folded key={section.title.clone()} section={section.clone()} /> }) }
                </div>
            </div>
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

/// A collapsed section. Its lines are rendered only while it is expanded, so that stepping stays fast.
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
            </button>
            if *is_open {
                <cite>{ section.source.clone() }</cite>
                { rules(section) }
            } else {
                { for switches(section.lines()).into_iter().map(|switch| html! { <Strike switch={switch.clone()} is_named=true /> }) }
            }
        </div>
    }
}

fn rules(section: &Section) -> Html {
    let rule = |lines: &Vec<Line>| {
        // If adjacent lines belong to the same rule that can be switched off, only the first gets the button.
        let row = |(index, own): (usize, &Line)| {
            let is_first =
                |switch: &&Switch| lines[..index].last().is_none_or(|above| !above.switches.contains(switch));
            let buttons = own
                .switches
                .iter()
                .filter(is_first)
                .map(|switch| html! { <Strike switch={switch.clone()} /> });
            line(own, buttons.collect())
        };
        let class = classes!(lines.iter().all(|line| !line.is_lit).then_some("rule-idle"));
        html! { <ol {class} translate="no">{ for lines.iter().enumerate().map(row) }</ol> }
    };
    section.rules.iter().map(rule).collect()
}

fn switches<'a>(lines: impl Iterator<Item = &'a Line>) -> Vec<&'a Switch> {
    let mut distinct = Vec::new();
    for switch in lines.flat_map(|line| &line.switches) {
        if !distinct.contains(&switch) {
            distinct.push(switch);
        }
    }
    distinct
}

#[derive(Properties, PartialEq)]
struct StrikeProps {
    switch: Switch,
    /// Whether to show the rule's name beside the button, because its lines are folded away.
    #[prop_or_default]
    is_named: bool,
}

/// The button that switches a rule off, or back on. It is omitted if the view hides `RuleSign`, the notice that names a
/// switched-off rule.
#[component]
fn Strike(StrikeProps { switch, is_named }: &StrikeProps) -> Html {
    let actions = use_actions();
    let has_sign = use_store_by(&actions.view_state, |view_state| view_state.sign).sign;
    // In a lab, do not offer to switch off a rule in a collapsed section, because the lab may not have introduced it
    // yet.
    if !has_sign || (*is_named && !switch.is_off && actions.config.arranges_views) {
        return Html::default();
    }

    let verb = if switch.is_off { "Put back" } else { "Strike" };
    let label = format!("{verb} “{}”", switch.rule);
    let onclick = switching(&actions, (!switch.is_off).then(|| switch.variant.clone()));
    let button = html! { <button type="button" class="rule-strike" title={label.clone()} aria-label={label} {onclick}>{ verb }</button> };
    let buttons = html! { <span class="rule-buttons">{ why_this_rule(&actions, switch) }{ button }</span> };
    if *is_named {
        html! { <p class="rule-named"><@{if switch.is_off { "del" } else { "span" }}>{ switch.rule }</@>{ buttons }</p> }
    } else {
        buttons
    }
}

/// The button that opens the demo without a rule.
fn why_this_rule(actions: &Actions, switch: &Switch) -> Option<Html> {
    let scenario = Some(actions.doc.get().scenario.clone()).filter(|it| demos::are_offered(actions, it))?;
    let title = format!("Play a demo without “{}”", switch.rule);
    let actions = actions.clone();
    let variant = switch.variant.clone();
    let onclick = move |_| demos::files::open_rule(&actions, scenario.protocol.clone(), variant.clone());
    Some(html! { <button type="button" class="rule-why" {title} {onclick}>{ "Why this rule?" }</button> })
}

pub fn line(line: &Line, buttons: Html) -> Html {
    let tag = match line {
        Line { is_struck: true, .. } => "del",
        Line { is_lit: true, .. } => "mark",
        _ => "span",
    };
    html! {
        <li class={classes!(line.is_lit.then_some("rule-lit"))} ~style={format!("--depth: {}", line.depth)}>
            <@{tag}>{ line.text.clone() }</@>
            { buttons }
            if let Some(verdict) = &line.verdict {
                <b class="rule-verdict" data-holds={verdict.holds.to_string()}>{ verdict.text.clone() }</b>
            }
        </li>
    }
}
