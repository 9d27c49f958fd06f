//! Judges headings by their words against the nodes' real states. It reads no fact and no tally.

use std::collections::BTreeMap;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};
use serde_json::json;

use crate::common::run;
use crate::headings::declared;

/// The nodes' real states, up to an event.
pub(crate) struct Moment<'a> {
    session: &'a dyn Session,
    now: Key,
}

impl Moment<'_> {
    pub fn of(session: &dyn Session, event: EventId) -> Moment<'_> {
        Moment { session, now: session.trace().event(event).unwrap().key }
    }

    fn field(&self, node: NodeId, name: &str) -> String {
        let fields = self.session.node(node, self.now).and_then(|it| it.view).unwrap_or_default().fields;
        fields.into_iter().find(|field| field.name == name).map(|field| field.value).unwrap_or_default()
    }

    /// Whether each of the log's entries with this text is committed.
    fn entries(&self, node: NodeId, text: &str) -> Vec<bool> {
        let log = self.session.log(node, self.now, 0, 1_000).unwrap();
        log.items.iter().filter(|item| item.text == text).map(|item| item.committed).collect()
    }

    pub fn logs(&self, node: NodeId, text: &str) -> bool {
        !self.entries(node, text).is_empty()
    }

    fn leads(&self, node: NodeId) -> bool {
        self.session.trace().status(node, self.now).is_some_and(|status| status.role == "leader")
    }

    fn has_sent(&self, node: NodeId, words: &str) -> bool {
        let trace = self.session.trace();
        let sent = (1..=trace.node_count_until(node, self.now))
            .flat_map(|index| trace.sends(EventId { node, index }));
        sent.filter_map(|seq| self.session.message(MsgId::new(node, seq)))
            .any(|view| view.sentence.starts_with(words))
    }

    /// Whether a node has ever been in such a state. It may have moved on while its reply travelled.
    fn once(&self, node: NodeId, holds: impl Fn(&Moment<'_>) -> bool) -> bool {
        let count = self.session.trace().node_count_until(node, self.now);
        (1..=count).rev().any(|index| holds(&Moment::of(self.session, EventId { node, index })))
    }

    /// Returns the kind of a heading of `me`, and whether it is true.
    fn judge(&self, me: NodeId, heading: &str) -> Option<(&'static str, bool)> {
        let (title, detail) = heading.split_once(": ").unwrap_or((heading, ""));
        let servers = || (0..self.session.scenario().nodes).map(NodeId::server);
        let named = named(detail);
        let count = detail.split(' ').find_map(|word| word.parse().ok()).unwrap_or(1);

        let copies =
            |text: &str| servers().filter(|&node| self.once(node, |then| then.logs(node, text))).count();
        let all_showed = |field, text: &str| {
            named.iter().all(|&node| self.once(node, |then| then.field(node, field).contains(text)))
        };

        Some(match (self.session.scenario().protocol.as_str(), &title.split(' ').collect::<Vec<_>>()[..]) {
            ("raft", &[_, "wins", "term", term]) => {
                let has_voted = |&node: &NodeId| {
                    self.once(node, |then| {
                        then.field(node, "currentTerm") == term
                            && then.field(node, "votedFor") == me.to_string()
                    })
                };
                ("wins", self.leads(me) && named.len() == 2 && named.iter().all(has_voted))
            }
            ("raft", &[entry, "is", "committed"]) => {
                let have = servers().filter(|&node| self.logs(node, entry)).count();
                let count = if detail.contains("entry of term") { 3 } else { count };
                ("committed", self.entries(me, entry).contains(&true) && (3..=have).contains(&count))
            }
            ("raft", &[_, "cannot", "commit", entry]) => {
                ("not committed", self.entries(me, entry).contains(&false) && count <= copies(entry).min(2))
            }
            ("raft", &[_, "commits", entry]) => ("commits", self.entries(me, entry).contains(&true)),
            (_, [_, "steps", "down"]) => {
                ("steps down", !self.leads(me) && self.once(me, |then| then.leads(me)))
            }
            ("paxos", &[_, "prepares", ballot]) => {
                ("prepares", !named.is_empty() && all_showed("promised", ballot))
            }
            ("paxos", [_, "rejects", _]) => ("rejects", detail.ends_with(&self.field(me, "promised"))),
            ("paxos", &[_, "learns", value]) => ("learns", self.field(me, "learned") == value),
            (_, &[value, "is", "chosen"]) => ("chosen", named.len() == 3 && all_showed("accepted", value)),
            (_, &[_, "leads", "ballot", ballot]) => {
                // With `accept-old-ballot`, a server sends a promise that its state does not show.
                let has_promised =
                    |&node: &NodeId| node == me || self.has_sent(node, &format!("I promise ballot {ballot}"));
                ("leads", self.leads(me) && named.len() == 3 && named.iter().all(has_promised))
            }
            ("2pc", &[_, "is", "blocked", "on", txn]) => {
                let is_decided = ["commit", "abort"].iter().any(|it| self.logs(me, &format!("{it} {txn}")));
                ("blocked", self.logs(me, &format!("yes {txn}")) && !is_decided)
            }
            ("2pc", &[_, "commits", txn]) => ("all voted yes", copies(&format!("yes {txn}")) == 4),
            _ => return None,
        })
    }
}

