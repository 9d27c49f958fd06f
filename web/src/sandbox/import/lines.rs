//! Previews an expression on log lines: matches are highlighted by group name, and skipped lines show the reason.

use lightcone_formats::import::preview::{Line, LineKind};
use yew::prelude::*;

/// The maximum number of bytes shown of a line.
const MAX_LINE_BYTES: usize = 1_000;

/// The CSS classes that colour and underline a capture group.
fn class(group: &str) -> &'static str {
    match group {
        "host" => "found found-host e0",
        "clock" => "found found-clock e1",
        "event" => "found found-event e2",
        "timestamp" | "date" => "found found-time e3",
        _ => "found found-other e4",
    }
}

pub fn legend(lines: &[Line]) -> Html {
    let mut names: Vec<&str> = Vec::new();
    for (name, _) in lines.iter().flat_map(|line| &line.groups) {
        if !names.contains(&name.as_str()) {
            names.push(name);
        }
    }
    let name = |name: &str| html! { <li key={name.to_owned()}><span class={class(name)}>{ name.to_owned() }</span></li> };
    html! { <ul class="log-legend" aria-label="Groups of the expression">{ for names.into_iter().map(name) }</ul> }
}

pub fn lines(lines: &[Line], sought: Option<u32>) -> Html {
    let line = |line: &Line| {
        let (kind, word) = match &line.kind {
            LineKind::Event => ("event", ""),
            LineKind::Blank => ("blank", ""),
            LineKind::Delimiter => ("delimiter", "another execution begins"),
            LineKind::Unread(why) => ("unread", why.as_str()),
        };
        let is_sought = (sought == Some(line.number)).then_some("true");
        html! {
            <li key={line.number} class={classes!("log-line", kind)} data-line={line.number.to_string()} aria-current={is_sought}>
                <span class="log-number">{ line.number }</span>
                <code translate="no">{ for parts(line) }</code>
                <span class="log-word" hidden={word.is_empty()}>{ word }</span>
            </li>
        }
    };
    html! { <ol class="log-lines">{ for lines.iter().map(line) }</ol> }
}

fn parts(line: &Line) -> Vec<Html> {
    let (mut parts, mut from) = (Vec::new(), 0);
    let end = (0..=line.text.len().min(MAX_LINE_BYTES))
        .rev()
        .find(|&end| line.text.is_char_boundary(end))
        .unwrap_or(0);
    for (name, range) in &line.groups {
        let (begin, until) = (range.start.min(end), range.end.min(end));
        parts.push(Html::from(line.text[from.min(begin)..begin].to_owned()));
        parts.push(html! { <span class={class(name)} title={name.clone()}>{ line.text[begin..until].to_owned() }</span> });
        from = until;
    }
    parts.push(Html::from(line.text[from..end].to_owned()));
    if end < line.text.len() {
        parts.push(Html::from("…"));
    }
    parts
}
