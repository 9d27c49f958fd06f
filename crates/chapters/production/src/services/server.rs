//! The serving side of a node: a request waits, gets a worker, is worked on, makes its calls and is answered.

use std::collections::VecDeque;

use lightcone_building_blocks::load::agenda::Agenda;
use lightcone_building_blocks::load::chunked::Chunked;
use lightcone_building_blocks::load::queue::{Order, Queue};
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::numbers::{CallResult, Served};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{NodeId, Ns};

use super::Step;
use super::caller::{Origin, Owner};
use super::description::{Full, Need};
use super::message::{Answer, Error, Msg, Reason, Request, Tag, Timer};
use super::op::Share;
use super::process::Check;
use super::system::Route;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    pub queue: Queue<Job>,
    /// Requests that are worked on, or wait for their calls.
    pub active: Chunked<u64, Job>,
    pub busy_workers: u32,
    pub work_ends: Agenda,
    /// Health checks that wait for a worker, oldest first. They use no queue slot and no work time.
    pub checks: VecDeque<Check>,
    batch_at: Option<Ns>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Job {
    pub from: NodeId,
    pub request: Request,
    pub arrived: Ns,
    started: Option<Ns>,
    worked: Ns,
    /// The index of the next call to make. `pending` counts the awaited calls in flight.
    next_route: u8,
    pending: u8,
    answer: Answer,
    has_worker: bool,
    pub is_acknowledged: bool,
    /// Whether this is another server's reply, which this server forwards like a switch.
    is_packet: bool,
}

impl Server {
    pub fn new(order: Order) -> Server {
        let (queue, active) = (Queue::new(order), Chunked::default());
        Server {
            queue,
            active,
            busy_workers: 0,
            work_ends: Agenda::default(),
            checks: VecDeque::new(),
            batch_at: None,
        }
    }

    pub fn load(&self) -> usize {
        self.queue.len() + self.active.len()
    }

    pub fn unfinished(&self, now: Ns) -> Vec<Served> {
        let jobs = self.queue.iter().chain(self.active.iter().map(|(_, job)| job));
        jobs.map(|job| job.span(now, job.answer.outcome(1))).collect()
    }
}

impl Job {
    fn new(from: NodeId, request: Request, answer: Answer, arrived: Ns) -> Job {
        Job {
            from,
            request,
            arrived,
            started: None,
            worked: Ns::ZERO,
            next_route: 0,
            pending: 0,
            answer,
            has_worker: false,
            is_acknowledged: false,
            is_packet: false,
        }
    }

    fn span(&self, now: Ns, outcome: CallResult) -> Served {
        let took = now - self.arrived;
        let waited = self.started.map_or(took, |started| started - self.arrived);
        Served {
            call: Some(self.request.tag.call),
            took,
            waited,
            worked: self.worked.min(took - waited),
            outcome,
        }
    }

    fn deadline(&self) -> Ns {
        if self.is_acknowledged { Ns::NEVER } else { self.arrived + self.request.patience }
    }
}

impl Step<'_, '_> {
    pub(super) fn on_request(&mut self, from: NodeId, request: Request) {
        if self.role.tier.full == Full::PushBack && self.is_full() {
            let me = self.ctx.me();
            let subject = request.tag.subject;
            self.ctx.note(|| format!("The queue is full: {me} pushes {subject} back."));
            self.ctx
                .headline(Rank::Turn, "full", || format!("{me} pushes {subject} back: its queue is full"));
            return self.ctx.send(from, Msg::Reply(request.tag, Answer::failure(Error::NoRoom)));
        }
        let answer = Answer { version: self.version(), ..Answer::default() };
        self.arrive(Job::new(from, request, answer, self.now));
    }

    pub(super) fn on_packet(&mut self, to: NodeId, tag: Tag, answer: Answer) {
        let request =
            Request { tag, patience: Ns::NEVER, items: 1, version: 0, via: None, reason: Reason::First };
        self.arrive(Job { is_packet: true, ..Job::new(to, request, answer, self.now) });
    }

