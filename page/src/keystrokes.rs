//! The figure `keystroke-5000-lines` of the page: from a key that is pressed in the editor to the
//! marks in its text.
//!
//! Invariant: what is measured is what typing does; the text goes the way of every keystroke.

use std::time::Duration;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::dom;
use super::page::Page;
use orrery_view::remote::Benchmarks;

/// The code editor comes after the first paint; it is what shows the marks.
const EDITOR_COMES: Duration = Duration::from_secs(3);
/// Keys that are not measured: a browser compiles what it runs while it runs it.
const KEYS_BEFORE: usize = 20;
/// How long somebody waits between two keys.
const BETWEEN_KEYS: Duration = Duration::from_millis(50);

/// Receives the milliseconds that each key took.
type Report = Box<dyn FnOnce(&[f64])>;

/// Somebody who types.
struct Typist {
    letters: std::vec::IntoIter<char>,
    /// When the last key was pressed; nothing until what it led to is shown.
    pressed_ms: Option<f64>,
    spent_ms: Vec<f64>,
    then: Option<Report>,
}

/// Types into the editor and reports the milliseconds that each key took.
pub fn measure(page: Page, input: Benchmarks, then: impl FnOnce(&[f64]) + 'static) {
    let typist = StoredValue::new_local(Typist {
        letters: input.typed.chars().collect::<Vec<_>>().into_iter(),
        pressed_ms: None,
        spent_ms: Vec::new(),
        then: Some(Box::new(then)),
    });
    Effect::new(move || {
        page.board.diagnostics.track();
        // Whoever shows them has been told as well, and comes first.
        queue_microtask(move || typist.update_value(Typist::shown));
    });
    page.files.open("shops.yaml".into(), input.manifest);
    set_timeout(move || go_to_mistake(typist), EDITOR_COMES);
}

/// Puts the cursor before what is wrong, by way of the list of problems.
fn go_to_mistake(typist: StoredValue<Typist, LocalStorage>) {
    // Without it the figure is infinite.
    let problem = document().query_selector(".problems__one").ok().flatten();
    if let Some(problem) = problem.and_then(|problem| problem.dyn_into::<HtmlElement>().ok()) {
        problem.click();
    }
    set_timeout(move || press(typist), BETWEEN_KEYS);
}

fn press(typist: StoredValue<Typist, LocalStorage>) {
    match typist.try_update_value(|typist| typist.letters.next()) {
        Some(Some(letter)) => {
            typist.update_value(|typist| typist.pressed_ms = Some(dom::now_ms()));
            let letter = letter.to_string().into();
            // The browser's own way to type for somebody: the editor cannot tell the difference.
            dom::call(&document(), "execCommand", &[&"insertText".into(), &false.into(), &letter]);
            set_timeout(move || press(typist), BETWEEN_KEYS);
        }
        Some(None) => typist.update_value(Typist::finish),
        None => {}
    }
}

impl Typist {
    fn shown(&mut self) {
        if let Some(pressed) = self.pressed_ms.take() {
            // What has changed is laid out as soon as somebody asks for it.
            let _ = document().body().map(|body| body.offset_height());
            self.spent_ms.push(dom::now_ms() - pressed);
        }
    }

    fn finish(&mut self) {
        let Some(then) = self.then.take() else { return };
        then(self.spent_ms.get(KEYS_BEFORE..).unwrap_or_default());
    }
}
