//! Network settings, and random faults of nodes and links.

use std::rc::Rc;

use lightcone_sim::scenario::faults::{Fault, RandomFaultKind};
use lightcone_sim::scenario::{Latency, Reorder, Timing};
use lightcone_sim::{Ns, Scenario, decimal};
use yew::prelude::*;

use crate::sandbox::panels::setup::picture::picture;
use crate::sandbox::panels::setup::row::{Form, Row, no_number, ppm, share, whole};
use crate::state::words;

pub fn timing(form: &Form<'_>) -> Html {
    let timing = form.scenario.network.timing;
    let value = match timing {
        Timing::Asynchronous => "asynchronous",
        Timing::SemiSynchronous { .. } => "semi-synchronous",
        Timing::Synchronous { .. } => "synchronous",
    };
    let choices = [
        ("asynchronous", "asynchronous: no bound"),
        ("semi-synchronous", "semi-synchronous: within bounds"),
        ("synchronous", "synchronous: in rounds"),
    ];
    let pick = form.pick("timing", &choices, value, |new, chosen| {
        new.network.timing = match chosen {
            "semi-synchronous" => Timing::SemiSynchronous { unit: Ns::ms(30), c: 500, steps: Ns::ZERO },
            "synchronous" => Timing::Synchronous { round: Ns::ms(50) },
            _ => Timing::Asynchronous,
        }
    });
    let more = match timing {
        Timing::Asynchronous => Html::default(),
        Timing::SemiSynchronous { unit, c, steps } => html! {
            <>
                { form.row("delay at most", "no message takes longer", unit.to_string(), move |new, text| {
                    let unit = words::time(text)?;
                    new.network.timing = Timing::SemiSynchronous { unit, c, steps };
                    Ok(())
                }) }
                { form.row("least delay, %", "the shortest delay, as a share of the longest", share(c * 1_000), move |new, text| {
                    new.network.timing = Timing::SemiSynchronous { unit, c: ppm(text)? / 1_000, steps };
                    Ok(())
                }) }
                { form.row("step at most", "no step of a node takes longer; 0: steps take no time", steps.to_string(), move |new, text| {
                    let steps = words::time(text)?;
                    new.network.timing = Timing::SemiSynchronous { unit, c, steps };
                    Ok(())
                }) }
            </>
        },
        Timing::Synchronous { round } => {
            form.row("round", "what is sent in a round arrives at its end", round.to_string(), |new, text| {
                new.network.timing = Timing::Synchronous { round: words::time(text)? };
                Ok(())
            })
        }
    };
    html! { <>{ pick }{ more }</> }
}

/// Renders the latency settings. Only asynchronous timing has them, since the other models set their own delays.
pub fn latency(form: &Form<'_>) -> Html {
    if form.scenario.network.timing != Timing::Asynchronous {
        return Html::default();
    }
    let value = match &form.scenario.network.latency {
        Latency::Constant(_) => "constant",
        Latency::Uniform { .. } => "uniform",
        Latency::Exponential { .. } => "exponential",
        Latency::LogNormal { .. } => "log-normal",
        Latency::Pareto { .. } => "pareto",
        Latency::Empirical(_) => "empirical",
    };
    let choices = [
        ("constant", "always the same"),
        ("uniform", "uniform"),
        ("exponential", "exponential"),
        ("log-normal", "log-normal"),
        ("pareto", "Pareto: a heavy tail"),
        ("empirical", "as measured"),
    ];
    let pick = form.pick("latency", &choices, value, |new, chosen| {
        let (least, usual) = (least(&new.network.latency), Ns(new.network.latency.usual().0.max(1)));
        new.network.latency = match chosen {
            "constant" => Latency::Constant(usual),
            "exponential" => Latency::Exponential { min: least, mean: usual.max(least) },
            "log-normal" => Latency::LogNormal { median: usual, p99: Ns(usual.0.saturating_mul(5)) },
            "pareto" => Latency::Pareto { min: Ns(least.0.max(1)), shape: 1_500 },
            "empirical" => Latency::Empirical(vec![least.max(Ns(1)), usual, Ns(usual.0.saturating_mul(3))]),
            _ => Latency::Uniform { min: least, max: Ns(usual.0.saturating_mul(2)).max(least) },
        }
    });
    html! { <>{ pick }{ bounds(form) }{ picture(&form.scenario.network.latency) }</> }
}

/// The distribution's minimum latency, or half the median for a log-normal one.
fn least(latency: &Latency) -> Ns {
    match latency {
        Latency::Constant(span) => *span,
        Latency::Uniform { min, .. } | Latency::Exponential { min, .. } | Latency::Pareto { min, .. } => *min,
        Latency::LogNormal { median, .. } => Ns(median.0 / 2),
        Latency::Empirical(measured) => measured.iter().copied().min().unwrap_or(Ns(1)),
    }
}

fn span(
    form: &Form<'_>,
    (name, hint): (&'static str, &'static str),
    present: Ns,
    with: impl Fn(Ns) -> Latency + 'static,
) -> Html {
    form.row(name, hint, present.to_string(), move |new, text| {
        new.network.latency = with(words::time(text)?);
        Ok(())
    })
}

