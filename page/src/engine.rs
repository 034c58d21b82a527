//! Loads the engine's WebAssembly module and the other files that `index.html` downloads.
//!
//! The script in `index.html` reports a failed download and offers a retry, so its promises stay
//! pending until they succeed. Only the optional preview can fail.

use std::cell::RefCell;
use std::collections::VecDeque;

use js_sys::Promise;
use js_sys::futures::JsFuture;
use leptos::prelude::window;
use wasm_bindgen::prelude::*;

use orrery_protocol::remote::{Remote, try_decode};
use orrery_protocol::worker::Port;
use orrery_view::picture::PictureChange;

use crate::dom;

#[wasm_bindgen]
extern "C" {
    /// The exports of `orrery-wasm`.
    type Module;

    #[wasm_bindgen(method)]
    fn handle(this: &Module, request: &[u8]) -> Vec<u8>;

    /// The result of `orrery.startWorker`.
    type Worker;

    #[wasm_bindgen(catch, js_namespace = orrery, js_name = startWorker)]
    fn new_worker(listener: &JsValue) -> Result<Worker, JsValue>;

    #[wasm_bindgen(method)]
    fn post(this: &Worker, request: &[u8]);

    #[wasm_bindgen(method)]
    fn receive(this: &Worker) -> Option<Vec<u8>>;

    #[wasm_bindgen(method, getter)]
    fn failed(this: &Worker) -> bool;

    #[wasm_bindgen(method)]
    fn stop(this: &Worker);
}

/// An engine in a Web Worker.
struct WorkerPort(Worker);

impl Port for WorkerPort {
    fn post(&self, request: &[u8]) {
        self.0.post(request);
    }

    fn receive(&self) -> Option<Vec<u8>> {
        self.0.receive()
    }

    fn has_failed(&self) -> bool {
        self.0.failed()
    }
}

impl Drop for WorkerPort {
    fn drop(&mut self) {
        self.0.stop();
    }
}

/// Starts a second engine in a worker. Returns `None` if the browser refuses.
pub fn start_worker() -> Option<Box<dyn Port>> {
    Some(Box::new(WorkerPort(new_worker(&JsValue::NULL).ok()?)))
}

/// Starts a worker whose panic fails only its port. `listener` is called for each response.
pub fn start_pool_worker(listener: impl Fn() + 'static) -> Option<Box<dyn Port>> {
    let listener = Closure::<dyn Fn()>::new(listener).into_js_value();
    Some(Box::new(WorkerPort(new_worker(&listener).ok()?)))
}

/// The page's own engine in place of a worker. It handles a request when its response is asked for.
struct OwnPort(Module, RefCell<VecDeque<Vec<u8>>>);

impl Port for OwnPort {
    fn post(&self, request: &[u8]) {
        self.1.borrow_mut().push_back(request.to_vec());
    }

    fn receive(&self) -> Option<Vec<u8>> {
        Some(self.0.handle(&self.1.borrow_mut().pop_front()?))
    }

    fn has_failed(&self) -> bool {
        false
    }
}

/// Returns a port to the page's own engine, for requests that leave its cluster alone.
pub async fn own_port() -> Option<Box<dyn Port>> {
    Some(Box::new(OwnPort(download("engine").await?.unchecked_into(), RefCell::default())))
}

/// Waits for the engine's module and starts a cluster with `seed` in it.
pub async fn start(seed: u64, examples: String) -> Option<Remote> {
    let module: Module = download("engine").await?.unchecked_into();
    Some(Remote::start(move |request| module.handle(request), seed, examples))
}

/// Waits for the bundle of `examples/`, without the lessons.
pub async fn examples() -> Option<String> {
    download("examples").await?.as_string()
}

/// Waits for the lessons' titles and summaries, which complete that bundle.
pub async fn lessons() -> Option<String> {
    download("lessons").await?.as_string()
}

/// Starts downloading a file of a lesson, such as `spread.en.md`, and returns its text.
pub fn lesson_file(file: &str) -> impl Future<Output = Option<String>> + use<> {
    let promise = start_download("lesson", &[&file.into()]);
    async move { JsFuture::from(promise?).await.ok()?.as_string() }
}

/// Waits for the field descriptions that `kubectl explain` prints.
pub async fn descriptions() -> Option<String> {
    download("descriptions").await?.as_string()
}

/// Waits for the prerecorded view of the default cluster. A build without Node.js has none.
pub async fn preview() -> Option<Vec<PictureChange>> {
    let bytes: js_sys::Uint8Array = download("preview").await?.dyn_into().ok()?;
    try_decode(&bytes.to_vec())
}

async fn download(name: &str) -> Option<JsValue> {
    JsFuture::from(start_download(name, &[])?).await.ok()
}

/// Calls `orrery.files[name]`. Returns `None` outside `index.html`, as in a browser test.
fn start_download(name: &str, args: &[&JsValue]) -> Option<Promise> {
    let files = dom::get(&dom::get(&window(), "orrery"), "files");
    dom::call(&files, name, args)?.dyn_into().ok()
}
