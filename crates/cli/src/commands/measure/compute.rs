//! Computes the runs of a chart on several threads, and shows the progress.

use std::io::{self, IsTerminal, Write};
use std::num::NonZero;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{self, Sender};
use std::thread;

use lightcone_measure::{Plan, Readings, Recorder};
use lightcone_sim::Ns;

use crate::failure::{Code, Failure};
use crate::memory::MemoryLimits;

/// The maximum number of events between a worker's progress reports.
const MAX_EVENTS_PER_REPORT: u64 = 200_000;
/// The percentage of free memory that the runs may use. Below half, because their message lists double when they grow.
const FREE_MEMORY_PERCENT: u64 = 45;
/// The most that one event allocates, in bytes: it may send a thousand messages.
const EVENT_BYTES: u64 = 512 << 10;
/// The address space needed per thread: the allocator's reservation plus working memory.
const THREAD_BYTES: u64 = 256 << 20;

enum WorkerMessage {
    /// The fraction of the run that is done.
    Reached(f64),
    Ended(Result<Readings, Failure>),
}

/// Returns the readings of all runs in plan order. With `in_lines`, prints progress lines even if stderr is not a
/// terminal.
pub(super) fn compute(
    plan: &Plan,
    threads: Option<u16>,
    in_lines: bool,
    err: &mut dyn Write,
) -> Result<Vec<Readings>, Failure> {
    let threads =
        threads.map_or_else(|| thread::available_parallelism().map_or(1, NonZero::get), usize::from);
    let threads = (MemoryLimits::new(100).left() / THREAD_BYTES).clamp(1, threads.min(plan.runs()) as u64);
    let on_terminal = !in_lines && io::stderr().is_terminal();
    let next = AtomicUsize::new(0);
    let mut ended: Vec<_> = (0..plan.runs()).map(|_| None).collect();
    let (sender, news) = mpsc::channel();
    thread::scope(|scope| {
        for sender in std::iter::repeat_n(sender, threads as usize) {
            let next = &next;
            scope.spawn(move || work(plan, threads, next, &sender));
        }
        let (mut shares, mut shown) = (vec![0.0; plan.runs()], 0);
        for (run, news) in news {
            shares[run] = match news {
                WorkerMessage::Reached(share) => share,
                WorkerMessage::Ended(readings) => {
                    ended[run] = Some(readings);
                    1.0
                }
            };
            let percent = (100.0 * shares.iter().sum::<f64>() / plan.runs() as f64) as u32;
            let text = || format!("{percent} %: {} of {} runs", ended.iter().flatten().count(), plan.runs());
            let _ = match () {
                () if on_terminal && percent > shown => write!(io::stderr(), "\r\x1b[K{}", text()),
                () if in_lines && percent / 10 > shown / 10 => writeln!(err, "{}", text()),
                () => Ok(()),
            };
            shown = percent;
        }
    });
    if on_terminal {
        let _ = write!(io::stderr(), "\r\x1b[K");
    }
    ended.into_iter().flatten().collect()
}

/// Computes runs until none are left. After a failure, no worker starts another run.
fn work(plan: &Plan, threads: u64, next: &AtomicUsize, sender: &Sender<(usize, WorkerMessage)>) {
    let memory_limits = MemoryLimits::new(FREE_MEMORY_PERCENT);
    let runs = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
    for run in runs.take_while(|&run| run < plan.runs()) {
        let readings = plan.start(run).map_err(Failure::BadInput).and_then(|mut recorder| {
            let slice = || (memory_limits.left() / EVENT_BYTES / threads).clamp(64, MAX_EVENTS_PER_REPORT);
            while !recorder.advance(slice()).map_err(|why| stop_failure(why, recorder.has_run_away()))? {
                if memory_limits.is_full() {
                    return Err(out_of_memory(&recorder, plan.scenario(run).until));
                }
                let _ = sender.send((run, WorkerMessage::Reached(recorder.progress())));
            }
            Ok(recorder.readings())
        });
        if readings.is_err() {
            next.store(plan.runs(), Ordering::Relaxed);
        }
        let _ = sender.send((run, WorkerMessage::Ended(readings)));
    }
}

fn out_of_memory(recorder: &Recorder, until: Ns) -> Failure {
    let (events, at) = (recorder.events(), Ns((recorder.progress() * until.0 as f64) as u64));
    let sentence = format!(
        "not finished: too little memory for the requests under way. After {events} events the run is at {at} of {until}. Use --until for a part of it, or lower its load"
    );
    Failure::OutOfMemory(Code::Unfinished, sentence)
}

fn stop_failure(why: String, has_run_away: bool) -> Failure {
    if has_run_away {
        Failure::OutOfMemory(Code::Unfinished, format!("not finished: {why}"))
    } else {
        Failure::BadInput(why)
    }
}
