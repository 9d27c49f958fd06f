//! A built-in protocol says its calls in words, such as `read x`, wherever a reader meets them. The syntax, `get x`, is
//! for files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use lightcone_protocols::{all, find};
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::protocol::TRANSPORT;
use lightcone_sim::protocol::pictures::Form;
use lightcone_sim::{ProtocolEntry, Scenario, Session};
use lightcone_test_data::sample;
use lightcone_tests::random::Random;
use lightcone_tests::run::begin;

const MAX_EVENTS: u64 = 1_500;

/// The examples, a run over connections, and the demos, which include every broken variant. The parameters of each come once
/// more under random faults, if they suit the usual workload.
fn scenarios(entry: &ProtocolEntry) -> Vec<Scenario> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/demos").join(entry.name);
    let files: BTreeSet<_> = fs::read_dir(folder).unwrap().map(|file| file.unwrap().path()).collect();
    let demos =
        files.iter().map(|path| lightcone_moves::read(&fs::read_to_string(path).unwrap(), all()).unwrap());
    let mut calm: Vec<Scenario> =
        (entry.info.examples)().into_iter().map(|(_, it)| it).chain(demos).collect();
    if entry.connected.is_some() {
        let mut connected = (entry.scenario)(None);
        connected.params.insert(TRANSPORT.to_owned(), "connections".into());
        calm.push(connected);
    }
    // `Session::op` gives the syntax only in a run without moves.
    calm.iter_mut().for_each(Scenario::forget_moves);

    let troubled = |(seed, calm): (u64, &Scenario)| {
        let mut random = Random::new(seed);
        let mut scenario = random.scenario(entry, calm.nodes.into()..=calm.nodes.into());
        scenario.params = calm.params.clone();
        let mut run = (entry.start)(scenario.clone()).ok()?;
        run.run_until(scenario.until, MAX_EVENTS);
        random.add_faults(&mut scenario, &*run, entry.info.ops);
        (entry.start)(scenario.clone()).ok().map(|_| scenario)
    };
    let troubled: Vec<Scenario> = (0..).zip(&calm).filter_map(troubled).collect();
    [calm, troubled].concat()
}

/// The protocol's texts about an event, each with its kind.
fn texts(run: &dyn Session, id: EventId) -> Vec<(&'static str, String)> {
    let trace = run.trace();
    let explained = run.explain(id).unwrap();
    let mut texts = Vec::new();
    texts.extend(explained.notes.into_iter().map(|it| ("note", it)));
    texts.extend(explained.effects.into_iter().map(|it| ("effect", it)));
    texts.extend(run.headlines(id).into_iter().map(|it| ("heading", it)));
    texts.extend(
        trace.violations().iter().filter(|it| it.event == id).map(|it| ("violation", it.text.clone())),
    );

    for view in trace.sends(id).filter_map(|seq| run.message(MsgId::new(id.node, seq))) {
        texts.extend([("label", view.label), ("message", view.sentence)]);
    }

    for picture in run.simulation().pictures(id.node, trace.event(id).unwrap().key) {
        let cells = match picture.form {
            Form::Log { items, .. } => items.into_iter().map(|item| item.text).collect(),
            Form::Value(item) => vec![item.text, item.version],
            Form::Set(items) => items.into_iter().flat_map(|item| [item.text, item.version]).collect(),
            Form::Table { rows, .. } => rows.concat(),
            Form::Span(name) => vec![name],
            _ => Vec::new(),
        };
        texts.extend(
            cells
                .into_iter()
                .chain(picture.settled)
                .map(|it| ("picture", run.simulation().words_if_call(it))),
        );
    }
    texts
}

/// Whether `text` has `written` as whole words, and not as the start of `words`.
fn has_syntax(text: &str, written: &str, words: &str) -> bool {
    // A call of one word, such as `run`, may be an ordinary word of a sentence.
    if !written.contains(' ') {
        return text == written;
    }
    text.match_indices(written).any(|(at, _)| {
        let before = &text[..at];
        let after = &text[at + written.len()..];
        !before.ends_with(char::is_alphanumeric)
            && !after.starts_with(char::is_alphanumeric)
            && !text[at..].starts_with(words)
    })
}

#[test]
fn sweep_no_text_has_a_call_in_its_syntax() {
    // One example for each protocol and kind of text.
    let mut found = BTreeMap::new();
    for entry in sample(all()).filter(|entry| !entry.is_program()) {
        for scenario in scenarios(entry) {
            let mut run = begin(entry, &scenario);
            run.run_until(scenario.until, MAX_EVENTS);

            let forms = run
                .trace()
                .ops()
                .map(|call| (run.op(call.id).unwrap().0, run.call_words(call.id).unwrap().0));
            let calls: BTreeSet<_> = forms.filter(|(written, words)| written != words).collect();
            if calls.is_empty() {
                continue;
            }

            let texts: BTreeSet<_> = run.trace().order().iter().flat_map(|&id| texts(&*run, id)).collect();
            for (kind, text) in texts {
                if calls.iter().any(|(written, words)| has_syntax(&text, written, words)) {
                    found.entry((entry.name, kind)).or_insert(text);
                }
            }
        }
    }
    assert!(found.is_empty(), "write these calls with `call_words`: {found:#?}");
}

#[test]
fn exported_files_keep_a_label_that_a_reader_gets_in_words() {
    let labels = |protocol: &str, call: &str, transport: Option<&str>| {
        let entry = find(protocol).unwrap();
        let mut scenario = (entry.scenario)(None);
        scenario.params.extend(transport.map(|it| (TRANSPORT.to_owned(), it.into())));
        scenario.workload.ops.truncate(1);
        scenario.workload.ops[0].op = call.to_owned();
        let mut run = begin(entry, &scenario);
        run.run_until(scenario.until, MAX_EVENTS);

        let both =
            |(id, _)| format!("{} | {}", run.written_label(id).unwrap(), run.message(id).unwrap().label);
        run.trace().messages().map(both).collect::<Vec<_>>()
    };

    let connected = labels("2pc", "run no=B", Some("connections"));
    assert!(connected.iter().any(|it| it == "run no=B [1] | transact (B against) [1]"), "{connected:?}");
    let accepts = labels("shards", "txn w x 7", None);
    assert!(accepts.iter().any(|it| it == "2: c1: txn w x 7 | 2: c1: write x=7"), "{accepts:?}");
}
