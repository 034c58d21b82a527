//! The engine as a WebAssembly module: the exports that the page, the build and the tests call.
//!
//! It exports `handle`, three recorders, `replay` and `describe`, and `headless` has the npm
//! package's cluster. The feature `bench` adds `benchmarks`, which the shipped engine lacks.

#[cfg(feature = "bench")]
mod benchmarks;
pub mod headless;

use std::cell::RefCell;
use std::time::Duration;

#[cfg(feature = "bench")]
use benchmarks::suite;
use orrery_alloc::SizeClasses;
use orrery_presenter::Server;
use wasm_bindgen::prelude::*;

#[global_allocator]
static ALLOCATOR: SizeClasses = SizeClasses;

thread_local! {
    static SERVER: RefCell<Server> = RefCell::new(Server::new(clock, suite()));
}

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = performance)]
    fn now() -> f64;

    /// Shows the rescue dialog of `index.html`. Throws outside the page.
    #[wasm_bindgen(catch, js_namespace = ["globalThis", "orrery"])]
    fn fail(panic: &str) -> Result<(), JsValue>;
}

/// Installs a hook that reports panics to the console and to the page's rescue dialog.
#[wasm_bindgen(start)]
fn install_panic_hook() {
    std::panic::set_hook(Box::new(|info| {
        console_error_panic_hook::hook(info);
        // Outside the page this call fails, but the console already has the message.
        let _ = fail(&info.to_string());
    }));
}

/// Handles one encoded request from the page and returns the encoded response.
#[wasm_bindgen]
pub fn handle(request: &[u8]) -> Vec<u8> {
    SERVER.with_borrow_mut(|server| server.handle(request))
}

/// Returns the encoded recording of the initial cluster, which the build stores.
#[wasm_bindgen]
pub fn preview() -> Vec<u8> {
    orrery_protocol::remote::encode(&orrery_presenter::preview())
}

/// Returns the encoded recording of the story of the first manifest in a bundle of examples.
///
/// # Errors
///
/// Fails if that manifest has no story.
#[wasm_bindgen]
pub fn record_story(examples: &str) -> Result<Vec<u8>, String> {
    Ok(orrery_protocol::remote::encode(&orrery_presenter::record_story(examples)?))
}

/// Returns the encoded recording of the lesson `name` in a bundle of examples.
///
/// # Errors
///
/// Throws if that is no narrated lesson, or has errors.
#[wasm_bindgen]
pub fn record(examples: &str, name: &str) -> Result<Vec<u8>, String> {
    Ok(orrery_protocol::remote::encode(&orrery_presenter::record(examples, name)?))
}

/// Replays a link, for the test that compares this module with the native engine.
///
/// # Errors
///
/// Throws if the link is damaged or its script has errors.
#[wasm_bindgen]
pub fn replay(link: &str) -> Result<String, String> {
    orrery_presenter::replay(link)
}

/// Provides the API reference, which `kubectl explain` prints, to a cluster without a page.
#[wasm_bindgen]
pub fn describe(reference: String) {
    orrery_manifest::descriptions::provide(reference);
}

fn clock() -> Duration {
    Duration::from_secs_f64(now().max(0.0) / 1000.0)
}

#[cfg(not(feature = "bench"))]
fn suite() -> Option<Box<dyn orrery_presenter::BenchmarkSuite>> {
    None
}
