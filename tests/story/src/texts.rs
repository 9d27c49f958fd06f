//! Tests that are texts: the intent, the moves or an example's title, a line `----`, and the recorded output.
//! `docs/contributing/testing.md` describes the format.

use std::path::{Path, PathBuf};
use std::{env, fs};

use itertools::Itertools;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::story::Heading;
use lightcone_sim::trace::EventKind;
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario, Session};

use crate::{open_with, with};

const SEPARATOR: &str = "\n----\n";

/// Runs every text in `folder`, and compares its output with the recorded one. `RENEW_GOLDEN=1` records it instead.
pub fn check(entry: &ProtocolEntry, folder: &str) {
    let is_recording = env::var_os("RENEW_GOLDEN").is_some();
    assert!(!is_recording || env::var_os("CI").is_none(), "CI must not record: unset RENEW_GOLDEN");

    let files = fs::read_dir(folder).unwrap_or_else(|error| panic!("{folder}: {error}"));
    let mut paths: Vec<PathBuf> = files.map(|file| file.expect("the folder is readable").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "txt"));
    paths.sort();
    assert!(!paths.is_empty(), "{folder} has no texts");

    let failure = |path: &PathBuf| {
        check_file(entry, path, is_recording).err().map(|error| format!("{}: {error}", path.display()))
    };
    let failures: Vec<String> = paths.iter().filter_map(failure).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

fn check_file(entry: &ProtocolEntry, path: &Path, is_recording: bool) -> Result<(), String> {
    let recorded = fs::read_to_string(path).map_err(|error| error.to_string())?.replace("\r\n", "\n");
    let (input, _) = recorded.split_once(SEPARATOR).ok_or("a line `----` must follow the moves")?;
    let (scenario, shown) = parse(entry, input)?;
    let output = shown.output(open_with(entry, scenario)?.session());
    let actual = format!("{input}{SEPARATOR}{}\n", output.join("\n"));

    if actual.lines().eq(recorded.lines()) {
        return Ok(());
    }
    if is_recording {
        return fs::write(path, actual).map_err(|error| error.to_string());
    }
    let same = actual.lines().zip(recorded.lines()).take_while(|(new, old)| new == old).count();
    let [old, new] = [&recorded, &actual].map(|text| text.lines().nth(same).unwrap_or("(no more lines)"));
    Err(format!(
        "line {} differs\nrecorded: {old}\n  actual: {new}\n\
         If the change is right, run this test with RENEW_GOLDEN=1, and read the diff.",
        same + 1
    ))
}

/// The additions to the usual output that a text asks for.
#[derive(Default)]
struct Shown<'a> {
    /// A note is shown if it contains one of these.
    notes: Vec<&'a str>,
    message_kinds: Vec<&'a str>,
    fields: Vec<&'a str>,
    /// The moment and caption of each state before the last.
    states: Vec<(Ns, &'a str)>,
}

fn parse<'a>(entry: &ProtocolEntry, input: &'a str) -> Result<(Scenario, Shown<'a>), String> {
    let read = |moves: &str| lightcone_moves::read(moves, &[*entry]).map_err(|bad| bad.to_string());
    let (mut shown, mut moves, mut example) = (Shown::default(), String::new(), None);
    for line in input.lines().map(str::trim) {
        match line.split_once(": ").unwrap_or((line, "")) {
            _ if line.starts_with('#') => {}
            ("example", title) => {
                let found = (entry.info.examples)().into_iter().find(|(name, _)| *name == title);
                example = Some(found.ok_or(format!("no example is called `{title}`"))?.1);
            }
            ("variant", name) => {
                example = Some(with(example.ok_or("`variant:` must follow `example:`")?, "variant", name));
            }
            ("show notes", words) => shown.notes.push(words),
            ("show messages", kinds) => shown.message_kinds.extend(kinds.split(", ")),
            ("show fields", names) => shown.fields.extend(names.split(", ")),
            ("show state", caption) => shown.states.push((end(&read(&moves)?), caption)),
            (key, caption) => match key.strip_prefix("show state at ") {
                Some(time) => {
                    let ms = time.strip_suffix(" ms").and_then(|number| number.parse().ok());
                    shown.states.push((Ns::ms(ms.ok_or(format!("`{time}` is no time in ms"))?), caption));
                }
                None => moves += line,
            },
        }
        // Keep the file's line numbers, for errors in moves.
        moves.push('\n');
    }

    match example {
        Some(_) if !moves.trim().is_empty() => Err(format!("an example takes no moves: {}", moves.trim())),
        Some(scenario) => Ok((scenario, shown)),
        None => Ok((read(&moves)?, shown)),
    }
}

/// A run of moves ends with its last move, before any further timer fires.
fn end(scenario: &Scenario) -> Ns {
    let moves = scenario.moves.clone().unwrap_or_default();
    moves.iter().map(|played| played.end).max().unwrap_or(scenario.until)
}

