//! The protocols and checkers of a lab: their code is fetched when the lab is opened.

use lightcone_labs::Topic;
use lightcone_protocols::chunk::{self, NotFetched};
use lightcone_protocols::{all, find};
use lightcone_sim::protocol::{TRANSPORT, program};
use lightcone_sim::{ProtocolEntry, Scenario};
use serde_json::Value;

use crate::base::fetch::lab_checkers;

/// Returns all protocols. Only those already fetched have their code.
pub fn loaded() -> Vec<ProtocolEntry> {
    all().iter().map(|entry| *find(entry.name).unwrap_or(entry)).collect()
}

/// Fetches the code that runs programs, and returns their protocol.
pub async fn programs() -> Result<&'static ProtocolEntry, NotFetched> {
    chunk::fetch(&Scenario::new(program::NAME, 1)).await?;
    find(program::NAME).ok_or(NotFetched)
}

/// Fetches the code of the protocols that a lab's text names, and the checkers if it names the predicate `judged`.
///
/// Parsing a lab needs that code, and the TOML parser is not part of the page's first download. So this function
/// searches the unparsed text for the keys. A false match costs only a download.
pub async fn fetch(text: &str) -> Result<(), NotFetched> {
    let named: Vec<&str> = text.lines().filter(|line| line.contains("protocol")).collect();
    let is_named = |name: &str| {
        let quoted = [format!("\"{name}\""), format!("'{name}'")];
        named.iter().any(|line| quoted.iter().any(|quoted| line.contains(quoted)))
    };
    for entry in all().iter().filter(|entry| is_named(entry.name)) {
        let mut scenario = Scenario::new(entry.name, 1);
        if text.contains(TRANSPORT) {
            scenario.params.insert(TRANSPORT.to_owned(), Value::from("connections"));
        }
        chunk::fetch(&scenario).await?;
    }

    if text.contains("judged") {
        lab_checkers().await?;
    }

    let text = text.to_ascii_lowercase();
    for &named in Topic::ALL.iter().filter(|it| text.contains(it.name())) {
        topic(named).await?;
    }
    Ok(())
}

/// Fetches the code of the protocol that a topic of practice is about.
pub async fn topic(topic: Topic) -> Result<(), NotFetched> {
    chunk::fetch(&Scenario::new(topic.protocol(), 1)).await
}