/// Renders the distribution's parameters. Moving one bound past the other moves both.
fn bounds(form: &Form<'_>) -> Html {
    const FROM: (&str, &str) = ("latency from", "a message takes at least this long");
    match form.scenario.network.latency.clone() {
        Latency::Constant(present) => {
            span(form, ("latency of all", "every message takes this long"), present, Latency::Constant)
        }
        Latency::Uniform { min, max } => html! {
            <>
                { span(form, FROM, min, move |min| Latency::Uniform { min, max: max.max(min) }) }
                { span(form, ("latency to", "a message takes at most this long"), max, move |max| Latency::Uniform { min: min.min(max), max }) }
            </>
        },
        Latency::Exponential { min, mean } => html! {
            <>
                { span(form, FROM, min, move |min| Latency::Exponential { min, mean: mean.max(min) }) }
                { span(form, ("latency, mean", "of all messages"), mean, move |mean| Latency::Exponential { min: min.min(mean), mean }) }
            </>
        },
        Latency::LogNormal { median, p99 } => html! {
            <>
                { span(form, ("latency, median", "half of all messages take less"), median, move |median| Latency::LogNormal { median, p99: p99.max(median) }) }
                { span(form, ("latency, 99 %", "one message in a hundred takes longer"), p99, move |p99| Latency::LogNormal { median: median.min(p99), p99 }) }
            </>
        },
        Latency::Pareto { min, shape } => html! {
            <>
                { span(form, FROM, min, move |min| Latency::Pareto { min, shape }) }
                { form.row("shape", "the smaller the shape, the heavier the tail: 1 message in 2^shape takes more than twice the minimum", (f64::from(shape) / 1e3).to_string(), move |new, text| {
                    let shape = decimal::read(text).ok_or_else(|| no_number(text, "a number such as 1.5"))?;
                    let shape = (shape * 1e3).round() as u32;
                    new.network.latency = Latency::Pareto { min, shape };
                    Ok(())
                }) }
            </>
        },
        Latency::Empirical(measured) => {
            let text: Vec<String> = measured.iter().map(|span| span.to_string().replace(' ', "")).collect();
            form.row(
                "latencies measured",
                "all values are equally likely: 10ms, 12ms, 90ms",
                text.join(", "),
                |new, text| {
                    let spans =
                        text.split([',', ';']).filter(|part| !part.trim().is_empty()).map(words::time);
                    new.network.latency = Latency::Empirical(spans.collect::<Result<_, _>>()?);
                    Ok(())
                },
            )
        }
    }
}

pub fn places(form: &Form<'_>) -> Html {
    let places = &form.scenario.network.places;
    let pairs = (0..places.len()).flat_map(|index| (0..index).map(move |before| (before, index)));
    let row = |(before, index): (usize, usize)| {
        let present = places[index].away.get(before).copied().unwrap_or_default();
        let old = form.scenario.clone();
        let put = Rc::new(move |text: &str| {
            let (span, mut new) = (words::time(text)?, (*old).clone());
            let away = &mut new.network.places[index].away;
            away.resize(away.len().max(before + 1), Ns::ZERO);
            away[before] = span;
            Ok(new)
        });
        let label = format!("{} to {}", places[before].name, places[index].name);
        let hint = "one way, added to the usual latency";
        let row = Row { name: "away".into(), label: label.clone(), hint, text: present.to_string(), put };
        html! { <key={label}>{ row.html(form) }</> }
    };
    pairs.map(row).collect()
}

fn percent_row(
    form: &Form<'_>,
    (name, hint): (&'static str, &'static str),
    present: u32,
    put: fn(&mut Scenario, u32),
) -> Html {
    form.row(name, hint, share(present), move |new, text| {
        put(new, ppm(text)?);
        Ok(())
    })
}

/// Parses an optional limit. Empty or "any" gives `None`, and an overflow gives `most`.
fn parse_optional_limit<T: TryFrom<u64>>(text: &str, most: T) -> Result<Option<T>, String> {
    match text.trim() {
        "" | "any" => Ok(None),
        number => whole(number).map(|number| Some(T::try_from(number).unwrap_or(most))),
    }
}

