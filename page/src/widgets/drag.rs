//! Pointer capture, so that a drag continues outside its element.

use leptos::html::ElementType;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, PointerEvent};

/// Starts a drag: captures the pointer for `node` and focuses it. If the browser refuses the
/// capture, the drag ends at the element's edge, which is acceptable.
pub fn begin<E>(node: NodeRef<E>, event: &PointerEvent)
where
    E: ElementType,
    E::Output: JsCast + Clone + 'static,
{
    if let Some(element) = node.get_untracked() {
        let element: HtmlElement = element.unchecked_into();
        let _ = element.set_pointer_capture(event.pointer_id());
        let _ = element.focus();
    }
}
