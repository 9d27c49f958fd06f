use lightcone_labs::{
    Block, Inline, StepBeat, TEMPLATE, Target, check, check_strictly, linked, paragraphs, read, summed_up,
};
use lightcone_protocols::all;
use lightcone_sim::Ns;

fn with(old: &str, new: &str) -> String {
    assert!(TEMPLATE.contains(old), "{old}");
    TEMPLATE.replacen(old, new, 1)
}

fn refused(text: &str) -> String {
    match read("my.md", text, all()) {
        Ok(_) => panic!("it reads"),
        Err(bad) => bad.to_string(),
    }
}

fn line(text: &str) -> usize {
    TEMPLATE.lines().position(|line| line.contains(text)).expect("it stands there") + 1
}

#[test]
fn the_template_is_a_lab_and_true() {
    let lab = read("my.md", TEMPLATE, all()).unwrap_or_else(|bad| panic!("{bad}"));
    assert_eq!((lab.title.as_str(), lab.steps.len()), ("My first lab", 3));
    let checked = check_strictly(&lab, all());
    assert!(checked.holds(), "{checked:?}");
}

#[test]
fn a_lab_opens_without_its_answer_and_closes_with_it() {
    let lab = read("my.md", TEMPLATE, all()).unwrap_or_else(|bad| panic!("{bad}"));
    assert!(lab.lead().ends_with("crashes?"), "{}", lab.lead());
    assert_eq!(lab.recap(), Some(lab.claim.as_str()));
    // Without an opening, the claim introduces the lab and is not repeated as a recap.
    let opening = TEMPLATE.lines().find(|line| line.starts_with("opening")).expect("it has one");
    let lab = read("my.md", &with(opening, ""), all()).unwrap_or_else(|bad| panic!("{bad}"));
    assert_eq!((lab.lead(), lab.recap()), (lab.claim.as_str(), None));
}

#[test]
fn a_source_has_links_and_all_else_in_it_is_text() {
    let link = |to: &str, title: &str| Inline::Link {
        to: Target::Web(to.to_owned()),
        content: vec![Inline::Text(title.to_owned())],
    };
    let text = |text: &str| Inline::Text(text.to_owned());
    assert_eq!(
        linked("Lamport, [Time](https://a.example/t) and [Paxos](https://a.example/p), §2"),
        [
            text("Lamport, "),
            link("https://a.example/t", "Time"),
            text(" and "),
            link("https://a.example/p", "Paxos"),
            text(", §2")
        ]
    );
    for plain in
        ["", "[1] and (2)", "[x](javascript:alert)", "a](https://b.example)", "[a](https://b.example"]
    {
        assert_eq!(linked(plain), [text(plain)]);
    }
}

#[test]
fn a_step_says_what_its_run_is_shown_as() {
    let shown = |name: &str| {
        let lab = read("my.md", &with("```look\n", &format!("```look\nview = \"{name}\"\n")), all());
        lab.map(|lab| lab.steps[0].look.view_name().map(str::to_owned))
    };
    assert_eq!(shown("logs"), Ok(Some("logs".to_owned())));
    let bad = shown("log").expect_err("there is no such view").to_string();
    assert!(bad.contains("did you mean `logs`?"), "{bad}");
}

#[test]
fn a_step_asks_its_run_and_a_question_without_an_answer_is_reported() {
    let asking = |keys: &str| with("```look\n", &format!("```look\n{keys}\n"));
    let report = |keys: &str| format!("{:?}", check(&read("my.md", &asking(keys), all()).unwrap(), all()));

    assert!(!report("ask = \"as A\"").contains("names nothing"));
    assert!(report("ask = \"why A:9999\"").contains("names nothing"));
    assert!(refused(&asking("ask = \"how\"")).contains("“how” is not a question"));
    assert!(refused(&asking("ask = \"why\"\nview = \"logs\"")).contains("Leave out `view`"));
}

#[test]
fn a_slip_is_told_with_its_line_and_what_was_meant() {
    let cases = [
        ("chapter = \"Consensus\"", "chapter = \"Concensus\"", "chapter =", "did you mean `Consensus`?"),
        ("protocol = \"raft\"", "protocol = \"rafd\"", "[scenario]", "did you mean `raft`?"),
        ("```look\nat = \"1s\"", "```lok\nat = \"1s\"", "at = \"1s\"", "did you mean `look`?"),
        ("at = \"1s\"\nfrom", "at = \"1 sec\"\nfrom", "at = \"1s\"", "is not a time"),
        ("{ not = { role", "{ nott = { role", "{ not = { role", "did you mean `not`?"),
        ("at-least = 1", "at-leest = 1", "at-least = 1", "did you mean `at-least`?"),
        (
            "that = { at =",
            "that = { violated = \"agrement\" } # ",
            "that = { at =",
            "Raft has no invariant `agrement`",
        ),
        ("do = \"crash\"", "do = \"crush\"", "[scenario]", "must be one of crash"),
        (
            "node = \"C\", is = \"leader\" } } } }",
            "node = \"Z\", is = \"leader\" } } } }",
            "that = { at =",
            "there is no node `Z`",
        ),
        ("](at:1s)", "](javascript:alert)", "(at:1s)", "leads nowhere"),
    ];
    for (old, new, at, says) in cases {
        let said = refused(&with(old, new));
        assert!(said.starts_with(&format!("my.md:{}: ", line(at))), "{said}");
        assert!(said.contains(says), "{said}");
    }
}

