//! Tests of components, which wasm-bindgen-test runs in Chromium: `cargo xtask test wasm`.
//!
//! A component gets a real `Page` whose engine never arrives, so its commands wait in the relay.
//! Journeys through the whole page are in `tests/e2e`.

mod dialogs;
mod fields;
mod fixture;
mod menus;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
