//! The exports that the npm package calls. Each of its clusters has an instance of the module.

use orrery_presenter::Headless;
use wasm_bindgen::prelude::*;

/// A cluster without a page.
#[wasm_bindgen]
pub struct HeadlessCluster(Headless);

#[wasm_bindgen]
impl HeadlessCluster {
    /// Creates the cluster that the options describe, which are JSON.
    ///
    /// # Errors
    ///
    /// Throws if an option is unknown or invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(options: &str) -> Result<Self, String> {
        Headless::new(options).map(Self)
    }

    /// Queues a request, whose `value` is JSON.
    pub fn request(&mut self, id: u32, method: &str, value: String) {
        self.0.request(id, method, value);
    }

    /// Returns whether a request has yet to be answered.
    #[wasm_bindgen(js_name = isBusy)]
    pub fn is_busy(&self) -> bool {
        self.0.is_busy()
    }

    /// Does about a millisecond of work, and returns the messages for the client as a JSON array.
    #[wasm_bindgen(js_name = runSlice)]
    pub fn run_slice(&mut self) -> String {
        let replies = self.0.run_slice();
        let messages: Vec<&str> = replies.iter().map(|reply| reply.json()).collect();
        format!("[{}]", messages.join(","))
    }
}
