//! A question as a table of texts, for sheets, slides and the command line.

use itertools::Itertools;
use lightcone_diagram::Scene;
use lightcone_formats::picture::table;
use lightcone_labs::Room;
use lightcone_sim::protocol::LogItem;

use super::{Part, Question, Row};

impl Row {
    /// The names and values of the log and the fields.
    fn values(&self, with_commands: bool) -> Vec<(String, String)> {
        let entry = |item: &LogItem| match item.epoch {
            None => item.text.clone(),
            Some(term) if with_commands => format!("{term}: {}", item.text),
            Some(term) => term.to_string(),
        };
        let log = self.log.iter().map(|(name, items)| {
            let kind = if items.iter().any(|item| item.epoch.is_some()) { " (terms)" } else { "" };
            (format!("{name}{kind}"), format!("[{}]", items.iter().map(entry).join(", ")))
        });
        log.chain(self.fields.iter().map(|(name, value)| ((*name).to_owned(), value.clone()))).collect()
    }
}

impl Question {
    /// A heading and a text for each row and each part. A solved part has only its answer.
    pub fn table(&self, is_solved: bool) -> Vec<[String; 2]> {
        let part = |part: &Part| match (is_solved, part.takes_several) {
            (true, _) => [part.label.clone(), part.answer.clone()],
            (false, true) => [part.label.clone(), format!("all that apply: {}", part.choices.join(" / "))],
            (false, false) => [part.label.clone(), part.choices.join(" / ")],
        };
        let rows = self.rows.iter().map(|row| {
            let values = row.values(self.draw.cases.prints_commands);
            [row.title.clone(), values.iter().map(|(name, value)| format!("{name}={value}")).join("; ")]
        });
        rows.chain(self.parts.iter().map(part)).collect()
    }

    /// The given state as a table, and a line for each part below it.
    pub(crate) fn scene(&self, is_solved: bool, room: Room) -> Scene {
        let mut scene = table(&self.grid(), room.text_px, room.width);
        for [label, text] in self.table(is_solved).into_iter().skip(self.rows.len()) {
            let colon = if label.ends_with('?') { "" } else { ":" };
            scene.append_sentence(&format!("{label}{colon} {text}"), room.text_px, scene.width);
        }
        scene
    }

    /// The cells of the table. If all rows have the same fields, as servers do, each becomes a line. Otherwise, as with
    /// a state and a message, each becomes a column.
    fn grid(&self) -> Vec<Vec<String>> {
        let all = self.rows.iter().map(|row| row.values(self.draw.cases.prints_commands)).collect_vec();
        let titles = self.rows.iter().map(|row| row.title.clone());
        let line = |head: String, cells: Vec<String>| [vec![head], cells].concat();

        let names = all.iter().map(|values| values.iter().map(|(name, _)| name.clone()).collect_vec());
        if let Ok(names) = names.dedup().exactly_one() {
            let cells = all.iter().map(|values| values.iter().map(|(_, value)| value.clone()).collect());
            let body = titles.zip(cells).map(|(title, cells)| line(title, cells));
            return [line(self.heading.clone(), names)].into_iter().chain(body).collect();
        }

        let cell = |(name, value): &(String, String)| format!("{name}: {value}");
        let body = (0..all.iter().map(Vec::len).max().unwrap_or(0)).map(|place| {
            line(
                String::new(),
                all.iter().map(|values| values.get(place).map(cell).unwrap_or_default()).collect(),
            )
        });
        [line(self.heading.clone(), titles.collect())].into_iter().chain(body).collect()
    }
}
