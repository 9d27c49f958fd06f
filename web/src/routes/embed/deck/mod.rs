//! An embed that plays the slides of its lab or run. They come from the code that writes the PDF, so both have the
//! same sequence. A what-if replaces a slide with the live sandbox, until the reader returns.

mod live;
mod question;
mod slide;
mod source;

use std::rc::Rc;

use lightcone_diagram::Theme;
use lightcone_formats::slides::{SIZE, Slide};
use lightcone_sim::Ns;
use yew::prelude::*;

use crate::base::hooks::measure::use_size;
use crate::base::hooks::store::use_store;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::store::Store;
use crate::base::{dom, lazy, style};
use crate::routes::embed::content::PHONE_PX;
use crate::routes::embed::report::{Now, Shown, Snapshots, error, use_host};
use crate::routes::embed::view::{Ask, Props};
use crate::routes::embed::what_if;
use crate::state::actions::Actions;

/// The height that a deck asks for on a phone, in px.
const PHONE_HEIGHT_PX: f64 = 640.0;

lazy::chunk! {
    pub(crate) static DECK: embedded_deck(Props) = |props| html! { <Deck ..props.clone() /> };
}

#[derive(Clone, PartialEq)]
struct Position {
    slide: usize,
    /// The sandbox that replaces the slide.
    what_if: Option<Actions>,
}

#[derive(Properties, PartialEq)]
struct SlidesProps {
    embed: Props,
    /// Never empty.
    slides: Rc<[Slide]>,
    theme: Theme,
    /// The frame's width and height in px, once they are known.
    measured: Option<(f64, f64)>,
}

struct OpenDeck {
    position: Store<Position>,
    slides: Rc<[Slide]>,
    theme: Theme,
}

#[component]
fn Deck(props: &Props) -> Html {
    style::adopt_file("deck.css");
    let theme = if props.dark { Theme::Dark } else { Theme::Light };
    let root = use_node_ref();
    let measured = use_size(&root);
    // A hidden frame has no width.
    let is_phone = (1.0..PHONE_PX).contains(&measured.unwrap_or_else(dom::window_size).0);
    let slides = use_memo((theme, is_phone), |_| {
        source::slides(&props.opened, &props.options, theme, is_phone)
            .map(Rc::<[Slide]>::from)
            .map_err(|why| format!("The slides could not be drawn: {why}."))
            .inspect_err(|text| props.host.send(&error("load", text), props.opened.id.as_ref()))
    });

    let content = match &*slides {
        Ok(slides) => html! { <Slides embed={props.clone()} slides={slides.clone()} {theme} {measured} /> },
        Err(why) => {
            html! { <div class={props.class.clone()}><p class="embed-bad" role="alert">{ why }</p></div> }
        }
    };
    html! { <div ref={root} class="sandbox">{ content }</div> }
}

