//! Scenes of the views other than the diagram. The page sets logs and tables in HTML, so they are drawn here.

use std::rc::Rc;

use lightcone_diagram::palette::hue;
use lightcone_diagram::text::{bold_width, width};
use lightcone_diagram::{
    Anchor, Class, Flow, Frame, Geometry, Layer, LogEntry, LogRow, Notices, Scene, Shape, Sheet, Theme, View,
    cluster, has_logs, illustrate, lane_order, logs, longest_log,
};
use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;

use crate::drawing::{Drawing, rounded};
use crate::slides::wrapped;

/// Returns `None` if the run has no view of this name.
pub(super) fn scene(
    session: &dyn Session,
    name: &str,
    view: &View,
    now: Key,
    room: (f64, f64),
) -> Option<Scene> {
    let size = view.text_px.max(15.0);
    match name {
        "cluster" => {
            let cluster = cluster(session, view, &Frame::at(now), room);
            Some(Scene { layers: cluster.layers, ..Pen::default().scene(&cluster.title, cluster.desc, room) })
        }
        "logs" => has_logs(session).then(|| {
            let large = if room.0 < size * 40.0 { view.text_px } else { size.max((room.0 / 54.0).floor()) };
            let mut roomy =
                [large, view.text_px].into_iter().map(|size| log_scene(session, view, now, (size, 2), room));
            let fitting = roomy.find(|scene| scene.width <= room.0 && scene.height <= room.1);
            fitting.unwrap_or_else(|| log_scene(session, view, now, (view.text_px, 1), room))
        }),
        "table" => Some(event_scene(session, now, size, room)),
        _ => illustrate(session, name, view, now, room),
    }
}

/// Collects shapes. Their classes are those of the diagram's style sheet.
#[derive(Default)]
pub(super) struct Pen(pub Vec<Shape>);

impl Pen {
    fn add(&mut self, class: &str, geometry: Geometry) -> &mut Shape {
        let index = self.0.len();
        self.0.push(Shape {
            key: index.to_string(),
            geometry,
            class: class.to_owned(),
            epoch: None,
            target: None,
            title: None,
        });
        &mut self.0[index]
    }

    pub fn text(
        &mut self,
        class: &str,
        (x, y): (f64, f64),
        anchor: Anchor,
        size: f64,
        content: &str,
    ) -> &mut Shape {
        self.add(
            class,
            Geometry::Text {
                x: rounded(x),
                y: rounded(y),
                anchor,
                rotate: 0.0,
                size,
                content: content.to_owned(),
            },
        )
    }

    pub fn rect(&mut self, class: &str, place: [f64; 4]) -> &mut Shape {
        let [x, y, width, height] = place.map(rounded);
        self.add(class, Geometry::Rect { x, y, width, height, rx: 3.0 })
    }

    pub fn line(&mut self, class: &str, ends: [f64; 4]) {
        let [x1, y1, x2, y2] = ends.map(rounded);
        self.add(class, Geometry::Line { x1, y1, x2, y2 });
    }

    fn scene(self, title: &str, desc: String, (width, height): (f64, f64)) -> Scene {
        let layers = vec![Layer { name: "marks", chunk: 0, shapes: Rc::new(self.0) }];
        Scene {
            width,
            height,
            gutter: 0.0,
            flow: Flow::LeftToRight,
            title: title.to_owned(),
            desc,
            heads: Vec::new(),
            layers,
        }
    }
}

