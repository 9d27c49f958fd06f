//! Remembers whether the reader follows the short course.

use lightcone_labs::SHORT_COURSE;
use lightcone_web::routes::lab::place::Place;
use lightcone_web::state::storage::Store;

use crate::base::course::summary_of;
use crate::reader::way::{self, Course};

pub const ROUTE: &str = "course";

/// The title of each part, and the indices of its labs.
pub(crate) const PARTS: [(&str, std::ops::Range<usize>); 5] = [
    ("What can go wrong", 0..3),
    ("Time and order", 3..6),
    ("Keeping copies", 6..10),
    ("Reaching agreement", 10..14),
    ("In production", 14..15),
];

/// Updates whether the reader follows the short course, after a navigation. Opening the course or one of its labs joins
/// it. Merely visiting a lab outside the course does not leave it: the reader leaves only by going from that lab's last
/// step to the lab after it.
pub fn follow(from: &Place, to: &Place) {
    let Place::Lab { id, .. } = to else { return };
    if is_leaving_short_course(from, to) {
        set_followed(false);
    } else if id == ROUTE || index_of(id).is_some() {
        set_followed(true);
    }
}

fn is_leaving_short_course(from: &Place, to: &Place) -> bool {
    let Place::Lab { id, step } = from else { return false };
    let is_last_step = summary_of(id).is_some_and(|lab| step + 1 >= lab.steps.len());
    is_last_step && !Course::Short.has(id) && way::after(id) == *to
}

pub fn is_followed() -> bool {
    let kept = Store::TabShortCourse.get().or_else(|| Store::ShortCourse.get());
    kept.as_deref() == Some("1")
}

fn set_followed(is_followed: bool) {
    Store::TabShortCourse.set(if is_followed { "1" } else { "0" });
    if is_followed {
        // Without storage, the labs follow each other in the order of their chapters.
        Store::ShortCourse.at("").try_set("1");
    } else {
        Store::ShortCourse.remove();
    }
}

/// Returns the lab's index in the short course, if the reader follows that.
pub fn index_of(id: &str) -> Option<usize> {
    SHORT_COURSE.iter().position(|lab| *lab == id).filter(|_| is_followed())
}
