//! The texts of a story's clocks: the words in the timers' bars, and the readings at some ticks.

use lightcone_sim::skew::{Skew, timestamp};

use super::{Collector, Need, Owner, Text, Topic};
use crate::base::classes::Class;
use crate::base::place::at;
use crate::base::scene::Target;
use crate::base::text::{bold_width, brief};
use crate::base::view::Flow;
use crate::content::cast::key_of;

impl Collector<'_> {
    pub fn timers(&mut self) {
        let trace = self.session.trace();
        for (bar, corners) in self.layout.timer_bars() {
            let end = key_of(trace, bar.wait.end);
            let is_wrong = Skew::of(trace, bar.wait.set.node, end).is_some_and(Skew::drifts);
            let class = if is_wrong { "state-text wrong-clock" } else { "state-text" };
            let key = format!("timer-{}-{}", bar.wait.set, bar.wait.end);

            // A short text in the bar is clearer than a long one beside it.
            let em = self.layout.view.text_px;
            let start = if bar.has_slid_off { "… " } else { "" };
            let mut wordings: Vec<String> =
                bar.wait.wordings.iter().map(|it| format!("{start}{it}")).collect();
            let fitting = wordings.iter().position(|it| bold_width(it, em) + em <= bar.to - bar.from);
            wordings.drain(..fitting.unwrap_or(0));
            self.texts.push(Text {
                wordings,
                need: Need::Wanted,
                is_bold: true,
                from: end.instant(),
                ..Text::new(key.clone(), class, Topic::Duration, String::new(), Owner::Bars(vec![corners]))
            });

            // When time runs down, the columns have no bottom row for the "to scale" note, so place it at the bar.
            if let Some((_, time)) = bar.scale.filter(|_| self.layout.view.flow == Flow::TopToBottom) {
                let words = format!("{}, to scale", brief(time));
                self.texts.push(Text {
                    from: end.instant(),
                    ..Text::new(
                        key + "-scale",
                        Class::AxisNumber.name(),
                        Topic::Duration,
                        words,
                        Owner::Bars(vec![corners]),
                    )
                });
            }
        }
    }

    pub fn tick_readings(&mut self) {
        for tick in &self.layout.tail.clocks.ticks {
            let Some(across) = self.layout.lanes.across(tick.node) else { continue };
            let class = if tick.is_wrong { "tick-number wrong-clock" } else { "tick-number" };
            let key = format!("clock-{}-{}", tick.node, tick.at.0);
            self.texts.push(Text {
                target: Some(Target::Lane(tick.node)),
                from: (tick.at, 0),
                series: Some((format!("clock of {}", tick.node), 5.0)),
                ..Text::new(
                    key,
                    class,
                    Topic::Clock,
                    timestamp(tick.reading),
                    Owner::Tick(at(tick.x, across)),
                )
            });
        }
    }
}
