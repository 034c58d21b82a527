//! The engine: its handle, its WebAssembly module and the other files that `index.html` downloads.
//!
//! The script in `index.html` reports a failed download and offers a retry, so its promises stay
//! pending until they succeed. Only a recording, which is optional, can fail.

use std::cell::RefCell;
use std::collections::VecDeque;

use js_sys::Promise;
use js_sys::futures::JsFuture;
use leptos::prelude::*;
use wasm_bindgen::prelude::*;

use orrery_protocol::host::Host;
use orrery_protocol::recording::Recording;
use orrery_protocol::relay::Relay;
use orrery_protocol::remote::{Remote, try_decode};
use orrery_protocol::worker::Port;
use orrery_view::clock::Speed;

use crate::dom;
use crate::frame::Frame;
use crate::store::set_if_changed;

/// The handle of the page's engine.
#[derive(Clone, Copy)]
pub struct Engine {
    relay: StoredValue<RefCell<Relay>, LocalStorage>,
    pub frame: StoredValue<Frame, LocalStorage>,
    /// Whether the page shows a recording instead of a live cluster.
    pub shows_recording: RwSignal<bool>,
    /// Whether there is anything to do that no recording has.
    pub is_needed: RwSignal<bool>,
    /// Whether an action in a recorded lesson waits for the engine.
    pub has_left_recording: RwSignal<bool>,
    /// Whether a command waits for the texts of `kubectl explain`.
    pub awaits_descriptions: RwSignal<bool>,
    /// Commands queued until the cluster is ready.
    pub queued: RwSignal<Vec<String>>,
    /// The speed actually achieved, if lower than requested.
    pub actual_speed: RwSignal<Option<Speed>>,
    /// Changes when a query has a new response: from a worker, or after a recording.
    pub query_updates: RwSignal<u64>,
    /// The number of the host page's requests that wait for the simulation. While there are any,
    /// the frame loop also runs out of view.
    pub open_requests: StoredValue<u32>,
}

impl Engine {
    pub fn new(mut relay: Relay) -> Self {
        relay.defer_descriptions();
        Self {
            relay: StoredValue::new_local(RefCell::new(relay)),
            frame: StoredValue::default(),
            shows_recording: RwSignal::default(),
            is_needed: RwSignal::default(),
            has_left_recording: RwSignal::default(),
            awaits_descriptions: RwSignal::default(),
            queued: RwSignal::default(),
            actual_speed: RwSignal::default(),
            query_updates: RwSignal::default(),
            open_requests: StoredValue::default(),
        }
    }

    /// Calls `with` on the relay, which stands in for the engine until it has loaded.
    pub fn with_relay<T>(self, with: impl FnOnce(&mut Relay) -> T) -> T {
        self.relay.with_value(|relay| with(&mut relay.borrow_mut()))
    }

    pub fn with_host<T>(self, with: impl FnOnce(&mut dyn Host) -> T) -> T {
        self.with_relay(|relay| with(relay))
    }

    /// Returns whether the engine is in a worker that has yet to respond to an intent or a query.
    pub fn waits_for_worker(self) -> bool {
        self.with_host(|host| host.worker()).is_some_and(|worker| worker.has_pending)
    }

    /// Returns whether playback is making up for the time that loading took.
    pub fn is_catching_up(self) -> bool {
        self.with_relay(|relay| relay.is_catching_up())
    }

    /// Copies the relay's state into the signals.
    pub fn publish(self) {
        self.with_relay(|relay| {
            let updates = relay.worker().unwrap_or_default().updates;
            set_if_changed(self.query_updates, updates + u64::from(!relay.shows_recording()));
            set_if_changed(self.shows_recording, relay.shows_recording());
            set_if_changed(self.is_needed, relay.needs_engine());
            set_if_changed(self.has_left_recording, relay.has_left_recording());
            set_if_changed(self.awaits_descriptions, relay.awaits_descriptions());
            set_if_changed(self.queued, relay.queued_lines());
        });
    }
}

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

/// Starts downloading the engine, unless `index.html` already has.
pub fn prefetch() {
    start_download("engine", &[]);
}

/// Waits for the engine's module and starts a cluster with `seed` in it.
pub async fn start(seed: u64, examples: String) -> Option<Remote> {
    let module: Module = download("engine").await?.unchecked_into();
    Some(Remote::start(move |request| module.handle(request), seed, examples))
}

/// Waits for a text: `examples` without the lessons, `lessons` with their titles and summaries, or
/// the field `descriptions` that `kubectl explain` prints. `firstExamples` is `examples`, or empty
/// if the first paint can do without them.
pub async fn text(name: &str) -> Option<String> {
    download(name).await?.as_string()
}

/// Starts downloading a file of a lesson, such as `spread.en.md`, and returns its text.
pub fn lesson_file(file: &str) -> impl Future<Output = Option<String>> + use<> {
    let promise = start_download("lesson", &[&file.into()]);
    async move { JsFuture::from(promise?).await.ok()?.as_string() }
}

/// Waits for a recording: the `preview` of the default cluster, or the `recording` of an embed's
/// lesson. A build without Node.js has neither.
pub async fn recording(name: &str) -> Option<Recording> {
    let bytes: js_sys::Uint8Array = download(name).await?.dyn_into().ok()?;
    try_decode(&bytes.to_vec())
}

async fn download(name: &str) -> Option<JsValue> {
    JsFuture::from(start_download(name, &[])?).await.ok()
}

/// Calls `orrery.files[name]`. Returns `None` outside `index.html`.
fn start_download(name: &str, args: &[&JsValue]) -> Option<Promise> {
    let files = dom::get(&dom::get(&window(), "orrery"), "files");
    dom::call(&files, name, args)?.dyn_into().ok()
}
