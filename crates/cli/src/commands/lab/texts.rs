//! `lightcone lab texts`: a lab's text as plain HTML. The page shows it until the WebAssembly program has loaded.
//!
//! The elements and classes are those of the page itself (`web/labs/src/lab/page.rs`), so nothing moves when the
//! program takes over. `web/labs/first.js` puts them into the page.

use std::path::Path;

use lightcone_diagram::escape_markup;
use lightcone_diagram::typeface::{FACES, NAME};
use lightcone_labs::{self as labs, Block, CHAPTERS, Inline, Lab, Step, Target, TaskKind, course};
use lightcone_sim::ProtocolEntry;
use serde_json::{Value, json};

use crate::failure::{Code, Failure};
use crate::files::{Files, earlier};

use super::bad;

/// The number of seeds for shuffling a question's choices. `first.js` gives each reader one of them.
const SHUFFLE_SEED_COUNT: u32 = 24;

pub(super) fn write(registry: &[ProtocolEntry], folder: &Path, files: &Files) -> Result<Code, Failure> {
    let put = |name: &str, text: String| files.put(&folder.join(name), text, earlier::page_file);
    put("course.html", list())?;
    put("typeface.json", typeface())?;
    for (id, text) in labs::catalog() {
        let lab = labs::read(&id, text, registry).map_err(bad)?;
        put(&format!("{id}.html"), steps(&id, &lab))?;
    }
    Ok(Code::Fine)
}

/// Returns the font faces that cover ASCII, as JSON arguments for JavaScript's `FontFace`. The other faces are twice as
/// large, and load with the WebAssembly program.
pub(super) fn typeface() -> String {
    let basic = FACES.iter().filter(|face| face.range.starts_with("U+20-"));
    let faces = basic.map(|face| json!({ "family": NAME, "weight": face.weight, "unicodeRange": face.range, "woff2": face.woff2 }));
    Value::from_iter(faces).to_string()
}

pub(super) fn list() -> String {
    let card = |lab: &labs::Summary| {
        let (id, title, lead) =
            (escape_markup(&lab.id), escape_markup(&lab.title), escape_markup(lab.lead()));
        format!(
            "<li class=\"card-ahead\"><div class=\"thumbnail\"><img src=\"../figures/{id}/cover.svg\" alt=\"\" loading=\"lazy\" width=\"520\" height=\"290\"></div>\
             <div class=\"card-text\"><h3><a href=\"#{id}\">{title}</a></h3><p class=\"card-claim\">{lead}</p></div></li>\n"
        )
    };
    let chapter = |name: &&str| {
        let cards: String = course().iter().filter(|lab| lab.chapter == *name).map(card).collect();
        let head = format!("<div class=\"chapter-head\"><h2>{}</h2></div>", escape_markup(name));
        if cards.is_empty() {
            String::new()
        } else {
            format!("<section class=\"chapter\">{head}<ul class=\"cards\">\n{cards}</ul></section>\n")
        }
    };
    CHAPTERS.iter().map(chapter).collect()
}

pub(super) fn steps(id: &str, lab: &Lab) -> String {
    (0..lab.steps.len()).map(|index| step(id, lab, index)).collect()
}

fn step(id: &str, lab: &Lab, index: usize) -> String {
    let Some(step) = lab.steps.get(index) else { return String::new() };
    let (title, chapter, heading) =
        (escape_markup(&lab.title), escape_markup(&lab.chapter), escape_markup(&step.title));
    let (number, count) = (index + 1, lab.steps.len());
    let protocol = escape_markup(&lab.scenario.protocol);
    let intro = match index {
        0 => format!("<p class=\"claim\">{}</p>{}", emphasis_to_html(lab.lead()), blocks(&lab.intro)),
        _ => String::new(),
    };
    // Omit the text that follows a question or task, because it would give away the answer.
    let after = if step.prediction.is_none() && step.task.is_none() {
        with_controls(step, true, 0)
    } else {
        String::new()
    };
    let first_part = step.pauses().first().map_or(0, |pause| pause.blocks);
    let mut text = with_controls(step, false, first_part) + &task_html(step) + &after;
    if first_part > 0 {
        text = blocks(&step.prose[..first_part]) + &folded_aside("Show the whole step", &text);
    }
    let to = |is_there: bool, number: usize, word: &str, class: &str| match is_there {
        true => format!("<a class=\"button{class}\" href=\"#{id}/{number}\">{word}</a>"),
        false => format!("<span class=\"button{class}\" aria-disabled=\"true\">{word}</span>"),
    };
    format!(
        "<section class=\"text\" aria-label=\"Text\" data-protocol=\"{protocol}\" data-step=\"{number}\">
<header class=\"text-top\"><a class=\"button quiet\" href=\"#\">Labs</a><span class=\"text-gap\"></span></header>
<div class=\"text-scroll\" tabindex=\"0\" role=\"group\" aria-label=\"Step\">
<h1>{title}</h1>
<div class=\"intro\">{intro}</div>
<p class=\"small step-count\">{chapter} · Step {number} of {count}</p>
<h2>{heading}</h2>
{text}
</div>
<nav class=\"steps\" aria-label=\"Steps\">{}<span class=\"dots\"></span>{}</nav>
</section>\n",
        to(index > 0, index, "Back", ""),
        to(number < count, number + 1, "Continue", " strong"),
    )
}

