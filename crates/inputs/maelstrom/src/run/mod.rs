//! The runner: it starts the nodes, routes their messages, plays the clients and the nemesis, and records all of it.
//!
//! One thread does everything. Each round waits for output or for the next due time, reads a bounded amount from each pipe,
//! delivers the messages that are due, and advances the test. No pipe can block it, and every queue has a limit.

mod client;
mod console;
mod family;
mod lag;
mod limits;
mod logs;
mod nemesis;
mod network;
mod nodes;
mod problems;
mod process;
mod services;
mod wire;
mod workers;
mod workload;

use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rand::SeedableRng;
use rand_xoshiro::Xoshiro256PlusPlus as Random;

pub use self::console::Console;
pub(crate) use self::family::Orphans;
use self::logs::Logs;
use self::nemesis::{Action, Schedule};
use self::network::{Network, Packet};
use self::nodes::Nodes;
use self::services::Services;
use self::workers::Workers;
use crate::options::{Nemesis, Options};
use crate::record::{Ending, FaultKind, Nanos, PartyId, Record, Role};

#[allow(clippy::disallowed_types, reason = "programs run in real time")]
type Clock = std::time::Instant;

/// The time between two checks for timeouts, exits and interruption.
const TICK: Nanos = 20_000_000;

/// Runs one test. It writes `node-logs/` into `folder`, and stops early once `interrupt` is set.
///
/// Kills the nodes and their descendants before returning. Use `Orphans` to kill their daemons too.
pub fn run(
    options: &Options,
    folder: &Path,
    interrupt: &AtomicBool,
    console: Console<'_>,
) -> io::Result<Record> {
    let mut runner = Runner {
        options,
        console,
        clock: Clock::now(),
        nodes: Nodes::new(options, Logs::create(options, &folder.join("node-logs"))?),
        network: Network::new(options),
        services: Services::new(Stream::Services.of(options)),
        workers: Workers::new(options),
        schedule: Schedule::new(options),
        phase: Phase::Starting,
        began: None,
        printed_problems: 0,
    };
    let ending = runner.run(interrupt)?;
    Ok(runner.finish(ending))
}

/// Separate streams of random numbers. How many numbers a stream draws depends on timing, which must not affect the
/// other streams.
#[derive(Clone, Copy)]
enum Stream {
    Operations,
    Gaps,
    Network,
    Services,
    Nemesis(Nemesis),
    Turns,
    Final,
}

impl Stream {
    fn of(self, options: &Options) -> Random {
        let number = match self {
            Stream::Operations => 0,
            Stream::Gaps => 1,
            Stream::Network => 2,
            Stream::Services => 3,
            Stream::Nemesis(kind) => 4 + kind as usize,
            Stream::Turns => 4 + Nemesis::ALL.len(),
            Stream::Final => 5 + Nemesis::ALL.len(),
        };
        let mut random = Random::seed_from_u64(options.test.seed);
        (0..number).for_each(|_| random.jump());
        random
    }
}

fn nanos(span: Duration) -> Nanos {
    span.as_nanos() as Nanos
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The nodes answer `init` and `topology`.
    Starting,
    /// Clients and the nemesis are running. Holds the phase's start time.
    Workload(Nanos),
    /// Waiting for the outstanding operations to complete.
    Draining,
    /// All faults are healed, and the nodes have until this time to recover.
    Recovery(Nanos),
    /// The final operations are running. Holds the phase's start time.
    Final(Nanos),
    Done,
}

struct Runner<'a, 'c> {
    options: &'a Options,
    console: Console<'c>,
    clock: Clock,
    nodes: Nodes<'a>,
    network: Network,
    services: Services,
    workers: Workers,
    schedule: Schedule,
    phase: Phase,
    began: Option<Nanos>,
    printed_problems: usize,
}

impl Runner<'_, '_> {
    fn now(&self) -> Nanos {
        nanos(self.clock.elapsed())
    }

