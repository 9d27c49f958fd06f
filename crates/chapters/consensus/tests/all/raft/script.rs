//! Parses the test scripts of etcd's Raft: commands and their expected output.

use lightcone_sim::NodeId;

pub struct Command<'a> {
    pub words: Vec<&'a str>,
    /// The command's second line, if any: membership changes such as `v2 r1`.
    pub changes: &'a str,
    pub printed: Vec<&'a str>,
}

pub fn commands(script: &str) -> Vec<Command<'_>> {
    let mut lines = script.lines().map(str::trim).filter(|line| !line.starts_with('#'));
    let mut commands = Vec::new();
    while let Some(line) = lines.find(|line| !line.is_empty()) {
        let more: Vec<&str> = lines.by_ref().take_while(|line| *line != "----").collect();
        let printed = lines.by_ref().take_while(|line| !line.is_empty()).collect();
        let changes = more.first().copied().unwrap_or_default();
        commands.push(Command { words: line.split(' ').collect(), changes, printed });
    }
    commands
}

/// etcd's server 1 is our A.
pub fn server(number: &str) -> NodeId {
    NodeId::server(number.parse::<u16>().expect("servers have numbers") - 1)
}

/// Parses a line of etcd's log into a server and its role change or vote. Returns `None` for other lines.
pub fn deed(line: &str) -> Option<(NodeId, String)> {
    let line = line.strip_prefix("INFO ")?;
    let (who, rest) = line.split_once(' ')?;
    // Strip the prefix of lines like `[logterm: 1, index: 12, vote: 1] cast MsgVote for 2 […]`.
    let rest = rest.split_once("] ").filter(|_| rest.starts_with("[log")).map_or(rest, |(_, rest)| rest);
    let words: Vec<&str> = rest.split(' ').collect();
    let text = match words.as_slice() {
        ["became", role, "at", "term", term] => format!("{role} {term}"),
        ["cast", "MsgVote", "for", whom, ..] => format!("votes for {}", server(whom)),
        ["cast", "MsgPreVote", "for", whom, ..] => format!("would vote for {}", server(whom)),
        ["rejected", "MsgVote", "from", whom, ..] => format!("refuses {}", server(whom)),
        ["rejected", "MsgPreVote", "from", whom, ..] => format!("would refuse {}", server(whom)),
        ["ignored", "MsgVote" | "MsgPreVote", "from", whom, ..] => format!("ignores {}", server(whom)),
        _ => return None,
    };
    Some((server(who), text))
}

/// Numbers in a list: `(1,2,3)` or `3`.
pub fn numbers(list: &str) -> impl Iterator<Item = &str> {
    list.trim_matches(['(', ')']).split(',')
}

/// Translates etcd's `v2 r1` to `add-server B remove-server A`.
pub fn change_in_words(changes: &str) -> String {
    let one = |word: &str| {
        let (what, number) = word.split_at(1);
        let what = match what {
            "v" => "add-server",
            "l" => "add-learner",
            _ => "remove-server",
        };
        format!("{what} {}", server(number))
    };
    changes.split(' ').map(one).collect::<Vec<_>>().join(" ")
}

/// Parses stored entries such as `1/12 EntryNormal "prop_1_12"` into (server, index, term, text).
pub fn entries<'a>(command: &Command<'a>) -> Vec<(NodeId, u64, u64, &'a str)> {
    let mut who = match command.words.as_slice() {
        ["process-ready" | "raft-log", who] => Some(server(who)),
        _ => None,
    };
    let (mut is_stored, mut entries) = (command.words[0] == "raft-log", Vec::new());
    for line in &command.printed {
        if let Some((number, _)) = line.strip_prefix("> ").and_then(|line| line.split_once(' ')) {
            who = Some(server(number));
        }
        let entry = line.split_once(" Entry").and_then(|(place, text)| {
            let (term, index) = place.split_once('/')?;
            Some((index.parse().ok()?, term.parse().ok()?, text))
        });
        match (entry, who) {
            (Some((index, term, text)), Some(who)) if is_stored => entries.push((who, index, term, text)),
            (Some(_), _) => {}
            (None, _) => is_stored = *line == "Entries:",
        }
    }
    entries
}
