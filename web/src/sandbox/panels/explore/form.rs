//! The exploration form: starting point, property, network and allowed faults.

use std::rc::Rc;

use lightcone_explore::{Budgets, Limits, Network, ROLE, Shown, Strategy, Watched, supports};
use lightcone_models::{Askable, RunQuestion, assumes_synchrony, few};
use lightcone_sim::explored::LINEARIZABLE;
use lightcone_sim::given::Given;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Session;
use yew::prelude::*;

use crate::base::dom;
use crate::base::parts::pick_list::PickList;
use crate::state::words;

/// The distinct (field, value) pairs in the servers' states at the playhead.
type Situation = Vec<(String, String)>;

/// The form's input, with numbers still unparsed.
#[derive(Clone, Debug, PartialEq)]
pub struct Form {
    from: From,
    what: String,
    field: String,
    value: String,
    network: Network,
    /// Whether messages arrive before time-outs.
    is_synchronous: bool,
    /// The text of each field in `NUMBERS`.
    numbers: [String; NUMBERS.len()],
    symmetry: bool,
    por: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum From {
    /// At the playhead.
    Here,
    /// At the start of the full system.
    Start,
    /// At the start of a system reduced to a few nodes.
    Few,
}

impl From {
    const ALL: [(From, &'static str); 3] = [(From::Here, "here"), (From::Start, "start"), (From::Few, "few")];

    fn name(self) -> &'static str {
        From::ALL.iter().find(|(from, _)| *from == self).map_or("", |(_, name)| name)
    }
}

/// Indices into `NUMBERS`.
const TIMERS: usize = 1;
const CALLS: usize = 2;

/// The numeric fields: (label, tooltip, maximum).
const NUMBERS: [(&str, &str, u64); 12] = [
    ("servers that show it", "at once", 16),
    ("time-outs", "total timers that may fire; empty: no limit", 15),
    ("calls of each client", "taken from the workload, in addition to the script", 60),
    ("lost messages", "in all", 15),
    ("doubled messages", "in all", 15),
    ("crashes", "the disk stays", 15),
    ("crashes with amnesia", "the disk is lost", 15),
    ("crashes inside a step", "between two of its effects", 15),
    ("partitions", "each splits the servers in two", 15),
    ("lies", "a server sends a number that is off by one", 15),
    ("memory, MB", "the search stops at this limit", 3_000),
    ("steps at most", "empty: any number", 1_000_000),
];

/// The value of `Form::what` that checks all invariants.
const ALL: &str = "all";
/// The value of `Form::what` that searches for a value in a field of the servers' state.
const SHOWN: &str = "shown";

impl Form {
    /// Creates a form with defaults small enough for the search to finish.
    pub fn new(askable: Option<Askable>, scenario: &Scenario) -> Form {
        let is_much = askable.is_some_and(|askable| askable.grows) || !supports(scenario.node_set());
        // A synchronous search, which bounds message delays, cannot begin at the playhead.
        let is_synchronous = assumes_synchrony(&scenario.protocol);
        let timers = askable.and_then(|askable| askable.timers).map(|most| most.to_string());
        let calls = askable.map_or(0, |askable| askable.calls).to_string();
        let of = |place: usize| match place {
            0 => "2".to_owned(),
            TIMERS => timers.clone().unwrap_or_default(),
            CALLS => calls.clone(),
            10 => "600".to_owned(),
            11 => String::new(),
            _ => "0".to_owned(),
        };
        Form {
            from: if Given::of(scenario).is_some() {
                From::Start
            } else if is_much || is_synchronous {
                From::Few
            } else {
                From::Here
            },
            what: ALL.to_owned(),
            field: ROLE.to_owned(),
            value: String::new(),
            network: askable.map(|askable| askable.network).unwrap_or_default(),
            is_synchronous,
            numbers: std::array::from_fn(of),
            symmetry: false,
            por: false,
        }
    }

    fn number(&self, place: usize) -> Result<Option<u64>, String> {
        let (name, _, most) = NUMBERS[place];
        let text = self.numbers[place].trim();
        if text.is_empty() {
            return Ok(None);
        }
        match text.parse::<u64>() {
            Ok(number) if number <= most => Ok(Some(number)),
            _ => Err(format!(
                "“{}” is not a number from 0 to {most}, for {name}",
                text.chars().take(20).collect::<String>()
            )),
        }
    }

    fn small(&self, place: usize) -> Result<u8, String> {
        Ok(self.number(place)?.unwrap_or(0) as u8)
    }