/// Draws the servers' logs, one row each, with as many of the last entries as fit. If `lines` is 2, each entry's epoch
/// goes above its text, and the server's commit progress goes below its name.
fn log_scene(
    session: &dyn Session,
    view: &View,
    now: Key,
    (size, lines): (f64, usize),
    room: (f64, f64),
) -> Scene {
    let mut servers = lane_order(session, view);
    servers.retain(|node| !node.is_client() && !view.hidden_nodes.contains(node));
    let longest = longest_log(session, &servers, now);
    let last_entries = |count: u64| {
        let mut rows = logs(session, &servers, now, (longest.saturating_sub(count), count));
        let filler = filler(&rows);
        for LogEntry { item, .. } in rows.iter_mut().flat_map(|row| &mut row.entries) {
            let Some(epoch) = item.epoch.map(|epoch| session.simulation().epoch_name(epoch)) else {
                continue;
            };
            if Some(&item.text) == filler.as_ref() {
                item.text = epoch;
            } else if lines == 1 {
                item.text = format!("{epoch}: {}", item.text);
            }
        }
        rows
    };
    let last = last_entries(24);

    let widths = last.iter().flat_map(|row| &row.entries).map(|entry| bold_width(&entry.item.text, size));
    let cell = widths.fold(size * 3.4, f64::max) + size;
    let heads = last.iter().flat_map(|row| log_head(session, row, now).into_iter().take(lines));
    let left =
        heads.map(|text| bold_width(&text, size)).fold(size * 4.0 * lines as f64, f64::max) + size * 2.0;
    let wide = room.0.max(left + cell);
    let count = (((wide - left) / cell) as u64).clamp(1, 24).min(longest);
    let x = |index: u64| left + index.saturating_sub(longest - count + 1) as f64 * cell;

    let small = (size * 0.8).max(view.text_px);
    let legend = "Filled: committed. Dashed: not known to be committed. Red edge: in conflict.";
    let legend = wrapped(legend, |line| width(line, small) <= wide - 2.0 * size);
    let notices = Notices::new(session, view, now, wide, small);
    let footer = (legend.len() as f64 * 1.3 + 0.3) * size + notices.height();
    let high = (lines as f64 * 1.15 + 0.4) * size;
    let pitch =
        ((room.1 - size * 2.3 - footer) / last.len().max(1) as f64).clamp(high + size * 0.2, size * 4.5);

    let mut pen = Pen::default();
    for index in longest - count + 1..=longest {
        pen.text(
            "state-heading",
            (x(index) + cell / 2.0, size * 1.5),
            Anchor::Middle,
            size,
            &index.to_string(),
        );
    }

    let mut top = size * 2.2;
    let mut desc = "The servers' logs.".to_owned();
    for row in last_entries(count) {
        let [name, progress] = log_head(session, &row, now);
        let epoch = session.trace().status(row.node, now).and_then(|status| status.epoch);
        pen.text(Class::HeadName.name(), (size, top + size * 1.1), Anchor::Start, size, &name).epoch =
            epoch.map(hue);
        if lines > 1 {
            pen.text("state-aside", (size, top + size * 2.3), Anchor::Start, size, &progress);
        }
        desc += &format!(" {name}: {} entries, {progress}.", row.length);
        for entry in &row.entries {
            let epoch = entry
                .item
                .epoch
                .filter(|_| lines > 1)
                .map(|epoch| (session.simulation().epoch_name(epoch), small));
            let epoch = epoch.filter(|(name, _)| *name != entry.item.text);
            log_entry(&mut pen, entry, [x(entry.item.index) + 3.0, top, cell - 6.0, high], size, epoch);
        }
        top += pitch;
    }

    pen.0.extend(notices.shapes(top));
    for (row, line) in legend.iter().enumerate() {
        let y = top + notices.height() + (1.1 + 1.3 * row as f64) * size;
        pen.text("state-aside", (size, y), Anchor::Start, small, line);
    }
    pen.scene("Logs", desc, (wide, room.1.max(top + footer)))
}

/// Finds a filler command: one that is in more than half of all cells, and at least three times in one log. An example
/// is "no-op" in logs that were specified only by their terms. Cells with the filler show only their epoch.
fn filler(rows: &[LogRow]) -> Option<String> {
    let all = || rows.iter().flat_map(|row| &row.entries).map(|entry| &entry.item.text);
    let fills = |&text: &&String| {
        let counts = || rows.iter().map(|row| row.entries.iter().filter(|it| it.item.text == *text).count());
        counts().any(|count| count >= 3) && 2 * counts().sum::<usize>() > all().count()
    };
    all().find(fills).cloned()
}

/// Draws a log entry's box. `epoch` is a label to write above the entry's text, with its font size.
fn log_entry(pen: &mut Pen, entry: &LogEntry, place: [f64; 4], size: f64, epoch: Option<(String, f64)>) {
    let [x, top, wide, high] = place;
    let state = if entry.item.committed { "firm" } else { "tentative" };
    let hue = entry.item.epoch.map(hue);
    pen.rect(&format!("{} {state}", Class::StateBox), place).epoch = hue;

    let baseline = if epoch.is_some() { high - size * 0.45 } else { high / 2.0 + size * 0.325 };
    let epoch = epoch.map(|(name, em)| (name, size * 1.05, em));
    for (text, down, em) in epoch.into_iter().chain([(entry.item.text.clone(), baseline, size)]) {
        pen.text(&format!("state-value {state}"), (x + wide / 2.0, top + down), Anchor::Middle, em, &text)
            .epoch = hue;
    }
    if entry.conflicts {
        pen.rect(Class::Violation.name(), place);
    }
}