#[component]
fn Slides(SlidesProps { embed, slides, theme, measured }: &SlidesProps) -> Html {
    let opened = &embed.opened;
    let last = slides.len() - 1;
    let store = use_memo((), |()| Store::new(Position { slide: opened.step.min(last), what_if: None }));
    let position = use_store(&store);
    let execute = use_callback((*store).clone(), move |ask, store| execute(ask, store, last));

    let size = measured.unwrap_or_else(dom::window_size);
    let height = if size.0 < PHONE_PX { PHONE_HEIGHT_PX } else { size.0 * SIZE.1 / SIZE.0 };

    let snapshots = Rc::new(OpenDeck { position: (*store).clone(), slides: slides.clone(), theme: *theme });
    let now = Now { step: position.slide + 1, steps: slides.len(), playing: false, at: Ns::ZERO };

    let onescape = position.what_if.clone().map(|actions| {
        let (execute, step) = (execute.clone(), now.step);
        Callback::from(move |()| {
            let has_menu = actions.pop.get().is_some()
                || actions.pick.get().is_some()
                || actions.view_state.get().is_answering();
            if has_menu { what_if::close_menus(&actions) } else { execute.emit(Ask::GoTo(step)) }
        })
    });
    let shown = Shown {
        now,
        wanted_size: (size.0, height.round() as u32),
        is_measured: measured.is_some(),
        is_what_if: position.what_if.is_some(),
        takes_swipes: size.0 < PHONE_PX && !slides[position.slide].is_upright,
        execute: execute.clone(),
        snapshots,
        onescape,
    };
    let held = use_host(embed, shown);

    let slide = &slides[position.slide];
    let onwhatif = slide.link.clone().filter(|_| source::can_be_edited(opened)).map(|link| {
        let (store, slide) = (store.clone(), position.slide);
        Callback::from(move |_| store.set(Position { slide, what_if: live::open(&link) }))
    });
    html! {
        if let Some(actions) = position.what_if.clone() {
            <live::Live embed={embed.clone()} {actions} {execute} step={now.step} {size} {held} />
        } else {
            <div class={classes!(embed.class.clone(), "deck")} data-step={now.step.to_string()}>
                { slide::html(slide, &opened.content) }
                { row(slide, now, embed.options.controls, &execute, onwhatif) }
            </div>
        }
    }
}

fn row(
    slide: &Slide,
    now: Now,
    has_controls: bool,
    execute: &Callback<Ask>,
    onwhatif: Option<Callback<MouseEvent>>,
) -> Html {
    let button = |sign, label: &'static str, ask: Ask| {
        Button::new(sign, label, execute.reform(move |_| ask.clone())).class("quiet")
    };
    html! {
        <footer class="deck-row">
            <p>{ slide.foot() }</p>
            <div class="embed-keys" role="group" aria-label="Steps" hidden={!has_controls}>
                { button(Sign::StepBack, "Back", Ask::Previous).disabled(now.step == 1).html() }
                <output class="embed-place" aria-label="Step">{ format!("{} of {}", now.step, now.steps) }</output>
                { button(Sign::Step, "Forward", Ask::Next).disabled(now.step == now.steps).html() }
                <span hidden={!dom::has_full_screen()}>{ button(Sign::Fit, "Full screen", Ask::FillScreen).hint("v").html() }</span>
                <button type="button" class="button quiet" title="Change this run, and come back" hidden={onwhatif.is_none()} onclick={onwhatif}>{ "What if…" }</button>
            </div>
        </footer>
    }
}

fn execute(ask: Ask, store: &Store<Position>, last: usize) {
    let position = store.get();
    let go = |slide: usize| store.set(Position { slide: slide.min(last), what_if: None });
    match (ask, &position.what_if) {
        (Ask::GoTo(step), _) => go(step.saturating_sub(1)),
        (ask, Some(actions)) => {
            what_if::dismiss_warning(&ask, actions);
            what_if::execute(&ask, actions);
        }
        (Ask::Next | Ask::Play(None), None) => go(position.slide + 1),
        (Ask::Previous, None) => go(position.slide.saturating_sub(1)),
        (Ask::FillScreen, None) => _ = dom::full_screen(!dom::fills_screen()),
        _ => {}
    }
}

impl Snapshots for OpenDeck {
    fn figure(&self) -> Result<String, &'static str> {
        let mut slide = self.slides[self.position.get().slide].clone();
        slide.link = None;
        Ok(slide.drawing(self.theme).svg_with_typeface())
    }

    fn save(&self) -> Result<String, &'static str> {
        let position = self.position.get();
        match position.what_if {
            Some(_) => Err("A slide's what-if cannot be saved."),
            None => Ok(position.slide.to_string()),
        }
    }

    fn restore(&self, saved: &str) -> Option<()> {
        let slide = saved.parse().ok().filter(|&slide| slide < self.slides.len())?;
        self.position.set(Position { slide, what_if: None });
        Some(())
    }
}
