//! Histories that a plain search does not finish. The budgets count steps.

use lightcone_check::{Budget, Data, History, Model, Question, Verdict, judge, linear, read};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

use super::definition::{is_possible, parts};

fn holds(history: &History, data: Data, models: &[Model], steps: u64) -> Vec<Option<bool>> {
    let budget = Budget { steps, ..Budget::default() };
    let report =
        judge(history, &Question { models: models.to_vec(), budget, ..Question::all(data) }).unwrap();
    report.verdicts.iter().map(|(_, verdict)| verdict.holds()).collect()
}

fn history(log: &str) -> History {
    read::history(log.as_bytes(), None).unwrap()
}

/// Generates a log of concurrent clients, in which each call takes effect at a random moment between its invocation and
/// its response. `call` returns a call's name, argument and result.
fn log(
    clients: usize,
    calls: usize,
    draw: &mut SplitMix64,
    mut call: impl FnMut(&mut SplitMix64) -> [String; 3],
) -> String {
    // For each client: the line index of its open call and, once the call has taken effect, its response line.
    let (mut lines, mut open) = (Vec::new(), vec![(None, None); clients]);
    for _ in 0..3 * calls {
        let client = draw.random_range(0..clients);
        match std::mem::take(&mut open[client]) {
            (_, Some(end)) => lines.push(end),
            (Some(line), _) => {
                let [f, asked, told] = call(draw);
                lines[line] = format!("{client} :invoke :{f} {asked}\n");
                open[client].1 = Some(format!("{client} :ok :{f} {told}\n"));
            }
            _ => {
                open[client].0 = Some(lines.len());
                lines.push(String::new());
            }
        }
    }
    lines.extend(open.into_iter().filter_map(|(_, end)| end));
    lines.concat()
}

/// A history of appends, puts and gets on a string, as in Porcupine. Every `lies`-th call, if it is a get, misses the
/// last append.
fn texts(clients: usize, calls: usize, lies: u32, seed: u64) -> History {
    let (mut text, mut number) = (String::new(), 0u32);
    history(&log(clients, calls, &mut SplitMix64::seed_from_u64(seed), |draw| {
        number += 1;
        let part = format!("<{number}>");
        let f = match draw.random_range(0..8) {
            0 => {
                text.clear();
                "put"
            }
            1..=4 => "append",
            _ => {
                let end = text.rfind('<').filter(|_| number.is_multiple_of(lies)).unwrap_or(text.len());
                return ["get".into(), "nil".into(), format!("{:?}", &text[..end])];
            }
        };
        text += &part;
        [f.into(), format!("{part:?}"), format!("{part:?}")]
    }))
}

#[test]
fn the_orders_of_appends_that_nobody_reads_are_not_told_apart() {
    let appends = |kind: &str| {
        (0..11).map(|client| format!("{client} :{kind} :append \"{client}.\"\n")).collect::<String>()
    };
    let end = "0 :invoke :put \"a\"\n0 :ok :put \"a\"\n0 :invoke :put \"b\"\n0 :ok :put \"b\"\n0 :invoke :get nil\n0 :ok :get \"a\"\n";
    let stale = history(&(appends("invoke") + &appends("ok") + end));
    assert_eq!(holds(&stale, Data::Kv, &[Model::Linearizable], 30_000), [Some(false)]);
    for seed in 0..3 {
        assert_eq!(
            holds(&texts(12, 200, u32::MAX, seed), Data::Kv, &[Model::Linearizable], 100_000),
            [Some(true)]
        );
    }
}

