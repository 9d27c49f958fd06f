//! Replays the test scripts of etcd's Raft (github.com/etcd-io/raft, `testdata`), and compares leaders, votes, logs,
//! replication progress and membership.
//!
//! A script lists commands and their output. Each command is applied to our Raft while all other messages and timers
//! are held, and our servers must then match the output. These parts of etcd's interface are not compared:
//!
//! - `Ready`, which tells the caller what to store and send. Our servers do both immediately.
//! - Flow control: `StateProbe`, `StateReplicate`, `paused`, `inflight`, and the effects of `ReportUnreachable` and
//!   `MsgSnapStatus`. This excludes all of `snapshot_succeed_via_app_resp`. In `replicate_pause` and
//!   `heartbeat_resp_recovers_from_probing`, only the followers' stored entries are compared.
//! - Snapshots that etcd only needs because its logs start at an index above 1. We send the whole log.
//!
//! etcd uses a configuration once it is committed. We follow the dissertation and use it once it is in the log (§4.1),
//! so a removed server never learns of its removal. Where that matters, the script is cut short or the server is
//! skipped.

use std::collections::BTreeMap;
use std::fs;

use lightcone_building_blocks::replicated::{Command as Entered, Index};
use lightcone_consensus::raft::{Msg, Params, Raft, Role, Timer};
use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::protocol::Status;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Action, NodeId, Ns, Run, Scenario};

use super::script::{Command, change_in_words, commands, deed, entries, numbers, server};
use super::stage::*;
use super::tables::in_etcd_words;

/// Each server's actions in order, such as `leader 2` or `votes for A`.
type ActionsByServer = BTreeMap<NodeId, Vec<String>>;

/// Our servers, with all messages and timers held until the script releases them.
struct Cluster {
    scenario: Scenario,
    now: Ns,
    run: Run<Raft>,
    /// The number of events that `deeds` has already reported.
    told: usize,
    /// The number of servers that the script has added so far. The others get no messages yet.
    present: u16,
    /// The target of a pending leadership transfer.
    takes_over: Option<NodeId>,
    /// The number of clients used. Each request uses a new client, so that none waits for an earlier reply.
    asked: u16,
}

