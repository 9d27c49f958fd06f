//! A lecture's outline. The reader's own lecture can be edited here.

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_lectures::{Item, Lecture};
use lightcone_web::base::dom;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::parts::button::Button;
use lightcone_web::base::parts::pick_list::PickList;
use lightcone_web::routes::lab::place::Place;
use lightcone_web::sandbox::top::share::mine::{self, MINE};
use lightcone_web::state::storage::Store;
use yew::prelude::*;

use super::deck::registry;
use super::export::{Export, Slides};
use super::{Spot, go, href, parse, read};

/// A change to the reader's lecture. Items are numbered from 0.
#[derive(Clone)]
enum Edit {
    Name(String),
    Text(usize, String),
    Swap(usize, usize),
    Remove(usize),
    Append(Item),
    Replace(Rc<Lecture>),
}

impl Edit {
    /// The selector of the element to focus after this edit. `count` is the number of items after the edit.
    fn focus(&self, count: usize) -> Option<String> {
        let label = match *self {
            Edit::Append(Item::Lab { .. }) => return None,
            Edit::Append(_) => format!("Text of item {count}"),
            // Keep the focus on the moved item's button. At either end of the list, only the opposite button is
            // enabled.
            Edit::Swap(from, to) if to + 1 == count || (0 < to && to < from) => {
                format!("Move item {} up", to + 1)
            }
            Edit::Swap(_, to) => format!("Move item {} down", to + 1),
            Edit::Remove(place) if place == count => "Undo".to_owned(),
            Edit::Replace(_) if count > 0 => "Present".to_owned(),
            _ => return None,
        };
        Some(format!(".lectures [aria-label=\"{label}\"]"))
    }

    fn apply(self, lecture: &mut Lecture) {
        let items = &mut lecture.items;
        match self {
            Edit::Name(name) if !name.trim().is_empty() => lecture.title = name,
            Edit::Text(index, new) => match items.get_mut(index) {
                Some(Item::Title(text) | Item::Note(text)) if !new.trim().is_empty() => *text = new,
                Some(item) => item.rename(&new),
                None => {}
            },
            Edit::Swap(one, other) if one.max(other) < items.len() => items.swap(one, other),
            Edit::Remove(index) if index < items.len() => drop(items.remove(index)),
            Edit::Append(item) => items.push(item),
            Edit::Replace(other) => *lecture = (*other).clone(),
            Edit::Name(_) | Edit::Swap(..) | Edit::Remove(_) => {}
        }
    }
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub address: AttrValue,
    /// The lecture, as it was when the outline opened.
    pub lecture: Rc<Lecture>,
}

#[component]
pub fn Outline(props: &Props) -> Html {
    let (address, is_mine) = (&props.address, props.address == MINE);
    let lecture = use_state_eq(|| props.lecture.clone());
    let (before, trouble) = (use_state_eq(|| None::<Rc<Lecture>>), use_state_eq(|| ""));
    use_effect_with(is_mine, {
        let (set, before) = (lecture.setter(), before.setter());
        move |&is_mine| {
            // Adopt edits from other tabs. Also clear the undo state, because an undo would overwrite those edits.
            let follow = move |event: &Event| {
                if Store::Lecture.is_changed_by(event)
                    && let Ok(lecture) = read(MINE)
                {
                    set.set(Rc::new(lecture));
                    before.set(None);
                }
            };
            let listener = is_mine.then(|| EventListener::new(&window(), "storage", follow));
            move || drop(listener)
        }
    });
    let focus = use_focus();
    let edit = use_callback(
        (lecture.setter(), before.setter(), trouble.setter()),
        move |edit: Edit, (set, before, trouble)| {
            let Ok(old) = read(MINE) else { return };
            let (mut new, is_removal) = (
                old.clone(),
                matches!(edit, Edit::Remove(_))
                    || matches!(&edit, Edit::Replace(new) if new.items.is_empty()),
            );
            edit.clone().apply(&mut new);
            match mine::store(&new.to_string()) {
                Ok(()) => {
                    let selector = edit.focus(new.items.len());
                    set.set(Rc::new(new));
                    before.set(is_removal.then(|| Rc::new(old)));
                    trouble.set("");
                    focus.emit(selector);
                }
                Err(why) => trouble.set(why),
            }
        },
    );
    let last = Store::LastPresented.get().unwrap_or_default();
    let last = parse(&last).filter(|last| *address == last.0).and_then(|last| last.1);
    let last = last.filter(|spot| (1..=lecture.items.len()).contains(&spot.0));
    let count = lecture.items.len();
    let row = |(place, item)| row(address, (place, count), item, is_mine.then_some(&edit));
    html! {
        <div>
            <h1 class={is_mine.then_some("unseen")}>{ &lecture.title }</h1>
            if is_mine {
                <input class="lecture-name" aria-label="Name of the lecture" value={lecture.title.clone()} onchange={edit.reform(|event| Edit::Name(dom::value(&event)))} />
            }
            <div class="row">
                { Button::new(Sign::Screen, "Present", present_on_click(address, (0, 0, 0))).worded().class("strong").disabled(count == 0).html() }
                <span hidden={last.is_none()}>{ last.map(|spot| Button::new(Sign::Play, format!("Continue at item {}", spot.0), present_on_click(address, spot)).worded().html()) }</span>
                <span hidden={is_mine}>{ copy_button(&lecture, trouble.setter()) }</span>
                <span class="small">{ format!("About {} min", lecture.minutes()) }</span>
            </div>
            <p class="home-lead" hidden={count > 0}>{ "This lecture is empty. Add a lab below. Or, in any lab, demo, run or sketch, choose Share, then Add to lecture." }</p>
            <ol class="lecture-items" aria-label="Items">{ for lecture.items.iter().enumerate().map(row) }</ol>
            <div class="row" hidden={!is_mine}>{ is_mine.then(|| tools(&edit, (*before).clone())) }</div>
            <p class="small" role="alert">{ *trouble }</p>
            <Slides lecture={(*lecture).clone()} />
            <Export lecture={(*lecture).clone()} />
        </div>
    }
}

