//! The field for a program, and its warnings. A plain field serves until CodeMirror has loaded, and wherever it does not.

mod plain;
mod rich;

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use lightcone_protocols::javascript::{Warning, syntax_error, warnings};
use lightcone_sim::protocol::program::RULES;
use yew::prelude::*;

use self::plain::Plain;
use self::rich::{Status, use_editor};
use super::exercise::with_code;
use crate::base::style;
use crate::state::actions::use_actions;

/// The pause in typing after which the text is checked for mistakes, so that a half-typed name gets no warning.
const REVIEW_MS: u32 = 600;

#[derive(Clone, Properties, PartialEq)]
pub struct CodeProps {
    pub text: Rc<str>,
    pub ontext: Callback<String>,
    /// The lines to highlight: those that the explained event executed, in the order of execution. Lines are numbered
    /// from 1.
    pub lit: Rc<[usize]>,
    /// The line that changed the variable which the reader has asked about.
    pub marked: Option<usize>,
    pub wrong: Option<usize>,
}

impl CodeProps {
    /// The lines to scroll into sight, in order of increasing priority.
    fn wanted_lines(&self) -> Vec<usize> {
        // Scroll to the line with an error only if no line is highlighted, or that line is. An exception from another
        // event must not scroll the highlighted lines out of sight.
        let wrong = self.wrong.filter(|wrong| self.lit.is_empty() || self.lit.contains(wrong));
        [self.lit.last().copied(), self.lit.first().copied(), wrong, self.marked]
            .into_iter()
            .flatten()
            .collect()
    }
}

/// The error and the warnings found in `text`. While the reader types, `text` lags behind the field's content.
#[derive(Default, PartialEq)]
struct Review {
    text: Rc<str>,
    error: Option<Warning>,
    warnings: Vec<Warning>,
}

#[component]
pub fn Code(props: &CodeProps) -> Html {
    style::adopt_file("code.css");
    let host = use_node_ref();
    let review = use_review(&props.text);
    let status = use_editor(&host, props, &review);

    let plain =
        (status != Status::Ready).then(|| html! { <Plain code={props.clone()} review={review.clone()} /> });
    let notice = match status {
        Status::Loading | Status::Ready => None,
        Status::Absent => {
            Some("This is a plain field: the page was built without npm, which the editor needs.")
        }
        Status::Failed => Some("This is a plain field: the editor could not be loaded."),
    };
    let row = |warning: &Warning| html! { <p>{ format!("Warning, line {}: ", warning.line) }{ with_code(&warning.text) }</p> };
    html! {
        <div class="code" aria-busy={(status == Status::Loading).then_some("true")}>
            <div class="code-editor" translate="no" ref={host} />
            <div class="code-plain" translate="no" hidden={plain.is_none()}>{ plain }</div>
            <div class="code-warnings" role="status" aria-label="Warnings" tabindex={review.warnings.first().map(|_| "0")}>
                { for review.warnings.iter().map(row) }
            </div>
            <p class="code-notice" hidden={notice.is_none()}>{ notice }</p>
        </div>
    }
}

#[hook]
fn use_review(text: &Rc<str>) -> Rc<Review> {
    let actions = use_actions();
    let review = use_state(Rc::<Review>::default);

    let setter = review.setter();
    use_effect_with(text.clone(), move |text| {
        let text = text.clone();
        let timer = Timeout::new(REVIEW_MS, move || {
            let scenario = actions.doc.get().scenario.clone();
            let rules = scenario.params.get(RULES).and_then(|rules| rules.as_str()).unwrap_or_default();
            setter.set(Rc::new(Review {
                error: syntax_error(&text),
                warnings: warnings(&text, rules),
                text,
            }));
        });
        move || drop(timer)
    });
    (*review).clone()
}
