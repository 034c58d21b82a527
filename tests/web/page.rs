//! Smoke test: the page mounts into the DOM and unmounts cleanly.

use leptos::prelude::document;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlElement;

#[wasm_bindgen_test]
fn the_page_has_one_main_heading() {
    let container: HtmlElement = document().create_element("div").unwrap().unchecked_into();
    document().body().unwrap().append_child(&container).unwrap();

    let mounted = playground::mount(container.clone());
    let headings = container.get_elements_by_tag_name("h1");
    assert_eq!(headings.length(), 1);
    assert_eq!(headings.item(0).unwrap().text_content().as_deref(), Some("Orrery"));

    drop(mounted);
    assert_eq!(container.child_element_count(), 0, "unmounting leaves nothing behind");
    container.remove();
}
