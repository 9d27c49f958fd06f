//! The end of a course: its closing page, and the review of missed questions.

mod page;
mod question;

use lightcone_web::routes::lab::place::Place;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::reader::progress::Progress;
use crate::reader::review::Review;
use crate::reader::way::Course;

/// Renders a closing page or a question of a review. `None` for any other place.
pub fn page(place: &Place, progress: &UseReducerHandle<Progress>) -> Option<Html> {
    let Place::Lab { id, step } = place else { return None };
    let key = place.fragment();
    let progress = progress.clone();

    if let Some(course) = [Course::Short, Course::Whole].into_iter().find(|course| course.end_route() == id) {
        return Some(html! { <page::End {key} {course} {progress} /> });
    }
    let review = Review::parse(id, *step)?;
    Some(html! { <question::Question {key} {review} {progress} /> })
}

/// Returns the ref for a page's heading, which takes the focus: the button that led here is gone.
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
