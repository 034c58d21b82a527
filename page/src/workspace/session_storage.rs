//! `sessionStorage` access, for documents too long for the URL and for clusters the user has left.
//!
//! Each tab has its own storage, so tabs never overwrite each other.
//!
//! Invariant: storage that throws, is full or is forbidden is an expected case, reported to the
//! caller.

use leptos::prelude::window;
use wasm_bindgen::JsValue;

use crate::dom::{call, get};

/// Stores a document under `name`. Returns whether that succeeded.
pub fn put(name: &str, document: &str) -> bool {
    call_storage("setItem", &[&key(name), &document.into()]).is_some()
}

/// Returns the document stored under `name`.
pub fn find(name: &str) -> Option<String> {
    call_storage("getItem", &[&key(name)])?.as_string()
}

/// Removes the document stored under `name`.
pub fn clear(name: &str) {
    call_storage("removeItem", &[&key(name)]);
}

/// Prefixes `name`, because other pages of the same origin share the storage.
fn key(name: &str) -> JsValue {
    format!("orrery.{name}").into()
}

fn call_storage(method: &str, arguments: &[&JsValue]) -> Option<JsValue> {
    call(&get(&window(), "sessionStorage"), method, arguments)
}
