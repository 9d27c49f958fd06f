//! The *More* menu, for rarely used commands.

use web_sys::FileList;
use yew::prelude::*;

use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::file_field::FileField;
use crate::sandbox::chart;
use crate::sandbox::panels::start;
use crate::sandbox::parts::pop::Sheet;
use crate::sandbox::top::bar::dice;
use crate::sandbox::transport::speeds;
use crate::sandbox::transport::verbs::choose;
use crate::state::actions::{Actions, ImportTarget, Pop};
use crate::state::doc::{DocumentAction, OpenDocument};
use crate::state::lecture::PlayerCommand;
use crate::state::opening::Opening;
use crate::state::preferences::{Preferences, PreferencesAction, Shade};
use crate::state::run::protocol;
use crate::state::view_state::ViewAction;

#[derive(Clone, PartialEq)]
pub struct More {
    pub actions: Actions,
    pub doc: Handle<OpenDocument>,
    pub preferences: Preferences,
    /// Whether there is no top bar, in which case its buttons appear in this menu.
    pub is_slim: bool,
}

fn start_with_moves(actions: &Actions) -> Callback<MouseEvent> {
    let actions = actions.clone();
    Callback::from(move |_| {
        let scenario = (*actions.doc.get().scenario).clone();
        let Some(entry) = protocol(&scenario.protocol) else { return };
        match lightcone_moves::tidy(scenario, entry) {
            Ok(tidy) => actions.open_scenario(tidy),
            Err(why) => actions.complain(format!("This run cannot have moves: {why}.")),
        }
    })
}

pub fn more(More { actions, doc, preferences, is_slim }: &More) -> Html {
    let row = |sign, label: &'static str, key, onclick| Button::new(sign, label, onclick).worded().hint(key);
    let does = |action| actions.on_document_action(action);
    let opens = |pop| actions.popping(Some(pop));
    let (shade, next, word) = match preferences.shade {
        Shade::Auto => (Sign::Half, Shade::Light, "automatic"),
        Shade::Light => (Sign::Sun, Shade::Dark, "light"),
        Shade::Dark => (Sign::Moon, Shade::Auto, "dark"),
    };
    let onfiles = {
        let actions = actions.clone();
        Callback::from(move |files: Option<FileList>| actions.take(files, ImportTarget::Here))
    };
    let sketch = {
        let actions = actions.clone();
        Callback::from(move |_| crate::sandbox::sketch::open_blank(&actions))
    };
    let program = actions.open.reform(|_| Opening::Link(lightcone_sim::protocol::program::NAME.to_owned()));
    let oncharts = {
        let actions = actions.clone();
        Callback::from(move |_| {
            actions.pop.set(None);
            actions.view_state.dispatch(ViewAction::Charts(chart::usual()));
        })
    };
    let onchoose = {
        let actions = actions.clone();
        Callback::from(move |_| choose(&actions, &actions.doc.get()))
    };
    let can_change_run = !actions.config.is_hosted && doc.puzzle.is_none();
    let seed = format!("New seed ({})", doc.scenario.seed);
    html! {
        <Sheet key="more" title="More" name="more">
            <div class="menu-rows" role="group" aria-label="Go">
                { row(Sign::ToStart, "To start", "Home", actions.on_command(PlayerCommand::ToStart)).html() }
                { row(Sign::ToEnd, "To end", "End", does(DocumentAction::ToEnd)).html() }
                { row(Sign::Previous, "Previous beat", "a", actions.on_command(PlayerCommand::Beat(false))).html() }
                { row(Sign::Go, "Jump to…", "J", opens(Pop::Jump)).disabled(doc.hides()).html() }
                <div class="speed" role="group" aria-label="Speed">
                    { row(Sign::Minus, "Slower", "−", actions.preferring(PreferencesAction::Faster(false))).html() }
                    { speeds(actions, preferences.speed) }
                    { row(Sign::Plus, "Faster", "+", actions.preferring(PreferencesAction::Faster(true))).html() }
                </div>
            </div>
            <div class="menu-rows" role="group" aria-label="Run">
                // In a lab or an iframe, the hosting page chooses the run.
                if doc.scenario.features().has_protocol && can_change_run {
                    { Button::new(Sign::Dice, seed, dice(actions, &doc.scenario)).worded().hint("another random run").html() }
                    { row(Sign::Reset, "Reset", "back to the run as you opened it", does(DocumentAction::Reset)).html() }
                    { row(Sign::Hourglass, "Start with moves", "a tidy run, in which you say what happens", start_with_moves(actions)).html() }
                }
                if start::is_offered(&doc.scenario) && can_change_run {
                    { row(Sign::Disk, "Start from…", "give the servers their logs or votes", opens(Pop::Start)).html() }
                }
                if doc.editing().has_text && doc.puzzle.is_none() {
                    { row(Sign::Hold, "Choose the next message", "C: every message is late", onchoose).html() }
                }
                if !actions.config.is_hosted {
                    { row(Sign::Pen, "New sketch", "draw or type a diagram of your own", sketch).html() }
                    { row(Sign::Plus, "New protocol", "write one in JavaScript", program).html() }
                }
                <FileField label="Open" hint="a run, or the log or trace of a real system" {onfiles} />
                if *is_slim {
                    { row(Sign::Redo, "Redo", "Ctrl+Shift+Z", does(DocumentAction::Redo)).disabled(!doc.can_redo()).html() }
                    { row(Sign::Link, "Share", "s", opens(Pop::Share)).html() }
                    { row(Sign::Help, "Help", "?", opens(Pop::Help)).html() }
                }
            </div>
            <div class="menu-rows" role="group" aria-label="Look">
                { row(Sign::Large, "Large text", "t, for a lecture hall", actions.preferring(PreferencesAction::Enlarge)).pressed(preferences.large).html() }
                { Button::new(shade, format!("Colours: {word}"), actions.preferring(PreferencesAction::Shade(next))).worded().html() }
                if doc.scenario.features().has_protocol {
                    { row(Sign::Chart, "Charts", "latency, goodput, gauges", oncharts).html() }
                }
                { row(Sign::Sliders, "Diagram options", "direction, clocks, lanes", opens(Pop::Options)).html() }
            </div>
            <lightcone-offline />
        </Sheet>
    }
}
