//! Downloads the labs' prose (`crates/xtask/src/course.rs`) and indexes it, once for each tab.

use std::sync::OnceLock;

use lightcone_protocols::all;
use lightcone_search::Index;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::base::fetch::{at_hand, beside_labs, fetched};
use crate::base::parts::retry::Retry;

static FULL: OnceLock<Index> = OnceLock::new();
static WITHOUT_PROSE: OnceLock<Index> = OnceLock::new();

pub struct Loaded {
    pub index: &'static Index,
    /// Reports a failed download, and offers to try again. Empty otherwise.
    pub notice: Html,
}

/// Returns `None` during the download.
#[hook]
pub fn use_index() -> Option<Loaded> {
    let outcome = use_state(|| FULL.get().map(Ok));
    let setter = outcome.setter();
    use_effect_with(outcome.is_none(), move |&is_wanted| {
        if is_wanted {
            spawn_local(async move { setter.set(Some(download().await)) });
        }
    });

    match (*outcome).clone()? {
        Ok(index) => Some(Loaded { index, notice: Html::default() }),
        Err(why) => {
            let again = Callback::from(move |_: MouseEvent| {
                // The top bar's list of results stays open only while it has the focus. This button is about to be
                // removed, so move the focus to the search field.
                dom::focus(".site-search:focus-within input");
                outcome.set(None);
            });
            let notice = html! {
                <div role="alert" onclick={|event: MouseEvent| event.stop_propagation()}>
                    <p>{ format!("The labs' text could not be loaded: {why}. Only their titles, summaries and keywords were searched.") }</p>
                    <Retry {again} />
                </div>
            };
            Some(Loaded { index: without_prose(), notice })
        }
    }
}

async fn download() -> Result<&'static Index, String> {
    // A page from *Save as HTML* cannot fetch the labs' prose.
    if dom::is_saved_file() || at_hand().is_some() {
        return Ok(without_prose());
    }

    let json = fetched(&beside_labs("search.json")).await?;
    let labs: Vec<(String, String)> = serde_json::from_str(&json).map_err(|_| "its file is damaged")?;
    let prose = |wanted: &str| labs.iter().find(|(id, _)| id == wanted).map(|(_, text)| text.as_str());
    Ok(FULL.get_or_init(|| Index::new(all(), prose)))
}

fn without_prose() -> &'static Index {
    WITHOUT_PROSE.get_or_init(|| Index::new(all(), |_| None))
}
