//! Packs `examples/` for `orrery::view::library`.

use std::path::Path;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=examples");
    let out = env::var("OUT_DIR").expect("cargo sets OUT_DIR");
    let bundle = orrery_bundle::pack_directory(Path::new("examples"))?;
    fs::write(Path::new(&out).join("examples.txt"), bundle)
}
