//! Payments and backups over time, with the scheduled backups that failed without a message.

use lightcone_sim::Ns;
use lightcone_sim::ids::EventId;
use lightcone_sim::protocol::illustration::{Form, Illustration, Intervals, Point, Replay, Row, Tone};
use lightcone_sim::trace::{EventKind, EventRecord};

use super::{Action, Msg, Restore};
use crate::parts::{A, C, counted};

const MAX_POINTS: usize = 12;

pub(super) fn illustrate(run: &Replay<'_, Restore>) -> Option<Illustration> {
    let at = |event: &EventRecord| event.at().0 as f64;
    let point = |event: &EventRecord, note: &str, tone| Point {
        at: at(event),
        label: String::new(),
        note: note.to_owned(),
        tone,
    };
    let (mut payments, mut backups, mut lines) = (Vec::new(), Vec::new(), Vec::new());
    for event in run.events(A) {
        match run.received(event) {
            Some((_, Msg::Request(_, op))) if op.verb == Action::Pay => {
                payments.push(point(event, "", Tone::Plain))
            }
            Some((_, Msg::Request(..))) => lines.push((at(event), "delete".to_owned())),
            Some((_, Msg::Load(..))) => lines.push((at(event), "restore".to_owned())),
            _ if event.kind == EventKind::Amnesia => lines.push((at(event), "disk lost".to_owned())),
            _ => {}
        }
    }
    for (event, index) in run.events(C).iter().zip(1..) {
        let id = EventId { node: C, index };
        let begins = !run.trace().sends(id).is_empty() || run.trace().begins_write(id);
        backups.extend(match (run.received(event), event.kind) {
            (Some((_, Msg::Request(_, op))), _) if begins && op.verb == Action::Backup => {
                Some(point(event, "by hand", Tone::Active))
            }
            (_, EventKind::Timer) if begins => Some(point(event, "begun", Tone::Active)),
            (_, EventKind::Timer) => Some(point(event, "failed", Tone::Alarm)),
            _ => None,
        });
    }
    let omitted = |points: &[Point]| points.iter().rev().nth(MAX_POINTS).map_or(0, |point| point.at as u64);
    let (start, unit) = (omitted(&payments).max(omitted(&backups)), Ns::ms(100).0);
    let start = start - start % unit;
    let stride = (run.now().at.0 - start).div_ceil(4 * unit).max(1) * unit;
    let ticks = (0..=4).map(|tick| start + tick * stride).map(|at| (at as f64, Ns(at).to_string()));
    let row = |name: &str, points| Row { name: name.to_owned(), points, ..Row::default() };
    let rows = vec![row("payments", payments), row("backups", backups)];
    let sentence = format!(
        "The archive has {}. The primary has {}.",
        counted(run.disk(C)?.backups.len(), "backup"),
        counted(run.disk(A)?.data.payments, "payment")
    );
    let intervals = Intervals { axis: "time".to_owned(), ticks: ticks.collect(), rows, lines };
    Some(Illustration { form: Form::Intervals(intervals), sentence })
}
