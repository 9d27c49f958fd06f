use lightcone_labs::{
    CHAPTERS, Judge, Scenes, TaskKind, check_strictly, course, end, find, paragraphs, read, summed_up,
};
use lightcone_protocols::all;
use lightcone_sim::ids::MsgId;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, Ns, Session};
use lightcone_test_data::sample;

use crate::parsed::labs;

fn run(scenario: lightcone_sim::Scenario) -> Box<dyn Session> {
    let until = scenario.until;
    let entry = lightcone_protocols::find(&scenario.protocol).expect("a known protocol");
    let mut session = (entry.start)(scenario).expect("a valid scenario");
    assert_eq!(session.run_until(until, 1_000_000), Progress::Done);
    session
}

#[test]
fn a_protocol_lists_every_run_of_its_labs_and_no_other() {
    for (id, lab) in labs() {
        for (step, scenario) in (0..lab.steps.len()).map(|step| (step, lab.scenario_of(step))) {
            let listed =
                lightcone_labs::labs_of(&scenario.protocol).into_iter().find(|it| it.id == *id).expect(id);
            assert!(
                listed.steps.iter().any(|&(first, _)| lab.scenario_of(first) == scenario),
                "{id}, step {step}"
            );
            for (first, title) in listed.steps {
                assert_eq!(lab.scenario_of(first).protocol, scenario.protocol, "{id}");
                assert_eq!(title, lab.steps[first].title, "{id}");
            }
        }
    }
    assert_eq!(lightcone_labs::main_lab("raft"), Some("raft/election"));
    assert_eq!(lightcone_labs::main_lab("raf"), None);
}

