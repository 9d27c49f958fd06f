//! Runs the table tests of etcd's Raft (github.com/etcd-io/raft, `quorum` and `confchange`): commit indexes, vote
//! results and configuration changes.
//!
//! Two parts of the output are specific to etcd and are not checked: the bars drawn for each index, and the word
//! `StateProbe`.

use std::collections::BTreeMap;
use std::fs;

use lightcone_building_blocks::quorum::{self, Vote};
use lightcone_building_blocks::replicated::{Change, Config, Refused};
use lightcone_sim::NodeId;
use lightcone_sim::sorted::Set;

/// A command's input lines and expected output lines.
type Case = (Vec<String>, Vec<String>);

fn cases(file: &str) -> Option<Vec<Case>> {
    let file = lightcone_test_data::find(&format!("etcd-raft/{file}"))?;
    let text = fs::read_to_string(file).expect("a table is text");
    let mut lines = text.lines().filter(|line| !line.starts_with('#')).peekable();
    let mut cases = Vec::new();
    while lines.peek().is_some() {
        let asked: Vec<String> = lines
            .by_ref()
            .take_while(|line| *line != "----")
            .filter(|line| !line.is_empty())
            .map(str::to_owned)
            .collect();
        let printed = lines.by_ref().take_while(|line| !line.is_empty()).map(str::to_owned).collect();
        if !asked.is_empty() {
            cases.push((asked, printed));
        }
    }
    Some(cases)
}

/// etcd's server 1 is our A.
fn server(number: &str) -> NodeId {
    NodeId::server(number.parse::<u16>().expect("servers have numbers") - 1)
}

/// Returns the comma-separated items of `name=(…)`.
fn list(asked: &str, name: &str) -> Vec<String> {
    let Some((_, rest)) = asked.split_once(&format!("{name}=(")) else { return Vec::new() };
    let inside = rest.split(')').next().expect("there is a first part");
    inside.split(',').map(|word| word.trim().to_owned()).filter(|word| !word.is_empty()).collect()
}

/// Pairs each voter with its item in the list `name`. `_` means no answer.
fn answers(asked: &str, name: &str) -> BTreeMap<NodeId, String> {
    let said = list(asked, "cfg")
        .iter()
        .map(|number| server(number))
        .zip(list(asked, name))
        .collect::<BTreeMap<_, _>>();
    assert_eq!(said.len(), list(asked, "cfg").len());
    said
}

#[test]
fn what_a_majority_has_stored_is_committed_as_in_etcd() {
    let Some(cases) = cases("quorum/majority_commit.txt") else { return };
    assert_eq!(cases.len(), 16);
    for (asked, printed) in cases {
        let said = answers(&asked[0], "idx");
        let voters: Set<NodeId> = said.keys().copied().collect();
        let committed = quorum::reached(&voters, |voter| said[&voter].parse::<u64>().unwrap_or(0));
        let committed = committed.map_or("<empty majority quorum>∞".to_owned(), |index| index.to_string());
        assert_eq!(Some(&committed), printed.last(), "{asked:?}");
    }
}

#[test]
fn a_vote_is_won_lost_or_pending_as_in_etcd() {
    let Some(cases) = cases("quorum/majority_vote.txt") else { return };
    assert_eq!(cases.len(), 22);
    for (asked, printed) in cases {
        let said = answers(&asked[0], "votes");
        let vote = quorum::vote(&said.keys().copied().collect(), |voter| match said[&voter].as_str() {
            "y" => Some(true),
            "n" => Some(false),
            _ => None,
        });
        let vote = match vote {
            Vote::Won => "VoteWon",
            Vote::Lost => "VoteLost",
            Vote::Pending => "VotePending",
        };
        assert_eq!(printed, [vote], "{asked:?}");
    }
}

/// Parses changes such as `v2 r1 l3`. Skips server 0, which etcd ignores, and updates (`u2`), which do not affect the
/// configuration.
fn changes(text: &str) -> Vec<Change> {
    let change = |word: &str| match word.split_at(1) {
        (_, "0") | ("u", _) => None,
        ("v", number) => Some(Change::AddServer(server(number))),
        ("l", number) => Some(Change::AddLearner(server(number))),
        ("r", number) => Some(Change::RemoveServer(server(number))),
        _ => panic!("no such change: {word}"),
    };
    text.split_whitespace().filter_map(change).collect()
}

fn refused(why: Refused) -> &'static str {
    match why {
        Refused::NoVoters => "removed all voters",
        Refused::SeveralVoters => "more than one voter changed without entering joint config",
        Refused::Joint => "config is already joint",
        Refused::NotJoint => "can't leave a non-joint config",
    }
}

/// Formats a configuration as etcd does: `voters=(1 2 3)&&(1) autoleave`.
pub fn in_etcd_words(config: &Config) -> String {
    let numbers = |group: &Set<NodeId>| {
        group.iter().map(|server| (server.number() + 1).to_string()).collect::<Vec<_>>().join(" ")
    };
    let mut words = format!("voters=({})", numbers(&config.voters));
    if config.is_joint() {
        words += &format!("&&({})", numbers(&config.outgoing));
    }
    for (name, group) in [("learners", &config.learners), ("learners_next", &config.learners_next)] {
        if !group.is_empty() {
            words += &format!(" {name}=({})", numbers(group));
        }
    }
    if config.auto_leave {
        words += " autoleave";
    }
    words
}

/// Formats a configuration as etcd does, followed by a progress line per member. `next` holds the last log index at the
/// time each member joined.
fn printed(config: &Config, next: &BTreeMap<NodeId, usize>) -> Vec<String> {
    let line = |server: NodeId| {
        let learner = if config.learners.contains(&server) { " learner" } else { "" };
        format!("{}: StateProbe match=0 next={}{learner}", server.number() + 1, next[&server])
    };
    [in_etcd_words(config)].into_iter().chain(config.members().into_iter().map(line)).collect()
}

#[test]
fn configurations_follow_on_each_other_as_in_etcd() {
    let files =
        ["joint_autoleave", "joint_idempotency", "simple_promote_demote", "simple_safety", "update", "zero"];
    for file in files {
        let Some(cases) = cases(&format!("confchange/{file}.txt")) else { return };
        let (mut config, mut next) = (Config::default(), BTreeMap::new());
        for (last, (asked, expected)) in cases.into_iter().enumerate() {
            let text = asked[1..].join(" ");
            let after = match asked[0].as_str() {
                "simple" => config.simple(&changes(&text)),
                "leave-joint" => config.leave_joint(),
                enter => config.enter_joint(&changes(&text), enter.ends_with("autoleave=true")),
            };
            let told = match after {
                Ok(after) => {
                    let members = after.members();
                    next.retain(|server, _| members.contains(server));
                    members.into_iter().for_each(|server| _ = next.entry(server).or_insert(last.max(1)));
                    config = after;
                    printed(&config, &next)
                }
                Err(why) => vec![refused(why).to_owned()],
            };
            assert_eq!(told, expected, "{file}: {asked:?}");
        }
    }
}