/// Five servers on a lossy network, with a partition and a crash that the seed places.
fn troubled(protocol: &str, variant: &str, seed: u16) -> Scenario {
    let mut scenario = (lightcone_protocols::find(protocol).unwrap().scenario)(Some(5));
    scenario.params.insert("variant".into(), json!(variant));
    scenario.seed = seed.into();
    scenario.until = Ns::ms(2_500);
    scenario.network.loss_ppm = 50_000;
    scenario.network.duplicate_ppm = 50_000;
    scenario.workload.clients = 2;
    scenario.workload.every = Ns::ms(200);

    let server = |index: u16| NodeId::server((seed + index) % 5);
    let groups = vec![(0..2).map(server).collect(), (2..5).map(server).collect()];
    let cut = Ns::ms(150 + 80 * u64::from(seed));
    scenario.push(cut, Action::Partition { groups, until: Some(cut + Ns::ms(800)), one_way: false });
    scenario.push(Ns::ms(1_500), Action::Crash { node: server(3) });
    scenario.push(Ns::ms(1_700), Action::Recover { node: server(3) });
    scenario
}

#[test]
#[ignore = "slow"]
fn slow_headings_agree_with_the_states_of_the_nodes() {
    let mut judged = BTreeMap::<&str, u32>::new();
    for (protocol, variants) in [
        ("raft", &["correct", "vote-not-persisted", "vote-without-log-check", "no-consistency-check"][..]),
        ("paxos", &["correct", "ignore-accepted", "quorum-too-small", "invent-value"]),
        ("multi_paxos", &["correct", "accept-old-ballot", "skip-gaps"]),
        ("2pc", &["correct", "decision-not-forced", "decide-alone"]),
    ] {
        for (variant, seed) in variants.iter().flat_map(|variant| (0..10).map(move |seed| (variant, seed))) {
            let session = run(troubled(protocol, variant, seed));
            for (event, heading) in declared(&*session) {
                if let Some((kind, is_true)) = Moment::of(&*session, event).judge(event.node, &heading) {
                    assert!(is_true, "{protocol}, {variant}, seed {seed}, {event}: {heading}");
                    *judged.entry(kind).or_default() += 1;
                }
            }
        }
    }
    assert_eq!(judged.values().filter(|&&count| count >= 5).count(), 12, "{judged:?}");
}

/// The nodes that a text names.
fn named(text: &str) -> Vec<NodeId> {
    text.split([' ', ',']).filter_map(|word| word.parse().ok()).collect()
}

