//! The labels of messages, and the counts of folded ones. Outside a sketch, the messages of a broadcast share a label.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::sorted::{self, Set};
use lightcone_sim::trace::{Cause, FateKind};

use crate::base::classes::Class;
use crate::base::palette::hue;
use crate::base::place::at;
use crate::base::scene::Target;
use crate::base::text::{grouped, wordings};
use crate::base::view::Labels;
use crate::content::focus::{Phase, edit_of, edited};
use crate::layout::Layout;
use crate::layout::event_layout::Arrow;
use crate::layout::pulses::pulses_in;
use crate::layout::texts::{About, Collector, Need, Owner, Text, TextKind, Topic};

impl Text {
    /// Gives a label the look of the arrow that carries it.
    pub fn on_arrow(self, layout: &Layout, index: u32) -> Text {
        let arrow = &layout.event_layout.arrows[index as usize];
        if self.kind == TextKind::LastLabel {
            return self;
        }
        let class = match arrow.fate {
            _ if self.kind == TextKind::EditedLabel => self.class,
            _ if arrow.client => "label client",
            _ if arrow.is_in_fog || !layout.is_known(arrow.over) => Class::Label.name(),
            FateKind::Delivered => Class::Label.name(),
            _ => "label lost",
        };
        Text {
            key: arrow.id.to_string(),
            class,
            hue: arrow.epoch.filter(|_| !arrow.inked),
            target: Some(Target::Message(arrow.id)),
            from: arrow.sent,
            about: About::Arrow(index),
            ..self
        }
    }
}

