//! A question as a table of texts, for sheets, slides and the command line.

use itertools::Itertools;
use lightcone_diagram::{Scene, Sheet};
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
            _ if part.choices.is_empty() => [part.label.clone(), "__________".to_owned()],
            (false, true) => [part.label.clone(), format!("all that apply: {}", part.choices.join(" / "))],
            (false, false) => [part.label.clone(), part.choices.join(" / ")],
        };
        let rows = self.rows.iter().map(|row| {
            let values = row.values(self.prints_commands());
            [row.title.clone(), values.iter().map(|(name, value)| format!("{name}={value}")).join("; ")]
        });
        rows.chain(self.parts.iter().map(part)).collect()
    }

    /// The words above the picture or the table.
    pub(crate) fn words(&self) -> String {
        let heading = self.rows.is_empty().then(|| format!("{}.", self.heading));
        let given = heading.iter().chain(&self.given).map(String::as_str);
        given.chain([self.prompt, self.convention]).filter(|text| !text.is_empty()).join(" ")
    }

    /// The picture or the table of the given state, and a line for each part below it. Also returns the range to draw
    /// along the time axis.
    pub(crate) fn scene(&self, is_solved: bool, room: Room) -> (Scene, (f64, f64)) {
        let line = |[label, text]: [String; 2]| {
            let colon = if label.ends_with('?') { "" } else { ":" };
            format!("{label}{colon} {text}")
        };
        let lines = self.table(is_solved).into_iter().skip(self.rows.len()).map(line).collect_vec();
        let lines_px: f64 =
            lines.iter().map(|line| Scene::height_of_sentence(line, room.text_px, room.width)).sum();

        let figure = if is_solved { self.evidence(&self.answers()) } else { self.figure.as_ref() };
        let figure = figure.filter(|_| self.rows.is_empty());
        let drawn = figure.and_then(|figure| figure.shapes(Room { height: room.height - lines_px, ..room }));
        let (mut scene, part) = drawn.unwrap_or_else(|| {
            let scene = table(&self.grid(), room.text_px, room.width);
            let whole = (0.0, scene.width);
            (scene, whole)
        });

        let width = Sheet::of(&scene, part, None).size.0;
        for line in lines {
            scene.append_sentence(&line, room.text_px, width);
        }
        (scene, part)
    }

    fn prints_commands(&self) -> bool {
        self.draw.as_ref().is_some_and(|draw| draw.cases.prints_commands)
    }

    /// The cells of the table. If all rows have the same fields, as servers do, each becomes a line. Otherwise, as with
    /// a state and a message, each becomes a column.
    fn grid(&self) -> Vec<Vec<String>> {
        if self.rows.is_empty() {
            return vec![vec!["Answer".to_owned()]];
        }

        let all = self.rows.iter().map(|row| row.values(self.prints_commands())).collect_vec();
        let titles = self.rows.iter().map(|row| row.title.clone());
        let line = |head: String, cells: Vec<String>| [vec![head], cells].concat();

        let names = all.iter().map(|values| values.iter().map(|(name, _)| name.clone()).collect_vec());
        if let Ok(names) = names.dedup().exactly_one() {
            let cells = all.iter().map(|values| values.iter().map(|(_, value)| value.clone()).collect());
            let body = titles.zip(cells).map(|(title, cells)| line(title, cells));
            return [line(self.heading.clone(), names)].into_iter().chain(body).collect();
        }

        let cell = |(name, value): &(String, String)| format!("{name}: {value}");
        let body = (0..all.iter().map(Vec::len).max().unwrap_or(0)).map(|index| {
            line(
                String::new(),
                all.iter().map(|values| values.get(index).map(cell).unwrap_or_default()).collect(),
            )
        });
        [line(self.heading.clone(), titles.collect())].into_iter().chain(body).collect()
    }
}
