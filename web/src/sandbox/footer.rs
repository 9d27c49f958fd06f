//! The parts below the diagram: the caption of a presentation, the transport, menus, and the announcement for screen readers.

use yew::prelude::*;

use super::holds_all;
use crate::actions::use_actions;
use crate::hooks::computing::use_computing;
use crate::hooks::html::use_html;
use crate::hooks::playback::use_playback;
use crate::hooks::store::use_store;
use crate::lab::place::is_labs;
use crate::lazy::Lazy;
use crate::player::stage::{STAGE, StageProps};
use crate::popped::Overlay;
use crate::top::bar::slim_buttons;
use crate::top::chrome::Chrome;
use crate::top::teach::use_scenes;
use crate::transport::caption::use_caption;
use crate::transport::verbs::verbs;
use crate::transport::{HealthData, Transport, keys, speeds, transport};
use crate::words;

#[derive(Properties, PartialEq)]
pub struct FooterProps {
    pub chrome: Chrome,
    pub lesson: Option<String>,
}

#[component]
pub fn Footer(FooterProps { chrome, lesson }: &FooterProps) -> Html {
    let actions = use_actions();
    let (work, pop) = (use_store(&actions.work), use_store(&actions.pop));
    let (speed, lecture) = (use_store(&actions.preferences).speed, *use_store(&actions.lecture));
    let notable = use_playback(&work, speed, actions.shown.clone());
    use_computing(&work);
    use_scenes(&actions, &work);
    let caption = use_caption(&work, &notable);
    let stage = if (lecture.on || lecture.window.is_some()) && !is_labs() {
        let with =
            StageProps { work: work.clone(), lecture, caption: caption.clone(), lesson: lesson.clone() };
        html! { <Lazy key="stage" part={STAGE.with(with)} /> }
    } else {
        html! { <div key="stage" hidden=true /> }
    };
    let keys = use_html(work.playing, || keys(&actions, work.playing));
    let speeds = use_html(speed, || speeds(&actions, speed));
    let buttons =
        use_html((chrome.clone(), work.run.clone(), work.can_undo(), holds_all(&work), pop.clone()), || {
            html! {
                <>
                    if chrome.has_verbs { { verbs(&actions, &work, &pop) } }
                    if chrome.is_slim { { slim_buttons(&actions, chrome, &work, &pop) } }
                </>
            }
        });
    let shown = Transport {
        caption,
        now: work.now,
        when: words::moment(work.run.session().trace(), work.now.at),
        until: work.scenario.until,
        place: work.place(),
        is_done: work.run.is_done(),
        computing: work.computing(),
        keys,
        quiz: work.hides(),
        speeds,
        health: HealthData::at(&*work.run.session(), work.now),
        buttons,
    };
    html! {
        <>
            { stage }
            { transport(&actions, &shown) }
            <Overlay />
            <p class="unseen" aria-live="polite" role="log" data-said={work.announcement.count.to_string()}>{ work.announcement.text.clone() }</p>
        </>
    }
}
