//! The page's WebAssembly entry point. Depending on the URL, it starts the welcome, the sandbox, an embedded diagram,
//! the presenter window or the labs. Continue with `web/src/lib.rs`.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod golden;
mod worker;

use lightcone_web::base::{dom, idle, lazy, style};
use lightcone_web::player::notes::{self, NotesPage, NotesProps};
use lightcone_web::routes::lab::place;
use lightcone_web::routes::{address, app, embed, failure, welcome};
use lightcone_web::state::storage;
use yew::platform::spawn_local;

lazy::chunk! {
    static LABS: labs(()) -> () = |()| lightcone_web_labs::begin();
}

fn main() {
    if !dom::has_window() {
        // This is a worker, and the page will call `worker::answer_page`.
        return;
    }

    failure::show_failures(failure::APOLOGY);
    style::begin();
    idle::publish();
    if !embed::is_requested() {
        storage::start();
    }
    if place::is_labs() {
        return spawn_local(async {
            match LABS.fetch().await {
                Ok(begin) => begin(&()),
                Err(_) => failure::show_not_fetched("The labs", ""),
            }
        });
    }
    if embed::is_requested() {
        return embed::start();
    }
    if let Some(number) = notes::number() {
        yew::Renderer::<NotesPage>::with_props(NotesProps { number }).render();
        return;
    }
    if welcome::is_requested() {
        return welcome::start(app::load);
    }
    if address::is_forgotten() {
        return storage::leave();
    }
    app::start();
}
