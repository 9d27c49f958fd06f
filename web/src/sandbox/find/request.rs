//! Breaks a request's duration down into parts, each with its share and timing.

use lightcone_diagram::critical::{CriticalPath, Share, critical_path};
use lightcone_diagram::text::brief;
use lightcone_sim::ids::EventId;
use lightcone_sim::{Ns, Session};
use yew::prelude::*;

use crate::state::actions::use_actions;
use crate::state::pick::Pick;
use crate::state::run::Run;
use crate::state::words;

#[derive(Clone, Properties, PartialEq)]
pub struct RequestProps {
    pub run: Run,
    /// The event at which the request begins.
    pub request: EventId,
    pub pick: Option<Pick>,
}

#[component]
pub fn Request(props: &RequestProps) -> Html {
    let actions = use_actions();
    let path = use_memo((props.run.clone(), props.request), |(run, request)| {
        critical_path(&*run.session(), *request)
    });
    let Some(path) = &*path else {
        return html! { <p class="small">{ "There is no such request in this run." }</p> };
    };
    let session = props.run.session();
    let shares = path.shares();
    let most = shares.iter().map(|share| share.took).max().unwrap_or_default();
    let row = |share: &Share| {
        let pick = share.message.map_or(Pick::Event(share.event), Pick::Message);
        let class = classes!(
            "share-row",
            (share.took == most).then_some("most"),
            (props.pick == Some(pick)).then_some("picked")
        );
        let failed = session.spans().span(share.event).is_some_and(|span| span.failed);
        let whose = words::name(session.scenario(), share.event.node);
        let key = format!("{} {:?} {}", share.event, share.message, share.what);
        html! {
            <li {key}><button type="button" {class} onclick={actions.picking(Some(pick))}>
                <span class="share-what"><b translate="no">{ whose }</b>{ " " }{ &share.what }if failed { <em class="violated">{ " failed" }</em> }</span>
                <span class="share-took">{ brief(share.took) }</span>
                <span class="share-part">{ percent(share.took, path) }</span>
                <span class="share-times" aria-hidden="true">{ for share.times.iter().map(|&time| span_bar(path, time)) }</span>
            </button></li>
        }
    };
    html! {
        <div class="request" data-request={props.request.to_string()}>
            <p>{ summary(&*session, path, &shares) }</p>
            <ol aria-label="What it waited for">{ for shares.iter().map(row) }</ol>
        </div>
    }
}

fn summary(session: &dyn Session, path: &CriticalPath, shares: &[Share]) -> String {
    let name = |event: EventId| words::name(session.scenario(), event.node);
    let what = session.words(path.request).map_or_else(|| words::event(session, path.request), str::to_owned);
    let begin = match session.words(path.request) {
        Some(_) => format!("{what} at {} took {}", name(path.request), brief(path.lasted())),
        None => format!("{what}: answered after {}", brief(path.lasted())),
    };
    // Sum up repeats of the same work on the same host.
    let mut reasons: Vec<(&Share, u64, Ns)> = Vec::new();
    for share in shares {
        let is_same = |one: &Share| one.event.node == share.event.node && one.what == share.what;
        match reasons.iter_mut().find(|(one, ..)| is_same(one)) {
            Some((_, times, took)) => (*times, *took) = (*times + 1, *took + share.took),
            None => reasons.push((share, 1, share.took)),
        }
    }
    match reasons.iter().max_by_key(|&&(.., took)| took) {
        Some(&(most, times, took)) if reasons.len() > 1 => {
            let times = if times > 1 { format!("{times} × ") } else { String::new() };
            format!("{begin}, {} of it: {times}{} ({})", percent(took, path), most.what, name(most.event))
        }
        _ => begin,
    }
}

fn percent(took: Ns, path: &CriticalPath) -> String {
    let part = 100.0 * took.0 as f64 / path.lasted().0.max(1) as f64;
    if part < 1.0 { "< 1 %".to_owned() } else { format!("{part:.0} %") }
}

/// Renders a bar that locates a time span within the request.
fn span_bar(path: &CriticalPath, (from, to): (Ns, Ns)) -> Html {
    let part = |time: Ns| 100.0 * time.0 as f64 / path.lasted().0.max(1) as f64;
    let style = format!("left: {}%; width: {}%", part(from.since(path.from)), part(to.since(from)));
    html! { <i key={from.0.to_string()} ~style={style} /> }
}