#[test]
fn what_is_no_lab_at_all_says_so() {
    for (text, says) in [
        ("", "begins with a line `+++`"),
        ("# A title\n", "begins with a line `+++`"),
        ("+++\ntitle = 1\n", "does not end"),
        ("+++\nformat = 2\n+++\n", "missing field"),
    ] {
        let said = refused(text);
        assert!(said.contains(says), "{said}");
    }
    let newer = refused(&with("format = 2", "format = 9"));
    assert!(newer.contains("format 9"), "{newer}");
    let stepless = TEMPLATE.split("## A leader").next().expect("a beginning").to_owned();
    assert!(refused(&stepless).contains("at least one step"));
}

#[test]
fn a_claim_that_is_not_so_is_found_out() {
    let lies = [
        with("node = \"C\", is = \"leader\" } } } }", "node = \"B\", is = \"leader\" } } } }"),
        with("when = { not = { role = { is = \"leader\" } } }", "when = { safe = true }"),
        with(
            "goal = \"Bring C back, and have it lead again.\"\nwhen = { role = { node = \"C\", is = \"leader\" } }",
            "goal = \"Nothing\"\nwhen = { safe = true }",
        ),
        with("do = \"recover\", node = \"C\"", "do = \"recover\", node = \"B\""),
    ];
    for lie in lies {
        let lab = read("my.md", &lie, all()).unwrap_or_else(|bad| panic!("{bad}"));
        assert!(!check(&lab, all()).holds(), "{lie}");
    }
}

#[test]
fn html_is_text_and_links_lead_into_the_run() {
    let text = with("C leads.", "C leads <b onclick=alert(1)>now</b>.");
    let lab = read("my.md", &text, all()).unwrap_or_else(|bad| panic!("{bad}"));
    let Some(Block::Paragraph(content)) = lab.steps[0].prose.first() else { panic!("a paragraph") };
    let words = content.iter().filter_map(|inline| match inline {
        Inline::Text(text) => Some(text.as_str()),
        _ => None,
    });
    assert!(words.collect::<String>().contains("<b onclick=alert(1)>now</b>"));
    let links = content.iter().filter_map(|inline| match inline {
        Inline::Link { to, .. } => Some(to),
        _ => None,
    });
    assert!(matches!(links.collect::<Vec<_>>()[..], [Target::Moment(_), Target::Event(_)]));
}

#[test]
fn a_step_selects_an_event_or_a_message_that_there_is() {
    let selected = |what: &str| {
        let text = with("at = \"1s\"\nfrom", &format!("at = \"1s\"\nselect = \"{what}\"\nfrom"));
        read("my.md", &text, all())
    };
    for there in ["A:2", "A#1"] {
        let lab = selected(there).unwrap_or_else(|bad| panic!("{bad}"));
        let select = lab.steps.iter().find_map(|step| step.look.select);
        assert_eq!(select.map(|select| select.to_string()).as_deref(), Some(there));
        assert!(check(&lab, all()).holds(), "{there}");
    }
    for missing in ["A:100000", "A#100000"] {
        let checked = check(&selected(missing).expect("it reads"), all());
        assert!(checked.claims.iter().any(|claim| !claim.holds && claim.text.contains(missing)), "{missing}");
    }
    assert!(selected("somewhere").unwrap_err().to_string().contains("somewhere"));
}

#[test]
fn an_audience_is_told_a_step_in_short_and_the_lecturer_all_of_it() {
    let lab = read(
        "my.md",
        &with(
            "## A leader",
            "## A leader\n\nIt takes 2.5 s. Then **A** leads. And this sentence is so long that an audience which had to read it as well would not look at the diagram any more, but at the words.\n\n- one\n- two\n\n## A leader",
        ),
        all(),
    );
    let lab = lab.unwrap_or_else(|bad| panic!("{bad}"));
    let prose = &lab.steps[0].prose;
    assert_eq!(summed_up(prose), "It takes 2.5 s. Then A leads.");
    assert_eq!(paragraphs(prose).len(), 3);
    assert_eq!(paragraphs(prose)[1..], ["one", "two"]);
}

