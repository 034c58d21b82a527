//! Thin wrappers around DOM and browser APIs.

use js_sys::futures::JsFuture;
use js_sys::{Array, Function, Object, Reflect, Uint8Array};
use leptos::attr::Attribute;
use leptos::attr::custom::custom_attribute;
use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, HtmlElement, KeyboardEvent};

use orrery_view::geometry::Rect;

/// Returns the root element, which carries the language and theme attributes.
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

/// Returns whether an attribute of the root element equals `value`.
pub fn root_is(name: &str, value: &str) -> bool {
    root().and_then(|root| root.get_attribute(name)).is_some_and(|actual| actual == value)
}

/// Removes the element with this `id`.
pub fn remove(id: &str) {
    if let Some(element) = document().get_element_by_id(id) {
        element.remove();
    }
}

/// Returns the text of a `paste` event.
pub fn pasted_text(event: &web_sys::Event) -> String {
    let text = call(&get(event, "clipboardData"), "getData", &[&"text".into()]);
    text.and_then(|text| text.as_string()).unwrap_or_default()
}

/// Focuses the element with this `id`.
pub fn focus(id: &str) {
    let element = document().get_element_by_id(id);
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        // If the element was just removed, the focus stays where it is.
        let _ = element.focus();
    }
}

/// Focuses the element with this `id` once the pending changes have shown it.
pub fn focus_soon(id: &'static str) {
    request_animation_frame(move || focus(id));
}

/// Returns the attributes that keep browsers from correcting commands and names.
pub fn no_autocorrect() -> impl Attribute {
    let off = |name: &'static str| custom_attribute(name, "off");
    (off("autocorrect"), off("autocapitalize"), custom_attribute("spellcheck", "false"))
}

/// Handles an event of the window until the calling component is unmounted.
pub fn listen<E: JsCast>(name: &str, handler: impl Fn(E) + 'static) {
    let listener = window_event_listener_untyped(name, move |it| handler(it.unchecked_into()));
    on_cleanup(move || listener.remove());
}

/// Returns a handler that ignores events once the calling component is disposed. Its elements are
/// removed only afterwards, and Chromium fires `change` and `blur` at a field as it is removed.
pub fn while_mounted<E: 'static>(mut handler: impl FnMut(E) + 'static) -> impl FnMut(E) + 'static {
    let mounted = StoredValue::new(());
    move |event: E| {
        if mounted.try_get_value().is_some() {
            handler(event);
        }
    }
}

/// Returns a key handler that calls `close` on Escape, which then closes nothing else.
pub fn on_escape(close: impl Fn() + Copy) -> impl Fn(KeyboardEvent) + Copy {
    move |event| {
        if event.key() == "Escape" {
            event.prevent_default();
            event.stop_propagation();
            close();
        }
    }
}

/// Returns the element whose handler is running.
pub fn current_target(event: &web_sys::Event) -> Option<Element> {
    event.current_target()?.dyn_into().ok()
}

/// Focuses the element whose handler is running, and captures the pointer for it. If the browser
/// refuses the capture, the drag ends at the element's edge, which is acceptable.
pub fn begin_drag(event: &web_sys::PointerEvent) {
    if let Some(element) = current_target(event) {
        let _ = element.set_pointer_capture(event.pointer_id());
        call(&element, "focus", &[]);
    }
}

/// Returns the event's target, or else its nearest ancestor, that matches `selector`.
pub fn closest(event: &web_sys::Event, selector: &str) -> Option<Element> {
    event.target()?.dyn_ref::<Element>()?.closest(selector).ok()?
}

/// Returns an element's bounding box in viewport coordinates.
pub fn rect(element: &Element) -> Rect {
    let rect = element.get_bounding_client_rect();
    let zoom = if root_is("data-text", "large") { unreported_zoom(element) } else { 1.0 };
    Rect::new(rect.x() * zoom, rect.y() * zoom, rect.width() * zoom, rect.height() * zoom)
}

