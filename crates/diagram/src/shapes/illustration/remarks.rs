//! The author's remarks. An illustration has no place for most events, so they stand in a list below it, each after the
//! name of its event's node.

use lightcone_sim::ids::EventId;
use lightcone_sim::illustration::Form;

use super::canvas::Canvas;
use crate::base::place::at;
use crate::base::scene::Anchor;
use crate::base::text::{width, wrap_evenly};
use crate::base::view::View;
use crate::content::focus::remarks;

/// The height of a line, and the gaps around the names and the list, in em.
const LINE: f64 = 1.3;
const GAP: f64 = 0.6;

struct Row {
    event: EventId,
    name: String,
    lines: Vec<String>,
}

pub(super) struct Remarks {
    rows: Vec<Row>,
    /// The x at which the texts begin.
    left: f64,
}

impl Remarks {
    pub fn new(canvas: &Canvas<'_>, view: &View, form: &Form) -> Remarks {
        let em = canvas.em;
        let name = |event: EventId| match form {
            // Tiers have one box for all clients.
            Form::Tiers(_) if event.node.is_client() => "clients:".to_owned(),
            _ => canvas.shortened(&canvas.name(event.node), 8.0 * em) + ":",
        };
        let all = view.focus.as_ref().map(|focus| remarks(canvas.session, focus)).unwrap_or_default();
        let indent = all.iter().map(|it| canvas.text_width(&name(it.0))).fold(0.0, f64::max) + GAP * em;
        let row = |(event, text)| Row {
            event,
            name: name(event),
            lines: wrap_evenly(text, em, canvas.width - indent - em),
        };
        let rows: Vec<Row> = all.into_iter().map(row).collect();
        let widest = rows.iter().flat_map(|row| &row.lines).map(|line| width(line, em)).fold(0.0, f64::max);
        Remarks { rows, left: (canvas.width + indent - widest) / 2.0 }
    }

    /// Includes the remarks whose events are still to come, so that the picture stays in place while it plays.
    pub fn height(&self, em: f64) -> f64 {
        match self.rows.iter().map(|row| row.lines.len()).sum::<usize>() {
            0 => 0.0,
            lines => (lines as f64 * LINE + 2.0 * GAP) * em,
        }
    }

    /// Draws the remarks whose events have happened below the canvas, and extends it. Returns them as sentences.
    pub fn draw(&self, canvas: &mut Canvas<'_>) -> String {
        let (em, trace, now) = (canvas.em, canvas.session.trace(), canvas.now);
        let (mut y, mut sentences) = (canvas.height + (GAP + LINE / 2.0) * em, String::new());
        let has_happened = |row: &&Row| trace.event(row.event).is_some_and(|event| event.key <= now);
        for Row { name, lines, .. } in self.rows.iter().filter(has_happened) {
            canvas.text("name", at(self.left - GAP * em, y), Anchor::End, name);
            canvas.lines("remark", at(self.left, y), Anchor::Start, lines);
            y += lines.len() as f64 * LINE * em;
            sentences += &format!("{name} {}. ", lines.join(" ").trim_end_matches('.'));
        }
        canvas.height += self.height(em);
        sentences
    }
}
