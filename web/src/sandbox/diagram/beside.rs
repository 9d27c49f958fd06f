//! A second diagram: another branch, or another log, with the differences highlighted in both.

use std::rc::Rc;

use lightcone_diagram::differences::{Differences, Stretch, Texts};
use lightcone_diagram::overlay::RunPair;
use lightcone_diagram::slower::slower;
use lightcone_sim::NodeId;
use yew::prelude::*;

use crate::base::hooks::store::{Handle, use_own_store};
use crate::base::icons::Sign;
use crate::base::lazy;
use crate::base::parts::button::Button;
use crate::sandbox::diagram::compared::compared;
use crate::sandbox::diagram::other::{Compared, Elsewhere, use_other, use_theirs, use_together};
use crate::sandbox::diagram::pane::{LanesOf, Pane};
use crate::sandbox::top::options::order;
use crate::state::actions::{Actions, Pop, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::doc::branches::Branch;
use crate::state::pick::Pick;
use crate::state::requests::{Request, use_request};
use crate::state::shown::Shown;
use crate::state::view_state::ViewState;
use crate::state::words;

/// The parts that only one of two compared runs has, for highlighting.
#[derive(Clone, Debug, PartialEq)]
pub struct Lit {
    pub name: AttrValue,
    pub stretches: Rc<Vec<Stretch>>,
}

#[derive(Clone, Properties, PartialEq)]
pub struct BesideProps {
    /// The branch shown in the second diagram.
    pub branch: Branch,
    /// The active branch.
    pub doc: Handle<OpenDocument>,
    pub view_state: Handle<ViewState>,
    /// The size of the smallest text.
    pub text_px: f64,
    pub narrow: bool,
    pub dark: bool,
    /// The selection in the active branch.
    pub pick: Option<Pick>,
    /// Receives the parts that only the active branch has.
    pub onlit: Callback<Option<Lit>>,
    /// Receives the selection in the second diagram.
    pub onelsewhere: Callback<Option<Elsewhere>>,
}

lazy::chunk! {
    /// The second diagram. Its playhead is synchronised with the main one in both directions.
    pub(crate) static BESIDE: beside(BesideProps) = |props| html! { <Beside ..props.clone() /> };
}

#[component]
fn Beside(props: &BesideProps) -> Html {
    let actions = use_actions();
    let (branch, doc) = (&props.branch, &props.doc);
    let other = use_other(branch, doc);
    let theirs = use_theirs(props.pick, &branch.name, &actions, &other, &props.onelsewhere);
    let pop = use_own_store(|| None::<Pop>);
    let shown = use_memo((), |()| Shown::default());
    let texts = use_state_eq(|| None::<Texts>);
    let found = use_memo((doc.run.clone(), other.run.clone(), *texts), {
        let (doc, other) = (doc.clone(), other.clone());
        move |&(.., texts)| {
            let (differences, texts) = with_both_sessions(&doc, &other, "", |two| match texts {
                Some(texts) => (Differences::of(two, texts), texts),
                None => Differences::of_logs(two),
            });
            (Compared(Rc::new(differences)), texts)
        }
    });
    let (differences, used) = (&found.0.0, found.1);
    let slower = use_memo((doc.run.clone(), other.run.clone()), {
        let (doc, other) = (doc.clone(), other.clone());
        move |_| with_both_sessions(&doc, &other, "", slower)
    });
    let together = use_together(doc, &other, Some(found.0.clone()));
    let names = [doc.branches.name().to_owned(), branch.name.clone()];
    let lit = use_memo((found.0.clone(), names), |(found, names)| {
        [0, 1].map(|run| Lit {
            name: names[run].clone().into(),
            stretches: Rc::new(found.0.only(run).collect()),
        })
    });
    use_effect_with(lit.clone(), {
        let onlit = props.onlit.clone();
        move |lit| {
            onlit.emit(Some(lit[0].clone()));
            move || onlit.emit(None)
        }
    });
    let place = use_state_eq(|| None::<usize>);
    use_effect_with((doc.scenario.clone(), other.scenario.clone(), used), {
        let place = place.setter();
        move |_| place.set(None)
    });
    let onstep = {
        let (actions, differences, place, theirs) =
            (actions.clone(), differences.clone(), place.setter(), theirs.store());
        let narrow = props.narrow;
        Callback::from(move |to: usize| {
            let Some(difference) = differences.list().get(to) else { return };
            place.set(Some(to));
            together.emit(difference.at);
            if narrow {
                // Select nothing: the event panel would crowd out both diagrams.
                return;
            }
            let event = |run: usize| difference.only[run].map(|only| Pick::Event(only.begin()));
            actions.pick.set(event(0));
            theirs.set(event(1).filter(|_| event(0).is_none()));
        })
    };
    let steps = use_steps(&onstep, *place, differences.list().len());
    let ontexts = {
        let texts = texts.setter();
        let next = if used == Texts::Whole { Texts::WithoutNumbers } else { Texts::Whole };
        Callback::from(move |_: MouseEvent| texts.set(Some(next)))
    };
    let compares_texts = doc.scenario.features().has_event_texts;
    let numbers = Button::new(Sign::Eye, "Ignore numbers in what happened", ontexts).text("Ignore numbers");
    let own = Actions { doc: other.store(), pick: theirs.store(), pop: pop.store(), ..actions.clone() };
    let lanes = compares_texts.then(|| lanes(&props.view_state, doc, differences));
    let summary = if doc.hides() {
        String::new()
    } else {
        with_both_sessions(doc, &other, &branch.name, |two| {
            let slower = slower.as_ref().as_ref().filter(|_| place.is_none());
            let slower = slower.map(|slower| slower.sentence(two.names) + " ").unwrap_or_default();
            slower + &describe_differences(differences, two, *place)
        })
    };
    html! {
        <div class="beside" role="region" aria-label={format!("Branch {}", branch.name)}>
            <div class="beside-head">
                <h2>{ branch.name.clone() }</h2>
                <p class="small beside-words" role="status" title={summary.clone()}>{ summary.clone() }</p>
                <span class="beside-steps" hidden={doc.hides()}>
                    { steps }
                    if compares_texts { { numbers.class("quiet").pressed(used == Texts::WithoutNumbers).html() } }
                </span>
                { compared(&actions, doc.editing().can_branch.then_some(false), branch.id, &branch.name) }
            </div>
            <ContextProvider<Actions> context={own}>
                <Pane doc={other.clone()} view_state={props.view_state.clone()} text_px={props.text_px} pick={*theirs} narrow={props.narrow} dark={props.dark} options_open=false shown={(*shown).clone()} lit={lit[1].clone()} {lanes} fixed=true />
            </ContextProvider<Actions>>
        </div>
    }
}

fn with_both_sessions<T>(
    doc: &OpenDocument,
    other: &OpenDocument,
    name: &str,
    then: impl FnOnce(RunPair<'_>) -> T,
) -> T {
    let (first, second) = (doc.run.session(), other.run.session());
    then(RunPair { first: &*first, second: &*second, names: [doc.branches.name(), name] })
}

/// The buttons and the keys that step through the differences.
#[hook]
fn use_steps(onstep: &Callback<usize>, index: Option<usize>, count: usize) -> Html {
    let step = |to: Option<usize>| to.filter(|&to| to < count).map(|to| onstep.reform(move |()| to));
    let before = step(index.and_then(|index| index.checked_sub(1)));
    let next = step(Some(index.map_or(0, |index| index + 1)));

    let requests = use_actions().requests;
    use_request(&requests, Request::Difference { is_back: true }, before.clone());
    use_request(&requests, Request::Difference { is_back: false }, next.clone());

    let button = |sign, label: &'static str, hint, step: Option<Callback<()>>| {
        let onclick = step.clone().unwrap_or_default().reform(drop);
        Button::new(sign, label, onclick).hint(hint).class("quiet").disabled(step.is_none())
    };
    html! {
        <>
            <span>{ button(Sign::Previous, "Previous difference", "X", before).html() }</span>
            <span>{ button(Sign::Next, "Next difference", "x", next).worded().html() }</span>
        </>
    }
}

/// Describes the number of differences, and the one at `index` (by default the first).
fn describe_differences(differences: &Differences, two: RunPair<'_>, index: Option<usize>) -> String {
    let list = differences.list();
    let index = index.filter(|&index| index < list.len());
    let Some(difference) = list.get(index.unwrap_or(0)) else { return "The same to the end.".to_owned() };
    let at = words::moment(two.first.trace(), difference.at[0].at);
    let count = match (index, list.len()) {
        (Some(index), all) => format!("Difference {} of {all}, at {at}", index + 1),
        (None, 1) => format!("One difference, at {at}"),
        (None, all) => format!("{all} differences, the first at {at}"),
    };
    format!("{count}. {}.", differences.sentence(two, difference))
}

/// Maps the first log's lane order, hidden lanes and groups onto the second log.
fn lanes(view_state: &ViewState, doc: &OpenDocument, differences: &Differences) -> LanesOf {
    let partner = |node: NodeId| differences.partner(0, node);
    let group = |group: &Vec<NodeId>| group.iter().copied().filter_map(partner).collect();
    LanesOf {
        order: order(view_state, doc).into_iter().filter_map(partner).collect(),
        hidden: view_state.view.hidden_nodes.iter().copied().filter_map(partner).collect(),
        groups: view_state.view.groups.iter().map(group).collect(),
    }
}
