//! Memoises markup, so that a component need not render it again while it is unchanged.

use std::rc::Rc;

use yew::prelude::*;

/// Caches the markup from `render`. It is rebuilt, and diffed by Yew, only when `key` changes.
#[hook]
pub(crate) fn use_html<K, F>(key: K, render: F) -> Html
where
    K: PartialEq + 'static,
    F: FnOnce() -> Html,
{
    let html = use_memo(key, |_| render());
    html! { <Memo {html} /> }
}

#[derive(Properties)]
struct MemoProps {
    html: Rc<Html>,
}

impl PartialEq for MemoProps {
    fn eq(&self, other: &MemoProps) -> bool {
        Rc::ptr_eq(&self.html, &other.html)
    }
}

#[component]
fn Memo(props: &MemoProps) -> Html {
    (*props.html).clone()
}
