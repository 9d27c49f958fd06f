//! The client, the source, the worker and the sink.

use std::cmp::Ordering;

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::register::PATIENCE;
use lightcone_sim::protocol::call_words;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, Ns};

use super::{Job, Msg, Op, Pane, Params, SINK, SOURCE, Timer, Timing, Variant, WORKER, Windows, headlines};

/// The time between checkpoints.
const INTERVAL: Ns = Ns::s(1);
/// The maximum number of entries or panes to resend at once.
const BATCH: usize = 32;
/// The size of the reorder buffer's window. Messages further ahead are dropped.
const MAX_AHEAD: u64 = 1_024;

/// A reorder buffer for numbered messages. Without it, a receiver that has fallen behind would never catch up.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Inbox<T>(Map<u64, T>);

impl<T> Inbox<T> {
    pub(super) fn new() -> Inbox<T> {
        Inbox(Map::default())
    }

    fn put(&mut self, number: u64, message: T, next: u64) {
        if (next..next + MAX_AHEAD).contains(&number) {
            self.0.insert(number, message);
        }
    }

    fn take(&mut self, number: u64) -> Option<T> {
        self.0.remove(&number)
    }
}

pub(super) fn client(calls: &mut Calls<Op>, event: Event<'_, Windows>, ctx: &mut Ctx<'_, Windows>) {
    let me = ctx.me();
    let is_overdue = matches!(event, Event::Timer(_));
    match event {
        Event::Op { id, op, .. } => calls.submit(Call { id, op, at: None }),
        Event::Message { msg: Msg::Appended(id), .. }
            if calls.current().is_some_and(|call| call.id == *id) =>
        {
            ctx.note(|| format!("{me}'s entry is safe in {SOURCE}'s log."));
            calls.finish();
            ctx.cancel(Timer::Resend);
            ctx.reply(*id, "ok");
        }
        Event::Message { .. } => ctx.note(|| format!("{me} ignores the duplicate: that call is done.")),
        Event::Timer(_) => {
            ctx.note(|| format!("{me} has no answer from {SOURCE}, and sends its entry again."))
        }
    }

    if let Some(call) = if is_overdue { calls.current() } else { calls.start_next() } {
        ctx.note(|| {
            format!("{me} asks {SOURCE} to append “{}” to the log.", call_words::<Windows>(&call.op))
        });
        ctx.send(SOURCE, Msg::Append(call.id, call.op));
        ctx.set_timer_after(Timer::Resend, PATIENCE);
    }
}

pub(super) fn source(event: Event<'_, Windows>, ctx: &mut Ctx<'_, Windows>) {
    match event {
        Event::Message { from, msg: &Msg::Append(id, entry) } => {
            if ctx.stable().appended.contains(&id) {
                ctx.note(|| {
                    format!(
                        "{SOURCE} has already appended “{}”, and only confirms it.",
                        call_words::<Windows>(&entry)
                    )
                });
            } else {
                let offset = ctx.stable().log.len();
                ctx.note(|| {
                    format!(
                        "{SOURCE} appends “{}” at offset {offset}, and passes it to {WORKER}.",
                        call_words::<Windows>(&entry)
                    )
                });
                ctx.persist(|disk| {
                    disk.appended.insert(id);
                    disk.log.push_back(entry);
                    if let Op::Event(value, _) = entry {
                        disk.total += u64::from(value);
                    }
                });
                ctx.send(WORKER, Msg::Entry(offset, entry));
            }
            ctx.send(from, Msg::Appended(id));
        }
        Event::Message { msg: &Msg::Fetch(first), .. } => {
            for offset in first..first + BATCH {
                let Some(&entry) = ctx.stable().log.get(offset) else { break };
                ctx.send(WORKER, Msg::Entry(offset, entry));
            }
        }
        _ => {}
    }
}

pub(super) fn restore(params: &Params, ctx: &mut Ctx<'_, Windows>) -> Job {
    let job = ctx.stable().checkpoint.clone();
    for offset in job.windows.values().filter_map(|sum| sum.trigger) {
        ctx.set_timer_after(Timer::Early(offset), params.early);
    }
    repeat_requests(&job, ctx);

    if !ctx.is_first_step() {
        headlines::restored(&job, ctx);
    }
    job
}

fn repeat_requests(job: &Job, ctx: &mut Ctx<'_, Windows>) {
    ctx.send(SOURCE, Msg::Fetch(job.offset));
    job.outbox.iter().take(BATCH).for_each(|pane| ctx.send(SINK, Msg::Pane(*pane)));
    ctx.set_timer_after(Timer::Checkpoint, INTERVAL);
}

