//! `bindgen MODULE DIRECTORY NAME`: runs wasm-bindgen on a compiled module.
//!
//! Writes `NAME.js` and `NAME_bg.wasm` into the directory. This is wasm-bindgen's own library,
//! built from the sources that `Cargo.lock` names: there is no program to download, and its version
//! always matches the `wasm-bindgen` crate in the module.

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
