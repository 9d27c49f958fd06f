//! Writes a history as JSON lines, the format that [`crate::read`] parses and `lightcone schema history` describes.

use std::io;

use serde_json::{Value, json};

use crate::history::{History, OpStatus, Operation};

#[derive(Clone, Copy)]
enum Event {
    /// A response with an unknown outcome. It is equivalent to no response, so it is not written.
    None,
    Begins(usize),
    Ends(usize),
}

/// Writes one line for each invocation and response.
///
/// The format allows one open operation per process. A client that moves on while an operation is still open therefore
/// gets a new process number, as in Jepsen.
pub fn json_lines(history: &History, to: &mut dyn io::Write) -> io::Result<()> {
    write_lines(history, &|process| process.into(), to)
}

/// Like [`json_lines`], but with client names instead of numbers. When client `P` needs a new process, it becomes `P
/// (2)`.
pub fn named_json_lines(history: &History, to: &mut dyn io::Write) -> io::Result<()> {
    let names = &history.processes;
    let name = |process: usize| match (names[process % names.len()].as_str(), process / names.len()) {
        // Parsers do not treat the process `nemesis` as a client, so that name always gets a suffix.
        (name, 0) if name != "nemesis" => name.into(),
        (name, round) => format!("{name} ({})", round + 1).into(),
    };
    write_lines(history, &name, to)
}

fn write_lines(history: &History, name: &dyn Fn(usize) -> Value, to: &mut dyn io::Write) -> io::Result<()> {
    let mut events = vec![Event::None; history.times.len()];
    for (position, operation) in history.operations.iter().enumerate() {
        events[operation.began as usize] = Event::Begins(position);
        if let Some(ended) = operation.ended {
            events[ended as usize] = Event::Ends(position);
        }
    }
    let clients = history.processes.len();
    let mut numbers: Vec<usize> = (0..clients).collect();
    // `open` holds the pending operation of each client's current process, and `begun` the process of each operation.
    let mut open = vec![None; clients];
    let mut begun = vec![0; history.operations.len()];
    for (event, (at, &time)) in events.into_iter().zip(history.times.iter().enumerate()) {
        let (index, position, kind, value) = match event {
            Event::None => continue,
            Event::Begins(position) => {
                let operation = &history.operations[position];
                let client = operation.process as usize;
                if open[client].replace(position).is_some() {
                    numbers[client] += clients;
                }
                begun[position] = numbers[client];
                (operation.index, position, "invoke", &operation.asked)
            }
            Event::Ends(position) => {
                let operation = &history.operations[position];
                open[operation.process as usize].take_if(|open| *open == position);
                let (kind, value) = match operation.outcome {
                    OpStatus::Fail => ("fail", &operation.asked),
                    _ => ("ok", &operation.told),
                };
                (at as u64, position, kind, value)
            }
        };
        writeln!(
            to,
            "{}",
            line(index, &name(begun[position]), kind, &history.operations[position], value, time)
        )?;
    }
    Ok(())
}

/// Formats one line, with the fields in schema order.
fn line(
    index: u64,
    process: &Value,
    kind: &str,
    operation: &Operation,
    value: &Value,
    time: Option<u64>,
) -> String {
    let key =
        operation.key.as_ref().map_or(String::new(), |key| format!(r#""key":{},"#, json!(key.as_str())));
    let time = time.map_or(String::new(), |time| format!(r#","time":{time}"#));
    let f = json!(operation.f.as_str());
    let error = Some(&operation.told).filter(|error| kind == "fail" && !error.is_null());
    let error = error.map_or(String::new(), |error| format!(r#","error":{error}"#));
    format!(
        r#"{{"index":{index},"process":{process},"type":"{kind}","f":{f},{key}"value":{value}{time}{error}}}"#
    )
}