pub(super) fn worker(
    params: &Params,
    job: &mut Job,
    inbox: &mut Inbox<Op>,
    event: Event<'_, Windows>,
    ctx: &mut Ctx<'_, Windows>,
) {
    let sent = job.panes;
    let is_due = matches!(event, Event::Timer(Timer::Checkpoint));
    match event {
        Event::Message { msg: &Msg::Entry(offset, entry), .. } => {
            if offset < job.offset {
                ctx.note(|| format!("{WORKER} ignores the duplicate: it has read offset {offset}."));
            } else if offset > job.offset {
                ctx.note(|| format!("{WORKER} must read offset {} before offset {offset}.", job.offset));
            }

            inbox.put(offset as u64, entry, job.offset as u64);
            while let Some(entry) = inbox.take(job.offset as u64) {
                let offset = job.offset;
                let panes = job.panes;
                let windows = job.windows.len();
                job.read(params, entry);
                headlines::read(params, job, entry, job.panes > panes, ctx);
                if let Op::Event(_, time) = entry
                    && job.windows.len() < windows
                {
                    headlines::merged(job, time, ctx);
                }
                if job.triggered_by(offset).is_some() {
                    ctx.set_timer_after(Timer::Early(offset), params.early);
                }
            }
        }
        Event::Message { msg: Msg::Stored(count), .. } => job.outbox.retain(|pane| pane.number > *count),
        Event::Timer(Timer::Early(offset)) => {
            if let Some(window) = job.triggered_by(offset) {
                ctx.note(|| {
                    format!("{WORKER} reports window {window} early, without waiting for the watermark.")
                });
                job.fire(params, window, Timing::Early);
            } else {
                ctx.note(|| format!("{WORKER} has nothing new to report early."));
            }
        }
        Event::Timer(Timer::Checkpoint) => repeat_requests(job, ctx),
        _ => {}
    }

    if is_due || job.panes > sent || params.variant == Variant::NoCheckpoint {
        save(params.variant, job, is_due, ctx);
    }
    for pane in job.outbox.iter().filter(|pane| pane.number > sent) {
        ctx.send(SINK, Msg::Pane(*pane));
        headlines::reported(pane, job.watermark, ctx);
    }
}

fn save(variant: Variant, job: &Job, is_due: bool, ctx: &mut Ctx<'_, Windows>) {
    let mut checkpoint = job.clone();
    match variant {
        Variant::NoCheckpoint if !is_due => checkpoint.offset = ctx.stable().checkpoint.offset,
        Variant::OffsetOnly => checkpoint.windows.clear(),
        Variant::Correct | Variant::NoCheckpoint => {}
    }

    let has_advanced = checkpoint.offset > ctx.stable().checkpoint.offset;
    if checkpoint != ctx.stable().checkpoint {
        ctx.persist(|disk| disk.checkpoint = checkpoint);
    }
    if is_due && has_advanced {
        headlines::saved(variant, job, ctx);
    }
}

/// Applies panes in sequence order. A pane's result replaces those of all windows that have merged into the pane's
/// window.
pub(super) fn sink(
    params: &Params,
    inbox: &mut Inbox<Pane>,
    event: Event<'_, Windows>,
    ctx: &mut Ctx<'_, Windows>,
) {
    let Event::Message { msg: Msg::Pane(pane), .. } = event else { return };
    let next = ctx.stable().panes + 1;
    ctx.note(|| match pane.number.cmp(&next) {
        Ordering::Less => {
            format!("{SINK} ignores the duplicate: it has stored result number {}.", pane.number)
        }
        Ordering::Equal if params.discarding => {
            format!("{SINK} adds {} to window {}.", pane.sum, pane.window)
        }
        Ordering::Equal => format!("{SINK} stores {} as the sum of window {}.", pane.sum, pane.window),
        Ordering::Greater => format!("{SINK} must store result number {next} before number {}.", pane.number),
    });

    inbox.put(pane.number, *pane, next);
    while let Some(pane) = inbox.take(ctx.stable().panes + 1) {
        ctx.persist(|disk| {
            let mut sum = pane.sum;
            disk.results.retain(|window, earlier| {
                let is_merged = pane.window.start <= window.start && window.end <= pane.window.end;
                sum += if is_merged && params.discarding { *earlier } else { 0 };
                !is_merged
            });
            disk.results.insert(pane.window, sum);
            disk.panes += 1;
        });
    }
    ctx.send(WORKER, Msg::Stored(ctx.stable().panes));
}
