//! Labels for partitions, cuts and dense chunks.

use lightcone_sim::ids::EntryId;
use lightcone_sim::trace::Instant;

use crate::base::place::PlacedText;
use crate::base::scene::Target;
use crate::base::text::grouped;
use crate::layout::bars::AGAIN;
use crate::layout::captions::writer::{CROSSINGS, Writer};
use crate::layout::labels::{Caption, CaptionTarget};
use crate::layout::proposals::in_strip;

impl Writer<'_> {
    pub fn bands(&mut self) {
        let layout = self.layout;
        for band in &layout.bands {
            let Some(strip) = band.strips.first() else { continue };
            let [near, far] = band.span(strip, &layout.event_layout);
            let (from, to) = (near.0.max(far.0).max(self.span.0), near.1.min(far.1).min(self.span.1));
            if to <= from || !self.is_known(band.from) {
                continue;
            }
            let class = if band.is_partition { "band-name" } else { "cut-name" };
            let groups = band.name.split_once(' ').map_or(band.name.as_str(), |(_, groups)| groups);
            // Repeat the name along a long band, so that one is always visible.
            let pieces = if layout.window().is_some() { 1.0 } else { ((to - from) / AGAIN).round().max(1.0) };
            let long = (to - from) / pieces;
            for piece in 0..pieces as usize {
                let from = from + piece as f64 * long;
                // With a focus, the tints on either side of a wall already show the groups.
                let is_wall =
                    layout.window().is_some() && strip.lanes.0 != strip.lanes.1 && !groups.contains('→');
                for name in if is_wall { ["partition", "cut"] } else { [band.name.as_str(), groups] } {
                    let words = PlacedText::unplaced(name, self.text, true);
                    let strips = band.strips.iter().flat_map(|strip| {
                        let across = (strip.near, strip.far);
                        let mut proposals = in_strip(self.flow(), (from, from + long), across, &words);
                        if piece > 0 || near.0.max(far.0) < self.span.0 {
                            // This is a repeat, so start in the middle, away from the previous label.
                            let middle = proposals.len() / 2;
                            proposals.rotate_left(middle);
                        }
                        proposals
                    });
                    if let Some(words) = self.occupancy.place(strips.collect::<Vec<_>>(), CROSSINGS) {
                        let key = format!("band-{}-{}-{piece}", band.entry, self.span.0 as u64);
                        self.name(key, band.entry, class, words, band.from);
                        break;
                    }
                }
            }
        }
    }

    fn name(&mut self, key: String, entry: EntryId, class: &'static str, words: PlacedText, from: Instant) {
        let target = Some(Target::Entry(entry));
        self.add(Caption {
            key,
            class,
            hue: None,
            target,
            words,
            leader: None,
            block: None,
            from,
            about: CaptionTarget::Other,
        });
    }

    pub fn density_caption(&mut self) {
        let drawn = self.layout.event_layout.chunks[self.chunk].drawn;
        let content = format!("{} messages here; zoom in to see each", grouped(drawn));
        let words = PlacedText::unplaced(content, self.text, true);
        let lanes = &self.layout.lanes;
        let gaps = lanes.shown().iter().filter_map(|&node| lanes.across(node));
        let proposals: Vec<PlacedText> = gaps
            .flat_map(|across| {
                let near = across + lanes.gap * 0.35;
                in_strip(self.flow(), self.span, (near, near + lanes.gap * 0.3), &words)
            })
            .collect();
        let Some(words) = self.occupancy.place(proposals, usize::MAX) else { return };
        let from =
            self.layout.event_layout.chunks[self.chunk].times.map_or_else(Default::default, |times| times.0);
        let key = format!("dense-{}", self.chunk);
        self.add(Caption {
            key,
            class: "dense-word",
            hue: None,
            target: None,
            words,
            leader: None,
            block: None,
            from,
            about: CaptionTarget::Other,
        });
    }
}
