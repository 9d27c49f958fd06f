//! The end of a course: its closing page, and the review of missed questions.

mod page;
mod question;

use web_sys::HtmlElement;
use yew::prelude::*;

use crate::reader::progress::Progress;
use crate::reader::review::Review;
use crate::reader::way::Course;

pub(crate) fn closing_page(key: String, course: Course, progress: UseReducerHandle<Progress>) -> Html {
    html! { <page::End {key} {course} {progress} /> }
}

pub(crate) fn review_page(key: String, review: Review, progress: UseReducerHandle<Progress>) -> Html {
    html! { <question::Question {key} {review} {progress} /> }
}

/// Returns the ref for a page's title, and focuses that on mount, because the button that led to the page no longer
/// exists.
#[hook]
fn use_heading() -> NodeRef {
    let heading = use_node_ref();
    use_effect_with(heading.clone(), |heading| {
        if let Some(heading) = heading.cast::<HtmlElement>() {
            let _ = heading.focus();
        }
    });
    heading
}
