//! The route of a presented lecture. Its address names the current beat.

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_lectures::{Beat, Lecture};
use lightcone_web::base::dom;
use lightcone_web::base::store::Store;
use lightcone_web::base::task::Task;
use lightcone_web::player::Player;
use lightcone_web::state::lecture::{Lecture as Audience, PlayerCommand};
use lightcone_web::state::storage;
use yew::prelude::*;

use super::{Spot, deck, go, href, parse, spot_text};
use crate::class::PracticeStep;
use crate::slide::{self, Slide, place_in_item, use_presenter_window};
use crate::step::keys::use_keys;
use crate::step::sandbox::{mounted, use_player};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub address: AttrValue,
    pub lecture: Rc<Lecture>,
}

#[component]
pub fn Loading(props: &Props) -> Html {
    let beats = use_state_eq(|| None);
    use_effect_with((props.lecture.clone(), beats.setter()), |given| {
        let (lecture, set) = given.clone();
        let task = Task::spawn(async move { set.set(Some(Store::new(deck::load(&lecture).await))) });
        move || drop(task)
    });
    match (*beats).clone() {
        Some(beats) => html! { <Presentation address={props.address.clone()} {beats} /> },
        None => {
            html! { <main class="waiting"><p role="status">{ format!("Loading “{}”…", props.lecture.title) }</p></main> }
        }
    }
}

#[derive(Properties, PartialEq)]
struct PresentationProps {
    address: AttrValue,
    beats: Store<Vec<Beat>>,
}

#[component]
fn Presentation(PresentationProps { address, beats }: &PresentationProps) -> Html {
    let player = use_player(|| beats.get().to_vec());
    use_memo((player.clone(), address.clone()), |given| start(given.clone()));
    let execute =
        use_callback((player.clone(), address.clone()), |order: PlayerCommand, (player, address)| {
            player.execute(order);
            let audience = player.actions.lecture.get();
            audience.window.inspect(|number| _ = storage::Store::PresenterWindow.set(&number.to_string()));
            if audience.on {
                // Replace the URL without adding a history entry, so that the browser's Back button leaves the lecture.
                let _ = window().location().replace(&href(address, Some(spot_of(player))));
            } else {
                go(&href(address, None));
            }
        });
    use_keys(&player.actions, execute.clone());
    use_presenter_window(&player, "lecture", place_of, execute.clone());
    let spot = spot_of(&player);
    let earlier = spots(&player).filter(|other| other.0 < spot.0 && other.2 == 0).count();
    use_memo(href(address, Some(spot)), |route| storage::Store::LastPresented.set(route));
    let exercise = player.beat().in_lab().and_then(|beat| {
        Some(PracticeStep {
            step: earlier + beat.step - beat.first_step,
            beat: Some(beat.part),
            ..PracticeStep::new(beat.source().exercise?)
        })
    });
    html! {
        <main class={classes!("lab", "presented", slide::classes(&player))} data-spot={spot_text(spot)} hidden={!player.actions.lecture.get().on}>
            { mounted(&player, &execute, exercise) }
            <Slide player={player.clone()} {execute} onward={next_lecture(address)} />
        </main>
    }
}

/// Starts at the beat that the address names. The returned listener follows later changes of the address.
fn start((player, address): (Player, AttrValue)) -> EventListener {
    let presenter = storage::Store::PresenterWindow.get().and_then(|number| number.parse().ok());
    player.actions.lecture.set(Audience { on: true, window: presenter, ..Audience::default() });
    let follow = move || {
        let spot = parse(&dom::fragment()).filter(|route| *route.0 == *address).and_then(|route| route.1);
        if let Some(spot) = spot.filter(|&spot| spot != spot_of(&player)) {
            player.go(spots(&player).take_while(|&other| other <= spot).count() - 1);
        }
    };
    follow();
    EventListener::new(&window(), "hashchange", move |_| follow())
}

/// Returns the `Spot` of each beat, in ascending order.
fn spots(player: &Player) -> impl Iterator<Item = Spot> {
    player.beats().iter().scan(None, |before: &mut Option<(Spot, bool)>, beat| {
        let spot = match *before {
            None => (0, 0, 0),
            Some(((slide, ..), _)) if beat.press == 0 => (slide + 1, 0, 0),
            Some(((slide, press, part), true)) => (slide, press, part + 1),
            Some(((slide, press, _), false)) => (slide, press + 1, 0),
        };
        *before = Some((spot, beat.in_lab().is_some_and(|beat| beat.pause.is_some())));
        Some(spot)
    })
}

fn spot_of(player: &Player) -> Spot {
    spots(player).nth(player.index()).unwrap_or_default()
}

fn place_of(player: &Player) -> String {
    let (item, end) = (spot_of(player).0, spots(player).last().unwrap_or_default().0);
    match (1..end).contains(&item) {
        true => format!("item {item} of {} · {}", end - 1, place_in_item(player.beat())),
        false => String::new(),
    }
}

fn next_lecture(address: &str) -> Option<Html> {
    let next = format!("course-{}", address.strip_prefix("course-")?.parse::<usize>().ok()? + 1);
    let title = Lecture::at_address(&next).ok()?.title;
    Some(html! { <a href={href(&next, Some((0, 0, 0)))}>{ format!("Next lecture: {title}") }</a> })
}