    fn arrive(&mut self, mut job: Job) {
        let (tier, me) = (&self.role.tier, self.ctx.me());
        self.node.counts.arrivals += 1;
        if let Some((error, why)) = self.refusal(&job) {
            self.ctx.note(|| format!("{me} {why}."));
            return self.finish(job, Some(error));
        }
        let starts_at_once = self.starts_at_once();
        if self.is_full() {
            let oldest = if tier.full == Full::Shed { self.node.server.queue.shed() } else { None };
            let Some(oldest) = oldest else { return self.turn_away(job, Error::Rejected) };
            self.turn_away(oldest, Error::Shed);
        }
        if tier.acknowledge && !job.is_packet {
            self.answer(&job);
            job.is_acknowledged = true;
        }
        let is_out_of_memory = tier.memory.is_some_and(|most| self.node.server.load() >= most as usize);
        if starts_at_once && tier.batch == 1 && !is_out_of_memory {
            return self.start(job, None, true);
        }
        let (subject, deadline) = (job.request.tag.subject, job.deadline());
        self.node.server.queue.push(job, deadline);
        if is_out_of_memory {
            self.ctx.note(|| format!("{me} runs out of memory, and loses all requests that it holds."));
            self.restart();
        } else if !starts_at_once {
            let depth = self.node.server.queue.len();
            self.ctx.note(|| format!("{me} queues {subject}: the queue's depth is {depth}."));
        }
    }

    fn starts_at_once(&self) -> bool {
        let tier = &self.role.tier;
        let completes_batch = self.node.server.queue.len() + 1 >= tier.batch as usize;
        self.has_free_worker() && (completes_batch || tier.batch_wait == Ns::ZERO)
    }

    fn is_full(&self) -> bool {
        let (tier, depth) = (&self.role.tier, self.node.server.queue.len());
        // Admit the first request of a batch even if the queue's bound is 0. Otherwise it would be pushed back for
        // ever.
        let opens_batch = tier.full == Full::PushBack && depth == 0 && self.has_free_worker();
        tier.queue.is_some_and(|bound| depth >= bound as usize) && !self.starts_at_once() && !opens_batch
    }

    /// Whether a health check that arrived at `arrived` can be served now. It needs a free worker and, in a `fifo`
    /// queue, must also wait for older requests.
    pub(super) fn is_turn_of(&self, arrived: Ns) -> bool {
        let head = self.node.server.queue.iter().next().filter(|_| self.role.tier.order == Order::Fifo);
        self.has_free_worker() && head.is_none_or(|job| job.arrived > arrived)
    }

    /// Returns the error and an explanation if the request fails before it is queued.
    fn refusal(&mut self, job: &Job) -> Option<(Error, &'static str)> {
        let (key, process) = (job.request.tag.subject.key, &self.node.process);
        let mut hits = |share: Share| match share.is_by_key {
            true => (key % 100 + 99) % 100 < share.percent,
            false => share.percent > 0 && self.ctx.happens(share.percent * 10_000),
        };
        if process.is_starting() {
            Some((Error::Down, "is restarting, and refuses the request"))
        } else if hits(process.hang) {
            Some((Error::Dropped, "hangs, and will never answer this request"))
        } else if hits(process.fail) {
            Some((Error::Failed, "fails the request at once"))
        } else if self.role.tier.strict && job.request.version > self.version() {
            Some((Error::Version, "cannot read a request from a newer version"))
        } else {
            None
        }
    }

    fn turn_away(&mut self, job: Job, error: Error) {
        let (me, subject) = (self.ctx.me(), job.request.tag.subject);
        let is_silent = job.is_packet || self.role.tier.full == Full::Drop;
        let (error, verb) = match error {
            _ if is_silent => (Error::Dropped, "silently drops"),
            Error::Shed => (error, "sheds its oldest request,"),
            _ => (error, "rejects"),
        };
        self.ctx.note(|| format!("The queue is full: {me} {verb} {subject}."));
        self.ctx.headline(Rank::Turn, "full", || {
            let verb = match error {
                Error::Dropped => "drops",
                Error::Shed => "sheds",
                _ => "rejects",
            };
            format!("{me} {verb} {subject}: its queue is full")
        });
        self.finish(job, Some(error));
    }

    fn has_free_worker(&self) -> bool {
        self.role.tier.workers.is_none_or(|workers| self.node.server.busy_workers < workers)
    }

    /// Gives a free worker the next request or batch. Returns whether the queue has shrunk.
    pub(super) fn dispatch(&mut self) -> bool {
        if self.node.server.queue.is_empty() || !self.has_free_worker() || self.waits_for_batch() {
            return false;
        }
        let tier = &self.role.tier;
        if tier.batch == 1 {
            if let Some(job) = self.next_job() {
                self.start(job, None, true);
            }
            return true;
        }
        let batch: Vec<Job> = (0..tier.batch).map_while(|_| self.next_job()).collect();
        let (items, size) = (batch.iter().map(|job| job.request.items).sum(), batch.len());
        let work = batch.first().map(|job| self.work_time(job, items));
        for (job, number) in batch.into_iter().zip(1..) {
            self.start(job, work, number == size);
        }
        true
    }