impl Cluster {
    /// Creates all servers that the script will add. Only its initial voters start as members.
    fn new(commands: &[Command<'_>], change: impl FnOnce(&mut Params)) -> Cluster {
        let added = commands.iter().filter(|command| command.words[0] == "add-nodes");
        let count: Vec<u16> = added.map(|command| command.words[1].parse().expect("a number")).collect();
        let voters =
            commands.iter().flat_map(|command| &command.words).find_map(|word| word.strip_prefix("voters="));
        let mut scenario = with(quiet(count.iter().sum()), |params| {
            params.members = voters.map_or(0, |voters| numbers(voters).count() as u16);
            change(params);
        });
        scenario.workload.clients = 30;
        scenario.push(Ns::ZERO, Action::HoldAll { on: true });
        let run = play(scenario.clone()).run;
        Cluster { scenario, now: Ns::ZERO, run, told: 0, present: 0, takes_over: None, asked: 0 }
    }

    fn act(&mut self, action: Action) {
        self.now = self.now + Ns::us(1);
        self.scenario.push(self.now, action);
        self.run = play(self.scenario.clone()).run;
    }

    fn fire(&mut self, node: NodeId, what: Timer) {
        let timers = &self.run.trace().lane(node).expect("it exists").timers;
        let ids =
            (1..).zip(timers).filter(|(_, timer)| timer.over == 0).map(|(seq, _)| TimerId { node, seq });
        let timer = ids.into_iter().find(|&id| self.run.timer_for(id) == Some(&what));
        self.act(Action::Fire { timer: timer.unwrap_or_else(|| panic!("{node} waits for no {what:?}")) });
    }

    fn waiting(&self, to: &[NodeId]) -> Vec<MsgId> {
        let messages = self.run.trace().messages();
        messages
            .filter(|(_, message)| message.is_held() && to.contains(&message.to))
            .map(|(id, _)| id)
            .collect()
    }

    fn deliver(&mut self, messages: Vec<MsgId>) {
        messages.into_iter().for_each(|message| self.act(Action::Deliver { message }));
    }

    fn stabilize(&mut self, servers: &[NodeId]) {
        loop {
            let waiting = self.waiting(servers);
            if waiting.is_empty() {
                return;
            }
            self.deliver(waiting);
        }
    }

    /// Sends a request from a new client to server `who`, and delivers it immediately.
    fn ask(&mut self, who: &str, text: &str) {
        let client = NodeId::client(self.asked);
        self.asked += 1;
        self.act(Action::Op { client, op: text.to_owned(), node: Some(server(who)) });
        let request = self.run.trace().messages().filter(|(id, _)| id.node == client).last();
        self.deliver(vec![request.expect("the client has sent it").0]);
    }

    fn obey(&mut self, command: &Command<'_>) {
        let all: Vec<NodeId> = (0..self.present).map(NodeId::server).collect();
        match command.words.as_slice() {
            ["campaign", who] => self.fire(server(who), Timer::Election),
            // A heartbeat fires before the election timeout does.
            ["tick-election", who] => {
                self.fire(server(who), Timer::Heartbeat);
                self.fire(server(who), Timer::Election);
            }
            // Fire twice: our leader resends unacknowledged entries on the second heartbeat.
            ["tick-heartbeat", who] => {
                self.fire(server(who), Timer::Heartbeat);
                self.fire(server(who), Timer::Heartbeat);
            }
            ["propose", who, what] => self.ask(who, &format!("put x {what}")),
            ["propose-conf-change", who, ..] if command.changes.is_empty() => self.ask(who, "leave-joint"),
            ["propose-conf-change", who, how @ ..] => {
                let joint = if how.contains(&"transition=explicit") { "joint " } else { "" };
                self.ask(who, &format!("{joint}{}", change_in_words(command.changes)));
            }
            // The next `stabilize` fires the target's election timer, which has the effect of TimeoutNow (§3.10).
            ["transfer-leadership", _, to] => {
                self.takes_over = Some(server(to.strip_prefix("to=").expect("somebody")));
            }
            ["deliver-msgs", lost] if lost.starts_with("drop=") => {
                let to: Vec<NodeId> = numbers(&lost["drop=".len()..]).map(server).collect();
                self.waiting(&to).into_iter().for_each(|message| self.act(Action::Drop { message }));
            }
            ["deliver-msgs", to @ ..] => {
                let to: Vec<NodeId> = to.iter().map(|number| server(number)).collect();
                self.deliver(self.waiting(&to));
            }
            ["stabilize"] => {
                if let Some(next) = self.takes_over.take() {
                    self.fire(next, Timer::Election);
                }
                self.stabilize(&all);
            }
            ["stabilize", some @ ..] => {
                self.stabilize(&some.iter().map(|number| server(number)).collect::<Vec<_>>());
            }
            // Ignore the index: our server always discards all applied entries.
            ["compact", who, _] => self.fire(server(who), Timer::Snapshot),
            ["add-nodes", count, ..] => self.present += count.parse::<u16>().expect("a number"),
            // No action needed: our servers store and send immediately, and have no flow control.
            [
                "process-ready" | "raft-log" | "raft-state" | "status" | "log-level" | "report-unreachable",
                ..,
            ] => {}
            other => panic!("no such command here: {other:?}"),
        }
    }

    /// Returns the servers' actions since the last call.
    fn deeds(&mut self) -> ActionsByServer {
        let mut deeds = ActionsByServer::new();
        let order = self.run.trace().order();
        for &id in order[self.told..].iter().filter(|id| !id.node.is_client()) {
            deeds.entry(id.node).or_default().extend(self.deeds_at(id));
        }
        self.told = order.len();
        deeds.retain(|_, deeds| !deeds.is_empty());
        deeds
    }

    fn deeds_at(&self, id: EventId) -> Vec<String> {
        let trace = self.run.trace();
        let status = |index| {
            let event = trace.event(EventId { index, ..id })?;
            trace.status(id.node, event.key).map(|Status { role, epoch, .. }| (role, epoch))
        };
        let (before, now) = (status(id.index - 1), status(id.index));
        let mut deeds = Vec::new();
        if let Some((role, Some(term))) = now.filter(|_| before.is_some() && before != now) {
            deeds.push(format!("{role} {term}"));
        }
        let Some(Cause::Message(message)) = trace.event(id).map(|event| event.cause) else { return deeds };
        let answers = trace.sends(id).filter_map(|seq| self.run.payload(MsgId::new(id.node, seq)));
        let granted = answers.into_iter().find_map(|answer| match answer {
            Msg::RequestVoteReply(reply) | Msg::PreVoteReply(reply) => Some(reply.vote_granted),
            _ => None,
        });
        let (who, is_vote) = match self.run.payload(message) {
            Some(Msg::RequestVote(rpc)) => (rpc.candidate_id, true),
            Some(Msg::PreVote(rpc)) => (rpc.candidate_id, false),
            _ => return deeds,
        };
        deeds.push(match (granted, is_vote) {
            (Some(true), true) => format!("votes for {who}"),
            (Some(true), false) => format!("would vote for {who}"),
            (Some(false), true) => format!("refuses {who}"),
            (Some(false), false) => format!("would refuse {who}"),
            (None, _) => format!("ignores {who}"),
        });
        deeds
    }
}

/// Compares a script's expected output with our servers.
struct Follower {
    cluster: Cluster,
    /// The index after which etcd's logs start. Subtracted to get our indexes.
    offset: u64,
    compared: usize,
    /// Expected entries that our servers did not have yet, to be checked again at the end. Our servers can lag, because
    /// they switch to a joint configuration earlier than etcd, and so may need more replies to commit.
    later: Vec<(NodeId, u64, u64, String)>,
}

impl Follower {
    fn stage(&self) -> Stage {
        play(self.cluster.scenario.clone())
    }

