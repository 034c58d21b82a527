//! Mounts one component, and acts on it as a user does.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use js_sys::{Array, Reflect};
use leptos::mount::mount_to;
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, HtmlElement, HtmlInputElement};

use crate::context::{Context, feature_context};
use crate::page::Page;
use crate::{dom, url};
use orrery_view::library::Library;

/// The ID of a button outside the component, which stands for whatever opened it.
pub const OPENER: &str = "opener";

thread_local! {
    /// The latest component. A failed test drops nothing, so the next one must unmount it.
    static MOUNTED: RefCell<Option<Box<dyn Any>>> = const { RefCell::new(None) };
}

feature_context! {
    TestContext {
        engine: crate::engine::Engine,
    }
}

/// A mounted component. Dropping it fails the test if a handler has panicked.
pub struct Fixture {
    pub cx: Context,
    is_shown: RwSignal<bool>,
    /// A panic in a handler is an uncaught error of the window, and would not fail the test.
    errors: Rc<RefCell<Vec<String>>>,
}

impl Fixture {
    /// Prepares a component, which `show` puts into the document.
    pub fn new(component: impl Fn(Context) -> AnyView + Send + Sync + 'static) -> Self {
        drop(MOUNTED.take());
        let errors = Rc::new(RefCell::new(Vec::new()));
        let state = Rc::new(RefCell::new(None));
        let seen = errors.clone();
        let created = state.clone();
        let mounted = mount_to(document().body().unwrap(), move || {
            dom::listen("error", move |event: Event| {
                let message = dom::get(&event, "message").as_string();
                seen.borrow_mut().push(message.unwrap_or_default());
            });
            let cx = Page::provide(&url::read(), 1, &Library::default());
            let is_shown = RwSignal::new(false);
            created.replace(Some((cx, is_shown)));
            view! {
                <button id=OPENER>"Open"</button>
                {move || is_shown.get().then(|| untrack(|| component(cx)))}
            }
        });
        let (cx, is_shown) = state.take().unwrap();
        MOUNTED.set(Some(Box::new(mounted)));
        Self { cx, is_shown, errors }
    }

    pub async fn show(&self) {
        dom::focus(OPENER);
        self.is_shown.set(true);
        settle().await;
    }

    /// Removes the component, as a closing panel does.
    pub async fn hide(&self) {
        self.is_shown.set(false);
        settle().await;
    }

    /// Returns the command lines that the component has sent.
    pub fn commands(&self) -> Vec<String> {
        self.cx.to::<TestContext>().engine.with_relay(|relay| relay.queued_lines())
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        assert_eq!(*self.errors.borrow(), Vec::<String>::new());
    }
}

/// Waits for effects, for the next two frames, and for timers that are due.
pub async fn settle() {
    for _ in 0..2 {
        let frame = js_sys::Promise::new(&mut |resolve, _| {
            window().request_animation_frame(&resolve).unwrap();
        });
        frame.await.unwrap();
    }
    TimeoutFuture::new(0).await;
}

pub fn has(selector: &str) -> bool {
    document().query_selector(selector).unwrap().is_some()
}

pub fn find<T: JsCast>(selector: &str) -> T {
    let element = document().query_selector(selector).unwrap();
    element.unwrap_or_else(|| panic!("nothing matches {selector}")).unchecked_into()
}

pub fn focused() -> HtmlElement {
    document().active_element().unwrap().unchecked_into()
}

/// Replaces the text of a field. The browser takes this for typing, unlike a new `value`, so it
/// fires `change` when the field loses the focus or is removed.
pub fn type_into(selector: &str, text: &str) -> HtmlInputElement {
    let field: HtmlInputElement = find(selector);
    field.focus().unwrap();
    field.select();
    dom::call(&document(), "execCommand", &[&"insertText".into(), &false.into(), &text.into()]);
    assert_eq!(field.value(), text);
    field
}

/// Sends a key to the focused element.
pub fn press(key: &str) {
    dispatch(&focused(), "KeyboardEvent", "keydown", key);
}

/// Fires an event that has no data of its own.
pub fn fire(element: &HtmlElement, name: &str) {
    dispatch(element, "Event", name, "");
}

/// web-sys has these constructors only with features that the page lacks, and for which the tests
/// would compile Leptos again.
fn dispatch(element: &HtmlElement, class: &str, name: &str, key: &str) {
    let options = [("bubbles", true.into()), ("cancelable", true.into()), ("key", key.into())];
    let arguments = Array::of2(&JsValue::from(name), &dom::object(&options));
    let class: js_sys::Function = dom::get(&window(), class).into();
    let event: Event = Reflect::construct(&class, &arguments).unwrap().into();
    element.dispatch_event(&event).unwrap();
}