/// Returns a callback that focuses a selector after the next render.
#[hook]
fn use_focus() -> Callback<Option<String>> {
    let (wanted, render) = (use_mut_ref(|| None::<String>), use_force_update());
    use_effect({
        let wanted = wanted.clone();
        move || wanted.take().iter().for_each(|selector| dom::focus(selector))
    });
    Callback::from(move |selector| {
        wanted.replace(selector);
        render.force_update();
    })
}

fn present_on_click(address: &str, spot: Spot) -> Callback<MouseEvent> {
    let href = href(address, Some(spot));
    Callback::from(move |_| {
        dom::full_screen(true);
        go(&href);
    })
}

fn copy_button(lecture: &Lecture, trouble: UseStateSetter<&'static str>) -> Html {
    let text = lecture.to_string();
    let onclick = Callback::from(move |_| {
        let own = read(MINE).ok().filter(|own| !own.items.is_empty() && own.to_string() != text);
        let question =
            |own: Lecture| format!("Replace your lecture “{}”? The browser keeps only one.", own.title);
        if own.is_none_or(|own| gloo::dialogs::confirm(&question(own))) {
            mine::store(&text).map_or_else(|why| trouble.set(why), |()| go(&href(MINE, None)));
        }
    });
    Button::new(Sign::Pen, "Edit a copy", onclick).worded().html()
}

fn tools(edit: &Callback<Edit>, before: Option<Rc<Lecture>>) -> Html {
    let button = |sign, label: &'static str, change: Edit| {
        Button::new(sign, label, edit.reform(move |_| change.clone())).worded().html()
    };
    html! {
        <>
            { add_lab(edit) }
            { button(Sign::Plus, "Add a title", Edit::Append(Item::Title("A title".to_owned()))) }
            { button(Sign::Plus, "Add a note", Edit::Append(Item::Note("A note".to_owned()))) }
            { button(Sign::Cross, "Remove all", Edit::Replace(Rc::default())) }
            { before.map(|before| button(Sign::Undo, "Undo", Edit::Replace(before))) }
        </>
    }
}

fn add_lab(edit: &Callback<Edit>) -> Html {
    let labs = lightcone_labs::course().iter().map(|lab| (&*lab.id, &*lab.title, &*lab.chapter));
    let (choices, groups): (Vec<(AttrValue, AttrValue)>, Vec<AttrValue>) = [("", "Add a lab…", "")]
        .into_iter()
        .chain(labs)
        .map(|(id, title, chapter)| ((id.into(), title.into()), AttrValue::from(chapter)))
        .unzip();
    let edit = edit.clone();
    let onpick = Callback::from(move |id: String| {
        if let Some(lab) = crate::base::course::summary_of(&id) {
            edit.emit(Edit::Append(Item::lab(lab)));
        }
    });
    html! { <PickList label="Add a lab" labelled=false {choices} {groups} value="" {onpick} /> }
}

fn row(address: &str, (place, count): (usize, usize), item: &Item, edit: Option<&Callback<Edit>>) -> Html {
    let (label, number) = (item.label(), place + 1);
    let name = match (item, edit) {
        (Item::Title(_) | Item::Note(_) | Item::Run { .. } | Item::Sketch(_), Some(edit)) => {
            let text = if let Item::Run { title, .. } = item { title.clone() } else { label.clone() };
            let onchange = edit.reform(move |event| Edit::Text(place, dom::value(&event)));
            html! { <input aria-label={format!("Text of item {number}")} placeholder={label} value={text} {onchange} /> }
        }
        (Item::Lab { lab, steps }, _) => {
            html! { <a href={Place::Lab { id: lab.id.clone(), step: steps.start }.fragment()}>{ label }</a> }
        }
        // Open in a new tab, because the sandbox has no link back to the outline.
        (Item::Run { fragment, .. }, _) => {
            html! { <a href={format!("../#{fragment}")} target="_blank">{ label }</a> }
        }
        _ => html! { <span>{ label }</span> },
    };
    let buttons = edit.map(|edit| {
        let button = |sign, label: String, change: Edit| {
            Button::new(sign, label, edit.reform(move |_| change.clone())).class("quiet")
        };
        html! {
            <>
                { button(Sign::Up, format!("Move item {number} up"), Edit::Swap(place, place.saturating_sub(1))).disabled(place == 0).html() }
                { button(Sign::Down, format!("Move item {number} down"), Edit::Swap(place, number)).disabled(number == count).html() }
                { button(Sign::Cross, format!("Remove item {number}"), Edit::Remove(place)).html() }
            </>
        }
    });
    let from_here = format!("Present from item {number}");
    html! {
        <li key={place.to_string()} data-kind={item.keyword()}>
            <span class="small item-kind">{ format!("{number} {}", item.keyword()) }</span>
            <div class="item-name">{ name }</div>
            <div class="item-buttons">
                <button type="button" class="button quiet" aria-label={from_here.clone()} title={from_here} onclick={present_on_click(address, (number, 0, 0))}>{ icon(Sign::Screen) }</button>
                { buttons }
            </div>
            { warnings(item) }
        </li>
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
