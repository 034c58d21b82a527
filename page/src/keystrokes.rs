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
use orrery_protocol::remote::Benchmarks;

/// Time allowed for CodeMirror, which displays the diagnostics, to load after the first paint.
const EDITOR_LOAD_DELAY: Duration = Duration::from_secs(3);
/// Number of unmeasured keystrokes, which warm up the browser's JIT compiler.
const WARMUP_KEYS: usize = 20;
const KEY_INTERVAL: Duration = Duration::from_millis(50);

/// A callback that receives the latency of each keystroke, in milliseconds.
type Report = Box<dyn FnOnce(&[f64])>;

/// A simulated user typing into the editor.
struct Typist {
    letters: std::vec::IntoIter<char>,
    /// The time of the last key press; `None` once its result has been displayed.
    pressed_ms: Option<f64>,
    spent_ms: Vec<f64>,
    report: Option<Report>,
}

/// Types into the editor and reports the latency of each keystroke, in milliseconds.
pub fn measure(page: Page, input: Benchmarks, report: impl FnOnce(&[f64]) + 'static) {
    let typist = StoredValue::new_local(Typist {
        letters: input.typed.chars().collect::<Vec<_>>().into_iter(),
        pressed_ms: None,
        spent_ms: Vec::new(),
        report: Some(Box::new(report)),
    });
    Effect::new(move || {
        page.store.review.track();
        // The microtask runs after the effects that render the diagnostics.
        queue_microtask(move || typist.update_value(Typist::record_sample));
    });
    page.editor.files.open("shops.yaml".into(), input.manifest);
    set_timeout(move || go_to_error(typist), EDITOR_LOAD_DELAY);
}

/// Moves the cursor to the first error by clicking it in the problem list.
fn go_to_error(typist: StoredValue<Typist, LocalStorage>) {
    // Without a problem to click, the result is infinite.
    let problem = document().query_selector(".problems__one").ok().flatten();
    if let Some(problem) = problem.and_then(|problem| problem.dyn_into::<HtmlElement>().ok()) {
        problem.click();
    }
    set_timeout(move || press(typist), KEY_INTERVAL);
}

fn press(typist: StoredValue<Typist, LocalStorage>) {
    match typist.try_update_value(|typist| typist.letters.next()) {
        Some(Some(letter)) => {
            typist.update_value(|typist| typist.pressed_ms = Some(dom::now_ms()));
            let letter = letter.to_string().into();
            // To the editor, `insertText` is indistinguishable from real typing.
            dom::call(&document(), "execCommand", &[&"insertText".into(), &false.into(), &letter]);
            set_timeout(move || press(typist), KEY_INTERVAL);
        }
        Some(None) => typist.update_value(Typist::finish),
        None => {}
    }
}

impl Typist {
    fn record_sample(&mut self) {
        if let Some(pressed) = self.pressed_ms.take() {
            // Reading `offsetHeight` forces a layout.
            let _ = document().body().map(|body| body.offset_height());
            self.spent_ms.push(dom::now_ms() - pressed);
        }
    }

    fn finish(&mut self) {
        let Some(report) = self.report.take() else { return };
        report(self.spent_ms.get(WARMUP_KEYS..).unwrap_or_default());
    }
}
