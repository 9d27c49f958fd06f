//! Answers a question from what the student sees, by the papers' rules. It shares no code with the protocols.

use std::collections::BTreeSet;

use itertools::Itertools;
use lightcone_exercises::question::{Question, Row};

/// Each part's label, or its beginning, with the answer.
pub type Key = Vec<(&'static str, String)>;

fn text<'a>(row: &'a Row, name: &str) -> &'a str {
    row.fields.iter().find(|field| field.0 == name).map_or("", |field| &field.1)
}

fn number(row: &Row, name: &str) -> usize {
    text(row, name).parse().unwrap_or(0)
}

fn terms(row: &Row) -> Vec<usize> {
    row.log.iter().flat_map(|log| &log.1).map(|item| item.epoch.unwrap() as usize).collect()
}

fn me(question: &Question) -> &str {
    &question.heading["You are ".len()..][..1]
}

fn servers(question: &Question) -> usize {
    question.heading.split(' ').find_map(|word| word.parse().ok()).unwrap()
}

fn end(log: &[usize]) -> (usize, usize) {
    (log.last().copied().unwrap_or(0), log.len())
}

/// Figure 2 of the Raft paper.
pub fn raft(question: &Question) -> Key {
    let [own, input] = &question.rows[..] else { return raft_judgement(&question.rows) };
    let sender = &input.title[..1];
    let mut role = text(own, "role");
    let mut voted = text(own, "votedFor");
    let mut term = number(own, "currentTerm");
    let mut commit = number(own, "commitIndex");
    let mut log = terms(own);
    let mut answer = "";

    if number(input, "term") > term {
        (term, role, voted) = (number(input, "term"), "follower", "none");
    }
    let is_current = number(input, "term") == term;

    match input.title.split_once(" sends you ").map_or(&*input.title, |it| it.1) {
        "RequestVote" => {
            let is_up_to_date = (number(input, "lastLogTerm"), number(input, "lastLogIndex")) >= end(&log);
            let grants = is_current && ["none", sender].contains(&voted) && is_up_to_date;
            (answer, voted) = if grants { ("grant", sender) } else { ("refuse", voted) };
        }
        "AppendEntries" => {
            let prev = number(input, "prevLogIndex");
            role = if is_current { "follower" } else { role };
            answer = "reject";
            if is_current && (prev == 0 || log.get(prev - 1) == Some(&number(input, "prevLogTerm"))) {
                answer = "success";
                for (index, entry) in (prev..).zip(terms(input)) {
                    if log.get(index) != Some(&entry) {
                        log.truncate(index);
                        log.push(entry);
                    }
                }
                if number(input, "leaderCommit") > commit {
                    commit = number(input, "leaderCommit").min(prev + terms(input).len());
                }
            }
        }
        "its answer to RequestVote" => {
            let votes = text(own, "votes from").split(", ").count() + 1;
            if is_current && text(input, "voteGranted") == "true" && 2 * votes > servers(question) {
                role = "leader";
            }
        }
        "its answer to AppendEntries" if role == "leader" && text(input, "success") == "true" => {
            let matched = text(own, "matchIndex").split(", ").map(|peer| match peer.starts_with(sender) {
                true => number(input, "matches up to index"),
                false => peer[3..].parse().unwrap(),
            });
            let is_stored = |n| 2 * (1 + matched.clone().filter(|&it| it >= n).count()) > servers(question);
            commit =
                (commit + 1..=log.len()).rfind(|&n| is_stored(n) && log[n - 1] == term).unwrap_or(commit);
        }
        "its answer to AppendEntries" => {}
        "Your election timer fires" => (term, role, voted) = (term + 1, "candidate", me(question)),
        _ => (role, commit) = ("follower", 0),
    }

    vec![
        ("You reply", answer.into()),
        ("Its nextIndex", if text(input, "success") == "true" { "rises" } else { "falls" }.into()),
        ("Your role", role.into()),
        ("currentTerm", term.to_string()),
        ("votedFor", voted.into()),
        ("commitIndex", commit.to_string()),
        ("Your log", format!("{log:?}")),
    ]
}

