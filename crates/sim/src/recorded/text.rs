//! A compact, readable text format for recordings, used in links.
//!
//! ```text
//! time
//! =front-end
//! =kv-node 10
//! 0+0 asks for 90
//! 1+2500<1 looks for 90
//! ```
//!
//! The first line is `time` if the log has timestamps, and `order` if not. Lines that start with `=` name the hosts. A
//! suffix such as `\|0+5000000000` says from which time the host's clock lagged, and by how much, in ns.
//!
//! Each further line is an event: the host's index, the markers below, a space and the text.
//!
//! - `+2500`: happens 2500 ns after the previous event.
//! - `<1`: receives a message sent 1 event earlier.
//! - `|2`: ends an interval that began 2 events earlier. A bare `|` begins one that never ends.
//! - `~90000`: lasts 90000 ns. After the tilde, `^3` names the parent, 3 events earlier, and `!` marks a failure.
//!
//! Attributes follow the text after `\|`: `1+2500~90000^3! looks for 90\|key=90\nhits=0`. Backslashes and line breaks
//! are escaped as `\\`, `\n` and `\r`.

use std::collections::BTreeMap;
use std::fmt::Write;

use crate::Ns;
use crate::ids::excerpt;
use crate::recorded::events::{Event, Recording, STEP, StoredDetail};
use crate::recorded::order::{Shift, begins};
use crate::validate::BadScenario;

impl Recording {
    pub fn to_text(&self) -> String {
        let mut incoming = self.messages.clone();
        incoming.sort_unstable_by_key(|&(from, to)| (to, std::cmp::Reverse(from)));
        let begins = begins(self.events.len(), incoming.iter().map(|&(_, to)| to));
        let mut text = String::with_capacity(self.words.len() + 8 * self.events.len());
        text.push_str(if self.is_timed { "time\n" } else { "order\n" });
        for (index, lane) in self.lanes.iter().enumerate() {
            text.push('=');
            push_escaped(&mut text, lane);
            let own = self.shifts.iter().filter(|shift| usize::from(shift.lane) == index);
            for (number, Shift { from, by, .. }) in own.enumerate() {
                let _ = write!(text, "{}{}+{}", if number == 0 { "\\|" } else { "," }, from.0, by.0);
            }
            text.push('\n');
        }
        let mut before = Ns::ZERO;
        let ends: BTreeMap<u32, Option<u32>> =
            self.spans.iter().map(|&(from, to)| (to.unwrap_or(from), to.map(|to| to - from))).collect();
        for (event, index) in self.events.iter().zip(0..) {
            // Writing to a string cannot fail.
            let _ = write!(text, "{}", event.lane);
            if self.is_timed {
                let _ = write!(text, "+{}", event.at.since(before).0);
                before = event.at;
            }
            for (number, &(from, to)) in
                incoming[begins[index] as usize..begins[index + 1] as usize].iter().enumerate()
            {
                let _ = write!(text, "{}{}", if number == 0 { '<' } else { ',' }, to - from);
            }
            if let Some(back) = ends.get(&(index as u32)) {
                let _ = write!(text, "|{}", back.map_or(String::new(), |back| back.to_string()));
            }
            let known = self.known(index);
            if let Some((known, _)) = known {
                push_known(&mut text, known);
            }
            text.push(' ');
            push_escaped(&mut text, self.words(index));
            if let Some((_, attributes)) = known.filter(|(_, attributes)| !attributes.is_empty()) {
                text.push_str("\\|");
                push_escaped(&mut text, attributes);
            }
            text.push('\n');
        }
        text
    }

    /// Reads a recording. An error names the line.
    pub fn from_text(text: &str) -> Result<Recording, BadScenario> {
        let mut lines = (1..).zip(text.lines());
        let is_timed = match lines.next() {
            Some((_, "time")) => true,
            Some((_, "order")) => false,
            _ => return Err(error_at_line(1, "expected `time` or `order`")),
        };
        let mut recording = Recording { is_timed, ..Recording::default() };
        for (number, line) in lines {
            match line.strip_prefix('=') {
                Some(lane) if recording.is_empty() => recording.read_lane(lane).ok_or_else(|| {
                    error_at_line(number, "expected a clock offset as `from+by`, such as `0+5000000`")
                })?,
                _ => recording.read_event(line).ok_or_else(|| {
                    let text = format!("`{}` is not an event such as `1+2500<1 looks for 90`", excerpt(line));
                    error_at_line(number, &text)
                })?,
            }
        }
        recording.shifts.sort_by_key(|shift| (shift.from, shift.lane));
        recording.spans.sort_unstable();
        // At most one interval begins at an event.
        recording.spans.dedup_by_key(|&mut (from, _)| from);
        recording.messages.sort_unstable();
        recording.messages.dedup();
        let count = recording.events.len() as u32;
        if recording.details.iter().any(|known| known.parent.is_some_and(|parent| parent >= count)) {
            return Err(error_at_line(1, "an event is part of another event that does not exist"));
        }
        Ok(recording)
    }