#[test]
fn a_lab_has_beats_for_each_question_and_task() {
    let lab = read("my.md", TEMPLATE, all()).unwrap_or_else(|bad| panic!("{bad}"));
    let beats: Vec<StepBeat> = lab.steps.iter().flat_map(|step| step.beats()).collect();
    let asks = lab.steps.iter().filter(|step| step.prediction.is_some()).count();
    let tasks = lab.steps.iter().filter(|step| step.task.is_some()).count();
    let all = |beat| beats.iter().filter(|&&one| one == beat).count();
    assert_eq!(
        (all(StepBeat::Ask), all(StepBeat::Answer), all(StepBeat::Goal), all(StepBeat::Solution)),
        (asks, asks, tasks, tasks)
    );
}

#[test]
fn what_a_reader_does_stays_in_the_world_and_another_seed_does_not() {
    let lab = read("my.md", TEMPLATE, all()).unwrap_or_else(|bad| panic!("{bad}"));
    let mut done = lab.scenario.clone();
    done.script.clear();
    done.until = Ns::s(9);
    assert!(lab.scenario.is_same_world(&done));
    done.seed += 1;
    assert!(!lab.scenario.is_same_world(&done));
}

#[test]
fn a_step_may_be_of_another_protocol_and_the_next_is_of_the_heads_again() {
    let step = |block: &str| format!("\n## Another\n\n```scenario\n{block}\n```\n");
    let other = "protocol = \"generals\"\nparams = { messengers = 5 }";
    let text = [TEMPLATE.to_owned(), step(other), step("seed = 7")].concat();
    let lab = read("my.md", &text, all()).unwrap_or_else(|bad| panic!("{bad}"));
    assert_eq!((lab.scenario_of(3).protocol.as_str(), lab.scenario_of(3).nodes), ("generals", 2));
    assert_eq!((lab.scenario_of(4).protocol.as_str(), lab.scenario_of(4).seed), ("raft", 7));
    assert!(check(&lab, all()).holds());
    // A step may name only its own protocol's invariants.
    let shows = |name: &str| format!("\n```shows\nthat = {{ not = {{ violated = \"{name}\" }} }}\n```\n");
    let asked = |name: &str| [TEMPLATE.to_owned(), step(other), shows(name)].concat();
    assert!(read("my.md", &asked("agreement"), all()).is_ok());
    assert!(refused(&asked("election safety")).contains("Two generals has no invariant `election safety`"));
    assert!(
        refused(&[TEMPLATE, &step("protocol = \"general\"")].concat()).contains("did you mean `generals`?")
    );
}