/// Returns the CSS `zoom` that is missing from an element's bounding box. WebKit divides the box by
/// the zoom, but not the pointer's position.
fn unreported_zoom(element: &Element) -> f64 {
    let own_zoom = |element: Element| {
        let style = call(&window(), "getComputedStyle", &[&element])?;
        let zoom = js_sys::parse_float(&get(&style, "zoom").as_string()?);
        let unzoomed_width = get(&element, "offsetWidth").as_f64()?;
        let reported = element.get_bounding_client_rect().width() / unzoomed_width;
        // Widths are rounded, so the nearer of 1 and `zoom` counts.
        (reported < (1.0 + zoom) / 2.0).then_some(zoom)
    };
    let ancestors = std::iter::successors(Some(element.clone()), |it| it.parent_element());
    ancestors.filter_map(own_zoom).product()
}

/// Returns the viewport size in pixels.
pub fn window_size() -> (f64, f64) {
    let size = |value: Result<JsValue, _>| value.ok().and_then(|v| v.as_f64());
    (size(window().inner_width()).unwrap_or(1024.0), size(window().inner_height()).unwrap_or(768.0))
}

/// Returns `performance.now()`, in milliseconds.
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |clock| clock.now())
}

/// Returns the Unix time in milliseconds.
pub fn unix_ms() -> u64 {
    js_sys::Date::now() as u64
}

/// Returns whether a media query currently matches.
pub fn media(query: &str) -> bool {
    let found = window().match_media(query).ok().flatten();
    found.is_some_and(|list| list.matches())
}

/// Calls `callback` whenever a media query starts or stops matching.
pub fn on_media_change(query: &str, callback: impl Fn() + 'static) {
    if let Ok(Some(list)) = window().match_media(query) {
        let listener = Closure::<dyn Fn()>::new(callback).into_js_value();
        call(&list, "addEventListener", &[&"change".into(), &listener]);
    }
}

pub fn prefers_reduced_motion() -> bool {
    media(REDUCED_MOTION)
}

/// Calls `callback` with the inner width and height of `element`, initially, on every resize and
/// for printing, until the calling component is unmounted.
pub fn on_resize(element: NodeRef<Div>, callback: impl Fn(f64, f64) + Copy + 'static) {
    Effect::new(move || {
        let Some(element) = element.get().map(Element::from) else { return };
        let watched = element.clone();
        let report = Closure::<dyn Fn()>::new(move || {
            callback(f64::from(watched.client_width()), f64::from(watched.client_height()));
        });
        observe_size(element, report);
    });
}

fn observe_size(element: Element, report: Closure<dyn Fn()>) {
    let Ok(observer) = web_sys::ResizeObserver::new(report.as_ref().unchecked_ref()) else {
        return;
    };
    observer.observe(&element);
    // A page is laid out for paper without notice to its observers.
    let restarted = observer.clone();
    let on_print = Closure::<dyn Fn()>::new(move || {
        call(report.as_ref(), "call", &[]);
        // A restarted observer reports the size on screen again, although that has not changed.
        restarted.disconnect();
        restarted.observe(&element);
    });
    let print = JsValue::from(window().match_media("print").ok().flatten());
    call(&print, "addEventListener", &[&"change".into(), on_print.as_ref()]);
    // The observer and the closures must live as long as the component.
    let handles = StoredValue::new_local(Some((observer, print, on_print)));
    on_cleanup(move || {
        if let Some((observer, print, on_print)) = handles.try_update_value(Option::take).flatten()
        {
            observer.disconnect();
            call(&print, "removeEventListener", &[&"change".into(), on_print.as_ref()]);
        }
    });
}

/// Downloads `url` as a file called `name`.
pub fn save(name: &str, url: &str) {
    let Ok(link) = document().create_element("a") else {
        return;
    };
    for (attribute, value) in [("download", name), ("href", url)] {
        // These attribute names are valid, so this cannot fail.
        let _ = link.set_attribute(attribute, value);
    }
    let _ = call(&link, "click", &[]);
}

