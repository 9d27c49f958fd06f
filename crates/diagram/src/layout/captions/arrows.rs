//! Places the labels of messages. Each label touches its own arrow, and outside a sketch the messages of a broadcast
//! share one label.

use lightcone_sim::ids::MsgId;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::FateKind;

use crate::base::place::PlacedText;
use crate::base::scene::{Anchor, Target};
use crate::base::text::short_label;
use crate::base::view::{Flow, Labels};
use crate::content::focus::Phase;
use crate::layout::captions::whole::{MARGIN, Owner, Placement};
use crate::layout::captions::writer::Writer;
use crate::layout::event_layout::Arrow;
use crate::layout::labels::{Area, Caption, CaptionTarget, Line};
use crate::layout::live::along_arrow;
use crate::layout::proposals::{at_arrow, by};
use crate::layout::shaft::Shaft;

/// The strictness of a label's placement.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effort {
    /// The label is a repeat, so place it only far from other labels with the same text.
    Again,
    /// Place the label only where no other arrow is near.
    Clear,
    /// Like `Clear`, but only along the arrow.
    Along,
    /// The label may wrap, and cover lanes and its own arrow.
    Beside,
    /// The label may stand anywhere, with a leader line.
    Tied,
}

/// The number of a group's arrows at which a label with a leader line is tried.
const MOST_TIED: usize = 4;

