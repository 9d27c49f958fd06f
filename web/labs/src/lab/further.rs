//! The links at a lab's end to the demos of its protocol, and to its puzzles in the ladder.

use lightcone_exercises::puzzle::ladder;
use lightcone_protocols::all;
use lightcone_web::base::dom;
use lightcone_web::base::lazy::{self, Lazy};
use lightcone_web::sandbox::puzzle::address;
use yew::prelude::*;

use crate::base::course::LoadedLab;

lazy::chunk! {
    /// Takes the lab's id. This is a chunk because it needs the puzzles' texts.
    static PUZZLES: lab_puzzles(String) = |id| {
        let own = ladder().map(|rung| rung.puzzle).filter(|puzzle| puzzle.lab.as_ref() == Some(id));
        let item = |puzzle| html! { <li><a href={address(&puzzle)}>{ format!("Puzzle: {}", puzzle.title) }</a></li> };
        html! { <>{ for own.map(item) }</> }
    };
}

pub fn links(known: &LoadedLab) -> Option<Html> {
    let scenario = Some(&known.lab.scenario).filter(|it| it.features().has_protocol)?;
    let entry = all().iter().find(|entry| entry.name == scenario.protocol)?;
    let href = format!("{}#{}", dom::home(), entry.menu_link());
    Some(html! {
        <section aria-label="Try it yourself">
            <h3>{ "Try it yourself" }</h3>
            <ul>
                <li><a {href}>{ format!("Demos: {}", entry.title) }</a></li>
                <Lazy part={PUZZLES.with(known.id.to_string())} />
            </ul>
        </section>
    })
}
