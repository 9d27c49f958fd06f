//! The glossary: the definitions that labs show at a term's first use, each with the labs that are about it.

use lightcone_labs::{Summary, Term, course, glossary};
use lightcone_web::base::site::manual::{GLOSSARY, anchor, href};
use yew::prelude::*;

use super::element_id;

const MAX_LABS: usize = 3;

/// `sought` is the anchor of the term to mark.
pub fn page(sought: &str) -> Html {
    let initial = |term: &Term| name(term).chars().take(1).collect::<String>().to_uppercase();
    let letters =
        glossary().chunk_by(|one, other| initial(one) == initial(other)).filter_map(<[Term]>::first);
    let topics: Vec<_> =
        course().iter().map(|lab| (lab, format!("{}, {}", lab.title, lab.keywords.join(", ")))).collect();
    let entry = |term: &Term| {
        let labs = topics.iter().filter(|(_, topics)| term.place_in(topics).is_some()).take(MAX_LABS);
        let link = |lab: &Summary| html! { <a href={format!("#{}", lab.id)}>{ lab.title.clone() }</a> };
        html! {
            <div id={element_id(name(term))} class={(anchor(name(term)) == sought).then_some("sought")}>
                <dt>{ name(term).to_owned() }</dt>
                <dd>{ term.meaning.clone() }<span>{ for labs.map(|(lab, _)| link(lab)) }</span></dd>
            </div>
        }
    };
    html! {
        <>
            <h1>{ "Glossary" }</h1>
            <p>{ "The terms that the labs use, each in one sentence. The links lead to labs about the term." }</p>
            <nav class="glossary-letters" aria-label="Letters">
                { for letters.map(|term| html! { <a href={href(GLOSSARY, name(term))}>{ initial(term) }</a> }) }
            </nav>
            <dl class="glossary">{ for glossary().iter().map(entry) }</dl>
        </>
    }
}

fn name(term: &Term) -> &str {
    term.names.first().map_or("", String::as_str)
}
