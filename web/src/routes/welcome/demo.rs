//! The welcome's live run, with its caption and the faults to try.

use lightcone_sim::order::Key;
use yew::prelude::*;

use super::runs::{FAULTS, Trial};
use crate::base::dom;
use crate::base::hooks::store::use_store;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::commands;
use crate::sandbox::hooks::computing::use_computing;
use crate::sandbox::hooks::keys::{Command, use_keys, use_letting_go};
use crate::sandbox::hooks::playback::use_playback;
use crate::sandbox::pictures::Views;
use crate::sandbox::top::banner::banners;
use crate::sandbox::transport::caption::use_caption;
use crate::state::actions::{Actions, use_actions};
use crate::state::lecture::PlayerCommand;
use crate::state::opening::Opening;
use crate::state::pick::Pick;
use crate::state::words::LIGHT_CONE;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub narrow: bool,
    pub dark: bool,
}

#[component]
pub fn Demo(&Props { narrow, dark }: &Props) -> Html {
    let actions = use_actions();
    let (doc, preferences) = (use_store(&actions.doc), use_store(&actions.preferences));
    let trial = use_state_eq(|| &FAULTS[0]);
    let beats = use_playback(&doc, preferences.speed, actions.shown.clone());
    use_computing(&doc);
    let oncommand = use_callback(actions.clone(), execute);
    use_keys(Some(oncommand), preferences.keyless);
    use_letting_go(&actions.root);
    let of_event = use_caption(&doc, &beats, None).text;
    let pick = use_store(&actions.pick);
    let caption = match doc.can_undo() {
        _ if matches!(*pick, Some(Pick::Event(_))) => LIGHT_CONE.into(),
        false if doc.playback.stop.is_some() => trial.opening.into(),
        false if doc.now == Key::end_of(trial.to) => trial.outcome.into(),
        _ => of_event,
    };
    let fault = |fault: &'static Trial| {
        let is_on = *trial == fault;
        let (actions, trial) = (actions.clone(), trial.setter());
        let onclick = Callback::from(move |_: MouseEvent| {
            trial.set(fault);
            actions.open_scene(&fault.document());
        });
        html! { <button type="button" class="button" aria-pressed={is_on.to_string()} {onclick}>{ fault.label }</button> }
    };
    let (sign, label) = if doc.playback.playing { (Sign::Pause, "Pause") } else { (Sign::Play, "Play") };
    let text_px = if narrow { 12.0 } else { 14.0 };
    html! {
        <section class="demo" aria-label="A live run of Raft">
            { banners(&actions, &doc) }
            <p class="demo-hint">{ "Click a dot to see its light cone." }</p>
            <div class="main"><Views {text_px} {narrow} {dark} is_bare=true has_own_charts=true steady=true /></div>
            <p class="demo-caption" aria-live={if doc.playback.playing { "off" } else { "polite" }}>{ caption }</p>
            <div class="demo-buttons">
                <span>{ "Try:" }</span>
                { for FAULTS.iter().map(fault) }
                { Button::new(sign, label, actions.on_command(PlayerCommand::Play)).hint("Space").class("quiet demo-key").html() }
            </div>
        </section>
    }
}

fn execute(command: Command, actions: &Actions) {
    match command {
        Command::Search => dom::focus(".site-search input"),
        // These commands need the whole window, so open the demo's run in the full sandbox.
        Command::Present
        | Command::Notes
        | Command::Aside
        | Command::Choose
        | Command::Branch
        | Command::Before => {
            if let Some(document) = actions.document() {
                actions.open.emit(Opening::Document(Box::new(document)));
            }
        }
        _ => commands::execute(actions, command),
    }
}
