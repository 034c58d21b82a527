//! Web Storage: small values that are read and written synchronously.
//!
//! Invariant: storage that throws, is full or is forbidden is an expected case, reported to the
//! caller.

use js_sys::Object;
use leptos::prelude::window;
use wasm_bindgen::{JsCast, JsValue};

use crate::dom::{call, get};

/// The start of our keys. Other pages of the same origin share the storage.
const PREFIX: &str = "orrery.";

#[derive(Clone, Copy)]
pub struct WebStorage(&'static str);

/// The storage of this tab.
pub const TAB: WebStorage = WebStorage("sessionStorage");
/// The storage that all tabs share.
pub const DEVICE: WebStorage = WebStorage("localStorage");

impl WebStorage {
    /// Stores a text under `name`. Returns whether that succeeded.
    pub fn put(self, name: &str, text: &str) -> bool {
        call(&self.object(), "setItem", &[&key(name), &text.into()]).is_some()
    }

    pub fn find(self, name: &str) -> Option<String> {
        call(&self.object(), "getItem", &[&key(name)])?.as_string()
    }

    pub fn remove(self, name: &str) {
        call(&self.object(), "removeItem", &[&key(name)]);
    }

    /// Returns the names of all that Orrery has stored.
    pub fn names(self) -> Vec<String> {
        let Ok(storage) = self.object().dyn_into::<Object>() else { return Vec::new() };
        let keys = Object::keys(&storage).to_vec();
        let name = |key: &JsValue| Some(key.as_string()?.strip_prefix(PREFIX)?.to_owned());
        keys.iter().filter_map(name).collect()
    }

    /// Removes all that Orrery has stored.
    pub fn clear(self) {
        self.names().iter().for_each(|name| self.remove(name));
    }

    fn object(self) -> JsValue {
        get(&window(), self.0)
    }
}

/// Returns the key under which `name` is stored.
pub fn key(name: &str) -> JsValue {
    format!("{PREFIX}{name}").into()
}
