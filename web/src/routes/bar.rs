//! The top bar, with the site's links and search, for the routes that are pages of text.

use yew::prelude::*;

use crate::base::site::{Area, links};
use crate::sandbox::topics::search;

/// `more` are the page's own controls.
pub fn site_bar(here: Option<Area>, more: Html) -> Html {
    html! {
        <header class="site-bar">
            { links(here) }
            <span class="site-gap"></span>
            { more }
            <search::Field />
        </header>
    }
}
