//! `bindgen MODULE DIRECTORY NAME`: runs wasm-bindgen on a compiled module.
//!
//! Writes `NAME.js` and `NAME_bg.wasm` into the directory. It uses wasm-bindgen's library at the
//! version in `Cargo.lock`, so there is no binary to download and the version always matches the
//! module's `wasm-bindgen` crate.

use anyhow::bail;
use wasm_bindgen_cli_support::Bindgen;

fn main() -> anyhow::Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [module, directory, name] = &args[..] else {
        bail!("usage: bindgen MODULE DIRECTORY NAME")
    };
    let mut bindgen = Bindgen::new();
    bindgen.web(true)?.typescript(false).out_name(name).input_path(module).generate(directory)
}
