//! The list below a view that cannot show most events. It holds the author's remarks, the active faults, and the first
//! violation.

use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Session};

use crate::base::classes::Class;
use crate::base::place::PlacedText;
use crate::base::scene::Shape;
use crate::base::text::{BOLD, bold_width, shorten, widest, wrap_evenly};
use crate::base::view::{Flow, View};
use crate::content::focus::{remarks, split_remark};
use crate::content::names::{name_of, name_of_cut};
use crate::shapes::pen::Pen;

/// The height of a line, and the gaps after a name and around the list, in em.
const LINE_HEIGHT_EM: f64 = 1.3;
const GAP: f64 = 0.6;

/// The list reserves lines for texts that appear later in the run, so that the picture above it does not move during
/// playback.
#[derive(Debug)]
pub struct Notices {
    width: f64,
    em: f64,
    lines: usize,
    /// Each text's class and lines, with y from the top of the list.
    texts: Vec<(&'static str, Vec<PlacedText>)>,
    /// All the texts as sentences, for screen readers.
    pub(crate) desc: String,
}

impl Notices {
    /// Lists remarks, partitions, cuts and the first violation in `width` px, with type of `em` px.
    pub fn new(session: &dyn Session, view: &View, now: Key, width: f64, em: f64) -> Notices {
        let mut notices = Notices::empty(width, em);
        notices.add_remarks(session, view, now, &|node| name_of(session.scenario(), node));
        notices.add_faults(session, now, None);
        notices.add_violation(session, now);
        notices
    }

    pub(crate) fn empty(width: f64, em: f64) -> Notices {
        Notices { width, em, lines: 0, texts: Vec::new(), desc: String::new() }
    }

    pub fn height(&self) -> f64 {
        if self.lines == 0 { 0.0 } else { (self.lines as f64 * LINE_HEIGHT_EM + GAP) * self.em }
    }

    /// Draws the list from `top` downwards.
    pub fn shapes(&self, top: f64) -> Vec<Shape> {
        let mut pen = Pen::new(Flow::LeftToRight);
        for (number, (class, lines)) in self.texts.iter().enumerate() {
            for (row, line) in lines.iter().enumerate() {
                pen.words(
                    format!("notice-{number}~{row}"),
                    *class,
                    &PlacedText { y: top + line.y, ..line.clone() },
                );
            }
        }
        pen.shapes
    }

    /// Adds the remarks of the view's focus, each prefixed with the name of its event's node.
    pub(crate) fn add_remarks(
        &mut self,
        session: &dyn Session,
        view: &View,
        now: Key,
        name: &dyn Fn(NodeId) -> String,
    ) {
        let em = self.em;
        let room = self.width;
        let mut all = view.focus.as_ref().map(|focus| remarks(session, focus)).unwrap_or_default();

        // Strip the node's name from the start of a headline, since the list already puts it before each text. Leave an
        // author's own remarks unchanged.
        let is_typed = |text: &str| {
            view.focus.iter().flat_map(|focus| &focus.on).any(|subject| split_remark(subject).1 == Some(text))
        };
        for (event, text) in all.iter_mut().filter(|(_, text)| !is_typed(text)) {
            if let Some(rest) = text.strip_prefix(&(name(event.node) + " ")) {
                *text = rest.to_owned();
            }
        }

        let name = |node| shorten(&name(node), em * BOLD, room / 3.0).unwrap_or_default() + ":";
        let indent = all.iter().map(|it| bold_width(&name(it.0.node), em)).fold(0.0, f64::max) + GAP * em;
        let wrapped: Vec<_> = all.iter().map(|it| wrap_evenly(&it.1, em, room - indent - em)).collect();
        let left = (room + indent - widest(&wrapped.concat()) * em) / 2.0;

        for ((event, text), lines) in all.into_iter().zip(wrapped) {
            if session.trace().event(event).is_some_and(|event| event.key <= now) {
                let name = name(event.node);
                self.desc += &format!("{name} {}. ", text.trim_end_matches('.'));
                self.put("il-name", left - GAP * em - bold_width(&name, em), &[name]);
                self.put("il-remark", left, &lines);
            }
            self.lines += lines.len();
        }
    }

    /// Adds the partitions and cuts active at `now`, then the node faults in `of_nodes`, as many per line as fit.
    /// `of_nodes` is `None` if no node has a fault to list at any time of the run.
    pub(crate) fn add_faults(&mut self, session: &dyn Session, now: Key, of_nodes: Option<Vec<String>>) {
        let (scenario, cuts) = (session.scenario(), session.trace().cuts());
        let reserved = self.lines + usize::from(of_nodes.is_some() || !cuts.is_empty());
        let standing: Set<_> = cuts
            .iter()
            .filter(|cut| (cut.from..cut.to).contains(&now.instant()))
            .map(|cut| cut.entry)
            .collect();
        let entries = scenario.script.iter().filter(|entry| standing.contains(&entry.id));
        let mut faults: Vec<String> =
            entries.filter_map(|entry| name_of_cut(scenario, &entry.action)).collect();
        faults.extend(of_nodes.unwrap_or_default());

        let em = self.em;
        let apart = 1.6 * em;
        let length =
            |texts: &[String]| texts.iter().map(|it| bold_width(it, em) + apart).sum::<f64>() - apart;
        let mut rest = &faults[..];
        while !rest.is_empty() {
            let count =
                1 + (2..=rest.len()).take_while(|&count| length(&rest[..count]) <= self.width - em).count();
            let mut x = (self.width - length(&rest[..count])).max(em) / 2.0;
            let mut height = 1;
            for fault in &rest[..count] {
                let lines = wrap_evenly(fault, em * BOLD, self.width - em);
                self.put("il-name il-alarm", x, &lines);
                x += bold_width(fault, em) + apart;
                height = lines.len();
            }
            self.lines += height;
            rest = &rest[count..];
        }
        self.lines = self.lines.max(reserved);
    }

    pub(crate) fn add_violation(&mut self, session: &dyn Session, now: Key) {
        let trace = session.trace();
        let Some(violation) = trace.violations().first() else { return };
        let lines = wrap_evenly(&violation.text, self.em * BOLD, self.width - self.em);
        if trace.event(violation.event).is_some_and(|event| event.key <= now) {
            self.desc += &format!("{} ", violation.text);
            self.put(
                Class::ViolationText.name(),
                (self.width - widest(&lines) * self.em * BOLD) / 2.0,
                &lines,
            );
        }
        self.lines += lines.len();
    }

    /// Adds a text that begins in the next free line.
    fn put(&mut self, class: &'static str, x: f64, lines: &[String]) {
        let line = |(row, line): (usize, &String)| {
            let y = (GAP / 2.0 + 1.0 + (self.lines + row) as f64 * LINE_HEIGHT_EM) * self.em;
            PlacedText { x, y, ..PlacedText::unplaced(line, self.em, false) }
        };
        let lines = lines.iter().enumerate().map(line).collect();
        self.texts.push((class, lines));
    }
}
