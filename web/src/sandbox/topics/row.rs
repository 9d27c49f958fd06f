//! A row of the search's results, which opens a lab's step or a run.

use gloo::utils::window;
use lightcone_formats::link::Document;
use lightcone_labs::Practice;
use lightcone_labs::search::{Hit, Target, practice_topics};
use lightcone_protocols::{chunk, find};
use lightcone_sim::{ProtocolEntry, Scenario};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::base::site::in_labs;
use crate::sandbox::demos::files::Demo;
use crate::state::actions::Actions;
use crate::state::link;
use crate::state::opening::Opening;

/// The rows that a group shows at first, so that a long group does not bury the others.
const INITIAL_GROUP_ROWS: usize = 4;

/// Opens runs in the surrounding sandbox, or else goes to the sandbox's page.
#[derive(Clone)]
pub struct Opener {
    sandbox: Option<Actions>,
    /// The title of the run whose download failed.
    failed: UseStateHandle<Option<&'static str>>,
}

#[hook]
pub fn use_opener() -> Opener {
    let sandbox = use_context::<Actions>();
    let failed = use_state_eq(|| None);
    Opener { sandbox, failed }
}

impl Opener {
    pub fn row(&self, hit: &Hit<'_>) -> Html {
        let title = hit.target.title();
        match hit.target {
            Target::Lab(lab) => match hit.step {
                Some(step) => {
                    let href = in_labs(&format!("{}/{}", lab.id, step + 1));
                    link_row(&format!("{title} › step {}", step + 1), hit.sentence, href)
                }
                None => link_row(title, hit.sentence, in_labs(&lab.id)),
            },
            Target::Protocol(entry) => self.protocol_row(entry, hit.sentence),
            Target::Scenario { protocol, .. } => {
                self.download_row(hit, move || example_run(protocol.name, title))
            }
        }
    }

    pub(super) fn protocol_row(&self, entry: &'static ProtocolEntry, more: &str) -> Html {
        let open = |actions: &Actions| actions.open.emit(Opening::Protocol(entry.name.to_owned()));
        self.fragment_row(entry.title, more, entry.menu_link().trim_start_matches('#'), open)
    }

    pub(super) fn demo_row(&self, demo: &'static Demo) -> Html {
        let protocol = find(&demo.protocol).map_or("", |entry| entry.title);
        let open = |actions: &Actions| {
            actions.open.emit(if demo.is_sketch() {
                Opening::Link(demo.fragment())
            } else {
                Opening::Moves(demo.text.clone())
            })
        };
        self.fragment_row(&demo.title, &format!("{protocol}. {}", demo.opening), &demo.fragment(), open)
    }

    /// A row that calls `open` in the surrounding sandbox, or else links to `fragment`.
    pub(super) fn fragment_row(
        &self,
        title: &str,
        more: &str,
        fragment: &str,
        open: impl Fn(&Actions) + 'static,
    ) -> Html {
        let Some(actions) = self.sandbox.clone() else {
            return link_row(title, more, format!("{}#{fragment}", dom::home()));
        };
        let onclick = Callback::from(move |_| {
            actions.pop.set(None);
            open(&actions);
        });
        html! { <li>{ button(title, more, onclick) }</li> }
    }

    fn download_row<F>(&self, hit: &Hit<'_>, download: impl Fn() -> F + 'static) -> Html
    where
        F: Future<Output = Option<Document>> + 'static,
    {
        let title = hit.target.title();
        let opener = self.clone();
        let onclick = Callback::from(move |event: MouseEvent| {
            // Keep the list open, so that it can report a failure.
            event.stop_propagation();
            opener.failed.set(None);

            let opener = opener.clone();
            let document = download();
            spawn_local(async move {
                match document.await {
                    Some(document) => opener.open(document),
                    None => opener.failed.set(Some(title)),
                }
            });
        });
        html! {
            <li>
                { button(title, hit.sentence, onclick) }
                if *self.failed == Some(title) {
                    <p role="alert">{ "This run could not be loaded. Choose it again to try once more." }</p>
                }
            </li>
        }
    }

    fn open(&self, document: Document) {
        let Some(actions) = &self.sandbox else {
            let _ = window().location().assign(&format!("{}#{}", dom::home(), link::fragment(&document)));
            return;
        };
        actions.pop.set(None);
        actions.open.emit(Opening::Document(Box::new(document)));
    }
}

async fn example_run(protocol: &str, title: &str) -> Option<Document> {
    chunk::fetch(&Scenario::new(protocol, 1)).await.ok()?;
    let examples = (find(protocol)?.info.examples)();
    let (_, scenario) = examples.into_iter().find(|(name, _)| *name == title)?;
    Some(Document::from(scenario))
}

/// The topics of practice that the words ask for, and then the practice page.
pub fn practice_rows(words: &str) -> Vec<Html> {
    let Some(topics) = practice_topics(words) else { return Vec::new() };
    let topic = |it: Practice| {
        link_row(it.title(), "Practise this topic.", in_labs(&format!("practice/{}", it.name())))
    };
    let page = link_row(
        "Practice",
        "Exam questions by chapter, or ten mixed ones with a score.",
        in_labs("practice"),
    );
    topics.into_iter().map(topic).chain([page]).collect()
}

pub(super) fn group(title: &'static str, mut rows: Vec<Html>) -> Html {
    let rest = rows.split_off(rows.len().min(INITIAL_GROUP_ROWS));
    html! {
        <section aria-label={title} hidden={rows.is_empty()}>
            <h3>{ title }</h3>
            <ul>{ for rows }</ul>
            <details hidden={rest.is_empty()}>
                // Stop this click here, because a click that reaches the list closes it.
                <summary onclick={|event: MouseEvent| event.stop_propagation()}>{ format!("{} more", rest.len()) }</summary>
                <ul>{ for rest }</ul>
            </details>
        </section>
    }
}

pub(super) fn link_row(title: &str, more: &str, href: String) -> Html {
    html! { <li><a {href}><b>{ title.to_owned() }</b>{ more.to_owned() }</a></li> }
}

fn button(title: &str, more: &str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" {onclick}><b>{ title.to_owned() }</b>{ more.to_owned() }</button> }
}