/// Searches all futures in which a server that leads or can win copies one entry at a time.
fn raft_judgement(rows: &[Row]) -> Key {
    let logs = rows.iter().map(terms).collect_vec();
    let wins = |logs: &[Vec<usize>], own: &[usize]| {
        2 * logs.iter().filter(|it| end(it) <= end(own)).count() > logs.len()
    };
    let sitting = rows.iter().find(|row| text(row, "role") == "leader").map(terms);

    let mut safe: BTreeSet<(usize, usize)> =
        logs.iter().flat_map(|log| log.iter().copied().enumerate()).collect();
    let mut seen = BTreeSet::new();
    let mut open = vec![logs.clone()];
    while let Some(logs) = open.pop() {
        for leader in logs.iter().filter(|log| wins(&logs, log)).chain(&sitting) {
            safe.retain(|(index, term)| leader.get(*index) == Some(term));
            for follower in 0..logs.len() {
                let Some(index) = (0..leader.len()).find(|&it| logs[follower].get(it) != leader.get(it))
                else {
                    continue;
                };
                let mut next = logs.clone();
                next[follower] = leader[..=index].to_vec();
                next.sort();
                open.extend(seen.insert(next.clone()).then_some(next));
            }
        }
    }

    // Log Matching, and one first index for each term.
    let can_occur =
        rows.iter().map(|row| &row.log.as_ref().unwrap().1).array_combinations().all(|[one, other]| {
            one.iter().cartesian_product(other).filter(|(own, their)| own.epoch == their.epoch).all(
                |(own, their)| {
                    let length = own.index.min(their.index) as usize;
                    one[..length] == other[..length]
                },
            )
        });

    // Every leader that left an entry needed a majority. A server that has heard from it, or from a later leader, may
    // have had any log at that time.
    let could_win = |log: &Vec<usize>| {
        let Some(term) = log.last() else { return true };
        let elected = log.iter().copied().filter(|it| it < term).collect_vec();
        let has_changed = |own: &&Vec<usize>| own.last() >= Some(term);
        2 * logs.iter().filter(|own| has_changed(own) || end(own) <= end(&elected)).count() > logs.len()
    };

    vec![
        ("Can these", if can_occur && logs.iter().all(could_win) { "yes" } else { "no" }.into()),
        ("Who can", rows.iter().filter(|row| wins(&logs, &terms(row))).map(|row| &row.title).join("; ")),
        (
            "Which entries",
            safe.iter().map(|(index, term)| format!("entry {} (term {term})", index + 1)).join("; "),
        ),
    ]
}

fn ballot(text: &str) -> Option<(u32, &str)> {
    let (round, proposer) = text.rsplit(' ').next()?.split_once('.')?;
    Some((round.parse().unwrap(), proposer))
}

fn highest<'a>(reports: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    Some(reports.into_iter().max_by_key(|report| ballot(report))?.split_once(" in ")?.0)
}

