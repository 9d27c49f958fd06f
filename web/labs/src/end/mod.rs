//! The end of a course: its closing page, and the review of missed questions.

mod page;
mod question;

use lightcone_labs::Summary;
use lightcone_web::routes::lab::place::Place;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::course::summary_of;
use crate::progress::Progress;
use crate::standing;
use crate::way::Course;

/// Begins the route of a question in the review of a single lab.
const AGAIN: &str = "again";

/// A question that is asked again. Its route says where the review returns to: `#course/end/paxos/single/3`.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Review {
    /// `None` if only this lab is reviewed.
    pub course: Option<Course>,
    pub lab: &'static Summary,
    pub step: usize,
}

impl Review {
    fn parse(route: &str, step: usize) -> Option<Review> {
        [Some(Course::Short), Some(Course::Whole), None].into_iter().find_map(|course| {
            let id = route.strip_prefix(course.map_or(AGAIN, Course::end_route))?.strip_prefix('/')?;
            Some(Review { course, lab: summary_of(id)?, step })
        })
    }

    pub fn place(self) -> Place {
        let prefix = self.course.map_or(AGAIN, Course::end_route);
        Place::Lab { id: format!("{prefix}/{}", self.lab.id), step: self.step }
    }

    /// The page that lists this question.
    fn origin(self) -> Place {
        match self.course {
            Some(course) => course.end(),
            None => Place::Lab { id: self.lab.id.clone(), step: self.lab.steps.len() - 1 },
        }
    }

    /// The missed questions after this one.
    fn rest(self, progress: &Progress) -> Vec<Review> {
        let labs = self.course.map_or_else(|| vec![self.lab], Course::labs);
        let onward = labs.into_iter().skip_while(|lab| lab.id != self.lab.id);

        let mut rest = missed(self.course, onward, progress);
        rest.retain(|other| other.lab.id != self.lab.id || other.step > self.step);
        rest
    }
}

fn missed(
    course: Option<Course>,
    labs: impl IntoIterator<Item = &'static Summary>,
    progress: &Progress,
) -> Vec<Review> {
    let mut questions = Vec::new();
    for lab in labs {
        let done = progress.of(&lab.id);
        questions.extend(standing::missed(lab, &done).map(|step| Review { course, lab, step }));
    }
    questions
}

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