    /// Whether `who` is a member according to the latest leader.
    fn is_member(&self, stage: &Stage, who: NodeId) -> bool {
        let at = self.cluster.scenario.until;
        let leader = stage.leaders(at).into_iter().max_by_key(|&(_, term)| term);
        let Some((_, disk)) = leader.map(|(leader, _)| stage.server(leader, at)) else { return true };
        disk.log.members().is_none_or(|(_, members)| members.config.members().contains(&who))
    }

    fn compare(&mut self, command: &Command<'_>) {
        let (stage, at) = (self.stage(), self.cluster.scenario.until);
        for (who, index, term, text) in entries(command) {
            if !self.is_member(&stage, who) {
                continue;
            }
            let (_, disk) = stage.server(who, at);
            let Some(entry) = disk.log.get(Index(index - self.offset)) else {
                self.later.push((who, index, term, text.to_owned()));
                continue;
            };
            let fits = match (&entry.command, text) {
                (Entered::NoOp, "Normal \"\"") => true,
                // etcd logs a rejected membership change as an empty entry.
                (Entered::Client(request), "Normal \"\"") => !request.op.to_string().starts_with("put"),
                (Entered::Client(request), text) => {
                    format!("Normal \"{}\"", request.op.to_string().replace("put x ", "")) == text
                }
                (Entered::Members(_), text) => text.starts_with("ConfChange"),
                _ => false,
            };
            assert!(fits && entry.term.0 == term, "{who}, {index}: {entry:?} is not {text} of term {term}");
            self.compared += 1;
        }
        for line in &command.printed {
            let Some((number, rest)) = line.split_once(": State") else { continue };
            let who = server(number);
            match command.words[0] {
                "raft-state" if self.is_member(&stage, who) => {
                    let status = stage
                        .run
                        .trace()
                        .status(who, lightcone_sim::order::Key::end_of(at))
                        .expect("it is up");
                    let is = format!("{} Term:{}", status.role, status.epoch.unwrap_or(0)).to_lowercase();
                    let says = rest.to_lowercase();
                    assert!(is.split(' ').all(|word| says.contains(word)), "{who} is {is}, not {rest}");
                }
                "status" if Some(who) != stage.leaders(at).first().map(|&(leader, _)| leader) => {
                    let leader = stage.server(stage.leader(at), at).0.expect("it is up");
                    let Role::Leader { progress } = leader.role else { panic!("it leads") };
                    let stored = progress[usize::from(who.number())].match_index.0;
                    let says: u64 = rest
                        .split("match=")
                        .nth(1)
                        .and_then(|text| text.split(' ').next()?.parse().ok())
                        .expect("a number");
                    assert_eq!(stored, says.saturating_sub(self.offset), "{who} stores so much: {rest}");
                }
                _ => continue,
            }
            self.compared += 1;
        }
    }
}

/// Replays the script `name`. If `end` is not empty, stops before the last occurrence of that command. Returns the
/// number of facts compared, or `None` if the test data is missing.
fn follow_up_to(name: &str, end: &str, change: impl FnOnce(&mut Params)) -> Option<usize> {
    let file = lightcone_test_data::find(&format!("etcd-raft/testdata/{name}.txt"))?;
    let script = fs::read_to_string(file).expect("a script is text");
    let mut commands = commands(&script);
    if !end.is_empty() {
        let position = commands.iter().rposition(|command| command.words.join(" ") == end);
        commands.truncate(position.expect("the script has this command"));
    }
    let index =
        commands.iter().flat_map(|command| &command.words).find_map(|word| word.strip_prefix("index="));
    let offset = index.map_or(0, |index| index.parse().expect("a number"));
    let mut follower =
        Follower { cluster: Cluster::new(&commands, change), offset, compared: 0, later: Vec::new() };
    let mut is_told = true;
    let (mut done, mut said) = (ActionsByServer::new(), ActionsByServer::new());
    let mut configs: BTreeMap<NodeId, Vec<String>> = BTreeMap::new();
    follower.cluster.deeds();
    for command in commands {
        if let ["log-level", level] = command.words.as_slice() {
            is_told = *level != "none";
        }
        follower.cluster.obey(&command);
        let deeds = follower.cluster.deeds();
        if !is_told || command.words[0] == "add-nodes" {
            continue;
        }
        for (who, deed) in command.printed.iter().copied().filter_map(deed) {
            said.entry(who).or_default().push(deed);
        }
        deeds.into_iter().for_each(|(who, deeds)| done.entry(who).or_default().extend(deeds));
        // A single server wins its election in one step, so its actions are only compared at the end.
        if follower.cluster.scenario.params["members"] != 1 {
            assert_eq!(done, said, "{name}: {}", command.words.join(" "));
        }
        for line in &command.printed {
            if let Some((who, config)) =
                line.strip_prefix("INFO ").and_then(|line| line.split_once(" switched to configuration "))
            {
                configs.entry(server(who)).or_default().push(config.to_owned());
            }
        }
        follower.compare(&command);
    }
    let missing = |(who, index, ..): &&(NodeId, u64, u64, String)| {
        let (_, disk) = follower.stage().server(*who, follower.cluster.scenario.until);
        disk.log.last_index().0 + offset < *index
    };
    assert_eq!(follower.later.iter().filter(missing).count(), 0, "{name}: {:?}", follower.later);
    for deeds in said.values_mut() {
        let is_won = |position: usize, deed: &String| {
            follower.cluster.scenario.params["members"] == 1 && deed == "candidate 1" && position == 0
        };
        *deeds = deeds
            .iter()
            .enumerate()
            .filter(|(position, deed)| !is_won(*position, deed))
            .map(|(_, deed)| deed.clone())
            .collect();
    }
    assert_eq!(done, said, "{name}");
    // Each remaining member must have gone through the same configurations as in etcd.
    let (stage, at) = (follower.stage(), follower.cluster.scenario.until);
    configs.retain(|&who, _| follower.is_member(&stage, who));
    for (who, config) in configs {
        let (_, disk) = stage.server(who, at);
        let ours =
            disk.log.entries_from(Index(1), u32::MAX).into_iter().filter_map(|entry| match entry.command {
                Entered::Members(members) => Some(in_etcd_words(&members.config)),
                _ => None,
            });
        let ours: Vec<String> = ours.collect();
        // Compare only the suffix: in etcd, a joining server starts from a snapshot and skips earlier configurations.
        assert!(ours.ends_with(&config), "{name}: {who} has gone through {ours:?}, not {config:?}");
        follower.compared += config.len();
    }
    println!("{name}: {} facts compared", follower.compared + said.values().map(Vec::len).sum::<usize>());
    Some(follower.compared + said.values().map(Vec::len).sum::<usize>())
}

fn follow(name: &str, change: impl FnOnce(&mut Params)) -> Option<usize> {
    follow_up_to(name, "", change)
}

#[test]
fn an_election_goes_as_in_etcd() {
    assert!(follow("campaign", |_| ()).is_none_or(|compared| compared >= 6));
    assert!(follow("single_node", |_| ()).is_none_or(|compared| compared >= 2));
}

#[test]
fn a_pre_vote_goes_as_in_etcd() {
    assert!(follow("prevote", |params| params.pre_vote = true).is_none_or(|compared| compared >= 13));
}

#[test]
fn a_leader_without_a_majority_steps_down_as_in_etcd() {
    assert!(follow("checkquorum", |params| params.check_quorum = true).is_none_or(|compared| compared >= 11));
}

/// Figure 7: a leader reconciles seven diverging logs.
#[test]
fn logs_part_and_come_together_as_in_etcd() {
    assert!(follow("probe_and_replicate", |_| ()).is_none_or(|compared| compared >= 80));
}

#[test]
fn a_slow_follower_gets_what_it_lacks_as_in_etcd() {
    let slow = follow("slow_follower_after_compaction", |params| params.snapshot_after = 8);
    assert!(slow.is_none_or(|compared| compared >= 6));
    for name in ["replicate_pause", "heartbeat_resp_recovers_from_probing"] {
        assert!(follow(name, |_| ()).is_none_or(|compared| compared >= 6), "{name}");
    }
}

#[test]
fn servers_come_and_go_as_in_etcd() {
    let scripts = [
        ("confchange_v1_add_single", ""),
        ("confchange_v2_add_single_explicit", ""),
        ("confchange_v2_add_double_auto", ""),
        // After this command, etcd's removed leader keeps leading, which the script calls an issue. Ours steps down.
        ("confchange_v1_remove_leader", "stabilize 1"),
        // From this command on, etcd's server 1 knows that it was removed. Ours does not, and the others must ignore it
        // (§4.2.3).
        ("confchange_v2_replace_leader", "campaign 1"),
    ];
    for (name, end) in scripts {
        assert!(follow_up_to(name, end, |_| ()).is_none_or(|compared| compared >= 6), "{name}");
    }
}
