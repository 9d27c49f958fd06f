//! The examples keep their promises, and the hunter finds the mistakes that are planted in them.

use std::fs;

use lightcone_hunt::{Hunt, story};
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::open_with;

use crate::{ABD, ABD_AWAIT, BROADCAST, PAXOS, START, entry, scenario};

fn hunt(source: &str) -> Hunt {
    hunt_of(&entry(), scenario(source), &[])
}

#[test]
#[ignore = "slow"]
fn slow_the_examples_keep_their_promises() {
    for source in [ABD, ABD_AWAIT, BROADCAST, PAXOS] {
        keeps_its_promises(&entry(), hunt(source), 60);
    }
}

#[test]
fn the_collected_programs_run_unchanged() {
    let folder = lightcone_test_data::input("programs");
    for name in ["abd.js", "broadcast.js", "paxos.js"] {
        let story = crate::run(&fs::read_to_string(folder.join(name)).unwrap()).unwrap();
        assert_eq!(story.findings(), [""; 0], "{name}");
        assert_eq!(story.answers().iter().flatten().count(), 6, "{name}");
    }
}

const CHOSEN: &str = "a majority has accepted what is decided";

/// A program, a text in it, its replacement, and the guarantee that then fails.
const MISTAKES: [(&str, &str, &str, &str); 12] = [
    (ABD_AWAIT, "await quorum(servers, \"Store\", { key, ...version });", "", "linearizable"),
    (ABD_AWAIT, "\"Query\", { key })", "\"Query\", { key }, 1)", "linearizable"),
    (START, "// Too early?", "//", "linearizable"),
    (
        ABD,
        "if (phase === \"Store\") {",
        "if (phase === \"Store\" || job.value === undefined) {",
        "linearizable",
    ),
    (ABD, "job.heard.size < majority", "job.heard.size < 1", "linearizable"),
    (ABD, "durable({ registers: {} })", "{ registers: {} }", "linearizable"),
    (ABD, "job?.phase", "job.phase", "no exception"),
    (BROADCAST, "new Set(disk.seen)", "new Set()", "convergence of delivered"),
    (
        BROADCAST,
        "\"News\", { news }); });",
        "\"News\", { news }), list.delete(news); });",
        "convergence of delivered",
    ),
    (PAXOS, "best = m.accepted;", ";", CHOSEN),
    (PAXOS, "disk.promised > m.ballot", "false", CHOSEN),
    (PAXOS, "votes.add(from).size >= majority", "votes.add(from).size >= 1", CHOSEN),
];

#[test]
#[ignore = "heavy"]
fn heavy_planted_mistakes_are_found_and_shrunk_without_touching_the_program() {
    for (program, right, wrong, guarantee) in MISTAKES {
        assert_eq!(program.matches(right).count(), 1, "{right}");
        let source = program.replace(right, wrong);
        let hunt = hunt(&source);
        let result = hunt.search(5_000, 1, &mut |_| true);
        let found = result.finding.map(|finding| hunt.shrink(finding));
        let finding = found.unwrap_or_else(|| panic!("`{wrong}` in place of `{right}` is not found"));
        println!("`{right}`: {} runs", result.tally.runs);
        assert!(finding.failure.guarantee.to_string().contains(guarantee), "{right}: {:?}", finding.failure);
        assert_eq!(finding.scenario.params["source"], source.as_str());
        let run = open_with(&entry(), finding.scenario).unwrap();
        let told = format!("{:?}", story(run.session(), &finding.failure));
        assert!(!told.contains("onCall"), "{told}");
    }
}
