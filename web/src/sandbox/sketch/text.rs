//! The text of a sketch: a field with line numbers, and a summary of the language.

use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::base::dom;

/// One line of each kind, and what it means.
const EXAMPLES: [(&str, &str); 13] = [
    ("P -> Q: hello", "message"),
    ("P@1 -> Q@4", "with times"),
    ("P -x Q", "lost"),
    ("P: label", "event"),
    ("crash P", "or recover"),
    ("note P: text", "note"),
    ("cut P@2 Q@4 R@1", "cut"),
    ("partition P | Q @2..5", "partition"),
    ("span P@1..4: T_{1}", "span"),
    ("frame loop @1..4: twice", "frame"),
    ("clock P rate 1.5", "own clock"),
    ("P@1..4 write x 1", "bar"),
    ("Q@2..5 read x 1", "bar"),
];

#[derive(Properties, PartialEq)]
pub struct TextProps {
    pub field: NodeRef,
    pub text: String,
    pub ontext: Callback<String>,
    /// The line to highlight: the selection's, else the last stroke's, else the first of the chosen diagram.
    pub lit: Option<usize>,
    /// The line with an error.
    pub wrong: Option<usize>,
}

#[component]
pub fn Text(props: &TextProps) -> Html {
    let scroller = use_node_ref();
    use_effect_with((props.lit, scroller.clone()), |(_, scroller)| {
        let Some(scroller) = scroller.cast::<web_sys::Element>() else { return };
        let Ok(Some(lit)) = scroller.query_selector(".lit") else { return };
        let (outer, line) = (scroller.get_bounding_client_rect(), lit.get_bounding_client_rect());
        // Scroll the line near the top, because it may be the first line of a diagram that continues below.
        if line.top() < outer.top() || line.bottom() > outer.bottom() {
            scroller.scroll_by_with_x_and_y(0.0, line.top() - outer.top() - line.height());
        }
    });
    let lines = props.text.split('\n').count();
    let number = |line| {
        let class = classes!(
            (props.lit == Some(line)).then_some("lit"),
            (props.wrong == Some(line)).then_some("bad")
        );
        html! { <div {class}>{ line }</div> }
    };
    let oninput = props.ontext.reform(|event: InputEvent| dom::written(&event));
    html! {
        <>
            <div class="sketch-text" ref={scroller}>
                <div class="sketch-numbers" aria-hidden="true">{ for (1..=lines).map(number) }</div>
                <textarea ref={props.field.clone()} aria-label="Text of the sketch" value={props.text.clone()} rows={(lines + 1).to_string()}
                    aria-invalid={props.wrong.map(|_| "true")} wrap="off" spellcheck="false" autocapitalize="off" autocomplete="off" {oninput} />
            </div>
            <details class="small sketch-help">
                <summary>{ "What to type" }</summary>
                <dl>{ for EXAMPLES.map(|(line, meaning)| html! { <><dt><code translate="no">{ line }</code></dt><dd>{ meaning }</dd></> }) }</dl>
                <p>{ "You can also paste a sequence diagram of Mermaid or PlantUML." }</p>
            </details>
        </>
    }
}

/// Focuses the field and selects what follows the colon of a line, so that typing replaces it.
pub fn select_label(field: &NodeRef, line: usize) {
    let Some(field) = field.cast::<HtmlTextAreaElement>() else { return };
    let units = |text: &str| text.encode_utf16().count() as u32;
    let text = field.value();
    let begin: u32 = text.split_inclusive('\n').take(line - 1).map(units).sum();
    let Some((head, label)) = text.lines().nth(line - 1).and_then(|line| line.rsplit_once(": ")) else {
        return;
    };
    let begin = begin + units(head) + 2;
    let _ = field.focus();
    let _ = field.set_selection_range(begin, begin + units(label));
}
