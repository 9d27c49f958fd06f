//! Downloads the demos, which the build collects (`crates/tools/xtask/src/demos.rs`).

use lightcone_formats::link::moves_fragment;
use lightcone_sim::recorded::SKETCH;
use yew::platform::spawn_local;

use crate::base::fetch::{beside_labs, fetched};
use crate::sandbox::sketch;
use crate::state::actions::Actions;
use crate::state::opening::Opening;

#[derive(Clone, PartialEq)]
pub struct Demo {
    pub protocol: String,
    /// The file's name without its ending: `1-works-election`, or `rule-vote-not-persisted`.
    pub name: String,
    pub title: String,
    /// The first note or question.
    pub opening: String,
    /// All notes and questions.
    pub notes: String,
    pub text: String,
}

impl Demo {
    /// The fragment that opens the demo in the sandbox.
    pub fn fragment(&self) -> String {
        match self.is_sketch() {
            true => sketch::fragment(&self.text),
            false => moves_fragment(&self.text),
        }
    }

    pub fn is_sketch(&self) -> bool {
        self.protocol == SKETCH
    }

    /// The variant whose damage the demo shows.
    pub fn variant(&self) -> Option<&str> {
        self.name.strip_prefix("rule-")
    }

    /// What the demo shows, from the word after the number in its file's name.
    pub fn kind(&self) -> &'static str {
        match self.name.split('-').nth(1) {
            _ if self.variant().is_some() => "Without a rule",
            Some("survives") => "What it survives",
            Some("fails") => "What goes wrong",
            _ => "How it works",
        }
    }
}

pub async fn of_protocol(protocol: &str) -> Result<Vec<Demo>, String> {
    download(&format!("demos/{protocol}.json")).await
}

pub async fn all() -> Result<Vec<Demo>, String> {
    download("demos.json").await
}

async fn download(path: &str) -> Result<Vec<Demo>, String> {
    let json = fetched(&beside_labs(path)).await?;
    let rows: Vec<[String; 6]> = serde_json::from_str(&json).map_err(|_| "their file is damaged")?;
    let demo = |[protocol, name, title, opening, notes, text]: [String; 6]| Demo {
        protocol,
        name,
        title,
        opening,
        notes,
        text,
    };
    Ok(rows.into_iter().map(demo).collect())
}

/// Opens the demo that shows what goes wrong without a rule.
pub(crate) fn open_rule(actions: &Actions, protocol: String, variant: String) {
    let actions = actions.clone();
    let request = actions.scenes.get().request;
    spawn_local(async move {
        let demos = of_protocol(&protocol).await;
        // The reader has opened something else meanwhile.
        if actions.scenes.get().request != request {
            return;
        }

        match demos.map(|all| all.into_iter().find(|demo| demo.variant() == Some(&variant))) {
            Ok(Some(demo)) => actions.open.emit(Opening::Moves(demo.text)),
            Ok(None) => actions.complain("This rule has no demo. Strike it, and press “Find a violation”."),
            Err(why) => actions.complain_of_download(format!(
                "The demo could not be loaded: {why}. Your run is unchanged. Press the button again to try once more."
            )),
        }
    });
}
