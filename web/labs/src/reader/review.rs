//! The review of missed questions: their order and their routes.

use lightcone_labs::Summary;
use lightcone_web::routes::lab::place::Place;

use crate::base::course::summary_of;
use crate::reader::progress::Progress;
use crate::reader::standing;
use crate::reader::way::Course;

/// The route prefix for reviewing a single lab's questions, as in `#again/paxos/single/3`.
const REVIEW_ROUTE_PREFIX: &str = "again";

/// A missed question that is asked again. Its route begins with that of the page to return to:
/// `#course/end/paxos/single/3` returns to `#course/end`.
#[derive(Clone, Copy, PartialEq)]
pub struct Review {
    /// `None` if only this lab is reviewed.
    pub course: Option<Course>,
    pub lab: &'static Summary,
    pub step: usize,
}

impl Review {
    pub fn parse(route: &str, step: usize) -> Option<Review> {
        [Some(Course::Short), Some(Course::Whole), None].into_iter().find_map(|course| {
            let id = route
                .strip_prefix(course.map_or(REVIEW_ROUTE_PREFIX, Course::end_route))?
                .strip_prefix('/')?;
            Some(Review { course, lab: summary_of(id)?, step })
        })
    }

    pub fn place(self) -> Place {
        let prefix = self.course.map_or(REVIEW_ROUTE_PREFIX, Course::end_route);
        Place::Lab { id: format!("{prefix}/{}", self.lab.id), step: self.step }
    }

    /// The page that lists this question.
    pub fn origin(self) -> Place {
        match self.course {
            Some(course) => course.end(),
            None => Place::Lab { id: self.lab.id.clone(), step: self.lab.steps.len() - 1 },
        }
    }

    /// The missed questions after this one.
    pub fn rest(self, progress: &Progress) -> Vec<Review> {
        let labs = self.course.map_or_else(|| vec![self.lab], Course::labs);
        let onward = labs.into_iter().skip_while(|lab| lab.id != self.lab.id);

        let mut rest = missed(self.course, onward, progress);
        rest.retain(|other| other.lab.id != self.lab.id || other.step > self.step);
        rest
    }
}

pub fn missed(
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