    fn waits_for_batch(&mut self) -> bool {
        let (tier, server) = (&self.role.tier, &mut self.node.server);
        if server.queue.len() >= tier.batch as usize {
            return false;
        }
        let due = server.queue.iter().map(|job| job.arrived).min().unwrap_or_default() + tier.batch_wait;
        if self.now < due && server.batch_at.replace(due) != Some(due) {
            self.ctx.set_timer_after(Timer::Batch, due - self.now);
        }
        self.now < due
    }

    pub(super) fn on_batch_timer(&mut self) {
        self.node.server.batch_at = None;
    }

    fn next_job(&mut self) -> Option<Job> {
        loop {
            let job = self.node.server.queue.pop()?;
            if !self.role.tier.deadlines || self.now < job.deadline() {
                return Some(job);
            }
            let me = self.ctx.me();
            let subject = job.request.tag.subject;
            self.ctx.note(|| format!("{me} skips {subject}: its caller has given up."));
            self.ctx
                .headline(Rank::Turn, "skip", || format!("{me} skips {subject}: its caller has given up"));
            self.finish(job, Some(Error::Late));
        }
    }

    fn work_time(&mut self, job: &Job, items: u32) -> Ns {
        let (tier, class) = (&self.role.tier, job.request.tag.subject.class);
        let usual = self.role.classes.iter().find(|(name, _)| *name == class).map_or(&tier.work, |it| &it.1);
        let mut time = match usual {
            Latency::Constant(time) => *time,
            other => self.ctx.sample(other),
        };
        if tier.slow_percent > 0 && self.ctx.happens(tier.slow_percent) {
            time = time + self.ctx.sample(&tier.slow_work);
        }
        self.node.process.stretched(time + Ns(tier.item_work.0.saturating_mul(items.into())), tier, self.now)
    }

    /// Begins to work on a request. The requests of a batch share their `work`, and the last one holds the worker.
    fn start(&mut self, mut job: Job, work: Option<Ns>, has_worker: bool) {
        let (me, subject) = (self.ctx.me(), job.request.tag.subject);
        if self.role.tier.deadly_key == Some(subject.key) {
            self.ctx.note(|| format!("The request {subject} kills the process of {me}."));
            self.restart();
        }
        if self.node.process.is_starting() {
            return self.finish(job, Some(Error::Down));
        }
        let work = work.unwrap_or_else(|| self.work_time(&job, job.request.items));
        (job.started, job.worked, job.has_worker) = (Some(self.now), work, has_worker);
        self.node.server.busy_workers += u32::from(has_worker);
        let id = self.node.fresh_id();
        if work == Ns::ZERO {
            return self.after_work(id, job);
        }

        let waited = self.now - job.arrived;
        self.ctx.note(|| match waited {
            Ns::ZERO => format!("{me} starts to work on {subject} at once."),
            _ => format!("{me} starts to work on {subject}, which has waited {waited}."),
        });
        if self.now >= job.deadline() {
            self.ctx.headline(Rank::Turn, "waste", || {
                format!("{me} starts {subject} too late: its caller has given up")
            });
        }

        self.node.server.work_ends.add(self.now + work, id);
        self.node.server.active.insert(id, job);
    }

    pub(super) fn on_work_done(&mut self, id: u64) {
        if let Some(job) = self.node.server.active.remove(id) {
            self.after_work(id, job);
        }
    }

    fn after_work(&mut self, id: u64, mut job: Job) {
        let (tier, me, version) = (&self.role.tier, self.ctx.me(), self.version());
        if job.is_packet {
            return self.finish(job, None);
        }
        if tier.bad_version == Some(version) && self.ctx.happens(tier.bad_percent) {
            self.ctx.note(|| format!("The request hits the bug of version {version} at {me}."));
            return self.finish(job, Some(Error::Failed));
        }
        if tier.error_percent > 0 && self.ctx.happens(tier.error_percent) {
            return self.finish(job, Some(Error::Failed));
        }
        if !tier.blocking {
            self.release_worker(&mut job);
        }
        self.next_calls(id, job);
    }