impl Collector<'_> {
    fn arrow(&self, index: u32) -> &Arrow {
        &self.layout.event_layout.arrows[index as usize]
    }

    pub fn messages(&mut self) {
        let mut own = self.own_arrows();
        for id in self.layout.view.focus.iter().flat_map(edited) {
            let Some(index) = own.iter().position(|&position| self.arrow(position).id == id) else {
                continue;
            };
            if let Some(label) = self.edit_label(own[index]) {
                own.remove(index);
                self.texts.push(label);
            }
        }
        own.retain(|&position| !self.layout.folds.unlabelled.contains(&self.arrow(position).id));

        if let Some(focus) = &self.layout.folds.focus {
            focus.phases.iter().for_each(|phase| self.label_phase(phase, &own, Need::Required));
            focus.side_phases.iter().for_each(|phase| self.label_phase(phase, &own, Need::Wanted));
        } else if self.session.trace().is_sketch() {
            for position in own {
                self.texts.push(Text { need: Need::Required, ..self.label(vec![position]) });
            }
        } else {
            for broadcast in self.broadcasts(&own) {
                let label = self.label(broadcast);
                self.texts.push(Text { wordings: wordings(&label.wordings[0]), ..label });
            }
        }
    }

    /// The arrows whose middle is on this page, by the time of sending.
    fn own_arrows(&self) -> Vec<u32> {
        let layout = self.layout;
        let is_own = |&index: &u32| {
            let arrow = self.arrow(index);
            let middle = arrow.x0 + (arrow.x1 - arrow.x0) * layout.seen_part(arrow) / 2.0;
            let is_news = !arrow.id.is_copy() || arrow.forged || layout.folds.focus.is_some();
            !arrow.folded && is_news && self.holds(middle)
        };
        let chunks =
            layout.event_layout.chunks_within(self.span).map(|chunk| &layout.event_layout.chunks[chunk]);
        let drawn = chunks.filter(|chunk| !chunk.is_dense()).flat_map(|chunk| &chunk.arrows);
        let mut places: Vec<u32> = drawn.copied().filter(is_own).collect();
        sorted::sort_by_key(&mut places, |&index| self.arrow(index).sent);
        places
    }

    /// Groups the arrows that one event sent with one label.
    fn broadcasts(&self, places: &[u32]) -> Vec<Vec<u32>> {
        let mut groups: Vec<(_, Vec<u32>)> = Vec::new();
        for &index in places {
            let sending = (self.arrow(index).from, self.arrow(index).event, self.wording(index));
            match groups.iter_mut().rfind(|(known, _)| *known == sending) {
                Some((_, group)) => group.push(index),
                None => groups.push((sending, vec![index])),
            }
        }
        groups.into_iter().map(|(_, group)| group).collect()
    }

    fn wording(&self, index: u32) -> String {
        let content = || self.session.message(self.arrow(index).id);
        let wording = match self.layout.view.labels {
            Labels::None => None,
            Labels::Kinds => content().map(|content| content.kind.to_owned()),
            Labels::Full => content().map(|content| content.label),
        };
        wording.unwrap_or_default()
    }

    /// The label of one or more arrows.
    fn label(&self, places: Vec<u32>) -> Text {
        let first = places[0];
        let wording = self.wording(first);
        let text = Text {
            is_bold: self.layout.folds.focus.is_some(),
            series: Some((wording.clone(), 1.0)),
            ..Text::new(String::new(), Class::Label.name(), Topic::Message, wording, Owner::Arrows(places))
        };
        text.on_arrow(self.layout, first)
    }

    /// An arrow's label, prefixed with how a script entry changed the message's fate. `None` if no entry did.
    fn edit_label(&self, index: u32) -> Option<Text> {
        let change = edit_of(self.session.trace(), self.arrow(index).id)?;
        let wordings = vec![format!("{change}: {}", self.wording(index))];
        Some(Text {
            class: "label edited",
            kind: TextKind::EditedLabel,
            need: Need::Required,
            is_bold: true,
            series: None,
            wordings,
            ..self.label(vec![index])
        })
    }

    /// Labels a group of messages in focus. The whole group has one label with this `need`. The group's other senders repeat
    /// it where it fits.
    fn label_phase(&mut self, phase: &Phase, own: &[u32], need: Need) {
        let ids: Set<MsgId> = phase.messages.iter().copied().collect();
        let mut places: Vec<u32> =
            own.iter().copied().filter(|&index| ids.contains(&self.arrow(index).id)).collect();
        if places.is_empty() {
            return;
        }

        let mut senders = if phase.is_mesh() { Vec::new() } else { self.broadcasts(&places) };

        let is_lost = |index: &mut u32| {
            let arrow = self.arrow(*index);
            matches!(arrow.fate, FateKind::Dropped | FateKind::Cut) && self.layout.is_known(arrow.over)
        };
        let lost: Vec<u32> = places.extract_if(.., is_lost).collect();
        if !lost.is_empty() {
            senders.iter_mut().for_each(|sent| sent.retain(|index| !lost.contains(index)));
            senders.retain(|sent| !sent.is_empty());
            let need = if places.is_empty() { need } else { need.max(Need::Wanted) };
            self.texts.push(Text { kind: TextKind::LostLabel, need, series: None, ..self.label(lost) });
        }
        if places.is_empty() {
            return;
        }

        // If an author has delayed only some messages of the group, those matter most, so give them their own label.
        let mut edited = places.clone();
        edited.retain(|&index| self.arrow(index).by_hand && self.layout.is_known(self.arrow(index).over));
        if (1..places.len()).contains(&edited.len()) {
            places.retain(|index| !edited.contains(index));
            senders.retain(|sent| sent.iter().all(|index| !edited.contains(index)));
            self.texts.push(Text { need: Need::Wanted, series: None, ..self.label(edited) });
        }
        self.texts.push(Text { need, ..self.label(places) });
        for sent in senders {
            let label = self.label(sent);
            self.texts.push(Text {
                topic: Topic::Repeat,
                series: Some((label.wordings[0].clone(), 2.0)),
                ..label
            });
        }
    }

    /// The label of the message that an event handled.
    pub fn last_message(&self, event: EventId) -> Option<Text> {
        let trace = self.session.trace();
        let Cause::Message(id) = trace.event(event)?.cause else { return None };
        let index = self.layout.event_layout.index_of(trace, id)?;
        let arrow = self.layout.event_layout.arrow(trace, id).filter(|arrow| !arrow.hidden)?;

        let class = if arrow.client { "label last client" } else { "label last" };
        let label = Some(self.label(vec![index])).filter(|label| !label.wordings[0].trim().is_empty())?;
        Some(Text {
            key: "last-label".to_owned(),
            class,
            kind: TextKind::LastLabel,
            is_bold: true,
            hue: arrow.epoch,
            ..label
        })
    }

    /// The number of rounds in each fold of routine messages. A focus dims those folds, and needs no counts.
    pub fn pulses(&mut self) {
        let layout = self.layout;
        for pulse in pulses_in(&layout.pulses, self.chunk()).iter().filter(|_| layout.folds.focus.is_none()) {
            let Some(across) = layout.lanes.across_at(pulse.lane) else { continue };
            let stretch = &pulse.stretch;
            let count = format!("×{}", grouped(stretch.rounds as usize));
            let owner = Owner::Lane { from: at(pulse.x, across + pulse.lift), until: pulse.x };
            self.texts.push(Text {
                need: Need::Wanted,
                hue: stretch.epoch.map(hue),
                target: Some(Target::Message(stretch.first)),
                from: stretch.to,
                ..Text::new(format!("pulse-{}", stretch.first), "pulse-count", Topic::Fold, count, owner)
            });
        }
    }

    /// The count that replaces the labels of a dense chunk. It stands between two lanes.
    pub fn density(&mut self) {
        let lanes = &self.layout.lanes;
        let chunk = &self.layout.event_layout.chunks[self.chunk()];
        let gap = |across: f64| (at(self.span.0, across), at(self.span.1, across + lanes.gap));
        let gaps = lanes.shown().iter().filter_map(|&node| lanes.across(node)).map(gap).collect();

        let count = format!("{} messages here; zoom in to see each", grouped(chunk.drawn));
        self.texts.push(Text {
            need: Need::Required,
            is_bold: true,
            from: chunk.times.unwrap_or_default().0,
            ..Text::new(
                format!("dense-{}", self.span.0 as u64),
                "dense-word",
                Topic::Fold,
                count,
                Owner::Bars(gaps),
            )
        });
    }
}
