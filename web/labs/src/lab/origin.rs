//! The page from which the reader came to a lab: the list of labs, the short course, their homework, or a lecture's outline.

use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::site::{self, Area};
use lightcone_web::routes::lab::place::Place;
use lightcone_web::state::storage::Store;
use yew::prelude::*;

use crate::lectures;
use crate::reader::short;
use crate::route::Route;

pub fn remember(place: &Place) {
    match Route::of(place) {
        Route::Home | Route::Homework | Route::ShortCourse => {
            Store::LabOrigin.set(&place.fragment());
        }
        Route::Lecture { path } => {
            Store::LabOrigin.set(lectures::outline_of(path).as_deref().unwrap_or("#"));
        }
        // A fresh tab has no origin, but its reader may be in the middle of the short course.
        Route::Lab { id, .. } if short::index_of(id).is_some() && Store::LabOrigin.get().is_none() => {
            Store::LabOrigin.set(&format!("#{}", short::ROUTE));
        }
        _ => {}
    }
}

/// The site's menu, and the link back.
pub fn links() -> Html {
    html! { <>{ site::menu(Area::Learn) }{ link() }</> }
}

fn link() -> Html {
    let href = Store::LabOrigin.get().unwrap_or_else(|| "#".to_owned());
    let name = match Route::of(&Place::parse(&href)) {
        Route::Home => "Labs",
        Route::Homework => "Homework",
        Route::ShortCourse => "Course",
        _ => "Lecture",
    };
    html! { <a class="button quiet" {href}>{ icon(Sign::Right) }<span>{ name }</span></a> }
}
