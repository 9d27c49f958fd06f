//! Exports a run as a Rust test, for `crates/formats/tests` or `tests` in this repository.
//!
//! The test reruns the scenario. If an invariant was violated, it expects the same first violation at the same event.
//! Otherwise it expects no violation and the same run hash.

use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Session};

use super::heading;
use crate::link::public;
use crate::text::to_hex;

pub(super) fn write(session: &dyn Session, until: Ns) -> String {
    let mut scenario = public::copy(session.scenario(), &|_: &str| None);
    scenario.until = until.min(scenario.until);
    // A scenario is plain data, so serializing it cannot fail.
    let json = serde_json::to_string_pretty(&scenario).unwrap_or_default();
    let fence = fence(&json);
    let broken = session.trace().violations().iter().find(|violation| {
        session.trace().event(violation.event).is_some_and(|event| event.at() <= scenario.until)
    });
    let (name, uses, claim) = match broken {
        Some(broken) => {
            let claim = format!(
                "    let broken = session.trace().violations().first().expect(\"an invariant breaks\");\n    \
                     assert_eq!(broken.monitor, {:?});\n    \
                     assert_eq!(broken.event.to_string(), \"{}\");\n",
                broken.monitor, broken.event
            );
            (format!("breaks_{}", word(broken.monitor)), "", claim)
        }
        None => {
            let hash = to_hex(&session.hash(Key::end_of(scenario.until)));
            let claim = format!(
                "    assert_eq!(session.trace().violations(), []);\n    \
                     let hash = session.hash(Key::end_of(until));\n    \
                     let hash: String = hash.iter().map(|byte| format!(\"{{byte:02x}}\")).collect();\n    \
                     assert_eq!(hash, \"{hash}\");\n"
            );
            ("runs_as_it_did".to_owned(), "use lightcone_sim::order::Key;\n", claim)
        }
    };
    format!(
        "//! A run that was copied as a test: {heading}.\n\n\
         {uses}use lightcone_sim::session::Progress;\n\n\
         const SCENARIO: &str = r{fence}\"{json}\"{fence};\n\n\
         #[test]\n\
         fn {protocol}_{name}() {{\n    \
             let scenario = lightcone_sim::validate::parse(SCENARIO).expect(\"a scenario\");\n    \
             let until = scenario.until;\n    \
             let entry = lightcone_protocols::find(&scenario.protocol).expect(\"a protocol\");\n    \
             let mut session = (entry.start)(scenario).expect(\"a valid scenario\");\n    \
             assert_eq!(session.run_until(until, u64::from(u32::MAX)), Progress::Done);\n\
         {claim}}}\n",
        heading = heading(session, until),
        protocol = word(&scenario.protocol),
    )
}

/// Returns enough `#` signs to delimit `text` as a raw string.
fn fence(text: &str) -> String {
    let longest =
        text.split('"').skip(1).map(|after| after.len() - after.trim_start_matches('#').len()).max();
    "#".repeat(longest.unwrap_or(0) + 1)
}

fn word(name: &str) -> String {
    let word: String =
        name.chars().map(|c| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '_' }).collect();
    if word.starts_with(|c: char| c.is_ascii_digit()) { format!("run_{word}") } else { word }
}