#[test]
fn sweep_every_claim_of_every_lab_holds_and_every_step_is_a_scene() {
    let labs = labs();
    assert!(labs.len() >= 7);
    let mut failures = Vec::new();
    for (id, lab) in sample(labs) {
        let failed = check_strictly(lab, all()).claims.into_iter().filter(|claim| !claim.holds);
        failures.extend(failed.map(|claim| format!("{id}:{}: {}: {}", claim.line, claim.step, claim.text)));
        let asks = lab.steps.iter().filter(|step| step.prediction.is_some()).count();
        let tasks = lab.steps.iter().filter(|step| step.task.is_some()).count();
        assert!(asks >= 1 && tasks >= 1, "{id} has something to predict and something to do");
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// For 1 to 5 messengers, the generals disagree exactly when only the last messenger is lost.
#[test]
fn the_loss_of_the_last_messenger_parts_the_generals_and_no_other_single_loss_does() {
    let lab =
        read("net/two-generals", find("net/two-generals").expect("it is there"), all()).expect("it reads");
    for messengers in 1..=5_u32 {
        let mut parted = Vec::new();
        for lost in 0..1_u32 << messengers {
            let mut scenario = lab.scenario.clone();
            scenario.params.insert("messengers".to_owned(), messengers.into());
            for number in (0..messengers).filter(|number| lost >> number & 1 == 1) {
                // A and B take turns, starting with A. Drop each message just after it is sent.
                let sender = lightcone_sim::NodeId::server((number % 2) as u16);
                let id = MsgId::new(sender, number / 2 + 1);
                let sent = run(scenario.clone()).trace().message(id).map(|message| message.sent.0);
                if let Some(sent) = sent {
                    scenario.push(sent + Ns(1), Action::Drop { message: id });
                }
            }
            let session = run(scenario.clone());
            if !session.trace().violations().is_empty() {
                parted.push(lost);
            }
        }
        assert_eq!(parted, [1 << (messengers - 1)], "{messengers} messengers");
    }
}

/// Crashes the coordinator before and after each of its effects. The transaction always stays atomic, and participants
/// block only if the crash follows the votes.
#[test]
fn every_crash_point_of_the_coordinator() {
    let lab = read("txn/2pc", find("txn/2pc").expect("it is there"), all()).expect("it reads");
    let coordinator = lightcone_sim::NodeId::server(0);
    let whole = run(lab.scenario.clone());
    let (mut points, mut blocked) = (0, Vec::new());
    for index in 1..=whole.trace().lane(coordinator).map_or(0, |lane| lane.events.len() as u32) {
        let event = lightcone_sim::ids::EventId { node: coordinator, index };
        let effects = whole.explain(event).map_or(0, |told| told.effects.len() as u32);
        for after in 0..=effects {
            let mut scenario = lab.scenario.clone();
            scenario.push(Ns(1), Action::CrashInside { event, after });
            scenario.push(Ns::s(3), Action::Recover { node: coordinator });
            let session = run(scenario);
            assert!(session.trace().violations().is_empty(), "{event} after {after} effects");
            points += 1;
            let uncertain = lightcone_labs::predicate::Predicate::Field(lightcone_labs::predicate::Field {
                node: lightcone_sim::NodeId::server(1),
                name: "uncertain".to_owned(),
                is: None,
                contains: Some("t1".to_owned()),
            });
            let now = lightcone_sim::order::Key::end_of(Ns::s(2));
            if Judge::new(&*session, &[]).holds(&uncertain, now) {
                blocked.push((event.to_string(), after));
            }
            assert!(end(&*session) > now);
        }
    }
    assert!(points >= 20, "{points} crash points");
    let told: Vec<(&str, u32)> = blocked.iter().map(|(event, after)| (event.as_str(), *after)).collect();
    assert!(told.contains(&("A:6", 0)) && told.contains(&("A:6", 1)), "{told:?}");
    assert!(!told.iter().any(|(event, _)| ["A:1", "A:2", "A:3"].contains(event)), "{told:?}");
}

#[test]
fn what_is_told_of_a_lab_before_it_is_fetched_is_what_stands_in_it() {
    let labs = labs();
    assert_eq!(course().len(), labs.len());
    for (id, lab) in labs {
        let told = course().iter().find(|told| told.id == *id).expect("it is in the catalogue");
        assert_eq!((&told.title, &told.chapter, &told.claim), (&lab.title, &lab.chapter, &lab.claim));
        assert_eq!(told.protocol, lab.scenario.protocol);
        let steps = lab.steps.iter().map(|step| {
            let task = step.task.as_ref();
            (step.title.as_str(), task.is_some_and(|task| task.kind == TaskKind::Challenge))
        });
        assert!(told.steps.iter().map(|step| (step.title.as_str(), step.challenge)).eq(steps), "{id}");
    }
    let place = |chapter: &str| CHAPTERS.iter().position(|known| *known == chapter);
    assert!(course().is_sorted_by_key(|lab| place(&lab.chapter)), "in the order of the chapters");
}

/// Bailis et al., *Highly Available Transactions* (VLDB 2014), Table 3, by the rows of the lab's first two tables.
const PUBLISHED: &[(&str, &str)] = &[
    ("Read uncommitted", "available"),
    ("Read committed", "available"),
    ("Monotonic atomic view", "available"),
    ("Item cut isolation", "available"),
    ("Predicate cut isolation", "available"),
    ("Cursor stability", "unavailable"),
    ("Snapshot isolation", "unavailable"),
    ("Repeatable read", "unavailable"),
    ("One-copy serializability", "unavailable"),
    ("Strong one-copy serializability", "unavailable"),
    ("Monotonic reads", "available"),
    ("Monotonic writes", "available"),
    ("Writes follow reads", "available"),
    ("Read your writes", "sticky"),
    ("PRAM", "sticky"),
    ("Causal", "sticky"),
    ("Safe and regular registers", "unavailable"),
    ("Linearizability, and any bound on age", "unavailable"),
];

/// Compares the lab's stated values with the paper, without running anything. Another test checks the stated values
/// against the runs.
#[test]
fn what_can_be_had_in_a_partition_is_what_was_published() {
    let lab = read("cap/hat", find("cap/hat").expect("it is there"), all()).expect("it reads");
    let tables = lab.steps.iter().flat_map(|step| &step.tables).take(2);
    let cells: Vec<_> = tables.flat_map(|table| table.cells()).collect();
    assert_eq!(cells.len(), PUBLISHED.len());
    for (row, _, cell) in cells {
        let (_, class) = PUBLISHED.iter().find(|(name, _)| *name == row).expect("the row was published");
        assert_eq!(cell.is, *class, "{row}");
    }
}

#[test]
fn what_a_lab_needs_comes_before_it() {
    let place = |id: &str| course().iter().position(|lab| lab.id == id);
    for (id, lab) in labs() {
        for need in &lab.needs {
            assert!(place(need) < place(id), "{id} needs {need}, which comes later");
        }
        assert!(!lab.needs.is_empty() || place(id) == Some(0), "{id} says what one should know before");
    }
}

#[test]
fn a_step_in_short_skips_no_sentence() {
    for (id, lab) in labs() {
        for step in &lab.steps {
            let first = paragraphs(&step.prose).into_iter().next().unwrap_or_default();
            assert!(first.starts_with(&summed_up(&step.prose)), "{id}: {}", step.title);
        }
    }
    let lab = read("raft/election", find("raft/election").expect("it is there"), all()).expect("it reads");
    assert!(summed_up(&lab.steps[7].prose).ends_with("and B's. Then A crashes and loses its disk."));
}

/// Choices are displayed in a numbered list, so a choice that starts with a number needs a unit to avoid confusion.
#[test]
fn no_choice_begins_with_a_bare_number() {
    for (id, lab) in labs() {
        let questions = lab.steps.iter().filter_map(|step| step.prediction.as_ref());
        for choice in questions.flat_map(|question| &question.choices) {
            let rest = choice.text.trim_start_matches(|c: char| c.is_ascii_digit());
            let has_unit = rest.starts_with(" ms") || rest.starts_with(" %");
            assert!(rest == choice.text || has_unit, "{id}: {}", choice.text);
        }
    }
}

#[test]
fn no_two_labs_of_a_chapter_have_the_same_place() {
    for pair in course().windows(2) {
        let is_same = pair[0].chapter == pair[1].chapter && pair[0].place == pair[1].place;
        assert!(!is_same, "{} and {}", pair[0].id, pair[1].id);
    }
}

#[test]
fn a_readers_own_solution_shows_the_subject_of_its_task() {
    let solved = |id: &str, step: usize| {
        let lab = read(id, find(id).expect("a lab"), all()).expect("it reads");
        let task = lab.steps[step].task.clone().expect("a task");
        Scenes::new(&lab, all()).solved(step, &task.solution).expect("a scene")
    };
    let scene = solved("net/two-generals", 1);
    assert!(scene.view.focus.expect("a focus").on.contains(&"plan".to_owned()));
    let scene = solved("prod/retries", 3);
    assert!(scene.playhead.at >= Ns::s(35), "the run plays on until the service has recovered");
}