/// A table over the template's first step: its cells are runs of two protocols, with and without a crash.
const TABLE: &str = r#"```table
caption = "Who answers when a server is gone?"
words = ["all", "some", "none"]
[[column]]
name = "nothing crashes"
scenario = { script = [] }
when = { measured = { what = { answered = { from = "2s", to = "4s" } }, at-least = 80 } }
[[column]]
name = "A, or all, crash"
cases = [
  { scenario = { script = [{ at = "10ms", do = "crash", node = "A" }] }, when = { measured = { what = { answered = { from = "2s", to = "4s" } }, at-least = 80 } } },
  { scenario = { script = [{ at = "10ms", do = "crash", node = "A" }, { at = "10ms", do = "crash", node = "B" }, { at = "10ms", do = "crash", node = "C" }, { at = "10ms", do = "crash", node = "D" }, { at = "10ms", do = "crash", node = "E" }] }, when = { measured = { what = { answered = { from = "2s", to = "4s" } }, at-least = 80 } } },
]
[[column]]
name = "answered"
scenario = { script = [] }
measure = { answered = { from = "2s", to = "4s", within = "1s" } }
[[row]]
name = "Raft"
are = ["all", "some", "100.0"]
[[row]]
name = "One copy"
scenario = { protocol = "single", nodes = 5, until = "5s" }
are = ["all", "none", "100.0"]
```

"#;

#[test]
fn the_cells_of_a_table_are_runs() {
    let lab = read("my.md", &with("## Silence", &format!("{TABLE}## Silence")), all());
    let lab = lab.unwrap_or_else(|bad| panic!("{bad}"));
    let table = &lab.steps[0].tables[0];
    let answers: Vec<_> = table.cells().map(|(_, _, cell)| cell.answer(all()).expect("it runs")).collect();
    assert_eq!(answers, table.cells().map(|(_, _, cell)| cell.is.clone()).collect::<Vec<_>>());
    assert!(check(&lab, all()).holds());
    assert_eq!(lab.steps[0].beats(), [StepBeat::Tell, StepBeat::Table]);
}

#[test]
fn a_table_that_says_what_is_not_so_is_found_out() {
    let lie = TABLE.replacen("are = [\"all\"", "are = [\"none\"", 1);
    let lie = with("## Silence", &format!("{lie}## Silence"));
    let checked = check(&read("my.md", &lie, all()).expect("it reads"), all());
    let wrong: Vec<&str> =
        checked.claims.iter().filter(|claim| !claim.holds).map(|claim| claim.text.as_str()).collect();
    assert_eq!(wrong, ["Raft × nothing crashes: none (it is: all)"]);
    let short = TABLE.replacen("[\"all\", \"some\", \"100.0\"]", "[\"all\"]", 1);
    let said = refused(&with("## Silence", &format!("{short}## Silence")));
    assert!(said.contains("`Raft` lists 1 cells, but there are 3 columns"), "{said}");
}

#[test]
fn what_clients_saw_can_be_judged_and_measured() {
    let shows = |that: &str| {
        let text = with(
            "that = { at = { time = \"1s\", that = { role = { node = \"C\", is = \"leader\" } } } }",
            that,
        );
        check(&read("my.md", &text, all()).unwrap_or_else(|bad| panic!("{bad}")), all()).holds()
    };
    assert!(shows("that = { judged = { model = \"linearizable\" } }"));
    assert!(!shows("that = { judged = { model = \"linearizable\", is = false } }"));
    assert!(shows("that = { measured = { what = { answered = { from = \"1s\" } }, at-least = 80 } }"));
    assert!(!shows("that = { measured = { what = { stale = { is = \"get\" } }, at-least = 1 } }"));
    let said = refused(&with("that = { at =", "that = { judged = { model = \"linear\" } } # "));
    assert!(said.contains("`linear` is not a model; there are linearizable, "), "{said}");
}

#[test]
fn the_time_until_a_commit_includes_the_calls_that_were_aborted() {
    // Each call takes two round trips of 20 ms, and one of three is aborted.
    let scenario = r#"```scenario
protocol = "txn_store"
network = { latency = { constant = "10ms" } }
workload = { clients = 1, ops = [] }
script = [
  { at = "100ms", do = "op", client = "c1", op = "txn w x 1" },
  { at = "200ms", do = "op", client = "c1", op = "txn w x 2, abort" },
  { at = "300ms", do = "op", client = "c1", op = "txn w x 3" },
]
```"#;
    for (what, is) in [("commits", 2), ("until-commit", 60)] {
        let that = format!(
            "that = {{ measured = {{ what = {{ {what} = {{}} }}, at-least = {is}, at-most = {is} }} }}"
        );
        let text = format!("{TEMPLATE}\n## Commits\n\nThree calls.\n\n{scenario}\n\n```shows\n{that}\n```\n");
        assert!(
            check(&read("my.md", &text, all()).unwrap_or_else(|bad| panic!("{bad}")), all()).holds(),
            "{what}"
        );
    }
}

#[test]
fn differences_that_an_editor_does_not_show_change_nothing() {
    let lab = |text: &str| format!("{:?}", read("lab.md", text, all()).expect(text));
    for text in [
        TEMPLATE.replace("+++\n", "+++ \t\n"),
        TEMPLATE.replace("\n## ", "\n##\u{a0}"),
        TEMPLATE.replace("```\n", "```\u{a0}\n"),
        TEMPLATE.replace("title = ", "title\u{a0}=\u{202f}").replace("when = { ", "when =\u{a0}{\u{a0}"),
        TEMPLATE.replace('\n', "\r"),
    ] {
        assert_ne!(text, TEMPLATE);
        assert_eq!(lab(&text), lab(TEMPLATE));
    }
}

#[test]
fn a_saved_quote_of_a_batch_of_entries_still_matches() {
    let scenario = (all()[0].scenario)(None);
    for (label, quote) in [
        ("append x=1 & 2 more", "append x=1 +2"),
        ("append x=1 & no-op", "append no-op +1"),
        ("append x=1 & no-op & 2 more", "no-op +3"),
    ] {
        assert!(lightcone_diagram::focus::label_contains(&scenario, label, quote), "{label}");
        assert!(!lightcone_diagram::focus::label_contains(&scenario, label, "+4"), "{label}");
    }
}

#[test]
fn labels_that_a_saved_lab_quotes_still_match() {
    let registry = lightcone_protocols::all();
    let lab = lightcone_labs::read("quoted_labels.md", include_str!("quoted_labels.md"), registry).unwrap();
    let claims = lightcone_labs::check(&lab, registry).claims;
    assert!(claims.iter().all(|claim| claim.holds), "{claims:#?}");
}
