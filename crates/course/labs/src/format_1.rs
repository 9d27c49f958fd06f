//! Migrates a lab of format 1, which has no marks, by guessing them from its words. Released labs rely on these rules,
//! so they do not change.

use std::slice;

use crate::asides::Aside;
use crate::lab::{Choice, Lab, Step, Task};
use crate::marks::Markup;
use crate::prose::{Block, Inline, Target, append, paragraphs, plain};
use crate::tools::TOOLS;

/// These verbs mark a direction only as an imperative at the start of a sentence. "A user clicks twice" is narration.
const GESTURES: [&str; 4] = ["click ", "press ", "drag ", "select "];
const PAGE_PARTS: [&str; 6] = [
    "the button ",
    "the panel ",
    "the slider",
    "below the diagram",
    "the list *Next*",
    "*Choose the next message*",
];

pub(crate) fn migrate(lab: &mut Lab) {
    mark_directions(&mut lab.intro, false);
    for step in &mut lab.steps {
        let unmarked = step.clone();
        mark_asides(&mut step.prose, &unmarked);
        mark_asides(&mut step.after, &unmarked);
        add_named_tools(step);

        let has_controls = !step.controls.is_empty();
        mark_directions(&mut step.prose, has_controls);
        mark_directions(&mut step.after, has_controls);
        step.mark_texts(|text| with_directions(&[Inline::Text(text.to_owned())], has_controls));
    }
}

fn mark_directions(blocks: &mut [Block], has_controls: bool) {
    for block in blocks {
        match block {
            Block::Paragraph(content) => {
                if let Some(marked) = with_directions(content, has_controls) {
                    *content = marked;
                }
            }
            Block::Quote(blocks) => mark_directions(blocks, has_controls),
            Block::List { items, .. } => {
                items.iter_mut().for_each(|item| mark_directions(item, has_controls))
            }
            Block::Code(_) | Block::Heading(_) => {}
        }
    }
}

/// The paragraph with its directions marked, if it has any.
fn with_directions(content: &[Inline], has_controls: bool) -> Option<Vec<Inline>> {
    let mut marked = Vec::new();
    for mut sentence in sentences(content) {
        if is_direction(&sentence, has_controls) {
            sentence.insert(0, Inline::Mark(Markup::GuessedDirection));
            sentence.push(Inline::Mark(Markup::DirectionEnd));
        }
        sentence.into_iter().for_each(|inline| append(&mut marked, inline));
    }
    marked.contains(&Inline::Mark(Markup::DirectionEnd)).then_some(marked)
}

fn is_direction(sentence: &[Inline], has_controls: bool) -> bool {
    let mut text = plain(sentence);
    if let Some(initial) = text.get_mut(..1) {
        initial.make_ascii_lowercase();
    }

    let is_trial = text.starts_with("switch ")
        || text.contains(", and watch ")
        || (text.starts_with("try ") && !text.starts_with("try to "));
    (has_controls && is_trial) || is_gesture(&text) || PAGE_PARTS.iter().any(|part| text.contains(part))
}

/// Recognises "click it", "first click it" and "to crash A, click it".
fn is_gesture(sentence: &str) -> bool {
    let order = match sentence.split_once(' ') {
        Some(("first" | "then" | "or", rest)) => rest,
        Some(("to", rest)) => rest.split_once(", ").map_or(sentence, |(_, order)| order),
        _ => sentence,
    };
    GESTURES.iter().any(|gesture| order.starts_with(gesture))
}

/// Each sentence includes the space after it.
fn sentences(content: &[Inline]) -> Vec<Vec<Inline>> {
    let words = content.iter().flat_map(|inline| match inline {
        Inline::Text(text) => text.split_inclusive(' ').map(|word| Inline::Text(word.to_owned())).collect(),
        other => vec![other.clone()],
    });

    let mut sentences = Vec::new();
    let mut sentence = Vec::new();
    let mut text = String::new();
    for word in words {
        text += &plain(slice::from_ref(&word));
        sentence.push(word);
        if [". ", "? ", "! ", ".” ", ".) "].iter().any(|end| text.ends_with(end)) {
            sentences.push(std::mem::take(&mut sentence));
            text.clear();
        }
    }
    sentences.push(sentence);
    sentences
}

fn mark_asides(blocks: &mut [Block], step: &Step) {
    for block in blocks {
        let aside = aside(step, block);
        match block {
            Block::Quote(blocks) => mark_asides(blocks, step),
            Block::List { items, .. } => items.iter_mut().for_each(|item| mark_asides(item, step)),
            _ => {}
        }
        if let Some(aside) = aside {
            aside.mark(block);
        }
    }
}

fn aside(step: &Step, block: &Block) -> Option<Aside> {
    match block {
        Block::List { .. } if step.title == "Where this model differs" => Some(Aside::Differences),
        _ if step.prose.first() == Some(block) => None,
        Block::Paragraph(content) if content.iter().any(points_into_run) => None,
        Block::Paragraph(content) if content.iter().any(needs_terminal) => Some(Aside::Command),
        Block::Paragraph(content) => {
            let text = plain(content);
            let is_about_model = text.starts_with("The model") || text.starts_with("This model");
            let is_last = step.after.last().or(step.prose.last()) == Some(block);
            (is_about_model && (is_last || text.contains("leaves out"))).then_some(Aside::Limits)
        }
        _ => None,
    }
}

fn points_into_run(inline: &Inline) -> bool {
    matches!(inline, Inline::Link { to: Target::Moment(_) | Target::Event(_) | Target::Focus(_), .. })
}

/// Whether this is a `lightcone` command that needs a terminal. `lightcone explore` does not: the page runs it.
fn needs_terminal(inline: &Inline) -> bool {
    matches!(inline, Inline::Code(code) if code.starts_with("lightcone ") && !code.starts_with("lightcone explore "))
}

fn add_named_tools(step: &mut Step) {
    let Some(task) = &mut step.task else { return };
    let text = [paragraphs(&step.prose), texts(task), paragraphs(&step.after)].concat().join(" ");
    let named = TOOLS.iter().filter(|tool| tool.button.is_some_and(|label| names_button(&text, label)));
    task.tools.extend(named);
}

/// Whether `text` names the button `label`. *Crash and lose disk* and *Crash inside this event* do not count as naming
/// *Crash*.
fn names_button(text: &str, label: &str) -> bool {
    text.split(label).skip(1).any(|rest| !rest.starts_with(" and lose") && !rest.starts_with(" inside"))
}

fn texts(task: &Task) -> Vec<String> {
    let mut texts = vec![task.goal.clone()];
    texts.extend(task.hint.clone());
    texts.extend(task.late.clone());
    texts.extend(task.misses.iter().map(|miss| miss.say.clone()));
    texts
}

/// The default for `ordered`. True if three or more choices form a rising or falling numeric scale, or one refers to
/// "the above".
pub(crate) fn look_ordered(choices: &[Choice]) -> bool {
    let first_number = |choice: &Choice| {
        let mut words = choice.text.split([' ', ':', ',', '=', '%']);
        words.find_map(|word| word.parse::<f64>().ok())
    };
    let numbers: Vec<f64> = choices.iter().map(first_number).collect::<Option<_>>().unwrap_or_default();
    let is_scale = numbers.is_sorted_by(|a, b| a < b) || numbers.is_sorted_by(|a, b| a > b);
    (numbers.len() > 2 && is_scale) || choices.iter().any(|choice| choice.text.contains("the above"))
}
