//! Browser tests: one binary, compiled to WebAssembly and run in headless Chromium.
//!
//! Run them with `cargo xtask test wasm`. Each module below holds `#[wasm_bindgen_test]` functions,
//! which mount into their own element and remove it afterward.

#![cfg(target_arch = "wasm32")]

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

mod page;
