//! The course as lectures of about an hour, from the list in `course.txt`.

use crate::{Item, Lecture};

/// The lectures of the course. Their order is stable across releases, because links name them by number.
pub fn course() -> Vec<Lecture> {
    // A test ensures that each lab of the course is listed once.
    let lab = |id: &str| lightcone_labs::course().iter().find(|lab| lab.id == id).map(Item::lab);
    let lecture = |line: &str| {
        let (title, labs) = line.split_once(" | ")?;
        Some(Lecture { title: title.to_owned(), items: labs.split_whitespace().filter_map(lab).collect() })
    };
    include_str!("course.txt").lines().filter(|line| !line.starts_with('#')).filter_map(lecture).collect()
}