pub fn mishaps(form: &Form<'_>) -> Html {
    let network = &form.scenario.network;
    let reorder = network.reorder.unwrap_or_default();
    let any = |number: Option<String>| number.unwrap_or_else(|| "any".to_owned());
    let shares = html! {
        <>
            { percent_row(form, ("lost, %", "the percentage of messages that are lost"), network.loss_ppm, |new, ppm| new.network.loss_ppm = ppm) }
            { percent_row(form, ("twice, %", "the percentage of messages that arrive twice"), network.duplicate_ppm, |new, ppm| new.network.duplicate_ppm = ppm) }
            { percent_row(form, ("altered, %", "the percentage of messages that are altered on their way"), network.corrupt_ppm, |new, ppm| new.network.corrupt_ppm = ppm) }
        </>
    };
    if network.timing != Timing::Asynchronous {
        return shares;
    }
    html! {
        <>
            { shares }
            { percent_row(form, ("held back, %", "the percentage of messages that are held back, so that others overtake them"), reorder.ppm, |new, ppm| {
                let by = new.network.reorder.map_or(Ns::ms(50), |reorder| reorder.by);
                new.network.reorder = (ppm > 0).then_some(Reorder { ppm, by });
            }) }
            if reorder.ppm > 0 {
                { form.row("held back by", "for at most this long", reorder.by.to_string(), |new, text| {
                    let by = words::time(text)?;
                    new.network.reorder = new.network.reorder.map(|reorder| Reorder { by, ..reorder });
                    Ok(())
                }) }
            }
            { form.row("bytes a second", "what each direction of a link carries; “any”: no bound", any(network.bandwidth.map(|bytes| bytes.to_string())), |new, text| {
                new.network.bandwidth = parse_optional_limit(text, u64::MAX)?;
                Ok(())
            }) }
            if network.bandwidth.is_some() {
                { form.row("waiting at most", "when the sender's queue is full, further messages are lost; “any”: no bound", any(network.queue.map(|most| most.to_string())), |new, text| {
                    new.network.queue = parse_optional_limit(text, u32::MAX)?;
                    Ok(())
                }) }
            }
        </>
    }
}

pub fn faults(form: &Form<'_>) -> Html {
    const KINDS: [(RandomFaultKind, &str, &str, &str); 8] = [
        (
            RandomFaultKind::Crash,
            "a crash every",
            "a crash lasts up to",
            "at one server; it starts again from its disk",
        ),
        (
            RandomFaultKind::Amnesia,
            "amnesia every",
            "amnesia lasts up to",
            "at one server: a crash that loses the disk",
        ),
        (RandomFaultKind::Pause, "a pause every", "a pause lasts up to", "at one server"),
        (
            RandomFaultKind::Suspend,
            "machine suspended every",
            "suspended for up to",
            "at one server: it freezes, and so do its clocks",
        ),
        (
            RandomFaultKind::Slow,
            "slow steps every",
            "steps are slow for up to",
            "at one server: incoming messages wait meanwhile",
        ),
        (
            RandomFaultKind::Cut,
            "a cut every",
            "a cut lasts up to",
            "on one direction of one link between servers",
        ),
        (
            RandomFaultKind::Clock,
            "a clock set every",
            "a clock is set by up to",
            "at one server, ahead or behind",
        ),
        (
            RandomFaultKind::Byzantine,
            "lies every",
            "lies last up to",
            "at one server, which tells nodes different things, or is silent",
        ),
    ];
    KINDS.into_iter().map(|(what, often, long, where_)| fault(form, what, (often, long), where_)).collect()
}

fn fault(
    form: &Form<'_>,
    what: RandomFaultKind,
    (often, long): (&'static str, &'static str),
    hint: &'static str,
) -> Html {
    let of = move |new: &Scenario| new.faults.iter().position(|fault| fault.what == what);
    let present = of(form.scenario).map(|index| &form.scenario.faults[index]);
    let every = present.map_or_else(|| "never".to_owned(), |fault| fault.every.to_string());
    let rate = form.row(often, hint, every, move |new, text| {
        let every = match text.trim() {
            "" | "never" => None,
            time => {
                Some(words::time(time).map_err(|_| no_number(time, "a mean time such as 5s, or “never”"))?)
            }
        };
        match (every, of(new)) {
            (None, Some(index)) => new.remove_fault(index),
            (None, None) => {}
            (Some(every), Some(index)) => new.faults[index].every = every,
            (Some(every), None) => {
                let step = if what == RandomFaultKind::Slow { Ns::ms(20) } else { Ns::ZERO };
                new.faults.push(Fault { what, every, min: Ns::ms(50), max: Some(Ns::ms(500)), step });
            }
        }
        Ok(())
    });
    let span = present.map(|fault| {
        let text = fault.max.map_or_else(|| "ever".to_owned(), |max| max.to_string());
        form.row(long, "“ever”: to the end of the run", text, move |new, text| {
            let max = match text.trim() {
                "" | "ever" => None,
                time => Some(words::time(time)?),
            };
            if let Some(index) = of(new) {
                let fault = &mut new.faults[index];
                (fault.max, fault.min) = (max, fault.min.min(max.unwrap_or(fault.min)));
            }
            Ok(())
        })
    });
    let step = present.filter(|_| what == RandomFaultKind::Slow).map(|fault| {
        form.row(
            "a slow step takes",
            "each of its steps takes this long",
            fault.step.to_string(),
            move |new, text| {
                let step = words::time(text)?;
                if let Some(index) = of(new) {
                    new.faults[index].step = step;
                }
                Ok(())
            },
        )
    });
    html! { <key={often}>{ rate }{ span.unwrap_or_default() }{ step.unwrap_or_default() }</> }
}
