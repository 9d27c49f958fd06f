//! The servers' state as pictures that can be typed into. Colours, logs and omitted values come from the run at time 0.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::LogItem;
use lightcone_sim::protocol::given::place;
use lightcone_sim::{NodeId, Ns};
use yew::prelude::*;

use crate::base::dom;
use crate::render::epoch;
use crate::sandbox::panels::start::draft::Draft;
use crate::state::run::Run;

/// The number of rows shown. A scenario file can give the state of more servers.
pub(crate) const SERVERS_MAX: u16 = 26;
const ENTRIES_SHOWN: u64 = 100;

/// A column: (the field's name in `Given`, the column's heading, the field's name in the server's `View`).
type Column = (&'static str, &'static str, &'static str);

fn columns(protocol: &str) -> &'static [Column] {
    match protocol {
        "raft" => &[
            ("role", "leader", ""),
            ("term", "term", "currentTerm"),
            ("vote", "voted for", "votedFor"),
            ("commit", "commit index", "commitIndex"),
            ("log", "log", ""),
        ],
        "paxos" => &[
            ("promised", "promised", "promised"),
            ("accepted", "accepted", "accepted"),
            ("next", "next ballot", ""),
        ],
        _ => &[("log", "log", "")],
    }
}

pub fn help(protocol: &str) -> &'static str {
    match protocol {
        "raft" => {
            "Type a log as its terms, “1 1 2”, or with commands, “1:x=3 2:y=5”. A vote is a server or “none”. Values in dashed boxes follow from the rest."
        }
        "paxos" => {
            "Type a ballot as a number, “2”, or with its proposer, “2.A”. An accepted value comes with its ballot: “tea 2”. A promise may be “none”. Values in dashed boxes follow from the rest."
        }
        _ => {
            "The coordinator A logs start-2pc (optional), then commit or abort, then end. A participant logs yes (or prepare), then commit or abort. Type records with their transaction: “yes t1, commit t1”."
        }
    }
}

pub struct Table<'a> {
    pub draft: &'a UseStateHandle<Draft>,
    /// The run of the latest draft that had no error.
    pub run: Option<Run>,
    pub error: Option<&'a str>,
}

impl Table<'_> {
    pub fn editing<E: 'static>(&self, change: impl Fn(&mut Draft, E) + 'static) -> Callback<E> {
        let draft = self.draft.clone();
        Callback::from(move |event| {
            let mut changed = (*draft).clone();
            change(&mut changed, event);
            draft.set(changed);
        })
    }

    pub fn html(&self) -> Html {
        let columns = columns(&self.draft.base.protocol);
        let row = |server: NodeId| {
            let onchange =
                self.editing(move |draft, event: Event| draft.set_down(server, dom::ticked(&event)));
            html! {
                <tr>
                    <th scope="row">{ server.to_string() }</th>
                    <td><input type="checkbox" aria-label={format!("{server}: down")} checked={self.draft.is_down(server)} {onchange} /></td>
                    { for columns.iter().map(|&column| html! { <td data-field={column.0}>{ self.cell(server, column) }</td> }) }
                </tr>
            }
        };
        html! {
            <table class="given-table">
                <thead>
                    <tr>
                        <td></td><th scope="col">{ "down" }</th>
                        { for columns.iter().map(|&(field, heading, _)| html! { <th scope="col" data-field={field}>{ heading }</th> }) }
                    </tr>
                </thead>
                <tbody>{ for self.draft.servers().take(usize::from(SERVERS_MAX)).map(row) }</tbody>
            </table>
        }
    }

    fn cell(&self, server: NodeId, (field, heading, viewed): Column) -> Html {
        let (label, value) = (format!("{server}: {heading}"), self.draft.given.get(server, field).to_owned());
        if field == "role" {
            let onchange = self.editing(move |draft, event: Event| {
                draft.given.set(server, field, if dom::ticked(&event) { "leader" } else { "" });
            });
            return html! { <input type="checkbox" aria-label={label} checked={value.eq_ignore_ascii_case("leader")} {onchange} /> };
        }
        let is_wrong = self.error.is_some_and(|error| error.starts_with(&place(server, field)));
        let oninput = self
            .editing(move |draft, event: InputEvent| draft.given.set(server, field, &dom::written(&event)));
        let omitted = if field == "log" { "empty" } else { "–" };
        let placeholder = self.viewed(server, viewed).unwrap_or_else(|| omitted.to_owned());
        let entries = if field == "log" && !is_wrong { self.log(server) } else { Vec::new() };
        html! {
            <div class={classes!("given-cell", epoch::class(self.epoch(server, field)))}>
                <input type="text" aria-label={label} {value} {placeholder} {oninput} aria-invalid={is_wrong.then_some("true")}
                    autocomplete="off" autocapitalize="off" spellcheck="false" />
                <div class="given-log" aria-hidden="true">{ for entries.iter().map(|item| self.entry(item)) }</div>
            </div>
        }
    }

    fn viewed(&self, server: NodeId, name: &str) -> Option<String> {
        let view = self.run.as_ref()?.session().node(server, Key::end_of(Ns::ZERO))?.view?;
        view.fields.into_iter().find(|field| field.name == name).map(|field| field.value)
    }

    fn epoch(&self, server: NodeId, field: &str) -> Option<u64> {
        let (session, now) = (self.run.as_ref()?.session(), Key::end_of(Ns::ZERO));
        if field == "term" {
            return session.node(server, now)?.status?.epoch;
        }
        session.simulation().pictures(server, now).iter().find(|picture| picture.name == field)?.epoch
    }

    fn log(&self, server: NodeId) -> Vec<LogItem> {
        let log = self
            .run
            .as_ref()
            .and_then(|run| run.session().log(server, Key::end_of(Ns::ZERO), 0, ENTRIES_SHOWN));
        log.map(|log| log.items).unwrap_or_default()
    }

    fn entry(&self, item: &LogItem) -> Html {
        let term = item.epoch.filter(|_| self.draft.base.protocol == "raft");
        html! {
            <span class={classes!(epoch::class(item.epoch), item.committed.then_some("given-committed"))}>
                if let Some(term) = term { <b>{ term }</b> }
                if item.text != "no-op" { { &item.text } }
            </span>
        }
    }
}
