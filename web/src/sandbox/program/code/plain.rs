//! The plain field: a transparent text area over coloured, numbered lines. Undo is the browser's own.

use std::ops::Range;
use std::rc::Rc;

use gloo::utils::document;
use js_sys::{Function, Reflect};
use lightcone_protocols::javascript::{Style, styles};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement};
use yew::prelude::*;

use super::{CodeProps, Review};
use crate::base::dom;

const INDENT: &str = "  ";

#[derive(Properties, PartialEq)]
pub(super) struct PlainProps {
    pub code: CodeProps,
    pub review: Rc<Review>,
}

#[component]
pub(super) fn Plain(props: &PlainProps) -> Html {
    let PlainProps { code, review } = props;
    let lines = use_node_ref();
    let field = use_node_ref();
    let coloured = use_memo(code.text.clone(), |text| coloured(text));

    use_effect_with(code.wanted_lines(), {
        let lines = lines.clone();
        let field = field.clone();
        move |wanted| {
            // Scrolling would take the caret out of sight.
            let is_typing = field.cast::<web_sys::HtmlElement>().is_some_and(|field| dom::has_focus(&field));
            if let Some(lines) = lines.cast::<Element>().filter(|_| !is_typing) {
                for &number in wanted {
                    scroll_to_line(&lines, number);
                }
            }
        }
    });

    let line = |(number, pieces): (usize, &Pieces)| {
        let class = classes!(
            code.lit.contains(&number).then_some("code-lit"),
            (code.marked == Some(number)).then_some("code-marked"),
            (code.wrong == Some(number)).then_some("code-wrong"),
            review.warnings.iter().any(|warning| warning.line == number).then_some("code-warned"),
        );
        html! { <Line pieces={pieces.clone()} {class} /> }
    };
    let oninput = code.ontext.reform(|event: InputEvent| dom::written(&event));
    html! {
        <div class="code-sheet">
            <div class="code-lines" ref={lines} aria-hidden="true">{ for (1..).zip(coloured.iter()).map(line) }</div>
            <textarea ref={field} aria-label="Program" aria-description="Tab indents. Escape leaves the field." value={AttrValue::from(code.text.clone())}
                aria-invalid={code.wrong.map(|_| "true")} spellcheck="false" autocapitalize="off" autocomplete="off" autocorrect="off" {oninput} onkeydown={indent} />
        </div>
    }
}

/// Scrolls the field to a line. The page around it stays where it is, for example at a failure's report.
fn scroll_to_line(lines: &Element, number: usize) {
    let Ok(Some(line)) = lines.query_selector(&format!(":scope > :nth-child({number})")) else { return };
    let Ok(Some(scroller)) = lines.closest(".code-plain") else { return };

    let line = line.get_bounding_client_rect();
    let sight = scroller.get_bounding_client_rect();
    let distance = (line.bottom() - sight.bottom()).max(0.0).min(line.top() - sight.top());
    scroller.set_scroll_top(scroller.scroll_top() + distance.round() as i32);
}

/// A line split into runs of text, each with the CSS class of its colour.
type Pieces = Rc<[(String, &'static str)]>;

#[derive(Properties, PartialEq)]
struct LineProps {
    pieces: Pieces,
    class: Classes,
}

#[component]
fn Line(props: &LineProps) -> Html {
    html! {
        <div class={props.class.clone()}>
            { for props.pieces.iter().map(|(text, class)| html! { <span class={*class}>{ text }</span> }) }
        </div>
    }
}

fn coloured(text: &str) -> Vec<Pieces> {
    let (mut lines, mut done) = (vec![Vec::new()], 0);
    let mut add = |range: Range<usize>, class| {
        for (index, part) in text[range].split('\n').enumerate() {
            lines.extend((index > 0).then(Vec::new));
            lines
                .last_mut()
                .filter(|_| !part.is_empty())
                .into_iter()
                .for_each(|line| line.push((part.to_owned(), class)));
        }
    };
    for (range, style) in styles(text) {
        add(std::mem::replace(&mut done, range.end)..range.start, "");
        add(
            range,
            match style {
                Style::Keyword => "code-keyword",
                Style::Api => "code-api",
                Style::Comment => "code-comment",
                Style::Number => "code-number",
                _ => "code-text",
            },
        );
    }
    add(done..text.len(), "");
    lines.into_iter().map(Rc::from).collect()
}

/// Replaces a range of UTF-16 units. Unlike setting the value, `execCommand` keeps the browser's undo.
fn replace(field: &HtmlTextAreaElement, range: Range<usize>, text: &str) {
    let _ = field.set_selection_range(range.start as u32, range.end as u32);
    let command = Reflect::get(&document(), &"execCommand".into())
        .ok()
        .and_then(|command| command.dyn_into::<Function>().ok());
    let name = if text.is_empty() { "delete" } else { "insertText" };
    let _ = command.map(|command| command.call3(&document(), &name.into(), &false.into(), &text.into()));
}

/// Handles indentation. Enter repeats the line's indentation, a closing bracket removes one level, and Tab or Shift+Tab
/// adds or removes one.
fn indent(event: KeyboardEvent) {
    let Some(field) = event.target_dyn_into::<HtmlTextAreaElement>() else { return };
    let units: Vec<u16> = field.value().encode_utf16().collect();
    let [start, end] = [field.selection_start(), field.selection_end()]
        .map(|at| (at.ok().flatten().unwrap_or(0) as usize).min(units.len()));
    let line_start = units[..start].iter().rposition(|&unit| unit == 10).map_or(0, |index| index + 1);
    let before = String::from_utf16_lossy(&units[line_start..start]);
    let has_lines = units[start..end].contains(&10);
    match event.key().as_str() {
        _ if event.ctrl_key() || event.meta_key() || event.is_composing() => return,
        "Escape" => return dom::let_go(&event),
        "Enter" => {
            let deeper = if before.trim_end().ends_with(['{', '(', '[']) { INDENT } else { "" };
            replace(
                &field,
                start..end,
                &format!("\n{}{deeper}", &before[..before.len() - before.trim_start().len()]),
            );
        }
        key @ ("}" | ")" | "]") if before.trim().is_empty() && before.ends_with(INDENT) => {
            replace(&field, start - INDENT.len()..end, key)
        }
        "Tab" if !has_lines && !event.shift_key() => replace(&field, start..end, INDENT),
        "Tab" => {
            let old = String::from_utf16_lossy(&units[line_start..end]);
            let shift = |line: &str| {
                if event.shift_key() {
                    line.strip_prefix(INDENT).unwrap_or(line).to_owned()
                } else {
                    format!("{INDENT}{line}")
                }
            };
            let new: String = old.split_inclusive('\n').map(shift).collect();
            if new != old {
                replace(&field, line_start..end, &new);
                let end = (line_start + new.encode_utf16().count()) as u32;
                let _ = field.set_selection_range(if has_lines { line_start as u32 } else { end }, end);
            }
        }
        _ => return,
    }
    event.prevent_default();
}