    fn run(&mut self, interrupt: &AtomicBool) -> io::Result<Ending> {
        self.start(&self.nodes.ids());
        let (mut next_tick, mut wake) = (0, 0);
        loop {
            let timeout = Duration::from_nanos(Nanos::saturating_sub(wake, self.now()));
            // Take the time before polling, and check timeouts against it. Any reply written by then is read below, so
            // a stalled runner causes no false timeout.
            let polled = self.now();
            for pipe in self.nodes.wait(timeout)? {
                let now = self.now();
                self.nodes.read(&mut self.network, now, pipe);
            }
            self.deliver();
            if polled >= next_tick {
                next_tick = polled + TICK;
                self.workers.time_out(&mut self.network, polled, nanos(self.clock.elapsed()));
                self.nodes.check(&mut self.network, polled, nanos(self.clock.elapsed()));
            }
            if self.nodes.has_failed {
                return Ok(Ending::Aborted);
            }
            if interrupt.load(Ordering::Relaxed) || self.workers.is_history_full() {
                return Ok(Ending::Interrupted);
            }
            let due = self.advance();
            if self.phase == Phase::Done {
                let now = self.now();
                self.nodes.check(&mut self.network, 0, now);
                return Ok(if self.nodes.has_failed { Ending::Aborted } else { Ending::Finished });
            }
            self.deliver();
            self.print();
            wake = [due, self.network.next_due()].into_iter().flatten().fold(next_tick, Nanos::min);
        }
    }

    /// Spawns all processes before sending any `init`, so that the init timeout excludes the time to spawn other nodes.
    fn start(&mut self, ids: &[PartyId]) {
        for &id in ids {
            self.nodes.start(self.now(), id);
            if self.nodes.has_failed {
                return;
            }
        }
        let now = self.now();
        ids.iter().for_each(|&id| self.nodes.greet(&mut self.network, now, id));
    }

    fn deliver(&mut self) {
        let now = self.now();
        while let Some(packet) = self.network.arrival(now) {
            match self.network.role(packet.dest) {
                Role::Node => self.nodes.deliver(&mut self.network, now, &packet),
                Role::Service => self.serve(now, &packet),
                Role::Client { node } => {
                    self.network.deliver(now, &packet);
                    if self.nodes.is_handshake(node, packet.dest) {
                        self.nodes.shake_hands(&mut self.network, now, node, &packet.body);
                    } else {
                        self.workers.receive(&mut self.network, &mut self.nodes.problems, now, &packet);
                    }
                }
            }
        }
    }

    fn serve(&mut self, now: Nanos, packet: &Packet) {
        self.network.deliver(now, packet);
        let service = packet.dest as usize - self.options.test.nodes.len();
        let (reply, mistake) = self.services.handle(service, packet.src, &packet.body);
        if let Some(body) = reply {
            self.network.send(now, packet.dest, packet.src, &body);
        }
        if let Some(mistake) = mistake.filter(|_| self.network.role(packet.src) == Role::Node) {
            self.nodes.problems.add(now, packet.src, mistake, [&*packet.body]);
        }
    }

    /// Advances the current phase. Returns the next wake-up time, or `None` to wait for a reply or tick.
    fn advance(&mut self) -> Option<Nanos> {
        let now = self.now();
        self.phase = match self.phase {
            Phase::Starting if self.nodes.starting() == 0 => {
                self.began = Some(now);
                self.schedule.begin(now);
                Phase::Workload(now)
            }
            Phase::Workload(began) => {
                let end = began + nanos(self.options.test.time_limit);
                if now < end && !self.workers.reached_op_limit() {
                    let actions = self.schedule.act(now);
                    self.carry_out(actions);
                    let due = self.workers.generate(&mut self.network, nanos(self.clock.elapsed()), began);
                    return [due, self.schedule.next_due(), Some(end)].into_iter().flatten().min();
                }
                Phase::Draining
            }
            Phase::Draining if self.workers.are_idle() && !self.workers.has_final_phase() => Phase::Done,
            Phase::Draining if self.workers.are_idle() => {
                let actions = self.schedule.heal(now);
                self.carry_out(actions);
                Phase::Recovery(self.now() + nanos(self.options.recovery_time))
            }
            Phase::Recovery(until) if now >= until && self.nodes.starting() == 0 => Phase::Final(now),
            Phase::Final(began) => {
                let due = self.workers.generate_final(&mut self.network, now, began);
                if due.is_some() || !self.workers.are_idle() {
                    return due;
                }
                Phase::Done
            }
            _ => return None,
        };
        Some(now)
    }

