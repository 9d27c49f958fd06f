//! A demo of a timed run. Its first line names one of the protocol's examples, and its other lines only let time pass.

use lightcone_sim::order::Key;
use lightcone_sim::validate::MAX_UNTIL;
use lightcone_sim::{Ns, ProtocolEntry, Scenario};

use crate::BadMoves;
use crate::model::{Deed, Move, letters};
use crate::play::too_long;
use crate::text::{Language, Lines, quoted, split_head, split_outside_brackets};

/// The title in a setting `example "A straggler"`. Empty for `example` alone, which means the protocol's default run.
pub(crate) fn title(setting: &str) -> Option<&str> {
    let (word, rest) = setting.split_at_checked("example".len())?;
    let is_whole = rest.is_empty() || rest.starts_with([' ', '=']);
    (word.eq_ignore_ascii_case("example") && is_whole).then(|| rest.trim_start_matches([' ', '=']))
}

pub(crate) fn is_named_in(head: &str) -> bool {
    split_outside_brackets(&split_head(head).1, ",").into_iter().any(|setting| title(setting).is_some())
}

pub(crate) fn find(entry: &ProtocolEntry, title: &str, nodes: Option<u16>) -> Result<Scenario, String> {
    if title.is_empty() || !entry.is_loaded {
        return Ok(Scenario { protocol: entry.name.to_owned(), ..(entry.scenario)(nodes) });
    }

    let examples = (entry.info.examples)();
    let found = examples.iter().find(|(own, _)| letters(own) == letters(title));
    found.map(|(_, scenario)| scenario.clone()).ok_or_else(|| {
        let titles: String = examples.iter().map(|(own, _)| format!(" `example \"{own}\"`,")).collect();
        format!(
            "{} is no example of {}. Write{titles} `example` alone for its default run",
            quoted(title),
            entry.name
        )
    })
}

/// Gives each remark the time that has passed above it. The run ends with the last wait, if there is one.
pub(crate) fn narrated(
    entry: &ProtocolEntry,
    mut scenario: Scenario,
    lines: Lines<'_>,
) -> Result<Scenario, BadMoves> {
    let mut times = vec![(0, Ns::ZERO)];
    let mut now = Ns::ZERO;
    for &(line, statement) in &lines.moves {
        let moves = Language { entry, scenario: &scenario }.moves(statement);
        now = match moves.as_deref() {
            Ok([Move { deed: Deed::Wait(Some(time)), .. }]) => Ns(now.0.saturating_add(time.0)),
            Ok([Move { deed: Deed::Wait(None), .. }]) => now.max(scenario.until),
            _ => {
                let why =
                    "an example has its own calls and faults. Only lines such as `2 s pass` can follow it";
                return Err(BadMoves::new(line, why.to_owned()));
            }
        };
        if now > MAX_UNTIL {
            return Err(BadMoves::new(line, too_long()));
        }
        times.push((line, now));
    }

    let mut remarks = Vec::new();
    for (line, mut remark) in lines.remarks {
        remark.at = Key::end_of(times.iter().rfind(|(own, _)| *own < line).map_or(Ns::ZERO, |it| it.1));
        remarks.push(remark);
    }
    if now > Ns::ZERO {
        scenario.until = now;
    }
    scenario.remarks = remarks;
    scenario.confirm_remarks();
    Ok(scenario)
}