/// Downloads `text` as a file called `name`.
pub fn save_text(name: &str, text: &str) {
    let text = js_sys::encode_uri_component(text);
    save(name, &format!("data:text/plain;charset=utf-8,{text}"));
}

/// Copies `text` to the clipboard, and tells `then` whether the browser allowed it. Outside a
/// secure context there is no clipboard API.
pub fn copy(text: &str, then: impl FnOnce(bool) + 'static) {
    let written = call(&get(&window().navigator(), "clipboard"), "writeText", &[&text.into()]);
    let written = await_promise(written.unwrap_or_default());
    leptos::task::spawn_local(async { then(written.await.is_some()) });
}

/// Loads a JavaScript module. Wasm has no `import()`, so the script in `index.html` provides it.
pub async fn import(path: &str) -> Result<JsValue, JsValue> {
    invoke(&get(&window(), "orrery"), "load", &[&path.into()]).await
}

/// Calls an asynchronous method. The error is the reason of its rejection.
pub async fn invoke(object: &JsValue, name: &str, args: &[&JsValue]) -> Result<JsValue, JsValue> {
    let promise: js_sys::Promise = call(object, name, args).unwrap_or_default().dyn_into()?;
    JsFuture::from(promise).await
}

/// Returns the `class` attribute of `block` with those modifiers that are on. One attribute is
/// cheaper to create than one for each class.
pub fn classes(block: &str, modifiers: &[(&str, bool)]) -> String {
    let active = modifiers.iter().filter(|(_, is_on)| *is_on);
    active.fold(block.to_string(), |class, (name, _)| class + " " + block + "--" + name)
}

/// Decodes a file as kubectl does, and its comments from CP949 if they are not UTF-8. Returns
/// `None` if it is not text.
pub fn decode(bytes: &[u8]) -> Option<String> {
    orrery_view::editor::decode(bytes, &|comment| decode_as("euc-kr", comment))
}

/// Decodes bytes from the encoding with a WHATWG label. Returns `None` if they are invalid in it.
pub fn decode_as(label: &str, bytes: &[u8]) -> Option<String> {
    let constructor: Function = get(&window(), "TextDecoder").unchecked_into();
    let arguments = Array::of2(&label.into(), &object(&[("fatal", true.into())]));
    let decoder = Reflect::construct(&constructor, &arguments).unwrap_or_default();
    call(&decoder, "decode", &[&Uint8Array::from(bytes)])?.as_string()
}

/// Awaits a promise. Returns `None` if it is rejected.
pub async fn await_promise(promise: JsValue) -> Option<JsValue> {
    JsFuture::from(promise.dyn_into::<js_sys::Promise>().ok()?).await.ok()
}

/// Builds a JavaScript object.
pub fn object(fields: &[(&str, JsValue)]) -> JsValue {
    let object = Object::new();
    for (name, value) in fields {
        // Setting a property on a new object cannot fail.
        let _ = Reflect::set(&object, &(*name).into(), value);
    }
    object.into()
}

/// Returns the property `name` of `object`, or `undefined` if it is missing or the getter throws.
pub fn get(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

/// Calls the method `name` of `object`. Returns `None` if it is missing or throws.
pub fn call(object: &JsValue, name: &str, arguments: &[&JsValue]) -> Option<JsValue> {
    let function: Function = Reflect::get(object, &name.into()).ok()?.dyn_into().ok()?;
    let list: Array = arguments.iter().copied().collect();
    Reflect::apply(&function, object, &list).ok()
}

/// Selects the text of the input that got the focus, so that typing replaces it.
pub fn select_text(event: web_sys::FocusEvent) {
    event_target::<web_sys::HtmlInputElement>(&event).select();
}

pub const REDUCED_MOTION: &str = "(prefers-reduced-motion: reduce)";
