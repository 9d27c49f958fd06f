//! Downloads the labs' prose (`crates/tools/xtask/src/course.rs`) and the demos, and indexes them, once for each tab.

use std::sync::OnceLock;

use lightcone_labs::search::{Hit, Index, Target};
use lightcone_protocols::{all, find};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::base::fetch::{at_hand, beside_labs, fetched};
use crate::base::parts::retry::Retry;
use crate::sandbox::demos::files::{self, Demo};

static FULL: OnceLock<Index> = OnceLock::new();
static WITHOUT_PROSE: OnceLock<Index> = OnceLock::new();
static DEMOS: OnceLock<Vec<Demo>> = OnceLock::new();
static DEMO_INDEX: OnceLock<Index> = OnceLock::new();

/// The demos that match, best first. Empty until `use_index` has loaded them.
pub(crate) fn find_demos(words: &str) -> Vec<&'static Demo> {
    let Some((demos, index)) = DEMOS.get().zip(DEMO_INDEX.get()) else { return Vec::new() };
    let demo = |hit: Hit<'_>| {
        let Target::Scenario { protocol, title } = hit.target else { return None };
        demos.iter().find(|demo| demo.protocol == protocol.name && demo.title == title)
    };
    index.search(words).into_iter().filter_map(demo).collect()
}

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
    let demos = files::all().await?;
    let demos = DEMOS.get_or_init(|| demos).iter();
    DEMO_INDEX.get_or_init(|| {
        Index::of_demos(
            demos.filter_map(|it| Some((find(&it.protocol)?, it.title.as_str(), it.notes.as_str()))),
        )
    });

    let prose = |wanted: &str| labs.iter().find(|(id, _)| id == wanted).map(|(_, text)| text.as_str());
    Ok(FULL.get_or_init(|| Index::new(all(), prose)))
}

fn without_prose() -> &'static Index {
    WITHOUT_PROSE.get_or_init(|| Index::new(all(), |_| None))
}
