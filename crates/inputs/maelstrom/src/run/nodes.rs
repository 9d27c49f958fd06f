//! The nodes: starting them, the handshake, reading their output, feeding their input, and noticing their exit.

use std::io;
use std::time::Duration;

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::Errno;
use rustix::process::Signal;
use serde_json::{Map, Value, json};

use super::client::{Client, Request};
use super::logs::Logs;
use super::network::{Network, Packet};
use super::problems::{Mistake, Problems};
use super::process::{self, Gate, Lines, Process};
use super::{limits, nanos, wire};
use crate::options::Options;
use crate::record::{Error, Loss, Nanos, PartyId};

/// The maximum read per pipe and round, so that a flooding node cannot starve the others.
const MAX_READ_BYTES: usize = 1 << 16;

/// The time that a node has to exit after it missed the handshake and its stdin was closed.
const EXIT_GRACE_PERIOD: Duration = Duration::from_secs(5);

struct Node {
    /// `None` while the node is down.
    process: Option<Process>,
    output: Lines,
    /// The client that waits for the reply to `init` or `topology`.
    handshake: Option<Client>,
    is_paused: bool,
    /// Whether the node has printed an invalid message, which would explain a missing reply.
    has_erred: bool,
}

#[derive(Clone, Copy)]
pub(super) enum Pipe {
    Output(PartyId),
    Error(PartyId),
}

pub(super) struct Nodes<'a> {
    pub logs: Logs,
    pub problems: Problems,
    /// Whether a node did not start, failed its handshake, or exited. That ends the run.
    pub has_failed: bool,
    options: &'a Options,
    nodes: Vec<Node>,
    buffer: Vec<u8>,
}