/// *Paxos Made Simple*, §2.2.
pub fn paxos(question: &Question) -> Key {
    let majority = servers(question) / 2 + 1;
    let [own, input] = &question.rows[..] else {
        let quorums = question.rows.iter().map(|row| text(row, "accepted")).combinations(majority);
        let is_chosen = quorums.clone().any(|quorum| quorum.iter().all_equal() && quorum[0] != "nothing");
        let values = quorums.map(highest).sorted_by_key(|value| (value.is_none(), *value)).dedup();
        let oldest = question.rows.iter().filter_map(|row| ballot(text(row, "accepted"))).min();
        let takes =
            |row: &&Row| ballot(text(row, "promised")) <= oldest && ballot(text(row, "accepted")) != oldest;
        let takers = question.rows.iter().filter(takes).map(|row| &row.title).join("; ");
        return vec![
            ("If the accept", if takers.is_empty() { "nobody".into() } else { takers }),
            ("Is a value", if is_chosen { "yes" } else { "no" }.into()),
            (
                "Any delayed accept may also be lost. Starting from the table",
                values.map(|value| value.unwrap_or("any other value")).join("; "),
            ),
        ];
    };

    if input.title.ends_with("a promise") {
        let earlier = own.fields.iter().filter_map(|field| Some(field.1.split_once(", reporting ")?.1));
        let reports = earlier.chain([text(input, "reporting")]).collect_vec();
        let answer = match reports.len() == majority {
            true => format!("accept with {}", highest(reports).unwrap_or(text(own, "your own value"))),
            false => "no further message".to_owned(),
        };
        return vec![("You send", answer)];
    }

    let [promised, accepted, asked] = [text(own, "promised"), text(own, "accepted"), text(input, "ballot")];
    let (answer, promised, accepted) = match text(input, "value") {
        _ if ballot(asked) < ballot(promised) => ("reject, or stay silent".into(), promised, accepted.into()),
        "" => (format!("promise, reporting {accepted}"), asked, accepted.into()),
        value => ("accepted".into(), asked, format!("{value} in {asked}")),
    };
    vec![("You reply", answer), ("promised", promised.into()), ("accepted", accepted)]
}

fn records(row: &Row) -> Vec<&str> {
    row.log.iter().flat_map(|log| &log.1).map(|item| item.text.split(' ').next().unwrap()).collect()
}

/// Bernstein, Hadzilacos and Goodman, §7.4, with acknowledgements.
pub fn two_phase_commit(question: &Question) -> Key {
    let [own, input] = &question.rows[..] else { return vec![("What may", termination(question).into())] };
    let message = input.title.split_once(" sends you ").map(|it| it.1);
    let is_last = !text(own, "votes missing from").contains(',');
    let mut log = records(own);

    let (record, sent) = match (&log[..], message) {
        (["start-2pc"], Some("a yes vote")) if is_last => ("commit", "commit"),
        (["start-2pc"], Some("a no vote") | None) => ("abort", "abort"),
        (["start-2pc", decision], None) => ("nothing", *decision),
        ([], Some(_)) if text(own, "your work").ends_with("can commit") => ("yes", "a yes vote"),
        ([], Some(_)) => ("abort", "a no vote"),
        ([], None) => ("abort", "nothing"),
        (["yes"], Some(decision)) => (decision, "an ack"),
        (["yes"], None) => ("nothing", "a request for the decision"),
        _ => ("nothing", "nothing"),
    };
    log.push(record);
    let outcome = [("commit", "committed"), ("abort", "aborted")].into_iter().find(|it| log.contains(&it.0));
    vec![
        ("You write", record.into()),
        ("You send", sent.into()),
        ("For you", outcome.map_or("undecided", |it| it.1).into()),
    ]
}

/// A decision is allowed if it is safe whatever the logs of the crashed servers hold.
fn termination(question: &Question) -> &'static str {
    let logs = question.rows.iter().map(|row| match text(row, "status") {
        "" => vec![records(row).pop().unwrap_or("abort")],
        _ => vec!["yes", "commit", "abort"],
    });
    let can_occur =
        |last: &Vec<&str>| !last.contains(&"commit") || last[0] == "commit" && !last.contains(&"abort");
    let worlds = logs.multi_cartesian_product().filter(can_occur).collect_vec();

    let is_safe = |own, other| {
        worlds.iter().all(|it| !it.contains(&other) && (me(question) == "A" || it.contains(&own)))
    };
    match (is_safe("commit", "abort"), is_safe("abort", "commit")) {
        (true, true) => "commit or abort",
        (true, false) => "only commit",
        (false, true) => "only abort",
        (false, false) => "neither, and must wait",
    }
}