impl Writer<'_> {
    /// Labels the messages. Returns the number of groups in focus whose label did not fit beside an arrow.
    pub fn arrows(&mut self) -> usize {
        let layout = self.layout;
        if layout.view.labels == Labels::None {
            return 0;
        }
        let own = self.own_arrows();
        if let Some(focus) = &layout.folds.focus {
            return self.phases(&focus.phases, &own);
        }
        if self.session.trace().is_sketch() {
            self.label_each(own);
            return 0;
        }
        let mut labelled: Set<(usize, u32, String)> = Set::new();
        for place in own {
            let arrow = &layout.event_layout.arrows[place as usize];
            let label = self.text_of(place);
            let broadcast = (arrow.from, arrow.event, label);
            let label = &broadcast.2;
            if label.is_empty() || labelled.contains(&broadcast) {
                continue;
            }
            let mut say = |content: &str| self.label(&[place], content, Effort::Clear).is_some();
            if say(label) || short_label(label).is_some_and(|short| say(&short)) {
                labelled.insert(broadcast);
            }
        }
        0
    }

    fn text_of(&self, place: u32) -> String {
        match self.session.message(self.layout.event_layout.arrows[place as usize].id) {
            Some(content) if self.layout.view.labels == Labels::Kinds => content.kind.to_owned(),
            content => content.map(|content| content.label).unwrap_or_default(),
        }
    }

    /// Gives each arrow its whole label.
    fn label_each(&mut self, mut places: Vec<u32>) {
        for efforts in [&[Effort::Along, Effort::Beside][..], &[Effort::Tied]] {
            places.retain(|&place| {
                let label = self.text_of(place);
                !label.is_empty()
                    && efforts.iter().all(|&effort| self.label(&[place], &label, effort).is_none())
            });
        }
    }

    /// Labels each group in focus once, then repeats the label for its other senders where it fits. Returns the number
    /// of groups whose label did not fit beside an arrow.
    fn phases(&mut self, phases: &[Phase], own: &[u32]) -> usize {
        let layout = self.layout;
        let arrow = |place: u32| &layout.event_layout.arrows[place as usize];
        let mut groups: Vec<(&str, &Phase, Vec<u32>, Option<u32>)> = Vec::new();
        for phase in phases {
            let ids: Set<MsgId> = phase.messages.iter().copied().collect();
            let places: Vec<u32> =
                own.iter().copied().filter(|&place| ids.contains(&arrow(place).id)).collect();
            let label = if layout.view.labels == Labels::Kinds { phase.kind } else { &phase.label };
            groups.extend((!places.is_empty()).then_some((label, phase, places, None)));
        }
        // Place small groups first, since they have the fewest candidate positions.
        groups.sort_by_key(|(_, _, places, _)| places.len());
        let mut crowded = 0;
        for effort in [Effort::Clear, Effort::Beside, Effort::Tied] {
            crowded = groups.iter().filter(|group| group.3.is_none()).count();
            for (label, _, places, said) in groups.iter_mut().filter(|group| group.3.is_none()) {
                *said = self.label(places, label, effort);
            }
        }
        for (label, phase, places, said) in &groups {
            let Some(said) = said.filter(|_| !phase.is_mesh()) else { continue };
            let sender = |place: u32| (arrow(place).from, arrow(place).event);
            let senders: Set<_> = places.iter().map(|&place| sender(place)).collect();
            for other in senders.into_iter().filter(|&other| other != sender(said)) {
                let sent: Vec<u32> = places.iter().copied().filter(|&place| sender(place) == other).collect();
                self.label(&sent, label, Effort::Again);
            }
        }
        crowded
    }

    /// The arrows to label in this span, sorted by send time so that earlier messages get space first.
    fn own_arrows(&self) -> Vec<u32> {
        let event_layout = &self.layout.event_layout;
        let mut places = Vec::new();
        for chunk in event_layout.chunks_within(self.span).map(|chunk| &event_layout.chunks[chunk]) {
            let is_own = |&&place: &&u32| {
                let arrow = &event_layout.arrows[place as usize];
                let middle = arrow.x0 + (arrow.x1 - arrow.x0) * self.seen_part(arrow) / 2.0;
                let is_here = middle >= self.span.0 && middle < self.span.1;
                let is_news = !arrow.id.is_copy() || arrow.forged || self.layout.folds.focus.is_some();
                is_here && !arrow.folded && is_news
            };
            if !chunk.is_dense() {
                places.extend(chunk.arrows.iter().filter(is_own));
            }
        }
        places.sort_by_key(|&place| event_layout.arrows[place as usize].sent);
        places
    }

    /// The fraction of an arrow that is drawn, clipped to the focus window and to the start of a hidden future.
    pub fn seen_part(&self, arrow: &Arrow) -> f64 {
        let end = self.horizon.min(self.layout.event_layout.window.map_or(f64::INFINITY, |window| window.1));
        let seen = ((end - arrow.x0) / (arrow.x1 - arrow.x0).max(1e-9)).max(0.04);
        if arrow.held { 0.3 } else { arrow.part.min(seen) }
    }

    fn stutters(&self, words: &PlacedText, apart: f64) -> bool {
        let area = Area::of(words).padded(self.text * 1.2 * apart, self.text * 0.9 * apart);
        let mut same = self.captions.iter().filter(|caption| caption.words.content == words.content);
        same.any(|caption| Area::of(&caption.words).overlaps(&area))
    }

    /// The first position at an arrow where its label fits in one line and covers nothing.
    fn clear(&self, arrow: &Arrow, own: &[Line], words: &PlacedText, effort: Effort) -> Option<Placement> {
        let (shaft, line) = (Shaft::of(arrow, &self.layout.lanes)?, own.first()?);
        let proposals = match self.bow(arrow, shaft) {
            Some(peak) => by(self.flow(), peak.along, peak.across, words).concat(),
            None if self.layout.view.is_live() => {
                [along_arrow(line.from, line.to, words), at_arrow(line.from, line.to, words)].concat()
            }
            None => at_arrow(line.from, line.to, words),
        };
        let is_wanted = |words: &PlacedText| match effort {
            Effort::Along => words.anchor == Anchor::Middle,
            Effort::Again => !self.stutters(words, 3.0),
            _ => !self.stutters(words, 1.0),
        };
        let words = proposals.into_iter().find(|words| {
            self.occupancy.is_clear(words, own)
                && is_wanted(words)
                && self.is_nearest(&Area::of(words), Owner::Arrow { own, alike: own }, MARGIN)
        })?;
        Some(Placement { cost: 0, lines: vec![words], leader: None })
    }

    /// Puts the label on the arrow among `places` where it is least obstructed. Returns that arrow's index.
    fn label(&mut self, places: &[u32], label: &str, effort: Effort) -> Option<u32> {
        let layout = self.layout;
        let in_focus = layout.folds.focus.is_some();
        let larger = if in_focus && self.flow() == Flow::LeftToRight { 13.0 / 12.0 } else { 1.0 };
        let words = PlacedText::unplaced(label, self.text * larger, in_focus);
        let arrow = |place: u32| &layout.event_layout.arrows[place as usize];
        let alike: Vec<Line> = places.iter().flat_map(|&place| self.path(arrow(place))).collect();
        let mut best: Option<(Placement, u32)> = None;
        for &place in places.iter().take(if effort == Effort::Tied { MOST_TIED } else { usize::MAX }) {
            let own = self.path(arrow(place));
            let owner = Owner::Arrow { own: &own, alike: &alike };
            let found = match effort {
                Effort::Beside => self.beside(&words, owner),
                Effort::Tied => self.tied(&words, owner),
                _ if label.contains('\n') => None,
                _ => self.clear(arrow(place), &own, &words, effort),
            };
            best = best.into_iter().chain(found.map(|found| (found, place))).min_by_key(|best| best.0.cost);
            if best.as_ref().is_some_and(|best| best.0.cost == 0) {
                break;
            }
        }
        let (placement, place) = best?;
        let arrow = arrow(place);
        let class = match (arrow.client, arrow.fate) {
            (true, _) => "label client",
            _ if !self.is_known(arrow.over) => "label",
            (_, FateKind::Delivered) => "label",
            _ => "label lost",
        };
        let caption = Caption {
            key: arrow.id.to_string(),
            class,
            hue: arrow.epoch.filter(|_| !arrow.inked),
            target: Some(Target::Message(arrow.id)),
            words,
            leader: None,
            block: None,
            from: arrow.sent,
            about: CaptionTarget::Arrow(place),
        };
        self.add_lines(&caption, placement);
        Some(place)
    }
}