impl<'a> Nodes<'a> {
    pub fn new(options: &'a Options, logs: Logs) -> Nodes<'a> {
        let node = |_| Node {
            process: None,
            output: Lines::new(limits::MAX_LINE_BYTES),
            handshake: None,
            is_paused: false,
            has_erred: false,
        };
        let (nodes, problems) =
            (options.test.nodes.iter().map(node).collect(), Problems::new(&options.test.nodes));
        Nodes { logs, problems, has_failed: false, options, nodes, buffer: vec![0; MAX_READ_BYTES] }
    }

    pub fn ids(&self) -> Vec<PartyId> {
        (0..self.nodes.len() as PartyId).collect()
    }

    /// The number of nodes that have not finished their handshake.
    pub fn starting(&self) -> usize {
        self.nodes.iter().filter(|node| node.handshake.is_some()).count()
    }

    /// Starts a node's process. [`Nodes::greet`] must follow before messages are delivered.
    pub fn start(&mut self, now: Nanos, id: PartyId) {
        match Process::start(&self.options.bin, &self.options.arguments) {
            Ok(process) => self.nodes[id as usize].process = Some(process),
            Err(why) => {
                self.problems.add(now, id, Mistake::CannotStart(why), []);
                self.has_failed = true;
            }
        }
    }

    pub fn greet(&mut self, network: &mut Network, now: Nanos, id: PartyId) {
        let names = &self.options.test.nodes;
        network.reopen(id);
        self.ask(network, now, id, "init", json!({"node_id": names[id as usize], "node_ids": names}));
    }

    fn ask(&mut self, network: &mut Network, now: Nanos, id: PartyId, kind: &'static str, fields: Value) {
        let mut client = Client::open(network, id);
        client.send(network, now, nanos(self.options.init_timeout), Request { kind, fields, reply: None });
        self.nodes[id as usize].handshake = Some(client);
    }

    pub fn is_handshake(&self, id: PartyId, client: PartyId) -> bool {
        self.nodes[id as usize].handshake.as_ref().is_some_and(|handshake| handshake.party == client)
    }

    /// Handles a node's reply during its handshake. In the broadcast workload, a successful `init` is followed by
    /// `topology`.
    pub fn shake_hands(&mut self, network: &mut Network, now: Nanos, id: PartyId, body: &str) {
        let node = &mut self.nodes[id as usize];
        let Some(client) = &mut node.handshake else { return };
        let reply = match client.receive(body) {
            Ok(Some(reply)) => reply,
            Ok(None) => return,
            Err(mistake) => {
                node.has_erred = true;
                return self.problems.add(now, id, mistake, [body]);
            }
        };
        let (kind, test) = (client.kind, &self.options.test);
        let checked = if kind == "init" { client.check_type(&reply) } else { client.check(&reply) };
        network.close(now, client.party);
        node.handshake = None;
        if let Err(error) = checked {
            let why =
                if let Error::Malformed(why) = error { why } else { "it replied with an error".to_owned() };
            self.problems.add(now, id, Mistake::BadHandshake(kind, why), [body]);
            self.has_failed = true;
        } else if kind == "init" && !test.topology.is_empty() {
            let names = |ids: &Vec<PartyId>| ids.iter().map(|&id| test.nodes[id as usize].as_str()).collect();
            let topology: Map<_, _> =
                test.nodes.iter().cloned().zip(test.topology.iter().map(names)).collect();
            self.ask(network, now, id, "topology", json!({"topology": topology}));
        }
    }

    /// Kills nodes. Their pending output is still sent, but messages to them are lost.
    pub fn kill(&mut self, network: &mut Network, now: Nanos, ids: &[PartyId]) {
        self.stop(now, ids);
        for &id in ids {
            self.read(network, now, Pipe::Output(id));
            let node = &mut self.nodes[id as usize];
            (node.process, node.output) = (None, Lines::new(limits::MAX_LINE_BYTES));
            network.close(now, id);
            if let Some(client) = node.handshake.take() {
                network.close(now, client.party);
            }
        }
    }

    /// Kills the nodes' processes, and saves the rest of their standard error.
    pub fn stop(&mut self, now: Nanos, ids: &[PartyId]) {
        let chosen = self.nodes.iter_mut().zip(0..).filter(|(_, id)| ids.contains(id));
        Process::kill_all(chosen.filter_map(|(node, _)| node.process.as_mut()));
        for &id in ids {
            self.drain_errors(now, id);
        }
    }

    pub fn set_paused(&mut self, now: Nanos, id: PartyId, is_paused: bool) {
        let node = &mut self.nodes[id as usize];
        node.is_paused = is_paused;
        node.process
            .iter()
            .for_each(|process| process.signal(if is_paused { Signal::STOP } else { Signal::CONT }));
        if let Some(client) = &mut node.handshake {
            client.deadline = Some(now + nanos(self.options.init_timeout));
        }
    }

    pub fn deliver(&mut self, network: &mut Network, now: Nanos, packet: &Packet) {
        let node = &mut self.nodes[packet.dest as usize];
        let Some(process) = &mut node.process else { return network.lose(now, packet, Loss::Down) };
        if process.unread.len() >= limits::MAX_UNREAD_BYTES {
            if !node.is_paused {
                self.problems.add(now, packet.dest, Mistake::Unread, []);
            }
            return network.lose(now, packet, Loss::Overflow);
        }
        let (src, dest) = (network.name(packet.src), network.name(packet.dest));
        let head = format!(r#"{{"id":{},"src":"{src}","dest":"{dest}","body":"#, packet.id);
        for part in [&head, &*packet.body, "}\n"] {
            process.unread.extend(part.as_bytes());
        }
        network.deliver(now, packet);
    }

    /// Flushes queued input, waits up to `timeout` for output, and returns the readable pipes.
    pub fn wait(&mut self, timeout: Duration) -> io::Result<Vec<Pipe>> {
        self.nodes.iter_mut().filter_map(|node| node.process.as_mut()).for_each(Process::flush);
        let (mut fds, mut pipes) = (Vec::new(), Vec::new());
        for (process, id) in
            self.nodes.iter().zip(0..).filter_map(|(node, id)| Some((node.process.as_ref()?, id)))
        {
            // Standard error goes first: a node usually logs what it is about to send.
            let error =
                process.stderr.as_ref().map(|fd| (PollFd::new(fd, PollFlags::IN), Some(Pipe::Error(id))));
            let output =
                process.stdout.as_ref().map(|fd| (PollFd::new(fd, PollFlags::IN), Some(Pipe::Output(id))));
            let input = process.stdin.as_ref().filter(|_| process.has_input());
            for (fd, pipe) in
                [error, output, input.map(|fd| (PollFd::new(fd, PollFlags::OUT), None))].into_iter().flatten()
            {
                fds.push(fd);
                pipes.push(pipe);
            }
        }
        match poll(&mut fds, Timespec::try_from(timeout).ok().as_ref()) {
            Ok(_) | Err(Errno::INTR) => {}
            Err(error) => return Err(error.into()),
        }
        Ok(fds
            .iter()
            .zip(pipes)
            .filter(|(fd, _)| !fd.revents().is_empty())
            .filter_map(|(_, pipe)| pipe)
            .collect())
    }

    /// Reads once from a pipe, and sends or logs its lines.
    pub fn read(&mut self, network: &mut Network, now: Nanos, pipe: Pipe) {
        match pipe {
            Pipe::Error(id) => _ = self.read_errors(now, id),
            Pipe::Output(id) => {
                let Node { process: Some(process), output, has_erred, .. } = &mut self.nodes[id as usize]
                else {
                    return;
                };
                process.gate = Gate::Open;
                output.feed(process::read(&mut process.stdout, &mut self.buffer), |line, fits| {
                    if let Err(mistake) =
                        if fits { route(network, now, id, line) } else { Err(Mistake::LongLine) }
                    {
                        *has_erred = true;
                        self.problems.add(now, id, mistake, [line]);
                    }
                });
            }
        }
    }

    /// Returns whether there was anything to read.
    fn read_errors(&mut self, now: Nanos, id: PartyId) -> bool {
        let Some(process) = &mut self.nodes[id as usize].process else { return false };
        let bytes = process::read(&mut process.stderr, &mut self.buffer);
        self.logs.write(&mut self.problems, now, id, bytes);
        !bytes.is_empty()
    }

    fn drain_errors(&mut self, now: Nanos, id: PartyId) {
        // Read at most 1 MiB, the most that a pipe holds. A surviving child could otherwise keep this loop going
        // forever.
        for _ in 0..limits::MIB / MAX_READ_BYTES {
            if !self.read_errors(now, id) {
                break;
            }
        }
        self.logs.end_line(&mut self.problems, now, id);
    }

    /// Detects nodes that have exited, or whose handshake deadline passed before `polled`.
    pub fn check(&mut self, network: &mut Network, polled: Nanos, now: Nanos) {
        for id in self.ids() {
            let node = &mut self.nodes[id as usize];
            let overdue =
                node.handshake.as_ref().filter(|client| !node.is_paused && client.deadline < Some(polled));
            let overdue = overdue.map(|client| client.kind);
            if let Some(how) = node.process.as_mut().and_then(Process::exit) {
                self.read(network, now, Pipe::Output(id));
                self.drain_errors(now, id);
                let is_starting = self.nodes[id as usize].handshake.is_some();
                let advice = process::folder_advice(&self.options.arguments, self.logs.tail(id))
                    .filter(|_| is_starting);
                self.problems.add(now, id, Mistake::Exited(how, advice), self.logs.tail(id));
                self.has_failed = true;
            } else if let Some(kind) = overdue.filter(|_| !self.has_failed) {
                self.explain_silence(now, id, kind);
                self.has_failed = true;
            }
        }
    }

    fn explain_silence(&mut self, now: Nanos, id: PartyId, kind: &'static str) {
        let waited = self.options.init_timeout;
        let output =
            if self.nodes[id as usize].has_erred { String::new() } else { self.output_at_exit(now, id) };
        if !output.contains(&format!("{kind}_ok")) {
            self.problems.add(now, id, Mistake::SilentAtStart(kind, waited), self.logs.tail(id));
        } else if output.contains('\n') {
            // All nodes run the same program. If any node answered in time, a missing flush is not the cause.
            let flushes = self
                .nodes
                .iter()
                .any(|node| node.handshake.as_ref().is_none_or(|it| it.kind != "init" && kind == "init"));
            let mistake = if flushes { Mistake::SlowStart } else { Mistake::NotFlushed };
            self.problems.add(now, id, mistake(kind, waited), []);
        } else {
            self.problems.add(now, id, Mistake::NoNewline, [output.as_str()]);
        }
    }

    /// Closes a node's input, and returns its remaining output. Most programs exit then, which flushes their buffer.
    fn output_at_exit(&mut self, now: Nanos, id: PartyId) -> String {
        const STEP: Duration = Duration::from_millis(10);
        let mut output = std::mem::take(&mut self.nodes[id as usize].output.partial);
        for _ in 0..EXIT_GRACE_PERIOD.as_millis() / STEP.as_millis() {
            self.read_errors(now, id);
            let Some(process) = &mut self.nodes[id as usize].process else { break };
            process.stdin = None;
            output.extend_from_slice(process::read(&mut process.stdout, &mut self.buffer));
            if process.stdout.is_none() {
                break;
            }
            std::thread::sleep(STEP);
        }
        String::from_utf8_lossy(&output).into_owned()
    }
}

fn route(network: &mut Network, now: Nanos, node: PartyId, line: &str) -> Result<(), Mistake> {
    let envelope = wire::parse(line)?;
    // `src` need not be the sending node: Maelstrom's Raft keeps the client as `src` when it forwards a request to the
    // leader.
    let src = network.find(&envelope.src).ok_or_else(|| Mistake::UnknownSource(envelope.src.to_string()))?;
    let dest =
        network.find(&envelope.dest).ok_or_else(|| Mistake::UnknownDestination(envelope.dest.to_string()))?;
    if dest == node
        && network.is_client(src)
        && envelope.body.contains("\"in_reply_to\"")
        && envelope.body.contains("_ok\"")
    {
        return Err(Mistake::NotSwapped);
    }
    let is_lost = network.is_full() && !network.is_client(dest);
    network.send(now, src, dest, envelope.body);
    match (is_lost, envelope.has_rest) {
        (true, _) => Err(Mistake::Flood),
        (_, true) => Err(Mistake::TextAfterMessage),
        _ => Ok(()),
    }
}
