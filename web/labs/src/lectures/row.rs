//! An item in a lecture's outline: its picture, its title and its buttons, and below them its editor.

use lightcone_lectures::{Item, TextSlide};
use lightcone_web::base::dom;
use lightcone_web::base::icons::Sign;
use lightcone_web::base::parts::button::Button;
use lightcone_web::base::task::{self, Task};
use yew::prelude::*;

use super::deck::{fetch, registry};
use super::editing::Edit;
use super::item_editor::ItemEditor;
use super::outline::present_on_click;
use crate::base::thumbnail::Thumbnail;
use crate::gallery::picture::{Picture, fragment_of};
use crate::slide;

/// The type of the data of a dragged row, which is its index.
const DRAGGED: &str = "application/x-lightcone-item";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub address: AttrValue,
    pub item: Item,
    pub index: usize,
    pub count: usize,
    pub is_open: bool,
    pub is_own: bool,
    pub edit: Callback<Edit>,
}

#[component]
pub fn Row(props: &Props) -> Html {
    let &Props { ref address, ref item, index, count, is_open, is_own, ref edit } = props;
    let number = index + 1;
    let is_target = use_state_eq(|| false);
    let mistake = use_mistake(item);

    let button = |sign, label: String, change: Edit, focus: String| {
        let edit = edit.clone();
        let onclick = Callback::from(move |_| {
            edit.emit(change.clone());
            // The row may now be at an end of the list, where its button is disabled, or it may be gone.
            let selector = format!(".lectures [aria-label=\"{focus}\"]");
            gloo::timers::callback::Timeout::new(0, move || dom::focus(&selector)).forget();
        });
        Button::new(sign, label, onclick).class("quiet")
    };
    let moved = |to: usize, way: &str| {
        let way = if to == 0 {
            "down"
        } else if to + 1 == count {
            "up"
        } else {
            way
        };
        format!("Move item {} {way}", to + 1)
    };
    let above = index.saturating_sub(1);
    let buttons = is_own.then(|| html! {
        <>
            { button(Sign::Up, format!("Move item {number} up"), Edit::Move(index, above), moved(above, "up")).disabled(index == 0).html() }
            { button(Sign::Down, format!("Move item {number} down"), Edit::Move(index, number), moved(number, "down")).disabled(number == count).html() }
            { button(Sign::Cross, format!("Remove item {number}"), Edit::Remove(index), "Undo".to_owned()).html() }
        </>
    });

    let ondragstart = move |event: DragEvent| {
        event.data_transfer().iter().for_each(|data| _ = data.set_data(DRAGGED, &index.to_string()));
    };
    let hover = |is_over: bool| {
        let is_target = is_target.setter();
        move |_: DragEvent| is_target.set(is_over && is_own)
    };
    let ondrop = {
        let (edit, is_target) = (edit.clone(), is_target.setter());
        move |event: DragEvent| {
            is_target.set(false);
            if let Some(from) =
                event.data_transfer().and_then(|data| data.get_data(DRAGGED).ok()?.parse().ok())
            {
                event.prevent_default();
                event.stop_propagation();
                edit.emit(Edit::Move(from, index));
            }
        }
    };

    let ontoggle = edit.reform(move |_| Edit::Open((!is_open).then_some(index)));
    html! {
        <li data-kind={item.keyword()} class={classes!(is_target.then_some("drop-target"))} ondragover={hover(true)} ondragleave={hover(false)} {ondrop}>
            <div class="item-head" draggable={is_own.to_string()} {ondragstart}>
                <span class="small item-number">{ number }</span>
                <div class="item-picture" aria-hidden="true" onclick={ontoggle.clone()}>{ thumbnail(item) }</div>
                <button type="button" class="item-name" aria-expanded={is_open.to_string()} onclick={ontoggle}>
                    <b>{ item.label() }</b>
                    <span class="small">{ format!("{} · {}", item.keyword(), if is_open { "close" } else if is_own { "edit" } else { "look" }) }</span>
                </button>
                <div class="item-buttons">
                    { Button::new(Sign::Screen, format!("Present from item {number}"), present_on_click(address, (number, 0, 0))).class("quiet").html() }
                    { buttons }
                </div>
            </div>
            { warnings(item) }
            <p class="wrong" hidden={is_open || mistake.is_none()}>{ mistake.map(|line| format!("This item cannot be played: line {line} has a mistake.")) }</p>
            if is_open {
                <ItemEditor item={item.clone()} {index} edit={is_own.then(|| edit.clone())} />
            }
        </li>
    }
}

/// The first line of the item's text that cannot be played.
#[hook]
fn use_mistake(item: &Item) -> Option<usize> {
    let found = use_state_eq(|| None::<(Item, usize)>);
    let set = found.setter();
    use_effect_with(item.clone(), |item| {
        let item = item.clone();
        let task = Task::spawn(async move {
            if item.text().is_some() && fetch(&item).await.is_ok() {
                task::pause(|| ()).await;
                set.set(item.mistake(&registry()).map(|mistake| (item, mistake.line)));
            }
        });
        move || drop(task)
    });
    found.as_ref().filter(|(own, _)| own == item).map(|&(_, line)| line)
}

fn thumbnail(item: &Item) -> Html {
    match (item, fragment_of(item)) {
        (Item::Slide(text), _) => slide::words(&TextSlide::read(text)),
        (Item::Lab { lab, .. }, _) => {
            html! { <><Thumbnail key={&*lab.id} id={lab.id.as_str()} plays=false /></> }
        }
        (_, fragment) => {
            html! { <>{ for fragment.map(|fragment| html! { <Picture key={fragment.clone()} fragment={fragment.clone()} /> }) }</> }
        }
    }
}

fn warnings(item: &Item) -> Html {
    let warnings = item.warnings(&registry());
    html! {
        <div class="small item-warnings" role="note" aria-label="Warnings" hidden={warnings.is_empty()}>
            { for warnings.iter().map(|it| html! { <p>{ format!("Line {} of the sketch: {}.", it.line, it.text) }</p> }) }
        </div>
    }
}
