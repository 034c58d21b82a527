//! `wasm-bindgen-test-runner`, which cargo calls to run the wasm tests.
//!
//! This is the published tool, called as a library for the reasons given in `main.rs`. Invariant:
//! the wrapper adds no behavior.

fn main() -> anyhow::Result<()> {
    wasm_bindgen_cli::wasm_bindgen_test_runner::run_cli_with_args(std::env::args_os())
}