fn task_html(step: &Step) -> String {
    let mut html = String::new();
    if let Some(prediction) = &step.prediction {
        html += &format!(
            "<section class=\"ask\"><h3>What do you think?</h3><p class=\"question\">{}</p>{}</section>",
            emphasis_to_html(&prediction.question),
            choices(prediction)
        );
    }
    // A task appears only after its step's question is answered.
    if let Some(task) = step.task.as_ref().filter(|_| step.prediction.is_none()) {
        let sort = if task.kind == TaskKind::Action { "Try it" } else { "Task" };
        html += &format!(
            "<section class=\"ask\"><h3>{sort}</h3><p class=\"question\">{}</p></section>",
            emphasis_to_html(&task.goal)
        );
    }
    html
}

/// Renders a question's choices in the fixed order that lectures and handouts use. The attribute `data-orders` holds
/// one permutation of them per seed.
fn choices(question: &labs::Prediction) -> String {
    if let Some(instruction) = question.instruction() {
        return format!("<p class=\"small\">{}</p>", escape_markup(&instruction));
    }
    let shown = question.for_audience();
    let item = |(number, (_, choice)): (usize, &(usize, &labs::Choice))| {
        format!(
            "<li><div class=\"choice\"><span class=\"choice-number\">{number}</span><span>{}</span></div></li>",
            emphasis_to_html(&choice.text)
        )
    };
    let order = |seed| {
        let places = question
            .shuffled(seed)
            .into_iter()
            .filter_map(|(index, _)| shown.iter().position(|it| it.0 == index));
        places.map(|place| place.to_string()).collect::<Vec<_>>().join(",")
    };
    let orders = (0..SHUFFLE_SEED_COUNT).map(order).collect::<Vec<_>>().join(" ");
    let items: String = (1..).zip(&shown).map(item).collect();
    format!("<ol class=\"choices\" data-orders=\"{orders}\">{items}</ol>")
}

/// Renders `step.after` if `is_after`, otherwise `step.prose`. Controls appear as static text with their initial
/// setting. The first `skipped` blocks are left out.
fn with_controls(step: &Step, is_after: bool, skipped: usize) -> String {
    let prose = if is_after { &step.after } else { &step.prose };
    let (mut html, mut done) = (String::new(), skipped);
    for control in step.controls.iter().filter(|control| control.is_after == is_after) {
        let (label, setting) =
            (escape_markup(&control.label), escape_markup(&control.settings[control.initial].name));
        let index = control.index.max(done);
        html += &with_asides(&prose[done..index], Some(step));
        html += &format!(
            "<div class=\"lab-controls\"><div class=\"lab-control\"><div class=\"control-row\"><span class=\"control-label\">{label}</span><span>{setting}</span></div></div></div>"
        );
        done = index;
    }
    html + &with_asides(&prose[done..], Some(step))
}

fn folded_aside(label: &str, html: &str) -> String {
    format!("<details class=\"aside\"><summary>{label}</summary>{html}</details>")
}

fn blocks(prose: &[Block]) -> String {
    with_asides(prose, None)
}

fn with_asides(prose: &[Block], step: Option<&Step>) -> String {
    let block = |block: &Block| match block {
        Block::Paragraph(content) => format!("<p>{}</p>", inlines(content)),
        Block::Heading(content) => format!("<h3>{}</h3>", inlines(content)),
        Block::Quote(content) => format!("<blockquote>{}</blockquote>", blocks(content)),
        Block::Code(text) => format!("<pre><code translate=\"no\">{}</code></pre>", escape_markup(text)),
        Block::List { ordered, items } => {
            let items: String = items.iter().map(|item| format!("<li>{}</li>", blocks(item))).collect();
            let tag = if *ordered { "ol" } else { "ul" };
            format!("<{tag}>{items}</{tag}>")
        }
    };
    let block = |one: &Block| match step.and_then(|step| step.aside(one)) {
        Some(label) => folded_aside(label, &block(one)),
        None => block(one),
    };
    if prose.is_empty() {
        return String::new();
    }
    format!("<div class=\"blocks\">{}</div>", prose.iter().map(block).collect::<String>())
}

fn inlines(content: &[Inline]) -> String {
    let inline = |inline: &Inline| match inline {
        Inline::Text(text) => escape_markup(text),
        Inline::Code(text) => format!("<code translate=\"no\">{}</code>", escape_markup(text)),
        Inline::Emphasis(content) => format!("<em>{}</em>", inlines(content)),
        Inline::Strong(content) => format!("<strong>{}</strong>", inlines(content)),
        Inline::Mark(_) => String::new(),
        Inline::Link { to, content } => match to {
            Target::Lab(_) if content.is_empty() => String::new(),
            Target::Lab(id) => format!("<a href=\"#{}\">{}</a>", escape_markup(id), inlines(content)),
            Target::Web(address) => {
                format!(
                    "<a href=\"{}\" target=\"_blank\" rel=\"noopener\">{}</a>",
                    escape_markup(address),
                    inlines(content)
                )
            }
            // Render these links as plain spans: they point into the run, which has not loaded yet.
            Target::Moment(_) | Target::Event(_) | Target::Focus(_) => {
                format!("<span class=\"spot\">{}</span>", inlines(content))
            }
        },
    };
    content.iter().map(inline).collect()
}

/// Escapes `text` and renders both Markdown emphasis and code spans as `<em>`.
fn emphasis_to_html(text: &str) -> String {
    let parts = text.split(['*', '`']).enumerate();
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => escape_markup(part),
        _ => format!("<em>{}</em>", escape_markup(part)),
    };
    parts.map(part).collect()
}
