//! Divides the course into lectures by the labs' order and length. Every lab is in exactly one lecture.

use lightcone_labs::Summary;

use crate::{Item, Lecture};

const HOUR_S: usize = 3_600;

/// The lectures of the course, in order. None spans two chapters.
pub fn course() -> Vec<Lecture> {
    let chapters = lightcone_labs::course().chunk_by(|one, other| one.chapter == other.chapter);
    chapters.flat_map(of_chapter).collect()
}

/// Divides a chapter into equal parts of about an hour. A lab belongs to the part in which its middle lies.
fn of_chapter(labs: &'static [Summary]) -> Vec<Lecture> {
    let total = labs.iter().map(|lab| Item::lab(lab).seconds()).sum::<usize>().max(1);
    let count = ((total + HOUR_S / 2) / HOUR_S).max(1);
    let mut parts = vec![Vec::new(); count];
    let mut before = 0;
    for item in labs.iter().map(Item::lab) {
        let middle = before + item.seconds() / 2;
        before += item.seconds();
        parts[(middle * count / total).min(count - 1)].push(item);
    }
    parts.retain(|items| !items.is_empty());
    let (chapter, count) = (labs.first().map_or("", |lab| lab.chapter.as_str()), parts.len());
    let title =
        |part| if count == 1 { chapter.to_owned() } else { format!("{chapter}, part {part} of {count}") };
    (1..).zip(parts).map(|(part, items): (usize, _)| Lecture { title: title(part), items }).collect()
}
