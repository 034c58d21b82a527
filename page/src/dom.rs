//! The few things that are asked of the browser directly.

use js_sys::{Array, Function, Reflect};
use leptos::prelude::*;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, HtmlElement};

use orrery_view::stage::Rect;

/// The document's root element, which bears language and theme.
pub fn root() -> Option<HtmlElement> {
    document().document_element()?.dyn_into().ok()
}

/// Sets an attribute of the root element.
pub fn set_root(name: &str, value: &str) {
    if let Some(root) = root() {
        // Attribute names here are constants, so this cannot fail.
        let _ = root.set_attribute(name, value);
    }
}

/// Whether an attribute of the root element has this value.
pub fn root_is(name: &str, value: &str) -> bool {
    root().and_then(|root| root.get_attribute(name)).is_some_and(|is| is == value)
}

/// Removes the element of this id.
pub fn remove(id: &str) {
    if let Some(element) = document().get_element_by_id(id) {
        element.remove();
    }
}

/// Gives the focus to the element of this id.
pub fn focus(id: &str) {
    let element = document().get_element_by_id(id);
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        // It may just have gone; then the focus stays where it is.
        let _ = element.focus();
    }
}

/// Where an element is in the window.
pub fn rect(element: &Element) -> Rect {
    let rect = element.get_bounding_client_rect();
    Rect::new(rect.x(), rect.y(), rect.width(), rect.height())
}

/// The size of the window in pixels.
pub fn window_size() -> (f64, f64) {
    let size = |value: Result<JsValue, _>| value.ok().and_then(|v| v.as_f64());
    (size(window().inner_width()).unwrap_or(1024.0), size(window().inner_height()).unwrap_or(768.0))
}

/// Milliseconds on the browser's own clock.
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |clock| clock.now())
}

/// Whether a media query holds now.
pub fn media(query: &str) -> bool {
    let found = window().match_media(query).ok().flatten();
    found.is_some_and(|list| list.matches())
}

/// Whether the person wants less motion.
pub fn calm() -> bool {
    media("(prefers-reduced-motion: reduce)")
}

/// Calls `then` with the inner width and height of `element`, now and whenever they change, until
/// the component that asked is gone.
pub fn on_resize(element: &Element, then: impl Fn(f64, f64) + 'static) {
    let watched = element.clone();
    let report = Closure::<dyn Fn()>::new(move || {
        then(f64::from(watched.client_width()), f64::from(watched.client_height()));
    });
    let observer = web_sys::ResizeObserver::new(report.as_ref().unchecked_ref());
    if let Ok(observer) = observer {
        observer.observe(element);
        // Both must live as long as the component.
        let kept = StoredValue::new_local(Some((observer, report)));
        on_cleanup(move || {
            if let Some((observer, _)) = kept.try_update_value(Option::take).flatten() {
                observer.disconnect();
            }
        });
    }
}

/// Has the browser save what is at `address` as a file of this name.
pub fn save(name: &str, address: &str) {
    let Ok(link) = document().create_element("a") else {
        return;
    };
    for (attribute, value) in [("download", name), ("href", address)] {
        // Attributes of these names can always be set.
        let _ = link.set_attribute(attribute, value);
    }
    let _ = call(&link, "click", &[]);
}

/// Has the browser save `text` as a file of this name.
pub fn save_text(name: &str, text: &str) {
    let text = js_sys::encode_uri_component(text);
    save(name, &format!("data:text/plain;charset=utf-8,{text}"));
}

/// Puts `text` onto the clipboard. What comes back is a promise that the browser may break; there
/// is none where the page was not loaded safely, for there is no clipboard then.
pub fn copy(text: &str) -> Option<JsValue> {
    call(&get(&window().navigator(), "clipboard"), "writeText", &[&text.into()])
}

/// Has the script of `index.html` load a part of the page, by its function called `how`, and calls
/// `then` with it. When it does not come, the page does without.
pub fn load(how: &str, path: &'static str, then: impl FnOnce(JsValue) + 'static) {
    let done = Closure::once_into_js(then);
    // Wasm has no import() and no fetch() of its own: both are lines of script there.
    let script = get(&window(), "orrery");
    let Some(promise) = call(&script, how, &[&path.into()]) else {
        return;
    };
    let failed = Closure::once_into_js(move || leptos::logging::log!("failed to load {path}"));
    // Both closures are handed over to the promise, which calls one of them once.
    let _ = call(&promise, "then", &[&done, &failed]);
}

/// The property `name` of `object`; undefined when there is none or it throws.
pub fn get(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

/// Calls the method `name` of `object`; none when there is no such method or it throws.
pub fn call(object: &JsValue, name: &str, arguments: &[&JsValue]) -> Option<JsValue> {
    let function: Function = Reflect::get(object, &name.into()).ok()?.dyn_into().ok()?;
    let list: Array = arguments.iter().copied().collect();
    Reflect::apply(&function, object, &list).ok()
}