impl Shown<'_> {
    fn output(&self, run: &dyn Session) -> Vec<String> {
        let (trace, end) = (run.trace(), end(run.scenario()));

        // At equal times, the stable sort keeps the order of moves, events and states.
        let mut timeline: Vec<(Ns, Vec<String>)> =
            trace.moves().iter().map(|played| (played.at, vec![format!("> {}", played.line)])).collect();
        for &id in &trace.order()[..trace.count_until(Key::end_of(end))] {
            timeline.push((trace.event(id).expect("it is in the trace").at(), self.event(run, id)));
        }
        for &(at, caption) in self.states.iter().chain(&[(end, "at the end")]) {
            timeline.push((at, vec![format!("state {caption}:")]));
            timeline.push((at, self.servers(run, at)));
        }
        timeline.sort_by_key(|&(at, _)| at);
        let mut lines = count_repeats(timeline.into_iter().flat_map(|(_, lines)| lines).collect());

        for op in trace.ops() {
            let (call, answer) = run.op(op.id).expect("it is in the trace");
            lines.push(format!("{}: {call} → {}", op.id.client, answer.as_deref().unwrap_or("(no answer)")));
        }
        for found in trace.violations() {
            let evidence = found.evidence.iter().map(|event| event.node).join(" ");
            let place = format!("at {}, evidence [{evidence}]", found.event.node);
            lines.push(format!("VIOLATED {} ({place}): {}", found.monitor, found.text));
        }
        lines
    }

    fn event(&self, run: &dyn Session, id: EventId) -> Vec<String> {
        let trace = run.trace();
        let mut lines = Vec::new();

        // In a run of moves, the move itself names the fault.
        match trace.event(id).map(|event| event.kind).filter(|_| !trace.has_moves()) {
            Some(EventKind::Crash) => lines.push(format!("> {} crashes", id.node)),
            Some(EventKind::Amnesia) => lines.push(format!("> {} loses its disk", id.node)),
            Some(EventKind::Recover) => lines.push(format!("> {} recovers", id.node)),
            _ => {}
        }

        // A headline without a rank is no outcome, but a count or a wait.
        let lane = trace.lane(id.node).expect("the node has run");
        let headlines = lane.headlines.iter().filter(|headline| headline.event == id.index);
        for (_, phrase) in
            headlines.zip(run.simulation().phrases(id)).filter(|(headline, _)| headline.rank.is_some())
        {
            let (node, outcome) = (id.node, Heading::from(phrase).to_string());
            let names_node = outcome.starts_with(&format!("{node} "));
            lines.push(if names_node { format!("  {outcome}") } else { format!("  {node}: {outcome}") });
        }

        let mut notes = run.explain(id).unwrap_or_default().notes;
        notes.retain(|note| self.notes.iter().any(|words| note.contains(words)));
        lines.extend(notes.iter().map(|note| format!("  {} notes: {note}", id.node)));

        for message in trace.sends(id).map(|seq| MsgId::new(id.node, seq)) {
            if let (Some(view), Some(record)) = (run.message(message), trace.message(message))
                && self.message_kinds.contains(&view.kind)
            {
                lines.push(format!("  {} → {}: {}", id.node, record.to, view.label));
            }
        }
        lines
    }

    /// Servers in the same state share a line.
    fn servers(&self, run: &dyn Session, at: Ns) -> Vec<String> {
        let nodes = (0..run.scenario().nodes).map(NodeId::server);
        let states: Vec<(NodeId, String)> = nodes.map(|node| (node, self.server(run, node, at))).collect();
        let line = |state: &String| {
            let mut alike = states.iter().filter(|(_, other)| other == state).map(|(node, _)| node);
            format!("    {} {state}", alike.join(" "))
        };
        states.iter().map(|(_, state)| line(state)).unique().collect()
    }

    fn server(&self, run: &dyn Session, node: NodeId, at: Ns) -> String {
        let now = Key::end_of(at);
        let state = run.node(node, now).expect("the server exists");
        let role = state.status.map_or("down".to_owned(), |status| run.role_words(status));

        let (mut disk, mut memory) = (Vec::new(), Vec::new());
        for field in state.view.unwrap_or_default().fields {
            if field.durable {
                disk.push(format!("{} {}", field.name, field.value));
            } else if self.fields.contains(&field.name) {
                memory.push(format!("{} {}", field.name, field.value));
            }
        }
        if let Some(log) = run.log(node, now, 0, u64::from(u32::MAX)) {
            disk.push(format!("log [{}]", log.items.iter().map(|item| &item.text).join(", ")));
        }

        let parts = [("disk", disk), ("memory", memory)].into_iter().filter(|(_, fields)| !fields.is_empty());
        parts.fold(role, |line, (name, fields)| format!("{line} | {name}: {}", fields.join(", ")))
    }
}

/// Shows a line that recurs under one heading only once, with its count. Headings are the lines without an indent.
fn count_repeats(lines: Vec<String>) -> Vec<String> {
    let mut counted = Vec::new();
    for section in lines.chunk_by(|_, next| next.starts_with(' ')) {
        for line in section.iter().unique() {
            let count = section.iter().filter(|&other| other == line).count();
            counted.push(if count == 1 { line.clone() } else { format!("{line} (×{count})") });
        }
    }
    counted
}
