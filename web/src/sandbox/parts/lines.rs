//! A text field with line numbers, and a summary of its language. Its styles are in `sketch.css`.

use yew::prelude::*;

use crate::base::dom;

#[derive(Properties, PartialEq)]
pub struct LinesProps {
    pub label: &'static str,
    /// The summary of the language: an example of each kind of line, with its meaning.
    pub examples: &'static [(&'static str, &'static str)],
    #[prop_or_default]
    pub remark: &'static str,
    pub field: NodeRef,
    pub text: String,
    pub ontext: Callback<String>,
    /// The line to highlight.
    pub lit: Option<usize>,
    /// The lines with errors.
    pub wrong: Vec<usize>,
    /// The lines with warnings.
    #[prop_or_default]
    pub doubtful: Vec<usize>,
}

#[component]
pub fn Lines(props: &LinesProps) -> Html {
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
    // Each number has an invisible copy of its line, so that it is as high as the line when that wraps.
    let number = |(line, text): (usize, &str)| {
        let class = classes!(
            (props.lit == Some(line)).then_some("lit"),
            props.wrong.contains(&line).then_some("bad"),
            props.doubtful.contains(&line).then_some("doubtful")
        );
        html! { <div {class} data-text={text.to_owned()}>{ line }</div> }
    };
    let oninput = props.ontext.reform(|event: InputEvent| dom::written(&event));
    html! {
        <>
            <div class="sketch-text" ref={scroller}>
                <div class="sketch-numbers" aria-hidden="true">{ for (1..).zip(props.text.split('\n')).map(number) }</div>
                <textarea ref={props.field.clone()} aria-label={props.label} value={props.text.clone()} rows="1"
                    aria-invalid={props.wrong.first().map(|_| "true")} spellcheck="false" autocapitalize="off" autocomplete="off" {oninput} />
            </div>
            <details class="small sketch-help">
                <summary>{ "What to type" }</summary>
                <dl>{ for props.examples.iter().map(|&(line, meaning)| html! { <><dt><code translate="no">{ line }</code></dt><dd>{ meaning }</dd></> }) }</dl>
                <p>{ props.remark }</p>
            </details>
        </>
    }
}
