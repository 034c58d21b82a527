//! The `keystroke-5000-lines` benchmark: latency from a key press in the editor to updated
//! diagnostics.
//!
//! Invariant: the measured input takes the same code path as real typing.

use std::time::Duration;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::dom;
use super::page::Page;
use orrery_view::remote::Benchmarks;

/// Time allowed for CodeMirror, which displays the diagnostics, to load after the first paint.
const EDITOR_COMES: Duration = Duration::from_secs(3);
/// Number of unmeasured keystrokes, which warm up the browser's JIT compiler.
const KEYS_BEFORE: usize = 20;
const BETWEEN_KEYS: Duration = Duration::from_millis(50);

/// A callback that receives the latency of each keystroke, in milliseconds.
type Report = Box<dyn FnOnce(&[f64])>;

/// A simulated user typing into the editor.
struct Typist {
    letters: std::vec::IntoIter<char>,
    /// The time of the last key press; `None` once its result has been displayed.
    pressed_ms: Option<f64>,
    spent_ms: Vec<f64>,
    then: Option<Report>,
}

/// Types into the editor and reports the latency of each keystroke, in milliseconds.
pub fn measure(page: Page, input: Benchmarks, then: impl FnOnce(&[f64]) + 'static) {
    let typist = StoredValue::new_local(Typist {
        letters: input.typed.chars().collect::<Vec<_>>().into_iter(),
        pressed_ms: None,
        spent_ms: Vec::new(),
        then: Some(Box::new(then)),
    });
    Effect::new(move || {
        page.board.diagnostics.track();
        // The microtask runs after the effects that render the diagnostics.
        queue_microtask(move || typist.update_value(Typist::shown));
    });
    page.files.open("shops.yaml".into(), input.manifest);
    set_timeout(move || go_to_mistake(typist), EDITOR_COMES);
}

/// Moves the cursor to the first error by clicking it in the problem list.
fn go_to_mistake(typist: StoredValue<Typist, LocalStorage>) {
    // Without a problem to click, the result is infinite.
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
            // To the editor, `insertText` is indistinguishable from real typing.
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
            // Reading `offsetHeight` forces a layout.
            let _ = document().body().map(|body| body.offset_height());
            self.spent_ms.push(dom::now_ms() - pressed);
        }
    }

    fn finish(&mut self) {
        let Some(then) = self.then.take() else { return };
        then(self.spent_ms.get(KEYS_BEFORE..).unwrap_or_default());
    }
}