    fn read_lane(&mut self, line: &str) -> Option<()> {
        let (name, shifts) = split_attributes(line);
        let lane = u16::try_from(self.lanes.len()).ok()?;
        for shift in shifts.into_iter().flat_map(|shifts| shifts.split(',')) {
            let (from, by) = shift.split_once('+')?;
            let time = |text: &str| text.parse().ok().filter(|&ns: &u64| ns < MAX_TIME_NS).map(Ns);
            self.shifts.push(Shift { lane, from: time(from)?, by: time(by)? });
        }
        self.lanes.push(unescape(name));
        Some(())
    }

    fn read_event(&mut self, line: &str) -> Option<()> {
        let (head, words) = line.split_once(' ')?;
        let (head, known) = head.split_once('~').map_or((head, None), |(head, known)| (head, Some(known)));
        let (head, span) = head.split_once('|').map_or((head, None), |(head, span)| (head, Some(span)));
        let (head, incoming) =
            head.split_once('<').map_or((head, None), |(head, incoming)| (head, Some(incoming)));
        let (lane, after) = head.split_once('+').map_or((head, None), |(lane, after)| (lane, Some(after)));
        let lane = lane.parse().ok().filter(|&lane: &u16| usize::from(lane) < self.lanes.len())?;
        let index = u32::try_from(self.events.len()).ok()?;
        let at = match (self.events.last(), after) {
            (before, None) if !self.is_timed => before.map_or(0, |before| before.at.0).checked_add(STEP.0)?,
            (before, Some(after)) if self.is_timed => {
                let after = after.parse().ok().filter(|&after: &u64| after > 0 || before.is_none())?;
                before.map_or(0, |before| before.at.0).checked_add(after).filter(|&at| at < MAX_TIME_NS)?
            }
            _ => return None,
        };
        let (words, attributes) = split_attributes(words);
        if known.is_some() || attributes.is_some() {
            self.attributes.push_str(&unescape(attributes.unwrap_or_default()));
            let end = u32::try_from(self.attributes.len()).ok()?;
            let known = read_known(known.unwrap_or_default(), index)?;
            known.lasted.is_none_or(|_| self.is_timed).then_some(())?;
            self.details.push(StoredDetail { end, ..known });
        }
        for back in incoming.into_iter().flat_map(|incoming| incoming.split(',')) {
            let from = index.checked_sub(back.parse().ok().filter(|&back: &u32| back > 0)?)?;
            self.messages.push((from, index));
        }
        match span {
            None => {}
            Some("") => self.spans.push((index, None)),
            Some(back) => {
                let back = back.parse().ok().filter(|&back: &u32| back > 0)?;
                let from = index.checked_sub(back)?;
                self.events.get(from as usize).filter(|event| event.lane == lane)?;
                self.spans.push((from, Some(index)));
            }
        }
        self.words.push_str(&unescape(words));
        self.events.push(Event { lane, at: Ns(at), end: u32::try_from(self.words.len()).ok()? });
        Some(())
    }
}

/// Writes an event's duration, parent and failure flag: `~90000^3!`.
fn push_known(text: &mut String, known: &StoredDetail) {
    // Writing to a string cannot fail.
    if known.lasted.is_some() || known.parent.is_some() || known.failed {
        text.push('~');
    }
    if let Some(length) = known.lasted {
        let _ = write!(text, "{}", length.0);
    }
    if let Some(parent) = known.parent {
        let _ = write!(text, "^{}", i64::from(known.event) - i64::from(parent));
    }
    if known.failed {
        text.push('!');
    }
}

/// Parses the output of `push_known`, without the tilde; `None` if it is invalid.
fn read_known(text: &str, event: u32) -> Option<StoredDetail> {
    let (text, failed) = text.strip_suffix('!').map_or((text, false), |text| (text, true));
    let (length, parent) = text.split_once('^').map_or((text, None), |(text, back)| (text, Some(back)));
    let lasted = match length {
        "" => None,
        length => Some(Ns(length.parse().ok().filter(|&length: &u64| length < MAX_TIME_NS)?)),
    };
    let parent = match parent {
        None => None,
        Some(back) => {
            let back = back.parse().ok().filter(|&back: &i64| back != 0)?;
            Some(u32::try_from(i64::from(event).checked_sub(back)?).ok()?)
        }
    };
    Some(StoredDetail { event, lasted, parent, failed, end: 0 })
}

/// Splits text from attributes at the first `\|` whose backslash is not itself escaped.
fn split_attributes(text: &str) -> (&str, Option<&str>) {
    let mut escaped = false;
    for (index, c) in text.char_indices() {
        if escaped && c == '|' {
            return (&text[..index - 1], Some(&text[index + 1..]));
        }
        escaped = c == '\\' && !escaped;
    }
    (text, None)
}

/// The upper bound on times, which leaves room for arithmetic without overflow.
const MAX_TIME_NS: u64 = 1 << 62;

fn error_at_line(line: u32, text: &str) -> BadScenario {
    BadScenario(format!("parameter `log`, line {line}: {text}"))
}

fn push_escaped(to: &mut String, text: &str) {
    for c in text.chars() {
        match c {
            '\\' => to.push_str("\\\\"),
            '\n' => to.push_str("\\n"),
            '\r' => to.push_str("\\r"),
            c => to.push(c),
        }
    }
}

fn unescape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text.chars();
    while let Some(c) = rest.next() {
        out.push(match c {
            '\\' => match rest.next() {
                Some('n') => '\n',
                Some('r') => '\r',
                other => other.unwrap_or('\\'),
            },
            c => c,
        });
    }
    out
}