    fn next_calls(&mut self, id: u64, mut job: Job) {
        let Tag { call, subject, .. } = job.request.tag;
        while let Some(route) = self.role.routes.get(usize::from(job.next_route))
            && (job.pending == 0 || route.call.beside)
        {
            if self.applies(route, &job) {
                let is_awaited = route.call.need != Need::Mirror;
                job.pending += u8::from(is_awaited);
                self.call(Origin {
                    owner: if is_awaited { Owner::Job(id) } else { Owner::Nobody },
                    route: job.next_route,
                    call,
                    subject,
                    version: job.request.version.max(self.version()),
                    deadline: if self.role.tier.deadlines { job.deadline() } else { Ns::NEVER },
                });
            }
            job.next_route += 1;
        }
        if job.pending == 0 { self.finish(job, None) } else { self.node.server.active.insert(id, job) }
    }

    fn applies(&mut self, route: &Route, job: &Job) -> bool {
        if route.class.is_some_and(|class| class != job.request.tag.subject.class) {
            return false;
        }
        if route.flag != 0 && self.node.process.flags_off(&self.role.tier, self.now) & route.flag != 0 {
            let me = self.ctx.me();
            self.ctx.note(|| format!("{me} does not call {}: the feature's flag is off.", route.to));
            return false;
        }
        route.call.percent == 1_000_000 || self.ctx.happens(route.call.percent)
    }

    pub(super) fn on_result(&mut self, id: u64, route: &Route, part: Answer) {
        let Some(mut job) = self.node.server.active.remove(id) else { return };
        job.pending -= 1;
        job.answer.include(part);
        if part.error.is_some() {
            if route.call.need == Need::Required {
                return self.finish(job, part.error);
            }
            let me = self.ctx.me();
            self.ctx.note(|| format!("{me} goes on without {}, which is optional.", route.to));
            job.answer.is_degraded = true;
        }

        if job.pending == 0 {
            return self.next_calls(id, job);
        }
        let me = self.ctx.me();
        self.ctx.note(|| {
            format!("{me} still waits for {} of its calls for {}.", job.pending, job.request.tag.subject)
        });
        self.node.server.active.insert(id, job);
    }

    fn release_worker(&mut self, job: &mut Job) {
        self.node.server.busy_workers -= u32::from(std::mem::take(&mut job.has_worker));
    }

    fn answer(&mut self, job: &Job) {
        let me = self.ctx.me();
        let subject = job.request.tag.subject;
        self.ctx.note(|| match job.answer.error {
            _ if job.is_packet => format!("{me} forwards the answer for {subject}."),
            Some(error) => format!("{me} tells {} that {subject} has failed: {}.", job.from, error.name()),
            None => format!("{me} answers {}'s request {subject}.", job.from),
        });

        match job.request.via {
            Some(switch) => self.ctx.send(switch, Msg::Packet(job.from, job.request.tag, job.answer)),
            None => self.ctx.send(job.from, Msg::Reply(job.request.tag, job.answer)),
        }
    }

    /// Finishes a request. Called exactly once for every request that arrives.
    fn finish(&mut self, mut job: Job, error: Option<Error>) {
        self.release_worker(&mut job);
        let is_silent =
            matches!(error, Some(Error::Dropped | Error::Late)) || job.is_packet && error.is_some();
        job.answer.error = error.or(job.answer.error);
        if !is_silent && !job.is_acknowledged {
            self.answer(&job);
        } else if job.is_acknowledged {
            let me = self.ctx.me();
            self.ctx.note(|| {
                format!("{me} is done with {}, which it acknowledged on arrival.", job.request.tag.subject)
            });
        }

        self.node.counts.record(Answer { error, ..job.answer });
        let is_refused = matches!(error, Some(Error::Rejected | Error::Shed | Error::Dropped | Error::Late));
        self.node.counts.refusals += u64::from(is_refused && job.started.is_none());
        let outcome = Answer { error, version: self.version(), ..job.answer }.outcome(1);
        self.ctx.served(job.span(self.now, outcome));
    }

    /// Fails all held requests when the process dies, as broken connections would.
    pub(super) fn fail_all(&mut self) {
        self.node.server.work_ends.clear();
        while let Some((_, job)) = self.node.server.active.pop_first() {
            self.finish(job, Some(Error::Down));
        }
        while let Some(job) = self.node.server.queue.shed() {
            self.finish(job, Some(Error::Down));
        }
    }
}