    /// Parses the form into a question. `now` is the playhead.
    pub fn asking(&self, now: Key) -> Result<RunQuestion, String> {
        let watched = match self.what.as_str() {
            ALL => Watched::All,
            SHOWN if self.value.trim().is_empty() => {
                return Err(format!("enter a value for {}", self.field));
            }
            SHOWN => Watched::Shown(Shown {
                field: self.field.clone(),
                value: self.value.trim().to_owned(),
                servers: self.small(0)?.max(1),
            }),
            property => Watched::Only(property.to_owned()),
        };
        let budgets = Budgets {
            timers: self.number(TIMERS)?.map(|most| most as u8),
            drops: self.small(3)?,
            duplicates: self.small(4)?,
            crashes: self.small(5)?,
            amnesias: self.small(6)?,
            inside: self.small(7)?,
            cuts: self.small(8)?,
            lies: self.small(9)?,
        };
        let usual = Limits::default();
        let limits = Limits {
            bytes: self.number(10)?.unwrap_or(600) * 1_000_000,
            depth: self.number(11)?.map_or(usual.depth, |steps| steps as u32 + 1),
            ..usual
        };
        let calls = self.number(CALLS)?.unwrap_or(0) as u16;
        let strategy = Strategy { symmetry: self.symmetry, por: self.por, ..Strategy::default() };
        let (at, network) = ((self.from == From::Here).then_some(now.at), self.network);
        Ok(RunQuestion { at, calls, network, budgets, watched, limits, strategy })
    }

    pub const fn is_synchronous(&self) -> bool {
        self.is_synchronous
    }

    /// Describes the schedules that are searched.
    fn scope(&self) -> &'static str {
        if self.network == Network::Shared {
            "Messages arrive at once here. Tries every order in which timers fire"
        } else if self.is_synchronous {
            "Tries every order in which messages arrive in time and timers fire"
        } else {
            "Tries every order in which messages arrive and timers fire"
        }
    }

    /// The system to explore: the scenario, or a few of its servers.
    pub fn scenario(&self, scenario: &Rc<Scenario>) -> Rc<Scenario> {
        if self.from != From::Few {
            return scenario.clone();
        }
        Rc::new(few(scenario))
    }

    /// Returns a smaller search that is more likely to finish, and a description of the reduction.
    pub fn smaller(&self) -> Option<(Form, &'static str)> {
        let number = |place| self.number(place).ok().flatten();
        let with = |place: usize, number: &str| {
            let mut form = self.clone();
            form.numbers[place] = number.to_owned();
            form
        };
        match (number(TIMERS), number(CALLS)) {
            (None | Some(2..), _) => Some((with(TIMERS, "1"), "1 time-out in all")),
            (_, Some(2..)) => Some((with(CALLS, "1"), "1 call of each client")),
            _ if self.from != From::Few => Some((
                Form { from: From::Few, ..self.clone() },
                "few servers and one client, from their start",
            )),
            (_, Some(1)) => Some((with(CALLS, "0"), "no more calls of clients")),
            (Some(1), _) => Some((with(TIMERS, "0"), "no time-outs")),
            _ => None,
        }
    }

    /// Returns this search on a few servers, if the scenario has more nodes than the explorer supports.
    pub fn within_limits(&self, scenario: &Scenario) -> Option<Form> {
        let is_too_large = self.from != From::Few && !supports(scenario.node_set());
        is_too_large.then(|| Form { from: From::Few, ..self.clone() })
    }

    /// Returns this search with one call per client and one timeout, so that something can happen.
    pub fn busier(&self) -> Form {
        let mut form = self.clone();
        form.numbers[CALLS] = "1".to_owned();
        form.numbers[TIMERS] = "1".to_owned();
        form
    }