impl Moment<'_> {
    fn is_up(&self, node: NodeId) -> bool {
        self.session.trace().status(node, self.now).is_some()
    }

    fn count(&self, holds: impl Fn(NodeId) -> bool) -> usize {
        (0..self.session.scenario().nodes).map(NodeId::server).filter(|&node| holds(node)).count()
    }

    fn has_voted(&self, voter: NodeId, candidate: &str, term: &str) -> bool {
        self.once(voter, |then| {
            then.field(voter, "currentTerm") == term && then.field(voter, "votedFor") == candidate
        })
    }

    /// Judges the titles that only a story has: joined ones, stalls, and those that no node knows.
    fn judge_title(&self, me: NodeId, title: &str, detail: &str) -> Option<(&'static str, bool)> {
        let has_decided =
            |node, txn| ["commit", "abort"].iter().any(|it| self.logs(node, &format!("{it} {txn}")));
        let is_committed =
            |entry| self.count(|node| self.once(node, |then| then.entries(node, entry).contains(&true))) > 0;

        Some(match title.split(' ').collect::<Vec<_>>()[..] {
            [_, "cannot", "commit", entry] if entry.contains('=') => {
                ("denies no commit", !is_committed(entry))
            }
            [_, "cannot", "commit", "its", "copy", "of", entry] if entry.contains('=') => {
                ("copy", is_committed(entry))
            }
            [_, "has", "not", "won", ..] => ("not won", self.is_up(me) && !self.leads(me)),
            [_, "has", "not", "decided", txn] => ("undecided", !has_decided(me, txn)),
            [_, "has", "not", "learned", value] => ("not learned", self.field(me, "learned") != value),
            [.., "vote", "yes", "on", txn] => {
                ("vote yes", named(title).iter().all(|&node| self.logs(node, &format!("yes {txn}"))))
            }
            [.., "are", "blocked", "on", txn] => {
                ("are blocked", named(title).iter().all(|&node| !has_decided(node, txn)))
            }
            [value, "is", "chosen"] if detail.contains("no server knows") => {
                let have =
                    self.count(|node| self.once(node, |then| then.field(node, "accepted").contains(value)));
                ("unknown choice", have >= 3 && self.count(|node| self.field(node, "learned") == value) == 0)
            }
            ["split", "vote"] => {
                let term = self.field(me, "currentTerm");
                let is_right = |(candidate, votes): (&str, &str)| {
                    let real = self.count(|voter| self.has_voted(voter, candidate, &term));
                    real < 3 && real.to_string() == votes
                };
                ("split", detail.split(", ").all(|part| part.split_once(' ').is_some_and(is_right)))
            }
            _ => return None,
        })
    }

    fn judge_reason(&self, me: NodeId, reason: &str) -> Option<(&'static str, bool)> {
        let nodes = named(reason);
        let is_cut = |to: &NodeId| {
            let mut cuts = self.session.trace().cuts().iter();
            cuts.any(|cut| {
                (cut.sender, cut.receiver) == (nodes[0], *to)
                    && (cut.from..cut.to).contains(&self.now.instant())
            })
        };

        Some(match reason.split([' ', ',']).collect::<Vec<_>>()[..] {
            ["only", up, "of", ..] => ("few are up", self.count(|node| self.is_up(node)).to_string() == up),
            [.., "is" | "are", "down"] => ("down", nodes.iter().all(|&node| !self.is_up(node))),
            [_, "was", "down", ..] => ("was down", self.is_up(nodes[0])),
            [_, "cannot", "reach", ..] => ("cut", nodes[1..].iter().all(is_cut)),
            [_, "could", "not", "reach", ..] => ("healed", !nodes[1..].iter().any(is_cut)),
            [.., "log", "is", "behind"] => {
                let end = |node| {
                    self.session
                        .log(node, self.now, 0, 1_000)
                        .unwrap()
                        .items
                        .pop()
                        .map(|it| (it.epoch, it.index))
                };
                ("behind", nodes.iter().all(|&node| end(me) < end(node)))
            }
            _ => return None,
        })
    }
}

#[test]
#[ignore = "slow"]
fn slow_the_stories_of_faulty_runs_are_true_at_their_moments() {
    let mut judged = BTreeMap::<&str, u32>::new();
    for (protocol, seed) in
        ["raft", "paxos", "2pc"].into_iter().flat_map(|it| (0..60).map(move |seed| (it, seed)))
    {
        let mut scenario = troubled(protocol, "correct", seed % 10);
        scenario.seed = seed.into();
        // The judge knows an entry by its text, so no two clients may write the same value.
        scenario.workload.ops.iter_mut().for_each(|it| it.op = it.op.replace("{n}", "{c}00{n}"));
        scenario.network.loss_ppm = 40_000 * u32::from(seed / 10);
        for index in 0..seed % 4 {
            let node = NodeId::server((seed / 4 + index) % 5);
            let at = Ns::ms(u64::from(130 + seed * 37 % 900 + index));
            scenario.push(at, Action::Crash { node });
            scenario.push(at + Ns::ms(500), Action::Recover { node });
        }

        let session = run(scenario);
        let story = Story::of(session.trace());
        for episode in story.episodes(Key::end_of(session.scenario().until)) {
            let heading = episode.heading(&*session);
            let moment = Moment { session: &*session, now: episode.moment(&*session) };
            let me = episode.event().node;
            let verdicts = [
                moment.judge_title(me, &heading.title, &heading.detail),
                moment.judge_reason(me, &heading.detail),
            ];
            for (kind, is_true) in verdicts.into_iter().flatten() {
                assert!(is_true, "{protocol}, seed {seed}, {kind} at {}: {heading}", moment.now.at);
                *judged.entry(kind).or_default() += 1;
            }
        }
    }
    assert!(judged.values().filter(|&&count| count >= 3).count() >= 11, "{judged:?}");
}
