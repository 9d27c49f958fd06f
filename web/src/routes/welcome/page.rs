//! The welcome's text and layout, and the way from it into the sandbox.

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::window;
use yew::platform::spawn_local;
use yew::prelude::*;

use super::demo::Demo;
use super::runs::FAULTS;
use crate::base::hooks::media::{NARROW, use_media};
use crate::base::hooks::store::use_store;
use crate::base::icons::{Sign, icon};
use crate::base::idle::Busy;
use crate::base::lazy::{self, Lazy};
use crate::base::site::SANDBOX;
use crate::player;
use crate::routes::bar::site_bar;
use crate::routes::first::{First, Loading};
use crate::sandbox::hooks::pausing::use_pausing;
use crate::sandbox::open::ready;
use crate::sandbox::popped::Overlay;
use crate::sandbox::reading::SLOW_MS;
use crate::sandbox::sketch;
use crate::state::actions::Actions;
use crate::state::config::Config;
use crate::state::doc::{BannerAction, Wait};
use crate::state::preferences::use_dark;
use crate::state::storage::Store;

lazy::chunk! {
    static MENU: welcome_menu(()) = |()| html! { <Overlay /> };
}

#[derive(Properties, PartialEq)]
pub(crate) struct DoorProps {
    pub load: Callback<First, Loading>,
}

/// Shows the welcome until the reader opens a run, and the sandbox from then on.
#[component]
pub(crate) fn Door(DoorProps { load }: &DoorProps) -> Html {
    let sandbox = use_state(|| None::<Html>);
    let show = use_callback(sandbox.setter(), |html, sandbox| sandbox.set(Some(html)));
    (*sandbox).clone().unwrap_or_else(|| html! { <Welcome load={load.clone()} {show} /> })
}

#[derive(Clone, Properties, PartialEq)]
struct Props {
    load: Callback<First, Loading>,
    /// Replaces the welcome with the sandbox.
    show: Callback<Html>,
}

/// Loads the sandbox while the welcome stays up, and then shows it.
fn enter(actions: &Actions, way: &Props, first: First) {
    let actions = actions.clone();
    let way = way.clone();
    let busy = Busy::begin();
    spawn_local(async move {
        let waiting = actions.clone();
        let slow = Timeout::new(SLOW_MS, move || {
            waiting.banner(BannerAction::Await(Some(Wait::Code("the sandbox"))))
        });
        match way.load.emit(first.clone()).await {
            Ok(sandbox) => way.show.emit(sandbox),
            // The address has changed already. The page's start reports the failure, and offers to try again.
            Err(_) if first == First::Address => drop(window().location().reload()),
            Err(part) => actions
                .complain_of_download(format!("{part} could not be loaded: a download failed. Try again.")),
        }
        drop((slow, busy));
    });
}

fn stores(way: &Props) -> Actions {
    let first = ready(1, &FAULTS[0].document());
    let config = Config { has_storage: true, ..player::config() };
    let actions = Actions::new(first.expect("the welcome's run is valid"), config);

    let stores = actions.clone();
    let way = way.clone();
    Actions { open: Callback::from(move |opening| enter(&stores, &way, First::Opening(opening))), ..actions }
}

#[component]
fn Welcome(way: &Props) -> Html {
    let actions = (*use_memo(way.clone(), stores)).clone();
    use_memo((actions.clone(), way.clone()), |both| {
        let (actions, way) = both.clone();
        EventListener::new(&window(), "hashchange", move |_| enter(&actions, &way, First::Address))
    });
    sketch::use_paste(&actions);
    let ondrop = use_callback((actions.clone(), way.clone()), |event: DragEvent, (actions, way)| {
        event.prevent_default();
        if let Some(files) =
            event.data_transfer().and_then(|data| data.files()).filter(|files| files.length() > 0)
        {
            enter(actions, way, First::Files(files));
        }
    });
    use_pausing(&actions);
    let has_menu = use_store(&actions.pop).is_some();
    let shade = use_store(&actions.preferences).shade;
    let (dark, narrow) = (use_dark(shade), use_media(NARROW));
    let class = classes!(
        "page",
        "welcome",
        "no-tools",
        if dark { "dark" } else { "light" },
        narrow.then_some("narrow")
    );
    html! {
        <ContextProvider<Actions> context={actions.clone()}>
            <div class="sandbox" ref={actions.root.clone()} ondragover={|event: DragEvent| event.prevent_default()} {ondrop}>
                <div {class}>
                    { site_bar(None, Html::default()) }
                    <main class="welcome-main">
                        { pitch() }
                        <Demo {narrow} {dark} />
                        { ways() }
                    </main>
                    if has_menu { <div class="popped"><Lazy part={MENU.with(())} /></div> }
                </div>
            </div>
        </ContextProvider<Actions>>
    }
}

fn pitch() -> Html {
    let (verb, course) = match Store::Progress.at("").get() {
        Some(_) => ("Continue", "labs/"),
        None => ("Start", "labs/#course"),
    };
    html! {
        <div class="pitch">
            <h1>{ "See how distributed systems fail." }</h1>
            <p>{ "A simulator that draws space-time diagrams of Raft, Paxos and two-phase commit. Cut the network, crash a node or skew a clock, and follow what happens, message by message." }</p>
            <div class="row">
                <a class="button strong" href={course}>{ verb }{ " the course" }</a>
                <a class="button" href={SANDBOX}>{ "Open the sandbox" }</a>
            </div>
            <p class="small">{ "15 labs, about four hours. No account, and nothing to install." }</p>
        </div>
    }
}

fn ways() -> Html {
    let link = |href: &'static str, text: &'static str| html! { <a {href}>{ text }{ icon(Sign::Right) }</a> };
    html! {
        <div class="ways">
            <section>
                <h2>{ "Learn" }</h2>
                <p>{ "Predict what a run will do, watch it, then break it. From clocks to overload." }</p>
                { link("labs/#practice", "Practise for an exam") }
            </section>
            <section>
                <h2>{ "Teach" }</h2>
                <p>{ "Demos of every protocol, whole lectures, slides and homework." }</p>
                { link("labs/#manual/teach", "Your first lecture in ten minutes") }
            </section>
            <section>
                <h2>{ "Build" }</h2>
                <p>{ "Write a protocol in forty lines of JavaScript, or bring the log of a real system." }</p>
                { link("#own", "Write a protocol") }
            </section>
        </div>
    }
}
