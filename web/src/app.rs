//! The page as a whole: it holds the stores and hands each part what it needs.

use std::rc::Rc;

use lightcone_sim::recorded::is_recorded;
use web_sys::DragEvent;
use yew::prelude::*;

use crate::actions::{Actions, Goes, Pop};
use crate::chart::charts;
use crate::commands::{Open, use_commands};
#[doc(hidden)]
pub use crate::compat::app::*;
use crate::diagram::beside::{BESIDE, BesideProps, Lit};
use crate::diagram::other::Elsewhere;
use crate::diagram::over::{OVER, OverProps};
use crate::diagram::pane::Pane;
use crate::diagram::plan::Shown;
use crate::dom;
use crate::hooks::address::{Books, Shelf, at_start, picked, use_address};
use crate::hooks::computing::use_computing;
use crate::hooks::media::{DARK, NARROW, use_hall_px, use_media};
use crate::hooks::pausing::use_pausing;
use crate::hooks::player::use_player;
use crate::lazy::Lazy;
use crate::lecture::choices::choices;
use crate::lecture::stage::{STAGE, StageProps};
use crate::lecture::state::Lecture;
use crate::panels::consistency::use_marks;
use crate::panels::explore::use_written;
use crate::panels::side::{SideProps, panels};
use crate::popped;
use crate::sketch::{self, EditorProps};
use crate::store::gesture;
use crate::store::look::{Look, ViewKind};
use crate::store::pick::Pick;
use crate::store::preferences::{Preferences, Shade};
use crate::store::run::Run;
use crate::store::verdict::Chosen;
use crate::store::work::Work;
use crate::top::banner::banners;
use crate::top::bar::{Bar, slim_buttons};
use crate::top::chrome::Chrome;
use crate::top::options::order;
use crate::top::teach::{NOTES, is_answered, teach, use_lesson, use_scenes};
use crate::transport::caption::use_caption;
use crate::transport::progress::progress;
use crate::transport::verbs::verbs;
use crate::transport::{HealthData, Transport, transport};
use crate::views::sights::offered;
use crate::views::{VIEW, ViewProps};
use crate::words;

/// How much larger text before an audience becomes on request.
const LARGER: f64 = 1.25;

/// The page. It reads the address once, and says so if nothing at all can be opened.
#[component]
pub fn App() -> Html {
    let shelf = use_mut_ref(Books::empty);
    let first = use_memo((), |()| at_start(&shelf));
    match &*first {
        Some((work, look)) => html! {
            <Page shelf={Kept(shelf)} work={work.clone()} look={look.clone()} />
        },
        None => html! { <main><h1>{ "Lightcone" }</h1><p>{ "There is no protocol to open." }</p></main> },
    }
}

/// The shelf as a property: it is the same for the page's whole life.
#[derive(Clone)]
struct Kept(Shelf);

