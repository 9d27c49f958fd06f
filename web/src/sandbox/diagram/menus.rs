//! Bundles the diagram's menus into one lazily loaded chunk.

use lightcone_sim::NodeId;
use lightcone_sim::ids::EntryId;
use yew::prelude::*;

use crate::base::lazy;
use crate::sandbox::diagram::aim::{Call, CallProps, RunProps, Skew, crash, pause};
use crate::sandbox::diagram::load::LoadMenu;
use crate::sandbox::diagram::menu::{LaneMenu, LaneMenuProps, fault_menu};
use crate::sandbox::diagram::message_menu::{MessageMenu, MessageMenuProps};
use crate::sandbox::diagram::span::{SpanMenu, SpanMenuProps};
use crate::sandbox::moves::menus::{crash_with_messages, late, time_out};
use crate::sandbox::top::more::{More, more};
use crate::sandbox::top::options::{Options, options};
use crate::sandbox::top::servers::servers_menu;
use crate::sandbox::top::switches::switches;

#[derive(Clone, PartialEq)]
pub enum Menu {
    Lane(LaneMenuProps),
    Span(SpanMenuProps),
    Message(MessageMenuProps),
    Fault(RunProps, EntryId, (f64, f64)),
    Call(CallProps),
    TimeOut(RunProps),
    Crash(RunProps),
    Pause(RunProps),
    CrashWithMessages(RunProps, NodeId),
    Late(RunProps),
    Options(Options),
    Skew(RunProps),
    More(More),
    Load(RunProps),
    Servers(RunProps),
    Switches(RunProps),
}

lazy::chunk! {
    pub(crate) static MENUS: menus(Menu) = |menu| match menu {
        Menu::Lane(props) => html! { <LaneMenu ..props.clone() /> },
        Menu::Span(props) => html! { <SpanMenu ..props.clone() /> },
        Menu::Message(props) => html! { <MessageMenu ..props.clone() /> },
        Menu::Fault(run, id, at) => fault_menu(run, *id, *at),
        Menu::Call(props) => html! { <Call ..props.clone() /> },
        Menu::TimeOut(run) => time_out(run),
        Menu::Crash(run) => crash(run),
        Menu::Pause(run) => pause(run),
        Menu::CrashWithMessages(run, node) => crash_with_messages(run, *node),
        Menu::Late(run) => late(run),
        Menu::Options(shown) => options(shown),
        Menu::Skew(nodes) => html! { <Skew ..nodes.clone() /> },
        Menu::Load(run) => html! { <LoadMenu ..run.clone() /> },
        Menu::Servers(run) => servers_menu(run),
        Menu::Switches(run) => switches(run),
        Menu::More(shown) => more(shown),
    };
}