    pub fn at_playhead(&self) -> Form {
        Form { from: From::Here, ..self.clone() }
    }
}

pub fn situation(session: &dyn Session, now: Key) -> Situation {
    let mut seen = Situation::new();
    for node in session.trace().nodes().iter().filter(|node| !node.is_client()) {
        let Some(shows) = session.node(node, now) else { continue };
        seen.extend(shows.status.map(|status| (ROLE.to_owned(), status.role.to_owned())));
        let fields = shows.view.into_iter().flat_map(|view| view.fields);
        seen.extend(fields.map(|field| (field.name.to_owned(), field.value)));
    }
    let mut once = Situation::new();
    seen.into_iter().for_each(|pair| {
        if !once.contains(&pair) {
            once.push(pair)
        }
    });
    once
}

pub fn fields(
    form: &UseStateHandle<Form>,
    askable: &Askable,
    seen: &Situation,
    scenario: &Scenario,
    now: Key,
) -> Html {
    let put = |change: fn(&mut Form, String)| {
        let form = form.clone();
        Callback::from(move |text: String| {
            let mut new = (*form).clone();
            change(&mut new, text);
            form.set(new);
        })
    };
    let start = if Given::of(scenario).is_some() { "the given state" } else { "the start of all nodes" };
    let mut from: Vec<(AttrValue, AttrValue)> = vec![
        ("here".into(), format!("the playhead, {}", words::clock(now.at)).into()),
        ("start".into(), start.into()),
    ];
    let few = few(scenario);
    let client = if few.workload.clients > 0 { " and a client" } else { "" };
    from.push(("few".into(), format!("the start of {} servers{client}", few.nodes).into()));
    let servers = if form.from == From::Few { few.nodes } else { scenario.nodes };
    let mut what: Vec<(AttrValue, AttrValue)> = vec![(ALL.into(), "is any invariant violated?".into())];
    if askable.has_object {
        what.push((
            LINEARIZABLE.into(),
            "do clients get answers that no order of their calls explains?".into(),
        ));
    }
    what.extend(askable.properties.iter().map(|&name| (name.into(), format!("is {name} violated?").into())));
    what.push((SHOWN.into(), "do servers ever show …".into()));
    let networks: Vec<(AttrValue, AttrValue)> = Network::ALL
        .into_iter()
        .map(|network| (network.name().into(), network_words(network).into()))
        .collect();
    let number = |place: usize| number(form, place);
    html! {
        <>
            <p class="small">{ format!("{}, for {servers} servers.", form.scope()) }</p>
            <PickList label="from" choices={from} value={form.from.name()} onpick={put(|form, text| form.from = From::ALL.iter().find(|(_, name)| *name == text).map_or(From::Here, |(from, _)| *from))} name="explore from" />
            <PickList label="asked" choices={what} value={form.what.clone()} onpick={put(|form, text| form.what = text)} name="explore what" />
            if form.what == SHOWN {
                { shown(form, seen, &put) }
                { number(0) }
            }
            { number(1) }
            { tick(form, "messages arrive before time-outs (synchronous network)", "synchronous", form.is_synchronous, |form, is_on| form.is_synchronous = is_on) }
            <details>
                <summary>{ "What may go wrong, and limits" }</summary>
                { for (2..NUMBERS.len()).map(number) }
                <PickList label="network" choices={networks} value={form.network.name()} onpick={put(|form, text| form.network = text.parse().unwrap_or_default())} name="explore network" />
                { tick(form, "merge states that differ only in node names (symmetry)", "symmetry", form.symmetry, |form, is_on| form.symmetry = is_on) }
                { tick(form, "try independent steps in one order only (partial-order reduction)", "por", form.por, |form, is_on| form.por = is_on) }
            </details>
        </>
    }
}

fn tick(
    form: &UseStateHandle<Form>,
    words: &'static str,
    name: &'static str,
    is_on: bool,
    change: fn(&mut Form, bool),
) -> Html {
    let form = form.clone();
    let onchange = Callback::from(move |event: Event| {
        let mut new = (*form).clone();
        change(&mut new, dom::ticked(&event));
        form.set(new);
    });
    html! { <label class="tick"><input type="checkbox" name={format!("explore {name}")} checked={is_on} {onchange} /><span>{ words }</span></label> }
}

const fn network_words(network: Network) -> &'static str {
    match network {
        Network::Multiset => "any order, each once",
        Network::Set => "any order, any number of times",
        Network::Fifo => "in order on each link",
        Network::InboxSet => "any order, duplicates merged",
        Network::Shared => "seen at once",
    }
}

fn shown(
    form: &UseStateHandle<Form>,
    seen: &Situation,
    put: &impl Fn(fn(&mut Form, String)) -> Callback<String>,
) -> Html {
    let mut names: Vec<&String> = seen.iter().map(|(name, _)| name).collect();
    let mut once = Vec::new();
    names.retain(|name| {
        !once.contains(name) && {
            once.push(*name);
            true
        }
    });
    let choices: Vec<(AttrValue, AttrValue)> =
        names.iter().map(|name| (name.to_string().into(), name.to_string().into())).collect();
    let values = seen.iter().filter(|(name, _)| *name == form.field).map(|(_, value)| value);
    let onvalue = put(|form, text| form.value = text);
    html! {
        <>
            <PickList label="field" {choices} value={form.field.clone()} onpick={put(|form, text| form.field = text)} name="explore field" />
            <label class="value-row" title="as shown in a server's panel">
                <span>{ "shows" }</span>
                <input type="text" name="explore value" value={form.value.clone()} list="explore-values" oninput={Callback::from(move |event: InputEvent| onvalue.emit(dom::written(&event)))} />
            </label>
            <datalist id="explore-values">{ for values.map(|value| html! { <option value={value.clone()}></option> }) }</datalist>
        </>
    }
}

fn number(form: &UseStateHandle<Form>, place: usize) -> Html {
    let (name, hint, _) = NUMBERS[place];
    let wrong = form.number(place).err();
    let oninput = {
        let form = form.clone();
        Callback::from(move |event: InputEvent| {
            let mut new = (*form).clone();
            new.numbers[place] = dom::written(&event);
            form.set(new);
        })
    };
    html! {
        <div class="value-field" key={name}>
            <label class="value-row" title={hint}>
                <span>{ name }</span>
                <input type="text" inputmode="numeric" name={format!("explore {name}")} value={form.numbers[place].clone()} {oninput} aria-invalid={wrong.is_some().then_some("true")} />
            </label>
            <p class="wrong small" role="alert" hidden={wrong.is_none()}>{ wrong.unwrap_or_default() }</p>
        </div>
    }
}
