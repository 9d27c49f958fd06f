//! Prints the class's marks and common mistakes.

use std::io::{self, Write};

use lightcone_exercises::{Grader, Mark};

use super::{Class, earned};

pub(super) fn print(grader: &Grader, class: &Class, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{}\n", grader.assignment.title)?;
    print_marks(grader, class, out)?;

    let students = class.grades.rows.len();
    for (index, item) in grader.items.iter().enumerate() {
        let worth = if grader.assignment.version > 1 {
            format!(", worth {}", grader.possible(item))
        } else {
            String::new()
        };
        let solved = class.grades.solved(index);
        writeln!(out, "{:>3}  {} ({}{worth}): {solved} of {students} right", index + 1, item.title, item.id)?;
        for (answer, count) in class.grades.common_mistakes(index) {
            writeln!(out, "       {count} × {answer}")?;
        }
    }
    writeln!(out, "\n{}", grader.caveat())
}

fn print_marks(grader: &Grader, class: &Class, out: &mut dyn Write) -> io::Result<()> {
    let has_points = grader.assignment.version > 1;
    let width = if has_points { 7 } else { 3 };
    let total_width = if has_points { 11 } else { 7 };

    for number in 1..=grader.items.len() {
        write!(out, "{number:>width$}")?;
    }
    writeln!(out, "  {:>total_width$}  name", "points")?;

    for submission in &class.submissions {
        let Ok(work) = &submission.work else { continue };
        for item in &grader.items {
            let score = grader.score(item, work);
            let cell = match score.mark {
                Mark::Missing => ".",
                _ if has_points => &score.earned.to_string(),
                Mark::Right => "+",
                Mark::Wrong(_) => "x",
            };
            write!(out, "{cell:>width$}")?;
        }
        let total = format!("{}/{}", earned(grader, work), grader.total());
        writeln!(out, "  {total:>total_width$}  {}", submission.label)?;
    }

    let legend = if has_points { ". not tried" } else { "+ right, x wrong, . not tried" };
    writeln!(out, "\n{legend}\n")
}
