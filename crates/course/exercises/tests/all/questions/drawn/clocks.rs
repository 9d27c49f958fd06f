//! Cristian's algorithm, the Berkeley algorithm and NTP. Fractions are kept, so a key that rounds disagrees.

use itertools::Itertools;

use super::task::{Task, names, numbers};

pub fn cristian(task: &Task<'_>) -> String {
    let times = numbers(&task.given).into_iter().map(|time| time as f64).collect_vec();
    let answer = if task.given.contains("shows") {
        let [asked, server, answered] = times[..] else { panic!("{}", task.given) };
        if task.asks("round trip") { answered - asked } else { server - (asked + answered) / 2.0 }
    } else {
        let (server, round_trip) = (times[0], times[1]);
        let least_delay = times.get(2).unwrap_or(&0.0);
        if task.asks("error") { round_trip / 2.0 - least_delay } else { server + round_trip / 2.0 }
    };
    answer.to_string()
}

pub fn berkeley(task: &Task<'_>) -> String {
    let mut offsets = vec![(names(task.heading)[0], 0)];
    for clause in task.sentence("ahead").split(',') {
        if let [size] = numbers(clause)[..] {
            offsets
                .push((*names(clause).last().unwrap(), if clause.contains("behind") { -size } else { size }));
        }
    }

    let limit = numbers(task.after("within"))[0];
    let is_close = |group: &Vec<i64>| group.iter().array_combinations().all(|[a, b]| (a - b).abs() <= limit);
    let groups = offsets.iter().map(|(_, offset)| *offset).powerset().filter(is_close);
    let [largest] = &groups.max_set_by_key(Vec::len)[..] else { panic!("two groups tie: {}", task.given) };

    let average = largest.iter().sum::<i64>() as f64 / largest.len() as f64;
    let (_, offset) = offsets.iter().find(|(node, _)| *node == names(task.label)[0]).unwrap();
    (average - *offset as f64).to_string()
}

pub fn ntp(task: &Task<'_>) -> String {
    // A reading is a line such as `B@1: 385`.
    let lines = task.sketch_lines().filter(|line| line.len() == 3).map(|line| numbers(&line.join(" ")));
    let readings = lines.sorted().map(|line| line[1] as f64).collect_vec();
    let exchanges = match readings[..] {
        [t1, t2, t3, t4] => vec![[t1, t2, t3, t4]],
        _ => readings.chunks(3).map(|it| [it[0], it[1], it[1], it[2]]).collect(),
    };

    let delay = |[t1, t2, t3, t4]: [f64; 4]| (t4 - t1) - (t3 - t2);
    let best = exchanges.iter().positions(|it| exchanges.iter().all(|other| delay(*it) <= delay(*other)));
    let best = best.exactly_one().unwrap();
    let [t1, t2, t3, t4] = exchanges[best];
    let delay = delay(exchanges[best]);
    let offset = ((t2 - t1) + (t3 - t4)) / 2.0;
    let server_error = numbers(task.after("within")).first().map_or(0.0, |it| *it as f64);

    let answers = [
        ("which", best as f64 + 1.0),
        ("together", delay),
        ("sets", t4 + offset),
        ("error", delay / 2.0),
        ("true time", delay / 2.0 + server_error),
        ("at least", t3 - t4),
        ("at most", t2 - t1),
        ("offset", offset),
    ];
    answers.iter().find(|(word, _)| task.asks(word)).unwrap().1.to_string()
}
