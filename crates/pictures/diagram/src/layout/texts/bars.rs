//! The texts of marks that have a duration: partitions and cuts, calls, state spans, and the time that a call spends at
//! each server.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Form;

use crate::base::classes::Class;
use crate::base::palette::hue_in;
use crate::base::place::{Place, at};
use crate::base::scene::Target;
use crate::base::text::{width, wordings};
use crate::base::view::Flow;
use crate::content::calls::ToldCall;
use crate::layout::bands::{Band, BandKind, Strip};
use crate::layout::bars::{AGAIN, Bar, words};
use crate::layout::room::LONGEST_LINE;
use crate::layout::texts::{About, Collector, Need, Owner, Text, Topic};

/// The corners of a rectangle, from its ranges along and across.
fn corners((from, to): (f64, f64), (near, far): (f64, f64)) -> (Place, Place) {
    (at(from, near), at(to, far))
}

impl Collector<'_> {
    /// The part of a range that lies on this page, and before a hidden future.
    fn clipped(&self, (from, to): (f64, f64)) -> Option<(f64, f64)> {
        let to = to.min(self.layout.horizon()).max(from + 1.0);
        (from < self.span.1 && to > self.span.0).then(|| (from.max(self.span.0), to.min(self.span.1)))
    }

    /// Cuts a range into pieces that get a label each, so that one is in sight wherever the reader scrolls.
    fn pieces(&self, range: (f64, f64)) -> Vec<(f64, f64)> {
        let Some((from, to)) = self.clipped(range) else { return Vec::new() };
        let count = match self.layout.window() {
            Some(_) => 1.0,
            None if self.is_figure => ((to - from) / AGAIN).floor().max(1.0),
            None => ((to - from) / AGAIN).ceil(),
        };
        let edge = |piece: u32| from + (to - from) * f64::from(piece) / count;
        (0..count as u32).map(|piece| (edge(piece), edge(piece + 1))).collect()
    }

    pub fn bands(&mut self) {
        let layout = self.layout;
        for band in layout.bands.iter().filter(|band| layout.is_known(band.from)) {
            let Some(strip) = band.strips.first() else { continue };
            let [near, far] = band.span(strip, &layout.event_layout);
            let begin = near.0.max(far.0);
            let has_ended = layout.is_known(band.to) && band.to.0 <= self.session.trace().reached();
            if has_ended {
                self.healing(band, strip, near.1.max(far.1));
            }

            for piece in self.pieces((begin, near.1.min(far.1))) {
                let is_first = piece.0 == begin || layout.window() == Some(self.span);
                let key = format!("band-{}-{}", band.entry, piece.0 as u64);
                let class = if band.kind.is_partition() { "band-name" } else { "cut-name" };
                let topic = if is_first { Topic::Band } else { Topic::Repeat };
                let strips =
                    band.strips.iter().map(|strip| corners(piece, (strip.near, strip.far))).collect();
                self.texts.push(Text {
                    need: Need::required_if(is_first),
                    is_bold: true,
                    target: Some(Target::Entry(band.entry)),
                    from: band.from,
                    during: (begin, if has_ended { piece.1 } else { f64::INFINITY }),
                    ..Text::new(key, class, topic, self.name_of(band).to_owned(), Owner::Bars(strips))
                });
            }
        }
    }

    /// In a focus or a story, writes "healed" at `end`, the position where a band ends, unless another cut is still
    /// active then.
    fn healing(&mut self, band: &Band, strip: &Strip, end: f64) {
        let layout = self.layout;
        let is_still_cut = layout
            .bands
            .iter()
            .any(|other| other.kind != BandKind::Load && (other.from.0..other.to.0).contains(&band.to.0));
        if band.kind == BandKind::Load
            || is_still_cut
            || layout.window() != Some(self.span)
            || !self.holds(end)
        {
            return;
        }

        let em = layout.view.text_px;
        let half = if layout.view.flow == Flow::LeftToRight { width("healed", 0.6) } else { 0.5 };
        let after = Owner::Bars(vec![corners((end, end + 0.3 * em), (strip.near, strip.far))]);
        self.texts.push(Text {
            need: Need::Wanted,
            is_bold: true,
            from: band.to,
            during: (end + half * em, f64::INFINITY),
            ..Text::new(
                format!("healed-{}", band.entry),
                "fault-word",
                Topic::Band,
                "healed".to_owned(),
                after,
            )
        });
    }

    /// A band's label. Just "partition", without the list of sides, if that list is too long, or if a wall in a focus
    /// already shows the sides.
    fn name_of<'b>(&self, band: &'b Band) -> &'b str {
        let is_wall = band.kind == BandKind::Partition { one_way: false }
            && band.strips.iter().any(|strip| strip.lanes.0 != strip.lanes.1);
        let is_long = band.kind.is_partition() && width(&band.name, 1.0) > LONGEST_LINE;
        if is_long || is_wall && self.layout.window().is_some() { "partition" } else { &band.name }
    }

    pub fn calls(&mut self) {
        let layout = self.layout;
        if layout.bars.are_crowded(self.chunk()) {
            return;
        }
        let bars = layout.bars.within(self.span.0 - layout.view.text_px, self.span.1);
        for bar in bars.iter().filter(|bar| !bar.is_aside && !bar.is_thin() && layout.is_known(bar.called)) {
            self.call(bar);
        }

        for (&call, told) in layout.folds.told_calls.iter() {
            let (&ToldCall::Result(event), Some((_, Some(result)))) = (told, self.session.call_words(call))
            else {
                continue;
            };
            let text = self.at_event(event, "label client", Topic::Call, "");
            let wordings = wordings(&format!("→ {result}"));
            self.texts.extend(text.map(|text| Text {
                wordings,
                need: Need::Required,
                is_bold: true,
                ..text
            }));
        }
    }

    fn call(&mut self, bar: &Bar) {
        let layout = self.layout;
        // If the call returns after the focus ends, leave its response out of the label.
        let ends_later = layout.window() == Some(self.span) && bar.to > self.span.1;
        let returned = bar.returned.filter(|&returned| layout.is_known(returned) && !ends_later);
        let least = (bar.from + layout.view.text_px).min(self.span.1);

        for (from, to) in self.pieces((bar.from, bar.to.max(least))) {
            // The leading ellipsis keeps a repeat from looking like a second operation.
            let is_first = from == bar.from || layout.window() == Some(self.span);
            let (topic, before) = if is_first { (Topic::Call, "") } else { (Topic::Repeat, "… ") };
            let texts = self.session.call_words(bar.id);
            let wording = |open| {
                if bar.only_waits {
                    "waits".to_owned()
                } else {
                    [before, &words(texts.as_ref(), open)].concat()
                }
            };
            let [whole, pending] = [returned.is_none(), true].map(wording);

            let key = format!("{}t{}", bar.id, (from - bar.from) as u64);
            let owner = Owner::Bars(vec![corners((from, to.max(least)), (bar.near, bar.far))]);
            self.texts.push(Text {
                wordings: if is_first { wordings(&whole) } else { vec![whole] },
                need: Need::required_if(is_first && self.is_figure),
                target: Some(Target::Op(bar.id)),
                from: bar.called,
                about: About::Call { pending, returned },
                ..Text::new(key, Class::OpText.name(), topic, String::new(), owner)
            });
        }
    }

    /// The spans that a protocol describes, such as a commit wait.
    pub fn state_spans(&mut self) {
        let layout = self.layout;
        let half = layout.view.text_px * 0.7;
        for span in layout.spans(self.session, self.span, layout.hidden_after().map(Key::end_of)) {
            let Form::Span(name) = &span.picture.form else { continue };
            let Some(range) = self.clipped((span.from, span.to)) else { continue };
            let Some(begin) = self.session.trace().event(span.begin) else { continue };

            let key = format!("{}-{}-text-{}", span.begin, span.level, range.0 as u64);
            let name =
                self.session.scenario().named_of_all(self.session.simulation().words_if_call(name.clone()));
            let owner = Owner::Bars(vec![corners(range, (span.middle - half, span.middle + half))]);
            self.texts.push(Text {
                need: if self.is_figure { Need::Wanted } else { Need::Optional },
                is_bold: true,
                hue: hue_in(self.session, span.picture.epoch),
                from: begin.key.instant(),
                ..Text::new(key, "state-text", Topic::Duration, name, owner)
            });
        }
    }

    pub fn stays(&mut self) {
        for placed in self.layout.stays() {
            let stay = placed.stay;
            for (number, label) in placed.labels.into_iter().enumerate() {
                let Some(range) = self.clipped(label.range) else { continue };
                let key = format!("{}-{}-t{number}-{}", stay.begin, stay.end.index, range.0 as u64);
                let class = if label.is_on_work { "stay-text on-work" } else { "stay-text" };
                let across = (placed.middle - placed.half, placed.middle + placed.half);
                self.texts.push(Text {
                    need: Need::Wanted,
                    is_bold: true,
                    target: Some(Target::Op(stay.call)),
                    from: (label.known, 0),
                    ..Text::new(
                        key,
                        class,
                        Topic::Duration,
                        label.text,
                        Owner::Bars(vec![corners(range, across)]),
                    )
                });
            }
        }
    }
}