    fn carry_out(&mut self, actions: Vec<Action>) {
        for action in actions {
            let (f, [before, after]) = action.entries(&self.options.test.nodes);
            let now = self.now();
            self.workers.write_nemesis(now, f, before);
            match &action.fault {
                FaultKind::Kill(ids) if action.is_start => self.nodes.kill(&mut self.network, now, ids),
                FaultKind::Kill(ids) => self.start(ids),
                FaultKind::Pause(ids) => {
                    ids.iter().for_each(|&id| self.nodes.set_paused(now, id, action.is_start))
                }
                fault => self.network.set_fault(fault, action.is_start),
            }
            self.workers.write_nemesis(self.now(), f, after);
        }
    }

    /// Prints the requested logs, the first mistake of each kind, and the progress.
    fn print(&mut self) {
        for (node, line) in self.nodes.logs.unprinted.drain(..) {
            self.console.line(format_args!("{}: {line}", self.network.name(node)));
        }
        self.network.log.drain(..).for_each(|line| self.console.line(line));
        for problem in &self.nodes.problems.list[self.printed_problems..] {
            self.console.line(&problem.sentence);
        }
        self.printed_problems = self.nodes.problems.list.len();
        let now = self.now();
        if self.console.wants_progress(now) {
            self.console.progress(now, &self.progress(now));
        }
    }

    fn progress(&self, now: Nanos) -> String {
        const SECOND: Nanos = 1_000_000_000;
        let (test, journal) = (&self.options.test, &self.network.journal);
        let phase = match self.phase {
            Phase::Starting => return format!("Starting {} with seed {}", test.workload.name(), test.seed),
            Phase::Workload(began) => {
                format!("{} s of {}", (now - began) / SECOND, test.time_limit.as_secs_f64())
            }
            Phase::Draining => "Waiting for the last replies".to_owned(),
            Phase::Recovery(until) => {
                format!("Final reads in {} s", until.saturating_sub(now).div_ceil(SECOND))
            }
            Phase::Final(_) | Phase::Done => "Final reads".to_owned(),
        };
        let (invoked, ok, messages) =
            (self.workers.invoked, self.workers.succeeded, journal.clients.sent + journal.servers.sent);
        let faults = if self.schedule.is_active() { ", a fault is active" } else { "" };
        format!("{phase}: {ok} of {invoked} operations ok, {messages} messages{faults}")
    }

    fn finish(mut self, ending: Ending) -> Record {
        let ended = self.now();
        self.nodes.stop(ended, &self.nodes.ids());
        self.workers.finish(&mut self.network, &mut self.nodes.problems, ended);
        // Skip the problems that ended the run: the report prints them.
        self.printed_problems = self.nodes.problems.list.len();
        self.print();
        if let Some(error) = &self.nodes.logs.error {
            self.console.line(format_args!("A node's log file is incomplete: {error}."));
        }
        self.console.clear();
        Record {
            test: self.options.test.clone(),
            ending,
            began: self.began,
            ended,
            lag: self.network.delays.lag(),
            parties: self.network.parties,
            history: self.workers.history,
            journal: self.network.journal,
            logs: self.nodes.logs.lines,
            logs_omitted: self.nodes.logs.omitted,
            faults: self.schedule.faults,
            problems: self.nodes.problems.list,
        }
    }
}
