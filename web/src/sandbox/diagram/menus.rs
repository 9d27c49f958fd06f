//! Bundles the diagram's menus into one lazily loaded chunk.

use yew::prelude::*;

use crate::base::lazy;
use crate::sandbox::diagram::load::LoadMenu;
use crate::sandbox::diagram::menu::{Crash, LaneMenu, LaneMenuProps, Skew, crash_list};
use crate::sandbox::diagram::message_menu::{MessageMenu, MessageMenuProps};
use crate::sandbox::diagram::span::{SpanMenu, SpanMenuProps};
use crate::sandbox::top::more::{More, more};
use crate::sandbox::top::options::{Options, options};

#[derive(Clone, PartialEq)]
pub enum Menu {
    Lane(LaneMenuProps),
    Span(SpanMenuProps),
    Message(MessageMenuProps),
    Crash(Crash),
    Options(Options),
    Skew(Crash),
    More(More),
    Load(Crash),
}

lazy::chunk! {
    pub static MENUS: menus(Menu) = |menu| match menu {
        Menu::Lane(props) => html! { <LaneMenu ..props.clone() /> },
        Menu::Span(props) => html! { <SpanMenu ..props.clone() /> },
        Menu::Message(props) => html! { <MessageMenu ..props.clone() /> },
        Menu::Crash(crash) => crash_list(crash),
        Menu::Options(shown) => options(shown),
        Menu::Skew(nodes) => html! { <Skew ..nodes.clone() /> },
        Menu::Load(run) => html! { <LoadMenu ..run.clone() /> },
        Menu::More(shown) => more(shown),
    };
}
