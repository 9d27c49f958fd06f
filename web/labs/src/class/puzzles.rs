//! The ladder of puzzles. The route `puzzles/NAME` leads to one of them in the sandbox.

use gloo::utils::window;
use lightcone_exercises::puzzle::{Rung, ladder};
use lightcone_web::base::site::Area;
use lightcone_web::routes::bar::site_bar;
use lightcone_web::sandbox::puzzle::attempts::{self, Attempt};
use lightcone_web::sandbox::puzzle::{address, moves};
use lightcone_web::state::storage::use_storage;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub name: Option<String>,
}

#[component]
pub fn Page(Props { name }: &Props) -> Html {
    let wanted = name.as_deref().map(Rung::named);
    use_effect_with(wanted.clone().flatten(), |rung| {
        rung.iter().for_each(|rung| _ = window().location().replace(&address(&rung.puzzle)));
    });
    // Puzzles are solved on another page, perhaps in another tab.
    use_storage();
    if let Some(Some(_)) = wanted {
        return html! { <main class="home-main"><h1>{ "Puzzles" }</h1><p role="status">{ "Opening the puzzle…" }</p></main> };
    }

    let attempts = attempts::recall();
    let rungs: Vec<Rung> = ladder().collect();
    let solved =
        rungs.iter().filter(|rung| attempts.get(rung.name).is_some_and(|it| it.best.is_some())).count();
    let group = |rungs: &[Rung]| {
        html! {
            <section class="chapter" aria-label={rungs[0].group}>
                <h2>{ rungs[0].group }</h2>
                <ol class="puzzles">{ for rungs.iter().map(|rung| row(rung, attempts.get(rung.name))) }</ol>
            </section>
        }
    };
    html! {
        <>
            { site_bar(Some(Area::Learn), html! { <a class="button quiet" href="#">{ "Labs" }</a> }) }
            <main class="home-main">
                <div class="strange" role="status">{ wanted.map(|_| html! { <p>{ "There is no such puzzle. Choose one from the list." }</p> }) }</div>
                <h1>{ "Puzzles" }</h1>
                <p class="home-lead">
                    { "You are the network. Lose messages, crash servers and skew clocks until a real protocol does damage. Take the puzzles in any order. The first teaches the controls. Each call, time-out, fault or wait is a move, but losing or delaying a message is free. The par is the shortest solution that we know. " }
                    <a href="#manual/moves/writing-a-puzzle">{ "You can write your own." }</a>
                </p>
                <p class="small">{ format!("You have solved {solved} of {}.", rungs.len()) }</p>
                <div>{ for rungs.chunk_by(|one, next| one.group == next.group).map(group) }</div>
            </main>
        </>
    }
}

fn row(Rung { number, puzzle, .. }: &Rung, attempt: Option<&Attempt>) -> Html {
    let (class, state) = match attempt.map(|it| &it.best) {
        Some(Some((count, _))) => ("good", format!("✓ {} · par {}", moves(*count), puzzle.par)),
        Some(None) => ("small", format!("begun · par {}", puzzle.par)),
        None => ("small", format!("par {}", puzzle.par)),
    };
    html! {
        <li>
            <a href={address(puzzle)}>
                <b>{ format!("{number}. {}", puzzle.title) }</b>
                <span>{ &puzzle.goal }</span>
                <span {class}>{ state }</span>
            </a>
        </li>
    }
}