impl PartialEq for Kept {
    fn eq(&self, other: &Kept) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

#[derive(Properties, PartialEq)]
struct PageProps {
    shelf: Kept,
    work: Work,
    look: Look,
}

#[component]
fn Page(props: &PageProps) -> Html {
    let work = use_reducer(|| props.work.clone());
    let look = use_reducer(|| props.look.clone());
    let preferences = use_reducer(Preferences::recall);
    let pick = use_state_eq(|| picked(&props.work, &props.look));
    let pop = use_state_eq(|| None::<Pop>);
    let chosen = use_state_eq(|| None::<Chosen>);
    let marks = use_marks(&chosen);
    let narrow = use_media(NARROW);
    let dark_system = use_media(DARK);
    let shelf = props.shelf.0.clone();
    let open = use_address(shelf.clone(), &work, &look, pick.setter());
    let lecture = use_reducer(Lecture::default);
    let number = *use_memo((), |()| dom::chance());
    let actions = Actions {
        lecture: lecture.dispatcher(),
        work: work.dispatcher(),
        look: look.dispatcher(),
        preferences: preferences.dispatcher(),
        pick: pick.setter(),
        pop: pop.setter(),
        chosen: chosen.setter(),
        open: open.clone(),
    };
    let shown = use_memo((), |()| Shown::default());
    let notable = use_player(&work, preferences.speed, (*shown).clone());
    use_computing(&work);
    let taught = look.lesson.clone().filter(|_| !dom::is_framed());
    let lesson = use_lesson(&actions, &taught);
    use_scenes(&actions, &work);
    use_pausing(&actions, &pop);
    use_written(&look);
    sketch::use_paste(&open);
    use_effect_with(look.opens.stop == Some(work.now), {
        let (work, look, pick) = (work.clone(), look.clone(), pick.setter());
        move |&has_arrived| {
            if has_arrived {
                pick.set(picked(&work, &look));
            }
        }
    });
    let picked = use_gone(&work.run, &pick);
    let is_open = Open { pick: picked, pop: (*pop).clone(), is_lit: look.search.request.is_some() };
    use_commands(&actions, &work, is_open, (*lecture, number), preferences.keyless);
    // An open menu belongs to the document before, or would cover a run that plays at once.
    use_effect_with((work.number, look.opens.plays.then_some(look.replaced)), {
        let pop = pop.setter();
        move |_| pop.set(None)
    });

    let lit = use_state_eq(|| None::<Lit>);
    let onlit = use_callback((), {
        let set = lit.setter();
        move |lit, ()| set.set(lit)
    });
    let elsewhere = use_state_eq(|| None::<Elsewhere>);
    let onelsewhere = use_callback((), {
        let set = elsewhere.setter();
        move |elsewhere, ()| set.set(elsewhere)
    });
    let lanes = order(&look, &work);
    let dark = match preferences.shade {
        Shade::Auto => dark_system,
        Shade::Light => false,
        Shade::Dark => true,
    };
    let is_bare = lecture.on || (look.bare && dom::is_framed());
    // A lab's text is about the diagram, so its selection opens no panel.
    let is_lab_pick = dom::is_framed() && picked == look.opens.pick;
    let is_looking = picked.is_some() && !is_lab_pick;
    let chrome = Chrome::new(&work, &look, &preferences, is_looking || elsewhere.is_some());
    let is_choosing = is_bare
        && (lecture.on || (chrome.is_slim && chrome.shows("next")))
        && gesture::holds_all(&*work.run.session(), work.now);
    let mut class = classes!(
        "page",
        if dark { "dark" } else { "light" },
        preferences.large.then_some("large"),
        chrome.classes(),
        is_looking.then_some("looking"),
        is_choosing.then_some("choosing"),
        narrow.then_some("narrow"),
        dom::is_framed().then_some("framed"),
        is_bare.then_some("presenting large"),
        // A class, and no `:has()` in the sheet: with that, each mark that comes or goes restyles the whole page.
        (lecture.on && lecture.laser).then_some("pointing"),
    );
    // Pinned notes are the speaker's as soon as they have a window of their own.
    class.push((lecture.on && lecture.notes).then_some("noted"));
    let hall_px = use_hall_px() * if preferences.large { LARGER } else { 1.0 };
    let (text_px, size) = match (lecture.on, is_bare) {
        (true, _) => (hall_px, format!("font-size: {hall_px}px")),
        (false, true) => (hall_px, String::new()),
        (false, false) => (preferences.text_px(), String::new()),
    };
    let computing = work.computing();
    class.push(computing.filter(|computing| computing.is_awaited).map(|_| "awaiting"));
    let caption = use_caption(&work, &notable);
    let keys = Transport {
        caption: caption.clone(),
        now: work.now,
        when: words::moment(work.run.session().trace(), work.now.at),
        until: work.scenario.until,
        place: work.place(),
        is_done: work.run.is_done(),
        computing,
        playing: work.playing,
        quiz: work.hides(),
        speed: preferences.speed,
        health: HealthData::at(&*work.run.session(), work.now),
        buttons: html! {
            <>
                if chrome.has_verbs { { verbs(&actions, &work, &pop) } }
                if chrome.is_slim { { slim_buttons(&actions, &chrome, &work, &pop) } }
            </>
        },
    };
    let options_open = *pop == Some(Pop::Options);
    let sight = offered(look.sight, &*work.run.session());
    let compared = work.branches.shown().filter(|_| sight == ViewKind::SpaceTime).cloned();
    // Two logs have no time in common on which they could lie over one another.
    let is_over = preferences.over && !is_recorded(&work.scenario);
    let (compared, over) = if is_over { (None, compared) } else { (compared, None) };
    class.push(compared.as_ref().map(|_| "comparing"));
    let with =
        EditorProps { work: work.clone(), shown: (*shown).clone(), stamps: look.view.stamps, pick: picked };
    let editor = sketch::editor(with, !is_bare && compared.is_none());
    class.push(taught.as_ref().map(|_| "teaching"));
    let sight = match (sight, over) {
        (ViewKind::SpaceTime, Some(branch)) => {
            let (work, look, shown) = (work.clone(), look.clone(), (*shown).clone());
            let with = OverProps {
                branch,
                work,
                look,
                text_px,
                narrow,
                pick: picked,
                options_open,
                shown,
                onelsewhere: onelsewhere.clone(),
            };
            html! { <Lazy key="over" part={OVER.with(with)} /> }
        }
        (ViewKind::SpaceTime, None) => html! {
            <Pane key="space-time" work={work.clone()} look={look.clone()} {text_px} pick={picked} {narrow} {options_open} {dark} {marks} shown={(*shown).clone()} lit={(*lit).clone()} />
        },
        (sight, _) => {
            shown.clear();
            let chosen = sight != props.look.sight;
            let (work, look, lanes) = (work.clone(), look.clone(), lanes.clone());
            let with =
                ViewProps { sight, work, look, text_px, pick: picked, lanes, narrow, options_open, chosen };
            html! { <Lazy key="view" part={VIEW.with(with)} /> }
        }
    };
    let beside = match compared {
        Some(branch) => {
            let (work, look) = (work.clone(), look.clone());
            let with =
                BesideProps { branch, work, look, text_px, narrow, dark, pick: picked, onlit, onelsewhere };
            html! { <Lazy key="beside" part={BESIDE.with(with)} /> }
        }
        None => html! { <span key="alone" hidden=true /> },
    };
    let charts = charts(&work, &look, text_px, dom::is_framed() || look.lesson.is_some());
    class.push(charts.as_ref().map(|_| "charted"));
    let stage = if lecture.on || lecture.notes {
        let prose = lesson.iter().flat_map(|lesson| NOTES.into_iter().zip(lesson.notes()));
        let prose = prose.map(|(word, note)| format!("{word}: {note}")).collect();
        let ask = lesson.as_ref().filter(|lesson| !is_answered(&***lesson, &work));
        let with = StageProps {
            actions: actions.clone(),
            work: work.clone(),
            lecture: *lecture,
            number,
            caption,
            prose,
            lesson: taught.clone(),
            ask: ask.map(|lesson| lesson.notes()[1].to_owned().into()),
        };
        html! { <Lazy key="stage" part={STAGE.with(with)} /> }
    } else {
        html! { <div key="stage" hidden=true /> }
    };
    let side = panels(SideProps {
        work: work.clone(),
        preferences: Rc::new((*preferences).clone()),
        pick: picked,
        is_lab_pick,
        elsewhere: (*elsewhere).clone(),
        lanes: lanes.clone(),
        narrow,
        request: look.search.request,
        written: look.written.clone(),
        only: chrome.only.clone(),
    });
    html! {
        <ContextProvider<Actions> context={actions.clone()}>
            <div {class} ~style={size} ondragover={Callback::from(|event: DragEvent| event.prevent_default())} ondrop={dropped(actions.clone())}>
                if !chrome.is_slim {
                    <Bar scenario={work.scenario.clone()} origin={work.origin.clone()} can_undo={work.can_undo()} can_redo={work.can_redo()} chrome={chrome.clone()} pop={(*pop).clone()} lesson={taught.clone()} />
                }
                { teach(&actions, &taught, &lesson, &work) }
                { banners(&actions, &work) }
                <main class="main">
                    { editor }
                    { sight }
                    { beside }
                    { charts.unwrap_or_else(|| html! { <span key="no charts" hidden=true /> }) }
                    { progress(&actions, computing) }
                    { side }
                    { if is_choosing { choices(&actions, &work) } else { html! { <span key="no choices" hidden=true /> } } }
                </main>
                { stage }
                { transport(&actions, &keys) }
                <div class="popped">{ popped::overlay(&actions, (&pop, picked), &work, &look, &preferences, &lanes, (shelf, (*shown).clone())) }</div>
                <p class="unseen" aria-live="polite" role="log" data-said={work.announcement.count.to_string()}>{ work.announcement.text.clone() }</p>
            </div>
        </ContextProvider<Actions>>
    }
}

/// Files that were dropped on the page.
fn dropped(actions: Actions) -> Callback<DragEvent> {
    Callback::from(move |event: DragEvent| {
        event.prevent_default();
        actions.take(event.data_transfer().and_then(|data| data.files()), Goes::Here);
    })
}

/// Clears the selection once an edit or undo has replaced the selected item.
#[hook]
fn use_gone(run: &Run, pick: &UseStateHandle<Option<Pick>>) -> Option<Pick> {
    let before = use_mut_ref(|| run.clone());
    let before = before.replace(run.clone());
    let is_same = |pick: &Pick| pick.is_same(before.session().trace(), run.session().trace());
    let picked = pick.filter(|pick| before == *run || is_same(pick));
    if picked != **pick {
        pick.set(None);
    }
    picked
}