/// The search treats all strings that no read can observe as one state. It always does so while shrinking the evidence,
/// so checking the evidence tests this optimization.
#[test]
fn merging_texts_changes_no_verdict() {
    let mut violated = 0;
    for seed in 0..600 {
        let history = texts(3, 8, 2, seed);
        let question = Question { models: vec![Model::Linearizable], ..Question::all(Data::Kv) };
        let verdict = linear::judge(&history, &question).unwrap().verdicts.remove(0).1;
        let mut parts = parts(&history);
        assert_eq!(
            verdict.holds(),
            Some(is_possible(Data::Kv, Model::Linearizable, &history, &parts)),
            "{seed}"
        );
        let Verdict::Violated(evidence) = verdict else { continue };
        let anchor = &history.operations[evidence.operations[0] as usize];
        let later = (0..parts.len()).filter(|&at| !history.operations[at].is_before(anchor));
        for at in later.filter(|&at| !evidence.operations.contains(&(at as u32))) {
            parts[at] = super::Part::Untold;
        }
        assert!(!is_possible(Data::Kv, Model::Linearizable, &history, &parts), "{seed}: {evidence:?}");
        violated += 1;
    }
    assert!(violated > 30, "{violated}");
}

#[test]
fn a_mutex_that_is_acquired_more_often_than_released_needs_no_search() {
    let call = |client: u32, f: &str| format!("{client} :invoke :{f} nil\n{client} :ok :{f} nil\n");
    let turns = |client| (call(client, "acquire") + &call(client, "release")).repeat(20);
    let log = (0..5).map(turns).collect::<String>() + &call(0, "acquire");
    assert_eq!(holds(&history(&log), Data::Mutex, &[Model::Sequential], 5_000), [Some(true)]);
    let log = log + &call(1, "acquire");
    assert_eq!(holds(&history(&log), Data::Mutex, &[Model::Sequential], 5_000), [Some(false)]);
}

/// Registers with few values, so that a read does not tell which write it saw.
fn registers() -> String {
    let mut values = [0; 10];
    log(20, 300, &mut SplitMix64::seed_from_u64(1), |draw| {
        let key = draw.random_range(0..values.len());
        let is_write = values[key] == 0 || draw.random_bool(0.4);
        if is_write {
            values[key] = draw.random_range(1..5);
        }
        let pair = format!("[{key} {}]", values[key]);
        if is_write {
            ["write".into(), pair.clone(), pair]
        } else {
            ["read".into(), format!("[{key} nil]"), pair]
        }
    })
}

fn searched(history: &History, model: Model, steps: u64) -> Option<bool> {
    let budget = Budget { steps, ..Budget::default() };
    let question = Question { models: vec![model], budget, ..Question::all(Data::RegisterMap) };
    linear::judge(history, &question).unwrap().verdicts[0].1.holds()
}

#[test]
fn a_model_holds_if_a_stronger_one_does_asked_for_or_not() {
    let history = history(&registers());
    assert_eq!(searched(&history, Model::Sequential, 3_000), None);
    assert_eq!(holds(&history, Data::RegisterMap, Data::RegisterMap.models(), 3_000), [Some(true); 14]);
    let budget = Budget { steps: 3_000, ..Budget::default() };
    let question = Question { models: vec![Model::Sequential], budget, ..Question::all(Data::RegisterMap) };
    let Verdict::Holds(points) = judge(&history, &question).unwrap().verdicts.remove(0).1 else {
        panic!("unknown")
    };
    super::replay(&history, Data::RegisterMap, Model::Sequential, &points);
}

#[test]
fn a_model_is_violated_if_a_weaker_one_is_asked_for_or_not() {
    let adds = |kind: &str| {
        (0..24).map(|client| format!("{client} :{kind} :add {}\n", 1 << client)).collect::<String>()
    };
    let history = history(&(adds("invoke") + &adds("ok") + "0 :invoke :read nil\n0 :ok :read 7\n"));
    let budget = Budget { steps: 3_000, ..Budget::default() };
    let question = Question { models: vec![Model::Linearizable], budget, ..Question::all(Data::Counter) };
    assert_eq!(linear::judge(&history, &question).unwrap().verdicts[0].1.holds(), None);
    assert_eq!(holds(&history, Data::Counter, &[Model::Linearizable], 3_000), [Some(false)]);
}