/// A server's name with its role, and how far its log is committed.
fn log_head(session: &dyn Session, row: &LogRow, now: Key) -> [String; 2] {
    let status = session.trace().status(row.node, now);
    let name = session.scenario().names.get(&row.node).cloned().unwrap_or_else(|| row.node.to_string());
    let role = status.map_or_else(|| "is down".to_owned(), |status| session.role_words(status));
    let progress = match row.shared.filter(|_| status.is_some()) {
        Some(shared) => format!("committed {}", shared.committed),
        None => format!("{} on disk", row.length),
    };
    [format!("{name} {role}"), progress]
}

/// The last events up to `now`.
fn event_scene(session: &dyn Session, now: Key, size: f64, room: (f64, f64)) -> Scene {
    let trace = session.trace();
    let end = trace.count_until(now);
    let row = |&id: &EventId| {
        Some(vec![
            id.to_string(),
            trace.when(trace.event(id)?.at()),
            lightcone_sim::words::sentence(session, id, now),
        ])
    };
    let mut rows = vec![["Event", "Time", "What happened"].map(str::to_owned).to_vec()];
    rows.extend(
        trace.order()[end.saturating_sub((room.1 / size / 2.4) as usize)..end].iter().filter_map(row),
    );

    // Long sentences take several lines, and leave room for fewer events.
    loop {
        let scene = table_scene(&rows, size, 0.0, room);
        if scene.height <= room.1 || rows.len() <= 2 {
            return scene;
        }
        rows.remove(1);
    }
}

/// `padding` is further room above and below each row, in px.
fn table_scene(rows: &[Vec<String>], size: f64, padding: f64, room: (f64, f64)) -> Scene {
    // Each column is at least as wide as its longest word. Columns with longer cells get more of the remaining width.
    let measure = |column: usize| {
        let cells = || rows.iter().filter_map(move |row| row.get(column));
        let word =
            cells().flat_map(|cell| cell.split(' ')).map(|word| bold_width(word, size)).fold(0.0, f64::max);
        (word + size * 1.1, cells().map(|cell| bold_width(cell, size) - word).fold(size, f64::max))
    };
    let columns: Vec<(f64, f64)> = (0..rows.first().map_or(0, Vec::len)).map(measure).collect();
    let (least, more) = columns.iter().fold((0.0, 0.0), |sum, column| (sum.0 + column.0, sum.1 + column.1));
    let width = room.0.max(least);
    let (mut pen, mut top) = (Pen::default(), 0.0);
    for (row, cells) in rows.iter().enumerate() {
        let (mut x, mut bottom) = (size / 2.0, top);
        for (column, (cell, needs)) in cells.iter().zip(&columns).enumerate() {
            let (wide, mut y) = (needs.0 + (width - least) * needs.1 / more, top + size * 0.1 + padding);
            for (number, line) in
                wrapped(cell, |line| bold_width(line, size) <= wide - size).into_iter().enumerate()
            {
                y += size * 1.25;
                pen.text(
                    if row == 0 || column == 0 { "state-name" } else { "cell" },
                    (x, y),
                    Anchor::Start,
                    size,
                    &line,
                )
                .key = format!("{row}-{column}~{number}");
            }
            (x, bottom) = (x + wide, y.max(bottom));
        }
        top = bottom + size * 0.65 + padding;
        pen.line("axis-line", [0.0, top, width, top]);
    }
    let desc: Vec<String> = rows.iter().map(|row| row.join(", ")).collect();
    pen.scene("Table", format!("A table. {}.", desc.join(". ")), (width, room.1.max(top + 1.0)))
}

/// Draws a table as high as it needs. The first row and the first column are headings.
pub fn table(rows: &[Vec<String>], text_px: f64, width: f64) -> Scene {
    table_scene(rows, text_px, 0.0, (width, 0.0))
}

impl Drawing {
    /// Draws a table for a slide. The first row and the first column are headings.
    pub fn of_table(rows: &[Vec<String>], room: (f64, f64), theme: Theme) -> Drawing {
        let styles = [(30.0, 24.0), (30.0, 12.0), (26.0, 12.0), (26.0, 0.0), (22.0, 0.0), (19.0, 0.0)];
        let mut scenes = styles.into_iter().map(|(size, padding)| table_scene(rows, size, padding, room));
        let scene = scenes.find(|scene| scene.width <= room.0 && scene.height <= room.1);
        let scene = scene.unwrap_or_else(|| table_scene(rows, 16.0, 0.0, room));
        Drawing::of(&scene, &Sheet::of(&scene, (0.0, scene.width), Some(room)), theme)
    }
}
