//! Regression tests for Yew pitfalls: growing lists keep their elements, and nodes appear and disappear between siblings
//! without errors.

use std::rc::Rc;

use gloo::timers::future::sleep;
use gloo::utils::document;
use lightcone_diagram::{Geometry, Layer as LayerData, Shape};
use lightcone_web::render::layer::{Layer, LayerProps};
use lightcone_web::routes::app::App;
use std::time::Duration;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Element, HtmlElement};

fn root() -> Element {
    let root = document().create_element("div").expect("a div can be made");
    document().body().expect("there is a body").append_child(&root).expect("it takes a child");
    root
}

async fn settle() {
    sleep(Duration::from_millis(60)).await;
}

/// Polls until the condition holds, with a generous timeout for busy machines and debug builds.
async fn until(what: &str, is_so: impl Fn() -> bool) {
    for _ in 0..200 {
        if is_so() {
            return;
        }
        settle().await;
    }
    panic!("it never came to this: {what}");
}

fn layer(keys: &[&str]) -> LayerProps {
    let shape = |key: &&str| Shape {
        key: (*key).to_owned(),
        geometry: Geometry::Circle { cx: 1.0, cy: 1.0, r: 1.0 },
        class: "event".to_owned(),
        epoch: Some(1),
        target: None,
        title: Some(format!("<b>{key}</b>")),
    };
    LayerProps {
        layer: LayerData { name: "marks", chunk: 0, shapes: Rc::new(keys.iter().map(shape).collect()) },
    }
}

fn circles(root: &Element) -> Vec<Element> {
    let all = root.query_selector_all("circle").expect("a valid selector");
    (0..all.length()).filter_map(|index| all.get(index)?.dyn_into().ok()).collect()
}

#[wasm_bindgen_test]
async fn a_layer_that_grows_at_either_end_keeps_the_elements_it_had() {
    let root = root();
    let mut handle = yew::Renderer::<Layer>::with_root_and_props(root.clone(), layer(&["b", "c"])).render();
    settle().await;
    let before = circles(&root);
    handle.update(layer(&["a", "b", "c", "d"]));
    settle().await;
    let after = circles(&root);
    assert_eq!((before.len(), after.len()), (2, 4));
    assert!(before[0].is_same_node(Some(&after[1])) && before[1].is_same_node(Some(&after[2])));
    handle.update(layer(&["c"]));
    settle().await;
    assert!(before[1].is_same_node(Some(&circles(&root)[0])));
    handle.destroy();
}

#[wasm_bindgen_test]
async fn what_a_run_says_is_text_and_never_markup() {
    let root = root();
    let handle = yew::Renderer::<Layer>::with_root_and_props(root.clone(), layer(&["a"])).render();
    settle().await;
    assert!(root.query_selector("b").expect("a valid selector").is_none());
    handle.destroy();
}

fn find(root: &Element, selector: &str) -> Option<HtmlElement> {
    root.query_selector(selector).ok().flatten()?.dyn_into().ok()
}

async fn click(root: &Element, selector: &str) {
    until(selector, || find(root, selector).is_some()).await;
    find(root, selector).expect("it has just been there").click();
    settle().await;
}

#[wasm_bindgen_test]
async fn panels_menus_and_picks_come_and_go() {
    let root = root();
    root.set_attribute("style", "width: 1200px; height: 800px").expect("it takes a style");
    let handle = yew::Renderer::<App>::with_root(root.clone()).render();
    settle().await;
    click(&root, "[aria-label=Pause], [aria-label=Play]").await;
    click(&root, "[aria-label=Panels]").await;
    for _ in 0..3 {
        click(&root, "[aria-label='One message']").await;
    }
    for sheet in ["Share", "Help", "Diagram options", "Partition…", "Skew a clock…", "Servers…", "More"]
    {
        for _ in 0..2 {
            // After a slow render, the button learns only later that its sheet has closed.
            click(&root, &format!("[aria-label^='{sheet}']:not([aria-expanded=true])")).await;
            click(&root, "[aria-label=Close]").await;
        }
    }
    for panel in ["next", "nodes", "checks", "script", "setup"] {
        click(&root, &format!("#panel-{panel} .fold")).await;
        click(&root, &format!("#panel-{panel} .fold")).await;
    }
    for _ in 0..2 {
        click(&root, "[aria-label=Panels]").await;
    }
    click(&root, ".card-name").await;
    let rows = |root: &Element| root.query_selector_all(".script-row").map_or(0, |rows| rows.length());
    click(&root, "[aria-label=Crash]").await;
    until("a crash is in the script", || rows(&root) == 1).await;
    until("a node is down", || find(&root, "[data-condition=down]").is_some()).await;
    click(&root, "[aria-label=Undo]").await;
    until("the script is empty", || rows(&root) == 0).await;
    assert!(document().get_element_by_id("failure").is_none());
    handle.destroy();
}
