//! The `keystroke-5000-lines` benchmark: latency from a key press in the editor to updated
//! diagnostics.
//!
//! Invariant: the measured input takes the same code path as real typing.

use std::time::Duration;

use gloo_timers::future::sleep;
use leptos::prelude::*;

use super::dom;
use crate::context::feature_context;
use orrery_protocol::remote::Benchmarks;

feature_context! {
    KeystrokesContext {
        editor: crate::editor::EditorState,
    }
}

/// Time allowed for CodeMirror, which displays the diagnostics, to load after the first paint.
const EDITOR_LOAD_DELAY: Duration = Duration::from_secs(3);
/// Number of unmeasured keystrokes, which warm up the browser's JIT compiler.
const WARMUP_KEYS: usize = 20;
const KEY_INTERVAL: Duration = Duration::from_millis(50);

/// Types into the editor and reports the latency of each keystroke, in milliseconds.
pub fn measure(cx: KeystrokesContext, input: Benchmarks, report: impl FnOnce(&[f64]) + 'static) {
    // The time of the last key press; `None` once its result has been displayed.
    let pressed_ms = StoredValue::new(None::<f64>);
    let spent_ms = StoredValue::new(Vec::new());
    let record_sample = move || {
        if let Some(pressed) = pressed_ms.try_update_value(Option::take).flatten() {
            // Reading `offsetHeight` forces a layout.
            let _ = document().body().map(|body| body.offset_height());
            spent_ms.update_value(|all| all.push(dom::now_ms() - pressed));
        }
    };
    Effect::new(move || {
        cx.store.review.track();
        // The microtask runs after the effects that render the diagnostics.
        queue_microtask(record_sample);
    });
    cx.editor.files.open("shops.yaml".into(), input.manifest);
    leptos::task::spawn_local(async move {
        sleep(EDITOR_LOAD_DELAY).await;
        // Move the cursor to the first error. Without a problem to click, the result is infinite.
        if let Ok(Some(problem)) = document().query_selector(".problems__one") {
            dom::call(&problem, "click", &[]);
        }
        sleep(KEY_INTERVAL).await;
        for letter in input.typed.chars() {
            pressed_ms.set_value(Some(dom::now_ms()));
            let letter = letter.to_string().into();
            // To the editor, `insertText` is indistinguishable from real typing.
            dom::call(&document(), "execCommand", &[&"insertText".into(), &false.into(), &letter]);
            sleep(KEY_INTERVAL).await;
        }
        spent_ms.try_with_value(|all| report(all.get(WARMUP_KEYS..).unwrap_or_default()));
    });
}
